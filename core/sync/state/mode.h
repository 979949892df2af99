// The life cycle of synchronous replication on one node: its states, their transitions, and what is
// saved. SOURCE: core/sync/README.md, "The life cycle". Thread safety: values and pure functions.
#ifndef GOSSAMER_CORE_SYNC_STATE_MODE_H_
#define GOSSAMER_CORE_SYNC_STATE_MODE_H_

#include <cstdint>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"

namespace gossamer::sync_replication {

enum class Mode : uint8_t {
  // These are saved.
  kOff,
  kRequested,  // the primary serves asynchronously until it may create a record
  kOn,         // a record is in force, in the phase enabling, on or disabling
  kDisabled,   // off in spite of the directive
  // These are derived again after a restart.
  kUnknown,     // the shard may have a record that this node lacks
  kRecreating,  // the same, and an operator has asked for a new one
  kUnassigned,  // a primary with data, but without slots or other members
  kNew,         // an empty primary that creates a record at its first use
  kCreating,    // it is in use, and has not saved that record yet
};

enum class ModeEvent : uint8_t {
  kEnable,        // CLUSTER SYNC ENABLE, or the directive on a primary
  kDisable,       // the directive is removed, or CLUSTER SYNC DISABLE arrives without it
  kOverride,      // CLUSTER SYNC DISABLE arrives while the directive is set
  kExpectRecord,  // a replica gets the directive
  kDemoted,
  kFoundAsynchronous,  // the shard is known to serve without a record
  kFoundEmpty,         // a lost record could not have protected anything
  kFoundUnused,
  kUsed,  // the node has slots, imports some, or has other members
  kRecordInForce,
  kRecordEnded,
};

// Returns `mode` itself if the event does not apply to it.
Mode NextMode(Mode mode, ModeEvent event);
// True if the node must not serve until it has a record.
inline bool AwaitsRecord(Mode mode) {
  return mode == Mode::kUnknown || mode == Mode::kRecreating || mode == Mode::kCreating;
}
inline bool IsSaved(Mode mode) { return mode <= Mode::kDisabled; }

// The content of nodes.conf.mode. It is not in sync.conf, because it has to show that file's loss.
struct SavedMode {
  std::string shard;
  Mode mode = Mode::kOff;
  uint64_t generation = 0;  // of the node's record, counted from 1; 0 without a record

  friend bool operator==(const SavedMode&, const SavedMode&) = default;
};
std::string SavedModeText(const SavedMode& saved);
// An error names the field that is wrong. It is DataLoss if the file is damaged.
absl::StatusOr<SavedMode> ParseSavedMode(std::string_view file);

}  // namespace gossamer::sync_replication

#endif  // GOSSAMER_CORE_SYNC_STATE_MODE_H_
