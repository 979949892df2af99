#include "sim/clients/request_pool.h"

#include <algorithm>
#include <optional>
#include <string>
#include <string_view>

#include "sim/clients/key_values.h"

namespace gossamer::sim {
namespace {

constexpr char kAppendScript[] = "return redis.call('RPUSH',KEYS[1],ARGV[1])";

}  // namespace

DataReply DataReplyOf(const resp::Reply* reply,
                      absl::FunctionRef<uint32_t(std::string_view)> address_of) {
  if (reply == nullptr) return {.answer = Answer::kClosed};
  if (reply->kind != resp::Reply::Kind::kError) {
    return {.version = VersionIn(reply->text), .replicas = reply->integer};
  }
  const std::string_view line = reply->text;
  const auto begins = [line](std::string_view word) { return line.starts_with(word); };
  if (begins("MOVED ") || begins("ASK ")) {
    const uint32_t address = address_of(line.substr(line.rfind(' ') + 1));
    return {.answer = begins("MOVED ") ? Answer::kMoved : Answer::kAsk, .node = address};
  }
  if (begins("TRYAGAIN")) return {.answer = Answer::kTryAgain};
  if (begins("CLUSTERDOWN")) return {.answer = Answer::kClusterDown};
  if (begins("LOADING") || begins("MASTERDOWN")) return {.answer = Answer::kLoading};
  if (begins("NOREPLICAS") || begins("NOSYNCREPLICAS")) return {.answer = Answer::kNoReplicas};
  return {.answer = Answer::kError, .error_code = std::string(line.substr(0, line.find(' ')))};
}

RespClient* RequestPool::ConnectionFor(uint32_t client, uint32_t machine, uint32_t node,
                                       bool readonly) {
  Connections& all = connections_[{client, node, readonly}];
  std::erase_if(all, [](const auto& one) { return one->closed(); });
  const auto least = std::ranges::min_element(all, {}, &RespClient::unanswered);
  if (least != all.end() && ((*least)->unanswered() == 0 || all.size() == kMaxConnections)) {
    return least->get();
  }
  SocketPtr socket = streams_.ConnectAtOnce(machine, node);
  if (socket == nullptr) return nullptr;
  all.push_back(std::make_unique<RespClient>(std::move(socket), &streams_));
  if (readonly) all.back()->Send({"READONLY"}, nullptr);
  return all.back().get();
}

void RequestPool::Send(uint32_t client, uint32_t machine, uint32_t node,
                       const DataRequest& request) {
  RespClient* const connection =
      node == kNoServer ? nullptr : ConnectionFor(client, machine, node, request.readonly);
  if (connection == nullptr) return answered_(node, request, {.answer = Answer::kRefused});
  if (free_rows_.empty()) {
    free_rows_.push_back(static_cast<uint32_t>(pending_.size()));
    pending_.emplace_back();
  }
  const uint32_t row = free_rows_.back();
  free_rows_.pop_back();
  pending_[row] = {node, request, connection};
  if (request.asking) connection->Send({"ASKING"}, nullptr);
  const auto on_reply = [this, row](const resp::Reply* reply) { OnReply(row, reply); };
  const std::string key = KeyText(request.key);
  if (!request.write && appended_) return connection->Send({"LINDEX", key, "-1"}, on_reply);
  if (!request.write) return connection->Send({"GET", key}, on_reply);
  const std::string value = ValueText(request.version, spec_.value_bytes);
  const uint32_t form = appended_ && spec_.mixed ? request.version % 4 : 0;
  if (form == 1) return connection->Send({"EVAL", kAppendScript, "1", key, value}, on_reply);
  if (form == 2) return AppendInTransaction(row, key, value);
  connection->Send({appended_ ? "RPUSH" : "SET", key, value}, on_reply);
}

void RequestPool::AppendInTransaction(uint32_t row, const std::string& key,
                                      const std::string& value) {
  RespClient& connection = *pending_[row].connection;
  // EXECABORT does not say why the command was refused.
  const auto refusal = std::make_shared<std::optional<resp::Reply>>();
  const auto on_queued = [refusal](const resp::Reply* reply) {
    if (reply != nullptr && reply->text != "QUEUED" && !*refusal) *refusal = *reply;
  };
  connection.Send({"MULTI"}, nullptr);
  connection.Send({"RPUSH", key, value}, on_queued);
  // A single write would be replicated without MULTI.
  connection.Send({"LSET", key, "-1", value}, on_queued);
  connection.Send({"EXEC"}, [this, row, refusal](const resp::Reply* reply) {
    if (*refusal) return OnReply(row, &**refusal);
    OnReply(row, reply == nullptr || reply->items.empty() ? reply : &reply->items.front());
  });
}

void RequestPool::OnReply(uint32_t row, const resp::Reply* reply) {
  const DataReply first = ReplyOf(reply);
  const Pending& pending = pending_[row];
  if (!pending.request.write || first.answer != Answer::kOk) return Finish(row, first);
  if (appended_) appended_(pending.request, reply->integer);
  if (spec_.wait_replicas == 0) return Finish(row, first);
  // A timeout of 0 would never end.
  const int64_t timeout_ms = std::max<int64_t>(spec_.wait_timeout.ms(), 1);
  pending.connection->Send(
      {"WAIT", std::to_string(spec_.wait_replicas), std::to_string(timeout_ms)},
      [this, row](const resp::Reply* count) { Finish(row, ReplyOf(count)); });
}

DataReply RequestPool::ReplyOf(const resp::Reply* reply) const {
  return DataReplyOf(reply,
                     [this](std::string_view text) { return streams_.servers().AddressOf(text); });
}

void RequestPool::Finish(uint32_t row, const DataReply& reply) {
  // In a task of its own, as the caller may send again, which destroys closed connections.
  streams_.scheduler().At(streams_.scheduler().now(), [this, row] {
    const Pending pending = pending_[row];
    free_rows_.push_back(row);
    answered_(pending.node, pending.request, pending.reply);
  });
  pending_[row].reply = reply;
}

}  // namespace gossamer::sim
