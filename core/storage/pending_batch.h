// A PendingBatch is what one write adds to an incremental file: comments, and ranges of the
// replication log. It is written whole or not at all. Thread safety: that of DataState.
#ifndef GOSSAMER_CORE_STORAGE_PENDING_BATCH_H_
#define GOSSAMER_CORE_STORAGE_PENDING_BATCH_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"
#include "core/commands/state/data_state.h"
#include "core/storage/storage.h"

namespace gossamer {

class PendingBatch {
 public:
  // `log` outlives this, and keeps the ranges until they are written.
  explicit PendingBatch(const ReplicationLog& log) : log_(log) {}

  bool empty() const { return text_.empty() && ranges_.empty(); }
  void Add(std::string_view text) { text_ += text; }
  void AddComment(std::string_view label, std::string_view value);
  void AddRange(int64_t from, int64_t to) { ranges_.push_back({text_.size(), from, to}); }
  void Clear();

  // Appends the batch to the file, and returns its size there. It gets a header (aof_batch.h) if
  // *crc has the CRC of the file's earlier batches, which is then extended. After an error the file
  // may have a part of it.
  absl::StatusOr<uint64_t> AppendTo(Storage::File* file, std::optional<uint64_t>* crc);

 private:
  struct Range {
    size_t text_before = 0;  // how much of text_ precedes it
    int64_t from = 0;
    int64_t to = 0;
  };

  void ForEachPiece(absl::FunctionRef<void(std::string_view)> visit) const;

  const ReplicationLog& log_;
  std::string text_;
  std::vector<Range> ranges_;
  std::string buffer_;  // scratch
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_STORAGE_PENDING_BATCH_H_
