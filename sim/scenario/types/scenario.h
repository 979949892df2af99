// A Scenario says, as data, what one simulated cluster is, what happens to it, and what must hold.
//
// The loader (loader.h) makes it from YAML or JSON and has checked every value; the world
// (sim/model/world.h) runs it. Every item keeps its place in the file for messages. SOURCE:
// tools/manual/simulator/scenarios.md. Thread safety: values.
#ifndef GOSSAMER_SIM_SCENARIO_TYPES_SCENARIO_H_
#define GOSSAMER_SIM_SCENARIO_TYPES_SCENARIO_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/base/enum_names.h"
#include "core/base/time.h"
#include "core/cluster/settings/bugs.h"
#include "core/cluster/settings/options.h"
#include "core/cluster/settings/rules.h"

namespace gossamer {
struct NodesConf;
}  // namespace gossamer

namespace gossamer::sim {

// A SourcePlace says where something stands in the scenario file, 1-based. All places are equal, as
// scenarios that say the same are the same, wherever they say it.
struct SourcePlace {
  int line = 0;
  int column = 0;
  friend bool operator==(SourcePlace, SourcePlace) { return true; }
};

// A Ppm is a share in parts per million, so that no float enters the model. 5 % is 50 000.
struct Ppm {
  uint32_t value = 0;
  friend bool operator==(Ppm, Ppm) = default;
};

// A LatencySpec gives a distribution by integer quantiles: (quantile in ppm, value), rising in
// both. One point is a constant. Values between two points are linear; below the first point the
// first value counts, above the last the last.
struct LatencySpec {
  std::vector<std::pair<uint32_t, Duration>> quantiles;

  friend bool operator==(const LatencySpec&, const LatencySpec&) = default;
};

// A Target selects nodes. All given conditions must hold; then `percent`, `count` or `one` draws
// among the matches from the scenario's stream. Without them all matches are taken.
struct Target {
  enum class Role : uint8_t { kAny, kPrimary, kReplica };
  enum class Of : uint8_t { kNodes, kPrimaries, kReplicas, kShards };
  // Of a group with Sentinels. The other conditions describe the host, whose role is its server's.
  enum class Process : uint8_t { kServer, kSentinel, kHost };

  Role role = Role::kAny;          // the role at the moment of selection, in the node's own view
  std::vector<int64_t> shards;     // empty: any
  std::vector<std::string> zones;  // empty: any
  std::vector<std::string> hosts;  // empty: any
  std::vector<int64_t> nodes;      // node indexes, empty: any
  std::optional<bool> killed;      // true: only nodes that are down
  Of of = Of::kNodes;              // what percent and count refer to
  std::optional<Ppm> percent;      // rounded up
  std::optional<int64_t> count;
  bool keep_one_per_shard = false;  // never all live nodes of a shard
  SourcePlace place;
  bool triggered = false;  // only the node on which the item's trigger happened
  Process process = Process::kServer;

