#include "core/persistence/compression.h"

#include <utility>

#include "absl/strings/escaping.h"
#include "core/base/check.h"
#include "core/base/enum_names.h"
#include "core/persistence/compression_frames.h"

namespace gossamer {
namespace {

constexpr std::string_view kCompressedMagic = "VCS";

std::string CompressedHeader(Compression compression, CompressedContent content) {
  constexpr char kFormatVersion = 1;
  return std::string(kCompressedMagic) +
         std::string{kFormatVersion, static_cast<char>(compression), 0, static_cast<char>(content)};
}

}  // namespace

bool IsCompressed(std::string_view head) { return head.starts_with(kCompressedMagic); }

Compressor::Compressor(Compression compression, CompressedContent content, bool checksum)
    : compression_(compression),
      content_(content),
      encoder_(FrameEncoder::Of(compression, checksum)) {}

Compressor::~Compressor() = default;

void Compressor::Add(std::string_view bytes, std::string* out) {
  if (bytes.empty()) return;
  // RDB data are one frame.
  GOSSAMER_CHECK(content_ != CompressedContent::kRdb || !has_header_ || frame_bytes_ != 0);
  if (!std::exchange(has_header_, true)) *out += CompressedHeader(compression_, content_);
  frame_bytes_ += bytes.size();
  encoder_->Encode(bytes, FrameEncoder::Then::kContinue, out);
}

void Compressor::Flush(std::string* out) {
  // Zstandard has a checksum only at the end of a frame, so an endless one would never be checked.
  constexpr uint64_t kCheckedBytes = uint64_t{1} << 20;
  if (compression_ == Compression::kZstd && content_ == CompressedContent::kCommands &&
      frame_bytes_ >= kCheckedBytes) {
    End(out);
  }
  if (frame_bytes_ != 0) encoder_->Encode({}, FrameEncoder::Then::kFlush, out);
}

void Compressor::End(std::string* out) {
  if (std::exchange(frame_bytes_, 0) != 0) encoder_->Encode({}, FrameEncoder::Then::kEnd, out);
}

Decompressor::Decompressor(CompressedContent content) : content_(content) {}

Decompressor::~Decompressor() = default;

absl::StatusOr<std::string_view> Decompressor::Expand(std::string_view bytes) {
  if (!error_.ok()) return error_;
  if (in_.empty() && !bytes.empty() && bytes[0] != kCompressedMagic[0] && decoder_ == nullptr)
    plain_ = true;
  if (plain_) return bytes;
  if (!bytes.empty()) {
    position_ += at_;
    in_.erase(0, std::exchange(at_, 0));
    in_ += bytes;
  }
  if (decoder_ == nullptr) error_ = ReadHeader();
  if (!error_.ok()) return error_;
  if (plain_) return in_;
  if (decoder_ == nullptr || ended_ || (bytes.empty() && !behind_)) return std::string_view();
  return Decode();
}

absl::Status Decompressor::ReadHeader() {
  const size_t header_bytes = CompressedHeader(Compression::kLz4, content_).size();
  plain_ = !IsCompressed(in_) && !kCompressedMagic.starts_with(in_);
  if (plain_ || in_.size() < header_bytes) return absl::OkStatus();
  for (const Compression compression : {Compression::kLz4, Compression::kZstd}) {
    if (!in_.starts_with(CompressedHeader(compression, content_))) continue;
    compression_ = compression;
    decoder_ = FrameDecoder::Of(compression);
    at_ = header_bytes;
    out_.resize(kPieceBytes);
    return absl::OkStatus();
  }
  return absl::UnimplementedError(
      "compressed data with the unknown header " + absl::CHexEscape(in_.substr(0, header_bytes)) +
      "; expected version 1, LZ4 or Zstandard, and " +
      (content_ == CompressedContent::kRdb ? "an RDB file" : "a replication stream"));
}

absl::StatusOr<std::string_view> Decompressor::Decode() {
  const FrameDecoder::Progress progress = decoder_->Decode(std::string_view(in_).substr(at_), out_);
  if (!progress.error.empty()) {
    behind_ = false;
    error_ = absl::DataLossError("the " + std::string(NameOf(compression_)) +
                                 " data are damaged after byte " + std::to_string(position_ + at_) +
                                 ": " + std::string(progress.error));
    return error_;
  }
  GOSSAMER_CHECK(progress.read_bytes <= in_.size() - at_ && progress.written_bytes <= out_.size());
  at_ += progress.read_bytes;
  ended_ = progress.frame_ended && content_ == CompressedContent::kRdb;
  behind_ = !ended_ && (at_ < in_.size() || progress.written_bytes == out_.size());
  return std::string_view(out_).substr(0, progress.written_bytes);
}

}  // namespace gossamer
