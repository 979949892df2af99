// A PathHash maps paths, which are any byte strings, to tables of fields with values.
//
// It is a radix tree, so a prefix that paths share is stored once. Each node knows how many paths
// and bytes are below it. Finding a path or its stored prefixes, and counting or removing all paths
// with a prefix, therefore take time in proportion to the length of the argument. No function
// recurses, because a tree can be as deep as a path is long. Thread safety: none.
#ifndef GOSSAMER_CORE_KEYSPACE_PATH_HASH_H_
#define GOSSAMER_CORE_KEYSPACE_PATH_HASH_H_

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string_view>

#include "absl/functional/function_ref.h"
#include "core/keyspace/collection.h"
#include "core/keyspace/field_table.h"

namespace gossamer {

// A view of a stored path, valid until the next one is visited or the path hash changes.
struct StoredPath {
  std::string_view path;
  const FieldTable& fields;
  uint64_t changed;  // PathHash::changes() after the latest change of the fields
};

class PathHash final : public Collection {
 public:
  using Collection::Collection;
  ~PathHash() override;

  // Returns the number of paths.
  size_t size() const override;
  std::unique_ptr<Collection> Copy() const override;
  bool FreeSome(uint64_t* position, size_t elements) override;
  bool Defragment(Position* position, size_t elements, Relocator* relocator) override;
  size_t memory_bytes() const override;
  size_t allocations() const override { return memory_bytes() / kObjectBytes; }
  // Returns how often Change was called.
  uint64_t changes() const { return changes_; }

  // Returns the fields of a path, or null if it is not stored.
  const FieldTable* Find(std::string_view path) const;
  // Returns how many paths begin with `prefix`.
  size_t Count(std::string_view prefix) const;
  // Visits the paths with which `text` begins, the longest first, until `visit` returns false. Each
  // path is a part of `text`.
  void VisitPrefixes(std::string_view text, absl::FunctionRef<bool(const StoredPath&)> visit) const;
  // Visits the paths from `first` on, in the order of their bytes, until `visit` returns false.
  // Returns whether it never did.
  bool VisitFrom(std::string_view first, absl::FunctionRef<bool(const StoredPath&)> visit) const;
  void ForEach(absl::FunctionRef<void(const StoredPath&)> visit) const;

  // Lets `change` work on the fields of a path, which is added if necessary. A path that is left
  // without fields has to be taken next. Fields must not get an expiry.
  void Change(std::string_view path, absl::FunctionRef<void(FieldTable&)> change);
  // These remove one path, or all paths that begin with `prefix`. A frozen view may still need the
  // result, so it has to go to Keyspace::Discard. REQUIRES: there is such a path.
  [[nodiscard]] std::unique_ptr<Collection> Take(std::string_view path);
  [[nodiscard]] std::unique_ptr<Collection> TakeAll(std::string_view prefix);

 private:
  friend class FrozenPathHash;
  struct Node;
  struct Trail;

  Trail Descend(std::string_view text) const;
  // Returns a node without fields, whose totals count only itself.
  Node* NewNode(std::string_view label, std::span<Node* const> children) const;
  // Returns a node that takes over the fields and the totals of `old`.
  Node* Reshaped(const Node& old, std::string_view label, std::span<Node* const> children) const;
  void FreeNode(Node* node) const;

  // These change the last node of a trail, and keep the trail and all totals up to date.

  void Replace(Trail* trail, Node* now);
  // Splits the node's label where the text has left it.
  void Split(Trail* trail);
  void AddLeaf(Trail* trail, std::string_view label);
  // Removes the node from the tree and from the trail, and returns it.
  Node* Unlink(Trail* trail);
  // Joins a node without fields to its only child.
  void Join(Trail* trail);

  void BeforeChange(std::string_view path, const Node& node) const;

  // Every node has fields or at least two children.
  Node* root_ = nullptr;
  uint64_t changes_ = 0;
};

// REQUIRES: the entry is a path hash.
inline const PathHash& PathHashOf(const Entry& entry) {
  return static_cast<const PathHash&>(*CollectionOf(entry));
}

}  // namespace gossamer

#endif  // GOSSAMER_CORE_KEYSPACE_PATH_HASH_H_
