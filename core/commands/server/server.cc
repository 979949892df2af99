// The commands of the server as a whole. What needs files, sockets or the configuration is the
// host's. SOURCE: Valkey 9.1, replication.c roleCommand() and waitCommand().
#include <algorithm>
#include <optional>
#include <string>

#include "core/commands/dispatch/arguments.h"
#include "core/commands/dispatch/call.h"
#include "core/commands/dispatch/help.h"
#include "core/commands/table/families.h"
#include "core/commands/util/names.h"
#include "core/commands/util/numbers.h"

namespace gossamer {
namespace {

// ---- The host's ----

void Config(Call& call) { call.host.RunConfig(call); }
void Info(Call& call) { call.host.RunInfo(call); }
void Debug(Call& call) { call.host.RunDebug(call); }
void Shutdown(Call& call) { call.host.RunShutdown(call); }
void Save(Call& call) { call.host.RunSave(call); }
void Replication(Call& call) { call.host.RunReplication(call); }

// ---- Replication ----

void Role(Call& call) {
  const DataState& data = call.data;
  if (!data.replica) {
    call.reply.Array(3);
    call.reply.Bulk("master");
    call.reply.Integer(data.log.end());
    call.reply.Array(static_cast<size_t>(CountAcknowledged(data, INT64_MIN)));
    for (const ConnectedReplica& follower : data.followers) {
      if (!follower.online) continue;
      call.reply.Array(3);
      call.reply.Bulk(follower.address);
      call.reply.Bulk(std::to_string(follower.port));
      call.reply.Bulk(std::to_string(std::max<int64_t>(follower.acknowledged, 0)));
    }
    return;
  }
  call.reply.Array(5);
  call.reply.Bulk("slave");
  call.reply.Bulk(data.primary.ip);
  call.reply.Integer(data.primary.port);
  call.reply.Bulk(data.primary.state);
  call.reply.Integer(data.log.end());
}

constexpr std::string_view kNoFileToSync =
    "ERR WAITAOF cannot be used when numlocal is set but appendonly is disabled.";

// How many have the client's last write: for WAITAOF on disk, this node apart, else at all.
struct Copies {
  int64_t here = 0;
  int64_t replicas = 0;
};

Copies CopiesOf(const DataState& data, const Session& session) {
  const int64_t offset = session.wait_offset;
  if (!session.wait_disk) return {0, CountAcknowledged(data, offset)};
  Copies copies;
  copies.here = data.aof.on && data.aof.synced >= offset ? 1 : 0;
  for (const ConnectedReplica& follower : data.followers) {
    if (follower.online && follower.synced >= offset) ++copies.replicas;
  }
  return copies;
}

// Has the client wait for its last write to be in so many places.
void WaitForCopies(Call& call, std::optional<int64_t> here, int64_t replicas, int64_t timeout_ms) {
  Session& s = call.session;
  const ReplicationLog& log = call.data.log;
  s.wait_offset = log.has_unfinished_writes() ? log.end() + 1 : s.last_write;
  s.wait_replicas = replicas;
  s.wait_disk = here;
  if (HasCopies(call.data, s) || s.in_exec) return ReplyWithCopies(call.data, s, &call.reply);
  BeginWait(call, Session::Wait::kReplicas, timeout_ms);
}

void Wait(Call& call) {
  if (call.data.replica) {
    return call.reply.Error("ERR WAIT cannot be used with replica instances.");
  }
  const std::optional<int64_t> replicas = ReadInRange(call, call.words[1], 0, INT32_MAX);
  if (!replicas) return;
  const std::optional<int64_t> timeout_ms = ReadTimeoutMs(call, call.words[2]);
  if (timeout_ms) WaitForCopies(call, std::nullopt, *replicas, *timeout_ms);
}

void WaitAof(Call& call) {
  const std::optional<int64_t> here = ReadInRange(call, call.words[1], 0, 1);
  if (!here) return;
  const std::optional<int64_t> replicas = ReadInRange(call, call.words[2], 0, INT32_MAX);
  if (!replicas) return;
  const std::optional<int64_t> timeout_ms = ReadTimeoutMs(call, call.words[3]);
  if (!timeout_ms) return;
  if (call.data.replica) {
    return call.reply.Error("ERR WAITAOF cannot be used with replica instances.");
  }
  if (*here == 1 && !call.data.aof.on) return call.reply.Error(kNoFileToSync);
  WaitForCopies(call, here, *replicas, *timeout_ms);
}

// ---- Time and files ----

void Time(Call& call) {
  const int64_t us = call.data.now.wall.us;
  call.reply.Array(2);
  call.reply.Bulk(std::to_string(us / 1'000'000));
  call.reply.Bulk(std::to_string(us % 1'000'000));
}

void LastSave(Call& call) { call.reply.Integer(call.data.last_save_s); }

// DEVIATION: Valkey draws a picture above this line.
void Lolwut(Call& call) {
  call.reply.Verbatim("Gossamer, for clients of Valkey ver. " + std::string(kServerNames.version) +
                      "\n");
}

using enum CommandFlag;
using enum Category;
using enum KeyUse;

// clang-format off
constexpr Command kServerCommands[] = {
    {"bgrewriteaof", 1, kAdmin | kNoScript | kNoAsyncLoading, kNone, "1.0.0", Save,
     "Rewrites the append-only file in the background."},
    {"bgsave", -1, kAdmin | kNoScript | kNoAsyncLoading, kNone, "1.0.0", Save,
     "Writes an RDB snapshot in the background."},
    {"config", -2, kNoFlags, kNone, "2.0.0", WriteHelp,
     "Reads, sets and rewrites the configuration."},
    {"config|get", -3, kAdmin | kNoScript | kLoading | kStale, kNone, "2.0.0", Config,
     "Return the directives that match the patterns, with their values.", {}, "GET <pattern> ..."},
    {"config|help", 2, kLoading | kStale, kNone, "5.0.0", WriteHelp, "Print this help.", {}, "HELP"},
    {"config|info", -3, kAdmin | kNoScript | kLoading | kStale, kNone, "9.2.0", Config,
     "Describe the directives that match the patterns: type, flags and possible values.", {}, "INFO <pattern> ..."},
    {"config|resetstat", 2, kAdmin | kNoScript | kLoading | kStale, kNone, "2.0.0", Config,
     "Reset the statistics that INFO reports.", {}, "RESETSTAT",
     "request_policy:all_nodes response_policy:all_succeeded"},
    {"config|rewrite", 2, kAdmin | kNoScript | kLoading | kStale, kNone, "2.8.0", Config,
     "Write the current configuration to the configuration file.", {}, "REWRITE",
     "request_policy:all_nodes response_policy:all_succeeded"},
    {"config|set", -4, kAdmin | kNoScript | kLoading | kStale, kNone, "2.0.0", Config,
     "Set one or more directives atomically.", {}, "SET <directive> <value> ...",
     "request_policy:all_nodes response_policy:all_succeeded"},
    {"debug", -2, kAdmin | kNoScript | kLoading | kStale, kNone, "1.0.0", Debug,
     "Provides commands for testing; requires enable-debug-command."},
    {"failover", -1, kAdmin | kNoScript | kStale, kNone, "6.2.0", Replication,
     "Swaps roles with a replica, outside of cluster mode."},
    {"info", -1, kLoading | kStale, kDangerous, "1.0.0", Info, "Returns the server's status and statistics.",
     {}, "", "nondeterministic_output request_policy:all_shards response_policy:special"},
    {"lastsave", 1, kLoading | kStale | kFast, kAdministration, "1.0.0", LastSave,
     "Returns the Unix time of the last successful save.", {}, "", "nondeterministic_output"},
    {"lolwut", -1, kReadOnly | kFast, kNone, "5.0.0", Lolwut, "Returns the name and the version."},
    {"psync", -3, kAdmin | kNoScript | kStale | kNoAsyncLoading | kNoMulti, kNone, "2.8.0", Replication,
     "Starts or resumes replication; sent by replicas."},
    {"replconf", -1, kAdmin | kNoScript | kLoading | kStale | kAllowBusy, kNone, "3.0.0",
     Replication, "Passes replication settings and offsets to the primary; sent by replicas."},
    {"replicaof", 3, kAdmin | kNoScript | kStale | kNoAsyncLoading, kNone, "5.0.0", Replication,
     "Makes this server a replica of another, or promotes it to primary."},
    {"role", 1, kNoScript | kLoading | kStale | kFast, kAdministration, "2.8.12", Role,
     "Returns the replication role, with the primary or the replicas."},
    {"save", 1, kAdmin | kNoScript | kNoAsyncLoading | kNoMulti, kNone, "1.0.0", Save,
     "Writes an RDB snapshot, blocking other clients."},
    {"shutdown", -1, kAdmin | kNoScript | kLoading | kStale | kAllowBusy | kNoMulti, kNone,
     "1.0.0", Shutdown, "Shuts the server down."},
    {"slaveof", 3, kAdmin | kNoScript | kStale | kNoAsyncLoading, kNone, "1.0.0", Replication,
     "Makes this server a replica of another, or promotes it to primary."},
    {"sync", 1, kAdmin | kNoScript | kStale | kNoAsyncLoading | kNoMulti, kNone, "1.0.0", Replication,
     "Starts replication with a full sync; sent by replicas."},
    {"time", 1, kLoading | kStale | kFast, kNone, "2.6.0", Time, "Returns the server's time.", {},
     "", "nondeterministic_output"},
    {"wait", 3, kBlocking, kConnection, "3.0.0", Wait, "Blocks until replicas have acknowledged this connection's writes.",
     {}, "", "request_policy:all_shards response_policy:agg_min"},
    {"waitaof", 4, kBlocking, kConnection, "7.2.0", WaitAof,
     "Blocks until this connection's writes are synced to append-only files.", {}, "",
     "request_policy:all_shards response_policy:agg_min"},
};
// clang-format on

}  // namespace

int64_t CountAcknowledged(const DataState& data, int64_t offset) {
  return std::count_if(data.followers.begin(), data.followers.end(),
                       [&](const ConnectedReplica& follower) {
                         return follower.online && follower.acknowledged >= offset;
                       });
}

void BeginWait(Call& call, Session::Wait wait, int64_t timeout_ms) {
  constexpr int64_t kMaxMs = int64_t{1} << 40;
  call.session.wait = wait;
  call.session.wait_until =
      timeout_ms == 0 || timeout_ms > kMaxMs ? kNever : call.data.now.mono + Millis(timeout_ms);
  call.data.acknowledgement_wanted = true;
}

bool HasCopies(const DataState& data, const Session& session) {
  // Copies will no longer be counted, nor the file synced.
  if (data.replica || (session.wait_disk.value_or(0) > 0 && !data.aof.on)) return true;
  const Copies copies = CopiesOf(data, session);
  return copies.replicas >= session.wait_replicas &&
         (!session.wait_disk || copies.here >= *session.wait_disk);
}

void ReplyWithCopies(const DataState& data, const Session& session, ReplyWriter* reply) {
  if (data.replica) {
    return reply->Error("UNBLOCKED force unblock from blocking operation, instance state changed");
  }
  if (session.wait_disk.value_or(0) > 0 && !data.aof.on) return reply->Error(kNoFileToSync);
  const Copies copies = CopiesOf(data, session);
  if (session.wait_disk) {
    reply->Array(2);
    reply->Integer(copies.here);
  }
  reply->Integer(copies.replicas);
}

std::span<const Command> ServerCommands() { return kServerCommands; }

}  // namespace gossamer
