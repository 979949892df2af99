#include "tools/guest/kernel/refusals.h"

#include <algorithm>
#include <cstring>
#include <utility>

#include "absl/strings/ascii.h"

namespace gossamer::guest {
namespace {

constexpr Duration kTimeToReport = Seconds(1);
// A program may first wait for its threads and child processes.
constexpr Duration kTimeToFail = Seconds(10);

}  // namespace

std::vector<std::string> Refusals::TextsOf(int error) {
  return {strerrorname_np(error), strerrordesc_np(error)};
}

void Refusals::Add(const std::string& what, std::vector<std::string> texts, Instant now) {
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
    reported_ = refusal.what;
    reported_at_ = now;
  }
}

std::optional<std::string> Refusals::CauseOfFailure(Instant now) const {
  return now <= reported_at_ + kTimeToFail ? std::optional(reported_) : std::nullopt;
}

}  // namespace gossamer::guest
