// A SlotHandover ends atomic slot migrations between shards that replicate synchronously. The
// migration copies the keys; the records of the two shards then decide which one serves them, and
// gossip follows. SOURCE: core/sync/README.md, "Slots". Thread safety: the data lock is held.
#ifndef GOSSAMER_CORE_NODE_SYNC_SLOT_HANDOVER_H_
#define GOSSAMER_CORE_NODE_SYNC_SLOT_HANDOVER_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <tuple>

#include "absl/status/status.h"
#include "core/commands/state/data_state.h"
#include "core/node/persistence/discard_gate.h"
#include "core/node/sync/sync_link.h"
#include "core/sync/participant.h"

namespace gossamer::server {

class SlotHandover {
 public:
  // All of them outlive this.
  SlotHandover(const ServerConfig& config, DataState* data,
               sync_replication::Participant* participant, DiscardGate* discards,
               const Environment& env);

  // Tells the gate and the imports what the record says. To be called whenever that may have
  // changed.
  void Publish();
  // Does what is due. Returns whether anything is under way. To be called within DataNode::Poll.
  bool Step();
  // Answers a source that has released slots to this shard.
  sync_replication::Answer::Verdict OnRequest(const sync_replication::Record& source);
  // An operator has added slots to this node, or removed them.
  void OnAssigned(const SlotSet& added, const SlotSet& removed);
  // Runs Participant::AcceptLoss, and claims the slots of a release that it ends.
  absl::Status AcceptLoss(const sync_replication::DataView& data);
  // Counts the slots that another shard has taken, but that gossip still assigns to this node.
  size_t UnclaimedSlots() const;
  // True while the mode is being turned off, but gossip does not show a handover of this shard yet.
  // Without the record, the source would serve those slots empty. REQUIRES: a record is in force.
  bool DelaysDisabling() const;

 private:
  using Record = sync_replication::Record;

  void YieldGivenSlots();

  // REQUIRES for all of these: the node serves.
  const Record& proposed() const { return participant_.leader()->record(); }
  const Record& confirmed() const;
  void Release();
  void AskTarget();
  void EndRelease(bool granted);
  void EndExports();
  void DeleteGivenKeys();
  // True if the node with that number in Routing::owner is known to be a member of this shard.
  bool IsSibling(uint16_t place) const;
  // Returns whether it has to be called again soon.
  bool ClaimTakenSlots();
  void ApplyAssignments();

  const ServerConfig& config_;
  DataState& data_;
  sync_replication::Participant& participant_;
  DiscardGate& discards_;
  const Environment& env_;

  // To the target's primary, while there is a release.
  std::unique_ptr<SyncLink> link_;
  std::string target_;
  std::string asked_about_;  // a migration's name
  Instant next_request_;
  Duration pause_;

  // Term, version and whether it was confirmed, of the record that the gate reflects.
  std::optional<std::tuple<uint64_t, uint64_t, bool>> published_;
  // DataState::reroutes, term and version when the member last learned which slots it yields.
  std::optional<std::tuple<uint64_t, uint64_t, uint64_t>> yielded_for_;
  SlotSet yielded_;
  bool deletes_ = false;
  std::optional<uint64_t> claimed_in_;  // DataState::reroutes when nothing was left to claim
  Instant next_claim_;
  // The slots of a release that ACCEPT-LOSS has ended. This node claims them only once, so that a
  // target that accepted them and returns can keep them.
  SlotSet taken_back_;
  SlotSet added_;
  SlotSet removed_;
  bool assigned_ = false;
};

}  // namespace gossamer::server

#endif  // GOSSAMER_CORE_NODE_SYNC_SLOT_HANDOVER_H_
