#include "sim/fuzz/coverage.h"

#include <utility>

#include "core/base/hash.h"
#include "core/cluster/protocol/elections/fencing.h"
#include "sim/model/world.h"

namespace gossamer::sim {
namespace {

uint32_t RoleOf(const State& s) {
  if (!s.i_am_primary()) return s.data.link_up ? 0 : 1;
  return s.i_am_voting() ? 2 : 3;
}

uint32_t ElectionOf(const State& s) {
  const uint32_t automatic = s.election.request ? 2 : s.election.plan ? 1 : 0;
  return automatic + (s.manual_failover.active() ? 3 : 0);
}

// Returns 0 when the node reaches all voters, 1 when it reaches a quorum, else 2.
uint32_t LinksOf(const State& s) {
  if (s.health.reachable >= s.health.size) return 0;
  return s.health.reachable >= s.quorum() ? 1 : 2;
}

// Returns how the last vote and the own claim stand to the current epoch.
uint32_t EpochsOf(const State& s) {
  const bool voted = s.last_vote_epoch == s.current_epoch;
  const bool newest = s.peers.facts(s.myself).config_epoch == s.current_epoch;
  return (voted ? 1 : 0) + (newest ? 2 : 0);
}

uint32_t LeaseOf(const State& s) {
  if (s.leases.resumption) return 1;
  if (s.i_am_voting() && IsFenced(s, s.myself)) return 2;
  if (!s.leases.succession || !s.i_am_primary()) return 0;
  return s.leases.succession->after_restart ? 3 : 4;
}

uint32_t DiskOf(const State& s) {
  if (s.data_check) return 3 + static_cast<uint32_t>(s.data_check->stage);
  return s.claim_ticket.value != 0 ? 1 : s.saves.failing_since != kLongAgo ? 2 : 0;
}

}  // namespace

uint32_t ProtocolState(const State& s) {
  uint32_t state = RoleOf(s);
  state = state * 6 + ElectionOf(s);
  state = state * 3 + LinksOf(s);
  state = state * 4 + EpochsOf(s);
  state = state * 5 + LeaseOf(s);
  state = state * 7 + DiskOf(s);
  state = state * 2 + (s.holds_sync_term() ? 1 : 0);
  return state * 2 + (s.health.ok ? 1 : 0);
}

void Coverage::OnStart(const World& world) {
  world_ = &world;
  last_.assign(world.node_count(), 0);
  last_data_event_.assign(world.node_count(), 0);
}

void Coverage::OnDataEvent(Instant /*at*/, NodeIndex node, const DataEvent& event) {
  const auto kind =
      static_cast<uint32_t>(Mix64(Mix64(~event.variant) + static_cast<uint8_t>(event.type)));
  const uint64_t before = std::exchange(last_data_event_[node.value], kind);
  points_.set(Mix64((before << 32) | kind) % kCoveragePoints);
}

void Coverage::OnEnd(Instant /*at*/) {
  rare_paths_ = world_->rare_paths();
  for (size_t path = 0; path < kCount<RarePath>; ++path) {
    if (rare_paths_.test(path)) points_.set(Mix64(~uint64_t{path}) % kCoveragePoints);
  }
}

void Coverage::OnEvent(Instant /*at*/, NodeIndex node, const Event& event) {
  const ClusterNode* core = world_->node(node);
  if (core == nullptr) return;
  const uint32_t state = ProtocolState(core->state());
  uint32_t& last = last_[node.value];
  const uint64_t change = (uint64_t{last} << 32) | (state << 8) | static_cast<uint8_t>(event.type);
  points_.set(Mix64(change) % kCoveragePoints);
  last = state;
}

}  // namespace gossamer::sim
