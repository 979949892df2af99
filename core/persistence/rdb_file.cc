#include "core/persistence/rdb_file.h"

#include <algorithm>
#include <utility>

#include "core/base/crc64.h"
#include "core/persistence/rdb_writer.h"

namespace gossamer {

bool IsRdbFile(std::string_view head) {
  return head.starts_with("REDIS") || head.starts_with("VALKEY") || IsCompressed(head);
}

absl::Status RdbFileReader::Feed(std::string_view bytes) {
  const absl::StatusOr<std::string_view> piece = decompressor_.Expand(bytes);
  if (!piece.ok()) return piece.status();
  absl::Status read = reader_.Feed(*piece);
  if (!read.ok() || !compressed()) return read;
  if (reader_.done() && !reader_.rest().empty())
    return absl::DataLossError("the compressed frame continues after the end of the RDB data");
  if (decompressor_.unfinished()) return read;
  if (!reader_.done()) return absl::DataLossError("the compressed frame ends within the RDB data");
  if (more_follows_ || rest().empty()) return read;
  return absl::DataLossError("trailing bytes after the end of the compressed frame");
}

absl::Status RdbFileReader::FeedAll(std::string_view bytes) {
  absl::Status read = Feed(bytes);
  while (read.ok() && behind()) read = Feed({});
  return read;
}

RdbFileEncoder::RdbFileEncoder(Compression compression, bool adds_checksum)
    : adds_checksum_(adds_checksum) {
  if (compression != Compression::kNone)
    compressor_.emplace(compression, CompressedContent::kRdb, /*checksum=*/true);
}

std::string RdbFileEncoder::Encode(std::string bytes) {
  if (!compressor_) return bytes;
  std::string out;
  compressor_->Add(bytes, &out);
  return out;
}

std::string RdbFileEncoder::Add(std::string_view bytes) {
  if (!adds_checksum_) return Encode(std::string(bytes));
  std::string summed = std::move(tail_.append(bytes));
  const size_t summed_bytes = summed.size() - std::min(summed.size(), sizeof(crc_));
  tail_ = summed.substr(summed_bytes);
  summed.resize(summed_bytes);
  crc_ = Crc64(crc_, summed);
  return Encode(std::move(summed));
}

std::string RdbFileEncoder::End() {
  std::string checksum;
  if (adds_checksum_) AppendLittle(crc_, &checksum);
  std::string out = Encode(std::move(checksum));
  if (compressor_) compressor_->End(&out);
  return out;
}

}  // namespace gossamer
