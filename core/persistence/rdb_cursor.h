// An RdbCursor reads the fields of one RDB item. After it runs out of bytes or hits an error, all
// reads return empty values. Thread safety: none.
#ifndef GOSSAMER_CORE_PERSISTENCE_RDB_CURSOR_H_
#define GOSSAMER_CORE_PERSISTENCE_RDB_CURSOR_H_

#include <cstddef>
#include <cstdint>
#include <cstring>
#include <optional>
#include <string>
#include <string_view>

#include "core/base/bytes.h"
#include "core/base/integer_text.h"
#include "core/persistence/lzf.h"
#include "core/persistence/rdb_format.h"

namespace gossamer {

class RdbCursor {
 public:
  // No string of any release is longer.
  static constexpr uint64_t kMaxBytes = uint64_t{1} << 40;
  // The maximum compression ratio of a string in an RDB file.
  static constexpr uint64_t kMaxExpansion = 264;

  explicit RdbCursor(std::string_view bytes) : bytes_(bytes) {}

  size_t at() const { return at_; }
  bool whole() const { return wanted_ == 0; }
  size_t wanted() const { return wanted_; }
  std::string_view fault() const { return fault_; }
  bool ok() const { return whole() && fault_.empty(); }
  // Records a format error. `fault` must outlive the cursor.
  void Fail(std::string_view fault) {
    if (ok()) fault_ = fault;
  }

  [[gnu::always_inline]] std::string_view Take(uint64_t size) {
    if (!ok()) return {};
    if (size > kMaxBytes) {
      fault_ = "an invalid string length";
      return {};
    }
    if (size > bytes_.size() - at_) {
      wanted_ = at_ + size;
      return {};
    }
    const std::string_view taken = bytes_.substr(at_, size);
    at_ += size;
    return taken;
  }
  [[gnu::always_inline]] uint8_t Byte() {
    const std::string_view byte = Take(1);
    return byte.empty() ? 0 : static_cast<uint8_t>(byte[0]);
  }
  template <class T>
  T Little() {
    T value{};
    const std::string_view bytes = Take(sizeof(T));
    if (!bytes.empty()) std::memcpy(&value, &bytes.front(), sizeof(T));
    return value;
  }

  // Reads a length. If `special` is given, it receives the first byte of an integer-encoded or
  // compressed string found instead.
  [[gnu::always_inline]] uint64_t Length(uint8_t* special = nullptr) {
    const uint8_t first = Byte();
    if (first < 0x40) return first;
    if (first < 0x80) return uint64_t{first & 0x3fu} << 8 | Byte();
    if (first == rdb::k32BitLength) {
      const std::string_view bytes = Take(4);
      return bytes.empty() ? 0 : LoadBig32(reinterpret_cast<const uint8_t*>(bytes.data()));
    }
    if (first == rdb::k64BitLength) {
      const std::string_view bytes = Take(8);
      return bytes.empty() ? 0 : LoadBig64(reinterpret_cast<const uint8_t*>(bytes.data()));
    }
    if (special != nullptr && first >= rdb::kInt8 && first <= rdb::kCompressed) {
      *special = first;
      return 0;
    }
    if (fault_.empty()) fault_ = "an unknown length encoding";
    return 0;
  }

  // Reads a string if it is integer-encoded.
  [[gnu::always_inline]] std::optional<int32_t> Number() {
    const uint8_t first = at_ < bytes_.size() ? static_cast<uint8_t>(bytes_[at_]) : 0;
    if (first < rdb::kInt8 || first > rdb::kInt32 || !ok()) return std::nullopt;
    ++at_;
    if (first == rdb::kInt8) return Little<int8_t>();
    return first == rdb::kInt16 ? Little<int16_t>() : Little<int32_t>();
  }

  // Reads a string. Integer-encoded and compressed strings are decoded into *room.
  std::string_view String(std::string* room) {
    if (const std::optional<int32_t> number = Number()) return *room = IntegerText(*number).view();
    uint8_t special = 0;
    const uint64_t length = Length(&special);
    if (special == 0) return Take(length);
    const uint64_t packed_size = Length();
    const uint64_t size = Length();
    const std::string_view packed = Take(packed_size);
    if (!ok()) return {};
    room->clear();
    if (size > packed_size * kMaxExpansion || !LzfExpand(packed, size, room)) {
      fault_ = "a compressed string with a wrong uncompressed length";
    }
    return *room;
  }

 private:
  std::string_view bytes_;
  size_t at_ = 0;
  size_t wanted_ = 0;
  std::string_view fault_;
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_PERSISTENCE_RDB_CURSOR_H_
