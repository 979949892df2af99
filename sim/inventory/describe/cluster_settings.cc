#include "sim/inventory/describe/cluster_settings.h"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "core/base/strings.h"
#include "core/base/words.h"
#include "core/bus/types.h"
#include "core/cluster/settings/config_options.h"
#include "core/cluster/settings/rules.h"
#include "sim/inventory/describe/node_labels.h"
#include "sim/inventory/describe/node_values.h"
#include "sim/scenario/layout/layout.h"
#include "sim/scenario/schema/schema_table.h"
#include "sim/scenario/types/releases.h"

namespace gossamer::sim {
namespace {

constexpr auto kLargestSizeBytes = static_cast<uint64_t>(kMaxDataBytes);

// A value for each node index; an empty text where it is unknown.
using ValueOfNode = std::vector<std::string>;

// Returns the most frequent known value, or an empty text.
std::string MostFrequent(const ValueOfNode& values) {
  std::map<std::string, size_t> counts;
  std::string best;
  size_t best_count = 0;
  for (const std::string& value : values) {
    if (value.empty() || ++counts[value] <= best_count) continue;
    best = value;
    best_count = counts[value];
  }
  return best;
}

// A scenario has one value for all shards, and a mean would hide the shard that fails first. The
// result has two significant digits, since a sample is no more exact. REQUIRES: there is a value.
uint64_t RoundedMaximum(const std::map<int64_t, uint64_t>& values) {
  uint64_t most = 0;
  for (const auto& [shard, value] : values) most = std::clamp(value, most, kLargestSizeBytes);
  uint64_t unit = 1;
  while (most / unit >= 100) unit *= 10;
  return (most + unit / 2) / unit * unit;
}

struct ServerRelease {
  std::string title;  // "Valkey 9.1.2"; empty if unknown
  std::string rules;
  bool exact = true;  // false: `rules` are those of the nearest known release
  std::string missing_bugs = {};
};

ServerRelease ReleaseOf(const NodeReport& report) {
  if (FieldText(report.info, "server_name") == "gossamer") {
    const std::string rules(FieldText(report.config, "gossamer-rules"));
    return {"gossamer-server", FindRules(rules) ? rules : "gossamer"};
  }
  // Valkey also reports a redis_version, which is always 7.2.4.
  const ServerFields& fields = report.info.empty() ? report.hello : report.info;
  const bool valkey = fields.contains("valkey_version");
  const std::string product = valkey ? "valkey" : "redis";
  std::vector<uint64_t> parts;
  for (const std::string_view part : SplitWords(FieldText(fields, product + "_version"), ".-")) {
    uint64_t number = 0;
    if (parts.size() == 3 || !ParseU64(part, &number) || number > 9999) break;
    parts.push_back(number);
  }
  if (parts.size() < 2) return {};
  const std::string version = JoinedOf(parts, [](uint64_t n) { return std::to_string(n); }, ".");
  const Parsed<RulesChoice> choice = ParseRules(product + "-" + version);
  return {
      (valkey ? "Valkey " : "Redis ") + version,
      std::string(NearestRuleSet(product, static_cast<int>(parts[0]), static_cast<int>(parts[1]))),
      choice.ok() && choice.value().exact,
      MissingBugsText(product, static_cast<int>(parts[0]), static_cast<int>(parts[1]))};
}

class SettingsReader {
 public:
  SettingsReader(const ClusterSources& sources, const NodesConf& layout, ClusterDescription* out)
      : sources_(sources), layout_(layout), nodes_(RunningNodes(layout)), out_(*out) {}

  void Read() {
    SayWhoDidNotAnswer();
    ReadRules();
    ReadOptions();
    GroupOverrides();
    ReadData();
    ReadWriteRate();
    ReadPersistence();
    ReadSyncReplication();
  }

 private:
  bool live() const { return !sources_.saved && !sources_.reports.empty(); }
  void Assume(std::string sentence) { out_.assumptions.push_back(std::move(sentence)); }

  // Returns an empty report for a node that was not asked.
  const NodeReport& ReportOf(const LayoutNode& node) const {
    static const NodeReport kNotAsked;
    const auto found = sources_.reports.find(layout_.nodes[node.line].name.str());
    return found == sources_.reports.end() ? kNotAsked : found->second;
  }

