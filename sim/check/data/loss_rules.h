// LossRules decide whether the loss of an acknowledged write is permitted. They implement the table
// in tools/manual/simulator/data_loss.md. Thread safety: none.
#ifndef GOSSAMER_SIM_CHECK_DATA_LOSS_RULES_H_
#define GOSSAMER_SIM_CHECK_DATA_LOSS_RULES_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "sim/check/data/guarantees.h"
#include "sim/check/data/hazard_log.h"
#include "sim/check/data/observation.h"
#include "sim/check/data/outage_rules.h"
#include "sim/check/data/run_log.h"
#include "sim/clients/write_history.h"

namespace gossamer::sim::judge {

// The write counts as unknown.
inline constexpr char kMaybeEvicted[] = "possibly evicted";

struct Ruling {
  Exemption permitted = {};  // none: a violation
  // For a violation.
  Observation seen = {};
  std::string circumstance = {};  // "after a restart"
  const char* known_bug = nullptr;
};

class LossRules {
 public:
  // The arguments outlive it. `hazards` are those of ApplyFaultModel.
  LossRules(const RunLog& log, const HazardLog& hazards, const Guarantees& guarantees,
            const WriteHistory& history);

  // `first` and `last` served the key without the write. Calls are fast in the order of time.
  Ruling OnMissing(const WriteHistory::Write& write, Observation first, Observation last);
  // A binary lacked the write and all earlier ones of its key at `missed_at`. The reason is
  // kDeleted or kMaybeEvicted if eviction explains that. With `charge`, the key counts against the
  // number that the shard has evicted.
  Exemption OnKeyGone(const WriteHistory::Write& write, Instant missed_at, bool charge);
  // No node serves the key although all faults have ended. Returns why that is permitted.
  Exemption OnUnreadable(const WriteHistory::Write& write) const;
  // Returns a command or a stalled disk that may keep clients from the key at that time.
  std::optional<ExemptionCause> FindLock(const WriteHistory::Write& write, Instant at) const;
  // Returns what OnMissing would say of each write with that observation.
  enum class Protection : uint8_t { kRequired, kMayLose, kOutsideModel };
  std::vector<Protection> ProtectionOf(
      const std::vector<std::pair<const WriteHistory::Write*, Observation>>& writes);

 private:
  // The writes to a migration's slots that ran in this period may be lost.
  struct Exposure {
    SlotSet slots;
    Instant from;
    Instant until;
    ExemptionCause cause;  // it does not explain a write that was missing before
  };
  struct Precedent {
    Instant run_at;
    Exemption permitted;
  };

  void AddExposure(const Migration& migration);
  bool IsSynchronous(const WriteHistory::Write& write, uint32_t server) const;
  // Returns the event that has taken the write's slot out of the fault model by `missed_at`.
  Exemption WhyOutsideModel(const WriteHistory::Write& write, bool synchronous,
                            Instant missed_at) const;
  // Returns what permits an asynchronous loss whichever node serves the key.
  Exemption WhyUnprotected(const WriteHistory::Write& write, Instant missed_at) const;
  // Writes with the same result have met the same events.
  std::vector<size_t> Situation(const WriteHistory::Write& write, Observation first,
                                Observation last) const;
  Ruling OnMissingSynchronous(const WriteHistory::Write& write, Observation first) const;
  Ruling OnMissingAsynchronous(const WriteHistory::Write& write, Observation first,
                               Observation last);

  const RunLog& log_;
  const HazardLog& hazards_;
  const Guarantees& guarantees_;
  const WriteHistory& history_;
  const OutageRules outages_{log_, guarantees_, history_};
  const std::vector<Evictions::Period> evictions_ = log_.evictions().Periods();
  std::map<std::vector<uint32_t>, std::set<uint32_t>>
      evicted_keys_;  // by the periods that can explain them
  std::vector<Exposure> exposures_;
  std::map<std::vector<size_t>, Precedent> precedents_;  // by situation
};

}  // namespace gossamer::sim::judge

#endif  // GOSSAMER_SIM_CHECK_DATA_LOSS_RULES_H_
