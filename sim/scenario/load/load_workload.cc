// The sections `workload` and `mixed`.
#include <algorithm>
#include <string>
#include <string_view>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/base/strings.h"
#include "sim/scenario/load/fields.h"
#include "sim/scenario/load/load_parts.h"
#include "sim/scenario/types/client_library.h"
#include "sim/scenario/types/units.h"

namespace gossamer::sim {
namespace {

// Every request is remembered to the end, so that lost writes are found.
constexpr int64_t kMaxRequests = 10'000'000;

std::vector<std::string_view> CommandFamilyWords() {
  return {"strings", "lists",        "hashes",  "sets",     "sorted-sets", "streams",       "keys",
          "expiry",  "transactions", "scripts", "blocking", "wait",        "replica-reads", "scan"};
}

constexpr KeyInfo kMixedKeys[] = {
    Key("clients", Member<&MixedSpec::clients>(), "clients, each with one pipeline in flight",
        {.always_written = true, .min = 1, .max = 100}),
    Key("rate", Member<&MixedSpec::rate>(),
        "pipelines per second, for all clients together; fewer while they wait for replies",
        {.always_written = true, .min = 1, .max = 10'000}),
    Key("tags", Member<&MixedSpec::tags>(),
        "hash tags, each with eight keys; tag i is in slot 5500 i mod 16384",
        {.always_written = true, .min = 1, .max = MixedSpec::kMaxTags}),
    Key("commands", Member<&MixedSpec::commands>(),
        "command families that the mixed clients use; all by default",
        {.words = CommandFamilyWords}),
    Key("databases", Member<&MixedSpec::databases>(),
        "with --binary: the keys of tag i are in database i + 1 modulo this number",
        {.min = 1, .max = 16}),
    Key("subscribers", Member<&MixedSpec::subscribers>(),
        "with --binary: connections that subscribe to a channel, a pattern or a shard channel, to "
        "which one more client publishes",
        {.max = 100}),
    Key("consumers", Member<&MixedSpec::consumers>(),
        "with --binary: further clients that block for seconds, or without a timeout", {.max = 20}),
    Key("functions", Member<&MixedSpec::functions>(),
        "with --binary: the clients load a function library, and call it instead of scripts"),
};

void LoadMixed(const MapReader& workload, WorkloadSpec* parent) {
  // Each command stays in the history, with its reply and the values that it has left.
  constexpr int64_t kMaxPipelines = 200'000;
  if (workload.Value("mixed") == nullptr) return;
  MixedSpec& spec = parent->mixed.emplace();
  std::optional<MapReader> mixed = workload.Child("mixed");
  if (!mixed) return;
  mixed->ReadAll(&spec);
  if (mixed->Took("commands") && spec.commands.empty()) {
    ErrorAt(mixed->sink(), *mixed->Value("commands"), "commands is an empty list",
            "remove it to use all command families");
  }
  const LoadContext& context = *mixed->context();
  const Duration duration = context.scenario->duration;
  if (!context.duration_known || duration.us / 1'000'000 <= kMaxPipelines / spec.rate) return;
  ErrorAt(context.sink, mixed->KeyNode("rate"),
          absl::StrCat("a run has at most 200,000 pipelines of mixed clients; these are ",
                       spec.rate, " a second for ", FormatDuration(duration)));
}

void ReadLibrary(const MapReader& workload, WorkloadSpec* spec) {
  workload.Read("library", &spec->library);
  spec->policy = FindLibrary(spec->library).policy;
}

// The default of a member of the policy is the library's.
template <auto kMember>
consteval KeyInfo PolicyKey(std::string_view key, std::string_view about,
                            KeyOptions options = KeyOptions()) {
  options.listed_default = kUnlisted;
  return Key(key, Member<&WorkloadSpec::policy, kMember>(), about, options);
}

std::vector<std::string_view> PersistenceWords() {
  return {"dumps", "none", "all", "aof-always", "aof-everysec", "aof-no"};
}

constexpr KeyInfo kWorkloadKeys[] = {
    Key("library", Member<&WorkloadSpec::library>().ReadBy<ReadLibrary>(),
        "client library whose defaults apply to the keys that are not set here",
        {.words = LibraryWords}),
    Key("clients", Member<&WorkloadSpec::clients>(),
        "application processes, each with its own slot map; 0: only the nodes' settings apply",
        {.always_written = true, .max = 10'000}),
    Key("rate", Member<&WorkloadSpec::rate>(), "requests per second, for all clients together",
        {.always_written = true, .min = 1, .max = 1'000'000}),
    Key("keys", Member<&WorkloadSpec::keys>(), "number of distinct keys, accessed uniformly",
        {.min = 1, .max = 10'000'000}),
    Key("reads", Member<&WorkloadSpec::reads>(),
        "share of the requests that read (GET); the others write (SET)"),
    Key("value_size", Member<&WorkloadSpec::value_bytes>(), "value size in bytes",
        {.min = 16, .max = 65'536}),
    PolicyKey<&ClientPolicy::timeout>(
        "timeout",
        "timeout of each attempt; 0s: until the kernel drops the connection, after 924 s",
        {.max = kHourUs}),
    PolicyKey<&ClientPolicy::give_up_after>(
        "give_up_after", "timeout of a request, including all retries; 0s: no limit",
        {.max = kHourUs}),
    PolicyKey<&ClientPolicy::retries>(
        "retries", "retries after a lost connection, a timeout or CLUSTERDOWN", {.max = 1'000'000}),
    PolicyKey<&ClientPolicy::retry_delay>(
        "retry_delay", "delay before a retry after a lost connection", {.max = kHourUs}),
    PolicyKey<&ClientPolicy::retry_delay_max>(
        "retry_delay_max", "the retry delay doubles up to this limit; 0s: constant delay",
        {.max = kHourUs}),
    PolicyKey<&ClientPolicy::cluster_down_delay>(
        "cluster_down_delay", "delay before a retry after CLUSTERDOWN or TRYAGAIN",
        {.max = kHourUs}),
    PolicyKey<&ClientPolicy::max_redirections>(
        "max_redirections", "maximum number of MOVED and ASK redirections per request",
        {.max = 1'000'000}),
    PolicyKey<&ClientPolicy::refresh_after_moved>(
        "refresh_after_moved", "refresh the slot map after this many MOVED replies; 0: never",
        {.max = 1'000'000}),
    PolicyKey<&ClientPolicy::refresh_on_errors>(
        "refresh_on_errors", "refresh the slot map after a lost connection or CLUSTERDOWN"),
    PolicyKey<&ClientPolicy::refresh_every>(
        "refresh_every", "interval of periodic slot map refreshes; 0s: none", {.max = kDayUs}),
    PolicyKey<&ClientPolicy::refresh_pause>("refresh_pause", "minimum time between two refreshes",
                                            {.max = kDayUs}),
    PolicyKey<&ClientPolicy::refresh_pause_limits_periodic>(
        "refresh_pause_limits_periodic",
        "refresh_pause also holds back the refreshes of refresh_every"),
    PolicyKey<&ClientPolicy::refresh_after_errors>(
        "refresh_after_errors",
        "number of connection errors or timeouts of one request, or of failed reconnects, that "
        "triggers refresh_on_errors",
        {.min = 1, .max = 1'000'000}),
    PolicyKey<&ClientPolicy::refresh_timeout>(
        "refresh_timeout", "how long a refresh waits for one node; 0s: same as timeout",
        {.max = kHourUs}),
    PolicyKey<&ClientPolicy::refresh_from>("refresh_from",
                                           "which nodes a refresh asks for the slot map"),
    PolicyKey<&ClientPolicy::map_source>("map_source", "the command that fetches the slot map"),
    PolicyKey<&ClientPolicy::connect_timeout>(
        "connect_timeout", "connect timeout; 0s: same as timeout, or 131 s without one",
        {.max = kHourUs}),
    PolicyKey<&ClientPolicy::on_cluster_down>("on_cluster_down",
                                              "reaction to CLUSTERDOWN, TRYAGAIN and LOADING"),
    PolicyKey<&ClientPolicy::on_removed_node>(
        "on_removed_node",
        "what happens to requests that wait for an address which a new slot map lacks"),
    PolicyKey<&ClientPolicy::retry_target>("retry_target", "where a request goes after an error"),
    PolicyKey<&ClientPolicy::retry_after_refresh>(
        "retry_after_refresh",
        "the refresh after an error begins when the retry delay is over, and the retry waits for "
        "it"),
    PolicyKey<&ClientPolicy::shared_retry_budget>("shared_retry_budget",
                                                  "redirections and retries are counted together"),
    PolicyKey<&ClientPolicy::follow_unknown_addresses>(
        "follow_unknown_addresses",
        "MOVED and ASK may name an address that the slot map lacks; otherwise the request fails"),
    PolicyKey<&ClientPolicy::reads_skip_disconnected>(
        "reads_skip_disconnected",
        "with read_from and retry_target: same-node, a read avoids a disconnected node if it has "
        "another choice"),
    PolicyKey<&ClientPolicy::tcp_user_timeout>(
        "tcp_user_timeout",
        "the kernel drops a connection whose data stay unacknowledged for this long, as with "
        "TCP_USER_TIMEOUT; 0s: after 924 s",
        {.max = kHourUs}),
    PolicyKey<&ClientPolicy::pool_size>(
        "pool_size",
        "connections of one client to one node, each with one request at a time; 0: no limit",
        {.max = 1'000'000}),
    PolicyKey<&ClientPolicy::pool_timeout>("pool_timeout",
                                           "how long an attempt waits for a connection of the pool "
                                           "before it counts as a timeout; 0s: no limit",
                                           {.max = kHourUs}),
    PolicyKey<&ClientPolicy::wait_for_pool>(
        "wait_for_pool",
        "a request waits if all pool_size connections are in use; otherwise it fails"),
    PolicyKey<&ClientPolicy::moved_promotes_replica>(
        "moved_promotes_replica",
        "a MOVED that names a replica of the slot's shard changes the primary of all slots of that "
        "shard"),
    PolicyKey<&ClientPolicy::queue_while_down>(
        "queue_while_down",
        "a client that has lost its connections to all nodes queues requests until a seed node "
        "gives it a slot map and the cluster is up"),
    PolicyKey<&ClientPolicy::retry_unreachable>(
        "retry_unreachable",
        "a request is retried after a timeout with a machine that does not answer connects; "
        "otherwise it fails"),
    Key("read_from", Member<&WorkloadSpec::read_from>(), "which nodes serve reads"),
    Key("wait", Member<&WorkloadSpec::wait_replicas>(),
        "number of replicas to WAIT for after each write; 0: no WAIT", {.max = 1000}),
    Key("wait_timeout", Member<&WorkloadSpec::wait_timeout>(), "timeout of WAIT",
        {.min = 1000, .max = kHourUs}),
    Key("beside", Member<&WorkloadSpec::beside>(),
        "clients run on the machines of these nodes, by their roles at the start, and share their "
        "links; without it they reach every machine",
        {.child = Section::kTarget}),
    Key("persistence", Member<&WorkloadSpec::persistence>(),
        "which data a node has after a restart", {.words = PersistenceWords}),
    Key("min_replicas_to_write", Member<&WorkloadSpec::min_replicas_to_write>(),
        "min-replicas-to-write of all nodes", {.max = 1000}),
    Key("min_replicas_max_lag", Member<&WorkloadSpec::min_replicas_max_lag>(),
        "min-replicas-max-lag of all nodes", {.min = kSecondUs, .max = kHourUs}),
    Key("server", Member<&WorkloadSpec::server>(),
        "directives of all nodes, as in valkey.conf: {repl-backlog-size: 1mb}",
        {.type = ValueType::kDirectives}),
    Key("socket_buffer", Member<&WorkloadSpec::socket_buffer_bytes>(),
        "socket buffer size of client and replica connections, in each direction",
        {.min = 64, .max = 1'073'741'824}),
    Key("mixed", Member<&WorkloadSpec::mixed>().ReadBy<LoadMixed>(),
        "additional clients that use all data types, on separate keys", {.child = Section::kMixed}),
    Key("initial_keys", Member<&WorkloadSpec::initial_keys>(),
        "every shard gets keys at the start, so that erased data is noticed under any clients; by "
        "default true in version 2, and false in version 1",
        {.listed_default = kUnlisted}),
};

// A file that sets a delay asks for retries, even if its library makes none.
void ApplyClusterDownDelay(const MapReader& workload, ClientPolicy* policy) {
  using OnClusterDown = ClientPolicy::OnClusterDown;
  if (!workload.Took("cluster_down_delay") || policy->on_cluster_down != OnClusterDown::kFail)
    return;
  policy->on_cluster_down = OnClusterDown::kRefresh;
  if (!workload.Took("on_cluster_down")) return;
  ErrorAt(workload.sink(), workload.KeyNode("cluster_down_delay"),
          "cluster_down_delay has no effect with on_cluster_down: fail");
}

void CheckLength(const MapReader& workload, const WorkloadSpec& spec, const LoadContext& context) {
  const Duration duration = context.scenario->duration;
  if (!context.duration_known || duration.us / 1'000'000 <= kMaxRequests / spec.rate) return;
  ErrorAt(workload.sink(), workload.KeyNode("rate"),
          absl::StrCat("a run has at most 10 million requests; these are ", spec.rate,
                       " a second for ", FormatDuration(duration)));
}

// Without clients, only the keys that configure the nodes have an effect.
void RemoveClients(const MapReader& workload, WorkloadSpec* spec) {
  constexpr std::string_view kOfNodes[] = {
      "clients",       "persistence",           "server",
      "socket_buffer", "min_replicas_to_write", "min_replicas_max_lag",
      "initial_keys"};
  for (const KeyInfo& info : kWorkloadKeys) {
    if (!workload.Has(info.key) || std::ranges::count(kOfNodes, info.key) > 0) continue;
    ErrorAt(workload.sink(), workload.KeyNode(info.key),
            absl::StrCat(ToAbsl(info.key), " has no effect with clients: 0"));
  }
  spec->keys = 0;
  spec->policy = {};
}

}  // namespace

constexpr SectionInfo kWorkloadSection = {"workload", "the clients of an application",
                                          kWorkloadKeys};
constexpr SectionInfo kMixedSection = {
    "mixed", "clients with many commands, whose histories are checked", kMixedKeys};

void LoadWorkload(const MapReader& root, Scenario* scenario) {
  if (std::optional<MapReader> workload = root.Child("workload")) {
    WorkloadSpec& spec = scenario->workload.emplace();
    spec.initial_keys = scenario->has_default_limits;
    workload->ReadAll(&spec);
    ApplyClusterDownDelay(*workload, &spec.policy);
    if (scenario->replication.write_bytes_per_s != 0) {
      ErrorAt(root.sink(), root.KeyNode("workload"),
              "replication.write_rate models writes in scenarios without a workload: remove it");
    }
    spec.clients == 0 ? RemoveClients(*workload, &spec)
                      : CheckLength(*workload, spec, *root.context());
  }
  if (scenario->group) LoadWorkloadOfGroup(root, scenario);
}

std::string WorkloadText(const Scenario& scenario) {
  if (!scenario.workload) return "";
  const WorkloadSpec& spec = *scenario.workload;
  WorkloadSpec usual;
  usual.policy = spec.clients > 0 ? FindLibrary(spec.library).policy : spec.policy;
  usual.initial_keys = scenario.has_default_limits;
  MapWriter map(Section::kWorkload, spec, &usual);
  if (spec.clients == 0) {
    map.Drop("rate");
    map.Drop("keys");
  }
  return map.Braces();
}

}  // namespace gossamer::sim
