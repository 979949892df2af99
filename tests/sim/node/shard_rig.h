// A script of steps for a NodeRig.
#ifndef GOSSAMER_TESTS_SIM_NODE_SHARD_RIG_H_
#define GOSSAMER_TESTS_SIM_NODE_SHARD_RIG_H_

#include <gmock/gmock.h>

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "tests/sim/node/node_rig.h"

namespace gossamer::sim {

// A Shard takes steps half a second apart on the first shard, whose primary is node 0. The node
// timeout is so long that no failure is detected meanwhile.
class Shard {
 public:
  explicit Shard(int64_t shards = 3, int64_t replicas = 1) {
    rig.scenario.shards = shards;
    rig.scenario.replicas_per_shard = replicas;
    rig.scenario.config = {{"cluster-node-timeout", "15000"},
                           {"cluster-data-check-timeout", "600000"}};
    rig.scenario.workload->reads = {1'000'000};
    Set("save", "");
    for (int64_t i = 0; i < replicas; ++i) members_.push_back(static_cast<uint32_t>(shards + i));
  }

  void Set(const std::string& name, const std::string& value) {
    rig.scenario.workload->server[name] = value;
  }
  std::shared_ptr<NodeRig::Answer> Call(uint32_t node, std::vector<std::string> command) {
    return rig.Send(Next(), node, {std::move(command)});
  }
  void Write(int count, uint32_t node = 0) {
    std::vector<std::string> command = {"MSET"};
    for (int i = 0; i < count; ++i)
      command.insert(command.end(), {NodeRig::Key(std::to_string(++keys_)), "x"});
    expected_.emplace_back(Call(node, command), "OK");
  }
  void Kill(std::vector<int64_t> nodes) { Add(Fault(FaultKind::kKill, Next(), std::move(nodes))); }
  void ShutDown(int64_t node) { Add(Fault(FaultKind::kShutdown, Next(), {node})); }
  // Kills the nodes first if they run.
  void Start(std::vector<int64_t> nodes) {
    Add(Action(ActionKind::kRestart, Next(), std::move(nodes)));
  }
  void Configure(int64_t node, const std::string& name, const std::string& value) {
    TimelineItem item = Action(ActionKind::kConfigSet, Next(), {node});
    item.config[name] = value;
    Add(item);
  }
  void FillDisk(int64_t node, Duration time) {
    Add(Lasting(Fault(FaultKind::kDiskFull, Next(), {node}), time));
  }
  void Do(ActionKind kind, int64_t node, int64_t to, const std::string& command = "") {
    TimelineItem item = Action(kind, Next(), {node});
    item.to = Action(kind, {}, {to}).target;
    item.command = command;
    Add(item);
  }
  // Moves a slot of node 0 atomically.
  void Migrate(Slot slot, int64_t to) {
    Do(ActionKind::kMigrateSlots, 0, to);
    rig.scenario.timeline.back().mode = "atomic";
    rig.scenario.timeline.back().slots = {slot};
  }
  void Inspect(std::function<void()> task) { rig.At(Next(), std::move(task)); }
  void Wait(Duration time) { at_ += time; }

  // After a while `primary` serves the shard, and all members have so many keys.
  void Expect(uint32_t primary, int keys) {
    Wait(Seconds(35));
    for (const uint32_t member : members_) {
      expected_.emplace_back(Call(member, {"DBSIZE"}), std::to_string(keys));
      if (member == primary) continue;
      statuses_.push_back(Call(member, {"INFO", "replication"}));
    }
    expected_.emplace_back(Call(primary, {"DEL", NodeRig::Key("absent")}), "0");
  }

  void Run() {
    rig.scenario.duration = Next();
    rig.Run();
    for (size_t i = 0; i < expected_.size(); ++i) {
      EXPECT_EQ(expected_[i].first->text, expected_[i].second) << "expectation " << i << "\n"
                                                               << rig.log;
    }
    for (const auto& status : statuses_)
      EXPECT_THAT(status->text, testing::HasSubstr("link_status:up"));
  }

  NodeRig rig;

 private:
  Duration Next() { return at_ += Millis(500); }
  void Add(TimelineItem item) { rig.scenario.timeline.push_back(std::move(item)); }

  std::vector<uint32_t> members_ = {0};
  Duration at_ = Seconds(2);
  int keys_ = 0;
  std::vector<std::pair<std::shared_ptr<NodeRig::Answer>, std::string>> expected_;
  std::vector<std::shared_ptr<NodeRig::Answer>> statuses_;  // of replicas
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_TESTS_SIM_NODE_SHARD_RIG_H_
