// A Leader is a primary's state during a term that it has won: it gets records confirmed, computes
// the commit offset and the read lease, and decides which copies and seats to add or drop. SOURCE:
// core/sync/README.md, "Changing the record". Thread safety: none.
#ifndef GOSSAMER_CORE_SYNC_ROLES_LEADER_H_
#define GOSSAMER_CORE_SYNC_ROLES_LEADER_H_

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/base/time.h"
#include "core/cluster/settings/bugs.h"
#include "core/sync/state/message.h"
#include "core/sync/state/options.h"
#include "core/sync/state/record.h"
#include "core/sync/state/view.h"

namespace gossamer::sync_replication {

class Leader {
 public:
  // What the primary itself brings to the term.
  struct Self {
    Holder copy;
    Holder seat;
    int64_t log_end = 0;
  };
  // What the awaited copies have answered; see CommitGate.
  struct ReadProof {
    uint64_t round = 0;
    Instant lease_end;
  };
  // Why a primary can commit nothing.
  enum class Stall : uint8_t { kNone, kMinReplicas, kNoMajority };

  // Proposes the first record of the term. The options and the bugs outlive the leader.
  Leader(Record first, Self self, const Options& options, const BugSet& bugs, Instant now);

  // The latest proposal, which may be confirmed.
  const Record& record() const { return record_; }
  // The latest confirmed record of this term, if there is one.
  const std::optional<Record>& confirmed() const { return confirmed_; }
  bool open() const { return open_; }
  const Self& self() const { return self_; }
  int64_t committed() const { return committed_; }
  // The end of a recent write that is committed.
  int64_t committed_write() const { return committed_write_; }
  ReadProof read_proof() const;
  Stall stall() const;
  bool HasMinReplicas() const;
  // Says whether all awaited copies answer requests, whether or not they acknowledge writes.
  bool HearsAllCopies() const;
  // Says whether writes are refused, and that node has a copy whose acknowledgements do not arrive.
  bool MissesAcknowledgements(const std::string& node) const;
  // Returns the other copies in record() that would take over by themselves. Those that would then
  // refuse writes count only if there are no others.
  std::vector<uint64_t> Successors() const;
  // Returns the seats of record() whose nodes do not answer, or have lost them.
  std::vector<Holder> SeatsDown() const;

  // REQUIRES: !open(), and `next` is record() with changes; it gets the next version.
  void Propose(Record next);
  // The proposal is on this node's disk.
  void OnSaved();

  // Says whether the node has stored record().
  bool HasRecord(const std::string& node) const;
  // Says whether the node has a copy that is awaited and has not answered that round.
  bool OwesRound(const std::string& node, uint64_t round) const;
  // Says whether a drop waits for a sign of life from the node.
  bool OwesProbe(const std::string& node) const;
  // Says whether the node has left a request unanswered for so long.
  bool IsSilent(const std::string& node, Duration time) const;
  // Says whether the node was silent, is due for another attempt, and has not answered since.
  bool IsDoubtful(const std::string& node) const;
  void OnAsked(const std::string& node);
  void OnUnreachable(const std::string& node);
  // The request was sent at `sent_at`, after `round` began.
  void OnAnswer(const std::string& node, const Answer& answer, Instant sent_at, uint64_t round);

  // Takes the time and the acknowledgements. `may_grow`: this node owes no lease.
  void Advance(const ClusterView& view, const DataView& data, bool may_grow, Instant now);
  // Each returns what the next record should have, or nothing if that is what this one has.
  std::optional<std::vector<Holder>> NextCopies() const;
  std::optional<std::vector<Holder>> NextSeats(const std::vector<std::string>& wanted) const;
  // Forgets the answers of nodes that have left the view: they get no further request, so they can
  // confirm no record. Call it before NextSeats.
  void ForgetRemoved(const ClusterView& view);
  // Forgets the nodes that are not among the contacts. Silent ones become doubtful after `time`.
  void ForgetSilent(const ClusterView& view, const std::vector<std::string>& contacts,
                    Duration time);

  // Returns a description of a broken invariant, or an empty string.
  std::string CheckInvariants() const;

 private:
  // What a node has answered last.
  struct Peer {
    uint64_t seat = 0;
    uint64_t copy = 0;
    bool eligible = true;
    bool no_failover = false;
    bool doubtful = false;
    bool has_record = false;
    bool unreachable = false;
    Instant waiting_since = kNever;  // since when an answer has been outstanding
    ReadProof proof = {};            // of its copy
    bool probed = false;             // it has answered a request since `drop_wanted_at_`
    bool disk_error = false;
  };
  // A replica's copy that is awaited or connected.
  struct Track {
    Holder copy;  // without a node until that has answered
    bool awaited = false;
    // Replies wait for it although no record says so, or under load it would never be at the commit
    // offset.
    bool joining = false;
    bool connected = false;
    bool member = true;
    int64_t acknowledged = -1;
    // The end of the log at a time. It moves on when it is acknowledged.
    int64_t mark = 0;
    Instant mark_at;
    Duration mark_age = {};  // at `mark_at`, the time since the write that ends at the mark
    bool close = false;      // the last mark was acknowledged soon
    // The total wait for the latest consecutive acknowledgements that exceeded the node timeout.
    Duration late_for = {};
  };

  Duration timeout() const { return Millis(options_.replica_timeout_ms); }
  const Peer* FindPeer(const std::string& node) const;
  bool IsSilent(const Peer* peer, Duration time) const;
  Track& TrackOf(uint64_t copy);
  // Makes the tracks agree with the proposed and the confirmed record.
  void Await();
  void CountConfirmations();
  void TakeAcknowledgements(const DataView& data, Duration node_timeout);
  void Commit(int64_t own_offset);
  bool IsOverdue(const Track& track) const;
  bool IsUnwanted(const Track& track) const;
  void UpdateProbe();
  bool MajorityAnsweredProbe() const;
  bool MayDrop(size_t copies) const;
  bool IsIndispensable(const Track& track) const;
  bool Responds(const Holder& seat) const;
  std::string CheckRecords() const;

  const Options& options_;
  const BugSet& bugs_;
  const Self self_;
  Instant now_;
  int64_t log_end_;
  Instant log_grew_at_;
  Record record_;
  std::optional<Record> confirmed_;
  bool open_ = true;
  bool saved_ = false;
  bool leaving_ = false;  // as in DataView
  Instant proposed_at_;
  Instant drop_wanted_at_ = kNever;
  int64_t committed_ = -1;
  int64_t committed_write_ = 0;
  int64_t awaited_write_ = 0;  // the next value of committed_write()
  MapById<Peer> peers_;
  std::vector<Track> tracks_;
};

}  // namespace gossamer::sync_replication

#endif  // GOSSAMER_CORE_SYNC_ROLES_LEADER_H_
