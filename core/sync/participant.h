// A Participant is one node's part in synchronous replication: a member of its own shard, and a
// witness for others. It does no I/O and reads no clock. SOURCE: core/sync/README.md.
//
// The host gives it the view of the cluster, calls Step in every turn and after every other input,
// carries requests to contacts() and their answers back, and holds replies by role() and leader().
// Thread safety: none.
#ifndef GOSSAMER_CORE_SYNC_PARTICIPANT_H_
#define GOSSAMER_CORE_SYNC_PARTICIPANT_H_

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "core/base/data_event.h"
#include "core/base/rare_path.h"
#include "core/base/time.h"
#include "core/sync/creation.h"
#include "core/sync/election.h"
#include "core/sync/leader.h"
#include "core/sync/log_tail.h"
#include "core/sync/message.h"
#include "core/sync/options.h"
#include "core/sync/peer_states.h"
#include "core/sync/status.h"
#include "core/sync/store.h"
#include "core/sync/view.h"

namespace gossamer::sync_replication {

class Participant {
 public:
  class Host : public Store::Host {
   public:
    virtual void Notice(const DataEvent& event, const std::string& text) = 0;
    virtual void Mark(RarePath /*path*/) {}
    // Saves the best proof that holds for the copy.
    virtual void ProveCopy() {}
    // Has gossip make this replica the primary: by the voters, or `without_voters`.
    virtual void TakeOver(bool without_voters) = 0;
    // Runs commands that follow that offset of that stream, if the log still ends there. The log
    // continues under `later_id` unless that is empty.
    virtual void ExtendLog(uint64_t /*stream*/, int64_t /*offset*/, std::string_view /*commands*/,
                           const std::string& /*later_id*/) {}

   protected:
    ~Host() = default;
  };
  // A request on its way, which the host gives back with the answer.
  struct Question {
    Request request;
    Instant sent_at;
    uint64_t round = 0;
    uint64_t serial = 0;
  };

  // All of them outlive the participant. The options may change between calls.
  Participant(const Options& options, const BugSet& bugs, Host* host);

  // If sync.conf exists, load it into the store before any other call.
  Store& store() { return store_; }
  const Store& store() const { return store_; }
  // Keeps the copy ID if the files prove it, and gives it up otherwise.
  void OnLoaded(const LoadedFiles& loaded, Instant now);
  // The data are about to lose writes that they may have acknowledged.
  void GiveUpCopy();
  // This replica is about to acknowledge data.
  void OnAcknowledge() { restart_.reset(); }
  // This node's shard has no earlier record, although the node may own slots.
  void NoteFirstStart() { creation_.NoteFirstStart(options_.enabled); }
  // Says whether a node of that shard has to call SetView and Step at all.
  bool IsConcerned(std::string_view shard) const;

  // Call it several times a second even without a change: it has the committee reviewed.
  void SetView(ClusterView view);
  const ClusterView& view() const { return view_; }
  // REQUIRES: OnLoaded and SetView were called.
  void Step(const DataView& data, Instant now);
  // Ends the mode for witnessed shards that stay in `primaries`. Call it at least once a second on
  // any node that has records.
  void WatchForeignPrimaries(const ForeignPrimaries& primaries, Instant now);

  // ---- Messages ----

  // `suspected`: what gossip says here of Request::suspect. REQUIRES: OnLoaded was called; it is
  // no handover; the view is current if the request is about this node's shard.
  Answer OnRequest(const Request& request, bool suspected, Instant now);
  // The IDs of the nodes to send requests to, sorted.
  const std::vector<std::string>& contacts() const { return contacts_; }
  // Returns what is due for a contact that has no unanswered request.
  std::optional<Question> Ask(const std::string& node, Instant now);
  void OnAnswer(const std::string& node, const Question& question, const Answer& answer);
  // The host is connecting to a contact, or has failed to.
  void OnConnecting(const std::string& node);
  void OnUnreachable(const std::string& node, Failure failure = Failure::kOther);
  // Has all awaited copies answer a request that is sent from now on. Rounds rise.
  void BeginRound(uint64_t round) { round_ = round; }

  // ---- Operators. FailedPrecondition says why not; Unavailable: not at this moment. ----

  absl::Status Enable(const DataView& data);
  absl::Status Disable();
  // Says whether this replica can serve after CLUSTER FAILOVER, or `forced` by FORCE or TAKEOVER.
  absl::Status MayFailOver(bool forced) const;
  // Ends a pending release of slots only if this primary serves and its committee has a majority.
  absl::Status AcceptLoss(const DataView& data);
  // Proposes a changed record. Returns false unless this node serves and its record is confirmed.
  bool Amend(absl::FunctionRef<void(Record*)> change);

  // ---- Results ----

