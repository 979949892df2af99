#include "sim/judge/operation_checks.h"

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "absl/strings/str_cat.h"
#include "sim/clients/traffic/history.h"

namespace gossamer::sim::judge {
namespace {

struct PlannedOperation {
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

bool HasFault(const RunLog& log, Instant from, Instant to) {
  return std::ranges::any_of(log.faults(), [&](const Fault& fault) {
    return fault.from <= to && from <= fault.EffectEnd();
  });
}

bool IsCalm(const RunLog& log, const HazardLog& hazards, Instant from, Instant to) {
  using enum LogEntry::Kind;
  using enum Hazard;
  const HazardLog::Kinds lasting = {kReset,       kPrimaryForgotten, kManualSlots,
                                    kManualEpoch, kCorruptMessage,   kSyncDisabled};
  return !HasFault(log, from, to) &&
         log.Count({kStart, kFollow, kForcedFailoverCommand}, kNoNode, from, to) == 0 &&
         log.Count({kStateDeleted, kNewAddress, kReusedAddress}, kNoNode, {}, to) == 0 &&
         hazards.ForNode({kMembership}, HazardLog::kAnyNode, from, to).empty() &&
         hazards.ForNode(lasting, HazardLog::kAnyNode, {}, to).empty();
}

// MIGRATE blocks its node until its timeout if the target stops answering.
bool MayBlockInMigrate(const RunLog& log, Instant at) {
  constexpr Duration kMigrateTimeout = Seconds(60);
  return std::ranges::any_of(log.migrations(), [&](const Migration& one) {
    return !one.atomic && !one.pending.empty() && at <= one.began + kMigrateTimeout;
  });
}

HistoryVerdict JudgeSteps(const RunLog& log, const Guarantees& guarantees) {
  HistoryVerdict verdict;
  for (const ProcedureStep& step : log.steps()) {
    std::string_view exemption;
    const Duration enough = guarantees.node_timeout * 4 + Seconds(10);
    if (step.ended - step.began < enough) exemption = "the operator has given up early";
    if (!guarantees.reliable) exemption = kUnreliable;
    const bool has_calmed_down = step.outlasts_faults &&
                                 !HasFault(log, step.ended - enough, step.ended) &&
                                 !MayBlockInMigrate(log, step.ended - enough);
    if (step.disturbed && !has_calmed_down) exemption = "cluster not calm";
    verdict.Count(step.failure.empty() ? "" : exemption);
    if (step.failure.empty() || !exemption.empty()) continue;
    verdict.Report(step.ended, step.node,
                   "a procedure does not finish in a calm cluster: " + step.failure);
  }
  return verdict;
}

}  // namespace

HistoryVerdict JudgeOperations(const RunLog& log, const HazardLog& hazards,
                               const Guarantees& guarantees, int64_t keys, Instant now) {
  HistoryVerdict verdict = JudgeSteps(log, guarantees);
  const std::vector<PlannedOperation> all = OperationsOf(log, guarantees, keys);
  const auto exemption_of = [&](const PlannedOperation& operation) -> std::string_view {
    // Votes and FAIL flags last for up to 4 T, and a full sync takes seconds.
    const Instant from = operation.began - guarantees.node_timeout * 4 - Seconds(10);
    const Instant deadline = operation.began + operation.limit;
    const auto interferes = [&](const PlannedOperation& other) {
      return &other != &operation && other.began <= deadline &&
             (!other.finished || from <= other.began + other.limit);
    };
    if (!operation.valid) return "not possible in that state";
    if (!guarantees.reliable) return kUnreliable;
    if (!IsCalm(log, hazards, from, deadline) || std::ranges::any_of(all, interferes))
      return "cluster not calm";
    return now < deadline ? kStillRunning : "";
  };
  for (const PlannedOperation& operation : all) {
    const std::string_view exemption = operation.finished ? "" : exemption_of(operation);
    verdict.Count(exemption);
    if (operation.finished || !exemption.empty()) continue;
    verdict.Report(
        operation.began, operation.node,
        absl::StrCat("a ", operation.name, " does not finish in a calm cluster; it began on node ",
                     operation.node, " at ", traffic::InstantText(operation.began), " and had ",
                     operation.limit.ms() / 1000, " s"));
  }
  return verdict;
}

}  // namespace gossamer::sim::judge