  // Returns the lines of the nodes that are up and whose report satisfies the predicate.
  template <class Predicate>
  std::vector<size_t> LinesWhere(Predicate predicate) const {
    std::vector<size_t> lines;
    for (const LayoutNode& node : nodes_) {
      if (IsUp(layout_.nodes[node.line]) && predicate(ReportOf(node))) lines.push_back(node.line);
    }
    return lines;
  }

  ValueOfNode ConfigValues(std::string_view name) const {
    ValueOfNode values;
    for (const LayoutNode& node : nodes_) {
      values.emplace_back(FieldText(ReportOf(node).config, name));
    }
    return values;
  }

  bool AnyConfig() const {
    return !LinesWhere([](const NodeReport& r) { return !r.config.empty(); }).empty();
  }

  void SayWhoDidNotAnswer() {
    if (!live()) return;
    const auto silent = LinesWhere([](const NodeReport& r) { return !r.error.empty(); });
    if (!silent.empty()) {
      const std::string& why = sources_.reports.at(layout_.nodes[silent[0]].name.str()).error;
      Assume(std::to_string(silent.size()) + " of " + std::to_string(nodes_.size()) +
             " nodes could not be read (" + NodeLabel(layout_.nodes[silent[0]]) + ": " + why +
             "); they are assumed to be up, with the version and options of the others.");
    }
    for (const auto& [command, fields] :
         {std::pair{"INFO", &NodeReport::info}, std::pair{"CONFIG GET", &NodeReport::config}}) {
      const auto member = fields;
      const auto refused =
          LinesWhere([&](const NodeReport& r) { return r.error.empty() && (r.*member).empty(); });
      const auto answered = LinesWhere([&](const NodeReport& r) { return !(r.*member).empty(); });
      if (refused.empty() || answered.empty()) continue;
      Assume(std::string(command) + " is refused by " + NodeLabels(layout_, refused) +
             "; the values of the other nodes are assumed.");
    }
  }

  void ReadRules() {
    ValueOfNode rules;
    std::map<std::string, size_t> titles;
    for (const LayoutNode& node : nodes_) {
      const ServerRelease release = ReleaseOf(ReportOf(node));
      rules.push_back(release.rules);
      if (release.title.empty() || ++titles[release.title] > 1) continue;
      if (!release.missing_bugs.empty() && !sources_.rules) {
        Assume(release.title + " is simulated as " + release.rules + "; " + release.missing_bugs +
               ".");
      }
      if (release.exact || sources_.rules) continue;
      Assume(release.title + " has no rule set; the nearest one, " + release.rules + ", is used.");
    }
    out_.server = JoinedOf(titles, [&](const auto& title) {
      if (titles.size() == 1) return title.first;
      return title.first + " (" + std::to_string(title.second) +
             (title.second == 1 ? " node)" : " nodes)");
    });
    std::string& common = out_.scenario.rules;
    common = sources_.rules.value_or(MostFrequent(rules));
    for (size_t i = 0; i < rules.size() && !sources_.rules; ++i) {
      if (!rules[i].empty() && rules[i] != common) own_[i].first = rules[i];
    }
    if (!common.empty() || sources_.default_rules.empty()) return;
    common = sources_.default_rules;
    Assume("The server version is unknown; " + common + " is assumed (--server-version).");
  }

  // Returns each node's value in the notation of OptionText.
  ValueOfNode OptionValues(std::string_view name) {
    ValueOfNode values = ConfigValues(name);
    // The flag nofailover in the layout stands for "yes", also on nodes that do not answer.
    for (size_t i = 0; name == "cluster-replica-no-failover" && i < values.size(); ++i) {
      if ((layout_.nodes[nodes_[i].line].flags & flag::kNoFailover) != 0) values[i].clear();
    }
    std::string refused;
    for (std::string& value : values) {
      if (value.empty()) continue;
      ClusterOptions options;
      const bool valid = ApplyOption(name, value, &options).ok();
      if (!valid) refused = value;
      value = valid ? OptionText(name, options) : "";
    }
    if (!refused.empty()) {
      Assume(std::string(name) + " " + Quoted(refused) + " cannot be simulated and is ignored.");
    }
    return values;
  }

