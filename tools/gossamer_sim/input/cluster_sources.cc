#include "tools/gossamer_sim/input/cluster_sources.h"

#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <optional>

#include "sim/inventory/saved/saved_output.h"
#include "sim/scenario/types/diagnostics.h"
#include "tools/gossamer_sim/run/scenario_file.h"

namespace gossamer::tool {
namespace {

// The JSON of a pod has about 15 kB.
constexpr size_t kMaxKubernetesBytes = size_t{256} << 20;

std::string InputName(const std::string& path) { return path == "-" ? "standard input" : path; }

ExitCode ReadKubernetesFiles(const ClusterArguments& arguments, sim::ClusterSources* sources) {
  for (const std::string& path : arguments.kubernetes_files) {
    const std::optional<std::string> text = ReadWholeFile(path, kMaxKubernetesBytes);
    if (!text) return ExitCode::kEnvironment;
    if (!sources->kubernetes) sources->kubernetes.emplace();
    const std::string error = sim::ReadKubernetesList(*text, &*sources->kubernetes);
    if (!error.empty()) return FailWith({"--kubernetes " + InputName(path) + ": " + error, ""});
  }
  return ExitCode::kPass;
}

ExitCode ReadNodesFile(const std::string& path, sim::ClusterSources* sources) {
  if (path != "-" && access(path.c_str(), F_OK) != 0 && errno == ENOENT) {
    return Fail(ExitCode::kEnvironment,
                "cannot read " + sim::Printable(path) + ": " + std::strerror(ENOENT) +
                    "; expected a file with CLUSTER NODES or nodes.conf, HOST:PORT or a URI");
  }
  const std::optional<std::string> text = ReadWholeFile(path, kMaxScenarioBytes);
  if (!text) return ExitCode::kEnvironment;
  sources->name = InputName(path);
  const std::string error = sim::ReadSavedOutput(*text, sources);
  return error.empty() ? ExitCode::kPass : FailWith({error, ""});
}

}  // namespace

ExitCode FailWith(const sim::UnitError& error) {
  return Fail(ExitCode::kUsage,
              sim::Printable(error.message + (error.help.empty() ? "" : "; " + error.help)));
}

ExitCode ReadSources(const ClusterArguments& arguments, ReadDepth depth,
                     sim::ClusterSources* sources) {
  sources->zones = arguments.zones;
  sources->hosts = arguments.hosts;
  sources->rules = arguments.rules;
  sources->config = arguments.config;
  sources->shard_bytes = arguments.shard_bytes;
  sources->write_bytes_per_s = arguments.write_bytes_per_s;
  const ExitCode code = ReadKubernetesFiles(arguments, sources);
  if (code != ExitCode::kPass) return code;
  return arguments.host.empty() ? ReadNodesFile(arguments.file, sources)
                                : ReadLiveCluster(arguments, depth, sources);
}

ExitCode ReadDescription(const ClusterArguments& arguments, sim::ClusterDescription* description) {
  sim::ClusterSources sources;
  if (const ExitCode code = ReadSources(arguments, ReadDepth::kState, &sources);
      code != ExitCode::kPass)
    return code;
  if (!sources.damage.empty()) return FailWith({sources.damage, ""});
  sources.persistence = true;  // a scenario does not use it, so there is nothing to assume
  const sim::Parsed<sim::ClusterDescription> described = sim::DescribeCluster(sources);
  if (!described.ok()) return FailWith(described.error());
  *description = described.value();
  return ExitCode::kPass;
}

}  // namespace gossamer::tool
