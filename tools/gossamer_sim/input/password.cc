#include "tools/gossamer_sim/input/password.h"

#include <poll.h>
#include <termios.h>
#include <unistd.h>

#include <cstdio>
#include <cstdlib>

#include "tools/gossamer_sim/run/run_pool.h"

namespace gossamer::tool {
namespace {

// Polls, because a blocking read would resume after Ctrl-C.
std::string ReadPasswordLine() {
  constexpr size_t kLongestPassword = 1 << 14;
  constexpr int kPollMs = 100;
  std::string line;
  while (!Interrupted() && line.size() < kLongestPassword) {
    pollfd input = {STDIN_FILENO, POLLIN, 0};
    if (poll(&input, 1, kPollMs) <= 0) continue;
    char c = 0;
    if (read(STDIN_FILENO, &c, 1) != 1 || c == '\n') break;
    line += c;
  }
  if (line.ends_with('\r')) line.pop_back();
  return line;
}

std::string AskForPassword() {
  termios saved = {};
  if (tcgetattr(STDIN_FILENO, &saved) != 0) return ReadPasswordLine();
  termios silent = saved;
  silent.c_lflag &= ~static_cast<tcflag_t>(ECHO);
  tcsetattr(STDIN_FILENO, TCSANOW, &silent);
  std::fputs("Password: ", stderr);
  std::string password = ReadPasswordLine();
  tcsetattr(STDIN_FILENO, TCSANOW, &saved);
  std::fputs("\n", stderr);
  return password;
}

}  // namespace

std::optional<std::string> FindPassword(const ConnectionArguments& arguments) {
  if (arguments.ask_password) {
    const std::string password = AskForPassword();
    return password.empty() ? std::nullopt : std::optional(password);
  }
  if (arguments.password) return arguments.password;
  for (const char* name : {"VALKEYCLI_AUTH", "REDISCLI_AUTH"}) {
    const char* value = std::getenv(name);
    if (value != nullptr && *value != '\0') return value;
  }
  return std::nullopt;
}

}  // namespace gossamer::tool