  void ReadOptions() {
    std::map<std::string, std::string> config = sources_.config;
    for (const std::string_view option : SimulatedOptionNames()) {
      const std::string name(option);
      if (config.contains(name)) continue;
      const ValueOfNode values = OptionValues(name);
      const std::string common = MostFrequent(values);
      if (!common.empty() && common != OptionText(name, {})) config[name] = common;
      for (size_t i = 0; i < values.size(); ++i) {
        if (!values[i].empty() && values[i] != common) own_[i].second[name] = values[i];
      }
    }
    // The loader turns the flag nofailover into an override, which only a later one can undo.
    const auto no_failover = config.find("cluster-replica-no-failover");
    for (size_t i = 0; i < nodes_.size(); ++i) {
      if (no_failover == config.end() || no_failover->second != "no") break;
      if ((layout_.nodes[nodes_[i].line].flags & flag::kNoFailover) == 0) continue;
      own_[i].second.insert(*no_failover);
    }
    SetConfig(config, &out_.scenario);
    if (AnyConfig()) return;
    const std::string why = live() ? "CONFIG GET is refused, so the " : "The ";
    if (config.contains("cluster-node-timeout")) {
      Assume(why + "other cluster options are assumed to have their defaults (--config).");
    } else {
      Assume(why + "node timeout is assumed to be " + FormatDuration(out_.scenario.node_timeout) +
             ", and other options default (--node-timeout, --config).");
    }
  }

  // Nodes that differ from the rest in the same way share one override.
  void GroupOverrides() {
    const std::vector<std::string> selectors = NodeSelectors(layout_);
    std::map<OwnSettings, std::vector<std::string>> groups;
    for (const auto& [index, settings] : own_) {
      groups[settings].push_back(selectors[nodes_[index].line]);
    }
    for (const auto& [settings, members] : groups) {
      out_.scenario.overrides.push_back({members, settings.first, settings.second});
    }
  }

  // Returns one value per shard with slots: that of its primary, or else that of a replica.
  template <class ValueOf>
  std::map<int64_t, uint64_t> PerShard(ValueOf value_of) const {
    std::set<int64_t> with_slots;
    std::map<int64_t, uint64_t> values;
    for (const LayoutNode& node : nodes_) {  // primaries come first
      if (!layout_.nodes[node.line].slots.empty()) with_slots.insert(node.shard);
      const std::optional<uint64_t> value = value_of(ReportOf(node));
      if (value && with_slots.contains(node.shard)) values.emplace(node.shard, *value);
    }
    return values;
  }

  void ReadData() {
    DataSpec data;
    const std::map<int64_t, uint64_t> sizes = PerShard(DataBytesOf);
    if (sources_.shard_bytes) {
      data.shard_bytes = *sources_.shard_bytes;
    } else if (sizes.empty()) {
      Assume("The data size is unknown; syncs and restarts take no time for data (--data-size).");
    } else if (data.shard_bytes = RoundedMaximum(sizes); data.shard_bytes > 0) {
      Assume("The data size, " + FormatSize(data.shard_bytes) +
             " in the largest shard, is estimated from memory use (--data-size).");
    }
    if (data.shard_bytes == 0) return;
    ValueOfNode backlogs = ConfigValues("repl-backlog-size");
    for (size_t i = 0; i < nodes_.size(); ++i) {
      if (backlogs[i].empty())
        backlogs[i] = FieldText(ReportOf(nodes_[i]).info, "repl_backlog_size");
    }
    const bool backlog_known = ParseU64(MostFrequent(backlogs), &data.backlog_bytes);
    data.backlog_bytes = std::min(data.backlog_bytes, kLargestSizeBytes);
    const ValueOfNode limits = ConfigValues("client-output-buffer-limit");
    ReadBufferLimits(MostFrequent(limits), &data);
    if (MostFrequent(limits).empty()) {
      Assume(std::string(backlog_known ? "The" : "The replication backlog and the") +
             " output buffer limits of replicas are assumed to be the defaults.");
    } else if (Differ(backlogs) || Differ(limits)) {
      Assume(
          "The nodes differ in backlog size or output buffer limits; the most frequent values "
          "are used.");
    }
    out_.scenario.data = data;
  }

