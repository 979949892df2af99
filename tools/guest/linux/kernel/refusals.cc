#include "tools/guest/linux/kernel/refusals.h"

#include <algorithm>
#include <cstring>
#include <utility>

#include "absl/strings/ascii.h"

namespace gossamer::guest {
namespace {

constexpr Duration kTimeToReport = Seconds(1);
// A program that gives up may first stop its threads and child processes.
constexpr Duration kTimeToFail = Seconds(2);

}  // namespace

std::vector<std::string> Refusals::TextsOf(int error) {
  if (error == 0) return {};
  return {strerrorname_np(error), strerrordesc_np(error)};
}

bool Refusals::IsRoutine(std::string_view what) {
  constexpr std::string_view kPrefixes[] = {
      "io_uring_setup", "membarrier",          "get_mempolicy",        "mbind",
      "openat2",        "epoll_pwait2",        "perf_event_open",      "pidfd_open",
      "splice",         "setsockopt with SO_", "setsockopt with TCP_", "UDP to "};
  return std::ranges::any_of(kPrefixes, [what](auto prefix) { return what.starts_with(prefix); });
}

void Refusals::Add(const std::string& what, std::vector<std::string> texts, Instant now,
                   bool is_routine) {
  if (!is_routine) suspect_ = {.what = what, .at = now};
  std::erase_if(recent_, [&](const Refusal& earlier) { return earlier.what == what; });
  recent_.push_back({what, std::move(texts), now});
}

void Refusals::OnOutput(std::string_view line, Instant now) {
  std::erase_if(recent_, [&](const Refusal& one) { return now > one.at + kTimeToReport; });
  if (recent_.empty()) return;
  const auto is_in_line = [lower =
                               absl::AsciiStrToLower(std::string(line))](const std::string& text) {
    return lower.find(absl::AsciiStrToLower(text)) != std::string::npos;
  };
  for (const Refusal& refusal : recent_) {
    if (std::ranges::none_of(refusal.texts, is_in_line)) continue;
    suspect_ = printed_ = {.what = refusal.what, .at = now};
  }
}

std::optional<std::string> Refusals::CauseOfFailure(Instant now, Instant since) const {
  if (suspect_.at < std::max(since, now - kTimeToFail)) return std::nullopt;
  return suspect_.what;
}

std::optional<std::string> Refusals::PrintedSince(Instant since) const {
  if (printed_.what.empty() || printed_.at < since) return std::nullopt;
  return printed_.what;
}

}  // namespace gossamer::guest
