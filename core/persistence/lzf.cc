#include "core/persistence/lzf.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <cstring>

namespace gossamer {
namespace {

constexpr size_t kMaxLiterals = 32;
constexpr size_t kMaxDistance = size_t{1} << 13;
constexpr size_t kLeastMatch = 3;
constexpr size_t kMaxMatch = 2 + 7 + 255;
constexpr size_t kHashBits = 14;

uint32_t ThreeBytes(std::string_view text, size_t at) {
  return static_cast<uint32_t>(static_cast<uint8_t>(text[at])) << 16 |
         static_cast<uint32_t>(static_cast<uint8_t>(text[at + 1])) << 8 |
         static_cast<uint8_t>(text[at + 2]);
}

size_t HashOf(uint32_t bytes) { return (bytes * 2654435761u) >> (32 - kHashBits); }

// An Output appends to a string. It keeps spare room behind its end, so that short pieces can be
// copied in blocks of a fixed size.
class Output {
 public:
  static constexpr size_t kBlockBytes = 32;

  explicit Output(std::string* text) : text_(*text), begin_(text->size()) {}

  size_t size() const { return size_; }
  // Returns where to write so many bytes.
  char* Extend(size_t bytes) {
    if (size_ + bytes + kBlockBytes > room_) {
      constexpr size_t kStepBytes = 1024;
      room_ = size_ + bytes + kStepBytes;
      text_.resize(begin_ + room_);
      data_ = &text_[begin_];
    }
    size_ += bytes;
    return data_ + size_ - bytes;
  }
  void Add(size_t byte) { *Extend(1) = static_cast<char>(byte); }
  // Appends the first bytes of `from`. REQUIRES: they fit in a block.
  void AddShort(std::string_view from, size_t bytes) {
    char* const to = Extend(bytes);
    from.size() >= kBlockBytes ? std::memcpy(to, from.data(), kBlockBytes)
                               : std::memcpy(to, from.data(), bytes);
  }
  // Unless `keep`, the string becomes what it was.
  bool End(bool keep) {
    text_.resize(begin_ + (keep ? size_ : 0));
    return keep;
  }

 private:
  std::string& text_;
  const size_t begin_;
  char* data_ = nullptr;
  size_t size_ = 0;
  size_t room_ = 0;
};

// Appends the first `bytes` of `text`.
void AppendLiterals(std::string_view text, size_t bytes, Output* out) {
  while (bytes != 0) {
    const size_t count = std::min(bytes, kMaxLiterals);
    out->Add(count - 1);
    out->AddShort(text, count);
    text.remove_prefix(count);
    bytes -= count;
  }
}

void AppendMatch(size_t distance, size_t length, Output* out) {
  const size_t back = distance - 1;
  const size_t code = length - 2;
  out->Add(std::min<size_t>(code, 7) << 5 | back >> 8);
  if (code >= 7) out->Add(code - 7);
  out->Add(back);
}

// What is copied may be what this copy makes.
void CopyMatch(size_t distance, size_t length, char* to) {
  constexpr size_t kWordBytes = 8;
  size_t at = 0;
  if (distance < kWordBytes) {
    // The pattern also repeats at a multiple of its length.
    for (; at < kWordBytes; ++at) to[at] = *(to + at - distance);
    distance *= (kWordBytes + distance - 1) / distance;
  }
  for (; at < length; at += kWordBytes) std::memcpy(to + at, to + at - distance, kWordBytes);
}

}  // namespace

[[gnu::flatten]] bool LzfCompress(std::string_view text, size_t most, std::string* out) {
  Output output(out);
  // By the hash of three bytes: the place behind the one where they stood last.
  std::array<uint32_t, size_t{1} << kHashBits> last{};
  size_t literals = 0;  // where those that are not written begin
  size_t at = 0;
  while (at + kLeastMatch <= text.size()) {
    const uint32_t bytes = ThreeBytes(text, at);
    const size_t found = last[HashOf(bytes)];
    last[HashOf(bytes)] = static_cast<uint32_t>(at + 1);
    const bool matches =
        found != 0 && at - (found - 1) <= kMaxDistance && ThreeBytes(text, found - 1) == bytes;
    if (!matches) {
      ++at;
      continue;
    }
    const size_t from = found - 1;
    const size_t room = std::min(text.size() - at, kMaxMatch);
    size_t length = kLeastMatch;
    while (length < room && text[from + length] == text[at + length]) ++length;
    AppendLiterals(text.substr(literals), at - literals, &output);
    AppendMatch(at - from, length, &output);
    at += length;
    literals = at;
    if (output.size() > most) break;
  }
  if (output.size() + text.size() - literals > most) return output.End(false);
  AppendLiterals(text.substr(literals), text.size() - literals, &output);
  return output.End(output.size() <= most);
}

[[gnu::flatten]] bool LzfExpand(std::string_view packed, size_t size, std::string* out) {
  // The size is not verified yet.
  out->reserve(out->size() + std::min(size, 8 * packed.size()) + 2048);
  Output output(out);
  const auto fail = [&output] { return output.End(false); };
  size_t at = 0;
  while (at < packed.size()) {
    const size_t control = static_cast<uint8_t>(packed[at++]);
    const size_t made = output.size();
    if (control < kMaxLiterals) {
      const size_t count = control + 1;
      if (count > packed.size() - at || count > size - made) return fail();
      output.AddShort(packed.substr(at), count);
      at += count;
      continue;
    }
    size_t length = (control >> 5) + 2;
    if (length == 9) {
      if (at == packed.size()) return fail();
      length += static_cast<uint8_t>(packed[at++]);
    }
    if (at == packed.size()) return fail();
    const size_t distance = ((control & 31) << 8 | static_cast<uint8_t>(packed[at++])) + 1;
    if (distance > made || length > size - made) return fail();
    CopyMatch(distance, length, output.Extend(length));
  }
  return output.End(output.size() == size);
}

}  // namespace gossamer
