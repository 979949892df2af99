#include "sim/check/data/operation_checks.h"

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "sim/clients/traffic/history.h"

namespace gossamer::sim::judge {
namespace {

constexpr char kNotCalm[] = "cluster not calm";
constexpr char kNotPossible[] = "not possible in that state";

struct PlannedOperation {
  ExemptionCause AsCause() const {
    return {node, began, began + limit, std::string("began a ") + name};
  }

  const char* name = "";
  uint32_t node = 0;
  Instant began;
  Duration limit;
  bool finished = false;
  bool valid = true;
};

std::vector<PlannedOperation> OperationsOf(const RunLog& log, const Guarantees& guarantees,
                                           int64_t keys) {
  using enum LogEntry::Kind;
  std::vector<PlannedOperation> all;
  for (const LogEntry& entry : log.changes()) {
    if (entry.kind != kFailoverCommand) continue;
    const Duration limit = guarantees.failover_timeout + Seconds(1);
    const size_t promotions =
        log.Count({kPromotion}, entry.node, entry.at - guarantees.step, entry.at + limit);
    all.push_back(
        {"planned failover", entry.node, entry.at, limit, promotions > 0, entry.status.link_up});
  }
  for (const Migration& one : log.migrations()) {
    // A slot that moves key by key takes four SETSLOT commands, each replicated and saved.
    const int64_t steps = keys + (one.atomic ? 0 : int64_t{12} * one.slots.count());
    // Only atomic migrations between two shards in the same mode work with synchronous replication.
    const bool valid = !guarantees.may_be_synchronous || (one.atomic && guarantees.synchronous);
    all.push_back({"slot migration", one.from, one.began, Seconds(20) + guarantees.step * steps,
                   one.pending.empty(), valid});
  }
  return all;
}

std::optional<ExemptionCause> FindFault(const RunLog& log, Instant from, Instant to) {
  for (uint32_t node = 0; node < log.status().size(); ++node) {
    for (const Fault& fault : log.faults()) {
      if (fault.sides[node] == 1 && fault.from <= to && from <= fault.EffectEnd())
        return fault.CauseAt(node);
    }
  }
  return std::nullopt;
}

std::optional<ExemptionCause> FindUnrest(const RunLog& log, const HazardLog& hazards, Instant from,
                                         Instant to) {
  using enum LogEntry::Kind;
  using enum Hazard;
  if (auto fault = FindFault(log, from, to)) return fault;
  if (const LogEntry* recent =
          log.FindChange({kStart, kFollow, kForcedFailoverCommand}, kNoNode, from, to))
    return recent->AsCause(recent->at);
  if (const LogEntry* lasting =
          log.FindChange({kStateDeleted, kNewAddress, kReusedAddress}, kNoNode, {}, to))
    return lasting->AsCause(kNever);
  Exemption hazard = hazards.FindForNode({kMembership}, HazardLog::kAnyNode, from, to);
  if (!hazard) {
    hazard = hazards.FindForNode(
        {kReset, kPrimaryForgotten, kManualSlots, kManualEpoch, kCorruptMessage, kSyncDisabled},
        HazardLog::kAnyNode, {}, to);
  }
  return hazard ? std::optional(hazard.cause) : std::nullopt;
}

Exemption WhyMayFail(const ProcedureStep& step, const RunLog& log, const Guarantees& guarantees) {
  const Duration enough = guarantees.node_timeout * 4 + Seconds(10);
  const bool has_calmed_down = step.outlasts_faults &&
                               !FindFault(log, step.ended - enough, step.ended) &&
                               !log.MayBlockInMigrate(kNoNode, step.ended - enough, kNever);
  if (step.disturbance && !has_calmed_down) return {kNotCalm, *step.disturbance};
  if (Exemption starved =
          guarantees.WhyMayStarve(log, kNoNode, kNoNode, step.began - enough, step.ended))
    return starved;
  if (step.ended - step.began >= enough) return {};
  return {"the operator has given up early", {step.node, step.began, step.ended, step.failure}};
}

InvariantVerdict JudgeSteps(const RunLog& log, const Guarantees& guarantees) {
  InvariantVerdict verdict{Invariant::kOperationProgress};
  for (const ProcedureStep& step : log.steps()) {
    const Exemption exemption =
        step.failure.empty() ? Exemption() : WhyMayFail(step, log, guarantees);
    verdict.CountCase(exemption);
    if (step.failure.empty() || exemption) continue;
    verdict.Report(step.ended, step.node,
                   "a procedure does not finish in a calm cluster: " + step.failure);
  }
  return verdict;
}

}  // namespace

InvariantVerdict JudgeOperations(const RunLog& log, const HazardLog& hazards,
                                 const Guarantees& guarantees, int64_t keys, Instant now) {
  InvariantVerdict verdict = JudgeSteps(log, guarantees);
  const std::vector<PlannedOperation> all = OperationsOf(log, guarantees, keys);
  const auto exemption_of = [&](const PlannedOperation& operation) -> Exemption {
    // Votes and FAIL flags last for up to 4 T, and a full sync takes seconds.
    const Instant from = operation.began - guarantees.node_timeout * 4 - Seconds(10);
    const Instant deadline = operation.began + operation.limit;
    const auto interferes = [&](const PlannedOperation& other) {
      return &other != &operation && other.began <= deadline &&
             (!other.finished || from <= other.began + other.limit);
    };
    if (!operation.valid) return {kNotPossible, operation.AsCause()};
    if (Exemption starved = guarantees.WhyMayStarve(log, kNoNode, kNoNode, from, deadline))
      return starved;
    if (const auto unrest = FindUnrest(log, hazards, from, deadline)) return {kNotCalm, *unrest};
    if (const auto other = std::ranges::find_if(all, interferes); other != all.end())
      return {kNotCalm, other->AsCause()};
    return now < deadline ? Exemption{kStillRunning, operation.AsCause()} : Exemption();
  };
  for (const PlannedOperation& operation : all) {
    const Exemption exemption = operation.finished ? Exemption() : exemption_of(operation);
    verdict.CountCase(exemption);
    if (operation.finished || exemption) continue;
    verdict.Report(
        operation.began, operation.node,
        absl::StrCat("a ", operation.name, " does not finish in a calm cluster; it began on node ",
                     operation.node, " at ", traffic::InstantText(operation.began), " and had ",
                     operation.limit.ms() / 1000, " s"));
  }
  return verdict;
}

InvariantVerdict JudgeAllOperations(const RunLog& log, const Guarantees& guarantees, int64_t keys) {
  InvariantVerdict verdict{Invariant::kOperationsFinish};
  for (const PlannedOperation& operation : OperationsOf(log, guarantees, keys)) {
    const bool exempt = !operation.finished && !operation.valid;
    verdict.CountCase(exempt ? Exemption{kNotPossible, operation.AsCause()} : Exemption());
    if (operation.finished || exempt) continue;
    verdict.Report(operation.began, operation.node,
                   absl::StrCat("a ", operation.name, " has not finished; it began on node ",
                                operation.node, " at ", traffic::InstantText(operation.began)));
  }
  return verdict;
}

}  // namespace gossamer::sim::judge
