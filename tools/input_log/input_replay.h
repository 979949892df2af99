// ReplayNode() runs the node of an input log again, input by input, and compares what follows from
// each.
//
// It can, because equal inputs give equal effects in whatever host. The bytes of the log are not
// trusted. SOURCE: core/README.md, "Guarantees".
#ifndef GOSSAMER_TOOLS_INPUT_LOG_INPUT_REPLAY_H_
#define GOSSAMER_TOOLS_INPUT_LOG_INPUT_REPLAY_H_

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "core/base/time.h"

namespace gossamer {

class ClusterNode;
namespace proto {
class Input;
}  // namespace proto

struct ReplayedNode {
  std::string program;  // who wrote the log
  std::string rules;
  std::string name;  // the node's, at the end
  uint64_t inputs = 0;
  uint64_t messages = 0;
  Instant begin;
  Instant end;
  bool complete = true;  // the log ends between two inputs
  // The node's life is there from its start; else from a snapshot on.
  bool from_start = true;
  // This says why the segment before, which was given, could not be used.
  std::string unused_segment;
  // This is the first input that had other effects, by its number from 1 (0: the start), with the
  // effects here.
  std::optional<uint64_t> difference;
  std::string difference_input;
  std::vector<std::string> difference_effects;
};

// ReplayLines takes lines about what happens, with the time since the log's begin.
using ReplayLines = std::function<void(Duration since, const std::string& line)>;

// Replays the log in `segment`, after the one in `previous`, which may be empty. Where the one goes
// over into the other the node must be in the state that the snapshot says. It is an error if
// `segment` is no log, or one that this program cannot replay; a difference is none. `events`, if
// given, is told of every event of the node.
absl::StatusOr<ReplayedNode> ReplayNode(std::string_view previous, std::string_view segment,
                                        const ReplayLines& events);

// An InputWatcher is shown each input that has a time, and the node before it gets that input.
using InputWatcher = std::function<void(const proto::Input& input, const ClusterNode& node)>;

// Does what ReplayNode does, but goes on after a difference.
absl::StatusOr<ReplayedNode> WatchNode(std::string_view previous, std::string_view segment,
                                       const InputWatcher& watcher);

}  // namespace gossamer

#endif  // GOSSAMER_TOOLS_INPUT_LOG_INPUT_REPLAY_H_
