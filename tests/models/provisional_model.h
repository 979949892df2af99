// A model of the leases of release 0.3, in which votes expire and a successor is provisional.
//
// Nodes 0 and 1 form a shard, 2 and 3 another, and 4 a third. The first two shards have each lost a
// further replica, so their leases need a quorum. An election is one step, and so is a round of
// requests. Node 4 votes in every election, and all timers expire together: the model only has to
// show flaws.
#ifndef GOSSAMER_TESTS_MODELS_PROVISIONAL_MODEL_H_
#define GOSSAMER_TESTS_MODELS_PROVISIONAL_MODEL_H_

#include <array>
#include <cstdint>

#include "tests/models/explorer.h"

namespace gossamer::models {

enum class ProvisionalFlaw : uint8_t { kMutualWait = 1, kReopenedSuccession, kTwoWriters };

// Sets of nodes are bit masks.
struct ProvisionalNode {
  enum class Succession : uint8_t { kNone, kOpen, kRestored, kReopened };

  struct Timers {
    uint8_t voted_against = 0;
    uint8_t granted_to = 0;
    uint8_t answered_by = 0;
    bool restarted = false;
    bool waits = false;
    bool confirmed = false;
    bool leased = false;
  };

  uint8_t owners = 0b10101;
  uint8_t left_predecessor = 0;
  Succession succession = Succession::kNone;
  bool restored = false;  // It has restarted since its election.
  Timers timers;
};

struct ProvisionalState {
  std::array<ProvisionalNode, 5> nodes = {};
};

// Looks for one flaw, since the shortest trace would hide the others. Immutable, so thread-safe.
class ProvisionalModel {
 public:
  using State = ProvisionalState;

  explicit ProvisionalModel(ProvisionalFlaw flaw) : flaw_(flaw) {}

  static State Initial() { return {}; }
  void ForEachStep(const State& state, const Visitor<State>& visit) const;

 private:
  ProvisionalFlaw flaw_;
};

}  // namespace gossamer::models

#endif  // GOSSAMER_TESTS_MODELS_PROVISIONAL_MODEL_H_
