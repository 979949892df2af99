#include "sim/check/evidence/data_examination.h"

#include <algorithm>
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
void ExemptUnreplicatedChanges(const judge::RunLog& log, InvariantVerdict* verdict) {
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

void NameKnownBugs(const ClientSide& side, Instant end, ClientResult* result, Verdicts* found) {
  Verdicts& verdicts = *found;
  for (Violation& one : verdicts[Invariant::kReplicaData].violations)
    one.known_bug = side.known_divergence(one.at, one.node);
  for (const Invariant invariant : {Invariant::kLinearizable, Invariant::kCompleteScan}) {
    for (Violation& one : verdicts[invariant].violations)
      one.known_bug = side.known_loss(one.at, one.node);
  }
  std::erase_if(result->broken_promises, [&](const BrokenPromise& one) {
    const std::string bug(side.known_loss(kNever - Micros(1), one.node));
    if (!bug.empty()) verdicts[Invariant::kKeptWrites].Report(end, one.node, one.text, bug);
    return !bug.empty();
  });
}

// Leaves out reads that miss a lost write: they show the loss, not a replica that is behind.
void CountStaleReads(const WriteHistory& history, const Clients& clients, ClientResult* result) {
  for (const Clients::StaleRead& read : clients.stale_reads()) {
    if (!history.survived(read.missed)) continue;
    ++result->stale_reads;
    result->stalest = std::max(result->stalest, read.age);
  }
}

}  // namespace

DataExamination::DataExamination(const Scenario& scenario, const std::vector<NodeInfo>& nodes,
                                 const Hosts& hosts, ClientSide side, const HazardLog& hazards)
    : scenario_(scenario),
      nodes_(nodes),
      hosts_(hosts),
      side_(std::move(side)),
      hazards_(hazards),
      logger_(scenario, nodes, hosts, side_, hazards) {
  if (!scenario.app) return;
  application_.emplace(side_.streams, &logger_.log(), side_.read_keys, scenario.group.has_value());
  side_.streams->set_node_end_taps([this](uint32_t node) { return application_->NewTap(node); });
}

HazardLog DataExamination::ModelledHazards() const {
  return judge::ApplyFaultModel(logger_.log(), guarantees_, hazards_);
}

judge::Evidence DataExamination::EvidenceOf(const HazardLog& hazards) const {
  return {guarantees_, logger_.log(),           hazards,
          *readings_,  side_.history->commands, side_.lists,
          end_,        followed_.acknowledged};
}

HazardLog DataExamination::Stop() {
  end_ = side_.streams->scheduler().now();
  guarantees_ = judge::Guarantees(scenario_, logger_.log().settings());
  if (side_.add_verdicts) side_.add_verdicts(&found_);
  ExemptUnreplicatedChanges(logger_.log(), &found_[Invariant::kRestoredData]);
  return ModelledHazards();
}

void DataExamination::ReadKeys(Timeline* timeline, RunUntil run_until) {
  FinalRead read(scenario_, guarantees_, side_, timeline, &logger_, std::move(run_until));
  readings_ = read.ReadKeys(application_ ? &*application_ : nullptr);
  Exemption exemption;
  if (side_.lists && HasMixedVersions(hosts_))
    exemption = {"different server versions", {.from = end_, .event = "ran different versions"}};
  if (!read.complete() || read.aborted())
    exemption = {"cluster has not recovered", {.from = end_, .event = "keys stayed unreadable"}};
  found_.Add(logger_.replicas().JudgeProgress(end_, read.ExpectedProgress(), exemption));
  const InvariantVerdict syncs = logger_.replicas().JudgeSyncs(end_);
  found_.Add(read.CompareMaps());
  InvariantVerdict& operations = found_[Invariant::kOperationProgress];
  read.Await(read.RecoveryLimit(), [&] {
    operations = judge::JudgeOperations(logger_.log(), hazards_, guarantees_,
                                        scenario_.workload->keys, side_.streams->scheduler().now());
    return !operations.exemptions.contains(judge::kStillRunning);
  });
  found_.Add(judge::JudgeAllOperations(logger_.log(), guarantees_, scenario_.workload->keys));
  found_.Add(syncs);
  for (size_t left = scenario_.workload->mixed ? read.ReadMixedKeys() : 0; left > 0; --left)
    found_.Exempt(Invariant::kLinearizable, end_, ExemptionCause::kAllNodes,
                  "key not served in the final read");
  if (side_.after_final_read) side_.after_final_read();
}

void DataExamination::JudgeWrites(ClientResult* clients, Verdicts* verdicts, RunResult* result) {
  if (!readings_) readings_ = side_.peek(/*with_files=*/true);
  std::set<int64_t> emptied(result->emptied_shards.begin(), result->emptied_shards.end());
  if (application_) followed_ = app::FollowWrites(application_->log(), end_);
  clients->application.repeated = followed_.repeated;
  const HazardLog hazards = ModelledHazards();
  const judge::DataFindings findings =
      judge::JudgeData(EvidenceOf(hazards), &side_.history->writes, clients, verdicts);
  CountStaleReads(side_.history->writes, *side_.clients, clients);
  for (const uint32_t node : findings.emptied_by) {
    if (!HasOlderData(hosts_, logger_.log(), node)) emptied.insert(nodes_[node].shard);
  }
  result->emptied_shards.assign(emptied.begin(), emptied.end());
  std::set<int64_t> unverified;
  // Without default limits, a scenario makes no claim about keys that its application has not
  // written.
  const bool claims_data =
      !scenario_.app || scenario_.has_default_limits || clients->application.unknown > 0;
  for (const uint32_t node : findings.unverified_by) {
    if (claims_data && !nodes_[node].is_sentinel && !emptied.contains(nodes_[node].shard))
      unverified.insert(nodes_[node].shard);
  }
  result->unverified_shards.assign(unverified.begin(), unverified.end());
  result->lost_initial_keys = findings.lost_initial_keys;
}

void DataExamination::JudgeRest(ClientResult* clients, Verdicts* verdicts) {
  found_.Add(logger_.replicas().data_verdict());
  if (scenario_.workload->mixed) {
    const HazardLog hazards = ModelledHazards();
    traffic::JudgeReplies(scenario_, EvidenceOf(hazards), &found_);
  }
  if (side_.known_loss) NameKnownBugs(side_, end_, clients, &found_);
  for (const InvariantInfo& info : Invariants()) {
    if (info.kind == InvariantKind::kSafety) found_[info.id].ClampTo(end_);
    verdicts->Add(found_[info.id]);
  }
}

}  // namespace gossamer::sim
