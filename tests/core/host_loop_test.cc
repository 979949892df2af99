// The smallest host of a ClusterNode. core/README.md shows RunNode as it stands here.
#include <gtest/gtest.h>

#include <algorithm>
#include <deque>
#include <filesystem>
#include <fstream>
#include <functional>
#include <iterator>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "core/cluster/cluster_node.h"
#include "tests/source_dir.h"

namespace gossamer {
namespace {

using Input = std::function<void(ClusterNode*, Now, Effects*)>;

// What a host has around its node: a clock, connections and a disk. This one is a fake: its time
// jumps to the next input, and every peer accepts connections and never answers.
class Machine {
 public:
  explicit Machine(Duration length) : end_(now_.mono + length) {}

  Now now() const { return now_; }

  void Add(Input input) { inputs_.push_back(std::move(input)); }

  // The next input: whatever has arrived, else the cron when it is due. Nothing at the end.
  std::optional<Input> Wait(Instant deadline) {
    if (inputs_.empty()) {
      if (deadline >= end_) return std::nullopt;
      const Duration slept = std::max(deadline - now_.mono, Duration{});
      now_ = {now_.mono + slept, now_.wall + slept};
      return [](ClusterNode* node, Now now, Effects* out) { node->Tick(now, out); };
    }
    Input next = std::move(inputs_.front());
    inputs_.pop_front();
    return next;
  }

  void Connect(const Open& open) {
    Add([link = open.link](ClusterNode* node, Now now, Effects* out) {
      node->OnLinkUp(now, link, {IpText::From("10.0.0.2"), IpText::From("10.0.0.1")}, out);
    });
  }

  void Close(LinkId /*link*/) { ++closed; }

  void Write(const Persist& persist, std::string text) {
    file = std::move(text);
    Add([this, ticket = persist.ticket](ClusterNode* node, Now now, Effects* out) {
      node->OnPersisted(now, ticket, PersistResult::kDone, out);
      durable_ = ticket;
      for (const Send& send : std::exchange(held_, {})) Transmit(send);
    });
  }

  void Transmit(const Send& send) {
    if (send.after > durable_) {
      held_.push_back(send);
    } else {
      sent.push_back(send.message->type);
    }
  }

  void Log(const Event& event) { events.push_back(event.type); }

  std::string file;
  std::vector<MessageType> sent;
  std::vector<EventType> events;
  int closed = 0;

 private:
  Now now_{.mono = {}, .wall = {1'767'225'600'000'000}};
  Instant end_;
  std::deque<Input> inputs_;
  std::vector<Send> held_;
  Ticket durable_;
};

void RunNode(ClusterNode* node, Machine* machine) {
  Effects effects;
  // Wait returns what has happened, and a Tick when nothing has until the deadline.
  while (const std::optional<Input> input = machine->Wait(node->NextDeadline())) {
    (*input)(node, machine->now(), &effects);  // OnMessage, OnLinkUp, OnCommand, Tick, ...
    node->EndBatch(machine->now(), &effects);
    for (const Effect& effect : effects.list()) {
      if (const auto* send = std::get_if<Send>(&effect)) {
        machine->Transmit(*send);  // not before the write that send->after names is durable
      } else if (const auto* open = std::get_if<Open>(&effect)) {
        machine->Connect(*open);  // OnLinkUp or OnLinkDown follows
      } else if (const auto* close = std::get_if<Close>(&effect)) {
        machine->Close(close->link);
      } else if (const auto* persist = std::get_if<Persist>(&effect)) {
        machine->Write(*persist, node->SerializeState(machine->now()));  // OnPersisted follows
      } else if (const auto* emit = std::get_if<Emit>(&effect)) {
        machine->Log(emit->event);
      }  // The other effects are for the keys and their replication.
    }
    effects.Clear();
  }
}

TEST(HostLoopTest, ANodeOwnsSlotsAndKnocksAtAPeer) {
  Machine machine(Seconds(60));
  HostTables tables;
  Effects start;
  ClusterNode node(ClusterOptions{}, *FindRules("gossamer"), &tables, std::nullopt, /*seed=*/1,
                   /*label_index=*/0, machine.now(), &start);
  const auto command = [&machine](std::vector<std::string> words) {
    machine.Add([words = std::move(words)](ClusterNode* to, Now now, Effects* out) {
      EXPECT_TRUE(to->OnCommand(now, {.words = words}, {}, out).ok());
    });
  };
  command({"ADDSLOTSRANGE", "0", "16383"});
  command({"MEET", "10.0.0.2", "6379"});
  RunNode(&node, &machine);
  EXPECT_TRUE(node.state().health.ok);
  EXPECT_NE(machine.file.find("myself,master - 0 0 0 connected 0-16383"), std::string::npos)
      << machine.file;
  EXPECT_EQ(std::count(machine.sent.begin(), machine.sent.end(), MessageType::kMeet), 1);
  EXPECT_GE(machine.closed, 1);
  EXPECT_EQ(std::count(machine.events.begin(), machine.events.end(), EventType::kHandshakeTimedOut),
            1);
}

std::string ReadFile(const std::string& path) {
  std::ifstream in(std::filesystem::path(GOSSAMER_SOURCE_DIR) / path, std::ios::binary);
  EXPECT_TRUE(in) << path;
  return {std::istreambuf_iterator<char>(in), std::istreambuf_iterator<char>()};
}

TEST(HostLoopTest, ThePageShowsTheLoop) {
  const std::string source = ReadFile("tests/core/host_loop_test.cc");
  const size_t begin = source.find("\nvoid RunNode(") + 1;
  const std::string loop = source.substr(begin, source.find("\n}\n", begin) + 3 - begin);
  EXPECT_NE(ReadFile("core/README.md").find("```cpp\n" + loop + "```\n"), std::string::npos)
      << "core/README.md should show:\n"
      << loop;
}

}  // namespace
}  // namespace gossamer
