// The commands of channels. SOURCE: Valkey 9.1, pubsub.c subscribeCommand() and its neighbours.
#include <algorithm>
#include <array>
#include <string>
#include <vector>

#include "core/bus/codec.h"
#include "core/commands/dispatch/arguments.h"
#include "core/commands/dispatch/call.h"
#include "core/commands/dispatch/dispatch.h"
#include "core/commands/dispatch/help.h"
#include "core/commands/table/families.h"
#include "core/commands/util/glob.h"

namespace gossamer {
namespace {

// SUBSCRIBE, PSUBSCRIBE, SSUBSCRIBE and their opposites.
SubscriptionKind KindOf(const Command& command) {
  if (command.name[0] == 'p') return SubscriptionKind::kPattern;
  return command.name == "ssubscribe" || command.name == "sunsubscribe"
             ? SubscriptionKind::kShard
             : SubscriptionKind::kChannel;
}

// Each name has a reply of its own, with how many the client has now. Those of shards are counted
// apart.
void Confirm(Call& call, std::string_view what, std::string_view name, bool named) {
  const auto& mine = call.session.subscriptions;
  const size_t count = KindOf(call.command) == SubscriptionKind::kShard
                           ? mine[2].size()
                           : mine[0].size() + mine[1].size();
  call.reply.resp3() ? call.reply.Push(3) : call.reply.Array(3);
  call.reply.Bulk(what);
  named ? call.reply.Bulk(name) : call.reply.Null();
  call.reply.Integer(static_cast<int64_t>(count));
}

void Subscribe(Call& call) {
  // The older two are allowed in a transaction only because applications rely on that.
  if (call.session.in_exec && KindOf(call.command) == SubscriptionKind::kShard) {
    return call.reply.Error("ERR SSUBSCRIBE isn't allowed for a DENY BLOCKING client");
  }
  for (const std::string_view name : call.words.subspan(1)) {
    call.data.subscriptions.Add(KindOf(call.command), name, &call.session);
    Confirm(call, call.command.name, name, true);
  }
}

// Without names all of the kind end.
void Unsubscribe(Call& call) {
  const SubscriptionKind kind = KindOf(call.command);
  std::vector<std::string> names(call.words.begin() + 1, call.words.end());
  if (names.empty()) {
    const auto& mine = call.session.subscriptions[static_cast<size_t>(kind)];
    names.assign(mine.begin(), mine.end());
  }
  for (const std::string& name : names) {
    call.data.subscriptions.Remove(kind, name, &call.session);
    Confirm(call, call.command.name, name, true);
  }
  if (names.empty()) Confirm(call, call.command.name, "", false);
}

// PUBLISH and SPUBLISH.
// The other nodes would close the link of a longer frame. Its body begins with two lengths.
constexpr size_t kMaxPublishedBytes = kMaxFrameBytes - kHeaderBytes - 2 * sizeof(uint32_t);

void Publish(Call& call) {
  const bool sharded = call.command.name == "spublish";
  const std::string_view channel = call.words[1];
  const std::string_view message = call.words[2];
  if (call.data.routing->in_cluster && channel.size() + message.size() > kMaxPublishedBytes) {
    return call.reply.Error("ERR Publish message is too large for the cluster bus");
  }
  const int64_t receivers = call.data.subscriptions.Publish(&call.host, sharded, channel, message);
  call.reply.Integer(receivers);
  if (sharded && !call.data.slot_stats.empty()) {
    const std::array<std::string_view, 3> sent = {"smessage", channel, message};
    call.data.slot_stats[KeySlot(channel)].bytes_out +=
        WireBytes(sent) * static_cast<size_t>(receivers);
  }
  if (call.session.from_primary) return;
  // In a cluster the bus carries it to all nodes, elsewhere the replicas' stream.
  if (call.data.routing->in_cluster) return call.host.PublishToNodes(sharded, channel, message);
  LogAs(call, call.words);
}

// PUBSUB CHANNELS and SHARDCHANNELS.
void Channels(Call& call) {
  if (call.words.size() > 3) return WrongSubcommandOptions(call);
  const bool sharded = call.command.name == "pubsub|shardchannels";
  std::vector<std::string_view> found;
  for (const auto& [name, subscribers] : call.data.subscriptions.names(
           sharded ? SubscriptionKind::kShard : SubscriptionKind::kChannel)) {
    if (call.words.size() < 3 || GlobMatches(call.words[2], name)) found.emplace_back(name);
  }
  call.reply.Array(found.size());
  for (const std::string_view name : found) call.reply.Bulk(name);
}

// PUBSUB NUMSUB and SHARDNUMSUB.
void CountSubscribers(Call& call) {
  const bool sharded = call.command.name == "pubsub|shardnumsub";
  // Not a map in RESP3 either: a channel may be named twice, and client libraries expect this.
  call.reply.Array(2 * (call.words.size() - 2));
  for (const std::string_view name : call.words.subspan(2)) {
    call.reply.Bulk(name);
    call.reply.Integer(static_cast<int64_t>(call.data.subscriptions.Count(
        sharded ? SubscriptionKind::kShard : SubscriptionKind::kChannel, name)));
  }
}

void CountPatterns(Call& call) {
  call.reply.Integer(
      static_cast<int64_t>(call.data.subscriptions.names(SubscriptionKind::kPattern).size()));
}

using enum CommandFlag;
using enum Category;
using enum KeyUse;

// clang-format off
constexpr Command kPubsubCommands[] = {
    {"psubscribe", -2, kPubsub | kNoScript | kLoading | kStale, kNone, "2.0.0", Subscribe,
     "Subscribes to all channels that match a pattern."},
    {"publish", 3, kPubsub | kLoading | kStale | kFast, kNone, "2.0.0", Publish,
     "Publishes a message to the subscribers of a channel."},
    {"pubsub", -2, kNoFlags, kNone, "2.8.0", WriteHelp, "Inspects Pub/Sub channels and subscriptions."},
    {"pubsub|channels", -2, kPubsub | kLoading | kStale, kNone, "2.8.0", Channels,
     "List the channels that have subscribers.", {}, "CHANNELS [<pattern>]"},
    {"pubsub|help", 2, kLoading | kStale, kNone, "6.2.0", WriteHelp, "Print this help.", {}, "HELP"},
    {"pubsub|numpat", 2, kPubsub | kLoading | kStale, kNone, "2.8.0", CountPatterns,
     "Return the number of subscribed patterns.", {}, "NUMPAT"},
    {"pubsub|numsub", -2, kPubsub | kLoading | kStale, kNone, "2.8.0", CountSubscribers,
     "Return the number of subscribers of each channel.", {}, "NUMSUB [<channel> ...]"},
    {"pubsub|shardchannels", -2, kPubsub | kLoading | kStale, kNone, "7.0.0", Channels,
     "List the shard channels that have subscribers.", {}, "SHARDCHANNELS [<pattern>]"},
    {"pubsub|shardnumsub", -2, kPubsub | kLoading | kStale, kNone, "7.0.0", CountSubscribers,
     "Return the number of subscribers of each shard channel.", {}, "SHARDNUMSUB [<channel> ...]"},
    {"punsubscribe", -1, kPubsub | kNoScript | kLoading | kStale, kNone, "2.0.0", Unsubscribe,
     "Unsubscribes from channel patterns."},
    {"spublish", 3, kPubsub | kLoading | kStale | kFast, kNone, "7.0.0", Publish,
     "Publishes a message to the subscribers of a shard channel.", {KeyAt(1, kNotKey)}},
    {"ssubscribe", -2, kPubsub | kNoScript | kLoading | kStale, kNone, "7.0.0", Subscribe,
     "Subscribes to shard channels.", {KeysFrom(1, kNotKey)}},
    {"subscribe", -2, kPubsub | kNoScript | kLoading | kStale, kNone, "2.0.0", Subscribe,
     "Subscribes to channels."},
    {"sunsubscribe", -1, kPubsub | kNoScript | kLoading | kStale, kNone, "7.0.0", Unsubscribe,
     "Unsubscribes from shard channels.", {KeysFrom(1, kNotKey)}},
    {"unsubscribe", -1, kPubsub | kNoScript | kLoading | kStale, kNone, "2.0.0", Unsubscribe,
     "Unsubscribes from channels."},
};
// clang-format on

}  // namespace

std::span<const Command> PubsubCommands() { return kPubsubCommands; }

}  // namespace gossamer
