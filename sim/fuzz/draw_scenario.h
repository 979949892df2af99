// DrawScenario() generates a cluster, a timeline of faults and actions, and what must hold.
//
// By default it stays within what the protocol promises to be safe under: disks keep what they were
// given, links deliver what was sent, and operators give no data or slots away without a vote. With
// `beyond`, everything in the language may happen. Losses may be permanent either way, and the
// checkers decide from the world what can be demanded. SOURCE: tools/manual/simulator/fuzzing.md.
// Thread safety: pure functions of their arguments.
#ifndef GOSSAMER_SIM_FUZZ_DRAW_SCENARIO_H_
#define GOSSAMER_SIM_FUZZ_DRAW_SCENARIO_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/base/time.h"
#include "core/cluster/settings/bugs.h"
#include "sim/scenario/types/scenario.h"

namespace gossamer::sim {

struct FuzzWishes {
  std::string rules = "gossamer";
  std::vector<Bug> bugs;  // planted in nodes without rules of their own
  bool beyond = false;
  int64_t min_nodes = 3;
  int64_t max_nodes = 50;
  bool data_only = false;  // every run has mixed clients
  bool sync_only = false;  // every run has synchronous replication
  // Rules for a second opinion. With them, every run has lasting damage and expects full service.
  std::string against = {};
  bool protocol_only = false;    // no run has mixed clients
  bool for_programs = false;     // the runs are for real programs, which follow `rules`
  bool procedures_only = false;  // every run follows procedures of the server's manual
  bool errors_only = false;      // every run has disk errors or failing system calls
  // These describe real programs: other values for their settings, the cluster options that their
  // user has fixed, and whether they have CLUSTER MIGRATESLOTS.
  std::map<std::string, std::vector<std::string>> settings = {};
  std::map<std::string, std::string> fixed_options = {};
  bool atomic_migration = true;
  bool for_application = false;               // see draw_application.h
  bool has_base = false;                      // another program shows which operations can finish
  std::optional<AppSpec> app = std::nullopt;  // replaces FuzzedAppSpec()
  std::string topology = {};                  // "sentinel" or "standalone"; empty for a cluster

  bool can_be_varied() const { return !for_application && topology.empty(); }
};

// Changes when seeds get other scenarios. Campaigns store it.
inline constexpr int kGeneratorVersion = 11;

// In version 1, only seeds from this one on had hosts, pods, a data size or scaling.
inline constexpr uint64_t kFirstOperationsSeed = 1'000'000'000;

// REQUIRES: 3 <= min_nodes <= max_nodes.
Scenario DrawScenario(uint64_t seed, const FuzzWishes& wishes);

// Returns a mutation of `parent`, which DrawScenario or this function made with the same wishes:
// some items come at other times, are gone or are new.
Scenario VaryScenario(const Scenario& parent, uint64_t seed, const FuzzWishes& wishes);

// Returns how soon after the last fault a cluster must serve and agree: two node timeouts to detect
// failures, up to two failed elections of four each (or more: ElectionQueue), then the quiet period
// that `convergence` needs.
Duration RecoveryBound(const Scenario& scenario);

// Ends the scenario as soon after its last item as its expectations can be judged. Expectations
// that are due at the end move with it.
void SetDuration(Scenario* scenario);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_FUZZ_DRAW_SCENARIO_H_
