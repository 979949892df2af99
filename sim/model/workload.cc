#include "sim/model/workload.h"

#include <algorithm>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <utility>

#include "core/base/hash.h"
#include "core/commands/dispatch/eviction.h"
#include "core/persistence/rdb_writer.h"
#include "core/slots/key_slot.h"
#include "sim/clients/workload_history.h"
#include "sim/clients/write_audit.h"
#include "sim/model/common/client_side.h"
#include "sim/model/host/simulated_backend.h"
#include "sim/node/slot_owners.h"

namespace gossamer::sim {
namespace {

// Returns the node to which the owner's ASK would redirect, or the owner.
uint32_t ImporterOf(uint32_t owner, Slot slot, const Machines& machines) {
  const Routing& routing = *machines.process(owner)->data().data().routing;
  if (!routing.migrating.contains(slot)) return owner;
  const uint32_t address =
      machines.servers().AddressOf(PlaceOf(routing, routing.migrating.at(slot)).ipv4);
  return address == kNoServer ? kNoServer : machines.servers().HolderOf(address);
}

std::optional<StoredValue> ValueOf(const DatabaseKey& key, const DataState& data, WallTime now) {
  if (key.database >= data.keys.databases()) return std::nullopt;
  const Key hashed = data.keys.KeyOf(key.name);
  const Entry* const entry = data.keys.Find({key.database}, hashed);
  StoredValue value;
  if (entry == nullptr || entry->expiry().IsOverAt({now.ms()}))
    return data.routing->migrating.contains(hashed.slot) ? std::nullopt : std::optional(value);
  AppendDumpPayload(*entry, &value.payload);
  value.expiry = entry->expiry();
  return value;
}

std::vector<std::optional<StoredValue>> ValuesOf(uint32_t node,
                                                 std::span<const DatabaseKey* const> keys,
                                                 Machines* machines) {
  std::vector<std::optional<StoredValue>> values(keys.size());
  const NodeProcess* const process = machines->process(node);
  if (process == nullptr || !process->responsive()) return values;
  const DataState& data = process->data().data();
  for (size_t i = 0; i < keys.size(); ++i) {
    if (!data.commit.Withholds(KeySlot(keys[i]->name)))
      values[i] = ValueOf(*keys[i], data, machines->servers().NowOf(node).wall);
  }
  return values;
}

std::optional<Sample> SampleOf(uint32_t node, uint32_t keys, DataNodes* nodes) {
  const NodeProcess* const process = nodes->machines().process(node);
  if (process == nullptr || !process->responsive()) return std::nullopt;
  const DataState& data = process->data().data();
  Sample sample{.node = node,
                .is_primary = !data.replica,
                .link_up = data.replica && data.primary.state == "connected",
                .rewrites_aof = data.aof.on && data.aof.synced == INT64_MIN,
                .awaits_repair = data.has_damaged_files,
                .replication_id = data.log.id(),
                .offset = data.log.end()};
  const server::ServerStats& stats = process->data().clients().stats();
  sample.limits = {.rejected_connections = static_cast<int64_t>(stats.rejected),
                   .buffer_disconnections =
                       static_cast<int64_t>(stats.query_limit_closed + stats.output_limit_closed +
                                            stats.evicted_clients),
                   .syncs = static_cast<int64_t>(data.stats.full_syncs + data.stats.partial_syncs),
                   .used_memory_bytes = data.keys.memory_bytes() + kEmptyServerBytes,
                   .keys = static_cast<int64_t>(data.keys.size())};
  if (!data.replica && data.commit.enabled()) {
    const sync_replication::Status status = process->data().sync_status();
    sample.awaits_term = status.role == sync_replication::Role::kWaiting;
    sample.synchronous = status.role == sync_replication::Role::kServing && status.confirmed &&
                         status.missing.empty();
  }
  for (uint32_t key = 0; key < keys && (sample.link_up || !data.followers.empty()); ++key)
    sample.digests.push_back(std::to_string(nodes->VersionOf(node, key)));
  return sample;
}

}  // namespace

Workload::Workload(const WorkloadSpec& spec, Duration lag, uint64_t seed,
                   std::vector<uint32_t> beside, const Servers* servers, EventQueue* queue,
                   Trace* trace)
    : history_(std::make_unique<WorkloadHistory>(static_cast<size_t>(spec.keys))),
      data_(spec, lag, seed, servers, queue, &history_->writes),
      backend_(std::make_shared<SimulatedBackend>(servers, &data_)),
      clients_(spec, seed, std::move(beside), backend_, queue, &history_->writes) {
  data_.Connect([=, this](uint32_t node, const DataRequest& request, const DataReply& reply) {
    if (stopped_) return;
    const uint64_t asked = (uint64_t{request.key} << 32) | request.version;
    const uint64_t answered = (uint64_t{reply.version} << 8) | static_cast<uint64_t>(reply.answer);
    trace->Record(TraceTag::kAnswer, queue->now(), node, CombineHash(asked, answered));
    clients_.OnAnswered(node, request, reply);
  });
}

Workload::~Workload() = default;

const WriteHistory& Workload::history() const { return history_->writes; }

void Workload::AddMixedClients(const Scenario& scenario, uint64_t seed, Trace* trace) {
  const WorkloadSpec& spec = *scenario.workload;
  if (!spec.mixed) return;
  traffic::MixedClients::Listener listener;
  listener.on_reply = [this, trace](const traffic::Operation& operation) {
    if (trace->enabled()) {
      trace->Record(TraceTag::kAnswer, data_.machines().scheduler().now(), operation.node,
                    HashText(traffic::ReplyText(*operation.reply)));
    }
    if (mixed_listener_.on_reply) mixed_listener_.on_reply(operation);
  };
  listener.on_protocol_error = [this](uint32_t node, const std::string& error) {
    if (mixed_listener_.on_protocol_error) mixed_listener_.on_protocol_error(node, error);
  };
  mixed_clients_ = std::make_unique<traffic::MixedClients>(
      spec, seed, &data_.machines().streams(), std::bind_front(&DataNodes::Map, &data_),
      &history_->commands, std::move(listener));
}

void Workload::Handle(const TimedEvent& event) {
  if (event.kind == workload_kind::kDataTask) return data_.Handle(event);
  if (!stopped_) clients_.Handle(event);
}

ClientSide Workload::client_side() {
  const uint32_t keys = std::min(static_cast<uint32_t>(history().keys()), kComparedKeys);
  std::vector<std::string> names;
  for (uint32_t key = 0; key < keys; ++key) names.push_back(KeyText(key));
  return {.streams = &data_.machines().streams(),
          .history = history_.get(),
          .clients = &clients_,
          .compared_keys = std::move(names),
          .sample = [this, keys](uint32_t node) { return SampleOf(node, keys, &data_); },
          .stop = std::bind_front(&Workload::Stop, this),
          .peek = std::bind_front(&Workload::Peek, this),
          .loaded =
              [this, keys](uint32_t node) {
                std::vector<uint32_t> versions;
                for (uint32_t key = 0; key < keys; ++key)
                  versions.push_back(data_.VersionOf(node, key));
                return versions;
              },
          .read_keys = [this](uint32_t node,
                              auto names) { return ValuesOf(node, names, &data_.machines()); }};
}

ClientResult Workload::Stop() {
  stopped_ = true;
  ClientResult result = clients_.Finish();
  result.refused_starts = data_.audit().refusals();
  if (mixed_clients_ == nullptr) return result;
  mixed_clients_->Stop();
  MixedResult& mixed = result.mixed.emplace();
  for (const traffic::Operation& operation : history_->commands.operations()) {
    ++mixed.commands;
    if (!operation.reply) ++mixed.unanswered;
    if (operation.reply && operation.refused) ++mixed.refused;
  }
  return result;
}

Readings Workload::Peek(bool with_files) {
  Machines& machines = data_.machines();
  const std::vector<uint32_t> owners = SlotClaimants(machines.servers());
  Readings readings;
  for (uint32_t key = 0; key < history().keys(); ++key) {
    if (history().newest(key) == 0 && !history().keeps_requests()) continue;
    const Slot slot = KeySlot(KeyText(key));
    uint32_t node = owners[slot];
    if (!WouldServe(node, slot, &machines) || !data_.SyncObstacle(node).empty()) continue;
    if (data_.VersionOf(node, key) == 0) node = ImporterOf(node, slot, machines);
    if (node == kNoServer || machines.process(node) == nullptr) continue;
    readings.at_end[key] = {node, machines.scheduler().now(), {data_.VersionOf(node, key)}};
  }
  readings.healed = readings.at_end;
  for (uint32_t node = 0; with_files && node < machines.size(); ++node) {
    for (const uint32_t version : data_.AllVersions(node)) {
      if (!readings.at_end.contains(history().at(version).key))
        readings.elsewhere.push_back(version);
    }
  }
  readings.searched_all_nodes = with_files;
  return readings;
}

}  // namespace gossamer::sim
