// Subscriptions knows which clients want the messages of a channel.
//
// Channels of shards are apart from the others, as their messages go to one shard only. SOURCE:
// Valkey 9.1, pubsub.c pubsubPublishMessageInternal(). Thread safety: none.
#ifndef GOSSAMER_CORE_COMMANDS_STATE_SUBSCRIPTIONS_H_
#define GOSSAMER_CORE_COMMANDS_STATE_SUBSCRIPTIONS_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>

#include "core/base/enum_names.h"
#include "core/commands/state/command_host.h"
#include "core/commands/state/session.h"

namespace gossamer {

class Subscriptions {
 public:
  // By the id of their sessions.
  using Subscribers = std::map<uint64_t, Session*>;
  using Names = std::map<std::string, Subscribers, std::less<>>;

  // `session` has to be unsubscribed before it ends.
  void Add(SubscriptionKind kind, std::string_view name, Session* session);
  void Remove(SubscriptionKind kind, std::string_view name, Session* session);
  void RemoveAll(Session* session);
  // Ends all subscriptions to a channel of a shard, and tells their clients.
  void EndShardChannel(CommandHost* host, const std::string& channel);

  const Names& names(SubscriptionKind kind) const { return names_[static_cast<size_t>(kind)]; }
  size_t Count(SubscriptionKind kind, std::string_view name) const;

  // Sends a message to those who want it, and returns to how many.
  int64_t Publish(CommandHost* host, bool sharded, std::string_view channel,
                  std::string_view message) const;

 private:
  std::array<Names, kCount<SubscriptionKind>> names_;
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_COMMANDS_STATE_SUBSCRIPTIONS_H_
