#include "sim/model/start/start_parts.h"

#include <string_view>
#include <utility>

#include "core/cluster/protocol/cron.h"
#include "sim/scenario/types/steady_state.h"

namespace gossamer::sim {
namespace {

template <class Id>
Id MakeId(uint64_t seed, std::string_view label, int64_t index) {
  static constexpr std::string_view kHex = "0123456789abcdef";
  Rng rng(seed, label, static_cast<uint64_t>(index));
  Id id;
  for (char& c : id.bytes) c = kHex[rng.Below(16)];
  return id;
}

// Draws how long ago the pongs of peers were heard of, as is found in step.
class PongWave {
 public:
  explicit PongWave(uint64_t seed) : rng_(seed, "formed-wave"), last_s_(rng_.Below(kPeriodS)) {}

  // From second to second a wave has 45, 40 and 15 % of the peers.
  Duration Draw() {
    const uint64_t percent = rng_.Below(100);
    const uint64_t before_last_s = percent < 45 ? 2 : percent < 85 ? 1 : 0;
    return Seconds(static_cast<int64_t>((last_s_ + before_last_s) % kPeriodS));
  }

 private:
  // Pongs come a ping interval after the full second that their like before were cut to.
  static constexpr uint64_t kPeriodS = 7;
  Rng rng_;
  uint64_t last_s_;  // how long ago the wave's last second was
};

}  // namespace

NodeName DrawNodeName(uint64_t seed, int64_t index) {
  return MakeId<NodeName>(seed, "node-name", index);
}

ShardId DrawShardId(uint64_t seed, int64_t shard) {
  return MakeId<ShardId>(seed, "shard-id", shard);
}

NodeIndex PrimaryOf(const std::vector<NodeInfo>& nodes, uint32_t replica) {
  for (const NodeInfo& node : nodes) {
    if (node.starts_as_primary && node.shard == nodes[replica].shard) return node.index;
  }
  return {};
}

NodesConf OwnLine(const NodeInfo& info, const ShardId& shard) {
  NodesConfNode me;
  me.name = info.name;
  me.address.endpoint.ip = IpText::From(info.ip);
  me.address.endpoint.port = info.port;
  me.address.endpoint.cport = info.cport;
  me.flags = flag::kMyself | flag::kPrimary;
  me.shard_id = shard;
  NodesConf conf;
  conf.nodes.push_back(std::move(me));
  return conf;
}

uint16_t CapabilityFlags(const Host& host) {
  uint16_t flags = 0;
  if (host.rules.light_publish) flags |= flag::kLightPublish;
  if (host.rules.extension_shard) flags |= flag::kExtensions;
  if (host.rules.light_module) flags |= flag::kLightModule;
  if (host.rules.vote_nacks && !host.rules.leases) flags |= flag::kVoteNacks;
  if (host.options.replica_no_failover) flags |= flag::kNoFailover;
  return flags;
}

void DrawPongWave(uint64_t seed, const State& state, FormedCluster* cluster) {
  if (!StartsWithWave(std::ssize(cluster->members), Millis(PingIntervalMs(state)))) return;
  PongWave wave(seed);
  for (FormedMember& member : cluster->members) member.pong_age = wave.Draw();
}

void ConnectAll(const std::vector<LinkedMember>& members, Network* network) {
  if (members.empty()) return;
  network->Reserve(members.size() * (members.size() - 1), members.size() - 1);
  for (const LinkedMember& a : members) {
    for (const LinkedMember& b : members) {
      if (a.node == b.node) continue;
      network->AddEstablished(a.node, FormedOutLink(a.member, b.member), b.node,
                              FormedInLink(b.member, a.member));
    }
  }
}

}  // namespace gossamer::sim
