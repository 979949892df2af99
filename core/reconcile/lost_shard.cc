#include <algorithm>
#include <tuple>

#include "core/base/strings.h"
#include "core/reconcile/survey.h"

namespace gossamer::reconcile {
namespace {

// Returns why the slots may have an owner or a copy outside the pods that have answered.
std::string WhyNotAbandoned(const Survey& survey, const Entry& lost) {
  for (const Node* node : survey.nodes()) {
    if (survey.IsStray(*node)) continue;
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

bool MayLose(const Wanted& wanted, const Node& node) {
  return wanted.accepts_loss || (wanted.recreates_lost_shards && !node.has_keys);
}

Step AwaitOperatorOfShard(const std::string& hostname, const std::string& loss) {
  return AwaitOperator("the shard of " + hostname + " has lost " + loss);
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
    // A primary that has joined after the loss never learns of the lost one, and gives no vote.
    const Node* const voter = survey.WithId(id);
    const bool can_vote = voter != nullptr && voter->Find(lost.id) != nullptr;
    if (!entry.slots.empty()) margin += can_vote ? 1 : -1;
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
  const auto donor = std::ranges::find_if(survey.nodes(), &Node::owns_slots);
  if (donor != survey.nodes().end()) CopyFunctions(**donor, successor, &step);
  return step;
}

// Says whether the stray is the lost owner itself under a new ID, and has the shard's only keys.
bool HasLostOnlyItsId(const Survey& survey, const Node& stray, const Shard& shard,
                      const Entry& lost) {
  SlotSet foreign = stray.self.SlotsAsSet();
  foreign -= lost.SlotsAsSet();
  return foreign.empty() && survey.ReplacementOf(lost) == &stray &&
         std::ranges::none_of(shard, [&](const Address& pod) {
           return survey.At(pod) != &stray && survey.At(pod)->has_keys;
         });
}

// A node deletes the keys of slots that it loses to a later epoch. So the stray meets the cluster
// only when it has the latest epoch and exactly the lost slots.
Step AdoptStray(const Survey& survey, const Node& stray, const Entry& lost) {
  Step step = Meet(stray, *survey.anchor());
  step.text = stray.address.Text() + " takes the slots of its former ID, and keeps its keys";
  const auto change = [&](const char* subcommand, SlotSet slots, const SlotSet& except) {
    slots -= except;
    if (!slots.empty())
      Prepend({{stray.address, WithRanges({"CLUSTER", subcommand}, slots)}}, &step);
  };
  change("ADDSLOTSRANGE", lost.SlotsAsSet(), stray.self.SlotsAsSet());
  change("DELSLOTSRANGE", stray.self.SlotsAsSet(), lost.SlotsAsSet());
  if (stray.self.epoch > lost.epoch) return step;
  uint64_t epoch = lost.epoch;
  for (const auto& [id, entry] : survey.anchor()->table) epoch = std::max(epoch, entry.epoch);
  Prepend({{stray.address, {"CLUSTER", "SET-CONFIG-EPOCH", std::to_string(epoch + 1)}}}, &step);
  return step;
}

// Only a node of the in-sync set can have been elected after this primary.
bool IsLatestPrimary(const Survey& survey, const Node& owner) {
  const std::string copies = owner.Field("sync_in_sync_nodes");
  return std::ranges::all_of(SplitWords(copies, ","), [&](std::string_view id) {
    const Node* const copy = survey.WithId(std::string(id));
    return copy != nullptr && copy->Number("sync_is_in_sync") == 1 && HaveSameRecord(*copy, owner);
  });
}

}  // namespace

Step ReplaceLostOwner(const Survey& survey, const Node& node, const Shard& shard,
                      const Entry& lost) {
  const std::string name = survey.HostnameOf(lost.id);
  if (const std::string why = WhyNotAbandoned(survey, lost); !why.empty())
    return Wait("the primary " + name + " has lost its volume, but " + why);
  const auto rank = [&](const Address& pod) {
    const Node& one = *survey.At(pod);
    const char* const offset = survey.IsStray(one) ? "master_repl_offset" : "slave_repl_offset";
    return std::tuple(HasCopyOf(one, lost), one.has_keys, one.Number(offset));
  };
  const Node& successor = *survey.At(*std::ranges::max_element(shard, {}, rank));
  const bool seems_complete = HasCopyOf(successor, lost);
  // Only the committee could tell whether the primary went on without this replica.
  const bool has_copy = seems_complete && !survey.HasLostCommittee(successor);
  const bool is_stray = survey.IsStray(successor);
  const bool loses_nothing = is_stray ? HasLostOnlyItsId(survey, successor, shard, lost) : has_copy;
  if (!loses_nothing && !MayLose(survey.wanted(), successor))
    return AwaitOperatorOfShard(name, seems_complete ? "its committee" : "every complete copy");
  if (&successor != &node)
    return Wait(successor.address.Text() + " has not replaced " + name + " yet");
  if (is_stray) return AdoptStray(survey, successor, lost);
  return has_copy ? PromoteCopy(survey, successor, lost) : RecreateShard(survey, successor, lost);
}

// A synchronous shard that has a primary stops for good if most of its committee is lost, or if all
// of its pods restart without complete files.
MaybeStep ResumeShard(const Survey& survey, const Node& node) {
  const Shard* const shard = survey.ShardOf(node.address.host);
  const Node* const owner = shard == nullptr ? nullptr : survey.OwnerOf(*shard);
  if (owner == nullptr || !owner->has_record() || !HasRunForTwoTimeouts(*owner))
    return std::nullopt;
  std::vector<const Node*> members = {owner};
  for (const Address& pod : *shard) members.push_back(survey.At(pod));
  for (const auto& [id, entry] : owner->table) {
    if (entry.primary == owner->self.id && survey.ReplacementOf(entry) == nullptr)
      members.push_back(survey.WithId(id));
  }
  if (std::ranges::count(members, nullptr) > 0) return std::nullopt;
  const auto is_in_sync = [](const Node* one) { return one->Number("sync_is_in_sync") == 1; };
  const bool has_copy = std::ranges::any_of(members, is_in_sync);
  if (!survey.HasLostCommittee(*owner) && (has_copy || owner->Number("sync_down") != 1))
    return std::nullopt;
  const auto rank = [&](const Node* one) {
    return std::pair(is_in_sync(one), one->Number("sync_data_offset"));
  };
  const bool loses_nothing = is_in_sync(owner) && IsLatestPrimary(survey, *owner);
  if ((loses_nothing ? owner : *std::ranges::max_element(members, {}, rank)) != &node)
    return std::nullopt;
  const auto may_lose = [&survey](const Node* one) { return MayLose(survey.wanted(), *one); };
  if (loses_nothing || std::ranges::all_of(members, may_lose)) return FailOver(node, "ACCEPT-LOSS");
  return AwaitOperatorOfShard(node.address.host,
                              has_copy ? "its committee" : "every complete copy");
}

}  // namespace gossamer::reconcile
