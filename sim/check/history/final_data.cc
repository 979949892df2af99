#include "sim/check/history/final_data.h"

#include <algorithm>
#include <string>

#include "core/slots/key_slot.h"
#include "sim/clients/key_values.h"

namespace gossamer::sim {
namespace {

// A command such as MIGRATE can block a node for longer than its clients wait.
bool IsBlocked(NodeProcess* process, Instant now) {
  const Instant until = process->SilentUntil();
  return until != kNever && until > now + Seconds(1);
}

}  // namespace

uint32_t FinalData::OwnerOf(Slot slot) const {
  const Servers& servers = machines_.servers();
  uint32_t owner = kNoServer;
  Epoch newest;
  for (uint32_t i = 0; i < servers.size(); ++i) {
    const ClusterNode* node = servers.node(i);
    NodeProcess* const process = machines_.process(i);
    if (node == nullptr || process == nullptr || servers.ReadyAt(i) == kNever) continue;
    const State& s = node->state();
    if (servers.NowOf(i).mono >= node->lease_end() && !s.holds_sync_term()) continue;
    if (!s.health.ok || !s.i_am_primary() || s.slots.owner(slot) != s.myself) continue;
    if (process->data().data().commit.Withholds(slot)) continue;
    if (IsBlocked(process, machines_.scheduler().now())) continue;
    const Epoch epoch = s.peers.facts(s.myself).config_epoch;
    if (owner != kNoServer && epoch.value <= newest.value) continue;
    owner = i;
    newest = epoch;
  }
  return owner;
}

uint32_t FinalData::ServedVersion(uint32_t owner, Slot slot, uint32_t key) const {
  const Servers& servers = machines_.servers();
  const uint32_t version = audit_.VersionOf(owner, key);
  const Routing& routing = *machines_.process(owner)->data().data().routing;
  if (version != 0 || !routing.migrating.contains(slot)) return version;
  // The owner answers ASK.
  const std::string& address = routing.places[routing.migrating.at(slot)].ipv4;
  const uint32_t number = servers.AddressOf(address);
  const uint32_t target = number == kNoServer ? kNoServer : servers.HolderOf(number);
  return target == kNoServer || servers.node(target) == nullptr ? 0 : audit_.VersionOf(target, key);
}

std::vector<uint32_t> FinalData::MarkSurvivors(AllVersions all_versions,
                                               WriteHistory* history) const {
  std::vector<uint32_t> owners(kSlots, UINT32_MAX);
  std::vector<uint32_t> by_key(history->keys(), kNoServer);
  std::vector<bool> served(history->keys(), true);
  for (uint32_t key = 0; key < history->keys(); ++key) {
    // A write without a reply matters only if the reads that may have seen it are kept.
    if (history->newest(key) == 0 && !history->keeps_requests()) continue;
    const Slot slot = KeySlot(KeyText(key));
    if (owners[slot] == UINT32_MAX) {
      const uint32_t owner = OwnerOf(slot);
      const bool refuses = owner != kNoServer && !machines_.process(owner)->SyncObstacle().empty();
      owners[slot] = refuses ? kNoServer : owner;
    }
    by_key[key] = owners[slot];
    served[key] = owners[slot] != kNoServer;
    if (served[key]) history->Survive(ServedVersion(owners[slot], slot, key));
  }
  if (std::ranges::count(served, false) == 0) return by_key;
  // Any copy of a key that is not served could still become the one that is.
  for (uint32_t node = 0; node < machines_.size(); ++node) {
    for (const uint32_t version : all_versions(node)) {
      if (!served[history->at(version).key]) history->Survive(version);
    }
  }
  return by_key;
}

}  // namespace gossamer::sim
