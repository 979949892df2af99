#include "core/node/sync/gossip_view.h"

#include <algorithm>

#include "core/cluster/protocol/health.h"
#include "core/node/member/peer_status.h"

namespace gossamer::server {

sync_replication::ForeignPrimaries FindForeignPrimaries(const State& s) {
  sync_replication::ForeignPrimaries found;
  // Under Valkey's rules every node looks foreign.
  if (!s.rules.leases) return found;
  const auto runs_foreign = [&s](NodeKey node) {
    return IsForeign(s, node) && !SeemsDown(s, node);
  };
  for (const NodeKey node : s.peers.order()) {
    if (s.peers.IsVoting(node) && runs_foreign(node))
      found.emplace(s.peers.facts(node).shard_id.str(), s.peers.name(node).str());
  }
  if (found.empty()) return found;
  // A former replica can keep its shard ID and get slots of its own.
  for (const NodeKey node : s.peers.order()) {
    if (s.peers.IsVoting(node) && !runs_foreign(node))
      found.erase(s.peers.facts(node).shard_id.str());
  }
  return found;
}

bool IsForgottenShard(const State& s, const sync_replication::Record& record) {
  return std::ranges::none_of(s.peers.order(), [&](NodeKey node) {
    return s.peers.facts(node).shard_id.str() == record.shard ||
           ContainsNode(record.copies, s.peers.name(node).str());
  });
}

sync_replication::ClusterView GossipView(const State& s, const Routing& routing,
                                         const ServerConfig& config) {
  sync_replication::ClusterView view;
  view.myself = MyNodeId(routing);
  view.shard = routing.shard_id;
  if (routing.primary) {
    view.primary = view.myself;
  } else if (routing.my_primary != Routing::kNobody) {
    view.primary = NodeIdOf(routing, routing.my_primary);
  }
  view.nodes.reserve(s.peers.size());
  int owners = 0;
  for (const NodeKey node : s.peers.order()) {
    if (s.peers.Has(node, flag::kHandshake)) continue;
    const PeerFacts& facts = s.peers.facts(node);
    const Endpoint endpoint = config.ForReplicas(facts.address.endpoint);
    const bool myself = node == s.myself;
    view.nodes.push_back(
        {.id = s.peers.name(node).str(),
         .shard = myself ? view.shard : facts.shard_id.str(),
         .host = std::string(endpoint.ip.view()),
         .port = endpoint.port,
         .zone = facts.address.availability_zone,
         .primary = s.peers.IsPrimary(node),
         .capable = myself || s.peers.KnowsLeases(node),
         .foreign = IsForeign(s, node),
         .suspected = !myself && SeemsDown(s, node),
         .failed = s.peers.Has(node, flag::kFail),
         .no_failover = s.peers.Has(node, flag::kNoFailover),
         .linked = myself || s.peers.HasInLink(node),
         .offset = s.peers.repl_offset(node),
         .owns_slots = s.peers.IsVoting(node),
         .replica_of = facts.replicaof.valid() ? s.peers.name(facts.replicaof).str() : "",
         .config_epoch = facts.config_epoch.value,
         .priority = facts.address.replica_priority});
    const sync_replication::NodeView& added = view.nodes.back();
    if (added.shard != view.shard || !added.owns_slots) continue;
    ++owners;
    if (added.id != view.primary) view.other_owner = added.id;
  }
  if (owners < 2) view.other_owner.clear();
  std::ranges::sort(view.nodes, {}, &sync_replication::NodeView::id);
  view.voters = s.peers.voters().size;
  view.reaches_quorum = 2 * s.peers.voters().reachable > view.voters;
  view.node_timeout = config.cluster.node_timeout;
  view.owns_slots = routing.primary && s.peers.slot_count(s.myself) != 0;
  view.may_be_forgotten = MayBeForgotten(s);
  view.settled = s.health.safe_to_join;
  view.may_fail_over = !config.cluster.replica_no_failover;
  view.data_check_timeout = config.cluster.data_check_patience();
  return view;
}

}  // namespace gossamer::server
