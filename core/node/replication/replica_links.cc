#include "core/node/replication/replica_links.h"

#include <algorithm>
#include <array>
#include <functional>
#include <optional>
#include <utility>

#include "core/base/check.h"
#include "core/base/strings.h"
#include "core/commands/dispatch/data_orders.h"
#include "core/commands/state/access_clock.h"
#include "core/commands/util/numbers.h"
#include "core/persistence/rdb_writer.h"
#include "core/replication/replica_session.h"

namespace gossamer::server {
namespace {

constexpr std::string_view kReplicaTimeout = "repl-timeout";

// Returns 0x90102 for "9.1.2", and 0 for what is no version.
uint32_t VersionOf(std::string_view text) {
  uint32_t version = 0;
  for (int part = 0; part < 3; ++part) {
    const size_t dot = std::min(text.find('.'), text.size());
    const std::optional<int64_t> number = ParseInteger(text.substr(0, dot));
    if (!number || *number < 0 || *number > 255) return 0;
    version = (version << 8) | static_cast<uint32_t>(*number);
    text.remove_prefix(std::min(dot + 1, text.size()));
  }
  return version;
}

int RdbVersionOf(uint32_t version) {
  constexpr uint32_t kValkey90 = 0x90000;
  constexpr uint32_t kValkey92 = 0x90200;
  if (version < kValkey90) return rdb::kWrittenVersion;
  return version < kValkey92 ? rdb::kFieldExpiryVersion : rdb::kPathHashVersion;
}

void NoteId(std::string_view prefix, std::string_view capability, std::vector<std::string>* ids) {
  constexpr size_t kMostIds = 32;
  if (!capability.starts_with(prefix) || ids->size() == kMostIds) return;
  capability.remove_prefix(prefix.size());
  if (capability.size() == kNameLength) ids->emplace_back(capability);
}

}  // namespace

ReplicaLinks::ReplicaLinks(const ServerConfig& config, DataState* data, ClientTable* clients,
                           const Environment& env)
    : config_(config), data_(*data), clients_(*clients), env_(env), log_(env.log) {}

void ReplicaLinks::Forget(uint64_t id) {
  OnChannelClosed(id, feeds_.at(id));
  feeds_.erase(id);
  if (dump_ != nullptr) std::erase(dump_->readers, id);
}

// ---- What replicas say ----

void ReplicaLinks::NoteCapability(std::string_view name, Feed* feed) const {
  feed->takes_mark = feed->takes_mark || IsWord(name, "eof");
  feed->takes_lz4 = feed->takes_lz4 || IsWord(name, NameOf(Compression::kLz4));
  feed->takes_zstd = feed->takes_zstd || IsWord(name, NameOf(Compression::kZstd));
  feed->saves_newer_data = feed->saves_newer_data || IsWord(name, kSavesNewerData);
  feed->has_followed = feed->has_followed || IsWord(name, kHasFollowed);
  feed->copies = feed->copies || IsWord(name, kCopiesReplica);
  if (IsWord(name, kTakesExpiringSets)) feed->rdb_version = rdb::kExpiringSetVersion;
  if (IsWord(name, "dual-channel"))
    feed->dual_channel = config_.dual_channel && config_.diskless_sync;
  if (name.starts_with(kHistoryPrefix))
    feed->checksum = ParseHistory(name.substr(kHistoryPrefix.size()));
  NoteId(kOtherIdPrefix, name, &feed->other_ids);
  NoteId(kLeftIdPrefix, name, &feed->left_ids);
}

void ReplicaLinks::OnAcknowledgement(std::span<const std::string_view> words, Feed* feed) {
  if (feed->stage == Stage::kStream && IsWord(words[words.size() - 2], kHistoryOption)) {
    const std::optional<HistoryChecksum> checksum = ParseHistory(words.back());
    feed->differs = feed->differs || (checksum && data_.log.Contradicts(*checksum));
  }
  if (feed->differs) return;
  feed->acknowledged = std::max(feed->acknowledged, ParseInteger(words[1]).value_or(0));
  feed->acknowledged_at = data_.now.mono;
  if (words.size() > 3 && IsWord(words[2], "fack"))
    feed->synced = std::max(feed->synced, ParseInteger(words[3]).value_or(-1));
  if (feed->stage == Stage::kAcknowledge) feed->stage = Stage::kStream;
  if (feed->stage == Stage::kStream) feed->channel = 0;
  if (feed->sync_copy != 0) data_.commit.poll_wanted = true;
}

void ReplicaLinks::OnReplconf(Call& call) {
  if (call.words.size() % 2 == 0) return call.reply.Error(kSyntaxError);
  Feed& feed = feeds_[call.session.id];
  for (size_t at = 1; at + 1 < call.words.size(); at += 2) {
    const std::string_view option = call.words[at];
    const std::string_view value = call.words[at + 1];
    const int64_t number = ParseInteger(value).value_or(0);
    if (IsWord(option, "listening-port")) {
      feed.port = static_cast<uint16_t>(number);
    } else if (IsWord(option, "capa")) {
      NoteCapability(value, &feed);
    } else if (IsWord(option, "rdb-channel")) {
      feed.is_channel = number != 0;
    } else if (IsWord(option, "set-rdb-client-id")) {
      if (!NoteChannel(call, value, &feed)) return;
    } else if (IsWord(option, "rdb-only")) {
      feed.dump_only = number != 0;
    } else if (IsWord(option, "ack")) {
      // An acknowledgement has no answer.
      return OnAcknowledgement(call.words.subspan(at), &feed);
    } else if (IsWord(option, "getack")) {
      return;
    } else if (IsWord(option, "version")) {
      feed.rdb_version = std::max(feed.rdb_version, RdbVersionOf(VersionOf(value)));
      // A replica without a version is sent no SETSLOT.
      if (config_.replicates_setslot) feed.version = VersionOf(value);
    } else if (IsWord(option, "set-cluster-node-id")) {
      if (NodeName::Parse(value)) feed.node_id = value;
    } else if (IsWord(option, "rdb-filter-only")) {
      if (!value.empty() && !IsWord(value, "functions")) {
        return call.reply.Error("ERR Unsupported rdb-filter-only option: " + std::string(value));
      }
      feed.without_keys = true;
      feed.with_functions = !value.empty();
    } else if (IsWord(option, "ip-address")) {
      if (!IsAnnounceableHost(value)) {
        return call.reply.Error("ERR REPLCONF ip-address expects an IP address or a host name");
      }
      feed.announced_host = value;
    } else {
      return call.reply.Error("ERR Unrecognized REPLCONF option: " + std::string(option));
    }
  }
  call.reply.Simple("OK");
}

void ReplicaLinks::OnSync(Call& call, bool linked) {
  if (call.session.replica) return;
  if (call.words.size() > 2 && !ParseInteger(call.words[2])) {
    log_.Notice({DataEventType::kInvalidSyncOffset},
                "Replica " + call.session.address + " requested an offset that is not a number");
    return call.reply.Error(kNotInteger);
  }
  Feed& feed = feeds_[call.session.id];
  if (!linked && !(feed.copies && data_.electable())) {
    return call.reply.Error("NOMASTERLINK Can't SYNC while not connected with my master");
  }
  // Two nodes that were told to replicate each other would both report a link without any primary.
  const Routing& routing = *data_.routing;
  if (!feed.copies && routing.my_primary != Routing::kNobody &&
      feed.node_id == NodeIdOf(routing, routing.my_primary)) {
    return call.reply.Error("NOMASTERLINK This node is a replica of the one that asks");
  }
  feed.wants_history = call.words.size() > 1;
  // A replica whose machine has restarted leaves its old connection open here. WAIT and
  // min-replicas-to-write would count it twice until that one times out.
  for (const auto& [id, other] : feeds_) {
    if (&other == &feed || feed.node_id.empty() || other.node_id != feed.node_id) continue;
    Connection* const old = other.stage == Stage::kAnnounced ? nullptr : clients_.Find(id);
    if (old == nullptr || data_.Has(Bug::kWaitCountsTwice)) continue;
    log_.Notice({DataEventType::kReplicaReconnected},
                "Replica " + old->session().address + " closed: the same node has reconnected");
    data_.Mark(RarePath::kStaleReplicaLinkClosed);
    old->Close();
  }
  call.session.replica = true;
  feed.acknowledged_at = feed.within_limit_at = feed.progress_at = data_.now.mono;
  if (feed.without_keys) return ReplyWithoutKeys(call, &feed);
  if (feed.wants_history && TryPartialSync(call, &feed)) return;
  if (feed.wants_history && call.words[1] != "?") ++data_.stats.refused_partial_syncs;
  feed.channel = 0;
  if (RefusesAsTooOld(call, feed)) return;
  if (feed.wants_history && feed.dual_channel && !feed.is_channel) {
    // It asks again once it knows where its snapshot ends.
    call.session.replica = false;
    return call.reply.Simple("DUALCHANNELSYNC");
  }
  feed.dump_only = feed.dump_only || feed.is_channel;
  ++data_.stats.full_syncs;
  feed.stage = Stage::kWaits;
  feed.asked_at = data_.now.mono;
  log_.Notice({DataEventType::kFullSyncRequested},
              "Replica " + call.session.address + " asks for a full synchronization");
}

// Such a replica would replace its own files, or even discard its data, before it fails. Tools that
// only store the snapshot send SYNC or rdb-only.
bool ReplicaLinks::RefusesAsTooOld(Call& call, const Feed& feed) {
  const int needed = OldestVersionFor(data_.keys);
  if (needed <= feed.rdb_version || !feed.wants_history || feed.dump_only || feed.is_channel)
    return false;
  const std::string why = needed == rdb::kExpiringSetVersion ? "set members that expire"
                          : needed == rdb::kPathHashVersion  ? "path hashes"
                                                             : "hash fields that expire";
  log_.Warning({DataEventType::kFullSyncRequested, 1},
               "Replica " + call.session.address + " gets no full sync: it cannot load " + why +
                   " (see runbook.md#a-replica-does-not-sync)");
  call.session.replica = false;
  // After any other error, a replica would try again with SYNC.
  call.reply.Error("NOMASTERLINK This replica cannot load " + why + ", which the data have");
  return true;
}

bool ReplicaLinks::TryPartialSync(Call& call, Feed* feed) {
  const int64_t known = std::max<int64_t>(ParseInteger(call.words[2]).value_or(0), -1) - 1;
  // In a dual-channel sync, a second PSYNC follows for other data.
  const std::optional<HistoryChecksum> checksum = std::exchange(feed->checksum, std::nullopt);
  std::string_view id = call.words[1];
  if (data_.Has(Bug::kPsyncBeyondFork) && id == data_.log.former_id()) id = data_.log.id();
  // The log keeps up to a block more than the backlog. From there, every link would be closed at
  // once.
  const auto continues = [&](std::string_view one) {
    return data_.log.CanContinue(one, known) &&
           !IsOverLimit(known, config_.output_limits[1].hard_bytes);
  };
  if (!continues(id) && std::ranges::none_of(feed->other_ids, continues)) return false;
  if (checksum && data_.log.Contradicts(*checksum)) {
    log_.Warning({DataEventType::kHistoryDiffers},
                 "Replica " + call.session.address +
                     " has other writes than this primary at the same replication offset"
                     " (see runbook.md#two-copies-differ)");
    call.session.replica = false;
    call.reply.Error(kOtherHistoryError);
    return true;
  }
  if (!continues(id)) data_.Mark(RarePath::kPartialSyncByOtherId);
  GOSSAMER_CHECK(known >= data_.log.begin() && known <= data_.log.end());
  ++data_.stats.partial_syncs;
  feed->position = known;
  // In a dual-channel sync the replica does not have the data up to there yet.
  if (feed->channel == 0) feed->acknowledged = known;
  offers_.erase(feed->channel);
  feed->stage = Stage::kStream;
  feed->history = data_.log.id();
  log_.Notice({DataEventType::kPartialSyncAccepted},
              "Partial resynchronization request from " + call.session.address + " accepted");
  call.reply.Simple("CONTINUE " + data_.log.id() +
                    (checksum ? " " + HistoryText(data_.log.HistoryAt(known)) : ""));
  return true;
}

bool ReplicaLinks::IsOverLimit(int64_t position, uint64_t limit_bytes) const {
  const auto behind_bytes = static_cast<uint64_t>(data_.log.end() - position);
  return limit_bytes != 0 && behind_bytes > std::max(limit_bytes, config_.backlog_bytes);
}

bool ReplicaLinks::AwaitsCopy(uint64_t id) const {
  const auto feed = feeds_.find(id);
  return feed != feeds_.end() && feed->second.copies && feed->second.stage == Stage::kWaits;
}

void ReplicaLinks::Cancel() {
  if (dump_ == nullptr) return;
  data_.Mark(RarePath::kFullSyncCancelled);
  log_.Notice({DataEventType::kSnapshotCancelled, 1}, "The snapshot for replicas was given up");
  const std::unique_ptr<Dump> dump = std::move(dump_);
  if (dump->snapshot != nullptr) data_.snapshot_under_way = false;
  for (const uint64_t id : dump->readers) {
    if (Connection* connection = clients_.Find(id)) connection->Close();
  }
}

void ReplicaLinks::CloseAll() {
  Cancel();
  for (const auto& [id, feed] : feeds_) {
    Connection* connection = clients_.Find(id);
    if (connection != nullptr && feed.stage != Stage::kAnnounced) connection->Close();
  }
}

void ReplicaLinks::CloseSyncCopies() {
  for (const auto& [id, feed] : feeds_) {
    Connection* connection = clients_.Find(id);
    if (connection != nullptr && feed.sync_copy != 0) connection->Close();
  }
  PublishFollowers();
}

// ---- Sending ----

void ReplicaLinks::Give(Connection* replica, std::string_view bytes) {
  data_.stats.replication_out_bytes += bytes.size();
  replica->Append(bytes);
}

bool ReplicaLinks::Send(Feed* feed, Connection* connection) {
  // The socket starts a turn when it has room again.
  if (connection->waiting() >= kMaxWaiting) return false;
  std::array<char, 64 << 10> buffer;
  while (feed->file != nullptr && connection->waiting() < kMaxWaiting) {
    const absl::StatusOr<size_t> got = feed->file->Read(buffer);
    if (got.value_or(0) > 0) {
      Give(connection, {buffer.data(), *got});
    } else if (got.ok()) {
      // A spill file is still growing.
      if (feed->stage == Stage::kDump) return false;
      feed->file = nullptr;
      Give(connection, std::exchange(feed->mark, {}));
      if (feed->stage == Stage::kFile) feed->stage = Stage::kStream;
    } else {
      log_.Warning({DataEventType::kFullSyncReadFailed},
                   "Replica " + connection->session().address +
                       " closed: cannot read its snapshot: " + std::string(got.status().message()));
      connection->Close();
      return false;
    }
  }
  if (feed->stage != Stage::kStream || feed->dump_only) return feed->file != nullptr;
  return SendCommands(feed, connection);
}

std::string_view ReplicaLinks::Complaint(Feed* feed, Connection* connection) {
  if (feed->stage == Stage::kAnnounced) return "";
  // Replicas learn the new replication ID when they reconnect, and continue from their offset.
  // With the old ID they could not follow another primary later.
  if (!feed->history.empty() && feed->history != data_.log.id())
    return "the replication ID changed";
  if (feed->differs) return "the checksum of its history differs";
  // A connection cannot change its format, but a partial sync on the next one can.
  if (feed->online() && feed->compression &&
      feed->compression != CompressionFor(*feed, config_.link_compression())) {
    return "repl-compression changed";
  }
  const Instant now = data_.now.mono;
  const bool follows = feed->stage > Stage::kWaits && !feed->dump_only;
  // A full sync of this node itself has replaced the log.
  if (follows && (feed->position < data_.log.begin() || feed->position > data_.log.end())) {
    return "the replication stream has a gap";
  }
  const auto over = [&](uint64_t limit_bytes) {
    return follows && IsOverLimit(feed->position, limit_bytes);
  };
  const OutputLimit& limit = config_.output_limits[1];
  if (!over(limit.soft_bytes)) feed->within_limit_at = now;
  if (over(limit.hard_bytes) || now - feed->within_limit_at > Seconds(limit.soft_s)) {
    data_.Mark(RarePath::kReplicaOverOutputLimit);
    ++clients_.stats().output_limit_closed;
    return "overcoming of output buffer limits (see runbook.md#a-replica-does-not-sync)";
  }
  // While it gets or loads a snapshot a replica acknowledges nothing, and after SYNC it never does.
  connection->CountSent();
  const Session& session = connection->session();
  const bool acknowledges =
      feed->stage == Stage::kStream && feed->wants_history && feed->channel == 0;
  const uint64_t bytes = session.net_in + (acknowledges ? 0 : session.net_out);
  const bool moved = std::exchange(feed->moved_bytes, bytes) != bytes;
  const bool idle = !acknowledges && (connection->waiting() == 0 || IsSending(feed->channel));
  if (moved || idle) feed->progress_at = now;
  // The others that share its snapshot get nothing meanwhile, and must not time out with it.
  const bool holds_up_others =
      feed->stage == Stage::kDump && dump_ != nullptr && dump_->readers.size() > 1;
  const Duration timeout = Millis(config_.replication_timeout_s * (holds_up_others ? 500 : 1000));
  return now - feed->progress_at > timeout ? kReplicaTimeout : "";
}

uint64_t ReplicaLinks::UnsentBytes() const {
  uint64_t bytes = 0;
  int64_t oldest = data_.log.end();
  for (const auto& [id, feed] : feeds_) {
    Connection* connection = clients_.Find(id);
    if (connection == nullptr || feed.stage <= Stage::kWaits) continue;
    bytes += connection->session().output_bytes;
    if (!feed.dump_only) oldest = std::min(oldest, feed.position);
  }
  return bytes + static_cast<uint64_t>(data_.log.end() - oldest);
}

bool ReplicaLinks::Step() {
  needed_ = INT64_MAX;
  if (feeds_.empty() && offers_.empty()) return false;
  if (std::exchange(data_.acknowledgement_wanted, false) && !data_.followers.empty() &&
      !data_.replica) {
    OrderReplicas({"REPLCONF", "GETACK", "*"}, &data_);
  }
  bool more = false;
  for (auto at = feeds_.begin(); at != feeds_.end();) {
    const uint64_t id = at->first;
    Feed& feed = at->second;
    ++at;
    Connection* connection = clients_.Find(id);
    if (const std::string_view why = connection == nullptr ? "" : Complaint(&feed, connection);
        !why.empty()) {
      log_.Warning(
          {DataEventType::kReplicaDisconnected, EventVariant(why == kReplicaTimeout, feed.stage)},
          "Replica " + connection->session().address + " closed: " + std::string(why));
      connection->Close();
    } else if (connection != nullptr) {
      more = Send(&feed, connection) || more;
    }
    if (clients_.Find(id) == nullptr) {
      Forget(id);
      PublishFollowers();
      continue;
    }
    if (feed.stage > Stage::kWaits && !feed.dump_only) needed_ = std::min(needed_, feed.position);
  }
  if (dump_ == nullptr && !data_.snapshot_under_way && data_.savable()) {
    if (const std::optional<bool> by_file = IsDumpDue()) BeginDump(*by_file);
  }
  CheckOffers();
  return (dump_ != nullptr && dump_->snapshot != nullptr && StepDump()) || more;
}

// Each turn calls this, so it reuses the entries and their strings.
void ReplicaLinks::PublishFollowers() {
  size_t count = 0;
  for (const auto& [id, feed] : feeds_) {
    Connection* const connection = clients_.Find(id);
    const bool shown = !feed.dump_only || (feed.is_channel && IsSending(id));
    if (feed.stage < Stage::kWaits || !shown || connection == nullptr) continue;
    if (count == data_.followers.size()) data_.followers.emplace_back();
    ConnectedReplica& replica = data_.followers[count++];
    const bool miscounted = feed.stage > Stage::kWaits && feed.stage != Stage::kStream &&
                            data_.Has(Bug::kLoadingReplicaCounts);
    replica.address =
        feed.announced_host.empty() ? connection->session().ip_view() : feed.announced_host;
    replica.port = feed.port;
    using enum ConnectedReplica::Channel;
    replica.channel = feed.is_channel ? kSnapshot : feed.channel != 0 ? kMain : kOnly;
    replica.online = (feed.stage == Stage::kStream || miscounted) && replica.channel == kOnly;
    replica.version = feed.version;
    replica.rdb_version = feed.wants_history && !feed.dump_only ? feed.rdb_version : 0;
    replica.acknowledged = miscounted ? feed.position : feed.acknowledged;
    replica.synced = feed.synced;
    replica.acknowledged_at = feed.acknowledged_at;
    replica.waits_for_dump = feed.is_channel || IsSending(feed.channel) ||
                             (feed.stage < Stage::kAcknowledge && feed.file == nullptr);
    replica.node_id = feed.node_id;
    replica.sync_copy = feed.sync_copy;
    const Compression compression = feed.compression.value_or(Compression::kNone);
    replica.compression = compression == Compression::kNone ? "" : NameOf(compression);
    replica.compressed_bytes = feed.compressed_bytes;
    replica.uncompressed_bytes = feed.uncompressed_bytes;
  }
  data_.followers.resize(count);
  // As in Valkey, a second connection is listed before the first.
  const auto is_early = [](const ConnectedReplica& one) {
    return one.channel != ConnectedReplica::Channel::kMain;
  };
  if (!std::ranges::is_partitioned(data_.followers, is_early))
    std::stable_partition(data_.followers.begin(), data_.followers.end(), is_early);
}

void ReplicaLinks::ForgetOldHistory() {
  const bool follows = std::any_of(feeds_.begin(), feeds_.end(), [](const auto& feed) {
    return feed.second.stage != Stage::kAnnounced;
  });
  // The append-only file and slots that leave need the log, too, and a replica may have to take
  // over.
  if (follows || !offers_.empty() || data_.replica || data_.aof.on ||
      !data_.migrations.under_way().empty() || !data_.log.active() || data_.commit.enabled()) {
    alone_since_ = data_.now.mono;
  }
  const int64_t ttl_s = config_.backlog_ttl_s;
  const int64_t alone_s = (data_.now.mono - alone_since_).us / 1'000'000;
  if (ttl_s == 0 || alone_s <= ttl_s) return;
  data_.log.Deactivate();
  // What is written from now on is not counted, so no replica may resume from the old position.
  data_.log.Adopt(env_.NewIdAfter(data_.log.id()), data_.log.end());
  log_.Notice({DataEventType::kBacklogFreed}, "Replication backlog freed after " +
                                                  std::to_string(ttl_s) +
                                                  " seconds without connected replicas.");
}

void ReplicaLinks::EverySecond() {
  ForgetOldHistory();
  // A replica that waits for its snapshot must not take this node for dead.
  for (const auto& [id, feed] : feeds_) {
    const bool waits =
        feed.stage == Stage::kWaits || (feed.stage == Stage::kFile && feed.file == nullptr);
    Connection* connection = clients_.Find(id);
    if (waits && connection != nullptr) Give(connection, "\n");
  }
  // While writes are paused the position must stay what it is.
  const bool paused = data_.writes_paused();
  if (data_.followers.empty()) last_ping_ = data_.now.mono;
  // The period may have been changed since the last one.
  const Instant due = last_ping_ + config_.cluster.repl_ping_replica_period;
  if (data_.followers.empty() || data_.replica || paused || data_.now.mono < due) return;
  last_ping_ = data_.now.mono;
  data_.log.AppendPlain({"PING"});
}

std::string ReplicaLinks::CheckInvariants() const {
  if (dump_ != nullptr && dump_->snapshot != nullptr && !data_.snapshot_under_way) {
    return "a snapshot for replicas does not exclude other snapshots";
  }
  const ReplicationLog& log = data_.log;
  for (const auto& [id, feed] : feeds_) {
    // The next Step forgets closed connections.
    if (clients_.Find(id) == nullptr) continue;
    const bool reads = dump_ != nullptr && std::ranges::count(dump_->readers, id) != 0;
    const bool needs =
        feed.stage == Stage::kDump || (feed.stage == Stage::kFile && feed.file == nullptr);
    if (needs && !reads) return "a replica waits for a snapshot that nobody makes";
    if (reads && !needs) return "a snapshot is made for a replica that does not wait for it";
    const bool follows = feed.stage > Stage::kWaits && !feed.dump_only && feed.history == log.id();
    if (follows && (feed.position < log.begin() || feed.position > log.end())) {
      return "the position of a replica is outside the replication log";
    }
  }
  return "";
}

}  // namespace gossamer::server
