// A Participant is one node's part in synchronous replication: a member of its own shard, and a
// witness for others. It keeps the ShardFacts, routes inputs to its state machines, and changes the
// role. It does no I/O and reads no clock. SOURCE: core/sync/README.md.
//
// The host gives it the view of the cluster, calls Step in every turn and after every other input,
// carries requests to contacts() and their answers back, and holds replies by role() and leader().
// Thread safety: none.
#ifndef GOSSAMER_CORE_SYNC_PARTICIPANT_H_
#define GOSSAMER_CORE_SYNC_PARTICIPANT_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "core/sync/mode_switch.h"
#include "core/sync/roles/candidate.h"
#include "core/sync/roles/context.h"
#include "core/sync/roles/departure.h"
#include "core/sync/roles/follower.h"
#include "core/sync/roles/primary.h"
#include "core/sync/roles/witness.h"
#include "core/sync/state/eligibility.h"
#include "core/sync/state/status.h"

namespace gossamer::sync_replication {

class Participant {
 public:
  using Host = ParticipantHost;
  using Question = sync_replication::Question;

  // All of them outlive the participant. The options may change between calls.
  Participant(const Options& options, const BugSet& bugs, Host* host);

  // If sync.conf exists, load it into the store before any other call.
  Store& store() { return store_; }
  const Store& store() const { return store_; }
  // Keeps the copy ID if the files prove it, and gives it up otherwise.
  void OnLoaded(const LoadedFiles& loaded, Instant now);
  // The data are about to lose writes that they may have acknowledged.
  void GiveUpCopy();
  // This node's shard has no earlier record, although the node may own slots.
  void NoteFirstStart() { mode_.NoteFirstStart(); }
  // Says whether a node of that shard has to call SetView and Step at all.
  bool IsConcerned(std::string_view shard) const;

  // Call it several times a second even without a change: it has the committee reviewed.
  void SetView(ClusterView view);
  const ClusterView& view() const { return facts_.view; }
  // Step calls this. A host that skips Step (see IsConcerned) calls it before a request about this
  // node's shard.
  void SetData(const DataView& data, Instant now);
  // REQUIRES: OnLoaded and SetView were called.
  void Step(const DataView& data, Instant now);
  // Ends the mode for witnessed shards that stay in `primaries`. Call it at least once a second on
  // any node that has records.
  void WatchForeignPrimaries(const ForeignPrimaries& primaries, Instant now) {
    witness_.WatchForeignPrimaries(primaries, now);
  }

  // ---- Messages ----

  // `suspected`: what gossip says here of Request::suspect. REQUIRES: OnLoaded was called; it is
  // no handover; view and data are current if the request is about this node's shard, or about the
  // one in its view.
  Answer OnRequest(const Request& request, bool suspected, Instant now);
  // The IDs of the nodes to send requests to, sorted.
  const std::vector<std::string>& contacts() const { return contacts_.nodes(); }
  // Returns what is due for a contact that has no unanswered request.
  std::optional<Question> Ask(const std::string& node, Instant now);
  void OnAnswer(const std::string& node, const Question& question, const Answer& answer);
  // The host is connecting to a contact, or has failed to.
  void OnConnecting(const std::string& node);
  void OnUnreachable(const std::string& node, Failure failure = Failure::kOther);
  // Has all awaited copies answer a request that is sent from now on. Rounds rise.
  void BeginRound(uint64_t round);

  // ---- Operators. FailedPrecondition says why not; Unavailable: not at this moment. ----

  absl::Status Enable(const DataView& data) { return mode_.Enable(data); }
  absl::Status Disable(const DataView& data);
  // Says whether this replica can serve after CLUSTER FAILOVER, or `forced` by FORCE or TAKEOVER.
  absl::Status MayFailOver(bool forced) const;
  // Ends a pending release of slots only if this primary serves and its committee has a majority.
  absl::Status AcceptLoss(const DataView& data);
  // Proposes a changed record. Returns false unless this node serves and its record is confirmed.
  bool Amend(absl::FunctionRef<void(Record*)> change);

  // ---- Results ----

  const ShardFacts& facts() const { return facts_; }
  Mode mode() const { return mode_.mode(); }
  Role role() const;
  // Null unless this node has won the present term.
  const Leader* leader() const { return primary() != nullptr ? &primary()->leader() : nullptr; }
  // The record of this node's shard, or null.
  const Record* record() const { return facts_.record(); }
  bool in_sync() const { return facts_.in_sync(); }
  // Says whether this node's data allow it to win a term.
  bool qualified() const { return MayLead(facts_).qualified; }
  // True if this replica must stay out of elections. Either its primary may lack this mode, or the
  // replica reaches too few seats to win a term while its primary serves or has replaced it.
  bool DefersToPrimary() const;
  // Returns the term in which this replica may take its primary's stream, if there is one.
  std::optional<uint64_t> term_to_follow() const;
  // Says whether this replica's log is a part of its primary's in that term, and has all writes
  // that were acknowledged before the term or before this node's start.
  bool has_caught_up() const;
  // Returns the full sync that this candidate needs, or null.
  const LogCopy* log_copy() const;
  // Says whether this replica should put off a shutdown until its primary has dropped it.
  bool IsNeeded() const { return departure_.IsNeeded(facts_); }
  // Returns the end of a write that all in-sync copies are known to have in this term, or 0.
  int64_t committed() const;
  Status status() const;
  // Returns the private conditions on which Status::missing depends, as a DataEvent::variant.
  uint64_t StatusVariant() const;
  // Returns a description of a broken invariant, or an empty string. It includes the store and the
  // leader, and holds after Step.
  std::string CheckInvariants() const;

 private:
  Context context() { return {facts_, store_, contacts_, host_}; }
  // Each returns null in another role.
  const Follower* follower() const { return std::get_if<Follower>(&role_); }
  Candidate* candidate() { return std::get_if<Candidate>(&role_); }
  Primary* primary() { return std::get_if<Primary>(&role_); }
  const Primary* primary() const { return std::get_if<Primary>(&role_); }

  // Becomes a new Follower or Candidate, as the view says. The arguments are theirs.
  void ResetRole(bool replaced, Instant not_before = {});
  void BeginTerm();
  void EndTermIfLost();
  void OnRecordCreated();

  void EndCopyIfShort();
  void ReviewContacts();
  // Stores a record that another node has sent. Returns false if it cannot.
  bool Learn(const Record& other);
  // Adds this member's log and whether it would take over. It needs no record.
  void DescribeData(Answer* answer) const;
  // Adds the state of this member's role. REQUIRES: it has a record and a copy ID.
  void DescribeRole(Answer* answer) const;
  std::string Missing() const;

  Host& host_;
  Store store_;
  ShardFacts facts_;
  Contacts contacts_{facts_};
  Witness witness_{&store_, facts_.bugs, &host_};
  ModeSwitch mode_{context()};
  Departure departure_;
  std::variant<Follower, Candidate, Primary> role_{Candidate(context())};
  uint64_t round_ = 0;
  std::map<std::string, uint64_t> old_terms_;  // by primary, for a planted bug
};

}  // namespace gossamer::sync_replication

#endif  // GOSSAMER_CORE_SYNC_PARTICIPANT_H_
