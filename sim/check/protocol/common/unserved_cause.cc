#include "sim/check/protocol/common/unserved_cause.h"

#include <algorithm>
#include <map>
#include <optional>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/cluster/protocol/elections/fencing.h"
#include "core/cluster/protocol/lease.h"
#include "core/cluster/state/state.h"
#include "sim/check/protocol/common/failover_obstacle.h"
#include "sim/check/protocol/common/node_conditions.h"
#include "sim/model/world.h"

namespace gossamer::sim {
namespace {

constexpr int64_t kLongestRejoinDelayMs = 5000;

// A SlotDiagnosis explains slots at one moment.
class SlotDiagnosis {
 public:
  struct Cause {
    std::string text;
    // Set if the owner refuses requests because this other slot is not covered in its view.
    std::optional<Slot> uncovered = std::nullopt;
  };

  SlotDiagnosis(const ClusterProbe& probe, const Reach& reach) : probe_(probe), reach_(reach) {
    for (uint32_t i = 0; i < probe.node_count(); ++i) {
      const NodeIndex node{i};
      if (probe.state(node) == nullptr) continue;
      running_.push_back(node);
      if (probe.live(node)) live_.push_back(node);
    }
    // Nodes that are alone, as after a reset, say nothing about the cluster.
    for (const NodeIndex node : live_) {
      if (!reach.cut_off(node) && StateOf(node).peers.size() > 1) observers_.push_back(node);
    }
    if (observers_.empty()) observers_ = live_;
  }

  const std::vector<NodeIndex>& running() const { return running_; }

  Cause Explain(Slot slot) {
    Cause cause = Direct(slot);
    if (!cause.uncovered) return cause;
    const Cause other = Direct(*cause.uncovered);
    if (!other.text.empty() && !other.uncovered) {
      cause.text = absl::StrCat("cluster-require-full-coverage is set, and slot ", *cause.uncovered,
                                " is not served: ", other.text);
    }
    return cause;
  }

 private:
  // An Ownership is what the nodes believe about one slot.
  struct Ownership {
    NodeKey owner;       // in the view of most observers
    NodeIndex witness;   // one of those
    NodeIndex claimant;  // the running node that claims it with the highest config epoch
  };

  const State& StateOf(NodeIndex node) const { return *probe_.state(node); }
  Epoch EpochOf(NodeIndex node) const { return probe_.epochs(node).config; }
  bool Claims(NodeIndex node, Slot slot) const {
    const State& s = StateOf(node);
    return s.i_am_primary() && s.slots.owner(slot) == s.myself;
  }

  Ownership OwnershipOf(Slot slot) const {
    Ownership result;
    std::map<uint16_t, size_t> votes;
    size_t most = 0;
    for (const NodeIndex node : observers_) {
      const NodeKey owner = StateOf(node).slots.owner(slot);
      const size_t count = ++votes[owner.value];
      if (count < most || (count == most && !owner.valid())) continue;
      most = count;
      result.owner = owner;
      result.witness = node;
    }
    for (const NodeIndex node : running_) {
      if (!Claims(node, slot)) continue;
      if (result.claimant == NodeIndex{} || EpochOf(node) > EpochOf(result.claimant)) {
        result.claimant = node;
      }
    }
    return result;
  }

  Cause Direct(Slot slot) {
    if (live_.empty()) {
      return {running_.empty() ? "all nodes are down" : "all nodes are down or paused"};
    }
    const Ownership ownership = OwnershipOf(slot);
    if (!ownership.owner.valid()) return {Unowned(slot, ownership.claimant)};
    Cause cause = OfOwner(slot, ownership);
    const NodeIndex successor = ownership.claimant;
    if (cause.text.empty() || successor == NodeIndex{}) return cause;
    const PeerTable& view = StateOf(ownership.witness).peers;
    if (StateOf(successor).myself == ownership.owner ||
        EpochOf(successor) <= view.facts(ownership.owner).config_epoch) {
      return cause;
    }
    return {absl::StrCat(NodeText(successor), " has taken over from ",
                         PeerText(probe_, view, ownership.owner), ", but ", AbsenceText(successor),
                         "most nodes do not know of the change")};
  }

  std::string AbsenceText(NodeIndex node) const {
    if (!probe_.live(node)) return "it is paused and ";
    return reach_.cut_off(node) ? "it is cut off by a partition and " : "";
  }

