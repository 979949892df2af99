#include "tools/gossamer_sim/cli/program_options.h"

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <initializer_list>
#include <system_error>
#include <utility>

#include "core/base/utf8.h"
#include "core/base/words.h"
#include "sim/scenario/load/tree.h"
#include "sim/scenario/types/releases.h"
#include "tools/gossamer_sim/cli/shared_options.h"
#include "tools/gossamer_sim/run/scenario_file.h"
#include "tools/guest/app/load_application.h"
#include "tools/guest/server/program.h"

namespace gossamer::tool {
namespace {

// An unset variable in a CI script must not turn the comparison off.
std::string RefuseEmptyBase(const std::string& base) {
  return base.empty() ? "is empty, expected a program or a rule set" : "";
}

// A name alone passes the caller's value, as in `docker run --env`.
std::string ReadVariable(const std::string& text) {
  const std::string name = text.substr(0, text.find('='));
  if (name.empty()) throw UsageError("--app-env: expected NAME=VALUE, not " + Quoted(text));
  if (name.size() < text.size()) return text;
  const char* const value = std::getenv(name.c_str());  // NOLINT(concurrency-mt-unsafe)
  if (value == nullptr)
    throw UsageError("--app-env: " + Quoted(name) + " is not set; expected NAME=VALUE");
  return name + "=" + value;
}

real::ConfigFile ReadConfig(const ProgramArguments& arguments) {
  const std::string& path = arguments.config_path;
  if (path.empty()) return {};
  if (std::ranges::count(arguments.binaries, "model") > 0 || !arguments.against.empty())
    throw UsageError("--config-file cannot be combined with a comparison to the model");
  absl::StatusOr<real::ConfigFile> config = real::ConfigFile::Read(path);
  if (!config.ok()) throw UsageError("--config-file: " + std::string(config.status().message()));
  if (!config->ignored.empty()) {
    std::fprintf(stderr, "note: %s: left out, because the simulator sets them: %s\n", path.c_str(),
                 EscapeBytes(Joined(config->ignored, ", ")).c_str());
  }
  return *std::move(config);
}

std::optional<std::string> ReadDiff(const ProgramArguments& arguments) {
  constexpr size_t kMostBytes = size_t{64} << 20;
  if (arguments.diff_path.empty()) return std::nullopt;
  std::optional<std::string> text = ReadWholeFile(arguments.diff_path, kMostBytes);
  if (!text) throw UsageError("--diff: expected a file with the output of git diff");
  return text;
}

// Returns the key `sentinel` or `standalone` if the file has one. Its loader reports any error.
std::string GroupKeyOf(const std::string& path) {
  std::error_code error;
  if (!std::filesystem::is_regular_file(path, error)) return {};
  const std::string text = ReadScenarioText(path).value_or("");
  sim::DiagnosticSink sink(text, path);
  const std::optional<sim::TreeNode> tree = sim::ReadTree(text, &sink);
  for (const char* key : {"sentinel", "standalone"}) {
    if (tree && tree->Find(key) != nullptr) return key;
  }
  return {};
}

// Returns the first of these programs that is installed, or nothing.
std::string FirstInstalled(std::initializer_list<const char*> names) {
  for (const char* name : names) {
    if (real::FindPrograms(name).ok()) return name;
  }
  return {};
}

// Groups have no model, so their programs come from the PATH unless --binary names them.
void AddProgramsOfGroups(ProgramArguments* arguments) {
  std::vector<std::string> keys;
  for (const std::string& path : arguments->files) keys.push_back(GroupKeyOf(path));
  if (!arguments->topology.empty()) keys = {arguments->topology};
  if (keys.empty() || std::ranges::count(keys, "") > 0) return;
  std::vector<std::string>& texts = arguments->binaries;
  if (texts.empty()) {
    texts.assign(arguments->sides,
                 FirstInstalled({"valkey-server", "redis-server", "gossamer-server"}));
  }
  if (texts.front().empty())
    throw UsageError(
        "a group runs real servers: install valkey-server or redis-server, or name one with "
        "--binary");
  for (std::string& text : texts) {
    const auto programs = real::FindPrograms(text);
    if (std::ranges::count(keys, "sentinel") == 0 || !programs.ok() || !programs->front().ours())
      continue;
    if (const std::string other = FirstInstalled({"valkey-server", "redis-server"}); !other.empty())
      text += ",sentinel=" + other;
  }
}

std::shared_ptr<const sim::GuestPrograms> LoadOrThrow(const std::string& option,
                                                      const std::string& text,
                                                      const guest::ProgramOptions& options) {
  auto programs = guest::LoadPrograms(text, options);
  if (const std::string error(programs.status().message()); !programs.ok())
    throw UsageError(error.starts_with("--") ? error : option + ": " + error);
  return *std::move(programs);
}

void RefuseThreads(const ProgramArguments& arguments, const std::string& option) {
  if (arguments.threads.value_or(1) != 1)
    throw UsageError("--threads cannot be combined with " + option);
}

void LoadApplications(const Command& command, ProgramArguments* a) {
  command.Refuse({"--record", "--real", "--end-when-settled", "--end-when-covered", "--against"},
                 "--app");
  RefuseThreads(*a, "--app");
  for (std::string& variable : a->app_variables) variable = ReadVariable(variable);
  for (size_t i = 0; i < a->apps.size(); ++i) {
    auto loaded = guest::LoadApplication(a->apps[i], a->app_variables);
    if (!loaded.ok()) throw UsageError("--app: " + std::string(loaded.status().message()));
    a->programs_b.application = *std::move(loaded);
    if (i == 0) a->programs.application = a->programs_b.application;
  }
}

void LoadServers(const Command& command, ProgramArguments* a) {
  command.Refuse({"--rules", "--bugs", "--cpu", "--transport", "--record", "--pcap", "--real"},
                 "--binary");
  RefuseThreads(*a, "--binary");
  const real::ConfigFile config = ReadConfig(*a);
  for (size_t i = 0; i < a->binaries.size(); ++i) {
    if (a->binaries[i] == "model" && a->binaries.front() != a->binaries.back()) continue;
    (i == 0 ? a->programs : a->programs_b).servers =
        LoadOrThrow("--binary", a->binaries[i],
                    {.config = config, .breakpoint = a->breakpoint, .diff = ReadDiff(*a)});
  }
  if (!a->base_text.empty())
    a->base = LoadOrThrow("--against", a->base_text, {.config = config, .is_base = true});
}

}  // namespace

void AddBinaryOptions(Command* command, ProgramArguments* out) {
  if (out->sides == 2) {
    const char* const about =
        "The server programs of A and of B; 'model' simulates the other side's version";
    command->Add("--binary PROGRAM,...", about, &out->binaries).Count(2, 2).Greedy();
  } else {
    const char* const about =
        "Simulate this real server program instead of the model; A,B: alternating by shard; A+B: "
        "primaries run A, replicas B; A,RULES=B: B where the scenario names those rules";
    command->Add("--binary PROGRAM,...", about, &out->binaries).Count(1, 1);
  }
  const bool taken = command->Find("--config") != nullptr;
  command
      ->Add(taken ? "--config-file FILE" : "--config-file,--config FILE",
            "With --binary: the configuration file of every node, such as valkey.conf",
            &out->config_path)
      .Needs("--binary");
}

void AddAppOptions(Command* command, ProgramArguments* out) {
  const char* const about =
      out->sides == 2
          ? "Your own client program: one command for both sides, or those of A and of B"
          : "Run your own client program against the cluster, such as 'python3 worker.py'";
  command->Add("--app COMMAND", about, &out->apps).Count(1, static_cast<int>(out->sides));
  command->Add("--app-env NAME=VALUE", "An environment variable for --app", &out->app_variables)
      .Needs("--app");
}

void AddAgainst(Command* command, ProgramArguments* out, std::string about) {
  // With a Reader, the option stays Given when ReadAgainst moves the text.
  const auto read = [out](const std::string& text) { out->against = text; };
  command->Add("--against BASE", std::move(about), read)
      .Words(sim::ReleaseNames())
      .Validate(RefuseEmptyBase);
}

void ReadAgainst(ProgramArguments* arguments) {
  std::string& against = arguments->against;
  if (against.empty()) return;
  const bool names_program = against.find('/') != std::string::npos ||
                             against.find("-server") != std::string::npos ||
                             !sim::ParseRules(against).ok();
  if (names_program && !arguments->binaries.empty()) {
    arguments->base_text = std::exchange(against, {});
  } else {
    against = ReadRuleSet("--against", against);
  }
}

void LoadPrograms(const Command& command, ProgramArguments* arguments) {
  if (!arguments->apps.empty()) LoadApplications(command, arguments);
  AddProgramsOfGroups(arguments);
  if (!arguments->binaries.empty()) LoadServers(command, arguments);
}

}  // namespace gossamer::tool
