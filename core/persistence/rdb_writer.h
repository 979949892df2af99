// An RdbWriter produces RDB data for files, replicas and the DUMP command.
//
// SOURCE: Valkey 9.1, rdb.c rdbSaveRio() and its neighbours. Thread safety: none.
#ifndef GOSSAMER_CORE_PERSISTENCE_RDB_WRITER_H_
#define GOSSAMER_CORE_PERSISTENCE_RDB_WRITER_H_

#include <array>
#include <cstdint>
#include <cstring>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "core/keyspace/keyspace.h"
#include "core/persistence/pending_import.h"
#include "core/persistence/rdb_format.h"

namespace gossamer {

class ValueEncoder;

// Appends the bytes of a number, the lowest first.
template <class T>
void AppendLittle(T value, std::string* out) {
  std::array<char, sizeof(T)> bytes;
  std::memcpy(bytes.data(), &value, sizeof(T));
  out->append(bytes.data(), bytes.size());
}
// Appends a length in RDB encoding.
void AppendRdbLength(uint64_t length, std::string* out);
// Appends a string: as a number if it is one, else compressed if that is asked for and pays.
void AppendRdbString(std::string_view text, bool compress, std::string* out);
// Appends a payload's footer: the version, and the checksum of *out from offset `from`.
void AppendPayloadFooter(size_t from, std::string* out, int version = rdb::kWrittenVersion);
// These return the oldest RDB version that can hold a value or all keys. It is the one that is
// written, so that as many servers as possible can read it.
int OldestVersionFor(ValueType type, const Collection& value);
int OldestVersionFor(const Entry& entry);
int OldestVersionFor(const Keyspace& keys);
// Appends what DUMP returns for a key.
void AppendDumpPayload(const Entry& entry, std::string* out);

// How recently or how often a key was used, for eviction after the file is loaded.
struct KeyUsage {
  std::optional<uint64_t> idle_s = {};
  std::optional<uint8_t> frequency = {};
};

class RdbWriter {
 public:
  struct Options {
    bool compress = true;
    bool checksum = true;
  };

  using Drain = std::function<void(std::string bytes)>;

  explicit RdbWriter(const Options& options) : options_(options) {}

  // Has Write pass its output to `drain` in pieces of about a megabyte, also in the middle of a
  // value, so that a large value is never held a second time. Strings above 16 MiB are then not
  // compressed. Take returns the rest.
  void DrainInto(Drain drain) { drain_ = std::move(drain); }

  // Writes the RDB header. `version` is rdb::kWrittenVersion or later, and has to allow all that
  // follows.
  void BeginAs(int version);
  void Aux(std::string_view name, std::string_view value);
  // The code of a library of functions.
  void Functions(std::string_view code);
  void Import(const PendingImport& import);
  // Writes a RESIZEDB hint with a database's key counts, so that readers can preallocate.
  void Resize(DatabaseId database, uint64_t keys, uint64_t expiring);
  void Write(DatabaseId database, const Entry& entry, const KeyUsage& usage = {});
  // Writes the key alone. The output of the returned encoder has to follow it directly, and is not
  // covered by this writer's checksum. `value` is a view of the entry's value.
  std::unique_ptr<ValueEncoder> WriteLarge(DatabaseId database, const Entry& entry,
                                           const KeyUsage& usage,
                                           std::unique_ptr<FrozenValue> value);
  void End();

  size_t waiting_bytes() const { return out_.size(); }
  // Returns the bytes made since the last call.
  std::string Take();

 private:
  void Select(DatabaseId database);
  void WriteKey(DatabaseId database, const Entry& entry, const KeyUsage& usage);
  void WriteString(std::string_view text);
  void DrainIfFull();

  Options options_;
  Drain drain_;
  std::optional<DatabaseId> database_;
  std::string out_;
  size_t summed_ = 0;  // bytes of out_ that the checksum has
  uint64_t crc_ = 0;
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_PERSISTENCE_RDB_WRITER_H_
