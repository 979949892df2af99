// RunOptions say how a run is carried out, and RunResult what comes out of it besides what
// observers saw. Thread safety: values.
#ifndef GOSSAMER_SIM_MODEL_COMMON_RUN_OPTIONS_H_
#define GOSSAMER_SIM_MODEL_COMMON_RUN_OPTIONS_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "core/base/hash.h"
#include "core/base/time.h"
#include "core/bus/types.h"
#include "core/cluster/settings/bugs.h"
#include "sim/clients/client_result.h"
#include "sim/engine/trace.h"
#include "sim/model/common/observer.h"
#include "sim/scenario/types/scenario.h"

namespace gossamer::sim {

class ThreadPool;
class Application;
class GuestPrograms;
class NetworkTap;
namespace app {
struct ApplicationLog;
}  // namespace app

enum class Transport : uint8_t { kTyped, kWire, kShadow };

struct RunOptions {
  uint64_t seed = 1;
  Transport transport = Transport::kTyped;
  std::optional<std::string> rules;  // overrides the scenario's base
  std::vector<Bug> bugs;             // planted in all nodes, beside the scenario's
  std::optional<CpuSpec> cpu;
  std::optional<Duration> stop_at;  // virtual time at which the run ends early
  uint64_t max_events = 0;          // 0: no limit
  uint32_t shadow_every =
      8;  // in shadow transport: one message in so many, chosen by the seed, is checked
  bool digest = true;         // off only to measure its cost
  TraceSink* sink = nullptr;  // is given the trace; must outlive the world
  NetworkTap* tap = nullptr;  // is shown every packet; must outlive the world
  // Clusters of at least this many nodes retry dead peers in bulk (host/bulk_refusals.h). This
  // changes the digest and the number of events, but not what any node does.
  size_t bulk_connects_from = 256;
  // Shares the work, and must outlive the world. With a crew, an observer that hears of a node's
  // event or vote may look only at that node's shard: others may be up to a millisecond ahead.
  ThreadPool* crew = nullptr;
  // The nodes run these in place of the model. Then `transport`, `bugs`, `cpu` and `tap` must keep
  // their defaults.
  std::shared_ptr<const GuestPrograms> programs = nullptr;
  // With a workload and an Examiner, as RunRecorder has one, the cluster is healed after
  // Observer::OnEnd, and a client reads the keys. That changes no time and no digest, but the nodes
  // run on. Without it, the keys are taken from the nodes' memory and files, and an unreadable one
  // is no violation.
  bool final_read = false;
  // The user's own client program. REQUIRES: the scenario has `app`.
  std::shared_ptr<const Application> application = nullptr;
  bool keeps_files = false;  // see ProgramReport::files
};

// RunEnd says why a run ended. A program that interrupts a run because the cluster has settled
// (RunRecorder::Settled) replaces kInterrupted by kSettled.
enum class RunEnd : uint8_t { kDuration, kStopAt, kMaxEvents, kInterrupted, kSettled };

struct TrafficTotals {
  std::array<uint64_t, kMessageTypes + 1> messages{};  // delivered, by type
  std::array<uint64_t, kMessageTypes + 1> bytes{};
  std::array<uint64_t, kMessageTypes + 1> entries{};  // gossip entries in them
  uint64_t events = 0;                                // simulator events
  uint64_t connects = 0;
  uint64_t shadow_checked = 0;
};

// MemoryByKind holds peak bytes. The peak of each kind is taken on its own, at full virtual
// seconds.
struct MemoryByKind {
  uint64_t peer_tables = 0;
  uint64_t failure_reports = 0;
  uint64_t slot_maps = 0;
  uint64_t connections = 0;
  uint64_t messages = 0;
  uint64_t shared_facts = 0;
  uint64_t names = 0;
  uint64_t events = 0;
};

// SharedWork says how the events of a run were shared among threads. Nothing else of a result but
// its memory depends on their number.
struct SharedWork {
  uint64_t threads = 1;
  uint64_t in_lanes = 0;
  uint64_t in_busiest_lane = 0;  // summed over all windows
  uint64_t alone = 0;            // while the other threads waited
};

// The state of a node at the end of a run, in its own view.
struct FinalNodeState {
  bool running = false;
  NodeIndex primary;     // that it replicates; invalid for a primary, or if that is not simulated
  uint32_t slots = 0;    // that it owns
  bool link_up = false;  // it is a replica that has finished its sync
};

struct RunResult {
  RunEnd end = RunEnd::kDuration;
  Instant ended_at;
  Digest digest;
  TrafficTotals traffic;
  MemoryByKind memory;
  SharedWork work;
  // Null without a workload that has clients, and without an Examiner among the observers.
  std::shared_ptr<const ClientResult> clients;
  uint64_t codec_mismatches = 0;  // shadow or wire transport found a difference
  // The sorted shards that went on without any of their data after a restart or a failover.
  std::vector<int64_t> emptied_shards;
  std::vector<FinalNodeState> final_nodes = {};  // by node index
  // The rest concerns RunOptions::programs.
  std::vector<ProgramFailure> program_failures = {};
  // Why the run could not go on. It is kUnavailable if the real machine is the cause.
  absl::Status error = {};
  // Null without RunOptions::application. A RunReport has the judgment in its place.
  std::shared_ptr<const app::ApplicationLog> application = nullptr;
  // The sorted shards that a restart may have erased, but that had no keys to show it.
  std::vector<int64_t> unverified_shards = {};
  uint64_t lost_initial_keys = 0;                           // see WorkloadSpec::initial_keys
  std::shared_ptr<const ProgramReport> programs = nullptr;  // null without RunOptions::programs
  // What `clients` would be for an application alone. Either counts the application's writes.
  std::shared_ptr<const ClientResult> application_writes = nullptr;

  const ClientResult* writes() const { return (clients ? clients : application_writes).get(); }
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_MODEL_COMMON_RUN_OPTIONS_H_
