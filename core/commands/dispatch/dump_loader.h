// A DumpLoader loads the keys of an RDB file into a keyspace.
//
// Expired keys and fields are skipped unless the data belongs to a replication stream: then the
// primary must propagate their deletion, and a replica must wait for it. Thread safety: none.
#ifndef GOSSAMER_CORE_COMMANDS_DISPATCH_DUMP_LOADER_H_
#define GOSSAMER_CORE_COMMANDS_DISPATCH_DUMP_LOADER_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "core/commands/state/data_state.h"
#include "core/persistence/rdb_reader.h"
#include "core/replication/replica_session.h"

namespace gossamer {

class DumpLoader final : public RdbSink {
 public:
  // `data` gives the options and the time. Both outlive the loader.
  DumpLoader(const DataState* data, Keyspace* into, bool for_replica)
      : data_(*data), into_(*into), for_replica_(for_replica) {}

  bool tries_any_version() const override { return data_.options.tries_any_dump; }
  void OnAux(std::string_view name, std::string_view value) override;
  absl::Status OnString(DatabaseId database, std::string_view key, std::string_view value,
                        const RdbKeyFacts& facts) override;
  absl::Status OnStrings(DatabaseId database, std::span<const RdbString> strings) override;
  absl::Status OnElements(DatabaseId database, std::string_view key, ValueType type,
                          std::span<const std::string_view> elements,
                          const RdbKeyFacts& facts) override;
  bool takes_parts() const override { return true; }
  absl::Status OnPart(DatabaseId database, std::string_view key, ValueType type,
                      std::span<const std::string_view> elements,
                      const RdbKeyFacts& facts) override;
  absl::Status OnStream(DatabaseId database, std::string_view key, Stream&& stream,
                        const RdbKeyFacts& facts) override;

  void OnEmpty(std::string_view key) override;
  void OnImport(const PendingImport& import) override { imports_.push_back(import); }
  absl::Status OnFunctions(std::string_view code) override {
    functions_.emplace_back(code);
    return absl::OkStatus();
  }

  using CommandRunner = std::function<absl::Status(DatabaseId, std::span<const std::string_view>)>;
  // Without a runner, a file that has commands among its keys is refused.
  void RunCommandsWith(CommandRunner runner) { runner_ = std::move(runner); }
  absl::Status OnCommand(DatabaseId database, std::span<const std::string_view> words) override;
  // Expired keys or fields were skipped before the file showed that it belongs to a replication
  // stream. It has to be read again by a loader `for_replica`.
  bool lacks_expired() const { return skipped_expired_ && keeps_expired(); }

  // The source code of the function libraries, which the caller must load.
  const std::vector<std::string>& functions() const { return functions_; }
  const std::vector<PendingImport>& imports() const { return imports_; }
  // The file's replication ID and offset. The ID is empty if the file has none.
  const ReplicationPosition& position() const { return position_; }
  // The same with what a cluster node adds to it, if the file has that.
  StoredPosition stored_position() const {
    return stored_position_.value_or(StoredPosition{position_.offset, position_.id});
  }
  const Lineage& lineage() const { return lineage_; }
  const std::optional<HistoryChecksum>& history() const { return history_; }
  const LogTerm& log_term() const { return log_term_; }
  // True if a Gossamer cluster node has saved the file, as opposed to streaming it to a replica.
  bool is_own_save() const { return has_time_ && stored_position_.has_value(); }
  // These return kFormerIdField and kBacklogField, or nothing.
  const std::string& former_id() const { return former_id_; }
  const std::string& backlog() const { return backlog_; }
  // The database that is selected in the replication stream at that offset.
  DatabaseId stream_database() const { return stream_database_; }
  // See ReadOpenSlots.
  const std::string& open_slots() const { return open_slots_; }
  // The numbers of unexpired and expired keys read.
  uint64_t keys() const { return keys_; }
  uint64_t expired_keys() const { return expired_keys_; }
  // How many keys had no elements, and the names of the first few.
  uint64_t empty_keys() const { return empty_keys_; }
  const std::vector<std::string>& empty_names() const { return empty_names_; }

 private:
  bool keeps_expired() const { return for_replica_ || has_commands_ || !position_.id.empty(); }
  // Says whether the key is to be left out, or why it cannot be taken.
  absl::StatusOr<bool> IsLeftOut(DatabaseId database, const RdbKeyFacts& facts);
  // Returns null if the key is left out.
  absl::StatusOr<Entry*> LoadCollection(DatabaseId database, std::string_view key, ValueType type,
                                        std::unique_ptr<Collection> value,
                                        const RdbKeyFacts& facts);
  void NoteLoaded(const RdbKeyFacts& facts, Entry* entry);

  const DataState& data_;
  Keyspace& into_;
  bool for_replica_;
  ReplicationPosition position_;
  std::optional<StoredPosition> stored_position_;
  LogTerm log_term_;
  DatabaseId stream_database_;
  std::string open_slots_;
  // The key whose parts are arriving; null if it is left out.
  std::optional<Entry*> unfinished_;
  uint64_t keys_ = 0;
  uint64_t expired_keys_ = 0;
  uint64_t empty_keys_ = 0;
  std::vector<std::string> empty_names_;
  std::vector<std::string> functions_;
  std::vector<PendingImport> imports_;
  bool has_time_ = false;
  std::string former_id_;
  std::string backlog_;
  Lineage lineage_;
  std::optional<HistoryChecksum> history_;
  CommandRunner runner_;
  bool has_commands_ = false;
  bool skipped_expired_ = false;
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_COMMANDS_DISPATCH_DUMP_LOADER_H_
