#include "sim/node/slot_owners.h"

#include <algorithm>
#include <tuple>

namespace gossamer::sim {
namespace {

// Says whether most of the first running nodes do not know the node.
bool IsOutsider(NodeKey node, const Servers& servers) {
  constexpr int kAskedNodes = 25;
  int asked = 0;
  int know_it = 0;
  for (uint32_t i = 0; i < servers.size() && asked < kAskedNodes; ++i) {
    if (servers.node(i) == nullptr) continue;
    ++asked;
    if (servers.node(i)->state().peers.Contains(node)) ++know_it;
  }
  return know_it * 2 < asked;
}

}  // namespace

std::vector<uint32_t> SlotClaimants(const Servers& servers) {
  std::vector<std::tuple<bool, Epoch, uint32_t>> primaries;
  for (uint32_t i = 0; i < servers.size(); ++i) {
    if (servers.node(i) == nullptr || !servers.node(i)->state().i_am_voting()) continue;
    const State& s = servers.node(i)->state();
    primaries.emplace_back(!IsOutsider(s.myself, servers), s.peers.facts(s.myself).config_epoch, i);
  }
  std::ranges::sort(primaries);
  std::vector<uint32_t> claimants(kSlots, kNoServer);
  for (const auto& [member, epoch, node] : primaries) {
    const State& s = servers.node(node)->state();
    for (const SlotRange range : s.peers.facts(s.myself).slots->set().Ranges())
      FillRange(range, node, &claimants);
  }
  return claimants;
}

bool WouldServe(uint32_t owner, Slot slot, Machines* machines) {
  const Servers& servers = machines->servers();
  NodeProcess* const process = owner == kNoServer ? nullptr : machines->process(owner);
  if (process == nullptr || servers.ReadyAt(owner) == kNever) return false;
  const ClusterNode& node = *servers.node(owner);
  if (servers.NowOf(owner).mono >= node.lease_end() && !node.state().holds_sync_term())
    return false;
  // A command such as MIGRATE can block a node for longer than its clients wait.
  const Instant silent_until = process->SilentUntil();
  if (silent_until != kNever && silent_until > machines->scheduler().now() + Seconds(1))
    return false;
  return node.state().health.ok && !process->data().data().commit.Withholds(slot);
}

}  // namespace gossamer::sim
