#include "core/bus/fences.h"

#include <algorithm>
#include <iterator>
#include <tuple>
#include <utility>

namespace gossamer {
namespace {

std::pair<uint64_t, uint64_t> KeyOf(const Fence& fence) { return {fence.shard, fence.candidate}; }

// Of two fences with the same key, the one to keep comes first.
bool Precedes(const Fence& a, const Fence& b) {
  return std::tie(a.shard, a.candidate, b.epoch, b.withdrawn) <
         std::tie(b.shard, b.candidate, a.epoch, a.withdrawn);
}

// True if `others` add nothing to `known`. Both are sorted.
bool Covers(std::span<const Fence> known, std::span<const Fence> others) {
  auto at = known.begin();
  for (const Fence& other : others) {
    while (at != known.end() && KeyOf(*at) < KeyOf(other)) ++at;
    if (at == known.end() || Precedes(other, *at)) return false;
  }
  return true;
}

}  // namespace

Fences::Fences(std::vector<Fence> fences) {
  if (fences.empty()) return;
  if (!std::ranges::is_sorted(fences, Precedes)) std::ranges::sort(fences, Precedes);
  const auto same_key = [](const Fence& a, const Fence& b) { return KeyOf(a) == KeyOf(b); };
  fences.erase(std::unique(fences.begin(), fences.end(), same_key), fences.end());
  fences.resize(std::min(fences.size(), kMaxSize));
  ProductSum sum;
  for (const Fence& fence : fences) {
    sum.Add(fence.epoch.value, fence.shard);
    sum.Add(fence.withdrawn ? 1 : 0, fence.candidate);
  }
  list_ = std::make_shared<const List>(List{std::move(fences), sum.Finish()});
}

bool Fences::Add(const Fence& fence) { return MergeSorted({&fence, 1}); }

bool Fences::Merge(const Fences& other) {
  return digest() != other.digest() && MergeSorted(other.all());
}

bool Fences::MergeSorted(std::span<const Fence> others) {
  if (Covers(all(), others)) return false;
  std::vector<Fence> merged;
  merged.reserve(std::max(all().size() + 1, others.size()));
  std::ranges::set_union(all(), others, std::back_inserter(merged), Precedes);
  const uint64_t before = digest();
  *this = Fences(std::move(merged));
  return digest() != before;
}

std::span<const Fence> Fences::OfShard(uint64_t shard) const {
  return {std::ranges::lower_bound(all(), shard, {}, &Fence::shard),
          std::ranges::upper_bound(all(), shard, {}, &Fence::shard)};
}

bool operator==(const Fences& a, const Fences& b) { return std::ranges::equal(a.all(), b.all()); }

}  // namespace gossamer
