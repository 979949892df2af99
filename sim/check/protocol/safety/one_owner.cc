#include "sim/check/protocol/safety/one_owner.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/cluster/state/state.h"

namespace gossamer::sim {
namespace {

// Says whether the node of `table` knows the other one and has not given it up.
bool Follows(const PeerTable& table, NodeKey other) {
  return table.Contains(other) && (table.flags(other) & (flag::kPfail | flag::kFail)) == 0;
}

}  // namespace

void OneOwner::Disturb(Instant at) {
  for (Conflict& conflict : conflicts_) conflict.since = at;
  changed_ = true;
}

void OneOwner::OnEvent(Instant /*at*/, NodeIndex /*node*/, const Event& event) {
  changed_ = changed_ || ChangesViews(event.type) || event.type == EventType::kPfailCleared ||
             event.type == EventType::kFailCleared || event.type == EventType::kStateChanged;
}

void OneOwner::OnIncident(Instant at, const Incident& incident) {
  Disturb(at);
  apart_.OnIncident(incident);
}

void OneOwner::OnIncidentEnd(Instant at, const Incident& incident) {
  Disturb(at);
  apart_.OnIncidentEnd(incident);
}

void OneOwner::OnRestart(Instant at, NodeIndex /*node*/, bool /*with_disk*/) { Disturb(at); }

std::vector<OneOwner::Conflict> OneOwner::Conflicts() const {
  std::vector<Conflict> conflicts;
  SlotSet claimed;
  std::vector<std::pair<NodeIndex, const PeerTable*>> owners;
  for (uint32_t i = 0; i < probe().node_count(); ++i) {
    const NodeIndex node{i};
    const PeerTable* peers = probe().live(node) ? probe().peers(node) : nullptr;
    if (peers == nullptr || !peers->IsVoting(peers->myself())) continue;
    // A node that is blocked for longer than T hears nobody and serves nobody.
    if (probe().busy_until(node) > probe().now() + probe().options(node).node_timeout) continue;
    // A node that checks its data serves nothing, and keeps an import until it can take an epoch.
    if (const State* state = probe().state(node); state != nullptr && state->data_check) continue;
    const SlotSet& own = peers->facts(peers->myself()).slots->set();
    SlotSet both = own;
    both &= claimed;
    claimed |= own;
    owners.emplace_back(node, peers);
    if (both.empty()) continue;
    for (const auto& [other, table] : owners) {
      if (other == node || !table->Contains(peers->myself()) || !peers->Contains(table->myself()) ||
          !(Follows(*table, peers->myself()) || Follows(*peers, table->myself()))) {
        continue;
      }
      SlotSet shared = table->facts(table->myself()).slots->set();
      shared &= own;
      if (!shared.empty()) conflicts.push_back({other, node, shared});
    }
  }
  return conflicts;
}

// Each slot of each pair has its own start time: many short conflicts follow each other in a storm,
// and between two nodes during a resharding.
void OneOwner::OnSecond(Instant at) {
  if (!changed_ && conflicts_.empty()) return;
  changed_ = false;
  const std::vector<Conflict> before = std::exchange(conflicts_, {});
  for (Conflict& now : Conflicts()) {
    for (const Conflict& old : before) {
      if (old.first != now.first || old.second != now.second) continue;
      Conflict lasting = old;
      lasting.slots &= now.slots;
      now.slots -= old.slots;
      if (!lasting.slots.empty()) conflicts_.push_back(lasting);
    }
    now.since = at;
    if (!now.slots.empty()) conflicts_.push_back(now);
  }
  if (conflicts_.empty()) Pass();
  for (Conflict& c : conflicts_) {
    const Duration timeout =
        std::max(probe().options(c.first).node_timeout, probe().options(c.second).node_timeout);
    if (at - c.since <= timeout + Seconds(1)) continue;
    ReportUnless(apart_.empty() ? "" : "fault of links, disks or speed", at, c.first,
                 absl::StrCat(NodeText(c.first), " and ", NodeText(c.second), " both serve slot ",
                              c.slots.Ranges().front().first, " since ", TimeText(c.since)));
    c.since = at;
  }
}

}  // namespace gossamer::sim
