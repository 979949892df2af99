#include "tools/gossamer_sim/cli/new_arguments.h"

#include <algorithm>
#include <string_view>

#include "CLI/App.hpp"
#include "CLI/Config.hpp"
#include "CLI/Formatter.hpp"
#include "core/base/strings.h"
#include "core/base/words.h"
#include "sim/scenario/types/units.h"
#include "tools/gossamer_sim/cli/arguments.h"
#include "tools/gossamer_sim/cli/command_line.h"

namespace gossamer::tool {
namespace {

// The scenario runs for ten node timeouts, which must stay a valid duration.
constexpr Duration kLongestNodeTimeout = Seconds(2 * 86'400);

int64_t ReadCount(std::string_view option, const std::string& text, int64_t least) {
  const sim::Parsed<int64_t> count = sim::ParseInteger(text);
  if (!count.ok() || count.value() < least) {
    throw UsageError(std::string(option) + ": " + Quoted(text) + " is no number from " +
                     std::to_string(least));
  }
  return count.value();
}

// Reads "a=10.1.0.0/16,b=10.2.0.7,10.2.0.8" or "a,b,c". A word with '=' begins a zone that has
// members, or adds to one.
std::vector<sim::ZoneMembers> ReadZones(const std::vector<std::string>& texts) {
  std::vector<sim::ZoneMembers> zones;
  for (const std::string& text : texts) {
    std::optional<size_t> current;  // the zone that takes the next address
    for (const std::string_view word : SplitWords(text, ",")) {
      const size_t equals = word.find('=');
      if (equals != std::string_view::npos) {
        const std::string name(word.substr(0, equals));
        current = static_cast<size_t>(std::ranges::find(zones, name, &sim::ZoneMembers::zone) -
                                      zones.begin());
        if (*current == zones.size()) zones.push_back({name, {}});
        zones[*current].members.emplace_back(word.substr(equals + 1));
      } else if (current) {
        zones[*current].members.emplace_back(word);
      } else {
        zones.push_back({std::string(word), {}});
      }
    }
  }
  for (const sim::ZoneMembers& zone : zones) {
    if (zone.members.empty() == zones.front().members.empty()) continue;
    throw UsageError("--zones: of '" + zone.zone + "' and '" + zones.front().zone +
                     "' only one says who stands there");
  }
  return zones;
}

}  // namespace

void AddNew(CLI::App* app, Arguments* out) {
  NewArguments* wanted = &out->new_scenario;
  CLI::App* command =
      app->add_subcommand("new", "Write a first scenario, for your own cluster or one of any size");
  command
      ->add_option("NODES", out->files,
                   "Your cluster: a reply of CLUSTER NODES or a nodes.conf (- is standard input)")
      ->expected(0, 1);
  command
      ->add_option("--lose", wanted->lose,
                   "What dies: zone=a, host=10.0.0.7, node=10.0.0.7:6379, shard=3, 10% or a number "
                   "of nodes; default: one primary")
      ->group("What happens");
  command
      ->add_option("--zones", wanted->zone_texts,
                   "The nodes of each zone: a=10.1.0.0/16,b=10.2.0.7,10.2.0.8; default: what the "
                   "nodes announce. With --shards: a,b,c")
      ->allow_extra_args(false)
      ->group("The cluster");
  command
      ->add_option("--node-timeout", wanted->node_timeout_text,
                   "What CONFIG GET cluster-node-timeout says; default: 15s")
      ->group("The cluster");
  command->add_option("--rules", out->simulation.rules, "The rule set of your server (list rules)")
      ->group("The cluster");
  command
      ->add_option("--server-version", wanted->server_version,
                   "What your cluster runs, such as valkey-8.1 or redis-7.0.15; default: "
                   "gossamer-server")
      ->excludes("--rules")
      ->group("The cluster");
  command
      ->add_option("--shards", wanted->shards_text,
                   "Without NODES: the number of shards; default: 3")
      ->group("The cluster");
  command->add_option("--replicas", wanted->replicas_text, "Replicas per shard; default: 1")
      ->group("The cluster");
  command
      ->add_option(
          "--from-inputs", wanted->inputs,
          "The cluster and its faults as a server saw them: its --gossamer-record-inputs file")
      ->excludes("NODES", "--lose", "--node-timeout", "--shards", "--replicas")
      ->group("What happens");
  command->add_option("--out", wanted->out, "Write to this file instead of stdout")
      ->group("Output");
  command->add_flag("--force", wanted->force, "Replace the file if it exists")->group("Output");
}

void CheckNew(Arguments* arguments) {
  NewArguments& wanted = arguments->new_scenario;
  const bool sized = !wanted.shards_text.empty() || !wanted.replicas_text.empty();
  if (sized && !arguments->files.empty()) {
    throw UsageError("--shards and --replicas beside " + arguments->files.front() +
                     ", which says how many nodes there are");
  }
  if (!wanted.shards_text.empty()) wanted.shards = ReadCount("--shards", wanted.shards_text, 1);
  if (!wanted.replicas_text.empty())
    wanted.replicas = ReadCount("--replicas", wanted.replicas_text, 0);
  std::optional<std::string>& rules = arguments->simulation.rules;
  if (rules) rules = ReadRuleSet("--rules", *rules);
  if (wanted.server_version) rules = ReadRuleSet("--server-version", *wanted.server_version);
  wanted.zones = ReadZones(wanted.zone_texts);
  std::string timeout = wanted.node_timeout_text;
  // CONFIG GET answers in milliseconds without a unit, and such an answer is taken as it is.
  if (sim::IsNumber(timeout)) timeout += "ms";
  const sim::Parsed<Duration> parsed = sim::ParseDuration(timeout);
  if (!parsed.ok() || parsed.value() < Millis(100) || parsed.value() > kLongestNodeTimeout) {
    throw UsageError("--node-timeout: " + Quoted(wanted.node_timeout_text) +
                     " is no timeout, expected 100ms to 2d, such as 15s");
  }
  wanted.node_timeout = parsed.value();
}

}  // namespace gossamer::tool
