#include "tools/gossamer_sim/run/scenario_file.h"

#include <cerrno>
#include <cstdio>
#include <cstring>
#include <utility>

#include "absl/strings/str_format.h"
#include "core/base/hash.h"
#include "sim/scenario/load/loader.h"

namespace gossamer::tool {
namespace {

constexpr std::string_view kProgramsComment = "# Found with --binary: ";

std::optional<std::string> ReadAll(const std::string& path) {
  return ReadWholeFile(path, kMaxScenarioBytes);
}

sim::SettingsOf SettingsFor(const sim::GuestPrograms* programs) {
  return programs == nullptr ? sim::SettingsOf::kModel : sim::SettingsOf::kBinary;
}

}  // namespace

std::optional<std::string> ReadWholeFile(const std::string& path, size_t most_bytes) {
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

std::optional<sim::Scenario> ParseScenario(const std::string& text, const std::string& path,
                                           std::vector<sim::Diagnostic>* diagnostics,
                                           const std::string& cell,
                                           const sim::GuestPrograms* programs) {
  auto scenario = sim::LoadScenario(text, path, diagnostics, ReadAll, cell, SettingsFor(programs));
  if (scenario && programs != nullptr) programs->ApplyConfig(/*overrides=*/false, &*scenario);
  return scenario;
}

std::optional<sim::Study> ParseStudy(const std::string& text, const std::string& path,
                                     std::vector<sim::Diagnostic>* diagnostics,
                                     const sim::GuestPrograms* programs) {
  auto study = sim::LoadStudy(text, path, diagnostics, ReadAll, SettingsFor(programs));
  if (!study || programs == nullptr) return study;
  for (sim::StudyCell& cell : study->cells)
    programs->ApplyConfig(/*overrides=*/false, &cell.scenario);
  return study;
}

std::optional<ScenarioFile> ReadScenarioFile(const std::string& path, const std::string& cell,
                                             const sim::GuestPrograms* programs) {
  std::optional<std::string> text = ReadAll(path);
  if (!text) return std::nullopt;
  ScenarioFile file;
  file.path = path;
  file.text = *std::move(text);
  file.hash = absl::StrFormat("%016x", HashText(file.text));
  file.scenario = ParseScenario(file.text, path, &file.diagnostics, cell, programs);
  return file;
}

std::string ProgramsComment(const sim::GuestPrograms* programs) {
  return programs == nullptr ? "" : std::string(kProgramsComment) + programs->Text() + "\n";
}

bool CheckPrograms(const sim::GuestPrograms* programs, const ScenarioFile& file,
                   sim::Scenario scenario, bool color) {
  sim::DiagnosticSink sink(file.text, file.path);
  const std::string used = programs == nullptr ? "the model" : programs->Text();
  if (file.text.starts_with(kProgramsComment) &&
      file.text.substr(0, file.text.find_first_of("\r\n")).substr(kProgramsComment.size()) !=
          used) {
    sink.Add(sim::Severity::kWarning, {1, 1}, 1, "this run uses " + used + " instead",
             "a seed gives the same run only with the same binary; try many with --seeds");
  }
  if (programs != nullptr) {
    for (const std::string& rules : programs->UnusedRules(scenario)) {
      sink.Add(sim::Severity::kWarning, {1, 1}, 1, "no node runs the --binary for " + rules,
               "select it with 'rules: " + rules + "' in a node override or a restart");
    }
    for (const auto& part : programs->RemoveUnsupported(&scenario)) {
      sink.Add(sim::Severity::kError, part.place, 1, part.message, part.help);
    }
  }
  for (const sim::TimelineItem& item : scenario.timeline) {
    if (programs != nullptr || !item.is_fault || item.fault != sim::FaultKind::kSyscallError)
      continue;
    sink.Add(sim::Severity::kError, item.place, 1,
             "'syscall-error' needs --binary: simulated nodes make no system calls",
             "add --binary gossamer-server, or use 'disk-error'");
  }
  std::vector<sim::Diagnostic> diagnostics;
  sink.Finish(&diagnostics);
  std::fputs(sim::Render(diagnostics, color).c_str(), stderr);
  return !sim::HasErrors(diagnostics);
}

ExitCode ReadScenarioFiles(const std::vector<std::string>& paths, bool color,
                           std::vector<ScenarioFile>* out, const std::string& cell,
                           const sim::GuestPrograms* programs) {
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
