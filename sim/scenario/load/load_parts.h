// The sections of a scenario file, and the readers and writers that one section takes from another.
// They are internal to the loader.
#ifndef GOSSAMER_SIM_SCENARIO_LOAD_LOAD_PARTS_H_
#define GOSSAMER_SIM_SCENARIO_LOAD_LOAD_PARTS_H_

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/scenario/load/loader.h"
#include "sim/scenario/load/reader.h"
#include "sim/scenario/load/tree.h"
#include "sim/scenario/types/diagnostics.h"
#include "sim/scenario/types/scenario.h"

namespace gossamer::sim {

extern const SectionInfo kScenarioSection, kRulesSection, kCpuSection, kClusterSection,
    kStartSection, kNodeOverrideSection, kNetworkSection, kBetweenZonesSection, kDiskSection,
    kReplicationSection, kDataSection, kWorkloadSection, kMixedSection, kTimelineItemSection,
    kTargetSection, kExpectationSection, kAppSection, kHttpSection, kSentinelSection,
    kSentinelConfigSection, kStandaloneSection, kEndpointSection;

// Reads the options of a `config:` map and translates them into Valkey's notation. With `running`,
// only options that may change in a running node are taken.
void LoadConfig(const TreeNode& node, bool running, DiagnosticSink* sink,
                std::map<std::string, std::string>* config,
                SettingsOf settings = SettingsOf::kModel);

// Returns false if something is wrong with the latency, which has been reported.
bool LoadLatency(const TreeNode& node, DiagnosticSink* sink, LatencySpec* spec);

// Checks what a timeline item does to files. REQUIRES: its keys are read.
void CheckItemFiles(const MapReader& reader, const TimelineItem& item);
// Warns of file damage after which no node starts.
void WarnUnusedDamage(const std::vector<TimelineItem>& items, DiagnosticSink* sink);

// These read the key "rules", if `parent` has it. The second is for an override or a timeline item.
void LoadRules(const MapReader& parent, std::string* base, std::vector<Bug>* bugs);
void LoadOwnRules(const MapReader& parent, std::optional<std::string>* rules,
                  std::vector<Bug>* bugs);
std::string RulesText(const std::optional<std::string>& base, const std::vector<Bug>& bugs);

// Reads a start from a layout; `value` is that of the key "start", of `cluster`. Returns false if
// the cluster is unknown because of it.
bool LoadLayout(const MapReader& cluster, const TreeNode& value, LoadContext* context);
// Reads the zones of a scenario that has a layout. Returns false if they are wrong, which has been
// reported.
bool LoadLayoutZones(const MapReader& cluster, Scenario* scenario);
// The same for its hosts; `value` is that of the key "hosts".
bool LoadLayoutHosts(const TreeNode& value, DiagnosticSink* sink, Scenario* scenario);
inline constexpr std::string_view kHostsHelp =
    "list the nodes of each host, for example hosts: {worker-1: [10.0.0.1:6379, 10.0.0.2:6379]}";

// Returns false if something is wrong with the target, which has been reported.
bool LoadTarget(const TreeNode& node, LoadContext* context, Target* target);
// With `names_process` the text has that key even for a server, which some faults would not assume.
std::string TargetText(const Target& target, bool names_process = false);

// Reads a whole scenario: the root map without what belongs to a study.
void LoadTree(const TreeNode& tree, const TextReader& read, DiagnosticSink* sink,
              Scenario* scenario, const LoadOptions& options = {});

// A group always holds keys. LoadWorkload calls it.
void LoadWorkloadOfGroup(const MapReader& root, Scenario* scenario);
// Refuses what needs a cluster, and fills in the default of `process`.
void AdaptItemToGroup(const MapReader& reader, const GroupSpec& group, TimelineItem* item);

// Returns the names of the nodes' events.
std::vector<std::string_view> NodeEventWords();

// The root's rows (loader.cc) name these readers and writers.
std::vector<std::string_view> CpuPresetWords();
void LoadCpu(const MapReader& root, Scenario* scenario);
void LoadCluster(const MapReader& root, Scenario* scenario);
void LoadSentinel(const MapReader& root, Scenario* scenario);
void LoadStandalone(const MapReader& root, Scenario* scenario);
void LoadNetwork(const MapReader& root, Scenario* scenario);
void LoadReplication(const MapReader& root, Scenario* scenario);
void LoadData(const MapReader& root, Scenario* scenario);
void LoadWorkload(const MapReader& root, Scenario* scenario);
void LoadApp(const MapReader& root, Scenario* scenario);
void LoadTimeline(const MapReader& root, Scenario* scenario);
void LoadExpect(const MapReader& root, Scenario* scenario);
std::string CpuText(const Scenario& scenario);
std::string ClusterText(const Scenario& scenario);
std::string SentinelText(const Scenario& scenario);
std::string StandaloneText(const Scenario& scenario);
std::string WorkloadText(const Scenario& scenario);
std::string TimelineText(const Scenario& scenario);
std::string ExpectText(const Scenario& scenario);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_SCENARIO_LOAD_LOAD_PARTS_H_
