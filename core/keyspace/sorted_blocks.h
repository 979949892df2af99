// SortedBlocks are the members of a sorted set in the order of their scores.
//
// Members with one score are in the order of their bytes. They are entries, whose value is the
// score. The blocks are the leaves of a B+ tree that counts the members of each subtree, so that a
// lookup by score or by position takes logarithmic time. The fields of a hash that expire are kept
// in the same way, with their expiry as the score. Thread safety: none.
#ifndef GOSSAMER_CORE_KEYSPACE_SORTED_BLOCKS_H_
#define GOSSAMER_CORE_KEYSPACE_SORTED_BLOCKS_H_

#include <algorithm>
#include <cstddef>
#include <cstring>
#include <span>
#include <string_view>
#include <vector>

#include "core/keyspace/entry.h"

namespace gossamer {

class SortedBlocks {
 public:
  static double ScoreOf(const Entry& member) {
    if (member.expires()) return static_cast<double>(member.expiry().unix_ms);
    double score = 0;
    std::memcpy(&score, member.value().data(), sizeof(score));
    return score;
  }
  static bool ComesBefore(double a_score, std::string_view a, double b_score, std::string_view b) {
    return a_score != b_score ? a_score < b_score : a < b;
  }

  bool empty() const { return root_.size == 0; }
  // Replaces all members in linear time. REQUIRES: they are in order.
  void Assign(std::span<const Entry* const> members);
  void Add(const Entry* member);
  // REQUIRES: the member is present and its score is unchanged since it was added.
  void Remove(const Entry& member);
  // Forgets about so many members. Until empty(), nothing else may be called.
  void ClearSome(size_t members);

  // Counts the members for which before(member) is true. REQUIRES: they precede all others.
  template <class Before>
  size_t CountWhile(Before before) const {
    size_t count = 0;
    const Node* node = &root_;
    while (!node->leaf()) {
      const size_t child = node->ChildFor(before);
      for (size_t i = 0; i < child; ++i) count += node->children[i].size;
      node = &node->children[child];
    }
    return count + node->PlaceFor(before);
  }
  // Returns the member at a position. REQUIRES: there is one.
  const Entry& at(size_t position) const;
  // Calls visit(member) from a position on, until it returns false.
  template <class Visit>
  void VisitFrom(size_t position, Visit visit) const {
    while (position < root_.size) {
      size_t at = position;
      const Node& leaf = LeafOf(&at);
      for (; at < leaf.size; ++at, ++position) {
        if (!visit(*leaf.members[at])) return;
      }
    }
  }
  // The same in the other direction. REQUIRES: there is a member at `position`.
  template <class Visit>
  void VisitBackFrom(size_t position, size_t /*size*/, Visit visit) const {
    for (size_t end = position + 1; end > 0;) {
      size_t at = end - 1;
      const Node& leaf = LeafOf(&at);
      for (++at; at > 0; --at, --end) {
        if (!visit(*leaf.members[at - 1])) return;
      }
    }
  }

 private:
  // A leaf has members, any other node has children. Only the root can be empty.
  struct Node {
    bool leaf() const { return children.empty(); }
    // Both return the first one that does not come before what is looked for. If there is none,
    // that is the last child, or the end of the members.
    template <class Before>
    size_t ChildFor(Before before) const {
      const auto found = std::partition_point(children.begin(), children.end() - 1,
                                              [&](const Node& one) { return before(*one.last); });
      return static_cast<size_t>(found - children.begin());
    }
    template <class Before>
    size_t PlaceFor(Before before) const {
      const auto found = std::partition_point(members.begin(), members.end(),
                                              [&](const Entry* one) { return before(*one); });
      return static_cast<size_t>(found - members.begin());
    }
    // How full the node is; kMaxLoad is the limit.
    size_t load() const { return members.size() + children.size() * kChildLoad; }
    // REQUIRES: the node is empty. A child gets at most `per_child` members; 0 makes a leaf.
    void Assign(std::span<const Entry* const> all, size_t per_child);
    void UpdateLast();
    // Removes the second half, and returns it.
    Node Split();
    void Insert(const Entry* member);
    void Erase(const Entry& member);
    // Merges a child with a neighbor if both are small.
    void MergeSmall(size_t child);
    void DropLastLeaf();

    size_t size = 0;  // members in the subtree
    const Entry* last = nullptr;
    std::vector<const Entry*> members;
    std::vector<Node> children;
  };
  static constexpr size_t kMaxLoad = 256;
  static constexpr size_t kChildLoad = 8;
  static constexpr size_t kAssignedLoad = kMaxLoad / 4 * 3;

  // Returns the leaf with the member at *position, and makes *position relative to that leaf.
  const Node& LeafOf(size_t* position) const;

  Node root_;
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_KEYSPACE_SORTED_BLOCKS_H_
