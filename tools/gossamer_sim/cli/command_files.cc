#include "tools/gossamer_sim/cli/command_files.h"

#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <cstring>
#include <filesystem>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

namespace gossamer::tool {
namespace {

namespace fs = std::filesystem;

// Says whether the arguments of the command are input files that are to be looked at beforehand.
// `check` reports unreadable files in its own formats; the others that are left out take no files
// as arguments.
bool TakesFiles(Command command) {
  switch (command) {
    case Command::kRun:
    case Command::kAudit:
    case Command::kNew:
    case Command::kReplay:
    case Command::kReplayNode:
    case Command::kDiff:
    case Command::kExplain:
    case Command::kFidelity:
    case Command::kShrink:
    case Command::kSweep:
    case Command::kCompare:
    case Command::kPlot:
    case Command::kMerge:
      return true;
    case Command::kCheck:
    case Command::kList:
    case Command::kSchema:
    case Command::kDigests:
    case Command::kFuzz:
    case Command::kPrint:
      break;
  }
  return false;
}

const ClusterArguments& ClusterOf(const Arguments& arguments) {
  return arguments.command == Command::kAudit ? arguments.audit.cluster
                                              : arguments.new_scenario.cluster;
}

std::vector<std::string> InputsOf(const Arguments& arguments) {
  std::vector<std::string> inputs;
  for (const std::string& file : arguments.files) {
    if (arguments.command != Command::kFidelity) {
      inputs.push_back(file);
      continue;
    }
    inputs.push_back(file + "/runs.csv");
    inputs.push_back(file + "/rates.csv");
  }
  for (const std::string& file :
       {arguments.study.points, arguments.baseline.file, arguments.new_scenario.inputs}) {
    if (!file.empty()) inputs.push_back(file);
  }
  for (std::string& file : InputFiles(ClusterOf(arguments))) {
    inputs.push_back(std::move(file));
  }
  return inputs;
}

// Returns why the file cannot be read, or nothing when it can. The file is not opened, because a
// pipe can be read only once.
std::string WhyUnreadable(const std::string& path) {
  if (path == "-") return "";
  std::error_code error;
  if (fs::is_directory(path, error)) return std::strerror(EISDIR);
  return access(path.c_str(), R_OK) == 0 ? "" : std::strerror(errno);
}

std::vector<std::pair<const char*, const std::string*>> OutputsOf(const Arguments& arguments) {
  auto outputs = ReportsOf(arguments);
  outputs.insert(outputs.end(), {{"--record", &arguments.trace.record},
                                 {"--node-log", &arguments.trace.node_log},
                                 {"--out", &arguments.sweep.file},
                                 {"--out", &arguments.study.out},
                                 {"--out", &arguments.new_scenario.out},
                                 {"--json", &arguments.study.json},
                                 {"--samples", &arguments.fidelity.samples}});
  return outputs;
}

bool SameFile(const std::string& a, const std::string& b) {
  std::error_code error;
  return fs::is_regular_file(a, error) && fs::equivalent(a, b, error);
}

}  // namespace

bool IsSamePath(const std::string& a, const std::string& b) {
  if (a.empty() || b.empty()) return false;
  std::error_code ignored;
  const auto resolved = [&](const std::string& path) {
    return fs::weakly_canonical(fs::absolute(path, ignored), ignored);
  };
  return SameFile(a, b) || (!resolved(a).empty() && resolved(a) == resolved(b));
}

std::string FileNameOf(std::string name) {
  for (char& c : name) {
    const bool plain = (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') ||
                       c == '-' || c == '_' || c == '.';
    if (!plain) c = '_';
  }
  return name;
}

std::vector<std::pair<const char*, const std::string*>> ReportsOf(const Arguments& arguments) {
  return {{"--events", &arguments.trace.events},
          {"--junit", &arguments.reports.junit},
          {"--markdown", &arguments.reports.markdown},
          {"--csv", &arguments.reports.csv},
          {"--prometheus", &arguments.reports.prometheus},
          {"--html", &arguments.reports.html},
          {"--save-baseline", &arguments.baseline.save},
          {"--perfetto", &arguments.trace.perfetto},
          {"--pcap", &arguments.trace.pcap}};
}

ExitCode CheckCommandFiles(const Arguments& arguments) {
  if (!TakesFiles(arguments.command)) return ExitCode::kPass;
  ExitCode code = ExitCode::kPass;
  for (const std::string& input : InputsOf(arguments)) {
    // `run` tells of unreadable scenarios when it reads them, because its reports have them too.
    // The reader of a cluster adds that an address would do as well.
    const bool told_later =
        (arguments.command == Command::kRun && input != arguments.baseline.file) ||
        input == ClusterOf(arguments).file;
    const std::string why = told_later ? "" : WhyUnreadable(input);
    if (!why.empty()) {
      std::fprintf(stderr, "gossamer-sim: cannot read %s: %s\n", input.c_str(), why.c_str());
      code = Worse(code, ExitCode::kEnvironment);
      continue;
    }
    for (const auto& [option, output] : OutputsOf(arguments)) {
      if (output->empty() || !SameFile(input, *output)) continue;
      std::fprintf(stderr,
                   "gossamer-sim: %s %s would overwrite what is read; expected another file\n",
                   option, output->c_str());
      code = Worse(code, ExitCode::kUsage);
    }
  }
  return code;
}

}  // namespace gossamer::tool
