#include "sim/check/data/reached_limits.h"

#include <algorithm>
#include <string>
#include <utility>

namespace gossamer::sim::judge {
namespace {

// Every time limit of the judge allows for Valkey's default of repl-diskless-sync-delay.
constexpr Duration kUsualSyncDelay = Seconds(5);

std::vector<std::string_view> LimitsIn(const Sample& sample, const LimitCounts& before,
                                       const NodeSettings& s,
                                       ReachedLimits::CountReplicas replicas) {
  const LimitCounts& now = sample.limits;
  const auto reconnects = [&] {
    return now.syncs > before.syncs ||
           (sample.is_primary ? replicas().without_link > 0 : !sample.link_up);
  };
  const Duration sync_time = s.full_sync_delay + s.delay_per_key * now.keys;
  // Only pings keep an idle link alive, and a cron sends them up to a second late.
  const Duration silence = std::max(s.replication_ping_period, sync_time) + Seconds(1);
  const std::pair<bool, std::string_view> limits[] = {
      {now.rejected_connections > before.rejected_connections, kReachedMaxClients},
      {now.buffer_disconnections > before.buffer_disconnections,
       "closed a connection at a buffer limit"},
      // A sync or a migration can fill the rest between two samples.
      {s.max_memory_bytes > 0 && now.used_memory_bytes > s.max_memory_bytes / 2,
       "used more than half of maxmemory"},
      {now.used_memory_bytes > s.max_bulk_bytes, "had more data than proto-max-bulk-len"},
      {s.replication_timeout <= silence && reconnects(), "reconnected under a short repl-timeout"},
      {s.delay_per_key * now.keys > kUsualSyncDelay ||
           (s.full_sync_delay > kUsualSyncDelay && reconnects()),
       "had delays of more than 5 s for a full sync"},
      {!s.sync_eligible, "had sync-eligible no"},
      {sample.is_primary && s.min_sync_replicas > 0 && replicas().running < s.min_sync_replicas,
       "had fewer running replicas than min-sync-replicas"},
      {s.renames_needed_command, "had renamed a command that nodes or operators need"}};
  std::vector<std::string_view> reached;
  for (const auto& [is_reached, event] : limits) {
    if (is_reached) reached.push_back(event);
  }
  return reached;
}

}  // namespace

// A limit may have been reached at any time between the samples on both sides of those that show
// it.
void ReachedLimits::OnSample(Instant at, const Sample& sample, const NodeSettings& settings,
                             CountReplicas replicas) {
  Node& node = nodes_[sample.node];
  const Last last = std::exchange(node.last, {at, sample.limits});
  const std::map<std::string_view, size_t> were_open = std::exchange(node.open, {});
  for (const auto& [event, index] : were_open) reached_[index].until = at;
  for (const std::string_view event : LimitsIn(sample, last.counts, settings, replicas)) {
    const size_t index = were_open.contains(event) ? were_open.at(event) : reached_.size();
    if (index == reached_.size())
      reached_.push_back({sample.node, last.at, kNever, std::string(event)});
    reached_[index].until = kNever;
    node.open[event] = index;
  }
}

const ExemptionCause* ReachedLimits::Find(uint32_t node, Instant from, Instant to) const {
  const auto found = std::ranges::find_if(reached_, [&](const ExemptionCause& one) {
    return (node == ExemptionCause::kAllNodes || one.node == node) && one.from <= to &&
           from <= one.until;
  });
  return found == reached_.end() ? nullptr : &*found;
}

}  // namespace gossamer::sim::judge
