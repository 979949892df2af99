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
#include "sim/check/data/data_judge.h"
#include "sim/check/evidence/data_examination.h"
#include "sim/check/nodes/history_checks.h"
#include "sim/check/nodes/shard_prospects.h"
#include "sim/check/nodes/write_stalls.h"
#include "sim/clients/mixed_clients.h"
#include "sim/clients/workload_history.h"
#include "sim/clients/write_audit.h"
#include "sim/model/host/simulated_backend.h"
#include "sim/scenario/expect/durable_promise.h"

namespace gossamer::sim {
namespace {

// Says whether the slot's owner would answer a client now.
bool WouldServe(uint32_t owner, Slot slot, Machines* machines) {
  const Servers& servers = machines->servers();
  NodeProcess* const process = owner == kNoServer ? nullptr : machines->process(owner);
  if (process == nullptr || servers.ReadyAt(owner) == kNever) return false;
  const ClusterNode& node = *servers.node(owner);
  if (servers.NowOf(owner).mono >= node.lease_end() && !node.state().holds_sync_term())
    return false;
  // A command such as MIGRATE can block a node for longer than its clients wait.
  const Instant silent_until = process->SilentUntil();
  if (silent_until != kNever && silent_until > machines->scheduler().now() + Seconds(1))
    return false;
  return node.state().health.ok && !process->data().data().commit.Withholds(slot);
}

// Returns the node to which the owner's ASK would redirect, or the owner.
uint32_t ImporterOf(uint32_t owner, Slot slot, const Machines& machines) {
  const Routing& routing = *machines.process(owner)->data().data().routing;
  if (!routing.migrating.contains(slot)) return owner;
  const uint32_t address =
      machines.servers().AddressOf(PlaceOf(routing, routing.migrating.at(slot)).ipv4);
  return address == kNoServer ? kNoServer : machines.servers().HolderOf(address);
}

std::optional<app::StoredValue> ValueOf(const app::DatabaseKey& key, const DataState& data,
                                        WallTime now) {
  if (key.database >= data.keys.databases()) return std::nullopt;
  const Key hashed = data.keys.KeyOf(key.name);
  const Entry* const entry = data.keys.Find({key.database}, hashed);
  app::StoredValue value;
  if (entry == nullptr || entry->expiry().IsOverAt({now.ms()}))
    return data.routing->migrating.contains(hashed.slot) ? std::nullopt : std::optional(value);
  AppendDumpPayload(*entry, &value.payload);
  value.expiry = entry->expiry();
  return value;
}

std::vector<std::optional<app::StoredValue>> ValuesOf(uint32_t node,
                                                      std::span<const app::DatabaseKey* const> keys,
                                                      Machines* machines) {
  std::vector<std::optional<app::StoredValue>> values(keys.size());
  const NodeProcess* const process = machines->process(node);
  if (process == nullptr || !process->responsive()) return values;
  const DataState& data = process->data().data();
  for (size_t i = 0; i < keys.size(); ++i) {
    if (!data.commit.Withholds(KeySlot(keys[i]->name)))
      values[i] = ValueOf(*keys[i], data, machines->servers().NowOf(node).wall);
  }
  return values;
}

std::optional<judge::Sample> SampleOf(uint32_t node, uint32_t keys, DataNodes* nodes) {
  const NodeProcess* const process = nodes->machines().process(node);
  if (process == nullptr || !process->responsive()) return std::nullopt;
  const DataState& data = process->data().data();
  judge::Sample sample{.node = node,
                       .is_primary = !data.replica,
                       .link_up = data.replica && data.primary.state == "connected",
                       .rewrites_aof = data.aof.on && data.aof.synced == INT64_MIN,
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

void Workload::CheckDurability(const Scenario& scenario) {
  if (!PromisesDurability(scenario)) return;
  durable_ = &scenario;
  history_->writes.KeepRequests();
}

void Workload::AddMixedClients(const Scenario& scenario, uint64_t seed, Trace* trace) {
  const WorkloadSpec& spec = *scenario.workload;
  if (!spec.mixed) return;
  mixed_checks_ = std::make_unique<traffic::HistoryChecks>(static_cast<uint32_t>(spec.mixed->tags),
                                                           UsesSyncReplication(scenario),
                                                           &data_.machines(), &history_->commands);
  data_.machines().Observe(mixed_checks_.get());
  traffic::MixedClients::Listener listener;
  listener.on_reply = [this, trace](const traffic::Operation& operation) {
    if (trace->enabled()) {
      trace->Record(TraceTag::kAnswer, data_.machines().scheduler().now(), operation.node,
                    HashText(traffic::ReplyText(*operation.reply)));
    }
    mixed_checks_->OnReply(operation);
  };
  listener.on_protocol_error = [this](uint32_t node, const std::string& error) {
    mixed_checks_->OnProtocolError(node, error);
  };
  mixed_clients_ = std::make_unique<traffic::MixedClients>(
      spec, seed, &data_.machines().streams(), std::bind_front(&DataNodes::Map, &data_),
      &history_->commands, std::move(listener));
}

void Workload::Handle(const TimedEvent& event) {
  if (event.kind == workload_kind::kDataTask) return data_.Handle(event);
  if (!stopped_) clients_.Handle(event);
}

ClientResult Workload::Finish() { return Finish(HazardLog()); }

ClientResult Workload::Finish(const HazardLog& hazards) {
  ClientResult result = Stop(hazards);
  const judge::Guarantees guarantees =
      durable_ == nullptr ? judge::Guarantees() : judge::Guarantees(*durable_);
  judge::JudgeData(
      {guarantees, judge::RunLog(), hazards, Peek(/*with_files=*/true), history_->commands,
       /*lists=*/false, data_.machines().scheduler().now()},
      &history_->writes, &result);
  CountStaleReads(history_->writes, clients_, &result);
  return result;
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

ClientResult Workload::Stop(const HazardLog& hazards) {
  stopped_ = true;
  ClientResult result = clients_.Finish();
  if (durable_ != nullptr) result.durability.emplace();
  if (durable_ != nullptr && UsesSyncReplication(*durable_)) {
    result.durability->stalls = FindStalls();
    result.durability->last_acknowledged = LastAcknowledgedWrite(history());
  }
  for (const auto& [node, error] : data_.audit().unreadable()) {
    result.broken_promises.push_back({node, "cannot start from its own files: " + error});
  }
  result.refused_starts = data_.audit().refusals();
  if (mixed_clients_ == nullptr) return result;
  mixed_clients_->Stop();
  const MixedResult& mixed =
      result.mixed.emplace(mixed_checks_->Finish(LossPolicy(&hazards, durable_ != nullptr)));
  if (!result.durability) return result;
  result.durability->no_lost_write = mixed.no_lost_write;
  result.durability->linearizable = mixed.of(HistoryRule::kLinearizable);
  return result;
}

std::vector<WriteStall> Workload::FindStalls() {
  Machines& machines = data_.machines();
  const std::vector<uint32_t> owners = SlotClaimants(machines.servers());
  std::vector<KeyHolder> holders;
  for (uint32_t key = 0; key < history().keys(); ++key) {
    const Slot slot = KeySlot(KeyText(key));
    const bool serves = WouldServe(owners[slot], slot, &machines);
    holders.push_back({serves ? owners[slot] : kNoServer, serves});
  }
  std::vector<WriteStall> stalls = FindWriteStalls(history(), holders);
  const WorkloadSpec& spec = *durable_->workload;
  const ShardProspects prospects(machines, machines.checks().records(),
                                 std::max(spec.wait_replicas, spec.min_replicas_to_write));
  for (WriteStall& stall : stalls) {
    stall.obstacle = prospects.Obstacle(stall.slot);
    stall.nodes = prospects.NodesOf(stall.slot);
    stall.missing = prospects.Missing(stall.slot);
  }
  return stalls;
}

judge::Readings Workload::Peek(bool with_files) {
  Machines& machines = data_.machines();
  const std::vector<uint32_t> owners = SlotClaimants(machines.servers());
  judge::Readings readings;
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
