#include "tools/gossamer_reconcile/system.h"

#include <fcntl.h>
#include <poll.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <chrono>
#include <csignal>
#include <cstdlib>
#include <filesystem>
#include <system_error>

#include "tools/os/atomic_file.h"
#include "tools/os/server_clock.h"

namespace gossamer::reconcile {
namespace {

// Returns whether the other side has closed the pipe in time.
bool ReadOutput(int pipe, Duration timeout, std::string* text) {
  constexpr size_t kLimitBytes = size_t{8} << 20;
  const Instant deadline = server::MonotonicNow() + timeout;
  std::array<char, 16384> buffer;
  while (text->size() < kLimitBytes) {
    pollfd one{pipe, POLLIN, 0};
    const int64_t left_ms = (deadline - server::MonotonicNow()).ms();
    if (left_ms <= 0 || ::poll(&one, 1, static_cast<int>(left_ms)) <= 0) return false;
    const ssize_t got = ::read(pipe, buffer.data(), buffer.size());
    if (got <= 0) return got == 0;
    text->append(buffer.data(), static_cast<size_t>(got));
  }
  return false;
}

}  // namespace

std::string Variable(const char* name, const std::string& otherwise) {
  const char* const value = std::getenv(name);
  return value == nullptr || *value == '\0' ? otherwise : value;
}

std::string FileText(const std::string& path) {
  const int file = ::open(path.c_str(), O_RDONLY | O_CLOEXEC);
  std::string text;
  if (file < 0) return text;
  if (!server::ReadWhole(file, &text)) text.clear();
  ::close(file);
  return text;
}

const std::vector<std::string>& Secret::Read() {
  const std::string directory = Variable("AUTH");
  std::error_code missing;
  // The kubelet replaces this link, so both files are of one version.
  const std::string version = std::filesystem::canonical(directory + "/..data", missing);
  const std::string source = missing ? directory : version;
  const std::string previous = directory.empty() ? "" : FileText(source + "/previous-password");
  std::string current = directory.empty() ? "" : FileText(source + "/password");
  if (current.empty() && passwords_.empty()) current = Variable("REDISCLI_AUTH");
  if (current.empty()) return passwords_;
  passwords_ = {current};
  if (!previous.empty() && previous != current) passwords_.push_back(previous);
  return passwords_;
}

Duration SinceEpoch() {
  return Micros(std::chrono::system_clock::now().time_since_epoch() / std::chrono::microseconds(1));
}

void Sleep(Duration time) { server::SystemClock().Sleep(time); }

void Log(const std::string& text) {
  if (!text.empty()) server::WriteWhole(STDOUT_FILENO, text + "\n");
}

absl::StatusOr<std::string> RunProgram(std::vector<std::string> arguments, const std::string& input,
                                       Duration timeout) {
  std::vector<char*> argv(arguments.size() + 1);
  for (size_t i = 0; i < arguments.size(); ++i) argv[i] = arguments[i].data();
  std::array<int, 2> in = {-1, -1};
  std::array<int, 2> out = {-1, -1};
  const bool piped = ::pipe2(in.data(), O_CLOEXEC) == 0 && ::pipe2(out.data(), O_CLOEXEC) == 0 &&
                     server::WriteWhole(in[1], input);
  int error = errno;
  pid_t child = 0;
  if (piped) {
    posix_spawn_file_actions_t actions;
    ::posix_spawn_file_actions_init(&actions);
    ::posix_spawn_file_actions_adddup2(&actions, in[0], STDIN_FILENO);
    ::posix_spawn_file_actions_adddup2(&actions, out[1], STDOUT_FILENO);
    ::posix_spawn_file_actions_adddup2(&actions, out[1], STDERR_FILENO);
    error = ::posix_spawnp(&child, argv[0], &actions, nullptr, argv.data(), environ);
    ::posix_spawn_file_actions_destroy(&actions);
  }
  for (const int end : {in[0], in[1], out[1]}) ::close(end);
  const bool runs = piped && error == 0;
  std::string text;
  if (runs && !ReadOutput(out[0], timeout, &text)) ::kill(child, SIGKILL);
  ::close(out[0]);
  if (!runs) return absl::ErrnoToStatus(error, "cannot run " + arguments[0]);
  int status = -1;
  ::waitpid(child, &status, 0);
  if (status != 0)
    return absl::UnavailableError(text.empty() ? arguments[0] + " has failed" : text);
  return text;
}

}  // namespace gossamer::reconcile
