#include <algorithm>

#include "core/reconcile/survey.h"

namespace gossamer::reconcile {
namespace {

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

// Says whether the node has synced with a primary or leads its shard.
bool HasPlace(const Survey& survey, const Node& node) {
  if (node.self.is_replica) return node.Field("master_link_status") == "up";
  if (node.may_be_stray()) return false;
  const Shard* const shard = survey.ShardOf(node.address.host);
  return node.owns_slots() || (shard != nullptr && LeaderOf(survey, *shard) == &node);
}

// The former ID entitles the new node to join, so it stays until that has happened.
bool IsSuperseded(const Survey& survey, const Node& node, const Entry& entry) {
  const Node* const successor = survey.ReplacementOf(entry);
  const Entry* const known = successor == nullptr ? nullptr : node.Find(successor->self.id);
  if (known == nullptr || known->hostname.empty()) return false;
  // A restarted primary lets no replica sync while it waits for the former ID.
  const bool may_be_awaited = entry.primary == node.self.id &&
                              successor->self.primary == node.self.id && !node.has_record() &&
                              node.Field("cluster_state") == "fail";
  return may_be_awaited || HasPlace(survey, *successor);
}

// A pod that was taken away without being retired, as by a rollback of `replicas`. Only a job is
// sure of that, since an agent's list of members may be outdated.
bool WasRemoved(const Survey& survey, const Entry& entry) {
  return survey.wanted().goal == Goal::kApply && survey.IsSurplus(entry) &&
         survey.WithId(entry.id) == nullptr;
}

MaybeStep ForgetLostPeer(const Survey& survey, const Node& node) {
  // While a shard is down, a node that seems lost may have its last copy or a seat that it needs.
  for (const auto& [id, entry] : node.table) {
    if (entry.down && !entry.slots.empty()) return std::nullopt;
  }
  MaybeStep all;
  for (const auto& [id, entry] : node.table) {
    if (!entry.down || id == node.self.primary) continue;
    if (!WasRemoved(survey, entry) && !IsSuperseded(survey, node, entry)) continue;
    Step step{Step::Kind::kSend,
              node.address.Text() + " forgets " + id + ", formerly " + survey.HostnameOf(id)};
    CheckRemoval(node, id, &step);
    step.commands.push_back({node.address, {"CLUSTER", "FORGET", id}, !step.commands.empty()});
    Combine(step, &all);
  }
  return all;
}

// ---- Joining ----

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

MaybeStep Follow(const Survey& survey, const Node& node, const Node& leader) {
  if (node.self.primary == leader.self.id) return std::nullopt;
  // REPLICATE discards the keys, so another node has to serve them.
  const Node* const primary = survey.WithId(node.self.primary);
  const bool is_spare = survey.wanted().goal == Goal::kApply && primary != nullptr &&
                        primary->owns_slots() && node.Field("master_link_status") == "up";
  if (node.owns_slots() || (node.has_keys && !is_spare))
    return Wait(node.address.Text() + " has data but does not follow " + leader.address.Text() +
                "; delete its volume claim to discard them");
  if (MaybeStep step = JoinCluster(node, leader)) return step;
  return Send(node, "follows " + leader.address.Text(), {"CLUSTER", "REPLICATE", leader.self.id});
}

// A node that is retired while it is down cannot be reset. Its keys are old if all slots are served
// without it.
bool WasForgotten(const Survey& survey, const Node* node) {
  const Node* const anchor = survey.anchor();
  return node != nullptr && anchor != nullptr && node->has_keys &&
         anchor->Number("cluster_slots_ok") == kSlots && node->Find(anchor->self.id) != nullptr &&
         anchor->Find(node->self.id) == nullptr;
}

MaybeStep JoinShard(const Survey& survey, const Node& node, bool admits) {
  const Shard* const shard = survey.ShardOf(node.address.host);
  if (shard == nullptr || (!admits && node.owns_slots() && !survey.IsStray(node)))
    return std::nullopt;
  const Node* const leader = LeaderOf(survey, *shard);
  if (leader == nullptr) {
    for (const Address& pod : *shard) {
      if (WasForgotten(survey, survey.At(pod)))
        return Wait(pod.Text() + " has left the cluster but has old keys; delete its volume claim");
    }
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

// Valkey's replicas copy whatever answers at their primary's address, even an empty or older node.
MaybeStep AllowFullSyncs(const Survey& survey, const Node& node) {
  const Wanted& wanted = survey.wanted();
  if (node.address != wanted.self || wanted.sync_settings.empty() || !node.holds_full_syncs() ||
      !HasPlace(survey, node))
    return std::nullopt;
  if (MaybeStep step = ProtectReplicas(survey, node)) return step;
  Arguments arguments = {"CONFIG", "SET"};
  arguments.insert(arguments.end(), wanted.sync_settings.begin(), wanted.sync_settings.end());
  return Send(node, "allows full syncs", std::move(arguments));
}

}  // namespace

bool WasMember(const Survey& survey, const Node& node) {
  return std::ranges::any_of(survey.nodes(), [&node](const Node* other) {
    return other != &node && std::ranges::any_of(other->table, [&node](const auto& line) {
             return line.second.hostname == node.address.host;
           });
  });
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
  Combine(AllowFullSyncs(survey, node), &step);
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
