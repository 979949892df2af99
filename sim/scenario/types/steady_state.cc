#include "sim/scenario/types/steady_state.h"

#include <algorithm>
#include <optional>

#include "core/cluster/settings/rules.h"

namespace gossamer::sim {
namespace {

// Above these sizes waves form with any ping interval, and with one of whole seconds.
constexpr int64_t kMaxNodesWithoutWaves = 1100;
constexpr int64_t kMaxNodesWithoutResonance = 200;
constexpr Duration kDefaultPingInterval = Millis(7500);
constexpr Duration kWavesHaveFormed = Seconds(120);

}  // namespace

bool StartsWithWave(int64_t nodes, Duration ping_interval) {
  return nodes > kMaxNodesWithoutWaves && ping_interval.ms() == kDefaultPingInterval.ms();
}

Duration SteadyFrom(int64_t nodes, const ClusterOptions& options, std::string_view rules) {
  const Duration interval =
      options.ping_interval.us > 0 ? options.ping_interval : options.node_timeout / 2;
  const bool resonant = interval.ms() % 1000 == 0;
  const std::optional<Rules> found = FindRules(rules);
  const bool has_waves = found && !found->pings_paced &&
                         nodes > (resonant ? kMaxNodesWithoutResonance : kMaxNodesWithoutWaves);
  const bool waves_form = has_waves && !StartsWithWave(nodes, interval);
  return std::max(options.node_timeout * 2, waves_form ? kWavesHaveFormed : Duration{});
}

}  // namespace gossamer::sim
