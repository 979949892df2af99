#include "tools/gossamer_sim/cli/binary_arguments.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <filesystem>
#include <initializer_list>
#include <optional>
#include <string_view>
#include <utility>

#include "core/base/utf8.h"
#include "core/base/words.h"
#include "sim/scenario/load/tree.h"
#include "sim/scenario/types/units.h"
#include "tools/gossamer_sim/cli/command_line.h"
#include "tools/gossamer_sim/run/scenario_file.h"
#include "tools/guest/cluster/programs.h"
#include "tools/guest/server/program.h"

namespace gossamer::tool {
namespace {

std::optional<guest::Breakpoint> ReadBreakpoint(const Arguments& arguments) {
  const std::string& text = arguments.binary.gdb;
  if (text.empty()) return std::nullopt;
  if (arguments.simulation.seed_range || arguments.files.size() > 1)
    throw UsageError("--gdb takes one scenario and one seed");
  const size_t at = text.find('@');
  const auto node = sim::ParseUnsigned(text.substr(0, at));
  const auto time = sim::ParseDuration(text.substr(at + 1));
  if (at == std::string::npos || !node.ok() || !time.ok() || node.value() > UINT16_MAX) {
    throw UsageError("--gdb: expected NODE@TIME, such as 2@8.2s, not " + Quoted(text));
  }
  return guest::Breakpoint{static_cast<uint32_t>(node.value()), Instant{} + time.value()};
}

void RefuseModelOptions(const Arguments& a) {
  const std::pair<const char*, bool> options[] = {
      {"--rules", a.simulation.rules.has_value() || !a.study.rules.empty()},
      {"--bugs", !a.simulation.bugs.empty()},
      {"--cpu", a.simulation.cpu.has_value() || !a.study.cpus.empty()},
      {"--transport", a.simulation.transport != sim::Transport::kTyped},
      {"--threads", a.threads.value_or(1) != 1},
      {"--record", !a.trace.record.empty()},
      {"--pcap", !a.trace.pcap.empty()},
      {"--real", !a.real.programs.empty()}};
  for (const auto& [name, given] : options) {
    if (given) throw UsageError(std::string(name) + " cannot be combined with --binary");
  }
}

CLI::Option* AddConfigOption(CLI::App* command, BinaryArguments* out) {
  const bool taken = command->get_option_no_throw("--config") != nullptr;
  return command
      ->add_option(taken ? "--config-file" : "--config-file,--config", out->config_path,
                   "With --binary: the configuration file of every node, such as valkey.conf")
      ->needs("--binary");
}

real::ConfigFile ReadConfig(const Arguments& arguments) {
  const std::string& path = arguments.binary.config_path;
  if (path.empty()) return {};
  if (std::ranges::count(arguments.binary.texts, "model") > 0 || !arguments.fuzz.against.empty())
    throw UsageError("--config-file cannot be combined with a comparison to the model");
  absl::StatusOr<real::ConfigFile> config = real::ConfigFile::Read(path);
  if (!config.ok()) throw UsageError("--config-file: " + std::string(config.status().message()));
  if (!config->ignored.empty()) {
    std::fprintf(stderr, "note: %s: left out, because the simulator sets them: %s\n", path.c_str(),
                 EscapeBytes(Joined(config->ignored, ", ")).c_str());
  }
  return *std::move(config);
}

std::optional<std::string> ReadDiff(const BinaryArguments& binary) {
  constexpr size_t kMostBytes = size_t{64} << 20;
  if (binary.diff_path.empty()) return std::nullopt;
  std::optional<std::string> text = ReadWholeFile(binary.diff_path, kMostBytes);
  if (!text) throw UsageError("--diff: expected a file with the output of git diff");
  return text;
}

// Returns the key `sentinel` or `standalone` if the file has one. Its loader reports any error.
std::string GroupKeyOf(const std::string& path) {
  std::error_code error;
  if (!std::filesystem::is_regular_file(path, error)) return {};
  const std::string text = ReadWholeFile(path, kMaxScenarioBytes).value_or("");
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
void AddProgramsOfGroups(Arguments* arguments) {
  std::vector<std::string> keys;
  for (const std::string& path : arguments->files) keys.push_back(GroupKeyOf(path));
  if (const FuzzArguments& fuzz = arguments->fuzz; !fuzz.topology.empty()) {
    if (fuzz.beyond || fuzz.data_only || fuzz.sync_only || fuzz.protocol_only || fuzz.errors_only ||
        fuzz.procedures_only || !fuzz.against.empty() || !arguments->binary.base_text.empty())
      throw UsageError("--topology has one kind of runs, and takes no option that selects another");
    keys = {fuzz.topology};
  }
  if (keys.empty() || std::ranges::count(keys, "") > 0) return;
  std::vector<std::string>& texts = arguments->binary.texts;
  if (texts.empty()) {
    texts.assign(arguments->command == Command::kCompare ? 2 : 1,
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

}  // namespace

void AddBinaryOptions(CLI::App* app, BinaryArguments* out) {
  for (const std::string_view command : {"run", "explain", "sweep", "fuzz", "shrink"}) {
    CLI::Option* const option =
        app->get_subcommand(std::string(command))
            ->add_option(
                "--binary", out->texts,
                "Simulate this real server program instead of the model; A,B: alternating by "
                "shard; A+B: primaries run A, replicas B; A,RULES=B: B where the scenario "
                "names those rules");
    option->expected(1)->allow_extra_args(false);
    if (command != "explain") option->group("What runs");
    CLI::Option* const config = AddConfigOption(app->get_subcommand(std::string(command)), out);
    if (command != "explain") config->group("What runs");
  }
  app->get_subcommand("check")
      ->add_option("--binary", out->texts, "Accept the settings of this real server program")
      ->expected(1)
      ->allow_extra_args(false);
  app->get_subcommand("run")
      ->add_option("--gdb", out->gdb,
                   "With --binary: attach gdb to a node at a virtual time, such as 2@8.2s")
      ->needs("--binary")
      ->group("What runs");
  app->get_subcommand("fuzz")
      ->add_option("--diff", out->diff_path,
                   "With --binary: the output of git diff; says which of its lines ran, and "
                   "prefers the schedules that reach them")
      ->needs("--binary")
      ->group("What runs");
  app->get_subcommand("compare")
      ->add_option("--binary", out->texts,
                   "The server programs of A and of B; 'model' simulates the other side's version")
      ->expected(2)
      ->group("What differs");
  AddConfigOption(app->get_subcommand("compare"), out)->group("What differs");
}

void ReadBinaries(Arguments* arguments) {
  BinaryArguments& binary = arguments->binary;
  AddProgramsOfGroups(arguments);
  if (binary.texts.empty()) return;
  RefuseModelOptions(*arguments);
  const std::optional<guest::Breakpoint> breakpoint = ReadBreakpoint(*arguments);
  if (breakpoint) {
    binary.gdb_at = breakpoint->at - Instant{};
    arguments->progress = ProgressMode::kNone;
  }
  const real::ConfigFile config = ReadConfig(*arguments);
  for (size_t i = 0; i < binary.texts.size(); ++i) {
    if (binary.texts[i] == "model" && binary.texts.front() != binary.texts.back()) continue;
    binary.loaded.at(i) =
        LoadOrThrow("--binary", binary.texts[i],
                    {.config = config, .breakpoint = breakpoint, .diff = ReadDiff(binary)});
  }
  if (!binary.base_text.empty())
    binary.base = LoadOrThrow("--against", binary.base_text, {.config = config, .is_base = true});
  if (arguments->fuzz.against == kAgainstModel &&
      binary.programs()->Text().find(',') != std::string::npos) {
    throw UsageError("--against model takes one program, not " + binary.programs()->Text());
  }
  if (arguments->fuzz.procedures_only)
    throw UsageError("--procedures is not supported with --binary");
  if (arguments->fuzz.sync_only && binary.programs()->NearestRules() != "gossamer") {
    throw UsageError("--sync needs gossamer-server, not " + binary.programs()->Text());
  }
}

}  // namespace gossamer::tool
