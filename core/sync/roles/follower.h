// A Follower is the role of a replica under one primary. It watches that primary, and takes over if
// gossip would elect no successor. SOURCE: core/sync/README.md, "Choosing a successor". Thread
// safety: none.
#ifndef GOSSAMER_CORE_SYNC_ROLES_FOLLOWER_H_
#define GOSSAMER_CORE_SYNC_ROLES_FOLLOWER_H_

#include <cstdint>
#include <optional>
#include <string>

#include "core/sync/roles/context.h"
#include "core/sync/roles/election.h"
#include "core/sync/roles/witness.h"

namespace gossamer::sync_replication {

class Follower {
 public:
  // `replaced`: this node was the shard's primary. The witness outlives this.
  Follower(const Context& context, const Witness& witness, bool replaced)
      : facts_(context.facts),
        contacts_(context.contacts),
        host_(context.host),
        witness_(witness),
        replaced_(replaced) {}

  void Step();
  // Returns the request for that contact, unless a query will do.
  std::optional<Request> Ask(const std::string& node) const;
  void OnAnswer(const std::string& node, const Question& question, const Answer& answer);

  // True if this node was the primary, and has not heard a majority of the seats since.
  bool replaced() const { return replaced_; }
  bool electing() const { return election_.has_value(); }
  // As Participant::has_caught_up. REQUIRES: it may follow its primary.
  bool HasCaughtUp() const;
  // As Participant::DefersToPrimary.
  bool DefersToPrimary() const;
  bool PrimaryIsHealthy() const;
  // Says what would keep this replica from taking over. REQUIRES: it is qualified.
  std::string Missing() const;

 private:
  bool PrimaryNeedsSuccessor() const;
  bool PrimaryIsCutOff() const;
  // True if the primary may lack this mode, and it or the seats have not had time to show that.
  bool PrimaryIsUnverified() const;
  // Says whether this replica cannot talk to a primary that gossip is not about to replace.
  bool PrimaryIsUnreachable() const;
  // Says whether a majority of the committee, too, has long heard of no primary that can commit.
  bool PrimaryIsSilent() const;
  bool HasBetterSuccessor() const;
  // Returns how many replicas should take over before this one.
  int64_t TakeoverRank() const;
  void WatchPrimary();

  const ShardFacts& facts_;
  Contacts& contacts_;
  ParticipantHost& host_;
  const Witness& witness_;
  bool replaced_;
  std::optional<Election> election_;  // asks whether the primary is down
  LogPosition goal_;                  // where the primary's log ended at its first answer in a term
  uint64_t asked_in_term_ = 0;
  Instant follows_since_ = kNever;
  Instant suspected_since_ = kNever;
  Instant takeover_at_ = kNever;        // when the first-ranked replica takes over
  Instant first_takeover_at_ = kNever;  // of the attempts that have failed so far
  int takeovers_ = 0;                   // consecutive takeover attempts
};

}  // namespace gossamer::sync_replication

#endif  // GOSSAMER_CORE_SYNC_ROLES_FOLLOWER_H_