  friend bool operator==(const Target&, const Target&) = default;
};

enum class FaultKind : uint8_t {
  kKill,
  kHostLoss,
  kPause,
  kSlow,
  kShutdown,
  kPartition,
  kDelay,
  kLoss,
  kDuplicate,
  kCorrupt,
  kReorder,
  kSlice,
  kBandwidth,
  kResetConnection,
  kBlackhole,
  kDiskStall,
  kDiskFull,
  kDiskCorrupt,
  kClockSkew,
  kStall,
  kDiskError,
  kSyscallError,
  kFileDamage,
};
// Each kind has a row in the fault table (sim/scenario/schema/fault_table.h).
inline constexpr size_t kFaultKinds = kCount<FaultKind>;
enum class ActionKind : uint8_t {
  kRestart,
  kFailover,
  kMeet,
  kForget,
  kReset,
  kReplicate,
  kRollingRestart,
  kAddressChange,
  kConfigSet,
  kMigrateSlots,
  kCommand,
  kAddNode,
  kRemoveNode,
  kRebalance,
  kWait,
  kEditConfig,
  kCopyDisk,
  kReconcile,
};
// What an operator waits for. sim/scenario/schema/words.cc describes each.
enum class Condition : uint8_t {
  kAccepted,
  kRunning,
  kStopped,
  kClusterOk,
  kPrimary,
  kLinkUp,
  kSyncReady,
  kSyncOff,
  kSeatsMoved,
};

// kTo hits only what the target, or the first side, sends to the others; kFrom only what the others
// send to it.
enum class Direction : uint8_t { kBoth, kTo, kFrom };
// The shape says which links inside a target are hit:
//
// - kSides: none, but those to all other nodes.
// - kHalves: those between two halves that are drawn.
// - kBridge: the same, but one node, which is drawn, sees both halves.
// - kIsolate: all, and those to the others.
// - kRing: those between nodes that are far apart on a circle that is drawn, so that each node
//   still sees a majority, and no two the same one.
enum class PartitionShape : uint8_t { kSides, kHalves, kBridge, kIsolate, kRing };

// A fault without `for` lasts so long: an hour more than the longest scenario.
inline constexpr Duration kEndless = Seconds((30 * 24 + 1) * 3600);

// A PodSpec says how an item stops a process, and what is different when it returns.
struct PodSpec {
  // kReused is an address that another node has given up, if there is one, and otherwise a new one.
  enum class Address : uint8_t { kSame, kNew, kReused };
  enum class Stop : uint8_t { kShutdown, kKill };
  enum class OnSigterm : uint8_t { kDefault, kFailover };
  enum class Order : uint8_t { kIndex, kReplicasFirst, kOrdinal };
  enum class Restore : uint8_t { kNothing, kData, kDisk };

  Address address = Address::kSame;
  std::optional<std::string> rules;  // that the node follows from then on
  std::vector<Bug> bugs;             // beside these rules
  OnSigterm on_sigterm = OnSigterm::kDefault;
  bool with_data = true;  // false: no persistence, so it returns with its nodes.conf but no keys
  bool with_sync_conf = true;  // false: that file is deleted while the node is down
  // Only a rolling restart has these.
  Stop stop = Stop::kShutdown;
  Duration down = Seconds(1);
  Order order = Order::kIndex;
  bool failover_first = true;
  bool wait_for_sync = false;  // before the next node stops, as a readiness probe does

  Restore restore = Restore::kNothing;            // which files come from the last copy-disk
  std::optional<int64_t> copy_of = std::nullopt;  // the node that was copied; none: this one
  bool torn_write = false;  // a kill waits for the next write to a file, and ends it in the middle

  friend bool operator==(const PodSpec&, const PodSpec&) = default;
};

// A FileDamage says what happens to some files of a node before its next start.
struct FileDamage {
  enum class Kind : uint8_t { kDelete, kTruncate, kRollback, kFlipBit, kSwap };
  // kAof is the incremental part of the append-only file.
  enum class Files : uint8_t {
    kAll,
    kData,
    kAof,
    kAofBase,
    kAofManifest,
    kRdb,
    kNodesConf,
    kSyncConf,
    kNodesConfMode,
  };

  Kind kind = Kind::kDelete;
  Files files = Files::kData;
  std::optional<int64_t> byte = std::nullopt;  // of a cut or a flip, in all the files together

