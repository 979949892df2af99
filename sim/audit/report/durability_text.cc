#include "sim/audit/report/durability_text.h"

#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "sim/text/text_format.h"

namespace gossamer::sim::audit {
namespace {

std::string WriteLatencyCell(const WriteCosts& costs) {
  if (!costs.resumed) return "no writes";
  return absl::StrFormat("%.1f ms", static_cast<double>(costs.median_latency.us) / 1e3);
}

std::string LostWritesCell(const WriteCosts& costs) {
  return costs.unknown > 0 ? "unknown" : CountText(costs.lost);
}

std::string WriteGapCell(const WriteCosts& costs) {
  if (!costs.resumed) return "no recovery";
  return absl::StrFormat("%.1f s", static_cast<double>(costs.longest_gap.us) / 1e6);
}

std::string ComparisonNote(const Audit& audit) {
  const ReplicationComparison& comparison = *audit.replication;
  std::string note = absl::StrCat("One simulated run each, with ",
                                  ReplicationComparison::kWritesPerS, " writes/s to ");
  if (comparison.reduced_shards == 0) {
    absl::StrAppend(&note, audit.today.singles[comparison.primary].name, ".");
  } else {
    absl::StrAppend(&note, "one of ", comparison.reduced_shards,
                    " shards that stand for the cluster.");
  }
  if (audit.facts.sync_directives.empty()) note += " The mode needs gossamer-server.";
  return note;
}

}  // namespace

DurabilityTable DurabilityTableOf(const Audit& audit) {
  struct Row {
    const char* label;
    ShardEvent event;
    std::string (*cell)(const WriteCosts&);
  };
  using enum ShardEvent;
  constexpr Row kRows[] = {
      {"Primary cut off, but not from clients: acknowledged writes lost", kPrimaryCutOff,
       LostWritesCell},
      {"Primary cut off: time without writes", kPrimaryCutOff, WriteGapCell},
      {"Primary's machine lost: acknowledged writes lost", kPrimaryLost, LostWritesCell},
      {"Primary's machine lost: time without writes", kPrimaryLost, WriteGapCell},
      {"Replica's machine lost: time without writes", kReplicaLost, WriteGapCell},
      {"No failure: median latency of a write", kNoFailure, WriteLatencyCell}};
  const bool in_use = !audit.facts.sync_directives.empty();
  DurabilityTable table;
  table.title = in_use ? "What sync-replication saves and costs"
                       : "What sync-replication would save and cost";
  table.rows.push_back({"", in_use ? "Without it" : "Today", in_use ? "Today" : "With it"});
  for (const Row& row : kRows) {
    const auto event = static_cast<size_t>(row.event);
    table.rows.push_back({row.label, row.cell(audit.replication->asynchronous[event]),
                          row.cell(audit.replication->synchronous[event])});
  }
  table.note = ComparisonNote(audit);
  return table;
}

}  // namespace gossamer::sim::audit
