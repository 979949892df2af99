#include "sim/check/protocol/checkers.h"

#include <utility>

#include "sim/check/protocol/liveness/one_primary.h"
#include "sim/check/protocol/liveness/progress.h"
#include "sim/check/protocol/liveness/promptness.h"
#include "sim/check/protocol/liveness/sync_progress.h"
#include "sim/check/protocol/quality/false_fail.h"
#include "sim/check/protocol/safety/bounded_tables.h"
#include "sim/check/protocol/safety/durable_claim.h"
#include "sim/check/protocol/safety/durable_vote.h"
#include "sim/check/protocol/safety/epoch_owner.h"
#include "sim/check/protocol/safety/epochs_monotonic.h"
#include "sim/check/protocol/safety/failover_ends.h"
#include "sim/check/protocol/safety/fit_replica.h"
#include "sim/check/protocol/safety/forgotten_stay.h"
#include "sim/check/protocol/safety/fresh_views.h"
#include "sim/check/protocol/safety/internal_state.h"
#include "sim/check/protocol/safety/lost_writes.h"
#include "sim/check/protocol/safety/minority_stops.h"
#include "sim/check/protocol/safety/needed_changes.h"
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

template <class C, class... Arguments>
const C* Checkers::Add(Arguments... arguments) {
  auto checker = std::make_unique<C>(arguments...);
  checker->Join(&examination_.hazards(), &examination_.verdicts());
  const C* const added = checker.get();
  all_.push_back(std::move(checker));
  return added;
}

Checkers::Checkers() {
  Add<VoteOnce>();
  Add<QuorumWin>();
  Add<EpochOwner>();
  Add<DurableVote>();
  Add<EpochsMonotonic>();
  Add<ReplicationTree>();
  Add<OneOwner>();
  Add<OneWriter>();
  Add<MinorityStops>();
  Add<SavedState>();
  Add<BoundedTables>();
  Add<QuorumFail>();
  Add<FailoverEnds>();
  Add<FitReplica>();
  Add<LostWritesBound>();
  Add<SyncProgress>();
  Add<ForgottenStay>();
  Add<ShardSettles>();
  Add<InternalState>();
  Add<DurableClaim>();
  Add<FreshViews>();
  Add<NeededChanges>();
  Add<OnePrimary>();
  Add<Promptness>();
  Add<FalseFail>();
  Add<ProgramFailures>(/*hangs=*/false);
  Add<ProgramFailures>(/*hangs=*/true);
  convergence_ = Add<Convergence>();
  progress_ = Add<ServiceProgress>();
}

std::vector<Observer*> Checkers::observers() {
  std::vector<Observer*> observers = examination_.observers();
  for (const auto& checker : all_) observers.push_back(checker.get());
  return observers;
}

}  // namespace gossamer::sim
