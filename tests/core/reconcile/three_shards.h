// A cluster whose replies the tests of core/reconcile can change.
#ifndef GOSSAMER_TESTS_CORE_RECONCILE_THREE_SHARDS_H_
#define GOSSAMER_TESTS_CORE_RECONCILE_THREE_SHARDS_H_

#include <gtest/gtest.h>

#include <array>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "core/base/words.h"
#include "core/reconcile/reconcile.h"

namespace gossamer::reconcile {

inline Address PodAt(size_t i) { return {"pod" + std::to_string(i) + ".db", 6379}; }
inline std::string Id(size_t i) { return "id" + std::to_string(i); }

inline std::string CommandsOf(const Step& step) {
  return JoinedOf(step.commands, [](const Command& one) { return Joined(one.arguments, " "); });
}

// Three shards, whose primaries have the even numbers.
class ReconcileTest : public ::testing::Test {
 protected:
  ReconcileTest() {
    constexpr SlotRange kShares[] = {{0, 5460}, {5461, 10921}, {10922, 16383}};
    for (size_t i = 0; i < nodes_.size(); ++i) {
      Entry& entry = table_[Id(i)];
      entry.id = Id(i);
      entry.hostname = PodAt(i).host;
      entry.address = {"10.0.0." + std::to_string(i), 6379};
      entry.is_replica = i % 2 == 1;
      if (entry.is_replica) {
        entry.primary = Id(i - 1);
        wanted_.shards.push_back({PodAt(i - 1), PodAt(i)});
      } else {
        entry.slots = {kShares[i / 2]};
      }
      nodes_[i].address = PodAt(i);
      nodes_[i].self = entry;
      nodes_[i].has_keys = true;
      nodes_[i].fields = {{"cluster_state", "ok"},      {"cluster_slots_assigned", "16384"},
                          {"master_link_status", "up"}, {"uptime_in_seconds", "100"},
                          {"connected_slaves", "1"},    {"cluster-node-timeout", "15000"}};
    }
  }

  void Cut(size_t i) {
    table_[Id(i)].down = table_[Id(i)].silent = true;
    unreachable_.insert(i);
  }
  void LoseVolume(size_t i) {
    Cut(i);
    unreachable_.erase(i);
    Entry& self = nodes_[i].self;
    self.id = "new" + std::to_string(i);
    self.is_replica = nodes_[i].has_keys = false;
    self.primary.clear();
    self.slots.clear();
    nodes_[i].fields["cluster_slots_assigned"] = "0";
  }

  Observation Observe() const { return ObserveFor(wanted_); }
  Observation ObserveFor(const Wanted& wanted, const Memory& memory = {}) const {
    Observation observed;
    for (std::vector<Address> batch;
         !(batch = AddressesToObserve(wanted, observed, memory)).empty();) {
      for (const Address& address : batch) observed.nodes[address] = absl::UnavailableError("cut");
      for (size_t i = 0; i < nodes_.size(); ++i) {
        if (unreachable_.contains(i) || !observed.nodes.contains(PodAt(i))) continue;
        Node node = nodes_[i];
        if (table_.contains(node.self.id)) node.table = table_;
        node.table[node.self.id] = node.self;
        observed.nodes[PodAt(i)] = node;
      }
    }
    return observed;
  }
  // Returns the commands of that pod's agent.
  std::string Commands(size_t i, Goal goal = Goal::kHeal) {
    wanted_.goal = goal;
    wanted_.self = PodAt(i);
    return CommandsOf(NextStep(wanted_, Observe(), {}));
  }

  Wanted wanted_;
  std::array<Node, 6> nodes_;
  std::map<std::string, Entry> table_;  // of all members
  std::set<size_t> unreachable_;
};

}  // namespace gossamer::reconcile

#endif  // GOSSAMER_TESTS_CORE_RECONCILE_THREE_SHARDS_H_
