// RunReport holds everything that is to be told about one finished run, as data. RunRecorder makes
// it.
//
// The verdict is the first of these that applies:
//
// - fail: an expectation failed, the codec changed a message, or a real program crashed or hung.
// - fail: the run came to its end, its expectations demand that the cluster recovers (a state
//   `covered`, `ok` or `served`; the defaults do), a phase of an incident did not happen although a
//   victim stayed away, and the end of the run confirms that: the Outcome has service down, or some
//   live node does not report cluster_state:ok, or has neither marked the victim FAIL nor forgotten
//   it. The phases are first PFAIL, first FAIL, FAIL known to all, slots covered and cluster ok.
// - inconclusive: an expectation could not be decided, or the run ended early: before the
//   scenario's end, before a rolling restart was over, or too soon after a fault for anybody to
//   take over. Or a line of the timeline hit no node.
// - pass: nothing of this is true.
//
// So a scenario that means to show that nobody fails over says so in `expect`, and its missing
// phases are what was expected. Phases of a victim that came back (a short pause, a healed
// partition) may be missing in any case. If a run does not fail although it ends with damage
// (outcome.h), `warnings` says so.
//
// Times are virtual but for wall_us. Thread safety: values.
#ifndef GOSSAMER_SIM_MEASURE_RUN_REPORT_H_
#define GOSSAMER_SIM_MEASURE_RUN_REPORT_H_

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "sim/check/app/application_report.h"
#include "sim/check/common/evaluate.h"
#include "sim/check/common/verdict.h"
#include "sim/measure/cluster_history.h"
#include "sim/measure/failover_timeline.h"
#include "sim/measure/load_sampler.h"
#include "sim/measure/needless_failovers.h"
#include "sim/measure/rolling_restart.h"
#include "sim/measure/sync_counter.h"
#include "sim/measure/view_sampler.h"
#include "sim/model/world.h"
#include "sim/scenario/expect/expectations.h"
#include "sim/scenario/layout/node_names.h"
#include "sim/scenario/types/scenario.h"

namespace gossamer::sim {

// RunEnvironment is what the host knows about a run and the simulator does not.
struct RunEnvironment {
  std::string version;        // "0.1.0"
  std::string build;          // "a1b2c3d"
  std::string scenario_hash;  // 16 hex digits over the file's bytes
  uint64_t wall_us = 0;
  uint64_t peak_rss_bytes = 0;  // of the whole process; 0: unknown
};

// A TimelineStep is one line of the timeline that was carried out, faults and actions alike.
struct TimelineStep {
  Instant at;
  std::string word;  // "kill", "restart"
  std::string text;
  std::vector<NodeIndex> nodes;
  std::vector<std::string> refusals;  // what could not be done: "node 3: ERR ..."
  std::optional<Progress> progress = std::nullopt;
};

// A manual failover that a replica began, and that did not promote it.
struct FailedFailover {
  Instant began;
  NodeIndex replica;
  bool timed_out = false;  // otherwise it was abandoned, or the run ended first
};

struct GroupReport;

struct RunReport {
  RunEnvironment environment;
  Scenario scenario;  // the incidents of the timeline point nowhere into it
  // A cluster from a layout has names. The texts below have them already.
  NodeNames names;
  uint64_t seed = 0;
  std::string rules;
  std::vector<Bug> bugs;  // planted in all nodes without rules of their own
  CpuSpec cpu;
  Transport transport = Transport::kTyped;
  Duration node_timeout;

  RunResult result;
  std::vector<TimelineStep> steps;  // all of the timeline
  // These are the faults that took nodes away, by number: drawn moments may come in another order.
  std::vector<IncidentTimes> incidents;
  // These say when slots were without a server, and when the cluster refused everything. They are
  // all that `covered` and `ok` know.
  std::vector<SlotOutage> outages;
  std::vector<RefusedTime> refusals;
  std::vector<RollingRestart> rolling_restarts;
  std::vector<LostWrites> lost_writes;  // by time
  std::optional<SyncTotals> syncs;      // of a scenario with `data`
  ElectionTotals elections;
  Unavailability unavailability;
  uint64_t false_pfails = 0;
  uint64_t false_fails = 0;
  // Promotions for which one_writer held its rule, and those for which leases do not promise it.
  uint64_t failovers_judged = 0;
  uint64_t failovers_excused = 0;
  size_t live_nodes = 0;  // at the end
  LoadHistory load;
  ViewHistory views;

