// UnmetNeeds are the things that one copy of an application has asked for, and that are not
// simulated: other services, their names, and system calls. They may be why it fails, and then the
// failure is not the program's fault. Thread safety: none.
#ifndef GOSSAMER_TOOLS_GUEST_APP_UNMET_NEEDS_H_
#define GOSSAMER_TOOLS_GUEST_APP_UNMET_NEEDS_H_

#include <map>
#include <optional>
#include <string>

#include "core/base/time.h"
#include "sim/check/app/application_log.h"
#include "tools/guest/linux/kernel/refusals.h"

namespace gossamer::guest {

class UnmetNeeds {
 public:
  // `explanation` is a clause whose subject is the application: "connects to ...; the nodes are".
  void OnService(const std::string& explanation, Instant now);

  // Returns a clause on the service that was refused last, or nothing if none was.
  std::optional<std::string> LastService() const;

  // Returns a clause on a refused service that may have caused a failure of the program now, unless
  // the program has worked without it and the cluster has given it a reason to fail.
  std::optional<std::string> Excuse(const sim::app::CopyLog& log, Instant now) const;

 private:
  struct Attempts {
    Instant first;
    Instant last;
  };

  std::map<std::string, Attempts> services_;
  std::string last_service_;
};

// Returns the refused call that may have caused a failure of the program now. None does if a
// command has succeeded since, or if the cluster has given it a later reason to fail.
std::optional<std::string> CallBehindFailure(const Refusals& refusals, const sim::app::CopyLog& log,
                                             Instant now);
// Returns the refused call whose error the program has printed since its last successful command.
std::optional<std::string> CallBehindStandstill(const Refusals& refusals,
                                                const sim::app::CopyLog& log, Instant now);

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_APP_UNMET_NEEDS_H_
