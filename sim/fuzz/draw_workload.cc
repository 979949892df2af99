#include "sim/fuzz/draw_workload.h"

#include <algorithm>
#include <string_view>
#include <vector>

#include "core/base/integer_text.h"
#include "core/sync/state/options.h"
#include "sim/fuzz/one_of.h"
#include "sim/scenario/expect/run_length.h"
#include "sim/scenario/load/keys.h"
#include "sim/scenario/types/client_library.h"
#include "sim/scenario/types/node_options.h"

namespace gossamer::sim {
namespace {

struct DirectiveRow {
  std::string_view name;
  std::vector<std::string_view> values;
};

// A run may start with any of these, and an operator may set them later.
const std::vector<DirectiveRow>& DirectiveRows() {
  static const std::vector<DirectiveRow> kRows = {
      {"aof-use-rdb-preamble", {"no"}},
      {"auto-aof-rewrite-min-size", {"4kb", "64kb"}},
      {"client-output-buffer-limit", {"replica 256kb 128kb 1"}},
      {"data-plane-stall-timeout", {"500"}},
      {"dual-channel-replication-enabled", {"yes"}},
      {"maxmemory", {"4kb", "16kb", "128kb"}},
      {"maxmemory-policy", {"allkeys-lru", "allkeys-random", "volatile-ttl"}},
      {"no-appendfsync-on-rewrite", {"yes"}},
      {"rdb-key-save-delay", {"1000", "20000"}},
      {"repl-backlog-size", {"16kb"}},
      {"repl-diskless-load", {"swapdb", "flush-before-load"}},
      {"repl-diskless-sync", {"no"}},
      {"repl-diskless-sync-delay", {"1"}},
      {"repl-timeout", {"2", "12"}},
      {"replica-serve-stale-data", {"no"}},
      {"save", {"1 1", "5 10"}},
      {"shutdown-timeout", {"0", "1"}},
  };
  return kRows;
}

void DrawDirectives(Rng* rng, WorkloadSpec* w) {
  for (const DirectiveRow& row : DirectiveRows()) {
    if (rng->Chance(1, 5)) w->server[std::string(row.name)] = OneOf(rng, row.values);
  }
  // A memory limit without a policy only refuses writes.
  if (w->server.contains("maxmemory") && rng->Chance(1, 2)) {
    w->server.try_emplace("maxmemory-policy", "allkeys-lru");
  }
  // Faults also hit replicas that are loading a full sync.
  if (rng->Chance(1, 2)) w->server["key-load-delay"] = "30000";
  if (rng->Chance(1, 6)) w->server["dual-channel-replication-enabled"] = "yes";
  // The default is a multiple of these node timeouts.
  if (rng->Chance(1, 2)) w->server["data-plane-stall-timeout"] = "500";
}

void DrawMixedClients(Rng* rng, Scenario* s) {
  s->replication = {.lag = OneOf<Duration>(rng, {Millis(1), Millis(1), Millis(200)})};
  WorkloadSpec& w = *s->workload;
  w.clients = 2;
  w.rate = OneOf<int64_t>(rng, {5, 20});
  w.keys = 30;
  w.value_bytes = OneOf<int64_t>(rng, {64, 64, 64, 20'000});
  w.persistence = static_cast<WorkloadSpec::Persistence>(rng->Below(6));
  if (s->replicas_per_shard > 0 && rng->Chance(1, 6)) w.wait_replicas = 1;
  if (s->replicas_per_shard > 0 && rng->Chance(1, 10)) w.min_replicas_to_write = 1;
  if (rng->Chance(1, 4)) {
    w.socket_buffer_bytes = w.value_bytes > 64 ? 8192 : OneOf<int64_t>(rng, {64, 1024});
  }
  DrawDirectives(rng, &w);
  MixedSpec& mixed = w.mixed.emplace();
  mixed.clients = rng->Between(2, 5);
  mixed.rate = OneOf<int64_t>(rng, {20, 60});
  mixed.tags = OneOf<int64_t>(rng, {1, 1, 2, 3, 6});
  if (rng->Chance(1, 2)) return;
  for (const std::string_view family : SchemaSection(Section::kMixed).Find("commands")->words()) {
    if (rng->Chance(1, 2)) mixed.commands.emplace_back(family);
  }
}

void DrawSyncDirectives(Rng* rng, Scenario* s) {
  WorkloadSpec& w = *s->workload;
  w.server["sync-replication"] = "yes";
  if (rng->Chance(1, 2)) w.server["sync-reads"] = "confirmed";
  if (s->replicas_per_shard > 0 && rng->Chance(1, 4)) w.server["min-sync-replicas"] = "1";
  if (Rng(s->seed, "fuzz-restart-alone").Chance(1, 4)) w.server["sync-restart-alone"] = "yes";
  if (rng->Chance(1, 3)) w.server["sync-witnesses"] = OneOf<std::string>(rng, {"1", "2", "3"});
  // The default is as long as the shortest node timeout, so a failover would precede most drops.
  if (rng->Chance(2, 3)) {
    w.server["sync-replica-timeout"] = OneOf<std::string>(rng, {"300", "300", "300", "3000"});
  }
  // A shard whose copies do not outlast a restart soon stays down, and then shows nothing more.
  if (rng->Chance(1, 3)) w.persistence = WorkloadSpec::Persistence::kAofAlways;
  if (rng->Chance(1, 4)) w.persistence = WorkloadSpec::Persistence::kNone;
  w.rate = 20;
  if (rng->Chance(1, 2)) return;
  // Such clients soon reach every member that claims the slots.
  w.clients = 6;
  w.policy.timeout = Millis(500);
  w.policy.refresh_every = Millis(500);
}

}  // namespace

void DrawWorkload(Profile profile, Scenario* s) {
  Rng rng(s->seed, "fuzz-workload");
  s->replication.write_bytes_per_s = 0;
  WorkloadSpec& w = s->workload.emplace();
  w.policy = FindLibrary(w.library).policy;
  w.reads = {300'000};
  if (profile == Profile::kProtocol) {
    w.rate = OneOf<int64_t>(&rng, {5, 10, 10, 50});
    w.keys = 100;
    w.persistence = static_cast<WorkloadSpec::Persistence>(rng.Below(3));
    return;
  }
  DrawMixedClients(&rng, s);
  if (profile == Profile::kSync) DrawSyncDirectives(&rng, s);
}

void DrawDeployment(const ClassSet& on, Scenario* s) {
  Rng rng(s->seed, "fuzz-deployment");
  const auto has = [&on](Feature feature) { return on.test(ClassOf(feature)); };
  if (has(Feature::kThreadDelays))
    s->thread_delay = OneOf<Duration>(&rng, {Micros(500), Millis(4), Millis(20)});
  if (!s->workload) return;
  if (has(Feature::kUsers)) {
    const auto default_user = OneOf<std::string>(
        &rng, {"default off", "default off", "default on nopass ~* &* +@read +@connection",
               "default on nopass ~* &* +@all"});
    s->workload->server["user"] = default_user + "\nreplicator on >secret ~* &* +@all";
    s->workload->server["primaryuser"] = "replicator";
    s->workload->server["primaryauth"] = "secret";
  }
  if (!s->workload->mixed) return;
  MixedSpec& mixed = *s->workload->mixed;
  if (has(Feature::kDatabases)) mixed.databases = OneOf<int64_t>(&rng, {2, 3, 16});
  if (has(Feature::kSubscribers)) mixed.subscribers = rng.Between(2, 6);
  if (has(Feature::kConsumers)) mixed.consumers = rng.Between(1, 4);
  mixed.functions = has(Feature::kFunctions);
}

std::string DrawConfigSet(Rng* rng) {
  const DirectiveRow row = OneOf(rng, DirectiveRows());
  return "CONFIG SET " + std::string(row.name) + " '" + std::string(OneOf(rng, row.values)) + "'";
}

bool CommitsInTime(const Scenario& s) {
  // In the replication stream, beside the values of the plain clients.
  constexpr int64_t kRequestBytes = 200;
  const WorkloadSpec& w = *s.workload;
  const bool syncs_always =
      w.persistence == WorkloadSpec::Persistence::kAofAlways ||
      std::ranges::count(s.timeline, "CONFIG SET appendfsync always", &TimelineItem::command) > 0;
  // The primary and the replica each end an fsync before their own, and the primary one more
  // before it reads the acknowledgement.
  const Duration disks = syncs_always ? s.fsync * 5 : Duration{};
  const Duration round_trip = s.replication.lag + LongestWay(s) * 2;
  const Duration commit = disks + round_trip * (1 + w.value_bytes / w.socket_buffer_bytes);
  // A round trip carries one socket buffer, and the queue must not grow.
  const int64_t bytes_per_s = w.rate * w.value_bytes + (w.rate + w.mixed->rate) * kRequestBytes;
  const bool keeps_up = (round_trip + disks) * bytes_per_s < Seconds(w.socket_buffer_bytes);
  // A replica that is overdue but may not be dropped makes the primary refuse writes.
  const auto timeout = w.server.find("sync-replica-timeout");
  const Duration replica_timeout =
      Millis(timeout == w.server.end() ? sync_replication::Options().replica_timeout_ms
                                       : ParseInteger(timeout->second).value_or(0));
  if (w.server.contains("min-sync-replicas") && commit + s.fsync >= replica_timeout) return false;
  return keeps_up && commit < std::min(w.policy.timeout, OptionsOf(s.config).node_timeout);
}

}  // namespace gossamer::sim
