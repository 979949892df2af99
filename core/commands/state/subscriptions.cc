#include "core/commands/state/subscriptions.h"

#include <initializer_list>
#include <memory>
#include <utility>

#include "core/base/enum_names.h"
#include "core/commands/util/glob.h"
#include "core/resp/reply_writer.h"

namespace gossamer {
namespace {

void SendMessage(CommandHost* host, Session* session, const std::string& bytes) {
  if (!session->runs) return host->Push(session, bytes);
  session->messages += bytes;
  if (session->messages.size() > session->most_reply_bytes) session->over_reply_limit = true;
}

// A Publication sends one message to subscribers. They share a large one.
class Publication {
 public:
  Publication(CommandHost* host, std::string_view message) : host_(host), message_(message) {}

  // `words` come before the message.
  void SendTo(Session* session, std::initializer_list<std::string_view> words) {
    if (session->over_reply_limit) return;
    std::string bytes;
    ReplyWriter reply(session->protocol, &bytes);
    reply.resp3() ? reply.Push(words.size() + 1) : reply.Array(words.size() + 1);
    for (const std::string_view word : words) reply.Bulk(word);
    if (session->runs || message_.size() < Slab::kLeastShared) {
      reply.Bulk(message_);
      return SendMessage(host_, session, bytes);
    }
    if (shared_ == nullptr) {
      // A bulk string is the same in both protocols.
      std::string bulk;
      ReplyWriter(session->protocol, &bulk).Bulk(message_);
      shared_ = std::make_shared<const std::string>(std::move(bulk));
    }
    host_->PushShared(session, bytes, shared_);
  }

 private:
  CommandHost* host_;
  std::string_view message_;
  std::shared_ptr<const std::string> shared_;
};

}  // namespace

void Subscriptions::Add(SubscriptionKind kind, std::string_view name, Session* session) {
  if (!session->subscriptions[static_cast<size_t>(kind)].emplace(name).second) return;
  session->name_bytes += NameBytes(name);
  names_[static_cast<size_t>(kind)][std::string(name)][session->id] = session;
}

void Subscriptions::Remove(SubscriptionKind kind, std::string_view name, Session* session) {
  auto& mine = session->subscriptions[static_cast<size_t>(kind)];
  const auto known = mine.find(name);
  if (known == mine.end()) return;
  session->name_bytes -= NameBytes(name);
  Names& names = names_[static_cast<size_t>(kind)];
  const auto found = names.find(name);
  found->second.erase(session->id);
  if (found->second.empty()) names.erase(found);
  mine.erase(known);
}

void Subscriptions::RemoveAll(Session* session) {
  for (size_t kind = 0; kind < kCount<SubscriptionKind>; ++kind) {
    auto& mine = session->subscriptions[kind];
    while (!mine.empty()) {
      const std::string name = *mine.begin();
      Remove(static_cast<SubscriptionKind>(kind), name, session);
    }
  }
}

void Subscriptions::EndShardChannel(CommandHost* host, const std::string& channel) {
  constexpr SubscriptionKind kKind = SubscriptionKind::kShard;
  while (Count(kKind, channel) != 0) {
    Session* const session = names(kKind).find(channel)->second.begin()->second;
    Remove(kKind, channel, session);
    std::string bytes;
    ReplyWriter reply(session->protocol, &bytes);
    reply.resp3() ? reply.Push(3) : reply.Array(3);
    reply.Bulk("sunsubscribe");
    reply.Bulk(channel);
    reply.Integer(static_cast<int64_t>(session->subscriptions[static_cast<size_t>(kKind)].size()));
    SendMessage(host, session, bytes);
  }
}

size_t Subscriptions::Count(SubscriptionKind kind, std::string_view name) const {
  const auto found = names(kind).find(name);
  return found == names(kind).end() ? 0 : found->second.size();
}

int64_t Subscriptions::Publish(CommandHost* host, bool sharded, std::string_view channel,
                               std::string_view message) const {
  int64_t receivers = 0;
  Publication publication(host, message);
  const Names& channels = names(sharded ? SubscriptionKind::kShard : SubscriptionKind::kChannel);
  if (const auto found = channels.find(channel); found != channels.end()) {
    for (const auto& [id, session] : found->second) {
      publication.SendTo(session, {sharded ? "smessage" : "message", channel});
      ++receivers;
    }
  }
  if (sharded) return receivers;
  for (const auto& [pattern, subscribers] : names(SubscriptionKind::kPattern)) {
    if (!GlobMatches(pattern, channel)) continue;
    for (const auto& [id, session] : subscribers) {
      publication.SendTo(session, {"pmessage", pattern, channel});
      ++receivers;
    }
  }
  return receivers;
}

}  // namespace gossamer
