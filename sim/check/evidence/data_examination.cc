#include "sim/check/evidence/data_examination.h"

#include <algorithm>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "sim/check/data/data_judge.h"
#include "sim/check/data/fault_model.h"
#include "sim/check/data/operation_checks.h"
#include "sim/check/nodes/reply_order.h"

namespace gossamer::sim {
namespace {

// A replica may be unable to load the snapshot of another version.
bool HasMixedVersions(const Hosts& hosts) {
  std::set<std::string_view> versions;
  for (uint32_t i = 0; i < hosts.size(); ++i) {
    if (hosts.running(i)) versions.insert(hosts.host(i).rules.name);
  }
  return versions.size() > 1;
}

// A replica whose link broke before the run stands for one with data from that time.
bool HasOlderData(const Hosts& hosts, const judge::RunLog& log, uint32_t node) {
  for (uint32_t i = 0; i < hosts.size(); ++i) {
    const bool leads =
        log.status()[i].is_primary && log.status()[i].shard == log.status()[node].shard;
    if (leads && hosts.host(i).link_down_for.value_or(kEndless) != kEndless) return true;
  }
  return false;
}

// What an operator has changed without propagating it is in no file either.
void ExemptUnreplicatedChanges(const judge::RunLog& log, HistoryVerdict* verdict) {
  std::erase_if(verdict->violations, [&](const auto& one) {
    const judge::Fault* const fault =
        log.FindFault(one.node, one.node, one.at, one.at, {judge::Fault::Kind::kDiverging});
    const judge::LogEntry* const damage = log.FindAlteredData(one.node, one.at);
    if (fault == nullptr && damage == nullptr) return false;
    --verdict->judged;
    verdict->CountCase(fault != nullptr
                           ? Exemption{judge::kUnreplicatedChanges, fault->CauseAt(one.node)}
                           : Exemption{judge::kAlteredFiles, damage->AsCause(one.at)});
    return true;
  });
}

void NameKnownBugs(const ClientSide& side, Instant end, ClientResult* result) {
  OutsideVerdicts& verdicts = result->outside;
  for (HistoryVerdict::Violation& one : verdicts.replica_data.violations)
    one.known_bug = side.known_divergence(one.at, one.node);
  for (HistoryVerdict* verdict : {&verdicts.linearizable, &verdicts.complete_scan}) {
    for (HistoryVerdict::Violation& one : verdict->violations)
      one.known_bug = side.known_loss(one.at, one.node);
  }
  std::erase_if(result->broken_promises, [&](const BrokenPromise& one) {
    const std::string bug(side.known_loss(kNever - Micros(1), one.node));
    if (!bug.empty()) result->kept_writes.Report(end, one.node, one.text, bug);
    return !bug.empty();
  });
}

}  // namespace

void CountStaleReads(const WriteHistory& history, const Clients& clients, ClientResult* result) {
  for (const Clients::StaleRead& read : clients.stale_reads()) {
    if (!history.survived(read.missed)) continue;
    ++result->stale_reads;
    result->stalest = std::max(result->stalest, read.age);
  }
}

DataExamination::DataExamination(const Scenario& scenario, const std::vector<NodeInfo>& nodes,
                                 const Hosts& hosts, ClientSide side, const HazardLog& hazards)
    : scenario_(scenario),
      nodes_(nodes),
      hosts_(hosts),
      side_(std::move(side)),
      hazards_(hazards),
      logger_(scenario, nodes, hosts, side_, hazards) {
  if (scenario.workload->initial_keys) initial_keys_.emplace(scenario, side_);
  if (!scenario.app) return;
  application_.emplace(side_.streams, &logger_.log(), side_.read_keys, scenario.group.has_value());
  side_.streams->set_node_end_taps([this](uint32_t node) { return application_->NewTap(node); });
}

judge::Evidence DataExamination::EvidenceOf(const HazardLog& hazards,
                                            const judge::Readings& readings) const {
  return {guarantees_, logger_.log(),           hazards,
          readings,    side_.history->commands, side_.lists,
          end_,        followed_.acknowledged};
}

judge::DataFindings DataExamination::Judge(const judge::Readings& readings, WriteHistory* history,
                                           ClientResult* result) {
  const HazardLog hazards = judge::ApplyFaultModel(logger_.log(), guarantees_, hazards_);
  judge::DataFindings findings = judge::JudgeData(EvidenceOf(hazards, readings), history, result);
  CountStaleReads(*history, *side_.clients, result);
  result->outside.replica_data = logger_.replicas().data_verdict();
  return findings;
}

ClientResult DataExamination::Stop() {
  end_ = side_.streams->scheduler().now();
  if (initial_keys_) initial_keys_->Stop();
  guarantees_ = judge::Guarantees(scenario_, logger_.log().settings());
  measured_ = side_.stop(judge::ApplyFaultModel(logger_.log(), guarantees_, hazards_));
  ExemptUnreplicatedChanges(logger_.log(), &measured_.outside.restored_data);
  ClientResult preliminary = measured_;
  WriteHistory history = side_.history->writes;
  Judge(side_.peek(/*with_files=*/false), &history, &preliminary);
  return preliminary;
}

void DataExamination::Finish(Timeline* timeline, FinalRead::RunUntil run_until, RunResult* result) {
  FinalRead read(scenario_, guarantees_, side_, timeline, &logger_, std::move(run_until));
  const judge::Readings readings = read.ReadKeys(application_ ? &*application_ : nullptr);
  OutsideVerdicts& verdicts = measured_.outside;
  Exemption exemption;
  if (side_.lists && HasMixedVersions(hosts_))
    exemption = {"different server versions", {.from = end_, .event = "ran different versions"}};
  if (!read.complete() || read.aborted())
    exemption = {"cluster has not recovered", {.from = end_, .event = "keys stayed unreadable"}};
  verdicts.replica_progress =
      logger_.replicas().JudgeProgress(end_, read.ExpectedProgress(), exemption);
  const HistoryVerdict syncs = logger_.replicas().JudgeSyncs(end_);
  verdicts.slot_maps.Add(read.CompareMaps());
  read.Await(read.RecoveryLimit(), [&] {
    verdicts.operation_progress =
        judge::JudgeOperations(logger_.log(), hazards_, guarantees_, scenario_.workload->keys,
                               side_.streams->scheduler().now());
    return !verdicts.operation_progress.exemptions.contains(judge::kStillRunning);
  });
  verdicts.operations_finish =
      judge::JudgeAllOperations(logger_.log(), guarantees_, scenario_.workload->keys);
  verdicts.operations_finish.Add(syncs);
  for (size_t left = scenario_.workload->mixed ? read.ReadMixedKeys() : 0; left > 0; --left)
    verdicts.linearizable.Count(end_, ExemptionCause::kAllNodes,
                                "key not served in the final read");
  if (side_.after_final_read) side_.after_final_read();
  Conclude(readings, result);
}

void DataExamination::Conclude(const judge::Readings& readings, RunResult* result) {
  std::set<int64_t> emptied(result->emptied_shards.begin(), result->emptied_shards.end());
  if (application_) followed_ = app::FollowWrites(application_->log(), end_);
  measured_.application.repeated = followed_.repeated;
  const judge::DataFindings findings = Judge(readings, &side_.history->writes, &measured_);
  for (const uint32_t node : findings.emptied_by) {
    if (!HasOlderData(hosts_, logger_.log(), node)) emptied.insert(nodes_[node].shard);
  }
  result->emptied_shards.assign(emptied.begin(), emptied.end());
  std::set<int64_t> unverified;
  // Without default limits, a scenario makes no claim about keys that its application has not
  // written.
  const bool claims_data =
      !scenario_.app || scenario_.has_default_limits || measured_.application.unknown > 0;
  for (const uint32_t node : findings.unverified_by) {
    if (claims_data && !nodes_[node].is_sentinel && !emptied.contains(nodes_[node].shard))
      unverified.insert(nodes_[node].shard);
  }
  result->unverified_shards.assign(unverified.begin(), unverified.end());
  result->lost_initial_keys = findings.lost_initial_keys;
  OutsideVerdicts& verdicts = measured_.outside;
  if (scenario_.workload->mixed) {
    const HazardLog hazards = judge::ApplyFaultModel(logger_.log(), guarantees_, hazards_);
    traffic::JudgeReplies(scenario_, EvidenceOf(hazards, readings), &verdicts);
  }
  if (side_.known_loss) NameKnownBugs(side_, end_, &measured_);
  // Reports end with the measured run.
  for (HistoryVerdict* verdict :
       {&verdicts.wait_counts, &verdicts.replica_data, &verdicts.slot_maps, &verdicts.restored_data,
        &verdicts.linearizable, &verdicts.complete_scan}) {
    for (HistoryVerdict::Violation& violation : verdict->violations)
      violation.at = std::min(violation.at, end_);
  }
  result->clients = std::make_shared<const ClientResult>(std::move(measured_));
}

}  // namespace gossamer::sim
