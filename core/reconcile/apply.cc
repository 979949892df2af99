#include <algorithm>
#include <set>

#include "core/reconcile/survey.h"

namespace gossamer::reconcile {
namespace {

MaybeStep AwaitAnswers(const Survey& survey) {
  std::vector<Address> needed = survey.pods();
  if (const auto& seed = survey.wanted().seed) needed.push_back(*seed);
  for (const Address& address : needed) {
    if (survey.At(address) == nullptr) return Wait(survey.WhySilent(address));
  }
  return std::nullopt;
}

MaybeStep AssignUnownedSlots(const Survey& survey) {
  const SlotSet unowned = survey.UnownedSlots();
  if (unowned.empty()) return std::nullopt;
  // The replies are from different moments, so a moving slot may be in none of them.
  if (std::ranges::any_of(survey.nodes(), &Node::in_atomic_migration))
    return Wait("a slot migration is under way");
  if (survey.wanted().was_formed && unowned.count() == kSlots)
    return AwaitOperator("every shard has lost every copy");
  const std::vector<Shard>& shards = survey.wanted().shards;
  MaybeStep step;
  for (size_t i = 0; i < shards.size(); ++i) {
    SlotSet share;
    share.SetRange({static_cast<Slot>(kSlots * i / shards.size()),
                    static_cast<Slot>(kSlots * (i + 1) / shards.size() - 1)});
    share &= unowned;
    const Node* const leader = LeaderOf(survey, shards[i]);
    if (share.empty() || leader == nullptr) continue;
    Combine(Send(*leader, "takes unowned slots", WithRanges({"CLUSTER", "ADDSLOTSRANGE"}, share)),
            &step);
  }
  return step;
}

MaybeStep SetModeOfShard(const Survey& survey, const Shard& shard, bool synchronous) {
  // A primary that has lost its record must get it from the others, or it would pass for complete.
  const bool is_new = std::ranges::none_of(
      shard, [&survey](const Address& pod) { return survey.At(pod)->has_record(); });
  MaybeStep step;
  for (const Address& pod : shard) {
    const Node& node = *survey.At(pod);
    const bool leads = !node.self.is_replica;
    if (synchronous ? node.Number("sync_committee_seats") >= 3 : node.Number("sync_enabled") == 0)
      continue;
    if (synchronous && is_new && leads) {
      Combine(Send(node, "enables synchronous replication", {"CLUSTER", "SYNC", "ENABLE"}), &step);
    } else if (!synchronous) {
      if (is_new) {
        Combine(
            Send(node, "stops waiting for a record", {"CONFIG", "SET", "sync-replication", "no"}),
            &step);
      }
      if (leads)
        Combine(Send(node, "disables synchronous replication", {"CLUSTER", "SYNC", "DISABLE"}),
                &step);
    }
    Combine(Wait(pod.Text() + " has not changed its mode: " + node.Field("sync_missing")), &step);
  }
  return step;
}

// It precedes the restarts, because a primary with the directive does not serve without a record.
MaybeStep SetMode(const Survey& survey) {
  const Wanted& wanted = survey.wanted();
  if (!wanted.synchronous || wanted.seed) return std::nullopt;
  if (*wanted.synchronous) {
    for (const Address& pod : survey.pods()) {
      if (!survey.At(pod)->lacks_sync_mode()) continue;
      return Step{Step::Kind::kFail, pod.Text() +
                                         " has no synchronous replication; upgrade the image "
                                         "first, with syncReplication.enabled=false"};
    }
    // Afterwards nothing could finish a slot that is half moved.
    if (std::ranges::none_of(survey.nodes(), &Node::has_record)) {
      if (MaybeStep step = SettleSlots(survey)) return step;
    }
  }
  MaybeStep step;
  for (const Shard& shard : wanted.shards)
    Combine(SetModeOfShard(survey, shard, *wanted.synchronous), &step);
  return step;
}

MaybeStep AwaitService(const Survey& survey) {
  for (const Address& pod : survey.pods()) {
    const Node& node = *survey.At(pod);
    std::string why = survey.WhyNotInSync(node);
    if (why.empty() &&
        (node.Field("cluster_state") != "ok" || node.AssignedSlots().count() < kSlots))
      why = "not every slot is served";
    for (const auto& [id, entry] : node.table) {
      if (why.empty() && (survey.ReplacementOf(entry) != nullptr || survey.IsSurplus(entry)))
        why = "it still knows " + id + ", formerly " + entry.hostname;
      const Node* const peer = survey.WithId(id);
      if (why.empty() && peer != nullptr && entry.hostname.empty() &&
          survey.ShardOf(peer->address.host) != nullptr)
        why = "it has not learned the host name of " + peer->address.Text();
    }
    if (!why.empty()) return Wait(pod.Text() + " is not ready: " + why);
  }
  return std::nullopt;
}

// Says whether both sides know of each half-moved slot, and would keep its keys.
bool OpenSlotsSurviveRestart(const Survey& survey) {
  std::multiset<Slot> migrating;
  std::multiset<Slot> importing;
  for (const Node* node : survey.Members()) {
    if (node->self.is_replica) continue;
    // No replica can replace a primary without slots.
    if (!node->importing.empty() && !node->owns_slots() && !node->saves_at_shutdown()) return false;
    for (const auto& [slot, peer] : node->migrating) migrating.insert(slot);
    for (const auto& [slot, peer] : node->importing) importing.insert(slot);
  }
  return migrating == importing;
}

// A failover can lose track of a half-moved slot, so that comes first. But if the target is full,
// only its restart with more memory helps. One side at a time may then forget the slot.
MaybeStep SettleAndRestart(const Survey& survey) {
  const Wanted& wanted = survey.wanted();
  // Even without rebalancing, a job that was superseded may have left a slot open.
  const bool settles = !wanted.seed && (wanted.rebalances || !wanted.accepts_loss);
  MaybeStep settle = settles ? SettleSlots(survey) : std::nullopt;
  if (settle && !(settle->migration && survey.memory().migration_keeps_failing &&
                  OpenSlotsSurviveRestart(survey)))
    return settle;
  MaybeStep restart = RestartPods(survey);
  return restart ? restart : settle;
}

MaybeStep Rebalance(const Survey& survey) {
  if (!survey.wanted().rebalances || survey.wanted().seed) return std::nullopt;
  return MoveSlots(survey, {});
}

// Clients may use a new password once the job has ended. A pod that has to restart for it has done
// so.
MaybeStep AwaitPasswords(const Survey& survey) {
  for (const Address& pod : survey.pods()) {
    for (const std::string& password : survey.wanted().passwords) {
      if (!survey.At(pod)->login.Accepts(password))
        return Wait(pod.Text() + " does not accept every password of the Secret yet");
    }
  }
  return std::nullopt;
}

}  // namespace

MaybeStep Form(const Survey& survey) {
  // The pod that is silent may be the only one that knows of a cluster.
  MaybeStep step = AwaitAnswers(survey);
  const bool admits = !step;
  for (const Address& pod : survey.pods()) {
    if (const Node* node = survey.At(pod)) Combine(Heal(survey, *node, admits), &step);
  }
  if (step) return step;
  for (const Address& pod : survey.pods()) {
    const Node& node = *survey.At(pod);
    if (survey.anchor()->Find(node.self.id) == nullptr)
      Combine(Meet(*survey.anchor(), node), &step);
  }
  if (!step) step = SpreadNews(survey);
  return step ? step : AssignUnownedSlots(survey);
}

Step Apply(const Survey& survey) {
  // The rules after Form may assume that all pods answer.
  for (const auto rule : {ReplaceBrokenPod, Form, SetMode, AwaitService, SettleAndRestart,
                          AwaitPasswords, Rebalance, SpreadPrimaries}) {
    if (MaybeStep step = rule(survey)) return *step;
  }
  return {Step::Kind::kDone, "the cluster is complete"};
}

}  // namespace gossamer::reconcile
