// An OutageLog turns the changes of a set of unavailable slots into outages, by shard and time.
//
// Thread safety: none.
#ifndef GOSSAMER_SIM_MEASURE_COMMON_OUTAGE_LOG_H_
#define GOSSAMER_SIM_MEASURE_COMMON_OUTAGE_LOG_H_

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <vector>

#include "core/base/time.h"
#include "core/slots/slot_set.h"

namespace gossamer::sim {

// A SlotOutage is about slots of one shard that lost their server at one instant and got one again
// at another.
struct SlotOutage {
  int64_t shard = -1;             // -1: of no shard that is known
  std::vector<SlotRange> ranges;  // rising, never empty
  uint32_t slots = 0;             // in these ranges
  Instant from;
  std::optional<Instant> until;  // nothing: they have no server at the end
  // It is set when they have no server at the end, and no live node owns them or follows their
  // owner in its own view: the data are gone, unless somebody brings a node back.
  bool lost = false;
};

class OutageLog {
 public:
  // Splits a set of slots by shard.
  using ByShard = std::function<std::map<int64_t, SlotSet>(const SlotSet&)>;

  // Exactly the slots `out` are unavailable from `at` on. REQUIRES: times do not decrease.
  void Record(Instant at, const SlotSet& out, const ByShard& by_shard);
  // Ends the log. An open outage is lost if it has none of the slots `kept`.
  void Finish(const SlotSet& kept);
  // After Finish they are sorted by `from`, then by shard.
  const std::vector<SlotOutage>& outages() const { return outages_; }

 private:
  void Close(Instant at, const SlotSet& slots);

  SlotSet out_;
  std::vector<uint32_t> open_;  // by slot of out_: its outage
  std::vector<SlotOutage> outages_;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_MEASURE_COMMON_OUTAGE_LOG_H_
