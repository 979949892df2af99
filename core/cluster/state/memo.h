// Memo: a value computed from a table and cached until the table changes.
#ifndef GOSSAMER_CORE_CLUSTER_STATE_MEMO_H_
#define GOSSAMER_CORE_CLUSTER_STATE_MEMO_H_

#include <cstdint>

namespace gossamer {

template <class T>
struct Memo {
  uint64_t version = 0;  // the table's version; 0: nothing is cached yet
  T value;

  // Returns the cached value, first recomputing it with `find` if the table's version differs.
  template <class Find>
  const T& At(uint64_t table_version, Find find) {
    if (version != table_version) {
      value = find();
      version = table_version;
    }
    return value;
  }
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_CLUSTER_STATE_MEMO_H_
