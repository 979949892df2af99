// LossWindows measures how far back each loss of acknowledged writes reaches.
//
// A tenure is the time between two starts or role changes of a node. The lost writes of one tenure
// are one loss. It continues in the shard's next tenure if no write was kept in between, as when a
// restart erases what several primaries have written. Thread safety: none.
#ifndef GOSSAMER_SIM_CHECK_DATA_LOSS_WINDOWS_H_
#define GOSSAMER_SIM_CHECK_DATA_LOSS_WINDOWS_H_

#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "core/base/time.h"
#include "sim/check/data/run_log.h"
#include "sim/clients/client_result.h"
#include "sim/clients/write_history.h"

namespace gossamer::sim::judge {

class LossWindows {
 public:
  // `log` outlives it.
  explicit LossWindows(const RunLog& log);

  // REQUIRES: the write was acknowledged.
  void Add(const WriteHistory::Write& write, bool lost);
  // Returns a window of length zero if nothing is lost.
  LossWindow Longest() const;

 private:
  // The acknowledgement times of some writes.
  struct Span {
    bool empty() const { return first == kNever; }

    Instant first = kNever;
    Instant last = {INT64_MIN};
  };
  struct Tenure {
    uint32_t node = 0;
    Span kept;
    Span lost;
    Instant deleted_at = kNever;  // of its last lost write, if a command has deleted that
  };

  // Returns when the last lost writes of the tenure ceased to exist.
  Instant LostAt(const Tenure& tenure) const;

  const RunLog& log_;
  std::map<uint32_t, std::vector<Instant>> tenure_starts_;  // by node
  std::map<std::pair<uint32_t, Instant>, Tenure> tenures_;  // by node and start
};

}  // namespace gossamer::sim::judge

#endif  // GOSSAMER_SIM_CHECK_DATA_LOSS_WINDOWS_H_
