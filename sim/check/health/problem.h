// Diagnose() finds what is wrong with a cluster now, why, and how to repair it. It simulates
// nothing.
//
// Texts contain names from the cluster and must be escaped. SOURCE:
// tools/manual/simulator/audit.md, "Present health". Thread safety: values and a pure function.
#ifndef GOSSAMER_SIM_CHECK_HEALTH_PROBLEM_H_
#define GOSSAMER_SIM_CHECK_HEALTH_PROBLEM_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/check/health/common/options.h"
#include "sim/check/health/observe/observed_cluster.h"
#include "sim/check/health/remedy/remedy.h"

namespace gossamer::sim::audit {

// What a problem does now. Each includes the consequences of those before it.
enum class Impact : uint8_t {
  kNone,
  kPinsNodes,      // its nodes must keep their roles
  kBlocksAdvice,   // no role or setting may be changed before the repair
  kRefusesWrites,  // in some shard
  kOutage,         // some slots are not served
};

// A way to end a problem that gives something up, if its repair is impossible.
struct LastResort {
  std::string title;
  std::string instructions = {};  // sentences that say what is lost
  Remedy remedy = {};
  Runbook runbook = {};  // Diagnose() fills it
};

struct Problem {
  std::string_view kind;  // a constant, which the JSON report has
  Risk risk = Risk::kWarning;
  Impact impact = Impact::kNone;
  Nodes nodes = {};
  std::string summary;     // one sentence
  std::string cause = {};  // sentences; may be empty

  std::string repair = {};        // a title
  std::string instructions = {};  // sentences
  Remedy remedy = {};             // without targets, it applies to `nodes`
  Runbook runbook = {};           // of that remedy; Diagnose() fills it

  std::string_view directive = {};  // setting it on all nodes ends the problem
  std::optional<LastResort> last_resort = std::nullopt;
};

// Returns the worst first.
std::vector<Problem> Diagnose(const ObservedCluster& cluster);

}  // namespace gossamer::sim::audit

#endif  // GOSSAMER_SIM_CHECK_HEALTH_PROBLEM_H_
