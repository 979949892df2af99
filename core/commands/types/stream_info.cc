// XINFO and XPENDING describe streams and their groups. SOURCE: Valkey 9.1, t_stream.c
// xinfoCommand() and xpendingCommand().
#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/base/strings.h"
#include "core/commands/dispatch/call.h"
#include "core/commands/dispatch/help.h"
#include "core/commands/table/families.h"
#include "core/commands/types/stream_key.h"

namespace gossamer {
namespace {

// ---- Pending entries ----

struct PendingFilter {
  StreamRange range;
  size_t most = 0;
  uint64_t min_idle_ms = 0;
  const StreamConsumer* owner = nullptr;  // null: any
};

using PendingList = std::vector<std::pair<StreamId, PendingEntry>>;

PendingList FindPending(const Call& call, const ConsumerGroup& group, const PendingFilter& filter) {
  PendingList found;
  // Returns whether to go on.
  const auto take = [&](const auto& pending) {
    if (pending.first > filter.range.last || found.size() == filter.most) return false;
    const auto idle_ms = static_cast<uint64_t>(MsSince(call, pending.second.delivered_ms));
    if (idle_ms >= filter.min_idle_ms) found.emplace_back(pending);
    return true;
  };
  if (filter.owner == nullptr) {
    auto at = group.pending.lower_bound(filter.range.first);
    while (at != group.pending.end() && take(*at)) ++at;
  } else {
    auto at = filter.owner->pending.lower_bound(filter.range.first);
    while (at != filter.owner->pending.end() && take(*group.pending.find(*at))) ++at;
  }
  return found;
}

void ReplyPendingSummary(const ConsumerGroup& group, ReplyWriter* reply) {
  reply->Array(4);
  reply->Integer(static_cast<int64_t>(group.pending.size()));
  if (group.pending.empty()) {
    reply->Null();
    reply->Null();
    return reply->NullArray();
  }
  reply->Bulk(group.pending.begin()->first.Text());
  reply->Bulk(group.pending.rbegin()->first.Text());
  const auto owns = [](const auto& consumer) { return !consumer.second.pending.empty(); };
  reply->Array(static_cast<size_t>(std::ranges::count_if(group.consumers, owns)));
  for (const auto& consumer : group.consumers) {
    if (!owns(consumer)) continue;
    reply->Array(2);
    reply->Bulk(consumer.first);
    reply->Bulk(std::to_string(consumer.second.pending.size()));
  }
}

// Reads `[IDLE ms] first last count` and removes it from *words.
bool ReadPendingFilter(Call& call, std::span<const std::string_view>* words,
                       PendingFilter* filter) {
  if (words->size() < 3 || words->size() > 6) return Reject(call, kSyntaxError);
  if (IsWord((*words)[0], "idle")) {
    const std::optional<uint64_t> ms = ReadClamped(call, (*words)[1]);
    if (!ms) return false;
    filter->min_idle_ms = *ms;
    *words = words->subspan(2);
    if (words->size() < 3) return Reject(call, kSyntaxError);
  }
  const std::optional<uint64_t> most = ReadClamped(call, (*words)[2]);
  if (!most) return false;
  const std::optional<StreamRange> range = ReadStreamRange(call, (*words)[0], (*words)[1]);
  if (!range) return false;
  filter->most = *most;
  filter->range = *range;
  *words = words->subspan(3);
  return true;
}

// XPENDING key group [[IDLE ms] first last count [consumer]]
void XPending(Call& call) {
  std::span<const std::string_view> rest = call.words.subspan(3);
  const bool summary = rest.empty();
  PendingFilter filter;
  if (!summary && !ReadPendingFilter(call, &rest, &filter)) return;
  const StreamKey key(call, call.keys[0]);
  const ConsumerGroup* const group = NeedGroup(call, key, call.words[2]);
  if (group == nullptr) return;
  if (summary) return ReplyPendingSummary(*group, &call.reply);
  if (!rest.empty()) {
    const auto owner = group->consumers.find(rest[0]);
    if (owner == group->consumers.end()) return call.reply.Array(0);
    filter.owner = &owner->second;
  }
  const PendingList found = FindPending(call, *group, filter);
  call.reply.Array(found.size());
  for (const auto& [id, pending] : found) {
    call.reply.Array(4);
    call.reply.Bulk(id.Text());
    call.reply.Bulk(pending.owner->name);
    call.reply.Integer(MsSince(call, pending.delivered_ms));
    call.reply.Integer(pending.deliveries);
  }
}

// ---- XINFO ----

void TextFact(Call& call, std::string_view name, std::string_view text) {
  call.reply.Bulk(name);
  call.reply.Bulk(text);
}

void NumberFact(Call& call, std::string_view name, std::optional<int64_t> number) {
  call.reply.Bulk(name);
  number ? call.reply.Integer(*number) : call.reply.Null();
}

void CountFact(Call& call, std::string_view name, size_t count) {
  NumberFact(call, name, static_cast<int64_t>(count));
}

void EntryFact(Call& call, std::string_view name, const std::optional<StreamEntry>& entry) {
  call.reply.Bulk(name);
  entry ? ReplyEntry(*entry, &call.reply) : call.reply.Null();
}

void PositionFacts(Call& call, const Stream& stream, const GroupPosition& position) {
  TextFact(call, "last-delivered-id", position.last_id.Text());
  NumberFact(call, "entries-read", position.entries_read);
  NumberFact(call, "lag", stream.LagOf(position));
}

void PendingFacts(Call& call, const ConsumerGroup& group, const StreamConsumer* owner,
                  size_t most) {
  CountFact(call, "pel-count", owner == nullptr ? group.pending.size() : owner->pending.size());
  const PendingList found = FindPending(call, group, {{}, most, 0, owner});
  call.reply.Bulk("pending");
  call.reply.Array(found.size());
  for (const auto& [id, pending] : found) {
    call.reply.Array(owner == nullptr ? 4 : 3);
    call.reply.Bulk(id.Text());
    if (owner == nullptr) call.reply.Bulk(pending.owner->name);
    call.reply.Integer(pending.delivered_ms);
    call.reply.Integer(pending.deliveries);
  }
}

void FullStreamFacts(Call& call, const Stream& stream, size_t most) {
  call.reply.Bulk("entries");
  ReplyEntries(stream.entries.Oldest({}, most), &call.reply);
  call.reply.Bulk("groups");
  call.reply.Array(stream.groups.by_name().size());
  for (const auto& [name, group] : stream.groups.by_name()) {
    call.reply.Map(7);
    TextFact(call, "name", name);
    PositionFacts(call, stream, group.position);
    PendingFacts(call, group, nullptr, most);
    call.reply.Bulk("consumers");
    call.reply.Array(group.consumers.size());
    for (const auto& [consumer_name, consumer] : group.consumers) {
      call.reply.Map(5);
      TextFact(call, "name", consumer_name);
      NumberFact(call, "seen-time", consumer.seen_ms);
      NumberFact(call, "active-time", consumer.active_ms.value_or(-1));
      PendingFacts(call, group, &consumer, most);
    }
  }
}

// Returns the stream, or null with an error in the reply.
const Stream* NeedStream(Call& call) {
  const StreamKey key(call, call.keys[0]);
  if (key.ok() && key.stream() == nullptr) call.reply.Error(kNoSuchKey);
  return key.stream();
}

void XInfoStream(Call& call) {
  const Stream* const stream = NeedStream(call);
  if (stream == nullptr) return;
  const bool full = call.words.size() > 3 && IsWord(call.words[3], "full");
  const bool counted = full && call.words.size() == 6 && IsWord(call.words[4], "count");
  if (!counted && call.words.size() != (full ? 4 : 3)) return WrongSubcommandOptions(call);
  size_t most = 10;
  if (counted) {
    const std::optional<int64_t> count = ParseInteger(call.words[5]);
    if (!count) return call.reply.Error(kNotInteger);
    if (*count >= 0) most = *count == 0 ? SIZE_MAX : static_cast<size_t>(*count);
  }
  const StreamEntries& entries = stream->entries;
  call.reply.Map(full ? 9 : 10);
  CountFact(call, "length", entries.size());
  // DEVIATION: the tree of the blocks is a binary one, with a node for each key.
  CountFact(call, "radix-tree-keys", entries.blocks());
  CountFact(call, "radix-tree-nodes", entries.blocks());
  TextFact(call, "last-generated-id", stream->last_id.Text());
  TextFact(call, "max-deleted-entry-id", stream->max_deleted_id.Text());
  NumberFact(call, "entries-added", stream->entries_added);
  TextFact(call, "recorded-first-entry-id", entries.first_id().Text());
  if (full) return FullStreamFacts(call, *stream, most);
  CountFact(call, "groups", stream->groups.by_name().size());
  EntryFact(call, "first-entry", entries.Find(entries.first_id()));
  EntryFact(call, "last-entry", entries.Find(entries.last_id()));
}

void XInfoGroups(Call& call) {
  const Stream* const stream = NeedStream(call);
  if (stream == nullptr) return;
  call.reply.Array(stream->groups.by_name().size());
  for (const auto& [name, group] : stream->groups.by_name()) {
    call.reply.Map(6);
    TextFact(call, "name", name);
    CountFact(call, "consumers", group.consumers.size());
    CountFact(call, "pending", group.pending.size());
    PositionFacts(call, *stream, group.position);
  }
}

void XInfoConsumers(Call& call) {
  const StreamKey key(call, call.keys[0]);
  const ConsumerGroup* const group = NeedGroupOfSubcommand(call, key, kNoSuchKey);
  if (group == nullptr) return;
  call.reply.Array(group->consumers.size());
  for (const auto& [name, consumer] : group->consumers) {
    call.reply.Map(4);
    TextFact(call, "name", name);
    CountFact(call, "pending", consumer.pending.size());
    NumberFact(call, "idle", MsSince(call, consumer.seen_ms));
    NumberFact(call, "inactive", consumer.active_ms ? MsSince(call, *consumer.active_ms) : -1);
  }
}

using enum CommandFlag;
using enum Category;
using enum KeyUse;

// clang-format off
constexpr Command kStreamInfoCommands[] = {
    {"xinfo", -2, kNoFlags, kNone, "5.0.0", WriteHelp, "Inspects a stream and its consumer groups."},
    {"xinfo|consumers", 4, kReadOnly, kStream, "5.0.0", XInfoConsumers, "List the consumers of a group.",
     {KeyAt(2, kRead | kAccess)}, "CONSUMERS <key> <group>", "nondeterministic_output"},
    {"xinfo|groups", 3, kReadOnly, kStream, "5.0.0", XInfoGroups,
     "List the consumer groups and their positions.", {KeyAt(2, kRead | kAccess)}, "GROUPS <key>"},
    {"xinfo|help", 2, kLoading | kStale, kStream, "5.0.0", WriteHelp, "Print this help.", {}, "HELP"},
    {"xinfo|stream", -3, kReadOnly, kStream, "5.0.0", XInfoStream,
     "Return a summary of the stream or, with FULL, its contents.", {KeyAt(2, kRead | kAccess)},
     "STREAM <key> [FULL [COUNT <count>]]"},
    {"xpending", -3, kReadOnly, kStream, "5.0.0", XPending,
     "Returns the entries that a group has read but not acknowledged.", {KeyAt(1, kRead | kAccess)}, "",
     "nondeterministic_output"},
};
// clang-format on

}  // namespace

std::span<const Command> StreamInfoCommands() { return kStreamInfoCommands; }

}  // namespace gossamer
