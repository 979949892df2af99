#include "tools/guest/linux/host/command.h"

#include <glob.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "core/base/words.h"
#include "tools/guest/linux/host/shell_words.h"
#include "tools/guest/linux/host/wrappers.h"

namespace gossamer::guest {
namespace {

constexpr const char* kInheritedVariables[] = {
    "PATH",       "HOME",           "LD_LIBRARY_PATH", "VIRTUAL_ENV", "CONDA_PREFIX",
    "PYTHONPATH", "PYTHONHOME",     "PYTHONUSERBASE",  "PYENV_ROOT",  "PYENV_VERSION",
    "NODE_PATH",  "NODENV_VERSION", "CLASSPATH",       "JAVA_HOME",   "JENV_VERSION",
    "GEM_HOME",   "GEM_PATH",       "RBENV_VERSION",   "PERL5LIB",    "ASDF_DATA_DIR"};

absl::StatusOr<Variables> EnvironmentWith(std::span<const std::string> variables) {
  std::error_code error;
  // Even on a terminal, Python would buffer what is written to sys.stdout.buffer.
  Variables all = {{"HOME", "/tmp"},
                   {"LANG", "C.UTF-8"},
                   {"NO_COLOR", "1"},
                   {"NPM_CONFIG_UPDATE_NOTIFIER", "false"},
                   {"PATH", "/usr/local/bin:/usr/bin:/bin"},
                   {"PWD", std::filesystem::current_path(error)},
                   {"PYTHONUNBUFFERED", "1"},
                   {"TERM", "dumb"},
                   {"TZ", "UTC"}};
  for (const char* name : kInheritedVariables) {
    if (const char* value = std::getenv(name)) all[name] = value;
  }
  for (const std::string& variable : variables) {
    const std::string name(NameOfVariable(variable));
    if (name == variable || !IsVariableName(name))
      return absl::InvalidArgumentError(Quoted(variable) + " is no variable; expected NAME=value");
    all[name] = variable.substr(name.size() + 1);
  }
  return all;
}

// A pattern that matches no file stays as it is.
std::vector<std::string> ExpandWildcards(const std::vector<ShellWord>& words) {
  std::vector<std::string> arguments;
  for (const ShellWord& word : words) {
    glob_t found = {};
    if (!word.pattern.empty() && glob(word.pattern.c_str(), 0, nullptr, &found) == 0) {
      arguments.insert(arguments.end(), found.gl_pathv, found.gl_pathv + found.gl_pathc);
    } else {
      arguments.push_back(word.text);
    }
    globfree(&found);
  }
  return arguments;
}

absl::StatusOr<std::string> FindProgram(const std::string& name, const std::string& search_path) {
  std::error_code error;
  if (name.find('/') != std::string::npos) {
    if (std::filesystem::is_directory(name, error))
      return absl::InvalidArgumentError(name + " is a directory; expected a program");
    if (access(name.c_str(), R_OK | X_OK) == 0) return name;
    const char* const hint = errno == EACCES ? "; expected a program, or an interpreter first" : "";
    return absl::InvalidArgumentError(absl::StrCat(name, ": ", std::strerror(errno), hint));
  }
  const std::vector<std::string> directories =
      absl::StrSplit(search_path + ":node_modules/.bin", ':');
  for (const std::string& directory : directories) {
    std::string path = absl::StrCat(directory.empty() ? "." : directory, "/", name);
    if (std::filesystem::is_regular_file(path, error) && access(path.c_str(), X_OK) == 0)
      return path;
  }
  const bool is_here = std::filesystem::is_regular_file(name, error);
  return absl::InvalidArgumentError(
      absl::StrCat(Quoted(name), " is not in PATH",
                   is_here ? "; expected ./" + name + ", or an interpreter first" : ""));
}

// Linux takes the carriage return for a part of the interpreter's name.
absl::Status CheckLineEnds(const std::string& path) {
  std::array<char, 256> head = {};  // BINPRM_BUF_SIZE
  std::ifstream(path).getline(head.data(), head.size());
  const std::string_view line = head.data();
  if (!line.starts_with("#!") || !line.ends_with('\r')) return absl::OkStatus();
  return absl::InvalidArgumentError(
      path + ": its #! line ends with a carriage return; expected Unix line ends");
}

}  // namespace

absl::StatusOr<Executable> ResolveCommand(std::string_view command,
                                          std::span<const std::string> variables) {
  absl::StatusOr<Variables> environment = EnvironmentWith(variables);
  if (!environment.ok()) return environment.status();
  const absl::StatusOr<ShellCommand> parsed = ParseShellCommand(command, *environment);
  if (!parsed.ok()) return parsed.status();
  for (const auto& [name, value] : parsed->assignments) (*environment)[name] = value;

  Executable first = {"", ExpandWildcards(parsed->words), {}};
  const absl::StatusOr<std::string> path = FindProgram(first.arguments[0], (*environment)["PATH"]);
  if (!path.ok()) return path.status();
  if (absl::Status status = CheckLineEnds(*path); !status.ok()) return status;
  first.path = *path;
  for (const auto& [name, value] : *environment) first.environment.push_back(name + "=" + value);
  absl::StatusOr<Executable> found = FollowWrappers(first);
  if (!found.ok()) return found;

  for (const std::string& variable : found->environment) {
    const std::string name(NameOfVariable(variable));
    if (name == "LD_PRELOAD" || name == "LD_AUDIT" || name == "GLIBC_TUNABLES") {
      return absl::InvalidArgumentError(
          absl::StrCat("the command sets ", name, ", which the simulator needs for itself"));
    }
  }
  const absl::StatusOr<bool> is_static = IsStaticallyLinked(found->path);
  if (!is_static.ok()) return is_static.status();
  found->is_application = true;
  found->is_static = *is_static;
  return found;
}

}  // namespace gossamer::guest
