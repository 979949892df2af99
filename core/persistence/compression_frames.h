// The frames of liblz4 and libzstd behind one interface. Thread safety: none.
#ifndef GOSSAMER_CORE_PERSISTENCE_COMPRESSION_FRAMES_H_
#define GOSSAMER_CORE_PERSISTENCE_COMPRESSION_FRAMES_H_

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>

#include "core/persistence/compression.h"

namespace gossamer {

class FrameEncoder {
 public:
  enum class Then : uint8_t { kContinue, kFlush, kEnd };

  // REQUIRES: `compression` is not kNone.
  static std::unique_ptr<FrameEncoder> Of(Compression compression, bool checksum);
  virtual ~FrameEncoder() = default;

  // Appends to *out. The first call, and each one after kEnd, begins a frame.
  virtual void Encode(std::string_view bytes, Then then, std::string* out) = 0;
};

class FrameDecoder {
 public:
  struct Progress {
    size_t read_bytes = 0;
    size_t written_bytes = 0;
    bool frame_ended = false;     // the next call begins another one
    std::string_view error = {};  // a constant; empty if there is none
  };

  // REQUIRES: `compression` is not kNone.
  static std::unique_ptr<FrameDecoder> Of(Compression compression);
  virtual ~FrameDecoder() = default;

  // Goes on until the input is used up, the room is full or the frame ends.
  virtual Progress Decode(std::string_view bytes, std::span<char> room) = 0;
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_PERSISTENCE_COMPRESSION_FRAMES_H_
