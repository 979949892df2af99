#include "sim/check/protocol/checkers.h"

#include <utility>

#include "sim/check/protocol/common/outside_checker.h"
#include "sim/check/protocol/liveness/one_primary.h"
#include "sim/check/protocol/liveness/progress.h"
#include "sim/check/protocol/liveness/promptness.h"
#include "sim/check/protocol/liveness/sync_progress.h"
#include "sim/check/protocol/safety/bounded_tables.h"
#include "sim/check/protocol/safety/client_history.h"
#include "sim/check/protocol/safety/durable_claim.h"
#include "sim/check/protocol/safety/durable_vote.h"
#include "sim/check/protocol/safety/epoch_owner.h"
#include "sim/check/protocol/safety/epochs_monotonic.h"
#include "sim/check/protocol/safety/failover_ends.h"
#include "sim/check/protocol/safety/fit_replica.h"
#include "sim/check/protocol/safety/forgotten_stay.h"
#include "sim/check/protocol/safety/fresh_views.h"
#include "sim/check/protocol/safety/kept_writes.h"
#include "sim/check/protocol/safety/lost_writes.h"
#include "sim/check/protocol/safety/minority_stops.h"
#include "sim/check/protocol/safety/needed_changes.h"
#include "sim/check/protocol/safety/no_lost_write.h"
#include "sim/check/protocol/safety/node_state.h"
#include "sim/check/protocol/safety/one_owner.h"
#include "sim/check/protocol/safety/one_writer.h"
#include "sim/check/protocol/safety/program_failures.h"
#include "sim/check/protocol/safety/quorum_fail.h"
#include "sim/check/protocol/safety/quorum_win.h"
#include "sim/check/protocol/safety/replication_tree.h"
#include "sim/check/protocol/safety/saved_state.h"
#include "sim/check/protocol/safety/shard_settles.h"
#include "sim/check/protocol/safety/vote_once.h"

namespace gossamer::sim {
namespace {

void AddOutsideCheckers(Checkers* made) {
  using enum Checker::Kind;
  made->all.push_back(
      std::make_unique<OutsideChecker>("slot_maps", kSafety, &OutsideVerdicts::slot_maps));
  made->all.push_back(std::make_unique<OutsideChecker>("replica_progress", kLiveness,
                                                       &OutsideVerdicts::replica_progress));
  made->all.push_back(std::make_unique<OutsideChecker>("operation_progress", kLiveness,
                                                       &OutsideVerdicts::operation_progress));
}

void AddProgramCheckers(Checkers* made) {
  made->all.push_back(
      std::make_unique<OutsideChecker>("valid_replies", &ProgramReport::valid_replies));
  made->all.push_back(std::make_unique<OutsideChecker>("no_alarm", &ProgramReport::no_alarm));
  made->all.push_back(
      std::make_unique<OutsideChecker>("consistent_info", &ProgramReport::consistent_info));
}

}  // namespace

Checkers MakeCheckers() {
  Checkers made;
  made.all.push_back(std::make_unique<VoteOnce>());
  made.all.push_back(std::make_unique<QuorumWin>());
  made.all.push_back(std::make_unique<EpochOwner>());
  made.all.push_back(std::make_unique<DurableVote>());
  made.all.push_back(std::make_unique<EpochsMonotonic>());
  made.all.push_back(std::make_unique<ReplicationTree>());
  made.all.push_back(std::make_unique<OneOwner>());
  auto one_writer = std::make_unique<OneWriter>();
  made.one_writer = one_writer.get();
  made.all.push_back(std::move(one_writer));
  made.all.push_back(std::make_unique<MinorityStops>());
  made.all.push_back(std::make_unique<SavedState>());
  made.all.push_back(std::make_unique<BoundedTables>());
  made.all.push_back(std::make_unique<QuorumFail>());
  made.all.push_back(std::make_unique<FailoverEnds>());
  made.all.push_back(std::make_unique<FitReplica>());
  made.all.push_back(std::make_unique<LostWritesBound>());
  made.all.push_back(std::make_unique<KeptWrites>());
  for (size_t rule = 0; rule < kHistoryRules; ++rule) {
    made.all.push_back(std::make_unique<ClientHistory>(static_cast<HistoryRule>(rule)));
  }
  made.all.push_back(std::make_unique<NoLostWrite>());
  made.all.push_back(std::make_unique<SyncProgress>());
  made.all.push_back(std::make_unique<ForgottenStay>());
  made.all.push_back(std::make_unique<ShardSettles>());
  made.all.push_back(std::make_unique<InternalState>());
  made.all.push_back(std::make_unique<NeededEviction>());
  made.all.push_back(std::make_unique<OwnedKeys>());
  made.all.push_back(std::make_unique<SyncRules>());
  made.all.push_back(std::make_unique<DurableClaim>());
  made.all.push_back(std::make_unique<FreshViews>());
  made.all.push_back(std::make_unique<NeededChanges>());
  made.all.push_back(std::make_unique<OnePrimary>());
  auto convergence = std::make_unique<Convergence>();
  auto false_fail = std::make_unique<FalseFail>();
  made.convergence = convergence.get();
  made.false_fail = false_fail.get();
  made.all.push_back(std::move(convergence));
  auto progress = std::make_unique<ServiceProgress>();
  made.progress = progress.get();
  made.all.push_back(std::move(progress));
  made.all.push_back(std::make_unique<Promptness>());
  made.all.push_back(std::move(false_fail));
  for (const bool hangs : {false, true})
    made.all.push_back(std::make_unique<ProgramFailures>(hangs));
  AddOutsideCheckers(&made);
  made.all.push_back(std::make_unique<DiskWaits>());
  AddProgramCheckers(&made);
  made.all.push_back(std::make_unique<OutsideChecker>("one_leader", &ProgramReport::one_leader));
  made.all.push_back(
      std::make_unique<OutsideChecker>("group_settles", &ProgramReport::group_settles));
  made.all.push_back(std::make_unique<OutsideChecker>("operations_finish", Checker::Kind::kLiveness,
                                                      &OutsideVerdicts::operations_finish));
  return made;
}

}  // namespace gossamer::sim
