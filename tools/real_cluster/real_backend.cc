#include "tools/real_cluster/real_backend.h"

#include <poll.h>

#include <algorithm>
#include <set>
#include <span>
#include <string>

#include "core/base/integer_text.h"
#include "core/slots/slot_set.h"
#include "sim/clients/key_values.h"
#include "sim/clients/request_pool.h"
#include "tools/guest/server/clocks.h"

namespace gossamer::real {
namespace {

using sim::kNoServer;

// All clients wait for a map. A node that takes longer counts as silent until its answer arrives.
constexpr Duration kMapPatience = Millis(50);

uint16_t PortOrNone(int64_t number) {
  return static_cast<uint16_t>(number > 0 && number < kNoServer ? number : kNoServer);
}

}  // namespace

uint32_t PortOf(std::string_view address) {
  return PortOrNone(ParseInteger(address.substr(address.rfind(':') + 1)).value_or(0));
}

std::optional<sim::ClientMap> MapOfSlots(const resp::Reply& reply) {
  if (reply.kind != resp::Reply::Kind::kArray) return std::nullopt;
  sim::ClientMap map;
  map.owner.assign(kSlots, kNoServer);
  for (const resp::Reply& range : reply.items) {
    if (range.items.size() < 3) return std::nullopt;
    const int64_t first = range.items[0].integer;
    const int64_t last = range.items[1].integer;
    if (first < 0 || first > last || last >= kSlots) return std::nullopt;
    std::vector<uint16_t> ports;
    for (const resp::Reply& node : std::span(range.items).subspan(2)) {
      if (node.items.size() < 2) return std::nullopt;
      ports.push_back(PortOrNone(node.items[1].integer));
    }
    const uint16_t primary = ports.front();
    std::fill(map.owner.begin() + first, map.owner.begin() + last + 1, primary);
    if (primary == kNoServer || map.replicas.contains(primary)) continue;
    std::erase(ports, kNoServer);
    map.replicas[primary].assign(ports.begin() + 1, ports.end());
    map.nodes.insert(map.nodes.end(), ports.begin(), ports.end());
  }
  return map;
}

void RealBackend::Wait(Duration timeout) {
  std::vector<pollfd> wanted;
  for (const auto& [key, pool] : pools_) {
    for (const std::unique_ptr<Pipeline>& one : pool) {
      if (one->unanswered() != 0) wanted.push_back(one->wanted());
    }
  }
  poll(wanted.data(), wanted.size(), static_cast<int>(timeout.ms()));
}

void RealBackend::Read() {
  for (const auto& [key, pool] : pools_) {
    for (const std::unique_ptr<Pipeline>& one : pool) {
      if (one->unanswered() != 0) one->Read();
    }
  }
}

Pipeline* RealBackend::MapConnection(uint32_t node) {
  std::unique_ptr<Pipeline>& connection = map_connections_[node];
  if (connection != nullptr) connection->Read();
  if (connection == nullptr || connection->closed()) {
    connection = Pipeline::Open(static_cast<uint16_t>(node));
  }
  return connection.get();
}

RealBackend::Contact RealBackend::Probe(uint32_t /*machine*/, uint32_t address) {
  return MapConnection(address) == nullptr ? Contact::kRefused : Contact::kListening;
}

std::shared_ptr<const sim::ClientMap> RealBackend::FirstMap() {
  if (!begun_) return nullptr;
  for (const uint16_t port : ports_) {
    std::shared_ptr<const sim::ClientMap> map = Map(port);
    // A node that has lost its disk knows no slots.
    if (map != nullptr && !map->nodes.empty()) return map;
  }
  return nullptr;
}

std::shared_ptr<const sim::ClientMap> RealBackend::Map(uint32_t node) {
  Pipeline* const connection = MapConnection(node);
  if (connection == nullptr || connection->unanswered() != 0) return nullptr;
  latest_map_ = nullptr;
  connection->Send({"CLUSTER", "SLOTS"}, [this](const resp::Reply* reply) {
    std::optional<sim::ClientMap> map = reply == nullptr ? std::nullopt : MapOfSlots(*reply);
    if (!map) return;
    // CLUSTER NODES would also list the nodes that have failed.
    std::set<uint16_t> members(ports_.begin(), ports_.end());
    members.insert(map->nodes.begin(), map->nodes.end());
    map->members.assign(members.begin(), members.end());
    latest_map_ = std::make_shared<const sim::ClientMap>(*std::move(map));
  });
  const Instant deadline = MonotonicNow() + kMapPatience;
  while (connection->unanswered() != 0 && MonotonicNow() < deadline) {
    pollfd wanted = connection->wanted();
    poll(&wanted, 1, 1);
    connection->Read();
  }
  return latest_map_;
}

Pipeline* RealBackend::DataConnection(uint32_t client, uint32_t node, bool readonly) {
  Pool& pool = pools_[{client, node, readonly}];
  // An idle connection may have been closed by the server.
  for (const std::unique_ptr<Pipeline>& one : pool) {
    if (one->unanswered() == 0) one->Read();
  }
  std::erase_if(pool, [](const auto& one) { return one->closed(); });
  // Only WAIT holds up the commands behind it.
  const size_t most = spec_.wait_replicas == 0 ? 1 : sim::RequestPool::kMaxConnections;
  const auto least = std::ranges::min_element(pool, {}, &Pipeline::unanswered);
  if (least != pool.end() && ((*least)->unanswered() == 0 || pool.size() == most)) {
    return least->get();
  }
  std::unique_ptr<Pipeline> opened = Pipeline::Open(static_cast<uint16_t>(node));
  if (opened == nullptr) return nullptr;
  if (readonly) opened->Send({"READONLY"}, nullptr);
  return pool.emplace_back(std::move(opened)).get();
}

void RealBackend::Send(uint32_t client, uint32_t /*machine*/, uint32_t node,
                       const sim::DataRequest& request) {
  Pipeline* const connection = DataConnection(client, node, request.readonly);
  if (connection == nullptr) return answered_(node, request, {.answer = sim::Answer::kRefused});
  const auto finish = [this, node, request](const resp::Reply* reply) {
    answered_(node, request, sim::DataReplyOf(reply, PortOf));
  };
  if (request.asking) connection->Send({"ASKING"}, nullptr);
  const std::string key = sim::KeyText(request.key);
  if (!request.write) return connection->Send({"HGET", key, "value"}, finish);
  const auto on_written = [this, connection, finish](const resp::Reply* reply) {
    const bool written = reply != nullptr && reply->kind != resp::Reply::Kind::kError;
    if (!written || spec_.wait_replicas == 0) return finish(reply);
    // A timeout of 0 would never end.
    const int64_t timeout_ms = std::max<int64_t>(spec_.wait_timeout.ms(), 1);
    connection->Send({"WAIT", std::to_string(spec_.wait_replicas), std::to_string(timeout_ms)},
                     finish);
  };
  connection->Send({"HSET", key, "value", sim::ValueText(request.version, spec_.value_bytes),
                    std::to_string(request.version), ""},
                   on_written);
}

}  // namespace gossamer::real
