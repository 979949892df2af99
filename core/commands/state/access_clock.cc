#include "core/commands/state/access_clock.h"

#include <algorithm>

namespace gossamer {
namespace {

constexpr uint32_t kMaxFrequency = 255;
// A new key is not the next one to go.
constexpr uint32_t kFirstFrequency = 5;
constexpr int64_t kSecond = 1'000'000;

uint32_t SecondOf(const DataState& data) {
  return static_cast<uint32_t>(data.now.mono.us / kSecond) & Entry::kClockMask;
}

uint32_t MinuteOf(const DataState& data) {
  return static_cast<uint32_t>(data.now.mono.us / (60 * kSecond)) & UINT16_MAX;
}

uint32_t Grown(DataState* data, uint32_t frequency) {
  if (frequency == kMaxFrequency) return frequency;
  const uint64_t above = frequency - std::min(frequency, kFirstFrequency);
  const uint64_t odds = above * static_cast<uint64_t>(data->options.lfu_log_factor) + 1;
  return data->rng.Chance(1, odds) ? frequency + 1 : frequency;
}

}  // namespace

void NoteUse(DataState* data, Entry* entry) {
  if (!CountsUses(*data)) {
    const uint32_t now = SecondOf(*data);
    // Most keys are used more than once a second, and a write costs more than a look.
    if (entry->last_use() != now) entry->set_last_use(now);
    return;
  }
  SetFrequency(*data, Grown(data, Frequency(*data, *entry)), entry);
}

void NoteNew(const DataState& data, Entry* entry) {
  CountsUses(data) ? SetFrequency(data, kFirstFrequency, entry)
                   : entry->set_last_use(SecondOf(data));
}

int64_t IdleSeconds(const DataState& data, const Entry& entry) {
  return (SecondOf(data) - entry.last_use()) & Entry::kClockMask;
}

uint32_t Frequency(const DataState& data, const Entry& entry) {
  const uint32_t frequency = entry.last_use() & kMaxFrequency;
  const int64_t decay = data.options.lfu_decay_minutes;
  if (decay == 0) return frequency;
  const uint32_t minutes = (MinuteOf(data) - (entry.last_use() >> 8)) & UINT16_MAX;
  return frequency - std::min(frequency, static_cast<uint32_t>(minutes / decay));
}

std::function<KeyUsage(const Entry&)> UsageToSave(const DataState& data) {
  if (CountsUses(data)) {
    return [&data](const Entry& entry) {
      return KeyUsage{.frequency = static_cast<uint8_t>(Frequency(data, entry))};
    };
  }
  if (data.options.eviction.order != EvictionPolicy::Order::kLeastRecent) return nullptr;
  return [&data](const Entry& entry) {
    return KeyUsage{.idle_s = static_cast<uint64_t>(IdleSeconds(data, entry))};
  };
}

void SetIdleSeconds(const DataState& data, int64_t idle_s, Entry* entry) {
  entry->set_last_use(SecondOf(data) - static_cast<uint32_t>(idle_s));
}

void SetFrequency(const DataState& data, uint32_t frequency, Entry* entry) {
  entry->set_last_use(MinuteOf(data) << 8 | std::min(frequency, kMaxFrequency));
}

}  // namespace gossamer
