// A NodeWatch follows one server process from outside, keeps the mirror on its host up to date, and
// notifies the observers. It reads the process's nodes.conf, log and bus messages as they are
// written, and probes it for the rest. README.md says which source gives what.
//
// Thread safety: none.
#ifndef GOSSAMER_TOOLS_GUEST_CLUSTER_NODE_WATCH_H_
#define GOSSAMER_TOOLS_GUEST_CLUSTER_NODE_WATCH_H_

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "core/cluster/text/nodes_conf.h"
#include "sim/judge/run_log.h"
#include "sim/model/host/guests.h"
#include "tools/guest/machine.h"
#include "tools/guest/probe.h"
#include "tools/guest_cluster/binary.h"
#include "tools/guest_cluster/bus_tap.h"
#include "tools/guest_cluster/compared_data.h"
#include "tools/guest_cluster/slot_probe.h"
#include "tools/real_server/log_events.h"

namespace gossamer::guest {

inline constexpr char kNodesConfPath[] = "/data/nodes.conf";

// Scenarios can expect these, and wait for them.
inline constexpr EventType kObservedEvents[] = {EventType::kPfailSet,
                                                EventType::kPfailCleared,
                                                EventType::kFailSet,
                                                EventType::kFailCleared,
                                                EventType::kStateChanged,
                                                EventType::kElectionScheduled,
                                                EventType::kElectionStarted,
                                                EventType::kElectionExpired,
                                                EventType::kElectionRestarted,
                                                EventType::kElectionWon,
                                                EventType::kVoteGranted,
                                                EventType::kVoteRefused,
                                                EventType::kVoteReceived,
                                                EventType::kPromoted,
                                                EventType::kBecameReplica,
                                                EventType::kRoleChanged,
                                                EventType::kSlotsChanged,
                                                EventType::kConfigEpochChanged,
                                                EventType::kCurrentEpochChanged,
                                                EventType::kNodeAdded,
                                                EventType::kNodeRemoved,
                                                EventType::kIdMismatch,
                                                EventType::kAddressChanged,
                                                EventType::kManualFailoverStarted,
                                                EventType::kManualFailoverReady,
                                                EventType::kManualFailoverTimedOut,
                                                EventType::kReplicaMigrated};

class NodeWatch final : private BusTap::Listener {
 public:
  // To be made before the process runs. The references outlive it, and it outlives the process.
  NodeWatch(uint32_t node, const sim::GuestWorld& world, const Binary& binary, Machine* machine);

  // Gives the host its mirror. To be called when the process has run for the first time.
  void Boot();

  void OnLog(std::string_view line);
  void OnSave(std::string_view text);
  // An operator's command has succeeded.
  void OnCommand(const std::vector<std::string>& arguments);
  std::unique_ptr<StreamTap> NewBusTap(uint32_t peer);
  // To be called when the process has blocked. Returns the failure of a probe.
  std::optional<Failure> Update();
  // Has Update probe as soon as it can.
  void Invalidate() { probe_due_at_ = now(); }
  // With a timer due or a thread that is late, a copy would get ahead of the process.
  bool CanProbe() const;
  // Probes its replication state and these data. Returns nothing if it would not answer now.
  std::optional<sim::judge::Sample> Sample(const ComparedData& data) const;
  // Sends the commands to a copy, after a login. REQUIRES: CanProbe().
  ProbeResult Ask(SlotProbe::Commands commands) const;

  const sim::Guests::SyncStatus& sync_status() const { return sync_; }
  // Says whether the process is still starting, or loading its data.
  bool starting() const { return starting_; }
  const std::string& replication_id() const { return replication_id_; }
  bool pauses_clients() const { return wall_ms() < pause_end_ms_; }
  // Returns the error that a primary has for every write, or nothing.
  const std::string& write_error() const { return write_error_; }
  // See sim::World::Refusals.
  SlotRefusals Refusals(const SlotSet& own) const;

 private:
  Instant now() const { return world_.run.queue->now(); }
  sim::Host& host() const;
  State& state() const { return host().node->mutable_state(); }
  int64_t wall_ms() const { return world_.servers->NowOf(node_).wall.ms(); }

  void OnSent(uint32_t peer, const Message& message, bool behind_other) override;
  void OnHeartbeatSent(ByteSpan frame) override;
  void OnReceived(uint32_t peer, const Message* message) override;
  void BeginElection(const Header& request);
  // Says whether the view shows the node as a primary in the epoch of its election.
  bool HasWonElection() const;

  void SetView(NodesConf view);
  void NoteSuspicion(const NodeName& name);
  bool MaySuspectPeer() const;
  std::optional<Failure> ProbeView();
  std::optional<Failure> ProbeSlots(const std::string& info);
  void ReadStatus(const std::string& info);

  void Publish();
  // Updates the mirror for the event, and completes it. Returns false if it is no news.
  bool Follow(NodeKey named, Event* event);
  void UpdateHealth(std::vector<Event>* events);
  void Emit(const Event& event) const;

  const uint32_t node_;
  const sim::GuestWorld& world_;
  const Binary& binary_;
  Machine& machine_;

  // What has been observed. Publish passes it on if it has `changed_`.
  std::optional<NodesConf> view_;
  bool ok_ = false;
  StateReason logged_reason_ = StateReason::kNone;
  std::vector<real::LoggedEvent> logged_;
  bool changed_ = false;
  bool awaits_view_ = false;  // the node may have been promoted since
  sim::Guests::SyncStatus sync_;
  std::string replication_id_;
  std::string write_error_;
  SlotProbe slot_probe_;
  // CLUSTER NODES lacks these two.
  std::map<NodeName, ShardId> saved_shards_;
  Epoch last_vote_epoch_;
  Epoch requested_epoch_;                     // of its last request for votes
  std::map<uint16_t, NodeKey> fail_senders_;  // by failed node

  // In the node's wall time, by which Valkey measures timeouts.
  int64_t viewed_ms_ = 0;
  int64_t pause_end_ms_ = 0;       // of CLIENT PAUSE
  std::vector<int64_t> heard_ms_;  // by peer

  std::set<uint64_t> seen_lines_;  // hashes, since its role or its replication link changed
  Instant probed_at_{kLongAgo};
  std::optional<Now> loop_began_;  // when its event loop first waited
  Instant probe_due_at_;
  Instant slots_due_at_;
  Instant timer_due_at_;  // of its event loop
  bool answers_probes_ = true;
  bool probes_hang_ = false;
  bool starting_ = true;
};

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_CLUSTER_NODE_WATCH_H_
