// The commands of sorted sets on members, one or some.
// SOURCE: Valkey 9.1, t_zset.c zaddGenericCommand() and its neighbours.
#include <algorithm>
#include <cmath>
#include <optional>
#include <string>
#include <vector>

#include "absl/container/inlined_vector.h"
#include "core/base/strings.h"
#include "core/commands/dispatch/call.h"
#include "core/commands/dispatch/collections.h"
#include "core/commands/table/families.h"
#include "core/resp/double_text.h"

namespace gossamer {
namespace {

constexpr std::string_view kNotFloat = "ERR value is not a valid float";

std::optional<double> ScoreIn(const SortedKey& set, std::string_view member) {
  return set.value() == nullptr ? std::nullopt : set.value()->Score(member);
}

void ReplyScore(Call& call, std::optional<double> score) {
  score ? call.reply.Double(*score) : call.reply.Null();
}

// ---- ZADD and ZINCRBY ----

// Reads the options from the third word on, and returns where the pairs begin.
size_t ReadAddOptions(const Call& call, AddOptions* options) {
  size_t at = 2;
  for (; at < call.words.size(); ++at) {
    const std::string_view word = call.words[at];
    bool* const option = IsWord(word, "nx")     ? &options->only_new
                         : IsWord(word, "xx")   ? &options->only_present
                         : IsWord(word, "gt")   ? &options->only_greater
                         : IsWord(word, "lt")   ? &options->only_less
                         : IsWord(word, "ch")   ? &options->counts_changes
                         : IsWord(word, "incr") ? &options->adds_up
                                                : nullptr;
    if (option == nullptr) break;
    *option = true;
  }
  return at;
}

std::string_view Conflict(const AddOptions& options, size_t pairs) {
  if (options.only_new && options.only_present) {
    return "ERR XX and NX options at the same time are not compatible";
  }
  if ((options.only_greater && (options.only_less || options.only_new)) ||
      (options.only_less && options.only_new)) {
    return "ERR GT, LT, and/or NX options at the same time are not compatible";
  }
  if (options.adds_up && pairs > 1) {
    return "ERR INCR option supports a single increment-element pair";
  }
  return "";
}

struct Added {
  std::optional<double> score;  // nothing if the options forbid the change
  bool is_new = false;
  bool changed = false;
};

// Returns nothing when the score would be no number.
std::optional<Added> AddMember(SortedKey* set, const AddOptions& options, std::string_view member,
                               double score) {
  const auto place = set->value() == nullptr ? std::nullopt : set->value()->PlaceOf(member);
  const auto before = place ? std::optional(set->value()->ScoreAt(*place)) : std::nullopt;
  if (before ? options.only_new : options.only_present) return Added();
  if (options.adds_up && before) score += *before;
  if (std::isnan(score)) return std::nullopt;
  if (before && options.only_greater && score <= *before) return Added();
  if (before && options.only_less && score >= *before) return Added();
  if (before == score) return Added{score, false, false};
  // As in Valkey, -0 is stored as 0.
  set->Change().PutScoreAt(place, member, score == 0 ? 0 : score);
  return Added{score, !before, true};
}

void ZAdd(Call& call) {
  AddOptions options;
  const size_t first = ReadAddOptions(call, &options);
  const size_t words = call.words.size() - first;
  if (words == 0 || words % 2 != 0) return call.reply.Error(kSyntaxError);
  if (const std::string_view error = Conflict(options, words / 2); !error.empty()) {
    return call.reply.Error(error);
  }
  absl::InlinedVector<ScoredMember, 4> members;
  for (size_t at = first; at < call.words.size(); at += 2) {
    const std::optional<double> score = ParseDouble(call.words[at]);
    if (!score) return call.reply.Error(kNotFloat);
    members.push_back({*score, call.words[at + 1]});
  }
  AddMembers(call, options, members);
}

void ZIncrBy(Call& call) {
  const std::optional<double> by = ParseDouble(call.words[2]);
  if (!by) return call.reply.Error(kNotFloat);
  AddOptions options;
  options.adds_up = true;
  const ScoredMember member = {*by, call.words[3]};
  AddMembers(call, options, {&member, 1});
}

// ---- Members ----

void ZRem(Call& call) {
  SortedKey set(call, call.keys[0]);
  if (!set.ok()) return;
  int64_t removed = 0;
  for (const std::string_view member : call.words.subspan(2)) {
    if (!ScoreIn(set, member)) continue;
    set.Change().EraseMember(member);
    ++removed;
  }
  set.DropIfEmpty();
  Changed(call, static_cast<uint64_t>(removed));
  call.reply.Integer(removed);
}

void ZCard(Call& call) {
  const SortedKey set(call, call.keys[0]);
  if (set.ok()) call.reply.Integer(static_cast<int64_t>(set.size()));
}

void ZScore(Call& call) {
  const SortedKey set(call, call.keys[0]);
  if (set.ok()) ReplyScore(call, ScoreIn(set, call.words[2]));
}

void ZMScore(Call& call) {
  const SortedKey set(call, call.keys[0]);
  if (!set.ok()) return;
  call.reply.Array(call.words.size() - 2);
  for (const std::string_view member : call.words.subspan(2))
    ReplyScore(call, ScoreIn(set, member));
}

// ZRANK and ZREVRANK.
void ZRank(Call& call) {
  const bool with_score = call.words.size() == 4 && IsWord(call.words[3], "withscore");
  if (call.words.size() > 4) return WrongArity(call.command, &call.reply);
  if (call.words.size() == 4 && !with_score) return call.reply.Error(kSyntaxError);
  const SortedKey set(call, call.keys[0]);
  if (!set.ok()) return;
  const std::optional<double> score = ScoreIn(set, call.words[2]);
  if (!score) return with_score ? call.reply.NullArray() : call.reply.Null();
  size_t rank = set.value()->CountBefore(*score, call.words[2]);
  if (call.command.name == "zrevrank") rank = set.size() - 1 - rank;
  if (with_score) call.reply.Array(2);
  call.reply.Integer(static_cast<int64_t>(rank));
  if (with_score) call.reply.Double(*score);
}

// ---- Taking from an end ----

// Replies with members and their scores from the lower or the upper end, and removes them. Returns
// how many.
size_t PopSome(Call& call, SortedKey* set, bool lowest, uint64_t count, bool in_pairs) {
  const auto taken = static_cast<size_t>(std::min<uint64_t>(count, set->size()));
  call.reply.Array(taken * (in_pairs ? 1 : 2));
  for (size_t i = 0; i < taken; ++i) {
    const Field member = set->value()->at(lowest ? 0 : set->size() - 1);
    const std::string name(member.name.view());
    if (in_pairs) call.reply.Array(2);
    call.reply.Bulk(name);
    call.reply.Double(member.score);
    set->Change().EraseMember(name);
  }
  if (taken != 0) set->Note(KeyEventKind::kSortedSet, lowest ? "zpopmin" : "zpopmax");
  set->DropIfEmpty();
  Changed(call, taken);
  return taken;
}

// ZPOPMIN and ZPOPMAX.
void ZPop(Call& call) {
  if (call.words.size() > 3) return call.reply.Error(kSyntaxError);
  std::optional<int64_t> count = 1;
  if (call.words.size() == 3) {
    count = ReadCount(call, call.words[2], 0, "ERR value is out of range, must be positive");
    if (!count) return;
  }
  SortedKey set(call, call.keys[0]);
  if (!set.ok()) return;
  const bool in_pairs = call.words.size() == 3 && call.reply.resp3();
  PopSome(call, &set, call.command.name == "zpopmin", static_cast<uint64_t>(*count), in_pairs);
}

// ZMPOP count key ... MIN|MAX [COUNT count]
void ZMPop(Call& call) {
  const std::optional<PopOptions> options = ReadPopOptions(call, "min", "max");
  if (!options) return;
  PopFromFirst<SortedKey>(call, options->first ? "ZPOPMIN" : "ZPOPMAX", [&](SortedKey* set) {
    return PopSome(call, set, options->first, options->count, true);
  });
}

void ZRandMember(Call& call) {
  ReplyDrawn(call, ValueType::kSortedSet, "withscores",
             [](Call& c, const Field& member) { c.reply.Double(member.score); });
}

using enum CommandFlag;
using enum Category;
using enum KeyUse;

// clang-format off
constexpr Command kSortedSetCommands[] = {
    {"zadd", -4, kWrite | kDenyOom | kFast, kSortedSet, "1.2.0", ZAdd,
     "Adds members, or changes their scores.",
     {KeyAt(1, kReadWrite | kUpdate)}},
    {"zcard", 2, kReadOnly | kFast, kSortedSet, "1.2.0", ZCard,
     "Returns the number of members.", {KeyAt(1, kRead)}},
    {"zincrby", 4, kWrite | kDenyOom | kFast, kSortedSet, "1.2.0", ZIncrBy,
     "Increments the score of a member.",
     {KeyAt(1, kReadWrite | kAccess | kUpdate)}},
    {"zmpop", -4, kWrite | kMovableKeys, kSortedSet, "7.0.0", ZMPop,
     "Pops the lowest or highest members from the first non-empty sorted set.",
     {KeysCountedAt(1, kReadWrite | kAccess | kDelete)}},
    {"zmscore", -3, kReadOnly | kFast, kSortedSet, "6.2.0", ZMScore,
     "Returns the scores of members.",
     {KeyAt(1, kRead | kAccess)}},
    {"zpopmax", -2, kWrite | kFast, kSortedSet, "5.0.0", ZPop,
     "Removes the members with the highest scores.",
     {KeyAt(1, kReadWrite | kAccess | kDelete)}},
    {"zpopmin", -2, kWrite | kFast, kSortedSet, "5.0.0", ZPop,
     "Removes the members with the lowest scores.",
     {KeyAt(1, kReadWrite | kAccess | kDelete)}},
    {"zrandmember", -2, kReadOnly, kSortedSet, "6.2.0", ZRandMember,
     "Returns random members of a sorted set.", {KeyAt(1, kRead | kAccess)},
     "", "nondeterministic_output"},
    {"zrank", -3, kReadOnly | kFast, kSortedSet, "2.0.0", ZRank,
     "Returns the rank of a member, counted from the lowest score.", {KeyAt(1, kRead | kAccess)}},
    {"zrem", -3, kWrite | kFast, kSortedSet, "1.2.0", ZRem,
     "Removes members.",
     {KeyAt(1, kReadWrite | kDelete)}},
    {"zrevrank", -3, kReadOnly | kFast, kSortedSet, "2.0.0", ZRank,
     "Returns the rank of a member, counted from the highest score.",
     {KeyAt(1, kRead | kAccess)}},
    {"zscore", 3, kReadOnly | kFast, kSortedSet, "1.2.0", ZScore,
     "Returns the score of a member.", {KeyAt(1, kRead | kAccess)}},
};
// clang-format on

}  // namespace

void AddMembers(Call& call, const AddOptions& options, std::span<const ScoredMember> members) {
  SortedKey set(call, call.keys[0]);
  if (!set.ok()) return;
  int64_t added = 0;
  int64_t changed = 0;
  Added last;
  for (const auto& [score, member] : members) {
    const auto one = AddMember(&set, options, member, score);
    if (!one) return call.reply.Error("ERR resulting score is not a number (NaN)");
    last = *one;
    added += one->is_new ? 1 : 0;
    changed += one->changed ? 1 : 0;
  }
  Changed(call, static_cast<uint64_t>(changed));
  if (changed != 0) set.Note(KeyEventKind::kSortedSet, options.adds_up ? "zincr" : "zadd");
  if (options.adds_up) return ReplyScore(call, last.score);
  call.reply.Integer(options.counts_changes ? changed : added);
}

std::span<const Command> SortedSetCommands() { return kSortedSetCommands; }

}  // namespace gossamer
