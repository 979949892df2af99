#include "tools/gossamer_sim/run/scenario_file.h"

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <utility>

#include "absl/strings/str_format.h"
#include "core/base/hash.h"
#include "core/base/utf8.h"
#include "sim/scenario/expect/expectations.h"
#include "sim/scenario/load/loader.h"
#include "sim/scenario/schema/fault_table.h"
#include "sim/scenario/types/program_keys.h"
#include "tools/os/text_decoding.h"

namespace gossamer::tool {
namespace {

constexpr std::string_view kProgramsComment = "# Found with --binary: ";

std::optional<std::string> ReadAll(const std::string& path) {
  return ReadWholeFile(path, kMaxScenarioBytes);
}

sim::LoadOptions OptionsOf(const Programs& programs) {
  return {programs.servers == nullptr ? sim::SettingsOf::kModel : sim::SettingsOf::kBinary,
          programs.application != nullptr};
}

// The file says how the application runs and what it must do, but never which program it is.
void RequireApplication(const sim::Scenario& scenario, sim::DiagnosticSink* sink) {
  const auto expected = std::ranges::find_if(scenario.expect, sim::ConcernsApplication);
  if (expected == scenario.expect.end()) return;
  sink->Add(sim::Severity::kError,
            expected->place.line > 0 ? expected->place : sim::SourcePlace{1, 1}, 1,
            "this scenario needs an application",
            "add --app with its command, such as --app 'python3 worker.py'");
}

}  // namespace

std::optional<std::string> ReadFileBytes(const std::string& path, size_t most_bytes) {
  std::FILE* file = path == "-" ? stdin : std::fopen(path.c_str(), "rb");
  std::string text;
  bool failed = file == nullptr;
  char buffer[1 << 16];
  while (!failed && text.size() < most_bytes) {
    const size_t got = std::fread(buffer, 1, sizeof(buffer), file);
    text.append(buffer, got);
    if (got == sizeof(buffer)) continue;
    failed = std::ferror(file) != 0;
    break;
  }
  const bool too_large = !failed && text.size() >= most_bytes;
  if (failed) {
    std::fprintf(stderr, "gossamer-sim: cannot read %s: %s\n", path.c_str(), std::strerror(errno));
  } else if (too_large) {
    std::fprintf(stderr, "gossamer-sim: cannot read %s: it has %zu bytes or more\n", path.c_str(),
                 most_bytes);
  }
  if (file != nullptr && file != stdin) std::fclose(file);
  if (failed || too_large) return std::nullopt;
  return text;
}

std::optional<std::string> ReadWholeFile(const std::string& path, size_t most_bytes) {
  std::optional<std::string> bytes = ReadFileBytes(path, most_bytes);
  if (!bytes) return std::nullopt;
  absl::StatusOr<std::string> text = DecodeText(*std::move(bytes));
  if (text.ok()) return *std::move(text);
  std::fprintf(stderr, "gossamer-sim: cannot read %s: %s\n", path.c_str(),
               std::string(text.status().message()).c_str());
  return std::nullopt;
}

std::optional<std::string> ReadScenarioText(const std::string& path) {
  return ReadFileBytes(path, kMaxScenarioBytes).transform([](const std::string& bytes) {
    return DecodeText(bytes).value_or(bytes);
  });
}

std::optional<sim::Scenario> ParseScenario(const std::string& text, const std::string& path,
                                           std::vector<sim::Diagnostic>* diagnostics,
                                           const std::string& cell, const Programs& programs) {
  auto scenario = sim::LoadScenario(text, path, diagnostics, ReadAll, cell, OptionsOf(programs));
  if (scenario && programs.servers) programs.servers->ApplyConfig(/*overrides=*/false, &*scenario);
  return scenario;
}

std::optional<sim::Study> ParseStudy(const std::string& text, const std::string& path,
                                     std::vector<sim::Diagnostic>* diagnostics,
                                     const Programs& programs) {
  auto study = sim::LoadStudy(text, path, diagnostics, ReadAll, OptionsOf(programs));
  if (!study || programs.servers == nullptr) return study;
  for (sim::StudyCell& cell : study->cells)
    programs.servers->ApplyConfig(/*overrides=*/false, &cell.scenario);
  return study;
}

std::optional<ScenarioFile> ReadScenarioFile(const std::string& path, const std::string& cell,
                                             const Programs& programs) {
  std::optional<std::string> text = ReadScenarioText(path);
  if (!text) return std::nullopt;
  ScenarioFile file;
  file.path = path;
  file.text = *std::move(text);
  file.hash = absl::StrFormat("%016x", HashText(file.text));
  file.scenario = ParseScenario(file.text, path, &file.diagnostics, cell, programs);
  return file;
}

std::string ProgramsComment(const sim::RunReport& run) {
  std::string text;
  if (run.programs) text = std::string(kProgramsComment) + run.programs->Text() + "\n";
  if (!run.app) return text;
  return absl::StrFormat("%s# Found with --app: %s\n# It has read %d files, hash %s\n", text,
                         EscapeBytes(run.application->command()), run.app->files.count,
                         run.app->files.hash);
}

bool CheckPrograms(const Programs& programs, const ScenarioFile& file, sim::Scenario scenario,
                   bool color) {
  sim::DiagnosticSink sink(file.text, file.path);
  const sim::GuestPrograms* const servers = programs.servers.get();
  const std::string used = servers == nullptr ? "the model" : servers->Text();
  if (file.text.starts_with(kProgramsComment) &&
      file.text.substr(0, file.text.find_first_of("\r\n")).substr(kProgramsComment.size()) !=
          used) {
    sink.Add(sim::Severity::kWarning, {1, 1}, 1, "this run uses " + used + " instead",
             "a seed gives the same run only with the same binary; try many with --seeds");
  }
  if (programs.application == nullptr) RequireApplication(scenario, &sink);
  if (servers != nullptr) {
    for (const std::string& rules : servers->UnusedRules(scenario)) {
      sink.Add(sim::Severity::kWarning, {1, 1}, 1, "no node runs the --binary for " + rules,
               "select it with 'rules: " + rules + "' in a node override or a restart");
    }
    for (const auto& part : servers->RemoveUnsupported(&scenario)) {
      sink.Add(sim::Severity::kError, part.place, 1, part.message, part.help);
    }
  }
  if (scenario.group && servers == nullptr) {
    sink.Add(sim::Severity::kError, {1, 1}, 1, "a group runs real servers, and needs --binary here",
             "add --binary valkey-server");
  }
  for (const std::string_view key : sim::KeysForPrograms(scenario)) {
    if (servers != nullptr) break;
    sink.Add(sim::Severity::kError, {1, 1}, 1, std::string(key) + " needs --binary",
             "add --binary gossamer-server, or remove it");
  }
  for (const sim::TimelineItem& item : scenario.timeline) {
    if (servers != nullptr || !item.is_fault ||
        sim::FaultInfoOf(item.fault).engines.model != sim::ModelSupport::kNever)
      continue;
    sink.Add(sim::Severity::kError, item.place, 1,
             "'" + std::string(sim::WordOf(item)) +
                 "' needs --binary: simulated nodes make no system calls",
             "add --binary gossamer-server, or use 'disk-error'");
  }
  std::vector<sim::Diagnostic> diagnostics;
  sink.Finish(&diagnostics);
  std::fputs(sim::Render(diagnostics, color).c_str(), stderr);
  return !sim::HasErrors(diagnostics);
}

ExitCode ReadScenarioFiles(const std::vector<std::string>& paths, bool color,
                           std::vector<ScenarioFile>* out, const std::string& cell,
                           const Programs& programs) {
  ExitCode code = ExitCode::kPass;
  for (const std::string& path : paths) {
    std::optional<ScenarioFile> file = ReadScenarioFile(path, cell, programs);
    if (!file) {
      code = Worse(code, ExitCode::kEnvironment);
      continue;
    }
    std::fputs(sim::Render(file->diagnostics, color).c_str(), stderr);
    if (!file->scenario) code = Worse(code, ExitCode::kUsage);
    out->push_back(std::move(*file));
  }
  return code;
}

}  // namespace gossamer::tool
