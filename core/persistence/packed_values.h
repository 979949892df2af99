// Small collections are stored in RDB files as one string each: a listpack, an intset, or before
// Redis 7 a ziplist or a zipmap.
//
// Their bytes are never trusted: each read checks what is left. SOURCE: Valkey 9.1, listpack.c
// lpGetWithSize() and intset.c intsetValidateIntegrity(). Thread safety: values.
#ifndef GOSSAMER_CORE_PERSISTENCE_PACKED_VALUES_H_
#define GOSSAMER_CORE_PERSISTENCE_PACKED_VALUES_H_

#include <cstdint>
#include <deque>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace gossamer {

// RdbElements are a collection's elements in RDB file order. They are views into the input, or into
// buffers for decoded integers and decompressed strings.
class RdbElements {
 public:
  void Add(std::string_view text) { texts_.push_back(text); }
  void Add(int64_t number) { texts_.push_back(rooms_.emplace_back(std::to_string(number))); }
  // Returns memory that lives as long as this.
  std::string* Room() { return &rooms_.emplace_back(); }
  std::span<const std::string_view> texts() const { return texts_; }

 private:
  std::vector<std::string_view> texts_;
  std::deque<std::string> rooms_;
};

// These add the elements encoded in `bytes`, and return false if it is malformed. The elements may
// point into `bytes`, which must outlive them.
bool ReadListpack(std::string_view bytes, RdbElements* elements);
bool ReadZiplist(std::string_view bytes, RdbElements* elements);
bool ReadZipmap(std::string_view bytes, RdbElements* elements);
bool ReadIntset(std::string_view bytes, RdbElements* elements);

// A ListpackWriter makes a listpack of less than 4 GiB.
class ListpackWriter {
 public:
  ListpackWriter();

  void Add(std::string_view text);
  void Add(int64_t number);
  // Ends the listpack and returns it.
  std::string_view Finish();

 private:
  // Adds an element whose encoding is a byte and the lowest bytes of a number.
  void AddElement(uint64_t first, uint64_t number, size_t number_bytes, std::string_view text = {});

  std::string bytes_;
  uint64_t count_ = 0;
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_PERSISTENCE_PACKED_VALUES_H_
