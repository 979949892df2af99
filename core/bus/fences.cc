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

void RemoveSuperseded(std::vector<Fence>* sorted) {
  const auto same_key = [](const Fence& a, const Fence& b) { return KeyOf(a) == KeyOf(b); };
  sorted->erase(std::unique(sorted->begin(), sorted->end(), same_key), sorted->end());
}

// Both are sorted.
std::vector<Fence> Union(std::span<const Fence> a, std::span<const Fence> b) {
  std::vector<Fence> merged;
  merged.reserve(a.size() + b.size());
  std::ranges::set_union(a, b, std::back_inserter(merged), Precedes);
  RemoveSuperseded(&merged);
  return merged;
}

std::span<const Fence> FindShard(std::span<const Fence> sorted, uint64_t shard) {
  return {std::ranges::lower_bound(sorted, shard, {}, &Fence::shard),
          std::ranges::upper_bound(sorted, shard, {}, &Fence::shard)};
}

}  // namespace

Fences::Fences(std::vector<Fence> fences) {
  if (fences.empty()) return;
  if (!std::ranges::is_sorted(fences, Precedes)) std::ranges::sort(fences, Precedes);
  RemoveSuperseded(&fences);
  fences.resize(std::min(fences.size(), kMaxSize));
  fences.shrink_to_fit();
  Assign(std::make_shared<const std::vector<Fence>>(std::move(fences)), {});
}

void Fences::Assign(Base base, std::vector<Fence> recent) {
  List list{std::move(base), std::move(recent)};
  ProductSum sum;
  for (const Fence& fence : Union(*list.base, list.recent)) {
    sum.Add(fence.epoch.value, fence.shard);
    sum.Add(fence.withdrawn ? 1 : 0, fence.candidate);
    ++list.size;
    list.filter.set(fence.shard % kFilterBits);
    list.highest_epoch = std::max(list.highest_epoch, fence.epoch);
  }
  list.digest = sum.Finish();
  list_ = std::make_shared<const List>(std::move(list));
}

bool Fences::Add(const Fence& fence) {
  const std::span<const Fence> shard = OfShard(fence.shard);
  if (Covers(shard, {&fence, 1})) return false;
  // A new base after sqrt(2 n) changes minimizes the memory of all versions together.
  if (empty() || size() == kMaxSize || list_->recent.size() * list_->recent.size() >= 2 * size())
    return Merge(Fences({fence}));
  Assign(list_->base, Union(list_->recent, Union(shard, {&fence, 1})));
  return true;
}

bool Fences::Merge(const Fences& other) {
  const uint64_t before = digest();
  if (other.empty() || other.digest() == before) return false;
  const List& added = *other.list_;
  if (list_ && Covers(*list_->base, *added.base) && Covers(*list_->base, added.recent))
    return false;
  *this = Fences(Union(ToVector(), other.ToVector()));
  return digest() != before;
}

std::vector<Fence> Fences::ToVector() const {
  return list_ ? Union(*list_->base, list_->recent) : std::vector<Fence>();
}

std::span<const Fence> Fences::OfShard(uint64_t shard) const {
  if (!list_ || !list_->filter[shard % kFilterBits]) return {};
  const std::span<const Fence> recent = FindShard(list_->recent, shard);
  return recent.empty() ? FindShard(*list_->base, shard) : recent;
}

bool operator==(const Fences& a, const Fences& b) {
  return a.list_ == b.list_ || (a.digest() == b.digest() && a.ToVector() == b.ToVector());
}

}  // namespace gossamer
