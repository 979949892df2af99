// These functions look for the signs that a process of an application has not recovered.
//
// Thread safety: pure functions.
#ifndef GOSSAMER_SIM_CHECK_APP_SYMPTOMS_H_
#define GOSSAMER_SIM_CHECK_APP_SYMPTOMS_H_

#include <algorithm>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/base/time.h"
#include "sim/check/app/application_report.h"
#include "sim/check/app/circumstances.h"
#include "sim/check/app/flow.h"

namespace gossamer::sim::app {

struct Symptoms {
  // Something that is wrong from `since` until the end.
  struct Trouble {
    Instant since;
    std::string kind;
    std::string detail;
  };

  void AddDelay(Duration delay) { recovery = std::max(recovery, delay); }
  // An application that stalls again and again is back only after the last time.
  void AddGap(Instant from, Instant to, const Circumstances& run) {
    gaps.push_back({from, to});
    if (to > run.first_fault) AddDelay(run.ServedTime(run.QuietBefore(to), to));
  }

  std::vector<Trouble> troubles;
  std::optional<std::string> doubt;  // neither a failure nor a recovery
  std::set<int64_t> working_shards;  // may include kAllShards
  std::vector<ApplicationReport::Gap> gaps;
  Duration recovery;
  // Those whose messages show whether they are consumed, so that their pace says nothing.
  std::set<uint32_t> judged_sources;
  std::vector<ConsumerReport> consumers;
  bool may_miss_more = false;  // see ApplicationOutcome
};

// Commands or connects hang. Commands that the application has given up do not count: no thread
// waits for them, no more are added, and their shard is used again at its former pace.
void FindHangs(const Circumstances& run, const Flows& flows, Symptoms* found);

// A flow has no success any more. The silence began at a fault or an error, is far too long for the
// flow's earlier pace, and no other commands have taken its place. `total` has the successes of all
// copies. Also finds the gaps of flows that have resumed, and the shards that work.
void FindSilences(const Circumstances& run, const Flows& flows, const Flow& total, Symptoms* found);

// Commands keep failing, far more often than before the first fault, and are not repeated with
// success.
void FindFailingCommands(const Circumstances& run, Symptoms* found);

// Connects keep failing, and the most frequent command succeeds less often than in any second
// before the first fault.
void FindShortfall(const Circumstances& run, const Flows& flows, const Flow& total,
                   Symptoms* found);

// The gaps that the other functions have found recur until the end.
void FindStalls(const Circumstances& run, Symptoms* found);

}  // namespace gossamer::sim::app

#endif  // GOSSAMER_SIM_CHECK_APP_SYMPTOMS_H_
