#include "tools/guest/linux/host/executable.h"

#include <elf.h>
#include <fcntl.h>
#include <sys/ptrace.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <optional>
#include <string_view>

#include "absl/strings/str_cat.h"

namespace gossamer::guest {
namespace {

constexpr char kVersionOption[] = "--version";
constexpr char kScriptPath[] = "PATH=/usr/local/bin:/usr/bin:/bin";
constexpr unsigned kScriptTimeoutS = 10;

absl::Status Refuse(const std::string& path, const std::string& why) {
  return absl::InvalidArgumentError(absl::StrCat(path, ": ", why));
}

template <class T>
bool ReadAt(std::ifstream* file, uint64_t offset, T* to) {
  file->seekg(static_cast<std::streamoff>(offset));
  return file->read(reinterpret_cast<char*>(to), sizeof *to).good();
}

// LaunchWithShim sets these.
constexpr std::string_view kFixedVariables[] = {"LD_PRELOAD", "GLIBC_TUNABLES", "ASAN_OPTIONS",
                                                "UBSAN_OPTIONS"};

std::vector<std::string> ReadList(const std::string& path) {
  std::ifstream file(path, std::ios::binary);
  std::vector<std::string> items;
  for (std::string item; std::getline(file, item, '\0');) items.push_back(item);
  return items;
}

Executable ReadExecutable(pid_t pid) {
  Executable found = ExecutableOf(pid);
  // The shell's own variables would make a run depend on the caller's directory.
  std::erase_if(found.environment, [](std::string_view variable) {
    const std::string_view name = NameOfVariable(variable);
    return name == "PATH" || name == "PWD" || name == "OLDPWD" || name == "SHLVL" || name == "_";
  });
  return found;
}

// Returns what the script's process executes last, unless that is still a script.
std::optional<Executable> FollowScript(const std::string& path) {
  const char* const arguments[] = {path.c_str(), kVersionOption, nullptr};
  const char* const environment[] = {kScriptPath, nullptr};
  const pid_t pid = fork();
  if (pid == 0) {
    const int null = open("/dev/null", O_RDWR);
    for (const int fd : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO}) dup2(null, fd);
    alarm(kScriptTimeoutS);
    if (ptrace(PTRACE_TRACEME, 0, nullptr, nullptr) == 0) {
      execve(path.c_str(), const_cast<char**>(arguments), const_cast<char**>(environment));
    }
    _exit(1);
  }
  std::vector<Executable> executed;
  for (int status = 0; pid > 0 && waitpid(pid, &status, 0) == pid && WIFSTOPPED(status);) {
    const intptr_t signal = WSTOPSIG(status);
    if (signal == SIGTRAP) executed.push_back(ReadExecutable(pid));
    ptrace(PTRACE_CONT, pid, nullptr, signal == SIGTRAP ? 0 : signal);
  }
  if (executed.size() < 2 || executed.back().path == executed.front().path) return std::nullopt;
  Executable& last = executed.back();
  const auto ours = std::ranges::find(last.arguments, kVersionOption);
  if (ours == last.arguments.begin() || ours == last.arguments.end()) return std::nullopt;
  last.last_arguments.assign(ours + 1, last.arguments.end());
  last.arguments.erase(ours, last.arguments.end());
  return last;
}

bool IsScript(const std::string& path) {
  std::ifstream file(path, std::ios::binary);
  return file.get() == '#' && file.get() == '!';
}

}  // namespace

// Without an interpreter, only the dynamic loader itself loads the shim.
absl::StatusOr<bool> IsStaticallyLinked(const std::string& path) {
  std::ifstream file(path, std::ios::binary);
  Elf64_Ehdr header;
  if (!ReadAt(&file, 0, &header) || std::memcmp(header.e_ident, ELFMAG, SELFMAG) != 0) {
    return Refuse(path, "not a program; expected an ELF file or a script");
  }
  if (header.e_ident[EI_CLASS] != ELFCLASS64 || header.e_machine != EM_X86_64) {
    return Refuse(path, "built for another architecture; expected x86-64");
  }
  if (std::filesystem::path(path).filename().string().starts_with("ld-")) return false;
  Elf64_Phdr segment;
  for (uint64_t i = 0; i < header.e_phnum; ++i) {
    if (!ReadAt(&file, header.e_phoff + i * sizeof segment, &segment)) break;
    if (segment.p_type == PT_INTERP) return false;
  }
  return true;
}

Executable ExecutableOf(pid_t pid) {
  const std::string folder = absl::StrCat("/proc/", pid, "/");
  std::error_code error;
  return {std::filesystem::read_symlink(folder + "exe", error), ReadList(folder + "cmdline"),
          ReadList(folder + "environ")};
}

absl::StatusOr<Executable> FindExecutable(const std::string& path) {
  if (access(path.c_str(), R_OK | X_OK) != 0) return Refuse(path, std::strerror(errno));
  // Servers choose their mode by argv[0], so a symbolic link keeps its name.
  const std::string absolute = std::filesystem::absolute(path).lexically_normal();
  std::optional<Executable> found = Executable{absolute, {absolute}, {}};
  if (IsScript(path)) found = FollowScript(absolute);
  if (!found) return Refuse(path, "the script starts no program; expected `exec PROGRAM \"$@\"`");
  for (const std::string& variable : found->environment) {
    const std::string name = variable.substr(0, variable.find('='));
    if (std::ranges::count(kFixedVariables, name) > 0)
      return Refuse(path, "the script sets " + name + ", which the simulator needs for itself");
  }
  const absl::StatusOr<bool> is_static = IsStaticallyLinked(found->path);
  if (!is_static.ok()) return is_static.status();
  if (*is_static)
    return Refuse(found->path, "statically linked; expected a dynamically linked program");
  return *std::move(found);
}

}  // namespace gossamer::guest
