#include "sim/model/timeline/joining.h"

namespace gossamer::sim {
namespace {

constexpr Duration kJoinPatience = Seconds(60);

}  // namespace

std::optional<NodeIndex> Joining::FindSponsor(ClusterAccess* cluster) const {
  const SelectView& view = cluster->view();
  std::optional<NodeIndex> without_slots;
  for (const NodeInfo& other : *view.nodes) {
    if (other.index == node_) continue;
    if (as_replica_ && other.shard != (*view.nodes)[node_.value].shard) continue;
    if (cluster->IsServing(other.index)) return other.index;
    // A node that is alone is a primary too, but does not see a cluster.
    const bool member = cluster->SeesClusterOk(other.index) && view.is_primary(other.index.value);
    if (member && !without_slots) without_slots = other.index;
  }
  return without_slots;
}

std::string Joining::Step(ClusterAccess* cluster) {
  if (!cluster->Answers(node_)) return "the node does not answer";
  if (!sponsor_) {
    const std::optional<NodeIndex> sponsor = FindSponsor(cluster);
    if (!sponsor) return as_replica_ ? "its shard has no primary" : "no primary answers";
    const NodeContact contact = cluster->ContactOf(*sponsor);
    std::string refused = cluster->Command(
        node_, {"MEET", contact.ip, std::to_string(contact.port), std::to_string(contact.cport)});
    if (!refused.empty()) return refused;
    sponsor_ = sponsor;
  }
  if (as_replica_) return cluster->Replicate(node_, *sponsor_);
  return cluster->SeesClusterOk(node_) ? "" : "it does not see the cluster as ok";
}

std::optional<std::string> Joining::Continue(ClusterAccess* cluster) {
  const std::string lacks = Step(cluster);
  if (lacks.empty()) return lacks;
  if (cluster->now() - since_ < kJoinPatience) return std::nullopt;
  return "has not joined the cluster: " + lacks;
}

}  // namespace gossamer::sim
