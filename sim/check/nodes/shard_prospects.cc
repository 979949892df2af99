#include "sim/check/nodes/shard_prospects.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/commands/state/place_table.h"
#include "core/node/sync/sync_host.h"
#include "sim/clients/node_config.h"

namespace gossamer::sim {
namespace {

constexpr char kNoFullCoverage[] = "another shard is down, and full coverage is required";

// Otherwise the node can neither follow a primary nor ask the committee for a term.
bool CanAuthenticate(const server::ServerConfig& config) {
  return config.primary_auth != kWrongPrimaryAuth;
}

bool CanLogIn(const server::ServerConfig& from, const AclUsers& users) {
  const auto user = users.Find(from.primary_user.empty() ? "default" : from.primary_user);
  return user != nullptr && user->Accepts(from.primary_auth);
}

}  // namespace

ShardProspects::ShardProspects(const Machines& machines, const RecordHistory& history,
                               int64_t replicas_for_write)
    : servers_(machines.servers()), history_(history), replicas_for_write_(replicas_for_write) {
  for (uint32_t i = 0; i < machines.size(); ++i) {
    NodeProcess* const process = machines.process(i);
    const ClusterNode* const member = machines.servers().node(i);
    if (process == nullptr || member == nullptr) continue;
    // It is paused for good.
    if (machines.servers().ReadyAt(i) == kNever) continue;
    const Routing& routing = *process->data().data().routing;
    if (routing.myself == Routing::kNobody) continue;
    Running node{i, &routing, &process->config(), process->data().sync_status(), {}};
    node.store = &process->data().sync().participant().store();
    node.view = &process->data().sync().participant().view();
    node.users = &process->data().data().users;
    const State& s = member->state();
    for (const NodeKey peer : s.peers.order()) {
      // The routing may be older than the member's table, where a key can have a new name.
      const bool routed = routing.shared_places->Contains(peer.value) &&
                          NodeIdOf(routing, peer.value) == s.peers.name(peer).view();
      if (!routed || s.peers.slot_count(peer) == 0) continue;
      node.owners[peer.value] =
          peer == s.myself ? routing.shard_id : s.peers.facts(peer).shard_id.str();
    }
    running_.push_back(std::move(node));
  }
  for (const Running& from : running_) {
    for (const Running& node : running_) impaired_ = impaired_ || !CanUse(from, node);
  }
}

bool ShardProspects::CanUse(const Running& from, const Running& node) const {
  if (servers_.disk_full(node.index)) return false;
  return from.index == node.index ||
         (servers_.Reachable(from.index, node.index) && CanLogIn(*from.config, *node.users));
}

std::set<std::string> ShardProspects::AllShards() const {
  std::set<std::string> shards;
  for (const Running& node : running_) {
    for (const auto& [number, shard] : node.owners) shards.insert(shard);
  }
  return shards;
}

std::vector<const ShardProspects::Running*> ShardProspects::MembersOf(
    const std::string& shard) const {
  std::vector<const Running*> members;
  for (const Running& node : running_) {
    if (node.routing->shard_id == shard) members.push_back(&node);
  }
  return members;
}

const sync_replication::Record* ShardProspects::RecordOf(const std::string& shard) const {
  const sync_replication::Record* newest = nullptr;
  for (const Running* member : MembersOf(shard)) {
    const auto& own = member->status.record;
    if (own && (newest == nullptr || IsNewer(*own, *newest))) newest = &*own;
  }
  return newest;
}

std::set<std::string> ShardProspects::ShardsOf(Slot slot) const {
  std::set<std::string> shards;
  bool given = false;
  bool taken = false;
  for (const Running& node : running_) {
    const auto owner = node.owners.find(node.routing->owner[slot]);
    if (owner != node.owners.end()) shards.insert(owner->second);
    const sync_replication::Record* const record = RecordOf(node.routing->shard_id);
    if (record == nullptr) continue;
    given =
        given || (record->given.test(slot) && node.routing->owner[slot] == node.routing->myself);
    taken = taken || record->taken.test(slot);
    if (record->taken.test(slot)) shards.insert(record->shard);
    if (record->release && record->release->slots.test(slot)) {
      shards.insert({record->shard, record->release->target_shard});
    }
  }
  if (!given || taken) return shards;
  // Gossip has missed a handover, so the target is among the shards whose record is gone.
  for (const Running& node : running_) {
    for (const auto& [number, shard] : node.owners) {
      if (RecordOf(shard) == nullptr) shards.insert(shard);
    }
  }
  return shards;
}

std::string ShardProspects::ShardObstacle(const std::string& shard) const {
  const sync_replication::Record* const record = RecordOf(shard);
  if (record == nullptr) return "no running member has a record";
  if (record->phase == sync_replication::Phase::kDisabled) return "the mode is off";
  const sync_replication::Record* const confirmed = history_.LastConfirmed(shard);
  // The running members may all have missed the last record.
  const bool missed = confirmed != nullptr && IsNewer(*confirmed, *record);
  std::string obstacle =
      RecordObstacle(missed ? *confirmed : *record, [](const Running&) { return true; });
  // A record that was never confirmed is no excuse.
  if (obstacle.empty() || confirmed == nullptr) return obstacle;
  const bool superseded = IsNewer(*record, *confirmed);
  const auto accepts = [&](const Running& node) {
    const std::string id = MyNodeId(*node.routing);
    return !(superseded && id == record->primary) &&
           !history_.HasLaterRecord(shard, id, node.routing->shard_id == shard);
  };
  return RecordObstacle(*confirmed, accepts).empty() ? "" : obstacle;
}

bool ShardProspects::MayLead(const Running& node) {
  return node.routing->primary || !node.config->cluster.replica_no_failover;
}

bool ShardProspects::HoldsCopy(const Running& node, const sync_replication::Record& record) const {
  if (history_.IsDamaged(node.index)) return false;
  return std::ranges::any_of(record.copies, [&](const auto& copy) {
    return copy.node == MyNodeId(*node.routing) &&
           (copy.id == node.status.copy || history_.HoldsCopy(node.index, copy.id));
  });
}

bool ShardProspects::CanLearnOfCopy(const Running& member, const std::string& shard) const {
  const sync_replication::Record& newest = *RecordOf(shard);
  if (!HoldsCopy(member, newest)) return true;
  return std::ranges::any_of(running_, [&](const Running& node) {
    const sync_replication::Entry* const entry = node.store->Find(shard);
    return entry != nullptr && HoldsCopy(member, entry->record) &&
           (node.index == member.index || servers_.Reachable(member.index, node.index));
  });
}

std::string ShardProspects::RecordObstacle(const sync_replication::Record& record,
                                           Test accepts) const {
  std::string obstacle = "no complete copy runs that may take over";
  for (const Running* member : MembersOf(record.shard)) {
    if (!MayLead(*member) || !CanAuthenticate(*member->config) || !CanUse(*member, *member) ||
        !HoldsCopy(*member, record) || !CanLearnOfCopy(*member, record.shard) ||
        !accepts(*member)) {
      continue;
    }
    obstacle = PrimaryObstacle(*member, record, accepts);
    if (obstacle.empty()) break;
  }
  return obstacle;
}

std::string ShardProspects::PrimaryObstacle(const Running& primary,
                                            const sync_replication::Record& record,
                                            Test accepts) const {
  const auto answers = [&](const sync_replication::Holder& seat) {
    return std::ranges::any_of(running_, [&](const Running& node) {
      const auto held = node.status.seats.find(record.shard);
      return MyNodeId(*node.routing) == seat.node && held != node.status.seats.end() &&
             held->second == seat.id && accepts(node) && CanUse(primary, node);
    });
  };
  if (!IsMajority(record.seats, answers)) return "no majority of the committee runs";
  const auto confirms = [&](const Running& node) {
    return &node != &primary && ContainsNode(record.copies, MyNodeId(*node.routing)) &&
           CanUse(primary, node);
  };
  if (primary.status.restarted && !primary.config->sync.restarts_alone &&
      record.copies.size() > 1 && std::ranges::none_of(running_, confirms))
    return "a restarted copy waits for a second member";
  const auto is_absent = [&](const sync_replication::NodeView& member) {
    return member.shard == record.shard && member.id != MyNodeId(*primary.routing) &&
           std::ranges::none_of(running_, [&](const Running& node) {
             return MyNodeId(*node.routing) == member.id && CanUse(primary, node);
           });
  };
  if (primary.status.restarted && !primary.config->sync.restarts_alone &&
      record.copies.size() == 1 && std::ranges::any_of(primary.view->nodes, is_absent))
    return "a restarted copy waits for a member that it has dropped";
  int64_t copies = 0;  // that are in the in-sync set, or may join it
  int64_t wanted = replicas_for_write_;
  for (const Running* member : MembersOf(record.shard)) {
    if (!CanAuthenticate(*member->config)) continue;
    wanted = std::max<int64_t>(wanted, member->config->sync.min_replicas);
    const bool follows = member == &primary || CanLogIn(*member->config, *primary.users);
    if (follows && CanUse(primary, *member) &&
        (member->config->sync.eligible || HoldsCopy(*member, record)))
      ++copies;
  }
  if (copies <= wanted) return "fewer replicas run than a write needs";
  const bool needs_coverage = impaired_ && primary.config->cluster.require_full_coverage;
  return needs_coverage && !SeesFullCoverage(primary) ? kNoFullCoverage : "";
}

bool ShardProspects::SeesFullCoverage(const Running& node) const {
  std::set<std::string> missing = AllShards();
  missing.erase(node.routing->shard_id);
  for (const Running& other : running_) {
    if (!CanUse(node, other)) continue;
    const auto differs = [&](const Running& third) {
      return CanUse(node, third) != CanUse(other, third);
    };
    if (std::ranges::any_of(running_, differs)) return false;
    if (other.owners.contains(other.routing->myself)) missing.erase(other.routing->shard_id);
  }
  return missing.empty();
}

std::string ShardProspects::ClusterObstacle(const std::string& own) const {
  const std::set<std::string> shards = AllShards();
  std::set<std::string> voting;
  for (const Running& node : running_) {
    if (node.owners.contains(node.routing->myself)) voting.insert(node.routing->shard_id);
  }
  const bool down = std::ranges::any_of(shards, [&](const std::string& shard) {
    return !voting.contains(shard) && !ShardObstacle(shard).empty();
  });
  for (const Running* member : MembersOf(own)) {
    if (down && member->config->cluster.require_full_coverage) return kNoFullCoverage;
  }
  return "";
}

std::string ShardProspects::Obstacle(Slot slot) const {
  const std::set<std::string> shards = ShardsOf(slot);
  if (shards.empty()) return "no running node knows an owner";
  if (impaired_ && shards.size() > 1) return "a fault may hold up a handover";
  for (const std::string& shard : shards) {
    if (std::string obstacle = ShardObstacle(shard); !obstacle.empty()) return obstacle;
    if (std::string obstacle = ClusterObstacle(shard); !obstacle.empty()) return obstacle;
  }
  return "";
}

std::vector<uint32_t> ShardProspects::NodesOf(Slot slot) const {
  std::set<std::string> ids;
  bool all = false;
  for (const std::string& shard : ShardsOf(slot)) {
    for (const Running* member : MembersOf(shard)) {
      all = all || member->config->cluster.require_full_coverage;
      ids.insert(MyNodeId(*member->routing));
      if (!member->status.record) continue;
      for (const auto& seat : member->status.record->seats) ids.insert(seat.node);
    }
  }
  std::vector<uint32_t> nodes;
  for (const Running& node : running_) {
    if (all || ids.contains(MyNodeId(*node.routing))) nodes.push_back(node.index);
  }
  return nodes;
}

std::string ShardProspects::Missing(Slot slot) const {
  std::string text;
  for (const std::string& shard : ShardsOf(slot)) {
    for (const Running* member : MembersOf(shard)) {
      if (member->status.missing.empty()) continue;
      absl::StrAppend(&text, text.empty() ? "" : "; ", "node ", member->index, " says \"",
                      member->status.missing, "\"");
    }
  }
  return text;
}

}  // namespace gossamer::sim
