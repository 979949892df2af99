// SORT and SORT_RO. SOURCE: Valkey 9.1, sort.c sortCommandGeneric().
#include <algorithm>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/base/strings.h"
#include "core/commands/dispatch/call.h"
#include "core/commands/dispatch/collections.h"
#include "core/commands/dispatch/permissions.h"
#include "core/commands/dispatch/reply_conditions.h"
#include "core/commands/table/families.h"
#include "core/commands/util/glob.h"
#include "core/commands/util/numbers.h"
#include "core/resp/double_text.h"

namespace gossamer {
namespace {

struct Options {
  std::optional<std::string_view> by;
  std::vector<std::string_view> get;
  std::optional<std::string_view> store;
  int64_t offset = 0;
  int64_t count = -1;  // below 0: all
  bool descending = false;
  bool by_text = false;
  // After a BY without `*` the order stays what it is, whatever other BY options say.
  bool keeps_order = false;
};

// The part of the result that LIMIT selects.
struct Page {
  Page(const Options& options, size_t size)
      : begin(std::min(size, static_cast<size_t>(std::max<int64_t>(options.offset, 0)))),
        count(options.count < 0 ? size - begin
                                : std::min(size - begin, static_cast<size_t>(options.count))) {}

  size_t begin;
  size_t count;
};

bool ReadOptions(Call& call, Options* options) {
  const bool may_look_up = MayReadAnyKey(call);
  for (size_t at = 2; at < call.words.size(); ++at) {
    const std::string_view word = call.words[at];
    const size_t left = call.words.size() - at - 1;
    if (IsWord(word, "asc") || IsWord(word, "desc")) {
      options->descending = IsWord(word, "desc");
    } else if (IsWord(word, "alpha")) {
      options->by_text = true;
    } else if (IsWord(word, "limit") && left >= 2) {
      const std::optional<int64_t> offset = ParseInteger(call.words[at + 1]);
      const std::optional<int64_t> count = ParseInteger(call.words[at + 2]);
      if (!offset || !count) {
        call.reply.Error(kNotInteger);
        return false;
      }
      options->offset = *offset;
      options->count = *count;
      at += 2;
    } else if (IsWord(word, "store") && left >= 1 && call.command.name == "sort") {
      options->store = call.words[++at];
    } else if ((IsWord(word, "by") || IsWord(word, "get")) && left >= 1) {
      const std::string_view pattern = call.words[++at];
      const bool looks_up = pattern != "#" && pattern.find('*') != std::string_view::npos;
      if (call.data.routing->in_cluster && looks_up &&
          SlotOfPattern(pattern) != KeySlot(call.words[1])) {
        call.reply.Error(IsWord(word, "by")
                             ? "ERR BY option of SORT denied in Cluster mode when keys formed by "
                               "the pattern may be in different slots."
                             : "ERR GET option of SORT denied in Cluster mode when keys formed by "
                               "the pattern may be in different slots.");
        return false;
      }
      if (!may_look_up && (looks_up || IsWord(word, "get"))) {
        call.reply.Error(std::string(IsWord(word, "by") ? "ERR BY" : "ERR GET") +
                         " option of SORT denied due to insufficient ACL permissions.");
        return false;
      }
      if (IsWord(word, "by") && !looks_up) options->keeps_order = true;
      IsWord(word, "by") ? void(options->by = pattern) : options->get.push_back(pattern);
    } else {
      call.reply.Error(kSyntaxError);
      return false;
    }
  }
  return true;
}

// Returns the elements of a list, a set or a sorted set, or only the page if they keep their order.
// Returns nothing after WRONGTYPE.
std::optional<std::vector<std::string>> ReadElements(Call& call, Options* options) {
  std::vector<std::string> elements;
  if (options->store) RemoveExpiredBeforeStore(call, call.keys[0]);
  const Entry* entry = FindToRead(call, call.keys[0]);
  if (entry == nullptr) return elements;
  const ValueType type = entry->type();
  if (type != ValueType::kList && type != ValueType::kSet && type != ValueType::kSortedSet) {
    call.reply.Error(kWrongType);
    return std::nullopt;
  }
  // A set has no order to keep. What is stored, or a script sees, must be the same on every node.
  if (type == ValueType::kSet && options->keeps_order &&
      (options->store || call.session.in_script())) {
    options->by.reset();
    options->keeps_order = false;
    options->by_text = true;
  }
  const std::shared_ptr<const Collection> visible = WithoutHiddenMembers(call, *entry);
  const Collection& value = *visible;
  const Page page(options->keeps_order ? *options : Options(), value.size());
  if (page.count == 0) return elements;
  elements.reserve(page.count);
  const auto add = [&](std::string_view text) {
    elements.emplace_back(text);
    return elements.size() < page.count;
  };
  const auto add_member = [&add](const Field& member) { return add(member.name.view()); };
  const auto read = [&](const auto& from, const auto& visit) {
    options->keeps_order && options->descending
        ? from.VisitBackFrom(value.size() - 1 - page.begin, visit)
        : from.VisitFrom(page.begin, visit);
  };
  if (type == ValueType::kList) {
    read(static_cast<const ElementList&>(value), add);
  } else if (type == ValueType::kSortedSet) {
    read(static_cast<const SortedTable&>(value), add_member);
  } else {
    const auto& set = static_cast<const FieldTable&>(value);
    size_t seen = 0;
    set.ForEachWhile(
        [&](const Field& member) { return seen++ < page.begin || add_member(member); });
    // Members with equal weights keep this order, and that of the hashes differs between nodes.
    if (options->store && options->by && options->by_text && !set.packed())
      std::ranges::sort(elements);
  }
  return elements;
}

// Returns what a pattern means for an element: the element itself for `#`, else the string, or with
// `->` the field of a hash, of the key that the pattern names.
std::optional<std::string> LookUp(Call& call, std::string_view pattern, const std::string& text) {
  if (pattern == "#") return text;
  const size_t star = pattern.find('*');
  if (star == std::string_view::npos) return std::nullopt;
  std::string name = std::string(pattern.substr(0, star)) + text;
  std::string_view rest = pattern.substr(star + 1);
  const size_t arrow = rest.find("->");
  const bool field = arrow != std::string_view::npos && arrow + 2 < rest.size();
  name += field ? rest.substr(0, arrow) : rest;
  const Key key = call.data.keys.KeyOf(name);
  if (field) LogExpiredFields(call, key);
  const Entry* entry = FindToRead(call, key);
  if (entry == nullptr) return std::nullopt;
  if (!field && entry->type() == ValueType::kString) return std::string(entry->value());
  if (!field || entry->type() != ValueType::kHash) return std::nullopt;
  const auto& hash = static_cast<const FieldTable&>(*CollectionOf(*entry));
  const std::optional<Field> found = hash.Find(rest.substr(arrow + 2));
  if (!found || found->expiry.IsOverAt(ExpiryClock(call))) return std::nullopt;
  return std::string(found->value.view());
}

// Reads a number as strtod does: up to a byte of 0, blanks before it do not count, and nothing is
// 0.
std::optional<double> ReadWeight(std::string_view text) {
  if (const std::optional<int64_t> whole = ParseInteger(text)) return static_cast<double>(*whole);
  text = text.substr(0, text.find('\0'));
  const size_t first = text.find_first_not_of(" \t\n\v\f\r");
  return first == std::string_view::npos ? 0 : ParseDouble(text.substr(first));
}

// An element's place in the order. Where numbers are equal the texts decide, and then the index.
struct SortKey {
  double number = 0;  // with ALPHA: the first bytes of the text, or -1 where BY finds no key
  size_t index = 0;
};

double PrefixOf(std::string_view text) {
  constexpr size_t kExactBytes = 6;
  uint64_t prefix = 0;
  for (size_t i = 0; i < kExactBytes; ++i)
    prefix = prefix << 8 | (i < text.size() ? static_cast<uint8_t>(text[i]) : 0U);
  return static_cast<double>(prefix);
}

// Leaves only the page in *elements, in order. Returns false after an error reply.
bool SortElements(Call& call, const Options& options, std::vector<std::string>* elements) {
  std::vector<SortKey> keys(elements->size());
  std::vector<std::string> weights(options.by && options.by_text ? keys.size() : 0);
  for (size_t i = 0; i < keys.size(); ++i) {
    keys[i] = {options.by_text ? -1.0 : 0.0, i};
    std::optional<std::string> found =
        options.by ? LookUp(call, *options.by, (*elements)[i]) : std::nullopt;
    if (options.by && !found) continue;
    const std::string& weight = found ? *found : (*elements)[i];
    const std::optional<double> number = options.by_text ? PrefixOf(weight) : ReadWeight(weight);
    if (!number) return Reject(call, "ERR One or more scores can't be converted into double");
    keys[i].number = *number;
    if (found && options.by_text) weights[i] = *std::move(found);
  }
  const std::vector<std::string>& texts = weights.empty() ? *elements : weights;
  const auto before = [&](const SortKey& a, const SortKey& b) {
    if (a.number != b.number) return (a.number < b.number) != options.descending;
    const int order = texts[a.index].compare(texts[b.index]);
    return order == 0 ? a.index < b.index : (order < 0) != options.descending;
  };
  const Page page(options, keys.size());
  const auto begin = keys.begin() + static_cast<ptrdiff_t>(page.begin);
  const auto end = begin + static_cast<ptrdiff_t>(page.count);
  std::nth_element(keys.begin(), end, keys.end(), before);
  if (page.begin != 0) std::nth_element(keys.begin(), begin, end, before);
  std::sort(begin, end, before);
  std::vector<std::string> sorted;
  sorted.reserve(page.count);
  for (auto key = begin; key != end; ++key) sorted.push_back(std::move((*elements)[key->index]));
  *elements = std::move(sorted);
  return true;
}

void Sort(Call& call) {
  Options options;
  if (!ReadOptions(call, &options)) return;
  auto elements = ReadElements(call, &options);
  if (!elements || (!options.keeps_order && !SortElements(call, options, &*elements))) return;
  const size_t results = elements->size() * std::max<size_t>(options.get.size(), 1);
  // GET patterns multiply the result, so it goes straight to where its size is checked or counted.
  const auto for_each_result = [&](const auto& visit) {
    for (const std::string& text : *elements) {
      if (call.reply.overflowed()) break;
      if (options.get.empty()) visit(text);
      for (const std::string_view pattern : options.get) visit(LookUp(call, pattern, text));
    }
  };
  using Result = std::optional<std::string>;
  if (options.store) {
    auto list = call.data.keys.NewList();
    for_each_result([&](const Result& text) { list->Insert(list->size(), text.value_or("")); });
    call.reply.Integer(static_cast<int64_t>(results));
    const Key to = call.data.keys.KeyOf(*options.store);
    StoreCollection(call, to, ValueType::kList, std::move(list));
    if (results != 0) NoteKeyEvent(call, KeyEventKind::kList, "sortstore", to.text);
    return;
  }
  call.reply.Array(results);
  for_each_result([&](const Result& text) { text ? call.reply.Bulk(*text) : call.reply.Null(); });
}

using enum CommandFlag;
using enum Category;
using enum KeyUse;

// clang-format off
constexpr Command kSortCommands[] = {
    {"sort", -2, kWrite | kDenyOom | kMovableKeys, kSort, "1.0.0", Sort,
     "Sorts the elements of a list or a set.",
     {{KeyAt(1, kRead | kAccess), UnknownKeys(kRead | kAccess), UnknownKeyAfter("STORE", kOverwrite | kUpdate)}}},
    {"sort_ro", -2, kReadOnly | kMovableKeys, kSort, "7.0.0", Sort,
     "Sorts the elements of a list or a set.",
     {{KeyAt(1, kRead | kAccess), UnknownKeys(kRead | kAccess)}}},
};
// clang-format on

}  // namespace

std::span<const Command> SortCommands() { return kSortCommands; }

}  // namespace gossamer
