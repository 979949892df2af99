#include "sim/scenario/load/loader.h"

#include <algorithm>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/base/strings.h"
#include "core/cluster/settings/rules.h"
#include "sim/scenario/expect/run_length.h"
#include "sim/scenario/load/fields.h"
#include "sim/scenario/load/load_parts.h"
#include "sim/scenario/load/reader.h"
#include "sim/scenario/load/tree.h"
#include "sim/scenario/types/steady_state.h"
#include "sim/scenario/types/units.h"

namespace gossamer::sim {
namespace {

constexpr size_t kMaxName = 100;

// The rest of the program knows only what a version means.
void ReadVersion(const MapReader& root, Scenario* scenario) {
  int64_t version = 1;
  root.Read("version", &version);
  scenario->has_default_limits = version >= 2;
}
std::string VersionOfLanguage(const Scenario& scenario) {
  return scenario.has_default_limits ? "2" : "1";
}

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
          absl::StrCat("a name is one line of 1 to ", kMaxName, " bytes"));
}

void ReadRulesOfAll(const MapReader& root, Scenario* scenario) {
  LoadRules(root, &scenario->rules, &scenario->bugs);
}
std::string RulesOfAllText(const Scenario& scenario) {
  return scenario.group ? "" : RulesText(scenario.rules, scenario.bugs);
}

// A reader may use what the rows above its own have read, and the duration.
constexpr KeyInfo kScenarioKeys[] = {
    Key("version", ByHand<ReadVersion, VersionOfLanguage>(),
        "version of the language; 2 has default limits on harm, and initial keys",
        {.type = ValueType::kInteger,
         .required = true,
         .min = kScenarioVersion,
         .max = kLatestScenarioVersion}),
    Key("name", Member<&Scenario::name>().ReadBy<LoadName>(), "a title for reports",
        {.required = true}),
    Key("about", Member<&Scenario::about>(), "what the scenario shows, in a line or two"),
    Key("seed", Member<&Scenario::seed>(),
        "seed of every random choice; --seed and --seeds override it",
        {.type = ValueType::kSeed, .always_written = true}),
    Key("seeds", Expanded<Scenario>(), "seeds of a sweep; --seeds overrides them",
        {.type = ValueType::kSeeds}),
    Key("matrix", Expanded<Scenario>(),
        "the axes of a study, by name: either a list of values, each substituted for `${name}`, or "
        "a map from labels to partial scenarios, each merged over the file",
        {.type = ValueType::kMatrix}),
    Key("exclude", Expanded<Scenario>(),
        "cells of the matrix that are left out: maps from axis to label",
        {.type = ValueType::kExclusions}),
    Key("rules", ByHand<ReadRulesOfAll, RulesOfAllText>(),
        "rule set or server version that the nodes follow, or one with bugs to plant",
        {.child = Section::kRules, .words = RuleNames}),
    Key("cpu", ByHand<LoadCpu, CpuText>(), "the CPU cost model, or `none`",
        {.child = Section::kCpu, .words = CpuPresetWords}),
    Key("cluster", ByHand<LoadCluster, ClusterText>(), "the nodes",
        {.type = ValueType::kSection, .always_written = true, .child = Section::kCluster}),
    Key("sentinel", ByHand<LoadSentinel, SentinelText>(),
        "in place of `cluster`: a primary with replicas and Sentinels",
        {.type = ValueType::kSection, .child = Section::kSentinel}),
    Key("standalone", ByHand<LoadStandalone, StandaloneText>(),
        "in place of `cluster`: a primary with replicas, and perhaps a managed endpoint",
        {.type = ValueType::kSection, .child = Section::kStandalone}),
    Key("network", Nested<Scenario>().ReadBy<LoadNetwork>(), "the network between the nodes",
        {.child = Section::kNetwork}),
    Key("disk", Nested<Scenario>(), "their disks", {.child = Section::kDisk}),
    Key("replication", Member<&Scenario::replication>().ReadBy<LoadReplication>(),
        "the replication stream from primaries to replicas", {.child = Section::kReplication}),
    Key("data", Member<&Scenario::data>().ReadBy<LoadData>(),
        "the size of the data set, in a scenario without a workload", {.child = Section::kData}),
    Key("workload", ByHand<LoadWorkload, WorkloadText>(),
        "the application's clients and their requests",
        {.type = ValueType::kSection, .child = Section::kWorkload}),
    Key("app", Member<&Scenario::app>().ReadBy<LoadApp>(), "how the program of --app runs",
        {.child = Section::kApp}),
    Key("duration", Member<&Scenario::duration>(), "virtual time at which the run ends",
        {.always_written = true, .min = 1, .max = 30 * kDayUs}),
    Key("timeline", ByHand<LoadTimeline, TimelineText>(), "faults and actions",
        {.type = ValueType::kSections, .child = Section::kTimelineItem}),
    Key("expect", ByHand<LoadExpect, ExpectText>(),
        "the conditions for a pass; in version 2 they add to the default limits, and in version 1 "
        "they replace the defaults",
        {.type = ValueType::kSections, .child = Section::kExpectation, .min = 1}),
};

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
            absl::StrCat("the first fault comes at ", FormatDuration(first->at), ", before ", why,
                         ": detection times may differ from those of a long-running cluster"),
            absl::StrCat("inject faults at ", FormatDuration(steady), " or later"));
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
              absl::StrCat(key.text, option->effect, " under the rules of ", ToAbsl(rules.name)),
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

constexpr SectionInfo kScenarioSection = {
    "scenario", "one simulated cluster, what happens to it, and what must hold", kScenarioKeys};

void LoadTree(const TreeNode& tree, const TextReader& read, DiagnosticSink* sink,
              Scenario* scenario, const LoadOptions& options) {
  LoadContext context = {.sink = sink,
                         .scenario = scenario,
                         .read = &read,
                         .settings = options.settings,
                         .has_application = options.has_application};
  MapReader root(tree, Section::kScenario, &context);
  if (!root.ok()) return;
  context.duration_known = root.ReadKeys({"duration"}, scenario);
  root.ReadAll(scenario);
  if (!scenario->group) WarnEarlyFault(*scenario, sink);
  if (context.duration_known && !sink->has_errors()) WarnShortRun(*scenario, sink);
  WarnOfNewerOptions(tree, *scenario, sink);
}

}  // namespace gossamer::sim
