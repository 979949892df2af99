#include "tools/guest/linux/probe.h"

#include <netinet/in.h>
#include <sys/wait.h>

#include <algorithm>
#include <cstddef>
#include <cstring>
#include <deque>
#include <string>
#include <utility>

#include "sim/engine/event_queue.h"
#include "sim/node/resp_client.h"

namespace gossamer::guest {
namespace {

using Command = std::vector<std::string_view>;
using Pipeline = std::vector<Command>;

// A world with one machine.
class LoneWorld final : public Environment, private sim::Servers {
 public:
  // With `clocks`, the machine's clocks stand still at that time.
  LoneWorld(std::optional<Now> clocks, bool has_disk, ProbeResult* result)
      : clocks_(clocks), has_disk_(has_disk), result_(*result) {}

  sim::Scheduler& scheduler() override { return scheduler_; }
  sim::ByteStreams& streams() override { return streams_; }

  void Send(uint16_t port, const Pipeline& commands) {
    sim::RespClient* const client = Connect(port);
    for (const Command& command : commands) SendOn(client, command);
  }
  // A server refuses some commands while an earlier reply is pending.
  void SendAfter(uint16_t port, const Command& first, Command second) {
    sim::RespClient* const client = Connect(port);
    client->Send(first, [this, client, second = std::move(second)](const resp::Reply* reply) {
      if (reply != nullptr) SendOn(client, second);
    });
  }
  void AwaitReplies(Duration limit) {
    scheduler_.RunAfterEnd(limit, [this] {
      return !clients_.empty() && std::ranges::none_of(clients_, [](const sim::RespClient& one) {
        return one.unanswered() > 0;
      });
    });
  }

 private:
  sim::RespClient* Connect(uint16_t port) {
    return &clients_.emplace_back(streams_.Connect(sim::kNoServer, 0, {.own = 1, .peer = port}),
                                  &scheduler_);
  }
  void SendOn(sim::RespClient* client, const Command& command) {
    client->Send(command, [this](const resp::Reply* reply) {
      if (reply != nullptr) result_.replies.push_back(*reply);
    });
  }

  uint32_t IpOf(uint32_t /*node*/) const override { return INADDR_LOOPBACK; }
  uint32_t Resolve(uint32_t /*ip*/, uint16_t /*port*/) const override { return sim::kNoServer; }
  void OnLog(uint32_t /*node*/, std::string_view line) override {
    result_.output.append("\n").append(line);
  }
  void OnExit(uint32_t /*node*/, int wait_status) override {
    result_.wait_status = wait_status;
    // An exit may be due to the missing files.
    if (WIFSIGNALED(wait_status))
      result_.failure = {Failure::Kind::kCrash, strsignal(WTERMSIG(wait_status)) + result_.output};
  }
  void OnFailure(uint32_t /*node*/, const Failure& failure) override { result_.failure = failure; }

  size_t size() const override { return 1; }
  const ClusterNode* node(uint32_t /*node*/) const override { return nullptr; }
  bool host_up(uint32_t /*node*/) const override { return true; }
  Instant ReadyAt(uint32_t /*node*/) const override { return {}; }
  Now NowOf(uint32_t /*node*/) const override {
    constexpr int64_t kSomeDateUs = 1'800'000'000'000'000;
    return clocks_.value_or(Now{scheduler_.now(), {kSomeDateUs + scheduler_.now().us}});
  }
  bool disk_full(uint32_t /*node*/) const override { return false; }
  Instant SyncedAt(uint32_t /*node*/) const override {
    return has_disk_ ? scheduler_.now() : kNever;
  }
  uint32_t IndexOf(NodeKey /*key*/) const override { return sim::kNoServer; }
  uint32_t NodeAt(std::string_view /*address*/) const override { return sim::kNoServer; }
  uint32_t SourceOf(uint32_t /*node*/) const override { return sim::kNoServer; }
  bool Reachable(uint32_t /*a*/, uint32_t /*b*/) const override { return true; }
  Duration Latency(uint32_t /*from*/, uint32_t /*to*/, uint32_t /*bits*/) const override {
    return {};
  }

  const std::optional<Now> clocks_;
  const bool has_disk_;
  ProbeResult& result_;
  sim::EventQueue queue_{1};
  sim::Scheduler scheduler_{&queue_, /*kind=*/1};
  sim::ByteStreams streams_{/*seed=*/1, this, &scheduler_};
  std::deque<sim::RespClient> clients_;
};

ProbeResult ProbeCopy(const Machine& machine, bool with_disk,
                      const std::function<void(LoneWorld*)>& send) {
  ProbeResult result;
  LoneWorld world(machine.last_clocks(), with_disk, &result);
  Machine::Options options = machine.options();
  options.node = 0;
  Machine copy(options, &world);
  world.scheduler().Instantly([&] {
    if (!copy.StartCopyOf(machine, with_disk))
      result.failure = {Failure::Kind::kHost, "cannot create a process"};
  });
  if (!result.failure) send(&world);
  // A thread that yields or polls waits for less than any timeout does.
  world.AwaitReplies(Millis(5));
  return result;
}

}  // namespace

ProbeResult Probe(const Machine& machine, uint16_t port, const Pipeline& commands,
                  ProbeFiles files) {
  return ProbeCopy(machine, files == ProbeFiles::kCopied, [&](LoneWorld* world) {
    world->scheduler().Instantly([&] { world->Send(port, commands); });
  });
}

ProbeResult ProbeSeparately(const Machine& machine, uint16_t port,
                            const std::vector<std::string_view>& login,
                            const std::vector<std::vector<std::string>>& commands) {
  return ProbeCopy(machine, /*with_disk=*/false, [&](LoneWorld* world) {
    for (const std::vector<std::string>& command : commands) {
      world->scheduler().Instantly(
          [&] { world->SendAfter(port, login, Command(command.begin(), command.end())); });
    }
  });
}

ProbeResult ProbeNewServer(const Executable& executable,
                           const std::function<std::string(FileSystem*)>& install, uint16_t port,
                           const std::vector<std::vector<std::string_view>>& commands) {
  ProbeResult result;
  LoneWorld world(std::nullopt, /*has_disk=*/true, &result);
  Machine machine({}, &world);
  const std::string arguments[] = {install(&machine.disk())};
  if (const absl::Status started = machine.Start(executable, arguments); !started.ok())
    return {{}, Failure{Failure::Kind::kHost, std::string(started.message())}};
  world.scheduler().At(Instant{} + Millis(500), [&] { world.Send(port, commands); });
  world.AwaitReplies(Millis(900));
  return result;
}

}  // namespace gossamer::guest
