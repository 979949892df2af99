#include "tests/sim/measure/end_state_probe.h"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/commands/state/routing.h"
#include "core/slots/key_slot.h"
#include "sim/clients/key_values.h"
#include "sim/model/workload.h"
#include "sim/scenario/expect/run_length.h"

namespace gossamer::sim {
namespace {

constexpr int kMostRedirections = 16;

class ProbeClient {
 public:
  explicit ProbeClient(const World& world) {
    for (uint32_t i = 0; i < world.node_count(); ++i) {
      if (!world.live(NodeIndex{i})) continue;
      const NodeInfo& info = world.info(NodeIndex{i});
      const bool blocked = world.busy_until(NodeIndex{i}) > world.now() + Seconds(1) ||
                           world.last_blocked(NodeIndex{i}).until > world.now();
      by_address_[info.ip + ":" + std::to_string(info.port)] = i;
      const ClusterNode& node = *world.node(NodeIndex{i});
      const bool lease_over = world.now() >= node.lease_end() && !node.state().holds_sync_term();
      const bool refuses = !world.SyncObstacle({i}).empty() || !world.WriteRefusal({i}).empty();
      nodes_[i] = {RoutingOf(node.state()), lease_over, blocked,
                   refuses ? SlotSet::All() : RefusedSlots(world.Refusals({i}))};
      // A redirection may name the node's hostname instead.
      const Routing& routing = nodes_[i].routing;
      by_address_.emplace(routing.places[routing.myself].ipv4, i);
    }
  }

  // Returns the first slots of the ranges within which every live node gives one answer.
  std::set<Slot> RangeStarts() const {
    std::set<Slot> starts = {0};
    for (const auto& [index, node] : nodes_) {
      const std::vector<uint16_t>& owner = node.routing.owner;
      for (Slot slot = 1; slot < kSlots; ++slot) {
        if (owner[slot] != owner[slot - 1] ||
            node.refused.test(slot) != node.refused.test(slot - 1))
          starts.insert(slot);
      }
    }
    return starts;
  }

  // Returns, for each live node, the node that finally accepts a write to the slot, if any does.
  std::vector<std::optional<uint32_t>> AskAll(Slot slot) const {
    std::vector<std::optional<uint32_t>> answers;
    for (const auto& [index, node] : nodes_) answers.push_back(Ask(index, slot));
    return answers;
  }

  // Says whether most of the nodes that own slots lead to an answer.
  bool OwnersAnswer(Slot slot) const {
    int balance = 0;
    for (const auto& [index, node] : nodes_) {
      if (OwnsSlots(node.routing)) balance += Ask(index, slot) ? 1 : -1;
    }
    return balance > 0;
  }

 private:
  struct Node {
    Routing routing;
    bool lease_over = false;
    bool blocked = false;
    SlotSet refused;  // for writes, among its own slots
  };

  std::optional<uint32_t> Ask(uint32_t index, Slot slot) const {
    for (int i = 0; i < kMostRedirections; ++i) {
      const Node& node = nodes_.at(index);
      if (node.blocked) break;
      const std::string error = Redirection(
          node.routing, slot, {.write = true, .present = 1, .lease_over = node.lease_over});
      if (error.empty()) return node.refused.test(slot) ? std::nullopt : std::optional(index);
      const auto next = by_address_.find(error.substr(error.rfind(' ') + 1));
      if (!error.starts_with("MOVED ") || next == by_address_.end()) break;
      index = next->second;
    }
    return std::nullopt;
  }

  std::map<uint32_t, Node> nodes_;
  std::map<std::string, uint32_t> by_address_;
};

// Returns for how long the latest partition that is in force at the end has been, if there is one.
std::optional<Duration> AgeOfPartition(const Scenario& scenario) {
  std::optional<Duration> age;
  for (const TimelineItem& item : scenario.timeline) {
    if (!item.is_fault || item.fault != FaultKind::kPartition) continue;
    if (item.latest() + item.length.value_or(kEndless) < scenario.duration) continue;
    age = std::min(age.value_or(kEndless), scenario.duration - item.latest());
  }
  return age;
}

// Says whether the node's value of the write's key is that write, or was written on top of it.
bool NodeHas(const Workload& workload, uint32_t node, uint32_t version) {
  const WriteHistory& history = workload.history();
  uint32_t found = workload.data().VersionOf(node, history.at(version).key);
  while (found != 0 && found != version) found = history.at(found).before;
  return found == version;
}

// `servers` has the nodes that answer, by the first slot of a range.
void ReadBack(const World& world, const std::map<Slot, std::set<uint32_t>>& servers,
              EndState* state) {
  const Workload& workload = *world.workload();
  std::vector<uint32_t> running;
  for (uint32_t i = 0; i < world.node_count(); ++i) {
    if (world.node(NodeIndex{i}) != nullptr) running.push_back(i);
  }
  const bool disks_may_have_it =
      running.size() < world.node_count() &&
      world.scenario().workload->persistence != WorkloadSpec::Persistence::kNone;
  for (uint32_t version = 1; version < workload.history().size(); ++version) {
    const WriteHistory::Write& write = workload.history().at(version);
    if (write.acknowledged_at == kNever) continue;
    const Slot slot = KeySlot(KeyText(write.key));
    const auto has = [&](uint32_t node) { return NodeHas(workload, node, version); };
    const std::set<uint32_t>& answering = std::prev(servers.upper_bound(slot))->second;
    const bool readable = std::any_of(answering.begin(), answering.end(), has);
    const bool in_memory = std::any_of(running.begin(), running.end(), has);
    const bool served = state->served.test(slot);
    // The probe sends writes, and a node that refuses those may still answer reads.
    const bool read_only = std::ranges::any_of(
        running, [&](uint32_t node) { return !world.WriteRefusal({node}).empty() && has(node); });
    if (!readable && !read_only) ++state->unreadable_at_least;
    if (served ? !readable : !in_memory && !disks_may_have_it) ++state->lost_at_least;
    const bool safe =
        answering.empty() ? in_memory : std::all_of(answering.begin(), answering.end(), has);
    if (!safe) ++state->lost_at_most;
  }
}

}  // namespace

EndState ProbeEndState(const World& world) {
  const ProbeClient client(world);
  const std::optional<Duration> age = AgeOfPartition(world.scenario());
  const bool partitioned = age.has_value();
  const bool noticed = partitioned && *age > AnswerTime(world.scenario());
  const std::set<Slot> starts = client.RangeStarts();
  EndState state;
  std::map<Slot, std::set<uint32_t>> servers;
  for (auto start = starts.begin(); start != starts.end(); ++start) {
    const auto next = std::next(start);
    const SlotRange range = {*start,
                             static_cast<Slot>((next == starts.end() ? kSlots : *next) - 1)};
    const std::vector<std::optional<uint32_t>> answers = client.AskAll(range.first);
    std::set<uint32_t>& answering = servers[range.first];
    size_t answered = 0;
    for (const std::optional<uint32_t>& answer : answers) {
      if (!answer) continue;
      ++answered;
      answering.insert(*answer);
    }
    if (answered < answers.size()) state.every_node_answers = false;
    if (answered == 0) state.unanswered.SetRange(range);
    const bool few = 2 * answered < answers.size() && !client.OwnersAnswer(range.first);
    if (answered == 0 || (!partitioned && few)) {
      state.unserved.SetRange(range);
    } else if (partitioned ? noticed && answered == answers.size()
                           : 2 * answered > answers.size()) {
      state.served.SetRange(range);
    }
  }
  if (world.workload() != nullptr) ReadBack(world, servers, &state);
  return state;
}

}  // namespace gossamer::sim
