// Refusals are connects that were refused and wait to be noticed, many of a node at one instant.
//
// A node whose dead peers are many has hundreds of connects refused with each cron. An event loop
// finds those of one moment together; here a moment is kStep. It is short, as the loop counts its
// next sleep from it: with steps of 2 ms every cron beside a dead peer would come 0.3 ms later than
// in life. Thread safety: one thread for each node.
#ifndef GOSSAMER_SIM_MODEL_NETWORK_REFUSALS_H_
#define GOSSAMER_SIM_MODEL_NETWORK_REFUSALS_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "absl/container/inlined_vector.h"
#include "core/base/cache_line.h"
#include "core/base/ids.h"
#include "core/base/time.h"

namespace gossamer::sim {

struct Refusal {
  LinkId link;        // as the opener calls it
  uint32_t peer = 0;  // who refused
};

class Refusals {
 public:
  static constexpr Duration kStep = Micros(50);

  explicit Refusals(size_t nodes) : waiting_(nodes) {}

  // Returns when a refusal that arrives at `at` is noticed: at the end of its step.
  static Instant NoticedAt(Instant at) {
    return Instant{(at.us + kStep.us - 1) / kStep.us * kStep.us};
  }
  // Returns the number of a new batch if the node had none to notice at that instant. REQUIRES:
  // noticed > now.
  std::optional<uint32_t> Add(uint32_t node, Instant now, Instant noticed, Refusal refusal);
  // Returns a batch whose instant is not past, in the order of Add. One cache line holds most.
  using Batch = absl::InlinedVector<Refusal, 7>;
  const Batch& batch(uint32_t node, uint64_t number) const {
    return waiting_[node].batches[number];
  }
  // Drops the node's refusals, as its process is gone and nobody notices any more.
  void Drop(uint32_t node);

  size_t memory_bytes() const;

 private:
  // A batch is used again once its instant is past.
  struct Waiting {
    LineAlignedVector<Batch> batches;
    std::vector<Instant> noticed;  // by batch, as far as any is in use
    Instant latest;
  };

  LineAlignedVector<Waiting> waiting_;  // by node
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_MODEL_NETWORK_REFUSALS_H_
