#include "core/node/replication/primary_link.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "absl/status/status.h"
#include "core/base/check.h"
#include "core/base/strings.h"
#include "core/commands/dispatch/data_orders.h"

namespace gossamer::server {
namespace {

constexpr Instant kLongBefore{kLongAgo};

// Returns the earlier replication IDs from whose streams the log has diverged.
std::vector<std::string> LeftIds(const ReplicationLog& log) {
  std::vector<std::string> ids = log.IdsUpTo(0);
  for (const std::string& shared : log.IdsUpTo(log.end())) std::erase(ids, shared);
  return ids;
}

}  // namespace

PrimaryLink::PrimaryLink(const ServerConfig& config, DataState* data, CommandHost* host,
                         ReceivedSnapshot* received, AppendOnlyFile* append_only,
                         DiscardGate* discards, const Environment& env)
    : config_(config),
      data_(*data),
      host_(host),
      received_(*received),
      append_only_(*append_only),
      discards_(*discards),
      env_(env),
      log_(env.log),
      link_(env.dialer.NewLink(this)),
      down_since_(kLongBefore) {}

PrimaryLink::~PrimaryLink() {
  // The host may be gone, so it gets no keys to free.
  stream_ = nullptr;
  End();
}

void PrimaryLink::Follow(bool full_sync) {
  if (copies_) Stop();
  Begin(full_sync);
}

void PrimaryLink::Begin(bool full_sync) {
  if (up()) down_since_ = data_.now.mono;
  if (full_sync && permit_ == DiscardReason::kNone) permit_ = ReasonToLeave();
  awaited_.reset();
  End();
  full_sync_ = full_sync_ || full_sync;
  // Data of another shard are as good as none: this node must not be elected with them.
  if (full_sync && config_.foreign_data_are_stale) down_since_ = kLongBefore;
  following_ = true;
  has_synced_ = knows_fork_ = differs_ = channel_refused_ = false;
  pause_after_problem_ = Seconds(1);
  next_try_ = data_.now.mono;
  Tick();
}

void PrimaryLink::CopyFromReplica(const std::optional<NodeName>& source) {
  copies_ = true;
  source_ = source;
  Begin(/*full_sync=*/true);
}

void PrimaryLink::ApplyTail(std::string_view id, std::string_view commands) {
  GOSSAMER_CHECK(!data_.replica && !data_.commit.serving());
  PrimaryStream stream(&data_, host_, "");
  stream.OnContinue(std::string(id));
  // On a primary the commands would be logged a second time.
  const bool was_replica = std::exchange(data_.replica, true);
  std::string acknowledgements;
  const absl::Status applied = stream.OnCommands(commands, &acknowledgements);
  append_only_.Write();
  data_.replica = was_replica;
  if (applied.ok()) return;
  log_.Warning({DataEventType::kLogTailRejected},
               "The writes of another copy cannot be applied: " + std::string(applied.message()));
  data_.complete = false;
}

void PrimaryLink::Stop() {
  permit_ = DiscardReason::kNone;
  awaited_.reset();
  copies_ = false;
  source_.reset();
  following_ = false;
  full_sync_ = false;
  hand_over_ = false;
  End();
  down_since_ = kLongBefore;
}

// Ends the connection.
void PrimaryLink::End() {
  link_->Close();
  channel_.Close();
  peer_loading_ = buffers_ = false;
  session_.reset();
  commands_.reset();
  full_sync_began_.reset();
  received_.PassTo(nullptr);
  reading_stopped_ = false;
  if (stream_ != nullptr) stream_->DiscardSnapshot();
  stream_ = nullptr;
  out_.clear();
  held_.clear();
  held_bytes_ = 0;
  data_.primary.state = "connect";
}

Session* PrimaryLink::session() {
  if (!up()) return nullptr;
  stream_->session().last_command = heard_;
  return &stream_->session();
}

void PrimaryLink::Reconnect() {
  if (link_->open()) Disconnect(Cause::kKilled, "closed by CLIENT KILL");
}

void PrimaryLink::Acknowledge() {
  if (up()) Write(session_->Ack());
}

void PrimaryLink::ReconnectIfSilent(Duration time, bool after_partition) {
  const Duration silence = data_.now.mono - heard_;
  const bool busy = data_.loading_sync || received_.waits_for_disk() ||
                    (streaming() && (!held_.empty() || reading_stopped_));
  if (!link_->open() || busy || silence <= time) return;
  // TCP may wait as long again before it retransmits, which has to outweigh the lost transfer.
  if (loading() && !(after_partition && silence > heard_ - opened_)) return;
  Disconnect(Cause::kSilent, "the link is silent, although the primary can be reached");
  next_try_ = data_.now.mono;
}

// The primary may be dead, so the writes that have arrived are applied first.
void PrimaryLink::OnLost(const std::string& why) {
  link_->Close();
  // In a synchronous shard no client relies on what this replica has not acknowledged.
  const bool applies =
      streaming() && has_commands() && claim_ == "" && !data_.pauses.ByClient(data_.now.mono);
  // Load calls this again.
  if (applies && data_.loading_sync) return;
  if (applies) data_.Mark(RarePath::kHeldStreamAppliedAfterLinkLoss);
  while (applies && has_commands()) held_.empty() ? Pass(Expand("")) : TakeHeld();
  if (session_) Disconnect(Cause::kLost, why);
}

void PrimaryLink::Disconnect(Cause cause, const std::string& why, absl::StatusCode code) {
  const bool was_up = up();
  if (was_up) down_since_ = data_.now.mono;
  log_.Notice({DataEventType::kPrimaryLinkClosed,
               EventVariant(cause, code, was_up, loading(), link_->established(),
                            why.ends_with(kNewerDataError), has_synced_)},
              "Connection with primary lost: " + why);
  End();
  // A primary that was there a moment ago is asked at once, while its log still has what is missing
  // and its old name still counts.
  next_try_ = data_.now.mono + Seconds(was_up ? 0 : 1);
}

void PrimaryLink::CheckClaim() {
  if (guard_ == nullptr || guard_->claim() == claim_) return;
  claim_ = guard_->claim();
  if (session_) Disconnect(Cause::kNewTerm, "the term of the shard has changed");
  next_try_ = data_.now.mono;
  Tick();
}

PrimaryLink::Primary PrimaryLink::FindPrimary() const {
  Primary found{config_.replica_of, config_.replica_of_port, ""};
  if (env_.member == nullptr) return found;
  env_.member->Inspect([&](const ClusterNode& node) {
    const State& s = node.state();
    const NodeKey source = source_ ? s.peers.Find(*source_) : node.copy_source();
    const NodeKey primary = s.i_am_replica() ? s.my_primary() : source;
    if (!primary.valid() || !s.peers.Contains(primary)) return;
    const bool is_lost = config_.dials_lost_address && s.peers.Has(primary, flag::kNoAddr);
    const Endpoint to =
        config_.ForReplicas(is_lost ? last_address_ : s.peers.facts(primary).address.endpoint);
    found = {std::string(to.ip.view()), to.port, s.peers.name(s.myself).str(),
             s.peers.name(primary)};
  });
  return found;
}

void PrimaryLink::Connect() {
  GOSSAMER_CHECK(following_ && !link_->open() && !data_.loading_sync);
  if (!claim_) return;
  if (guard_ != nullptr && guard_->MustSaveData()) {
    const Loss loss{Loss::Kind::kAcknowledged, "The new primary may lack acknowledged writes"};
    if (!MayReplaceData(DiscardReason::kNone, loss)) return;
    guard_->OnDataSaved();
  }
  if (awaits_backup() && !MayReplaceData(DiscardReason::kNone, *awaited_)) return;
  if (std::exchange(differs_, false)) data_.complete = false;
  const Primary primary = FindPrimary();
  // Its address may be known in a moment.
  if (primary.host.empty()) return;
  next_try_ = data_.now.mono + Seconds(1);
  if (const absl::Status opened = link_->Open(primary.host, primary.port); !opened.ok()) {
    return Disconnect(Cause::kCannotConnect, std::string(opened.message()));
  }
  dialed_ = primary;
  opened_ = heard_ = data_.now.mono;
  data_.primary.state = "connecting";
  stream_ = std::make_unique<PrimaryStream>(&data_, host_, primary.node_id);
  stream_->session().address = AddressText(primary.host, primary.port);
  stream_->session().since = data_.now.mono;
  if (copies_) stream_->SkipCommands();
  received_.PassTo(stream_.get(), std::bind_front(&PrimaryLink::Judge, this));
  announced_ = config_.link_compression();
  session_.emplace(SessionOptions());
}

ReplicaSession::Options PrimaryLink::SessionOptions() const {
  ReplicaSession::Options options;
  options.listening_port =
      config_.tls.replication && config_.tls.port != 0 ? config_.tls.port : config_.port;
  if (config_.announced_port != 0) options.listening_port = config_.announced_port;
  options.announced_host = config_.announced_host;
  options.user = config_.primary_user;
  options.password = config_.primary_auth;
  options.node_id = dialed_.node_id;
  options.hand_over = hand_over_;
  options.sync_copy = claim_.value_or("");
  // A copy needs no commands.
  options.dual_channel = config_.dual_channel && !copies_ && !channel_refused_;
  options.sink = &received_;
  for (const Compression compression : {Compression::kZstd, Compression::kLz4}) {
    if (compression <= announced_) options.compressions.push_back(NameOf(compression));
  }
  // The stream at hand counts if the data belongs to it.
  if (!full_sync_ && data_.complete && data_.log.active()) {
    options.position = {data_.log.id_to_follow(), data_.log.end()};
    options.history = data_.log.HistoryAt(data_.log.end());
    options.other_ids = data_.log.OtherIds();
    options.has_followed = config_.cluster_enabled && has_synced_;
    if (options.has_followed) options.left_ids = LeftIds(data_.log);
  }
  if (config_.cluster_enabled) options.capability = Capability();
  options.wants_lineage = !full_sync_ && discards_.ProtectsData();
  return options;
}

void PrimaryLink::OnConnected() {
  data_.primary.state = "handshake";
  Write(session_->Hello());
}

bool PrimaryLink::HasRoom() const {
  if (commands_ && commands_->behind()) return false;
  return (channel_.open() || HasRoomForSnapshot()) && held_bytes_ < MaxHeldBytes();
}

bool PrimaryLink::WantsInput() {
  reading_stopped_ = !HasRoom();
  return !reading_stopped_;
}

// The snapshot budget does not hold the stream, as a promotion would lose what waits.
bool PrimaryLink::holds() const {
  return channel_.admitted() || data_.loading_sync ||
         (up() && data_.pauses.ByClient(data_.now.mono));
}

Instant PrimaryLink::Step() {
  Instant due = kNever;
  if (data_.loading_sync) {
    due = Load(/*all=*/false);
  } else if (!held_.empty() && !holds()) {
    TakeHeld();
    due = data_.now.mono;
  }
  if (ExpandSome()) due = data_.now.mono;
  if (!has_commands() && !holds()) buffers_ = false;
  channel_.Step();
  if (reading_stopped_ && HasRoom()) {
    reading_stopped_ = false;
    link_->ResumeReading();
  }
  return due;
}

void PrimaryLink::FinishLoading() {
  if (data_.loading_sync) Load(/*all=*/true);
}

Instant PrimaryLink::Load(bool all) {
  const Instant due = received_.Load(all);
  if (data_.loading_sync) return due;
  if (!data_.complete) {
    OnRefusedData(data_.primary.error);
    return due;
  }
  // The time of the load must not make the data too old for an election.
  heard_ = data_.now.mono;
  if (down_since_ != kLongBefore) down_since_ = heard_;
  if (!up()) return due;
  data_.primary.state = "connected";
  NoteInSync();
  link_->open() ? Write(session_->Ack()) : OnLost("it broke during the load");
  return due;
}

void PrimaryLink::NoteInSync() {
  has_synced_ = true;
  if (const std::optional<Instant> began = std::exchange(full_sync_began_, std::nullopt))
    data_.primary.last_full_sync_ms = (data_.now.mono - *began).ms();
  channel_refused_ = false;
  buffered_until_ = data_.log.end() + static_cast<int64_t>(held_bytes_);
  log_.Notice({DataEventType::kInSync},
              "PRIMARY <-> REPLICA sync: in sync at offset " + std::to_string(data_.log.end()));
}

void PrimaryLink::TakeHeld() {
  GOSSAMER_CHECK(!held_.empty() && held_bytes_ >= held_.front().size());
  const std::string piece = std::move(held_.front());
  held_.pop_front();
  held_bytes_ -= piece.size();
  Take(piece);
}

void PrimaryLink::Hold(std::string_view bytes) {
  constexpr size_t kPieceBytes = size_t{64} << 10;
  if (bytes.empty()) return;
  if (held_.empty() || held_.back().size() >= kPieceBytes) held_.emplace_back();
  const size_t limit_bytes = MaxHeldBytes();
  if (buffers_ && holds() && held_bytes_ < limit_bytes &&
      held_bytes_ + bytes.size() >= limit_bytes) {
    log_.Notice(
        {DataEventType::kFullSyncSpilled, 1},
        "The buffer of the dual-channel sync is full, so further writes wait at the primary");
  }
  held_.back() += bytes;
  held_bytes_ += bytes.size();
  most_held_bytes_ = std::max(most_held_bytes_, held_bytes_);
}

void PrimaryLink::OnBytes(std::string_view bytes) {
  // Commands must not hide that the snapshot has stalled.
  if (!channel_.admitted()) heard_ = data_.now.mono;
  data_.stats.replication_in_bytes += bytes.size();
  Pass(Expand(bytes));
}

void PrimaryLink::Pass(std::string_view bytes) {
  if (bytes.empty() || holds() || !held_.empty()) return Hold(bytes);
  Take(bytes);
  if (streaming()) return BeginCommands();
  if (!channel_.open() || !loading()) return;
  buffers_ = true;
  BeginCommands();
  if (channel_.open()) channel_.Admit();
}

void PrimaryLink::OnRefusedData(const std::string& problem) {
  log_.Warning({DataEventType::kOutOfSync, EventVariant(loading())},
               "This replica is out of sync and cannot be elected until it has synced again: " +
                   problem + " (see runbook.md#a-replica-does-not-sync)");
  // A snapshot that failed at its very end does not make the old data fresh.
  down_since_ = kLongBefore;
  End();
  BackOff();
}

void PrimaryLink::BackOff() {
  constexpr Duration kLongestPause = Seconds(32);
  const Instant now = data_.now.mono;
  if (now - std::exchange(last_problem_, now) > Seconds(600)) pause_after_problem_ = Seconds(1);
  next_try_ = now + pause_after_problem_;
  pause_after_problem_ = std::min(pause_after_problem_ * 2, kLongestPause);
}

void PrimaryLink::OnRejected(const absl::Status& why) {
  refused_ = why.code() == absl::StatusCode::kFailedPrecondition;
  if (refused_ && ToStd(why.message()).ends_with(kNewerDataError)) OnNewerData();
  if (refused_ && ToStd(why.message()).ends_with(kOtherHistoryError)) OnOtherHistory();
  Disconnect(Cause::kRejected, std::string(why.message()), why.code());
  peer_loading_ = ToStd(why.message()).ends_with("is loading the dataset in memory");
  if (!absl::IsResourceExhausted(why)) return;
  if (disk_error().find("No space left") != std::string::npos) discards_.MakeRoom();
  BackOff();
}

PrimaryLink::Transfer PrimaryLink::transfer() const {
  if (!session_) return {};
  return {transfer_began_s_, session_->payload_bytes(), session_->received_bytes(),
          data_.now.mono - heard_, received_.loads_later()};
}

void PrimaryLink::Take(std::string_view bytes) {
  const bool was_loading = loading();
  const bool was_up = up();
  const bool was_streaming = streaming();
  if (guard_ != nullptr && guard_->claim() != claim_) return CheckClaim();
  GOSSAMER_CHECK(session_ && claim_);
  GOSSAMER_CHECK(!data_.loading_sync);
  // The holder of a term takes no other node's writes.
  GOSSAMER_CHECK(data_.commit.term == 0);
  const uint64_t received_bytes = session_->received_bytes();
  std::string out;
  const absl::Status taken = session_->Feed(bytes, &out);
  if (const std::string problem = stream_->TakeProblem(); !problem.empty()) {
    return OnRefusedData(problem);
  }
  if (!taken.ok()) return OnRejected(taken);
  if (!was_streaming) data_.log.AdoptHistory(session_->history());
  if (!FollowSession()) return;
  if (!was_loading && (loading() || session_->received_bytes() != received_bytes)) {
    transfer_began_s_ = data_.now.wall.ms() / 1000;
    full_sync_began_ = data_.now.mono;
  }
  if (streaming() && std::exchange(full_sync_, false)) chosen_.reset();
  if (streaming()) {
    hand_over_ = knows_fork_ = false;
    permit_ = DiscardReason::kNone;
  }
  if (data_.loading_sync) {
    // The acknowledgement waits for the end of the load.
    data_.primary.state = "sync";
    down_since_ = data_.now.mono;
    return Hold(received_.TakeEarlyCommands());
  }
  data_.primary.state = up() ? "connected" : loading() ? "sync" : "handshake";
  if (loading() && data_.Has(Bug::kLinkUpWhileLoading)) data_.primary.state = "connected";
  if (!was_loading && loading()) {
    log_.Notice({DataEventType::kTransferStarted},
                "PRIMARY <-> REPLICA sync: receiving the RDB snapshot");
    if (config_.sync_load == SyncLoad::kFlushBeforeLoad && !copies_) DropData();
  }
  if (!was_up && up()) NoteInSync();
  if (const std::string failure = stream_->TakeFailure(); !failure.empty()) {
    log_.Warning(
        {DataEventType::kReplicatedCommandFailed},
        "A replicated command failed on this replica, so its data may differ from the primary's: " +
            failure);
  }
  // The primary may be gone already, and the answer then ends the link.
  const bool takes_over = stream_->TakeFailoverRequest() && !config_.cluster.replica_no_failover;
  // Clients of the primary wait for this.
  if (up() && !claim_->empty()) out += session_->Ack();
  Write(out);
  if (takes_over && env_.member != nullptr && (guard_ == nullptr || guard_->MayTakeOver())) {
    log_.Notice({DataEventType::kTakeoverRequestedForShutdown},
                "The primary is shutting down and has asked this replica to take over");
    env_.member->TakeOver();
  }
}

void PrimaryLink::DropData() {
  GOSSAMER_CHECK(!awaits_backup());
  log_.Notice({DataEventType::kFlushedBeforeLoad},
              "Flushing the old dataset before loading, as set by repl-diskless-load");
  host_->BeforeFlush();
  // Until a snapshot is whole this node is not elected, and continues no stream.
  DropAll(env_.NewId(), &data_);
  data_.log.Deactivate();
  data_.scripting.libraries.Clear();
  data_.complete = false;
}

void PrimaryLink::Write(std::string_view bytes) {
  if (!link_->open()) return;
  out_ += bytes;
  if (out_.empty()) return;
  // As with replies, and as in Valkey, a crash does not lose what this replica has acknowledged.
  if (append_only_.behind()) append_only_.Write();
  GOSSAMER_CHECK(append_only_.needed() >= data_.log.end() || !data_.aof.error.empty());
  if (guard_ != nullptr && (guard_->claim() != claim_ || !guard_->MayAcknowledge())) {
    return Disconnect(Cause::kCannotAcknowledge, "this replica may acknowledge nothing");
  }
  const absl::StatusOr<size_t> put = link_->Write(out_);
  if (!put.ok()) return OnLost(std::string(put.status().message()));
  out_.erase(0, *put);
}

void PrimaryLink::Tick() {
  if (!following_) return;
  if ((data_.loading_sync ? streaming() : channel_.open()) && data_.now.mono >= next_ack_) {
    // An empty line keeps the primary from timing this replica out.
    next_ack_ = data_.now.mono + Millis(250);
    Write("\n");
  }
  if (data_.loading_sync) return;
  if (!link_->open()) {
    if (data_.now.mono >= next_try_) Connect();
    return;
  }
  if (data_.now.mono - heard_ > Seconds(config_.replication_timeout_s))
    return Disconnect(Cause::kTimeout, "no data");
  if (HasOtherCompression())
    return Disconnect(Cause::kOtherCompression, "repl-compression changed");
  if (!up() || data_.now.mono < next_ack_) return;
  next_ack_ = data_.now.mono + Seconds(1);
  stream_->OpenSlots();
  const bool is_compared = session_->history() || stream_->has_history();
  Write(is_compared ? AckOf(received_, data_.log.HistoryAt(data_.log.end())) : session_->Ack());
}

}  // namespace gossamer::server
