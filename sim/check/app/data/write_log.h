// A WriteLog has the commands with which an application may have changed data, as the nodes have
// run them, and the values that its keys had on nodes at some moments. Thread safety: values.
#ifndef GOSSAMER_SIM_CHECK_APP_DATA_WRITE_LOG_H_
#define GOSSAMER_SIM_CHECK_APP_DATA_WRITE_LOG_H_

#include <compare>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/time.h"
#include "core/slots/key_slot.h"
#include "core/slots/slot_set.h"
#include "sim/check/app/wire/reply_scanner.h"
#include "sim/check/data/application_writes.h"
#include "sim/clients/stored_value.h"

namespace gossamer::sim::app {

// A tenure is a node between two of its starts or role changes. Only from one tenure to the next
// can a key lose writes.
struct Tenure {
  auto operator<=>(const Tenure&) const = default;

  uint32_t node = UINT32_MAX;
  Instant since = {};
};

// The part of a reply that two correct servers agree on, in RESP2 and RESP3.
struct ReplySummary {
  static ReplySummary Of(const ScannedReply& reply) {
    return {reply.has_error, reply.values == 0, reply.type == ':' ? reply.text() : ""};
  }
  bool operator==(const ReplySummary&) const = default;

  bool has_error = false;
  bool is_empty = false;
  std::string integer;
};

// One command, or a transaction.
struct Execution {
  using Arguments = std::vector<std::string>;
  enum class State : uint8_t {
    kNotRun,   // it has not been read, still blocks, or was refused
    kNoReply,  // it has been read, so it has probably run
    kAnswered,
  };

  uint64_t order = 0;  // among all executions and readings
  // A blocking command has got its message before that moment.
  uint64_t waits_until_order = 0;
  Tenure tenure;
  Instant arrived_at;
  Instant run_at = {};
  Instant acknowledged_at = kNever;  // when the application read the reply
  WallTime wall = {};                // of the node, at run_at
  std::string_view name;             // a constant
  // With the choices that the server has made, such as the ID of XADD. Empty if it cannot be
  // replayed.
  std::vector<Arguments> commands = {};
  std::optional<ReplySummary> reply = std::nullopt;  // that a replay has to give
  uint32_t chosen_argument = 0;                      // the index of such a choice, or 0
  uint32_t database = 0;
  std::vector<uint32_t> keys = {};  // that it names, as indexes into WriteLog::keys
  Slot slot = kSlots;               // of the first one, if any
  State state = State::kNotRun;
  bool awaits_copies = false;  // a WAIT or WAITAOF for it has not succeeded
  bool is_atomic = false;      // a transaction, or a blocking command, which does not block in one
};

struct KeyReading {
  uint64_t order = 0;  // the readings of one moment share it
  Tenure tenure;
  Instant at;
  WallTime wall;
  uint32_t key = 0;
  StoredValue value;
  bool is_final = false;
};

struct WriteLog {
  // Without cluster mode, a command may use any keys together.
  Slot SlotOf(std::string_view key) const { return is_of_group ? 0 : KeySlot(key); }

  bool is_of_group = false;
  std::vector<DatabaseKey> keys;
  std::map<DatabaseKey, uint32_t> key_numbers;
  std::deque<Execution> executions;
  std::deque<KeyReading> readings;  // by order
  Instant final_read_at = kNever;   // when it began
  // By slot: the node that served it first in the final read, if any.
  std::vector<judge::Observation> final_servers = std::vector<judge::Observation>(kSlots);
};

}  // namespace gossamer::sim::app

#endif  // GOSSAMER_SIM_CHECK_APP_DATA_WRITE_LOG_H_
