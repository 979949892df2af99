#include "sim/check/app/recovery.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <set>
#include <utility>

#include "absl/strings/str_cat.h"
#include "sim/check/app/circumstances.h"
#include "sim/check/app/consumers.h"
#include "sim/check/app/flow.h"
#include "sim/check/app/symptoms.h"
#include "sim/text/text_format.h"

namespace gossamer::sim::app {
namespace {

CopyVerdict Undecided(const std::string& why) {
  return {ApplicationState::kUndecided, "cannot be judged: " + why};
}

// An event loop that has lost its last callback also exits with 0.
CopyVerdict JudgeExit(const Circumstances& run, Instant last_success, const Symptoms& found) {
  const std::string exit = "it exits with code 0; at " + TimeText(run.end);
  if (run.first_fault == kNever) return {ApplicationState::kFinished};
  if (run.end <= run.first_fault) return Undecided(exit + ", before the first fault");
  if (run.is_down) return Undecided(exit + ", while shards are down");
  if (!found.troubles.empty()) {
    const Symptoms::Trouble& first = found.troubles.front();
    return Undecided(exit + ", before it has recovered: " + first.kind + "; " + first.detail);
  }
  if (last_success >= std::max(run.calm_since, run.first_fault))
    return {ApplicationState::kFinished};
  return Undecided(exit + ", before it has recovered");
}

bool UsesWhatWasHit(const Circumstances& run, const Flows& flows, const Symptoms& found) {
  const auto works = [&found](int64_t shard) { return found.working_shards.contains(shard); };
  const bool has_keys =
      std::ranges::any_of(flows, [](const auto& one) { return one.first.shard != kAllShards; });
  const std::set<int64_t>& hit = run.service.hit_shards;
  if (hit.empty() || !has_keys) return works(kAllShards);
  // Keys that are spread over the shards would have shown in steady traffic before the fault.
  const auto uses = [&flows](int64_t shard) { return flows.contains({{}, shard}); };
  if (std::ranges::none_of(hit, uses) &&
      PaceOf(flows.begin()->second, run.first_fault, run).IsSteady(run.service.grace))
    return works(kAllShards);
  return std::ranges::any_of(hit, works);
}

bool WasAffected(const Circumstances& run, const Symptoms& found) {
  return run.calm_since > run.log.started || !found.gaps.empty() ||
         std::ranges::any_of(run.log.commands, [&run](const SentCommand& command) {
           return Fails(command, run.log, run.service) && command.ended >= run.first_fault;
         });
}

CopyVerdict JudgeEnd(const Circumstances& run, const Flows& flows, const Symptoms& found) {
  const Duration grace = run.service.grace;
  if (run.is_down) {
    const std::set<int64_t>& working = found.working_shards;
    if (found.troubles.empty() && working.size() > working.count(kAllShards))
      return {ApplicationState::kWorksInPart};
    return Undecided("shards are down at the end");
  }
  if (!run.log.out_of_reach.empty() && run.end - run.log.cut_off_at < Seconds(1))
    return Undecided("its machine is cut off from a primary at the end");
  const bool is_long = run.end - run.calm_since >= grace;
  for (const Symptoms::Trouble& trouble : found.troubles) {
    if (!is_long || run.end - trouble.since < grace) continue;
    const Duration waited = run.end - std::max(trouble.since, run.calm_since);
    return {ApplicationState::kStuck, absl::StrCat("had not recovered after ", waited.ms() / 1000,
                                                   " s: ", trouble.kind, "; ", trouble.detail)};
  }
  const std::string too_soon =
      "the run ends too soon; it has " + SecondsText(grace) + " s to recover";
  if (!found.troubles.empty()) return Undecided(too_soon + ", and " + found.troubles.front().kind);
  if (found.doubt) return Undecided(*found.doubt);
  if (UsesWhatWasHit(run, flows, found))
    return {WasAffected(run, found) ? ApplicationState::kRecovered : ApplicationState::kUnaffected};
  if (!is_long && flows.begin()->second.successes.back() < run.calm_since)
    return Undecided(too_soon);
  const std::set<int64_t>& hit = run.service.hit_shards;
  return Undecided(absl::StrCat(
      "too little traffic; it needs steady commands to ",
      hit.empty() ? "any shard" : absl::StrCat("shard ", *hit.begin(), ", which was down")));
}

CopyVerdict JudgeCopy(const Circumstances& run, const Flows& flows, const Flow& total,
                      const Messages& messages) {
  const std::optional<ProgramEnd>& end = run.log.end;
  if (end && !end->failure.empty())
    return {ApplicationState::kFailed, end->failure + "; at " + TimeText(end->at)};
  const std::vector<Instant>& successes = flows.begin()->second.successes;
  if (successes.empty()) return Undecided("too little traffic; no command on data succeeded");
  Symptoms found;
  // The first trouble that has lasted is reported, and these two explain a silence.
  FindStoppedConsumers(run, messages, &found);
  FindHangs(run, flows, &found);
  FindSilences(run, flows, total, &found);
  FindFailingCommands(run, &found);
  FindShortfall(run, flows, total, &found);
  FindStalls(run, &found);
  CopyVerdict verdict = end ? JudgeExit(run, successes.back(), found) : JudgeEnd(run, flows, found);
  if (verdict.state <= ApplicationState::kFinished)
    verdict.recovery = verdict.state == ApplicationState::kUnaffected ? Duration{} : found.recovery;
  verdict.gaps = std::move(found.gaps);
  verdict.may_miss_more = found.may_miss_more;
  verdict.consumers = std::move(found.consumers);
  return verdict;
}

}  // namespace

std::vector<CopyVerdict> JudgeRecovery(std::span<const CopyLog> copies,
                                       const ServiceTimes& service) {
  std::vector<Circumstances> runs;
  std::vector<Flows> flows;
  std::vector<const Flow*> parts;
  flows.reserve(copies.size());
  for (const CopyLog& copy : copies) {
    flows.push_back(FlowsOf(runs.emplace_back(copy, service)));
    parts.push_back(&flows.back().begin()->second);
  }
  const Flow total = SuccessesOf(parts);
  const Messages messages(copies);
  std::vector<CopyVerdict> verdicts;
  for (size_t i = 0; i < copies.size(); ++i)
    verdicts.push_back(JudgeCopy(runs[i], flows[i], total, messages));
  return verdicts;
}

}  // namespace gossamer::sim::app
