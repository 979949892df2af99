// A Member stands between the cluster protocol (ClusterNode) and the DataNode, which runs on
// another thread. It decides what the protocol learns of the data, turns its effects into
// ClusterUpdates, pauses writes before a manual failover is answered, and silences a node whose
// data thread hangs.
//
// In each turn the host calls FactsFor and NoteCompleteness, gives the ClusterNode its inputs,
// passes every effect to Take, and sends what EndTurn returns. Thread safety: the bus thread.
#ifndef GOSSAMER_CORE_NODE_MEMBER_MEMBER_H_
#define GOSSAMER_CORE_NODE_MEMBER_MEMBER_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string_view>

#include "core/base/time.h"
#include "core/cluster/cluster_node.h"
#include "core/config/server_config.h"
#include "core/node/environment/cluster_update.h"
#include "core/node/environment/log.h"
#include "core/node/member/event_log.h"

namespace gossamer::server {

class Member {
 public:
  // The arguments outlive it. Members on one thread save memory if they have the same
  // `latest_places`, where each leaves its newest table for the others to share; it may be null.
  Member(const ServerConfig& config, Log* log,
         std::shared_ptr<const PlaceTable>* latest_places = nullptr)
      : config_(config), log_(*log), latest_places_(latest_places ? *latest_places : places_) {}

  // Returns the argument of ClusterNode::OnData.
  DataFacts FactsFor(const DataStatus& status, Now now) const;
  // A replica without its primary's data is no candidate, and the other nodes know that. Returns
  // true if Options() has changed, which the host then gives to ClusterNode::OnConfig.
  bool NoteCompleteness(const DataStatus& status);
  ClusterOptions Options() const;
  // A command or a new configuration may have changed the routing.
  void NoteCommand() { reroutes_ = true; }

  // Does nothing for effects on links and nodes.conf, and for Deliver: they are the host's.
  void Take(const ClusterNode& node, const Effect& effect);
  ClusterUpdate EndTurn(const ClusterNode& node, Now now);
  // Logs how a save of nodes.conf has ended; `error` is empty for a success.
  void NoteSave(std::string_view error, Instant now);

  // The answer to MFSTART names the offset at which writes have stopped, so they have to stop
  // first. The host keeps such a message and calls BeginPause. For each MemberPort::ConfirmPause it
  // gives the oldest one to the ClusterNode, unless its link is gone, and calls EndPause in that
  // turn.
  static bool NeedsPause(MessageType type) { return type == MessageType::kMfStart; }
  void BeginPause(Now now);
  void EndPause();

  // Says whether the data thread has been in one turn since `busy_since` (kNever: it waits for
  // work) for so long that a replica should take over. Then the host gives the ClusterNode neither
  // ticks nor messages, as if the process hung.
  bool IsSilent(Instant busy_since, Instant now);

 private:
  // What the routing depends on, apart from commands and unsaved claims.
  struct RoutingInputs {
    uint64_t addresses = 0;  // PeerTable::address_version
    uint32_t owners = 0;     // SlotMap::version
    std::map<Slot, NodeKey> migrating;
    std::map<Slot, NodeKey> importing;
    ShardId shard;
    NodeKey my_primary;
    bool primary = false;
    bool ok = false;
    bool checks_data = false;

    friend bool operator==(const RoutingInputs&, const RoutingInputs&) = default;
  };

  void RefreshRouting(const State& s);
  void AddPause();

  const ServerConfig& config_;
  Log& log_;
  std::shared_ptr<const PlaceTable> places_;
  std::shared_ptr<const PlaceTable>& latest_places_;
  StateLog state_log_;
  ClusterUpdate update_;
  bool barred_ = false;
  bool stays_in_shard_ = false;
  bool silent_ = false;
  uint64_t failed_saves_ = 0;  // since the last success
  Instant next_save_warning_;
  bool save_warned_ = false;

  // Writes are paused for the later of these two.
  Instant failover_pause_end_;  // requested by the ClusterNode
  Instant early_pause_end_;     // set by BeginPause
  size_t early_pauses_ = 0;     // BeginPause calls without an EndPause yet
  size_t confirmations_due_ = 0;

  // What the data node has been sent.
  Instant pause_end_;
  Instant lease_end_ = kNever;
  std::optional<order::DataCheck> data_check_;
  uint64_t routed_version_ = 0;
  uint64_t routed_claims_ = 0;
  bool routed_ok_ = false;
  bool reroutes_ = true;
  std::shared_ptr<const Routing> routing_;
  RoutingInputs routing_inputs_;
};

}  // namespace gossamer::server

#endif  // GOSSAMER_CORE_NODE_MEMBER_MEMBER_H_
