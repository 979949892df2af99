#include "core/node/sync/sync_host.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "core/base/check.h"
#include "core/base/hash.h"
#include "core/commands/dispatch/data_orders.h"
#include "core/node/sync/gossip_view.h"

namespace gossamer::server {
namespace {

using sync_replication::Leader;
using sync_replication::Role;

constexpr std::string_view kNoTermError =
    "CLUSTERDOWN This primary may not serve its shard yet; see sync_missing in INFO";
constexpr std::string_view kNoMajorityError =
    "CLUSTERDOWN This primary reaches neither an in-sync replica nor a majority of its committee";
constexpr std::string_view kDiskError =
    "CLUSTERDOWN This primary can commit nothing, because it cannot save its sync state file";
constexpr std::string_view kAofError =
    "CLUSTERDOWN This primary can commit nothing, because it cannot write its append-only file";
constexpr std::string_view kMinReplicasError =
    "NOSYNCREPLICAS Fewer replicas are in sync than min-sync-replicas asks for";

}  // namespace

SyncHost::SyncHost(const ServerConfig& config, DataState* data, const Parts& parts,
                   const Environment& env)
    : config_(config),
      data_(*data),
      parts_(parts),
      env_(env),
      participant_(config.sync, data->options.bugs, this),
      keeper_(config, *data, parts.append_only, &participant_.store(), env),
      handover_(config, data, &participant_, parts.discards, env) {
  parts_.primary->SetGuard(this);
}

// ---- The life of the process ----

absl::Status SyncHost::Start() {
  return env_.member == nullptr ? absl::OkStatus() : keeper_.Load();
}

absl::Status SyncHost::OnLoaded(sync_replication::LoadedFiles loaded) {
  GOSSAMER_CHECK(data_.loading && !data_.commit.enabled());
  if (has_copy()) loaded.boot_id = keeper_.boot_id();
  loaded.aof_name = keeper_.aof_name();
  loaded.mode = keeper_.loaded_mode();
  LogTerm& term = data_.log_term;
  if (env_.member != nullptr) keeper_.ReadTermFile(&term);
  loaded.names_shard = !term.shard.empty();
  if (loaded.damaged) term.term = 0;
  never_synchronous_ = !has_copy() && (loaded.exist || !config_.sync.enabled);
  participant_.OnLoaded(loaded, data_.now.mono);
  if (!has_copy()) return absl::OkStatus();
  // The data files name one replication ID, and another copy may have stopped under the other.
  data_.log.Equate(term.joined.id, term.joined.former_id, term.joined.offset);
  // The files may hold uncommitted writes beyond the backlog, and the first view is yet to come.
  if (config_.sync.min_replicas != 0) data_.commit.kept_from = data_.log.begin();
  // The first orders of the member must neither delete keys nor begin a link.
  ChangeGate(CommitGate::State::kWaiting, 0);
  claim_.reset();
  parts_.primary->CheckClaim();
  // New files that are written from now on would pass for those of the old copy.
  if (!participant_.store().failing()) return absl::OkStatus();
  return absl::FailedPreconditionError("cannot save the state of synchronous replication");
}

// ---- Turns ----

void SyncHost::BeforeOrders() {
  if (std::exchange(complete_, data_.electable()) && !complete_) GiveUpCopy();
}

void SyncHost::AfterOrders() {
  if (Activate()) Advance();
}

void SyncHost::ConfirmPause() {
  CommitGate& gate = data_.commit;
  drain_ = {drain_.confirmations + 1, gate.next_round, data_.now.mono + Seconds(1)};
  if (gate.serving()) gate.round_wanted = gate.poll_wanted = true;
  CheckDrain();
}

void SyncHost::CheckDrain() {
  const CommitGate& gate = data_.commit;
  if (drain_.confirmations == 0) return;
  const bool drained =
      gate.confirmed_round >= drain_.round && gate.committed >= data_.log.last_write_end();
  if (gate.serving() && !drained && data_.now.mono < drain_.deadline) return;
  for (; drain_.confirmations > 0; --drain_.confirmations) env_.member->ConfirmPause();
}

bool SyncHost::Activate() {
  rechecks_ = false;
  const Routing& routing = *data_.routing;
  if (env_.member == nullptr || routing.shard_id.empty()) return false;
  // A node that ceases to be concerned needs one more step, to open the gate.
  active_ = participant_.IsConcerned(routing.shard_id) || data_.commit.enabled();
  if (!active_ && !data_.log_term.shard.empty()) data_.log_term = {};
  if (active_ && (viewed_ != data_.reroutes || data_.now.mono >= next_view_)) RefreshView();
  return active_;
}

void SyncHost::RefreshView() {
  viewed_ = data_.reroutes;
  next_view_ = data_.now.mono + Millis(100);
  env_.member->Inspect([this](const ClusterNode& member) {
    participant_.SetView(GossipView(member.state(), *data_.routing, config_));
  });
  const Leader* const leader = participant_.leader();
  SetSuccessors(leader == nullptr ? std::vector<uint64_t>() : leader->Successors());
}

void SyncHost::SetSuccessors(std::vector<uint64_t> successors) {
  constexpr Duration kLongestReadPause = Seconds(2);
  CommitGate& gate = data_.commit;
  const bool lost_one = successors.empty() || successors.size() < gate.successors.size();
  gate.successors = std::move(successors);
  if (!data_.pauses.ByFailover(data_.now.mono)) {
    gate.failover_stalled = false;
    unpaused_at_ = data_.now.mono;
  } else if (!gate.failover_stalled &&
             (lost_one || data_.now.mono - unpaused_at_ > kLongestReadPause)) {
    gate.failover_stalled = data_.waits_changed = true;
  }
}

Instant SyncHost::Work() {
  // Timers are this accurate while a reply or a change of the record waits for one.
  constexpr Duration kTick = Millis(10);
  if (!Activate()) {
    contacts_.clear();
    data_.commit.poll_wanted = false;
    return kNever;
  }
  CommitGate& gate = data_.commit;
  const bool was_paused = data_.writes_paused();
  BeforeOrders();
  TakeAnswers();
  acknowledges_ = participant_.leader() != nullptr && keeper_.MayAcknowledge();
  if (acknowledges_) own_offset_ = data_.log.end();
  const int64_t log_end = data_.log.end();
  Advance();
  const bool handing_over = handover_.Step();
  parts_.clients->WakeCommitted(config_.cluster.node_timeout);
  if (std::exchange(gate.round_wanted, false)) participant_.BeginRound(gate.next_round++);
  gate.poll_wanted = false;
  SendRequests();
  if (data_.now.mono >= next_log_) LogStatus();
  const Leader* const leader = participant_.leader();
  const bool unwritten =
      data_.log.end() != log_end || (leader != nullptr && own_offset_ < 0 &&
                                     !participant_.store().failing() && !keeper_.aof_fails());
  if (unwritten || (was_paused && !data_.writes_paused())) return data_.now.mono;
  const bool waits = leader != nullptr &&
                     (leader->open() || !gate.serving() || parts_.clients->held_clients() != 0 ||
                      (gate.spares_expirations && gate.expired < log_end));
  return waits || handing_over ? data_.now.mono + kTick : kNever;
}

uint64_t SyncHost::DegradationOf(const sync_replication::Status& status) const {
  const sync_replication::Record record = status.record.value_or(sync_replication::Record{});
  const size_t seats = record.seats.size();
  uint64_t variant = EventVariant(status.role, record.phase);
  for (const bool fact :
       {status.record.has_value(), status.down, status.in_sync, status.confirmed, status.superseded,
        status.missing.empty(), record.release.has_value(), record.copies.size() == 1,
        seats<3, 2 * status.seats_up> seats, 2 * status.seats_up > seats + 2,
        participant_.view().owns_slots, participant_.store().failing(), keeper_.aof_fails(),
        data_.save.last_ok, data_.complete, data_.commit.write_refusal.empty(),
        data_.commit.successors.empty(), parts_.primary->up(), handover_.UnclaimedSlots() != 0}) {
    variant = variant * 2 + (fact ? 1 : 0);
  }
  const auto failing_links = std::ranges::count_if(
      contacts_, [](const auto& one) { return !one.second.link->problem().empty(); });
  return Mix64(Mix64(variant) + participant_.StatusVariant()) +
         static_cast<uint64_t>(failing_links);
}

void SyncHost::LogStatus() {
  next_log_ = data_.now.mono + Seconds(1);
  // The errors of single links vary from attempt to attempt, and must not count as a change.
  const sync_replication::Status own = participant_.status();
  const std::string now = own.missing + own.warning;
  if (std::exchange(last_status_, now) != now || std::exchange(logged_status_, now) == now) return;
  if (now.empty()) return Notice({DataEventType::kSyncRecovered}, "Nothing is missing any more");
  const sync_replication::Status full = status();
  const std::string& text = full.missing.empty() ? full.warning : full.missing;
  env_.log.Warning({DataEventType::kSyncDegraded, DegradationOf(full)},
                   (full.down ? "Sync replication: the shard is down: " : "Sync replication: ") +
                       text + " (see runbook.md#sync_missing-is-not-empty)");
}

void SyncHost::UpdateLogTerm() {
  LogTerm& own = data_.log_term;
  const std::string& shard = participant_.store().state().shard;
  if (!participant_.facts().restarted && !parts_.append_only->behind()) keeper_.RemoveTermFile();
  if (const Leader* const leader = participant_.leader()) {
    SetLogTerm(leader->record().term, leader->record().primary);
  } else if (participant_.has_caught_up()) {
    SetLogTerm(participant_.record()->term, participant_.record()->primary);
  } else if (has_copy()) {
    if (own.shard != shard) own = {shard};
  } else if ((!data_.commit.enabled() || own.shard != participant_.view().shard) &&
             !MustSaveData()) {
    // Writes outside a term would let this log pass for a longer one of that term.
    own = {};
  }
}

void SyncHost::SetLogTerm(uint64_t term, const std::string& primary) {
  const LogTerm& own = data_.log_term;
  const std::string& shard = participant_.view().shard;
  if (own.term == term && own.primary == primary && own.shard == shard) return;
  const ReplicationLog& log = data_.log;
  data_.log_term = {shard, term, primary, {log.end(), log.id(), log.id_to_follow()}};
  parts_.append_only->Write();
  parts_.primary->Acknowledge();
}

bool SyncHost::SaveMode(const sync_replication::SavedMode& saved) {
  // With the mode saved, a log that does not name its shard proves nothing.
  const std::string& shard = participant_.store().state().shard;
  if (has_copy() && data_.log_term.shard != shard) data_.log_term = {shard};
  parts_.append_only->Write();
  return keeper_.SaveMode(saved);
}

void SyncHost::AdoptTerm(uint64_t stream, const sync_replication::LogPosition& position) {
  GOSSAMER_CHECK(data_.commit.term == 0);
  if (stream == StreamHash() && data_.log.end() == position.offset)
    SetLogTerm(position.term, position.primary);
}

void SyncHost::UpdateCopy() {
  const sync_replication::LogCopy* const copy = participant_.log_copy();
  auto& position = data_.commit.copied_position;
  if (position.has_value() == (copy != nullptr)) return;
  position.reset();
  if (copy != nullptr) {
    GOSSAMER_CHECK(participant_.leader() == nullptr && has_copy());
    position = {copy->position.term, copy->position.offset};
    UpdateClaim();
    return parts_.primary->CopyFromReplica(NodeName::Parse(copy->source));
  }
  // A demotion has ended the copy already.
  if (!parts_.primary->copies()) return;
  parts_.primary->Stop();
  parts_.primary->FinishLoading();
  BeforeOrders();
  data_.primary.error.clear();
  // A snapshot brings the replication ID of its sender.
  if (data_.log.id() == data_.log.id_to_follow())
    gossamer::TakeOver(env_.NewIdAfter(data_.log.id()), &data_);
}

uint64_t SyncHost::StreamHash() const {
  const bool exact = data_offset() == data_.log.end() && !data_.unreplicated;
  return exact ? HashText(data_.log.id_to_follow()) : 0;
}

sync_replication::DataView SyncHost::ViewOfData() {
  replicas_.clear();
  for (const ConnectedReplica& replica : data_.followers) {
    if (replica.sync_copy == 0 || !replica.online) continue;
    // 0 is also what a replica has acknowledged before its first message.
    replicas_.push_back({replica.sync_copy, replica.acknowledged > 0 ? replica.acknowledged : -1});
  }
  const SlotMigrations& migrations = data_.migrations;
  const auto hands_over = [](const SlotMigration& one) {
    return one.exports ? one.state >= MigrationState::kPaused
                       : one.state == MigrationState::kRequesting ||
                             one.state == MigrationState::kTakingOver;
  };
  const sync_replication::ClusterView& view = participant_.view();
  // valkey-cli copies the cluster's functions to a node that it adds.
  const bool empty =
      data_.keys.size() == 0 && !data_.loading_sync &&
      (data_.scripting.libraries.function_count() == 0 ||
       (!has_copy() && view.FindSibling([](const std::string&) { return true; }) == nullptr));
  const bool complete = data_offset() == data_.log.end();
  const bool member = data_.log_term.shard == view.shard;
  // Tails are taken only while the shard has no primary that serves.
  const bool compared = !data_.commit.serving() && !parts_.primary->up();
  return {
      .log_end = data_.log.end(),
      .own_offset = own_offset_,
      .empty = empty,
      .importing = migrations.Find([](const auto& one) { return !one.exports; }) != nullptr,
      .busy = data_.unchecked_position || data_.has_damaged_files ||
              migrations.Find(hands_over) != nullptr,
      .streaming = parts_.primary->up(),
      .replicas = replicas_,
      .complete = complete,
      .log_term = member && complete ? &data_.log_term : nullptr,
      .never_synchronous = never_synchronous_ && !member,
      .configured = keeper_.configured(),
      .disk_error = keeper_.aof_fails() || (!data_.save.last_ok && data_.options.writes_need_dumps),
      .stream = compared ? StreamHash() : 0,
      .last_write_end = data_.log.last_write_end(),
      .aof_fails = keeper_.aof_fails(),
      .leaving = data_.commit.leaving,
      .migrating = !migrations.under_way().empty(),
      .open_slot = !data_.routing->migrating.empty() || !data_.routing->importing.empty(),
      .slots_unsettled = participant_.facts().has_record()
                             ? handover_.DelaysDisabling()
                             : data_.commit.enabled() || found_asynchronous_,
      .streamed_term = parts_.primary->up() ? followed_term_.value_or(0) : 0,
      .aof_outdated = keeper_.aof_outdated()};
}

void SyncHost::Advance() {
  participant_.Step(ViewOfData(), data_.now.mono);
  // A node with damaged files has no copy, so an operator has accepted the loss.
  if (!data_.complete && participant_.leader() != nullptr)
    gossamer::TakeOver(env_.NewIdAfter(data_.log.id()), &data_);
  UpdateCopy();
  UpdateGate();
  data_.commit.needed = participant_.IsNeeded();
  KeepUncommitted();
  handover_.Publish();
  UpdateClaim();
  UpdateLogTerm();
  CheckDrain();
}

// min-sync-replicas can make a shard wait for a full sync, so any copy has to be able to give
// another one what that lacks. The limit is that for a replica that falls behind.
void SyncHost::KeepUncommitted() {
  if (const int64_t committed = participant_.committed()) uncommitted_from_ = committed;
  const int64_t end = data_.log.end();
  const uint64_t limit = config_.output_limits[1].hard_bytes;
  const bool limited = limit != 0 && std::cmp_less(limit, end);
  const int64_t oldest = limited ? end - static_cast<int64_t>(limit) : 0;
  const bool keeps = config_.sync.min_replicas != 0 && participant_.in_sync();
  data_.commit.kept_from = keeps ? std::max(uncommitted_from_, oldest) : INT64_MAX;
}

void SyncHost::TakeOver(bool without_voters) {
  ClusterCommand command;
  command.words = {"FAILOVER", without_voters ? "TAKEOVER" : "FORCE"};
  env_.member->Command(command, {});
}

void SyncHost::ExtendLog(uint64_t stream, int64_t offset, std::string_view commands,
                         const std::string& later_id) {
  GOSSAMER_CHECK(data_.commit.term == 0);
  const bool frozen = data_.scripting.running != nullptr || data_.pauses.ByClient(data_.now.mono);
  if (frozen || data_.replica || stream != StreamHash() || offset != data_.log.end()) return;
  parts_.primary->ApplyTail(later_id.empty() ? data_.log.id_to_follow() : later_id, commands);
  // Data that have become incomplete need a new copy ID before they pass for a primary's.
  BeforeOrders();
  gossamer::TakeOver(env_.NewIdAfter(data_.log.id()), &data_);
}

// ---- The gate ----

void SyncHost::UpdateGate() {
  using enum CommitGate::State;
  CommitGate& gate = data_.commit;
  const Leader* const leader = participant_.leader();
  const Role role = participant_.role();
  const CommitGate::State state = role == Role::kOff       ? kOff
                                  : role == Role::kReplica ? kReplica
                                  : role == Role::kWaiting ? kWaiting
                                                           : kServing;
  const uint64_t term = leader == nullptr ? 0 : leader->record().term;
  if (state != gate.state || term != gate.term) ChangeGate(state, term);
  if (state != kServing) return;
  GOSSAMER_CHECK(leader->confirmed() || data_.Has(Bug::kSyncConfirmFirst));
  GOSSAMER_CHECK(!participant_.facts().owes_lease() || data_.Has(Bug::kSyncLeaseWait));
  GOSSAMER_CHECK(leader->committed() >= gate.committed);
  GOSSAMER_CHECK(leader->committed() <= data_.log.end());
  gate.committed = leader->committed();
  const Leader::ReadProof proof = leader->read_proof();
  // Without other copies all rounds count as answered, even those that have not begun.
  GOSSAMER_CHECK(proof.round < gate.next_round || proof.round == UINT64_MAX);
  gate.confirmed_round = proof.round;
  gate.lease_end = proof.lease_end;
  gate.lease_renewal = proof.lease_end == kNever
                           ? kNever
                           : Instant{proof.lease_end.us - sync_replication::kLease.us / 2};
  const Leader::Stall stall = leader->stall();
  // Requests would otherwise hang until their connections are closed.
  const bool behind = own_offset_ < data_.log.last_write_end() && !acknowledges_;
  const std::string_view refusal = behind && keeper_.aof_fails()              ? kAofError
                                   : behind && participant_.store().failing() ? kDiskError
                                   : stall == Leader::Stall::kNone            ? ""
                                   : stall == Leader::Stall::kNoMajority      ? kNoMajorityError
                                                                              : kMinReplicasError;
  gate.refusal = refusal;
  gate.spares_reads = !refusal.empty() && leader->HearsAllCopies();
  SpareExpirations();
  gate.write_refusal = refusal.empty() && !leader->HasMinReplicas() ? kMinReplicasError : refusal;
  // In the phase kEnabling a member may lack the record, and would serve if it were elected.
  gate.replaces_lease = leader->record().phase != sync_replication::Phase::kEnabling &&
                        stall != Leader::Stall::kNoMajority;
}

void SyncHost::SpareExpirations() {
  CommitGate& gate = data_.commit;
  gate.spares_expirations = false;
  if (!gate.spares_reads) return;
  const int64_t now_ms = data_.now.wall.ms();
  int64_t slowest_ms = now_ms;
  for (const auto& [node, contact] : contacts_) {
    if (contact.clock_offset_ms)
      slowest_ms = std::min(slowest_ms, data_.now.mono.us / 1000 + *contact.clock_offset_ms);
  }
  gate.spares_expirations = now_ms - slowest_ms <= config_.sync.replica_timeout_ms;
  if (slowest_ms < expiry_mark_.unix_ms) return;
  gate.expired = std::exchange(expiry_mark_, {data_.log.end(), now_ms}).offset;
}

void SyncHost::ChangeGate(CommitGate::State state, uint64_t term) {
  using enum CommitGate::State;
  CommitGate& gate = data_.commit;
  GOSSAMER_CHECK(state != kServing || term != 0);
  GOSSAMER_CHECK(state >= kWaiting || term == 0);
  const sync_replication::Record* const record = participant_.record();
  const bool disabled_here = state == kOff && record != nullptr &&
                             record->primary == participant_.view().myself && gate.serving();
  if (disabled_here) {
    parts_.clients->DropConditions();
    parts_.clients->WakeCommitted(config_.cluster.node_timeout);
  } else if (gate.serving()) {
    parts_.clients->CloseUncommitted();
  }
  if (term != gate.term) {
    parts_.replica_links->CloseSyncCopies();
    own_offset_ = -1;
  }
  if (state != kOff && data_.unreplicated) LeaveStream();
  // A term takes a few round trips, for which clients had better wait than get an error.
  if (state != kWaiting) {
    data_.pauses.End(PauseReason::kTerm);
  } else if (gate.state != kWaiting) {
    data_.pauses.Set(PauseReason::kTerm, data_.now.mono + Seconds(1));
  }
  found_asynchronous_ = state == kOff;
  gate.state = state;
  gate.term = term;
  gate.committed = gate.expired = -1;
  expiry_mark_ = {};
  gate.replaces_lease = gate.spares_reads = gate.spares_expirations = false;
  gate.confirmed_round = 0;
  gate.lease_end = gate.lease_renewal = {};
  gate.refusal = gate.write_refusal = state == kWaiting ? kNoTermError : "";
  if (term != 0) data_.log.Activate();
  if (term != 0 && data_.log.end() == 0) data_.log.AppendPlain({"PING"});
  if (state == kServing) gate.Reset(data_.log);
}

// In this mode equal offsets have to mean equal data. A new replication ID rules out a partial
// sync.
void SyncHost::LeaveStream() {
  GOSSAMER_CHECK(data_.unreplicated);
  Notice({DataEventType::kDataDiverged},
         "This node's data differ from its replication stream, so a full sync follows");
  data_.unreplicated = false;
  data_.log_term.term = 0;
  data_.log.Adopt(env_.NewIdAfter(data_.log.id()), data_.log.end());
}

void SyncHost::OnDataReplaced() {
  data_.unreplicated = true;
  if (!data_.commit.enabled()) return;
  GiveUpCopy();
  LeaveStream();
  Advance();
}

SyncTerm SyncHost::term() const {
  if (data_.commit.replaces_lease) return SyncTerm::kHeld;
  if (data_.commit.enabled() && !data_.replica) return SyncTerm::kAwaited;
  return followed_term_ && parts_.primary->up() ? SyncTerm::kFollowed : SyncTerm::kNone;
}

// ---- The link to the primary ----

void SyncHost::UpdateClaim() {
  const std::optional<uint64_t> term = participant_.term_to_follow();
  const uint64_t copy = participant_.store().state().copy;
  GOSSAMER_CHECK(!term || (copy != 0 && participant_.leader() == nullptr));
  const bool same = claim_ && !claim_->empty() && term == followed_term_ && copy == followed_as_;
  followed_term_ = term;
  data_.commit.followed_term = term.value_or(0);
  followed_as_ = copy;
  if (same) return;
  if (!has_copy() || data_.commit.copied_position) {
    claim_ = "";
  } else if (term) {
    claim_ = participant_.view().shard + ":" + std::to_string(*term) + ":" + std::to_string(copy);
  } else {
    claim_.reset();
  }
  parts_.primary->CheckClaim();
}

// A record says nothing about data from before its generation, such as the writes of a primary that
// was promoted while the mode was being enabled, or those that ACCEPT-LOSS has given up.
bool SyncHost::RecordCoversData() const {
  using sync_replication::NextGeneration;
  const LogTerm& own = data_.log_term;
  if (!followed_term_ || own.term == 0 || own.shard != participant_.view().shard) return false;
  if (own.term == *followed_term_) return own.primary == participant_.view().primary;
  return NextGeneration(own.term) == NextGeneration(*followed_term_);
}

bool SyncHost::MustSaveData() const {
  const sync_replication::Entry* const entry = participant_.store().Find(data_.log_term.shard);
  return data_.log_term.term != 0 && entry != nullptr && IsAbandoned(entry->record);
}

bool SyncHost::MayAcknowledge() {
  if (!has_copy()) return true;
  // Data that have just become incomplete need a new copy ID first.
  BeforeOrders();
  return followed_as_ == participant_.store().state().copy && keeper_.MayAcknowledge();
}

// ---- Messages ----

void SyncHost::TakeAnswers() {
  for (auto& [node, contact] : contacts_) {
    if (const std::optional<sync_replication::Answer> answer = contact.link->TakeAnswer()) {
      participant_.OnAnswer(node, contact.question, *answer);
      CompareHistory(node, *answer);
      contact.clock_offset_ms.reset();
      const auto unix_ms = static_cast<int64_t>(std::min<uint64_t>(answer->unix_ms, INT64_MAX / 2));
      if (answer->copy != 0) contact.clock_offset_ms = unix_ms - data_.now.mono.us / 1000 - 1;
    }
    if (const auto failure = contact.link->TakeFailure())
      participant_.OnUnreachable(node, *failure);
  }
}

void SyncHost::CompareHistory(const std::string& node, const sync_replication::Answer& answer) {
  if (!participant_.facts().restarted || !answer.history || StreamHash() == 0) return;
  const auto is_its_stream = [&](const std::string& id) { return HashText(id) == answer.stream; };
  const ReplicationLog& log = data_.log;
  const bool same_stream = is_its_stream(log.id_to_follow()) ||
                           std::ranges::any_of(log.IdsUpTo(answer.history->end), is_its_stream);
  if (!same_stream || !log.Contradicts(*answer.history)) return;
  if (!answer.restarted || data_.now.mono >= next_history_warning_) {
    next_history_warning_ = data_.now.mono + Seconds(60);
    env_.log.Warning({DataEventType::kHistoryDiffers, EventVariant(2, answer.restarted)},
                     "This node has loaded other writes than " + participant_.facts().Named(node) +
                         " has at the same replication offset. " +
                         (answer.restarted ? "Both have restarted, so neither confirms the other"
                                           : "It gives up its copy") +
                         " (see runbook.md#two-copies-differ)");
  }
  answer.restarted ? participant_.OnUnreachable(node, sync_replication::Failure::kOther)
                   : OnDataReplaced();
}

void SyncHost::SendRequests() {
  const std::vector<std::string>& wanted = participant_.contacts();
  // This runs in every turn, and the contacts rarely change.
  if (!std::ranges::equal(contacts_, wanted, sync_replication::SameId,
                          &decltype(contacts_)::value_type::first)) {
    std::erase_if(contacts_,
                  [&](const auto& one) { return !std::ranges::binary_search(wanted, one.first); });
    for (const std::string& node : wanted) contacts_.try_emplace(node);
  }
  for (auto& [node, contact] : contacts_) {
    if (!contact.link) contact.link = std::make_unique<SyncLink>(config_, &data_.now.mono, env_);
    const sync_replication::NodeView* const address = participant_.view().Find(node);
    if (address != nullptr) contact.link->Maintain(*address);
    if (!contact.link->established()) participant_.OnConnecting(node);
    if (!contact.link->ready()) continue;
    if (auto question = participant_.Ask(node, data_.now.mono)) {
      contact.question = *std::move(question);
      contact.link->Send(contact.question.request);
    }
  }
}

std::string SyncHost::CheckInvariants() const {
  if (std::string broken = participant_.CheckInvariants(); !broken.empty()) return broken;
  const CommitGate& gate = data_.commit;
  if (!gate.serving()) return "";
  const Leader* const leader = participant_.leader();
  if (leader == nullptr || leader->record().term != gate.term)
    return "the node serves without a term";
  if (!leader->confirmed()) return "the node serves before a record of its term is confirmed";
  return gate.committed > leader->committed() ? "replies pass beyond the commit offset" : "";
}

}  // namespace gossamer::server
