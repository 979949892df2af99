// StoredState is the content of sync.conf. SOURCE: core/sync/README.md, "sync.conf". Thread safety:
// values.
#ifndef GOSSAMER_CORE_SYNC_STATE_STATE_FILE_H_
#define GOSSAMER_CORE_SYNC_STATE_STATE_FILE_H_

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "core/replication/log_term.h"
#include "core/replication/stored_position.h"
#include "core/sync/state/mode.h"
#include "core/sync/state/record.h"

namespace gossamer::sync_replication {

// The durability of every offset that a node acknowledges, weakest first.
enum class Durability : uint8_t {
  kNone,
  kWritten,  // to the append-only file
  kSynced,
};

// Why the files of a node hold all that its copy has acknowledged.
struct CopyProof {
  Durability durability = Durability::kNone;
  std::string boot_id = {};  // of the kernel that has the written data
  std::optional<ShutdownPosition> shutdown = {};
  uint64_t aof_name = 0;  // a checksum of the append-only file's path; 0: any
};

// What a process finds when it starts.
struct LoadedFiles {
  bool append_only = false;  // the data are from an append-only file
  std::optional<StoredPosition> position = {};
  std::string boot_id = {};
  uint64_t aof_name = 0;
  // Some writes failed during the replay, a checksum is wrong, or the files are another shard's.
  bool damaged = false;
  bool exist = false;         // there was a file to load
  bool asynchronous = false;  // the node was serving without a record when it shut down
  SavedMode mode = {};
  bool names_shard = true;  // as in LogTerm
};
bool Proves(const CopyProof& proof, const LoadedFiles& loaded);

struct Entry {
  uint64_t term = 0;  // the highest that the node has granted or seen in a record
  Record record;
  uint64_t seat = 0;       // the node's seat ID for this shard; 0: StoredState::seat
  uint64_t committed = 0;  // an offset that was committed in the record's term; it is not saved
};

struct StoredState {
  uint64_t seat = 0;
  std::string shard;  // whose data the copy is; empty: there is no copy
  uint64_t copy = 0;
  CopyProof proof;
  std::map<std::string, Entry, std::less<>> entries;  // by shard
};

// Parses sync.conf.term of releases 0.4.0 and 0.5.0. Its term does not hold for a log that ends
// before its offset.
absl::StatusOr<LogTerm> ParseTermFile(std::string_view text, int64_t log_end);

std::string StateText(const StoredState& state);
// An error names the line and what is wrong with it. It is DataLoss if the file is damaged.
absl::StatusOr<StoredState> ParseState(std::string_view file);

}  // namespace gossamer::sync_replication

#endif  // GOSSAMER_CORE_SYNC_STATE_STATE_FILE_H_