  friend bool operator==(const FileDamage&, const FileDamage&) = default;
};

// A TimelineItem is one line of the timeline: a fault or an action. Fields that its kind does not
// use keep their defaults.
struct TimelineItem {
  Duration at;                     // with a spread: the earliest moment
  Duration spread;                 // the moment is drawn from [at, at + spread]
  std::optional<Duration> length;  // `for`: the fault is undone after it
  bool is_fault = true;
  FaultKind fault = FaultKind::kKill;
  ActionKind action = ActionKind::kRestart;
  Target target;
  std::vector<Target>
      between;  // partition, delay, loss, ...: the sides; empty: target against all others
  Direction direction = Direction::kBoth;
  PartitionShape shape = PartitionShape::kSides;
  LatencySpec latency;            // delay, reorder; slice: between two pieces
  Duration jitter;                // delay: so much more or less
  Ppm probability;                // loss, duplicate, corrupt, reorder, the errors
  Duration burst;                 // loss, ...: packets of one path share their luck for so long
  Ppm correlation{1'000'000};     // and how many of them do
  int64_t piece_bytes = 0;        // slice
  uint64_t rate_bytes_per_s = 0;  // bandwidth
  uint32_t factor = 1;            // slow: service times are this many times longer
  Duration offset;                // clock-skew: jump of the wall clock
  Duration drift;                 // clock-skew: what it gains in each second
  bool with_disk = true;          // restart
  PodSpec pod;                    // kill, host-loss, shutdown, restart, rolling-restart
  std::string mode;               // one of the kind's KindInfo::modes; empty: the first
  std::optional<Target> to;       // meet, forget, replicate: the other node
  std::map<std::string, std::string>
      config;                       // config-set: cluster-* option to text, as ApplyOption reads it
  std::vector<int64_t> slots;       // migrate-slots: rising
  std::string command;              // command: its arguments, as SplitQuotedWords reads them
  std::optional<int64_t> to_shard;  // add-node: the shard of a new replica; none: a new shard
  int64_t replicas = 0;             // add-node: of the new shard
  SourcePlace place;
  std::string text;  // one line for reports: "kill 10% of nodes"
  // A trigger (triggers.h). The item then happens `delay` after the first one in [at, latest()),
  // but not after latest(). Without one it hits no node.
  std::string when = {};
  Duration delay = {};
  // The items of a procedure begin in order, each `delay` after the step before it has finished.
  // A concurrent item is not a step: nothing waits for it.
  std::string procedure = {};
  bool concurrent = false;
  std::optional<Condition> until = std::nullopt;   // the action is repeated until this holds
  Duration timeout = Seconds(60);                  // of `until`
  std::map<std::string, std::string> server = {};  // edit-config: directives
  bool reset_first = false;                        // remove-node
  FileDamage damage = {};  // file-damage; a swap takes the files of `pod.copy_of`

  Duration latest() const { return at + spread; }
  bool is_step() const { return !procedure.empty() && !concurrent; }
  bool Is(ActionKind kind) const { return !is_fault && action == kind; }
  bool Is(FaultKind kind) const { return is_fault && fault == kind; }

  friend bool operator==(const TimelineItem&, const TimelineItem&) = default;
};

enum class ExpectKind : uint8_t { kState, kEvent, kMetric, kInvariant, kOutput };

// An expectation is one thing that must hold. Its kind decides which fields count:
//
// - kState: `name` is covered, converged or ok; it is true at `by`, or `within` a time from `after`
//   on.
// - kEvent: `name` is an event's name, `about` is live, victims or any. It happens `never`, or
//   `min` to `max` times, or, with none of these, at least once.
// - kMetric: `name` is a metric's name; `min` and `max` are in its own unit, durations in µs.
// - kInvariant: `name` is all or a checker's name.
// - kOutput: `name` is a text. The application's lines that contain it are counted like an event.
struct Expectation {
  ExpectKind kind = ExpectKind::kState;
  std::string name;
  std::string about = "any";
  bool never = false;
  std::optional<Duration> within;
  std::optional<Duration> after;  // counted from here, default: the first incident
  std::optional<Duration> by;     // virtual time; `end` is the duration
  std::optional<int64_t> min;
  std::optional<int64_t> max;
  SourcePlace place;
  std::string text;
  bool is_default_limit = false;         // version 2 has added it; it is not in the file
  std::vector<std::string> except = {};  // the invariants that `all` leaves out

  friend bool operator==(const Expectation&, const Expectation&) = default;
};

enum class StartKind : uint8_t { kFormed, kCold, kMeet, kNodesConf };

// A NodeOverride gives some nodes other options, rules or bugs.
struct NodeOverride {
  Target target;
  std::map<std::string, std::string> config;
  std::optional<std::string> rules;
  std::vector<Bug> bugs;  // beside these rules, in place of the scenario's bugs
  // The replication link of these nodes has been down for so long at the start, and they never
  // connect to a primary again, as with a wrong primaryauth. kEndless: they have never synced.
  std::optional<Duration> link_down_for = std::nullopt;

  friend bool operator==(const NodeOverride&, const NodeOverride&) = default;
};

// A HostSpec is a named machine that nodes share. It lies in one zone.
struct HostSpec {
  std::string name;
  std::vector<int64_t> nodes;  // rising; empty in a generated cluster, where the model places them

