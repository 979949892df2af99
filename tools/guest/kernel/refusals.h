// Refusals decides whether a program has failed because the kernel refused a call that Linux
// has. Runtimes try many such calls and do without them, so the evidence is that the program
// prints the error just after the call, and fails soon after that. Thread safety: none.
#ifndef GOSSAMER_TOOLS_GUEST_KERNEL_REFUSALS_H_
#define GOSSAMER_TOOLS_GUEST_KERNEL_REFUSALS_H_

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/time.h"

namespace gossamer::guest {

class Refusals {
 public:
  // Returns the ways in which a program prints an errno.
  static std::vector<std::string> TextsOf(int error);

  // A line that has one of `texts`, in any case, is taken to report this refusal.
  void Add(const std::string& what, std::vector<std::string> texts, Instant now);
  void OnOutput(std::string_view line, Instant now);
  // Returns the refusal that explains a failure at this time, if there is one.
  std::optional<std::string> CauseOfFailure(Instant now) const;

 private:
  struct Refusal {
    std::string what;
    std::vector<std::string> texts;
    Instant at;
  };

  std::vector<Refusal> recent_;  // the latest comes last
  std::string reported_;
  Instant reported_at_{kLongAgo};
};

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_KERNEL_REFUSALS_H_
