// A Snapshot writes a point-in-time copy of all keys, as RDB data or as commands, while clients
// keep changing them.
//
// It goes through the keys in small steps. Whoever changes a key that it has not reached yet saves
// that first (Keyspace::Barrier), so nothing is copied but what changes meanwhile, and no process
// is forked. A large value is frozen instead (core/keyspace/frozen_values.h), and written in steps
// of its own. Databases may be cleared or swapped meanwhile, and slots cleared. Keys that had
// expired at the start are left out unless a replica wants them.
// Thread safety: that of the keyspace.
#ifndef GOSSAMER_CORE_PERSISTENCE_SNAPSHOT_H_
#define GOSSAMER_CORE_PERSISTENCE_SNAPSHOT_H_

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/keyspace/keyspace.h"
#include "core/persistence/command_writer.h"
#include "core/persistence/compression.h"
#include "core/persistence/pending_import.h"
#include "core/persistence/rdb_writer.h"

namespace gossamer {

class Snapshot final : public Keyspace::Barrier {
 public:
  struct Options {
    RdbWriter::Options format;
    // RDB AUX fields.
    std::vector<std::pair<std::string, std::string>> facts;
    // Write the keys as commands instead of RDB data.
    bool as_commands = false;
    // The code of the libraries of functions.
    std::vector<std::string> functions;
    std::vector<PendingImport> imports = {};
    // If set, command output starts with this Unix timestamp annotation.
    std::optional<int64_t> stamp_s = {};
    // See RdbWriter::DrainInto. With it large values are written at once. It does not apply to
    // commands.
    RdbWriter::Drain drain = nullptr;
    std::function<KeyUsage(const Entry&)> usage = nullptr;
    // Command output begins with the first, and has the last before its checksum (aof_checksum.h).
    std::string first_line = {};
    std::string last_line = {};
    // Compresses RDB data as a whole, in place of their strings. It does not apply to commands.
    Compression compression = Compression::kNone;
  };

  // Begins one. REQUIRES: the last snapshot of the keyspace was destroyed. `keys` outlives this.
  Snapshot(Keyspace* keys, const Options& options);
  ~Snapshot();
  Snapshot(const Snapshot&) = delete;
  Snapshot& operator=(const Snapshot&) = delete;

  // Saves about so many keys more, fewer if they are large, or a part of a very large one. Returns
  // false when all are saved and the output is complete.
  bool Step(size_t keys);
  // Returns the bytes made since the last call.
  std::string Take();
  // How many that would be without compression.
  size_t waiting_bytes() const {
    return expanded_bytes_ + out_.size() + (queue_.empty() ? written_bytes() : 0);
  }
  uint64_t saved() const { return saved_; }

  void Save(DatabaseId database, const Entry& entry) override;
  size_t queued_bytes() const override {
    return compressed_.size() + out_.size() + queue_bytes_ + written_bytes();
  }

 private:
  // Output that has to wait for its turn: bytes, then possibly a large value.
  struct Part {
    std::string bytes;
    std::unique_ptr<ValueEncoder> value;
  };

  size_t written_bytes() const {
    return commands_ ? commands_->waiting_bytes() : writer_.waiting_bytes();
  }
  std::string TakeWritten() { return commands_ ? commands_->Take() : writer_.Take(); }
  void Output(std::string bytes);
  // Gives the barrier about so many entries. Returns false at the end.
  bool Walk(size_t keys);
  void StepQueue();
  void Finish();
  std::string TakeUncompressed();
  void Compress();

  Keyspace& keys_;
  const bool checksum_;
  const std::string last_line_;
  const bool freezes_;
  const std::function<KeyUsage(const Entry&)> usage_;
  RdbWriter writer_;
  std::optional<CommandWriter> commands_;  // replaces the RDB writer with Options::as_commands
  std::optional<Compressor> compressor_;
  // The output is compressed_, then out_, then the queue, then what the writer holds.
  std::string compressed_;
  size_t expanded_bytes_ = 0;  // for which compressed_ stands
  std::string out_;
  std::deque<Part> queue_;
  size_t queue_bytes_ = 0;
  uint64_t crc_ = 0;     // of the bytes that were taken
  DatabaseId database_;  // by its number at the cut
  KeyPosition position_;
  uint64_t saved_ = 0;
  bool done_ = false;
  std::vector<Entry*> entries_;  // scratch
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_PERSISTENCE_SNAPSHOT_H_
