// Refusals decides whether a program has failed because the kernel refused a call that Linux has.
// Programs try many such calls and do without them. A refusal is therefore suspected only from the
// moment at which the program makes the call or prints its error, and until it works again.
// Thread safety: none.
#ifndef GOSSAMER_TOOLS_GUEST_LINUX_KERNEL_REFUSALS_H_
#define GOSSAMER_TOOLS_GUEST_LINUX_KERNEL_REFUSALS_H_

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/time.h"
#include "core/cluster/state/peer_table.h"

namespace gossamer::guest {

class Refusals {
 public:
  // Returns the ways in which a program prints an errno. There are none for 0.
  static std::vector<std::string> TextsOf(int error);
  // Says whether the runtimes of applications try this call at every start, or get a success.
  static bool IsRoutine(std::string_view what);

  // A line that has one of `texts`, in any case, is taken to report this refusal. A routine one is
  // suspected only after such a line.
  void Add(const std::string& what, std::vector<std::string> texts, Instant now, bool is_routine);
  void OnOutput(std::string_view line, Instant now);
  // The program has gone back to its work, so it can do without what was refused so far.
  void OnWork() { suspect_.at = Instant{kLongAgo}; }

  // Returns the call that explains a failure which begins now, if one was refused or printed just
  // before. Those from before `since` do not count.
  std::optional<std::string> CauseOfFailure(Instant now, Instant since = Instant{kLongAgo}) const;
  // Returns the call whose error was printed last, unless that was before `since`.
  std::optional<std::string> PrintedSince(Instant since) const;

 private:
  struct Refusal {
    std::string what;
    std::vector<std::string> texts = {};
    Instant at{kLongAgo};
  };

  std::vector<Refusal> recent_;  // the latest comes last
  Refusal suspect_;
  Refusal printed_;
};

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_LINUX_KERNEL_REFUSALS_H_
