// A SyncLoader loads the keys of a full sync from its RDB file, in steps, after the memory of the
// old keys has been freed. It does not depend on the link to the primary.
//
// DataState::loading_sync is set meanwhile, and the keys appear all at once. If the file cannot be
// read, a replica is left without keys and incomplete, and a primary ends its process. Thread
// safety: the DataLock is held.
#ifndef GOSSAMER_CORE_NODE_REPLICATION_SYNC_LOADER_H_
#define GOSSAMER_CORE_NODE_REPLICATION_SYNC_LOADER_H_

#include <cstdint>
#include <memory>
#include <string>

#include "absl/status/status.h"
#include "core/commands/dispatch/dump_loader.h"
#include "core/config/server_config.h"
#include "core/node/environment/environment.h"
#include "core/persistence/rdb_file.h"

namespace gossamer::server {

class SyncLoader {
 public:
  // All of them outlive the loader. REQUIRES: the node has no keys and no snapshot under way.
  SyncLoader(std::unique_ptr<Storage::File> file, uint64_t file_bytes, const ServerConfig& config,
             DataState* data, const Environment& env);

  // Loads for one time slice, and returns when to call it again. REQUIRES: loading_sync is set.
  Instant Step();
  // Loads the rest before it returns, for a node that becomes a primary.
  void Finish();

  Now began() const { return began_; }
  uint64_t total_bytes() const { return total_bytes_; }
  uint64_t read_bytes() const { return read_bytes_; }
  uint64_t memory_bytes() const { return keys_->memory_bytes(); }

 private:
  void Advance();
  // Returns false once all is freed.
  bool FreeOldKeys();
  absl::Status ReadPiece();
  void End(const absl::Status& status);

  const ServerConfig& config_;
  DataState& data_;
  const Environment& env_;
  const std::unique_ptr<Storage::File> file_;
  const Now began_;
  const uint64_t total_bytes_;
  uint64_t read_bytes_ = 0;
  bool needed_ = false;  // Finish was called, so the keys are needed now
  std::string buffer_;
  std::unique_ptr<Keyspace> keys_;
  DumpLoader loader_;
  RdbFileReader reader_{&loader_};
};

}  // namespace gossamer::server

#endif  // GOSSAMER_CORE_NODE_REPLICATION_SYNC_LOADER_H_
