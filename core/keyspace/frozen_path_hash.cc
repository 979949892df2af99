#include "core/keyspace/frozen_path_hash.h"

namespace gossamer {

void PathVisitor::Visit(const StoredPath& stored) {
  OnPath(stored.path, stored.fields.size());
  stored.fields.ForEach(
      [this](const Field& field) { OnField(field.name.view(), field.value.view()); });
}

bool FrozenPathHash::Next(PathVisitor* visitor) {
  if (abandoned() || (queue_.empty() && !next_)) return false;
  if (!queue_.empty()) {
    if (Step(&queue_.front(), visitor)) return true;
    queue_.pop_front();
  }
  // The walk does not wait for an empty queue, which a steady flow of removals would prevent.
  if (next_) Walk(visitor);
  return true;
}

bool FrozenPathHash::Step(Waiting* waiting, PathVisitor* visitor) {
  if (waiting->taken != nullptr) return waiting->taken->Next(visitor);
  FrozenFields* const large = waiting->large.get();
  if (const std::optional<std::string> path = std::exchange(waiting->path, {})) {
    visitor->OnPath(*path, large == nullptr ? waiting->packed.size() : large->size());
  }
  for (const auto& [name, value] : waiting->packed) visitor->OnField(name, value);
  return large != nullptr && large->Next([visitor](const Field& field) {
    visitor->OnField(field.name.view(), field.value.view());
  });
}

void FrozenPathHash::Walk(PathVisitor* visitor) {
  constexpr size_t kPieceBytes = size_t{16} << 10;
  // Skipping a path takes about as long as encoding so many bytes.
  constexpr size_t kSkipBytes = 16;
  size_t bytes = 0;
  const std::string first = *std::exchange(next_, {});
  hash_.VisitFrom(first, [&](const StoredPath& stored) {
    if (bytes >= kPieceBytes) {
      next_ = stored.path;
      return false;
    }
    if (stored.changed > changes_) {
      bytes += kSkipBytes;
      return true;
    }
    const size_t table_bytes = stored.fields.memory_bytes();
    stored.fields.packed() || table_bytes < kPieceBytes ? visitor->Visit(stored) : Enqueue(stored);
    bytes += stored.path.size() + table_bytes;
    return true;
  });
}

void FrozenPathHash::Preserve(const StoredPath& stored) {
  if (stored.changed > changes_ || !next_ || stored.path < *next_) return;
  Enqueue(stored);
  const FieldTable& fields = stored.fields;
  using Copy = decltype(Waiting::packed)::value_type;
  CountPreserved(sizeof(Waiting) + stored.path.size() +
                 (fields.packed() ? fields.size() * sizeof(Copy) + fields.memory_bytes()
                                  : sizeof(FrozenFields)));
}

void FrozenPathHash::Enqueue(const StoredPath& stored) {
  Waiting& waiting = queue_.emplace_back(Waiting{.path = std::string(stored.path)});
  if (!stored.fields.packed()) {
    waiting.large = Of<FrozenFields>(stored.fields, &hash_.home_);
    return;
  }
  waiting.packed.reserve(stored.fields.size());
  stored.fields.ForEach([&waiting](const Field& field) {
    waiting.packed.emplace_back(field.name.view(), field.value.view());
  });
}

// The new view also keeps the tables alive that earlier parts of the queue refer to.
void FrozenPathHash::Follow(const PathHash& taken) {
  std::unique_ptr<FrozenPathHash> view = Of<FrozenPathHash>(taken, &hash_.home_);
  view->changes_ = changes_;
  view->next_ = next_;
  view->CountPreserved(sizeof(Waiting) + sizeof(FrozenPathHash) + (next_ ? next_->size() : 0));
  (next_ ? queue_ : only_kept_).push_back({.taken = std::move(view)});
}

}  // namespace gossamer
