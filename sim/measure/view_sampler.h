// ViewSampler records what the live nodes think of each other, second by second: how many nodes
// they suspect, how many they hold failed, and how well the cluster does.
//
// A sample tells the state at the full second at which its step begins. Nodes are only recounted
// when something happened in their view. Thread safety: none.
#ifndef GOSSAMER_SIM_MEASURE_VIEW_SAMPLER_H_
#define GOSSAMER_SIM_MEASURE_VIEW_SAMPLER_H_

#include <cstdint>
#include <memory>
#include <vector>

#include "sim/check/protocol/common/cluster_probe.h"
#include "sim/measure/common/sample_series.h"
#include "sim/measure/failover_timeline.h"
#include "sim/model/common/observer.h"

namespace gossamer::sim {

// In a step longer than a second, each figure is the greatest of its seconds.
struct ViewSample {
  // These count nodes with the flag in the view of a live node: the mean over the live nodes, in
  // thousandths.
  uint32_t pfail_milli = 0;
  uint32_t fail_milli = 0;
  uint32_t not_ok = 0;     // live nodes whose cluster_state is not ok
  uint32_t uncovered = 0;  // shards with slots that nobody serves, see SlotService

  void Merge(const ViewSample& later);
};
using ViewHistory = SampleSeries<ViewSample>;

class ViewSampler : public Observer {
 public:
  // `timeline` must outlive it and be told everything first.
  explicit ViewSampler(const FailoverTimeline* timeline) : timeline_(timeline) {}

  void OnStart(const World& world) override {
    Attach(ProbeOf(world));
    OnSecond(Instant{});
  }
  bool WatchesLinks() const override { return false; }
  void Attach(std::shared_ptr<const ClusterProbe> probe);

  void OnEvent(Instant at, NodeIndex node, const Event& event) override;
  void OnProcess(Instant at, NodeIndex node, ProcessChange change) override;
  void OnSecond(Instant at) override;

  const ViewHistory& history() const { return history_; }

 private:
  // Flags are those that one live node holds.
  struct Flags {
    uint32_t pfail = 0;
    uint32_t fail = 0;
    bool stale = true;
  };
  void Recount(NodeIndex node, Flags* flags) const;

  const FailoverTimeline* timeline_;
  std::shared_ptr<const ClusterProbe> probe_;
  std::vector<Flags> flags_;  // by node
  ViewHistory history_;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_MEASURE_VIEW_SAMPLER_H_
