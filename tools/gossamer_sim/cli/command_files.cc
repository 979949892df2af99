#include "tools/gossamer_sim/cli/command_files.h"

#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <filesystem>
#include <map>
#include <string>
#include <system_error>

namespace gossamer::tool {
namespace {

namespace fs = std::filesystem;

// Returns why the file cannot be read, or nothing when it can. The file is not opened, because a
// pipe can be read only once.
std::string WhyUnreadable(const std::string& path) {
  if (path == "-") return "";
  std::error_code error;
  if (fs::is_directory(path, error)) return std::strerror(EISDIR);
  return access(path.c_str(), R_OK) == 0 ? "" : std::strerror(errno);
}

bool SameFile(const std::string& a, const std::string& b) {
  std::error_code error;
  return fs::is_regular_file(a, error) && fs::equivalent(a, b, error);
}

ExitCode CheckInput(const Command& command, const std::string& input, bool is_late) {
  ExitCode code = is_late ? ExitCode::kPass : CheckReadable(input);
  if (code != ExitCode::kPass) return code;
  for (const Option& option : command.options) {
    if (option.file_use != Option::FileUse::kOutput) continue;
    code = Worse(code, CheckNotOverwritten(input, option.name, *option.text));
  }
  return code;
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

void CheckReportFiles(const Command& command, std::initializer_list<std::string_view> names) {
  std::map<std::string, std::string> by_path;
  for (const std::string_view name : names) {
    const Option& option = *command.Find(name);
    if (!option.Given()) continue;
    if (*option.text == "-" && name != "--events") {
      throw UsageError(option.name + ": expected a file; stdout holds the report");
    }
    const auto [other, is_new] = by_path.emplace(*option.text, option.name);
    if (!is_new) throw UsageError(other->second + " and " + option.name + " name the same file");
  }
}

ExitCode CheckCommandFiles(const Command& command) {
  ExitCode code = ExitCode::kPass;
  for (const Option& option : command.options) {
    const bool is_late = option.file_use == Option::FileUse::kLateInput;
    if (option.file_use != Option::FileUse::kInput && !is_late) continue;
    for (const std::string& input : option.Values())
      code = Worse(code, CheckInput(command, input, is_late));
  }
  return code;
}

ExitCode CheckReadable(const std::string& input) {
  const std::string why = WhyUnreadable(input);
  if (why.empty()) return ExitCode::kPass;
  return Fail(ExitCode::kEnvironment, "cannot read " + input + ": " + why);
}

ExitCode CheckNotOverwritten(const std::string& input, const std::string& option,
                             const std::string& output) {
  if (!SameFile(input, output)) return ExitCode::kPass;
  return Fail(ExitCode::kUsage,
              option + " " + output + " would overwrite what is read; expected another file");
}

}  // namespace gossamer::tool
