// A FrozenPathHash is the frozen view (frozen_values.h) of a path hash.
//
// It walks through the paths in order, and skips those that have changed since its creation. What
// they held before waits in a queue: a copy of a packed table, a view of a larger one, or a view of
// a part that was removed from the tree. So paths come in no particular order, but each comes once,
// directly before its fields. Thread safety: that of the keyspace.
#ifndef GOSSAMER_CORE_KEYSPACE_FROZEN_PATH_HASH_H_
#define GOSSAMER_CORE_KEYSPACE_FROZEN_PATH_HASH_H_

#include <cstddef>
#include <cstdint>
#include <list>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/keyspace/frozen_values.h"
#include "core/keyspace/path_hash.h"

namespace gossamer {

// A PathVisitor takes the contents of a path hash.
class PathVisitor {
 public:
  virtual void OnPath(std::string_view path, size_t fields) = 0;
  // Takes a field of the latest path.
  virtual void OnField(std::string_view name, std::string_view value) = 0;

  // Calls OnPath, and OnField for each field.
  void Visit(const StoredPath& stored);

 protected:
  ~PathVisitor() = default;
};

class FrozenPathHash final : public FrozenValue {
 public:
  explicit FrozenPathHash(const PathHash& hash)
      : FrozenValue(hash.size()), hash_(hash), changes_(hash.changes()) {}

  // Visits the next few paths or fields, possibly none. Returns false at the end.
  bool Next(PathVisitor* visitor);

  // For the path hash: the path is about to be changed or removed.
  void Preserve(const StoredPath& stored);
  // For the path hash: these paths have left it, and change no more.
  void Follow(const PathHash& taken);

 private:
  // Either `taken` is set, or this is one path.
  struct Waiting {
    std::unique_ptr<FrozenPathHash> taken = {};
    std::optional<std::string> path = {};  // until it has been visited
    std::vector<std::pair<std::string, std::string>> packed = {};
    std::unique_ptr<FrozenFields> large = {};
  };

  // Returns false when all of it has been visited.
  static bool Step(Waiting* waiting, PathVisitor* visitor);
  void Walk(PathVisitor* visitor);
  void Enqueue(const StoredPath& stored);

  const PathHash& hash_;
  uint64_t changes_;                                 // of the path hash, when it was frozen
  std::optional<std::string> next_ = std::string();  // where the walk goes on, until it has ended
  std::list<Waiting> queue_;
  std::list<Waiting> only_kept_;  // what was taken after the walk had ended
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_KEYSPACE_FROZEN_PATH_HASH_H_
