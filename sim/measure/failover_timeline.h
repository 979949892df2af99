// FailoverTimeline tells when a failure was noticed, agreed on and repaired, for every victim of
// every incident.
//
// It listens to a run and keeps, per fault that takes nodes away and per node taken, the instants
// of the phases below. What it keeps is small: a bit per (victim, observer). Observers are the live
// nodes that are not victims of the same incident; shares of them are rounded up.
//
// - first PFAIL: the first observer suspects the victim.
// - first FAIL: the first observer holds that it has failed.
// - FAIL known: a share of the observers holds FAIL on it.
// - election: the first replica asks for votes to replace it.
// - promoted: a replica has won, or has taken over.
// - covered: all slots of the victim are served again in a node's view, as their owner is a live
//   primary without FAIL. This is true first in the view of that owner, then in the view of a share
//   of the observers. A victim that returns covers its own slots.
// - cluster ok: cluster_state is ok on a share of the observers, once every victim whose shard has
//   a survivor is covered, and stays so until the timeline's next step or the end.
//
// For an incident, first_* are minima over its victims, the others maxima over the victims whose
// shard has a survivor. Victims that were replicas have detection phases only. All instants are
// virtual time; the world's clock starts at zero. SOURCE: core/cluster/PROTOCOL.md 7, 8 and 12.
// Thread safety: none.
#ifndef GOSSAMER_SIM_MEASURE_FAILOVER_TIMELINE_H_
#define GOSSAMER_SIM_MEASURE_FAILOVER_TIMELINE_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "core/base/enum_names.h"
#include "core/base/time.h"
#include "core/slots/slot_set.h"
#include "sim/check/protocol/common/cluster_probe.h"
#include "sim/check/protocol/common/reach.h"
#include "sim/measure/slot_service.h"
#include "sim/model/common/observer.h"

namespace gossamer::sim {

// The shares of observers that are reported are in per cent.
inline constexpr std::array<uint32_t, 3> kShares = {50, 99, 100};
// ShareTimes say when each of them was reached.
using ShareTimes = std::array<std::optional<Instant>, kShares.size()>;

struct VictimTimes {
  NodeIndex node;
  int64_t shard = 0;          // of the start
  bool was_primary = false;   // with slots, in its own view, when it was hit
  bool has_survivor = false;  // a live node of its shard is left
  uint32_t slots = 0;         // that it owned

  std::optional<Instant> first_pfail;
  std::optional<Instant> first_fail;
  NodeIndex fail_by;            // who set it first
  uint32_t quorum_markers = 0;  // observers that found the quorum themselves
  ShareTimes fail_known;
  std::optional<Instant> election;          // the first one
  uint32_t elections = 0;                   // attempts
  std::optional<Instant> winning_election;  // the start of the one that was won
  std::optional<Instant> promoted;
  NodeIndex winner;
  int64_t votes = 0;               // that the winner counted
  std::optional<Instant> covered;  // in the view of whoever serves the slots
  ShareTimes covered_known;
  std::optional<Instant> returned;  // the victim itself is live (or reachable) again
  bool data_too_old = false;        // what a replica of it said last when it might have stood
  bool replicas_abstain = false;    // all that are left have cluster-replica-no-failover
  // At the end nothing is left to detect: its process runs under a new ID, or every live node has
  // either marked it FAIL or forgotten it.
  bool detection_done = false;
};

struct IncidentTimes {
  uint32_t number = 0;  // position in the scenario's timeline
  Instant at;
  FaultKind fault = {};
  std::string text;
  std::vector<VictimTimes> victims;
  std::vector<int64_t> lost_shards;
  uint32_t observers = 0;  // when it happened; 0: nobody was left to measure phases
  // These count the voting primaries that the cluster knows, and those of them that were live,
  // uncut and no victims just after the fault.
  uint32_t voters = 0;
  uint32_t voters_left = 0;
  std::optional<Instant> state_failed;  // the first observer whose cluster_state left ok
  ShareTimes ok;
  std::optional<Instant> ended;
  bool ok_at_end = false;  // every live node that is not cut off reports cluster_state:ok then

  uint32_t quorum() const { return voters / 2 + 1; }
  bool has_quorum() const { return voters_left >= quorum(); }
  size_t primaries() const;

