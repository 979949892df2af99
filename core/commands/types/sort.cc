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

struct Item {
  std::string text;
  std::optional<std::string> weight;  // as text; nothing where BY finds no key
  double number = 0;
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

// Returns the elements of a list, a set or a sorted set; nothing after WRONGTYPE.
std::optional<std::vector<Item>> ReadItems(Call& call, Options* options) {
  std::vector<Item> items;
  const Entry* entry = FindToRead(call, call.keys[0]);
  if (entry == nullptr) return items;
  const auto add = [&items](std::string_view text) { items.push_back({std::string(text), {}, 0}); };
  const bool backwards = options->keeps_order && options->descending;
  if (entry->type() == ValueType::kList) {
    const auto& list = static_cast<const ElementList&>(*CollectionOf(*entry));
    const auto next = [&add](std::string_view element) {
      add(element);
      return true;
    };
    backwards ? list.VisitBackFrom(list.size() - 1, next) : list.VisitFrom(0, next);
  } else if (entry->type() == ValueType::kSortedSet) {
    const auto& set = static_cast<const SortedTable&>(*CollectionOf(*entry));
    const auto next = [&add](const Field& member) {
      add(member.name.view());
      return true;
    };
    backwards ? set.VisitBackFrom(set.size() - 1, next) : set.VisitFrom(0, next);
  } else if (entry->type() == ValueType::kSet) {
    // A set has no order to keep. What is stored, or a script sees, must be the same on every node.
    if (options->keeps_order && (options->store || call.session.in_script())) {
      options->by.reset();
      options->keeps_order = false;
      options->by_text = true;
    }
    static_cast<const FieldTable&>(*CollectionOf(*entry)).ForEach([&add](const Field& member) {
      add(member.name.view());
    });
  } else {
    call.reply.Error(kWrongType);
    return std::nullopt;
  }
  return items;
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
  text = text.substr(0, text.find('\0'));
  const size_t first = text.find_first_not_of(" \t\n\v\f\r");
  return first == std::string_view::npos ? 0 : ParseDouble(text.substr(first));
}

// Gives each element what it is compared by. Returns false after an error reply.
bool Weigh(Call& call, const Options& options, std::vector<Item>* items) {
  for (Item& item : *items) {
    item.weight = options.by ? LookUp(call, *options.by, item.text) : item.text;
    if (options.by_text || !item.weight) continue;
    const std::optional<double> number = ReadWeight(*item.weight);
    if (!number) {
      call.reply.Error("ERR One or more scores can't be converted into double");
      return false;
    }
    item.number = *number;
  }
  return true;
}

void SortItems(const Options& options, std::vector<Item>* items) {
  const auto before = [&options](const Item& a, const Item& b) {
    int order = 0;
    if (options.by_text) {
      order = a.weight.value_or("").compare(b.weight.value_or(""));
      if (a.weight.has_value() != b.weight.has_value()) order = a.weight ? 1 : -1;
    } else {
      order = a.number == b.number ? a.text.compare(b.text) : (a.number < b.number ? -1 : 1);
    }
    return options.descending ? order > 0 : order < 0;
  };
  std::stable_sort(items->begin(), items->end(), before);
}

void Sort(Call& call) {
  Options options;
  if (!ReadOptions(call, &options)) return;
  auto items = ReadItems(call, &options);
  if (!items) return;
  if (!options.keeps_order) {
    if (!Weigh(call, options, &*items)) return;
    SortItems(options, &*items);
  }
  const size_t skipped =
      options.offset < 0 ? 0 : std::min(items->size(), static_cast<size_t>(options.offset));
  const size_t left = items->size() - skipped;
  const size_t taken =
      options.count < 0 ? left : std::min(left, static_cast<size_t>(options.count));
  const size_t results = taken * std::max<size_t>(options.get.size(), 1);
  // GET patterns multiply the result, so it goes straight to where its size is checked or counted.
  const auto for_each_result = [&](const auto& visit) {
    for (size_t i = skipped; i < skipped + taken && !call.reply.overflowed(); ++i) {
      const std::string& text = (*items)[i].text;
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