  Role role() const;
  // Null unless this node has won the present term.
  const Leader* leader() const { return leader_ ? &*leader_ : nullptr; }
  // The record of this node's shard, or null.
  const Record* record() const;
  bool in_sync() const;
  // Says whether this node's data allow it to win a term.
  bool qualified() const {
    return (in_sync() ? !disputed() : Sponsor() != nullptr) && !LacksCommitted() &&
           !InOtherOwnersShard();
  }
  // True if this replica must stay out of elections. Either its primary may lack this mode, or the
  // replica reaches too few seats to win a term while its primary serves or has replaced it.
  bool DefersToPrimary() const;
  // True if an unrelated shard seems to have this shard's ID.
  bool SharesShardId() const;
  // Fails if that primary has the ID of a synchronous shard without being its member, so that this
  // node could never sync from it.
  absl::Status MayReplicate(const std::string& primary) const;
  // True if this process has seen the node hold a copy of the shard, in sync or not.
  bool IsKnownMember(const std::string& node) const;
  // Returns the term in which this replica may take its primary's stream, if there is one.
  std::optional<uint64_t> term_to_follow() const;
  // Says whether this replica has all that its primary had at some time in that term.
  bool has_caught_up() const;
  // Says whether this replica should put off a shutdown until its primary has dropped it.
  bool IsNeeded() const;
  // Returns the end of a write that all in-sync copies are known to have in this term, or 0.
  int64_t committed() const;
  Status status() const;
  // Returns the private conditions on which Status::missing depends, as a DataEvent::variant.
  uint64_t StatusVariant() const;
  // Returns a description of a broken invariant, or an empty string. It includes the store and the
  // leader, and holds after Step.
  std::string CheckInvariants() const;

 private:
  struct Schedule {
    uint64_t serial = 0;  // of the last answered request
    Instant next_at;
    uint64_t seat = 0;  // in the last answer
  };
  // The read lease that this node's copy has promised.
  struct Promise {
    std::string holder;
    uint64_t term = 0;
    Instant until;
    Instant others_until;  // for earlier holders
  };

  // From a restart until the node leads or follows, its files may be older than they seem.
  struct Restart {
    std::optional<int64_t> shutdown_offset = {};  // if its proof is an orderly shutdown
    Instant compared_from = kNever;
    std::string ahead = {};  // a member that has answered with more data
  };

  const Entry* entry() const;
  bool has_record() const { return IsInForce(record()); }
  Holder copy() const { return {view_.myself, store_.state().copy}; }
  Holder seat() const { return {view_.myself, store_.SeatIn(view_.shard)}; }
  bool owes_lease() const;
  Duration Jitter(Duration most);
  // Has all contacts asked again, as there is something new to say.
  void Announce() { ++serial_; }

