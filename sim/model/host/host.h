// The state of one simulated host, and the types that the parts of Hosts (hosts.h) share.
//
// Thread safety: a Host belongs to one thread at a time. Errors: none.
#ifndef GOSSAMER_SIM_MODEL_HOST_HOST_H_
#define GOSSAMER_SIM_MODEL_HOST_HOST_H_

#include <bitset>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <vector>

#include "absl/container/inlined_vector.h"
#include "core/base/enum_names.h"
#include "core/cluster/cluster_node.h"
#include "sim/engine/event_queue.h"
#include "sim/engine/trace.h"
#include "sim/model/common/observer.h"
#include "sim/model/common/run_options.h"
#include "sim/model/host/disk.h"
#include "sim/model/host/loop_timers.h"
#include "sim/model/host/node_clock.h"

namespace gossamer::sim {

// One thing that an event loop has to handle.
struct HostInput {
  enum class Kind : uint8_t { kTick, kMessage, kBadFrame, kLinkUp, kLinkDown, kQueue, kPersisted };
  Kind kind = Kind::kTick;
  uint8_t code = 0;  // FrameError, LinkError or PersistResult
  uint32_t peer = 0;
  LinkId link;
  Instant arrived;
  uint64_t number = 0;  // bytes queued, or a ticket
  MessageRef message;
};

// What a turn takes, in nanoseconds: first the work, with what it waits for the disk, then the
// writes to links, one by one.
struct TurnCost {
  int64_t work = 0;
  int64_t disk = 0;
  int64_t writes = 0;
};

// A message that may leave only when a write is done.
struct HeldSend {
  Ticket after;
  LinkId link;
  MessageRef message;
};

// The refusals of a node's last connects in bulk, which it has yet to notice (bulk_refusals.h).
struct PendingRefusals {
  struct Entry {
    NodeKey peer;
    uint16_t index = 0;  // of the peer's host
    uint16_t step = 0;   // it is noticed this many Refusals::kStep after `origin`
    bool shown = false;  // already reported to the network tap
  };

  Instant next = kNever;  // when the first of them is noticed
  Instant origin;
  std::vector<Entry> entries;
  absl::InlinedVector<uint64_t, 2> steps;  // a bit for each step in which one is noticed
  uint64_t topology_version = 0;           // the version when peers were put in bulk; 0: none are
};

// kReply is the data thread, between a command and its reply.
enum class NodeThread : uint8_t { kBus, kData, kReply };

// One machine and the process on it.
struct Host : NodeClock {
  std::unique_ptr<ClusterNode> node;  // null while no process runs
  NodeKey key;                        // the name of `node`
  Instant due = kNever;               // its cron, as the node's own clock has it; kNever: not armed
  LoopTimers timers;                  // where the next cron counts from the end of the last one
  PendingRefusals refusals;
  bool dozing = false;  // the cron is due, and the loop sleeps on for a moment
  bool paused = false;
  std::vector<uint32_t> paused_by;
  bool lost = false;    // the machine is gone
  bool waking = false;  // a wake event is under way
  bool tick_waiting = false;
  uint32_t accepts_waiting = 0;
  uint32_t incarnation = 0;
  uint32_t shard = 0;            // its initial shard
  HostTables* tables = nullptr;  // of its lane
  std::vector<HostInput> inbox;
  std::vector<HeldSend> held;
  // The last save whose held messages were released. The disk may be further ahead until the node
  // learns of that; messages sent meanwhile must not overtake held ones.
  Ticket released;
  Disk disk;
  ClusterOptions options;
  Rules rules;
  // The last process's memory and clock at its end, in place of a copy of what its disk holds.
  std::unique_ptr<ClusterNode> remains;
  Now died;
  bool died_with_host = false;
  bool clean_shutdown = false;
  std::optional<uint32_t> successor;        // the replica told to take over after this shutdown
  bool saves_no_data = false;               // the next process finds only a nodes.conf
  bool loses_sync_conf = false;             // the next process does not find it
  bool moved = false;                       // the next process has another address
  bool gives_up_address = false;            // when the process ends
  LoadedData loaded = LoadedData::kLatest;  // what this process loaded, without a workload
  // The effects that a lane could not execute in a turn, and the turn's cost so far.
  std::vector<Effect> effects_left;
  TurnCost cost_so_far;
  uint64_t crons = 0;                                    // run by all processes of this host
  std::optional<Duration> link_down_for = std::nullopt;  // see NodeOverride
  int64_t start_offset = 0;  // its replication offset when a formed cluster or a layout starts
  std::bitset<kCount<RarePath>> rare_paths = {};  // paths taken by its earlier processes
  bool is_guest = false;                          // `node` only mirrors a real program (guests.h)
  std::string named_rules = {};       // by an override or a restart; they select the program
  BlockedInterval last_blocked = {};  // by an fsync of nodes.conf
  std::map<std::string, std::string> edited_directives = {};  // in its configuration file
  std::shared_ptr<const NodesConf> restored_conf = nullptr;   // for the next process
  FileChanges file_changes = {};                              // that the next process finds
  bool tears_next_write = false;      // the process is killed during its next write to a file
  Instant saving_until = {kLongAgo};  // its one thread waits for an fsync of nodes.conf
  bool has_agent = false;  // of the Helm chart, which decides when its process starts and stops
  std::map<std::string, std::string> agent_directives = {};  // they override the others
};

// Says whether the node saves nodes.conf in its event loop.
inline bool SavesInline(const Host& host) {
  return host.rules.saves_inline &&
         !(host.rules.best_effort_in_background && host.options.best_effort_saves);
}

// Returns how long a save of nodes.conf with an fsync blocks the node. Valkey and Redis save in
// their event loop. A usual fsync is part of the CPU costs, if any.
inline Duration BlockingSaveTime(const Host& host, Instant now) {
  constexpr Duration kUsualFsync = Millis(1);
  const Duration wait = SavesInline(host) ? host.disk.SyncTime(now) : Duration{};
  return wait > kUsualFsync ? wait : Duration{};
}

// Says whether the server has atomic slot migration and `shutdown-on-sigterm failover`.
inline bool IsValkey9OrLater(const Rules& rules) {
  return rules.name.starts_with("valkey-9") || rules.name == "gossamer";
}

inline bool ExitsOnSave(const Host& host) {
  return host.disk.fails_save() && host.rules.saves_inline && !host.options.best_effort_saves;
}

// What hosts need of the run that they are part of. All of it outlives them.
struct RunContext {
  EventQueue* queue = nullptr;
  Trace* trace = nullptr;
  HostTables* tables = nullptr;
  const std::vector<Observer*>* observers = nullptr;
  TrafficTotals* traffic = nullptr;
  uint64_t seed = 1;
};

// What a view of the hosts needs from the lane that runs it (lane.h).
class HostLane {
 public:
  virtual ~HostLane() = default;
  // Defers an event to the main thread, and with it all later ones of its shard in this window.
  virtual void Leave(const TimedEvent& event) = 0;
  // Takes the messages of a finished turn. Only their sender's lane may release them.
  virtual void Retire(std::span<HostInput> inputs) = 0;
};

// Identifies one end of a link in the trace.
inline uint64_t TracedLink(uint32_t node, LinkId link) {
  return (uint64_t{node} << 32) | link.value;
}

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_MODEL_HOST_HOST_H_
