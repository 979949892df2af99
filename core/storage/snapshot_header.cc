#include "core/storage/snapshot_header.h"

#include <span>

#include "core/base/integer_text.h"
#include "core/persistence/rdb_reader.h"

namespace gossamer {
namespace {

struct HeaderSink final : RdbSink {
  void OnAux(std::string_view name, std::string_view value) override {
    if (name == "ctime") header.created_s = ParseInteger(value).value_or(0);
    if (name == "repl-offset") header.offset = ParseInteger(value).value_or(0);
    if (name == kBesideAofField) header.is_beside_aof = true;
    if (name == kBackupField) header.is_backup = true;
  }
  absl::Status OnString(DatabaseId, std::string_view, std::string_view,
                        const RdbKeyFacts&) override {
    return absl::CancelledError();
  }
  absl::Status OnElements(DatabaseId, std::string_view, ValueType,
                          std::span<const std::string_view>, const RdbKeyFacts&) override {
    return absl::CancelledError();
  }

  SnapshotHeader header;
};

}  // namespace

SnapshotHeader ReadSnapshotHeader(std::string_view head) {
  HeaderSink sink;
  RdbReader(&sink).Feed(head).IgnoreError();
  return sink.header;
}

}  // namespace gossamer
