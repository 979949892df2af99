// LZF, the compression of strings in RDB files.
//
// A control byte n below 32 is followed by n + 1 literal bytes. Any other starts a back reference:
// 3 bits of the length minus 2, and 5 bits of the distance minus 1. SOURCE: Valkey 9.1, lzf_d.c
// lzf_decompress(). Thread safety: pure functions.
//
// This is not Debian's liblzf 3.6, which expands more slowly: JSON of 1 kB takes 1.5 times as long,
// and of 64 kB 1.9 times (g++ -O3, x86-64). Its compressor is mostly faster, but reads an
// uninitialized table, so that a simulation might not repeat.
#ifndef GOSSAMER_CORE_PERSISTENCE_LZF_H_
#define GOSSAMER_CORE_PERSISTENCE_LZF_H_

#include <cstddef>
#include <string>
#include <string_view>

namespace gossamer {

// Appends the compressed text to *out if that takes at most `most` bytes. Otherwise it returns
// false and *out is as before.
bool LzfCompress(std::string_view text, size_t most, std::string* out);

// Decompresses `packed` and appends the result. Returns false and leaves *out unchanged unless that
// is exactly `size` bytes.
bool LzfExpand(std::string_view packed, size_t size, std::string* out);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_PERSISTENCE_LZF_H_
