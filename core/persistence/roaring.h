// Redis 8.12 can store a bitmap in the portable 64-bit form of Roaring bitmaps. Here a bitmap is
// always a string. SOURCE: https://github.com/RoaringBitmap/RoaringFormatSpec. Thread safety: pure
// functions.
#ifndef GOSSAMER_CORE_PERSISTENCE_ROARING_H_
#define GOSSAMER_CORE_PERSISTENCE_ROARING_H_

#include <span>
#include <string_view>

namespace gossamer {

// Sets the bits of `roaring` in `bitmap`, numbered as by SETBIT. Returns false if `roaring` is
// malformed, or has a bit beyond the bitmap. `roaring` is not trusted.
bool ExpandRoaring(std::string_view roaring, std::span<char> bitmap);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_PERSISTENCE_ROARING_H_
