// A TestWorld has machines 10.0.0.1, 10.0.0.2 and so on, 1 ms apart, and records what they do.
#ifndef GOSSAMER_TESTS_TOOLS_GUEST_LINUX_TEST_WORLD_H_
#define GOSSAMER_TESTS_TOOLS_GUEST_LINUX_TEST_WORLD_H_

#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/hash.h"
#include "sim/engine/event_queue.h"
#include "tools/guest/linux/host/command.h"
#include "tools/guest/linux/machine.h"

namespace gossamer::guest {

class TestWorld final : public Environment, private sim::Servers {
 public:
  static constexpr uint32_t kFirstIp = 0x0a000001;
  static constexpr int64_t kWallS = 1'800'000'000;

  struct Node {
    std::string log;
    std::optional<int> wait_status;
    std::optional<Failure> failure;
    std::optional<std::string> needed_call;  // see Refusals::CauseOfFailure
    // Ignored calls, and of an application also unknown names and what happens to its connections.
    std::vector<std::string> events;
  };

  explicit TestWorld(uint32_t size, uint64_t seed = 1,
                     std::chrono::milliseconds cpu_limit = Machine::Options().cpu_limit)
      : nodes(size), seed_(seed), streams_(seed, this, &scheduler_) {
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

  // Runs it beside that node, or on sim::kNoServer, at 10.1.0.0. Its record is `application_node`.
  void StartApplication(const std::string& command, uint32_t beside = sim::kNoServer) {
    const absl::StatusOr<Executable> executable = ResolveCommand(command, {});
    ASSERT_TRUE(executable.ok()) << executable.status();
    application.emplace(
        Machine::Options{beside, seed_, std::chrono::seconds(60), application_call_limit},
        &outside_);
    const absl::Status status = application->Start(*executable, {});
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
  Node application_node;
  std::vector<HostName> names;
  std::map<uint16_t, Route> routes;  // by port
  std::set<uint32_t> isolated;
  int64_t application_call_limit = Machine::Options().call_limit;
  bool disks_full = false;
  sim::ErrorRates errors;
  uint64_t digest = 0;  // of all calls

 private:
  class Tap final : public StreamTap {
   public:
    explicit Tap(std::vector<std::string>* events) : events_(*events) {}
    ~Tap() override { events_.emplace_back("closed"); }
    void OnWritten(std::string_view /*bytes*/) override {}
    void OnRead(std::string_view /*bytes*/) override {}
    void OnEstablished(const sim::Socket& /*socket*/) override { events_.emplace_back("open"); }
    void OnEnded() override { events_.emplace_back("ended"); }

   private:
    std::vector<std::string>& events_;
  };

  // The environment of the application.
  class Outside final : public Environment {
   public:
    explicit Outside(TestWorld* world) : world_(*world), node_(world->application_node) {}

   private:
    sim::Scheduler& scheduler() override { return world_.scheduler(); }
    sim::ByteStreams& streams() override { return world_.streams(); }
    Now NowOf(uint32_t node) const override { return world_.NowOf(node); }
    uint32_t IpOf(uint32_t node) const override { return world_.IpOf(node); }
    uint32_t Resolve(uint32_t ip, uint16_t port) const override { return world_.Resolve(ip, port); }
    std::vector<HostName> HostNames() const override { return world_.names; }
    Route RouteTo(uint32_t /*ip*/, uint16_t port) const override { return world_.routes[port]; }
    void OnCall(uint32_t node, const CallRecord& call) override { world_.OnCall(node, call); }
    std::unique_ptr<StreamTap> OnConnect(uint32_t /*node*/, uint32_t ip, uint16_t port) override {
      node_.events.push_back("connect " + IpText(ip) + ":" + std::to_string(port));
      return std::make_unique<Tap>(&node_.events);
    }
    void OnUnknownName(uint32_t /*node*/, std::string_view name) override {
      node_.events.push_back("unknown " + std::string(name));
    }
    void OnIgnoredCall(uint32_t /*node*/, std::string_view what) override {
      node_.events.push_back("ignored " + std::string(what));
    }
    void OnLog(uint32_t /*node*/, std::string_view line) override {
      node_.log.append(line).append("\n");
    }
    void OnExit(uint32_t /*node*/, int wait_status) override {
      node_.wait_status = wait_status;
      node_.needed_call = world_.application->refusals().CauseOfFailure(scheduler().now());
    }
    void OnFailure(uint32_t /*node*/, const Failure& failure) override { node_.failure = failure; }

    TestWorld& world_;
    Node& node_;
  };

  uint32_t IpOf(uint32_t node) const override { return kFirstIp + node; }
  uint32_t Resolve(uint32_t ip, uint16_t /*port*/) const override {
    return ip - kFirstIp < size() ? ip - kFirstIp : sim::kNoServer;
  }
  void OnCall(uint32_t node, const CallRecord& call) override {
    digest = CombineHash(digest, call.hash + node);
  }
  void OnIgnoredCall(uint32_t node, std::string_view what) override {
    nodes[node].events.push_back("ignored " + std::string(what));
  }
  void OnLog(uint32_t node, std::string_view line) override {
    nodes[node].log.append(line).append("\n");
  }
  void OnExit(uint32_t node, int wait_status) override {
    nodes[node].wait_status = wait_status;
    nodes[node].needed_call = machines[node].refusals().CauseOfFailure(queue_.now());
  }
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

  const uint64_t seed_;
  Outside outside_{this};
  sim::EventQueue queue_{1};
  sim::Scheduler scheduler_{&queue_, /*kind=*/1};
  sim::ByteStreams streams_;

 public:
  // These come last, since their sockets use the rest when they close.
  std::deque<Machine> machines;
  std::optional<Machine> application;
};

}  // namespace gossamer::guest

#endif  // GOSSAMER_TESTS_TOOLS_GUEST_LINUX_TEST_WORLD_H_
