// ServerConfig holds what a configuration file in Valkey's grammar and the command line say.
//
// The file has a directive a line, words as in an inline request; `include` takes more files, by a
// pattern; the command line's `--directive word...` overrides all of it.
// Every cluster-* option is a directive (core/cluster/settings/config_options.h), and so is every
// one of Valkey's (directives.h). Errors name file:line or the argument, and the nearest directive.
// Thread safety: values.
#ifndef GOSSAMER_CORE_CONFIG_SERVER_CONFIG_H_
#define GOSSAMER_CORE_CONFIG_SERVER_CONFIG_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "core/cluster/settings/options.h"
#include "core/commands/dispatch/data_orders.h"
#include "core/commands/state/data_state.h"
#include "core/config/defrag_options.h"
#include "core/config/file_reader.h"
#include "core/config/log_options.h"
#include "core/config/shutdown_mode.h"
#include "core/config/subnets.h"
#include "core/config/tls_settings.h"
#include "core/storage/storage_options.h"
#include "core/sync/state/options.h"

namespace gossamer::server {

// A BindAddress is an address to listen on; an optional one may be missing on this machine.
struct BindAddress {
  std::string ip;  // or a host name
  bool optional = false;

  friend bool operator==(const BindAddress&, const BindAddress&) = default;
};

// An OutputLimit bounds the replies that wait for a client: above `hard_bytes` its connection ends
// at once, above `soft_bytes` after so many seconds without a fall below. 0: no limit.
struct OutputLimit {
  uint64_t hard_bytes = 0;
  uint64_t soft_bytes = 0;
  int64_t soft_s = 0;
};
inline constexpr size_t kClientClasses = 3;  // normal, replica, pubsub

// A CommandLogLimit says which commands COMMANDLOG has: those as large, and the last of them.
struct CommandLogLimit {
  int64_t least = 0;  // below 0: none is kept
  int64_t kept = 0;
};

enum class OomAdjustment : uint8_t { kNo, kRelative, kAbsolute };
// Which clients may do what could harm the machine.
enum class Access : uint8_t { kNo, kLocal, kYes };
inline bool Admits(Access access, bool local) {
  return access == Access::kYes || (access == Access::kLocal && local);
}
// The words of repl-diskless-load. All but the last keep the old data until the new ones are whole.
enum class SyncLoad : uint8_t { kDisabled, kOnEmptyDb, kSwapdb, kFlushBeforeLoad };

// By the name of a user or a role, the rules of its directive.
using UserDirectives = std::map<std::string, std::vector<std::string>>;

// A MemoryShare is a number of bytes, or a percentage of another one.
struct MemoryShare {
  uint64_t amount = 0;
  bool percent = false;

  uint64_t BytesOf(uint64_t whole_bytes) const {
    return percent ? whole_bytes / 100 * amount : amount;
  }
};

enum class Supervisor : uint8_t { kNo, kUpstart, kSystemd, kAuto };

inline constexpr char kValkeyTitle[] = "{title} {listen-addr} {server-mode}";

// How the process was started, which the meaning of a configuration depends on.
struct Origin {
  bool valkey_defaults = false;
  std::string start_directory = {};  // absolute; empty: unknown, so that paths stay as they are
};

struct ServerConfig : StorageOptions {
  // Has the defaults.
  ServerConfig() : ServerConfig(Origin()) {}
  explicit ServerConfig(Origin started);

