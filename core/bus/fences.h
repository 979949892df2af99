// Fences: the binding votes that a node knows of, as it stores and sends them.
//
// SOURCE: core/bus/WIRE.md 6. Thread safety: values. Copies share an immutable list, and may be
// used by different threads.
#ifndef GOSSAMER_CORE_BUS_FENCES_H_
#define GOSSAMER_CORE_BUS_FENCES_H_

#include <bitset>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <vector>

#include "core/base/hash.h"
#include "core/base/ids.h"

namespace gossamer {

// Fences name shards and nodes by fingerprint, because one vote may carry hundreds of them.
template <class Tag>
uint64_t Fingerprint(const Id40<Tag>& id) {
  return HashText(id.view());
}

// `candidate` may have won `epoch`, and so replaced each member of `shard` without a higher one.
struct Fence {
  uint64_t shard = 0;
  uint64_t candidate = 0;
  Epoch epoch = {};
  bool withdrawn = false;  // the candidate has given up that epoch

  friend bool operator==(const Fence&, const Fence&) = default;
};

// A set with one fence per shard and candidate, sorted by these. Of two such fences it keeps the
// one with the higher epoch, or else the withdrawn one, so the order of merges does not matter.
class Fences {
 public:
  // One for each node of the largest cluster. Further fences are dropped.
  static constexpr size_t kMaxSize = 16384;

  Fences() = default;
  explicit Fences(std::vector<Fence> fences);

  // Each returns whether the set has changed.
  bool Add(const Fence& fence);
  bool Merge(const Fences& other);

  std::vector<Fence> ToVector() const;
  // The span is valid until the next call of Add or Merge.
  std::span<const Fence> OfShard(uint64_t shard) const;
  bool empty() const { return !list_; }
  size_t size() const { return list_ ? list_->size : 0; }
  Epoch highest_epoch() const { return list_ ? list_->highest_epoch : Epoch{}; }
  // A hash of the content; 0 for the empty set.
  uint64_t digest() const { return list_ ? list_->digest : 0; }

  friend bool operator==(const Fences& a, const Fences& b);

 private:
  static constexpr size_t kFilterBits = 512;
  using Base = std::shared_ptr<const std::vector<Fence>>;
  // Each vote in flight holds its own version of the voter's set, so versions share a base.
  struct List {
    Base base;
    std::vector<Fence> recent;  // all fences of the shards that differ from the base
    size_t size = 0;
    Epoch highest_epoch = {};
    uint64_t digest = 0;
    // A bit for each shard, by its lowest bits. Most shards have no fence, and this spares a
    // search.
    std::bitset<kFilterBits> filter = {};
  };

  void Assign(Base base, std::vector<Fence> recent);

  std::shared_ptr<const List> list_;  // null if empty
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_BUS_FENCES_H_
