// A HazardLog lists the events of a run that suspend some guarantees, each with the node, the slots
// and the period that it affects. Every entry was observed: a refused command or a fault that hit
// nothing leaves none. Each checker decides which kinds exempt a case from its invariant.
//
// SOURCE: sim/README.md, "Exemptions". Thread safety: none. Errors: none.
#ifndef GOSSAMER_SIM_JUDGE_HAZARD_LOG_H_
#define GOSSAMER_SIM_JUDGE_HAZARD_LOG_H_

#include <cstdint>
#include <initializer_list>
#include <string_view>
#include <vector>

#include "core/base/time.h"
#include "core/slots/slot_set.h"

namespace gossamer::sim {

enum class Hazard : uint8_t {
  kCorruptMessage,      // the node has decoded a bus message with a flipped bit
  kBlankDisk,           // it has restarted without its files
  kReset,               // CLUSTER RESET
  kMembership,          // CLUSTER MEET, REPLICATE or FORGET
  kPrimaryForgotten,    // the node is a running primary with slots, and another has forgotten it
  kForcedFailover,      // CLUSTER FAILOVER FORCE
  kTakeover,            // CLUSTER FAILOVER TAKEOVER
  kManualSlots,         // CLUSTER ADDSLOTS, DELSLOTS and their relatives
  kManualEpoch,         // CLUSTER SETSLOT, BUMPEPOCH or SET-CONFIG-EPOCH
  kVotersChanged,       // the number of shards with slots has changed
  kVoterWithoutLeases,  // such a node is running
  kSyncDisabled,        // an operator has turned synchronous replication off
  kAcceptedLoss,        // CLUSTER FAILOVER ACCEPT-LOSS
  kOtherRules,          // the node has other rules than those under test; never logged
  kOldVoter,            // a primary that FORCE has replaced still takes itself for a voter
  kRestoredState,       // the node has started from an earlier nodes.conf and sync.conf
  kRestoredAlone,       // it has restored data files, and no other member may show what they lack
};

// Returns the reason that reports show for an exemption.
std::string_view ReasonOf(Hazard hazard);

class HazardLog {
 public:
  using Kinds = std::initializer_list<Hazard>;
  static constexpr uint32_t kAnyNode = UINT32_MAX;

  struct Entry {
    Hazard kind = Hazard::kCorruptMessage;
    uint32_t node = kAnyNode;
    Instant from;
    Instant until;  // equal to `from` if only data from before the event are affected
    SlotSet slots = {};
  };

  // Merges it into an overlapping entry of the same kind and node. REQUIRES: `from` never falls.
  void Add(const Entry& entry);
  // The periods of entries may be extended.
  std::vector<Entry>& entries() { return entries_; }

  // These return the reason of an entry of one of `kinds` that affects the slot or node at some
  // time from `from` to `to`, or an empty string.
  std::string_view ForSlot(Kinds kinds, Slot slot, Instant from, Instant to) const;
  std::string_view ForNode(Kinds kinds, uint32_t node, Instant from, Instant to) const;
  std::string_view ForNode(Kinds kinds, uint32_t node, Instant at) const {
    return ForNode(kinds, node, at, at);
  }

  uint64_t corrupt_messages() const { return corrupt_messages_; }

 private:
  std::vector<Entry> entries_;
  uint64_t corrupt_messages_ = 0;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_JUDGE_HAZARD_LOG_H_
