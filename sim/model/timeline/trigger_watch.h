// A TriggerWatch waits for the triggers of timeline items (sim/scenario/types/triggers.h). Each
// item fires at most once, for the first trigger within its range of times. Thread safety: none.
#ifndef GOSSAMER_SIM_MODEL_TIMELINE_TRIGGER_WATCH_H_
#define GOSSAMER_SIM_MODEL_TIMELINE_TRIGGER_WATCH_H_

#include <cstdint>
#include <functional>
#include <map>
#include <string_view>
#include <vector>

#include "sim/model/common/observer.h"
#include "sim/scenario/types/scenario.h"

namespace gossamer::sim {

class TriggerWatch : public Observer {
 public:
  // Is given the item's number, the node of the trigger, and when the item is due. That is after
  // the present turn, and within the item's range. Returns false if the item waits for another
  // node.
  using Fire = std::function<bool(uint32_t, NodeIndex, Instant)>;

  // `timeline` must outlive it.
  TriggerWatch(const std::vector<TimelineItem>& timeline, Fire fire);

  // The item's range of times begins at `from`.
  void Watch(uint32_t number, Instant from) { waiting_[number] = from; }

  void OnEvent(Instant at, NodeIndex node, const Event& event) override;
  void OnSave(Instant at, NodeIndex node) override;
  void OnDataEvent(Instant at, NodeIndex node, const DataEvent& event) override;
  bool WatchesLinks() const override;

 private:
  void OnTrigger(Instant at, NodeIndex node, std::string_view word);

  const std::vector<TimelineItem>& timeline_;
  const Fire fire_;
  std::map<uint32_t, Instant> waiting_;  // see Watch
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_MODEL_TIMELINE_TRIGGER_WATCH_H_
