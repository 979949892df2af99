// `check` validates scenario files without running them.
#include <unistd.h>

#include <algorithm>
#include <cinttypes>
#include <cstdio>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "nlohmann/json.hpp"
#include "sim/inventory/describe/shard_spread.h"
#include "tools/gossamer_sim/cli/program_options.h"
#include "tools/gossamer_sim/commands/commands.h"
#include "tools/gossamer_sim/output/load_errors.h"
#include "tools/gossamer_sim/run/progress.h"
#include "tools/gossamer_sim/run/scenario_file.h"

namespace gossamer::tool {
namespace {

enum class CheckFormat { kText, kJson, kGithub };

struct CheckArguments : ProgramArguments {
  CheckFormat format = CheckFormat::kText;
};

using Json = nlohmann::ordered_json;

constexpr int kCheckSchemaVersion = 1;

// A CheckedFile holds one scenario or a study. Of a study, the first cell stands for all in what is
// printed.
struct CheckedFile : ScenarioFile {
  size_t cells = 0;
  bool was_read = false;
  bool badly_placed = false;  // one zone or host has all nodes of a shard
};

void WarnOfPlacement(CheckedFile* file) {
  for (std::string& message : sim::ConcentratedShards(*file->scenario)) {
    sim::Diagnostic& d = file->diagnostics.emplace_back();
    d.severity = sim::Severity::kWarning;
    d.file = file->path;
    d.message = std::move(message);
    d.help = "gossamer-sim audit shows what each loss costs and which replicas to move";
    file->badly_placed = true;
  }
}

std::optional<CheckedFile> ReadChecked(const std::string& path, const Programs& programs) {
  std::optional<std::string> text = ReadScenarioText(path);
  if (!text) return std::nullopt;
  CheckedFile file;
  file.path = path;
  file.was_read = true;
  std::optional<sim::Study> study = ParseStudy(*text, path, &file.diagnostics, programs);
  if (!study) return file;
  for (sim::StudyCell& cell : study->cells) {
    if (programs.servers == nullptr) break;
    sim::DiagnosticSink sink(*text, path);
    for (const auto& part : programs.servers->RemoveUnsupported(&cell.scenario))
      sink.Add(sim::Severity::kError, part.place, 1, part.message, part.help);
    sink.Finish(&file.diagnostics);
    if (sim::HasErrors(file.diagnostics)) return file;
  }
  file.cells = study->cells.size();
  file.scenario = std::move(study->cells.front().scenario);
  WarnOfPlacement(&file);
  return file;
}

// Reads all files, in the order of the command line. A file that cannot be read gets a diagnostic
// that says so.
std::vector<CheckedFile> ReadAll(const std::vector<std::string>& paths, const Programs& programs) {
  std::vector<CheckedFile> files;
  for (const std::string& path : paths) {
    std::optional<CheckedFile> file = ReadChecked(path, programs);
    if (!file) {
      file.emplace();
      file->path = path;
      sim::Diagnostic& d = file->diagnostics.emplace_back();
      d.file = path;
      d.message = "the file cannot be read";
    }
    files.push_back(std::move(*file));
  }
  return files;
}

Json DiagnosticJson(const sim::Diagnostic& d) {
  return {{"severity", sim::SeverityName(d.severity)},
          {"file", d.file},
          {"line", d.line},
          {"column", d.column},
          {"length", d.length},
          {"message", d.message},
          {"help", d.help},
          {"excerpt", d.excerpt}};
}

Json FileJson(const CheckedFile& file) {
  Json diagnostics = Json::array();
  for (const sim::Diagnostic& d : file.diagnostics) diagnostics.push_back(DiagnosticJson(d));
  Json out = {{"file", file.path},
              {"ok", file.scenario.has_value()},
              {"diagnostics", std::move(diagnostics)}};
  if (!file.scenario) return out;
  out["scenario"] = file.scenario->name;
  out["cells"] = file.cells;
  out["nodes"] = file.scenario->node_count();
  out["timeline"] = file.scenario->timeline.size();
  out["expectations"] = file.scenario->expect.size();
  return out;
}

void PrintJson(const std::vector<CheckedFile>& files) {
  Json all = Json::array();
  for (const CheckedFile& file : files) all.push_back(FileJson(file));
  const Json out = {{"schema_version", kCheckSchemaVersion}, {"files", std::move(all)}};
  // A diagnostic may quote bytes that are no UTF-8. They are replaced, so that the JSON is valid.
  std::puts(out.dump(2, ' ', false, Json::error_handler_t::replace).c_str());
}

void PrintText(const std::vector<CheckedFile>& files, bool color) {
  for (const CheckedFile& file : files) {
    // When a file could not be read, ReadScenarioText has said why.
    if (file.was_read) std::fputs(sim::Render(file.diagnostics, color).c_str(), stderr);
    if (!file.scenario) continue;
    const sim::Scenario& scenario = *file.scenario;
    const std::string cells =
        scenario.cell.empty() ? "" : ", " + std::to_string(file.cells) + " cells, of the first";
    const char* verdict = file.badly_placed ? "valid but badly placed" : "ok";
    std::printf("%s: %s, %s%s, %" PRId64 " nodes, %zu timeline items, %zu expectations\n",
                file.path.c_str(), verdict, scenario.name.c_str(), cells.c_str(),
                scenario.node_count(), scenario.timeline.size(), scenario.expect.size());
  }
}

ExitCode RunCheck(const CheckArguments& arguments) {
  const std::vector<CheckedFile> files = ReadAll(arguments.files, arguments.programs);
  switch (arguments.format) {
    case CheckFormat::kText:
      PrintText(files, WantsColor(arguments.color, STDERR_FILENO));
      break;
    case CheckFormat::kJson:
      PrintJson(files);
      break;
    case CheckFormat::kGithub:
      for (const CheckedFile& file : files) {
        std::fputs(GithubLines(file.diagnostics).c_str(), stdout);
      }
      break;
  }
  const bool good = std::all_of(files.begin(), files.end(),
                                [](const CheckedFile& file) { return file.scenario.has_value(); });
  const bool read = std::all_of(files.begin(), files.end(),
                                [](const CheckedFile& file) { return file.was_read; });
  return good ? ExitCode::kPass : read ? ExitCode::kUsage : ExitCode::kEnvironment;
}

void LoadCheckedPrograms(const Command& command, CheckArguments* a) { LoadPrograms(command, a); }

}  // namespace

Command CheckCommand() {
  Command command("check", "Validate scenario files", R"(
  gossamer-sim check my-scenario.yaml
  gossamer-sim check scenarios/*/*.yaml --format github
)");
  CheckArguments* const a = command.Calls(RunCheck, LoadCheckedPrograms);
  command.AddFiles("FILE", "Scenario files", 1, Option::kMany).LateInput();
  command.Group("Output");
  command.AddChoice("--format", "Compiler-style text, JSON, or GitHub annotations",
                    {"text", "json", "github"}, &a->format);
  command.Group("Options");
  command
      .Add("--binary PROGRAM,...", "Accept the settings of this real server program", &a->binaries)
      .Count(1, 1);
  return command;
}

}  // namespace gossamer::tool
