#include "tools/gossamer_sim/replay/incident_scenario.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <string_view>

#include "absl/time/time.h"
#include "core/base/words.h"
#include "core/cluster/settings/config_options.h"
#include "core/cluster/text/ip_literal.h"
#include "sim/scenario/layout/zones.h"
#include "sim/scenario/types/units.h"

namespace gossamer::tool {
namespace {

// Sightings that one line of the timeline tells; the first one has its times.
using SightingGroup = std::vector<Sighting>;

// Nodes that are out of reach for the same time are taken to be on one side of one partition.
std::vector<SightingGroup> GroupSightings(const Incident& incident) {
  const auto near = [&](Instant a, Instant b) {
    return std::max(a, b) - std::min(a, b) <= incident.options.node_timeout;
  };
  std::vector<SightingGroup> groups;
  for (const Sighting& one : incident.sightings) {
    const auto fits = [&](const SightingGroup& group) {
      const Sighting& first = group.front();
      return first.kind == one.kind && near(first.at, one.at) && near(first.until, one.until);
    };
    const auto group = one.kind == Sighting::Kind::kUnreachable
                           ? std::find_if(groups.begin(), groups.end(), fits)
                           : groups.end();
    (group == groups.end() ? groups.emplace_back() : *group).push_back(one);
  }
  return groups;
}

// Returns how targets call the nodes: by address where they have one, else by id.
std::map<NodeName, std::string> TargetNames(const NodesConf& layout) {
  std::map<NodeName, std::string> names;
  for (const NodesConfNode& node : layout.nodes) {
    const Endpoint& at = node.address.endpoint;
    names[node.name] = sim::InFlow(CanonicalIp(at.ip.view()) && at.port != 0
                                       ? std::string(at.ip.view()) + ":" + std::to_string(at.port)
                                       : node.name.str());
  }
  return names;
}

sim::History::Step StepOf(const SightingGroup& group, const Incident& incident,
                          const std::map<NodeName, std::string>& names) {
  using Kind = Sighting::Kind;
  const Sighting& first = group.front();
  const NodeName& myself = incident.layout.nodes[incident.layout.myself()].name;
  const auto since = [&](Instant at) { return Millis((at - incident.begin.mono).ms()); };
  const Duration at = since(first.at);
  const std::string who = JoinedOf(group, [&](const Sighting& s) { return names.at(s.node); });
  const std::string nodes = "{node: " + (group.size() == 1 ? who : "[" + who + "]") + "}";
  const std::string length =
      first.until == kNever
          ? ""
          : ", for: " + sim::FormatDuration(std::max(since(first.until) - at, Millis(1)));
  const std::string target = ", target: " + nodes + length;
  switch (first.kind) {
    case Kind::kEnded:
      return {at, "fault: kill" + target, "its connections were closed"};
    case Kind::kStopped:
      return {at, "fault: pause" + target,
              first.node == myself ? "the log has a gap" : "silent, but its machine answered"};
    case Kind::kUnreachable:
      if (length.empty() && group.size() * 2 < names.size()) {
        return {at, "fault: host-loss" + target, "nothing answered; or a partition"};
      }
      return {at, "fault: partition" + target, "nothing answered; or a host-loss"};
    case Kind::kLinkCut:
      return {
          at,
          "fault: partition, between: [{node: " + names.at(myself) + "}, " + nodes + "]" + length,
          "silent, but others heard it"};
    case Kind::kReturned:
      return {at, "action: restart" + target, "it had failed before the log begins"};
    case Kind::kFailover:
      return {at, "action: failover" + target, "by command"};
    case Kind::kForcedFailover:
      return {at, "action: failover, mode: force" + target, "by command"};
    case Kind::kTakeover:
      return {at, "action: failover, mode: takeover" + target, "without asking for votes"};
    case Kind::kPromoted:
      break;
  }
  return {at, "", who + " became a primary"};
}

// Returns the options that were set and that all nodes are likely to have alike.
std::vector<std::string> SharedOptions(const ClusterOptions& options) {
  // A server sets no-failover by itself while it lacks its primary's data.
  constexpr std::string_view kLeftOut[] = {
      "availability-zone",           "cluster-announce-",        "cluster-node-timeout",
      "cluster-replica-no-failover", "cluster-replica-priority", "tls-cluster"};
  std::vector<std::string> shared;
  for (const OptionInfo& info : OptionInfos()) {
    const auto names_it = [&](std::string_view name) { return info.name.starts_with(name); };
    std::string text = OptionText(info.name, options);
    if (text == OptionText(info.name, {})) continue;
    if (std::any_of(std::begin(kLeftOut), std::end(kLeftOut), names_it)) continue;
    if (info.type == OptionType::kMillis) text += "ms";
    if (info.type == OptionType::kSeconds) text += "s";
    shared.push_back(std::string(info.name) + ": " + sim::InFlow(text));
  }
  return shared;
}

std::vector<std::string> NotesOn(const Incident& incident) {
  std::vector<std::string> notes;
  if (!incident.replay.unused_segment.empty()) {
    notes.push_back("the older file of the log is left out: " + incident.replay.unused_segment);
  }
  if (incident.replay.difference) {
    notes.emplace_back(
        "this program's node acts otherwise than the recorded one, so the scenario may "
        "be less exact; the gossamer-sim of the server's version reads the log best");
  }
  if (incident.sightings.empty()) {
    notes.emplace_back("the node saw no fault; the scenario has its cluster as the log ends");
  }
  if (incident.reshaped) {
    notes.emplace_back(
        "after the first fault nodes came or went, or slots moved; that is left out");
  }
  return notes;
}

}  // namespace

std::vector<std::string> TellIncident(const Incident& incident, sim::NewScenario* scenario) {
  scenario->nodes = WriteNodesConf(incident.layout, {});
  scenario->node_timeout = incident.options.node_timeout;
  scenario->options = SharedOptions(incident.options);
  if (scenario->rules.empty()) scenario->rules = incident.replay.rules;
  sim::History& history = scenario->history.emplace();
  history.about = "what node " + incident.replay.name + " saw";
  history.begin = absl::FormatTime(
      "%Y-%m-%d %H:%M:%E3S UTC", absl::FromUnixMicros(incident.begin.wall.us), absl::UTCTimeZone());
  const std::map<NodeName, std::string> names = TargetNames(incident.layout);
  for (const SightingGroup& group : GroupSightings(incident)) {
    const Sighting& first = group.front();
    history.steps.push_back(StepOf(group, incident, names));
    const Instant last = first.until == kNever ? first.at : first.until;
    history.length = std::max(history.length, Millis((last - incident.begin.mono).ms()));
    if (first.kind == Sighting::Kind::kPromoted) ++history.promotions;
  }
  return NotesOn(incident);
}

}  // namespace gossamer::tool
