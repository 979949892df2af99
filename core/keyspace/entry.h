// An Entry is a key with its value and its expiry, in one allocation.
//
//   header (8 bytes) · sizes (16 bytes, if either is above 65535) · expiry (8 bytes, if any) · key
//   · value
//
// The header has room for what every look-up needs: the type, when the key was used last, and
// whether a snapshot has it already. Thread safety: none; the lock of a key's slot guards it.
#ifndef GOSSAMER_CORE_KEYSPACE_ENTRY_H_
#define GOSSAMER_CORE_KEYSPACE_ENTRY_H_

#include <compare>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <span>
#include <string_view>

namespace gossamer {

enum class ValueType : uint8_t { kString, kList, kSet, kSortedSet, kHash, kStream };

// What OBJECT ENCODING wants to know of a string's past: whether it was set as it is, came from
// INCRBYFLOAT, which leaves no number, or was changed in place.
enum class StringForm : uint8_t { kPlain, kText, kEdited };

// When a key ends, in Unix milliseconds. An expiry in the past is one, too.
struct Expiry {
  static constexpr int64_t kNone = INT64_MIN;
  int64_t unix_ms = kNone;

  constexpr bool exists() const { return unix_ms != kNone; }
  // Nothing is over at a moment that does not exist.
  constexpr bool IsOverAt(Expiry now) const { return exists() && unix_ms <= now.unix_ms; }
  constexpr auto operator<=>(const Expiry&) const = default;
};

class Entry {
 public:
  static constexpr uint32_t kClockMask = (uint32_t{1} << 24) - 1;

  // Returns how many bytes an entry takes.
  static size_t BytesFor(size_t key_bytes, size_t value_bytes, bool expires) {
    const bool wide = key_bytes > kNarrow || value_bytes > kNarrow;
    return sizeof(Entry) + (wide ? 2 * sizeof(uint64_t) : 0) + (expires ? sizeof(int64_t) : 0) +
           key_bytes + value_bytes;
  }
  // Makes an entry in `memory`, which has room for it and is aligned to 8 bytes. The value's bytes
  // are the caller's to write.
  static Entry* Make(void* memory, std::string_view key, size_t value_bytes, Expiry expiry) {
    auto* entry = new (memory) Entry();
    entry->wide_ = key.size() > kNarrow || value_bytes > kNarrow;
    entry->expires_ = expiry.exists();
    entry->StoreSizes(key.size(), value_bytes);
    if (expiry.exists()) entry->set_expiry(expiry);
    if (!key.empty()) std::memcpy(entry->text(), key.data(), key.size());
    return entry;
  }

  ValueType type() const { return static_cast<ValueType>(type_); }
  void set_type(ValueType type) { type_ = static_cast<uint32_t>(type) & 7; }
  std::string_view key() const { return {text(), key_bytes()}; }
  std::string_view value() const { return {text() + key_bytes(), value_bytes()}; }
  std::span<char> mutable_value() { return {text() + key_bytes(), value_bytes()}; }
  size_t bytes() const { return BytesFor(key_bytes(), value_bytes(), expires_); }
  // REQUIRES: the memory has room, and the sizes take as much of it as before.
  void set_value_bytes(size_t value_bytes) { StoreSizes(key_bytes(), value_bytes); }

  bool expires() const { return expires_; }
  Expiry expiry() const {
    Expiry expiry;
    if (expires_) std::memcpy(&expiry.unix_ms, after_header() + sizes_bytes(), sizeof(int64_t));
    return expiry;
  }
  // REQUIRES: expires(), and an expiry that exists.
  void set_expiry(Expiry expiry) {
    std::memcpy(after_header() + sizes_bytes(), &expiry.unix_ms, sizeof(int64_t));
  }

  // The clock of maxmemory-policy: when the key was used last, or how often.
  uint32_t last_use() const { return clock_; }
  void set_last_use(uint32_t clock) { clock_ = clock & kClockMask; }
  StringForm form() const { return static_cast<StringForm>(form_); }
  void set_form(StringForm form) { form_ = static_cast<uint32_t>(form) & 3; }
  // Which of two snapshots, this one or the last, has the entry.
  bool saved() const { return saved_; }
  void set_saved(bool saved) { saved_ = saved; }

 private:
  static constexpr size_t kNarrow = UINT16_MAX;

  Entry() = default;

  size_t sizes_bytes() const { return wide_ ? 2 * sizeof(uint64_t) : 0; }
  char* after_header() { return reinterpret_cast<char*>(this + 1); }
  const char* after_header() const { return reinterpret_cast<const char*>(this + 1); }
  char* text() { return after_header() + sizes_bytes() + (expires_ ? sizeof(int64_t) : 0); }
  const char* text() const {
    return after_header() + sizes_bytes() + (expires_ ? sizeof(int64_t) : 0);
  }
  size_t key_bytes() const { return wide_ ? WideSize(0) : key_bytes_; }
  size_t value_bytes() const { return wide_ ? WideSize(1) : value_bytes_; }
  size_t WideSize(size_t which) const {
    uint64_t size;
    std::memcpy(&size, after_header() + which * sizeof(uint64_t), sizeof(uint64_t));
    return size;
  }
  void StoreSizes(uint64_t key_size, uint64_t value_size) {
    key_bytes_ = wide_ ? 0 : static_cast<uint16_t>(key_size);
    value_bytes_ = wide_ ? 0 : static_cast<uint16_t>(value_size);
    if (!wide_) return;
    std::memcpy(after_header(), &key_size, sizeof(uint64_t));
    std::memcpy(after_header() + sizeof(uint64_t), &value_size, sizeof(uint64_t));
  }

  uint32_t type_ : 3 = 0;
  uint32_t wide_ : 1 = 0;
  uint32_t expires_ : 1 = 0;
  uint32_t form_ : 2 = 0;
  uint32_t saved_ : 1 = 0;
  uint32_t clock_ : 24 = 0;
  uint16_t key_bytes_ = 0;
  uint16_t value_bytes_ = 0;
};
static_assert(sizeof(Entry) == 8);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_KEYSPACE_ENTRY_H_
