// The commands of sets. SOURCE: Valkey 9.1, t_set.c saddCommand() and its neighbours.
#include <algorithm>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/base/strings.h"
#include "core/commands/dispatch/call.h"
#include "core/commands/dispatch/collections.h"
#include "core/commands/table/families.h"
#include "core/commands/util/numbers.h"
#include "core/keyspace/table_builder.h"

namespace gossamer {
namespace {

bool Contains(const FieldTable* set, std::string_view member) {
  return set != nullptr && set->Contains(member);
}

bool HasLive(const FieldTable* set, std::string_view name, Expiry now) {
  if (set == nullptr || !set->expires()) return Contains(set, name);
  const std::optional<Field> member = set->Find(name);
  return member && !member->expiry.IsOverAt(now);
}

// Calls visit(name) for each member that has not expired. `set` may be null.
template <class Visit>
void ForEachLive(const FieldTable* set, Expiry now, Visit visit) {
  if (set == nullptr) return;
  set->ForEach([&](const Field& member) {
    if (!member.expiry.IsOverAt(now)) visit(member.name.view());
  });
}

size_t CountLive(const Call& call, const FieldTable* set) {
  return set == nullptr ? 0 : set->size() - set->CountOverAt(ExpiryClock(call));
}

// ---- Members ----

void SAdd(Call& call) {
  SetKey set(call, call.keys[0]);
  if (!set.ok()) return;
  int64_t added = 0;
  for (const std::string_view member : call.words.subspan(2)) {
    set.RemoveIfExpired(member);
    // A member that is there already is no change to those who watch the set.
    if (Contains(set.value(), member)) continue;
    set.Change().PutAt(std::nullopt, member, "");
    ++added;
  }
  Changed(call, static_cast<uint64_t>(added));
  call.reply.Integer(added);
}

void SRem(Call& call) {
  SetKey set(call, call.keys[0]);
  if (!set.ok()) return;
  int64_t removed = 0;
  for (const std::string_view member : call.words.subspan(2)) {
    set.RemoveIfExpired(member);
    if (!Contains(set.value(), member)) continue;
    set.Change().Erase(member);
    ++removed;
  }
  set.DropIfEmpty();
  Changed(call, static_cast<uint64_t>(removed));
  call.reply.Integer(removed);
}

void SMove(Call& call) {
  SetKey from(call, call.keys[0]);
  if (!from.ok()) return;
  if (from.value() == nullptr) return call.reply.Integer(0);
  SetKey to(call, call.keys[1]);
  if (!to.ok()) return;
  const std::string_view member = call.words[3];
  if (!HasLive(from.value(), member, ExpiryClock(call))) return call.reply.Integer(0);
  call.reply.Integer(1);
  if (call.keys[0].text == call.keys[1].text) return;
  const Expiry expiry = from.value()->Find(member)->expiry;
  from.Change().Erase(member);
  from.Note(KeyEventKind::kSet, "srem");
  from.DropIfEmpty();
  to.RemoveIfExpired(member);
  const std::optional<Field> there = to.size() == 0 ? std::nullopt : to.value()->Find(member);
  if (!there || there->expiry != expiry) to.Change().Put(member, "", expiry);
  if (!there) to.Note(KeyEventKind::kSet, "sadd");
  Changed(call);
}

// SISMEMBER key member [XX]
void SIsMember(Call& call) {
  const bool needs_key = call.words.size() == 4 && IsWord(call.words[3], "xx");
  if (call.words.size() > 3 && !needs_key) return call.reply.Error(kSyntaxError);
  const SetKey set(call, call.keys[0]);
  if (!set.ok()) return;
  if (needs_key && set.value() == nullptr) return call.reply.Integer(-1);
  call.reply.Integer(HasLive(set.value(), call.words[2], ExpiryClock(call)) ? 1 : 0);
}

void SMIsMember(Call& call) {
  const SetKey set(call, call.keys[0]);
  if (!set.ok()) return;
  call.reply.Array(call.words.size() - 2);
  for (const std::string_view member : call.words.subspan(2)) {
    call.reply.Integer(HasLive(set.value(), member, ExpiryClock(call)) ? 1 : 0);
  }
}

void SCard(Call& call) {
  const SetKey set(call, call.keys[0]);
  if (set.ok()) call.reply.Integer(static_cast<int64_t>(CountLive(call, set.value())));
}

void SMembers(Call& call) {
  const SetKey set(call, call.keys[0]);
  if (!set.ok()) return;
  call.reply.Set(CountLive(call, set.value()));
  ForEachLive(set.value(), ExpiryClock(call),
              [&call](std::string_view name) { call.reply.Bulk(name); });
}

// ---- Chance ----

void SRandMember(Call& call) { ReplyDrawn(call, ValueType::kSet, "", nullptr); }

void SPop(Call& call) {
  if (call.words.size() > 3) return call.reply.Error(kSyntaxError);
  std::optional<int64_t> count;
  if (call.words.size() == 3) {
    count = ReadCount(call, call.words[2], 0, "ERR value is out of range, must be positive");
    if (!count) return;
  }
  SetKey set(call, call.keys[0]);
  if (!set.ok()) return;
  if (CountLive(call, set.value()) == 0) return count ? call.reply.Set(0) : call.reply.Null();
  std::vector<std::string> members;
  for (const auto place :
       DrawFields(*set.value(), count.value_or(1), &call.data.rng, ExpiryClock(call))) {
    members.emplace_back(set.value()->at(place).name.view());
  }
  if (count) call.reply.Set(members.size());
  if (members.empty()) return;
  for (const std::string& member : members) {
    call.reply.Bulk(member);
    set.Change().Erase(member);
  }
  const bool emptied = set.size() == 0;
  set.DropIfEmpty();
  Changed(call, members.size());
  if (call.data.Has(Bug::kSpopReplicatedAsIs)) return;
  if (emptied && count) return LogDeletion(call, call.words[1]);
  // Replicas draw nothing themselves, and limit the size of a command.
  constexpr size_t kMaxAtOnce = 1024;
  call.data.log.BeginTransaction();
  for (size_t at = 0; at < members.size(); at += kMaxAtOnce) {
    const auto some = std::span(members).subspan(at, std::min(kMaxAtOnce, members.size() - at));
    std::vector<std::string_view> words = {"SREM", call.words[1]};
    words.insert(words.end(), some.begin(), some.end());
    LogAs(call, words);
  }
  call.data.log.EndTransaction();
}

// ---- Several sets ----

enum class Operation : uint8_t { kUnion, kIntersection, kDifference };

// Returns the sets of the keys from `first` on, null for those that are not there; nothing after an
// error reply.
std::optional<std::vector<const FieldTable*>> ReadSets(Call& call, size_t first) {
  std::vector<const FieldTable*> sets;
  for (const Key& key : call.keys.subspan(first)) {
    RemoveExpiredBeforeStore(call, key);
    const SetKey set(call, key);
    set.CountAsRead();
    if (!set.ok()) return std::nullopt;
    sets.push_back(set.value());
  }
  return sets;
}

// Calls visit(member) for what the sets have in common, until it returns false.
template <class Visit>
void ForCommon(std::vector<const FieldTable*> sets, Expiry now, Visit visit) {
  if (std::find(sets.begin(), sets.end(), nullptr) != sets.end()) return;
  // The smallest is gone through.
  std::sort(sets.begin(), sets.end(),
            [](const FieldTable* a, const FieldTable* b) { return a->size() < b->size(); });
  sets.erase(std::unique(sets.begin(), sets.end()), sets.end());
  sets[0]->ForEachWhile([&](const Field& member) {
    const std::string_view name = member.name.view();
    const auto has = [name, now](const FieldTable* set) { return HasLive(set, name, now); };
    return member.expiry.IsOverAt(now) || !std::all_of(sets.begin() + 1, sets.end(), has) ||
           visit(name);
  });
}

size_t SizeOf(const FieldTable* set) { return set == nullptr ? 0 : set->size(); }

// Large sets are asked for each member. The members of small ones are erased from the result.
void SubtractSets(const std::vector<const FieldTable*>& sets, Expiry now, FieldTable* result) {
  if (sets[0] == nullptr || std::ranges::count(sets, sets[0]) > 1) return;
  std::vector<const FieldTable*> others(sets.begin() + 1, sets.end());
  std::erase(others, nullptr);
  const auto small = std::partition(others.begin(), others.end(), [&](const FieldTable* set) {
    return set->size() * 4 > sets[0]->size();
  });
  TableBuilder builder(result, sets[0]->size());
  ForEachLive(sets[0], now, [&](std::string_view name) {
    if (std::none_of(others.begin(), small,
                     [name, now](const FieldTable* set) { return HasLive(set, name, now); }))
      builder.Add(name);
  });
  builder.Finish();
  for (const FieldTable* set : std::span(small, others.end()))
    ForEachLive(set, now, [result](std::string_view name) { result->Erase(name); });
}

std::unique_ptr<FieldTable> Combine(const Call& call, Operation operation,
                                    const std::vector<const FieldTable*>& sets) {
  const Expiry now = ExpiryClock(call);
  std::unique_ptr<FieldTable> result = call.data.keys.NewMembers();
  if (operation == Operation::kDifference) {
    SubtractSets(sets, now, result.get());
    return result;
  }
  // Packed sets have the same order on every node. Their union keeps it, since SORT can store it.
  if (operation == Operation::kUnion && std::ranges::all_of(sets, [](const FieldTable* set) {
        return set == nullptr || set->packed();
      })) {
    for (const FieldTable* set : sets)
      ForEachLive(set, now, [&result](std::string_view name) { result->Put(name, ""); });
    return result;
  }
  const auto [smallest, largest] = std::ranges::minmax(sets, {}, SizeOf);
  TableBuilder builder(result.get(), SizeOf(operation == Operation::kUnion ? largest : smallest));
  if (operation == Operation::kIntersection) {
    ForCommon(sets, now, [&builder](std::string_view member) {
      builder.Add(member);
      return true;
    });
  } else {
    for (const FieldTable* set : sets)
      ForEachLive(set, now, [&builder](std::string_view name) { builder.Add(name); });
  }
  builder.Finish();
  return result;
}

// Returns what the command's name says: sunion, sinterstore.
Operation OperationOf(const Command& command) {
  if (command.name.starts_with("sunion")) return Operation::kUnion;
  return command.name.starts_with("sinter") ? Operation::kIntersection : Operation::kDifference;
}

// SUNION, SINTER, SDIFF.
void Combined(Call& call) {
  const auto sets = ReadSets(call, 0);
  if (!sets) return;
  const auto result = Combine(call, OperationOf(call.command), *sets);
  call.reply.Set(result->size());
  result->ForEach([&call](const Field& member) { call.reply.Bulk(member.name.view()); });
}

// A stored member expires if it does in a source: in a union with the last of them, and otherwise
// with the first. SOURCE: Redis 8.12, t_set.c setTypeAddMergeExpire().
void InheritExpiries(Operation operation, const std::vector<const FieldTable*>& sets,
                     FieldTable* result) {
  for (const FieldTable* set : sets) {
    if (set == nullptr || !set->expires()) continue;
    set->ForEach([&](const Field& member) {
      const auto stored = member.expiry.exists() ? result->Find(member.name.view()) : std::nullopt;
      if (!stored) return;
      const bool later = member.expiry > stored->expiry;
      if (!stored->expiry.exists() || later == (operation == Operation::kUnion))
        result->Put(member.name.view(), "", member.expiry);
    });
  }
}

// SUNIONSTORE, SINTERSTORE, SDIFFSTORE.
void StoreCombined(Call& call) {
  const auto sets = ReadSets(call, 1);
  if (!sets) return;
  auto result = Combine(call, OperationOf(call.command), *sets);
  InheritExpiries(OperationOf(call.command), *sets, result.get());
  call.reply.Integer(static_cast<int64_t>(result->size()));
  StoreCollection(call, call.keys[0], ValueType::kSet, std::move(result));
}

void SInterCard(Call& call) {
  const auto keys = ReadCount(call, call.words[1], 1, "ERR numkeys should be greater than 0");
  if (!keys) return;
  if (static_cast<uint64_t>(*keys) > call.words.size() - 2) {
    return call.reply.Error("ERR Number of keys can't be greater than number of args");
  }
  int64_t limit = 0;
  for (size_t at = 2 + static_cast<size_t>(*keys); at < call.words.size(); at += 2) {
    if (!IsWord(call.words[at], "limit") || at + 1 == call.words.size()) {
      return call.reply.Error(kSyntaxError);
    }
    const auto read = ReadCount(call, call.words[at + 1], 0, "ERR LIMIT can't be negative");
    if (!read) return;
    limit = *read;
  }
  const auto sets = ReadSets(call, 0);
  if (!sets) return;
  int64_t common = 0;
  ForCommon(*sets, ExpiryClock(call),
            [&common, limit](std::string_view /*member*/) { return ++common != limit; });
  call.reply.Integer(common);
}

using enum CommandFlag;
using enum Category;
using enum KeyUse;

// clang-format off
constexpr Command kSetCommands[] = {
    {"sadd", -3, kWrite | kDenyOom | kFast, kSet, "1.0.0", SAdd,
     "Adds members.",
     {KeyAt(1, kReadWrite | kInsert)}},
    {"scard", 2, kReadOnly | kFast, kSet, "1.0.0", SCard,
     "Returns the number of members.", {KeyAt(1, kRead)}},
    {"sdiff", -2, kReadOnly, kSet, "1.0.0", Combined,
     "Returns the difference between the first set and the others.", {KeysFrom(1, kRead | kAccess)}, "",
     "nondeterministic_output_order"},
    {"sdiffstore", -3, kWrite | kDenyOom, kSet, "1.0.0", StoreCombined,
     "Stores the difference between the first set and the others.",
     {{KeyAt(1, kOverwrite | kUpdate), KeysFrom(2, kRead | kAccess)}}},
    {"sinter", -2, kReadOnly, kSet, "1.0.0", Combined,
     "Returns the intersection of sets.", {KeysFrom(1, kRead | kAccess)}, "",
     "nondeterministic_output_order"},
    {"sintercard", -3, kReadOnly | kMovableKeys, kSet, "7.0.0", SInterCard,
     "Counts the members in the intersection of sets.",
     {KeysCountedAt(1, kRead | kAccess)}},
    {"sinterstore", -3, kWrite | kDenyOom, kSet, "1.0.0", StoreCombined,
     "Stores the intersection of sets.",
     {{KeyAt(1, kOverwrite | kUpdate), KeysFrom(2, kRead | kAccess)}}},
    {"sismember", -3, kReadOnly | kFast, kSet, "1.0.0", SIsMember,
     "Checks whether a member is in a set.", {KeyAt(1, kRead)}},
    {"smembers", 2, kReadOnly, kSet, "1.0.0", SMembers,
     "Returns all members.", {KeyAt(1, kRead | kAccess)}, "",
     "nondeterministic_output_order"},
    {"smismember", -3, kReadOnly | kFast, kSet, "6.2.0", SMIsMember,
     "Checks which of several members are in a set.", {KeyAt(1, kRead | kAccess)}},
    {"smove", 4, kWrite | kFast, kSet, "1.0.0", SMove,
     "Moves a member to another set.",
     {{KeyAt(1, kReadWrite | kAccess | kDelete), KeyAt(2, kReadWrite | kInsert)}}},
    {"spop", -2, kWrite | kFast, kSet, "1.0.0", SPop,
     "Removes and returns random members of a set.",
     {KeyAt(1, kReadWrite | kAccess | kDelete)}, "", "nondeterministic_output"},
    {"srandmember", -2, kReadOnly, kSet, "1.0.0", SRandMember,
     "Returns random members of a set.", {KeyAt(1, kRead | kAccess)}, "",
     "nondeterministic_output"},
    {"srem", -3, kWrite | kFast, kSet, "1.0.0", SRem,
     "Removes members.", {KeyAt(1, kReadWrite | kDelete)}},
    {"sunion", -2, kReadOnly, kSet, "1.0.0", Combined,
     "Returns the union of sets.", {KeysFrom(1, kRead | kAccess)}, "",
     "nondeterministic_output_order"},
    {"sunionstore", -3, kWrite | kDenyOom, kSet, "1.0.0", StoreCombined,
     "Stores the union of sets.",
     {{KeyAt(1, kOverwrite | kUpdate), KeysFrom(2, kRead | kAccess)}}},
};
// clang-format on

}  // namespace

std::span<const Command> SetCommands() { return kSetCommands; }

}  // namespace gossamer
