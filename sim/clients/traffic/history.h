// The History holds every command that a mixed client has sent, with its reply and with where and
// when it ran. Thread safety: none.
#ifndef GOSSAMER_SIM_CLIENTS_TRAFFIC_HISTORY_H_
#define GOSSAMER_SIM_CLIENTS_TRAFFIC_HISTORY_H_

#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/time.h"
#include "core/resp/reply_parser.h"

namespace gossamer::sim::traffic {

using Arguments = std::vector<std::string>;

// Each connection begins with CLIENT SETNAME: this prefix and its number.
inline constexpr std::string_view kNamePrefix = "mixed-";
// ECHO with this prefix and a number ends some pipelines, so that a missing reply shows.
inline constexpr std::string_view kFencePrefix = "fence-";

struct Operation {
  Arguments arguments;
  size_t number = 0;  // in the history
  uint32_t connection = 0;
  Instant sent_at;
  uint32_t node = 0;
  // These two are set when a simulated node has run or refused it.
  Instant run_at = kNever;
  bool refused = false;
  // When the node released its reply, which the client may no longer have waited for.
  std::optional<Instant> released_at;
  bool blocked = false;  // it has waited for elements
  // The commands that an EXEC has run.
  std::vector<const Operation*> transaction;
  // What the specification replies, where it applies.
  std::optional<resp::Reply> expected;
  std::optional<resp::Reply> reply;  // as the client got it
  Instant answered_at = kNever;
  bool in_redis_script = false;  // it was sent to Redis, inside an EVAL
  int64_t sent_wall_ms = 0;      // by the node's clock

  const std::string& name() const { return arguments.front(); }
  // Returns "`LPOP {778}:queue` on node 3 at 12.345 s".
  std::string Text() const;
};

struct ConnectionInfo {
  // Returns when its commands can no longer run, or kNever.
  Instant closed_at() const { return end == nullptr ? kNever : *end; }

  int64_t database = 0;
  bool readonly = false;                         // it may read from a replica
  std::shared_ptr<const Instant> end = nullptr;  // see Socket::WatchEnd
};

class History {
 public:
  uint32_t AddConnection(ConnectionInfo info = {});
  const ConnectionInfo& connection(uint32_t number) const { return connections_[number]; }
  // The operation stays where it is for as long as the history lives.
  Operation* Add(uint32_t connection, Arguments arguments);
  // Returns the connection with that client name, or nothing for other clients.
  std::optional<uint32_t> ConnectionNamed(std::string_view name) const;
  // Returns the oldest command of the connection that has not run, or null.
  Operation* Next(uint32_t connection) const;
  // REQUIRES: Next is not null.
  void Advance(uint32_t connection) { not_run_[connection].pop_front(); }
  const std::deque<Operation>& operations() const { return operations_; }

 private:
  std::deque<Operation> operations_;
  std::deque<std::deque<Operation*>> not_run_;  // by connection
  std::vector<ConnectionInfo> connections_;
};

// Returns the first reply in `bytes`; a null reply if there is none.
resp::Reply ParseReply(std::string_view bytes);
// Returns `OK`, `"text"`, `7`, `nil` or `[1, 2]`.
std::string ReplyText(const resp::Reply& reply);
// Returns "12.345 s".
std::string InstantText(Instant at);

}  // namespace gossamer::sim::traffic

#endif  // GOSSAMER_SIM_CLIENTS_TRAFFIC_HISTORY_H_
