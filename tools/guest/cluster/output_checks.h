// OutputChecks judge each reply that a server sends to the simulator's clients (`valid_replies`),
// and each line of its log (`no_alarm`). They also collect ProgramReport::observations.
// Thread safety: none.
#ifndef GOSSAMER_TOOLS_GUEST_CLUSTER_OUTPUT_CHECKS_H_
#define GOSSAMER_TOOLS_GUEST_CLUSTER_OUTPUT_CHECKS_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "sim/check/evidence/program_report.h"
#include "sim/node/resp_client.h"
#include "sim/node/scheduler.h"

namespace gossamer::guest {

// Returns the text without the words that differ from run to run, such as numbers, node IDs,
// addresses and keys.
std::string WithoutNumbers(std::string_view text);

class OutputChecks {
 public:
  // The pointers outlive it, and it outlives the use of its taps.
  OutputChecks(const sim::Scheduler* scheduler, sim::ProgramReport* report)
      : scheduler_(*scheduler), report_(*report) {}

  std::unique_ptr<sim::ReplyTap> NewTap();
  // `watch` is called for each executed transaction in which a command follows an EVAL.
  using ScriptWatch = std::function<void(Instant sent_at, uint32_t node)>;
  void WatchScripts(ScriptWatch watch) { script_watch_ = std::move(watch); }
  // `text` is the line without its prefix. `known_bug` would explain an error in the node's
  // replication stream.
  void OnLog(uint32_t node, bool is_warning, std::string_view text,
             std::string_view known_bug = {});
  // From now on, these explain a replicated command that fails on any node. The first also explains
  // that this node cannot parse a file or a stream.
  void NoteDamagedFiles(uint32_t node);
  void NoteUnreplicatedChange() { divergence_ = "unreplicated changes by an operator"; }

 private:
  class Tap;

  const sim::Scheduler& scheduler_;
  sim::ProgramReport& report_;
  std::string_view divergence_;  // why the data of two nodes may differ
  std::set<uint32_t> damaged_nodes_;
  ScriptWatch script_watch_;
};

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_CLUSTER_OUTPUT_CHECKS_H_
