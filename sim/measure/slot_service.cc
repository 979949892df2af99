#include "sim/measure/slot_service.h"

#include <algorithm>
#include <functional>
#include <iterator>
#include <set>
#include <utility>

#include "sim/check/protocol/common/node_conditions.h"

namespace gossamer::sim {
namespace {

constexpr Duration kBlockedAfter = Seconds(1);

constexpr char kClusterDownCode[] = "CLUSTERDOWN";

// Returns the leading words in capitals: "NOREPLICAS" or "CLIENT PAUSE".
std::string ErrorCodeOf(std::string_view error) {
  const size_t lower = error.find_first_not_of("ABCDEFGHIJKLMNOPQRSTUVWXYZ ");
  return std::string(error.substr(0, error.rfind(' ', lower)));
}

SlotSet Without(SlotSet slots, const SlotSet& removed) {
  slots -= removed;
  return slots;
}

}  // namespace

void SlotService::Begin(Instant at, const ClusterProbe* probe, const Reach* reach) {
  probe_ = probe;
  reach_ = reach;
  now_ = at;
  const size_t nodes = probe->node_count();
  up_.assign(nodes, 0);
  key_.assign(nodes, kNoKey);
  stale_.assign(nodes, 0);
  sees_.assign(nodes, {});
  claims_.assign(nodes, {});
  shard_.assign(kSlots, -1);
  answer_.assign(nodes, Answer::kNoServer);
  starting_.assign(nodes, 1);
  blocked_.assign(nodes, 0);
  refuses_writes_.assign(nodes, 0);
  despite_fail_.assign(nodes, 0);
  OnNodes(at);
  const bool has_slots = !owned_.empty();
  if (has_slots) formed_at_ = at;
  Record();
}

void SlotService::SetNow(Instant at) {
  if (!waiting_.empty()) EndWaits(at);
  DateChanges(at);
}

void SlotService::DateChanges(Instant at) {
  if (changed_ && at > changed_at_) Record();
  now_ = std::max(at, changed_at_);
}

void SlotService::BeginWaits(Instant at) {
  std::set<std::pair<Instant, NodeIndex>> begun;
  for (NodeIndex node{0}; node.value < up_.size(); ++node.value) {
    const BlockedInterval wait = probe_->last_blocked(node);
    if (wait.until > at && !waiting_.contains(node)) begun.emplace(wait.from, node);
  }
  for (const auto& [from, node] : begun) {
    SetNow(from);
    waiting_[node] = answer_[node.value];
    SetClaims(node, claims_[node.value], Answer::kNoServer);
  }
}

void SlotService::EndWaits(Instant at) {
  std::set<std::pair<Instant, NodeIndex>> ended;
  for (const auto& [node, answer] : waiting_) {
    const Instant until = probe_->last_blocked(node).until;
    // A process that has just died has no interval any more.
    if (until <= at) ended.emplace(until.us == kLongAgo ? at : until, node);
  }
  for (const auto& [until, node] : ended) {
    DateChanges(until);
    blocked_[node.value] = 0;
    if (probe_->refusals(node).empty()) SetErrors(node, {});
    const Answer before = waiting_.extract(node).mapped();
    SetClaims(node, claims_[node.value], before);
  }
  DateChanges(at);
  for (const auto& [until, node] : ended) LookAtAnswer(node);
}

void SlotService::OnNodes(Instant at) {
  SetNow(at);
  std::vector<NodeIndex> changed;
  std::vector<NodeKey> owners;
  for (uint32_t i = 0; i < up_.size(); ++i) {
    const NodeIndex node{i};
    const PeerTable* peers = probe_->peers(node);
    const NodeKey key = peers == nullptr ? key_[i] : peers->myself();
    const bool up = peers != nullptr && probe_->live(node) && !reach_->cut_off(node);
    if (up == Up(node) && key == key_[i]) continue;
    if (key_[i].valid()) owners.push_back(key_[i]);
    if (key.valid() && key != key_[i]) owners.push_back(key);
    up_count_ += static_cast<uint32_t>(up) - up_[i];
    up_[i] = up ? 1 : 0;
    if (peers == nullptr) {
      starting_[i] = blocked_[i] = 0;
      SetErrors(node, {});
    }
    key_[i] = key;
    changed.push_back(node);
  }
  if (changed.empty()) return;
  for (const NodeIndex node : changed) {
    LookAtTerm(node);
    LookAtOwn(node);
    LookAtAll(node);
  }
  for (uint32_t i = 0; i < up_.size(); ++i) {
    for (const NodeKey owner : owners) LookAt(NodeIndex{i}, owner);
  }
  JudgeAll();
}

void SlotService::OnNode(Instant at, NodeIndex node) {
  OnNodes(at);
  LookAtOwn(node);
  LookAtAll(node);
}

void SlotService::OnSecond(Instant at) {
  BeginWaits(at);
  OnNodes(at);
  for (uint32_t i = 0; i < stale_.size(); ++i) {
    if (stale_[i] != 0) LookAtAll(NodeIndex{i});
    blocked_[i] = Up(NodeIndex{i}) && probe_->busy_until(NodeIndex{i}) > at + kBlockedAfter ? 1 : 0;
    const bool refuses_all = SampleErrors(NodeIndex{i});
    const std::string refusal = refuses_all ? "" : probe_->write_refusal(NodeIndex{i});
    refuses_writes_[i] = refusal.empty() ? 0 : 1;
    LookAtAnswer(NodeIndex{i});
    if (answer_[i] == Answer::kServesReads && !claims_[i].empty())
      ++read_only_seconds_[refusal.empty() ? kClusterDownCode : ErrorCodeOf(refusal)];
  }
}

void SlotService::OnEvent(Instant at, NodeIndex node, const Event& event) {
  switch (event.type) {
    case EventType::kSlotsChanged:
    case EventType::kConfigEpochChanged:
      SetNow(at);
      LookAt(node, event.subject);
      if (event.subject == key_[node.value]) LookAtOwn(node);
      break;
    case EventType::kFailSet:
    case EventType::kFailCleared:
      SetNow(at);
      LookAt(node, event.subject);
      break;
    case EventType::kRoleChanged:
      SetNow(at);
      LookAt(node, event.subject);
      // Its slots may have gone to nobody.
      stale_[node.value] = 1;
      break;
    case EventType::kPromoted:
    case EventType::kBecameReplica:
    case EventType::kNodeRemoved:
    case EventType::kSlotsLost:
      SetNow(at);
      LookAtOwn(node);
      LookAtAll(node);
      break;
    case EventType::kStateChanged:
      SetNow(at);
      break;
    default:
      return;
  }
  // No event reports that a node which refuses requests does so for another reason now.
  LookAtAnswer(node);
}

// ---- What nodes hold ----

bool SlotService::HoldsServing(const PeerTable& peers, NodeKey owner) const {
  if (!peers.IsPrimary(owner)) return false;
  // A node that came back under another name does not serve as its former self.
  const NodeIndex node = probe_->IndexOf(owner);
  if (node.value >= up_.size() || !Up(node) || key_[node.value] != owner) return false;
  return !peers.Has(owner, flag::kFail) || despite_fail_[node.value] != 0;
}

void SlotService::LookAtTerm(NodeIndex node) {
  const uint8_t serves = ServesDespiteFail(*probe_, node) ? 1 : 0;
  if (std::exchange(despite_fail_[node.value], serves) == serves) return;
  for (uint32_t i = 0; i < up_.size(); ++i) LookAt(NodeIndex{i}, key_[node.value]);
}

void SlotService::LookAt(NodeIndex observer, NodeKey owner) {
  const PeerTable* peers = probe_->peers(observer);
  if (peers == nullptr || !Up(observer) || !owner.valid() || !peers->Contains(owner)) return;
  const SharedSlotSet& slots = *peers->facts(owner).slots;
  if (slots.count() == 0) return;
  SlotSet seen = sees_[observer.value];
  HoldsServing(*peers, owner) ? seen |= slots.set() : seen -= slots.set();
  SetSeen(observer, seen);
}

void SlotService::LookAtAll(NodeIndex observer) {
  stale_[observer.value] = 0;
  SlotSet owned;
  SlotSet seen;
  const PeerTable* peers = probe_->peers(observer);
  if (peers != nullptr && Up(observer)) {
    for (NodeKey key{0}; key.value < peers->row_count(); ++key.value) {
      if ((peers->marks(key) & mark::kHasSlots) == 0) continue;
      const SharedSlotSet& slots = *peers->facts(key).slots;
      slots.AddTo(&owned);
      if (HoldsServing(*peers, key)) slots.AddTo(&seen);
    }
  }
  if (!Without(owned, owned_).empty()) NoteChange();
  owned_ |= owned;
  SetSeen(observer, seen);
}

void SlotService::SetSeen(NodeIndex observer, const SlotSet& slots) {
  SlotSet& before = sees_[observer.value];
  if (slots == before) return;
  for (size_t w = 0; w < SlotSet::kWords; ++w) {
    if (slots.word(w) == before.word(w)) continue;
    seen_by_.Move(w, before.word(w), slots.word(w));
    Judge(w, slots.word(w) ^ before.word(w));
  }
  before = slots;
}

SlotService::Answer SlotService::AnswerOf(NodeIndex node) {
  if (!Up(node) || probe_->peers(node) == nullptr || blocked_[node.value] != 0 ||
      waiting_.contains(node))
    return Answer::kNoServer;
  if (probe_->state_ok(node)) {
    starting_[node.value] = 0;
    const bool refuses = refuses_writes_[node.value] != 0 && !probe_->write_refusal(node).empty();
    return refuses ? Answer::kServesReads : Answer::kServes;
  }
  const StateReason reason = probe_->state_reason(node);
  const bool starting = starting_[node.value] != 0 && reason != StateReason::kMinority;
  if (!starting && reason != StateReason::kNotFullCoverage) return Answer::kNoServer;
  return probe_->options(node).allow_reads_when_down ? Answer::kServesReads : Answer::kRefuses;
}

void SlotService::LookAtAnswer(NodeIndex node) {
  LookAtTerm(node);
  const Answer answer = AnswerOf(node);
  if (answer != answer_[node.value]) SetClaims(node, claims_[node.value], answer);
}

bool SlotService::SampleErrors(NodeIndex node) {
  const SlotRefusals refusals = probe_->refusals(node);
  if (refusals.empty() && !errors_.contains(node)) return false;
  const SlotSet slots = RefusedSlots(refusals);
  SetErrors(node, slots);
  return !slots.empty() && Without(claims_[node.value], slots).empty();
}

void SlotService::SetErrors(NodeIndex node, const SlotSet& slots) {
  Errors& errors = errors_[node];
  SlotSet lasting = std::exchange(errors.latest, slots);
  lasting &= slots;
  if (lasting != errors.lasting) {
    // The node leaves the counts with its old set, and enters them with the new one.
    const Answer answer = answer_[node.value];
    SetClaims(node, claims_[node.value], Answer::kNoServer);
    errors.lasting = lasting;
    SetClaims(node, claims_[node.value], answer);
  }
  if (slots.empty()) errors_.erase(node);
}

void SlotService::SetClaims(NodeIndex node, const SlotSet& slots, Answer answer) {
  SlotSet& before = claims_[node.value];
  const Answer answered = std::exchange(answer_[node.value], answer);
  const auto errors = errors_.find(node);
  for (size_t w = 0; w < SlotSet::kWords; ++w) {
    const uint64_t touched = before.word(w) | slots.word(w);
    if (touched == 0) continue;
    const uint64_t admitted = ~(errors == errors_.end() ? 0 : errors->second.lasting.word(w));
    const auto move = [&](Answer least, SlotCounts* counts) {
      counts->Move(w, answered >= least ? before.word(w) & admitted : 0,
                   answer >= least ? slots.word(w) & admitted : 0);
    };
    owned_by_.Move(w, before.word(w), slots.word(w));
    move(Answer::kRefuses, &claimed_by_);
    move(Answer::kServesReads, &read_by_);
    move(Answer::kServes, &answered_by_);
    Judge(w, touched);
  }
  before = slots;
}

void SlotService::LookAtOwn(NodeIndex node) {
  const PeerTable* peers = probe_->peers(node);
  SlotSet now;
  if (peers != nullptr && Up(node) && peers->IsPrimary(peers->myself())) {
    now = peers->facts(peers->myself()).slots->set();
  }
  const SlotSet& claims = claims_[node.value];
  if (now == claims) return LookAtAnswer(node);
  // Who has slots takes others into its shard; who has none takes over theirs.
  const SlotSet kept = Without(claims, Without(claims, now));
  const int32_t own = kept.empty() ? -1 : shard_[kept.Ranges().front().first];
  const auto of_start = static_cast<int32_t>(probe_->shard(node));
  ForEachRun(Without(now, claims), shard_, [&](SlotRange range, int32_t theirs) {
    if (own >= 0 || theirs < 0) FillRange(range, own >= 0 ? own : of_start, &shard_);
  });
  owned_ |= now;
  SetClaims(node, now, AnswerOf(node));
}

void SlotService::Judge(size_t word, uint64_t slots) {
  const uint64_t covered = owned_by_.AtLeast(word, 1) & seen_by_.AtLeast(word, (up_count_ + 1) / 2);
  const uint64_t served = covered & claimed_by_.AtLeast(word, 1);
  const auto set = [&](uint64_t now, SlotSet* before) {
    const uint64_t changed = (now ^ before->word(word)) & slots;
    if (changed == 0) return;
    before->set_word(word, before->word(word) ^ changed);
    NoteChange();
  };
  set(covered, &covered_);
  set(served, &served_);
  set(served & read_by_.AtLeast(word, 1), &readable_);
  set(served & answered_by_.AtLeast(word, 1), &answered_);
}

void SlotService::NoteChange() {
  changed_ = true;
  changed_at_ = now_;
}

void SlotService::JudgeAll() {
  for (size_t w = 0; w < SlotSet::kWords; ++w) Judge(w, ~uint64_t{0});
}

bool SlotService::Sees(NodeIndex node, const SlotSet& slots) const {
  const SlotSet& sees = sees_[node.value];
  for (size_t w = 0; w < SlotSet::kWords; ++w) {
    if ((slots.word(w) & ~sees.word(w)) != 0) return false;
  }
  return Up(node);
}

uint32_t SlotService::shards_out() const {
  if (!formed_at_) return covered_.count() == kSlots ? 0 : 1;
  if (owned_ == served_) return 0;
  std::set<int32_t> shards;
  ForEachRun(Without(owned_, served_), shard_,
             [&](SlotRange, int32_t shard) { shards.insert(shard); });
  return static_cast<uint32_t>(shards.size());
}

// ---- Outages ----

void SlotService::Record() {
  changed_ = false;
  if (!formed_at_) {
    if (covered_.count() < kSlots) return;
    formed_at_ = changed_at_;
  }
  const auto by_shard = std::bind_front(&SlotService::ByShard, this);
  uncovered_.Record(changed_at_, Without(owned_, covered_), by_shard);
  outages_.Record(changed_at_, Without(owned_, served_), by_shard);
  refused_.Record(changed_at_, Without(served_, answered_), by_shard);
  read_only_.Record(changed_at_, Without(readable_, answered_), by_shard);
}

std::string SlotService::ReadOnlyCause() const {
  if (read_only().empty()) return {};
  // Only a cluster that is down can be read-only between two samples.
  if (read_only_seconds_.empty()) return kClusterDownCode;
  return std::ranges::max_element(read_only_seconds_, {},
                                  [](const auto& one) { return one.second; })
      ->first;
}

// Returns the shard of a slot that nobody ever served: its owner's, whom the nodes' files name.
int64_t SlotService::ShardOf(Slot slot) const {
  for (uint32_t i = 0; i < up_.size(); ++i) {
    if (!Up(NodeIndex{i})) continue;
    const NodeIndex owner = probe_->IndexOf(probe_->slot_owner(NodeIndex{i}, slot));
    if (owner.value < up_.size()) return probe_->shard(owner);
  }
  return -1;
}

std::map<int64_t, SlotSet> SlotService::ByShard(const SlotSet& slots) const {
  std::map<int64_t, SlotSet> by_shard;
  ForEachRun(slots, shard_, [&](SlotRange range, int32_t shard) {
    if (shard >= 0) return by_shard[shard].SetRange(range);
    for (Slot slot = range.first; slot <= range.last; ++slot) by_shard[ShardOf(slot)].set(slot);
  });
  return by_shard;
}

void SlotService::OnEnd(Instant at) {
  OnSecond(at);
  // A successor that waits for its first lease holds requests, and its state stays ok. No event
  // marks the end of that wait, which takes a round trip, so it counts only if the run ends in it.
  for (uint32_t i = 0; i < up_.size(); ++i) {
    const NodeIndex node{i};
    if (answer_[i] != Answer::kServes || probe_->lease_end(node) > at) continue;
    SetClaims(node, claims_[i], Answer::kNoServer);
  }
  Record();
  const SlotSet kept = KeptSlots();
  for (OutageLog* log : {&uncovered_, &outages_, &refused_, &read_only_}) log->Finish(kept);
}

std::vector<SlotOutage> SlotService::Uncovered() const {
  std::vector<SlotOutage> all = uncovered_.outages();
  std::erase_if(all, [](const SlotOutage& outage) { return !outage.until; });
  std::copy_if(outages().begin(), outages().end(), std::back_inserter(all),
               [](const SlotOutage& outage) { return !outage.until; });
  std::stable_sort(all.begin(), all.end(),
                   [](const SlotOutage& a, const SlotOutage& b) { return a.from < b.from; });
  return all;
}

SlotSet SlotService::KeptSlots() const {
  SlotSet kept;
  for (uint32_t i = 0; i < up_.size(); ++i) {
    const PeerTable* peers = probe_->peers(NodeIndex{i});
    if (peers == nullptr || !probe_->live(NodeIndex{i})) continue;
    const NodeKey me = peers->myself();
    const NodeKey primary = peers->IsPrimary(me) ? me : peers->facts(me).replicaof;
    if (primary.valid() && peers->Contains(primary)) kept |= peers->facts(primary).slots->set();
  }
  // A primary that has only dropped some of its slots is not lost.
  const std::vector<SlotRange> others = Without(owned_, kept).Ranges();
  for (uint32_t i = 0; i < up_.size(); ++i) {
    if (probe_->peers(NodeIndex{i}) == nullptr || !probe_->live(NodeIndex{i})) continue;
    for (const SlotRange range : others) {
      const NodeKey key = probe_->slot_owner(NodeIndex{i}, range.first);
      const NodeIndex owner = probe_->IndexOf(key);
      if (owner == NodeIndex{} || !probe_->live(owner)) continue;
      if (probe_->peers(owner) != nullptr && probe_->peers(owner)->IsVoting(key))
        kept |= probe_->peers(NodeIndex{i})->facts(key).slots->set();
    }
  }
  return kept;
}

}  // namespace gossamer::sim
