// A SnapshotComparer finds out whether an RDB snapshot has the data of this node, where no
// replication ID says so. It holds one key of the snapshot at a time.
//
// Consumer groups and the expiry of hash fields are not compared, so keys that have them count as
// different. Thread safety: that of DataState. Errors: a damaged snapshot counts as different.
#ifndef GOSSAMER_CORE_STORAGE_SNAPSHOT_COMPARER_H_
#define GOSSAMER_CORE_STORAGE_SNAPSHOT_COMPARER_H_

#include <cstdint>
#include <span>
#include <string_view>

#include "absl/status/status.h"
#include "core/commands/dispatch/dump_loader.h"
#include "core/commands/state/data_state.h"
#include "core/persistence/rdb_file.h"

namespace gossamer {

class SnapshotComparer final : private RdbSink {
 public:
  // `data` outlives the comparer, and does not change meanwhile.
  explicit SnapshotComparer(DataState* data);
  ~SnapshotComparer() = default;

  // Takes the next bytes. Returns false once a key has another value, and must not be called again.
  bool Feed(std::string_view bytes) { return reader_.Feed(bytes).ok(); }
  // As in RdbFileReader.
  bool behind() const { return reader_.behind(); }

  // The snapshot has ended, and has all keys and functions of the node.
  bool covers() const;
  // It also has nothing else.
  bool equal() const;
  // It has ended without a key.
  bool empty() const { return reader_.done() && keys_ == 0; }
  // Has all of the snapshot but its keys.
  const DumpLoader& loader() const { return loader_; }

 private:
  bool tries_any_version() const override { return loader_.tries_any_version(); }
  bool takes_parts() const override { return true; }
  void OnAux(std::string_view name, std::string_view value) override { loader_.OnAux(name, value); }
  absl::Status OnFunctions(std::string_view code) override { return loader_.OnFunctions(code); }
  absl::Status OnString(DatabaseId database, std::string_view key, std::string_view value,
                        const RdbKeyFacts& facts) override;
  absl::Status OnPart(DatabaseId database, std::string_view key, ValueType type,
                      std::span<const std::string_view> elements,
                      const RdbKeyFacts& facts) override;
  absl::Status OnElements(DatabaseId database, std::string_view key, ValueType type,
                          std::span<const std::string_view> elements,
                          const RdbKeyFacts& facts) override;
  absl::Status OnStream(DatabaseId database, std::string_view key, Stream&& stream,
                        const RdbKeyFacts& facts) override;
  // Compares and removes the key that loader_ has taken with that result.
  absl::Status Compare(const absl::Status& loaded, DatabaseId database, std::string_view key);

  DataState& data_;
  Keyspace one_key_;
  DumpLoader loader_;
  RdbFileReader reader_;
  uint64_t keys_ = 0;
  uint64_t same_keys_ = 0;
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_STORAGE_SNAPSHOT_COMPARER_H_
