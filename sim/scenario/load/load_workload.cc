// This file reads the section `workload` of a scenario.
#include <algorithm>
#include <string>
#include <string_view>
#include <utility>

#include "sim/scenario/expect/default_limits.h"
#include "sim/scenario/load/load_directives.h"
#include "sim/scenario/load/load_parts.h"
#include "sim/scenario/types/client_library.h"
#include "sim/scenario/types/units.h"

namespace gossamer::sim {
namespace {

// Every request is remembered to the end, so that lost writes are found.
constexpr int64_t kMaxRequests = 10'000'000;

// Reads a word whose position in the key's list the enum mirrors.
template <class Enum>
void ReadWord(const MapReader& workload, std::string_view key, Enum* value) {
  std::string word;
  if (!workload.Read(key, &word)) return;
  const auto words = SchemaSection(Section::kWorkload).Find(key)->words();
  const auto found = std::find(words.begin(), words.end(), word);
  *value = static_cast<Enum>(found - words.begin());
}

void LoadPolicy(const MapReader& workload, ClientPolicy* policy) {
  workload.Read("timeout", &policy->timeout);
  workload.Read("give_up_after", &policy->give_up_after);
  workload.Read("retries", &policy->retries);
  workload.Read("retry_delay", &policy->retry_delay);
  workload.Read("retry_delay_max", &policy->retry_delay_max);
  workload.Read("max_redirections", &policy->max_redirections);
  workload.Read("refresh_after_moved", &policy->refresh_after_moved);
  workload.Read("refresh_on_errors", &policy->refresh_on_errors);
  workload.Read("refresh_every", &policy->refresh_every);
  workload.Read("refresh_pause", &policy->refresh_pause);
  workload.Read("refresh_pause_limits_periodic", &policy->refresh_pause_limits_periodic);
  workload.Read("refresh_after_errors", &policy->refresh_after_errors);
  workload.Read("refresh_timeout", &policy->refresh_timeout);
  workload.Read("connect_timeout", &policy->connect_timeout);
  workload.Read("retry_after_refresh", &policy->retry_after_refresh);
  workload.Read("shared_retry_budget", &policy->shared_retry_budget);
  workload.Read("follow_unknown_addresses", &policy->follow_unknown_addresses);
  workload.Read("reads_skip_disconnected", &policy->reads_skip_disconnected);
  workload.Read("tcp_user_timeout", &policy->tcp_user_timeout);
  workload.Read("pool_size", &policy->pool_size);
  workload.Read("pool_timeout", &policy->pool_timeout);
  workload.Read("wait_for_pool", &policy->wait_for_pool);
  workload.Read("moved_promotes_replica", &policy->moved_promotes_replica);
  workload.Read("queue_while_down", &policy->queue_while_down);
  workload.Read("retry_unreachable", &policy->retry_unreachable);
  ReadWord(workload, "refresh_from", &policy->refresh_from);
  ReadWord(workload, "map_source", &policy->map_source);
  ReadWord(workload, "on_removed_node", &policy->on_removed_node);
  ReadWord(workload, "retry_target", &policy->retry_target);
}

// A file that sets a delay asks for retries, even if its library makes none.
void LoadClusterDown(const MapReader& workload, ClientPolicy* policy) {
  using OnClusterDown = ClientPolicy::OnClusterDown;
  const bool has_delay = workload.Read("cluster_down_delay", &policy->cluster_down_delay);
  if (has_delay && policy->on_cluster_down == OnClusterDown::kFail) {
    policy->on_cluster_down = OnClusterDown::kRefresh;
  }
  ReadWord(workload, "on_cluster_down", &policy->on_cluster_down);
  if (has_delay && policy->on_cluster_down == OnClusterDown::kFail) {
    ErrorAt(workload.sink(), workload.KeyNode("cluster_down_delay"),
            "cluster_down_delay has no effect with on_cluster_down: fail");
  }
}

void CheckLength(const MapReader& workload, const WorkloadSpec& spec, const LoadContext& context) {
  const Duration duration = context.scenario->duration;
  if (!context.duration_known || duration.us / 1'000'000 <= kMaxRequests / spec.rate) return;
  ErrorAt(workload.sink(), workload.KeyNode("rate"),
          "a run has at most 10 million requests; these are " + std::to_string(spec.rate) +
              " a second for " + FormatDuration(duration));
}

// Without clients, only the keys that configure the nodes have an effect.
void RemoveClients(const MapReader& workload, WorkloadSpec* spec) {
  constexpr std::string_view kOfNodes[] = {
      "clients",       "persistence",           "server",
      "socket_buffer", "min_replicas_to_write", "min_replicas_max_lag",
      "initial_keys"};
  for (const KeyInfo& info : SchemaSection(Section::kWorkload).keys) {
    if (!workload.Has(info.key) || std::ranges::count(kOfNodes, info.key) > 0) continue;
    ErrorAt(workload.sink(), workload.KeyNode(info.key),
            std::string(info.key) + " has no effect with clients: 0");
  }
  spec->keys = 0;
  spec->policy = {};
}

void LoadMixed(const TreeNode& node, const LoadContext& context, MixedSpec* spec) {
  // Each command stays in the history, with its reply and the values that it has left.
  constexpr int64_t kMaxPipelines = 200'000;
  const MapReader mixed(node, Section::kMixed, context.sink);
  if (!mixed.ok()) return;
  mixed.Read("clients", &spec->clients);
  mixed.Read("rate", &spec->rate);
  mixed.Read("tags", &spec->tags);
  mixed.Read("databases", &spec->databases);
  mixed.Read("subscribers", &spec->subscribers);
  mixed.Read("consumers", &spec->consumers);
  mixed.Read("functions", &spec->functions);
  if (mixed.Read("commands", &spec->commands) && spec->commands.empty()) {
    ErrorAt(context.sink, *mixed.Value("commands"), "commands is an empty list",
            "remove it to use all command families");
  }
  const Duration duration = context.scenario->duration;
  if (!context.duration_known || duration.us / 1'000'000 <= kMaxPipelines / spec->rate) return;
  ErrorAt(context.sink, mixed.KeyNode("rate"),
          "a run has at most 200,000 pipelines of mixed clients; these are " +
              std::to_string(spec->rate) + " a second for " + FormatDuration(duration));
}

}  // namespace

void LoadWorkload(const MapReader& root, LoadContext* context) {
  const TreeNode* value = root.Value("workload");
  if (value == nullptr) return;
  const MapReader workload(*value, Section::kWorkload, context->sink);
  if (!workload.ok()) return;
  WorkloadSpec spec;
  workload.Read("library", &spec.library);
  spec.policy = FindLibrary(spec.library).policy;
  LoadPolicy(workload, &spec.policy);
  LoadClusterDown(workload, &spec.policy);
  workload.Read("clients", &spec.clients);
  workload.Read("rate", &spec.rate);
  workload.Read("keys", &spec.keys);
  workload.Read("reads", &spec.reads);
  workload.Read("value_size", &spec.value_bytes);
  workload.Read("wait", &spec.wait_replicas);
  workload.Read("wait_timeout", &spec.wait_timeout);
  workload.Read("min_replicas_to_write", &spec.min_replicas_to_write);
  workload.Read("min_replicas_max_lag", &spec.min_replicas_max_lag);
  workload.Read("socket_buffer", &spec.socket_buffer_bytes);
  spec.initial_keys = HasDefaultLimits(*context->scenario);
  workload.Read("initial_keys", &spec.initial_keys);
  if (const TreeNode* server = workload.Value("server")) {
    LoadDirectives(*server, context->sink, &spec.server, context->settings);
  }
  if (const TreeNode* mixed = workload.Value("mixed")) {
    LoadMixed(*mixed, *context, &spec.mixed.emplace());
  }
  ReadWord(workload, "read_from", &spec.read_from);
  ReadWord(workload, "persistence", &spec.persistence);
  if (const TreeNode* beside = workload.Value("beside")) {
    Target target;
    if (LoadTarget(*beside, context, &target)) spec.beside = std::move(target);
  }
  if (context->scenario->replication.write_bytes_per_s != 0) {
    ErrorAt(context->sink, root.KeyNode("workload"),
            "replication.write_rate models writes in scenarios without a workload: remove it");
  }
  spec.clients == 0 ? RemoveClients(workload, &spec) : CheckLength(workload, spec, *context);
  context->scenario->workload = std::move(spec);
}

}  // namespace gossamer::sim
