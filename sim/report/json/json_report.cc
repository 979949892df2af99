#include "sim/report/json/json_report.h"

#include <algorithm>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sim/measure/outcome_text.h"
#include "sim/measure/phase_facts.h"
#include "sim/measure/phases.h"
#include "sim/measure/processor_load.h"
#include "sim/report/common/client_report.h"
#include "sim/report/common/impact_text.h"
#include "sim/report/common/processor_text.h"
#include "sim/report/json/invariant_fields.h"
#include "sim/report/json/json_fields.h"
#include "sim/report/json/program_fields.h"
#include "sim/report/json/report_schema.h"
#include "sim/scenario/expect/run_values.h"
#include "sim/scenario/schema/schema_table.h"

namespace gossamer::sim {
namespace {

using Json = nlohmann::ordered_json;

template <class T>
std::optional<T> ValueIf(bool present, T value) {
  return present ? std::optional(value) : std::nullopt;
}

std::string_view AboutValue(std::string_view name) { return RunValueNamed(name).about; }

Json CountsSchema() { return ListOf(FormSchema(Form::kCount)); }

Json RangeSchema() {
  Json range = Nodes("first and last, inclusive");
  range["minItems"] = range["maxItems"] = 2;
  return range;
}

// ---- Incidents ----

auto SinceInjection(const IncidentTimes& incident) {
  return [start = incident.at](std::optional<Instant> at) {
    return ValueIf(at.has_value(), at.value_or(start) - start);
  };
}

void VictimFields(const VictimTimes& v, const IncidentTimes& incident, const NodeNames& names,
                  JsonFields& out) {
  const auto since = SinceInjection(incident);
  const auto shares = [&](const ShareTimes& times, JsonFields& by) {
    for (size_t i = 0; i < kShares.size(); ++i)
      by.Add(std::to_string(kShares[i]), since(times[i]), "");
  };
  out.Define("victim");
  out.Add("node", v.node, "index of the node");
  out.Add("name", names.Of(v.node.value), "node ID and address; empty without a layout");
  out.Add("shard", v.shard, "its shard at the start of the run");
  out.Add("role", v.was_primary ? "primary" : "replica", "its role before the fault",
          Words({"primary", "replica"}));
  out.Add("shard_survives", v.has_survivor, "whether its shard has a live node left");
  out.Add("slots", v.slots, "slots that it owned");
  out.Add("first_pfail_us", since(v.first_pfail), "time until an observer marked it PFAIL");
  out.Add("first_fail_us", since(v.first_fail), "time until an observer marked it FAIL");
  out.Add("first_fail_by", ValueIf(v.fail_by != NodeIndex{}, v.fail_by),
          "the first observer that marked it FAIL");
  out.Add("quorum_markers", v.quorum_markers, "nodes that reached the FAIL quorum themselves");
  out.Object("fail_known_us", v.fail_known,
             "time until this percentage of the observers marked it FAIL", shares);
  out.Add("returned_us", since(v.returned), "time until it was live and reachable again");
  if (!out.OnlyIf("role", "primary")) return;
  out.Add("election_us", since(v.election), "time until a replica first requested votes");
  out.Add("elections", v.elections, "elections started to replace it");
  out.Add("promoted_us", since(v.promoted), "time until a replica was promoted");
  out.Add("promoted", ValueIf(v.winner != NodeIndex{}, v.winner), "the promoted replica");
  out.Add("votes", static_cast<uint64_t>(v.votes), "votes for the promoted replica");
  out.Add("slots_covered_us", since(v.covered), "time until its slots were served again");
  out.Object("covered_known_us", v.covered_known,
             "time until this percentage of the observers saw its slots covered", shares);
}

void IncidentFields(const IncidentTimes& i, const NodeNames& names, JsonFields& out) {
  const auto since = SinceInjection(i);
  std::vector<NodeIndex> victims(i.victims.size());
  std::ranges::transform(i.victims, victims.begin(), &VictimTimes::node);
  out.Define("incident");
  out.Add("injected_us", i.at, "time of the fault, from the start of the run");
  out.Add("fault", FaultName(i.fault), "name of the fault");
  out.Add("victims", victims, "indexes of the nodes that its target selected");
  out.Add("lost_shards", i.lost_shards, "shards without a live node left", CountsSchema());
  out.Add("first_pfail_us", since(i.FirstPfail()), "time until any victim was marked PFAIL");
  out.Add("first_fail_us", since(i.FirstFail()), "time until any victim was marked FAIL");
  out.Add("all_fail_us", since(i.AllFail(2)), "time until all observers marked all victims FAIL");
  out.Add("slots_covered_us", since(i.SlotsCovered()),
          "time until the victims' slots were served again; 0 if no failover was needed");
  out.Add("cluster_ok_us", since(i.ClusterOk()), "time until all observers had cluster_state:ok");
  out.Add("number", i.number, "position in the timeline, from 0");
  out.Add("text", i.text, "description of the fault and its target");
  out.Add("ended_us", since(i.ended), "time until the fault ended");
  out.Add("primaries", i.primaries(), "victims that were primaries");
  out.Add("observers", i.observers, "live nodes other than the victims");
  out.Add("voting_primaries", i.voters, "primaries with slots before the fault");
  out.Add("voting_primaries_left", i.voters_left, "live primaries with slots after the fault");
  out.Add("quorum", i.quorum(), "votes that a FAIL or an election needs");
  out.Add("state_failed_us", since(i.state_failed),
          "time until an observer had cluster_state:fail");
  out.Object("phases", "time until each phase of the failover", [&](JsonFields& phases) {
    for (const Phase& phase : Phases()) {
      if (phase.of_incident == nullptr) continue;
      phases.Add(std::string(phase.key) + "_us", phase.of_incident(i), phase.label);
    }
  });
  out.List("victim_times", i.victims, "details of each victim",
           [&](const VictimTimes& v, JsonFields& one) { VictimFields(v, i, names, one); });
}

void ElectionFields(const ElectionTotals& e, JsonFields& out) {
  out.Add("scheduled", e.scheduled, "elections scheduled");
  out.Add("started", e.started, AboutValue("elections"));
  out.Add("manual", e.manual, "elections started by manual failovers");
  out.Add("won", e.won, AboutValue("elections-won"));
  out.Add("lost", e.lost(), "elections started but not won");
  out.Add("retried", e.retried, "repeated attempts of a replica to replace the same primary");
  out.Add("expired", e.expired, AboutValue("elections-expired"));
  out.Add("restarted", e.restarted, AboutValue("elections-restarted"));
  out.Add("takeovers", e.takeovers, "promotions without an election");
  out.Add("votes_granted", e.votes_granted, "votes granted");
  out.Object("votes", "time from the vote request to the quorum", [&](JsonFields& votes) {
    votes.Add("median_us", e.VotesUs(500), "median over won elections");
    votes.Add("p99_us", e.VotesUs(990), "p99 over won elections");
    votes.Add("max_us", e.VotesUs(1000), "maximum over won elections");
  });
  out.Object("votes_refused", "votes refused, by reason", [&](JsonFields& by) {
    for (size_t i = 0; i < e.votes_refused.size(); ++i) {
      by.Add(NameOf(static_cast<VoteRefusal>(i)), e.votes_refused[i], "");
    }
  });
}

// ---- Service ----

void NeedlessFields(const NeedlessFailover& failover, JsonFields& out) {
  out.Add("at_us", failover.at, "time of the election win, from the start of the run");
  out.Add("primary", failover.primary, "the node that was replaced");
  out.Add("successor", failover.successor, "the node that replaced it");
  out.Add("primary_was", failover.paused ? "paused" : "slow",
          "why the primary appeared to have failed", Words({"paused", "slow"}));
}

void ImpactFields(const Outcome& o, JsonFields& out) {
  const bool workload = o.clients.has_value();
  const ClientOutcome clients = o.clients.value_or(ClientOutcome());
  Json recoveries = kNamesOf<Recovery>;
  out.Add("text", ImpactText(o), "summary in a few sentences");
  out.Add("primaries", o.primaries, "primaries with slots at the first fault");
  out.Add("primaries_down", o.primaries_down, "primaries that went down, including successors");
  out.Add("slots_out", o.slots_out, "slots that had no server at some time");
  out.Add("slots_out_median_us", o.out_median,
          "median outage of the slots that recovered; if none did, up to the end of the run");
  out.Add("slots_out_worst_us", o.out_worst, "longest outage of the same slots");
  out.Add("slots_out_at_end", o.slots_out_at_end, "slots that have no server at the end");
  out.Add("refused_us", o.refused, AboutValue("refused"));
  out.Add("refused_at_end", o.refused_at_end,
          "whether at least half of the live nodes refuse all requests at the end");
  out.Add("lost_shards", o.lost_shards, AboutValue("lost-shards"), CountsSchema());
  out.Add("emptied_shards", o.emptied_shards, AboutValue("emptied-shards"), CountsSchema());
  out.Add("lost_bytes", o.lost_bytes, AboutValue("lost-bytes"));
  out.Add("lost_writes_us", ValueIf(o.lost_bytes.has_value(), o.lost_writes),
          AboutValue("lost-writes"));
  out.Add("service", NameOf(o.service()), "whether service recovered and stayed up",
          Words(recoveries));
  out.Add("unserved_slots", o.slots_unserved, AboutValue("unserved-slots"));
  out.Add("unserved_ranges", o.details.unserved, "unserved slot ranges", ListOf(RangeSchema()));
  out.Add("unserved_shards", o.unserved_shards,
          "shards without a server at the end, or else those that refuse requests", CountsSchema());
  out.Add("cause", o.cause, "cause of the oldest ongoing outage; empty if all slots are served");
  out.Add("relapses", o.relapses,
          "times that service went down again without a new fault or action");
  out.Add("primaries_restarted", o.primaries_restarted,
          "primaries that an action killed and restarted immediately");
  out.List("needless_failovers", o.details.needless_failovers, AboutValue("needless-failovers"),
           NeedlessFields);
  recoveries.push_back(nullptr);
  out.Add("clients", ValueIf(workload, NameOf(clients.recovery())),
          "whether the clients recovered; null without a workload", {{"enum", recoveries}});
  out.Add("clients_unrecovered", ValueIf(workload, clients.unrecovered),
          AboutValue("client-unrecovered"));
  out.Add("slots_out_peak", o.slots_out_peak, "peak number of slots without a server");
  out.Add("recovery_us", o.recovery_time,
          "longest time from a fault until every slot was served and no request failed or hung; "
          "null if the run does not recover");
  out.Add("peak_hanging", ValueIf(workload, clients.peak_hanging),
          "peak number of requests that had waited for over a second, sampled");
  out.Add("damage", WordsOf(DamageOf(o).Headline()).key, "the most serious kind of damage");
  out.Add("single_copy_shards", o.copies.single, AboutValue("single-copy-shards"), CountsSchema());
  out.Add("unsynced_shards", o.copies.unsynced, AboutValue("unsynced-shards"), CountsSchema());
  out.Add("failed_operations", o.failed_operations, AboutValue("failed-operations"));
  out.Add("write_downtime_us", o.write_downtime, AboutValue("write-downtime"));
  out.Add("read_downtime_us", o.read_downtime, AboutValue("read-downtime"));
  out.Add("downtime_cause", o.downtime_cause, "why it outlasts the outage of slots; may be empty");
  out.Add("loss_window_us", ValueIf(workload || o.lost_bytes, o.loss_window),
          AboutValue("loss-window"));
  out.Add("lost_initial_keys", o.lost_initial_keys, AboutValue("lost-initial-keys"));
  out.Add("unverified_shards", o.unverified_shards, AboutValue("unverified-shards"),
          CountsSchema());
}

void OutageFields(const SlotOutage& outage, JsonFields& out) {
  out.Add("shard", ValueIf(outage.shard >= 0, static_cast<uint64_t>(outage.shard)),
          "shard that owns the slots; null if it is not running");
  out.Add("slots", outage.slots, "number of slots");
  out.Add("ranges", outage.ranges, "slot ranges, in ascending order", ListOf(RangeSchema()));
  out.Add("from_us", outage.from, "start of the outage, from the start of the run");
  out.Add("until_us", outage.until,
          "when half of the live nodes knew a server for the slots again");
  out.Add("lost", outage.lost, "whether no live node has the slots at the end");
}

void RefusalFields(const RefusedTime& refusal, JsonFields& out) {
  out.Add("from_us", refusal.from, "start of the period, from the start of the run");
  out.Add("until_us", refusal.until, "end of the period; null if it lasts to the end of the run");
}

void ProgressFields(const Progress& progress, JsonFields& out) {
  out.Add("moved_slots", progress.moved_slots, "slots that have a new owner");
  out.Add("took_us", progress.took, "time until it finished or gave up; null if still running");
  out.Add("gave_up", progress.gave_up, "whether it stopped at an error, which `refusals` lists");
}

void TimelineFields(const TimelineStep& step, JsonFields& out) {
  StepFields(step, out);
  out.ObjectOrNull("progress", step.progress,
                   "progress of scaling or a timed slot migration; otherwise null", ProgressFields);
}

void RollingFields(const RollingRestart& restart, JsonFields& out) {
  out.Add("number", restart.number, "position in the timeline, from 0");
  out.Add("nodes", restart.nodes, "nodes to restart");
  out.Add("restarted", restart.restarted, "nodes restarted");
  out.Add("took_us", restart.took, "time until the last node was ready; null if unfinished");
  out.Add("longest_pause_us", restart.longest_pause, "longest single write pause of any shard");
  out.Add("total_pause_us", restart.total_pause, "total write pause of the worst shard");
}

void SyncFields(const SyncTotals& syncs, JsonFields& out) {
  out.Add("partial", syncs.partial, AboutValue("partial-syncs"));
  out.Add("full", syncs.full, AboutValue("full-syncs"));
  out.Add("aborted", syncs.aborted, AboutValue("aborted-syncs"));
  out.Add("longest_full_us", syncs.longest_full, "duration of the longest completed full sync");
  out.Add("unsynced_replicas", syncs.unsynced, AboutValue("unsynced-replicas"));
}

// ---- Clients ----

void HistoryCheckFields(const InvariantVerdict& check, JsonFields& out) {
  out.Add("invariant", check.name(), "name of the invariant");
  out.Add("judged", check.judged, "cases checked");
  out.Add("excused", check.exempt(), "cases skipped because no guarantee applies");
}

void MixedFields(const RunReport& run, const MixedResult& mixed, JsonFields& out) {
  out.Add("commands", mixed.commands, "commands that the mixed clients sent");
  out.Add("refused", mixed.refused, "commands that were rejected without being executed");
  out.Add("unanswered", mixed.unanswered, "commands that got no reply");
  out.List("checks", run.mixed_checks, "checks of the command history", HistoryCheckFields);
}

void ErrorTimeFields(const ErrorTime& period, JsonFields& out) {
  out.Add("from_us", period.from, "when the first failed request began");
  out.Add("until_us", period.to, "when the last request failed");
  out.Add("errors", period.errors, "failed requests");
}

void LostWriteFields(const LostWrite& write, JsonFields& out) {
  out.Add("key", write.key, "name of the key");
  out.Add("node", write.node, "node that held the write");
  out.Add("acknowledged_us", write.acknowledged_at, "when the client received the reply");
}

void ClientFields(const RunReport& run, const ClientResult& c, JsonFields& out) {
  const auto latency = [&](uint32_t percent) {
    return static_cast<int64_t>(c.latency.QuantileUs(percent));
  };
  out.Add("requests", c.requests, "requests that succeeded or failed");
  out.Add("writes", c.writes, "requests that were writes");
  out.Add("retried", c.retried, "requests that succeeded after an error");
  out.Add("redirected", c.redirected, "requests that followed MOVED or ASK");
  out.Add("waiting", c.waiting, "requests that are pending at the end");
  out.Add("hanging", c.hanging, AboutValue("client-waiting"));
  out.Add("longest_wait_us", c.longest_wait, "age of the oldest pending request");
  out.Object("errors", "failed requests, by kind of error", [&](JsonFields& by) {
    for (size_t i = 0; i < kCount<ClientError>; ++i)
      by.Add(kNamesOf<ClientError>[i], c.errors[i], "");
  });
  out.Add("error_time_us", c.error_time(), AboutValue("client-error-time"));
  out.List("error_times", c.error_times, "periods with errors less than a second apart",
           ErrorTimeFields);
  out.Add("latency_p50_us", latency(50), "median latency of successful requests");
  out.Add("latency_p99_us", latency(99), AboutValue("client-latency-p99"));
  out.Add("latency_max_us", static_cast<int64_t>(c.latency.max_us()),
          "maximum latency of successful requests");
  out.Add("acknowledged", c.acknowledged, "acknowledged writes");
  out.Add("lost", ValueIf(c.lost > 0 || c.unknown == 0, c.lost),
          "acknowledged writes that are gone, except by eviction; null instead of 0 if some are "
          "unknown");
  out.Add("unknown", c.unknown, AboutValue("client-unknown-writes"));
  out.List("lost_writes", c.lost_writes, "the first lost writes", LostWriteFields);
  out.Add("out_of_reach", c.out_of_reach,
          "acknowledged writes that are not known to be lost, but are not served at the end");
  out.Add("stale_reads", c.stale_reads, AboutValue("client-stale-reads"));
  out.Add("stalest_us", c.stalest, "age of the oldest acknowledged write that a read missed");
  out.ObjectOrNull("mixed", c.mixed, "results of the mixed clients, if any",
                   std::bind_front(MixedFields, std::cref(run)));
  out.List("durability", run.strict_checks, "empty unless no_lost_write is checked",
           HistoryCheckFields);
  out.Add("evicted", c.evicted, AboutValue("client-evicted-writes"));
}

// ---- Resources ----

void UtilisationFields(const Utilisation& u, JsonFields& out) {
  out.Add("min_ppm", u.min_ppm, "least busy node, in parts per million of a core");
  out.Add("mean_ppm", u.mean_ppm, "mean of all nodes");
  out.Add("max_ppm", u.max_ppm, "busiest node");
}

void DelayFields(const DelayHistogram& delay, JsonFields& out) {
  out.Add("inputs", delay.count(), "inputs handled");
  out.Add("mean_us", delay.mean_us(), "mean delay, rounded down");
  out.Add("p99_us", delay.QuantileUs(99), "p99 delay, overestimated by at most 1/32");
  out.Add("max_us", delay.max_us(), "maximum delay");
}

void ProcessorFields(const ProcessorLoad& load, const RunReport& run, JsonFields& out) {
  const CpuSpec& cpu = run.cpu;
  out.Add("preset", cpu.preset, "name of the CPU cost model");
  out.Add("scale_percent", cpu.scale_percent, "scaling of CPU-bound costs");
  out.Add("memory_scale_percent", cpu.memory_scale_percent, "scaling of memory-bound costs");
  out.Add("background_ppm", cpu.background.value, "share of each core used by other processes");
  out.Add("cores_per_machine", cpu.cores_per_machine, "0 if each node has its own core");
  out.Add("nodes_per_machine", cpu.nodes_per_machine, "nodes that share a machine's cores");
  out.Add("shared_cache", cpu.shared_cache, "whether waiting nodes migrate to idle cores");
  out.Object("utilisation", load.whole, "CPU utilisation over the run", UtilisationFields);
  out.ObjectOrNull("utilisation_before", load.before,
                   "CPU utilisation before the first fault or action", UtilisationFields);
  out.Object("busiest_second", AboutValue("utilisation-peak"), [&](JsonFields& busiest) {
    busiest.Add("node", load.busiest_node, "index of the node");
    busiest.Add("second", load.busiest_second, "second of the run, from 0");
    busiest.Add("busy_us", load.busiest_us, "CPU time used in that second");
  });
  out.Object("queue_delay", load.delay, AboutValue("queue-delay"), DelayFields);
  out.Object("queue_delay_before", run.load.delay.before,
             "queue delay before the first fault or action", DelayFields);
  out.Object("queue_delay_after", run.load.delay.after,
             "queue delay from the first fault or action on", DelayFields);
}

void MemoryFields(const MemoryByKind& m, JsonFields& out) {
  out.Add("peer_tables", m.peer_tables, "node tables");
  out.Add("failure_reports", m.failure_reports, "failure reports");
  out.Add("slot_maps", m.slot_maps, "slot ownership maps");
  out.Add("connections", m.connections, "links and connections");
  out.Add("messages", m.messages, "messages in flight");
  out.Add("shared_facts", m.shared_facts, "node metadata shared between node tables");
  out.Add("names", m.names, "node IDs");
  out.Add("events", m.events, "the event queue");
}

void AddTrafficByType(const TrafficTotals& traffic, JsonFields& out) {
  size_t type = 0;
  const auto fields = [&](JsonFields& one) {
    one.Add("messages", traffic.messages[type], AboutValue("messages"));
    one.Add("bytes", traffic.bytes[type], AboutValue("bytes"));
    one.Add("entries", traffic.entries[type], AboutValue("entries"));
  };
  Json unused;
  const Json schema = {{"type", "object"},
                       {"additionalProperties", JsonFields::Schema(fields, &unused)}};
  Json by_type = Json::object();
  for (; type <= kMessageTypes; ++type) {
    if (traffic.messages[type] == 0) continue;
    const std::string name(type == kMessageTypes ? "unknown"
                                                 : MessageTypeName(static_cast<MessageType>(type)));
    by_type[name] = JsonFields::Value(fields);
  }
  out.Add("traffic", by_type, "cluster bus traffic, by message type", schema);
}

// ---- A run ----

void ViolationFields(const Violation& violation, JsonFields& out) {
  out.Add("invariant", violation.name(), "name of the invariant");
  out.Add("at_us", violation.at - Instant{}, "time from the start of the run");
  out.Add("text", violation.text, "description of the violation");
}

// A run and a summary of seeds share these.
void IdentityFields(const RunReport& run, const Digest& digest, Verdict verdict, JsonFields& out) {
  out.Add("cpu", CpuText(run.cpu), "CPU cost model");
  out.Add("transport", NameOf(run.transport), "how bus messages were passed",
          Words(kNamesOf<Transport>));
  out.Add("build", run.environment.build, "build ID of the simulator");
  out.Add("digest", DigestText(digest), "identical for the same scenario, seeds and rules",
          {{"type", "string"}, {"pattern", "^[0-9a-f]{32}$"}});
  out.Add("verdict", verdict, "overall result");
}

void CheckFields(const RunReport& run, JsonFields& out) {
  out.List("expectations", run.expectations, "results of `expect`, or of the defaults",
           [&](const ExpectationResult& result, JsonFields& one) {
             one.Add("expect", run.scenario.expect[result.index].text, "the expectation");
             one.Add("verdict", result.verdict, "whether it was met");
             one.Add("reason", result.reason, "what was measured");
           });
  out.List("violations", run.violations, "the first violations of each invariant", ViolationFields);
  out.Add("violation_count", run.violation_count, AboutValue("violations"));
  out.List("invariants", run.invariants, "cases checked, by invariant", InvariantFields);
  out.Add("bugs", BugsJson(run), "planted bugs", ListOf(FormSchema(Form::kText)));
  out.Add("reasons", run.reasons, "why the run did not pass");
  out.Add("warnings", run.warnings, "problems that remain at the end of a run that did not fail");
}

void DetailFields(const RunReport& run, JsonFields& out) {
  out.ObjectOrNull("clients", run.result.clients, "null without a workload",
                   std::bind_front(ClientFields, std::cref(run)));
  out.List("outages", run.outages, "periods in which slots had no server, by shard", OutageFields);
  out.List("refusals", run.refusals,
           "periods in which at least half of the live nodes refused all requests", RefusalFields);
  out.List("rolling_restarts", run.rolling_restarts, "result of each one", RollingFields);
  out.ObjectOrNull("syncs", run.syncs, "replica synchronizations; null without `data`", SyncFields);
  out.Object("memory", run.result.memory, "peak memory of the simulator, in bytes", MemoryFields);
  out.ObjectOrNull(
      "processors", LoadOf(run.load, run.result.ended_at),
      "CPU load of the nodes; null without a CPU cost model",
      [&](const ProcessorLoad& load, JsonFields& one) { ProcessorFields(load, run, one); });
  ProgramFields(run, out);
}

void RunFields(const RunReport& run, JsonFields& out) {
  const MeasuredValues measured(run);
  const auto add = [&](const RunValue& value) {
    out.Add(value.Key(), measured.Get(value.name), value.about, FormSchema(Form::kCount));
  };
  const TrafficTotals& traffic = run.result.traffic;
  out.Define("run");
  out.Add("schema_version", kReportSchemaVersion, "format version",
          {{"const", kReportSchemaVersion}});
  out.Add("scenario", run.scenario.name, "name of the scenario");
  out.Add("seed", run.seed, "seed of all random choices");
  out.Add("rules", run.rules, "release whose rules the nodes followed");
  IdentityFields(run, run.result.digest, run.verdict, out);
  out.Add("virtual_us", run.result.ended_at, "simulated time");
  out.Add("wall_us", run.environment.wall_us, "wall-clock time; not deterministic");
  out.Add("peak_rss_bytes", run.environment.peak_rss_bytes, "peak RSS; not deterministic");
  add(RunValueNamed("messages"));
  add(RunValueNamed("entries"));
  out.List("incidents", run.incidents, "faults that took nodes down or cut them off",
           [&](const IncidentTimes& i, JsonFields& one) { IncidentFields(i, run.names, one); });
  CheckFields(run, out);
  out.List("timeline", run.steps, "faults and actions as executed", TimelineFields);
  out.Add("end", NameOf(run.result.end), "why the run ended", Words(kNamesOf<RunEnd>));
  out.Add("version", run.environment.version, "version of the simulator");
  out.Add("file", run.scenario.file, "path of the scenario file");
  out.Add("scenario_hash", run.environment.scenario_hash, "hash of the file, 16 hex digits");
  out.Add("nodes", static_cast<uint64_t>(run.scenario.node_count()), "nodes in the cluster");
  out.Add("node_names", run.names.all(), "ID and address of each node; empty without a layout");
  add(RunValueNamed("live-nodes"));
  out.Add("node_timeout_us", run.node_timeout, "cluster-node-timeout");
  add(RunValueNamed("bytes"));
  AddTrafficByType(traffic, out);
  out.Add("events", traffic.events, "simulator events");
  out.Add("connects", traffic.connects, "connections opened");
  out.Add("shadow_checked", traffic.shadow_checked, "messages checked by --transport shadow");
  out.Add("codec_mismatches", run.result.codec_mismatches, "messages that the codec changed");
  out.Object("elections", run.elections, "totals of all elections", ElectionFields);
  std::ranges::for_each(RunValuesIn(&ValueUses::json), add);
  out.Object("impact", measured.outcome(), "effect of the faults on users", ImpactFields);
  DetailFields(run, out);
}

// ---- Several seeds ----

void SeedPhaseFields(const SeedPhase& phase, JsonFields& out) {
  const bool any = !phase.values.empty();
  out.Add("incident", phase.incident, "index into a run's incidents");
  PhaseField(phase.key, out);
  out.Add("runs", phase.values.size(), "seeds in which the phase occurred");
  out.Add("missing", phase.missing, "seeds in which the phase did not occur");
  QuantileFields(phase.values, {0, 50, 90, 99, 100}, out);
  out.Add("min_seed", ValueIf(any, phase.min_seed), "first seed with the minimum");
  out.Add("max_seed", ValueIf(any, phase.max_seed), "first seed with the maximum");
}

void RecoveryFields(const std::vector<Recovery>& seeds, JsonFields& out) {
  for (size_t i = 0; i < kCount<Recovery>; ++i) {
    const auto recovery = static_cast<Recovery>(i);
    out.Add(NameOf(recovery), static_cast<size_t>(std::ranges::count(seeds, recovery)), "");
  }
}

void SeedsFields(const SeedsReport& summary, JsonFields& out) {
  const RunReport& first = summary.first();
  std::vector<Recovery> service;
  std::vector<Recovery> clients;
  for (const SeedImpact& seed : summary.impacts) {
    service.push_back(seed.impact.service());
    if (seed.impact.clients || seed.impact.application)
      clients.push_back(seed.impact.all_clients());
  }
  out.Define("seeds");
  out.Add("schema_version", kReportSchemaVersion, "format version",
          {{"const", kReportSchemaVersion}});
  out.Add("scenario", first.scenario.name, "name of the scenario");
  out.Add("seeds", std::vector{first.seed, summary.last_seed}, "", RangeSchema());
  out.Add("rules", first.rules, "release whose rules the nodes followed");
  out.Add("bugs", BugsJson(first), "planted bugs", ListOf(FormSchema(Form::kText)));
  IdentityFields(first, summary.digest, summary.verdict, out);
  out.Add("impact", ImpactText(summary.impacts), "effect of the faults on users, over all seeds");
  out.Add("warnings", summary.Warnings(), "problems that remain in runs that did not fail");
  out.Object("service", service, "number of seeds, by whether service recovered", RecoveryFields);
  out.ObjectOrNull("clients", ValueIf(!clients.empty(), clients),
                   "number of seeds, by whether the clients recovered", RecoveryFields);
  out.Add("failed_seeds", summary.failed, "seeds with the verdict fail");
  out.Add("inconclusive_seeds", summary.inconclusive, "seeds with the verdict inconclusive");
  out.Add("wall_us", summary.wall_us, "total wall-clock time of the runs");
  out.Add("peak_rss_bytes", summary.peak_rss_bytes, "peak RSS of the simulator");
  out.List("phases", summary.phases, "distribution of each phase over the seeds", SeedPhaseFields);
  out.Add("runs", Json(), "report of each run, in seed order", ListOf(Reference("run")));
}

}  // namespace

Json BugsJson(const RunReport& report) {
  Json bugs = Json::array();
  for (const Bug bug : report.bugs) bugs.push_back(InfoOf(bug).name);
  return bugs;
}

Json JsonReport(const RunReport& report) {
  return JsonFields::Value([&](JsonFields& out) { RunFields(report, out); });
}

Json ClientsJson(const RunReport& report) { return JsonReport(report)["clients"]; }
Json ProcessorJson(const RunReport& report) { return JsonReport(report)["processors"]; }

Json SeedsJson(const SeedsReport& report) {
  Json json = JsonFields::Value([&](JsonFields& out) { SeedsFields(report, out); });
  json.erase("runs");  // SeedsJsonWriter streams them
  for (const SeedsComparison& one : report.comparisons) {
    json["baseline"]["file"] = report.baseline;
    json["baseline"]["figures"].push_back(
        {{"figure", one.name}, {"verdict", VerdictName(one.verdict)}, {"text", one.text}});
  }
  return json;
}

Json ReportSchema() {
  RunReport blank;
  blank.scenario.expect.resize(1);
  const SeedsReport summary = SummarizeSeeds({&blank, 1});
  Json definitions;
  const Json run =
      JsonFields::Schema([&](JsonFields& out) { RunFields(blank, out); }, &definitions);
  const Json seeds =
      JsonFields::Schema([&](JsonFields& out) { SeedsFields(summary, out); }, &definitions);
  return SchemaDocument(
      "Gossamer report",
      "Output of gossamer-sim run --json: the report of one run, the summary of several seeds, or "
      "a list of these. Keys that end in _us are microseconds. Times within an incident count from "
      "its fault. null means that something did not happen or was not measured.",
      {{"anyOf", {run, seeds, ListOf({{"anyOf", {run, seeds}}})}}}, definitions);
}

}  // namespace gossamer::sim
