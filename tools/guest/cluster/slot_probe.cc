#include "tools/guest/cluster/slot_probe.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <utility>

#include "core/slots/key_slot.h"

namespace gossamer::guest {
namespace {

std::string_view KeyInSlot(Slot slot) {
  static const std::vector<std::string> kKeys = [] {
    std::vector<std::string> keys(kSlots);
    for (uint32_t number = 0, missing = kSlots; missing > 0; ++number) {
      const std::string key = std::to_string(number);
      if (std::exchange(keys[KeySlot(key)], key).empty()) --missing;
    }
    return keys;
  }();
  return kKeys[slot];
}

// Redirections and the errors for writes alone do not count.
bool RefusesSlot(std::string_view reply) {
  constexpr std::string_view kCodes[] = {"BUSY", "CLUSTERDOWN", "LOADING", "TRYAGAIN"};
  return std::ranges::count(kCodes, reply.substr(0, reply.find(' '))) != 0;
}

// The result is sorted by error.
std::optional<SlotRefusals> AskForSlots(const SlotSet& slots, SlotProbe::Send send) {
  // The stopped clock of a probe can be read only a few thousand times, and each command reads it.
  constexpr size_t kSlotsPerProbe = 1024;
  std::vector<Slot> all;
  slots.ForEach([&all](Slot slot) { all.push_back(slot); });
  std::map<std::string, SlotSet> by_error;
  for (size_t first = 0; first < all.size(); first += kSlotsPerProbe) {
    const size_t count = std::min(kSlotsPerProbe, all.size() - first);
    SlotProbe::Commands commands = {{"MULTI"}};
    for (size_t i = 0; i < count; ++i) commands.push_back({"DEL", KeyInSlot(all[first + i])});
    const std::vector<resp::Reply> replies = send(commands);
    if (replies.size() < commands.size()) return std::nullopt;
    for (size_t i = 0; i < count; ++i) {
      const std::string& reply = replies[i + 1].text;
      if (RefusesSlot(reply)) by_error[reply].set(all[first + i]);
    }
  }
  SlotRefusals refusals;
  for (const auto& [error, refused] : by_error) refusals.push_back({refused, error});
  return refusals;
}

SlotSet RangeEnds(const SlotSet& slots) {
  SlotSet ends;
  for (const SlotRange range : slots.Ranges()) {
    ends.set(range.first);
    ends.set(range.last);
  }
  return ends;
}

}  // namespace

bool SlotProbe::Update(const SlotSet& own, const SlotSet& suspects, const std::string& trouble,
                       Send send) {
  refusals_ = RefusalsAmong(std::move(refusals_), own);
  bool changed = !trouble.empty() && trouble != trouble_;
  if (!changed) {
    SlotSet served = own;
    served -= RefusedSlots(refusals_);
    SlotSet sample = RangeEnds(served);
    sample |= RangeEnds(suspects);
    for (const SlotRefusal& refusal : refusals_) sample |= RangeEnds(refusal.slots);
    sample &= own;
    const std::optional<SlotRefusals> found = AskForSlots(sample, send);
    if (!found) return false;
    changed = *found != RefusalsAmong(refusals_, sample);
  }
  if (changed) {
    std::optional<SlotRefusals> found = AskForSlots(own, send);
    if (!found) return false;
    refusals_ = *std::move(found);
  }
  trouble_ = trouble;
  return true;
}

SlotRefusals RefusalsAmong(SlotRefusals refusals, const SlotSet& slots) {
  for (SlotRefusal& refusal : refusals) refusal.slots &= slots;
  std::erase_if(refusals, [](const SlotRefusal& refusal) { return refusal.slots.empty(); });
  return refusals;
}

}  // namespace gossamer::guest
