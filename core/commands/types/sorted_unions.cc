// The commands that make one sorted set of several sets: unions, intersections, differences.
// SOURCE: Valkey 9.1, t_zset.c zunionInterDiffGenericCommand().
#include <algorithm>
#include <cmath>
#include <memory>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "core/base/strings.h"
#include "core/commands/dispatch/call.h"
#include "core/commands/dispatch/collections.h"
#include "core/commands/table/families.h"
#include "core/keyspace/table_builder.h"
#include "core/resp/double_text.h"

namespace gossamer {
namespace {

enum class Aggregate : uint8_t { kSum, kMin, kMax };

struct Combination {
  size_t sources = 0;
  std::vector<double> weights;
  Aggregate aggregate = Aggregate::kSum;
  bool counts = false;  // AGGREGATE COUNT of Redis: a sum in which every score is 1
  bool with_scores = false;
  int64_t limit = 0;  // of ZINTERCARD; 0: none
};

// One of the sets. Members of a plain set have the score 1.
struct Source {
  const FieldTable* table = nullptr;
  bool scored = false;
  double weight = 1;
  std::shared_ptr<const Collection> visible;  // keeps `table` alive

  size_t size() const { return table == nullptr ? 0 : table->size(); }
  // An infinite score has no product with the weight 0, and then counts as 0. So does -0.
  double ScoreOf(const Field& member) const {
    const double score = (scored ? member.score : 1) * weight;
    return std::isnan(score) || score == 0 ? 0 : score;
  }
};

double Combine(double a, double b, Aggregate aggregate) {
  if (aggregate == Aggregate::kMin) return b < a ? b : a;
  if (aggregate == Aggregate::kMax) return b > a ? b : a;
  // Infinities of both signs have no sum.
  return std::isnan(a + b) ? 0 : a + b;
}

bool IsStore(const Call& call) { return call.command.name.ends_with("store"); }
bool IsDifference(const Call& call) { return call.command.name.starts_with("zdiff"); }

// Reads the option at word *at and moves *at to its last word. Returns an error, or nothing.
std::string_view ReadOption(const Call& call, size_t* at, Combination* wanted) {
  const std::string_view word = call.words[*at];
  const size_t left = call.words.size() - *at - 1;
  const bool combines = !IsDifference(call) && call.command.name != "zintercard";
  if (combines && IsWord(word, "weights") && left >= wanted->sources) {
    wanted->weights.clear();
    for (size_t i = 0; i < wanted->sources; ++i) {
      const std::optional<double> weight = ParseDouble(call.words[++*at]);
      if (!weight) return "ERR weight value is not a float";
      wanted->weights.push_back(*weight);
    }
  } else if (combines && IsWord(word, "aggregate") && left >= 1) {
    const std::string_view how = call.words[++*at];
    wanted->counts = call.session.replays() && IsWord(how, "count");
    const bool sums = wanted->counts || IsWord(how, "sum");
    if (!sums && !IsWord(how, "min") && !IsWord(how, "max")) return kSyntaxError;
    wanted->aggregate = sums                 ? Aggregate::kSum
                        : IsWord(how, "min") ? Aggregate::kMin
                                             : Aggregate::kMax;
  } else if (IsWord(word, "withscores") && !IsStore(call) && call.command.name != "zintercard") {
    wanted->with_scores = true;
  } else {
    return kSyntaxError;
  }
  return "";
}

// Reads the number of keys, with an error in the reply if there are not so many.
std::optional<size_t> ReadSourceCount(Call& call, size_t at) {
  const auto keys = ReadCount(call, call.words[at], INT64_MIN, kNotInteger);
  if (!keys) return std::nullopt;
  if (*keys < 1) {
    call.reply.Error("ERR at least 1 input key is needed for '" + std::string(call.command.name) +
                     "' command");
    return std::nullopt;
  }
  if (static_cast<uint64_t>(*keys) > call.words.size() - at - 1) {
    call.reply.Error(kSyntaxError);
    return std::nullopt;
  }
  return static_cast<size_t>(*keys);
}

// Reads the options from word `at` on. Returns false after an error reply.
bool ReadOptions(Call& call, size_t at, Combination* wanted) {
  for (; at < call.words.size(); ++at) {
    if (call.command.name == "zintercard" && IsWord(call.words[at], "limit") &&
        at + 1 < call.words.size()) {
      const auto limit = ReadCount(call, call.words[++at], 0, "ERR LIMIT can't be negative");
      if (!limit) return false;
      wanted->limit = *limit;
      continue;
    }
    if (const std::string_view error = ReadOption(call, &at, wanted); !error.empty()) {
      call.reply.Error(error);
      return false;
    }
  }
  return true;
}

// Returns the sets, or nothing after an error reply.
std::optional<std::vector<Source>> FindSources(Call& call) {
  std::vector<Source> sources;
  for (const Key& key : call.keys.subspan(IsStore(call) ? 1 : 0)) {
    RemoveExpiredBeforeStore(call, key);
    const Entry* entry = FindToRead(call, key);
    Source source;
    if (entry != nullptr) {
      if (entry->type() != ValueType::kSet && entry->type() != ValueType::kSortedSet) {
        call.reply.Error(kWrongType);
        return std::nullopt;
      }
      source.visible = WithoutHiddenMembers(call, *entry);
      source.table = static_cast<const FieldTable*>(source.visible.get());
      source.scored = entry->type() == ValueType::kSortedSet;
    }
    sources.push_back(source);
  }
  return sources;
}

void Unite(const std::vector<Source>& sources, TableBuilder* result) {
  for (const Source& source : sources) {
    if (source.table == nullptr) continue;
    source.table->ForEach(
        [&](const Field& member) { result->AddScore(member.name.view(), source.ScoreOf(member)); });
  }
}

// Returns the number of common members. `result` may be null.
int64_t Intersect(const std::vector<Source>& sources, const Combination& wanted,
                  TableBuilder* result) {
  const Source& least = sources[0];
  if (least.table == nullptr) return 0;
  int64_t count = 0;
  least.table->ForEachWhile([&](const Field& member) {
    double score = least.ScoreOf(member);
    for (const Source& source : sources) {
      if (&source == &least) continue;
      const std::optional<Field> found =
          source.table == least.table ? member : source.table->Find(member.name.view());
      if (!found) return true;
      score = Combine(score, source.ScoreOf(*found), wanted.aggregate);
    }
    if (result != nullptr) result->AddScore(member.name.view(), score);
    return ++count != wanted.limit;
  });
  return count;
}

// Members are looked up in the large sets. Those of small sets are erased afterwards, so that many
// small sets do not cost a lookup each.
void Subtract(const std::vector<Source>& sources, TableBuilder* builder, SortedTable* result) {
  const Source& first = sources[0];
  std::vector<const FieldTable*> large;
  std::vector<const FieldTable*> small;
  for (const Source& other : std::span(sources).subspan(1)) {
    if (other.table != nullptr)
      (other.size() * 4 > first.size() ? large : small).push_back(other.table);
  }
  if (first.table != nullptr && std::ranges::count(large, first.table) == 0) {
    first.table->ForEach([&](const Field& member) {
      const std::string_view name = member.name.view();
      if (std::ranges::none_of(large,
                               [name](const FieldTable* set) { return set->Contains(name); }))
        builder->AddScore(name, first.ScoreOf(member));
    });
  }
  builder->Finish();
  for (const FieldTable* set : small)
    set->ForEach([result](const Field& member) { result->EraseMember(member.name.view()); });
}

// ZUNION, ZINTER, ZDIFF, ZINTERCARD and those that store.
void ZCombine(Call& call) {
  const size_t first = IsStore(call) ? 2 : 1;
  const std::optional<size_t> count = ReadSourceCount(call, first);
  if (!count) return;
  auto sources = FindSources(call);
  if (!sources) return;
  Combination wanted;
  wanted.sources = *count;
  if (!ReadOptions(call, first + 1 + *count, &wanted)) return;
  for (size_t i = 0; i < wanted.weights.size(); ++i) (*sources)[i].weight = wanted.weights[i];
  for (Source& source : *sources) source.scored = source.scored && !wanted.counts;
  // Sums of more than two scores depend on their order, so the smallest set comes first, as in
  // Valkey.
  if (!IsDifference(call)) std::ranges::stable_sort(*sources, {}, &Source::size);
  if (call.command.name == "zintercard")
    return call.reply.Integer(Intersect(*sources, wanted, nullptr));
  auto result = call.data.keys.NewSorted();
  const bool unites = call.command.name.starts_with("zunion");
  TableBuilder builder(result.get(), (unites ? sources->back() : sources->front()).size(),
                       [&wanted](double a, double b) { return Combine(a, b, wanted.aggregate); });
  if (IsDifference(call)) {
    Subtract(*sources, &builder, result.get());
  } else {
    if (unites) {
      Unite(*sources, &builder);
    } else {
      Intersect(*sources, wanted, &builder);
    }
    builder.Finish();
  }
  if (IsStore(call)) {
    call.reply.Integer(static_cast<int64_t>(result->size()));
    return StoreCollection(call, call.keys[0], ValueType::kSortedSet, std::move(result));
  }
  const bool pairs = wanted.with_scores && call.reply.resp3();
  call.reply.Array(result->size() * (wanted.with_scores && !pairs ? 2 : 1));
  result->VisitFrom(0, [&](const Field& member) {
    if (pairs) call.reply.Array(2);
    call.reply.Bulk(member.name.view());
    if (wanted.with_scores) call.reply.Double(member.score);
    return true;
  });
}

using enum CommandFlag;
using enum Category;
using enum KeyUse;

// clang-format off
constexpr Command kSortedUnionCommands[] = {
    {"zdiff", -3, kReadOnly | kMovableKeys, kSortedSet, "6.2.0", ZCombine,
     "Returns the difference between the first sorted set and the others.",
     {KeysCountedAt(1, kRead | kAccess)}},
    {"zdiffstore", -4, kWrite | kDenyOom | kMovableKeys, kSortedSet, "6.2.0", ZCombine,
     "Stores the difference between the first sorted set and the others.",
     {{KeyAt(1, kOverwrite | kUpdate), KeysCountedAt(2, kRead | kAccess)}}},
    {"zinter", -3, kReadOnly | kMovableKeys, kSortedSet, "6.2.0", ZCombine,
     "Returns the intersection of sorted sets.",
     {KeysCountedAt(1, kRead | kAccess)}},
    {"zintercard", -3, kReadOnly | kMovableKeys, kSortedSet, "7.0.0", ZCombine,
     "Counts the members in the intersection of sorted sets.",
     {KeysCountedAt(1, kRead | kAccess)}},
    {"zinterstore", -4, kWrite | kDenyOom | kMovableKeys, kSortedSet, "2.0.0", ZCombine,
     "Stores the intersection of sorted sets.",
     {{KeyAt(1, kOverwrite | kUpdate), KeysCountedAt(2, kRead | kAccess)}}},
    {"zunion", -3, kReadOnly | kMovableKeys, kSortedSet, "6.2.0", ZCombine,
     "Returns the union of sorted sets.",
     {KeysCountedAt(1, kRead | kAccess)}},
    {"zunionstore", -4, kWrite | kDenyOom | kMovableKeys, kSortedSet, "2.0.0", ZCombine,
     "Stores the union of sorted sets.",
     {{KeyAt(1, kOverwrite | kUpdate), KeysCountedAt(2, kRead | kAccess)}}},
};
// clang-format on

}  // namespace

std::span<const Command> SortedUnionCommands() { return kSortedUnionCommands; }

}  // namespace gossamer
