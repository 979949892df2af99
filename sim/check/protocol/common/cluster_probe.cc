#include "sim/check/protocol/common/cluster_probe.h"

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "core/cluster/cluster_node.h"
#include "sim/check/data/hazard_log.h"
#include "sim/check/evidence/examination.h"
#include "sim/model/host/data_size.h"
#include "sim/model/world.h"

namespace gossamer::sim {
namespace {

class WorldProbe : public ClusterProbe {
 public:
  WorldProbe(const World& world, const HazardLog* hazards) : world_(world), hazards_(hazards) {}

  size_t node_count() const override { return world_.node_count(); }
  bool live(NodeIndex node) const override { return world_.live(node); }
  Instant busy_until(NodeIndex node) const override { return world_.busy_until(node); }
  BlockedInterval last_blocked(NodeIndex node) const override { return world_.last_blocked(node); }
  bool waits_for_core(NodeIndex node) const override { return world_.waits_for_core(node); }
  NodeIndex IndexOf(NodeKey key) const override {
    return key.valid() ? world_.IndexOf(key) : NodeIndex{};
  }
  Duration node_timeout() const override {
    for (uint32_t i = 0; i < world_.node_count(); ++i) {
      if (const ClusterNode* node = world_.node(NodeIndex{i})) {
        return node->state().options.node_timeout;
      }
    }
    return defaults_.node_timeout;
  }
  const ClusterOptions& options(NodeIndex node) const override {
    const ClusterNode* core = world_.node(node);
    return core == nullptr ? defaults_ : core->state().options;
  }
  std::vector<NodeIndex> sync_quorum(NodeIndex node) const override {
    return world_.SyncQuorum(node);
  }
  std::optional<std::vector<uint32_t>> monitors() const override {
    if (!world_.scenario().group) return std::nullopt;
    std::vector<uint32_t> sentinels;
    for (uint32_t i = 0; i < world_.node_count(); ++i) {
      if (world_.info(NodeIndex{i}).is_sentinel) sentinels.push_back(i);
    }
    return sentinels;
  }
  bool lacks_writes(NodeIndex node) const override { return world_.LacksWrites(node); }
  bool holds_sync_term(NodeIndex node) const override {
    const ClusterNode* core = world_.node(node);
    return core != nullptr && core->state().holds_sync_term();
  }
  std::string sync_obstacle(NodeIndex node) const override { return world_.SyncObstacle(node); }
  std::string write_refusal(NodeIndex node) const override { return world_.WriteRefusal(node); }
  SlotRefusals refusals(NodeIndex node) const override { return world_.Refusals(node); }
  Duration replica_lag() const override {
    const ReplicationSpec& spec = world_.scenario().replication;
    const uint64_t link = DataSize(world_.scenario()).LinkBytesPerSecond();
    if (link == 0 || spec.write_bytes_per_s <= link) return spec.lag;
    // Replicas also lack the writes that a slow link cannot have carried by now.
    const __int128 behind = BytesIn(now() - Instant{}, spec.write_bytes_per_s - link);
    return spec.lag + Micros(static_cast<int64_t>(behind * 1'000'000 / spec.write_bytes_per_s));
  }
  std::optional<NodesConf> conf(NodeIndex node, Instant at) const override {
    const ClusterNode* core = world_.node(node);
    if (core == nullptr) return std::nullopt;
    // What is asked is whether the text reads back, which any wall clock after 1970 shows.
    return core->Serialize({at, WallTime{Seconds(1'000'000'000).us + at.us}});
  }
  const SlotSet* saved_slots(NodeIndex node) const override { return world_.saved_slots(node); }
  int64_t shard(NodeIndex node) const override { return world_.info(node).shard; }
  const Scenario* scenario() const override { return &world_.scenario(); }
  Instant now() const override { return world_.now(); }
  const NodeInfo* info(NodeIndex node) const override { return &world_.info(node); }
  const State* state(NodeIndex node) const override {
    const ClusterNode* core = world_.node(node);
    return core == nullptr ? nullptr : &core->state();
  }

  const PeerTable* peers(NodeIndex node) const override {
    const ClusterNode* core = world_.node(node);
    return core == nullptr ? nullptr : &core->state().peers;
  }
  OwnEpochs epochs(NodeIndex node) const override {
    const State& s = world_.node(node)->state();
    return {s.current_epoch, s.last_vote_epoch, s.peers.facts(s.myself).config_epoch,
            s.i_am_primary()};
  }
  uint32_t size(NodeIndex node) const override { return world_.node(node)->state().health.size; }
  bool state_ok(NodeIndex node) const override { return world_.node(node)->state().health.ok; }
  StateReason state_reason(NodeIndex node) const override {
    return world_.node(node)->state().health.reason;
  }
  bool has_leases(NodeIndex node) const override { return world_.node(node)->state().rules.leases; }
  Instant lease_end(NodeIndex node) const override {
    if (holds_sync_term(node)) return kNever;
    const Instant end = world_.node(node)->lease_end();
    return end == kNever ? end : end - world_.monotonic_gain(node);
  }
  bool believes_old_roles(NodeIndex node) const override {
    return !world_.node(node)->state().rules.drop_stale_demotion;
  }
  bool failing_over(NodeIndex node) const override {
    return world_.node(node)->state().manual_failover.active();
  }
  bool in_sync(NodeIndex node) const override {
    const State& s = world_.node(node)->state();
    return s.i_am_replica() && s.data.link_up;
  }
  NodeKey slot_owner(NodeIndex node, Slot slot) const override {
    return world_.node(node)->state().slots.owner(slot);
  }
  bool has_other_rules(NodeIndex node) const override {
    return node != NodeIndex{} && world_.HasOtherRules(node);
  }
  bool runs_programs() const override { return world_.options().programs != nullptr; }
  bool may_show_bug(NodeIndex node, std::string_view bug) const override {
    return world_.MayShowBug(node, bug);
  }
  std::string_view bug_if_possible(NodeIndex node, std::string_view bug) const override {
    return BugIfPossible(world_, node, bug);
  }
  const HazardLog& hazards() const override {
    return hazards_ != nullptr ? *hazards_ : ClusterProbe::hazards();
  }

 private:
  const World& world_;
  const HazardLog* const hazards_;
  const ClusterOptions defaults_;
};

}  // namespace

const HazardLog& ClusterProbe::hazards() const {
  static const HazardLog kNone;
  return kNone;
}

SlotRefusals ClusterProbe::refusals(NodeIndex node) const {
  const std::string obstacle = sync_obstacle(node);
  if (obstacle.empty()) return {};
  return {{SlotSet::All(), obstacle}};
}

std::unique_ptr<ClusterProbe> ProbeOf(const World& world, const HazardLog* hazards) {
  return std::make_unique<WorldProbe>(world, hazards);
}

std::string NodeText(NodeIndex node) {
  return node == NodeIndex{} ? "an unknown node" : absl::StrCat("node ", node.value);
}

std::string TimeText(Instant at) {
  return absl::StrFormat("%d.%03d s", at.us / 1000000, at.us / 1000 % 1000);
}

}  // namespace gossamer::sim
