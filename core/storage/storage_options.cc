#include "core/storage/storage_options.h"

#include <utility>

#include "core/commands/dispatch/data_orders.h"
#include "core/commands/state/access_clock.h"
#include "core/storage/snapshot_header.h"

namespace gossamer {

std::string StoredPath(const StorageOptions& options, const std::string& name) {
  if (name.starts_with('/')) return name;
  const bool separated = options.directory.empty() || options.directory.ends_with('/');
  return options.directory + (separated ? "" : "/") + name;
}

std::string DumpPath(const StorageOptions& options) {
  return StoredPath(options, options.dump_file);
}

RdbWriter::Options DumpFormat(const StorageOptions& storage, const DataState& data) {
  return {storage.compress_dumps, storage.checksum_dumps || !data.log_term.shard.empty()};
}

Compression FileCompression(const StorageOptions& storage) {
  using enum DumpCompression;
  if (!storage.compress_dumps || storage.dump_compression < kLz4) return Compression::kNone;
  return storage.dump_compression == kLz4 ? Compression::kLz4 : Compression::kZstd;
}

Snapshot::Options DumpOptions(const StorageOptions& storage, const DataState& data) {
  Snapshot::Options options;
  options.format = DumpFormat(storage, data);
  options.compression = FileCompression(storage);
  options.facts.emplace_back("ctime", std::to_string(data.now.wall.ms() / 1000));
  for (auto& fact : HistoryFacts(data)) options.facts.push_back(std::move(fact));
  // A cluster node needs no such field, since it compares replication offsets.
  if (data.aof.on && !data.keys.shape().by_slot) options.facts.emplace_back(kBesideAofField, "1");
  options.functions = data.scripting.libraries.Codes();
  options.imports = data.migrations.PendingImports();
  options.usage = UsageToSave(data);
  return options;
}

}  // namespace gossamer
