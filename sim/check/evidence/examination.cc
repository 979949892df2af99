#include "sim/check/evidence/examination.h"

#include <algorithm>
#include <utility>

#include "sim/check/evidence/data_examination.h"
#include "sim/check/evidence/node_examination.h"
#include "sim/check/evidence/program_report.h"
#include "sim/model/world.h"
#include "sim/scenario/expect/expectations.h"

namespace gossamer::sim {

std::string_view BugIfPossible(const World& world, NodeIndex node, std::string_view bug) {
  if (bug.empty()) return {};
  const ClusterNode* const member = node == NodeIndex{} ? nullptr : world.node(node);
  if (member != nullptr && member->state().rules.name == "gossamer") return {};
  return world.MayShowBug(node, bug) ? bug : "";
}

Examination::Examination() = default;
Examination::~Examination() = default;

void Examination::OnDataPlanes(const Scenario& scenario, Workload* workload) {
  nodes_ = std::make_unique<NodeExamination>(scenario, workload, &verdicts_);
  hazards_.Consult(&nodes_->sync());
}

Observer* Examination::OnClientsBegin(const std::vector<NodeInfo>& nodes, const Hosts& hosts,
                                      ClientSide side) {
  data_ = std::make_unique<DataExamination>(world_->scenario(), nodes, hosts, std::move(side),
                                            hazards());
  return data_->observer();
}

void Examination::OnClientsStop(ClientResult* clients) {
  const HazardLog modelled = data_->Stop();
  if (nodes_ != nullptr) {
    nodes_->FinishNodes(hazards(), clients);
    of_data_ = nodes_->FinishHistory(modelled);
  }
  if (!clients->mixed) return;
  using enum Invariant;
  for (const Invariant invariant : {kLinearizable, kExclusiveWrites, kConfirmedWrites, kReplicaData,
                                    kRestoredData, kSyncStatus, kCompleteScan, kBoundedMemory})
    mixed_checks_.push_back(of_data_[invariant]);
}

void Examination::ReadKeys(Timeline* timeline, RunUntil run_until) {
  data_->ReadKeys(timeline, std::move(run_until));
}

void Examination::Conclude(ClientResult clients, RunResult* result) {
  data_->JudgeWrites(&clients, &of_data_, result);
  if (clients.durability)
    strict_checks_ = {of_data_[Invariant::kNoLostWrite], of_data_[Invariant::kLinearizable]};
  data_->JudgeRest(&clients, &of_data_);
  for (const BrokenPromise& broken : clients.broken_promises)
    verdicts_[Invariant::kKeptWrites].Record(result->ended_at, broken.node, broken.text);
  Record(of_data_);
  result->clients = std::make_shared<const ClientResult>(std::move(clients));
}

void Examination::OnProgramReport(const ProgramReport& report) { Record(report.verdicts); }

bool Examination::Applies(const InvariantInfo& info) const {
  const Scenario& scenario = world_->scenario();
  if (world_->options().programs != nullptr && !info.on_binaries()) return false;
  if (scenario.group && !info.on_groups()) return false;
  // Nothing promises an invariant that is not in `all`.
  return info.in_all() || ExpectsByName(scenario, info.id);
}

void Examination::Record(const Verdicts& found) {
  for (const InvariantVerdict& part : found) {
    if (!Applies(InfoOf(part.invariant))) continue;
    InvariantVerdict& verdict = verdicts_[part.invariant];
    for (const Violation& one : part.violations)
      verdict.Record(one.at, one.node, one.text,
                     BugIfPossible(*world_, NodeIndex{one.node}, one.known_bug));
    // The judge has counted most of its violations as judged already.
    verdict.judged = std::max(verdict.judged, part.judged);
    ExemptionCauses causes = part.causes;
    AddCauses(hazards(), &causes);
    verdict.causes.merge(causes);
    for (const auto& [reason, count] : part.exemptions) verdict.exemptions[reason] += count;
  }
}

}  // namespace gossamer::sim
