// `replay-node` runs the node of a server's input log again and says whether it did the same.
#include <cstdio>
#include <optional>
#include <string>

#include "absl/status/statusor.h"
#include "tools/gossamer_sim/commands/commands.h"
#include "tools/gossamer_sim/replay/input_ring.h"
#include "tools/input_log/input_log.h"
#include "tools/input_log/input_replay.h"

namespace gossamer::tool {
namespace {

struct ReplayNodeArguments : CommonArguments {
  bool show_events = false;
};

using Count = unsigned long long;  // NOLINT(google-runtime-int): what printf takes

double SecondsOf(Duration d) { return static_cast<double>(d.us) / 1e6; }

void PrintDifference(const ReplayedNode& node) {
  std::printf("different from input %llu on (%s, after %.6f s); here it led to\n",
              static_cast<Count>(*node.difference), node.difference_input.c_str(),
              SecondsOf(node.end - node.begin));
  for (const std::string& effect : node.difference_effects) {
    std::printf("  %s\n", effect.c_str());
  }
  if (node.difference_effects.empty()) std::puts("  nothing");
  // The log does not name the version that wrote it.
  std::puts(
      "note: if another version of the server wrote this log, its rules may differ;\n"
      "      replay it with the gossamer-sim of that version");
}

ExitCode RunReplayNode(const ReplayNodeArguments& arguments) {
  const std::string& path = arguments.files.front();
  const std::optional<InputRing> ring = ReadInputRing(path);
  if (!ring) return ExitCode::kUsage;
  ReplayLines lines;
  if (arguments.show_events) {
    lines = [](Duration since, const std::string& line) {
      std::printf("%12.6f  %s\n", SecondsOf(since), line.c_str());
    };
  }
  const absl::StatusOr<ReplayedNode> node = ReplayNode(ring->previous, ring->segment, lines);
  if (!node.ok()) {
    std::fprintf(stderr, "gossamer-sim: %s: %s\n", path.c_str(),
                 std::string(node.status().message()).c_str());
    return ExitCode::kUsage;
  }
  if (!arguments.quiet) {
    std::printf("%s, recorded by %s, rules %s\n", node->name.c_str(), node->program.c_str(),
                node->rules.c_str());
    if (!node->unused_segment.empty()) {
      std::printf("%s is left out: %s\n", PreviousSegment(path).c_str(),
                  node->unused_segment.c_str());
    }
  }
  if (node->difference) {
    PrintDifference(*node);
    return ExitCode::kNonDeterminism;
  }
  std::printf("the same: %llu inputs, %llu of them messages, over %.3f s from %s%s\n",
              static_cast<Count>(node->inputs), static_cast<Count>(node->messages),
              SecondsOf(node->end - node->begin), node->from_start ? "the start" : "a snapshot",
              node->complete ? "" : "; there the log breaks off");
  return ExitCode::kPass;
}

}  // namespace

Command ReplayNodeCommand() {
  Command command("replay-node",
                  "Replay a server's input log and check that the node behaves the same", R"(
  gossamer-server --port 7004 --gossamer-record-inputs node.log
  gossamer-sim replay-node node.log --events
)");
  ReplayNodeArguments* const a = command.Calls(RunReplayNode);
  command.AddFiles("FILE", "A file from gossamer-server --gossamer-record-inputs", 1, 1);
  command.Add("--events", "Print the node's events with their times", &a->show_events);
  return command;
}

}  // namespace gossamer::tool
