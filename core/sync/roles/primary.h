// A Primary is the role of the node that has won the present term. Its Leader decides what to
// commit and how to change the record; the Primary saves those records and sends them. SOURCE:
// core/sync/README.md, "Changing the record". Thread safety: none.
#ifndef GOSSAMER_CORE_SYNC_ROLES_PRIMARY_H_
#define GOSSAMER_CORE_SYNC_ROLES_PRIMARY_H_

#include <optional>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "core/sync/roles/context.h"
#include "core/sync/roles/leader.h"

namespace gossamer::sync_replication {

class Primary {
 public:
  // Proposes the first record of the term. REQUIRES: this node has won the term that the store has.
  explicit Primary(const Context& context);

  // Returns false when it has turned the mode off, which ends the term.
  bool Step(const DataView& data);
  // As Participant::Amend.
  bool Amend(absl::FunctionRef<void(Record*)> change);
  // Returns the heartbeat for that contact, once the term is on disk.
  std::optional<Request> Ask(const std::string& node);
  void OnAnswer(const std::string& node, const Question& question, const Answer& answer);

  Leader& leader() { return leader_; }
  const Leader& leader() const { return leader_; }
  bool serves() const;
  bool electing() const { return false; }
  // True if the stored record is no longer one of this term.
  bool IsSuperseded() const;
  bool HoldsTerm() const;
  // True if that node may get a seat.
  bool IsNominee(const std::string& node) const;
  // True if a replica should take over.
  bool NeedsSuccessor() const;
  std::string Missing() const;
  // Returns a description of a broken invariant, or an empty string.
  std::string CheckInvariants() const;

 private:
  // Returns a member that may not have the record of the phase kEnabling, or null.
  const NodeView* UninformedMember() const;
  void ReviewCopies();
  void ReviewCommittee();
  void Propose(Record next);
  void SaveProposal();
  bool SaveDisabled();

  const ShardFacts& facts_;
  Store& store_;
  Contacts& contacts_;
  ParticipantHost& host_;
  Leader leader_;
  Instant next_save_;  // after a failure
  std::vector<std::string> nominees_;
  Instant wants_seats_since_ = kNever;  // other than its own
};

}  // namespace gossamer::sync_replication

#endif  // GOSSAMER_CORE_SYNC_ROLES_PRIMARY_H_