  friend bool operator==(const HostSpec&, const HostSpec&) = default;
};

struct CpuSpec {
  std::string preset = "none";          // a word of list cpus
  uint32_t scale_percent = 100;         // of what the processor does
  uint32_t memory_scale_percent = 100;  // of what waits for memory
  uint32_t cores_per_machine = 0;       // 0: each node has a core of its own
  uint32_t nodes_per_machine = 1;
  bool shared_cache = true;  // an idle core takes who waits for another
  Ppm background;            // share of each core that others take

  friend bool operator==(const CpuSpec&, const CpuSpec&) = default;
};

struct ReplicationSpec {
  uint64_t write_bytes_per_s = 0;  // per primary
  Duration lag = Millis(1);

  friend bool operator==(const ReplicationSpec&, const ReplicationSpec&) = default;
};

// A DataSpec gives the nodes of a scenario without a workload an amount of data, but no keys.
struct DataSpec {
  uint64_t shard_bytes = 0;  // of keys and values, in an average shard of the start
  // A speed of 0 is the measured one of the node's server (sim/model/host/data_size.h).
  uint64_t save_bytes_per_s = 0;
  uint64_t load_bytes_per_s = 0;
  uint64_t transfer_bytes_per_s = 0;
  uint64_t migrate_bytes_per_s = 0;  // key by key
  uint64_t backlog_bytes = uint64_t{10} << 20;
  // These are the parts of client-output-buffer-limit for replicas. A size of 0 is no limit.
  uint64_t hard_limit_bytes = uint64_t{256} << 20;
  uint64_t soft_limit_bytes = uint64_t{64} << 20;
  Duration soft_limit_time = Seconds(60);

  friend bool operator==(const DataSpec&, const DataSpec&) = default;
};

// A ClientPolicy is what a client library does when something goes wrong.
// The keys of sim/scenario/load/load_workload.cc describe the fields.
struct ClientPolicy {
  enum class OnClusterDown : uint8_t { kRefresh, kRetry, kFail };
  enum class RetryTarget : uint8_t { kOwner, kAnyPrimary, kSameNode, kAnyConnected };
  enum class OnRemovedNode : uint8_t { kWait, kRetry, kFail, kClosePool };
  enum class MapSource : uint8_t { kClusterSlots, kClusterNodes };
  enum class RefreshFrom : uint8_t { kRandom, kInOrder, kSeeds, kAll };

  Duration timeout = {};               // of one try; 0: the kernel's
  Duration give_up_after = {};         // of a request with all its tries; 0: never
  int64_t retries = 3;                 // after a lost connection, a timeout or CLUSTERDOWN
  Duration retry_delay = Millis(100);  // after a lost connection
  // Each further pause is twice as long, up to this one. Not above retry_delay: all are equal.
  Duration retry_delay_max = {};
  Duration cluster_down_delay = Millis(100);
  int64_t max_redirections = 5;
  int64_t refresh_after_moved = 1;  // the map is read again after so many MOVED; 0: never
  bool refresh_on_errors = true;    // and after a lost connection or CLUSTERDOWN
  Duration refresh_every = {};      // and regularly; 0: not
  Duration refresh_pause = {};      // but not twice within this time

  bool refresh_pause_limits_periodic = true;
  int64_t refresh_after_errors = 1;
  Duration refresh_timeout = Seconds(1);  // 0: `timeout`
  RefreshFrom refresh_from = RefreshFrom::kRandom;
  MapSource map_source = MapSource::kClusterSlots;
  Duration connect_timeout = {};  // 0: `timeout`
  OnClusterDown on_cluster_down = OnClusterDown::kRefresh;
  OnRemovedNode on_removed_node = OnRemovedNode::kWait;
  RetryTarget retry_target = RetryTarget::kOwner;
  bool retry_after_refresh = false;
  bool shared_retry_budget = false;
  bool follow_unknown_addresses = true;
  bool reads_skip_disconnected = false;
  Duration tcp_user_timeout = {};  // 0: the kernel's limit
  int64_t pool_size = 0;           // per client and address; 0: no limit
  Duration pool_timeout = {};      // 0: no limit
  bool wait_for_pool = true;
  bool moved_promotes_replica = false;
  bool queue_while_down = false;
  bool retry_unreachable = true;

