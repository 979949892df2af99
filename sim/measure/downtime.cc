#include "sim/measure/downtime.h"

#include <algorithm>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "sim/measure/interruptions.h"

namespace gossamer::sim {
namespace {

// Returns when more slots were refused than were read-only.
std::vector<Interruption> RefusedReads(const RunReport& run) {
  std::map<Instant, int64_t> changes;
  for (const auto& [outages, sign] :
       {std::pair{&run.refused_slots, 1}, {&run.read_only_slots, -1}}) {
    for (const SlotOutage& outage : *outages) {
      changes[outage.from] += sign * int64_t{outage.slots};
      if (outage.until) changes[*outage.until] -= sign * int64_t{outage.slots};
    }
  }
  std::vector<Interruption> periods;
  int64_t slots = 0;
  for (const auto& [at, change] : changes) {
    if (slots == 0 && change > 0) periods.push_back({at, {}});
    if (slots > 0 && slots + change == 0) periods.back().until = at;
    slots += change;
  }
  return periods;
}

// Returns when the cluster answered no reads of some slot.
std::vector<Interruption> UnreadablePeriods(const RunReport& run, const Outcome& outcome) {
  if (run.read_only_slots.empty()) return outcome.details.interruptions;
  std::vector<Interruption> periods = RefusedReads(run);
  AddPeriods(run.outages, &periods);
  return periods;
}

// Names the cause of the time in which requests fail although the cluster answers reads.
std::string DowntimeCause(const RunReport& run, Duration unexplained) {
  std::vector<Interruption> read_only;
  AddPeriods(run.read_only_slots, &read_only);
  if (TotalTime(read_only, run.result.ended_at) * 2 >= unexplained) return run.read_only_cause;
  if (run.result.clients == nullptr) return {};
  const FailurePeriods::Period* longest = nullptr;
  for (const FailurePeriods* failed :
       {&run.result.clients->failed_writes, &run.result.clients->failed_reads}) {
    for (const FailurePeriods::Period& one : failed->periods()) {
      if (longest == nullptr || one.to - one.from > longest->to - longest->from) longest = &one;
    }
  }
  return longest == nullptr ? "" : longest->cause;
}

}  // namespace

void AddDowntime(const RunReport& run, Outcome* out) {
  const Instant end = run.result.ended_at;
  std::vector<Interruption> writes = out->details.interruptions;
  std::vector<Interruption> reads = UnreadablePeriods(run, *out);
  const Duration outage = TotalTime(reads, end);
  out->refuses_only_writes = !run.read_only_slots.empty() && RefusedReads(run).empty();
  if (const ClientResult* seen = run.result.clients.get()) {
    // Replicas may answer reads while their primary is down.
    const std::optional<WorkloadSpec>& workload = run.scenario.workload;
    if (workload && workload->read_from != WorkloadSpec::ReadFrom::kPrimary &&
        seen->requests > seen->writes)
      reads.clear();
    for (const auto& one : seen->failed_writes.periods()) writes.push_back({one.from, one.to});
    for (const auto& one : seen->failed_reads.periods()) reads.push_back({one.from, one.to});
  }
  out->write_downtime = TotalTime(writes, end);
  out->read_downtime = TotalTime(reads, end);
  const Duration unexplained = out->downtime() - outage;
  // Retries and map refreshes outlast every outage by a little.
  if (unexplained < std::max(outage / 2, Seconds(2))) return;
  out->downtime_cause = DowntimeCause(run, unexplained);
  const std::vector<Interruption> periods =
      SortedAndMerged(out->read_downtime > out->write_downtime ? reads : writes);
  const auto length = [end](const Interruption& one) { return one.until.value_or(end) - one.from; };
  const Interruption longest = std::ranges::max(periods, {}, length);
  out->downtime_began = longest.from;
  out->longest_downtime = length(longest);
}

}  // namespace gossamer::sim