  // Most nodes know no owner of the slot.
  std::string Unowned(Slot slot, NodeIndex claimant) const {
    NodeIndex witness = claimant;
    for (size_t i = 0; i < running_.size() && witness == NodeIndex{}; ++i) {
      if (StateOf(running_[i]).slots.owner(slot).valid()) witness = running_[i];
    }
    if (witness == NodeIndex{}) return Unclaimed();
    const PeerTable& view = StateOf(witness).peers;
    const NodeKey owner = StateOf(witness).slots.owner(slot);
    const std::string name = PeerText(probe_, view, owner);
    const std::string told = ToldToForgetText(probe_, view, owner);
    const NodeIndex node = probe_.IndexOf(owner);
    const char* condition = "no longer claims the slot";
    if (node == NodeIndex{}) {
      condition = "no longer exists";
    } else if (probe_.state(node) == nullptr) {
      condition = "is down";
    } else if (node == claimant) {
      condition = "still claims the slot";
    }
    if (told.empty()) {
      return absl::StrCat(
          "most nodes know no owner of the slot, so there is no primary to replace (its last "
          "owner, ",
          name, ", ", condition, ")");
    }
    return absl::StrCat(
        name, " ", condition, node == claimant && node != NodeIndex{} ? ", but " : ", and ", told,
        " it, so most nodes know no owner of the slot and no replica can be elected");
  }

  // No running node knows an owner, so only the primaries that have vanished give a hint.
  std::string Unclaimed() const {
    std::vector<NodeIndex> forgotten;
    std::vector<NodeIndex> renewed;
    const State& view = StateOf(observers_.front());
    for (uint32_t i = 0; i < probe_.node_count(); ++i) {
      const NodeInfo& info = *probe_.info(NodeIndex{i});
      if (!info.starts_as_primary) continue;
      const State* own = probe_.state(info.index);
      if (view.blacklist.contains(info.name) ||
          (own == nullptr && view.health.size > 0 && !view.peers.Find(info.name).valid())) {
        forgotten.push_back(info.index);
      } else if (own != nullptr && own->peers.size() == 1 && !own->i_am_voting()) {
        renewed.push_back(info.index);
      }
    }
    const std::string text = "no running node claims the slot or knows an owner of it";
    if (!forgotten.empty()) {
      return absl::StrCat(text, ": the nodes were told to forget ", NodeListText(forgotten));
    }
    if (renewed.empty()) return text + ", so there is no primary to replace";
    return absl::StrCat(text, ": ", NodeListText(renewed), renewed.size() == 1 ? " has" : " have",
                        " no slots and no peers, as after a reset or a start without nodes.conf");
  }

  Cause OfOwner(Slot slot, const Ownership& ownership) {
    const PeerTable& view = StateOf(ownership.witness).peers;
    const NodeIndex node = probe_.IndexOf(ownership.owner);
    const auto not_replaced = [&](const std::string& condition) {
      return Cause{absl::StrCat(condition, ", and ",
                                FailoverObstacle(probe_, reach_, view, ownership.owner))};
    };
    if (node == NodeIndex{}) return not_replaced(NewIdText(view, ownership.owner));
    const std::string name = NodeText(node);
    if (probe_.state(node) == nullptr) return not_replaced(name + " is down");
    if (!probe_.live(node)) return not_replaced(name + " is paused");
    if (!Claims(node, slot)) return {Disowned(node, slot, view)};
    if (reach_.cut_off(node)) {
      return not_replaced(name + " is cut off from the majority by a partition");
    }
    const State& s = StateOf(node);
    Cause refusal = Refusal(node);
    const bool failed = MostMark(s.myself, flag::kFail) && !ServesDespiteFail(probe_, node);
    if (failed && !refusal.text.empty() && !refusal.uncovered) return not_replaced(refusal.text);
    if (failed) return not_replaced(name + " is running but most nodes have marked it FAIL");
    if (!refusal.text.empty()) return refusal;
    if (probe_.busy_until(node) > probe_.now() + s.options.node_timeout ||
        probe_.last_blocked(node).until > probe_.now()) {
      return not_replaced("the event loop of " + name + " is blocked");
    }
    for (const SlotRefusal& one : probe_.refusals(node)) {
      if (one.slots.test(slot)) return {absl::StrCat(name, " refuses requests (", one.error, ")")};
    }
    if (const std::string why = probe_.write_refusal(node); !why.empty()) {
      return {absl::StrCat(name, " accepts no writes (", why.substr(0, why.find('.')), ")")};
    }
    return {Unannounced(node, slot)};
  }

  // Clients ask any node for the owner, also one that is alone after a reset.
  std::string Unannounced(NodeIndex owner, Slot slot) const {
    const NodeKey key = StateOf(owner).myself;
    const bool despite_fail = ServesDespiteFail(probe_, owner);
    size_t asked = 0;
    size_t informed = 0;
    for (const NodeIndex node : live_) {
      if (reach_.cut_off(node)) continue;
      const State& s = StateOf(node);
      ++asked;
      if (s.slots.owner(slot) == key && (despite_fail || !s.peers.Has(key, flag::kFail)))
        ++informed;
    }
    if (2 * informed >= asked) return {};
    return absl::StrCat(NodeText(owner), " would answer, but only ", informed, " of ", asked,
                        " running nodes direct clients to it");
  }