  Origin origin;
  std::string file;       // absolute; empty: none, or standard input
  uint16_t port = 6379;   // 0: clients come by TLS or by the Unix socket only
  uint16_t bus_port = 0;  // 0: cluster_client_port() + 10000
  std::vector<BindAddress> bind = {{"0.0.0.0", false}};
  std::string source_address;  // of the connections to other servers; empty: the kernel's choice
  bool multipath = false;      // directive mptcp: all ports accept Multipath TCP
  bool multipath_to_primary = false;  // directive repl-mptcp
  TlsSettings tls;
  std::string nodes_conf = "nodes.conf";
  std::string log_file;
  LogFormat log_format = LogFormat::kLegacy;
  LogStamp log_stamp = LogStamp::kLegacy;
  LogLevel log_level = LogLevel::kNotice;
  SyslogSettings syslog;
  bool logs_crashes = true;
  bool daemonize = false;  // obeyed only with Valkey's defaults
  Supervisor supervisor = Supervisor::kNo;
  std::string cpu_list;
  bool disables_huge_pages = true;
  bool purges_in_background = true;  // directive jemalloc-bg-thread
  DefragOptions defrag;
  int64_t hz = 10;
  std::string rules = "gossamer";  // directive gossamer-rules
  // The paths of these two are from `directory` on; empty: none.
  std::string pid_file;
  std::string unix_socket;
  std::string unix_socket_group;  // empty: that of the process
  uint32_t unix_socket_mode = 0;  // 0: by the umask
  OomAdjustment oom_adjustment = OomAdjustment::kNo;
  std::array<int64_t, 3> oom_scores = {0, 200, 800};  // primary, replica, and Valkey's children
  std::string hash_seed;  // servers with the same one have their keys in one order; empty: drawn
  std::string requirepass;
  UserDirectives users;
  UserDirectives roles;
  std::string acl_file;           // in `directory`; empty: none
  bool acl_all_channels = false;  // directive acl-pubsub-default
  std::string primary_user;
  std::string primary_auth;
  int64_t max_clients = 10000;
  uint32_t reserved_clients = 0;  // of max_clients, for those from priority_subnets
  Subnets priority_subnets;
  int64_t accepts_per_turn = 10;     // directive max-new-connections-per-cycle
  int64_t tls_accepts_per_turn = 1;  // directive max-new-tls-connections-per-cycle
  int64_t tcp_backlog = 511;
  uint32_t socket_mark = 0;
  int64_t default_protocol = 2;
  int64_t tcp_keepalive_s = 300;
  int64_t idle_timeout_s = 0;  // 0: idle clients stay
  int64_t io_threads = 1;      // that serve clients, the data's own among them
  uint64_t query_limit_bytes = uint64_t{1} << 30;
  MemoryShare clients_memory;  // of maxmemory, for all clients together; 0: no limit
  MemoryShare scripts_memory;  // the same for the scripts that EVAL has cached
  ShutdownMode on_sigint;
  ShutdownMode on_sigterm;
  int64_t shutdown_timeout_s = 10;  // that replicas have to catch up
  std::array<OutputLimit, kClientClasses> output_limits = {
      OutputLimit{},
      OutputLimit{uint64_t{256} << 20, uint64_t{64} << 20, 60},
      OutputLimit{uint64_t{32} << 20, uint64_t{8} << 20, 60},
  };
  Access debug_access = Access::kNo;
  Access protected_access = Access::kNo;  // to CONFIG SET of dir and dbfilename
  bool hides_user_data = true;            // from the log
  bool sets_title = true;
  std::optional<std::string> title_template;  // none: the process shows its command line
  bool expires_lazily = true;                 // large values are freed in steps
  int64_t key_load_delay_us = 0;  // that each key takes at the start at least, for tests
  SyncLoad sync_load = SyncLoad::kDisabled;
  bool diskless_sync = true;         // directive repl-diskless-sync
  bool deletes_sync_files = false;   // directive rdb-del-sync-files
  bool rdb_incremental_sync = true;  // directive rdb-save-incremental-fsync
  bool aof_incremental_sync = true;  // directive aof-rewrite-incremental-fsync
  // What commands obey.
  DataOptions data;
  sync_replication::Options sync;
  bool counts_slots = false;  // directive cluster-slot-stats-enabled
  int64_t cluster_databases = 1;
  // Outside of a cluster the server is alone, or follows another one.
  bool cluster_enabled = true;
  int64_t databases = 16;
  std::string replica_of;  // a host; empty: none
  uint16_t replica_of_port = 0;
  // What Sentinel learns of a replica. Without a host or a port the connection's own are used.
  std::string announced_host;
  uint16_t announced_port = 0;
  bool replica_announced = true;
  int64_t replica_priority = 100;
  // Without a password only this machine may connect.
  bool protected_mode = false;
  bool bus_needs_tls = false;  // directive cluster-bus-port-protected-mode
  HotKeyOptions hot_keys;
  LoggedWords logged_words;
  CommandLogLimit slow_commands = {10000, 128};              // microseconds
  CommandLogLimit large_requests = {1 << 20, 128};           // bytes
  CommandLogLimit large_replies = {1 << 20, 128};            // bytes
  bool latency_tracking = true;                              // for LATENCY HISTOGRAM
  std::vector<double> latency_percentiles = {50, 99, 99.9};  // that INFO latencystats shows
  int64_t busy_script_ms = 5000;  // clients are served beside slower scripts
  int64_t latency_event_ms = 0;   // LATENCY notes what takes as long; 0: nothing
  // The dump file is saved when so much has changed for so long.
  std::vector<SavePoint> save_points = {{3600, 1}, {300, 100}, {60, 10000}};
  bool save_points_set = false;                 // they are no longer the defaults
  bool stop_writes_unsaved = true;              // directive stop-writes-on-bgsave-error
  uint64_t backlog_bytes = uint64_t{10} << 20;  // that replicas can be behind and go on
  int64_t backlog_ttl_s = 3600;  // a primary without replicas keeps it for so long; 0: for ever
  int64_t replication_timeout_s = 60;
  // What a replica buffers during a dual-channel sync; 0: the hard output limit of replicas.
  uint64_t sync_buffer_bytes = 0;
  // Before a dump for replicas begins, so long, or for so many of them, it waits for more.
  int64_t sync_delay_s = 0;
  int64_t sync_replicas = 0;  // 0: any number
  // The keys' thread may be busy for so long before others take over; 0: for ever.
  int64_t stall_timeout_ms = 10000;
  // It lets a replica win elections, for tests, although this build keeps no data.
  bool failover_without_data = false;
  // No directive clears these two. The simulator does, where it follows the rules of a release of
  // Valkey or Redis that behaves so.
  bool foreign_data_are_stale = true;  // Rules::heirs_have_data
  bool replicates_setslot = true;      // Rules::setslot_on_replicas
  // This is a log of what the node is told lately, for gossamer-sim replay-node; empty: none.
  std::string record_inputs;
  uint64_t record_bytes = uint64_t{256} << 20;
  // Ports that nobody announces are 0 until FinishConfig.
  ClusterOptions cluster = WithoutPorts();
  // The values of the directives that are not obeyed, where they are not the default.
  std::map<std::string, std::string, std::less<>> inactive;
  // What was wrong with the lenient directives that were skipped.
  std::vector<std::string> skipped;

