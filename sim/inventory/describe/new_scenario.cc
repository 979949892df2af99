#include "sim/inventory/describe/new_scenario.h"

#include <algorithm>
#include <optional>
#include <set>
#include <string_view>
#include <utility>

#include "core/base/strings.h"
#include "core/base/words.h"
#include "sim/inventory/describe/node_labels.h"
#include "sim/scenario/layout/layout.h"
#include "sim/scenario/layout/node_lines.h"
#include "sim/scenario/load/reader.h"
#include "sim/scenario/load/writer.h"
#include "sim/scenario/types/node_options.h"
#include "sim/scenario/types/steady_state.h"

namespace gossamer::sim {
namespace {

// The cluster has so many node timeouts to recover after the fault: an election that fails is tried
// again after four.
constexpr int64_t kRecoveryTimeouts = 6;
constexpr Duration kMoreRecovery = Seconds(10);
// The description of a scenario lists so many names at most.
constexpr size_t kMaxNamesInAbout = 8;

constexpr std::string_view kZonesExample =
    "list the nodes of each zone by address range, pattern or address, for example "
    "--zones a=10.1.0.0/16,b=10.2.0.7,10.2.0.8";

struct Loss {
  std::string fault = "kill";
  std::string target = "{role: primary, one: true}";
  std::string words = "one primary dies, chosen at random by the seed";
  std::vector<std::string> zones;  // that are lost
};

// Returns "a" or "[a, b]", as a value within braces.
std::string OneOrList(const std::vector<std::string>& items) {
  const std::string out = JoinedOf(items, InFlow);
  return items.size() == 1 ? out : "[" + out + "]";
}

// Returns ip:port of the nodes on machines with these names or addresses.
Parsed<std::vector<std::string>> NodesOn(const std::vector<std::string>& hosts,
                                         const std::vector<ZoneMembers>& named,
                                         const NodesConf& layout) {
  std::vector<std::string> nodes;
  for (const std::string& host : hosts) {
    const size_t before = nodes.size();
    const auto found = std::ranges::find(named, host, &ZoneMembers::zone);
    const std::vector<std::string> members =
        found == named.end() ? std::vector{host} : found->members;
    for (const NodesConfNode& node : layout.nodes) {
      const auto selects = [&](const std::string& member) { return IsMember(node, member); };
      if (!Runs(node) || std::ranges::none_of(members, selects)) continue;
      nodes.push_back(std::string(node.address.endpoint.ip.view()) + ":" +
                      std::to_string(node.address.endpoint.port));
    }
    if (nodes.size() > before) continue;
    std::vector<std::string_view> names;
    for (const ZoneMembers& other : named) names.push_back(other.zone);
    if (names.empty()) return UnitError{"no node has the address " + InFlow(host), ""};
    return UnitError{"no node has the address " + InFlow(host) + ", and no host has that name",
                     NearestHelp(host, names)};
  }
  return nodes;
}

Parsed<Loss> LossOfShare(const std::string& text) {
  Loss loss;
  if (const Parsed<uint64_t> count = ParseUnsigned(text); count.ok() && count.value() > 0) {
    const std::string number = std::to_string(count.value());
    loss.target = "{count: " + number + "}";
    loss.words = number + (count.value() == 1 ? " node dies" : " nodes die at once") +
                 ", chosen at random by the seed";
    return loss;
  }
  const Parsed<Ppm> share = ParseShare(text);
  if (!share.ok() && text.ends_with('%')) return share.error();
  if (!text.ends_with('%')) {
    return UnitError{"it is not clear what " + Quoted(text) + " loses",
                     "expected zone=a, host=10.0.0.7, node=10.0.0.7:6379, shard=3, 10% or a number "
                     "of nodes"};
  }
  loss.target = "{percent: " + text + "}";
  loss.words = text + " of all nodes die at once, chosen at random by the seed";
  return loss;
}

Parsed<Loss> ReadLoss(const NewScenario& wanted, const std::optional<NodesConf>& layout) {
  const std::string& text = wanted.lose;
  if (text.empty()) return Loss{};
  const size_t equals = text.find('=');
  if (equals == std::string::npos) return LossOfShare(text);
  const std::string what = text.substr(0, equals);
  std::vector<std::string> names;
  for (const std::string_view name : SplitWords(std::string_view(text).substr(equals + 1), ",")) {
    names.emplace_back(name);
  }
  constexpr std::string_view kKinds[] = {"zone", "host", "node", "shard"};
  if (std::find(std::begin(kKinds), std::end(kKinds), what) == std::end(kKinds) || names.empty()) {
    return UnitError{Quoted(text) + " names nothing that can be lost",
                     "expected zone=, host=, node= or shard= and names"};
  }
  Loss loss;
  if (what == "zone") loss.zones = names;
  loss.words = names.size() == 1 ? what + " " + names.front() + " is lost as a whole"
                                 : what + "s " + OneOrList(names) + " are lost as a whole";
  if (what == "zone" || what == "host") loss.fault = "host-loss";
  if (what == "node") loss.words = "the processes of these nodes die: " + OneOrList(names);
  if (names.size() > kMaxNamesInAbout) {
    loss.words = std::to_string(names.size()) + " " + what + "s are lost at once";
  }
  loss.target = "{" + what + ": " + OneOrList(names) + "}";
  if (what != "host") return loss;
  const auto is_named = [&](const std::string& name) {
    return std::ranges::find(wanted.hosts, name, &ZoneMembers::zone) != wanted.hosts.end();
  };
  if (std::ranges::all_of(names, is_named) || (!layout && !wanted.hosts.empty())) return loss;
  if (!layout) {
    return UnitError{"host= needs an existing cluster or named hosts",
                     "pass its CLUSTER NODES output, or add --hosts h1,h2,h3"};
  }
  const Parsed<std::vector<std::string>> nodes = NodesOn(names, wanted.hosts, *layout);
  if (!nodes.ok()) return nodes.error();
  loss.target = "{node: " + OneOrList(nodes.value()) + "}";
  return loss;
}

bool NamesOnly(const std::vector<ZoneMembers>& zones) {
  return std::all_of(zones.begin(), zones.end(),
                     [](const ZoneMembers& zone) { return zone.members.empty(); });
}

// Returns the names of the cluster's zones, or what is wrong with those that were given.
Parsed<std::vector<std::string>> ZoneNames(const std::vector<ZoneMembers>& zones,
                                           const std::optional<NodesConf>& layout) {
  std::vector<std::string> names;
  for (const ZoneMembers& zone : zones) {
    if (!IsName(zone.zone)) {
      return UnitError{Quoted(zone.zone) + " is not a zone name",
                       "expected up to 64 letters, digits, '-', '_' and '.'"};
    }
    names.push_back(zone.zone);
  }
  if (!layout) {
    if (NamesOnly(zones)) return names;
    return UnitError{"addresses need an existing cluster",
                     "pass its CLUSTER NODES output, or only zone names: --zones a,b,c"};
  }
  if (NamesOnly(zones)) {
    const std::vector<std::string> announced = AnnouncedZones(*layout);
    if (zones.empty() || !announced.empty()) return announced;
    return UnitError{"names alone do not say which node is in which zone",
                     std::string(kZonesExample)};
  }
  NodesConf assigned = *layout;
  std::string wrong = AssignZones(zones, &assigned);
  if (wrong.empty()) return names;
  return UnitError{std::move(wrong), "every node must be in exactly one zone"};
}

// Returns the key `zones` or `hosts`. Long lists of members get a line per zone or host.
std::string GroupsText(const std::string& key, const std::vector<ZoneMembers>& groups) {
  constexpr size_t kLongestLine = 100;
  if (groups.empty()) return "";
  if (NamesOnly(groups)) {
    return "  " + key + ": [" +
           JoinedOf(groups, [](const ZoneMembers& group) { return InFlow(group.zone); }) + "]\n";
  }
  std::string out = "  " + key + ": " + ZonesText(groups) + "\n";
  if (out.size() <= kLongestLine) return out;
  out = "  " + key + ":\n";
  for (const ZoneMembers& group : groups) {
    out += "    " + InFlow(group.zone) + ": [" + JoinedOf(group.members, InFlow) + "]\n";
  }
  return out;
}

// Returns the line of zones, or nothing where the nodes' own announcement is enough.
Parsed<std::string> ZonesLine(const NewScenario& wanted, const Loss& loss,
                              const std::optional<NodesConf>& layout) {
  std::vector<ZoneMembers> zones = wanted.zones;
  if (zones.empty() && !layout && !loss.zones.empty()) zones = {{"a", {}}, {"b", {}}, {"c", {}}};
  const Parsed<std::vector<std::string>> names = ZoneNames(zones, layout);
  if (!names.ok()) return UnitError{"--zones: " + names.error().message, names.error().help};
  const std::vector<std::string>& known = names.value();
  for (const std::string& lost : loss.zones) {
    if (std::find(known.begin(), known.end(), lost) != known.end()) continue;
    if (known.empty()) {
      return UnitError{"--lose " + wanted.lose + " needs --zones: " + wanted.nodes_file +
                           " does not give the zone of every node, and addresses do not show it",
                       std::string(kZonesExample)};
    }
    return UnitError{"--lose: unknown zone " + Quoted(lost),
                     "the zones are " + JoinedOf(known, InFlow) + ", and --zones sets others"};
  }
  return GroupsText("zones", zones);
}

// Appends whole lines that come from one option or file.
void AddLines(std::string_view source, const std::string& lines, NewScenarioText* made) {
  made->text += lines;
  const auto count = static_cast<size_t>(std::count(lines.begin(), lines.end(), '\n'));
  made->sources.insert(made->sources.end(), count, std::string(source));
}

std::string StartText(const std::vector<NumberedLine>& lines) {
  std::string out =
      "  start:\n    cluster_nodes: |   # your cluster, as reported by one of its nodes\n";
  for (const NumberedLine& line : lines) out += "      " + line.text + "\n";
  return out;
}

// Returns the first whole second at which the cluster is in its steady state.
Duration FaultTime(const NewScenario& wanted, const std::optional<NodesConf>& layout) {
  // Reports need some seconds of normal operation to compare with.
  constexpr Duration kShortestLead = Seconds(10);
  ClusterOptions options;
  options.node_timeout = wanted.node_timeout;
  options.ping_interval = wanted.ping_interval;
  const int64_t nodes = layout ? std::ranges::count_if(layout->nodes, Runs)
                               : wanted.shards * (1 + wanted.replicas_per_shard);
  const Duration steady = SteadyFrom(nodes, options, wanted.rules);
  return std::max(kShortestLead, Seconds((steady.ms() + 999) / 1000));
}

void AddLoss(const Loss& loss, Duration at, Duration end, NewScenarioText* made) {
  AddLines("--node-timeout",
           "# After the fault there is time to recover, even if the first election fails.\n"
           "# Lasting outages and large losses fail the run. `expect` adds to these limits.\n"
           "duration: " +
               FormatDuration(end) + "\n",
           made);
  AddLines("--lose",
           "timeline:\n  - {at: " + FormatDuration(at) + ", fault: " + loss.fault +
               ", target: " + loss.target + "}\n",
           made);
}

void AddRules(const std::string& rules, NewScenarioText* made) {
  if (rules.empty()) {
    made->note =
        "without --server-version the answer is about gossamer-server, which fails over faster "
        "than Redis and Valkey; for those add, for example, --server-version valkey-8.1";
  }
  AddLines("--server-version",
           rules.empty() ? "# rules: valkey-8.1   # your server's version; without it the answer "
                           "is about gossamer-server\n\n"
                         : "rules: " + rules + "\n\n",
           made);
}

// The default loss picks a primary at random, so a run can miss one that no replica can replace.
std::string UnprotectedPrimariesWarning(const NodesConf& layout) {
  std::set<std::string_view> replicated;
  for (const NodesConfNode& node : layout.nodes) {
    if (node.replicaof && IsUp(node) && (node.flags & flag::kNoFailover) == 0)
      replicated.insert(node.replicaof->view());
  }
  std::vector<size_t> lines;
  for (size_t line = 0; line < layout.nodes.size(); ++line) {
    const NodesConfNode& node = layout.nodes[line];
    if (IsUp(node) && !node.slots.empty() && !replicated.contains(node.name.view()))
      lines.push_back(line);
  }
  if (lines.empty()) return "";
  return "no replica can take over from " + NodeLabels(layout, lines) +
         ", but a seed may kill another primary; --lose node=" +
         NodeSelectors(layout)[lines.front()] + " simulates that loss, and `audit` all of them";
}

std::string OverridesText(const std::vector<NewScenario::Override>& overrides) {
  std::string out = overrides.empty() ? "" : "  nodes:   # where they differ from the others\n";
  for (const NewScenario::Override& own : overrides) {
    out += "    - target: {node: [" + JoinedOf(own.nodes, InFlow) + "]}\n";
    if (!own.rules.empty()) out += "      rules: " + own.rules + "\n";
    if (!own.config.empty()) out += "      config: " + ConfigText(own.config) + "\n";
  }
  return out;
}

void AddDataAndWrites(const NewScenario& wanted, NewScenarioText* made) {
  if (wanted.data) {
    AddLines("--data-size",
             "data: " + MapWriter(Section::kData, *wanted.data).Braces() +
                 "   # remove it for a workload, --app or --binary\n",
             made);
  }
  if (wanted.write_bytes_per_s == 0) return;
  AddLines(
      "--write-rate",
      "replication: {write_rate: " + FormatRate(wanted.write_bytes_per_s) + "}   # per primary\n",
      made);
}

std::string HistoryText(const History& history, Duration at, Duration end) {
  std::string out = "duration: " + FormatDuration(end + history.length) + "\n";
  if (history.steps.empty()) return out;
  out += "timeline:   # " + FormatDuration(at) + " is " + history.begin + "\n";
  for (const History::Step& step : history.steps) {
    const std::string when = FormatDuration(at + step.at);
    out += step.item.empty() ? "  # seen at " + when + ": "
                             : "  - {at: " + when + ", " + step.item + "}   # ";
    out += step.remark + "\n";
  }
  out += "expect:\n  - {invariant: all}\n";
  if (history.promotions == 0) return out;
  return out + "  - {event: promoted, min: " + std::to_string(history.promotions) +
         "}   # as seen\n";
}

}  // namespace

const std::string& SourceOfLine(const NewScenarioText& made, int line) {
  // What concerns the whole text is its size, and so the nodes, which come last.
  const auto index = static_cast<size_t>(line);
  return index == 0 || index > made.sources.size() ? made.sources.back() : made.sources[index - 1];
}

void SetConfig(std::map<std::string, std::string> config, NewScenario* wanted) {
  wanted->node_timeout = OptionsOf(config).node_timeout;
  wanted->ping_interval = OptionsOf(config).ping_interval;
  config.erase("cluster-node-timeout");
  wanted->options.clear();
  for (const auto& option : config) {
    const std::string braces = ConfigText({option});
    wanted->options.push_back(braces.substr(1, braces.size() - 2));
  }
}

Parsed<NewScenarioText> WriteNewScenario(const NewScenario& wanted) {
  std::optional<NodesConf> layout;
  std::vector<NumberedLine> lines;
  if (!wanted.nodes_file.empty()) {
    auto found = FindNodeLines(wanted.nodes, wanted.nodes_file);
    auto parsed = ParseLayout(wanted.nodes, wanted.nodes_file);
    if (!parsed.ok()) return UnitError{std::string(ToStd(parsed.status().message())), ""};
    layout = *std::move(parsed);
    lines = *std::move(found);
  }
  const Parsed<Loss> loss = ReadLoss(wanted, layout);
  if (!loss.ok()) return UnitError{"--lose: " + loss.error().message, loss.error().help};
  NewScenarioText made;
  const Parsed<std::string> zones = ZonesLine(wanted, loss.value(), layout);
  if (!zones.ok()) return zones.error();
  const Duration at = FaultTime(wanted, layout);
  const Duration end = at + wanted.node_timeout * kRecoveryTimeouts + kMoreRecovery;
  std::string config = "cluster-node-timeout: " + FormatDuration(wanted.node_timeout);
  for (const std::string& option : wanted.options) config += ", " + option;
  const std::optional<History>& history = wanted.history;
  const std::string& file = wanted.nodes_file;
  AddLines("--out",
           "# Edit freely: gossamer-sim check validates this file. "
           "See tools/manual/simulator/scenarios.md.\n"
           "version: " +
               std::to_string(wanted.version) + "\nname: " + InFlow(wanted.name) + "\n",
           &made);
  if (!wanted.cluster_only) {
    AddLines(history ? file : "--lose",
             "about: " + InFlow(history ? history->about : loss.value().words) + "\n", &made);
  }
  AddRules(wanted.rules, &made);
  if (history) {
    AddLines(file, HistoryText(*history, at, end), &made);
  } else if (!wanted.cluster_only) {
    AddLoss(loss.value(), at, end, &made);
    if (layout && wanted.lose.empty()) made.warning = UnprotectedPrimariesWarning(*layout);
  }
  AddDataAndWrites(wanted, &made);
  AddLines(history                  ? file
           : wanted.options.empty() ? "--node-timeout"
                                    : "--config",
           "\ncluster:\n  config: {" + config + "}   # directives of the server\n", &made);
  AddLines("--zones", zones.value(), &made);
  AddLines("--hosts", GroupsText("hosts", wanted.hosts), &made);
  AddLines(file, OverridesText(wanted.overrides), &made);
  if (layout) {
    AddLines(file, StartText(lines), &made);
  } else {
    // The loader reports too many nodes at the key `shards`.
    const bool both = wanted.replicas_per_shard > NewScenario().replicas_per_shard;
    AddLines(both ? "--shards and --replicas" : "--shards",
             "  shards: " + std::to_string(wanted.shards) + "\n", &made);
    AddLines("--replicas",
             "  replicas_per_shard: " + std::to_string(wanted.replicas_per_shard) + "\n", &made);
  }
  return made;
}

}  // namespace gossamer::sim
