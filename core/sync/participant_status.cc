// The part of Participant that reports its state.
#include <algorithm>
#include <set>
#include <string>
#include <vector>

#include "core/base/quoted_words.h"
#include "core/sync/participant.h"

namespace gossamer::sync_replication {
namespace {

constexpr char kTooFewReplicas[] = "fewer replicas are in sync than min-sync-replicas asks for";
constexpr char kSnapshotFailed[] = " would refuse writes because its last RDB snapshot failed";

}  // namespace

const Entry* Participant::entry() const {
  const Entry* const found = store_.Find(view_.shard);
  // This node may have been a witness of the other shard.
  return found != nullptr && IsOfOtherOwner(found->record) ? nullptr : found;
}

const Record* Participant::record() const {
  const Entry* const own = entry();
  return own == nullptr ? nullptr : &own->record;
}

bool Participant::in_sync() const {
  return has_record() && (Contains(record()->copies, copy()) || bugs_.Has(Bug::kSyncInSet));
}

int64_t Participant::committed() const {
  if (leader_) return leader_->committed_write();
  return has_record() ? static_cast<int64_t>(entry()->committed) : 0;
}

Role Participant::role() const {
  if (!has_record() && !creation_.needs_record()) return Role::kOff;
  if (!view_.is_primary()) return Role::kReplica;
  const bool serves = leader_ && (leader_->confirmed() || bugs_.Has(Bug::kSyncConfirmFirst)) &&
                      (!owes_lease() || bugs_.Has(Bug::kSyncLeaseWait));
  return serves ? Role::kServing : Role::kWaiting;
}

std::optional<uint64_t> Participant::term_to_follow() const {
  // A primary that shuts down has saved its data, and would have to save them again.
  if (!has_record() || view_.is_primary() || hands_over_) return {};
  if (old_terms_.contains(view_.primary)) return old_terms_.at(view_.primary);
  if (record()->primary != view_.primary || record()->term != entry()->term) return {};
  return record()->term;
}

Status Participant::status() const {
  Status status{.role = role(), .seat = seat().id, .copy = copy().id, .in_sync = in_sync()};
  status.compared_offset = log_end_;
  if (const Entry* const own = entry()) {
    status.record = own->record;
    status.term = own->term;
  }
  for (const auto& [shard, other] : store_.state().entries) {
    status.seats[shard] = store_.SeatIn(shard);
    const bool in_force = shard != store_.state().shard && IsInForce(&other.record);
    status.seats_held += in_force ? static_cast<size_t>(std::ranges::count(
                                        other.record.seats, store_.SeatIn(shard), &Holder::id))
                                  : 0;
  }
  if (leader_) {
    status.confirmed = !leader_->open();
    status.commit_offset = std::max<int64_t>(leader_->committed(), 0);
    status.seats_up = leader_->record().seats.size() - leader_->SeatsDown().size();
    status.warning = ZoneWarning();
  }
  const auto better = BetterCopy();
  status.superseded = better && data_.data_term != 0 && better->rank.term > data_.data_term;
  status.durability = DurabilityName(store_.state().proof.durability);
  if (status.role != Role::kOff || creation_.requested() || store_.failing())
    status.missing = Missing();
  if (status.missing.empty() && status.role == Role::kOff && options_.enabled &&
      (record() != nullptr || (view_.owns_slots && creation_.asynchronous()))) {
    status.missing = MissingAfterDisable();
  }
  return status;
}

uint64_t Participant::StatusVariant() const {
  if (!has_record())
    return EventVariant(InOtherOwnersShard(), creation_.UnaskedMember(view_) != nullptr);
  if (leader_)
    return EventVariant(leader_->stall(), owes_lease(), SharesShardId(), FailingReplica().empty());
  const auto better = BetterCopy();
  return EventVariant(PrimaryLacksMode(), qualified(), election_.has_value(), restart_.has_value(),
                      better.has_value(), better && better->rank.in_sync,
                      UnrankedMember() != nullptr,
                      view_.is_primary() ? MemberAhead() != nullptr : cut_off(), LacksCommitted(),
                      LacksReplicas(), options_.eligible, view_.may_fail_over);
}

std::string Participant::MissingAfterDisable() const {
  const std::string text = "sync-replication is set, but the mode was disabled for this shard. ";
  if (view_.is_primary() || !IsAbandoned(*record()) || record()->primary != view_.primary)
    return text + "CLUSTER SYNC ENABLE on its primary turns it on again";
  return text + Named(view_.primary) +
         " was promoted without support for it. Fail over to a node that supports the mode, and "
         "send that node CLUSTER SYNC ENABLE";
}

std::string Participant::MissingOwnShardId() const {
  return "the primary " + Named(view_.other_owner) +
         " owns other slots under the same shard ID. If this persists although all nodes run "
         "Gossamer, send CLUSTER BUMPEPOCH to the synchronous one of the two primaries" +
         (creation_.needs_record() ? ". With sync-replication no, this node serves meanwhile" : "");
}

std::string Participant::Missing() const {
  if (store_.failing()) return "this node cannot save its sync state file; see the log";
  if (data_.aof_fails) return "this node cannot write its append-only file; see the log";
  if (data_.disk_error && leader_)
    return "this primary refuses writes because its last RDB snapshot failed; see the log";
  if (InOtherOwnersShard()) return MissingOwnShardId();
  if (PrimaryLacksMode())
    return "the primary " + Named(view_.primary) + " does not support this mode";
  const bool spreads = leader_ && leader_->record().phase == Phase::kEnabling;
  if (const NodeView* const member =
          spreads ? UninformedMember() : creation_.UnaskedMember(view_)) {
    return "enabling waits until the member " + member->id +
           (spreads ? " has saved the record" : " has answered") +
           ". CLUSTER FORGET removes a node that is gone";
  }
  if (!has_record() && view_.is_primary() && !view_.owns_slots) {
    return "this node has data but neither slots nor a record; make it a replica of its shard";
  }
  if (!has_record()) {
    return "sync-replication is set, but this node has no record of its shard. If the shard is "
           "changing to this mode, run CLUSTER SYNC ENABLE on its primary";
  }
  if (leader_) {
    const std::string missing = MissingOnLeader();
    const std::string failing = FailingReplica();
    return missing + (missing.empty() || failing.empty() ? "" : "; ") + failing;
  }
  if (!qualified()) return MissingOutsideSet();
  if (!view_.is_primary() && !election_) return MissingOnReplica();
  if (const NodeView* const ahead = view_.is_primary() ? MemberAhead() : nullptr)
    return MissingBehind(ahead->id);
  if (view_.is_primary() && restart_ && !election_) {
    return LacksReplicas()
               ? kTooFewReplicas
               : "this primary has restarted, and is comparing its data with the other copies";
  }
  return "a new term needs a majority of the committee: " +
         Committee(*record(), peers_.SeatsDown(*record()));
}

std::string Participant::FailingReplica() const {
  const NodeView* const failing = view_.FindSibling([this](const std::string& id) {
    const Answer* const answer = peers_.AnswerOf(id);
    return answer != nullptr && (answer->aof_fails || answer->disk_error);
  });
  if (failing == nullptr) return "";
  return "the replica " + Named(failing->id) +
         (peers_.AnswerOf(failing->id)->aof_fails ? " cannot write its append-only file"
                                                  : kSnapshotFailed);
}

std::string Participant::ForeignAdvice(const std::string& member) const {
  return Named(member) +
         " has more recent data, but does not support this mode. Restart this node from an RDB "
         "snapshot of that one, or stop that one to discard its data";
}

std::string Participant::MissingBehind(const std::string& ahead) const {
  const bool in_set = Contains(record()->copies, {ahead, peers_.AnswerOf(ahead)->copy});
  return std::string(in_set ? "an in-sync" : "a") +
         " replica is ahead, and has to take over: " + Named(ahead) +
         ". If it does not, send it CLUSTER FAILOVER TAKEOVER";
}

std::string Participant::MissingOutsideSet() const {
  if (streaming_) {
    if (!options_.eligible) return "this replica has sync-eligible no";
    return preparing() ? "this replica has not joined the in-sync set yet: it is writing its "
                         "append-only file"
                       : "this replica has not joined the in-sync set yet";
  }
  const Answer* const primary = peers_.AnswerOf(view_.primary);
  if (primary != nullptr && primary->serving)
    return "this replica has not joined the in-sync set yet: it is syncing";
  const Answer* const holder = peers_.AnswerOf(record()->primary);
  if (view_.is_primary() && !view_.owns_slots && holder != nullptr && holder->serving) {
    return "this node has the shard ID of the primary " + Named(record()->primary) +
           ". Make it a replica, or start a new shard with CLUSTER RESET HARD";
  }
  std::string lack = "this node may lack acknowledged writes, so it cannot take over. ";
  if (in_sync() && LacksCommitted()) lack += "Its files were shortened or restored. ";
  const auto better = BetterCopy();
  if (better && better->rank.in_sync) return lack + Named(better->node) + " has a complete copy";
  if (const NodeView* const unranked = UnrankedMember())
    return lack + Named(unranked->id) + " runs but does not answer";
  if (better && peers_.AnswerOf(better->node) == nullptr) return lack + ForeignAdvice(better->node);
  const std::string undecided = in_sync() && disputed()
                                    ? "Seats that are down may show that it was never dropped: " +
                                          Named(peers_.SeatsDown(*record())) + ". "
                                    : "";
  return lack + undecided + "The last complete copies were on: " + Named(NewestRecord().copies) +
         ". If none can return with its data, send CLUSTER FAILOVER ACCEPT-LOSS to " +
         (better ? Named(better->node) : "this node") +
         ", which has the most recent data of the nodes that answer";
}

std::string Participant::MissingOnReplica() const {
  if (cut_off()) {
    return "this replica needs a majority of the committee to take over. Seats that are down or "
           "lost: " +
           Named(peers_.SeatsDown(*record()));
  }
  if (!options_.eligible && !in_sync()) {
    return "this replica has more data than its primary, but sync-eligible no; CLUSTER FAILOVER "
           "TAKEOVER makes it take over";
  }
  const bool replaceable =
      PrimaryNeedsSuccessor() || PrimaryIsSilent() || view_.Suspects(view_.primary);
  if (view_.may_fail_over || !replaceable)
    return data_.disk_error ? std::string("as a primary, this replica") + kSnapshotFailed : "";
  return "the primary is down or cannot serve, and this replica has cluster-replica-no-failover; "
         "CLUSTER FAILOVER FORCE makes it take over";
}

std::string Participant::Named(const std::string& node) const {
  const NodeView* const found = view_.Find(node);
  if (found == nullptr || found->host.empty()) return node;
  return node + " (" + found->host + ":" + std::to_string(found->port) + ")";
}

std::string Participant::Named(const std::vector<Holder>& holders) const {
  std::string text;
  for (const Holder& holder : holders) text += (text.empty() ? "" : " ") + Named(holder.node);
  return text;
}

std::string Participant::Committee(const Record& own, const std::vector<Holder>& down) const {
  if (down.empty()) return Named(own.seats);
  return Named(own.seats) + ". Seats that are down, lost or cannot save: " + Named(down);
}

std::string Participant::ZoneWarning() const {
  std::set<std::string> zones;
  for (const NodeView& node : view_.nodes) zones.insert(node.zone);
  zones.erase("");
  if (zones.size() < 2) return "";
  const Record& own = leader_->record();
  for (const std::string& zone : zones) {
    const auto survives = [&](const Holder& holder) {
      const NodeView* const node = view_.Find(holder.node);
      return node != nullptr && node->zone != zone;
    };
    const bool has_copies = std::ranges::count_if(own.copies, survives) > options_.min_replicas;
    if (has_copies && IsMajority(own.seats, survives)) continue;
    return "the loss of zone " + QuoteWord(zone) + " would stop this shard: it would leave " +
           (has_copies ? "no majority of the committee" : "too few in-sync copies");
  }
  return "";
}

std::string Participant::MissingOnLeader() const {
  const Record& own = leader_->record();
  const Leader::Stall stall = leader_->stall();
  if (!leader_->confirmed() || stall == Leader::Stall::kNoMajority) {
    return "the record needs a majority of the committee: " + Committee(own, leader_->SeatsDown());
  }
  const std::vector<Holder> down = leader_->SeatsDown();
  if (!HasMajority(own.seats, down.size())) {
    return "the committee has no majority, so the record cannot change and there can be no "
           "failover. Seats that are down or lost: " +
           Named(down);
  }
  if (owes_lease()) return "the read lease of the previous primary has not ended yet";
  if (stall == Leader::Stall::kMinReplicas || !leader_->HasMinReplicas()) return kTooFewReplicas;
  if (own.release) {
    return "the shard " + own.release->target_shard + " has not said whether it has taken " +
           std::to_string(own.release->slots.count()) + " slots";
  }
  if (SharesShardId()) return MissingOwnShardId();
  for (const NodeView& node : view_.nodes) {
    if (node.shard != view_.shard || !node.foreign || node.no_failover) continue;
    return "the member " + Named(node.id) +
           " does not support this mode, and would lose writes if it were elected. Give it "
           "cluster-replica-no-failover yes";
  }
  if (own.copies.size() == 1) return "no replica is in sync, so there can be no failover";
  if (leader_->Successors().empty()) {
    return "no in-sync replica would take over: each has cluster-replica-no-failover, cannot "
           "save its sync state file, or reaches no majority of the committee";
  }
  if (own.seats.size() < 3) return "failover needs a committee of three nodes";
  if (HasMajority(own.seats, down.size() + 1)) return "";
  return "the committee has no majority without this node, so there can be no failover. Seats that "
         "are down or lost: " +
         Named(down);
}

std::string Participant::CheckInvariants() const {
  if (std::string broken = store_.CheckInvariants(); !broken.empty()) return broken;
  if (!std::ranges::is_sorted(contacts_)) return "the contacts are not sorted";
  if (const std::optional<uint64_t> term = term_to_follow(); term && *term < entry()->term) {
    return "a replica follows a primary of an earlier term";
  }
  if (!leader_) return "";
  if (election_) return "a leader is holding an election";
  if (!has_record() || IsNewer(*record(), leader_->record())) return "the leader is superseded";
  if (entry()->term != leader_->record().term) return "the leader has granted another term";
  if (!leader_->open() && *record() != leader_->record()) {
    return "the confirmed record is not the stored one";
  }
  if (leader_->self().copy != copy()) return "the leader has given up its copy";
  return leader_->CheckInvariants();
}

}  // namespace gossamer::sync_replication
