#include "sim/model/workload.h"

#include <algorithm>
#include <string>
#include <utility>

#include "core/base/hash.h"
#include "core/slots/key_slot.h"
#include "sim/check/history/history_checks.h"
#include "sim/check/history/shard_prospects.h"
#include "sim/check/history/write_checks.h"
#include "sim/check/history/write_stalls.h"
#include "sim/clients/mixed_clients.h"
#include "sim/clients/write_audit.h"
#include "sim/scenario/expect/durable_promise.h"

namespace gossamer::sim {
namespace {

// With synchronous replication, a primary that gossip names may lack a term or the slot.
bool IsHeldBack(const NodeProcess* process, Slot slot) {
  if (process == nullptr) return false;
  const CommitGate& gate = process->data().data().commit;
  return gate.enabled() && (!gate.serving() || gate.released.test(slot));
}

// A command such as MIGRATE can block a node for longer than its clients wait.
bool IsBlocked(NodeProcess* process, Instant now) {
  const Instant until = process == nullptr ? kNever : process->SilentUntil();
  return until != kNever && until > now + Seconds(1);
}

}  // namespace

Workload::Workload(const WorkloadSpec& spec, Duration lag, uint64_t seed,
                   std::vector<uint32_t> beside, const Servers* servers, EventQueue* queue,
                   Trace* trace)
    : servers_(*servers),
      history_(static_cast<size_t>(spec.keys)),
      data_(spec, lag, seed, servers, queue, &history_),
      clients_(spec, seed, std::move(beside), servers, queue, &data_, &history_) {
  data_.Connect([=, this](uint32_t node, const DataRequest& request, const DataReply& reply) {
    const uint64_t asked = (uint64_t{request.key} << 32) | request.version;
    const uint64_t answered = (uint64_t{reply.version} << 8) | static_cast<uint64_t>(reply.answer);
    trace->Record(TraceTag::kAnswer, queue->now(), node, CombineHash(asked, answered));
    clients_.OnAnswered(node, request, reply);
  });
}

Workload::~Workload() = default;

void Workload::CheckDurability(const Scenario& scenario) {
  if (!PromisesDurability(scenario)) return;
  durable_ = &scenario;
  history_.KeepRequests();
}

void Workload::AddMixedClients(const Scenario& scenario, uint64_t seed, Trace* trace) {
  const WorkloadSpec& spec = *scenario.workload;
  if (!spec.mixed) return;
  mixed_history_ = std::make_unique<traffic::History>();
  mixed_checks_ = std::make_unique<traffic::HistoryChecks>(static_cast<uint32_t>(spec.mixed->tags),
                                                           UsesSyncReplication(scenario),
                                                           &data_.machines(), mixed_history_.get());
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
  mixed_clients_ = std::make_unique<traffic::MixedClients>(spec, seed, &data_, mixed_history_.get(),
                                                           std::move(listener));
}

void Workload::Handle(const TimedEvent& event) {
  if (event.kind == workload_kind::kDataTask) return data_.Handle(event);
  clients_.Handle(event);
}

uint32_t Workload::OwnerOf(Slot slot) {
  uint32_t owner = kNoServer;
  Epoch newest;
  for (uint32_t i = 0; i < servers_.size(); ++i) {
    const ClusterNode* node = servers_.node(i);
    if (node == nullptr || servers_.ReadyAt(i) == kNever) continue;
    const State& s = node->state();
    if (servers_.NowOf(i).mono >= node->lease_end() && !s.holds_sync_term()) continue;
    if (!s.health.ok || !s.i_am_primary() || s.slots.owner(slot) != s.myself) continue;
    NodeProcess* const process = data_.machines().process(i);
    if (IsHeldBack(process, slot) || IsBlocked(process, data_.machines().scheduler().now()))
      continue;
    const Epoch epoch = s.peers.facts(s.myself).config_epoch;
    if (owner != kNoServer && epoch.value <= newest.value) continue;
    owner = i;
    newest = epoch;
  }
  return owner;
}

uint32_t Workload::ServedVersion(uint32_t owner, Slot slot, uint32_t key) {
  const uint32_t version = data_.VersionOf(owner, key);
  const Routing& routing = *data_.machines().process(owner)->data().data().routing;
  if (version != 0 || !routing.migrating.contains(slot)) return version;
  // The owner answers ASK.
  const std::string& address = routing.places[routing.migrating.at(slot)].ipv4;
  const uint32_t number = servers_.AddressOf(address);
  const uint32_t target = number == kNoServer ? kNoServer : servers_.HolderOf(number);
  return target == kNoServer || servers_.node(target) == nullptr ? 0 : data_.VersionOf(target, key);
}

std::vector<uint32_t> Workload::MarkSurvivors() {
  std::vector<uint32_t> owners(kSlots, UINT32_MAX);
  std::vector<uint32_t> by_key(history_.keys(), kNoServer);
  std::vector<bool> served(history_.keys(), true);
  for (uint32_t key = 0; key < history_.keys(); ++key) {
    if (history_.newest(key) == 0 && durable_ == nullptr) continue;
    const Slot slot = KeySlot(KeyText(key));
    if (owners[slot] == UINT32_MAX) {
      const uint32_t owner = OwnerOf(slot);
      const bool refuses = owner != kNoServer && !data_.SyncObstacle(owner).empty();
      owners[slot] = refuses ? kNoServer : owner;
    }
    by_key[key] = owners[slot];
    served[key] = owners[slot] != kNoServer;
    if (served[key]) history_.Survive(ServedVersion(owners[slot], slot, key));
  }
  if (std::find(served.begin(), served.end(), false) == served.end()) return by_key;
  // Any copy of a key that is not served could still become the one that is.
  for (uint32_t node = 0; node < servers_.size(); ++node) {
    for (const uint32_t version : data_.AllVersions(node)) {
      if (!served[history_.at(version).key]) history_.Survive(version);
    }
  }
  return by_key;
}

std::vector<WriteStall> Workload::FindStalls() {
  std::vector<KeyHolder> holders;
  for (uint32_t key = 0; key < history_.keys(); ++key) {
    const uint32_t owner = OwnerOf(KeySlot(KeyText(key)));
    holders.push_back({owner, owner != kNoServer});
  }
  std::vector<WriteStall> stalls = FindWriteStalls(history_, holders);
  const WorkloadSpec& spec = *durable_->workload;
  const ShardProspects prospects(data_.machines(), data_.records(),
                                 std::max(spec.wait_replicas, spec.min_replicas_to_write));
  for (WriteStall& stall : stalls) {
    stall.obstacle = prospects.Obstacle(stall.slot);
    stall.missing = prospects.Missing(stall.slot);
  }
  return stalls;
}

ClientResult Workload::Finish() { return Finish(HazardLog()); }

ClientResult Workload::Finish(const HazardLog& hazards) {
  const LossPolicy policy(&hazards, /*strict=*/durable_ != nullptr);
  ClientResult result = clients_.Finish();
  JudgeWrites(history_, MarkSurvivors(), policy, data_.machines().scheduler().now(), &result);
  // A read that misses a lost write tells of the loss, not of a replica that is behind.
  for (const Clients::StaleRead& read : clients_.stale_reads()) {
    if (!history_.survived(read.missed)) continue;
    ++result.stale_reads;
    result.stalest = std::max(result.stalest, read.age);
  }
  if (policy.strict() && UsesSyncReplication(*durable_)) {
    result.durability->stalls = FindStalls();
    result.durability->last_acknowledged = LastAcknowledgedWrite(history_);
  }
  for (const auto& [node, error] : data_.audit().unreadable()) {
    result.broken_promises.push_back({node, "cannot start from its own files: " + error});
  }
  if (mixed_checks_ != nullptr) result.mixed = mixed_checks_->Finish(policy);
  if (result.mixed && result.durability) {
    result.durability->no_lost_write.Add(result.mixed->no_lost_write);
    result.durability->linearizable.Add(result.mixed->of(HistoryRule::kLinearizable));
  }
  return result;
}

}  // namespace gossamer::sim
