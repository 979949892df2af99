#include "core/sync/mode_switch.h"

#include <algorithm>
#include <utility>

#include "core/base/check.h"
#include "core/base/enum_names.h"
#include "core/sync/roles/explain.h"
#include "core/sync/state/eligibility.h"

namespace gossamer::sync_replication {
namespace {

// As SavedMode::generation.
uint64_t GenerationOf(const Record* record) {
  return record == nullptr ? 0 : record->term / kTermsPerGeneration + 1;
}

bool HasOtherMembers(const ClusterView& view) {
  return std::ranges::count(view.nodes, view.shard, &NodeView::shard) > 1;
}

// True for a primary without slots, unless it may just have lost them to another member.
bool LeadsShardWithoutSlots(const ClusterView& view) {
  const auto leads_shard = [&view](const NodeView& node) {
    return node.shard == view.shard && node.primary && node.id != view.myself;
  };
  return view.is_primary() && !view.owns_slots && std::ranges::none_of(view.nodes, leads_shard);
}

// `saved` and `record` are those of the node's shard.
Mode InitialMode(const SavedMode& saved, const Record* record, bool directive) {
  if (IsInForce(record)) return Mode::kOn;
  if (saved.mode == Mode::kOn && saved.generation > GenerationOf(record)) return Mode::kUnknown;
  // The files may have been restored from a time before the record.
  if (directive && record == nullptr) return Mode::kUnknown;
  if (saved.generation == GenerationOf(record) && saved.mode != Mode::kOn) return saved.mode;
  return record == nullptr ? Mode::kOff : Mode::kDisabled;
}

}  // namespace

// ---- Events ----

void ModeSwitch::OnLoaded(const LoadedFiles& loaded) {
  directive_ = facts_.options.enabled;
  stopped_asynchronous_ = loaded.asynchronous;
  saved_ = loaded.mode;
}

void ModeSwitch::OnNewPrimary(const ClusterView& next) {
  lacks_mode_since_ = kNever;
  if (next.shard == facts_.view.shard) return;
  search_ = {};
  if (saved_.shard != next.shard) {
    if (saved_.mode != Mode::kOff) save_at_ = {};
    saved_ = {next.shard};
  }
  // A shard that gives up a duplicate ID stays asynchronous.
  const bool renamed = next.primary == facts_.view.primary &&
                       (facts_.SharesShardId() || (requested() && next.owns_slots));
  if (renamed && off()) return;
  const Entry* const stored = store_.Find(next.shard);
  mode_ = InitialMode(saved_, stored == nullptr ? nullptr : &stored->record, directive_);
}

void ModeSwitch::Raise(ModeEvent event) {
  const Mode next = NextMode(mode_, event);
  if (std::exchange(mode_, next) == next) return;
  contacts_.RequestReview();
  if (event != ModeEvent::kEnable) return;
  // A member may have stored a record since it last answered.
  search_ = {};
  contacts_.AskAgain();
}

absl::Status ModeSwitch::Enable(const DataView& data) {
  if (!facts_.view.is_primary())
    return absl::FailedPreconditionError("Send this command to the primary");
  if (facts_.has_record()) {
    if (facts_.record()->phase != Phase::kDisabling) return absl::OkStatus();
    return absl::UnavailableError("Synchronous replication is being disabled");
  }
  // The transition checks this again, but the command can report it.
  if (absl::Status ready = CheckEnable(data); !ready.ok()) return ready;
  WatchRecord();
  Raise(ModeEvent::kEnable);
  Save();
  return absl::OkStatus();
}

void ModeSwitch::Disable() {
  WatchRecord();
  WatchDirective();
  Raise(directive_ ? ModeEvent::kOverride : ModeEvent::kDisable);
  Save();
}

bool ModeSwitch::Step() {
  YieldToAsynchronousPrimary();
  WatchRecord();
  WatchDirective();
  if (mode_ != Mode::kOn) {
    WatchUse();
    WatchSearch();
  }
  GOSSAMER_CHECK((mode_ == Mode::kOn) == facts_.has_record());
  const bool created = CreateIfDue();
  Save();
  return created;
}

void ModeSwitch::WatchRecord() {
  if (facts_.has_record()) return Raise(ModeEvent::kRecordInForce);
  if (facts_.record() != nullptr && !HasLostRecord()) return Raise(ModeEvent::kRecordEnded);
  // The stored record has turned out to be that of another shard with the same ID.
  if (mode_ == Mode::kOn) mode_ = InitialMode(saved_, nullptr, directive_);
}

void ModeSwitch::WatchDirective() {
  using enum ModeEvent;
  if (std::exchange(first_start_, false) && directive_) Raise(kFoundEmpty);
  if (directive_ == facts_.options.enabled) return;
  directive_ = facts_.options.enabled;
  contacts_.OnChange();
  if (!directive_ && mode_ == Mode::kOn) {
    host_.Notice({DataEventType::kRecordStaysInForce},
                 "The shard's record stays in force; CLUSTER SYNC DISABLE on the primary ends it");
  }
  const bool unused =
      mode_ == Mode::kOff && LeadsShardWithoutSlots(facts_.view) && !facts_.data.migrating;
  Raise(!directive_                 ? kDisable
        : !facts_.view.is_primary() ? kExpectRecord
        : unused                    ? kFoundEmpty
                                    : kEnable);
}

void ModeSwitch::WatchUse() {
  using enum ModeEvent;
  const ClusterView& view = facts_.view;
  const DataView& data = facts_.data;
  if (!view.is_primary()) {
    stopped_asynchronous_ = false;
    return Raise(kDemoted);
  }
  if (LeadsShardWithoutSlots(view)) {
    // Only an asynchronous shard imports key by key.
    if (data.open_slot) return Raise(kFoundAsynchronous);
    // A shard that has given away its slots may have a record, so other members are asked first.
    if (data.empty && directive_ && facts_.record() == nullptr)
      Raise(mode_ == Mode::kUnknown && HasOtherMembers(view) ? kEnable : kFoundEmpty);
  }
  if (IsSaved(mode_)) return;
  // Two shards with one ID would share one record.
  const bool is_new = mode_ == Mode::kNew || mode_ == Mode::kCreating;
  if (is_new && facts_.SharesShardId()) return Raise(kFoundAsynchronous);
  // An unused node may yet become a replica, and would leave a useless record behind.
  const bool used = view.owns_slots || data.importing || HasOtherMembers(view);
  Raise(used ? kUsed : kFoundUnused);
}

void ModeSwitch::WatchSearch() {
  const bool searches = mode_ == Mode::kUnknown || mode_ == Mode::kRecreating;
  if (searches && search_.FindsAsynchronous(facts_, OwnEvidence()))
    Raise(ModeEvent::kFoundAsynchronous);
  if (mode_ != Mode::kOff || !directive_ || !facts_.view.owns_slots) return;
  Raise(ModeEvent::kEnable);
  if (saved_.mode == Mode::kDisabled) Raise(ModeEvent::kOverride);
}

void ModeSwitch::OnAnswer(const std::string& node, const Answer& answer) {
  if (facts_.has_record()) return;
  if (!answer.newer_record) search_.NoteNoRecord(node, answer);
  if (facts_.record() != nullptr && answer.record_term == facts_.record()->term)
    know_disabled_.insert(node);
}

// ---- The saved mode ----

// No reply depends on the file, so a failure stops nothing.
void ModeSwitch::Save() {
  constexpr Duration kRetry = Seconds(5);
  const uint64_t generation = GenerationOf(facts_.record());
  if (IsSaved(mode_) && (mode_ != saved_.mode || generation != saved_.generation)) {
    saved_ = {facts_.view.shard, mode_, generation};
    save_at_ = {};
  }
  GOSSAMER_CHECK(IsSaved(saved_.mode));
  if (facts_.now >= save_at_) save_at_ = host_.SaveMode(saved_) ? kNever : facts_.now + kRetry;
}

bool ModeSwitch::HasLostRecord() const {
  return saved_.mode == Mode::kOn && saved_.generation > GenerationOf(facts_.record());
}

RecordSearch::Evidence ModeSwitch::OwnEvidence() const {
  using enum RecordSearch::Evidence;
  if (HasLostRecord()) return kSynchronous;
  if (stopped_asynchronous_) return kAsynchronous;
  return saved_.mode != Mode::kOff || facts_.data.never_synchronous ? kNoSignOfMode : kNone;
}

bool ModeSwitch::IsPending(std::string_view shard) const {
  const bool was_wanted = saved_.mode == Mode::kOn || saved_.mode == Mode::kRequested;
  return facts_.options.enabled || directive_ || requested() || save_at_ != kNever ||
         (was_wanted && saved_.shard == shard);
}

// ---- Creating and ending records ----

absl::Status ModeSwitch::CheckEnable(const DataView& data) const {
  if (facts_.SharesShardId()) {
    return absl::FailedPreconditionError(
        "Another primary with slots has this node's shard ID; move the slots to one of them first");
  }
  if (data.open_slot)
    return absl::FailedPreconditionError(
        "A slot is importing or migrating; finish that migration first");
  if (data.migrating) return absl::UnavailableError("A slot migration is under way");
  if (data.busy) return absl::UnavailableError("A data check is under way");
  return absl::OkStatus();
}

bool ModeSwitch::CreateIfDue() {
  // Tools close a slot for a moment while they repair it, and between the slots of a resharding.
  constexpr Duration kQuietAfterOpenSlot = Seconds(2);
  if (requested() && facts_.data.open_slot) create_at_ = facts_.now + kQuietAfterOpenSlot;
  if (mode_ == Mode::kRequested && facts_.data.slots_unsettled) return false;
  const bool is_new = mode_ == Mode::kCreating;
  const bool due = is_new
                       ? !facts_.data.busy
                       : requested() && AwaitedMember() == nullptr && CheckEnable(facts_.data).ok();
  if (!due || facts_.now < create_at_) return false;
  GOSSAMER_CHECK(!facts_.has_record());
  // No member of a new shard can have served without the record.
  const absl::Status created = CreateRecord(LastRecord(), is_new ? Phase::kOn : Phase::kEnabling,
                                            /*supersedes=*/mode_ == Mode::kRecreating);
  if (!created.ok()) create_at_ = facts_.now + kSaveRetry;
  return created.ok();
}

Record ModeSwitch::LastRecord() const {
  Record last =
      facts_.record() == nullptr ? Record{.shard = facts_.view.shard} : facts_.NewestRecord();
  if (last.phase != Phase::kDisabled) return last;
  // Slots may have moved in any way while the mode was off.
  last.given = last.taken = {};
  last.release.reset();
  return last;
}

absl::Status ModeSwitch::CreateRecord(Record first, Phase phase, bool supersedes) {
  GOSSAMER_CHECK(first.shard == facts_.view.shard);
  GOSSAMER_CHECK(phase == Phase::kEnabling || phase == Phase::kOn);
  if (store_.state().shard != facts_.view.shard) store_.NewCopy(facts_.view.shard);
  // Without a saved proof, a crash would leave a record whose only copy is gone.
  host_.ProveCopy();
  first.term = facts_.entry() != nullptr ? NextGeneration(facts_.entry()->term)
               : supersedes              ? NextGeneration(0)
                                         : 0;
  first.term = std::max(first.term, saved_.generation * kTermsPerGeneration);
  first.version = 0;
  first.phase = phase;
  first.primary = facts_.view.myself;
  first.copies = {facts_.copy()};
  first.seats = {facts_.seat()};
  GOSSAMER_CHECK(first.term % kTermsPerGeneration == 0);
  GOSSAMER_CHECK(facts_.entry() == nullptr || first.term > facts_.entry()->term);
  if (first.term >= kMaxTerm / 2) return absl::FailedPreconditionError("No term is left");
  if (facts_.seat().id == 0 || !store_.Merge(first)) {
    return absl::FailedPreconditionError("The record cannot be saved; see the log");
  }
  host_.Notice({DataEventType::kRecordCreated},
               "Created a record for this shard, with this node as its only copy");
  GOSSAMER_CHECK(facts_.in_sync() && *facts_.record() == first);
  know_disabled_.clear();
  Raise(ModeEvent::kRecordInForce);
  return absl::OkStatus();
}

bool ModeSwitch::Adopt(const Record& other) {
  const bool serves_without = off() && facts_.view.is_primary() && facts_.view.owns_slots;
  const bool is_new = facts_.record() == nullptr || IsNewer(other, *facts_.record());
  if (!serves_without || !is_new || other.shard != facts_.view.shard ||
      other.phase != Phase::kEnabling) {
    return store_.Merge(other);
  }
  // This node was promoted before the record reached it, and has writes that no copy in it has.
  Record cancelled = Disabled(other);
  cancelled.primary = facts_.view.myself;
  // No write was guaranteed yet, so the record must not count as abandoned.
  if (IsAbandoned(cancelled)) cancelled.copies.front().node = facts_.view.myself;
  GOSSAMER_CHECK(!IsAbandoned(cancelled));
  if (!store_.Merge(cancelled)) return false;
  host_.Mark(RarePath::kSyncEnableInterrupted);
  host_.Notice({DataEventType::kSyncEnableInterrupted},
               "A failover has interrupted CLUSTER SYNC ENABLE; send it again, to this primary");
  contacts_.OnChange();
  return true;
}

void ModeSwitch::YieldToAsynchronousPrimary() {
  const auto serves = [this](const std::string& id) {
    const Answer* const answer = facts_.peers.AnswerOf(id);
    return answer != nullptr && answer->serving;
  };
  const bool yields = facts_.PrimaryLacksMode() && facts_.view.FindSibling(serves) == nullptr &&
                      !facts_.IsKnownMember(facts_.view.other_owner);
  lacks_mode_since_ = yields ? std::min(lacks_mode_since_, facts_.now) : kNever;
  if (!yields || facts_.now - lacks_mode_since_ < kViewPatience) return;
  lacks_mode_since_ = kNever;
  if (!store_.Merge(Abandoned(facts_.NewestRecord(), facts_.view.primary))) return;
  host_.Notice({DataEventType::kSyncDisabledByNewPrimary},
               "Synchronous replication is disabled for this shard, because its new primary " +
                   facts_.Named(facts_.view.primary) + " does not support it");
  contacts_.RequestReview();
}

// ---- Results ----

const NodeView* ModeSwitch::AwaitedMember() const {
  const bool asks = requested() || (mode_ == Mode::kUnknown && facts_.view.owns_slots);
  return asks ? search_.AwaitedMember(facts_.view) : nullptr;
}

// If a member that is down has a record, the witnesses have it too.
bool ModeSwitch::AsksWitnesses() const {
  const ClusterView& view = facts_.view;
  const bool searches = AwaitsRecord(mode_) ? OwnEvidence() != RecordSearch::Evidence::kNone
                                            : requested() && facts_.record() == nullptr;
  return searches && view.owns_slots &&
         view.FindSibling([&view](const std::string& id) { return view.Suspects(id); }) != nullptr;
}

std::string_view ModeSwitch::name() const {
  const Record* const own = facts_.record();
  if (facts_.has_record()) return NameOf(own->phase);
  return mode_ == Mode::kDisabled && own != nullptr && IsAbandoned(*own) ? "abandoned"
                                                                         : NameOf(mode_);
}

bool ModeSwitch::NeedsContact(const NodeView& node, bool asks_witnesses) const {
  const ClusterView& view = facts_.view;
  const Record* const own = facts_.record();
  if (asks_witnesses && node.capable && !search_.HasAnswered(node.id)) return true;
  const bool involved = (node.shard == view.shard && node.capable) || node.id == view.primary ||
                        (own != nullptr && ContainsNode(own->seats, node.id));
  if (!involved || !off() || requested()) return involved;
  // A primary without this mode cannot notify the seats, so its replicas do.
  const bool spreads_end =
      own != nullptr && (view.is_primary() || (IsAbandoned(*own) && own->primary == view.primary));
  return spreads_end && node.id != view.primary && !know_disabled_.contains(node.id);
}

std::vector<std::string> ModeSwitch::ChooseContacts(
    absl::FunctionRef<bool(const std::string&)> also) const {
  const bool asks_witnesses = AsksWitnesses();
  std::vector<std::string> nodes;
  for (const NodeView& node : facts_.view.nodes) {
    if (node.id != facts_.view.myself && (also(node.id) || NeedsContact(node, asks_witnesses)))
      nodes.push_back(node.id);
  }
  return nodes;
}

void ModeSwitch::Describe(Answer* answer) const {
  answer->owner = facts_.view.owns_slots;
  answer->asynchronous = (answer->owner || !facts_.view.is_primary()) && IsSaved(mode_);
  answer->needs_successor = answer->owner && !off() && store_.failing();
}

std::string ModeSwitch::Missing() const {
  if (off() && !requested() && mode_ != Mode::kUnassigned && !store_.failing())
    return facts_.options.enabled && mode_ == Mode::kDisabled ? MissingAfterDisable() : "";
  const Eligibility own = MayLead(facts_);
  if (own.obstacle == Obstacle::kSharedShardId && !off())
    return Explain(facts_, own) + ". With sync-replication no, this node serves meanwhile";
  if (own.obstacle != Obstacle::kNoRecord) return Explain(facts_, own);
  if (const NodeView* const member = AwaitedMember()) {
    return "enabling waits until the member " + member->id +
           " has answered. CLUSTER FORGET removes a node that is gone";
  }
  if (const absl::Status ready = CheckEnable(facts_.data); requested() && !ready.ok())
    return "enabling waits. " + std::string(ready.message());
  if (facts_.view.is_primary() && !facts_.view.owns_slots) {
    return "this node has data but neither slots nor a record. If its shard has the data too, run "
           "FLUSHALL and make it a replica";
  }
  if (!HasLostRecord()) return Explain(facts_, own);
  return "this node has no record of its shard, because it has lost its sync state file. If no "
         "other member can return, CLUSTER SYNC ENABLE on the primary continues with that node's "
         "data";
}

std::string ModeSwitch::MissingAfterDisable() const {
  const std::string text = "sync-replication is set, but the mode was disabled for this shard. ";
  if (facts_.record() == nullptr || facts_.view.is_primary() || !IsAbandoned(*facts_.record()) ||
      facts_.record()->primary != facts_.view.primary)
    return text + "CLUSTER SYNC ENABLE on its primary turns it on again";
  return text + facts_.Named(facts_.view.primary) +
         " was promoted without support for it. Fail over to a node that supports the mode, and "
         "send that node CLUSTER SYNC ENABLE";
}

uint64_t ModeSwitch::StatusVariant() const {
  return EventVariant(facts_.InOtherOwnersShard(), AwaitedMember() != nullptr, mode_,
                      HasLostRecord());
}

}  // namespace gossamer::sync_replication