  bool MostMark(NodeKey key, uint16_t flags) const {
    const auto count = std::count_if(observers_.begin(), observers_.end(), [&](NodeIndex node) {
      return StateOf(node).peers.Contains(key) && StateOf(node).peers.Has(key, flags);
    });
    return 2 * static_cast<size_t>(count) > observers_.size();
  }

  std::string NewIdText(const PeerTable& view, NodeKey owner) const {
    const NodeIndex node = BearerOf(probe_, view, owner);
    if (node == NodeIndex{}) return "the owner of the slot now has a new ID and no slots";
    return NodeText(node) + (probe_.live(node) ? " answers at its address under a new ID"
                                               : " has lost its ID and its slots");
  }

  // The node is live, and the others believe that it has a slot which it does not claim.
  std::string Disowned(NodeIndex node, Slot slot, const PeerTable& view) const {
    const State& s = StateOf(node);
    const NodeKey other = s.slots.owner(slot);
    std::string text = "most nodes assign the slot to " + NodeText(node);
    if (other.valid()) {
      absl::StrAppend(&text, ", which itself assigns it to ", PeerText(probe_, s.peers, other));
    } else {
      absl::StrAppend(&text, ", which has given it up",
                      s.peers.slot_count(s.myself) == 0 ? " as in a CLUSTER RESET" : "");
    }
    if (reach_.cut_off(node) || MostMark(s.myself, flag::kPfail | flag::kFail)) {
      return absl::StrCat(text, ", and ", FailoverObstacle(probe_, reach_, view, s.myself));
    }
    return text + " but still answers pings, so no failover starts";
  }

  // Follows UpdateClusterState, whose Health::reason is out of date during its delays.
  Cause Refusal(NodeIndex node) {
    const State& s = StateOf(node);
    const bool leased = HoldsLease(s, probe_.now().us / 1000) || s.holds_sync_term();
    const std::string obstacle = probe_.sync_obstacle(node);
    if (s.health.ok && leased && obstacle.empty()) return {};
    const std::string refuses = NodeText(node) + " refuses requests because ";
    if (!obstacle.empty()) return {refuses + obstacle};
    if (s.claim_ticket.value != 0 && s.health.reason == StateReason::kMinority) {
      return {refuses + "it has not been able to save its new config epoch in nodes.conf"};
    }
    const PeerTable::Voters& voters = s.peers.voters();
    if (voters.reachable <= voters.size / 2) {
      if (AllAddressesLost(node)) {
        return {
            "no node knows the new address of any other, so no primary reaches a majority and no "
            "replica can be elected"};
      }
      return {refuses + Minority(node)};
    }
    if (s.options.require_full_coverage) {
      if (Cause cause = Coverage(s); cause.uncovered) {
        cause.text.insert(0, refuses + "cluster-require-full-coverage is set and ");
        return cause;
      }
    }
    if (s.data_check) return {refuses + DataCheckText(s)};
    if (!s.health.safe_to_join)
      return {refuses + "it has just started and waits 2 s before serving"};
    if (!leased) return {refuses + LeaseText(node)};
    if (probe_.now().us / 1000 - s.health.minority <= kLongestRejoinDelayMs) {
      return {refuses + "it has only just regained a majority and waits up to 5 s before serving"};
    }
    return {refuses + "it has not yet updated cluster_state after a change"};
  }

  bool AllAddressesLost(NodeIndex node) {
    if (all_addresses_lost_) return *all_addresses_lost_;
    const auto lost_all = [this](NodeIndex observer) {
      return std::all_of(running_.begin(), running_.end(), [&](NodeIndex peer) {
        return peer == observer || HasOldAddress(probe_, observer, peer);
      });
    };
    all_addresses_lost_ = running_.size() > 1 && lost_all(node) &&
                          std::all_of(running_.begin(), running_.end(), lost_all);
    return *all_addresses_lost_;
  }

  std::string Minority(NodeIndex node) const {
    const PeerTable& peers = StateOf(node).peers;
    ConditionList missing;
    for (const NodeKey key : peers.order()) {
      if (!peers.IsVoting(key) || !peers.Has(key, flag::kPfail | flag::kFail)) continue;
      NodeCondition condition = ConditionOf(probe_, reach_, node, key);
      if (condition == NodeCondition::kFine) condition = NodeCondition::kSilent;
      missing.Add(condition, BearerOf(probe_, peers, key));
    }
    const PeerTable::Voters& voters = peers.voters();
    return absl::StrCat("it reaches only ", voters.reachable, " of ", voters.size,
                        " voting primaries, ", voters.size / 2 + 1, " needed (", missing.Text("it"),
                        ")");
  }

