#include "core/node/admin/shutdown.h"

#include <algorithm>
#include <utility>

#include "core/base/check.h"
#include "core/base/strings.h"
#include "core/cluster/settings/rules.h"
#include "core/commands/dispatch/data_orders.h"

namespace gossamer::server {
namespace {

constexpr std::string_view kShutdownFailed = "ERR Errors trying to SHUTDOWN. Check logs.";

// The next start would load files that lack the data. A replica gets them again.
bool LacksFirstRewrite(const ShutdownMode& mode, const DataState& data) {
  return data.aof.on && data.aof.synced == INT64_MIN && !data.replica && !mode.force;
}

// A claim that is saved but not sent would surface at the next start, however late that is.
bool AwaitsClaim(const DataState& data) {
  return data.routing->unsaved && !data.routing->save_overdue;
}

// The primary of a synchronous shard may need this node's seat to drop it from the in-sync set.
bool AwaitsDrop(const DataState& data) { return data.replica && data.commit.needed; }

bool KeepsVoting(const ServerConfig& config, const DataState& data) {
  const std::optional<Rules> rules = FindRules(config.rules);
  return rules && rules->shutdown_keeps_voting && !data.Has(Bug::kShutdownStopsVoting);
}

}  // namespace

Shutdown::Shutdown(const ServerConfig& config, Log* log, CommandHost* host,
                   std::function<bool(const DataState&)> save, std::function<void()> end)
    : config_(config), log_(*log), host_(*host), save_(std::move(save)), end_(std::move(end)) {}

void Shutdown::Run(Call& call) {
  // The command runs again only when writes do, so the server has not ended.
  if (clients_.erase(call.session.id) != 0) return call.reply.Error(kShutdownFailed);
  if (call.words.size() == 2 && IsWord(call.words[1], "abort")) {
    if (stage_ == Stage::kHandsOver)
      return call.reply.Error("ERR A replica is already taking over.");
    if (stage_ != Stage::kWaits) return call.reply.Error("ERR No shutdown in progress.");
    GiveUp("Shutdown aborted", &call.data);
    return call.reply.Simple("OK");
  }
  const std::optional<ShutdownMode> mode = ReadShutdownMode(call.words.subspan(1));
  if (!mode) return call.reply.Error(kSyntaxError);
  const RunningScript* const running = call.data.scripting.running;
  if (running != nullptr && !mode->no_save) return call.reply.Error(BusyError(*running));
  log_.Notice({DataEventType::kShutdownRequested}, "User requested shutdown...");
  Ask(call, *mode);
}

void Shutdown::Ask(Call& call, const ShutdownMode& mode) {
  Begin(mode, &call.data, nullptr);
  if (stage_ == Stage::kNone) return call.reply.Error(kShutdownFailed);
  clients_.insert(call.session.id);
  call.session.wait = Session::Wait::kWrites;
}

void Shutdown::Begin(const ShutdownMode& mode, DataState* data, std::function<void()> refused) {
  if (stage_ == Stage::kEnds) return;
  if (stage_ == Stage::kHandsOver) {
    if (mode.now) End();
    return;
  }
  if (refused) refused_ = std::move(refused);
  mode_ = mode;
  deadline_ = data->now.mono + Seconds(mode.now ? 0 : config_.shutdown_timeout_s);
  if (std::exchange(stage_, Stage::kWaits) == Stage::kNone) {
    data->pauses.Set(PauseReason::kShutdown, kNever);
    last_write_ = data->log.end();
    asked_until_ = -1;
    data->commit.leaving = true;
  }
  if (mode.safe && !mode.force && OwnsSlots(*data->routing)) {
    return GiveUp("Safe shutdown refused: this node still owns slots", data);
  }
  // Beside a slow script no replica is fed.
  const bool alone = data->followers.empty() || data->replica;
  const bool awaits_disk = LacksFirstRewrite(mode, *data) || AwaitsClaim(*data);
  const bool awaits_drop = AwaitsDrop(*data) && !mode.now;
  if ((alone && !awaits_disk && !awaits_drop) || data->scripting.running != nullptr) {
    return Finish(data);
  }
  if (awaits_drop)
    return log_.Notice({DataEventType::kShutdownAwaitsDrop},
                       "Shutdown is waiting to leave the in-sync set");
  if (alone && AwaitsClaim(*data))
    return log_.Notice({DataEventType::kShutdownAwaitsClaim}, "Shutdown is waiting for nodes.conf");
  log_.Notice({DataEventType::kShutdownAwaitsWrites, EventVariant(alone)},
              alone ? "Shutdown is waiting for the append-only file"
                    : "Shutdown is waiting for replicas to catch up");
}

void Shutdown::Step(DataState* data) {
  if (stage_ == Stage::kHandsOver) return AwaitSuccessor(*data);
  if (stage_ != Stage::kWaits) return;
  // The keys of a lost slot go in spite of the pause.
  const bool news = asked_until_ != data->log.end() && !data->replica;
  if (news) last_write_ = data->log.end();
  // One that is loading its snapshot can be elected afterwards, so it needs the later writes too.
  const int64_t online =
      std::ranges::count(data->followers, false, &ConnectedReplica::waits_for_dump);
  const int64_t in_step = CountAcknowledged(*data, last_write_);
  const bool awaits_disk = LacksFirstRewrite(mode_, *data) || AwaitsClaim(*data);
  if ((in_step != online || awaits_disk || AwaitsDrop(*data)) && data->now.mono < deadline_) {
    if (news) OrderReplicas({"REPLCONF", "GETACK", "*"}, data);
    asked_until_ = data->log.end();
    return;
  }
  log_.Notice({DataEventType::kShutdownReplicasCounted}, std::to_string(in_step) + " of " +
                                                             std::to_string(online) +
                                                             " replicas have received all writes");
  if (in_step != online) {
    log_.Warning({DataEventType::kShutdownReplicasBehind},
                 "Replicas that are missing recent writes: " + std::to_string(online - in_step));
  }
  Finish(data);
}

void Shutdown::Finish(DataState* data) {
  GOSSAMER_CHECK(stage_ == Stage::kWaits && data->commit.leaving);
  if (LacksFirstRewrite(mode_, *data)) {
    return GiveUp("Shutdown refused: the initial append-only file has not been written yet", data);
  }
  if (!Save(*data) && !mode_.force) return GiveUp("Error trying to save the DB, can't exit.", data);
  const bool ordered = mode_.failover && OwnsSlots(*data->routing) && HandOver(data);
  const bool may_wait = !mode_.now && data->scripting.running == nullptr;
  if (!ordered || !may_wait || !KeepsVoting(config_, *data)) return End();
  stage_ = Stage::kHandsOver;
  deadline_ = kNever;
}

// Primaries that shut down together may be the majority that their replicas need.
void Shutdown::AwaitSuccessor(const DataState& data) {
  // The time counts from the turn after the save, which may have been long.
  if (deadline_ == kNever) {
    ordered_ = data.now.mono;
    deadline_ = ordered_ + Seconds(config_.shutdown_timeout_s);
  }
  // A replica that takes over also sends messages without flags, but it is done within a second.
  const std::optional<KnownNode> unwilling = FindUnwilling(successor_);
  const bool refuses = unwilling && unwilling->heard_ms > (ordered_ + Seconds(1)).us / 1000;
  if ((OwnsSlots(*data.routing) && !refuses) || AwaitsDrop(data)) {
    if (data.now.mono < deadline_) return;
    log_.Warning({DataEventType::kShutdownFailoverTimedOut},
                 "No replica has taken over within shutdown-timeout");
  }
  End();
}

void Shutdown::End() {
  GOSSAMER_CHECK(stage_ == Stage::kWaits || stage_ == Stage::kHandsOver);
  stage_ = Stage::kEnds;
  end_();
}

bool Shutdown::HandOver(DataState* data) {
  // All replicas read the order, and older ones do not know it.
  constexpr uint32_t kFirstToObey = 0x90000;
  const std::vector<ConnectedReplica>& all = data->followers;
  if (std::any_of(all.begin(), all.end(),
                  [](const ConnectedReplica& one) { return one.version < kFirstToObey; })) {
    log_.Warning({DataEventType::kShutdownFailoverUnsupported},
                 "Skipping failover on shutdown: a replica is older than Valkey 9");
    return false;
  }
  const ConnectedReplica* const successor = ChooseSuccessor(*data);
  if (successor == nullptr) {
    log_.Warning(
        {DataEventType::kShutdownWithoutSuccessor},
        "Skipping failover on shutdown: no replica has received all writes and may fail over");
    return false;
  }
  successor_ = successor->node_id;
  log_.Notice({DataEventType::kShutdownFailoverRequested},
              "Replica " + successor_ + " was asked to take over" +
                  (FindUnwilling(successor_) ? ", unless it still has the flag nofailover" : ""));
  OrderReplicas({"CLUSTER", "FAILOVER", "FORCE", "REPLICAID", successor_}, data);
  return true;
}

const ConnectedReplica* Shutdown::ChooseSuccessor(const DataState& data) const {
  enum class Fitness : uint8_t { kNone, kLastResort, kWilling, kPreferred };
  const auto fitness = [&](const ConnectedReplica& one) {
    // An asynchronous successor would end synchronous replication.
    if (data.commit.enabled() && one.sync_copy == 0) return Fitness::kNone;
    if (!one.online || one.acknowledged < last_write_ || one.node_id.empty()) return Fitness::kNone;
    if (std::ranges::contains(data.commit.successors, one.sync_copy)) return Fitness::kPreferred;
    const std::optional<KnownNode> unwilling = FindUnwilling(one.node_id);
    if (!unwilling) return Fitness::kWilling;
    // Gossamer also has the flag during its first sync, and until its next heartbeat. It ignores
    // the order if its configuration is the reason, but Valkey would obey.
    return unwilling->foreign ? Fitness::kNone : Fitness::kLastResort;
  };
  const auto best = std::ranges::max_element(data.followers, {}, fitness);
  return best == data.followers.end() || fitness(*best) == Fitness::kNone ? nullptr : &*best;
}

std::optional<KnownNode> Shutdown::FindUnwilling(const std::string& node_id) const {
  const std::optional<KnownNode> node = host_.FindNode(node_id);
  return node && node->no_failover ? node : std::nullopt;
}

void Shutdown::GiveUp(std::string_view why, DataState* data) {
  // Once a replica was told to take over, there is no way back.
  GOSSAMER_CHECK(stage_ == Stage::kWaits);
  stage_ = Stage::kNone;
  mode_ = {};
  data->commit.leaving = false;
  data->pauses.End(PauseReason::kShutdown);
  if (refused_) std::exchange(refused_, nullptr)();
  // Last, so that a signal sent in reaction to this line is a first signal again.
  log_.Warning({DataEventType::kShutdownAborted}, why);
}

// Without the data of its primary there is nothing to save: after a restart an empty snapshot would
// pass for them. So would a part of the file that was being loaded.
bool Shutdown::Save(const DataState& data) {
  if (!saves() || !data.savable()) return !(saves() && data.complete && data.has_damaged_files);
  if (saved_changes_ != data.stats.changes && !save_(data)) return false;
  saved_changes_ = data.stats.changes;
  return true;
}

}  // namespace gossamer::server
