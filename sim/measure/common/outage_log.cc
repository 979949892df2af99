#include "sim/measure/common/outage_log.h"

#include <algorithm>
#include <utility>

namespace gossamer::sim {

void OutageLog::Record(Instant at, const SlotSet& out, const ByShard& by_shard) {
  if (out == out_) return;
  open_.resize(kSlots);
  SlotSet ended = out_;
  ended -= out;
  Close(at, ended);
  SlotSet begun = out;
  begun -= out_;
  for (const auto& [shard, slots] : by_shard(begun)) {
    for (const SlotRange range : slots.Ranges()) {
      FillRange(range, static_cast<uint32_t>(outages_.size()), &open_);
    }
    outages_.push_back({.shard = shard,
                        .ranges = slots.Ranges(),
                        .slots = slots.count(),
                        .from = at,
                        .until = {}});
  }
  out_ = out;
}

void OutageLog::Close(Instant at, const SlotSet& slots) {
  std::map<uint32_t, SlotSet> by_outage;
  ForEachRun(slots, open_,
             [&](SlotRange range, uint32_t index) { by_outage[index].SetRange(range); });
  for (const auto& [index, served] : by_outage) {
    SlotOutage ended = outages_[index];
    ended.until = at;
    if (ended.slots == served.count()) {
      outages_[index] = std::move(ended);
      continue;
    }
    // The other slots of that outage stay unavailable.
    SlotSet rest;
    for (const SlotRange& range : ended.ranges) rest.SetRange(range);
    rest -= served;
    outages_[index].ranges = rest.Ranges();
    outages_[index].slots = rest.count();
    ended.ranges = served.Ranges();
    ended.slots = served.count();
    outages_.push_back(std::move(ended));
  }
}

void OutageLog::Finish(const SlotSet& kept) {
  for (SlotOutage& outage : outages_) {
    outage.lost = !outage.until &&
                  std::none_of(outage.ranges.begin(), outage.ranges.end(),
                               [&](const SlotRange& range) { return kept.test(range.first); });
  }
  std::stable_sort(outages_.begin(), outages_.end(), [](const SlotOutage& a, const SlotOutage& b) {
    return a.from != b.from ? a.from < b.from : a.shard < b.shard;
  });
}

}  // namespace gossamer::sim
