// A Session is the state of a client connection, independent of the transport.
//
// A Transaction is what it queues between MULTI and EXEC. Commands run at EXEC, one after the other
// with no other client's command in between; one that could not be queued makes EXEC refuse them
// all. SOURCE: Valkey 9.1, multi.c execCommand(). Thread safety: none; it belongs to one
// connection.
#ifndef GOSSAMER_CORE_COMMANDS_STATE_SESSION_H_
#define GOSSAMER_CORE_COMMANDS_STATE_SESSION_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/enum_names.h"
#include "core/base/time.h"
#include "core/commands/state/commit_gate.h"
#include "core/keyspace/keyspace.h"
#include "core/keyspace/stream_id.h"

namespace gossamer {

struct AclUser;
class ReplyBuffer;

class Transaction {
 public:
  using Words = std::vector<std::string>;
  // Not enforced: only client-query-buffer-limit bounds a transaction. Kept for code that names it.
  static constexpr size_t kMaxCommands = 65536;

  bool open() const { return open_; }
  bool failed() const { return failed_; }
  // Counted as in Valkey, so that client-query-buffer-limit admits the same transactions.
  size_t memory_bytes() const { return memory_bytes_; }
  // The same with the strings and vectors that hold the words, for maxmemory-clients.
  size_t allocated_bytes() const { return memory_bytes_ + overhead_bytes_; }
  // While EXEC runs the commands: how many they are.
  std::optional<size_t> running() const { return running_; }
  void set_running(std::optional<size_t> commands) { running_ = commands; }

  void Begin() { open_ = true; }
  void Queue(std::span<const std::string_view> words) {
    queued_.emplace_back(words.begin(), words.end());
    for (const std::string_view word : words) memory_bytes_ += sizeof(void*) + word.size();
    overhead_bytes_ += sizeof(Words) + words.size() * (sizeof(std::string) - sizeof(void*));
  }
  // Notes that a command could not be queued. It does nothing while no transaction is open.
  void Fail() { failed_ = open_; }
  const std::vector<Words>& queued() const { return queued_; }
  // The database that a queued SELECT has chosen for the commands behind it.
  std::optional<DatabaseId> selected() const { return selected_; }
  void Select(DatabaseId database) { selected_ = database; }
  // Ends the transaction and returns what was queued.
  std::vector<Words> Take() { return std::exchange(*this, {}).queued_; }

 private:
  bool open_ = false;
  bool failed_ = false;
  std::optional<DatabaseId> selected_;
  std::optional<size_t> running_;
  std::vector<Words> queued_;
  size_t memory_bytes_ = 0;
  size_t overhead_bytes_ = 0;
};

// A client's CLIENT TRACKING options.
struct TrackingMode {
  bool on = false;
  bool broadcast = false;  // BCAST: track all keys with the prefixes, read or not
  bool opt_in = false;     // OPTIN: track only reads after CLIENT CACHING YES
  bool opt_out = false;    // OPTOUT: track all reads except after CLIENT CACHING NO
  bool caching = false;    // CLIENT CACHING applies to the next command
  bool no_loop = false;    // NOLOOP: no invalidations for its own writes
  bool broken = false;     // the REDIRECT target has disconnected
  uint64_t redirect = 0;   // another session's id; 0: itself
  std::vector<std::string> prefixes;
};

// A ReplyMode is what CLIENT REPLY asked for. With kSkipNext the command that asked has no reply,
// nor has the next.
enum class ReplyMode : uint8_t { kOn, kOff, kSkipNext, kSkip };

// A key that a client watches, and how many changes of watched keys there were when it began.
struct WatchedKey {
  DatabaseId database;
  std::string key;
  uint64_t since = 0;

  friend bool operator<(const WatchedKey& a, const WatchedKey& b) {
    return a.database != b.database ? a.database.value < b.database.value : a.key < b.key;
  }
};

enum class SubscriptionKind : uint8_t { kChannel, kPattern, kShard };

// Estimates the memory of one watched key or subscription. The name is stored twice: in the
// session's tree and in the node's.
inline size_t NameBytes(std::string_view name) {
  constexpr size_t kTreeNodeBytes = 96;
  return 2 * (kTreeNodeBytes + name.size());
}

struct Session {
  // What the connection waits for, before its next request is read.
  enum class Wait : uint8_t {
    kNothing,
    kWrites,    // the end of a write pause; the command then runs again
    kReplicas,  // replicas to reach `wait_offset`, or the deadline `wait_until`
    kCopies,    // like kReplicas, but the command then runs again
    kElements,  // a `wait_type` element in `wait_keys`, or `wait_until`; then runs again
  };

