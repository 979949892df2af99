// A Symptom says what is wrong with a run, so that runs with one cause can be grouped.
//
// The first safety violation takes precedence over liveness violations, and those over
// expectations, because the latter usually follow from the former. Thread safety: pure functions.
#ifndef GOSSAMER_SIM_FUZZ_SYMPTOM_H_
#define GOSSAMER_SIM_FUZZ_SYMPTOM_H_

#include <optional>
#include <string>
#include <vector>

#include "sim/measure/run_report.h"

namespace gossamer::sim {

class RunRecorder;

struct Symptom {
  std::string rule;  // an invariant, an expected state, or "codec"
  std::string text;  // as reported: "node 3 has no owner of slots 0-99, node 1 has node 4"
  std::string known_bug = {};  // see Violation

  // Returns the rule and the first clause of the text, without numbers: these differ from run to
  // run.
  std::string Kind() const;
};

// Says whether a run in progress already has a symptom that is no known bug.
bool HasSafetySymptom(const Scenario& scenario, const RunRecorder& recorder);

// Returns one symptom of each kind, in order of precedence. Those of known bugs come last.
std::vector<Symptom> SymptomsOf(const RunReport& report);
// Returns the first of them, or nothing for a run without fault.
std::optional<Symptom> SymptomOf(const RunReport& report);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_FUZZ_SYMPTOM_H_
