// Pauses says until when clients have to wait, and why.
//
// Each reason has its own end, so that nobody ends a pause on which another one relies. SOURCE:
// Valkey 9.1, networking.c pauseActions(). Thread safety: values.
#ifndef GOSSAMER_CORE_COMMANDS_STATE_PAUSES_H_
#define GOSSAMER_CORE_COMMANDS_STATE_PAUSES_H_

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "core/base/enum_names.h"
#include "core/base/time.h"

namespace gossamer {

enum class PauseReason : uint8_t {
  kClient,
  kShutdown,
  kFailover,
  kDataCheck,
  kTerm,
  kMigration,
  kSnapshot,
  kReplicaLag
};

class Pauses {
 public:
  void Set(PauseReason reason, Instant until) {
    until_[static_cast<size_t>(reason)] = until;
    writes_until_ = std::ranges::max(until_);
  }
  void End(PauseReason reason) { Set(reason, kOver); }
  // CLIENT PAUSE, which makes no pause shorter or weaker.
  void Extend(Instant now, Instant until, bool reads_too) {
    reads_too_ = reads_too || HoldReads(now);
    Set(PauseReason::kClient, std::max(until, until_.front()));
  }

  Instant writes_until() const { return writes_until_; }
  bool ByClient(Instant now) const { return until_.front() > now; }
  bool ByFailover(Instant now) const {
    return until_[static_cast<size_t>(PauseReason::kFailover)] > now;
  }
  // Says that snapshots hold too much memory, so that writes wait for them.
  bool BySnapshot(Instant now) const {
    return until_[static_cast<size_t>(PauseReason::kSnapshot)] > now;
  }
  bool HoldReads(Instant now) const { return reads_too_ && ByClient(now); }
  // Returns whether appending to the replication stream is paused. The pause of an outgoing slot
  // migration does not hold up incoming ones.
  bool HoldHistory(Instant now) const {
    return *std::max_element(until_.begin(),
                             until_.begin() + static_cast<size_t>(PauseReason::kMigration)) > now;
  }
  // Returns what INFO calls the longest pause.
  std::string_view reason() const {
    constexpr std::array<std::string_view, kCount<PauseReason>> kNames = {
        "client_pause",           "shutdown_in_progress",      "failover_in_progress",
        "data_check_in_progress", "term_election_in_progress", "slot_migration_in_progress",
        "snapshot_memory_limit",  "replication_throttling"};
    return kNames[static_cast<size_t>(std::ranges::max_element(until_) - until_.begin())];
  }

 private:
  static constexpr Instant kOver = {INT64_MIN};

  // By reason.
  std::array<Instant, 8> until_ = {kOver, kOver, kOver, kOver, kOver, kOver, kOver, kOver};
  Instant writes_until_ = kOver;
  bool reads_too_ = false;
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_COMMANDS_STATE_PAUSES_H_