  friend bool operator==(const ClientPolicy&, const ClientPolicy&) = default;
};

// A MixedSpec describes clients that use many commands on a few keys of their own.
struct MixedSpec {
  static constexpr int64_t kMaxTags = 16;
  // Returns the slot of the keys with the hash tag of that number. Three equal shards get the tags
  // in turn.
  static constexpr int64_t SlotOfTag(int64_t tag) { return tag * 5500 % 16384; }

  int64_t clients = 3;
  int64_t rate = 100;                 // pipelines a second, of all clients together
  int64_t tags = 3;                   // hash tags, each with one or two keys of every data type
  std::vector<std::string> commands;  // names of families; empty: all
  // The rest needs real programs.
  int64_t databases = 1;
  int64_t subscribers = 0;
  int64_t consumers = 0;   // further clients, which block for long
  bool functions = false;  // the clients load a library, and call it instead of scripts

  int64_t DatabaseOfTag(int64_t tag) const { return (tag + 1) % databases; }

  friend bool operator==(const MixedSpec&, const MixedSpec&) = default;
};

// A WorkloadSpec describes the clients of an application and what they ask for.
struct WorkloadSpec {
  enum class ReadFrom : uint8_t { kPrimary, kReplica, kAny };
  // What a node that starts again finds on its disk.
  enum class Persistence : uint8_t { kDumps, kNone, kAll, kAofAlways, kAofEverySecond, kAofNo };

  std::string library = "none";  // whose policy it is, but for what the file says
  int64_t clients = 10;
  int64_t rate = 1000;  // requests a second, of all clients together
  int64_t keys = 10'000;
  Ppm reads{800'000};
  int64_t value_bytes = 64;
  ClientPolicy policy;
  ReadFrom read_from = ReadFrom::kPrimary;
  int64_t wait_replicas = 0;  // of WAIT after each write; 0: no WAIT
  Duration wait_timeout = Millis(100);
  std::optional<Target> beside;  // clients run on the machines of these nodes
  Persistence persistence = Persistence::kDumps;
  int64_t min_replicas_to_write = 0;
  Duration min_replicas_max_lag = Seconds(10);
  // The same as the directive takes it, for which 0 turns the check off.
  int64_t min_replicas_max_lag_s() const {
    return min_replicas_max_lag < Seconds(1) ? 1 : min_replicas_max_lag.us / Seconds(1).us;
  }
  std::map<std::string, std::string> server;  // directives of all nodes, as CONFIG SET takes them
  int64_t socket_buffer_bytes = 4'194'304;    // of a connection, in each direction
  std::optional<MixedSpec> mixed;             // further clients
  bool initial_keys = false;                  // every shard gets keys when the run starts

  // Returns `clients: 0`: the nodes hold keys, but only an application or an operator writes any.
  static WorkloadSpec WithoutClients() {
    WorkloadSpec spec;
    spec.clients = spec.keys = 0;
    return spec;
  }

  friend bool operator==(const WorkloadSpec&, const WorkloadSpec&) = default;
};

// An HttpSpec describes the requests that each copy of an application gets.
struct HttpSpec {
  // In a path, a header or the body, this stands for the number of the request.
  static constexpr char kNumber[] = "$N";

  int64_t port = 0;
  std::vector<std::string> paths = {"/"};  // are used in turn; never empty
  std::string method = "GET";
  std::vector<std::string> headers;  // "Name: value"
  std::string body;
  int64_t rate = 20;  // requests per second
  Duration timeout = Seconds(5);

  friend bool operator==(const HttpSpec&, const HttpSpec&) = default;
};

// An AppSpec says how the user's own client program runs. Only the command line names the program.
struct AppSpec {
  enum class Restart : uint8_t { kNo, kOnFailure, kAlways };

  int64_t copies = 1;
  std::optional<Target> beside;
  std::vector<std::string> names;
  Duration grace = Seconds(10);
  Duration stop_timeout = Seconds(10);  // from SIGTERM to the kill; 0: no SIGTERM
  bool check_exit = false;              // the exit code after SIGTERM is a verdict
  Restart restart = Restart::kNo;
  Duration restart_delay = Seconds(1);
  Duration dns_delay = {};  // until the cluster's names show a change
  std::optional<HttpSpec> http = std::nullopt;