  std::optional<Instant> FirstPfail() const;
  std::optional<Instant> FirstFail() const;
  // Returns null as long as one victim that counts lacks it. Victims of shards that are lost as a
  // whole count when no others were hit.
  std::optional<Instant> AllFail(size_t share) const;
  // Returns null as long as one victim that counts lacks it, and `at` when none counts.
  std::optional<Instant> Covered() const;
  // Returns, for reports, null also where nothing had to be covered.
  std::optional<Instant> SlotsCovered() const;
  std::optional<Instant> ClusterOk() const;
  // Says whether a primary was taken whose shard has a survivor; else nothing had to be covered.
  bool NeedsCover() const;
  std::optional<Instant> CoveredKnown(size_t share) const;
  // Says whether every victim that counts was failed over or came back.
  bool AllReturned() const;
};

// ElectionTotals cover the whole run, whatever the failed primary.
struct ElectionTotals {
  uint64_t scheduled = 0;
  uint64_t started = 0;
  uint64_t manual = 0;  // of those started
  uint64_t won = 0;
  uint64_t expired = 0;
  uint64_t restarted = 0;
  uint64_t retried = 0;  // starts of a node for a primary beyond its first
  uint64_t votes_granted = 0;
  std::array<uint64_t, kCount<VoteRefusal>> votes_refused{};
  uint64_t takeovers = 0;         // promotions without a won election
  std::vector<int64_t> votes_us;  // of each one won: from the request to the quorum

  // Returns the nearest-rank quantile of votes_us, `per_mille` of 1000, or nothing when none was
  // won.
  std::optional<int64_t> VotesUs(uint32_t per_mille) const;

  // Counts elections that were started and not won. One that still runs at the end counts as lost.
  uint64_t lost() const { return started > won ? started - won : 0; }
};

// Unavailability integrates the outages of slots (slot_service.h) over time, in slot-microseconds.
struct Unavailability {
  uint64_t survivors = 0;
  uint64_t lost = 0;  // of lost shards
};

// In a RefusedTime half of the live nodes or more refuse all requests, as their cluster_state is
// fail, and some slot is not served. Nodes that are cut off from the majority do not count, unless
// all are, and neither does what a cluster refuses before it is formed.
struct RefusedTime {
  Instant from;
  std::optional<Instant> until;  // nothing: to the end

  friend bool operator==(const RefusedTime&, const RefusedTime&) = default;
};

// The process of a live primary with slots ended.
struct PrimaryExit {
  Instant at;
  NodeIndex node;
};

class FailoverTimeline : public Observer {
 public:
  void OnStart(const World& world) override { Attach(ProbeOf(world)); }
  bool WatchesLinks() const override { return false; }
  void Attach(std::shared_ptr<const ClusterProbe> probe);

  void OnEvent(Instant at, NodeIndex node, const Event& event) override;
  void OnIncident(Instant at, const Incident& incident) override;
  void OnIncidentEnd(Instant at, const Incident& incident) override;
  void OnRestart(Instant at, NodeIndex node, bool with_disk) override;
  void OnProcess(Instant at, NodeIndex node, ProcessChange change) override;
  void OnSecond(Instant at) override;
  void OnEnd(Instant at) override;

  const std::vector<IncidentTimes>& incidents() const { return incidents_; }
  const ElectionTotals& elections() const { return elections_; }
  // Valid after OnEnd.
  const Unavailability& unavailability() const { return unavailability_; }
  Instant ended_at() const { return ended_at_; }

  // From `at` on there are `count` of something. Only changes between none and some are kept, each
  // with the first count.
  struct CountChange {
    Instant at;
    uint32_t count = 0;
  };
  // Tells which slots were served when, whoever lost or took them.
  const SlotService& service() const { return service_; }
  const Reach& reach() const { return reach_; }
  // Returns stretches that rise and do not touch.
  const std::vector<RefusedTime>& refusals() const { return refusals_; }
  // Returns the counts of live nodes whose cluster_state is not ok. The first entry is of the
  // start.
  const std::vector<CountChange>& not_ok_history() const { return not_ok_history_; }
  // Returns the same count as of the last call.
  uint32_t not_ok() const;
  // Says whether a primary has restarted with its disk before another node had taken its place.
  bool has_resumed_primary() const { return has_resumed_primary_; }
  const std::vector<PrimaryExit>& primary_exits() const { return primary_exits_; }
  // Returns why the slots that have been unavailable longest are not served at the end, or an empty
  // text. Valid after OnEnd.
  const std::string& unserved_cause() const { return unserved_cause_; }

