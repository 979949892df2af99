// An Entry is a key with its value and its expiry, in one allocation.
//
//   narrow   header (8 bytes) · expiry (8 bytes, if any) · key · value
//   wide     header (8 bytes) · sizes (16 bytes) · expiry (8 bytes) · value · key
//
// An entry is wide if its key is longer than 1023 bytes or its value longer than 65535. Its value
// then stays in place when the key or the expiry changes. The header has room for what every lookup
// needs: the type, when the key was last used, and whether a snapshot has it already. Thread
// safety: none.
#ifndef GOSSAMER_CORE_KEYSPACE_ENTRY_H_
#define GOSSAMER_CORE_KEYSPACE_ENTRY_H_

#include <compare>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <span>
#include <string_view>

namespace gossamer {

enum class ValueType : uint8_t { kString, kList, kSet, kSortedSet, kHash, kStream, kPathHash };

// How a string was produced, for OBJECT ENCODING: set directly, by INCRBYFLOAT (never reported as
// an integer), or edited in place.
enum class StringForm : uint8_t { kPlain, kText, kEdited };

// A key's expiration time in Unix milliseconds. It may be in the past.
struct Expiry {
  static constexpr int64_t kNone = INT64_MIN;
  int64_t unix_ms = kNone;

  constexpr bool exists() const { return unix_ms != kNone; }
  // Returns whether this has expired at `now`; always false if `now` is kNone.
  constexpr bool IsOverAt(Expiry now) const { return exists() && unix_ms <= now.unix_ms; }
  constexpr auto operator<=>(const Expiry&) const = default;
};

class Entry {
 public:
  static constexpr uint32_t kClockMask = (uint32_t{1} << 24) - 1;
  // The number of values that saved() can have.
  static constexpr uint32_t kGenerations = 64;

  // Returns how many bytes an entry takes.
  static size_t BytesFor(size_t key_bytes, size_t value_bytes, bool expires) {
    if (IsWide(key_bytes, value_bytes)) return sizeof(Entry) + kWideBytes + key_bytes + value_bytes;
    return sizeof(Entry) + (expires ? sizeof(int64_t) : 0) + key_bytes + value_bytes;
  }
  static bool IsWide(size_t key_bytes, size_t value_bytes) {
    return key_bytes > kMaxNarrowKey || value_bytes > kMaxNarrowValue;
  }
  // Makes an entry in `memory`, which has room for it and is aligned to 8 bytes. The value's bytes
  // are the caller's to write.
  static Entry* Make(void* memory, std::string_view key, size_t value_bytes, Expiry expiry) {
    auto* entry = new (memory) Entry();
    entry->wide_ = IsWide(key.size(), value_bytes);
    entry->expires_ = expiry.exists();
    entry->StoreSizes(key.size(), value_bytes);
    if (expiry.exists()) entry->set_expiry(expiry);
    if (!key.empty()) std::memcpy(entry->text() + entry->key_at(), key.data(), key.size());
    return entry;
  }

  ValueType type() const { return static_cast<ValueType>(type_); }
  void set_type(ValueType type) { type_ = static_cast<uint32_t>(type) & 7; }
  std::string_view key() const { return {text() + key_at(), key_bytes()}; }
  std::string_view value() const { return {text() + key_bytes_, value_bytes()}; }
  std::span<char> mutable_value() { return {text() + key_bytes_, value_bytes()}; }
  size_t bytes() const { return BytesFor(key_bytes(), value_bytes(), expires_); }
  bool wide() const { return wide_; }
  // REQUIRES: the memory has room for the old and the new size, and wide() stays as it is.
  void set_value_bytes(size_t value_bytes) {
    if (wide_) std::memmove(text() + value_bytes, text() + key_at(), key_bytes());
    StoreSizes(key_bytes(), value_bytes);
  }
  // REQUIRES: the value alone makes the entry wide, and the memory has room.
  void set_key(std::string_view key) {
    StoreSizes(key.size(), value_bytes());
    key.copy(text() + key_at(), key.size());
  }

  bool expires() const { return expires_; }
  Expiry expiry() const {
    Expiry expiry;
    if (expires_) std::memcpy(&expiry.unix_ms, after_header() + sizes_bytes(), sizeof(int64_t));
    return expiry;
  }
  // REQUIRES: wide(), or expires() == expiry.exists().
  void set_expiry(Expiry expiry) {
    expires_ = expiry.exists();
    if (expires_) std::memcpy(after_header() + sizes_bytes(), &expiry.unix_ms, sizeof(int64_t));
  }

  // The clock of maxmemory-policy: when the key was used last, or how often.
  uint32_t last_use() const { return clock_; }
  void set_last_use(uint32_t clock) { clock_ = clock & kClockMask; }
  StringForm form() const { return static_cast<StringForm>(form_); }
  void set_form(StringForm form) { form_ = static_cast<uint32_t>(form) & 3; }
  // The generation of the latest snapshot that has the entry or began before it was created.
  uint32_t saved() const { return saved_; }
  void set_saved(uint32_t generation) { saved_ = generation % kGenerations; }
  // The key is gone, and its memory is counted in CollectionHome::retained_bytes.
  bool retained() const { return retained_; }
  void set_retained() { retained_ = 1; }

 private:
  static constexpr size_t kMaxNarrowKey = 1023;
  static constexpr size_t kMaxNarrowValue = UINT16_MAX;
  static constexpr size_t kWideBytes = 3 * sizeof(uint64_t);

  Entry() = default;

  size_t sizes_bytes() const { return wide_ ? 2 * sizeof(uint64_t) : 0; }
  char* after_header() { return reinterpret_cast<char*>(this + 1); }
  const char* after_header() const { return reinterpret_cast<const char*>(this + 1); }
  size_t text_at() const { return wide_ ? kWideBytes : expires_ ? sizeof(int64_t) : 0; }
  char* text() { return after_header() + text_at(); }
  const char* text() const { return after_header() + text_at(); }
  size_t key_at() const { return wide_ ? WideSize(1) : 0; }
  size_t key_bytes() const { return wide_ ? WideSize(0) : key_bytes_; }
  size_t value_bytes() const { return wide_ ? WideSize(1) : value_bytes_; }
  size_t WideSize(size_t which) const {
    uint64_t size;
    std::memcpy(&size, after_header() + which * sizeof(uint64_t), sizeof(uint64_t));
    return size;
  }
  void StoreSizes(uint64_t key_size, uint64_t value_size) {
    key_bytes_ = wide_ ? 0 : key_size & kMaxNarrowKey;
    value_bytes_ = wide_ ? 0 : static_cast<uint16_t>(value_size);
    if (!wide_) return;
    std::memcpy(after_header(), &key_size, sizeof(uint64_t));
    std::memcpy(after_header() + sizeof(uint64_t), &value_size, sizeof(uint64_t));
  }

  uint32_t type_ : 3 = 0;
  uint32_t wide_ : 1 = 0;
  uint32_t expires_ : 1 = 0;
  uint32_t form_ : 2 = 0;
  uint32_t retained_ : 1 = 0;
  uint32_t clock_ : 24 = 0;
  uint16_t key_bytes_ : 10 = 0;  // 0 if wide, like value_bytes_
  uint16_t saved_ : 6 = 0;
  uint16_t value_bytes_ = 0;
};
static_assert(sizeof(Entry) == 8);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_KEYSPACE_ENTRY_H_
