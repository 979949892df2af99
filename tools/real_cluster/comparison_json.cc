#include <optional>
#include <string>
#include <vector>

#include "sim/measure/common/statistics.h"
#include "sim/report/json/json_fields.h"
#include "tools/real_cluster/comparison.h"

namespace gossamer::real {
namespace {

using Json = nlohmann::ordered_json;
using sim::JsonFields;

void PhaseFields(const ComparedPhase& phase, JsonFields& out) {
  Json ranks = Json::array();
  for (const std::optional<Duration>& value : phase.real) {
    const bool both = value && !phase.simulated.empty();
    ranks.push_back(both ? Json(RankAmong(phase.simulated, *value) / 10.0) : Json(nullptr));
  }
  out.Define("phase");
  PhaseField(phase.key, out);
  out.Add("real_us", phase.real, "time from the fault in each real run; null if it did not occur");
  out.Object("simulated", "distribution over the simulated runs", [&](JsonFields& seeds) {
    seeds.Add("runs", phase.simulated.size(), "seeds in which the phase occurred");
    seeds.Add("missing", phase.simulated_runs - phase.simulated.size(),
              "seeds in which the phase did not occur");
    QuantileFields(phase.simulated, {0, 5, 50, 95, 100}, seeds);
  });
  out.Add("real_rank_percent", ranks,
          "percentile of each real run among the simulated runs; ties count half",
          sim::ListOf({{"type", {"number", "null"}}, {"minimum", 0}, {"maximum", 100}}));
}

void IncidentFields(const ComparedIncident& incident, JsonFields& out) {
  out.Define("incident");
  out.Add("incident", incident.position, "position among the faults that took nodes down, from 0");
  out.Add("text", incident.text, "description of the fault and its target");
  out.Add("at_us", incident.at, "time of the fault in each real run; null if it was not injected");
  out.Add("victims", incident.victims, "indexes of the affected nodes in each real run");
  out.List("phases", incident.phases, "phases of the failover", PhaseFields);
}

void ClientFields(const ComparedFigure& figure, JsonFields& out) {
  out.Add("figure", figure.key, "name of the figure", sim::Words(ClientFigureKeys()));
  out.Add("real", figure.real, "value in each real run",
          sim::ListOf(FormSchema(sim::Form::kCount)));
  out.Object("simulated", "distribution over the simulated runs", [&](JsonFields& seeds) {
    for (const uint32_t percent : {5U, 50U, 95U}) {
      std::optional<int64_t> value;
      if (!figure.simulated.empty()) value = sim::QuantileOf(figure.simulated, percent * 10);
      seeds.Add("p" + std::to_string(percent), value,
                "by nearest rank; null without simulated runs");
    }
  });
}

struct ExpectationRow {
  std::string_view text;
  std::string_view verdict;
  std::string_view reason;
};

void ExpectationFields(const ExpectationRow& row, JsonFields& out) {
  out.Add("text", row.text, "the expectation");
  out.Add("verdict", row.verdict, "whether it was met",
          sim::Words({"pass", "fail", "inconclusive", "not judged"}));
  out.Add("reason", row.reason, "what was measured; empty if it was not judged");
}

void RunFields(const RealResult& run, JsonFields& out) {
  const auto& expect = run.report.scenario.expect;
  std::vector<ExpectationRow> rows;
  rows.reserve(expect.size());
  for (const sim::ExpectationResult& result : run.report.expectations) {
    rows.push_back({expect[result.index].text, sim::VerdictName(result.verdict), result.reason});
  }
  for (const size_t index : run.not_judged) rows.push_back({expect[index].text, "not judged", ""});
  out.Define("run");
  out.Add("seed", run.report.seed, "seed for the selection of targets");
  out.Add("verdict", run.report.verdict, "result of the run");
  out.Add("reasons", run.report.reasons, "why the run did not pass");
  out.List("steps", run.report.steps, "faults and actions as executed", sim::StepFields);
  out.List("expectations", rows, "results of `expect`", ExpectationFields);
  out.Add("notes", run.notes, "differences from the simulated run");
}

void ComparisonFields(const ComparisonHead& head, std::span<const RealResult> real,
                      std::span<const sim::RunReport> simulated, JsonFields& out) {
  out.Add("comparison_version", kComparisonVersion, "format version",
          {{"const", kComparisonVersion}});
  out.Add("scenario", real.front().report.scenario.name, "name of the scenario");
  out.Add("node_timeout_us", real.front().report.node_timeout, "cluster-node-timeout");
  out.Object("real", "the runs on real processes", [&](JsonFields& side) {
    side.Add("programs", head.programs, "server programs, assigned to the shards round-robin");
    side.Add("settle_us", head.settle, "idle time before the timeline; null if not requested");
    side.List("runs", real, "result of each run", RunFields);
  });
  out.Object("simulated", "the simulated runs", [&](JsonFields& side) {
    std::vector<uint64_t> seeds;
    if (!simulated.empty()) seeds = {simulated.front().seed, simulated.back().seed};
    side.Add("rules", head.rules, "release whose rules the nodes followed");
    side.Add("cpu", head.cpu, "CPU cost model");
    side.Add("seeds", seeds, "first and last seed; empty if interrupted before the simulation",
             {{"type", "array"}, {"items", FormSchema(sim::Form::kCount)}, {"maxItems", 2}});
    side.Add("text", head.simulated, "assumptions of the simulation");
  });
  out.List("incidents", Compare(real, simulated), "faults that took nodes down", IncidentFields);
  out.List("clients", CompareClients(real, simulated), "empty without a workload", ClientFields);
  out.Add("passed_over", head.passed_over, "parts of the scenario that real runs ignore");
  out.Add("verdict", VerdictOf(real), "worst verdict of the real runs");
}

}  // namespace

Json ComparisonJson(const ComparisonHead& head, std::span<const RealResult> real,
                    std::span<const sim::RunReport> simulated) {
  return JsonFields::Value([&](JsonFields& out) { ComparisonFields(head, real, simulated, out); });
}

Json ComparisonSchema() {
  const std::vector<RealResult> blank(1);
  Json definitions;
  const Json schema = JsonFields::Schema(
      [&](JsonFields& out) { ComparisonFields({}, blank, {}, out); }, &definitions);
  return sim::SchemaDocument(
      "Gossamer comparison",
      "Output of gossamer-sim run --real --json: real and simulated runs of a scenario. Keys that "
      "end in _us are microseconds. A real run starts when its cluster is ready.",
      schema, definitions);
}

}  // namespace gossamer::real
