// Small collections stand in dumps as one string each: a listpack, an intset, or before Redis 7 a
// ziplist or a zipmap.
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

// RdbElements are the elements of a collection in the order of the dump. Texts are views: into the
// dump, or into what was made of numbers and compressed strings.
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

// Add the elements of `bytes`, which must live as long as those of a listpack. They return false if
// it is none.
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