  // Finds a slot that is not covered in the view of `s`, preferably one whose owner is not live.
  Cause Coverage(const State& s) const {
    Cause cause;
    for (const NodeKey key : s.peers.order()) {
      if (!s.peers.Has(key, flag::kFail) || s.peers.slot_count(key) == 0) continue;
      const Slot first = s.peers.facts(key).slots->set().Ranges().front().first;
      const NodeIndex owner = probe_.IndexOf(key);
      cause = {absl::StrCat("it has marked ", PeerText(probe_, s.peers, key),
                            ", the owner of slot ", first, ", as FAIL"),
               first};
      if (owner == NodeIndex{} || !probe_.live(owner)) return cause;
    }
    if (s.slots.assigned() == kSlots) return cause;
    Slot first = 0;
    while (s.slots.owner(first).valid()) ++first;
    return {absl::StrCat("it knows no owner of slot ", first), first};
  }

  std::string DataCheckText(const State& s) const {
    const DataCheck& check = *s.data_check;
    if (!check.chosen.valid()) {
      return "it has restarted and is still checking whether a replica has newer data";
    }
    return absl::StrCat("its replica ", PeerText(probe_, s.peers, check.chosen), " has newer data",
                        check.stage == DataCheck::Stage::kCopying ? ", which it is copying"
                                                                  : " and is to take over");
  }

  std::string LeaseText(NodeIndex node) const {
    const State& s = StateOf(node);
    if (probe_.now().us / 1000 < s.leases.begin) {
      return "it waits for the lease of the previous primary to expire";
    }
    if (IsFenced(s, s.myself)) {
      return "it is fenced, as a replica has received votes and may have replaced it; it needs "
             "that replica's answer, a re-election or CLUSTER FAILOVER TAKEOVER";
    }
    ConditionList missing;
    for (const NodeKey key : s.peers.order()) {
      if (!s.peers.IsVoting(key) && !s.SameShard(key, s.myself)) continue;
      const NodeCondition condition = ConditionOf(probe_, reach_, node, key);
      if (condition != NodeCondition::kFine) missing.Add(condition, BearerOf(probe_, s.peers, key));
    }
    return absl::StrCat(s.leases.end == kLongAgo ? "it has no lease yet" : "its lease has expired",
                        " and neither its whole shard nor a majority of the voting primaries ",
                        "has granted one", missing.empty() ? "" : " (" + missing.Text("it") + ")");
  }

  const ClusterProbe& probe_;
  const Reach& reach_;
  std::vector<NodeIndex> running_;
  std::vector<NodeIndex> live_;
  std::vector<NodeIndex> observers_;  // those whose views count
  std::optional<bool> all_addresses_lost_;
};

// Returns the slots that begin a run within which every running node sees one owner, and gives
// one answer.
SlotSet RunStarts(const ClusterProbe& probe, const std::vector<NodeIndex>& running) {
  SlotSet starts;
  starts.set(0);
  const auto add = [&starts](const SlotSet& slots) {
    for (const SlotRange range : slots.Ranges()) {
      starts.set(range.first);
      if (range.last + 1U < kSlots) starts.set(static_cast<Slot>(range.last + 1));
    }
  };
  // Equal sets are shared between the nodes, so that each is looked at about once.
  std::map<uint16_t, const SharedSlotSet*> last_seen;
  for (const NodeIndex node : running) {
    const PeerTable& peers = *probe.peers(node);
    for (const NodeKey key : peers.order()) {
      if (!peers.IsVoting(key)) continue;
      const SharedSlotSet* slots = peers.facts(key).slots.get();
      if (std::exchange(last_seen[key.value], slots) == slots) continue;
      add(slots->set());
    }
    for (const SlotRefusal& refusal : probe.refusals(node)) add(refusal.slots);
  }
  return starts;
}

}  // namespace

std::string UnservedCause(const ClusterProbe& probe, const Reach& reach, Slot slot) {
  return SlotDiagnosis(probe, reach).Explain(slot).text;
}

std::vector<UnservedSlots> UnservedCauses(const ClusterProbe& probe, const Reach& reach) {
  SlotDiagnosis diagnosis(probe, reach);
  const SlotSet starts = RunStarts(probe, diagnosis.running());
  std::vector<UnservedSlots> groups;
  std::map<std::string, size_t> by_cause;
  for (uint32_t first = 0, end = 1; first < kSlots; first = end++) {
    while (end < kSlots && !starts.test(static_cast<Slot>(end))) ++end;
    const SlotDiagnosis::Cause cause = diagnosis.Explain(static_cast<Slot>(first));
    if (cause.text.empty()) continue;
    const auto [entry, added] = by_cause.emplace(cause.text, groups.size());
    if (added) groups.push_back({{}, cause.text, cause.uncovered.has_value()});
    groups[entry->second].slots.SetRange({static_cast<Slot>(first), static_cast<Slot>(end - 1)});
  }
  return groups;
}

}  // namespace gossamer::sim