  friend bool operator==(const AppSpec&, const AppSpec&) = default;
};

// A GroupSpec describes a primary with replicas, without cluster mode. It is one shard, whose
// servers are the first nodes. Its Sentinels follow them.
struct GroupSpec {
  // What replaces a primary that has failed.
  enum class Control : uint8_t { kNone, kSentinel, kEndpoint };

  Control control = Control::kNone;
  int64_t sentinels = 0;
  int64_t quorum = 0;
  bool own_hosts = false;  // otherwise each Sentinel is on the host of the server with its number
  std::string primary_name = "mymaster";
  std::map<std::string, int64_t> config;  // of the Sentinels
  Duration failover_after = Seconds(10);  // of an endpoint
  Duration dns_ttl = Seconds(5);

  // Returns for how long a primary may be down before anything is done about it.
  Duration DetectionTime() const {
    const auto set = config.find("down-after-milliseconds");
    if (control != Control::kSentinel) return failover_after;
    return set == config.end() ? Seconds(30) : Millis(set->second);
  }
  Duration FailoverTimeout() const {
    const auto set = config.find("failover-timeout");
    return set == config.end() ? Seconds(180) : Millis(set->second);
  }

  friend bool operator==(const GroupSpec&, const GroupSpec&) = default;
};

struct Scenario {
  std::string file;
  std::string name;
  std::string about;
  std::string cell;  // of a study: "victims=100,knob=ping_2s"; else empty
  uint64_t seed = 1;
  std::string rules = "gossamer";
  std::vector<Bug> bugs;  // planted in nodes without rules of their own
  CpuSpec cpu;
  int64_t shards = 3;
  int64_t replicas_per_shard = 1;
  std::vector<std::string> zones;
  std::vector<HostSpec> hosts;
  std::map<std::string, std::string>
      config;  // cluster-* options for all nodes, texts as ApplyOption reads them
  StartKind start = StartKind::kFormed;
  // A kNodesConf start has the cluster and how many of its nodes run
  // (sim/scenario/layout/layout.h); it fills shards, zones and layout_nodes too. nodes_conf_file is
  // empty for pasted text.
  std::string nodes_conf_file;
  std::shared_ptr<const NodesConf> layout;
  int64_t layout_nodes = 0;
  std::vector<NodeOverride> overrides;
  LatencySpec latency = {.quantiles = {{500'000, Micros(300)}}};  // one way, within a zone
  std::optional<LatencySpec> between_zones;
  Ppm loss;
  uint64_t bandwidth_bytes_per_s = 0;  // per node, 0: unlimited
  bool refuses_vanished = false;       // connects to an address that a node has given up
  Duration dns_delay;                  // until a host name resolves to a node's new address
  Duration fsync = Millis(1);
  ReplicationSpec replication;
  std::optional<DataSpec> data;          // never beside a workload
  std::optional<WorkloadSpec> workload;  // without it nobody uses the cluster
  Duration duration = Seconds(60);
  std::vector<TimelineItem> timeline;  // rising in `at`, equal times in the file's order
  std::vector<Expectation> expect;     // includes the defaults of its version

  std::optional<AppSpec> app = std::nullopt;  // only beside a workload, which may have no clients
  bool has_default_limits = false;  // on harm (default_limits.h); a file asks with `version: 2`
  Duration thread_delay = {};       // the longest; only for real programs
  // An application's connects to a lost machine or a vacant address fail with EHOSTUNREACH.
  bool unreachable_vanished = false;
  std::optional<GroupSpec> group = std::nullopt;  // in place of a cluster; see MakeGroup

  // Counts the nodes of the start; added_nodes.h has the others.
  int64_t node_count() const {
    if (group) return 1 + replicas_per_shard + group->sentinels;
    return layout != nullptr ? layout_nodes : shards * (1 + replicas_per_shard);
  }

  friend bool operator==(const Scenario&, const Scenario&) = default;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_SCENARIO_TYPES_SCENARIO_H_
