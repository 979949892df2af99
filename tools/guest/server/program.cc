#include "tools/guest/server/program.h"

#include <unistd.h>

#include <array>
#include <charconv>
#include <cstdlib>
#include <filesystem>
#include <utility>

#include "absl/status/status.h"
#include "core/base/strings.h"
#include "core/base/words.h"
#include "sim/scenario/types/releases.h"
#include "tools/guest/server/process.h"

namespace gossamer::real {
namespace {

bool IsProgram(const std::string& path) {
  std::error_code ignored;
  return std::filesystem::is_regular_file(path, ignored) && access(path.c_str(), X_OK) == 0;
}

std::string OwnDirectory() {
  std::error_code ignored;
  return std::filesystem::read_symlink("/proc/self/exe", ignored).parent_path().string();
}

// Returns the path of a program, or nothing when there is none. A name without a slash is looked up
// beside this program, then in PATH.
std::string Locate(const std::string& name) {
  if (name.find('/') != std::string::npos) return IsProgram(name) ? name : std::string();
  const char* path = std::getenv("PATH");
  std::string places = OwnDirectory();
  if (path != nullptr) places += ":" + std::string(path);
  for (const std::string_view directory : SplitWords(places, ":")) {
    std::string candidate = std::string(directory) + "/" + name;
    if (IsProgram(candidate)) return candidate;
  }
  return {};
}

int Number(std::string_view text) {
  int value = 0;
  std::from_chars(text.data(), text.data() + text.size(), value);
  return value;
}

// Returns the word behind `before`: "7.0.15" of "Redis server v=7.0.15 sha=...".
std::string_view WordAfter(std::string_view text, std::string_view before) {
  const size_t at = text.find(before);
  if (at == std::string_view::npos) return {};
  text.remove_prefix(at + before.size());
  return text.substr(0, text.find_first_of(" \r\n"));
}

absl::StatusOr<Program> Find(const std::string& name) {
  const std::string path = Locate(name);
  if (path.empty() && name.find('/') != std::string::npos) {
    std::error_code error;
    const bool directory = std::filesystem::is_directory(name, error);
    const std::string problem = error       ? error.message()
                                : directory ? "it is a directory"
                                            : "it is not executable";
    return absl::InvalidArgumentError("cannot run " + name + ": " + problem);
  }
  if (path.empty()) {
    return absl::InvalidArgumentError("no program " + Quoted(name) +
                                      ", neither beside this one nor in PATH");
  }
  const auto text = OutputOf(path, {"--version"});
  if (!text.ok()) return text.status();
  auto program = ProgramOf(path, *text);
  if (!program) {
    return absl::InvalidArgumentError(path + " --version says " +
                                      Quoted(text->substr(0, text->find('\n'))) +
                                      ", expected redis-server, valkey-server or gossamer-server");
  }
  return *std::move(program);
}

// A path may have a plus sign of its own, so the text is split where a program's name ends.
absl::StatusOr<Program> FindWithReplicas(const std::string& name) {
  if (!Locate(name).empty()) return Find(name);
  size_t plus = name.find('+');
  while (plus != name.rfind('+') && Locate(name.substr(0, plus)).empty()) {
    plus = name.find('+', plus + 1);
  }
  absl::StatusOr<Program> primary = Find(name.substr(0, plus));
  if (!primary.ok() || plus == std::string::npos) return primary;
  absl::StatusOr<Program> replicas = Find(name.substr(plus + 1));
  if (!replicas.ok()) return replicas;
  primary->replicas = std::make_shared<const Program>(*std::move(replicas));
  return primary;
}

}  // namespace

std::string Program::Text() const {
  constexpr std::string_view kNames[] = {"redis-server", "valkey-server", "gossamer-server"};
  return std::string(kNames[static_cast<size_t>(kind)]) + " " + version;
}

std::string_view Program::NearestRules() const {
  if (ours()) return {};
  return sim::NearestRuleSet(kind == ProgramKind::kRedis ? "redis" : "valkey", major, minor);
}

NodesConfFormat Program::Format() const {
  if (ours()) return {};
  const auto since = [this](int wanted_major, int wanted_minor) {
    return major > wanted_major || (major == wanted_major && minor >= wanted_minor);
  };
  const bool valkey = kind == ProgramKind::kValkey;
  return {.aux_fields = since(7, 2),
          .client_addresses = valkey && since(8, 0),
          .client_ports = valkey && since(9, 0),
          .availability_zone = valkey && since(9, 1),
          .replica_priority = valkey && since(9, 2)};
}

bool Program::HasSwitch(std::string_view directive) const {
  // The wrong port keeps a server from starting that puts unknown directives aside for its modules.
  const auto text = OutputOf(path, {"--" + std::string(directive), "?", "--port", "?"});
  return text.ok() && text->contains("must be 'yes' or 'no'");
}

std::optional<Program> ProgramOf(std::string_view path, std::string_view text) {
  struct Known {
    std::string_view before;
    ProgramKind kind;
  };
  constexpr Known kKnown[] = {{"Redis server v=", ProgramKind::kRedis},
                              {"Valkey server v=", ProgramKind::kValkey},
                              {"gossamer-server ", ProgramKind::kGossamer}};
  for (const Known& known : kKnown) {
    if (!text.starts_with(known.before)) continue;
    Program program;
    program.path = std::string(path);
    program.kind = known.kind;
    program.version = std::string(WordAfter(text, known.before));
    program.major = Number(program.version);
    const size_t dot = program.version.find('.');
    if (dot != std::string::npos) {
      program.minor = Number(std::string_view{program.version}.substr(dot + 1));
    }
    return program;
  }
  return std::nullopt;
}

const Program& ProgramOfNode(const std::vector<Program>& programs, int64_t shard, bool primary) {
  const Program& program = programs[static_cast<size_t>(shard) % programs.size()];
  return primary || program.replicas == nullptr ? program : *program.replicas;
}

std::vector<Program> WithReplicas(const std::vector<Program>& programs) {
  std::vector<Program> all;
  for (const Program& program : programs) {
    all.push_back(program);
    if (program.replicas != nullptr) all.push_back(*program.replicas);
  }
  return all;
}

absl::StatusOr<std::vector<Program>> FindPrograms(std::string_view names) {
  std::vector<Program> programs;
  for (const std::string_view name : SplitWords(names, ",")) {
    auto program = FindWithReplicas(std::string(name));
    if (!program.ok()) return program.status();
    programs.push_back(*std::move(program));
  }
  if (programs.empty()) return absl::InvalidArgumentError("no program is named");
  return programs;
}

}  // namespace gossamer::real
