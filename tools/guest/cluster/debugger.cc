#include "tools/guest/cluster/debugger.h"

#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <cstdio>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "core/base/quoted_words.h"
#include "tools/guest/linux/host/launch.h"
#include "tools/guest/linux/shim/channel.h"

namespace gossamer::guest {
namespace {

// Returns the first line of a file in /proc/PID that contains the text.
std::string ProcLine(pid_t pid, const char* file, const std::string& text) {
  std::ifstream in(absl::StrCat("/proc/", pid, "/", file));
  for (std::string line; std::getline(in, line);) {
    if (line.find(text) != std::string::npos) return line;
  }
  return {};
}

std::vector<std::string> GdbArguments(pid_t process, const Binary& binary) {
  // System calls are signals, and probes are forks.
  std::vector<std::string> arguments = {"gdb",  "-q",
                                        "-iex", "handle SIGSYS nostop noprint pass",
                                        "-iex", "handle SIG63 nostop noprint nopass",
                                        "-iex", "set print inferior-events off",
                                        "-p",   std::to_string(process)};
  if (binary.file == binary.executable.path) return arguments;
  // gdb takes an explicit loader for the program.
  std::error_code error;
  const std::string file = std::filesystem::canonical(binary.file, error);
  const std::string mapping = ProcLine(process, "maps", file);
  arguments.insert(arguments.end(),
                   {"-ex", absl::StrCat("with confirm off -- add-symbol-file ", QuoteWord(file),
                                        " -o 0x", mapping.substr(0, mapping.find('-')))});
  return arguments;
}

}  // namespace

Debugger::~Debugger() {
  if (gdb_ != 0) waitpid(gdb_, nullptr, 0);
}

absl::Status Debugger::Attach(pid_t process, const Binary& binary) {
  std::vector<std::string> arguments = GdbArguments(process, binary);
  std::vector<char*> argv(arguments.size() + 1);
  std::ranges::transform(arguments, argv.begin(), [](std::string& one) { return one.data(); });
  std::fflush(stdout);
  // The shim's path is in /proc/self/fd, where gdb would find a pipe of its own.
  const int shim_fd = OpenShim();
  posix_spawn_file_actions_t actions;
  posix_spawn_file_actions_init(&actions);
  posix_spawn_file_actions_adddup2(&actions, shim_fd, kShimFd);
  const int error = posix_spawnp(&gdb_, argv[0], &actions, nullptr, argv.data(), environ);
  posix_spawn_file_actions_destroy(&actions);
  close(shim_fd);
  if (error != 0) {
    return absl::UnavailableError(absl::StrCat("cannot start gdb: ", std::strerror(error)));
  }
  // Ctrl-C is for gdb now.
  std::signal(SIGINT, SIG_IGN);
  while (ProcLine(process, "status", "tracing stop").empty()) {
    if (waitpid(gdb_, nullptr, WNOHANG) != 0) {
      gdb_ = 0;
      return absl::UnavailableError("gdb has ended before it stopped the node");
    }
    usleep(1000);
  }
  return absl::OkStatus();
}

}  // namespace gossamer::guest
