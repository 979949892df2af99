// The commands of sorted sets on ranges: by position, by score, and by the bytes of members.
// SOURCE: Valkey 9.2, t_zset.c zrangeGenericCommand() and zslParseRange().
#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include "core/base/strings.h"
#include "core/commands/dispatch/call.h"
#include "core/commands/dispatch/collections.h"
#include "core/commands/table/families.h"
#include "core/commands/util/numbers.h"
#include "core/resp/double_text.h"

namespace gossamer {
namespace {

// Positions in the order of scores, from `begin` on, up to `end`.
struct Span {
  size_t begin = 0;
  size_t end = 0;
  size_t size() const { return end > begin ? end - begin : 0; }
};

enum class By : uint8_t { kPosition, kScore, kBytes };

// What a command asks for. `low` and `high` are the words of the ends.
struct Range {
  By by = By::kPosition;
  bool reverse = false;  // the highest first
  std::string_view low;
  std::string_view high;
  int64_t offset = 0;
  int64_t count = -1;  // below 0: all
  bool with_scores = false;
  bool needs_key = false;  // XX
};

// ---- Ends ----

std::optional<ScoreEnd> ReadScoreEnd(const Call& call, std::string_view word) {
  // The primary may be of a release that takes a missing number for 0.
  if ((word.empty() || word == "(") && !call.session.from_primary) return std::nullopt;
  return ParseScoreEnd(word);
}

std::string_view SpanByScore(const Call& call, const SortedTable* set, const Range& range,
                             Span* span) {
  const std::optional<ScoreEnd> low = ReadScoreEnd(call, range.low);
  const std::optional<ScoreEnd> high = ReadScoreEnd(call, range.high);
  if (!low || !high) return "ERR min or max is not a float";
  if (set != nullptr) {
    *span = {set->CountBelow(low->score, low->open), set->CountBelow(high->score, !high->open)};
  }
  return "";
}

struct BytesEnd {
  int infinite = 0;  // -1: before all, 1: behind all
  bool open = false;
  std::string_view bytes;
};
std::optional<BytesEnd> ReadBytesEnd(std::string_view word) {
  if (word == "-") return BytesEnd{-1, false, {}};
  if (word == "+") return BytesEnd{1, false, {}};
  if (!word.starts_with("(") && !word.starts_with("[")) return std::nullopt;
  return BytesEnd{0, word[0] == '(', word.substr(1)};
}

// Says whether a member lies on the inner side of the lower or the upper end.
bool IsWithin(const BytesEnd& end, bool upper, const Field& member) {
  if (end.infinite != 0) return (end.infinite > 0) == upper;
  const int order = member.name.view().compare(end.bytes);
  return order == 0 ? !end.open : (order < 0) == upper;
}

// Where scores differ, the members are not in the order of their bytes. Replicas must still find
// the range that their primary found, so this walks as Valkey does: to the first member within the
// near end, over the offset, and on to the first member beyond the far end.
Span WalkByBytes(const SortedTable& set, const Range& range, const BytesEnd& low,
                 const BytesEnd& high) {
  const size_t size = set.size();
  if (!IsWithin(low, false, set.at(size - 1)) || !IsWithin(high, true, set.at(0))) return {};
  const bool back = range.reverse;
  const auto wanted = static_cast<size_t>(range.count < 0 ? INT64_MAX : range.count);
  const auto offset = static_cast<size_t>(std::max<int64_t>(range.offset, 0));
  size_t passed = 0;
  size_t taken = 0;
  const auto visit = [&](const Field& member) {
    if (taken == 0 && !IsWithin(back ? high : low, back, member)) {
      ++passed;
      return true;
    }
    const bool skipped = taken != 0 && taken < offset;
    if (!skipped && !IsWithin(back ? low : high, !back, member)) return false;
    return ++taken < offset + wanted;
  };
  back ? set.VisitBackFrom(size - 1, visit) : set.VisitFrom(0, visit);
  return back ? Span{size - passed - taken, size - passed} : Span{passed, passed + taken};
}

std::string_view SpanByBytes(const SortedTable* set, const Range& range, Span* span) {
  const std::optional<BytesEnd> low = ReadBytesEnd(range.low);
  const std::optional<BytesEnd> high = ReadBytesEnd(range.high);
  if (!low || !high) return "ERR min or max not valid string range item";
  if (set == nullptr) return "";
  if (set->at(0).score != set->at(set->size() - 1).score) {
    *span = WalkByBytes(*set, range, *low, *high);
    return "";
  }
  const auto count = [set](const BytesEnd& end, bool and_equal) {
    if (end.infinite != 0) return end.infinite < 0 ? 0 : set->size();
    return set->CountBelow(end.bytes, and_equal);
  };
  *span = {count(*low, low->open), count(*high, !high->open)};
  return "";
}

std::string_view SpanByPosition(const SortedTable* set, const Range& range, Span* span) {
  const std::optional<int64_t> low = ParseInteger(range.low);
  const std::optional<int64_t> high = ParseInteger(range.high);
  if (!low || !high) return kNotInteger;
  const auto size = static_cast<int64_t>(set == nullptr ? 0 : set->size());
  const int64_t first = *low < 0 ? std::max<int64_t>(*low + size, 0) : *low;
  const int64_t last = std::min(*high < 0 ? *high + size : *high, size - 1);
  if (first > last) return "";
  const auto begin = static_cast<size_t>(first);
  const auto end = static_cast<size_t>(last) + 1;
  const auto all = static_cast<size_t>(size);
  // Positions count from where the reply begins.
  *span = range.reverse ? Span{all - end, all - begin} : Span{begin, end};
  return "";
}

// Sets the positions that the range means. `set` may be null. Returns an error, or nothing.
std::string_view FindSpan(const Call& call, const SortedTable* set, const Range& range,
                          Span* span) {
  if (range.by == By::kScore) return SpanByScore(call, set, range, span);
  if (range.by == By::kBytes) return SpanByBytes(set, range, span);
  return SpanByPosition(set, range, span);
}

// Leaves what LIMIT leaves of the span.
void Limit(const Range& range, Span* span) {
  if (range.by == By::kPosition) return;
  const size_t size = span->size();
  const size_t skipped =
      range.offset < 0 ? size : std::min(size, static_cast<size_t>(range.offset));
  const size_t left = size - skipped;
  const size_t taken = range.count < 0 ? left : std::min(left, static_cast<size_t>(range.count));
  if (range.reverse) {
    span->end -= skipped;
    span->begin = span->end - taken;
  } else {
    span->begin += skipped;
    span->end = span->begin + taken;
  }
}

// ---- Reading what is asked for ----

// Reads the options from `at` on. Returns an error, or nothing.
std::string_view ReadOptions(const Call& call, size_t at, bool may_choose, Range* range) {
  for (; at < call.words.size(); ++at) {
    const std::string_view word = call.words[at];
    // A choice is made once, except in the log of an older release.
    const bool may_turn = may_choose && (!range->reverse || call.session.from_primary);
    const bool may_order = may_choose && (range->by == By::kPosition || call.session.from_primary);
    if (IsWord(word, "withscores") && call.command.name != "zrangestore") {
      range->with_scores = true;
    } else if (IsWord(word, "xx") && call.command.name != "zrangestore") {
      range->needs_key = true;
    } else if (IsWord(word, "limit") && at + 2 < call.words.size()) {
      const std::optional<int64_t> offset = ParseInteger(call.words[at + 1]);
      const std::optional<int64_t> count = ParseInteger(call.words[at + 2]);
      if (!offset || !count) return kNotInteger;
      range->offset = *offset;
      range->count = *count;
      at += 2;
    } else if (may_turn && IsWord(word, "rev")) {
      range->reverse = true;
    } else if (may_order && IsWord(word, "byscore")) {
      range->by = By::kScore;
    } else if (may_order && IsWord(word, "bylex")) {
      range->by = By::kBytes;
    } else {
      return kSyntaxError;
    }
  }
  if (range->count != -1 && range->by == By::kPosition) {
    return "ERR syntax error, LIMIT is only supported in combination with either BYSCORE or BYLEX";
  }
  if (range->with_scores && range->by == By::kBytes) {
    return "ERR syntax error, WITHSCORES not supported in combination with BYLEX";
  }
  return "";
}

// Reads the range whose ends stand at word `at`. What it is by, the command's name says, or the
// options.
std::string_view ReadRange(const Call& call, size_t at, Range* range) {
  const std::string_view name = call.command.name;
  const bool may_choose = name == "zrange" || name == "zrangestore";
  range->reverse = name.starts_with("zrev");
  if (name.ends_with("byscore")) range->by = By::kScore;
  if (name.ends_with("bylex")) range->by = By::kBytes;
  const std::string_view error = ReadOptions(call, at + 2, may_choose, range);
  range->low = call.words[at];
  range->high = call.words[at + 1];
  if (range->reverse && range->by != By::kPosition) std::swap(range->low, range->high);
  return error;
}

// Calls visit(member) for those of the span, in the order of their scores or against it.
template <class Visit>
void VisitSpan(const SortedTable* set, const Span& span, bool reverse, Visit visit) {
  size_t left = span.size();
  if (left == 0) return;
  const auto next = [&](const Field& member) {
    visit(member);
    return --left != 0;
  };
  reverse ? set->VisitBackFrom(span.end - 1, next) : set->VisitFrom(span.begin, next);
}

// ---- Commands ----

// ZRANGE and its like.
void ZRange(Call& call) {
  Range range;
  if (const std::string_view error = ReadRange(call, 2, &range); !error.empty()) {
    return call.reply.Error(error);
  }
  // Wrong ends are told before a wrong type.
  Span span;
  if (const std::string_view error = FindSpan(call, nullptr, range, &span); !error.empty()) {
    return call.reply.Error(error);
  }
  const SortedKey set(call, call.keys[0]);
  if (!set.ok()) return;
  if (range.needs_key && set.value() == nullptr) return call.reply.NullArray();
  FindSpan(call, set.value(), range, &span);
  Limit(range, &span);
  const bool pairs = range.with_scores && call.reply.resp3();
  call.reply.Array(span.size() * (range.with_scores && !pairs ? 2 : 1));
  VisitSpan(set.value(), span, range.reverse, [&](const Field& member) {
    if (pairs) call.reply.Array(2);
    call.reply.Bulk(member.name.view());
    if (range.with_scores) call.reply.Double(member.score);
  });
}

void ZRangeStore(Call& call) {
  Range range;
  if (const std::string_view error = ReadRange(call, 3, &range); !error.empty()) {
    return call.reply.Error(error);
  }
  Span span;
  if (const std::string_view error = FindSpan(call, nullptr, range, &span); !error.empty()) {
    return call.reply.Error(error);
  }
  const SortedKey set(call, call.keys[1]);
  set.CountAsRead();
  if (!set.ok()) return;
  FindSpan(call, set.value(), range, &span);
  Limit(range, &span);
  auto stored = call.data.keys.NewSorted();
  VisitSpan(set.value(), span, range.reverse,
            [&](const Field& member) { stored->PutScore(member.name.view(), member.score); });
  call.reply.Integer(static_cast<int64_t>(stored->size()));
  StoreCollection(call, call.keys[0], ValueType::kSortedSet, std::move(stored));
}

// ZCOUNT, ZLEXCOUNT and ZREMRANGEBY...
void ZWhole(Call& call) {
  const std::string_view name = call.command.name;
  Range range;
  if (name == "zcount" || name.ends_with("byscore")) range.by = By::kScore;
  if (name == "zlexcount" || name.ends_with("bylex")) range.by = By::kBytes;
  range.low = call.words[2];
  range.high = call.words[3];
  Span span;
  if (const std::string_view error = FindSpan(call, nullptr, range, &span); !error.empty()) {
    return call.reply.Error(error);
  }
  SortedKey set(call, call.keys[0]);
  if (!set.ok()) return;
  FindSpan(call, set.value(), range, &span);
  call.reply.Integer(static_cast<int64_t>(span.size()));
  if (!call.command.Has(CommandFlag::kWrite) || span.size() == 0) return;
  std::vector<std::string> members;
  VisitSpan(set.value(), span, false,
            [&members](const Field& member) { members.emplace_back(member.name.view()); });
  for (const std::string& member : members) set.Change().EraseMember(member);
  set.DropIfEmpty();
  Changed(call, span.size());
}

using enum CommandFlag;
using enum Category;
using enum KeyUse;

// clang-format off
constexpr Command kSortedRangeCommands[] = {
    {"zcount", 4, kReadOnly | kFast, kSortedSet, "2.0.0", ZWhole,
     "Counts the members in a score range.", {KeyAt(1, kRead | kAccess)}},
    {"zlexcount", 4, kReadOnly | kFast, kSortedSet, "2.8.9", ZWhole,
     "Counts the members in a lexicographical range.",
     {KeyAt(1, kRead | kAccess)}},
    {"zrange", -4, kReadOnly, kSortedSet, "1.2.0", ZRange,
     "Returns the members of a range.", {KeyAt(1, kRead | kAccess)}},
    {"zrangebylex", -4, kReadOnly, kSortedSet, "2.8.9", ZRange,
     "Returns the members in a lexicographical range.", {KeyAt(1, kRead | kAccess)}},
    {"zrangebyscore", -4, kReadOnly, kSortedSet, "1.0.5", ZRange,
     "Returns the members in a score range.", {KeyAt(1, kRead | kAccess)}},
    {"zrangestore", -5, kWrite | kDenyOom, kSortedSet, "6.2.0", ZRangeStore,
     "Stores the members of a range.",
     {{KeyAt(1, kOverwrite | kUpdate), KeyAt(2, kRead | kAccess)}}},
    {"zremrangebylex", 4, kWrite, kSortedSet, "2.8.9", ZWhole,
     "Removes the members in a lexicographical range.",
     {KeyAt(1, kReadWrite | kDelete)}},
    {"zremrangebyrank", 4, kWrite, kSortedSet, "2.0.0", ZWhole,
     "Removes the members in a rank range.",
     {KeyAt(1, kReadWrite | kDelete)}},
    {"zremrangebyscore", 4, kWrite, kSortedSet, "1.2.0", ZWhole,
     "Removes the members in a score range.",
     {KeyAt(1, kReadWrite | kDelete)}},
    {"zrevrange", -4, kReadOnly, kSortedSet, "1.2.0", ZRange,
     "Returns the members in a rank range, highest score first.", {KeyAt(1, kRead | kAccess)}},
    {"zrevrangebylex", -4, kReadOnly, kSortedSet, "2.8.9", ZRange,
     "Returns the members in a lexicographical range, in reverse order.",
     {KeyAt(1, kRead | kAccess)}},
    {"zrevrangebyscore", -4, kReadOnly, kSortedSet, "2.2.0", ZRange,
     "Returns the members in a score range, highest score first.",
     {KeyAt(1, kRead | kAccess)}},
};
// clang-format on

}  // namespace

std::span<const Command> SortedRangeCommands() { return kSortedRangeCommands; }

}  // namespace gossamer
