#include "sim/audit/settings_advice.h"

#include <algorithm>
#include <cstdint>

#include "sim/scenario/schema/schema_table.h"
#include "sim/scenario/types/node_options.h"

namespace gossamer::sim::audit {
namespace {

// It fits every shard, and lowers no hard limit.
Setting BufferSetting(const Placement& placement) {
  constexpr uint64_t kUnitBytes = uint64_t{64} << 20;
  uint64_t bytes = kUnitBytes;
  for (const PlacedNode& node : placement.nodes) {
    bytes = std::max({bytes, SyncBufferBytes(placement.shards[node.shard]),
                      node.traits.sync_limits.hard_limit_bytes});
  }
  bytes = std::min<uint64_t>(bytes + kUnitBytes - 1, kMaxDataBytes);
  return {Setting::Kind::kReplicaBuffer, bytes / kUnitBytes * kUnitBytes};
}

// It tolerates as long a disconnection as the defaults do. A factor of 0 would also let a replica
// win that has never synced.
Setting ValiditySetting(Duration node_timeout) {
  constexpr int64_t kDefaultFactor = 10;
  constexpr int64_t kDefaultToleranceMs = 150'000;
  const int64_t timeout_ms = std::max<int64_t>(node_timeout.ms(), 1);
  const int64_t factor =
      std::max(kDefaultFactor, (kDefaultToleranceMs + timeout_ms - 1) / timeout_ms);
  return {Setting::Kind::kValidityFactor, static_cast<uint64_t>(factor)};
}

}  // namespace

std::vector<Setting> PrerequisitesOf(const Variant& today, std::span<const Step> steps) {
  const std::vector<PlacedNode>& nodes = today.placement().nodes;
  bool overflows = false;
  bool weakens = false;
  for (const Step& step : steps) {
    for (const Move& move : step) {
      // After a failover, the former primary can need a full sync too.
      overflows |= today.SyncMayOverflow(move.to_shard);
      weakens |= nodes[move.node].traits.persistence < nodes[move.primary].traits.persistence;
    }
  }
  std::vector<Setting> settings;
  if (overflows) settings.push_back(BufferSetting(today.placement()));
  if (weakens) settings.push_back({Setting::Kind::kAppendOnly});
  for (Setting& setting : settings) setting.is_prerequisite = true;
  return settings;
}

std::vector<Setting> SettingsFor(const Variant& today, const Variant& after,
                                 std::span<const Finding> findings) {
  const auto any_node = [&](auto predicate) {
    return std::ranges::any_of(today.placement().nodes, predicate);
  };
  const bool lacks_aof = any_node(
      [](const auto& n) { return n.up && n.traits.persistence != Persistence::kAppendOnly; });
  // A higher factor would let such a replica win with old data.
  const bool broken_link = any_node([](const auto& n) { return n.traits.link_broken(); });
  const auto factor =
      static_cast<int64_t>(OptionsOf(after.cluster().config).replica_validity_factor);
  const bool stale_sooner = after.node_timeout() < today.node_timeout() && factor != 0 &&
                            factor * after.node_timeout().ms() < kNetworkOutageTime.ms();
  std::vector<Setting> settings;
  for (const Finding& finding : findings) {
    const bool risky = finding.risk != Risk::kNone;
    if (IsRestart(finding.event) && finding.today.data_loss != DataLoss::kNone && lacks_aof) {
      settings.push_back({Setting::Kind::kAppendOnly});
    } else if (finding.event == Event::kFullSync && risky) {
      settings.push_back(BufferSetting(today.placement()));
    } else if (finding.event == Event::kShardLoss && risky) {
      settings.push_back({Setting::Kind::kFullCoverage});
    } else if (finding.event == Event::kLossDuringOutage && (risky || stale_sooner) &&
               !broken_link) {
      settings.push_back(ValiditySetting(after.node_timeout()));
    }
  }
  return settings;
}

}  // namespace gossamer::sim::audit
