#include "sim/report/formats/csv_report.h"

#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "core/base/strings.h"
#include "sim/measure/phase_facts.h"
#include "sim/measure/phases.h"
#include "sim/scenario/expect/run_values.h"
#include "sim/scenario/schema/schema_table.h"
#include "sim/text/escape.h"

namespace gossamer::sim {
namespace {

// Returns "1 4", or "1 a3a5545f 10.0.0.7:6379; 4 ..." where nodes have names.
std::string VictimsText(const IncidentTimes& incident, const NodeNames& names) {
  std::string text;
  for (const VictimTimes& victim : incident.victims) {
    const std::string_view name = names.Of(victim.node.value);
    absl::StrAppend(&text,
                    text.empty()    ? ""
                    : names.empty() ? " "
                                    : "; ",
                    victim.node.value, name.empty() ? "" : " ", ToAbsl(name));
  }
  return text;
}

struct CsvCell {
  std::string column;
  std::string value;
};

void AddIncident(const IncidentTimes* present, const NodeNames& names, std::vector<CsvCell>* row) {
  const IncidentTimes none;
  const IncidentTimes& incident = present != nullptr ? *present : none;
  const auto add = [&](const std::string& column, const absl::AlphaNum& value) {
    row->push_back({column, present != nullptr ? absl::StrCat(value) : ""});
  };
  add("incident", incident.number);
  add("fault", ToAbsl(FaultName(incident.fault)));
  add("injected_us", incident.at.us);
  add("victims", incident.victims.size());
  add("primaries", incident.primaries());
  add("lost_shards", incident.lost_shards.size());
  add("observers", incident.observers);
  for (const Phase& phase : Phases()) {
    if (phase.of_incident == nullptr) continue;
    const std::optional<Duration> value = phase.of_incident(incident);
    add(std::string(phase.key) + "_us", value ? absl::StrCat(value->us) : "");
  }
  add("victim_nodes", VictimsText(incident, names));
}

// Returns the column names or the values of one row. `incident` may be null.
std::string CsvLine(std::string CsvCell::* part, const RunReport& run,
                    const MeasuredValues& measured, const IncidentTimes* incident) {
  std::vector<CsvCell> row = {{"file", run.scenario.file},
                              {"scenario", run.scenario.name},
                              {"seed", absl::StrCat(run.seed)},
                              {"rules", RulesText(run)},
                              {"cpu", CpuText(run.cpu)},
                              {"transport", std::string(NameOf(run.transport))},
                              {"nodes", absl::StrCat(run.scenario.node_count())},
                              {"digest", DigestText(run.result.digest)},
                              {"verdict", std::string(VerdictName(run.verdict))},
                              {"virtual_us", absl::StrCat(run.virtual_us())}};
  const std::vector<RunValue> values = RunValuesIn(&ValueUses::csv);
  size_t next = 0;
  const auto add_values_up_to = [&](size_t position) {
    for (; next < position; ++next) {
      const std::optional<int64_t> value = measured.Get(values[next].name);
      const char* const missing = measured.IsUnknown(values[next].name) ? "unknown" : "";
      row.push_back({values[next].Key(), value ? absl::StrCat(*value) : missing});
    }
  };
  // Released columns keep their places, so other columns stand between those of the table.
  const Outcome& outcome = measured.outcome();
  add_values_up_to(9);
  AddIncident(incident, run.names, &row);
  add_values_up_to(15);
  row.push_back({"service", std::string(NameOf(outcome.service()))});
  add_values_up_to(17);
  row.push_back(
      {"clients",
       std::string(outcome.clients || outcome.application ? NameOf(outcome.all_clients()) : "")});
  add_values_up_to(values.size());
  std::string line;
  for (const CsvCell& cell : row) line += "," + CsvField(cell.*part);
  return line.substr(1) + "\r\n";
}

}  // namespace

CsvWriter::CsvWriter(TextSink out) : out_(std::move(out)) {
  const RunReport blank;
  out_(CsvLine(&CsvCell::column, blank, MeasuredValues(blank), nullptr));
}

void CsvWriter::Add(const RunReport& run) {
  const MeasuredValues measured(run);
  for (const IncidentTimes& incident : run.incidents) {
    out_(CsvLine(&CsvCell::value, run, measured, &incident));
  }
  if (run.incidents.empty()) out_(CsvLine(&CsvCell::value, run, measured, nullptr));
}

}  // namespace gossamer::sim
