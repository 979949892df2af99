#include "tools/gossamer_sim/fuzz/search_request.h"

#include "sim/fuzz/symptom.h"

namespace gossamer::tool {

RunRequest SearchRequest(const sim::Scenario& scenario, const Programs& programs) {
  RunRequest request;
  request.scenario = &scenario;
  request.options.seed = scenario.seed;
  request.generated = true;
  // A run with mixed clients ends soon after its last item anyway.
  if (programs.servers != nullptr && !(scenario.workload && scenario.workload->mixed)) {
    request.early_end = EarlyEnd::kWhenSettled;
    if (!scenario.workload) request.is_decided = sim::HasSafetySymptom;
  }
  programs.AddTo(&request.options);
  return request;
}

}  // namespace gossamer::tool
