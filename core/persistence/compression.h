// Compression of a whole RDB file or replication stream with LZ4 or Zstandard.
//
// The format is Valkey's: "VCS", a version, the algorithm, a zero and the kind of content, followed
// by standard frames. RDB data are one frame, and commands any number of them. SOURCE: Valkey 9.2,
// compression_stream.h. Thread safety: none.
#ifndef GOSSAMER_CORE_PERSISTENCE_COMPRESSION_H_
#define GOSSAMER_CORE_PERSISTENCE_COMPRESSION_H_

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "core/base/enum_names.h"

namespace gossamer {

// From the weakest to the strongest. The numbers of both enums are those of the format.
enum class Compression : uint8_t { kNone = 0, kLz4 = 1, kZstd = 2 };
enum class CompressedContent : uint8_t { kRdb = 1, kCommands = 2 };

// Says whether `head` is the beginning of compressed data.
bool IsCompressed(std::string_view head);

class FrameEncoder;
class FrameDecoder;

// All functions append their output to *out.
class Compressor {
 public:
  // REQUIRES: `compression` is not kNone.
  Compressor(Compression compression, CompressedContent content, bool checksum);
  ~Compressor();
  Compressor(const Compressor&) = delete;
  Compressor& operator=(const Compressor&) = delete;

  // The output may lag behind by a block.
  void Add(std::string_view bytes, std::string* out);
  // Completes the output so far, so that its reader gets all bytes that were added.
  void Flush(std::string* out);
  // Ends the frame. It does nothing if no byte was added since the last call.
  void End(std::string* out);

  Compression compression() const { return compression_; }

 private:
  const Compression compression_;
  const CompressedContent content_;
  const std::unique_ptr<FrameEncoder> encoder_;
  bool has_header_ = false;
  uint64_t frame_bytes_ = 0;  // that were added to the present frame
};

// A Decompressor expands data in whatever pieces they arrive, and passes on those that are not
// compressed. Its input is never trusted. Besides the input that it has not reached, it holds one
// piece of output and a window of at most 128 MiB.
class Decompressor {
 public:
  static constexpr size_t kPieceBytes = size_t{128} << 10;

  explicit Decompressor(CompressedContent content);
  ~Decompressor();
  Decompressor(const Decompressor&) = delete;
  Decompressor& operator=(const Decompressor&) = delete;

  // Takes the next bytes, if any, and returns the next piece of output. That may be empty or refer
  // to `bytes`, and is valid until the next call. An error is final: kDataLoss for damaged data,
  // and kUnimplemented for an unknown format.
  absl::StatusOr<std::string_view> Expand(std::string_view bytes);
  // There may be more output without more input.
  bool behind() const { return behind_; }
  // It is kNone until the header has been read.
  Compression compression() const { return compression_; }
  // The first bytes have shown that the data are not compressed.
  bool plain() const { return plain_; }
  // Compressed RDB data have begun, and their frame has not ended.
  bool unfinished() const { return decoder_ != nullptr && !ended_; }
  // The bytes that have followed the frame of RDB data.
  std::string_view rest() const { return ended_ ? std::string_view(in_).substr(at_) : ""; }

 private:
  absl::Status ReadHeader();
  absl::StatusOr<std::string_view> Decode();

  const CompressedContent content_;
  Compression compression_ = Compression::kNone;
  std::unique_ptr<FrameDecoder> decoder_;
  std::string in_;
  size_t at_ = 0;          // in in_
  uint64_t position_ = 0;  // of the first byte of in_, in all input
  std::string out_;
  bool plain_ = false;
  bool behind_ = false;
  bool ended_ = false;
  absl::Status error_;
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_PERSISTENCE_COMPRESSION_H_