  // By the old name, in lower case, stands the new one; if it is empty, nobody may call the
  // command.
  std::map<std::string, std::string, std::less<>> renamed_commands;
  // No directive clears these. The simulator does for Valkey's rules.
  bool imports_await_replicas = true;
  bool claims_inherited_slots = true;
  // How many backups of discarded data are kept; 0: none is made.
  int64_t discard_backups = 3;
  // No directive sets these; the simulator does for Valkey's rules. A replica still connects to its
  // primary's address after another node has answered there.
  bool dials_lost_address = false;
  bool claims_slots_at_start = false;  // those unassigned ones in which a primary has loaded keys
  // Full syncs use a second connection for the snapshot, if both nodes say so.
  bool dual_channel = false;
  // The directives for which AnnounceOwnPorts has put a port into `cluster`. They still read as 0.
  std::set<std::string, std::less<>> announcing_own_port;
  // The value of repl-compression.
  enum class LinkCompression : uint8_t { kNo, kYes, kLz4, kZstd };
  LinkCompression replication_compression = LinkCompression::kNo;
  bool throttles_for_replicas = false;  // repl-throttling-enabled

  // The strongest compression that this node uses on a replication link, in either role.
  Compression link_compression() const {
    if (replication_compression == LinkCompression::kNo) return Compression::kNone;
    return replication_compression == LinkCompression::kZstd ? Compression::kZstd
                                                             : Compression::kLz4;
  }

  // Returns a node's address with the port of replication first, in place of that of the bus's
  // kind.
  Endpoint ForReplicas(Endpoint address) const {
    if (tls.replication != cluster.tls_cluster) address.port = address.pport;
    return address;
  }
  bool is_cache() const { return save_points.empty() && !append_only; }
  uint16_t client_port(bool with_tls) const { return with_tls ? tls.port : port; }
  uint16_t cluster_client_port() const { return client_port(cluster.tls_cluster); }
  uint16_t actual_bus_port() const {
    return bus_port != 0 ? bus_port : static_cast<uint16_t>(cluster_client_port() + 10000);
  }

 private:
  static ClusterOptions WithoutPorts() {
    ClusterOptions options;
    options.port = options.cport = 0;
    return options;
  }
};

// Applies the directives in `text`, and the files that it includes, up to the first error. `file`
// is what errors call the text.
absl::Status ApplyConfigText(std::string_view text, std::string_view file, const FileReader& files,
                             ServerConfig* config);
// The same for the file at `path`.
absl::Status ApplyConfigFile(const std::string& path, const FileReader& files,
                             ServerConfig* config);
// Applies one directive. Its errors name no place.
absl::Status ApplyDirective(const std::vector<std::string>& words, ServerConfig* config);
// Sets a directive as CONFIG SET does: its value is one argument, and replaces the old one.
absl::Status SetDirective(const std::string& name, const std::string& value, ServerConfig* config);
// Sets the announced ports from the server's own where nothing else is announced.
void AnnounceOwnPorts(ServerConfig* config);
// Calls AnnounceOwnPorts, and checks what only the whole can show.
absl::Status FinishConfig(ServerConfig* config);
// Checks at startup what would lose data or leave a command open if it were wrong.
absl::Status CheckForStart(const ServerConfig& config, const FileReader& files);
// Returns a line for the log about each directive that is not obeyed, unless it has the same value
// in `before`.
std::vector<std::string> IgnoredDirectives(const ServerConfig& config, const ServerConfig& before);
// Says whether a replica's announced address can be shown in a line of INFO.
bool IsAnnounceableHost(std::string_view host);
// Gives the value of a directive as CONFIG GET shows it. Returns false for one that is not known.
bool DirectiveText(std::string_view name, const ServerConfig& config, std::string* text);
// Returns the directive's own name, if `name` is another one of it; else `name`.
std::string_view CanonicalName(std::string_view name);
// Says whether CONFIG SET may change it.
bool IsSettable(std::string_view name);
// Says whether a client could use the directive to overwrite any file of the server's user, or to
// weaken the sandbox of scripts.
bool IsProtected(std::string_view name);
// Returns all directives with a value, without other names of them, in alphabetical order.
std::vector<std::string> DirectiveNames();

}  // namespace gossamer::server

#endif  // GOSSAMER_CORE_CONFIG_SERVER_CONFIG_H_
