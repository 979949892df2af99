#include "sim/scenario/new_scenario.h"

#include <algorithm>
#include <optional>
#include <string_view>
#include <utility>

#include "core/base/strings.h"
#include "core/base/words.h"
#include "sim/scenario/layout.h"
#include "sim/scenario/node_lines.h"

namespace gossamer::sim {
namespace {

// From a start the cluster settles for so many node timeouts, and it has as many to recover after
// the fault: an election that fails is tried again after four.
constexpr int64_t kSettleTimeouts = 4;
constexpr int64_t kRecoveryTimeouts = 6;
constexpr Duration kLeastSettle = Seconds(20);
constexpr Duration kMoreRecovery = Seconds(10);

struct Loss {
  std::string fault = "kill";
  std::string target = "{role: primary, one: true}";
  std::string words = "one primary dies, which one the seed draws";
  bool of_zone = false;
};

// Returns "a" or "[a, b]", as a value within braces.
std::string OneOrList(const std::vector<std::string>& items) {
  const std::string out = JoinedOf(items, InFlow);
  return items.size() == 1 ? out : "[" + out + "]";
}

// Returns ip:port of the nodes on machines with these addresses.
std::vector<std::string> NodesOn(const std::vector<std::string>& hosts, const NodesConf& layout) {
  std::vector<std::string> nodes;
  for (const NodesConfNode& node : layout.nodes) {
    const bool on = Runs(node) && std::any_of(hosts.begin(), hosts.end(), [&](const auto& host) {
                      return IsMember(node, host);
                    });
    if (!on) continue;
    nodes.push_back(std::string(node.address.endpoint.ip.view()) + ":" +
                    std::to_string(node.address.endpoint.port));
  }
  return nodes;
}

Parsed<Loss> LossOfShare(const std::string& text) {
  Loss loss;
  uint64_t count = 0;
  if (ParseU64(text, &count) && count > 0) {
    loss.target = "{count: " + text + "}";
    loss.words = text + (count == 1 ? " node dies" : " nodes die at once") + ", drawn by the seed";
    return loss;
  }
  const Parsed<Ppm> share = ParseShare(text);
  if (!share.ok() || text.find('%') == std::string::npos) {
    return UnitError{"it is not clear what " + Quoted(text) + " loses",
                     "expected zone=a, host=10.0.0.7, node=10.0.0.7:6379, shard=3, 10% or a number "
                     "of nodes"};
  }
  loss.target = "{percent: " + text + "}";
  loss.words = text + " of all nodes die at once, drawn by the seed";
  return loss;
}

Parsed<Loss> ReadLoss(const std::string& text, const std::optional<NodesConf>& layout) {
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
  loss.of_zone = what == "zone";
  loss.words = names.size() == 1 ? what + " " + names.front() + " is lost as a whole"
                                 : what + "s " + OneOrList(names) + " are lost as a whole";
  if (what == "zone" || what == "host") loss.fault = "host-loss";
  if (what == "node") loss.words = "the processes of these nodes die: " + OneOrList(names);
  loss.target = "{" + what + ": " + OneOrList(names) + "}";
  if (what != "host") return loss;
  if (!layout) return UnitError{"host= needs a cluster that exists", "give its CLUSTER NODES"};
  const std::vector<std::string> nodes = NodesOn(names, *layout);
  if (nodes.empty()) return UnitError{"no node has the address " + OneOrList(names), ""};
  loss.target = "{node: " + OneOrList(nodes) + "}";
  return loss;
}

bool NamesOnly(const std::vector<ZoneMembers>& zones) {
  return std::all_of(zones.begin(), zones.end(),
                     [](const ZoneMembers& zone) { return zone.members.empty(); });
}

// Returns the line of zones, or nothing where the nodes' own announcement is enough.
Parsed<std::string> ZonesLine(const NewScenario& wanted, const Loss& loss,
                              const std::optional<NodesConf>& layout, std::string* note) {
  std::vector<ZoneMembers> zones = wanted.zones;
  if (zones.empty()) {
    if (!loss.of_zone || (layout && !AnnouncedZones(*layout).empty())) return std::string();
    if (!layout) return std::string("  zones: [a, b, c]\n");
    zones = ZonesByAddress(*layout);
    if (zones.empty()) {
      return UnitError{"the nodes announce no zones, and their addresses tell none",
                       "say who stands where: --zones a=10.1.0.0/16,b=10.2.0.7,10.2.0.8"};
    }
    *note = "zones were told by the nodes' addresses: " + ZonesText(zones) +
            "; if that is wrong, say --zones a=RANGE,b=RANGE";
  }
  if (!NamesOnly(zones)) return "  zones: " + ZonesText(zones) + "\n";
  return "  zones: [" + JoinedOf(zones, [](const ZoneMembers& zone) { return InFlow(zone.zone); }) +
         "]\n";
}

std::string StartText(const std::vector<NumberedLine>& lines) {
  std::string out = "  start:\n    cluster_nodes: |   # your cluster, as its node told of it\n";
  for (const NumberedLine& line : lines) out += "      " + line.text + "\n";
  return out;
}

std::string SizeText(const NewScenario& wanted) {
  return "  shards: " + std::to_string(wanted.shards) +
         "\n  replicas_per_shard: " + std::to_string(wanted.replicas_per_shard) + "\n";
}

std::string LossText(const Loss& loss, Duration at, Duration end) {
  return "# The fault comes when the cluster has settled; then there is time to recover, also when "
         "a\n"
         "# first election fails. `expect` could say what must hold; without it every shard that "
         "has a\n"
         "# node left must be served at the end.\n"
         "duration: " +
         FormatDuration(end) + "\ntimeline:\n  - {at: " + FormatDuration(at) +
         ", fault: " + loss.fault + ", target: " + loss.target + "}\n";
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
  const Parsed<Loss> loss = ReadLoss(wanted.lose, layout);
  if (!loss.ok()) return UnitError{"--lose: " + loss.error().message, loss.error().help};
  NewScenarioText made;
  const Parsed<std::string> zones = ZonesLine(wanted, loss.value(), layout, &made.note);
  if (!zones.ok()) return zones.error();
  const Duration at = std::max(wanted.node_timeout * kSettleTimeouts, kLeastSettle);
  const Duration end = at + wanted.node_timeout * kRecoveryTimeouts + kMoreRecovery;
  std::string config = "cluster-node-timeout: " + FormatDuration(wanted.node_timeout);
  for (const std::string& option : wanted.options) config += ", " + option;
  const std::optional<History>& history = wanted.history;
  made.text =
      "# Change what you like: gossamer-sim check says what is wrong, scenarios/README.md what "
      "there "
      "is.\nversion: 1\nname: " +
      InFlow(wanted.name) + "\nabout: " + InFlow(history ? history->about : loss.value().words) +
      "\n" +
      (wanted.rules.empty()
           ? "# rules: valkey-8.0   # those of your release, see gossamer-sim list rules\n"
           : "rules: " + wanted.rules + "\n") +
      "\n" + (history ? HistoryText(*history, at, end) : LossText(loss.value(), at, end)) +
      "\ncluster:\n  config: {" + config + "}   # what CONFIG GET cluster-node-timeout says\n" +
      zones.value() + (layout ? StartText(lines) : SizeText(wanted));
  return made;
}

}  // namespace gossamer::sim
