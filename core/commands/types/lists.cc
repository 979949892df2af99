// The commands of lists, but for those that wait for an element (blocking.cc). SOURCE: Valkey 9.1,
// t_list.c pushGenericCommand() and its neighbours.
#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "core/base/strings.h"
#include "core/commands/dispatch/arguments.h"
#include "core/commands/dispatch/call.h"
#include "core/commands/dispatch/collections.h"
#include "core/commands/table/families.h"
#include "core/commands/util/numbers.h"

namespace gossamer {
namespace {

enum class End : uint8_t { kHead, kTail };

std::optional<End> ReadEnd(std::string_view word) {
  if (IsWord(word, "left")) return End::kHead;
  if (IsWord(word, "right")) return End::kTail;
  return std::nullopt;
}

// LPUSH works at the head, RPUSH at the tail, and so do their like.
End EndOf(const Command& command) { return command.name[0] == 'l' ? End::kHead : End::kTail; }

// The elements from `begin` on, up to `end`.
struct IndexRange {
  size_t begin = 0;
  size_t end = 0;
};

// Returns what a first and a last position mean, which count from the end if they are negative.
IndexRange RangeOf(int64_t first, int64_t last, size_t size) {
  const auto count = static_cast<int64_t>(size);
  if (first < 0) first = std::max<int64_t>(first + count, 0);
  if (last < 0) last += count;
  last = std::min(last, count - 1);
  if (first > last) return {};
  return {static_cast<size_t>(first), static_cast<size_t>(last) + 1};
}

// Two positions as the command's words 2 and 3 say them.
struct Positions {
  int64_t first = 0;
  int64_t last = 0;
};
std::optional<Positions> ReadPositions(Call& call) {
  const std::optional<int64_t> first = ParseInteger(call.words[2]);
  const std::optional<int64_t> last = ParseInteger(call.words[3]);
  if (first && last) return Positions{*first, *last};
  call.reply.Error(kNotInteger);
  return std::nullopt;
}

// Calls visit(place, element) for all elements from an end on, until it returns false.
template <class Visit>
void VisitAll(const ListKey& list, End from, Visit visit) {
  if (list.size() == 0) return;
  const bool up = from == End::kHead;
  size_t place = up ? 0 : list.size() - 1;
  const auto next = [&](std::string_view element) {
    return visit(up ? place++ : place--, element);
  };
  up ? list.value()->VisitFrom(place, next) : list.value()->VisitBackFrom(place, next);
}

std::string TakeOne(ListKey* list, End end) {
  const size_t place = end == End::kHead ? 0 : list->size() - 1;
  std::string element(list->value()->at(place).view());
  list->Change().Erase(place, place + 1);
  return element;
}

// ---- Pushing ----

// LPUSH, RPUSH, LPUSHX, RPUSHX.
void Push(Call& call) {
  ListKey list(call, call.keys[0]);
  if (!list.ok()) return;
  const bool needs_list = call.command.name.ends_with('x');
  if (needs_list && list.value() == nullptr) return call.reply.Integer(0);
  ElementList& elements = list.Change();
  for (const std::string_view element : call.words.subspan(2)) {
    elements.Insert(EndOf(call.command) == End::kHead ? 0 : elements.size(), element);
  }
  Changed(call, call.words.size() - 2);
  call.reply.Integer(static_cast<int64_t>(elements.size()));
}

void LInsert(Call& call) {
  const bool after = IsWord(call.words[2], "after");
  if (!after && !IsWord(call.words[2], "before")) return call.reply.Error(kSyntaxError);
  ListKey list(call, call.keys[0]);
  if (!list.ok()) return;
  if (list.value() == nullptr) return call.reply.Integer(0);
  std::optional<size_t> found;
  VisitAll(list, End::kHead, [&](size_t place, std::string_view element) {
    if (element == call.words[3]) found = place;
    return !found;
  });
  if (!found) return call.reply.Integer(-1);
  list.Change().Insert(*found + (after ? 1 : 0), call.words[4]);
  Changed(call);
  call.reply.Integer(static_cast<int64_t>(list.size()));
}

void LSet(Call& call) {
  ListKey list(call, call.keys[0]);
  if (!list.ok()) return;
  if (list.value() == nullptr) return call.reply.Error(kNoSuchKey);
  const std::optional<int64_t> place = ParseInteger(call.words[2]);
  if (!place) return call.reply.Error(kNotInteger);
  const auto size = static_cast<int64_t>(list.size());
  const int64_t at = *place < 0 ? *place + size : *place;
  if (at < 0 || at >= size) return call.reply.Error("ERR index out of range");
  list.Change().Set(static_cast<size_t>(at), call.words[3]);
  Changed(call);
  call.reply.Simple("OK");
}

// ---- Removing ----

std::string_view PopEvent(End end) { return end == End::kHead ? "lpop" : "rpop"; }

// Replies with so many elements from an end, and removes them. Returns how many there were.
size_t PopSome(Call& call, ListKey* list, End end, uint64_t count) {
  const auto taken = static_cast<size_t>(std::min<uint64_t>(count, list->size()));
  call.reply.Array(taken);
  for (size_t i = 0; i < taken; ++i) call.reply.Bulk(TakeOne(list, end));
  if (taken != 0) list->Note(KeyEventKind::kList, PopEvent(end));
  list->DropIfEmpty();
  Changed(call, taken);
  return taken;
}

// LPOP and RPOP.
void Pop(Call& call) {
  if (call.words.size() > 3) return WrongArity(call.command, &call.reply);
  std::optional<int64_t> count;
  if (call.words.size() == 3) {
    count = ReadCount(call, call.words[2], 0, "ERR value is out of range, must be positive");
    if (!count) return;
  }
  ListKey list(call, call.keys[0]);
  if (!list.ok()) return;
  if (list.size() == 0) return count ? call.reply.NullArray() : call.reply.Null();
  const End end = EndOf(call.command);
  if (count) {
    PopSome(call, &list, end, static_cast<uint64_t>(*count));
    return;
  }
  call.reply.Bulk(TakeOne(&list, end));
  list.Note(KeyEventKind::kList, PopEvent(end));
  list.DropIfEmpty();
  Changed(call);
}

// LMPOP count key ... LEFT|RIGHT [COUNT count]
void LMPop(Call& call) {
  const std::optional<PopOptions> options = ReadPopOptions(call, "left", "right");
  if (!options) return;
  PopFromFirst<ListKey>(call, options->first ? "LPOP" : "RPOP", [&](ListKey* list) {
    return PopSome(call, list, options->first ? End::kHead : End::kTail, options->count);
  });
}

void LRem(Call& call) {
  // The log of an older release may have the lowest integer.
  const int64_t least = call.session.from_primary ? INT64_MIN : -INT64_MAX;
  const std::optional<int64_t> count = ReadInRange(call, call.words[2], least);
  if (!count) return;
  ListKey list(call, call.keys[0]);
  if (!list.ok()) return;
  const uint64_t most = *count == 0 ? UINT64_MAX
                                    : static_cast<uint64_t>(*count < 0 ? -(*count + 1) : *count) +
                                          (*count < 0 ? 1 : 0);
  std::vector<size_t> places;
  VisitAll(list, *count < 0 ? End::kTail : End::kHead, [&](size_t place, std::string_view element) {
    if (element == call.words[3]) places.push_back(place);
    return places.size() < most;
  });
  std::sort(places.rbegin(), places.rend());
  for (const size_t place : places) list.Change().Erase(place, place + 1);
  list.DropIfEmpty();
  Changed(call, places.size());
  call.reply.Integer(static_cast<int64_t>(places.size()));
}

void LTrim(Call& call) {
  const std::optional<Positions> positions = ReadPositions(call);
  if (!positions) return;
  ListKey list(call, call.keys[0]);
  if (!list.ok()) return;
  const IndexRange kept = RangeOf(positions->first, positions->last, list.size());
  call.reply.Simple("OK");
  if (list.value() == nullptr) return;
  const uint64_t removed = list.size() - (kept.end - kept.begin);
  if (removed == 0) return list.Note(KeyEventKind::kList, "ltrim");
  list.Change().Erase(kept.end, list.size());
  list.Change().Erase(0, kept.begin);
  list.DropIfEmpty();
  Changed(call, removed);
}

// ---- Moving ----

void MoveElement(Call& call, End from_end, End to_end) {
  ListKey from(call, call.keys[0]);
  if (!from.ok()) return;
  if (from.value() == nullptr) return call.reply.Null();
  ListKey to(call, call.keys[1]);
  if (!to.ok()) return;
  const std::string element = TakeOne(&from, from_end);
  // The list may be one and the same.
  ElementList& elements = to.Change();
  elements.Insert(to_end == End::kHead ? 0 : elements.size(), element);
  to.Note(KeyEventKind::kList, to_end == End::kHead ? "lpush" : "rpush");
  from.Note(KeyEventKind::kList, PopEvent(from_end));
  from.DropIfEmpty();
  Changed(call);
  call.reply.Bulk(element);
}

void LMove(Call& call) {
  const std::optional<End> from = ReadEnd(call.words[3]);
  const std::optional<End> to = ReadEnd(call.words[4]);
  if (!from || !to) return call.reply.Error(kSyntaxError);
  MoveElement(call, *from, *to);
}

void RPopLPush(Call& call) { MoveElement(call, End::kTail, End::kHead); }

// ---- Reading ----

void LLen(Call& call) {
  const ListKey list(call, call.keys[0]);
  if (list.ok()) call.reply.Integer(static_cast<int64_t>(list.size()));
}

void LIndex(Call& call) {
  const ListKey list(call, call.keys[0]);
  if (!list.ok()) return;
  const std::optional<int64_t> place = ParseInteger(call.words[2]);
  if (!place) return list.size() == 0 ? call.reply.Null() : call.reply.Error(kNotInteger);
  const int64_t at = *place < 0 ? *place + static_cast<int64_t>(list.size()) : *place;
  if (at < 0 || at >= static_cast<int64_t>(list.size())) return call.reply.Null();
  call.reply.Bulk(list.value()->at(static_cast<size_t>(at)).view());
}

void LRange(Call& call) {
  const std::optional<Positions> positions = ReadPositions(call);
  if (!positions) return;
  const ListKey list(call, call.keys[0]);
  if (!list.ok()) return;
  const IndexRange range = RangeOf(positions->first, positions->last, list.size());
  call.reply.Array(range.end - range.begin);
  size_t left = range.end - range.begin;
  if (left == 0) return;
  list.value()->VisitFrom(range.begin, [&call, &left](std::string_view element) {
    call.reply.Bulk(element);
    return --left != 0;
  });
}

struct PositionOptions {
  int64_t rank = 1;
  std::optional<int64_t> count;  // 0: all
  int64_t compared = 0;          // elements at most; 0: all
};

// Reads the options of LPOS. Returns false after an error reply.
bool ReadPositionOptions(Call& call, PositionOptions* options) {
  for (size_t at = 3; at < call.words.size(); at += 2) {
    const std::string_view word = call.words[at];
    if (at + 1 == call.words.size()) {
      call.reply.Error(kSyntaxError);
      return false;
    }
    const std::string_view value = call.words[at + 1];
    std::optional<int64_t> read;
    if (IsWord(word, "rank")) {
      constexpr std::string_view kTooLow =
          "ERR value is out of range, value must between -9223372036854775807 and "
          "9223372036854775807";
      read = ReadCount(call, value, INT64_MIN + 1, ParseInteger(value) ? kTooLow : kNotInteger);
      if (read == 0) {
        call.reply.Error(
            "ERR RANK can't be zero: use 1 to start from the first match, 2 from the second ... or "
            "use negative to start from the end of the list");
        return false;
      }
      options->rank = read.value_or(1);
    } else if (IsWord(word, "count")) {
      read = options->count = ReadCount(call, value, 0, "ERR COUNT can't be negative");
    } else if (IsWord(word, "maxlen")) {
      read = ReadCount(call, value, 0, "ERR MAXLEN can't be negative");
      options->compared = read.value_or(0);
    } else {
      call.reply.Error(kSyntaxError);
    }
    if (!read) return false;
  }
  return true;
}

void LPos(Call& call) {
  PositionOptions options;
  if (!ReadPositionOptions(call, &options)) return;
  const ListKey list(call, call.keys[0]);
  if (!list.ok()) return;
  uint64_t looked_at = options.compared == 0 ? UINT64_MAX : static_cast<uint64_t>(options.compared);
  const uint64_t wanted = options.count.value_or(1) == 0
                              ? UINT64_MAX
                              : static_cast<uint64_t>(options.count.value_or(1));
  int64_t skipped = (options.rank < 0 ? -options.rank : options.rank) - 1;
  std::vector<size_t> found;
  const End from = options.rank < 0 ? End::kTail : End::kHead;
  VisitAll(list, from, [&](size_t place, std::string_view element) {
    if (element == call.words[2] && skipped-- <= 0) found.push_back(place);
    return --looked_at != 0 && found.size() < wanted;
  });
  if (!options.count) {
    return found.empty() ? call.reply.Null() : call.reply.Integer(static_cast<int64_t>(found[0]));
  }
  call.reply.Array(found.size());
  for (const size_t place : found) call.reply.Integer(static_cast<int64_t>(place));
}

using enum CommandFlag;
using enum Category;
using enum KeyUse;

// clang-format off
constexpr Command kListCommands[] = {
    {"lindex", 3, kReadOnly, kList, "1.0.0", LIndex,
     "Returns the list element at an index.", {KeyAt(1, kRead | kAccess)}},
    {"linsert", 5, kWrite | kDenyOom, kList, "2.2.0", LInsert,
     "Inserts an element before or after another one.",
     {KeyAt(1, kReadWrite | kInsert)}},
    {"llen", 2, kReadOnly | kFast, kList, "1.0.0", LLen,
     "Returns the number of elements.", {KeyAt(1, kRead)}},
    {"lmove", 5, kWrite | kDenyOom, kList, "6.2.0", LMove,
     "Moves an element to another list.",
     {{KeyAt(1, kReadWrite | kAccess | kDelete), KeyAt(2, kReadWrite | kInsert)}}},
    {"lmpop", -4, kWrite | kMovableKeys, kList, "7.0.0", LMPop,
     "Pops elements from the first non-empty list.",
     {KeysCountedAt(1, kReadWrite | kAccess | kDelete)}},
    {"lpop", -2, kWrite | kFast, kList, "1.0.0", Pop,
     "Pops elements from the head of a list.",
     {KeyAt(1, kReadWrite | kAccess | kDelete)}},
    {"lpos", -3, kReadOnly, kList, "6.0.6", LPos,
     "Returns the indexes of matching list elements.", {KeyAt(1, kRead | kAccess)}},
    {"lpush", -3, kWrite | kDenyOom | kFast, kList, "1.0.0", Push,
     "Pushes elements onto the head of a list.",
     {KeyAt(1, kReadWrite | kInsert)}},
    {"lpushx", -3, kWrite | kDenyOom | kFast, kList, "2.2.0", Push,
     "Pushes elements onto the head of a list, if the list exists.",
     {KeyAt(1, kReadWrite | kInsert)}},
    {"lrange", 4, kReadOnly, kList, "1.0.0", LRange,
     "Returns the elements of a range.", {KeyAt(1, kRead | kAccess)}},
    {"lrem", 4, kWrite, kList, "1.0.0", LRem,
     "Removes list elements that equal a value.", {KeyAt(1, kReadWrite | kDelete)}},
    {"lset", 4, kWrite | kDenyOom, kList, "1.0.0", LSet,
     "Sets the list element at an index.", {KeyAt(1, kReadWrite | kUpdate)}},
    {"ltrim", 4, kWrite, kList, "1.0.0", LTrim,
     "Trims a list to a range.", {KeyAt(1, kReadWrite | kDelete)}},
    {"rpop", -2, kWrite | kFast, kList, "1.0.0", Pop,
     "Pops elements from the tail of a list.",
     {KeyAt(1, kReadWrite | kAccess | kDelete)}},
    {"rpoplpush", 3, kWrite | kDenyOom, kList, "1.2.0", RPopLPush,
     "Moves the last element of a list to the head of another.",
     {{KeyAt(1, kReadWrite | kAccess | kDelete), KeyAt(2, kReadWrite | kInsert)}}},
    {"rpush", -3, kWrite | kDenyOom | kFast, kList, "1.0.0", Push,
     "Pushes elements onto the tail of a list.",
     {KeyAt(1, kReadWrite | kInsert)}},
    {"rpushx", -3, kWrite | kDenyOom | kFast, kList, "2.2.0", Push,
     "Pushes elements onto the tail of a list, if the list exists.",
     {KeyAt(1, kReadWrite | kInsert)}},
};
// clang-format on

}  // namespace

std::span<const Command> ListCommands() { return kListCommands; }

}  // namespace gossamer
