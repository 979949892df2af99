// These tables say what the words of the language mean, for lists, editors and the reference.

#include <algorithm>
#include <iterator>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "core/base/enum_names.h"
#include "core/cluster/settings/bugs.h"
#include "core/cluster/settings/config_options.h"
#include "core/cluster/state/event.h"
#include "sim/scenario/expect/expectations.h"
#include "sim/scenario/schema/schema_table.h"
#include "sim/scenario/types/client_library.h"
#include "sim/scenario/types/triggers.h"
#include "sim/scenario/types/units.h"

namespace gossamer::sim {
namespace {

// These stand in the order of EventType.
constexpr std::string_view kEventAbouts[] = {
    "a node suspects a peer that has been silent for the node timeout",
    "a node stops suspecting a peer",
    "a node marks a peer FAIL: by a quorum of reports, or by a FAIL message",
    "a node clears a peer's FAIL",
    "a node's cluster_state changes between ok and fail",
    "a replica of a failed primary schedules its election",
    "a replica's rank became worse and it waits longer",
    "a replica asks for votes",
    "an election timed out",
    "an election is abandoned because another node claimed a newer epoch",
    "a replica has the votes of a quorum",
    "a replica reports why it cannot fail over yet",
    "a voter grants its vote",
    "a voter refuses its vote",
    "a candidate counts a vote",
    "a replica becomes primary",
    "a node becomes a replica",
    "a node sees a peer change its role",
    "a node sees slots change their owner",
    "a node sees a config epoch change",
    "a node's current epoch increases",
    "two primaries have the same config epoch, and one of them takes a new one",
    "an epoch is refused because it is too far ahead",
    "a stale role claim is ignored",
    "a node learns of another one",
    "a node removes another node from its table",
    "a node is not added because the node table is full",
    "a handshake starts",
    "a handshake completes",
    "a handshake timed out",
    "an unexpected node answers at a known address",
    "a peer's address changes",
    "a cluster bus link is closed",
    "a link is closed after half a node timeout without a reply",
    "a link is closed because its send buffer is full",
    "a manual failover starts",
    "the replica of a manual failover has caught up",
    "a manual failover timed out",
    "a replica moves to a primary that has none",
    "a malformed message arrives",
    "an unknown node sends a message that only known nodes may send",
    "the state could not be saved",
    "a node loses slots that hold keys",
    "a restarted primary begins to check whether a replica has newer data",
    ("a restarted primary finds a replica with newer data, and asks it to take over or copies its "
     "data"),
    "a restarted primary has confirmed that it has the latest data",
    "a restarted primary abandons the check and serves the data that it has",
    "a fenced primary requests votes, as the candidate that fences it does not respond",
    "a fenced primary has won a new epoch and is a voter again",
    "a primary cannot rule out that another member of its shard is serving, and needs an operator",
    "a node gives slots back because it could not save its claim to them in time",
    "a primary that cannot save nodes.conf asks a replica to take over",
    "a member of a ring of replicas becomes a primary",
    "a primary returns to its previous config epoch because it could not save the new one in time",
};
static_assert(std::size(kEventAbouts) == kCount<EventType>);

struct WordRow {
  std::string_view key;
  std::string_view word;
  std::string_view about;
};

constexpr WordRow kWords[] = {
    {"rules", "redis-7", "as Redis 7.0.15; for Redis 5.0 to 7.2 and Valkey 7.2"},
    {"rules", "redis-8", "as Redis 8.0.6; for Redis 7.4 to 8.4"},
    {"rules", "redis-8.6", "as Redis 8.6.3; for Redis 8.6 to 8.10"},
    {"rules", "redis-8.12", "as Redis 8.12.2; for Redis 8.12 and later"},
    {"rules", "valkey-8.0", "as Valkey 8.0.1; for Valkey 8.0"},
    {"rules", "valkey-8.1", "as Valkey 8.1.1; for Valkey 8.1"},
    {"rules", "valkey-9.0", "as Valkey 9.0.4; for Valkey 9.0"},
    {"rules", "valkey-9.1", "as Valkey 9.1.0; for Valkey 9.1"},
    {"rules", "valkey-9.2", "as Valkey 9.2.2; for Valkey 9.2 and later"},
    {"rules", "gossamer",
     "as Valkey 9.2.2 with known bugs fixed, leases and faster failover; for gossamer-server"},
    {"start", "formed",
     "a sampled steady state, as if the cluster had been running for a long time"},
    {"start", "cold", "a formed cluster whose nodes all start at one instant"},
    {"start", "meet", "new nodes that are joined with CLUSTER MEET"},
    {"preset", "none", "computing takes no time"},
    {"preset", "redis-7", "the costs of redis-server 7.0; a save blocks the process"},
    {"preset", "redis-7-debug", "the same with loglevel debug"},
    {"preset", "gossamer", "the costs of gossamer-server; saves run in the background"},
    {"process", "server", "the server on the host"},
    {"process", "sentinel", "the Sentinel on the host"},
    {"process", "host", "the server and the Sentinel"},
    {"role", "any", "primaries and replicas"},
    {"role", "primary", "a primary, in its own view"},
    {"role", "replica", "a replica, in its own view"},
    {"of", "nodes", "matching nodes"},
    {"of", "primaries", "matching primaries"},
    {"of", "replicas", "matching replicas"},
    {"of", "shards", "whole shards of the matching nodes"},
    {"direction", "both", "both ways"},
    {"direction", "to", "only what the target or the first side sends"},
    {"direction", "from", "only what the target or the first side receives"},
    {"shape", "halves", "links between two halves of the target"},
    {"shape", "bridge", "links between two halves, except for one node that reaches both"},
    {"shape", "isolate", "every link of the target's nodes, also those among them"},
    {"shape", "ring",
     "links between distant nodes on a ring: each node reaches a different majority"},
    {"vanished_address", "drop", "packets get no reply"},
    {"vanished_address", "refuse", "connections are refused"},
    {"vanished_address", "unreachable",
     "as drop, but the connects of --app fail with EHOSTUNREACH after 3 s, also those to a lost "
     "machine, as within one subnet"},
    {"restart", "no", "a copy that has ended stays down"},
    {"restart", "on-failure", "it starts again after a crash or an exit code other than 0"},
    {"restart", "always", "it also starts again after exit code 0"},
    {"address", "same", "its own"},
    {"address", "new", "an address that no node has used"},
    {"address", "reused", "the address that another node released first, or else a new one"},
    {"shutdown_on_sigterm", "default", "it exits, and is replaced when its failure is detected"},
    {"shutdown_on_sigterm", "failover",
     "it tells a replica that is in sync to take over; needs Valkey 9 or gossamer"},
    {"stop", "shutdown", "with SIGTERM"},
    {"stop", "kill", "with SIGKILL"},
    {"order", "index", "in ascending order of node index"},
    {"order", "replicas-first", "the nodes that are replicas at the beginning, then the primaries"},
    {"order", "ordinal", "from the highest ordinal down, as a StatefulSet does"},
    {"restore", "nothing", "the node keeps its files"},
    {"restore", "data", "the RDB file and the append-only file"},
    {"restore", "disk", "all files, including nodes.conf and sync.conf"},
    {"file", "all", "every file of the node"},
    {"file", "data", "the RDB files and the append-only file"},
    {"file", "aof", "the incremental append-only files"},
    {"file", "aof-base", "the base of the append-only file"},
    {"file", "aof-manifest", "the list of the append-only files"},
    {"file", "rdb", "dump.rdb"},
    {"file", "nodes.conf", "the node's ID and its view of the cluster"},
    {"file", "sync.conf", "the records of synchronous replication"},
    {"file", "nodes.conf.mode", "the note that synchronous replication is on"},
    {"damage", "delete", "the files are gone"},
    {"damage", "truncate", "one of them is cut at a random length"},
    {"damage", "rollback",
     "they are as at the node's last copy-disk, or else at the time of the fault"},
    {"damage", "flip-bit", "one of them has a random bit flipped"},
    {"damage", "swap",
     "they are those of the node `copy_of`, likewise from its last copy-disk or the time of the "
     "fault"},
    {"until", "accepted", "the node has run the action without an error"},
    {"until", "running", "the process answers"},
    {"until", "stopped", "the process has ended"},
    {"until", "cluster-ok", "cluster_state:ok"},
    {"until", "primary", "the node is a primary"},
    {"until", "link-up", "a replica shows master_link_status:up"},
    {"until", "sync-ready",
     "a primary serves synchronously, has all its replicas in sync, and shows no sync_missing"},
    {"until", "sync-off", "sync_enabled:0"},
    {"until", "seats-moved", "the committee of a primary has no node that it has forgotten"},
    {"read_from", "primary", "the primary of the key's slot"},
    {"read_from", "replica", "a random replica, or the primary if there is none"},
    {"read_from", "any", "the primary or a replica, at random"},
    {"persistence", "dumps", "its last RDB snapshot, written at Valkey's default save points"},
    {"persistence", "none", "nothing"},
    {"persistence", "all", "every write, at no cost and whatever happens to the disk"},
    {"persistence", "aof-always", "its append-only file, which is synced before each reply"},
    {"persistence", "aof-everysec", "its append-only file, which is synced every second"},
    {"persistence", "aof-no", "its append-only file, which the kernel syncs every 30 s"},
    {"on_cluster_down", "refresh", "a retry, and a refresh if refresh_on_errors is true"},
    {"on_cluster_down", "retry", "a retry without a refresh"},
    {"on_cluster_down", "fail", "the application gets the error at once"},
    {"retry_target", "owner", "to the node that the slot map names by then"},
    {"retry_target", "any-primary", "to a random primary, which may redirect it"},
    {"retry_target", "same-node", "into a queue, until the client has reconnected to the address"},
    {"retry_target", "any-connected",
     "to a random node, like all requests for the address, until the client has reconnected to it; "
     "retry_delay separates the reconnects"},
    {"on_removed_node", "wait", "they keep waiting"},
    {"on_removed_node", "retry", "the connection is closed and they are retried"},
    {"on_removed_node", "fail", "the connection is closed and they fail"},
    {"on_removed_node", "close-pool", "those that wait for a connection fail; the others go on"},
    {"map_source", "cluster-slots", "the nodes that serve slots, by their preferred endpoints"},
    {"map_source", "cluster-nodes", "all nodes, including failed ones, by their IP addresses"},
    {"refresh_from", "random", "the nodes of the slot map in random order, then the seeds"},
    {"refresh_from", "in-order", "the nodes of the slot map in the order of their slots"},
    {"refresh_from", "seeds", "the node that sent MOVED, then the seeds in order, then the others"},
    {"refresh_from", "all", "all nodes at once; the refresh waits for the slowest"},
    {"mode", "default",
     "failover: the primary stops writing, the replica catches up; slot migrations: key by key"},
    {"mode", "force", "an election without the primary's agreement"},
    {"mode", "takeover", "without votes"},
    {"mode", "soft", "forget the slots, roles and other nodes"},
    {"mode", "hard", "like soft, with a new node ID and epochs reset to zero"},
    {"mode", "monotonic", "the monotonic clock drifts, not the wall clock"},
    {"mode", "atomic", "by CLUSTER MIGRATESLOTS"},
    {"mode", "data", "the thread that runs commands"},
    {"mode", "bus", "stall: the thread that serves the cluster bus; partition: only the bus port"},
    {"mode", "reply", "the data thread, after it executes its next command and before it replies"},
    {"mode", "read", "looking up, opening and reading a file"},
    {"mode", "write", "creating, writing, truncating, renaming and removing a file"},
    {"mode", "fsync", "syncing a file or a directory"},
    {"mode", "heal", "an agent beside each node repairs its membership"},
    {"mode", "recreate", "like heal, and a shard that has lost every copy starts empty"},
    {"mode", "apply", "a job forms, repairs and rebalances the cluster"},
    {"mode", "retire", "a job drains and removes the target"},
    {"mode", "recover", "like apply, and it accepts the loss of a shard or of its committee"},
    {"mode", "pods", "like heal, and from then on the agents also start and stop their nodes"},
    {"mode", "upgrade", "like pods and apply, and the job replaces every pod"},
    {"commands", "strings", "SET, GET, APPEND, INCRBY, MSET and others"},
    {"commands", "lists", "RPUSH, LPOP, LMOVE, LRANGE and others"},
    {"commands", "hashes", "HSET, HDEL, HINCRBYFLOAT, HGETALL and others"},
    {"commands", "sets", "SADD, SPOP, SMEMBERS and others"},
    {"commands", "sorted-sets", "ZADD, ZINCRBY, ZPOPMIN, ZRANGE and others"},
    {"commands", "streams", "XADD, XRANGE and consumer groups"},
    {"commands", "keys", "DEL, RENAME, COPY, EXISTS and others"},
    {"commands", "expiry", "expiry of keys and of hash fields"},
    {"commands", "transactions", "MULTI, EXEC and WATCH"},
    {"commands", "scripts", "EVAL"},
    {"commands", "blocking", "BLPOP, BLMOVE, BLMPOP and BZPOPMIN"},
    {"commands", "wait", "WAIT and WAITAOF after a write"},
    {"commands", "replica-reads", "reads from replicas, after READONLY"},
    {"commands", "scan", "SCAN of one node"},
    {"about", "any", "about any node"},
    {"about", "live", "about nodes that were live and reachable for a node timeout"},
    {"about", "victims", "about nodes that are affected by a fault"},
    {"about", "survivors", "except for shards that have no live node at the end"},
};

// Returns Valkey's default in the notation of the language.
std::string OptionDefault(const OptionInfo& info) {
  std::string text = OptionText(info.name, ClusterOptions{});
  if (info.type != OptionType::kMillis && info.type != OptionType::kSeconds) return text;
  const Parsed<int64_t> number = ParseInteger(text);
  if (!number.ok()) return text;
  const int64_t unit = info.type == OptionType::kMillis ? 1'000 : 1'000'000;
  return FormatDuration(Micros(number.value() * unit));
}

std::string_view EventAbout(std::string_view word) {
  for (size_t i = 0; i < kCount<EventType>; ++i) {
    if (NameOf(static_cast<EventType>(i)) == word) return kEventAbouts[i];
  }
  return {};
}

template <class Rows, class Name>
std::string_view AboutIn(const Rows& rows, std::string_view word, Name name) {
  const auto row = std::find_if(std::begin(rows), std::end(rows),
                                [&](const auto& candidate) { return name(candidate) == word; });
  return row == std::end(rows) ? std::string_view() : row->about;
}

constexpr std::pair<std::string_view, std::string_view> kOptionRemarks[] = {
    {"cluster-dead-node-timeout",
     "T for a node whose machine refuses connections; 0: the normal T; `gossamer` only"},
    {"cluster-election-delay",
     "0: T / 30, at most 500 ms; 500 ms by the rules of 8.1 and before; not in Valkey"},
    {"cluster-link-sendbuf-limit", "0: none"},
    {"cluster-message-gossip-perc", "fixed at 10 before Valkey 9.1"},
    {"cluster-ping-interval", "0: T / 2"},
    {"cluster-replica-no-failover", "if-empty, as in Valkey 9.2, bars only a replica without data"},
    {"cluster-replica-priority", "the lowest wins among equal offsets; ignored before Valkey 9.2"},
};

}  // namespace

std::string_view ValueTypeText(ValueType type) {
  constexpr std::string_view kTexts[] = {
      "text",
      "a word",
      "a metric, such as fail.p99",
      "a whole number",
      "a whole number",
      "true or false",
      "a duration with its unit, such as 15s",
      "a duration with its unit, such as -2s",
      "a duration with its unit, such as 90s, or end",
      "a duration with its unit, such as 60s, or a range such as [60s, 75s]",
      "a share, such as 5% or 0.05",
      "a rate, such as 100Mbit or 10MB/s",
      "a number, such as 2 or 1.5",
      "a duration, [min, max], or a map {p50: 300us, p99: 2ms}",
      "a whole number, a range such as 0-9, or a list of these",
      "an index, a range such as 0-9, a name, or a list of these",
      "a name or a list of names",
      "a duration, a share or a whole number",
      "a map of cluster-* options",
      "a map",
      "a list",
      "a word or a map",
      "a range such as 1..30, or one seed",
      "a map of lists or of maps",
      "a list of maps from axis to label",
      "a list of names, or a map {a: 10.1.0.0/16, b: [10.2.0.7, 10.2.0.8]}",
      "a map of directives",
      "a number, a list of names, or a map {worker-1: [10.0.0.1:6379, 10.0.0.2:6379]}",
      "a size with its unit, such as 4GB or 256MiB",
      "a text or a list of texts"};
  static_assert(std::size(kTexts) == kCount<ValueType>);
  return kTexts[static_cast<size_t>(type)];
}

std::vector<std::string_view> DamagedFileWords() {
  return {"all", "data",       "aof",       "aof-base",       "aof-manifest",
          "rdb", "nodes.conf", "sync.conf", "nodes.conf.mode"};
}

std::string_view WordAbout(std::string_view key, std::string_view word) {
  const auto kind_word = [](const KindInfo& kind) { return kind.word; };
  const auto name = [](const NameInfo& info) { return info.name; };
  if (key == "fault") return AboutIn(FaultKinds(), word, kind_word);
  if (key == "action") return AboutIn(ActionKinds(), word, kind_word);
  if (key == "state") return AboutIn(StateNames(), word, name);
  if (key == "invariant" || key == "except") return AboutIn(InvariantNames(), word, name);
  if (key == "when" && FindActivity(word) != nullptr) return FindActivity(word)->about;
  if (key == "event" || key == "when") return EventAbout(word);
  if (key == "library") return FindLibrary(word).about;
  if (key == "bugs") {
    const std::optional<Bug> bug = FindBug(word);
    return bug ? InfoOf(*bug).about : std::string_view();
  }
  if (key == "cpu") key = "preset";
  if (key == "base") key = "rules";
  for (const WordRow& row : kWords) {
    if (row.key == key && row.word == word) return row.about;
  }
  return {};
}

std::string OptionAbout(const OptionInfo& info) {
  std::string about = OptionDefault(info);
  if (!about.empty()) about = "default " + about;
  const auto add = [&](std::string_view more) {
    about += (about.empty() ? "" : "; ") + std::string(more);
  };
  if (!info.used()) add("no effect here");
  for (const auto& [name, remark] : kOptionRemarks) {
    if (name == info.name) add(remark);
  }
  return about;
}

}  // namespace gossamer::sim
