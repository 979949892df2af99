#include "tools/gossamer_sim/input/read_cluster.h"

#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/base/words.h"
#include "core/cluster/text/nodes_conf.h"
#include "sim/scenario/layout/zones.h"
#include "sim/scenario/types/releases.h"
#include "sim/text/escape.h"
#include "tools/gossamer_sim/input/cluster_sources.h"
#include "tools/gossamer_sim/run/scenario_file.h"

namespace gossamer::tool {
namespace {

std::string ValkeyCliOptions(const ConnectionArguments& connection) {
  std::vector<std::string> words;
  if (connection.tls) words.emplace_back("--tls");
  if (connection.insecure) words.emplace_back("--insecure");
  const std::pair<std::string, const std::string*> options[] = {
      {"--cacert", &connection.ca_file},        {"--cacertdir", &connection.ca_directory},
      {"--cert", &connection.certificate_file}, {"--key", &connection.key_file},
      {"--sni", &connection.server_name},       {"--user", &connection.user}};
  for (const auto& [name, value] : options) {
    if (!value->empty()) words.push_back(name + " " + sim::ShellWord(sim::Printable(*value)));
  }
  // A password in the environment reaches valkey-cli without an option.
  if (connection.password || connection.ask_password) words.emplace_back("--askpass");
  return Joined(words, " ");
}

// The loader keeps the zones of a nodes.conf even if only some nodes have one.
void DropIncompleteZones(sim::Scenario* scenario) {
  if (scenario->zones.empty() || !sim::AnnouncedZones(*scenario->layout).empty()) return;
  NodesConf layout = *scenario->layout;
  for (NodesConfNode& node : layout.nodes) node.address.availability_zone.clear();
  scenario->layout = std::make_shared<const NodesConf>(std::move(layout));
  scenario->zones.clear();
}

}  // namespace

ExitCode ReadCluster(const ClusterArguments& arguments, sim::ClusterFacts* facts) {
  sim::ClusterDescription description;
  const std::string newest_valkey(sim::KnownReleases().back().rules);
  const ExitCode code = ReadDescription(arguments, newest_valkey, &description);
  if (code != ExitCode::kPass) return code;
  description.scenario.name = "cluster";
  description.scenario.cluster_only = true;
  const auto made = sim::WriteNewScenario(description.scenario);
  if (!made.ok()) return FailWith(made.error());
  facts->source = sim::Printable(description.scenario.nodes_file);
  facts->assumptions = std::move(description.assumptions);
  std::vector<sim::Diagnostic> diagnostics;
  std::optional<sim::Scenario> scenario = ParseScenario(made.value().text, "", &diagnostics);
  for (const sim::Diagnostic& d : diagnostics) {
    if (d.severity == sim::Severity::kError) {
      return FailWith({sim::SourceOfLine(made.value(), d.line) + ": " + d.message, d.help});
    }
    if (!scenario) continue;
    facts->assumptions.push_back(sim::Printable("In " + facts->source + ", " + d.message + "."));
  }
  if (!scenario) return Fail(ExitCode::kInternal, "internal error: the cluster does not load");
  DropIncompleteZones(&*scenario);
  facts->scenario = *std::move(scenario);
  facts->server = std::move(description.server);
  facts->without_persistence = std::move(description.without_persistence);
  facts->snapshots_only = std::move(description.snapshots_only);
  facts->sync_directives = std::move(description.sync_directives);
  facts->cli_options = ValkeyCliOptions(arguments.connection);
  return ExitCode::kPass;
}

}  // namespace gossamer::tool
