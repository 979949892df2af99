// A BusHost runs one ClusterNode and its Member on real sockets, a real clock and a real file.
//
// It gives them their inputs and carries out their effects, and decides nothing about the cluster.
// Each wake-up of a socket or timer is one turn. nodes.conf is saved on another thread; a vote
// waits for its save, heartbeats never do. Thread safety: the thread that runs the io_context.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SERVER_BUS_BUS_HOST_H_
#define GOSSAMER_TOOLS_GOSSAMER_SERVER_BUS_BUS_HOST_H_

#include <cstdint>
#include <deque>
#include <memory>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "asio/io_context.hpp"
#include "asio/steady_timer.hpp"
#include "core/cluster/cluster_node.h"
#include "core/node/environment/member_port.h"
#include "core/node/member/bus_counters.h"
#include "core/node/member/member.h"
#include "core/node/member/pending_saves.h"
#include "tools/gossamer_server/bus/bus_links.h"
#include "tools/gossamer_server/bus/data_side.h"
#include "tools/gossamer_server/bus/held_input.h"
#include "tools/gossamer_server/disk/nodes_conf_file.h"
#include "tools/gossamer_server/net/host_config.h"
#include "tools/gossamer_server/os/aligned_clocks.h"
#include "tools/gossamer_server/os/log_file.h"
#include "tools/input_log/input_log.h"

namespace gossamer::server {

// A PacketFilter says which messages that arrive a test wants lost: -1 none, -2 all, else those of
// this type.
struct PacketFilter {
  static constexpr int kNone = -1;
  static constexpr int kAll = -2;
  int type = kNone;
  bool close_link = false;    // and the link with it
  bool no_new_links = false;  // those that this node opens fail
};

class BusHost {
 public:
  // All of them outlive the host.
  BusHost(const HostConfig& config, LogFile* log, asio::io_context* io);
  ~BusHost();
  BusHost(const BusHost&) = delete;
  BusHost& operator=(const BusHost&) = delete;

  // Locks and reads nodes.conf. No file of the node may be changed before this has succeeded.
  absl::Status Lock();
  // Listens, and starts the node. `data` outlives the host. REQUIRES: Lock has succeeded.
  absl::Status Start(DataSide* data);
  // Saves and closes everything.
  void Stop();

  // These do what MemberPort describes.
  CommandReply Command(const ClusterCommand& command, const std::vector<SlotKeys>& keys);
  bool AcceptsReplica(const SyncRequest& request);
  void Configure();
  BusFacts facts() const;
  void ResetCounters();
  void ConfirmPause();
  void Publish(const std::vector<ChannelMessage>& messages);

  const ClusterNode& node() const { return node_->node(); }
  bool congested() const { return links_.congested(); }
  // Resets the links that this member opened to `node`, and those that `node` opened.
  void KillLinks(NodeKey node, bool outbound, bool inbound);
  PacketFilter& packet_filter() { return filter_; }

 private:
  // A frame that waits for the data node's pause.
  struct KeptFrame {
    LinkId link;
    std::vector<uint8_t> bytes;
  };

  const State& state() const { return node().state(); }
  BusLinks::Events LinkEvents();
  // Gives the node one input, and carries out everything that follows from it.
  void Turn(absl::FunctionRef<void(Now)> input);
  void TickAt(Instant due);
  void Execute();
  void SendNow(LinkId id, const Message& message);

  void OnBytes(BusLink& link, ByteSpan bytes);
  void TakeBytes(BusLink& link, ByteSpan bytes);
  void TakeFrame(BusLink& link, ByteSpan frame, Now now);
  // Asks the member, and catches up with the input when the silence is over.
  bool IsSilent();
  CommandReply LinksReply() const;

  void StartSave();
  void SaveNow();
  void OnSaved(const std::string& error);

  const HostConfig& config_;
  LogFile& log_;
  asio::io_context& io_;
  DataSide* data_ = nullptr;
  const uint64_t salt_;
  HostTables tables_{salt_};
  AlignedClocks clocks_;
  std::unique_ptr<InputLog> input_log_;
  std::unique_ptr<RecordedNode> node_;
  Member member_{config_, &log_};
  Effects effects_;
  asio::steady_timer timer_{io_};
  Instant armed_ = kNever;
  BusLinks links_{config_, &log_, &io_, LinkEvents()};
  HeldInput held_;
  std::deque<KeptFrame> kept_frames_;
  PacketFilter filter_;
  BusCounters counters_;
  NodesConfFile file_;
  std::optional<NodesConf> loaded_;  // from Lock until Start
  PendingSaves saves_;
  uint64_t saves_failed_ = 0;
  bool stopped_ = false;
};

}  // namespace gossamer::server

#endif  // GOSSAMER_TOOLS_GOSSAMER_SERVER_BUS_BUS_HOST_H_
