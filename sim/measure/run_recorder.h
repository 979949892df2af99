// RunRecorder holds the checkers, the timeline and the counters of one run, and makes the report
// from them.
//
//   RunRecorder recorder;
//   World world(scenario, options, recorder.observers());
//   const RunResult result = world.Run();
//   const RunReport report = recorder.Finish(scenario, options, result, environment);
//
// Thread safety: none; one recorder serves one run.
#ifndef GOSSAMER_SIM_MEASURE_RUN_RECORDER_H_
#define GOSSAMER_SIM_MEASURE_RUN_RECORDER_H_

#include <memory>
#include <optional>
#include <vector>

#include "sim/check/common/evaluate.h"
#include "sim/check/protocol/checkers.h"
#include "sim/measure/cluster_history.h"
#include "sim/measure/event_counter.h"
#include "sim/measure/failover_timeline.h"
#include "sim/measure/load_sampler.h"
#include "sim/measure/needless_failovers.h"
#include "sim/measure/rolling_restart.h"
#include "sim/measure/run_report.h"
#include "sim/measure/view_sampler.h"
#include "sim/model/common/observer.h"
#include "sim/model/world.h"

namespace gossamer::sim {

// Returns what is known of a run before it begins: its scenario, seed, rules, bugs and transport.
RunReport ReportHead(const Scenario& scenario, const RunOptions& options);

class RunRecorder {
 public:
  RunRecorder();
  ~RunRecorder();

  // Returns what the world is to be given, in this order. The observers live as long as the
  // recorder.
  std::vector<Observer*> observers();

  // Says whether nothing is left to wait for: the cluster has dealt with all faults (HasSettled),
  // no action is in progress, the nodes' views agree, and with `data` all replicas are in sync.
  // Real programs under `progress` have also settled when the rest of the damage is beyond repair.
  // A run with an application never has, since that may fail long after the cluster is back.
  // To be called by an observer's OnSecond, after those of the recorder.
  bool Settled(const Scenario& scenario, Instant now) const;

  // A run that ended with RunEnd::kSettled is judged as if that were its duration, but what the
  // rest of the duration might have fulfilled is inconclusive, not failed.
  // REQUIRES: the run is over (OnEnd was called).
  RunReport Finish(const Scenario& scenario, const RunOptions& options, const RunResult& result,
                   const RunEnvironment& environment) const;

  const FailoverTimeline& timeline() const { return timeline_; }
  const Checkers& checkers() const { return checkers_; }

 private:
  class Frame;  // what no other observer keeps: the first incident, who lives at the end

  void AddService(RunReport* report) const;
  void AddApplication(RunReport* report) const;
  RunFacts Facts(const RunReport& report) const;
  void AddStates(RunFacts* facts) const;

  Checkers checkers_;
  FailoverTimeline timeline_;
  EventCounter counter_;
  LoadSampler load_;
  RollingRestarts rolling_;
  SyncCounter syncs_;
  NeedlessFailovers needless_;
  ViewSampler views_{&timeline_};
  HistoryRecorder history_{&timeline_.reach()};
  std::unique_ptr<Frame> frame_;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_MEASURE_RUN_RECORDER_H_