 private:
  using Bits = std::vector<uint64_t>;

  // A Watch is what is being watched of one victim.
  struct Watch {
    size_t incident = 0;
    size_t victim = 0;  // position in IncidentTimes::victims
    NodeKey key;
    SlotSet slots;
    uint64_t slots_hash = 0;
    size_t first_word = 0;  // the words of `slots` that are not empty lie in [first_word, end_word)
    size_t end_word = 0;
    Bits fail;     // nodes that hold FAIL on it
    Bits covered;  // nodes that see its slots served
  };

  VictimTimes& TimesOf(const Watch& watch) {
    return incidents_[watch.incident].victims[watch.victim];
  }
  // Returns the latest watch of the node that `key` names, or null.
  Watch* Find(NodeKey key);
  NodeIndex IndexOf(NodeKey key) const;
  bool Observes(size_t incident, NodeIndex node) const;
  // Says whether what the node sees counts: it observes, or was taken away and is back.
  bool Counts(size_t incident, NodeIndex node) const;

  // Looks which nodes are live and how they are called; recounts shares when that changed.
  void NoteNodes(Instant at);
  bool WasPrimary(const Incident& incident, NodeIndex node) const;
  void AddVictim(size_t incident, NodeIndex node, bool was_primary);
  void CountVoters(IncidentTimes* times) const;
  void Returned(Instant at, NodeIndex node);

  void OnDetection(Instant at, NodeIndex node, const Event& event);
  void OnElection(Instant at, NodeIndex node, const Event& event);
  void OnPromoted(Instant at, NodeIndex node, const Event& event);
  void OnState(Instant at, NodeIndex node, bool ok);
  // `node` saw slots move to `owner`, which may cover victims.
  void OnSlots(Instant at, NodeIndex node, NodeKey owner);
  void LookAtCover(Instant at, NodeIndex node, Watch* watch);
  void LookAtEarlySuccessors(Instant at, size_t incident);
  static bool SharesSlots(const Watch& watch, const SlotSet& slots);

  void UpdateShares(Instant at, const Bits& bits, size_t incident, ShareTimes* times) const;
  void UpdateOk(Instant at, size_t incident);
  // Takes `ok` back where it did not last: where fewer observers than its share say so.
  void TakeBackOk(size_t incident);
  void NoteNotOk(Instant at);
  // Returns the live nodes that are not cut off, or all live nodes if every one is.
  Bits NodesThatCount() const;
  bool IsDetectionDone(const Watch& watch, NodeIndex victim) const;
  void FindUnservedCause();

  std::shared_ptr<const ClusterProbe> probe_;
  Reach reach_;
  std::vector<NodeKey> key_;           // by node: last known
  std::vector<uint32_t> node_of_key_;  // by key
  Bits live_;
  Bits ok_;  // nodes whose cluster state is ok
  std::vector<IncidentTimes> incidents_;
  std::vector<Bits> victims_;    // by incident
  std::vector<Bits> observers_;  // by incident
  std::vector<Bits> returned_;   // by incident: victims that are back, under whatever name
  std::vector<Watch> watches_;
  std::vector<int32_t> watch_of_;  // by node: its latest watch, or -1
  Instant last_step_;              // a line of the timeline, or the end of a fault
  // The hash of a slot set leads to the watches of victims that owned it. It is used for lookups
  // only.
  absl::flat_hash_map<uint64_t, std::vector<uint32_t>> by_slots_;
  SlotService service_;
  std::vector<RefusedTime> refusals_;
  std::vector<CountChange> not_ok_history_;
  std::map<std::pair<uint32_t, uint16_t>, uint32_t> starts_;  // (candidate, failed primary)
  std::vector<Instant> started_;                              // by node: its last election
  std::vector<Instant> won_;                                  // by node: its last won election
  ElectionTotals elections_;
  Unavailability unavailability_;
  std::vector<PrimaryExit> primary_exits_;
  bool has_resumed_primary_ = false;
  std::string unserved_cause_;
  Instant ended_at_;
  mutable std::vector<CountChange> uncovered_history_;  // computed on demand
};

// Says whether a fault makes its victims stop answering.
bool TakesNodesAway(FaultKind kind);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_MEASURE_FAILOVER_TIMELINE_H_
