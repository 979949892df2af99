// The CRC64 at the end of RDB files: polynomial 0xad93d23594c935a9, reflected, initial 0, no final
// xor.
//
// Of "123456789" it is e9c6d914c4b8d9ca. SOURCE: Valkey 9.1, crc64.c crc64(). Thread safety: pure
// functions.
#ifndef GOSSAMER_CORE_BASE_CRC64_H_
#define GOSSAMER_CORE_BASE_CRC64_H_

#include <cstdint>
#include <string_view>

namespace gossamer {

// Extends `crc`, the CRC of the preceding bytes, with `bytes`.
uint64_t Crc64(uint64_t crc, std::string_view bytes);
// The inverse: returns the CRC before the last `size` bytes. `crc` includes those, and
// `crc_of_bytes` is theirs alone.
uint64_t Crc64Before(uint64_t crc, uint64_t crc_of_bytes, uint64_t size);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_BASE_CRC64_H_
