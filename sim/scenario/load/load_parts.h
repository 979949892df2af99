// Each of these functions reads one section of a scenario file. They are internal to the loader.
#ifndef GOSSAMER_SIM_SCENARIO_LOAD_LOAD_PARTS_H_
#define GOSSAMER_SIM_SCENARIO_LOAD_LOAD_PARTS_H_

#include <algorithm>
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

struct LoadContext {
  DiagnosticSink* sink = nullptr;
  Scenario* scenario = nullptr;
  const TextReader* read = nullptr;
  // It is set when the cluster's size and zones, the duration, and the moment of the first incident
  // were read without an error, so that what refers to them can be checked.
  bool cluster_known = false;
  bool duration_known = false;
  bool timeline_known = false;
  // Targets may name what the items above them in the file add.
  int64_t added_nodes = 0;
  int64_t added_shards = 0;
  bool has_trigger = false;  // while the target of an item with `when` is read
  SettingsOf settings = SettingsOf::kModel;
  bool has_application = false;
};

// Reads the options of a `config:` map and translates them into Valkey's notation. With `running`,
// only options that may change in a running node are taken.
void LoadConfig(const TreeNode& node, bool running, DiagnosticSink* sink,
                std::map<std::string, std::string>* config,
                SettingsOf settings = SettingsOf::kModel);

// Reads a word whose position in the key's list the enum mirrors. Returns false if it is wrong,
// which has been reported. Without the key *out stays.
template <class Enum>
bool ReadEnum(const MapReader& reader, Section section, std::string_view key, Enum* out) {
  std::string word;
  if (!reader.Read(key, &word)) return !reader.Has(key);
  const std::vector<std::string_view> words = SchemaSection(section).Find(key)->words();
  *out = static_cast<Enum>(std::find(words.begin(), words.end(), word) - words.begin());
  return true;
}

// Reads what a timeline item does to files. REQUIRES: its kind and its `with_` keys are read.
void LoadItemFiles(const MapReader& reader, const LoadContext& context, TimelineItem* item);
// Warns of file damage after which no node starts.
void WarnUnusedDamage(const std::vector<TimelineItem>& items, DiagnosticSink* sink);

// Reads the key "rules" of an override or a timeline item, if `parent` has it.
void LoadOwnRules(const MapReader& parent, std::optional<std::string>* rules,
                  std::vector<Bug>* bugs);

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

// Reads a whole scenario: the root map without what belongs to a study.
void LoadTree(const TreeNode& tree, const TextReader& read, DiagnosticSink* sink,
              Scenario* scenario, const LoadOptions& options = {});

// Reads `sentinel` or `standalone` in place of `cluster`. Returns false if the file has neither.
bool LoadGroup(const MapReader& root, LoadContext* context);
// A group always holds keys. To be called after LoadWorkload.
void LoadWorkloadOfGroup(const MapReader& root, LoadContext* context);
// Refuses what needs a cluster, and fills in the default of `process`.
void AdaptItemToGroup(const MapReader& reader, const GroupSpec& group, TimelineItem* item);

// These read sections of the root map. LoadCluster comes before the others.
void LoadCluster(const MapReader& root, LoadContext* context);
void LoadNetwork(const MapReader& root, LoadContext* context);
void LoadData(const MapReader& root, LoadContext* context);
void LoadWorkload(const MapReader& root, LoadContext* context);
void LoadApp(const MapReader& root, LoadContext* context);
void LoadRulesAndCpu(const MapReader& root, LoadContext* context);
void LoadTimeline(const MapReader& root, LoadContext* context);
// Fills in the defaults when the file has no `expect`.
void LoadExpect(const MapReader& root, LoadContext* context);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_SCENARIO_LOAD_LOAD_PARTS_H_
