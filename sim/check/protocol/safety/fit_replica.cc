#include "sim/check/protocol/safety/fit_replica.h"

#include "absl/strings/str_cat.h"
#include "core/cluster/state/state.h"

namespace gossamer::sim {
namespace {

// Ages are counted in whole seconds, and the next round of an election may be some seconds away.
constexpr Duration kAgeMargin = Seconds(10);

// A link that went down before the run was never seen up, so only the data plane knows its age.
Instant ReportedSync(const ClusterProbe& probe, NodeIndex node) {
  const State* const state = probe.state(node);
  return state != nullptr && state->data.data_fresh < Instant{} ? state->data.data_fresh : kNever;
}

}  // namespace

void FitReplica::OnEvent(Instant at, NodeIndex node, const Event& event) {
  // A replica may be in sync with a new primary for less than a second.
  if (event.type == EventType::kBecameReplica) {
    const NodeIndex primary = probe().IndexOf(event.subject);
    if (primary != NodeIndex{} && probe().live(primary)) in_sync_[node.value] = at;
  }
  // A majority has accepted its data. Only a fence can delay the promotion, which does not age it.
  const bool majority =
      event.type == EventType::kVoteReceived && event.value > probe().size(node) / 2;
  if (majority) in_sync_[node.value] = at;
  const bool by_itself = event.type == EventType::kElectionStarted && event.value == 0;
  if (!by_itself) return;
  const ClusterOptions& options = probe().options(node);
  if (options.replica_no_failover) {
    Report(at, node,
           absl::StrCat(NodeText(node), " starts an election despite cluster-replica-no-failover"));
    return;
  }
  // A copy in the in-sync set lacks nothing at any age, and any other was reported above.
  if (!probe().sync_quorum(node).empty()) return Pass();
  // Who has synced since the last full second is not in the list yet.
  Instant synced = probe().in_sync(node) ? at : in_sync_[node.value];
  if (synced == kNever) synced = ReportedSync(probe(), node);
  if (options.replica_validity_factor == 0 || synced == kNever) return Pass();
  const Duration limit = options.node_timeout * (options.replica_validity_factor + 1) +
                         options.repl_ping_replica_period + kAgeMargin;
  if (at - synced <= limit) return Pass();
  if (synced.us < kLongAgo / 2) {
    Report(at, node, NodeText(node) + " starts an election although it has never synced");
    return;
  }
  Report(at, node,
         absl::StrCat(NodeText(node), " starts an election with data that is ",
                      (at - synced).ms() / 1000, " s old"));
}

// Who was stopped finds only then that its primary is silent.
void FitReplica::OnProcess(Instant at, NodeIndex node, ProcessChange change) {
  if (change == ProcessChange::kResumed) in_sync_[node.value] = at;
}

// Two of which one is just back may be in sync for less than a second.
void FitReplica::OnRestart(Instant at, NodeIndex node, bool /*with_disk*/) {
  for (uint32_t i = 0; i < in_sync_.size(); ++i) {
    const PeerTable* peers = probe().peers(NodeIndex{i});
    if (peers == nullptr) continue;
    const NodeIndex primary = probe().IndexOf(peers->facts(peers->myself()).replicaof);
    if (primary == node || (node.value == i && primary != NodeIndex{} && probe().live(primary))) {
      in_sync_[i] = at;
    }
  }
}

// In a loop of full syncs the link is up only for a moment.
void FitReplica::OnSyncEnd(Instant at, const SyncEnd& end) {
  if (end.kind != SyncEnd::Kind::kAborted) in_sync_[end.replica.value] = at;
}

void FitReplica::OnSecond(Instant at) {
  for (uint32_t i = 0; i < in_sync_.size(); ++i) {
    const NodeIndex node{i};
    if (!probe().live(node)) continue;
    // A primary has its own data, which it keeps when it is replaced.
    if (probe().in_sync(node) || probe().epochs(node).is_primary) in_sync_[i] = at;
  }
}

}  // namespace gossamer::sim
