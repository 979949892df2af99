#include <algorithm>
#include <utility>

#include "core/base/strings.h"
#include "core/base/words.h"
#include "core/cluster/settings/bugs.h"
#include "core/cluster/settings/config_options.h"
#include "sim/scenario/load/load_directives.h"
#include "sim/scenario/load/load_parts.h"
#include "sim/scenario/types/releases.h"
#include "sim/scenario/types/units.h"

namespace gossamer::sim {
namespace {

// Writes a duration in whole units of `unit` microseconds, as Valkey's configuration does.
bool TranslateDuration(const TreeNode& value, const OptionInfo& info, DiagnosticSink* sink,
                       std::string* text) {
  const Parsed<Duration> length = ParseDuration(value.trimmed());
  const int64_t unit = info.type == OptionType::kSeconds ? 1'000'000 : 1'000;
  if (!length.ok()) {
    const bool bare = IsNumber(value.text);
    const std::string valkey = unit == 1'000 ? "milliseconds: write " + value.text + "ms"
                                             : "seconds: write " + value.text + "s";
    ErrorAt(sink, value, std::string(info.name) + ": " + length.error().message,
            bare ? "Valkey counts it in " + valkey : length.error().help);
    return false;
  }
  if (length.value().us % unit != 0) {
    ErrorAt(sink, value,
            std::string(info.name) + ": " + Quoted(value.text) + " is not a whole number of " +
                (unit == 1'000 ? "milliseconds" : "seconds"));
    return false;
  }
  *text = std::to_string(length.value().us / unit);
  return true;
}

// Translates an option's value from the scenario's notation into Valkey's.
bool Translate(const TreeNode& value, const OptionInfo& info, DiagnosticSink* sink,
               std::string* text) {
  const std::string name(info.name);
  switch (info.type) {
    case OptionType::kMillis:
    case OptionType::kSeconds:
      return TranslateDuration(value, info, sink, text);
    case OptionType::kYesNo: {
      if (!info.words.empty() && value.text == info.words) break;
      const Parsed<bool> yes = ParseBoolean(value.trimmed());
      if (!yes.ok()) {
        ErrorAt(sink, value, name + ": " + yes.error().message,
                info.words.empty() ? yes.error().help
                                   : "expected true, false or " + std::string(info.words));
        return false;
      }
      *text = yes.value() ? "yes" : "no";
      return true;
    }
    case OptionType::kBytes: {
      const Parsed<uint64_t> size =
          SameValue(value.text, "0") ? Parsed<uint64_t>(0) : ParseSize(value.trimmed());
      if (!size.ok()) {
        ErrorAt(sink, value, name + ": " + size.error().message, size.error().help);
        return false;
      }
      *text = std::to_string(size.value());
      return true;
    }
    case OptionType::kInteger:
    case OptionType::kPort: {
      const Parsed<int64_t> number = ParseInteger(value.trimmed());
      if (!number.ok()) {
        ErrorAt(sink, value, name + ": " + number.error().message);
        return false;
      }
      *text = std::to_string(number.value());
      return true;
    }
    case OptionType::kText:
    case OptionType::kWord:
      break;
  }
  *text = value.text;
  return true;
}

void LoadOption(const TreeNode& key, const TreeNode& value, bool running, DiagnosticSink* sink,
                std::map<std::string, std::string>* config) {
  if (key.refused || value.refused) return;
  const OptionInfo* info = FindOption(key.text);
  if (info == nullptr && IsSimulatedDirective(key.text)) {
    ErrorAt(sink, key, Quoted(key.text) + " is not a cluster option",
            running ? "change it with `action: command` and CONFIG SET"
                    : "set it under workload.server");
    return;
  }
  if (info == nullptr) {
    const std::string_view nearest = NearestOption(key.text);
    ErrorAt(sink, key, "unknown option " + Quoted(key.text),
            nearest.empty() ? "" : "nearest is '" + std::string(nearest) + "'");
    return;
  }
  if (running && info->fixed) {
    ErrorAt(sink, key, "option " + Quoted(key.text) + " cannot be changed at runtime");
    return;
  }
  if (value.kind != TreeNode::Kind::kScalar) {
    ErrorAt(sink, value, key.text + " takes a single value, not " + std::string(KindText(value)));
    return;
  }
  std::string text;
  if (!Translate(value, *info, sink, &text)) return;
  ClusterOptions scratch;
  if (const absl::Status applied = ApplyOption(key.text, text, &scratch); !applied.ok()) {
    ErrorAt(sink, value, std::string(applied.message()));
    return;
  }
  (*config)[key.text] = std::move(text);
}

// Returns false if the cluster's size is unknown because of it.
bool LoadStart(const MapReader& cluster, LoadContext* context) {
  const TreeNode* value = cluster.Value("start");
  if (value == nullptr) return true;
  if (value->kind == TreeNode::Kind::kMap) return LoadLayout(cluster, *value, context);
  std::string word;
  if (!cluster.Read("start", &word)) return true;
  context->scenario->start = word == "cold"   ? StartKind::kCold
                             : word == "meet" ? StartKind::kMeet
                                              : StartKind::kFormed;
  return true;
}

// Reads a rule set, or a version that stands for one.
void LoadRuleSet(const MapReader& reader, std::string_view key, std::string* rules) {
  const TreeNode* value = reader.Scalar(key);
  if (value == nullptr) return;
  const Parsed<RulesChoice> choice = ParseRules(value->text);
  if (!choice.ok()) {
    ErrorAt(reader.sink(), *value, choice.error().message, choice.error().help);
    return;
  }
  *rules = choice.value().rules;
  if (choice.value().note.empty()) return;
  reader.sink()->Add(Severity::kNote, value->place, value->length, choice.value().note);
}

// `value` is that of the key "rules", a release or a map.
void LoadRules(const MapReader& parent, const TreeNode& value, std::string* base,
               std::vector<Bug>* bugs) {
  if (value.kind != TreeNode::Kind::kMap) {
    LoadRuleSet(parent, "rules", base);
    return;
  }
  const MapReader rules(value, Section::kRules, parent.sink());
  LoadRuleSet(rules, "base", base);
  std::vector<std::string> names;
  if (!rules.Read("bugs", &names)) return;
  for (const std::string& name : names) bugs->push_back(*FindBug(name));
}

void LoadBrokenLink(const MapReader& reader, NodeOverride* over) {
  reader.Read("link_down_for", &over->link_down_for);
  bool never_synced = false;
  reader.Read("never_synced", &never_synced);
  if (!never_synced) return;
  if (over->link_down_for) {
    ErrorAt(reader.sink(), reader.KeyNode("never_synced"),
            "never_synced cannot be combined with link_down_for", "remove one of them");
  }
  over->link_down_for = kEndless;
}

void LoadOverrides(const MapReader& cluster, LoadContext* context) {
  for (const TreeNode* item : cluster.List("nodes")) {
    const MapReader reader(*item, Section::kNodeOverride, context->sink);
    NodeOverride over;
    const TreeNode* target = reader.ok() ? reader.Value("target") : nullptr;
    if (target == nullptr || !LoadTarget(*target, context, &over.target)) continue;
    if (const TreeNode* config = reader.Value("config")) {
      LoadConfig(*config, false, context->sink, &over.config, context->settings);
    }
    LoadOwnRules(reader, &over.rules, &over.bugs);
    LoadBrokenLink(reader, &over);
    if (item->keys.size() == 1) {
      ErrorAt(context->sink, *item, "an override with only a target changes nothing",
              "add config, rules, link_down_for or never_synced");
    }
    context->scenario->overrides.push_back(std::move(over));
  }
}

// Without `data` or a workload there are no output buffers, so replicas would seem to keep up.
void CheckWriteRate(const MapReader& replication, const Scenario& scenario) {
  const uint64_t link = scenario.bandwidth_bytes_per_s;
  const bool has_replicas = scenario.node_count() > scenario.shards;
  if (!has_replicas || link == 0 || scenario.replication.write_bytes_per_s <= link) return;
  const TreeNode& key = replication.KeyNode("write_rate");
  replication.sink()->Add(
      Severity::kWarning, key.place, key.length,
      "write_rate exceeds network.bandwidth, so real replicas could not keep up",
      "add data: {size_per_shard: 1GB} to simulate their lag and output buffers");
}

// Reads counts that other parts refer to. Returns false if one of them is wrong.
bool LoadSize(const MapReader& cluster, Scenario* scenario) {
  bool good = true;
  for (const auto& [key, field] :
       {std::pair{"shards", &scenario->shards},
        std::pair{"replicas_per_shard", &scenario->replicas_per_shard}}) {
    if (cluster.Has(key)) good &= cluster.Read(key, field);
  }
  if (good && scenario->node_count() > kMaxScenarioNodes) {
    good = false;
    ErrorAt(cluster.sink(),
            cluster.KeyNode(cluster.Has("shards") ? "shards" : "replicas_per_shard"),
            std::to_string(scenario->shards) + " shards with " +
                std::to_string(scenario->replicas_per_shard) + " replicas each are " +
                std::to_string(scenario->node_count()) + " nodes, at most " +
                std::to_string(kMaxScenarioNodes));
  }
  return good;
}

// Reports a name that appears twice.
bool AreDistinct(std::vector<std::string> names, const std::string& noun, const TreeNode& value,
                 DiagnosticSink* sink) {
  std::sort(names.begin(), names.end());
  const auto twice = std::adjacent_find(names.begin(), names.end());
  if (twice != names.end()) ErrorAt(sink, value, noun + " '" + *twice + "' appears twice");
  return twice == names.end();
}

// Reads failure domains. Returns false if they are wrong.
bool LoadZones(const MapReader& cluster, Scenario* scenario) {
  if (scenario->layout != nullptr) return LoadLayoutZones(cluster, scenario);
  if (!cluster.Has("zones")) return true;
  const TreeNode* value = cluster.Value("zones");
  if (value != nullptr && value->kind == TreeNode::Kind::kMap) {
    ErrorAt(cluster.sink(), *value, "a zone map applies only to the nodes of an existing cluster",
            "with `shards`, nodes are assigned to zones automatically: write zones: [a, b, c]");
    return false;
  }
  if (!cluster.Read("zones", &scenario->zones)) return false;
  return AreDistinct(scenario->zones, "zone", *value, cluster.sink());
}

// Reads the machines that nodes share. Returns false if they are wrong.
bool LoadHosts(const MapReader& cluster, Scenario* scenario) {
  const TreeNode* value = cluster.Value("hosts");
  if (value == nullptr) return !cluster.Has("hosts");
  if (scenario->layout != nullptr) return LoadLayoutHosts(*value, cluster.sink(), scenario);
  if (scenario->start == StartKind::kNodesConf) return false;  // the layout has errors
  if (value->kind == TreeNode::Kind::kMap) {
    ErrorAt(cluster.sink(), *value, "a host map applies only to the nodes of an existing cluster",
            "with `shards`, nodes are assigned to hosts automatically: write hosts: 3");
    return false;
  }
  std::vector<std::string> names;
  if (value->kind == TreeNode::Kind::kScalar && IsNumber(value->text)) {
    int64_t count = 0;
    if (!cluster.Read("hosts", &count)) return false;
    for (int64_t i = 0; i < count; ++i) names.push_back("host-" + std::to_string(i));
  } else if (!cluster.Read("hosts", &names) ||
             !AreDistinct(names, "host", *value, cluster.sink())) {
    return false;
  }
  if (names.size() < scenario->zones.size()) {
    ErrorAt(cluster.sink(), *value,
            "fewer hosts than zones: " + std::to_string(names.size()) + " for " +
                std::to_string(scenario->zones.size()),
            "a host lies in one zone, so every zone needs a host");
    return false;
  }
  for (std::string& name : names) scenario->hosts.push_back({std::move(name), {}});
  return true;
}

// Above this share nodes hardly ever run.
constexpr Ppm kMaxBackground{950'000};

void LoadCpu(const MapReader& root, CpuSpec* spec) {
  const TreeNode* value = root.Value("cpu");
  if (value == nullptr) return;
  if (value->kind != TreeNode::Kind::kMap) {
    root.Read("cpu", &spec->preset);
    return;
  }
  const MapReader cpu(*value, Section::kCpu, root.sink());
  cpu.Read("preset", &spec->preset);
  cpu.Read("scale", &spec->scale_percent);
  cpu.Read("memory_scale", &spec->memory_scale_percent);
  const bool shares = cpu.Read("cores_per_machine", &spec->cores_per_machine)
                          ? spec->cores_per_machine > 0
                          : cpu.Has("cores_per_machine");
  if (cpu.Read("nodes_per_machine", &spec->nodes_per_machine) && spec->nodes_per_machine > 1 &&
      !shares) {
    ErrorAt(cpu.sink(), cpu.KeyNode("nodes_per_machine"),
            "nodes share a machine's cores: nodes_per_machine needs cores_per_machine");
  }
  if (cpu.Read("shared_cache", &spec->shared_cache) && !spec->shared_cache && !shares) {
    ErrorAt(cpu.sink(), cpu.KeyNode("shared_cache"),
            "shared_cache applies to shared cores and needs cores_per_machine");
  }
  if (!cpu.Read("background", &spec->background)) return;
  if (spec->background.value > kMaxBackground.value) {
    ErrorAt(cpu.sink(), *cpu.Value("background"), "background is at most 95%");
  } else if (spec->preset == "none" && spec->background.value != 0) {
    ErrorAt(cpu.sink(), *cpu.Value("background"), "background needs a cpu preset other than none");
  }
}

}  // namespace

void LoadConfig(const TreeNode& node, bool running, DiagnosticSink* sink,
                std::map<std::string, std::string>* config, SettingsOf settings) {
  if (node.kind != TreeNode::Kind::kMap) {
    ErrorAt(sink, node,
            "config takes a map of cluster-* options, not " + std::string(KindText(node)));
    return;
  }
  for (size_t i = 0; i < node.keys.size(); ++i) {
    const OptionInfo* const option = FindOption(node.keys[i].text);
    if (settings == SettingsOf::kBinary && option == nullptr) {
      LoadDirective(node.keys[i], node.items[i], settings, sink, config);
      continue;
    }
    LoadOption(node.keys[i], node.items[i], running, sink, config);
    if (settings == SettingsOf::kModel && option != nullptr && !option->used() &&
        config->contains(node.keys[i].text)) {
      sink->Add(Severity::kWarning, node.keys[i].place, node.keys[i].length,
                "option " + Quoted(node.keys[i].text) +
                    " has no effect on a simulated cluster, except with --binary");
    }
  }
}

void LoadOwnRules(const MapReader& parent, std::optional<std::string>* rules,
                  std::vector<Bug>* bugs) {
  const TreeNode* value = parent.Value("rules");
  if (value == nullptr) return;
  std::string base;
  LoadRules(parent, *value, &base, bugs);
  if (!base.empty()) *rules = std::move(base);
}

void LoadCluster(const MapReader& root, LoadContext* context) {
  const TreeNode* value = root.Value("cluster");
  context->cluster_known = value != nullptr || !root.Has("cluster");
  if (value == nullptr) return;
  const MapReader cluster(*value, Section::kCluster, context->sink);
  if (!cluster.ok()) {
    context->cluster_known = false;
    return;
  }
  context->cluster_known = LoadSize(cluster, context->scenario);
  if (!LoadStart(cluster, context)) context->cluster_known = false;
  if (!LoadZones(cluster, context->scenario)) context->cluster_known = false;
  if (!LoadHosts(cluster, context->scenario)) context->cluster_known = false;
  if (const TreeNode* config = cluster.Value("config")) {
    LoadConfig(*config, false, context->sink, &context->scenario->config, context->settings);
  }
  LoadOverrides(cluster, context);
  cluster.Read("thread_delay", &context->scenario->thread_delay);
}

void LoadNetwork(const MapReader& root, LoadContext* context) {
  Scenario* scenario = context->scenario;
  scenario->latency.quantiles = {{500'000, Micros(300)}};
  if (const TreeNode* value = root.Value("network")) {
    const MapReader network(*value, Section::kNetwork, context->sink);
    network.Read("latency", &scenario->latency);
    network.Read("loss", &scenario->loss);
    network.Read("bandwidth", &scenario->bandwidth_bytes_per_s);
    const bool has_application = root.Has("app") || context->has_application;
    std::string vanished;
    network.Read("vanished_address", &vanished);
    scenario->refuses_vanished = vanished == "refuse";
    scenario->unreachable_vanished = vanished == "unreachable";
    if (scenario->unreachable_vanished && !has_application) {
      ErrorAt(context->sink, network.KeyNode("vanished_address"),
              "unreachable needs an application: nodes and built-in clients treat it as drop",
              "add app: {copies: 1}, and run it with --app");
    }
    network.Read("dns_delay", &scenario->dns_delay);
    if (scenario->dns_delay.us > 0 && !root.Has("workload") && !has_application) {
      ErrorAt(context->sink, network.KeyNode("dns_delay"),
              "dns_delay needs a workload: only clients resolve host names",
              "add workload: {rate: 100}");
    }
    if (const TreeNode* zones = network.Value("between_zones")) {
      const MapReader between(*zones, Section::kBetweenZones, context->sink);
      between.Read("latency", &scenario->between_zones);
    }
  }
  if (const TreeNode* value = root.Value("disk")) {
    MapReader(*value, Section::kDisk, context->sink).Read("fsync", &scenario->fsync);
  }
  if (const TreeNode* value = root.Value("replication")) {
    const MapReader replication(*value, Section::kReplication, context->sink);
    replication.Read("write_rate", &scenario->replication.write_bytes_per_s);
    replication.Read("lag", &scenario->replication.lag);
    if (!root.Has("data") && !root.Has("workload")) CheckWriteRate(replication, *scenario);
  }
}

void LoadRulesAndCpu(const MapReader& root, LoadContext* context) {
  Scenario* scenario = context->scenario;
  if (const TreeNode* rules = root.Value("rules")) {
    LoadRules(root, *rules, &scenario->rules, &scenario->bugs);
  }
  LoadCpu(root, &scenario->cpu);
}

}  // namespace gossamer::sim
