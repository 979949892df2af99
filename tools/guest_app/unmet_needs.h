// UnmetNeeds are the things that one copy of an application has asked for, and that are not
// simulated: other services, their names, and system calls. They may be why it fails, and then the
// failure is not the program's fault. Thread safety: none.
#ifndef GOSSAMER_TOOLS_GUEST_APP_UNMET_NEEDS_H_
#define GOSSAMER_TOOLS_GUEST_APP_UNMET_NEEDS_H_

#include <map>
#include <optional>
#include <string>

#include "core/base/time.h"
#include "sim/app/application_log.h"

namespace gossamer::guest {

class UnmetNeeds {
 public:
  // `explanation` is a clause whose subject is the application: "connects to ...; the nodes are".
  void OnService(const std::string& explanation, Instant now);
  // `what` is from Environment::OnIgnoredCall.
  void OnCall(const std::string& what, Instant now);

  // Returns a clause on the service that was refused last, or nothing if none was.
  std::optional<std::string> LastService() const;

  // Returns a clause on what may have caused a failure of the program now, or nothing. That is a
  // call that has just failed, or a refused service, unless the program has worked without it and
  // the cluster has given it a reason to fail.
  std::optional<std::string> Excuse(const sim::app::CopyLog& log, Instant now) const;

 private:
  struct Refusals {
    Instant first;
    Instant last;
  };

  std::map<std::string, Refusals> services_;
  std::string last_service_;
  std::string last_call_;
  Instant last_call_at_{kLongAgo};
};

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_APP_UNMET_NEEDS_H_
