#include "sim/model/timeline/trigger_watch.h"

#include <algorithm>
#include <utility>

#include "sim/scenario/types/triggers.h"

namespace gossamer::sim {

TriggerWatch::TriggerWatch(const std::vector<TimelineItem>& timeline, Fire fire)
    : timeline_(timeline), fire_(std::move(fire)) {}

void TriggerWatch::OnEvent(Instant at, NodeIndex node, const Event& event) {
  OnTrigger(at, node, NameOf(event.type));
}

void TriggerWatch::OnSave(Instant at, NodeIndex node) { OnTrigger(at, node, kSaveActivity); }

void TriggerWatch::OnDataEvent(Instant at, NodeIndex node, const DataEvent& event) {
  for (const ActivityInfo& activity : kActivities) {
    if (activity.event == event.type) OnTrigger(at, node, activity.word);
  }
}

bool TriggerWatch::WatchesLinks() const {
  return std::ranges::count(timeline_, NameOf(EventType::kLinkDown), &TimelineItem::when) != 0;
}

void TriggerWatch::OnTrigger(Instant at, NodeIndex node, std::string_view word) {
  std::erase_if(waiting_, [&](const auto& waiting) {
    const auto& [number, from] = waiting;
    const TimelineItem& item = timeline_[number];
    const Instant latest = from + item.spread;
    if (item.when != word || at < from || at >= latest) return false;
    return fire_(number, node, std::min(at + std::max(item.delay, Micros(1)), latest));
  });
}

}  // namespace gossamer::sim
