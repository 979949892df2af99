#include "core/storage/pending_batch.h"

#include "core/base/check.h"
#include "core/base/crc64.h"
#include "core/persistence/aof_batch.h"

namespace gossamer {

void PendingBatch::AddComment(std::string_view label, std::string_view value) {
  text_.append(label).append(value).append("\r\n");
}

void PendingBatch::Clear() {
  text_.clear();
  ranges_.clear();
}

void PendingBatch::ForEachPiece(absl::FunctionRef<void(std::string_view)> visit) const {
  const std::string_view text = text_;
  size_t done = 0;
  for (const Range& range : ranges_) {
    GOSSAMER_CHECK(log_.begin() <= range.from && range.to <= log_.end());
    visit(text.substr(done, range.text_before - done));
    done = range.text_before;
    for (int64_t at = range.from; at < range.to;) {
      const std::string_view piece = log_.From(at).substr(0, static_cast<size_t>(range.to - at));
      visit(piece);
      at += std::ssize(piece);
    }
  }
  visit(text.substr(done));
}

absl::StatusOr<uint64_t> PendingBatch::AppendTo(Storage::File* file, std::optional<uint64_t>* crc) {
  constexpr size_t kWriteBytes = size_t{128} << 10;
  uint64_t bytes = 0;
  std::optional<uint64_t> next_crc = *crc;
  ForEachPiece([&](std::string_view piece) {
    bytes += piece.size();
    if (next_crc) next_crc = Crc64(*next_crc, piece);
  });
  buffer_.clear();
  if (next_crc) buffer_ += BatchHeader(bytes, *next_crc);
  bytes += buffer_.size();
  absl::Status written;
  const auto flush = [&] {
    if (written.ok() && !buffer_.empty()) written = file->Append(buffer_);
    buffer_.clear();
  };
  ForEachPiece([&](std::string_view piece) {
    if (buffer_.size() >= kWriteBytes) flush();
    if (written.ok()) buffer_ += piece;
  });
  flush();
  if (!written.ok()) return written;
  *crc = next_crc;
  return bytes;
}

}  // namespace gossamer
