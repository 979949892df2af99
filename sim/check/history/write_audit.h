// A WriteAudit watches the nodes, enters the writes that they run into the WriteHistory, and works
// out which of them may be lost (PermittedLosses).
//
// A copy of the data vouches for every write up to its replication offset, and a disk for what the
// fsync policy promises. Only later writes are excused when the cluster goes on with that copy. It
// decides nothing for the nodes. SOURCE: sim/README.md, "Checkers". Thread safety: none.
#ifndef GOSSAMER_SIM_CHECK_HISTORY_WRITE_AUDIT_H_
#define GOSSAMER_SIM_CHECK_HISTORY_WRITE_AUDIT_H_

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/cluster/cluster_node.h"
#include "sim/check/history/permitted_losses.h"
#include "sim/clients/write_history.h"
#include "sim/node/machines.h"
#include "sim/node/node_observer.h"

namespace gossamer::sim {

class WriteAudit final : public NodeObserver {
 public:
  // The pointers outlive it.
  WriteAudit(Machines* machines, WriteHistory* history);
  ~WriteAudit() override;

  // To be called for each effect of a node's member.
  void OnEffect(uint32_t node, const Effect& effect);
  // The node starts the run as a replica of `primary`, which may be kNoServer.
  void NoteReplica(uint32_t node, uint32_t primary);
  // An operator has chosen a replica of `primary` that has nothing of its data.
  void GiveUpDataOf(uint32_t primary);
  // A slot is moved key by key. If that fails, or a failover or a restart happens meanwhile, a key
  // can be at both ends or at neither, so that any write to the slot may be lost.
  void BeginMove(Slot slot) { moving_.set(slot); }
  void EndMove(Slot slot, uint32_t from, uint32_t to, bool moved);

  void OnNewDisk(uint32_t node) override { files_[node] = {}; }

  // Returns the version that a running node has of a key, or 0.
  uint32_t VersionOf(uint32_t node, uint32_t key) const;
  uint32_t VersionOf(const Entry& entry) const;
  const std::vector<DataLoss>& losses() const { return losses_; }
  uint32_t GroupOf(uint32_t node) const;
  // Nodes that could not start from their own files, with the error.
  const std::vector<std::pair<uint32_t, std::string>>& unreadable() const { return unreadable_; }

  void OnLoaded(uint32_t node, server::DataNode* data) override;
  void OnLoadFailed(uint32_t node, std::string_view why) override;
  void BeforeUpdate(uint32_t node, const server::ClusterUpdate& update) override;
  void AfterUpdate(uint32_t node, const server::ClusterUpdate& update) override;
  void BeforeCommand(uint32_t node, const Session& session) override;
  void AfterCommand(uint32_t node, const Session& session, const Request& request,
                    const Command* command, std::string_view reply) override;
  void AfterCommands(uint32_t node) override;
  void OnStop(uint32_t node, bool orderly) override;
  void AfterPowerLoss(uint32_t node) override;

 private:
  class Process;

  // The replication stream had this offset after a write at that instant.
  struct Mark {
    int64_t offset = 0;
    Instant at;
  };
  // A disk has all writes that its node had before these instants.
  struct Files {
    Instant written_until{kLongAgo};
    Instant synced_until{kLongAgo};
    bool in_aof = false;  // and not in the RDB file
  };

  Instant now() const { return machines_.scheduler().now(); }
  void NoteRun(uint32_t node, uint32_t version, uint32_t before);
  // The key was evicted or removed by an operator, with that version and all before it.
  void NoteDeletion(uint32_t version);
  // Returns the slots that the node's shard is handing over with synchronous replication.
  SlotSet ReleasedSlots(uint32_t node) const;
  void NoteImports(uint32_t node);
  // Returns the instant before which the node claims to have every write of its shard.
  Instant CompleteUntil(uint32_t node) const;
  void NoteEvent(uint32_t node, const gossamer::Event& event);
  void NotePromotion(uint32_t node);
  void NoteDemotion(uint32_t node, NodeKey primary);
  void ExcuseRestart(uint32_t node);
  void ExcuseRetaken(uint32_t node);
  void ExcuseDropped(uint32_t node, const SlotSet& slots);
  void SpoilMoves();
  void Excuse(uint32_t from, uint32_t node, const SlotSet& slots,
              const std::vector<uint32_t>& copies, Instant complete_until);

  Machines& machines_;
  WriteHistory& history_;
  PermittedLosses permitted_;
  std::vector<std::unique_ptr<Process>> processes_;  // null unless one runs and has loaded
  std::vector<Files> files_;
  std::map<std::string, std::vector<Mark>, std::less<>> marks_;  // by replication ID
  std::vector<uint32_t> before_operator_;  // by key: its version when that command began
  SlotSet released_before_operator_;
  SlotSet moving_;
  SlotSet spoiled_;  // the moving slots whose migration was disrupted
  std::vector<DataLoss> losses_;
  std::vector<uint32_t> groups_;
  std::vector<std::pair<uint32_t, std::string>> unreadable_;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CHECK_HISTORY_WRITE_AUDIT_H_