  uint64_t id = 0;
  int protocol = 2;
  DatabaseId database;
  std::shared_ptr<const AclUser> user;  // null: the default user
  bool authenticated = false;
  bool readonly = false;
  bool asking = false;
  bool closing = false;     // close the connection after the reply
  bool in_exec = false;     // its transaction runs, so nothing may wait
  int script_protocol = 0;  // RESP version of replies to its script; 0: no script runs
  // Where its script's writes are propagated, as set_repl says.
  bool tells_file = true;
  bool tells_replicas = true;
  // EXEC has already checked that the node's state allows its commands, one of which may change
  // that state.
  bool state_checked = false;
  bool no_evict = false;
  bool no_touch = false;
  bool follows_redirects = false;  // a replica outside of a cluster may send it to its primary
  bool import_source = false;      // it imports data into this server and sees expired keys
  bool replica = false;            // it has sent SYNC or PSYNC
  bool monitor = false;            // the client is in MONITOR mode
  // The session carries the primary's replication stream, whose commands are applied unchecked.
  bool from_primary = false;
  // The session carries an incoming slot migration, applied likewise within the limits in
  // slot_import.h.
  bool imports_slots = false;
  // This node has opened it, to send slots. It runs no commands, and is there to be listed.
  bool exports_slots = false;
  ReplyMode reply = ReplyMode::kOn;
  ReplyBuffer* buffer = nullptr;  // the reply buffer, if it may share large values

  Wait wait = Wait::kNothing;
  int64_t wait_replicas = 0;
  std::optional<int64_t> wait_disk;  // WAITAOF's numlocal argument
  int64_t wait_offset = 0;
  Instant wait_until;
  ValueType wait_type = ValueType::kList;
  std::vector<std::string> wait_keys;
  // For blocked stream reads: the ID to read after for each key, or the consumer group.
  std::vector<StreamId> wait_ids;
  std::optional<std::string> wait_group;
  bool resumed = false;        // the command that runs has waited before
  bool wait_fails = false;     // CLIENT UNBLOCK ended the wait with an error
  bool error_counted = false;  // its script passes on the error of a command
  // The replication offset after the client's last write.
  int64_t last_write = 0;
  // The end of the lease under which the unsent replies were made, or kNever if they depend on
  // none. The host resets it when it takes them, and asks LeaseCovers before they leave.
  Instant replies_lease_end = kNever;
  // With synchronous replication: what the unsent replies wait for, which the host resets when it
  // takes them, and the slot that the request under way has accessed (kSlots: several or all).
  ReplyCondition reply_condition;
  std::optional<uint32_t> accessed_slot;
  // The host's limit for one reply. A client that exceeds it is to be disconnected.
  size_t most_reply_bytes = SIZE_MAX;
  bool over_reply_limit = false;
  // For a session that replays: the first command whose failure left the data different.
  std::string replay_failure;

  std::string name;
  std::string lib_name;
  std::string lib_version;
  std::string address;        // ip:port
  std::string local_address;  // ip:port
  bool ipv6 = false;
  bool tls = false;
  bool local = false;  // from this machine
  Transaction transaction;
  std::set<WatchedKey> watched;
  TrackingMode tracking;
  // The names by kind.
  std::array<std::set<std::string, std::less<>>, kCount<SubscriptionKind>> subscriptions;

  // While a command runs, push messages for its own client are queued here so that they follow the
  // reply.
  bool runs = false;
  std::string messages;

  Instant since;
  Instant last_command;
  std::string_view command;  // the last command's name in the command table
  size_t input_bytes = 0;    // bytes in the query buffer
  size_t output_bytes = 0;   // reply bytes not yet written to the socket
  size_t parsed_bytes = 0;   // the part of input_bytes that is complete arguments
  size_t awaited_bytes = 0;  // space reserved for the rest of an incomplete argument
  size_t name_bytes = 0;     // NameBytes of its watched keys, subscriptions and prefixes
  // The slot whose keys the request under way has used, kSlots for several. Only for SlotStats.
  std::optional<uint32_t> used_slot;
  size_t uncounted_in_bytes = 0;  // request bytes of its queued or blocked commands
  uint64_t net_in = 0;
  uint64_t net_out = 0;
  uint64_t commands = 0;
  bool awaits_claim = false;  // its Wait::kWrites is for Routing::unsaved
  bool paused_read = false;   // the command in Wait::kWrites has keys, and is no write
  // What the host keeps of a request besides input_bytes: the positions of the words of an
  // incomplete one, or the copy of a blocked one and its places in the queues of keys.
  size_t request_bytes = 0;
  bool priority = false;  // it came from one of priority-subnets

  size_t memory_bytes() const {
    return sizeof(Session) + input_bytes + awaited_bytes + output_bytes + name_bytes +
           request_bytes + transaction.allocated_bytes() + name.size() + lib_name.size() +
           lib_version.size();
  }
  // Returns the address without its port, and without the brackets of IPv6.
  std::string ip() const { return std::string(ip_view()); }
  std::string_view ip_view() const {
    const std::string_view host = std::string_view(address).substr(0, address.rfind(':'));
    return host.starts_with('[') ? host.substr(1, host.size() - 2) : host;
  }
  // Returns whether its commands were already authorized and propagated elsewhere.
  bool replays() const { return from_primary && !imports_slots; }
  bool in_script() const { return script_protocol != 0; }
  // The RESP version for the running command's reply. Push messages always use the client's own.
  int reply_protocol() const { return in_script() ? script_protocol : protocol; }
  // Returns whether the last command was blocked and must be dispatched again.
  bool runs_anew() const { return wait != Wait::kNothing && wait != Wait::kReplicas; }
  // Returns whether the resumed command's blocking timeout has passed.
  bool TimedOut(Instant now) const { return resumed && wait_until <= now; }
  size_t subscription_count() const {
    return subscriptions[0].size() + subscriptions[1].size() + subscriptions[2].size();
  }
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_COMMANDS_STATE_SESSION_H_
