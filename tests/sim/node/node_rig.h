// A NodeRig runs a simulated cluster with data nodes, and lets a test talk RESP to them at given
// times.
#ifndef GOSSAMER_TESTS_SIM_NODE_NODE_RIG_H_
#define GOSSAMER_TESTS_SIM_NODE_NODE_RIG_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/model/workload.h"
#include "sim/model/world.h"
#include "sim/node/machines.h"
#include "sim/node/resp_client.h"
#include "tests/sim/check/evidence/examined_world.h"
#include "tests/sim/model/world_fixture.h"

namespace gossamer::sim {

class NodeRig final : public Observer {
 public:
  // What a command got, and when.
  struct Answer {
    std::string text = "(none)";
    Instant at = kNever;
  };

  // Keys with this hash tag belong to node 0.
  static std::string Key(std::string_view name) { return "{b}" + std::string(name); }

  NodeRig() { scenario.workload.emplace().rate = 1; }

  // Sends the commands in one pipeline on a new connection. The answer is that of the last one.
  std::shared_ptr<Answer> Send(Duration at, uint32_t node,
                               std::vector<std::vector<std::string>> commands) {
    auto answer = std::make_shared<Answer>();
    At(at, [this, node, commands = std::move(commands), answer] {
      SocketPtr socket = machines().streams().ConnectAtOnce(kNoServer, node);
      if (socket == nullptr) return;
      RespClient& client = *clients_.emplace_back(
          std::make_unique<RespClient>(std::move(socket), &machines().scheduler()));
      for (const std::vector<std::string>& command : commands) {
        const std::vector<std::string_view> views(command.begin(), command.end());
        client.Send(views, [this, answer](const resp::Reply* reply) {
          *answer = {reply == nullptr ? "(closed)" : TextOf(*reply), world_->now()};
        });
      }
    });
    return answer;
  }
  void At(Duration at, std::function<void()> task) { tasks_.emplace_back(at, std::move(task)); }

  ClientResult Run() {
    ExaminedWorld world(scenario, {}, {this, &seen});
    world_ = &world;
    for (auto& [at, task] : tasks_) machines().scheduler().At(Instant{} + at, std::move(task));
    ClientResult result = *world.Run().clients;
    clients_.clear();
    world_ = nullptr;
    return result;
  }

  // These two are for tasks.
  Machines& machines() { return const_cast<Workload*>(world_->workload())->data().machines(); }
  const World& world() const { return *world_; }

  bool WatchesServerLog() const override { return true; }
  void OnServerLog(Instant /*at*/, NodeIndex node, bool /*warning*/,
                   std::string_view line) override {
    log += std::to_string(node.value) + ": " + std::string(line) + "\n";
  }

  Scenario scenario = SixNodes();
  Watcher seen;
  std::string log;

 private:
  static std::string TextOf(const resp::Reply& reply) {
    if (reply.kind == resp::Reply::Kind::kInteger) return std::to_string(reply.integer);
    if (reply.kind == resp::Reply::Kind::kNull) return "(nil)";
    std::string text = reply.text;
    for (const resp::Reply& item : reply.items) text += (text.empty() ? "" : " ") + TextOf(item);
    return text;
  }

  const World* world_ = nullptr;
  std::vector<std::pair<Duration, std::function<void()>>> tasks_;
  std::vector<std::unique_ptr<RespClient>> clients_;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_TESTS_SIM_NODE_NODE_RIG_H_
