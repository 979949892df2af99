#include "sim/model/host/modelled_data.h"

#include <algorithm>
#include <utility>
#include <variant>

#include "core/node/clients/slot_gate.h"
#include "sim/model/common/kinds.h"

namespace gossamer::sim {

ModelledData::ModelledData(const RunContext& run, HostRegistry* registry,
                           ReplicationModel* replication)
    : DataPlane(/*has_threads=*/false),
      run_(run),
      registry_(registry),
      hosts_(registry->hosts()),
      replication_(replication) {}

// ---- The cluster member ----

DataFacts ModelledData::FactsOf(uint32_t node) {
  DataFacts facts = replication_->Facts(node, now());
  facts.data_fresh = facts.data_fresh + hosts_[node].mono_offset;
  const bool counts = !hosts_[node].rules.heirs_have_data || !replication_->has_foreign_data(node);
  if (!counts) facts.data_fresh = {kLongAgo};
  facts.loaded = hosts_[node].loaded;
  return facts;
}

SlotRefusals ModelledData::Refusals(uint32_t node, const SlotSet& own) {
  const State& s = hosts_[node].node->state();
  // A Routing is too costly to build for every node of a large cluster.
  if (std::ranges::none_of(s.saves.claims, &UnsavedClaim::overdue)) return {};
  return server::RefusalsOf(RoutingOf(s), own);
}

void ModelledData::BeginTurn(uint32_t node, Now /*now*/, Effects* /*effects*/) {
  hosts_[node].node->OnData(FactsOf(node));
}

void ModelledData::OnCron(uint32_t node) {
  if (replication_->TakeRetry(node)) ScheduleSync(node, now());
}

void ModelledData::Execute(uint32_t node, const Effect& effect) {
  const Host& h = hosts_[node];
  if (const auto* replicate = std::get_if<Replicate>(&effect)) {
    StartFollowing(node, replicate->primary, replicate->full_sync);
  } else if (std::holds_alternative<Promote>(effect)) {
    replication_->Promote(node, now());
    ReportLostWrites();
  } else if (const auto* pause = std::get_if<PauseWrites>(&effect)) {
    replication_->PauseWrites(node, now(), pause->until - h.mono_offset);
  } else if (std::holds_alternative<Unpause>(effect)) {
    replication_->Unpause(node, now());
  } else if (std::holds_alternative<FlushData>(effect)) {
    replication_->Flush(node, now());
    ReportLostWrites();
  }
}

void ModelledData::AfterTurn(uint32_t node) {
  if (replication_->written()) {
    const State& state = hosts_[node].node->state();
    replication_->SetServing(node, state.i_am_voting() && state.health.ok, now());
  }
}

// ---- Replication ----

void ModelledData::StartFollowing(uint32_t node, NodeKey primary, bool full_sync) {
  if (!primary.valid()) {
    replication_->Leave(node, now());
    return;
  }
  const uint32_t index = registry_->IndexOf(primary);
  const uint32_t source = index == kNobody || index == node ? ReplicationModel::kUnknown : index;
  if (source != ReplicationModel::kUnknown) registry_->NoteReplication(node, source);
  ScheduleSync(node, replication_->Follow(node, source, full_sync, now()));
  ReportLostWrites();
}

void ModelledData::ScheduleSync(uint32_t node, Instant at) {
  run_.queue->Add(at, node, node,
                  {.data = replication_->attempt(node), .index = node, .kind = kind::kSync});
}

bool ModelledData::RefusesSync(uint32_t primary, uint32_t replica) {
  // The handshake fails before the replica can ask for a sync.
  if (hosts_[replica].link_down_for) return false;
  if (!live(primary) || !live(replica) || hosts_[primary].node->accepts_replicas()) return false;
  if (!network_->Reachable(primary, replica)) return true;
  // A restart with data loses nothing here, so that a higher offset is of an older stream.
  const bool older_stream = hosts_[primary].loaded != LoadedData::kUnreplicated;
  hosts_[primary].node->OnSyncRequest({FactsOf(replica).repl_offset, older_stream});
  return true;
}

// A replica connects to an address, and copies whichever process it finds there.
bool ModelledData::FollowsBlank(uint32_t replica, uint32_t source) const {
  if (hosts_[replica].node == nullptr || hosts_[source].node == nullptr) return false;
  const State& state = hosts_[replica].node->state();
  return state.my_primary() != hosts_[source].key && SlotsInShardOf(state) > 0 &&
         SlotsInShardOf(hosts_[source].node->state()) == 0;
}

bool ModelledData::HasOldAddress(uint32_t replica, uint32_t source) const {
  if (hosts_[replica].node == nullptr || hosts_[source].node == nullptr) return false;
  const State& state = hosts_[replica].node->state();
  return state.my_primary() == hosts_[source].key &&
         network_->topology().NodeAt(state.peers.facts(state.my_primary()).address.endpoint) !=
             source;
}

void ModelledData::Handle(const TimedEvent& event) {
  const uint32_t node = event.index;
  const uint64_t attempt = event.data;
  const uint32_t source = replication_->source(node);
  const bool known = source < hosts_.size() && replication_->attempt(node) == attempt;
  if (known && !hosts_[source].lost && network_->Reachable(node, source)) {
    replication_->NoticeLinkLoss(node, now());
  }
  if (known && (HasOldAddress(node, source) || RefusesSync(source, node))) {
    return ScheduleSync(node, now() + ReplicationModel::kRetry);
  }
  SyncTimes times;
  if (known && hosts_[source].node != nullptr) {
    times =
        replication_->data_size().FullSyncTimes(hosts_[source].node->state(), hosts_[node].rules);
  }
  const Instant again = replication_->Sync(node, static_cast<uint32_t>(attempt), now(), times);
  if (const std::optional<SyncEnd> end = replication_->TakeSyncEnd()) {
    for (Observer* o : *run_.observers) o->OnSyncEnd(now(), *end);
  }
  if (known && replication_->linked(node) && FollowsBlank(node, source)) {
    replication_->NoteEmptied(node);
  }
  ReportLostWrites();
  if (again != kNever) ScheduleSync(node, again);
}

void ModelledData::ReportLostWrites() {
  for (const LostWrites& lost : replication_->TakeLost()) {
    for (Observer* o : *run_.observers) o->OnWritesLost(now(), lost);
  }
}

// ---- Operators ----

// DEVIATION: if an online replica does not answer, Valkey refuses the command after 2 s. Here the
// command proceeds without that replica.
void ModelledData::ForwardToReplicas(uint32_t node, ClusterCommand command, RunCommand run) {
  const State& state = hosts_[node].node->state();
  if (!state.i_am_primary() || !state.rules.setslot_on_replicas) return;
  std::vector<uint32_t> replicas;
  state.peers.ForEachReplica(state.myself, [&](NodeKey key) {
    const uint32_t replica = registry_->IndexOf(key);
    if (replica == kNobody || !live(replica)) return;
    const State& theirs = hosts_[replica].node->state();
    const bool follows = theirs.i_am_replica() && theirs.my_primary() == state.myself;
    const bool hears = follows && FactsOf(replica).link_up && network_->Reachable(node, replica);
    if (hears) replicas.push_back(replica);
  });
  if (replicas.empty()) return;
  command.only_checks = true;
  if (!run(node, command).ok()) return;
  command.only_checks = false;
  command.from_primary = true;
  for (const uint32_t replica : replicas) run(replica, command);
}

// ---- Processes ----

void ModelledData::OnShutdown(uint32_t node) {
  Host& h = hosts_[node];
  h.clean_shutdown = !h.node->state().data_check;
}

void ModelledData::OnExit(uint32_t node) {
  for (uint32_t i = 0; i < hosts_.size(); ++i) {
    if (replication_->source(i) != node || !replication_->linked(i)) continue;
    if (hosts_[node].died_with_host || !network_->Reachable(node, i)) replication_->HideLinkLoss(i);
  }
  replication_->Stop(node, now(),
                     [this](uint32_t replica, Instant at) { ScheduleSync(replica, at); });
  ReportLostWrites();
}

void ModelledData::OnRestart(uint32_t node, bool with_data) {
  Host& h = hosts_[node];
  h.loaded = std::exchange(h.clean_shutdown, false) ? LoadedData::kLatest : LoadedData::kAtOffset;
  // With a new ID and a new address, nothing leads its replicas to it.
  if (std::exchange(h.moved, false) && !with_data) replication_->Abandon(node);
  const bool unsaved = std::exchange(h.saves_no_data, false) && with_data;
  if (unsaved) h.loaded = LoadedData::kUnreplicated;
  if (h.loaded != LoadedData::kLatest) replication_->NoteCrash(node);
  replication_->Restart(node, with_data && !unsaved, now());
  if (unsaved && h.remains != nullptr && SlotsInShardOf(h.remains->state()) > 0) {
    replication_->NoteEmptied(node);
  }
  ReportLostWrites();
}

void ModelledData::SetPaused(uint32_t node, bool paused) {
  replication_->SetPaused(node, paused, now());
}

}  // namespace gossamer::sim
