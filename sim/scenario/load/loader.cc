#include "sim/scenario/load/loader.h"

#include <algorithm>
#include <optional>
#include <set>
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

// A cluster option, or one of its values, that the servers of older rule sets do not have.
struct NewerOption {
  std::string_view name;
  std::string_view value;  // empty for any
  bool Rules::* known;
  const char* effect;
  const char* help;
};

constexpr NewerOption kNewerOptions[] = {
    {"cluster-message-gossip-perc", "", &Rules::gossip_percent_option, " has no effect",
     "they gossip 10 %; valkey-9.1 and later rules take the option"},
    {"cluster-replica-priority", "", &Rules::extension_priority, " has no effect",
     "it needs valkey-9.2, whose nodes.conf with a priority stops the start of older servers"},
    {"cluster-replica-no-failover", "if-empty", &Rules::extension_priority,
     " if-empty is refused by real servers", "it needs valkey-9.2"}};

// Warns of such options anywhere below `node`, if `rules` lack them.
void WarnOfNewerOptions(const TreeNode& node, const Rules& rules, DiagnosticSink* sink) {
  for (size_t i = 0; i < node.keys.size(); ++i) {
    const TreeNode& key = node.keys[i];
    const auto* option = std::ranges::find(kNewerOptions, key.text, &NewerOption::name);
    if (option == std::end(kNewerOptions) || rules.*option->known) continue;
    if (!option->value.empty() && node.items[i].trimmed() != option->value) continue;
    sink->Add(Severity::kWarning, key.place, key.length,
              key.text + option->effect + " under the rules of " + std::string(rules.name),
              option->help);
  }
  for (const TreeNode& item : node.items) WarnOfNewerOptions(item, rules, sink);
}

void WarnOfNewerOptions(const TreeNode& root, const Scenario& scenario, DiagnosticSink* sink) {
  std::set<std::string> names = {scenario.rules};
  for (const NodeOverride& over : scenario.overrides)
    names.insert(over.rules.value_or(scenario.rules));
  for (const TimelineItem& item : scenario.timeline)
    names.insert(item.pod.rules.value_or(scenario.rules));
  for (const std::string& name : names) {
    if (const std::optional<Rules> rules = FindRules(name)) WarnOfNewerOptions(root, *rules, sink);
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
  WarnOfNewerOptions(tree, *scenario, sink);
}

}  // namespace gossamer::sim
