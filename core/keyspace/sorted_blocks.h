// SortedBlocks are the members of a sorted set in the order of their scores.
//
// Members with one score stand in the order of their bytes. They are entries, whose value is the
// score. They stand in blocks, so that a position in the order costs a look at the size of each
// block. The fields of a hash that expire stand so, too, with their expiry as the score. Thread
// safety: none.
#ifndef GOSSAMER_CORE_KEYSPACE_SORTED_BLOCKS_H_
#define GOSSAMER_CORE_KEYSPACE_SORTED_BLOCKS_H_

#include <algorithm>
#include <cstddef>
#include <cstring>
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

  bool empty() const { return blocks_.empty(); }
  void Add(const Entry* member);
  // REQUIRES: it is there, with the score that it had when it was added.
  void Remove(const Entry& member);

  // Counts those for which before(member) is true. REQUIRES: they stand before the others.
  template <class Before>
  size_t CountWhile(Before before) const {
    const Place place = Find(before);
    size_t count = place.at;
    for (size_t i = 0; i < place.block; ++i) count += blocks_[i].size();
    return count;
  }
  // Returns the member at a position. REQUIRES: there is one.
  const Entry& at(size_t position) const;
  // Calls visit(member) from a position on, until it returns false.
  template <class Visit>
  void VisitFrom(size_t position, Visit visit) const {
    for (const std::vector<const Entry*>& block : blocks_) {
      for (; position < block.size(); ++position) {
        if (!visit(*block[position])) return;
      }
      position -= block.size();
    }
  }
  // The same in the other direction. REQUIRES: `position` is that of a member of `size` ones.
  template <class Visit>
  void VisitBackFrom(size_t position, size_t size, Visit visit) const {
    size_t first = size;  // position of a block's first member
    for (auto block = blocks_.rbegin(); block != blocks_.rend(); ++block) {
      first -= block->size();
      if (position < first) continue;
      for (size_t at = std::min(position - first + 1, block->size()); at > 0; --at) {
        if (!visit(*(*block)[at - 1])) return;
      }
    }
  }

 private:
  static constexpr size_t kMaxInBlock = 256;

  // A place in blocks_.
  struct Place {
    size_t block = 0;
    size_t at = 0;
  };
  // Returns the first place whose member does not come before what is looked for.
  template <class Before>
  Place Find(Before before) const {
    const auto block = std::partition_point(
        blocks_.begin(), blocks_.end(), [&before](const auto& one) { return before(*one.back()); });
    if (block == blocks_.end()) return {blocks_.size(), 0};
    const auto at = std::partition_point(block->begin(), block->end(),
                                         [&before](const Entry* one) { return before(*one); });
    return {static_cast<size_t>(block - blocks_.begin()), static_cast<size_t>(at - block->begin())};
  }
  Place PlaceOf(const Entry& member) const;

  std::vector<std::vector<const Entry*>> blocks_;  // none is empty
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_KEYSPACE_SORTED_BLOCKS_H_