  void RepairStore();
  void CheckCreation(const DataView& data);
  // Returns the record from which a new generation inherits the migrated slots.
  Record LastRecord() const;
  // Says whether a majority of the committee answers, so that no confirmed record is newer.
  bool HearsMajority() const;
  // Begins a generation in which this node is the only copy and has the only seat. `supersedes`:
  // there may be a record that this node has lost.
  absl::Status CreateRecord(Record first, Phase phase, bool supersedes);
  // Returns a member that may not have the record of the phase kEnabling, or null.
  const NodeView* UninformedMember() const;
  // Stores a record that another node has sent. Returns false if it cannot.
  bool Learn(const Record& other);
  // Says whether a record that another node only passes on had better not be stored.
  bool IsDoubtful(const Record& other) const;
  // Stores a record from an answer, unless this node might yet win a term without it.
  void LearnFromAnswer(const Holder& sender, const Record& other);
  // Returns the newest record that this node has stored or heard of. REQUIRES: it has one.
  const Record& NewestRecord() const;
  // Says whether such a record drops this copy, and may have been confirmed.
  bool disputed() const;
  // Returns the in-sync copy with whose vote this node, which is outside the set, may win a term.
  const Holder* Sponsor() const;
  bool HasSponsorsVote() const;
  // These compare a restarted node's log with those of the other copies.
  bool AwaitsOffsets();
  // Says whether fewer members answer than min-sync-replicas asks for.
  bool LacksReplicas() const;
  bool LacksCommitted() const;
  bool HearsRunningCopy() const;
  const NodeView* MemberAhead() const;
  bool is_behind() const { return MemberAhead() != nullptr; }
  bool YieldsToReplicas() const;
  // Says whether this primary asks a replica to take over.
  bool NeedsSuccessor() const;
  bool cut_off() const;
  // Says whether its append-only file keeps this replica out of the set.
  bool preparing() const;
  std::optional<PeerStates::RankedNode> BetterCopy() const;
  DataRank rank() const { return {qualified() && !is_behind(), data_.data_term, log_end_}; }
  // Returns a member that runs but does not answer, or null.
  const NodeView* UnrankedMember() const;
  absl::Status CheckNoBetterCopy() const;
  // Returns how many replicas should take over before this one.
  int64_t TakeoverRank() const;
  bool PrimaryNeedsSuccessor() const;
  bool PrimaryIsCutOff() const;
  // Says whether a running member that does not support this mode has become the primary.
  bool PrimaryLacksMode() const;
  // True if the primary may lack this mode, and it or the seats have not had time to show that.
  bool PrimaryIsUnverified() const;
  // True if the shard ID is shared, and no record here is that of this node's primary. If this node
  // won a term, it would take the slots of both shards with the data of one.
  bool InOtherOwnersShard() const { return SharesShardId() && !IsKnownMember(view_.primary); }
  // True for the record of an unrelated shard that has the same ID.
  bool IsOfOtherOwner(const Record& other) const;
  // Turns the mode off when PrimaryLacksMode has held for 2 s and no other member serves.
  void YieldToAsynchronousPrimary();
  // Says whether this replica cannot talk to a primary that gossip is not about to replace.
  bool PrimaryIsUnreachable() const;
  // Says whether a majority of the committee, too, has long heard of no primary that can commit.
  bool PrimaryIsSilent() const;
  // Notes a request to this seat, and returns Answer::unled_ms.
  uint64_t UnledMs(const Request& request, uint64_t term);
  bool disk_fails() const { return store_.failing() || data_.aof_fails; }
  void DescribeMember(Answer* answer) const;
  // Says whether this node could win a term if gossip made it the primary.
  bool may_stand() const { return qualified() && !disk_fails() && !is_behind(); }
  void CheckLeadership();
  void Stand(const DataView& data);
  void BeginElection(Request::Kind kind, uint64_t term);
  // Says whether this candidate asks that node for the end of its log.
  bool WantsTail(const std::string& node) const;
  void TakeTail(const std::string& node, const Request& request, const Answer& answer);
  bool AwaitsTail();
  void BeginTerm(const DataView& data);
  void Lead(const DataView& data);
  void ReviewCommittee();
  void Propose(Record next);
  void SaveProposal();
  void EndSyncReplication();
  void WatchPrimary();
  void UpdateContacts(const DataView& data);
  std::string Missing() const;
  std::string MissingOnLeader() const;
  std::string MissingAfterDisable() const;
  std::string MissingOwnShardId() const;
  // For a member with the best data that cannot take ACCEPT-LOSS.
  std::string ForeignAdvice(const std::string& member) const;
  std::string FailingReplica() const;
  std::string MissingOutsideSet() const;
  std::string MissingBehind(const std::string& ahead) const;
  std::string MissingOnReplica() const;
  std::string ZoneWarning() const;
  // These return IDs with addresses.
  std::string Committee(const Record& own, const std::vector<Holder>& down) const;
  std::string Named(const std::string& node) const;
  std::string Named(const std::vector<Holder>& holders) const;

  const Options& options_;
  const BugSet& bugs_;
  Host& host_;
  Store store_;
  ClusterView view_;
  Instant now_;
  Creation creation_;
  int64_t log_end_ = -1;
  DataView data_;  // of the last step, without its replicas
  std::optional<Restart> restart_;
  Instant disk_error_since_ = kNever;
  PeerStates peers_;
  std::set<std::string> known_members_;
  Promise promise_;
  Instant next_repair_;                           // next retry of a failing store
  std::map<std::string, uint64_t> old_terms_;     // by primary, for a planted bug
  std::map<std::string, Instant> led_at_;         // by shard; see Answer::unled_ms
  std::map<std::string, Instant> foreign_since_;  // by witnessed shard
  Instant leaving_since_ = kNever;
  bool hands_over_ = false;  // it is leaving, and has been the primary since that began

  std::optional<Election> election_;
  Instant next_election_;
  LogTail tail_;
  std::optional<Leader> leader_;
  Instant next_save_;                    // next attempt to save a proposal
  std::vector<std::string> candidates_;  // candidates for committee seats
  bool reviews_ = true;  // the committee and contacts need review, as their inputs changed
  uint64_t round_ = 0;

  // Replica state.
  bool streaming_ = false;
  bool calm_ = false;      // it follows a primary that is not suspected
  bool replaced_ = false;  // it was the primary, and has heard no majority of the seats since
  Instant calm_until_;
  Instant suspected_since_ = kNever;
  Instant lacks_mode_since_ = kNever;
  Instant follows_since_ = kNever;      // when the primary last changed
  Instant takeover_at_ = kNever;        // when the first-ranked replica takes over
  Instant first_takeover_at_ = kNever;  // of the attempts that have failed so far
  int takeovers_ = 0;                   // consecutive takeover attempts

  std::vector<std::string> contacts_;
  std::map<std::string, Schedule> schedules_;
  std::set<std::string> know_disabled_;
  uint64_t serial_ = 1;
};

}  // namespace gossamer::sync_replication

#endif  // GOSSAMER_CORE_SYNC_PARTICIPANT_H_
