#include "sim/check/evidence/subscribers.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <set>
#include <string_view>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/base/utf8.h"
#include "sim/clients/traffic/command_mix.h"
#include "sim/clients/traffic/values.h"

namespace gossamer::sim::traffic {
namespace {

constexpr Duration kRetryInterval = Millis(300);

struct Kind {
  std::string_view subscribe;
  std::string_view publish;
  std::string_view message;
  size_t items = 0;  // of a message
};
constexpr Kind kKinds[] = {{"SUBSCRIBE", "PUBLISH", "message", 3},
                           {"PSUBSCRIBE", "PUBLISH", "pmessage", 4},
                           {"SSUBSCRIBE", "SPUBLISH", "smessage", 3}};

// A shard channel ends with one of these when its slot leaves the node's shard.
bool EndsSubscription(const resp::Reply& reply) {
  return reply.kind == resp::Reply::Kind::kError ||
         (!reply.items.empty() && reply.items[0].text == "sunsubscribe");
}

}  // namespace

Subscribers::Subscribers(const MixedSpec& spec, uint64_t seed, ByteStreams* streams)
    : tags_(static_cast<uint32_t>(spec.tags)), streams_(*streams), rng_(seed, "subscribers") {
  for (int64_t i = 0; i < spec.subscribers; ++i) Subscribe();
}

void Subscribers::Subscribe() {
  Subscription& one = subscriptions_.emplace_back();
  one.node = static_cast<uint32_t>(rng_.Below(streams_.servers().size()));
  one.command = kKinds[rng_.Below(std::size(kKinds))].subscribe;
  one.channel = ChannelOf(static_cast<uint32_t>(rng_.Below(tags_)));
  streams_.scheduler().At(streams_.scheduler().now() + kRetryInterval,
                          [this, &one] { Watch(&one); });
  SocketPtr socket = streams_.ConnectAtOnce(kNoServer, one.node);
  if (socket == nullptr) return;
  RespClient& connection = one.connection.emplace(std::move(socket), &streams_);
  connection.set_on_message([this, &one](const resp::Reply* reply) { OnMessage(*reply, &one); });
  connection.Send({one.command, one.channel}, [this, &one](const resp::Reply* reply) {
    if (reply == nullptr || EndsSubscription(*reply)) return one.connection->Close();
    one.confirmed_at = streams_.scheduler().now();
  });
}

void Subscribers::OnMessage(const resp::Reply& reply, Subscription* subscription) {
  if (EndsSubscription(reply)) return subscription->connection->Close();
  if (!reply.items.empty() && reply.items[0].text == "pong") {
    subscription->has_answered_ping = true;
  } else {
    subscription->messages.push_back({streams_.scheduler().now(), reply});
  }
}

void Subscribers::Stop() {
  stopped_at_ = streams_.scheduler().now();
  for (Subscription& one : subscriptions_) {
    if (one.confirmed_at == kNever || one.connection->closed()) continue;
    // A message can arrive in place of the reply.
    one.connection->Send({"PING"}, [this, &one](const resp::Reply* reply) {
      if (reply != nullptr) OnMessage(*reply, &one);
    });
  }
}

void Subscribers::Disconnect() {
  for (Subscription& one : subscriptions_) {
    if (one.connection) one.connection->Close();
  }
}

void Subscribers::Watch(Subscription* subscription) {
  if (stopped_at_ != kNever) return;
  if (!subscription->connection || subscription->connection->closed()) return Subscribe();
  streams_.scheduler().At(streams_.scheduler().now() + kRetryInterval,
                          [this, subscription] { Watch(subscription); });
}

InvariantVerdict Subscribers::Judge(const History& history, bool others_publish) const {
  // By command and channel, in the order in which the one publisher has sent them.
  std::map<std::pair<std::string_view, std::string_view>, std::vector<const Operation*>> published;
  std::map<std::string_view, const Operation*> by_text;
  for (const Operation& operation : history.operations()) {
    if (!operation.name().ends_with("PUBLISH")) continue;
    published[{operation.name(), operation.arguments[1]}].push_back(&operation);
    by_text[operation.arguments[2]] = &operation;
  }
  InvariantVerdict verdict{Invariant::kValidReplies};
  for (const Subscription& one : subscriptions_) {
    const Kind& kind = *std::ranges::find(kKinds, one.command, &Kind::subscribe);
    const auto report = [&](Instant at, std::string_view what, const std::string& details) {
      verdict.Report(at, one.node,
                     EscapeBytes(absl::StrCat("a subscriber ", std::string(what), "; ", one.command,
                                              " on node ", one.node, ", ", details)));
    };
    std::set<std::string_view> received;
    // It has got everything that its node had published by then.
    Instant complete_until = one.has_answered_ping ? stopped_at_ : Instant{kLongAgo};
    for (const auto& [at, reply] : one.messages) {
      ++verdict.judged;
      const bool is_message = reply.items.size() == kind.items &&
                              reply.items[0].text == kind.message &&
                              reply.items[kind.items - 2].text == one.channel;
      const Operation* const source = is_message ? by_text[reply.items.back().text] : nullptr;
      if (is_message && source == nullptr && others_publish) continue;
      if (source == nullptr || source->name() != kind.publish ||
          source->arguments[1] != one.channel) {
        report(at, "got something that was not published to it", Shortened(ReplyText(reply)));
      } else if (!received.insert(source->arguments[2]).second) {
        report(at, "got a message twice", source->Text());
      } else if (source->reply && source->node == one.node) {
        complete_until = std::max(complete_until, source->sent_at);
      }
    }
    for (const Operation* sent : published[{kind.publish, one.channel}]) {
      const bool due = sent->reply && sent->reply->kind == resp::Reply::Kind::kInteger &&
                       sent->node == one.node && one.confirmed_at < sent->sent_at &&
                       sent->answered_at < complete_until;
      if (due && !received.contains(sent->arguments[2]))
        report(sent->answered_at, "has missed a message", sent->Text());
    }
  }
  return verdict;
}

}  // namespace gossamer::sim::traffic
