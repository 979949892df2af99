// An Observation is what the nodes of a cluster have replied to a fixed list of queries.
//
// It may be partial, and its nodes are not asked at the same moment. Replies are untrusted. Thread
// safety: values and pure functions.
#ifndef GOSSAMER_CORE_RECONCILE_OBSERVATION_H_
#define GOSSAMER_CORE_RECONCILE_OBSERVATION_H_

#include <compare>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "core/resp/reply_parser.h"
#include "core/slots/slot_set.h"

namespace gossamer::reconcile {

using Arguments = std::vector<std::string>;

// The replica-priority of a node whose pod is terminating. Only Sentinel gives it a meaning.
inline constexpr char kTerminatingPriority[] = "2147483647";
// The repl-diskless-sync-delay with which a pod keeps replicas from copying a node.
inline constexpr char kEndlessSyncDelay[] = "2147483647";

struct Address {
  std::string host;  // a name, or an IP address without brackets
  uint16_t port = 0;

  // Reads HOST:PORT. An IPv6 address may have brackets.
  static std::optional<Address> Parse(std::string_view text);
  std::string Text() const { return host + ":" + std::to_string(port); }

  friend bool operator==(const Address&, const Address&) = default;
  friend bool operator<(const Address& a, const Address& b) {
    return a.host != b.host ? a.host < b.host : a.port < b.port;
  }
};

// A line of CLUSTER NODES.
struct Entry {
  std::string id;
  Address address;  // with the IP address; empty after another node has answered there
  uint16_t bus_port = 0;
  std::string hostname;
  std::string primary;  // the ID that a replica follows
  uint64_t epoch = 0;
  std::vector<SlotRange> slots;
  bool is_replica = false;
  bool down = false;    // flagged fail?, fail or noaddr
  bool silent = false;  // down, not connected, or with an unanswered ping
  bool no_failover = false;

  SlotSet SlotsAsSet() const;
};

// The order of jobs. A job leaves its generation in each server, as the name of an ACL user.
struct Generation {
  // Returns nothing for the name of any other user.
  static std::optional<Generation> FromUserName(std::string_view name);
  std::string UserName() const;

  uint64_t number = 0;
  std::string token;

  friend auto operator<=>(const Generation&, const Generation&) = default;
};

// The passwords of a node's user `default`.
struct Login {
  // It is true for any password if the node needs none, or does not say.
  bool Accepts(std::string_view password) const;

  std::set<std::string> hashes;  // SHA-256 of those that it accepts
  std::string used;              // the one with which it logs in to other nodes
};

struct Node {
  Address address;  // at which it was asked
  Entry self;
  std::map<std::string, Entry> table;     // by ID, with itself and without handshakes
  std::map<Slot, std::string> migrating;  // to that ID
  std::map<Slot, std::string> importing;
  std::map<std::string, std::string, std::less<>> fields;  // of INFO, CLUSTER INFO and CONFIG GET
  bool has_keys = false;
  bool supports_atomic_migration = false;
  bool in_atomic_migration = false;
  std::string migration_failure;  // of its latest atomic migration
  bool checks_removal = true;     // it has CLUSTER CANREMOVE
  Login login;
  std::set<Generation> claims;
  std::string user;  // of the connection; empty if the node does not show its users

  // These return an empty string or 0 for a missing field.
  std::string Field(std::string_view name) const;
  int64_t Number(std::string_view name) const;
  const Entry* Find(const std::string& id) const;
  SlotSet AssignedSlots() const;
  bool owns_slots() const { return !self.is_replica && !self.slots.empty(); }
  // Says whether it has slots, but is neither a whole cluster nor a part of one.
  bool may_be_stray() const {
    return owns_slots() && table.size() == 1 && Number("cluster_slots_assigned") < kSlots;
  }
  bool has_open_slots() const {
    return !self.is_replica && !(importing.empty() && migrating.empty());
  }
  bool has_record() const { return !Field("sync_record_id").empty(); }
  bool saves_at_shutdown() const { return !Field("save").empty(); }
  // Says whether it is Valkey, Redis or a release that had no synchronous replication yet.
  bool lacks_sync_mode() const { return Field("sync_enabled").empty(); }
  bool is_terminating() const { return Field("replica-priority") == kTerminatingPriority; }
  bool holds_full_syncs() const { return Field("repl-diskless-sync-delay") == kEndlessSyncDelay; }
};

// What Kubernetes says of a pod.
struct PodStatus {
  bool outdated = false;  // older than its StatefulSet
  bool ready = false;
};

struct Observation {
  // The error of a node that was asked in vain is Unauthenticated if it rejects the password,
  // DeadlineExceeded after a timeout, ResourceExhausted if a script keeps it busy,
  // FailedPrecondition if it is loading, and otherwise Unavailable or InvalidArgument.
  std::map<Address, absl::StatusOr<Node>> nodes;
  // Only with Wanted::restarts_pods. A pod that is terminating or missing has an error.
  std::map<Address, absl::StatusOr<PodStatus>> pods;
  // The name of the job that the release wants. Only with JobOptions::name.
  absl::StatusOr<std::string> current_job = std::string();
};

// Says whether a node with that error runs, but serves nobody.
inline bool IsStuck(const absl::Status& error) {
  return absl::IsDeadlineExceeded(error) || absl::IsResourceExhausted(error);
}

// Returns the commands to send to each node. `for_job` is Wanted::assigns_slots().
std::vector<Arguments> Queries(bool for_job);

// Reads the replies to Queries(). `ip` is where the connection went.
absl::StatusOr<Node> ParseNode(const Address& address, const std::string& ip,
                               std::span<const resp::Reply> replies);

}  // namespace gossamer::reconcile

#endif  // GOSSAMER_CORE_RECONCILE_OBSERVATION_H_
