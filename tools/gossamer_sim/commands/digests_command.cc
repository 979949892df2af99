// `digests --check FILE` runs the scenarios beside and below FILE and compares the digests of the
// runs with those in FILE. Each line of FILE has a scenario, relative to FILE's directory, a seed
// and a digest. A scenario without its lines, or a line without its scenario, is an error too.

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <map>
#include <optional>
#include <sstream>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>
#include <vector>

#include "core/base/strings.h"
#include "tools/gossamer_sim/cli/shared_options.h"
#include "tools/gossamer_sim/commands/commands.h"
#include "tools/gossamer_sim/run/progress.h"
#include "tools/gossamer_sim/run/run_pool.h"
#include "tools/gossamer_sim/run/scenario_file.h"

namespace gossamer::tool {
namespace {

struct DigestsArguments : SimulationArguments {
  std::string file;
  bool update = false;
  uint64_t min_nodes = 0;
  uint64_t max_nodes = UINT64_MAX;
  uint64_t min_seed = 1;
  uint64_t max_seed = UINT64_MAX;
};

namespace fs = std::filesystem;

// Returns how many seeds of the scenario are run, from 1 on. A run of more than 1000 nodes takes
// minutes, so one must do.
uint64_t SeedsOf(const sim::Scenario& scenario) { return scenario.node_count() > 1000 ? 1 : 3; }

// Digests stand by scenario and seed.
using Digests = std::map<std::pair<std::string, uint64_t>, std::string>;

bool ReadDigests(const std::string& path, Digests* out) {
  const std::optional<std::string> text = ReadWholeFile(path, kMaxScenarioBytes);
  if (!text) return false;
  std::istringstream in(*text);
  std::string line;
  for (int number = 1; std::getline(in, line); ++number) {
    if (line.empty() || line.front() == '#') continue;
    const std::vector<std::string_view> words = SplitWords(line);
    uint64_t seed = 0;
    if (words.size() != 3 || !ParseU64(words[1], &seed)) {
      std::fprintf(stderr, "%s:%d: error: expected <scenario> <seed> <digest>\n", path.c_str(),
                   number);
      return false;
    }
    (*out)[{std::string(words[0]), seed}] = std::string(words[2]);
  }
  return true;
}

bool WriteDigests(const std::string& path, const Digests& digests) {
  std::ofstream out(path, std::ios::trunc);
  out << "# Digests of the shipped scenarios: scenario, seed, digest. Made by gossamer-sim digests "
         "--update.\n";
  for (const auto& [key, digest] : digests) {
    out << key.first << ' ' << key.second << ' ' << digest << '\n';
  }
  out.flush();
  if (!out) std::fprintf(stderr, "gossamer-sim: cannot write %s\n", path.c_str());
  return static_cast<bool>(out);
}

// Returns the scenarios in and below the directory, relative to it and sorted.
std::vector<std::string> ScenariosBelow(const fs::path& directory) {
  std::vector<std::string> found;
  std::error_code error;
  for (fs::recursive_directory_iterator it(directory, error), end; !error && it != end;
       it.increment(error)) {
    if (it->is_regular_file() && it->path().extension() == ".yaml") {
      found.push_back(it->path().lexically_relative(directory).generic_string());
    }
  }
  std::sort(found.begin(), found.end());
  return found;
}

struct Work {
  std::vector<std::string> names;
  std::vector<ScenarioFile> files;
};

// Studies are not run, as their cells vary what other scenarios hold already. The digest of a group
// depends on its servers.
bool HasNoDigest(const fs::path& path) {
  const std::optional<std::string> text = ReadScenarioText(path.string());
  if (!text) return false;
  std::vector<sim::Diagnostic> diagnostics;
  const std::optional<sim::Study> study = ParseStudy(*text, path.string(), &diagnostics);
  return study && (!study->axes.empty() || study->cells.front().scenario.group);
}

ExitCode ReadWork(const DigestsArguments& arguments, const fs::path& directory, Work* work) {
  ExitCode code = ExitCode::kPass;
  for (const std::string& name : ScenariosBelow(directory)) {
    if (HasNoDigest(directory / name)) continue;
    std::vector<ScenarioFile> files;
    code = Worse(code, ReadScenarioFiles({(directory / name).string()}, false, &files));
    if (files.empty() || !files.front().scenario) continue;
    const auto nodes = static_cast<uint64_t>(files.front().scenario->node_count());
    if (nodes < arguments.min_nodes || nodes > arguments.max_nodes) continue;
    work->names.push_back(name);
    work->files.push_back(std::move(files.front()));
  }
  return code;
}

ExitCode Compare(const Digests& known, const Digests& found, const std::string& path) {
  ExitCode code = ExitCode::kPass;
  size_t same = 0;
  for (const auto& [key, digest] : found) {
    const auto expected = known.find(key);
    if (expected == known.end()) {
      std::printf("missing  %s seed %llu is %s\n", key.first.c_str(),
                  static_cast<unsigned long long>(key.second),  // NOLINT(google-runtime-int)
                  digest.c_str());
      code = Worse(code, ExitCode::kUsage);
    } else if (expected->second != digest) {
      std::printf("differs  %s seed %llu is %s, expected %s\n", key.first.c_str(),
                  static_cast<unsigned long long>(key.second),  // NOLINT(google-runtime-int)
                  digest.c_str(), expected->second.c_str());
      code = Worse(code, ExitCode::kNonDeterminism);
    } else {
      ++same;
    }
  }
  std::printf("%zu of %zu digests as expected\n", same, found.size());
  if (code != ExitCode::kPass) {
    std::printf("If the change is meant: gossamer-sim digests --check %s --update\n", path.c_str());
  }
  return code;
}

// Reports the lines whose scenarios are gone. Only scenarios that exist are run, so nothing else
// would notice these lines.
ExitCode CheckGone(const Digests& known, const fs::path& directory) {
  ExitCode code = ExitCode::kPass;
  std::string last;
  for (const auto& [key, digest] : known) {
    if (key.first == last) continue;
    last = key.first;
    if (fs::exists(directory / key.first)) continue;
    std::printf("gone     %s\n", key.first.c_str());
    code = ExitCode::kUsage;
  }
  return code;
}

// Returns a request for each scenario and seed, with the scenario's name in *names, and adds up
// their virtual time.
std::vector<RunRequest> MakeRequests(const DigestsArguments& arguments, const Work& work,
                                     std::vector<std::string>* names, int64_t* total_us) {
  std::vector<RunRequest> requests;
  for (size_t i = 0; i < work.files.size(); ++i) {
    const ScenarioFile& file = work.files[i];
    const uint64_t last = std::min(SeedsOf(*file.scenario), arguments.max_seed);
    for (uint64_t seed = std::max<uint64_t>(arguments.min_seed, 1); seed <= last; ++seed) {
      names->push_back(work.names[i]);
      RunRequest& request = requests.emplace_back();
      request.scenario = &*file.scenario;
      request.scenario_hash = file.hash;
      request.options.seed = seed;
      request.threads = arguments.threads.value_or(1);
      request.options.transport = arguments.transport;
      *total_us += file.scenario->duration.us;
    }
  }
  return requests;
}

ExitCode RunDigests(const DigestsArguments& arguments) {
  const fs::path path(arguments.file);
  const fs::path directory = path.has_parent_path() ? path.parent_path() : fs::path(".");
  Digests known;
  if (!(arguments.update && !fs::exists(path)) && !ReadDigests(path.string(), &known)) {
    return ExitCode::kUsage;
  }
  Work work;
  const ExitCode read = ReadWork(arguments, directory, &work);
  if (read != ExitCode::kPass) return read;
  int64_t total_us = 0;
  std::vector<std::string> names;
  const std::vector<RunRequest> requests = MakeRequests(arguments, work, &names, &total_us);
  if (requests.empty() && !known.empty() && !arguments.update) {
    std::fprintf(
        stderr,
        "gossamer-sim: nothing to check: no scenario is within the limits on nodes and seeds\n");
    return Worse(CheckGone(known, directory), ExitCode::kUsage);
  }
  Progress progress(arguments.progress, arguments.quiet, requests.size(), total_us);
  const std::vector<RunOutcome> outcomes =
      RunAll(requests, static_cast<size_t>(arguments.jobs), &progress);
  Digests found;
  for (size_t i = 0; i < outcomes.size(); ++i) {
    if (Interrupted()) return ExitCode::kInterrupted;
    if (!outcomes[i].report) {
      std::fprintf(stderr, "gossamer-sim: %s: %s\n", names[i].c_str(), outcomes[i].error.c_str());
      return outcomes[i].code;
    }
    found[{names[i], requests[i].options.seed}] =
        sim::DigestText(outcomes[i].report->result.digest);
  }
  if (!arguments.update) {
    return Worse(CheckGone(known, directory), Compare(known, found, path.string()));
  }
  // Lines that the limits on nodes and seeds have left out stay as they were. Only those of
  // missing files are removed.
  for (auto it = known.begin(); it != known.end();) {
    it = fs::exists(directory / it->first.first) ? std::next(it) : known.erase(it);
  }
  for (const auto& [key, digest] : found) known[key] = digest;
  return WriteDigests(path.string(), known) ? ExitCode::kPass : ExitCode::kEnvironment;
}

}  // namespace

Command DigestsCommand() {
  Command command("digests", "Check the stored digests of the shipped scenarios", R"(
  gossamer-sim digests --check scenarios/digests.txt --transport wire --max-nodes 300
)");
  DigestsArguments* const a = command.Calls(RunDigests);
  command.Add("--check FILE", "The file, with a scenario, a seed and a digest per line", &a->file)
      .Required();
  command.Add(
      "--update",
      "Rewrite the file: seeds 1 to 3 of each scenario in its tree, seed 1 above 1000 nodes",
      &a->update);
  AddTransport(&command, a, "typed, wire or shadow");
  AddJobs(&command, a);
  AddThreads(&command, a, "Threads per run; default: 1");
  AddNumber(&command, "--min-nodes N", "Only scenarios with at least this many nodes",
            &a->min_nodes);
  AddNumber(&command, "--max-nodes N", "Only scenarios with at most this many nodes",
            &a->max_nodes);
  AddNumber(&command, "--min-seed N", "Only seeds from this one on", &a->min_seed);
  AddNumber(&command, "--max-seed N", "Only seeds up to this one", &a->max_seed);
  return command;
}

}  // namespace gossamer::tool
