#include "sim/measure/missed_failovers.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "core/base/strings.h"
#include "core/cluster/state/state.h"
#include "core/cluster/text/event_text.h"
#include "sim/check/protocol/common/failover_obstacle.h"
#include "sim/check/protocol/common/node_conditions.h"
#include "sim/check/protocol/common/unserved_cause.h"
#include "sim/scenario/schema/fault_table.h"
#include "sim/scenario/schema/schema_table.h"

namespace gossamer::sim {
namespace {

constexpr size_t kMaxReasonsOfAKind = 5;
constexpr size_t kMaxSlotRangesListed = 3;

bool IsHiddenFault(const TimelineItem& item) { return HasTrait(item, fault_trait::kHidden); }

// Returns "Slot 7 is" or "Slots 0-5460, 8000 are".
std::string SlotsAreText(const SlotSet& slots) {
  const std::vector<SlotRange> ranges = slots.Ranges();
  if (slots.count() == 1) return absl::StrCat("Slot ", ranges.front().first, " is");
  if (ranges.size() > kMaxSlotRangesListed) {
    return absl::StrCat(slots.count(), " slots from slot ", ranges.front().first, " on are");
  }
  const auto append = [](std::string* out, SlotRange range) {
    absl::StrAppend(out, range.first);
    if (range.last != range.first) absl::StrAppend(out, "-", range.last);
  };
  return absl::StrCat("Slots ", absl::StrJoin(ranges, ", ", append), " are");
}

void CutReasonsShort(std::vector<std::string>* reasons) {
  if (reasons->size() <= kMaxReasonsOfAKind + 1) return;
  const size_t more = reasons->size() - kMaxReasonsOfAKind;
  reasons->resize(kMaxReasonsOfAKind);
  reasons->push_back(absl::StrCat("There are ", more, " more such cases. Ask about a node of ",
                                  "another shard to see those of its shard first."));
}

}  // namespace

// ---- Watching ----

void MissedFailovers::OnStart(const World& world) {
  probe_ = ProbeOf(world);
  reach_.Begin(probe_.get());
  owners_.assign(probe_->node_count(), kNoKey);
  for (uint32_t i = 0; i < owners_.size(); ++i) NoteRole(NodeIndex{i});
}

void MissedFailovers::NoteRole(NodeIndex node) {
  const State* s = probe_->state(node);
  if (s != nullptr) owners_[node.value] = s->i_am_voting() ? s->myself : kNoKey;
}

void MissedFailovers::OnEvent(Instant at, NodeIndex node, const Event& event) {
  switch (event.type) {
    case EventType::kPfailSet:
    case EventType::kFailSet:
      return NoteSuspicion(at, node, event);
    case EventType::kPromoted:
      promoted_ = true;
      attempts_.erase(node);
      std::erase_if(absences_,
                    [&](const auto& entry) { return entry.second.key == event.subject; });
      for (NodeKey& key : owners_) key = key == event.subject ? kNoKey : key;
      return NoteRole(node);
    case EventType::kBecameReplica:
      return NoteRole(node);
    case EventType::kManualFailoverStarted:
      // The primary reports the same event, and names the replica in it.
      if (!event.other.valid()) attempts_.try_emplace(node, ManualAttempt{at});
      return;
    case EventType::kVoteRefused:
      if (const auto found = attempts_.find(probe_->IndexOf(event.subject));
          found != attempts_.end()) {
        found->second.refusal = absl::StrCat(" The last vote was refused by ", NodeText(node), ": ",
                                             ToAbsl(RefusalText(event.value)), ".");
      }
      return;
    case EventType::kManualFailoverTimedOut:
      return EndManual(node, "timed out at " + TimeText(at));
    default:
      return;
  }
}

void MissedFailovers::NoteSuspicion(Instant at, NodeIndex observer, const Event& event) {
  const NodeIndex node = probe_->IndexOf(event.subject);
  if (node == NodeIndex{} || owners_[node.value] != event.subject) return;
  // A node that is cut off suspects all others, which says nothing about them.
  if (reach_.cut_off(observer) && !absences_.contains(node)) return;
  Absence& absence = absences_.try_emplace(node, Absence{event.subject, at}).first->second;
  absence.failed = absence.failed || event.type == EventType::kFailSet;
}

void MissedFailovers::NoteAway(Instant at, NodeIndex node, const char* condition) {
  if (!owners_[node.value].valid()) return;
  Absence absence{owners_[node.value], at, condition};
  if (const auto last = absences_.find(node); last != absences_.end()) {
    absence.failed = last->second.failed;
    if (last->second.condition != nullptr && !last->second.until) {
      if (std::string_view(last->second.condition) != condition) {
        last->second.condition = "unavailable";
      }
      return;
    }
    if (last->second.until) past_absences_.push_back({node, AbsenceText(node, last->second)});
  }
  absences_.insert_or_assign(node, absence);
}

bool MissedFailovers::IsAway(NodeIndex node, const Absence& absence) const {
  return !probe_->live(node) || reach_.cut_off(node) || probe_->state(node)->myself != absence.key;
}

bool MissedFailovers::Serves(NodeIndex node, const Absence& absence) const {
  if (IsAway(node, absence)) return false;
  const std::vector<SlotRange> own = probe_->peers(node)->facts(absence.key).slots->set().Ranges();
  return !own.empty() && UnservedCause(*probe_, reach_, own.front().first).empty();
}

void MissedFailovers::NoteReturn(Instant at, NodeIndex node) {
  const auto found = absences_.find(node);
  if (found == absences_.end()) return;
  Absence& absence = found->second;
  if (absence.condition != nullptr && !absence.until && !IsAway(node, absence)) absence.until = at;
}

void MissedFailovers::OnProcess(Instant at, NodeIndex node, ProcessChange change) {
  if (change == ProcessChange::kStarted || change == ProcessChange::kResumed) {
    return NoteReturn(at, node);
  }
  NoteAway(at, node, change == ProcessChange::kPaused ? "paused" : "down");
  if (change == ProcessChange::kPaused) return;
  EndManual(node, "ended when the replica went down at " + TimeText(at));
}

void MissedFailovers::OnIncident(Instant at, const Incident& incident) {
  for (const NodeIndex node : reach_.OnIncident(at, incident)) {
    NoteAway(at, node, "cut off by a partition");
  }
  const TimelineItem& item = *incident.item;
  if (!item.is_fault && item.action == ActionKind::kFailover) manual_actions_.push_back(&incident);
  if (IsHiddenFault(item) && !incident.victims.empty()) hidden_faults_.push_back(&incident);
  TakeSamples(at);
}

void MissedFailovers::OnIncidentEnd(Instant at, const Incident& incident) {
  reach_.OnIncidentEnd(at, incident);
  std::erase_if(hidden_faults_, [&](const Incident* f) { return f->number == incident.number; });
  for (const auto& entry : absences_) NoteReturn(at, entry.first);
}

void MissedFailovers::OnSecond(Instant at) {
  for (uint32_t i = 0; i < owners_.size(); ++i) {
    const NodeIndex node{i};
    // A primary that was replaced while it was away still claims its slots.
    if (probe_->live(node) && !reach_.cut_off(node)) NoteRole(node);
  }
  // A failover may still follow as long as a node suspects the primary or it checks its data.
  for (auto entry = absences_.begin(); entry != absences_.end();) {
    auto& [node, absence] = *entry;
    if (IsAway(node, absence) || Suspicions(absence.key) > 0 || probe_->state(node)->data_check) {
      ++entry;
      continue;
    }
    if (!absence.until) absence.until = at;
    past_absences_.push_back({node, AbsenceText(node, absence)});
    entry = absences_.erase(entry);
  }
  std::vector<NodeIndex> dropped;
  for (const auto& entry : attempts_) {
    if (!probe_->failing_over(entry.first)) dropped.push_back(entry.first);
  }
  for (const NodeIndex replica : dropped) {
    EndManual(replica, "was abandoned when the configuration of the replica changed");
  }
  TakeSamples(at);
}

size_t MissedFailovers::Suspicions(NodeKey key) const {
  size_t count = 0;
  for (uint32_t i = 0; i < owners_.size(); ++i) {
    const NodeIndex node{i};
    if (!probe_->live(node) || reach_.cut_off(node)) continue;
    const PeerTable& peers = *probe_->peers(node);
    if (peers.Contains(key) && peers.Has(key, flag::kPfail | flag::kFail)) ++count;
  }
  return count;
}

void MissedFailovers::EndManual(NodeIndex replica, const std::string& ending) {
  const auto found = attempts_.find(replica);
  if (found == attempts_.end()) return;
  past_attempts_.push_back(
      {replica, absl::StrCat("The manual failover that ", NodeText(replica), " began at ",
                             TimeText(found->second.from), " ", ending, ".",
                             SampleText(found->second.sample), found->second.refusal)});
  attempts_.erase(found);
}

void MissedFailovers::TakeSamples(Instant at) {
  for (auto& [node, absence] : absences_) {
    if (absence.until) continue;
    if (absence.condition == nullptr) {
      // Of a primary that keeps running, the moment that came closest to a failover says most.
      const size_t suspicions = Suspicions(absence.key);
      if (suspicions == 0 || suspicions < absence.most_suspicions) continue;
      absence.most_suspicions = suspicions;
    }
    for (uint32_t i = 0; i < owners_.size(); ++i) {
      const NodeIndex witness{i};
      if (!probe_->live(witness) || !KnowsPeer(*probe_->peers(witness), absence.key)) continue;
      absence.sample =
          SampleOf(at, FailoverObstacle(*probe_, reach_, *probe_->peers(witness), absence.key));
      break;
    }
  }
  for (auto& [replica, attempt] : attempts_) {
    if (!probe_->failing_over(replica)) continue;
    attempt.sample = SampleOf(at, ManualFailoverObstacle(*probe_, reach_, replica));
  }
}

// ---- Texts ----

std::string MissedFailovers::HiddenFaults() const {
  if (hidden_faults_.empty()) return {};
  const auto append = [](std::string* out, const Incident* fault) {
    absl::StrAppend(out, ToAbsl(WordOf(*fault->item)), " (", NodeListText(fault->victims), ")");
  };
  return absl::StrCat("Faults in force: ", absl::StrJoin(hidden_faults_, ", ", append), ".");
}

MissedFailovers::Sample MissedFailovers::SampleOf(Instant at, std::string obstacle) const {
  const std::string faults = HiddenFaults();
  absl::StrAppend(&obstacle, ".", faults.empty() ? "" : " ", faults);
  return {at, std::move(obstacle)};
}

std::string MissedFailovers::SampleText(const std::optional<Sample>& sample) {
  if (!sample) return {};
  return absl::StrCat(" The obstacle at ", TimeText(sample->at), ": ", sample->obstacle);
}

std::string MissedFailovers::AbsenceText(NodeIndex node, const Absence& absence) const {
  const std::string subject = "The primary " + NodeText(node);
  const std::string from = TimeText(absence.from);
  if (absence.condition == nullptr) {
    const char* mark = absence.failed ? "marked FAIL" : "suspected (PFAIL)";
    if (!absence.until) {
      return absl::StrCat(subject, " is running, but was ", mark, " from ", from,
                          " on and has not been replaced.", SampleText(absence.sample));
    }
    return absl::StrCat(subject, " kept running, was ", mark, " after ", from,
                        ", and answered again before ",
                        absence.failed ? "a replica was elected." : "it was marked FAIL.",
                        SampleText(absence.sample));
  }
  const Duration length = *absence.until - absence.from;
  const Duration timeout = probe_->node_timeout();
  const std::string text = length.us == 0
                               ? absl::StrCat(subject, " was restarted at ", from)
                               : absl::StrCat(subject, " was ", absence.condition, " from ", from,
                                              " to ", TimeText(*absence.until));
  if (!absence.failed && length <= timeout) {
    return absl::StrCat(text, ". It was back before the node timeout of ",
                        TimeText(Instant{} + timeout), " had passed, so no node marked it FAIL.");
  }
  return absl::StrCat(text, " and came back before it was replaced.", SampleText(absence.sample));
}

std::vector<std::string> MissedFailovers::UnservedReasons(NodeIndex focus) const {
  std::vector<UnservedSlots> groups = UnservedCauses(*probe_, reach_);
  if (groups.empty()) return {};
  SlotSet consequence;
  const auto follows = [](const UnservedSlots& group) { return group.follows_from_coverage; };
  if (!std::all_of(groups.begin(), groups.end(), follows)) {
    for (const UnservedSlots& group : groups) {
      if (follows(group)) consequence |= group.slots;
    }
    std::erase_if(groups, follows);
  }
  // The first running node that knows an owner of the slots decides which shard they belong to.
  const auto concerns_focus = [&](const UnservedSlots& group) {
    const Slot slot = group.slots.Ranges().front().first;
    for (uint32_t i = 0; i < owners_.size(); ++i) {
      const State* s = probe_->state(NodeIndex{i});
      if (s == nullptr || !s->slots.owner(slot).valid()) continue;
      const NodeIndex owner = BearerOf(*probe_, s->peers, s->slots.owner(slot));
      return owner != NodeIndex{} && probe_->shard(owner) == probe_->shard(focus);
    }
    return false;
  };
  std::stable_partition(groups.begin(), groups.end(), concerns_focus);
  std::vector<std::string> reasons;
  reasons.reserve(groups.size());
  for (const UnservedSlots& group : groups) {
    reasons.push_back(absl::StrCat(SlotsAreText(group.slots), " not served: ", group.cause, "."));
  }
  CutReasonsShort(&reasons);
  if (!consequence.empty()) {
    reasons.push_back(SlotsAreText(consequence) +
                      " not served either, because cluster-require-full-coverage is set.");
  }
  if (std::string faults = HiddenFaults(); !faults.empty()) reasons.push_back(std::move(faults));
  return reasons;
}

std::vector<MissedFailovers::Finding> MissedFailovers::ManualFindings() const {
  std::vector<Finding> findings = past_attempts_;
  for (const Incident* action : manual_actions_) {
    if (action->refusals.empty()) continue;
    findings.push_back(
        {action->victims.empty() ? NodeIndex{} : action->victims.front(),
         absl::StrCat("The manual failover at ", TimeText(action->at),
                      " was refused: ", absl::StrJoin(action->refusals, "; "), ".")});
  }
  for (const auto& [replica, attempt] : attempts_) {
    findings.push_back(
        {replica, absl::StrCat("The manual failover that ", NodeText(replica), " began at ",
                               TimeText(attempt.from), " has not completed.",
                               SampleText(attempt.sample), attempt.refusal)});
  }
  return findings;
}

std::vector<std::string> MissedFailovers::Ordered(std::vector<Finding> findings,
                                                  NodeIndex focus) const {
  std::stable_partition(findings.begin(), findings.end(), [&](const Finding& finding) {
    return finding.node != NodeIndex{} && probe_->shard(finding.node) == probe_->shard(focus);
  });
  std::vector<std::string> reasons;
  reasons.reserve(findings.size());
  for (Finding& finding : findings) reasons.push_back(std::move(finding.text));
  CutReasonsShort(&reasons);
  return reasons;
}

std::vector<std::string> MissedFailovers::Reasons(NodeIndex focus) const {
  std::vector<Finding> absences = past_absences_;
  for (const auto& [node, absence] : absences_) {
    // A primary that is still away or out of service has its reason among the unserved slots.
    if (!absence.until && (absence.condition != nullptr || !Serves(node, absence))) continue;
    absences.push_back({node, AbsenceText(node, absence)});
  }
  std::vector<std::string> reasons = Ordered(std::move(absences), focus);
  for (std::string& text : Ordered(ManualFindings(), focus)) reasons.push_back(std::move(text));
  for (std::string& text : UnservedReasons(focus)) reasons.push_back(std::move(text));
  if (!reasons.empty() || promoted_) return reasons;
  if (absences_.empty()) {
    reasons = {"None was due: no primary with slots was down, paused, cut off or marked FAIL."};
    if (std::string faults = HiddenFaults(); !faults.empty()) reasons.push_back(std::move(faults));
    return reasons;
  }
  return {"None is needed any more: other primaries serve the slots of those that are away."};
}

}  // namespace gossamer::sim
