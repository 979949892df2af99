#include "core/node/sync/slot_handover.h"

#include <algorithm>
#include <map>
#include <utility>
#include <vector>

#include "core/base/check.h"
#include "core/commands/dispatch/data_orders.h"

namespace gossamer::server {
namespace {

using sync_replication::NodeView;
using sync_replication::Phase;
using Verdict = sync_replication::Answer::Verdict;

bool IsSubset(SlotSet part, const SlotSet& whole) {
  part -= whole;
  return part.empty();
}

bool HasAccepted(const sync_replication::Record& target, const sync_replication::Record& source) {
  const auto last = target.accepted.find(source.shard);
  return last != target.accepted.end() && last->second == source.release->migration;
}

}  // namespace

SlotHandover::SlotHandover(const ServerConfig& config, DataState* data,
                           sync_replication::Participant* participant, DiscardGate* discards,
                           const Environment& env)
    : config_(config), data_(*data), participant_(*participant), discards_(*discards), env_(env) {}

const sync_replication::Record& SlotHandover::confirmed() const {
  GOSSAMER_CHECK(participant_.leader() != nullptr);
  const std::optional<Record>& record = participant_.leader()->confirmed();
  GOSSAMER_CHECK(record || data_.Has(Bug::kSyncConfirmFirst));
  return record ? *record : proposed();
}

void SlotHandover::Publish() {
  CommitGate& gate = data_.commit;
  if (!gate.serving()) {
    if (std::exchange(published_, std::nullopt)) gate.released = gate.reserved = {};
    return;
  }
  for (const SlotMigrations::Ref& one : data_.migrations.under_way()) {
    using enum SlotMigration::Acceptance;
    if (one->exports) continue;
    const bool pending = IsSubset(one->slots, proposed().taken);
    one->acceptance = IsSubset(one->slots, confirmed().taken) ? kConfirmed
                      : pending                               ? kProposed
                                                              : kNone;
  }
  const std::tuple version(proposed().term, proposed().version, !participant_.leader()->open());
  if (std::exchange(published_, version) == version) return;
  gate.released = gate.reserved = {};
  for (const Record* record : {&confirmed(), &proposed()}) {
    gate.released |= record->given;
    gate.reserved |= record->taken;
    if (!record->release) continue;
    gate.released |= record->release->slots;
    gate.reserved |= record->release->slots;
  }
  deletes_ = true;
  claimed_in_.reset();
}

bool SlotHandover::Step() {
  EndExports();
  YieldGivenSlots();
  if (!data_.commit.serving()) {
    link_ = nullptr;
    return false;
  }
  ApplyAssignments();
  if (proposed().release) {
    AskTarget();
  } else {
    link_ = nullptr;
    Release();
  }
  Publish();
  DeleteGivenKeys();
  return ClaimTakenSlots() || proposed().release || assigned_;
}

// ---- The source ----

void SlotHandover::Release() {
  GOSSAMER_CHECK(data_.commit.serving() && !proposed().release);
  SlotMigration* const ready = data_.migrations.Find([](const SlotMigration& one) {
    return one.exports && one.state == MigrationState::kPaused && one.target_term != 0;
  });
  if (ready == nullptr) return;
  const NodeView* const target = participant_.view().Find(ready->target);
  if (target == nullptr || proposed().phase != Phase::kOn) {
    return data_.migrations.Fail(ready, "The target is unknown, or the mode is being changed");
  }
  // Without slots, this shard's nodes would join the other one, and impose their record on it.
  if (participant_.facts().SharesShardId())
    return data_.migrations.Fail(ready, "Another primary with slots has this node's shard ID");
  const sync_replication::Release release{ready->name, target->shard, ready->target_term,
                                          ready->slots};
  if (!participant_.Amend([&](Record* next) { next->release = release; })) return;
  // From here on the record protects the slots. The pause only spares their clients a TRYAGAIN,
  // which is not worth a long wait for the clients of all other slots.
  constexpr Duration kLongestPause = Seconds(2);
  ready->deadline = std::min(ready->deadline, data_.now.mono + kLongestPause);
  data_.migrations.Enter(ready, MigrationState::kGranted);
  if (data_.Has(Bug::kSyncKeepKeys)) DropKeysOfSlots(ready->slots, &data_);
  target_ = ready->target;
  next_request_ = {};
  pause_ = {};
}

void SlotHandover::AskTarget() {
  const sync_replication::Release& release = *proposed().release;
  const SlotMigration* const own = data_.migrations.Find(
      [&](const SlotMigration& one) { return one.name == release.migration; });
  if (own == nullptr) data_.Mark(RarePath::kSyncHandoverInherited);
  if (data_.Has(Bug::kSyncNoTimeout) && (own == nullptr || own->deadline == kNever)) {
    return EndRelease(/*granted=*/false);
  }
  const std::optional<sync_replication::Answer> answer = link_ ? link_->TakeAnswer() : std::nullopt;
  if (answer && asked_about_ == release.migration && answer->verdict != Verdict::kNone) {
    return EndRelease(answer->verdict == Verdict::kGranted);
  }
  // Gossip may name several primaries of that shard, or an old one. Each gets its turn.
  const std::vector<NodeView>& nodes = participant_.view().nodes;
  const NodeView* target = participant_.view().Find(target_);
  if (answer || target == nullptr || (link_ && link_->TakeFailure())) {
    const auto leads = [&](const NodeView& node) {
      return node.primary && node.shard == release.target_shard;
    };
    const auto after = std::ranges::upper_bound(nodes, target_, {}, &NodeView::id);
    auto next = std::find_if(after, nodes.end(), leads);
    if (next == nodes.end()) next = std::ranges::find_if(nodes, leads);
    if (next == nodes.end()) return;
    target = &*next;
    if (std::exchange(target_, target->id) != target->id) link_ = nullptr;
    next_request_ = data_.now.mono + pause_;
    pause_ = std::clamp(pause_ * 2, Millis(2), Millis(200));
  }
  if (data_.now.mono < next_request_) return;
  if (!link_) link_ = std::make_unique<SyncLink>(config_, &data_.now.mono, env_);
  link_->Maintain(*target);
  const bool committed = confirmed().release == release || data_.Has(Bug::kSyncCommitRelease);
  if (!link_->ready() || !committed) return;
  asked_about_ = release.migration;
  link_->Send({.kind = sync_replication::Request::Kind::kHandover,
               .shard = proposed().shard,
               .record = proposed()});
}

// If the record cannot be changed at this moment, the target is asked again.
void SlotHandover::EndRelease(bool granted) {
  GOSSAMER_CHECK(data_.commit.serving() && proposed().release);
  const SlotSet slots = proposed().release->slots;
  const bool amended = participant_.Amend([&](Record* next) {
    next->release.reset();
    if (!granted) return;
    next->given |= slots;
    next->taken -= slots;
  });
  if (!amended) return;
  if (!granted) data_.Mark(RarePath::kSyncHandoverRefused);
  env_.log.Notice({DataEventType::kSlotHandoverDecided, EventVariant(granted)},
                  "The target shard has " + std::string(granted ? "taken " : "refused ") +
                      std::to_string(slots.count()) + " slots");
}

void SlotHandover::EndExports() {
  if (data_.migrations.under_way().empty() || !data_.commit.enabled()) return;
  for (const SlotMigrations::Ref& one : std::vector(data_.migrations.under_way())) {
    if (!one->exports) continue;
    const bool released = one->state == MigrationState::kGranted;
    if (!data_.commit.serving()) {
      data_.migrations.Fail(one.get(), released ? "The term has ended; the next primary completes "
                                                  "the handover or takes the slots back"
                                                : "This primary has no term");
    } else if (!released || participant_.leader()->open() || proposed().release) {
      continue;
    } else if (!IsSubset(one->slots, proposed().given)) {
      data_.migrations.Fail(one.get(), "The target has refused the slots");
    } else if (OwnerOfAll(*data_.routing, one->slots) != one->source) {
      data_.migrations.Enter(one.get(), MigrationState::kSuccess);
    }
  }
}

// This needs no term: a replaced primary may have the target's epoch, and can take no other.
void SlotHandover::YieldGivenSlots() {
  const Routing& routing = *data_.routing;
  const Record* const record = participant_.record();
  if (record == nullptr) return;
  const auto inputs =
      std::tuple<uint64_t, uint64_t, uint64_t>(data_.reroutes, record->term, record->version);
  if (yielded_for_ == inputs) return;
  yielded_for_ = inputs;
  SlotSet slots;
  if (IsInForce(record)) {
    record->given.ForEach([&](Slot slot) {
      if (routing.owner[slot] == routing.myself && !added_.test(slot)) slots.set(slot);
    });
  }
  // The command publishes a new routing, so it must not be repeated for that alone.
  if (std::exchange(yielded_, slots) == slots) return;
  ClusterCommand command;
  command.words = {"SYNCSLOTS", "YIELD", participant_.view().myself};
  AppendSlotRanges(slots, &command.words);
  env_.member->Command(command, {});
}

void SlotHandover::DeleteGivenKeys() {
  if (!deletes_ || data_.pauses.HoldHistory(data_.now.mono)) return;
  deletes_ = false;
  SlotSet slots = confirmed().given;
  slots &= proposed().given;
  // These are on their way back.
  for (const SlotMigrations::Ref& one : data_.migrations.under_way()) {
    if (!one->exports) slots -= one->slots;
  }
  // No client may find these keys missing.
  GOSSAMER_CHECK(IsSubset(slots, data_.commit.released));
  discards_.DropSlots(slots, DiscardReason::kRecord);
}

absl::Status SlotHandover::AcceptLoss(const sync_replication::DataView& data) {
  const Record* const before = participant_.record();
  const SlotSet released =
      before != nullptr && before->release ? before->release->slots : SlotSet();
  absl::Status accepted = participant_.AcceptLoss(data);
  if (accepted.ok() && !participant_.record()->release) taken_back_ = released;
  return accepted;
}

size_t SlotHandover::UnclaimedSlots() const {
  if (!data_.commit.serving() || participant_.leader() == nullptr) return 0;
  const SlotSet& given = proposed().given;
  if (given.empty()) return 0;
  const Routing& routing = *data_.routing;
  size_t count = 0;
  for (uint32_t number = 0; number < kSlots; ++number) {
    const auto slot = static_cast<Slot>(number);
    if (routing.owner[slot] == routing.myself && given.test(slot)) ++count;
  }
  return count;
}

bool SlotHandover::DelaysDisabling() const {
  const Record& record = *participant_.record();
  if (record.phase != Phase::kDisabling) return false;
  const Routing& routing = *data_.routing;
  bool unclaimed = false;
  record.given.ForEach([&](Slot slot) { unclaimed |= routing.owner[slot] == routing.myself; });
  record.taken.ForEach([&](Slot slot) {
    unclaimed |= routing.owner[slot] != routing.myself && routing.owner[slot] != Routing::kNobody;
  });
  return unclaimed;
}

// ---- The target ----

Verdict SlotHandover::OnRequest(const Record& source) {
  const Record* const own = participant_.record();
  if (own == nullptr || !source.release || source.release->target_shard != own->shard) return {};
  const sync_replication::Release& release = *source.release;
  if (own->phase == Phase::kDisabled && own->term >= release.target_term) {
    return HasAccepted(*own, source) ? Verdict::kGranted : Verdict::kRefused;
  }
  if (!data_.commit.serving() || proposed().term < release.target_term) return {};
  if (HasAccepted(confirmed(), source)) return Verdict::kGranted;
  const Verdict pending = data_.Has(Bug::kSyncCommitAnswer) ? Verdict::kGranted : Verdict::kNone;
  if (HasAccepted(proposed(), source)) return pending;
  const SlotMigration* const import = data_.migrations.Find([&](const SlotMigration& one) {
    return one.name == release.migration && one.state == MigrationState::kRequesting &&
           one.target_term == proposed().term && one.slots == release.slots;
  });
  // No other node or term can accept it: this one has superseded the term that had the import.
  if (import == nullptr || proposed().phase != Phase::kOn) return Verdict::kRefused;
  // A refusal has to be final, so it comes when the import has failed for this reason.
  if (!data_.commit.write_refusal.empty()) return Verdict::kNone;
  const bool amended = participant_.Amend([&](Record* next) {
    next->accepted[source.shard] = release.migration;
    next->taken |= release.slots;
    next->given -= release.slots;
  });
  GOSSAMER_CHECK(!amended || HasAccepted(proposed(), source));
  return amended ? pending : Verdict::kNone;
}

// The shard ID is not enough: a Valkey 8 or Redis replica keeps it after CLUSTER RESET SOFT.
bool SlotHandover::IsSibling(uint16_t place) const {
  const Routing& routing = *data_.routing;
  const std::string& id = NodeIdOf(routing, place);
  if (!participant_.view().IsMember(id)) return false;
  if (participant_.facts().IsKnownMember(id)) return true;
  if (participant_.view().Find(id)->foreign) return false;
  for (uint32_t number = 0; number < kSlots; ++number) {
    const auto slot = static_cast<Slot>(number);
    if (routing.owner[slot] == place && KeysOfSlot(data_, slot) != 0) return true;
  }
  return false;
}

bool SlotHandover::ClaimTakenSlots() {
  if (claimed_in_ == data_.reroutes) return false;
  if (data_.now.mono < next_claim_) return true;
  const Routing& routing = *data_.routing;
  SlotSet slots = confirmed().taken;
  slots &= proposed().taken;
  slots |= taken_back_;
  // A sibling that was elected during an import has all slots but the new ones, so gossip demotes
  // neither node. The holder of the term decides.
  std::map<uint16_t, bool> siblings;
  ForEachRun(SlotSet::All(), routing.owner, [&](SlotRange range, uint16_t owner) {
    if (owner == routing.myself || owner == Routing::kNobody) return;
    const auto [known, added] = siblings.try_emplace(owner);
    if (added) known->second = IsSibling(owner);
    if (known->second) slots.SetRange(range);
  });
  std::map<uint16_t, SlotSet> by_owner;
  for (uint32_t number = 0; number < kSlots; ++number) {
    const auto slot = static_cast<Slot>(number);
    const uint16_t owner = routing.owner[slot];
    if (owner == routing.myself || owner == Routing::kNobody) {
      // An operator may give an unowned slot to any shard.
      taken_back_.reset(slot);
      continue;
    }
    const bool ours = slots.test(slot) && !data_.commit.released.test(slot);
    if (ours && !removed_.test(slot)) by_owner[owner].set(slot);
  }
  if (by_owner.empty() && participant_.facts().SharesShardId()) {
    // The other owner may yet turn out to be a member.
    next_claim_ = data_.now.mono + Millis(200);
  } else if (by_owner.empty()) {
    claimed_in_ = data_.reroutes;
  }
  for (const auto& [owner, owned] : by_owner) {
    if (data_.migrations.options().prevents_takeover) break;
    ClusterCommand command;
    command.words = {"SYNCSLOTS", "TAKE", NodeIdOf(routing, owner)};
    AppendSlotRanges(owned, &command.words);
    // After a success this also paces two nodes that keep claiming the same slots.
    const bool taken = env_.member->Command(command, {}).ok();
    next_claim_ = data_.now.mono + Millis(taken ? 200 : 5);
  }
  return !by_owner.empty();
}

// ---- Slots assigned by hand ----

void SlotHandover::OnAssigned(const SlotSet& added, const SlotSet& removed) {
  added_ -= removed;
  added_ |= added;
  removed_ -= added;
  removed_ |= removed;
  assigned_ = true;
}

void SlotHandover::ApplyAssignments() {
  if (!assigned_) return;
  Record changed = proposed();
  changed.given -= added_;
  changed.taken -= removed_;
  if (changed != proposed() && !participant_.Amend([&](Record* next) { *next = changed; })) return;
  added_ = removed_ = {};
  assigned_ = false;
}

}  // namespace gossamer::server
