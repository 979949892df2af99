// A ClusterWatch is the NodeWatch of a cluster node. It reads the process's nodes.conf, log and bus
// messages as they are written, and probes it for the rest. README.md says which source gives what.
//
// Thread safety: none.
#ifndef GOSSAMER_TOOLS_GUEST_CLUSTER_CLUSTER_WATCH_H_
#define GOSSAMER_TOOLS_GUEST_CLUSTER_CLUSTER_WATCH_H_

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/cluster/text/nodes_conf.h"
#include "sim/model/host/guests.h"
#include "tools/guest/cluster/binary.h"
#include "tools/guest/cluster/bus_tap.h"
#include "tools/guest/cluster/node_watch.h"
#include "tools/guest/cluster/slot_probe.h"
#include "tools/guest/linux/machine.h"
#include "tools/guest/linux/probe.h"
#include "tools/guest/server/log_events.h"

namespace gossamer::guest {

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

class ClusterWatch final : public NodeWatch, private BusTap::Listener {
 public:
  ClusterWatch(uint32_t node, const sim::GuestWorld& world, const Binary& binary, Machine* machine);

  void Boot() override;
  void OnLog(std::string_view line) override;
  void OnFileWrite(const std::string& path, std::string_view bytes) override;
  std::unique_ptr<StreamTap> NewBusTap(uint32_t peer) override;
  std::optional<Failure> Update() override;
  SlotRefusals Refusals(const SlotSet& own) const override;

 private:
  void OnSave(std::string_view text);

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

  // What has been observed. Publish passes it on if it has `changed_`.
  std::optional<NodesConf> view_;
  bool ok_ = false;
  StateReason logged_reason_ = StateReason::kNone;
  std::vector<real::LoggedEvent> logged_;
  bool changed_ = false;
  bool awaits_view_ = false;  // the node may have been promoted since
  SlotProbe slot_probe_;
  // CLUSTER NODES lacks these two.
  std::map<NodeName, ShardId> saved_shards_;
  Epoch last_vote_epoch_;
  Epoch requested_epoch_;                     // of its last request for votes
  std::map<uint16_t, NodeKey> fail_senders_;  // by failed node

  // In the node's wall time, by which Valkey measures timeouts.
  int64_t viewed_ms_ = 0;
  std::vector<int64_t> heard_ms_;  // by peer

  std::optional<Now> loop_began_;  // when its event loop first waited
  Instant slots_due_at_;
  Instant timer_due_at_;  // of its event loop
  bool answers_probes_ = true;
};

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_CLUSTER_CLUSTER_WATCH_H_
