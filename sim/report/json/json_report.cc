#include "sim/report/json/json_report.h"

#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "nlohmann/json.hpp"
#include "sim/measure/impact.h"
#include "sim/measure/phases.h"
#include "sim/report/common/client_report.h"
#include "sim/report/common/impact_text.h"
#include "sim/report/common/processor_text.h"
#include "sim/scenario/schema/schema_table.h"

namespace gossamer::sim {
namespace {

using Json = nlohmann::ordered_json;

Json SinceOrNull(Instant start, std::optional<Instant> at) {
  return at ? Json((*at - start).us) : Json(nullptr);
}

Json NodeOrNull(NodeIndex node) { return node == NodeIndex{} ? Json(nullptr) : Json(node.value); }

Json Shares(Instant start, const ShareTimes& times) {
  Json out = Json::object();
  for (size_t i = 0; i < kShares.size(); ++i) {
    out[std::to_string(kShares[i])] = SinceOrNull(start, times[i]);
  }
  return out;
}

Json VictimJson(const IncidentTimes& incident, const VictimTimes& v, const NodeNames& names) {
  Json out = {{"node", v.node.value},
              {"name", names.Of(v.node.value)},
              {"shard", v.shard},
              {"role", v.was_primary ? "primary" : "replica"},
              {"shard_survives", v.has_survivor},
              {"slots", v.slots},
              {"first_pfail_us", SinceOrNull(incident.at, v.first_pfail)},
              {"first_fail_us", SinceOrNull(incident.at, v.first_fail)},
              {"first_fail_by", NodeOrNull(v.fail_by)},
              {"quorum_markers", v.quorum_markers},
              {"fail_known_us", Shares(incident.at, v.fail_known)},
              {"returned_us", SinceOrNull(incident.at, v.returned)}};
  if (!v.was_primary) return out;
  out["election_us"] = SinceOrNull(incident.at, v.election);
  out["elections"] = v.elections;
  out["promoted_us"] = SinceOrNull(incident.at, v.promoted);
  out["promoted"] = NodeOrNull(v.winner);
  out["votes"] = v.votes;
  out["slots_covered_us"] = SinceOrNull(incident.at, v.covered);
  out["covered_known_us"] = Shares(incident.at, v.covered_known);
  return out;
}

Json IncidentJson(const IncidentTimes& incident, const NodeNames& names) {
  Json victims = Json::array();
  Json victim_times = Json::array();
  for (const VictimTimes& victim : incident.victims) {
    victims.push_back(victim.node.value);
    victim_times.push_back(VictimJson(incident, victim, names));
  }
  Json out = {{"injected_us", incident.at.us},
              {"fault", FaultName(incident.fault)},
              {"victims", std::move(victims)},
              {"lost_shards", incident.lost_shards},
              {"first_pfail_us", SinceOrNull(incident.at, incident.FirstPfail())},
              {"first_fail_us", SinceOrNull(incident.at, incident.FirstFail())},
              {"all_fail_us", SinceOrNull(incident.at, incident.AllFail(2))},
              {"slots_covered_us", SinceOrNull(incident.at, incident.SlotsCovered())},
              {"cluster_ok_us", SinceOrNull(incident.at, incident.ClusterOk())},
              {"number", incident.number},
              {"text", incident.text},
              {"ended_us", SinceOrNull(incident.at, incident.ended)},
              {"primaries", incident.primaries()},
              {"observers", incident.observers},
              {"voting_primaries", incident.voters},
              {"voting_primaries_left", incident.voters_left},
              {"quorum", incident.quorum()},
              {"state_failed_us", SinceOrNull(incident.at, incident.state_failed)}};
  Json phases = Json::object();
  for (const Phase& phase : Phases()) {
    if (phase.of_incident == nullptr) continue;
    const std::optional<Duration> value = phase.of_incident(incident);
    phases[std::string(phase.key) + "_us"] = value ? Json(value->us) : Json(nullptr);
  }
  out["phases"] = std::move(phases);
  out["victim_times"] = std::move(victim_times);
  return out;
}

Json ProgressJson(const std::optional<Progress>& progress) {
  if (!progress) return {};
  return {{"moved_slots", progress->moved_slots},
          {"took_us", progress->took ? Json(progress->took->us) : Json()},
          {"gave_up", progress->gave_up}};
}

Json StepJson(const TimelineStep& step) {
  Json nodes = Json::array();
  for (const NodeIndex node : step.nodes) nodes.push_back(node.value);
  return {{"at_us", step.at.us},       {"what", step.word},
          {"text", step.text},         {"nodes", std::move(nodes)},
          {"refusals", step.refusals}, {"progress", ProgressJson(step.progress)}};
}

Json RangeJson(const SlotRange& range) { return {range.first, range.last}; }

Json OutageJson(const SlotOutage& outage) {
  Json ranges = Json::array();
  for (const SlotRange& range : outage.ranges) ranges.push_back(RangeJson(range));
  return {{"shard", outage.shard < 0 ? Json() : Json(outage.shard)},
          {"slots", outage.slots},
          {"ranges", std::move(ranges)},
          {"from_us", outage.from.us},
          {"until_us", outage.until ? Json(outage.until->us) : Json()},
          {"lost", outage.lost}};
}

Json RefusedTimeJson(const RefusedTime& refusal) {
  return {{"from_us", refusal.from.us},
          {"until_us", refusal.until ? Json(refusal.until->us) : Json()}};
}

Json SyncsJson(const std::optional<SyncTotals>& syncs) {
  if (!syncs) return {};
  return {{"partial", syncs->partial},
          {"full", syncs->full},
          {"aborted", syncs->aborted},
          {"longest_full_us", syncs->longest_full.us},
          {"unsynced_replicas", syncs->unsynced}};
}

Json RollingJson(const RollingRestart& restart) {
  return {{"number", restart.number},
          {"nodes", restart.nodes},
          {"restarted", restart.restarted},
          {"took_us", restart.took ? Json(restart.took->us) : Json()},
          {"longest_pause_us", restart.longest_pause.us},
          {"total_pause_us", restart.total_pause.us}};
}

template <class Items, class Make>
Json ArrayOf(const Items& items, Make make) {
  Json out = Json::array();
  for (const auto& item : items) out.push_back(make(item));
  return out;
}

Json ElectionsJson(const ElectionTotals& e) {
  Json refused = Json::object();
  for (size_t i = 0; i < e.votes_refused.size(); ++i) {
    refused[std::string(VoteRefusalName(static_cast<VoteRefusal>(i)))] = e.votes_refused[i];
  }
  const auto votes = [&](uint32_t per_mille) {
    const std::optional<int64_t> us = e.VotesUs(per_mille);
    return us ? Json(*us) : Json();
  };
  return {{"scheduled", e.scheduled},
          {"started", e.started},
          {"manual", e.manual},
          {"won", e.won},
          {"lost", e.lost()},
          {"retried", e.retried},
          {"expired", e.expired},
          {"restarted", e.restarted},
          {"takeovers", e.takeovers},
          {"votes_granted", e.votes_granted},
          {"votes", {{"median_us", votes(500)}, {"p99_us", votes(990)}, {"max_us", votes(1000)}}},
          {"votes_refused", std::move(refused)}};
}

struct TrafficJson {
  uint64_t messages = 0;
  uint64_t bytes = 0;
  uint64_t entries = 0;
  Json by_type = Json::object();
};

TrafficJson MakeTraffic(const TrafficTotals& traffic) {
  TrafficJson out;
  for (size_t i = 0; i <= kMessageTypes; ++i) {
    out.messages += traffic.messages[i];
    out.bytes += traffic.bytes[i];
    out.entries += traffic.entries[i];
    if (traffic.messages[i] == 0) continue;
    const std::string name =
        i == kMessageTypes ? "unknown" : std::string(MessageTypeName(static_cast<MessageType>(i)));
    out.by_type[name] = {{"messages", traffic.messages[i]},
                         {"bytes", traffic.bytes[i]},
                         {"entries", traffic.entries[i]}};
  }
  return out;
}

Json NeedlessJson(const NeedlessFailover& failover) {
  return {{"at_us", failover.at.us},
          {"primary", failover.primary.value},
          {"successor", failover.successor.value},
          {"primary_was", failover.paused ? "paused" : "slow"}};
}

Json ImpactJson(const Outcome& impact) {
  const std::optional<ClientOutcome>& clients = impact.clients;
  const bool writes = impact.lost_bytes.has_value();
  return {{"text", ImpactText(impact)},
          {"primaries", impact.primaries},
          {"primaries_down", impact.primaries_down},
          {"slots_out", impact.slots_out},
          {"slots_out_median_us", impact.out_median.us},
          {"slots_out_worst_us", impact.out_worst.us},
          {"slots_out_at_end", impact.slots_out_at_end},
          {"refused_us", impact.refused.us},
          {"refused_at_end", impact.refused_at_end},
          {"lost_shards", impact.lost_shards},
          {"emptied_shards", impact.emptied_shards},
          {"lost_bytes", writes ? Json(*impact.lost_bytes) : Json(nullptr)},
          {"lost_writes_us", writes ? Json(impact.lost_writes.us) : Json(nullptr)},
          {"service", RecoveryName(impact.service())},
          {"unserved_slots", impact.slots_unserved},
          {"unserved_ranges", ArrayOf(impact.details.unserved, RangeJson)},
          {"unserved_shards", impact.unserved_shards},
          {"cause", impact.cause},
          {"relapses", impact.relapses},
          {"primaries_restarted", impact.primaries_restarted},
          {"needless_failovers", ArrayOf(impact.details.needless_failovers, NeedlessJson)},
          {"clients", clients ? Json(RecoveryName(clients->recovery())) : Json()},
          {"clients_unrecovered", clients ? Json(clients->unrecovered) : Json()},
          {"slots_out_peak", impact.slots_out_peak},
          {"recovery_us", impact.recovery_time ? Json(impact.recovery_time->us) : Json()},
          {"peak_hanging", clients ? Json(clients->peak_hanging) : Json()}};
}

Json ExpectationsJson(const RunReport& report) {
  Json out = Json::array();
  for (const ExpectationResult& result : report.expectations) {
    out.push_back({{"expect", report.scenario.expect[result.index].text},
                   {"verdict", VerdictName(result.verdict)},
                   {"reason", result.reason}});
  }
  return out;
}

Json ViolationsJson(const RunReport& report) {
  Json violations = Json::array();
  for (const Violation& violation : report.violations) {
    violations.push_back(
        {{"invariant", violation.invariant}, {"at_us", violation.at.us}, {"text", violation.text}});
  }
  return violations;
}

Json BinaryJson(const RunReport& report) {
  Json failures = Json::array();
  for (const ProgramFailure& failure : report.result.program_failures) {
    failures.push_back({{"node", failure.node.value},
                        {"at_us", failure.at.us},
                        {"text", failure.text},
                        {"exemption", failure.exemption},
                        {"backtrace", failure.backtrace}});
  }
  return {{"programs", RulesText(report)}, {"failures", std::move(failures)}};
}

Json InvariantJson(const InvariantCases& invariant) {
  Json exemptions = Json::array();
  for (const auto& [reason, count] : invariant.cases.exemptions) {
    exemptions.push_back({{"reason", reason}, {"count", count}});
  }
  return {{"invariant", invariant.name},
          {"verdict", VerdictName(invariant.verdict())},
          {"judged", invariant.cases.judged},
          {"exemptions", std::move(exemptions)}};
}

Json MemoryJson(const MemoryByKind& m) {
  return {{"peer_tables", m.peer_tables},
          {"failure_reports", m.failure_reports},
          {"slot_maps", m.slot_maps},
          {"connections", m.connections},
          {"messages", m.messages},
          {"shared_facts", m.shared_facts},
          {"names", m.names},
          {"events", m.events}};
}

}  // namespace

Json BugsJson(const RunReport& report) {
  Json bugs = Json::array();
  for (const Bug bug : report.bugs) bugs.push_back(InfoOf(bug).name);
  return bugs;
}

Json JsonReport(const RunReport& report) {
  TrafficJson traffic = MakeTraffic(report.result.traffic);
  Json incidents = ArrayOf(
      report.incidents, [&](const IncidentTimes& one) { return IncidentJson(one, report.names); });
  Json json = {{"schema_version", kReportSchemaVersion},
               {"scenario", report.scenario.name},
               {"seed", report.seed},
               {"rules", report.rules},
               {"cpu", CpuText(report.cpu)},
               {"transport", TransportName(report.transport)},
               {"build", report.environment.build},
               {"digest", DigestText(report.result.digest)},
               {"verdict", VerdictName(report.verdict)},
               {"virtual_us", report.virtual_us()},
               {"wall_us", report.environment.wall_us},
               {"peak_rss_bytes", report.environment.peak_rss_bytes},
               {"messages", traffic.messages},
               {"entries", traffic.entries},
               {"incidents", std::move(incidents)},
               {"expectations", ExpectationsJson(report)},
               {"violations", ViolationsJson(report)},
               {"violation_count", report.violation_count},
               {"invariants", ArrayOf(report.invariants, InvariantJson)},
               {"bugs", BugsJson(report)},
               {"reasons", report.reasons},
               {"warnings", report.warnings},
               {"timeline", ArrayOf(report.steps, StepJson)},
               {"end", RunEndName(report.result.end)},
               {"version", report.environment.version},
               {"file", report.scenario.file},
               {"scenario_hash", report.environment.scenario_hash},
               {"nodes", report.scenario.node_count()},
               {"node_names", report.names.all()},
               {"live_nodes", report.live_nodes},
               {"node_timeout_us", report.node_timeout.us},
               {"bytes", traffic.bytes},
               {"traffic", std::move(traffic.by_type)},
               {"events", report.result.traffic.events},
               {"connects", report.result.traffic.connects},
               {"shadow_checked", report.result.traffic.shadow_checked},
               {"codec_mismatches", report.result.codec_mismatches},
               {"elections", ElectionsJson(report.elections)},
               {"failovers_judged", report.failovers_judged},
               {"failovers_excused", report.failovers_excused},
               {"false_fails", report.false_fails},
               {"false_pfails", report.false_pfails},
               {"unavailable_slot_us", report.unavailability.survivors},
               {"lost_slot_us", report.unavailability.lost},
               {"impact", ImpactJson(OutcomeOf(report))},
               {"clients", ClientsJson(report)},
               {"outages", ArrayOf(report.outages, OutageJson)},
               {"refusals", ArrayOf(report.refusals, RefusedTimeJson)},
               {"rolling_restarts", ArrayOf(report.rolling_restarts, RollingJson)},
               {"syncs", SyncsJson(report.syncs)},
               {"memory", MemoryJson(report.result.memory)},
               {"processors", ProcessorJson(report)}};
  if (report.programs != nullptr) json["binary"] = BinaryJson(report);
  return json;
}

}  // namespace gossamer::sim
