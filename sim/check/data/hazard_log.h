// A HazardLog lists the events of a run that suspend some guarantees, each with the node, the slots
// and the period that it affects. Every entry was observed: a refused command or a fault that hit
// nothing leaves none. Each checker decides which kinds exempt a case from its invariant.
//
// SOURCE: sim/README.md, "Exemptions". Thread safety: none. Errors: none.
#ifndef GOSSAMER_SIM_CHECK_DATA_HAZARD_LOG_H_
#define GOSSAMER_SIM_CHECK_DATA_HAZARD_LOG_H_

#include <cstdint>
#include <initializer_list>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/time.h"
#include "core/slots/slot_set.h"
#include "sim/check/common/verdict.h"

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
  kRestoredState,       // the node has started from an earlier or damaged nodes.conf or sync.conf
  // ApplyFaultModel derives the following ones from file damage.
  kOnlyCopyDamaged,    // no other member has to be in the in-sync set
  kTwoCopiesDamaged,   // before the first one was repaired
  kWitnessRolledBack,  // it may have forgotten a change of the shard's record
  kModeForgotten,      // neither its files nor a directive say that the shard is synchronous
  kAlteredData,        // its data files have bytes that it never wrote
  kIntactCopyLate,     // the damaged member has waited as long as it is configured to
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
    std::string event = {};  // what was observed, if the reason does not say it
  };

  // Merges it into an overlapping entry of the same kind and node.
  void Add(const Entry& entry);
  // The periods of entries may be extended.
  std::vector<Entry>& entries() { return entries_; }
  const std::vector<Entry>& entries() const { return entries_; }

  // These return an entry of one of `kinds` that affects the slot or node at some time from `from`
  // to `to`, if there is one.
  Exemption FindForSlot(std::span<const Hazard> kinds, Slot slot, Instant from, Instant to) const;
  Exemption FindForNode(Kinds kinds, uint32_t node, Instant from, Instant to) const;
  // These return only its reason, or an empty string.
  std::string_view ForSlot(Kinds kinds, Slot slot, Instant from, Instant to) const;
  std::string_view ForNode(Kinds kinds, uint32_t node, Instant from, Instant to) const;
  std::string_view ForNode(Kinds kinds, uint32_t node, Instant at) const {
    return ForNode(kinds, node, at, at);
  }
  // Returns the last hazard with that reason that has begun by the time of a case, preferring one
  // of its node. Without any, it returns the case itself.
  ExemptionCause CauseOf(std::string_view reason, Instant at, uint32_t node) const;

  uint64_t corrupt_messages() const { return corrupt_messages_; }

 private:
  std::vector<Entry> entries_;
  uint64_t corrupt_messages_ = 0;
};

// Replaces each cause that only says where the first case was with the hazard behind it, if any.
void AddCauses(const HazardLog& hazards, ExemptionCauses* causes);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CHECK_DATA_HAZARD_LOG_H_
