// Reads and writes path hashes in the RDB format.
//
//   path hash   the number of paths · paths, in any order
//   path        its bytes · the number of fields, at least 1 · names and values in turn
//
// SOURCE: Valkey 9.2, rdb.c rdbLoadObject(). Thread safety: none.
#ifndef GOSSAMER_CORE_PERSISTENCE_RDB_PATH_HASH_H_
#define GOSSAMER_CORE_PERSISTENCE_RDB_PATH_HASH_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "core/keyspace/frozen_path_hash.h"
#include "core/persistence/rdb_cursor.h"
#include "core/persistence/rdb_reader.h"

namespace gossamer {

// Writes what follows the number of paths.
class RdbPathWriter final : public PathVisitor {
 public:
  // `append_string` appends an RDB string to *out. Both outlive the writer.
  RdbPathWriter(absl::FunctionRef<void(std::string_view)> append_string, std::string* out)
      : append_string_(append_string), out_(out) {}

  void OnPath(std::string_view path, size_t fields) override;
  void OnField(std::string_view name, std::string_view value) override;

 private:
  absl::FunctionRef<void(std::string_view)> append_string_;
  std::string* out_;
};

// Reads a path hash in small parts, so that no byte is looked at again when more arrive.
class RdbPathReader {
 public:
  // Starts reading after the number of paths. `sink` outlives the reader.
  RdbPathReader(RdbSink* sink, DatabaseId database, std::string_view key, RdbKeyFacts facts,
                uint64_t paths);

  // Reads the next path or field, or changes nothing if that is not whole. Faults are left in the
  // cursor; the result is that of the sink. REQUIRES: !done().
  absl::Status ReadPart(RdbCursor* at);
  bool done() const { return paths_left_ == 0 && fields_left_ == 0; }

 private:
  // A path at hand, and how many of its fields are.
  struct Group {
    size_t text = 0;
    int64_t fields = 0;
  };

  void ReadPath(RdbCursor* at);
  void ReadField(RdbCursor* at);
  void Add(std::string_view text);
  void BeginGroup(std::string_view path);
  // Passes what is at hand to the sink.
  absl::Status Deliver();

  RdbSink& sink_;
  DatabaseId database_;
  std::string key_;
  RdbKeyFacts facts_;
  uint64_t paths_left_;
  uint64_t fields_left_ = 0;
  // The texts at hand, one after the other, and where each ends.
  std::string bytes_;
  std::vector<size_t> ends_;
  std::vector<Group> groups_;
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_PERSISTENCE_RDB_PATH_HASH_H_
