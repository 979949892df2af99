#include <algorithm>
#include <tuple>

#include "core/reconcile/survey.h"

namespace gossamer::reconcile {
namespace {

bool Overlap(SlotSet a, const SlotSet& b) { return !(a &= b).empty(); }

// ---- Addresses and former IDs ----

// When all pods are recreated at once, only their host names lead to them.
MaybeStep FindMovedPeers(const Survey& survey, const Node& node) {
  MaybeStep step;
  for (const auto& [id, entry] : node.table) {
    const Node* const peer = survey.WithId(id);
    if (peer == nullptr || id == node.self.id || !entry.silent) continue;
    // A peer that has forgotten this node must not get it back.
    if (entry.address.host != peer->self.address.host && peer->Find(node.self.id) != nullptr)
      Combine(Meet(node, *peer), &step);
  }
  return step;
}

// The former ID entitles the new node to join, so it stays until that has happened.
bool IsSuperseded(const Survey& survey, const Node& node, const Entry& entry) {
  const Node* const successor = survey.ReplacementOf(entry);
  const Entry* const known = successor == nullptr ? nullptr : node.Find(successor->self.id);
  if (known == nullptr || known->hostname.empty()) return false;
  if (successor->self.is_replica) return successor->Field("master_link_status") == "up";
  const Shard* const shard = survey.ShardOf(successor->address.host);
  return successor->owns_slots() || (shard != nullptr && LeaderOf(survey, *shard) == successor);
}

// A pod that was taken away without being retired, as by a rollback of `replicas`.
bool IsSurplusReplica(const Survey& survey, const Entry& entry) {
  const Node* const primary = survey.WithId(entry.primary);
  if (primary == nullptr || survey.ShardOf(primary->address.host) == nullptr) return false;
  const auto domain = [](const std::string& name) {
    return name.substr(std::min(name.find('.'), name.size()));
  };
  return !entry.hostname.empty() && survey.ShardOf(entry.hostname) == nullptr &&
         survey.WithId(entry.id) == nullptr && primary->owns_slots() &&
         domain(entry.hostname) == domain(primary->address.host);
}

MaybeStep ForgetLostPeer(const Survey& survey, const Node& node) {
  // While a shard is down, a node that seems lost may have its last copy or a seat that it needs.
  for (const auto& [id, entry] : node.table) {
    if (entry.down && !entry.slots.empty()) return std::nullopt;
  }
  MaybeStep all;
  for (const auto& [id, entry] : node.table) {
    if (!entry.down || id == node.self.primary) continue;
    const bool surplus = survey.wanted().goal == Goal::kApply && IsSurplusReplica(survey, entry);
    if (!surplus && !IsSuperseded(survey, node, entry)) continue;
    Step step = Send(node, "forgets " + id + ", formerly " + survey.HostnameOf(id),
                     {"CLUSTER", "CANREMOVE", id});
    step.commands[0].kind = Command::Kind::kCheckRemoval;
    step.commands.push_back({node.address, {"CLUSTER", "FORGET", id}, true});
    Combine(step, &all);
  }
  return all;
}

// ---- Joining ----

// A retired pod is empty too, but no table has its name any more.
bool WasMember(const Survey& survey, const Node& node) {
  return std::ranges::any_of(survey.nodes(), [&node](const Node* other) {
    return other != &node && std::ranges::any_of(other->table, [&node](const auto& line) {
             return line.second.hostname == node.address.host;
           });
  });
}

// Returns the primary outside the release that the shard's pods follow or have followed.
const Node* ForeignPrimaryOf(const Survey& survey, const Shard& shard) {
  const auto foreign = [&survey](const Entry& entry) -> const Node* {
    const Node* const primary = survey.WithId(entry.primary);
    if (primary == nullptr || !primary->owns_slots()) return nullptr;
    return survey.ShardOf(primary->address.host) == nullptr ? primary : nullptr;
  };
  for (const Address& pod : shard) {
    const Node* const node = survey.At(pod);
    if (node != nullptr && foreign(node->self) != nullptr) return foreign(node->self);
  }
  if (survey.anchor() == nullptr) return nullptr;
  for (const auto& [id, entry] : survey.anchor()->table) {
    if (survey.ShardOf(entry.hostname) == &shard && survey.ReplacementOf(entry) != nullptr &&
        foreign(entry) != nullptr)
      return foreign(entry);
  }
  return nullptr;
}

// Pairs the shards and the foreign primaries that have no partner yet, in order.
const Node* UnpairedPrimaryFor(const Survey& survey, const Shard& shard) {
  std::vector<const Node*> free;
  for (const Node* node : survey.Members()) {
    if (node->owns_slots() && survey.ShardOf(node->address.host) == nullptr) free.push_back(node);
  }
  size_t earlier = 0;
  for (const Shard& other : survey.wanted().shards) {
    const Node* const partner = ForeignPrimaryOf(survey, other);
    std::erase(free, partner);
    if (&other < &shard && partner == nullptr && survey.OwnerOf(other) == nullptr) ++earlier;
  }
  return earlier < free.size() ? free[earlier] : nullptr;
}

MaybeStep JoinCluster(const Node& node, const Node& member) {
  const bool knows = node.Find(member.self.id) != nullptr;
  const bool is_known = member.Find(node.self.id) != nullptr;
  if (knows && is_known) return std::nullopt;
  if (!is_known && Overlap(node.self.SlotsAsSet(), member.AssignedSlots()))
    return Wait(node.address.Text() + " claims slots of a cluster that does not know it");
  // Only the sender of a MEET trusts the other side at once.
  Step step = knows ? Meet(member, node) : Meet(node, member);
  step.text = node.address.Text() + " joins through " + member.address.Text();
  return step;
}

MaybeStep Follow(const Survey& survey, const Node& node, const Node& leader) {
  if (node.self.primary == leader.self.id) return std::nullopt;
  // REPLICATE discards the keys, so another node has to serve them.
  const Node* const primary = survey.WithId(node.self.primary);
  const bool is_spare = survey.wanted().goal == Goal::kApply && primary != nullptr &&
                        primary->owns_slots() && node.Field("master_link_status") == "up";
  if (node.owns_slots() || (node.has_keys && !is_spare))
    return Wait(node.address.Text() + " has data but does not follow " + leader.address.Text());
  if (MaybeStep step = JoinCluster(node, leader)) return step;
  return Send(node, "follows " + leader.address.Text(), {"CLUSTER", "REPLICATE", leader.self.id});
}

// ---- A primary has lost its volume ----

// Returns why the slots may have an owner or a copy outside the pods that have answered.
std::string WhyNotAbandoned(const Survey& survey, const Entry& lost) {
  for (const Node* node : survey.nodes()) {
    const Entry* const seen = node->Find(lost.id);
    if (seen != nullptr && !seen->down) return node->address.Text() + " has not seen it fail";
    for (const auto& [id, entry] : node->table) {
      const bool is_replica = entry.primary == lost.id;
      if ((entry.slots.empty() && !is_replica) || survey.ReplacementOf(entry) != nullptr) continue;
      const Node* const other = survey.WithId(id);
      if (other == nullptr) return id + " does not answer";
      if (Overlap(other->self.SlotsAsSet(), lost.SlotsAsSet())) return id + " claims its slots";
      if (is_replica && survey.ShardOf(other->address.host) == nullptr)
        return id + " is its replica";
    }
  }
  return "";
}

bool HasCopyOf(const Node& node, const Entry& lost) {
  if (node.self.primary != lost.id) return false;
  if (node.Number("sync_enabled") == 1)
    return node.Number("sync_is_in_sync") == 1 && node.Number("sync_data_offset") > 0;
  return node.has_keys || node.Number("slave_repl_offset") > 1;
}

// The cluster gets that long to recover by itself.
bool HasRunForTwoTimeouts(const Node& node) {
  return node.Number("uptime_in_seconds") > node.Number("cluster-node-timeout") / 500;
}

// No election succeeds if most voters are lost too, or if the replica has restarted since.
Step PromoteCopy(const Survey& survey, const Node& copy, const Entry& lost) {
  if (!HasRunForTwoTimeouts(*survey.ReplacementOf(lost)) || copy.self.no_failover)
    return Wait(copy.address.Text() + " has not been elected yet");
  int64_t margin = 0;
  for (const auto& [id, entry] : copy.table) {
    if (!entry.slots.empty()) margin += survey.ReplacementOf(entry) == nullptr ? 1 : -1;
  }
  return FailOver(copy, margin > 0 ? "FORCE" : "TAKEOVER");
}

// The lost ID keeps its slots until a later epoch claims them, so an interruption leaves no doubt.
Step RecreateShard(const Survey& survey, const Node& successor, const Entry& lost) {
  if (successor.self.is_replica) {
    const Entry* const primary = successor.Find(successor.self.primary);
    if (!successor.has_keys && (primary == nullptr || primary->slots.empty()))
      return Send(successor, "leaves its lost primary", {"CLUSTER", "RESET", "SOFT"});
    return FailOver(successor, successor.Number("sync_enabled") == 1 ? "ACCEPT-LOSS" : "TAKEOVER");
  }
  for (const Node* member : survey.Members()) {
    if (MaybeStep step = JoinCluster(successor, *member)) return *step;
  }
  if (std::cmp_less(successor.Number("cluster_current_epoch"), lost.epoch))
    return Wait(successor.address.Text() + " has not learned the current epoch");
  Step step = Send(successor, "takes the slots of the lost shard", {"CLUSTER", "BUMPEPOCH"});
  SlotSet assigned = successor.AssignedSlots();
  assigned &= lost.SlotsAsSet();
  if (!assigned.empty())
    step.commands.push_back(
        {successor.address, WithRanges({"CLUSTER", "DELSLOTSRANGE"}, assigned), true});
  step.commands.push_back(
      {successor.address, WithRanges({"CLUSTER", "ADDSLOTSRANGE"}, lost.SlotsAsSet()), true});
  return step;
}

// REQUIRES: all pods of the shard answer.
Step ReplaceLostOwner(const Survey& survey, const Node& node, const Shard& shard,
                      const Entry& lost) {
  const std::string name = survey.HostnameOf(lost.id);
  if (const std::string why = WhyNotAbandoned(survey, lost); !why.empty())
    return Wait("the primary " + name + " has lost its volume, but " + why);
  const auto rank = [&](const Address& pod) {
    const Node& one = *survey.At(pod);
    return std::tuple(HasCopyOf(one, lost), one.has_keys, one.Number("slave_repl_offset"));
  };
  const Node& successor = *survey.At(*std::ranges::max_element(shard, {}, rank));
  const Wanted& wanted = survey.wanted();
  const bool has_copy = HasCopyOf(successor, lost);
  if (!has_copy && !wanted.accepts_loss && (successor.has_keys || !wanted.recreates_lost_shards)) {
    return Wait("the shard of " + name +
                " has lost every complete copy; `gossamer-reconcile recover` accepts that");
  }
  if (&successor != &node)
    return Wait(successor.address.Text() + " has not replaced " + name + " yet");
  return has_copy ? PromoteCopy(survey, successor, lost) : RecreateShard(survey, successor, lost);
}

// A synchronous shard also loses every copy if all of its pods restart without complete files.
MaybeStep ResumeShard(const Survey& survey, const Node& node) {
  const Wanted& wanted = survey.wanted();
  const Shard* const shard = survey.ShardOf(node.address.host);
  const Node* const owner = shard == nullptr ? nullptr : survey.OwnerOf(*shard);
  if (owner == nullptr || owner->Number("sync_down") != 1 || !HasRunForTwoTimeouts(*owner))
    return std::nullopt;
  std::vector<const Node*> members = {owner};
  for (const Address& pod : *shard) members.push_back(survey.At(pod));
  for (const auto& [id, entry] : owner->table) {
    if (entry.primary == owner->self.id && survey.ReplacementOf(entry) == nullptr)
      members.push_back(survey.WithId(id));
  }
  const auto is_expendable = [&wanted](const Node* one) {
    return one != nullptr && one->Number("sync_is_in_sync") == 0 &&
           (wanted.accepts_loss || (wanted.recreates_lost_shards && !one->has_keys));
  };
  if (!owner->has_record() || !std::ranges::all_of(members, is_expendable)) return std::nullopt;
  const auto offset = [](const Node* one) { return one->Number("sync_data_offset"); };
  if (*std::ranges::max_element(members, {}, offset) != &node) return std::nullopt;
  return FailOver(node, "ACCEPT-LOSS");
}

MaybeStep JoinShard(const Survey& survey, const Node& node, bool admits) {
  const Shard* const shard = survey.ShardOf(node.address.host);
  if (shard == nullptr || (!admits && node.owns_slots())) return std::nullopt;
  const Node* const leader = LeaderOf(survey, *shard);
  if (leader == nullptr) {
    const Entry* const lost = survey.AllAnswer(*shard) ? survey.LostOwnerOf(*shard) : nullptr;
    if (lost != nullptr) return ReplaceLostOwner(survey, node, *shard, *lost);
    return Wait("no primary answers for the shard of " + node.address.Text());
  }
  // While shards are paired with foreign primaries, only the job knows whom a pod has to follow.
  const bool is_new = !leader->owns_slots() && std::ranges::none_of(survey.nodes(), [&](auto* one) {
    return std::ranges::any_of(one->table, [&](const auto& line) {
      const Node* const successor = survey.ReplacementOf(line.second);
      return successor != nullptr && survey.ShardOf(successor->address.host) == shard;
    });
  });
  if (!admits && (is_new || !WasMember(survey, node))) return std::nullopt;
  if (leader != &node) return Follow(survey, node, *leader);
  return survey.anchor() == nullptr ? std::nullopt : JoinCluster(node, *survey.anchor());
}

}  // namespace

const Node* LeaderOf(const Survey& survey, const Shard& shard) {
  if (const Node* owner = survey.OwnerOf(shard)) return owner;
  if (const Node* foreign = ForeignPrimaryOf(survey, shard)) return foreign;
  if (!survey.AllAnswer(shard) || survey.LostOwnerOf(shard) != nullptr) return nullptr;
  if (survey.wanted().seed) {
    if (const Node* foreign = UnpairedPrimaryFor(survey, shard)) return foreign;
  }
  const auto rank = [&survey](const Node* node) {
    return std::pair(node->has_keys, survey.ReplicasOf(node->self.id).size());
  };
  const Node* leader = nullptr;
  for (const Address& pod : shard) {
    const Node* const node = survey.At(pod);
    // A failover may have happened between two replies.
    if (node->self.is_replica && node->has_keys && survey.WithId(node->self.primary) == nullptr)
      return nullptr;
    if (!node->self.is_replica && (leader == nullptr || rank(node) > rank(leader))) leader = node;
  }
  return leader;
}

MaybeStep Heal(const Survey& survey, const Node& node, bool admits) {
  MaybeStep step = FindMovedPeers(survey, node);
  Combine(JoinShard(survey, node, admits), &step);
  Combine(ResumeShard(survey, node), &step);
  Combine(ForgetLostPeer(survey, node), &step);
  return step;
}

// Gossip can take half a node timeout, and a primary gives no vote to a replica that it lacks.
MaybeStep SpreadNews(const Survey& survey) {
  MaybeStep step;
  const std::vector<const Node*> members = survey.Members();
  for (const Node* node : members) {
    const auto is_news = [node](const Node* peer) {
      const Entry* const entry = node->Find(peer->self.id);
      return entry == nullptr || entry->primary != peer->self.primary ||
             (entry->slots.empty() && peer->owns_slots());
    };
    const auto peer = std::ranges::find_if(members, is_news);
    if (peer == members.end()) continue;
    const bool knows = node->Find((*peer)->self.id) != nullptr;
    Combine(knows ? Meet(**peer, *node) : Meet(*node, **peer), &step);
  }
  if (step) step->text = "the nodes exchange their roles";
  return step;
}

}  // namespace gossamer::reconcile
