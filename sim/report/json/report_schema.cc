#include "sim/report/json/report_schema.h"

#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/cluster/state/event.h"
#include "nlohmann/json.hpp"
#include "sim/measure/outcome.h"
#include "sim/measure/phases.h"
#include "sim/report/json/json_report.h"
#include "sim/report/json/schema_fields.h"
#include "sim/scenario/expect/expectations.h"
#include "sim/scenario/schema/schema_table.h"

namespace gossamer::sim {
namespace {

using Json = nlohmann::ordered_json;

using enum Form;

constexpr Field kVictim[] = {
    {"node", kCount, "index of the node"},
    {"name", kText, "what its operator calls it; empty without a layout"},
    {"shard", kTime, "its shard at the start"},
    {"shard_survives", kFlag, "its shard has a live node left"},
    {"slots", kCount, "slots it owned"},
    {"first_pfail_us", kTimeOrNull, "the first observer suspects it"},
    {"first_fail_us", kTimeOrNull, "the first observer marks it FAIL"},
    {"first_fail_by", kCountOrNull, "that observer"},
    {"quorum_markers", kCount, "nodes that found the quorum of reports themselves"},
    {"returned_us", kTimeOrNull, "it was back"},
};

// These are keys of victims that were primaries.
constexpr Field kPrimaryVictim[] = {
    {"election_us", kTimeOrNull, "a replica of it asked for votes, the first time"},
    {"elections", kCount, "elections started for it"},
    {"promoted_us", kTimeOrNull, "a replica of it became primary"},
    {"promoted", kCountOrNull, "that replica"},
    {"votes", kCount, "votes that it received"},
    {"slots_covered_us", kTimeOrNull, "its slots were served again"},
};

constexpr Field kIncident[] = {
    {"injected_us", kTime, "since the start of the run"},
    {"fault", kText, "the fault"},
    {"first_pfail_us", kTimeOrNull, "earliest over its victims"},
    {"first_fail_us", kTimeOrNull, "earliest over its victims"},
    {"all_fail_us", kTimeOrNull, "every observer marks every victim FAIL"},
    {"slots_covered_us", kTimeOrNull, "the victims' slots are served again; 0 if none needs it"},
    {"cluster_ok_us", kTimeOrNull, "every observer says cluster_state:ok"},
    {"number", kCount, "position in the timeline, from 0"},
    {"text", kText, "the fault and its target in words"},
    {"ended_us", kTimeOrNull, "the fault was undone"},
    {"primaries", kCount, "victims that were primaries"},
    {"observers", kCount, "live nodes that are not its victims"},
    {"voting_primaries", kCount, "primaries with slots before it"},
    {"voting_primaries_left", kCount, "those that are left"},
    {"quorum", kCount, "votes that a FAIL or an election needs"},
    {"state_failed_us", kTimeOrNull, "the first observer says cluster_state:fail"},
};

constexpr Field kStep[] = {
    {"at_us", kTime, "since the start of the run"},
    {"what", kText, "the fault or action"},
    {"text", kText, "with its target, in words"},
};

constexpr Field kProgress[] = {
    {"moved_slots", kCount, "that have a new owner"},
    {"took_us", kTimeOrNull, "until it finished or gave up; null: cut off"},
    {"gave_up", kFlag, "it stopped at an error, which is among the refusals"},
};

constexpr Field kElections[] = {
    {"scheduled", kCount, "a replica fixed when to ask for votes"},
    {"started", kCount, "a replica asked for votes"},
    {"manual", kCount, "those of manual failovers"},
    {"won", kCount, "a replica had the votes of a quorum"},
    {"lost", kCount, "started and not won"},
    {"retried", kCount, "a node's starts for one primary beyond its first"},
    {"expired", kCount, "ran out of time"},
    {"restarted", kCount, "given up for a newer epoch"},
    {"takeovers", kCount, "promotions without votes"},
    {"votes_granted", kCount, "votes granted"},
};

constexpr Field kVotes[] = {
    {"median_us", kTimeOrNull, "half of the won elections took no longer"},
    {"p99_us", kTimeOrNull, "99 of 100"},
    {"max_us", kTimeOrNull, "the longest"},
};

constexpr Field kMemory[] = {
    {"peer_tables", kCount, "what nodes know of each other"},
    {"failure_reports", kCount, "who suspects whom"},
    {"slot_maps", kCount, "owners of slots"},
    {"connections", kCount, "links and connections"},
    {"messages", kCount, "messages under way"},
    {"shared_facts", kCount, "facts that several nodes share"},
    {"names", kCount, "node names"},
    {"events", kCount, "the event queue"},
};

constexpr Field kProcessors[] = {
    {"preset", kText, "whose costs"},
    {"scale_percent", kCount, "of these costs, what the processor does"},
    {"memory_scale_percent", kCount, "of these costs, what waits for memory"},
    {"background_ppm", kCount, "share of each core that others took"},
    {"cores_per_machine", kCount, "0: each node has a core of its own"},
    {"nodes_per_machine", kCount, "that share them"},
    {"shared_cache", kFlag, "an idle core takes a node that waits for another one"},
};

// These are parts per million of a core, over the nodes.
constexpr Field kUtilisation[] = {
    {"min_ppm", kCount, "of the idlest node"},
    {"mean_ppm", kCount, "of all"},
    {"max_ppm", kCount, "of the busiest node"},
};

constexpr Field kBusiestSecond[] = {
    {"node", kCount, "whose it was"},
    {"second", kCount, "of the run, from 0"},
    {"busy_us", kCount, "time of a core that it took"},
};

constexpr Field kQueueDelay[] = {
    {"inputs", kCount, "that were handled"},
    {"mean_us", kCount, "rounded down"},
    {"p99_us", kCount, "at most 1/32 too much"},
    {"max_us", kCount, "the longest"},
};

constexpr Field kRun[] = {
    {"scenario", kText, "its name"},
    {"seed", kCount, "of every random choice"},
    {"rules", kText, "release whose rules the nodes followed"},
    {"cpu", kText, "what computing cost"},
    {"build", kText, "of the simulator; may differ between equal runs"},
    {"virtual_us", kTime, "how far the run came"},
    {"wall_us", kCount, "real time; differs between equal runs"},
    {"peak_rss_bytes", kCount, "of the process; differs between equal runs"},
    {"messages", kCount, "messages delivered"},
    {"entries", kCount, "gossip entries in them"},
    {"violation_count", kCount, "of invariants, also of those not listed"},
    {"version", kText, "of the simulator"},
    {"file", kText, "the scenario's path"},
    {"scenario_hash", kText, "16 hex digits over the scenario's bytes"},
    {"nodes", kCount, "nodes of the cluster"},
    {"live_nodes", kCount, "those that were live at the end"},
    {"node_timeout_us", kTime, "cluster-node-timeout"},
    {"bytes", kCount, "bytes of the messages"},
    {"events", kCount, "simulator events"},
    {"connects", kCount, "connections opened"},
    {"shadow_checked", kCount, "messages compared with their bytes (--transport shadow)"},
    {"codec_mismatches", kCount, "those that the codec changed"},
    {"failovers_judged", kCount, "promotions that the invariant one_writer judged"},
    {"failovers_excused", kCount, "promotions for which leases do not promise one_writer"},
    {"false_fails", kCount, "FAIL set on a live, reachable node"},
    {"false_pfails", kCount, "PFAIL set on a live, reachable node"},
    {"unavailable_slot_us", kCount, "slots times the time without a server, where a node is left"},
    {"lost_slot_us", kCount, "the same of shards without a live node"},
};

constexpr Field kOutage[] = {
    {"shard", kCountOrNull, "whose slots they are; null: of none that runs"},
    {"slots", kCount, "how many"},
    {"from_us", kTime, "since the start: their server was gone"},
    {"until_us", kTimeOrNull, "they had one again, known to half of the live nodes"},
    {"lost", kFlag, "no live node has them at the end"},
};

constexpr Field kImpact[] = {
    {"text", kText, "the same in a few sentences"},
    {"primaries", kCount, "with slots, when the first fault came"},
    {"primaries_down", kCount, "that faults took away; those that had taken over, too"},
    {"slots_out", kCount, "that had no server for a while"},
    {"slots_out_median_us", kTime,
     "how long, the median of those that have a server again; if none has, up to the end of the "
     "run"},
    {"slots_out_worst_us", kTime, "the longest"},
    {"slots_out_at_end", kCount, "that have no server at the end"},
    {"refused_us", kTime,
     "how long half of the live nodes or more refused all requests, up to the end of the run at "
     "most"},
    {"refused_at_end", kFlag, "they still do"},
    {"lost_bytes", kCountOrNull, "of acknowledged writes; null: the scenario writes nothing"},
    {"lost_writes_us", kTimeOrNull, "how long clients wrote them, of the worst shard"},
    {"unserved_slots", kCount, "that have no server at the end, or that it refuses"},
    {"cause", kText, "why the oldest of these is not served; empty if all are served"},
    {"relapses", kCount, "how often service went down again after the last fault or action"},
    {"primaries_restarted", kCount, "that an action killed and started again at once"},
    {"clients_unrecovered", kCountOrNull, "whose requests still hang or fail at the end"},
    {"slots_out_peak", kCount, "the most slots that had no server at the same time"},
    {"recovery_us", kTimeOrNull,
     "the longest time from a fault until every slot was served and no request failed or hung; "
     "null if the run does not recover"},
    {"peak_hanging", kCountOrNull,
     "the most requests that had waited for over a second at the same time, sampled"},
};

constexpr Field kNeedlessFailover[] = {
    {"at_us", kTime, "since the start: the election was won"},
    {"primary", kCount, "the node that was replaced"},
    {"successor", kCount, "the node that replaced it"},
};

constexpr Field kClients[] = {
    {"requests", kCount, "that came to an end"},
    {"writes", kCount, "of those"},
    {"retried", kCount, "that succeeded after an error"},
    {"redirected", kCount, "that followed MOVED or ASK"},
    {"waiting", kCount, "that have neither answer nor error at the end"},
    {"hanging", kCount, "of those, the ones that have waited for more than a second"},
    {"longest_wait_us", kTime, "of those"},
    {"error_time_us", kTime, "how long clients saw errors, in all"},
    {"latency_p50_us", kTime, "of requests that succeeded"},
    {"latency_p99_us", kTime, "of them"},
    {"latency_max_us", kTime, "of them"},
    {"acknowledged", kCount, "writes with an answer"},
    {"lost", kCount, "of those, the ones that no longer exist"},
    {"out_of_reach", kCount, "the ones that exist, but whose keys are not served at the end"},
    {"stale_reads", kCount, "that missed a write with an answer"},
    {"stalest_us", kTime, "how long before such a read that write had its answer"},
};

constexpr Field kMixed[] = {
    {"commands", kCount, "that the mixed clients sent"},
    {"refused", kCount, "of those, the ones that got an error without having run"},
    {"unanswered", kCount, "the ones that got no reply"},
};

constexpr Field kHistoryCheck[] = {
    {"invariant", kText, "its name"},
    {"judged", kCount, "cases to which it was applied"},
    {"excused", kCount, "cases for which nothing is promised"},
};

constexpr Field kInvariant[] = {
    {"invariant", kText, "its name"},
    {"judged", kCount, "cases that were checked; with none its verdict is inconclusive"},
};

constexpr Field kExemption[] = {
    {"reason", kText, "why the invariant did not apply"},
    {"count", kCount, "cases with this reason"},
};

constexpr Field kErrorTime[] = {
    {"from_us", kTime, "the first failed request began"},
    {"until_us", kTime, "the last one failed"},
    {"errors", kCount, "how many"},
};

constexpr Field kLostWrite[] = {
    {"key", kText, "its name"},
    {"node", kCount, "that had it"},
    {"acknowledged_us", kTime, "when the client had the answer"},
};

constexpr Field kRefusal[] = {
    {"from_us", kTime, "since the start"},
    {"until_us", kTimeOrNull, "null: to the end"},
};

constexpr Field kSyncs[] = {
    {"partial", kCount, "partial syncs"},
    {"full", kCount, "full syncs that completed"},
    {"aborted", kCount, "full syncs that exceeded the output buffer limit"},
    {"longest_full_us", kTime, "of those that completed"},
    {"unsynced_replicas", kCount, "live replicas without a replication link at the end"},
};

constexpr Field kRollingRestart[] = {
    {"number", kCount, "position in the scenario's timeline"},
    {"nodes", kCount, "to be restarted"},
    {"restarted", kCount, "that were"},
    {"took_us", kTimeOrNull, "until the last one was ok; null: cut off"},
    {"longest_pause_us", kTime, "of writes to one shard, at a time"},
    {"total_pause_us", kTime, "of writes to one shard, in all; of the worst"},
};

constexpr Field kSeeds[] = {
    {"scenario", kText, "its name"},
    {"rules", kText, "release whose rules the nodes followed"},
    {"cpu", kText, "what computing cost"},
    {"build", kText, "of the simulator"},
    {"impact", kText, "what the faults cost the users of the cluster, over all seeds"},
    {"wall_us", kCount, "real time of all runs"},
    {"peak_rss_bytes", kCount, "of the process"},
};

constexpr Field kSeedPhase[] = {
    {"incident", kCount, "position in the runs' incidents, from 0"},
    {"runs", kCount, "seeds that have the figure"},
    {"missing", kCount, "seeds that lack it"},
    {"min_us", kTimeOrNull, "least value"},
    {"p50_us", kTimeOrNull, "nearest rank"},
    {"p90_us", kTimeOrNull, "nearest rank"},
    {"p99_us", kTimeOrNull, "nearest rank"},
    {"max_us", kTimeOrNull, "greatest value"},
    {"min_seed", kCountOrNull, "the first seed with the least value"},
    {"max_seed", kCountOrNull, "the first seed with the greatest value"},
};

// Describes "50", "99" and "100" per cent of the observers.
Json Shares() {
  Json fields = Json::object();
  for (const auto share : kShares) fields[std::to_string(share)] = FormSchema(kTimeOrNull);
  return Object({}, fields);
}

Json PhaseKeys() {
  Json keys = Json::array();
  for (const Phase& phase : Phases()) {
    if (phase.of_incident != nullptr) keys.push_back(phase.key);
  }
  return keys;
}

Json VictimSchema() {
  Json out = Object(kVictim, {{"role", Words({"primary", "replica"})},
                              {"fail_known_us", About("by share of the observers", Shares())}});
  const Json primary =
      Object(kPrimaryVictim, {{"covered_known_us", About("by share of the observers", Shares())}});
  out["properties"].update(primary["properties"]);
  out["if"] = {{"properties", {{"role", {{"const", "primary"}}}}}};
  out["then"] = {{"required", primary["required"]}};
  return out;
}

Json IncidentSchema() {
  Json phases = Json::object();
  for (const Phase& phase : Phases()) {
    if (phase.of_incident == nullptr) continue;
    phases[std::string(phase.key) + "_us"] = About(phase.label, FormSchema(kTimeOrNull));
  }
  return Object(kIncident, {{"victims", Nodes("indexes of the nodes that its target selected")},
                            {"lost_shards", Nodes("shards without a live node left")},
                            {"phases", About("every line of the text's table", Object({}, phases))},
                            {"victim_times", ListOf(Reference("victim"))}});
}

Json ElectionsSchema() {
  Json refused = Json::object();
  for (size_t i = 0; i <= static_cast<size_t>(VoteRefusal::kNoLink); ++i) {
    refused[std::string(VoteRefusalName(static_cast<VoteRefusal>(i)))] = FormSchema(kCount);
  }
  return Object(kElections,
                {{"votes", About("of those won: from the request to the quorum", Object(kVotes))},
                 {"votes_refused", About("by reason", Object({}, refused))}});
}

Json ProcessorSchema() {
  Json before = Object(kUtilisation);
  before["type"] = {"object", "null"};
  Json out = Object(
      kProcessors,
      {{"utilisation", About("of the nodes' loops, over the run", Object(kUtilisation))},
       {"utilisation_before", About("before the first fault or action", before)},
       {"busiest_second", About("of any node", Object(kBusiestSecond))},
       {"queue_delay", About("how long inputs waited for their loop", Object(kQueueDelay))},
       {"queue_delay_before", About("before the first fault or action", Object(kQueueDelay))},
       {"queue_delay_after", About("from then on", Object(kQueueDelay))}});
  out["type"] = {"object", "null"};
  return out;
}

Json ObjectOrNull(std::span<const Field> fields) {
  Json out = Object(fields);
  out["type"] = {"object", "null"};
  return out;
}

Json ClientsSchema() {
  Json errors = Json::object();
  for (const std::string_view name : kClientErrorNames) {
    errors[std::string(name)] = FormSchema(kCount);
  }
  Json mixed = Object(kMixed, {{"checks", ListOf(Object(kHistoryCheck))}});
  mixed["type"] = {"object", "null"};
  Json out = Object(
      kClients, {{"errors", About("requests that ended with one, by kind", Object({}, errors))},
                 {"error_times", About("less than a second apart", ListOf(Object(kErrorTime)))},
                 {"lost_writes", About("the first ones", ListOf(Object(kLostWrite)))},
                 {"mixed", About("null without mixed clients", mixed)},
                 {"durability",
                  About("empty unless no_lost_write is in force", ListOf(Object(kHistoryCheck)))}});
  out["type"] = {"object", "null"};
  return out;
}

Json RangeSchema() {
  Json range = Nodes("the first and the last");
  range["minItems"] = range["maxItems"] = 2;
  return range;
}

Json ImpactSchema() {
  Json words = Json::array();
  for (const Recovery recovery : kRecoveries) words.push_back(RecoveryName(recovery));
  Json words_or_null = words;
  words_or_null.push_back(nullptr);
  const Json needless = Object(kNeedlessFailover, {{"primary_was", Words({"paused", "slow"})}});
  return Object(
      kImpact,
      {{"lost_shards", Nodes("shards whose slots no live node has at the end")},
       {"emptied_shards", Nodes("shards that are served at the end, but have lost their data")},
       {"service", About("whether service came back and stayed", Words(words))},
       {"unserved_ranges", About("the unserved slots", ListOf(RangeSchema()))},
       {"unserved_shards", Nodes("shards without a server at the end, or else those that refuse")},
       {"needless_failovers",
        About("of primaries that were only paused or slow", ListOf(needless))},
       {"clients", About("whether the clients recovered; null without a workload",
                         {{"enum", std::move(words_or_null)}})}});
}

Json RecoveryCounts() {
  Json counts = Json::object();
  for (const Recovery recovery : kRecoveries) {
    counts[std::string(RecoveryName(recovery))] = FormSchema(kCount);
  }
  return Object({}, counts);
}

// Describes what a run and a summary of seeds share.
Json Common() {
  return {{"schema_version", {{"const", kReportSchemaVersion}}},
          {"transport", Words({"typed", "wire", "shadow"})},
          {"digest", About("equal for equal scenario, seed and rules",
                           {{"type", "string"}, {"pattern", "^[0-9a-f]{32}$"}})},
          {"verdict", Reference("verdict")},
          {"warnings", Texts("what is still wrong at the end of a run that did not fail")}};
}

Json BinarySchema() {
  constexpr Field kFailure[] = {{"node", kCount, "its index"},
                                {"at_us", kTime, "virtual time"},
                                {"text", kText, "what happened"},
                                {"exemption", kText, "why it is no violation, or empty"}};
  const Json failure = Object(kFailure, {{"backtrace", Texts("innermost frame first")}});
  return Object({},
                {{"programs", About("versions and hashes", FormSchema(kText))},
                 {"failures", About("crashes, exits with an error, and hangs", ListOf(failure))}});
}

Json RunSchema() {
  Json fields = Common();
  const Json expectation = Object({}, {{"expect", FormSchema(kText)},
                                       {"verdict", Reference("verdict")},
                                       {"reason", FormSchema(kText)}});
  const Json violation = Object({}, {{"invariant", FormSchema(kText)},
                                     {"at_us", FormSchema(kTime)},
                                     {"text", FormSchema(kText)}});
  const Json invariant = Object(
      kInvariant, {{"verdict", Reference("verdict")}, {"exemptions", ListOf(Object(kExemption))}});
  const Json traffic = Object({}, {{"messages", FormSchema(kCount)},
                                   {"bytes", FormSchema(kCount)},
                                   {"entries", FormSchema(kCount)}});
  const Json step = Object(
      kStep, {{"nodes", Nodes("that it hit")},
              {"refusals", Texts("what could not be done")},
              {"progress",
               About("of scaling and timed slot migrations; else null", ObjectOrNull(kProgress))}});
  const Json outage = Object(kOutage, {{"ranges", About("rising", ListOf(RangeSchema()))}});
  fields.update(
      Json{{"impact", About("what the faults cost the users of the cluster", ImpactSchema())},
           {"clients", About("of the workload; null without one", ClientsSchema())},
           {"outages", About("slots without a server, by shard and time", ListOf(outage))},
           {"refusals",
            About("half of the live nodes or more refused all requests", ListOf(Object(kRefusal)))},
           {"rolling_restarts", ListOf(Object(kRollingRestart))},
           {"syncs", About("of replicas; null without `data`", ObjectOrNull(kSyncs))},
           {"incidents", About("faults that took nodes away", ListOf(Reference("incident")))},
           {"expectations", About("each entry of `expect`, or the defaults", ListOf(expectation))},
           {"violations", About("of invariants, the first ones", ListOf(violation))},
           {"invariants", About("what each checker has judged", ListOf(invariant))},
           {"bugs", Texts("planted in the nodes")},
           {"node_names", Texts("by index: id and address; empty without a layout")},
           {"reasons", Texts("why the verdict is no pass")},
           {"timeline", About("faults and actions as carried out", ListOf(step))},
           {"end", Words({"duration", "stop-at", "max-events", "interrupted", "settled"})},
           {"traffic",
            About("by type of message", {{"type", "object"}, {"additionalProperties", traffic}})},
           {"elections", ElectionsSchema()},
           {"memory", About("peak bytes by kind", Object(kMemory))},
           {"processors", About("null when nothing took time", ProcessorSchema())}});
  Json schema = Object(kRun, fields);
  schema["properties"]["binary"] = About("only with --binary", BinarySchema());
  return schema;
}

Json SeedsSchema() {
  Json fields = Common();
  Json clients = RecoveryCounts();
  clients["type"] = {"object", "null"};
  fields.update(Json{{"seeds", RangeSchema()},
                     {"service", About("seeds by whether service came back", RecoveryCounts())},
                     {"clients", About("the same for the clients of a workload", clients)},
                     {"bugs", Texts("planted in the nodes")},
                     {"failed_seeds", Nodes("seeds with verdict fail")},
                     {"inconclusive_seeds", Nodes("seeds with verdict inconclusive")},
                     {"phases", ListOf(Object(kSeedPhase, {{"phase", Words(PhaseKeys())}}))},
                     {"runs", About("every run, by rising seed", ListOf(Reference("run")))}});
  return Object(kSeeds, fields);
}

}  // namespace

Json ReportSchema() {
  Json verdicts = Json::array();
  for (const Verdict verdict : {Verdict::kPass, Verdict::kFail, Verdict::kInconclusive}) {
    verdicts.push_back(VerdictName(verdict));
  }
  const Json one = {{"anyOf", {Reference("run"), Reference("seeds")}}};
  return {{"$schema", "http://json-schema.org/draft-07/schema#"},
          {"title", "Gossamer report"},
          {"description",
           "What gossamer-sim run --json prints. Names that end in _us are microseconds; times of "
           "an incident run from its injection; null: it did not happen."},
          {"anyOf", {Reference("run"), Reference("seeds"), ListOf(one)}},
          {"definitions",
           {{"run", About("the report of one run", RunSchema())},
            {"seeds", About("the summary of several seeds", SeedsSchema())},
            {"incident", IncidentSchema()},
            {"victim", VictimSchema()},
            {"verdict", Words(std::move(verdicts))}}}};
}

}  // namespace gossamer::sim
