// The commands that Redis 8.12 propagates for its core types and that Valkey lacks. Clients cannot
// call them. A replay passes on the bytes that it got and drops replies, so these functions neither
// log nor compute a reply; an error in it stops the replay.
//
// Options that Redis adds to a command of Valkey are read by that command, if the session replays.
// SOURCE: Redis 8.12, t_list.c lmovemCommand(), t_zset.c zmoveCommand(), t_stream.c xnackCommand().
#include <algorithm>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "core/base/strings.h"
#include "core/commands/dispatch/call.h"
#include "core/commands/dispatch/collections.h"
#include "core/commands/dispatch/data_orders.h"
#include "core/commands/table/families.h"
#include "core/commands/types/stream_key.h"
#include "core/commands/types/stream_references.h"
#include "core/commands/util/numbers.h"

namespace gossamer {
namespace {

using RedisWords = std::span<const std::string_view>;

// Returns whether the word is `first`; nothing if it is neither that nor `second`.
std::optional<bool> ParseEither(std::string_view word, std::string_view first,
                                std::string_view second) {
  if (IsWord(word, first)) return true;
  return IsWord(word, second) ? std::optional(false) : std::nullopt;
}

// Returns 0 for a word that is no positive number.
size_t ParsePositiveCount(std::string_view word) {
  return static_cast<size_t>(std::max<int64_t>(ParseInteger(word).value_or(0), 0));
}

// For state that only Redis keeps, and that no command of Valkey shows or uses.
void PassOver(Call& call) { call.reply.Simple("OK"); }

// BLESS SET|CLEAR key NO-EVICT exempts a key from eviction, or ends that. Here no key has such a
// mark, which makes no difference as long as none is evicted.
void Bless(Call& call) {
  const bool evicts = call.data.options.eviction.order != EvictionPolicy::Order::kNone;
  if (!evicts || IsWord(call.words[1], "clear")) return PassOver(call);
  call.reply.Error("ERR syntax error, BLESS SET needs maxmemory-policy noeviction");
}

// ---- Bitmaps and lists ----

// BITCONVERT key. Here every bitmap is a string, so only a missing key changes.
void BitConvert(Call& call) {
  const Entry* const entry = FindToWrite(call, call.keys[0]);
  if (entry != nullptr && entry->type() != ValueType::kString) return call.reply.Error(kWrongType);
  if (entry == nullptr) {
    PutString(call, call.keys[0], nullptr, "", {});
    Changed(call);
  }
  call.reply.Simple("OK");
}

struct ListMove {
  bool from_head = false;
  bool to_head = false;
  size_t count = 1;
  bool exactly = false;
  bool one_by_one = true;  // or else the elements keep their order
};

// Parses `LEFT|RIGHT LEFT|RIGHT [COUNT|EXACTLY count OBO|BULK]`.
std::optional<ListMove> ParseListMove(RedisWords words) {
  const std::optional<bool> from = ParseEither(words[0], "left", "right");
  const std::optional<bool> to = ParseEither(words[1], "left", "right");
  if (!from || !to) return std::nullopt;
  if (words.size() == 2) return ListMove{*from, *to};
  if (words.size() != 5) return std::nullopt;
  const std::optional<bool> exactly = ParseEither(words[2], "exactly", "count");
  const size_t count = ParsePositiveCount(words[3]);
  const std::optional<bool> one_by_one = ParseEither(words[4], "obo", "bulk");
  if (!exactly || count == 0 || !one_by_one) return std::nullopt;
  return ListMove{*from, *to, count, *exactly, *one_by_one};
}

// LMOVEM source destination ...
void LMoveMany(Call& call) {
  const std::optional<ListMove> move = ParseListMove(call.words.subspan(3));
  if (!move) return call.reply.Error(kSyntaxError);
  ListKey from(call, call.keys[0]);
  if (!from.ok()) return;
  const size_t count = std::min(move->count, from.size());
  if (count == 0 || (move->exactly && count < move->count)) return call.reply.NullArray();
  ListKey to(call, call.keys[1]);
  if (!to.ok()) return;
  const size_t begin = move->from_head ? 0 : from.size() - count;
  std::vector<std::string> elements;
  from.value()->VisitFrom(begin, [&](std::string_view element) {
    elements.emplace_back(element);
    return elements.size() < count;
  });
  from.Change().Erase(begin, begin + count);
  // Elements that go one by one to the same kind of end arrive in the opposite order.
  const bool turns = move->one_by_one && move->from_head == move->to_head;
  if (turns != move->to_head) std::ranges::reverse(elements);
  ElementList& list = to.Change();
  for (const std::string& element : elements) list.Insert(move->to_head ? 0 : list.size(), element);
  to.Note(KeyEventKind::kList, move->to_head ? "lpush" : "rpush");
  from.Note(KeyEventKind::kList, move->from_head ? "lpop" : "rpop");
  from.DropIfEmpty();
  Changed(call, count);
  call.reply.Simple("OK");
}

// ---- Sorted sets ----

// Moves the members that choose(source, target) returns from the first key to the second.
template <class Choose>
void MoveScoredMembers(Call& call, std::string_view event, Choose choose) {
  SortedKey from(call, call.keys[0]);
  if (!from.ok()) return;
  if (from.value() == nullptr) return call.reply.NullArray();
  SortedKey to(call, call.keys[1]);
  if (!to.ok()) return;
  if (from.value() == to.value()) return call.reply.NullArray();
  for (const std::string& member : choose(*from.value(), to.value())) {
    const std::optional<double> score = from.value()->Score(member);
    if (!score) continue;
    from.Change().EraseMember(member);
    to.Change().PutScore(member, *score);
    Changed(call);
  }
  if (call.changes == 0) return call.reply.NullArray();
  from.Note(KeyEventKind::kSortedSet, event);
  from.DropIfEmpty();
  to.Note(KeyEventKind::kSortedSet, "zadd");
  call.reply.Simple("OK");
}

// ZMOVE source destination MIN|MAX|BYSCORE min max [COUNT count]
void ZMove(Call& call) {
  const RedisWords words = call.words.subspan(3);
  const bool by_score = words.size() >= 3 && IsWord(words[0], "byscore");
  const std::optional<bool> lowest = by_score ? true : ParseEither(words[0], "min", "max");
  const std::optional<ScoreEnd> low = ParseScoreEnd(by_score ? words[1] : "-inf");
  const std::optional<ScoreEnd> high = ParseScoreEnd(by_score ? words[2] : "inf");
  const RedisWords rest = words.subspan(by_score ? 3 : 1);
  size_t count = by_score ? SIZE_MAX : 1;
  if (!rest.empty()) {
    count = rest.size() == 2 && IsWord(rest[0], "count") ? ParsePositiveCount(rest[1]) : 0;
  }
  if (!lowest || !low || !high || count == 0) return call.reply.Error(kSyntaxError);
  const auto choose = [&](const SortedTable& source, const SortedTable* /*target*/) {
    const size_t begin = source.CountBelow(low->score, low->open);
    const size_t end = std::max(begin, source.CountBelow(high->score, !high->open));
    const size_t taken = std::min(count, end - begin);
    std::vector<std::string> members;
    if (taken == 0) return members;
    source.VisitFrom(*lowest ? begin : end - taken, [&](const Field& member) {
      members.emplace_back(member.name.view());
      return members.size() < taken;
    });
    return members;
  };
  MoveScoredMembers(call, by_score ? "zrem" : *lowest ? "zpopmin" : "zpopmax", choose);
}

// ZMOVEMEMBER source destination [NX|XX] MEMBERS count member ... [NX|XX]
void ZMoveMember(Call& call) {
  std::optional<bool> present;
  RedisWords named;
  for (RedisWords words = call.words.subspan(3); !words.empty();) {
    if (const std::optional<bool> condition = ParseEither(words[0], "xx", "nx")) {
      present = condition;
      words = words.subspan(1);
      continue;
    }
    const size_t count =
        words.size() > 2 && IsWord(words[0], "members") ? ParsePositiveCount(words[1]) : 0;
    if (count == 0 || count > words.size() - 2) return call.reply.Error(kSyntaxError);
    named = words.subspan(2, count);
    words = words.subspan(2 + count);
  }
  MoveScoredMembers(call, "zrem", [&](const SortedTable& /*source*/, const SortedTable* target) {
    std::vector<std::string> members;
    for (const std::string_view member : named) {
      if (present != (target == nullptr || !target->Contains(member))) members.emplace_back(member);
    }
    return members;
  });
}

// ---- Streams ----

struct EntryRelease {
  RedisWords ids;
  bool force = false;                 // also entries that are not pending
  std::optional<int64_t> deliveries;  // the new count
  bool silent = false;                // the last delivery does not count
};

// Parses `SILENT|FAIL|FATAL`, and then `IDS count id ...`, `RETRYCOUNT count` and `FORCE`.
std::optional<EntryRelease> ParseEntryRelease(RedisWords words) {
  EntryRelease release;
  release.silent = IsWord(words[0], "silent");
  if (IsWord(words[0], "fatal")) release.deliveries = INT64_MAX;
  if (!release.silent && !release.deliveries && !IsWord(words[0], "fail")) return std::nullopt;
  for (words = words.subspan(1); !words.empty();) {
    if (IsWord(words[0], "force")) {
      release.force = true;
      words = words.subspan(1);
    } else if (IsWord(words[0], "retrycount") && words.size() > 1) {
      release.deliveries = ParseInteger(words[1]).value_or(-1);
      if (*release.deliveries < 0) return std::nullopt;
      words = words.subspan(2);
    } else if (release.ids = TakeIdList(&words); release.ids.empty()) {
      return std::nullopt;
    }
  }
  return release;
}

// XNACK key group ... leaves entries pending without an owner, for any consumer to claim at once.
// Here each pending entry has an owner. They get the empty name and the delivery time 0, which is
// what Redis shows for them.
void XNack(Call& call) {
  const std::optional<EntryRelease> release = ParseEntryRelease(call.words.subspan(3));
  if (!release) return call.reply.Error(kSyntaxError);
  const auto ids = ReadStreamIds(call, release->ids);
  if (!ids) return;
  StreamKey key(call, call.keys[0]);
  if (NeedGroup(call, key, call.words[2]) == nullptr) return;
  Stream& stream = key.Change();
  ConsumerGroup* const group = stream.groups.Find(call.words[2]);
  for (const StreamId id : *ids) {
    const auto pending = group->pending.find(id);
    const bool is_pending = pending != group->pending.end();
    if (!is_pending && !(release->force && stream.entries.Find(id))) continue;
    const int64_t before = is_pending ? pending->second.deliveries : 0;
    const int64_t counted = release->silent && before > 0 ? before - 1 : before;
    stream.groups.AddConsumer(group, "", call.now_ms());
    StreamConsumer* const nobody = &group->consumers.find("")->second;
    stream.groups.Assign(group, id, {nobody, 0, release->deliveries.value_or(counted)});
    Changed(call);
  }
  call.reply.Simple("OK");
}

// ---- Slots ----

// Deletes the keys of the slots in `first last [first last ...]`.
void FlushSlotRanges(Call& call, RedisWords bounds) {
  if (!call.data.keys.shape().by_slot) {
    return call.reply.Error("ERR syntax error, there are no slots without cluster-enabled");
  }
  if (bounds.size() % 2 != 0) return call.reply.Error(kSyntaxError);
  SlotSet slots;
  for (size_t i = 0; i < bounds.size(); i += 2) {
    const int64_t first = ParseInteger(bounds[i]).value_or(-1);
    const int64_t last = ParseInteger(bounds[i + 1]).value_or(-1);
    if (first < 0 || first > last || last >= kSlots) {
      return call.reply.Error("ERR Invalid or out of range slot");
    }
    slots.SetRange({static_cast<Slot>(first), static_cast<Slot>(last)});
  }
  call.data.migrations.OnFlush(slots);
  Changed(call, DropKeysOfSlots(slots, &call.data));
  call.reply.Simple("OK");
}

// SFLUSH first last ... [ASYNC|SYNC]
void SFlush(Call& call) {
  const bool has_mode = ParseEither(call.words.back(), "async", "sync").has_value();
  FlushSlotRanges(call, call.words.subspan(1, call.words.size() - (has_mode ? 2 : 1)));
}

// TRIMSLOTS RANGES count first last ..., with which Redis ends a slot migration.
void TrimSlots(Call& call) {
  const RedisWords bounds = call.words.subspan(3);
  if (!IsWord(call.words[1], "ranges") || ParseInteger(call.words[2]) != std::ssize(bounds) / 2) {
    return call.reply.Error(kSyntaxError);
  }
  FlushSlotRanges(call, bounds);
}

using enum CommandFlag;
using enum Category;
using enum KeyUse;

constexpr KeySpec kFirstKey = KeyAt(1, kReadWrite | kUpdate);
constexpr KeySpec kSecondKey = KeyAt(2, kReadWrite | kUpdate);

// clang-format off
constexpr RedisWrite kRedisWrites[] = {
    {"setbit", {"bitconvert", 2, kWrite, kBitmap, "", BitConvert, "", {kFirstKey}}},
    {"bitop", {"bitroarop", -4, kWrite, kBitmap, "", nullptr, "", {{kSecondKey, KeysFrom(3, kRead)}}}},
    {"touch", {"bless", 4, kWrite, kKeyspace, "", Bless, "", {kSecondKey}}},
    // Valkey's DELEX needs a condition.
    {"del", {"delex", 2, kWrite, kKeyspace, "", nullptr, "", {kFirstKey}}},
    {"lmove", {"lmovem", -5, kWrite, kList, "", LMoveMany, "", {{kFirstKey, kSecondKey}}}},
    {"cluster|flushslot", {"sflush", -3, kWrite, kKeyspace, "", SFlush}},
    {"cluster|flushslot", {"trimslots", -5, kWrite, kKeyspace, "", TrimSlots}},
    // These two serve only the detection of duplicates by XADD IDMP.
    {"xsetid", {"xcfgset", -2, kWrite, kStream, "", PassOver, "", {kFirstKey}}},
    {"xsetid", {"xidmprecord", 5, kWrite, kStream, "", PassOver, "", {kFirstKey}}},
    {"xclaim", {"xnack", -7, kWrite, kStream, "", XNack, "", {kFirstKey}}},
    {"zadd", {"zmove", -4, kWrite, kSortedSet, "", ZMove, "", {{kFirstKey, kSecondKey}}}},
    {"zadd", {"zmovemember", -6, kWrite, kSortedSet, "", ZMoveMember, "", {{kFirstKey, kSecondKey}}}},
};
// clang-format on

}  // namespace

std::span<const RedisWrite> RedisWrites() { return kRedisWrites; }

}  // namespace gossamer
