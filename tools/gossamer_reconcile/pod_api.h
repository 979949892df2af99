// A PodApi reads the status of pods and the release from Kubernetes, and ends pods.
//
// It runs curl, with the variables API, ACCOUNT and NAMESPACE. A host name begins with the name of
// its pod. Thread safety: none. Errors: PermissionDenied, NotFound or Unavailable, with what curl
// or the API server has said.
#ifndef GOSSAMER_TOOLS_GOSSAMER_RECONCILE_POD_API_H_
#define GOSSAMER_TOOLS_GOSSAMER_RECONCILE_POD_API_H_

#include <map>
#include <string>

#include "core/reconcile/reconcile.h"
#include "nlohmann/json.hpp"

namespace gossamer::reconcile {

class PodApi {
 public:
  // Fills in `observed->pods`. The status of a pod that is ready and answers is reused for a while.
  void Observe(const Wanted& wanted, Observation* observed);
  // Ends the pod only if it is still as it was observed. Eviction respects the budget.
  absl::Status End(const Address& pod, bool evict);
  // Returns an empty string for a missing key.
  absl::StatusOr<std::string> ReadConfigMap(const std::string& name, const char* key);
  // A Deployment that does not exist is no error.
  absl::Status ScaleToZero(const std::string& deployment);
  // Returns the first error with which the API server has denied a permission.
  const absl::Status& denial() const { return denial_; }

 private:
  struct Known {
    PodStatus status;
    std::string uid;
    std::string resource_version;
    Instant valid_until;
  };

  absl::StatusOr<nlohmann::json> CallApi(const std::string& method, const std::string& group,
                                         const std::string& object,
                                         const nlohmann::json& body = {});
  absl::StatusOr<std::string> RevisionOf(const std::string& stateful_set);
  absl::StatusOr<PodStatus> Fetch(const Address& pod);

  std::map<Address, Known> pods_;
  std::map<std::string, std::string> revisions_;  // during one Observe
  absl::Status denial_;
};

}  // namespace gossamer::reconcile

#endif  // GOSSAMER_TOOLS_GOSSAMER_RECONCILE_POD_API_H_
