#include "core/keyspace/sorted_blocks.h"

#include <utility>

namespace gossamer {

SortedBlocks::Place SortedBlocks::PlaceOf(const Entry& member) const {
  const double score = ScoreOf(member);
  return Find(
      [&](const Entry& one) { return ComesBefore(ScoreOf(one), one.key(), score, member.key()); });
}

const Entry& SortedBlocks::at(size_t position) const {
  size_t block = 0;
  for (; position >= blocks_[block].size(); ++block) position -= blocks_[block].size();
  return *blocks_[block][position];
}

void SortedBlocks::Add(const Entry* member) {
  Place place = PlaceOf(*member);
  if (place.block == blocks_.size()) {
    if (blocks_.empty()) blocks_.emplace_back();
    place = {blocks_.size() - 1, blocks_.back().size()};
  }
  std::vector<const Entry*>& block = blocks_[place.block];
  block.insert(block.begin() + static_cast<ptrdiff_t>(place.at), member);
  if (block.size() <= kMaxInBlock) return;
  const auto half = block.begin() + static_cast<ptrdiff_t>(kMaxInBlock / 2);
  std::vector<const Entry*> rest(half, block.end());
  block.erase(half, block.end());
  blocks_.insert(blocks_.begin() + static_cast<ptrdiff_t>(place.block) + 1, std::move(rest));
}

void SortedBlocks::Remove(const Entry& member) {
  const Place place = PlaceOf(member);
  std::vector<const Entry*>& block = blocks_[place.block];
  block.erase(block.begin() + static_cast<ptrdiff_t>(place.at));
  if (block.empty()) blocks_.erase(blocks_.begin() + static_cast<ptrdiff_t>(place.block));
}

}  // namespace gossamer
