#include "tools/guest/server/crash_log.h"

#include <sys/wait.h>

#include <algorithm>
#include <charconv>
#include <cstddef>
#include <cstring>
#include <utility>

#include "absl/strings/str_cat.h"
#include "tools/guest/server/log_line.h"

namespace gossamer::real {
namespace {

// Assertions and panics of Valkey and Redis, of the C library and of gossamer-server, and
// sanitizers.
constexpr std::string_view kCauses[] = {"' is not true", "Guru Meditation: ", "Assertion `",
                                        "CHECK failed",  "Sanitizer: ",       "runtime error: "};

// Reports are valid UTF-8 without control characters, whatever a program writes.
std::string Printable(std::string_view line) {
  constexpr size_t kLongestBytes = 300;
  std::string text(line.substr(0, kLongestBytes));
  std::ranges::replace_if(text, [](char c) { return c < ' ' || c > '~'; }, '?');
  return text;
}

// Returns the hexadecimal number that follows "0x" at `at`, or 0.
uint64_t AddressAt(std::string_view line, size_t at) {
  uint64_t address = 0;
  if (at != std::string_view::npos)
    std::from_chars(line.data() + at + 2, line.data() + line.size(), address, 16);
  return address;
}

}  // namespace

std::optional<std::string> FrameIn(std::string_view line) {
  constexpr std::string_view kGossamerFrame = "    @ ";
  if (line.starts_with(kGossamerFrame)) return Printable(line.substr(kGossamerFrame.size()));
  const size_t address = line.rfind("[0x");
  if (address == std::string_view::npos || !line.ends_with(']')) return std::nullopt;
  // The shim is loaded from there.
  if (address == 0 || line.starts_with("/proc/self/fd/")) return "";
  line = line.substr(0, line.find_last_not_of(' ', address - 1) + 1);
  line.remove_prefix(line.rfind('/') + 1);
  // A server appends its address to its name.
  const size_t symbol = std::min(line.rfind('('), line.size());
  return Printable(line.substr(0, std::min(line.find(' '), symbol))) +
         Printable(line.substr(symbol));
}

bool CrashLog::AddFrame(std::string_view line) {
  constexpr size_t kMostFrames = 200;
  if (backtrace_.size() >= kMostFrames) return false;
  // "    #0 0x5555555551d2  (/usr/bin/valkey-server+0x11d2)"
  if (line.starts_with("    #") && line.find(" 0x") != std::string_view::npos) {
    if (!std::exchange(of_sanitizer_, true)) backtrace_.clear();
    if (line.starts_with("    #0 ") && !backtrace_.empty()) backtrace_.push_back({last_lines_[1]});
    const std::string_view place = line.substr(0, line.find(')'));
    // A sanitizer has already stepped back from the return address into the call.
    backtrace_.push_back({Printable(place.substr(place.find_last_of("/(") + 1)),
                          AddressAt(line, line.find("0x")) + 1});
    return true;
  }
  const std::optional<std::string> frame = FrameIn(line);
  if (frame && !frame->empty() && !backtrace_ended_ && !of_sanitizer_)
    backtrace_.push_back({*frame, AddressAt(line, line.rfind("0x"))});
  return frame.has_value();
}

void CrashLog::OnLine(std::string_view line) {
  // Unlike the shim's backtrace, the one that follows has the names of all functions.
  if (line.starts_with("=== GOSSAMER BUG REPORT START")) {
    backtrace_.clear();
  }
  if (AddFrame(line)) return;
  backtrace_ended_ = !backtrace_.empty();
  if (const auto split = SplitLogLine(line)) line = split->text;
  if (line.empty()) return;
  const auto has = [line](std::string_view part) {
    return line.find(part) != std::string_view::npos;
  };
  if (cause_.empty() && std::ranges::any_of(kCauses, has)) {
    const std::string_view cause = line.substr(0, line.find(" on address"));
    cause_ =
        Printable(cause.substr(std::min(cause.find_first_not_of("=> 0123456789"), cause.size())));
  }
  rejects_configuration_ = rejects_configuration_ || has("FATAL CONFIG FILE ERROR");
  last_lines_[0] = std::exchange(last_lines_[1], Printable(line));
}

std::string CrashLog::Place() const {
  for (const Frame& frame : backtrace_) {
    const size_t begin = frame.text.find('(') + 1;
    const size_t end = frame.text.find("+0x");
    if (begin != 0 && end != std::string::npos && begin < end && !frame.text.starts_with("lib"))
      return " in " + frame.text.substr(begin, end - begin);
  }
  return {};
}

std::string CrashLog::Text(int wait_status) const {
  if (!cause_.empty()) return "has crashed: " + cause_;
  if (WIFSIGNALED(wait_status))
    return absl::StrCat("has crashed: ", strsignal(WTERMSIG(wait_status)), Place());
  return absl::StrCat("has exited with code ", WEXITSTATUS(wait_status), ": ", last_lines_[1],
                      last_lines_[0].empty() ? "" : "; before that: ", last_lines_[0]);
}

}  // namespace gossamer::real
