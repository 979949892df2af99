// A TableBuilder fills an empty hash, set or sorted set with many fields at once. It sorts them
// instead of searching for each, which is several times faster, most of all for fields that come in
// the order of another table's hashes.
//
// The value of a field is empty in a set, and the bytes of the score in a sorted set. Thread
// safety: none.
#ifndef GOSSAMER_CORE_KEYSPACE_TABLE_BUILDER_H_
#define GOSSAMER_CORE_KEYSPACE_TABLE_BUILDER_H_

#include <cstddef>
#include <functional>
#include <span>
#include <string_view>
#include <vector>

#include "core/keyspace/field_table.h"
#include "core/keyspace/index.h"

namespace gossamer {

class TableBuilder {
 public:
  // Returns the score of a member that is added again.
  using Combine = std::function<double(double earlier, double later)>;

  // Fills `table` with names, or with names and values in turn. `expiries` has one for each field,
  // or none. Of two fields with one name, the later stays.
  static void Fill(std::span<const std::string_view> texts, std::span<const Expiry> expiries,
                   FieldTable* table);

  // `table` is empty, and must not be used before Finish, which has to be called. Memory for
  // `expected` fields is reserved. Without `combine`, the later of two equal names stays.
  explicit TableBuilder(FieldTable* table, size_t expected = 0, Combine combine = {});

  void Add(std::string_view name, std::string_view value = {}, Expiry expiry = {});
  void AddScore(std::string_view member, double score) {
    Add(member, {reinterpret_cast<const char*>(&score), sizeof(score)});
  }
  void Finish();

 private:
  // These return false, with the table unchanged, unless the fields are distinct and may be packed.
  static bool Pack(std::span<const std::string_view> texts, FieldTable* table);
  static bool PackIntegers(std::span<const std::string_view> members, FieldTable* table);
  bool PackEntries();
  // Sorts the entries by hash, and merges those with one name.
  void MergeDuplicates();
  void BuildOrder();

  FieldTable& table_;
  const Combine combine_;
  std::vector<Index::Hashed> entries_;
  size_t merge_at_;  // keeps duplicates from taking more memory than the result
  bool expires_ = false;
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_KEYSPACE_TABLE_BUILDER_H_
