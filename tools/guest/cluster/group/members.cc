#include "tools/guest/cluster/group/members.h"

#include <algorithm>
#include <cstddef>
#include <ranges>

#include "sim/model/host/hosts.h"

namespace gossamer::guest {

Members::Members(const sim::GuestWorld& world)
    : world_(world),
      servers_(static_cast<size_t>(1 + world.scenario->replicas_per_shard)),
      sentinels_(static_cast<size_t>(spec().sentinels)),
      named_ip_(info(0).ip) {
  for (uint32_t node = 0; node < server_count(); ++node) {
    NoteAddress(node);
    if (node > 0) servers_[node].primary_ip = named_ip_;
  }
  for (SentinelState& one : sentinels_) one.primary_ip = named_ip_;
}

bool Members::IsLive(uint32_t node) const { return world_.hosts->live(node); }

std::vector<uint32_t> Members::LiveSentinels() const {
  std::vector<uint32_t> live;
  for (uint32_t node = server_count(); node < size(); ++node) {
    if (IsLive(node) && sentinel(node).monitors) live.push_back(node);
  }
  return live;
}

bool Members::KnowsLiveServer(uint32_t sentinel_node) const {
  const SentinelState& own = sentinel(sentinel_node);
  return std::ranges::any_of(std::views::iota(0U, server_count()), [&](uint32_t node) {
    const std::string& ip = info(node).ip;
    return IsLive(node) && (ip == own.primary_ip || own.known_replicas.contains(ip));
  });
}

void Members::NameBySentinels() {
  const std::vector<uint32_t> live = LiveSentinels();
  if (live.empty()) return;
  const SentinelState& newest = sentinel(std::ranges::max(live, {}, [this](uint32_t node) {
    return std::pair(sentinel(node).config_epoch, sentinel(node).primary_ip == named_ip_);
  }));
  // A blank Sentinel has the right address, but no epoch.
  if (newest.primary_ip != named_ip_) named_epoch_ = 0;
  named_ip_ = newest.primary_ip;
  named_epoch_ = std::max(named_epoch_, newest.config_epoch);
}

// An operator's command may name any address.
uint32_t Members::ServerAt(const std::string& ip) const {
  const auto found = servers_by_ip_.find(ip);
  return found == servers_by_ip_.end() ? 0 : found->second;
}

bool Members::HasPrimary() const {
  const uint32_t node = named();
  return IsLive(node) && info(node).ip == named_ip_ && server(node).primary_ip.empty() &&
         server(node).is_ready;
}

NodesConf Members::ViewOf(uint32_t node) const {
  const bool is_sentinel = info(node).is_sentinel;
  const bool is_primary = !is_sentinel && server(node).primary_ip.empty();
  const std::string& owner_ip = is_sentinel  ? sentinel(node).primary_ip
                                : is_primary ? info(node).ip
                                             : named_ip_;
  const uint32_t owner = is_primary ? node : ServerAt(owner_ip);
  const auto agrees = [&](uint32_t one) {
    return sentinel(one).agrees && sentinel(one).primary_ip == owner_ip &&
           (one == node || !IsLive(owner) || machines().Reachable(one, node));
  };
  const bool has_failed =
      info(owner).ip != owner_ip ||
      (is_sentinel ? agrees(node) : std::ranges::any_of(LiveSentinels(), agrees));
  NodesConf view;
  for (const sim::NodeInfo& one : *world_.nodes) {
    const uint32_t index = one.index.value;
    NodesConfNode& line = view.nodes.emplace_back();
    line.name = one.name;
    line.address.endpoint.ip = IpText::From(one.ip);
    line.address.endpoint.port = one.port;
    line.address.endpoint.cport = one.cport;
    line.shard_id = ShardId{(one.is_sentinel ? one : info(0)).name.bytes};
    const bool owns = index == owner && (index != node || is_primary);
    const bool follows = !one.is_sentinel && !owns && !server(index).primary_ip.empty();
    line.flags = (follows ? flag::kReplica : flag::kPrimary) | (index == node ? flag::kMyself : 0);
    if (follows && ServerAt(server(index).primary_ip) != index)
      line.replicaof = info(ServerAt(server(index).primary_ip)).name;
    if (!owns) continue;
    line.slots = {{0, kSlots - 1}};
    // Of two primaries, the named one is read at the end.
    line.config_epoch = {one.ip == named_ip_ ? 2U : 1U};
    if (index != node && has_failed) {
      line.flags |= flag::kFail;
    } else if (is_sentinel && sentinel(node).suspects) {
      line.flags |= flag::kPfail;
    }
  }
  view.current_epoch = {2};
  return view;
}

}  // namespace gossamer::guest
