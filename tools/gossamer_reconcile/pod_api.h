// A PodApi reads the status of pods from Kubernetes, and ends them.
//
// It runs curl, with the variables API, ACCOUNT and NAMESPACE. A host name begins with the name of
// its pod. Thread safety: none. Errors: what curl or the API server has said.
#ifndef GOSSAMER_TOOLS_GOSSAMER_RECONCILE_POD_API_H_
#define GOSSAMER_TOOLS_GOSSAMER_RECONCILE_POD_API_H_

#include <map>
#include <string>

#include "core/reconcile/reconcile.h"

namespace gossamer::reconcile {

class PodApi {
 public:
  // Fills in `observed->pods`. The status of a pod that is ready and answers is reused for a while.
  void Observe(const Wanted& wanted, Observation* observed);
  // Ends the pod that was observed, but no later one of its name. Eviction respects the budget.
  absl::Status End(const Address& pod, bool evict);

 private:
  struct Known {
    PodStatus status;
    std::string uid;
    Instant valid_until;
  };

  absl::StatusOr<std::string> RevisionOf(const std::string& stateful_set);
  absl::StatusOr<PodStatus> Fetch(const Address& pod);

  std::map<Address, Known> pods_;
  std::map<std::string, std::string> revisions_;  // during one Observe
};

}  // namespace gossamer::reconcile

#endif  // GOSSAMER_TOOLS_GOSSAMER_RECONCILE_POD_API_H_
