#include "core/persistence/compression_frames.h"

#include <lz4frame.h>
#include <zstd.h>

#include <utility>

#include "core/base/check.h"

namespace gossamer {
namespace {

template <auto free_context>
struct ContextDeleter {
  void operator()(auto* context) const { free_context(context); }
};

// Has `write` fill at most so many new bytes at the end of *out. It returns how many it has used.
void AppendEncoded(size_t most_bytes, std::string* out, auto write) {
  const size_t size = out->size();
  out->resize_and_overwrite(size + most_bytes, [&](char* bytes, size_t /*capacity*/) {
    return size + write(bytes + size, most_bytes);
  });
}

class Lz4Encoder final : public FrameEncoder {
 public:
  explicit Lz4Encoder(bool checksum) {
    LZ4F_cctx* context = nullptr;
    Checked(LZ4F_createCompressionContext(&context, LZ4F_VERSION));
    context_.reset(context);
    if (!checksum) return;
    preferences_.frameInfo.blockChecksumFlag = LZ4F_blockChecksumEnabled;
    preferences_.frameInfo.contentChecksumFlag = LZ4F_contentChecksumEnabled;
  }

  void Encode(std::string_view bytes, Then then, std::string* out) override {
    LZ4F_cctx* const context = context_.get();
    if (!std::exchange(in_frame_, then != Then::kEnd)) {
      AppendEncoded(LZ4F_HEADER_SIZE_MAX, out, [&](char* to, size_t room) {
        return Checked(LZ4F_compressBegin(context, to, room, &preferences_));
      });
    }
    if (!bytes.empty()) {
      AppendEncoded(
          LZ4F_compressBound(bytes.size(), &preferences_), out, [&](char* to, size_t room) {
            return Checked(
                LZ4F_compressUpdate(context, to, room, bytes.data(), bytes.size(), nullptr));
          });
    }
    if (then == Then::kContinue) return;
    const auto finish = then == Then::kEnd ? LZ4F_compressEnd : LZ4F_flush;
    AppendEncoded(LZ4F_compressBound(0, &preferences_), out, [&](char* to, size_t room) {
      return Checked(finish(context, to, room, nullptr));
    });
  }

 private:
  // With enough room, the library fails only for lack of memory.
  static size_t Checked(size_t result) {
    GOSSAMER_CHECK(LZ4F_isError(result) == 0);
    return result;
  }

  std::unique_ptr<LZ4F_cctx, ContextDeleter<LZ4F_freeCompressionContext>> context_;
  LZ4F_preferences_t preferences_{};  // linked blocks of 64 KiB
  bool in_frame_ = false;
};

class ZstdEncoder final : public FrameEncoder {
 public:
  explicit ZstdEncoder(bool checksum) {
    GOSSAMER_CHECK(context_ != nullptr);
    // The fastest regular level, because commands wait while a server compresses.
    Checked(ZSTD_CCtx_setParameter(context_.get(), ZSTD_c_compressionLevel, 1));
    Checked(ZSTD_CCtx_setParameter(context_.get(), ZSTD_c_checksumFlag, checksum ? 1 : 0));
  }

  void Encode(std::string_view bytes, Then then, std::string* out) override {
    ZSTD_EndDirective directive = ZSTD_e_continue;
    if (then != Then::kContinue) directive = then == Then::kEnd ? ZSTD_e_end : ZSTD_e_flush;
    ZSTD_inBuffer input{bytes.data(), bytes.size(), 0};
    size_t unflushed_bytes = 0;
    do {
      AppendEncoded(ZSTD_CStreamOutSize(), out, [&](char* to, size_t room) {
        ZSTD_outBuffer output{to, room, 0};
        unflushed_bytes = Checked(ZSTD_compressStream2(context_.get(), &output, &input, directive));
        return output.pos;
      });
    } while (input.pos < input.size || (then != Then::kContinue && unflushed_bytes != 0));
  }

 private:
  static size_t Checked(size_t result) {
    GOSSAMER_CHECK(ZSTD_isError(result) == 0);
    return result;
  }

  std::unique_ptr<ZSTD_CCtx, ContextDeleter<ZSTD_freeCCtx>> context_{ZSTD_createCCtx()};
};

class Lz4Decoder final : public FrameDecoder {
 public:
  Lz4Decoder() {
    LZ4F_dctx* context = nullptr;
    LZ4F_createDecompressionContext(&context, LZ4F_VERSION);
    GOSSAMER_CHECK(context != nullptr);
    context_.reset(context);
  }

  Progress Decode(std::string_view bytes, std::span<char> room) override {
    Progress progress{.read_bytes = bytes.size(), .written_bytes = room.size()};
    const size_t result = LZ4F_decompress(context_.get(), room.data(), &progress.written_bytes,
                                          bytes.data(), &progress.read_bytes, nullptr);
    if (LZ4F_isError(result) != 0) return {.error = LZ4F_getErrorName(result)};
    progress.frame_ended = result == 0;
    return progress;
  }

 private:
  std::unique_ptr<LZ4F_dctx, ContextDeleter<LZ4F_freeDecompressionContext>> context_;
};

class ZstdDecoder final : public FrameDecoder {
 public:
  ZstdDecoder() { GOSSAMER_CHECK(context_ != nullptr); }

  Progress Decode(std::string_view bytes, std::span<char> room) override {
    ZSTD_inBuffer input{bytes.data(), bytes.size(), 0};
    ZSTD_outBuffer output{room.data(), room.size(), 0};
    const size_t result = ZSTD_decompressStream(context_.get(), &output, &input);
    if (ZSTD_isError(result) != 0) return {.error = ZSTD_getErrorName(result)};
    return {.read_bytes = input.pos, .written_bytes = output.pos, .frame_ended = result == 0};
  }

 private:
  std::unique_ptr<ZSTD_DCtx, ContextDeleter<ZSTD_freeDCtx>> context_{ZSTD_createDCtx()};
};

}  // namespace

std::unique_ptr<FrameEncoder> FrameEncoder::Of(Compression compression, bool checksum) {
  GOSSAMER_CHECK(compression != Compression::kNone);
  if (compression == Compression::kLz4) return std::make_unique<Lz4Encoder>(checksum);
  return std::make_unique<ZstdEncoder>(checksum);
}

std::unique_ptr<FrameDecoder> FrameDecoder::Of(Compression compression) {
  GOSSAMER_CHECK(compression != Compression::kNone);
  if (compression == Compression::kLz4) return std::make_unique<Lz4Decoder>();
  return std::make_unique<ZstdDecoder>();
}

}  // namespace gossamer