  static bool Differ(const ValueOfNode& values) {
    std::set<std::string> distinct(values.begin(), values.end());
    distinct.erase("");
    return distinct.size() > 1;
  }

  void ReadWriteRate() {
    const auto rates = PerShard([](const NodeReport& r) { return r.write_bytes_per_s; });
    if (sources_.write_bytes_per_s) {
      out_.scenario.write_bytes_per_s = *sources_.write_bytes_per_s;
    } else if (rates.empty()) {
      Assume("The write rate is unknown; no writes are assumed (--write-rate).");
    } else {
      out_.scenario.write_bytes_per_s = RoundedMaximum(rates);
    }
  }

  // The shard's record decides, not the directive, so INFO is asked.
  void ReadSyncReplication() {
    const auto in_mode = [](const NodeReport& r) {
      return FieldText(r.info, "sync_enabled") == "1";
    };
    const auto with = LinesWhere(in_mode);
    if (with.empty()) return;
    const auto without =
        LinesWhere([&](const NodeReport& r) { return !r.info.empty() && !in_mode(r); });
    // A witness without slots belongs to no shard that could have a record.
    const auto may_serve = [&](size_t line) {
      const NodesConfNode& node = layout_.nodes[line];
      const bool candidate = (node.flags & (flag::kReplica | flag::kNoFailover)) == flag::kReplica;
      return !node.slots.empty() ||
             (candidate && FieldText(ReportOf({.line = line}).info, "sync_enabled").empty());
    };
    if (std::ranges::any_of(without, may_serve)) {
      return Assume("Only the nodes " + NodeLabels(layout_, with) +
                    " use sync-replication; it is assumed to be off.");
    }
    out_.sync_directives["sync-replication"] = "yes";
    const ServerFields& config = ReportOf({.line = with.front()}).config;
    for (const char* name : {"sync-replica-timeout", "sync-witnesses"}) {
      if (const auto number = FieldNumber(config, name)) {
        out_.sync_directives[name] = std::to_string(*number);
      }
    }
    std::set<uint64_t> minimums;
    for (const size_t line : with) {
      if (const auto own = FieldNumber(ReportOf({.line = line}).config, "min-sync-replicas"))
        minimums.insert(*own);
    }
    if (!minimums.empty())
      out_.sync_directives["min-sync-replicas"] = std::to_string(*minimums.begin());
    if (minimums.size() > 1)
      Assume("The nodes differ in min-sync-replicas; the lowest is simulated.");
    if (FieldText(config, "sync-reads") == "confirmed")
      out_.sync_directives["sync-reads"] = "confirmed";
  }

  void ReadPersistence() {
    for (size_t i = 0; i < nodes_.size(); ++i) {
      const std::optional<bool> has =
          sources_.persistence ? sources_.persistence : HasPersistence(ReportOf(nodes_[i]));
      if (has == false) out_.without_persistence.push_back(static_cast<int64_t>(i));
      if (has == true && !sources_.persistence && !HasAppendOnlyFile(ReportOf(nodes_[i]))) {
        out_.snapshots_only.push_back(static_cast<int64_t>(i));
      }
    }
    const auto unknown = LinesWhere([](const NodeReport& r) { return !HasPersistence(r); });
    if (sources_.persistence || unknown.empty()) return;
    const bool all = LinesWhere([](const NodeReport& r) { return HasPersistence(r); }).empty();
    Assume((all ? "All nodes" : "The nodes " + NodeLabels(layout_, unknown)) +
           " are assumed to keep their data in a restart (--persistence).");
  }

  // The rule set and the options in which one node differs from the rest.
  using OwnSettings = std::pair<std::string, std::map<std::string, std::string>>;

  const ClusterSources& sources_;
  const NodesConf& layout_;
  const std::vector<LayoutNode> nodes_;
  ClusterDescription& out_;
  std::map<size_t, OwnSettings> own_;  // by node index
};

}  // namespace

void DescribeSettings(const ClusterSources& sources, const NodesConf& layout,
                      ClusterDescription* description) {
  SettingsReader(sources, layout, description).Read();
}

}  // namespace gossamer::sim
