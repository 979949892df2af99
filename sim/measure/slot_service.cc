#include "sim/measure/slot_service.h"

#include <algorithm>
#include <map>
#include <set>

namespace gossamer::sim {
namespace {

SlotSet Without(SlotSet slots, const SlotSet& removed) {
  slots -= removed;
  return slots;
}

uint32_t CountOf(const std::vector<SlotRange>& ranges) {
  uint32_t count = 0;
  for (const SlotRange& range : ranges) count += range.size();
  return count;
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
  open_.assign(kSlots, 0);
  OnNodes(at);
  const bool has_slots = !owned_.empty();
  if (has_slots) formed_at_ = at;
  Record();
}

void SlotService::SetNow(Instant at) {
  if (changed_ && at > changed_at_) Record();
  now_ = at;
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
    key_[i] = key;
    changed.push_back(node);
  }
  if (changed.empty()) return;
  for (const NodeIndex node : changed) {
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
  OnNodes(at);
  for (uint32_t i = 0; i < stale_.size(); ++i) {
    if (stale_[i] != 0) LookAtAll(NodeIndex{i});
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
    default:
      break;
  }
}

// ---- What nodes hold ----

bool SlotService::HoldsServing(const PeerTable& peers, NodeKey owner) const {
  if (!peers.IsPrimary(owner) || peers.Has(owner, flag::kFail)) return false;
  // A node that came back under another name does not serve as its former self.
  const NodeIndex node = probe_->IndexOf(owner);
  return node.value < up_.size() && Up(node) && key_[node.value] == owner;
}

void SlotService::LookAt(NodeIndex observer, NodeKey owner) {
  const PeerTable* peers = probe_->peers(observer);
  if (peers == nullptr || !Up(observer) || !owner.valid() || !peers->Contains(owner)) return;
  const SharedSlotSet& slots = *peers->facts(owner).slots;
  if (slots.count() == 0) return;
  SlotSet seen = sees_[observer.value];
  HoldsServing(*peers, owner) ? seen |= slots.set() : seen -= slots.set();
  Recount(seen, &sees_[observer.value], &seen_by_);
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
  Recount(seen, &sees_[observer.value], &seen_by_);
}

void SlotService::Recount(const SlotSet& now, SlotSet* held, SlotCounts* counts) {
  if (now == *held) return;
  for (size_t w = 0; w < SlotSet::kWords; ++w) {
    if (now.word(w) == held->word(w)) continue;
    counts->Move(w, held->word(w), now.word(w));
    Judge(w, now.word(w) ^ held->word(w));
  }
  *held = now;
}

void SlotService::LookAtOwn(NodeIndex node) {
  const PeerTable* peers = probe_->peers(node);
  SlotSet now;
  if (peers != nullptr && Up(node) && peers->IsPrimary(peers->myself())) {
    now = peers->facts(peers->myself()).slots->set();
  }
  SlotSet& claims = claims_[node.value];
  if (now == claims) return;
  // Who has slots takes others into its shard; who has none takes over theirs.
  const SlotSet kept = Without(claims, Without(claims, now));
  const int32_t own = kept.empty() ? -1 : shard_[kept.Ranges().front().first];
  const auto of_start = static_cast<int32_t>(probe_->shard(node));
  ForEachRun(Without(now, claims), shard_, [&](SlotRange range, int32_t theirs) {
    if (own >= 0 || theirs < 0) FillRange(range, own >= 0 ? own : of_start, &shard_);
  });
  owned_ |= now;
  Recount(now, &claims, &claimed_by_);
}

void SlotService::Judge(size_t word, uint64_t slots) {
  const uint64_t served =
      claimed_by_.AtLeast(word, 1) & seen_by_.AtLeast(word, (up_count_ + 1) / 2);
  const uint64_t changed = (served ^ served_.word(word)) & slots;
  if (changed == 0) return;
  served_.set_word(word, served_.word(word) ^ changed);
  NoteChange();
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
  if (!formed_at_) return served_.count() == kSlots ? 0 : 1;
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
    if (served_.count() == kSlots) formed_at_ = changed_at_;
    return;
  }
  const SlotSet out = Without(owned_, served_);
  Close(Without(out_, out));
  Open(Without(out, out_));
  out_ = out;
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

void SlotService::Open(const SlotSet& slots) {
  std::map<int64_t, SlotSet> by_shard;
  ForEachRun(slots, shard_, [&](SlotRange range, int32_t shard) {
    if (shard >= 0) return by_shard[shard].SetRange(range);
    for (Slot slot = range.first; slot <= range.last; ++slot) by_shard[ShardOf(slot)].set(slot);
  });
  for (const auto& [shard, taken] : by_shard) {
    for (const SlotRange range : taken.Ranges()) {
      FillRange(range, static_cast<uint32_t>(outages_.size()), &open_);
    }
    outages_.push_back({.shard = shard,
                        .ranges = taken.Ranges(),
                        .slots = taken.count(),
                        .from = changed_at_,
                        .until = {}});
  }
}

void SlotService::Close(const SlotSet& slots) {
  std::map<uint32_t, SlotSet> by_outage;
  ForEachRun(slots, open_,
             [&](SlotRange range, uint32_t index) { by_outage[index].SetRange(range); });
  for (const auto& [index, served] : by_outage) {
    SlotOutage ended = outages_[index];
    ended.until = changed_at_;
    if (ended.slots == served.count()) {
      outages_[index] = std::move(ended);
      continue;
    }
    // The others of that outage go on waiting.
    SlotSet rest;
    for (const SlotRange& range : ended.ranges) rest.SetRange(range);
    rest -= served;
    outages_[index].ranges = rest.Ranges();
    outages_[index].slots = CountOf(outages_[index].ranges);
    ended.ranges = served.Ranges();
    ended.slots = served.count();
    outages_.push_back(std::move(ended));
  }
}

void SlotService::OnEnd(Instant at) {
  OnNodes(at);
  Record();
  MarkLost();
  std::stable_sort(outages_.begin(), outages_.end(), [](const SlotOutage& a, const SlotOutage& b) {
    return a.from != b.from ? a.from < b.from : a.shard < b.shard;
  });
}

void SlotService::MarkLost() {
  SlotSet kept;
  for (uint32_t i = 0; i < up_.size(); ++i) {
    const PeerTable* peers = probe_->peers(NodeIndex{i});
    if (peers == nullptr || !probe_->live(NodeIndex{i})) continue;
    const NodeKey me = peers->myself();
    const NodeKey primary = peers->IsPrimary(me) ? me : peers->facts(me).replicaof;
    if (primary.valid() && peers->Contains(primary)) kept |= peers->facts(primary).slots->set();
  }
  for (SlotOutage& outage : outages_) {
    outage.lost = !outage.until &&
                  std::none_of(outage.ranges.begin(), outage.ranges.end(),
                               [&](const SlotRange& range) { return kept.test(range.first); });
  }
}

}  // namespace gossamer::sim
