#include "sim/scenario/load/loader.h"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include "core/cluster/settings/rules.h"
#include "sim/scenario/expect/run_length.h"
#include "sim/scenario/load/load_parts.h"
#include "sim/scenario/load/reader.h"
#include "sim/scenario/load/tree.h"
#include "sim/scenario/types/steady_state.h"
#include "sim/scenario/types/units.h"

namespace gossamer::sim {
namespace {

constexpr size_t kMaxName = 100;

void LoadName(const MapReader& root, Scenario* scenario) {
  if (!root.Read("name", &scenario->name)) return;
  const std::string& name = scenario->name;
  bool line = true;
  for (size_t i = 0; i < name.size(); ++i) {
    const auto byte = static_cast<unsigned char>(name[i]);
    // Control characters, also those of Unicode, are refused: terminals obey them.
    const bool second = i > 0 && name[i - 1] == '\xc2' && byte < 0xa0;
    line = line && byte >= 0x20 && byte != 0x7f && !second;
  }
  if (line && !name.empty() && name.size() <= kMaxName) return;
  ErrorAt(root.sink(), *root.Value("name"),
          "a name is one line of 1 to " + std::to_string(kMaxName) + " bytes");
}

// Warns of faults that come before a formed start has become a steady state.
void WarnEarlyFault(const Scenario& scenario, DiagnosticSink* sink) {
  if (scenario.start != StartKind::kFormed && scenario.start != StartKind::kNodesConf) return;
  // File damage has no effect before a restart.
  const auto first = std::ranges::find_if(scenario.timeline, [](const TimelineItem& item) {
    return item.is_fault && !item.Is(FaultKind::kFileDamage);
  });
  const ClusterOptions options = OptionsOf(scenario.config);
  const Duration steady = SteadyFrom(scenario.node_count(), options, scenario.rules);
  if (first == scenario.timeline.end() || first->at >= steady) return;
  const std::string why = steady == options.node_timeout * 2
                              ? "2 T = " + FormatDuration(steady)
                              : "heartbeat waves have formed at this size and node timeout";
  sink->Add(Severity::kWarning, first->place, 1,
            "the first fault comes at " + FormatDuration(first->at) + ", before " + why +
                ": detection times may differ from those of a long-running cluster",
            "inject faults at " + FormatDuration(steady) + " or later");
}

// Warns of cluster-message-gossip-perc under rules that do not know it.
void WarnIgnoredPercent(const TreeNode& root, const Scenario& scenario, DiagnosticSink* sink) {
  const std::optional<Rules> rules = FindRules(scenario.rules);
  if (!rules || rules->gossip_percent_option) return;
  const TreeNode* cluster = root.Find("cluster");
  const TreeNode* config = cluster == nullptr ? nullptr : cluster->Find("config");
  if (config == nullptr) return;
  for (const TreeNode& key : config->keys) {
    if (key.text != "cluster-message-gossip-perc") continue;
    sink->Add(Severity::kWarning, key.place, key.length,
              key.text + " has no effect under the rules of " + scenario.rules,
              "they gossip 10 %; valkey-9.1 and later rules take the option");
  }
}

}  // namespace

void LoadTree(const TreeNode& tree, const TextReader& read, DiagnosticSink* sink,
              Scenario* scenario, const LoadOptions& options) {
  const MapReader root(tree, Section::kScenario, sink);
  if (!root.ok()) return;
  LoadContext context;
  context.sink = sink;
  context.scenario = scenario;
  context.read = &read;
  context.settings = options.settings;
  context.has_application = options.has_application;
  root.Read("version", &scenario->version);
  LoadName(root, scenario);
  root.Read("about", &scenario->about);
  root.Read("seed", &scenario->seed);
  context.duration_known = root.Read("duration", &scenario->duration) || !root.Has("duration");
  LoadRulesAndCpu(root, &context);
  if (!LoadGroup(root, &context)) LoadCluster(root, &context);
  LoadNetwork(root, &context);
  LoadData(root, &context);
  LoadWorkload(root, &context);
  LoadApp(root, &context);
  if (scenario->group) LoadWorkloadOfGroup(root, &context);
  LoadTimeline(root, &context);
  LoadExpect(root, &context);
  if (!scenario->group) WarnEarlyFault(*scenario, sink);
  if (context.duration_known && !sink->has_errors()) WarnShortRun(*scenario, sink);
  WarnIgnoredPercent(tree, *scenario, sink);
}

}  // namespace gossamer::sim