  // There is one per entry of scenario.expect.
  std::vector<ExpectationResult> expectations;
  std::vector<Violation> violations;  // the first of each checker
  uint64_t violation_count = 0;       // all, but those that are only counted
  Verdict verdict = Verdict::kInconclusive;
  std::vector<std::string> reasons;  // why it is not pass, a line each
  // What is still wrong at the end of a run that did not fail, to be shown beside the verdict.
  std::vector<std::string> warnings;

  // The Outcome needs these besides; slot_service.h and failover_timeline.h explain them.
  std::vector<SlotOutage> refused_slots;
  bool formed = true;
  uint32_t unassigned_slots = 0;
  std::string unserved_cause;
  std::vector<PrimaryExit> primary_exits;
  std::vector<NeedlessFailover> needless_failovers;
  // The sorted times of faults, their ends, actions, and processes that start or stop.
  std::vector<Instant> disturbances;

  ClusterHistory history;
  std::vector<InvariantVerdict> invariants = {};  // in the order of `list invariants`
  // See Examination::mixed_checks.
  std::vector<InvariantVerdict> mixed_checks = {};
  std::vector<InvariantVerdict> strict_checks = {};
  std::shared_ptr<const GuestPrograms> programs = nullptr;  // see RunOptions
  ShardCopies copies = {};
  std::vector<FailedFailover> failed_failovers = {};         // by time
  std::shared_ptr<const Application> application = nullptr;  // see RunOptions
  std::optional<ApplicationReport> app = std::nullopt;       // of that program
  std::vector<SlotOutage> read_only_slots = {};  // the part of refused_slots that answers reads
  std::string read_only_cause = {};              // "NOREPLICAS"

  uint64_t virtual_us() const { return static_cast<uint64_t>(result.ended_at.us); }

  bool has_resumed_primary = false;  // see FailoverTimeline
  // Null for a cluster. It takes the place of `incidents`, `elections` and `views`.
  std::shared_ptr<const GroupReport> group = nullptr;
};

// Says whether the run came to its scenario's end.
bool IsComplete(const RunReport& report);

// Sets verdict, reasons and warnings from everything else. `complete` says that the run came to its
// scenario's end.
void DecideVerdict(bool complete, RunReport* report);

// A reason that begins with this text shows how to accept a harm that exceeds a default limit.
inline constexpr char kAcceptHint[] = "to accept this, add to expect: ";

// RunCheck is what counts for the verdict besides the expectations: an early end, a codec that
// changed messages, phases that are missing although recovery is demanded. REQUIRES: `expectations`
// are filled.
struct RunCheck {
  Verdict verdict = Verdict::kPass;
  std::vector<std::string> reasons;
};
RunCheck CheckRun(const RunReport& report);
// Checks a run that did, or did not, come to its scenario's end.
RunCheck CheckRun(bool complete, const RunReport& report);

void SortByNumber(std::vector<IncidentTimes>* incidents);

// Takes the runs of one scenario file from the front of *runs. REQUIRES: *runs is not empty.
std::span<const RunReport> TakeFile(std::span<const RunReport>* runs);

// Returns 32 hex digits.
std::string DigestText(const Digest& digest);
std::string CpuText(const CpuSpec& cpu);
// Returns "valkey-8.0", with what was planted: "valkey-8.0+R-7395+V-762".
// Of real programs it returns the versions and hashes.
std::string RulesText(const RunReport& report);
// Returns the same after "rules" or "binary".
std::string NodesText(const RunReport& report);

// Returns "3 (CLUSTER RESET), 1 (corrupted message)".
std::string ExemptionsText(const Exemptions& exemptions);
// Returns "10 of 20 voting primaries are left, 11 are needed", for a FAIL or a vote. It is empty
// while there is a quorum.
std::string QuorumText(const IncidentTimes& incident);
// Returns "60 of 60 nodes were restarted in 95.300 s; writes to a shard paused for at most 0.004 s
// ...".
std::string RollingText(const RollingRestart& restart);
// Returns "moved 4,096 slots in 61.200 s", "gave up after 5.000 s" or "not finished".
std::string ProgressText(const Progress& progress);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_MEASURE_RUN_REPORT_H_
