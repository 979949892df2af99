// ClusterNode: one cluster member as a state machine, without I/O and clock.
//
// A host calls one input, executes its effects in order, and goes on to the next. EndBatch closes
// each turn of the host's event loop and does what the protocol defers to it: the state, elections,
// the save and broadcasts. Tick is due at NextDeadline(); before, it does nothing, not even a
// random draw.
//
// Whatever a decision reads is an argument or earlier state, so equal inputs give equal effects.
// Ages use `now.mono`; wall time counts only for what is written or read in wall time. Nothing that
// a peer, a file or a client sends aborts. SOURCE: core/README.md, "Guarantees". Thread safety:
// none.
#ifndef GOSSAMER_CORE_CLUSTER_CLUSTER_NODE_H_
#define GOSSAMER_CORE_CLUSTER_CLUSTER_NODE_H_

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/base/ids.h"
#include "core/base/time.h"
#include "core/bus/codec.h"
#include "core/bus/message.h"
#include "core/cluster/command/command.h"
#include "core/cluster/settings/options.h"
#include "core/cluster/settings/rules.h"
#include "core/cluster/state/effects.h"
#include "core/cluster/state/link_table.h"
#include "core/cluster/state/state.h"
#include "core/cluster/text/nodes_conf.h"

namespace gossamer {

// Why a link went down. The rules tell a refusal from the others.
enum class LinkError : uint8_t { kRefused, kUnreachable, kReset, kClosed, kTimedOut };

enum class PersistResult : uint8_t { kDone, kFailed };

class ClusterNode {
 public:
  // Makes a member that starts from `conf` or, without one, fresh: with a random id, as a primary
  // without slots. `seed` and `label_index` name its random streams. The effects of the start (the
  // first save) are added to *out. A `conf` that ParseNodesConf would refuse is a programmer error.
  ClusterNode(const ClusterOptions& options, const Rules& rules, HostTables* tables,
              const std::optional<NodesConf>& conf, uint64_t seed, uint64_t label_index, Now now,
              Effects* out);
  // Makes a member without anything, not even itself, which RestoreNode (snapshot.h) fills.
  ClusterNode(const ClusterOptions& options, const Rules& rules, HostTables* tables);
  ~ClusterNode();
  ClusterNode(const ClusterNode&) = delete;
  ClusterNode& operator=(const ClusterNode&) = delete;

  // Runs the cron. Does nothing before NextDeadline().
  void Tick(Now now, Effects* out);
  // Tells that an outbound connect succeeded, or that an inbound connection was accepted.
  void OnLinkUp(Now now, LinkId link, const LinkPeer& peer, Effects* out);
  void OnMessage(Now now, LinkId link, const LinkPeer& peer, const MessageRef& message,
                 Effects* out);
  // Tells that the codec refused a frame. Closes the link where the protocol does.
  void OnBadFrame(Now now, LinkId link, FrameError error, Effects* out);
  void OnLinkDown(Now now, LinkId link, LinkError error, Effects* out);
  // Tells that the send buffer of `link` holds `bytes`. The host must call it at least when that
  // passes the configured limit, up or down.
  void OnQueue(Now now, LinkId link, uint64_t bytes, Effects* out);
  // The host serves no key from this moment on, even if no input has told the node of the time.
  Instant lease_end() const;
  // Tells how the data side is. This has no effect by itself and counts from the next input on.
  void OnData(const DataFacts& data) {
    if (data.sync_term != state_.data.sync_term) {
      state_.todo |= todo::kUpdateState | todo::kCountGrants;
    }
    state_.data = data;
  }
  // A primary that has restarted takes no replica until it knows that none has newer data. The host
  // refuses PSYNC and SYNC meanwhile, and reports each PSYNC. That has no effect by itself.
  bool accepts_replicas() const;
  void OnSyncRequest(const SyncRequest& request);
  // The replica whose data the host is to copy, or kNoKey. DataFacts say how the copy goes:
  // `copying` while it runs, LoadedData::kLatest when it is complete.
  NodeKey copy_source() const;
  void OnConfig(Now now, const ClusterOptions& options, Effects* out);
  void OnPersisted(Now now, Ticket ticket, PersistResult result, Effects* out);
  // Says whether the messages that waited for a save with this result are sent, or else dropped.
  bool Releases(PersistResult result) const;
  CommandReply OnCommand(Now now, const ClusterCommand& command, const std::vector<SlotKeys>& keys,
                         Effects* out);
  // Sends a PUBLISH or PUBLISHSHARD of a local client to the nodes of the cluster or of the shard.
  void OnPublish(Now now, bool sharded, std::string_view channel, std::string_view message,
                 Effects* out);
  // Ends one turn of the event loop.
  void EndBatch(Now now, Effects* out);

  Instant NextDeadline() const { return {state_.next_cron * 1000}; }

  // A host with several threads has one table of names. An input leaves it as it is if the table is
  // at rest, the node keeps its names, and the input is no command and no message that changes any.
  bool KeepsNames() const;
  static bool ChangesNames(const Message& message);

  // What nodes.conf should hold now, as data and as text.
  NodesConf Serialize(Now now) const;
  std::string SerializeState(Now now) const;

  const State& state() const { return state_; }
  // Lets tests and formed_start.h build states.
  State& mutable_state() { return state_; }
  size_t memory_bytes() const;

 private:
  State state_;
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_CLUSTER_CLUSTER_NODE_H_
