#include "core/node/replication/handover.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "core/base/check.h"
#include "core/base/strings.h"
#include "core/commands/util/numbers.h"

namespace gossamer::server {

Handover::Handover(ServerConfig* config, Log* log, std::function<void(DataState*)> follow)
    : config_(*config), log_(*log), follow_(std::move(follow)) {}

std::string_view Handover::state() const {
  if (stage_ == Stage::kNone) return "no-failover";
  return stage_ == Stage::kAsks ? "failover-in-progress" : "waiting-for-sync";
}

// FAILOVER [TO host port [FORCE]] [ABORT] [TIMEOUT milliseconds]
std::string Handover::ReadOrder(const Call& call, Order* order) {
  for (size_t at = 1; at < call.words.size(); ++at) {
    const std::string_view word = call.words[at];
    const size_t left = call.words.size() - at - 1;
    if (IsWord(word, "to") && left >= 2 && order->ip.empty()) {
      const std::optional<int64_t> port = ParseInteger(call.words[at + 2]);
      if (!port || *port < 0 || *port > UINT16_MAX) return std::string(kNotInteger);
      order->ip = std::string(call.words[at + 1]);
      order->port = static_cast<uint16_t>(*port);
      at += 2;
    } else if (IsWord(word, "timeout") && left >= 1 && order->timeout_ms == 0) {
      const std::optional<int64_t> timeout = ParseInteger(call.words[++at]);
      if (!timeout) return std::string(kNotInteger);
      if (*timeout <= 0) return "ERR FAILOVER timeout must be greater than 0";
      order->timeout_ms = *timeout;
    } else if (IsWord(word, "force")) {
      order->force = true;
    } else if (IsWord(word, "abort")) {
      order->abort = true;
    } else {
      return std::string(kSyntaxError);
    }
  }
  return "";
}

bool Handover::IsMeant(const Order& order, const ConnectedReplica& follower) {
  return order.ip.empty() || (follower.address == order.ip && follower.port == order.port);
}

std::string Handover::Refusal(const DataState& data, const Order& order) const {
  if (stage_ != Stage::kNone) return "ERR FAILOVER already in progress.";
  if (data.replica) return "ERR FAILOVER is not valid when server is a replica.";
  if (data.followers.empty()) return "ERR FAILOVER requires connected replicas.";
  if (order.force && (order.timeout_ms == 0 || order.ip.empty())) {
    return "ERR FAILOVER with force option requires both a timeout and target HOST and IP.";
  }
  if (order.ip.empty()) return "";
  const auto target =
      std::find_if(data.followers.begin(), data.followers.end(),
                   [&order](const ConnectedReplica& f) { return IsMeant(order, f); });
  if (target == data.followers.end()) {
    return "ERR FAILOVER target HOST and PORT is not a replica.";
  }
  return target->online ? "" : "ERR FAILOVER target replica is not online.";
}

void Handover::Run(Call& call) {
  Order order;
  std::string error = ReadOrder(call, &order);
  if (error.empty() && order.abort) {
    if (stage_ == Stage::kNone) return call.reply.Error("ERR No failover in progress.");
    // It is unknown what a replica that was asked has done.
    if (stage_ == Stage::kAsks) {
      return call.reply.Error("ERR The replica has already been asked to take over.");
    }
    End("aborted by command", &call.data);
    return call.reply.Simple("OK");
  }
  if (error.empty()) error = Refusal(call.data, order);
  if (!error.empty()) return call.reply.Error(error);
  order_ = std::move(order);
  stage_ = Stage::kWaitsForReplica;
  deadline_ = order_.timeout_ms == 0 ? kNever : call.data.now.mono + Millis(order_.timeout_ms);
  log_.Notice({DataEventType::kFailoverRequested, EventVariant(order_.ip.empty())},
              "FAILOVER requested" + (order_.ip.empty() ? "" : " to " + order_.ip + ":") +
                  (order_.ip.empty() ? "" : std::to_string(order_.port)));
  call.reply.Simple("OK");
}

void Handover::Step(DataState* data, PrimaryLink* primary) {
  if (stage_ == Stage::kNone) return;
  const Instant now = data->now.mono;
  data->pauses.Set(PauseReason::kFailover, kNever);
  if (stage_ == Stage::kAsks) {
    if (primary->streaming() || data->loading_sync)
      return End("completed; this node is now a replica", data);
    if (!primary->refused()) return;
    config_.replica_of.clear();
    follow_(data);
    return End("refused by the replica", data);
  }
  for (const ConnectedReplica& follower : data->followers) {
    if (!IsMeant(order_, follower) || !follower.online) continue;
    if (follower.acknowledged != data->log.end()) continue;
    return Ask(follower.address, follower.port, data, primary);
  }
  // Replicas acknowledge every second. REPLCONF GETACK would not hasten that: it becomes a part of
  // the stream, and its answer is the offset before it.
  if (now < deadline_) return;
  if (order_.force) return Ask(order_.ip, order_.port, data, primary);
  End("aborted because no replica caught up in time", data);
}

void Handover::Ask(const std::string& ip, uint16_t port, DataState* data, PrimaryLink* primary) {
  GOSSAMER_CHECK(stage_ == Stage::kWaitsForReplica);
  stage_ = Stage::kAsks;
  data->hands_over = true;
  log_.Notice({DataEventType::kFailoverTargetAsked},
              "FAILOVER: " + ip + ":" + std::to_string(port) + " was asked to take over");
  config_.replica_of = ip;
  config_.replica_of_port = port;
  primary->AskToTakeOver();
  follow_(data);
}

void Handover::End(const std::string& how, DataState* data) {
  GOSSAMER_CHECK(stage_ != Stage::kNone);
  const Stage stage = std::exchange(stage_, Stage::kNone);
  data->hands_over = false;
  data->pauses.End(PauseReason::kFailover);
  log_.Notice({DataEventType::kFailoverEnded, EventVariant(stage, data->replica)},
              "FAILOVER " + how);
}

}  // namespace gossamer::server
