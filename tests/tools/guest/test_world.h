// A TestWorld has machines 10.0.0.1, 10.0.0.2 and so on, 1 ms apart, and records what they do.
#ifndef GOSSAMER_TESTS_TOOLS_GUEST_TEST_WORLD_H_
#define GOSSAMER_TESTS_TOOLS_GUEST_TEST_WORLD_H_

#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/hash.h"
#include "sim/engine/event_queue.h"
#include "tools/guest/machine.h"

namespace gossamer::guest {

class TestWorld final : public Environment, private sim::Servers {
 public:
  static constexpr uint32_t kFirstIp = 0x0a000001;
  static constexpr int64_t kWallS = 1'800'000'000;

  struct Node {
    std::string log;
    std::optional<int> wait_status;
    std::optional<Failure> failure;
  };

  explicit TestWorld(uint32_t size, uint64_t seed = 1,
                     std::chrono::milliseconds cpu_limit = Machine::Options().cpu_limit)
      : nodes(size), streams_(seed, this, &scheduler_) {
    for (uint32_t i = 0; i < size; ++i) {
      machines.emplace_back(Machine::Options{i, seed, cpu_limit, /*call_limit=*/20'000}, this);
    }
  }

  void Start(uint32_t node, const std::string& path, const std::vector<std::string>& arguments) {
    const absl::StatusOr<Executable> executable = FindExecutable(path);
    ASSERT_TRUE(executable.ok()) << executable.status();
    nodes[node] = {};
    const absl::Status status = machines[node].Start(*executable, arguments);
    ASSERT_TRUE(status.ok()) << status;
  }

  void RunFor(Duration time) {
    bool over = false;
    scheduler_.At(queue_.now() + time, [&over] { over = true; });
    for (sim::TimedEvent event; !over && queue_.Pop(&event);) scheduler_.Handle(event);
  }

  sim::Scheduler& scheduler() override { return scheduler_; }
  sim::ByteStreams& streams() override { return streams_; }

  std::vector<Node> nodes;
  std::set<uint32_t> isolated;
  bool disks_full = false;
  sim::ErrorRates errors;
  uint64_t digest = 0;  // of all calls

 private:
  const Servers& servers() const override { return *this; }
  uint32_t IpOf(uint32_t node) const override { return kFirstIp + node; }
  uint32_t Resolve(uint32_t ip, uint16_t /*port*/) const override {
    return ip - kFirstIp < size() ? ip - kFirstIp : sim::kNoServer;
  }
  void OnCall(uint32_t node, const CallRecord& call) override {
    digest = CombineHash(digest, call.hash + node);
  }
  void OnLog(uint32_t node, std::string_view line) override {
    nodes[node].log.append(line).append("\n");
  }
  void OnExit(uint32_t node, int wait_status) override { nodes[node].wait_status = wait_status; }
  void OnFailure(uint32_t node, const Failure& failure) override { nodes[node].failure = failure; }

  size_t size() const override { return nodes.size(); }
  const ClusterNode* node(uint32_t /*node*/) const override { return nullptr; }
  bool host_up(uint32_t /*node*/) const override { return true; }
  Instant ReadyAt(uint32_t /*node*/) const override { return queue_.now(); }
  Now NowOf(uint32_t /*node*/) const override {
    return {queue_.now(), {queue_.now().us + Seconds(kWallS).us}};
  }
  bool disk_full(uint32_t /*node*/) const override { return disks_full; }
  sim::ErrorRates error_rates(uint32_t /*node*/) const override { return errors; }
  Instant SyncedAt(uint32_t /*node*/) const override { return queue_.now() + Millis(5); }
  uint32_t IndexOf(NodeKey /*key*/) const override { return sim::kNoServer; }
  uint32_t NodeAt(std::string_view /*address*/) const override { return sim::kNoServer; }
  uint32_t SourceOf(uint32_t /*node*/) const override { return sim::kNoServer; }
  bool Reachable(uint32_t a, uint32_t b) const override {
    return !isolated.contains(a) && !isolated.contains(b);
  }
  Duration Latency(uint32_t /*from*/, uint32_t /*to*/, uint32_t /*bits*/) const override {
    return Millis(1);
  }

  sim::EventQueue queue_{1};
  sim::Scheduler scheduler_{&queue_, /*kind=*/1};
  sim::ByteStreams streams_;

 public:
  std::deque<Machine> machines;  // come last, since their sockets use the rest when they close
};

}  // namespace gossamer::guest

#endif  // GOSSAMER_TESTS_TOOLS_GUEST_TEST_WORLD_H_
