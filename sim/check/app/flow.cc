#include "sim/check/app/flow.h"

#include <algorithm>
#include <cstddef>
#include <numeric>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "core/base/strings.h"
#include "core/base/words.h"

namespace gossamer::sim::app {
namespace {

void AddTo(Flow* flow, const SentCommand& command, const Circumstances& run) {
  const bool is_open = command.result == SentCommand::Result::kUnanswered;
  if (run.WentWrong(command)) {
    flow->failures.push_back(command.sent);
    if (!is_open) flow->failures.push_back(command.ended);
    return;
  }
  if (is_open && !command.blocks) return;
  flow->last_connection = command.connection;
  if (!is_open) flow->successes.push_back(command.ended);
  if (!command.blocks) return;
  flow->successes.push_back(command.sent);
  if (flow->waits.empty() || flow->waits.back().until < command.ended)
    flow->waits.push_back({command.sent, command.ended});
}

}  // namespace

std::string SourceText(const SourceKey& source) {
  return absl::StrCat(source.group.empty() ? "" : "the group " + Quoted(source.group) + " of ",
                      "the ", ToAbsl(NameOf<' '>(source.kind)), " ", Quoted(source.name));
}

std::string FlowKey::Text(const CopyLog& log) const {
  const std::string what = name.empty() ? "command" : absl::AsciiStrToUpper(std::string(name));
  if (source != SentCommand::kNoSource) return what + " of " + SourceText(log.sources[source].key);
  return shard == kAllShards ? what : absl::StrCat(what, " to shard ", shard);
}

int64_t Flow::CountBetween(Instant from, Instant to) const {
  return std::ranges::lower_bound(successes, to) - std::ranges::lower_bound(successes, from);
}

bool Flow::WaitsBetween(Instant from, Instant to) const {
  const auto later = std::ranges::upper_bound(waits, from, {}, &ServiceTimes::Period::from);
  return later != waits.begin() && (later - 1)->until >= to;
}

Flows FlowsOf(const Circumstances& run) {
  Flows flows = {{FlowKey{}, Flow{}}};
  for (const SentCommand& command : run.log.commands) {
    const int64_t shard = run.ShardOf(command);
    AddTo(&flows[{}], command, run);
    AddTo(&flows[{OperationOf(command.name), shard, command.source}], command, run);
    if (shard != kAllShards) AddTo(&flows[{{}, shard}], command, run);
  }
  for (auto& [key, flow] : flows) {
    std::ranges::sort(flow.successes);
    std::ranges::sort(flow.failures);
  }
  return flows;
}

Flow SuccessesOf(const std::vector<const Flow*>& parts) {
  Flow sum;
  for (const Flow* part : parts)
    sum.successes.insert(sum.successes.end(), part->successes.begin(), part->successes.end());
  std::ranges::sort(sum.successes);
  return sum;
}

bool Pace::IsSteady(Duration grace) const {
  constexpr int64_t kFewestGaps = 4;
  return gaps >= kFewestGaps && span >= Millis(500) && longest_gap <= grace;
}

// If commands come at random times, a gap is m times as long as the longest of k others with a
// probability of 1 / C(m + k, k). With a regular pace it is less likely still.
bool Pace::RulesOut(Duration silence) const {
  constexpr int64_t kOdds = 100'000;
  const int64_t m = std::min(silence.us / std::max<int64_t>(longest_gap.us, 1), kOdds);
  if (m < 3) return false;
  int64_t odds = 1;
  for (int64_t k = 1; k <= gaps && odds < kOdds; ++k) odds = odds * (m + k) / k;
  return odds >= kOdds;
}

Pace PaceOf(const Flow& flow, Instant until, const Circumstances& run) {
  const std::vector<Instant>& times = flow.successes;
  std::vector<Duration> gaps;
  Pace pace;
  for (size_t i = 1; i < times.size() && times[i] < until; ++i) {
    if (run.IsDisturbed(times[i - 1], times[i])) continue;
    gaps.push_back(times[i] - times[i - 1]);
    pace.span += gaps.back();
    pace.longest_gap = std::max(pace.longest_gap, gaps.back());
    pace.until = times[i];
  }
  pace.gaps = std::ranges::count_if(gaps, [&](Duration d) { return d * 16 > pace.longest_gap; });
  const auto third = std::ssize(gaps) / 3;
  pace.fades = std::accumulate(gaps.end() - third, gaps.end(), Duration{}) >
               std::accumulate(gaps.begin(), gaps.begin() + third, Duration{}) * 2;
  return pace;
}

}  // namespace gossamer::sim::app
