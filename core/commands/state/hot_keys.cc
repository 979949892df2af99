#include "core/commands/state/hot_keys.h"

#include <algorithm>
#include <functional>

#include "core/base/check.h"

namespace gossamer {

void HotKeys::Configure(const HotKeyOptions& options, Instant now) {
  if (options == options_) return;
  EndWindowIfDue(now);
  options_ = options;
  BeginWindow(now);
  reported_.resize(std::min(reported_.size(), static_cast<size_t>(options.most_keys)));
}

void HotKeys::Count(uint32_t database, std::string_view key, Instant now) {
  GOSSAMER_CHECK(on());
  if (!rng_.Chance(static_cast<uint64_t>(options_.sampled_percent), 100)) return;
  EndWindowIfDue(now);
  const auto [place, added] = counters_.try_emplace(Name(database, key));
  Counter& counter = place->second;
  if (!added) {
    by_rank_.erase(RankOf(counter));
  } else if (counters_.size() > kCountersPerKey * static_cast<size_t>(options_.most_keys)) {
    const auto lowest = by_rank_.begin();
    counter.inherited = lowest->first.first;
    counters_.erase(lowest->second);
    by_rank_.erase(lowest);
  }
  ++counter.own;
  counter.serial = ++last_serial_;
  by_rank_.emplace(RankOf(counter), place);
}

std::span<const HotKey> HotKeys::Report(Instant now) {
  EndWindowIfDue(now);
  return reported_;
}

void HotKeys::Forget(uint32_t database) {
  std::erase_if(reported_, [database](const HotKey& key) { return key.database == database; });
  std::erase_if(by_rank_,
                [database](const auto& one) { return one.second->first.first == database; });
  std::erase_if(counters_, [database](const auto& one) { return one.first.first == database; });
}

void HotKeys::Reset(Instant now) {
  reported_.clear();
  BeginWindow(now);
}

void HotKeys::BeginWindow(Instant at) {
  window_began_ = at;
  by_rank_.clear();
  counters_.clear();
}

// Every sample comes here first, so a window holds exactly its own, however late it is closed.
void HotKeys::EndWindowIfDue(Instant now) {
  const Duration length = Seconds(options_.window_s);
  const Instant end = window_began_ + length;
  if (now < end) return;
  // A whole window has passed without a sample.
  if (now >= end + length) return Reset(now);
  std::vector<const Counters::value_type*> hottest;
  for (const auto& one : counters_) hottest.push_back(&one);
  std::ranges::stable_sort(hottest, std::greater(), [](auto* one) { return one->second.own; });
  hottest.resize(std::min(hottest.size(), static_cast<size_t>(options_.most_keys)));
  const auto divisor = static_cast<uint64_t>(options_.sampled_percent * options_.window_s);
  reported_.clear();
  for (const auto* one : hottest) {
    const auto& [database, name] = one->first;
    reported_.push_back({database, name, (100 * one->second.own + divisor / 2) / divisor});
  }
  BeginWindow(end);
}

}  // namespace gossamer
