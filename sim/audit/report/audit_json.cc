#include <array>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_join.h"
#include "nlohmann/json.hpp"
#include "sim/audit/report/advice_text.h"
#include "sim/audit/report/audit_report.h"
#include "sim/audit/report/finding_text.h"
#include "sim/audit/report/summary_text.h"

namespace gossamer::sim::audit {
namespace {

using Json = nlohmann::ordered_json;

constexpr int kAuditSchemaVersion = 1;

Json HarmJson(const Harm& harm, Risk risk, bool rate_known) {
  const auto if_recovered = [&](Duration length) {
    return harm.slots_unserved == 0 && harm.simulated ? Json(length.us) : Json();
  };
  Json out = {{"risk", NameOf(risk)},
              {"text", HarmText(harm)},
              {"slots_down", harm.slots_down},
              {"slots_stay_down", harm.slots_stay_down},
              {"slots_lost", harm.slots_lost},
              {"slots_unserved", harm.slots_unserved},
              {"quorum_lost", harm.quorum_lost},
              {"outage_us", if_recovered(harm.outage)},
              {"shortest_outage_us", if_recovered(harm.shortest_outage)},
              {"cluster_down_us", if_recovered(harm.cluster_down)},
              {"lost_writes_us", harm.lost_writes.us},
              {"lost_bytes", rate_known ? Json(harm.lost_bytes) : Json()},
              {"data_loss", NameOf<'_'>(harm.data_loss)},
              {"aborted_syncs", harm.aborted_syncs},
              {"seed", harm.seed},
              {"clients", nullptr},
              {"slots_read_only", harm.slots_read_only},
              {"simulated", harm.simulated}};
  if (const std::optional<ClientOutcome>& clients = harm.clients) {
    out["clients"] = {{"requests", clients->requests},
                      {"errors", clients->errors},
                      {"error_time_us", clients->error_time.us},
                      {"slowest_us", clients->slowest.us},
                      {"unrecovered", clients->unrecovered}};
  }
  return out;
}

Json FindingJson(const Audit& audit, const Finding& finding, size_t rank) {
  constexpr const char* kEvents[] = {"none",       "loss",          "restart",  "full_restart",
                                     "shard_loss", "stale_replica", "full_sync"};
  const bool rate_known = HasWriteRate(audit);
  Json cases = Json::array();
  for (const Case& one : finding.group.cases) {
    Json& names = cases.emplace_back(Json::array());
    for (const size_t domain : one)
      names.push_back(audit.today.domains(finding.group.level)[domain].name);
  }
  const std::optional<Harm>& after = finding.after;
  return {{"rank", rank},
          {"event", kEvents[static_cast<size_t>(finding.event)]},
          {"level", NameOf(finding.group.level)},
          {"cases", std::move(cases)},
          {"title", TitleOf(audit, finding, 3)},
          {"reason", ReasonOf(audit, finding)},
          {"today", HarmJson(finding.today, finding.risk, rate_known)},
          {"after", after ? HarmJson(*after, finding.risk_after, rate_known) : Json()},
          {"change", after ? Json(NameOf(finding.change)) : Json()}};
}

Json HealthJson(const Audit& audit) {
  Json problems = Json::array();
  for (const Problem& problem : audit.facts.problems) {
    Json nodes = Json::array();
    for (const size_t node : problem.nodes) nodes.push_back(audit.facts.observed.nodes[node].label);
    problems.push_back({{"kind", problem.kind},
                        {"risk", NameOf(problem.risk)},
                        {"text", ProblemText(problem)},
                        {"nodes", std::move(nodes)}});
  }
  return problems;
}

Json AdviceJson(const Advice& item) {
  const Runbook& runbook = item.runbook;
  Json blocks = Json::array();
  for (const Block& block : runbook.blocks) {
    blocks.push_back({{"kind", NameOf(block.kind)},
                      {"text", block.text},
                      {"commands", block.commands},
                      {"expect", Json()}});
  }
  Json unverified = Json::array();
  for (const Claim claim : runbook.open.unverified) unverified.push_back(ClaimText(claim));
  const bool conditional = !runbook.open.conditions.empty();
  // A script may forward an item without the rest of the report.
  std::vector<std::string> note = {item.problem == nullptr ? "" : ProblemText(*item.problem),
                                   item.note, conditional ? "" : CautionOf(item)};
  std::erase(note, "");
  return {
      {"kind", NameOf(item.kind)},
      {"title", item.title},
      {"commands", conditional ? Script() : runbook.commands},
      {"note", absl::StrJoin(note, " ")},
      {"conditional",
       conditional ? Json{{"condition", CautionOf(item)}, {"commands", runbook.commands}} : Json()},
      {"remedy", runbook.name},
      {"destroys", runbook.destroys},
      {"withheld", runbook.open.violated},
      {"runbook", std::move(blocks)},
      {"step", item.step},
      {"unverified", std::move(unverified)},
      {"assumed", !item.assumed.empty()}};
}

Json NodesJson(const Audit& audit) {
  Json nodes = Json::array();
  const Placement& today = audit.today;
  const auto role = [](const PlacedNode& node) {
    return Json{{"shard", node.shard}, {"role", node.primary ? "primary" : "replica"}};
  };
  for (size_t i = 0; i < today.nodes.size(); ++i) {
    const PlacedNode& node = today.nodes[i];
    nodes.push_back({{"address", today.singles[i].name},
                     {"host", today.hosts.empty() || !today.hosts[node.host].known
                                  ? Json()
                                  : Json(today.hosts[node.host].name)},
                     {"zone", today.zones.empty() ? Json() : Json(today.zones[node.zone].name)},
                     {"up", node.up},
                     {"today", role(node)},
                     {"after", role(audit.after.nodes[i])}});
  }
  return nodes;
}

Json TimeoutJson(const TimeoutSearch& search) {
  Json candidates = Json::array();
  for (const TimeoutSearch::Candidate& candidate : search.candidates) {
    candidates.push_back(
        {{"node_timeout_us", candidate.node_timeout.us}, {"failures", candidate.failures}});
  }
  return {{"pause_us", search.pause.us},
          {"pauses", search.pauses},
          {"lowest_us", search.lowest ? Json(search.lowest->us) : Json()},
          {"advised_us", search.lowest ? Json(search.advised.us) : Json()},
          {"candidates", std::move(candidates)}};
}

Json ReplicationJson(const Audit& audit) {
  if (!audit.replication) return {};
  const auto events = [](const std::array<WriteCosts, kCount<ShardEvent>>& all) {
    Json out;
    for (size_t i = 0; i < kCount<ShardEvent>; ++i) {
      out[NameOf<'_'>(static_cast<ShardEvent>(i))] = {
          {"lost_writes", all[i].unknown > 0 ? Json() : Json(all[i].lost)},
          {"write_gap_us", all[i].resumed ? Json(all[i].longest_gap.us) : Json()},
          {"median_write_latency_us", all[i].median_latency.us}};
    }
    return out;
  };
  const ReplicationComparison& comparison = *audit.replication;
  return {{"primary", audit.today.singles[comparison.primary].name},
          {"reduced_to_shards",
           comparison.reduced_shards == 0 ? Json() : Json(comparison.reduced_shards)},
          {"writes_per_second", ReplicationComparison::kWritesPerS},
          {"asynchronous", events(comparison.asynchronous)},
          {"synchronous", events(comparison.synchronous)}};
}

}  // namespace

std::string AuditJson(const Audit& audit, std::string_view version) {
  const Summary summary = SummaryOf(audit);
  Json findings = Json::array();
  for (const Finding& finding : audit.findings) {
    findings.push_back(FindingJson(audit, finding, findings.size() + 1));
  }
  Json advice = Json::array();
  for (const Advice& item : AdviceOf(audit)) advice.push_back(AdviceJson(item));
  const ManagedService* const service = audit.facts.observed.service;
  const Json out = {
      {"schema_version", kAuditSchemaVersion},
      {"version", version},
      {"source", audit.facts.source},
      {"server", audit.facts.server},
      {"rules", audit.facts.scenario.rules},
      {"node_timeout_us", audit.node_timeout.us},
      {"risk", NameOf(audit.risk())},
      {"verdict", summary.verdict},
      {"findings", std::move(findings)},
      {"advice", std::move(advice)},
      {"additions", AdditionsOf(audit)},
      {"node_timeout_search", audit.timeout_search ? TimeoutJson(*audit.timeout_search) : Json()},
      {"sync_replication", !audit.facts.sync_directives.empty()},
      {"replication_comparison", ReplicationJson(audit)},
      {"nodes", NodesJson(audit)},
      {"seeds", audit.seeds},
      {"runs", audit.runs},
      {"cases_not_simulated", audit.omitted.cases},
      {"notes", summary.notes},
      {"status", summary.status},
      {"risk_after", NameOf(audit.risk_after())},
      {"health", HealthJson(audit)},
      {"unchecked", summary.unchecked},
      {"service", service == nullptr ? Json() : Json(service->option)}};
  return out.dump(2, ' ', false, Json::error_handler_t::replace) + "\n";
}

}  // namespace gossamer::sim::audit
