#include "core/persistence/packed_values.h"

#include <algorithm>
#include <cstddef>
#include <cstring>
#include <optional>
#include <utility>

#include "core/base/integer_text.h"

namespace gossamer {
namespace {

constexpr size_t kListpackHeader = 6;
constexpr uint8_t kListpackEnd = 0xff;

// Reads a number of so many bytes, the lowest first.
int64_t Little(std::string_view bytes) {
  uint64_t value = 0;
  for (size_t i = bytes.size(); i-- > 0;) value = value << 8 | static_cast<uint8_t>(bytes[i]);
  const int unused = 64 - static_cast<int>(bytes.size()) * 8;
  return static_cast<int64_t>(value << unused) >> unused;
}

// The same without a sign, of fewer than 8 bytes.
uint64_t Unsigned(std::string_view bytes) {
  return static_cast<uint64_t>(Little(bytes)) & ((uint64_t{1} << (8 * bytes.size())) - 1);
}

// One element of a listpack or a ziplist. `bytes` are those of its encoding and its text or number.
struct Element {
  size_t bytes = 0;  // 0: it is none, or not whole
  size_t text_at = 0;
  bool is_text = false;
  int64_t number = 0;
};

Element TextOf(std::string_view rest, size_t text_at, uint64_t size) {
  if (rest.size() < text_at || size > rest.size() - text_at) return {};
  return {text_at + size, text_at, true, 0};
}

Element NumberOf(std::string_view rest, size_t size) {
  if (rest.size() < 1 + size) return {};
  return {1 + size, 0, false, Little(rest.substr(1, size))};
}

Element ReadElement(std::string_view rest) {
  const auto first = static_cast<uint8_t>(rest[0]);
  if (first < 0x80) return {1, 0, false, first};
  if (first < 0xc0) return TextOf(rest, 1, first & 0x3fu);
  const uint64_t second = rest.size() < 2 ? 0 : static_cast<uint8_t>(rest[1]);
  if (first < 0xe0) {
    if (rest.size() < 2) return {};
    const int64_t number = static_cast<int64_t>(uint64_t{first & 0x1fu} << 8 | second);
    return {2, 0, false, number < 4096 ? number : number - 8192};
  }
  if (first < 0xf0) return TextOf(rest, 2, uint64_t{first & 0x0fu} << 8 | second);
  switch (first) {
    case 0xf0:
      if (rest.size() < 5) return {};
      return TextOf(rest, 5, Unsigned(rest.substr(1, 4)));
    case 0xf1:
      return NumberOf(rest, 2);
    case 0xf2:
      return NumberOf(rest, 3);
    case 0xf3:
      return NumberOf(rest, 4);
    case 0xf4:
      return NumberOf(rest, 8);
    default:
      return {};
  }
}

// Returns how many bytes stand behind an element to say how long it is, as Redis 7 writes it.
size_t BackLength(size_t bytes) {
  if (bytes <= 127) return 1;
  if (bytes < 16383) return 2;
  if (bytes < 2097151) return 3;
  return bytes < 268435455 ? 4 : 5;
}

// Where the length just fills its bytes, Redis 7 puts a 0 before them and Valkey 9.1 does not.
size_t BackLengthIn(std::string_view rest, size_t bytes) {
  const size_t padded = BackLength(bytes);
  const bool fills = padded > 1 && bytes >> (7 * (padded - 1)) == 0;
  return fills && bytes < rest.size() && rest[bytes] != 0 ? padded - 1 : padded;
}

// Says whether the bytes behind an element of a listpack tell its length, read from their end.
bool IsBackLength(std::string_view bytes, size_t length) {
  uint64_t told = 0;
  for (const char byte : bytes) told = told << 7 | (static_cast<uint8_t>(byte) & 0x7fu);
  return told == length && static_cast<uint8_t>(bytes[0]) < 0x80;
}

Element ReadZiplistElement(std::string_view rest) {
  const auto first = static_cast<uint8_t>(rest[0]);
  if (first < 0xc0) {
    // The length of a text has its highest bits first.
    const size_t text_at = first < 0x40 ? 1 : first < 0x80 ? 2 : 5;
    uint64_t size = first < 0x80 ? first & 0x3fu : 0;
    for (const char byte : rest.substr(1, text_at - 1))
      size = size << 8 | static_cast<uint8_t>(byte);
    return TextOf(rest, text_at, size);
  }
  if (first > 0xf0 && first < 0xfe) return {1, 0, false, first - 0xf1};
  constexpr std::pair<uint8_t, size_t> kNumbers[] = {
      {0xfe, 1}, {0xc0, 2}, {0xf0, 3}, {0xd0, 4}, {0xe0, 8}};
  for (const auto& [mark, size] : kNumbers) {
    if (first == mark) return NumberOf(rest, size);
  }
  return {};
}

// Takes a length of a ziplist or a zipmap: a byte below 254, or that and four more. Returns nothing
// unless a byte follows.
std::optional<uint64_t> TakeZipLength(std::string_view* rest) {
  const size_t size = rest->starts_with('\xfe') ? 5 : 1;
  if (rest->size() <= size || rest->starts_with('\xff')) return std::nullopt;
  const uint64_t length = Unsigned(size == 1 ? rest->substr(0, 1) : rest->substr(1, 4));
  rest->remove_prefix(size);
  return length;
}

void AddPacked(const Element& element, std::string_view rest, RdbElements* elements) {
  if (!element.is_text) return elements->Add(element.number);
  elements->Add(rest.substr(element.text_at, element.bytes - element.text_at));
}

// The greatest count in a header says that there may be any number.
bool IsCount(std::string_view told, size_t count) {
  return Unsigned(told) == count || Unsigned(told) == UINT16_MAX;
}

}  // namespace

bool ReadListpack(std::string_view bytes, RdbElements* elements) {
  if (bytes.size() < kListpackHeader + 1) return false;
  if (Unsigned(bytes.substr(0, 4)) != bytes.size()) return false;
  std::string_view rest = bytes.substr(kListpackHeader);
  size_t count = 0;
  for (; !rest.empty() && static_cast<uint8_t>(rest[0]) != kListpackEnd; ++count) {
    const Element element = ReadElement(rest);
    const size_t size = element.bytes + BackLengthIn(rest, element.bytes);
    if (element.bytes == 0 || size > rest.size()) return false;
    if (!IsBackLength(rest.substr(element.bytes, size - element.bytes), element.bytes))
      return false;
    AddPacked(element, rest, elements);
    rest.remove_prefix(size);
  }
  return rest.size() == 1 && IsCount(bytes.substr(4, 2), count);
}

bool ReadZiplist(std::string_view bytes, RdbElements* elements) {
  constexpr size_t kHeader = 10;
  if (bytes.size() <= kHeader || Unsigned(bytes.substr(0, 4)) != bytes.size()) return false;
  size_t last_at = kHeader;
  size_t count = 0;
  for (std::string_view rest = bytes.substr(kHeader); rest != "\xff"; ++count) {
    // Each element begins with the length of the one before.
    const size_t at = bytes.size() - rest.size();
    if (TakeZipLength(&rest) != at - std::exchange(last_at, at)) return false;
    const Element element = ReadZiplistElement(rest);
    if (element.bytes == 0) return false;
    AddPacked(element, rest, elements);
    rest.remove_prefix(element.bytes);
  }
  return Unsigned(bytes.substr(4, 4)) == last_at && IsCount(bytes.substr(8, 2), count);
}

bool ReadZipmap(std::string_view bytes, RdbElements* elements) {
  if (bytes.empty()) return false;
  bool value = false;
  for (std::string_view rest = bytes.substr(1); rest != "\xff"; value = !value) {
    const bool wide = rest.starts_with('\xfe');
    const std::optional<uint64_t> length = TakeZipLength(&rest);
    // A replica of another kind may take the size of a length from its value.
    if (!length || wide != (*length >= 0xfe)) return false;
    // A byte before a value says how many unused ones follow it.
    const uint64_t size = *length + (value ? 1 + Unsigned(rest.substr(0, 1)) : 0);
    if (size > rest.size()) return false;
    elements->Add(rest.substr(value ? 1 : 0, *length));
    rest.remove_prefix(size);
  }
  return !value;
}

bool ReadIntset(std::string_view bytes, RdbElements* elements) {
  constexpr size_t kHeader = 8;
  if (bytes.size() < kHeader) return false;
  const auto width = static_cast<uint64_t>(Little(bytes.substr(0, 4)));
  const auto count = Unsigned(bytes.substr(4, 4));
  if ((width != 2 && width != 4 && width != 8) || bytes.size() != kHeader + width * count) {
    return false;
  }
  for (uint64_t i = 0; i < count; ++i) {
    elements->Add(Little(bytes.substr(kHeader + i * width, width)));
  }
  return true;
}

ListpackWriter::ListpackWriter() : bytes_(kListpackHeader, '\0') {}

void ListpackWriter::AddElement(uint64_t first, uint64_t number, size_t number_bytes,
                                std::string_view text) {
  bytes_.push_back(static_cast<char>(first));
  for (size_t i = 0; i < number_bytes; ++i) bytes_.push_back(static_cast<char>(number >> (8 * i)));
  bytes_ += text;
  // The length is read from its end, seven bits a byte; the highest bit says that more are before.
  const size_t length = 1 + number_bytes + text.size();
  size_t more = 0;
  for (size_t i = BackLength(length); i-- > 0; more = 0x80) {
    bytes_.push_back(static_cast<char>((length >> (7 * i) & 0x7f) | more));
  }
  ++count_;
}

void ListpackWriter::Add(std::string_view text) {
  if (const std::optional<int64_t> number = ParseInteger(text)) return Add(*number);
  if (text.size() < 64) return AddElement(0x80 | text.size(), 0, 0, text);
  if (text.size() < 4096) return AddElement(0xe0 | text.size() >> 8, text.size(), 1, text);
  AddElement(0xf0, text.size(), 4, text);
}

void ListpackWriter::Add(int64_t number) {
  const auto bits = static_cast<uint64_t>(number);
  const auto fits = [number](int width) { return number >> (width - 1) == (number < 0 ? -1 : 0); };
  if (bits < 0x80) return AddElement(bits, 0, 0);
  if (fits(13)) return AddElement(0xc0 | (bits >> 8 & 0x1f), bits, 1);
  if (fits(16)) return AddElement(0xf1, bits, 2);
  if (fits(24)) return AddElement(0xf2, bits, 3);
  fits(32) ? AddElement(0xf3, bits, 4) : AddElement(0xf4, bits, 8);
}

std::string_view ListpackWriter::Finish() {
  bytes_.push_back(static_cast<char>(kListpackEnd));
  // The greatest count says that there may be more.
  const uint64_t header = bytes_.size() | std::min<uint64_t>(count_, UINT16_MAX) << 32;
  std::memcpy(bytes_.data(), &header, kListpackHeader);
  return bytes_;
}

}  // namespace gossamer
