#include "tools/gossamer_sim/input/read_cluster.h"

#include <string>
#include <utility>
#include <vector>

#include "core/base/quoted_words.h"
#include "core/base/words.h"
#include "sim/scenario/types/diagnostics.h"
#include "sim/scenario/types/releases.h"
#include "tools/gossamer_sim/input/cluster_sources.h"

namespace gossamer::tool {
namespace {

std::string ValkeyCliOptions(const ConnectionArguments& connection) {
  std::vector<std::string> words;
  if (connection.tls) words.emplace_back("--tls");
  if (connection.insecure) words.emplace_back("--insecure");
  const std::pair<std::string, const std::string*> options[] = {
      {"--cacert", &connection.ca_file},
      {"--cacertdir", &connection.ca_directory},
      {"--cert", &connection.certificate_file},
      {"--key", &connection.key_file},
      {"--sni", &connection.server_name}};
  for (const auto& [name, value] : options) {
    if (!value->empty()) words.push_back(name + " " + ShellWord(sim::Printable(*value)));
  }
  return Joined(words, " ");
}

std::string PlacementOptions(const ClusterArguments& arguments) {
  std::string text;
  for (const auto& [name, values] : {std::pair(" --zones ", &arguments.typed.zones),
                                     {" --hosts ", &arguments.typed.hosts},
                                     {" --kubernetes ", &arguments.kubernetes_files}}) {
    for (const std::string& value : *values) text += name + ShellWord(sim::Printable(value));
  }
  return text;
}

}  // namespace

ExitCode ReadCluster(const ClusterArguments& arguments, sim::audit::GivenFacts given,
                     sim::audit::ClusterFacts* facts) {
  sim::ClusterSources sources;
  if (const ExitCode code = ReadSources(arguments, ReadDepth::kContents, &sources);
      code != ExitCode::kPass)
    return code;
  sources.default_rules = sim::KnownReleases().back().rules;
  given.cli_options = ValkeyCliOptions(arguments.connection);
  given.placement_options = PlacementOptions(arguments);
  if (!sources.restricted_user) given.cli_user = sim::Printable(arguments.connection.user);
  const auto gathered = sim::audit::GatherFacts(std::move(sources), std::move(given));
  if (!gathered.ok()) return FailWith(gathered.error());
  *facts = gathered.value();
  return ExitCode::kPass;
}

}  // namespace gossamer::tool
