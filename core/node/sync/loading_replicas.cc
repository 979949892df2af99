#include "core/node/sync/loading_replicas.h"

#include "core/node/sync/gossip_view.h"

namespace gossamer::server {

void LoadingReplicas::ChooseReplicas() {
  sync_replication::ClusterView view;
  env_.member->Inspect([&](const ClusterNode& member) {
    view = GossipView(member.state(), *data_.routing, config_);
  });
  probes_.clear();
  for (const sync_replication::NodeView& node : view.nodes) {
    if (node.shard == view.shard && !node.linked && !node.foreign)
      probes_.push_back({node, std::make_unique<SyncLink>(config_, &data_.now.mono, env_)});
  }
}

void LoadingReplicas::Tick(bool checking) {
  // Replicas that run are on the bus by then, and the check waits at least 2 s.
  constexpr Duration kFirstChoice = Millis(700);
  constexpr Duration kChoicePeriod = Seconds(2);
  constexpr Duration kJoinTime = Seconds(3);
  if (!checking) {
    probes_.clear();
    loading_until_ = {};
    return;
  }
  const Instant now = data_.now.mono;
  if (next_choice_ == kNever) next_choice_ = now + kFirstChoice;
  if (now >= next_choice_) {
    next_choice_ = now + kChoicePeriod;
    ChooseReplicas();
  }
  for (const auto& [node, link] : probes_) {
    if (link->TakeFailure() == sync_replication::Failure::kLoading)
      loading_until_ = now + kJoinTime;
    link->Maintain(node);
    if (link->ready()) link->Send({.shard = node.shard});
  }
}

}  // namespace gossamer::server
