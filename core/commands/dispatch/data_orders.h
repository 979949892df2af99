// Operations on the data set that the cluster layer or process startup requests.
//
// The server and the simulated nodes call them, so that both keep and lose the same data. `history`
// is a new replication ID: 40 hexadecimal digits. SOURCE: core/cluster/state/effects.h.
// Thread safety: that of DataState.
#ifndef GOSSAMER_CORE_COMMANDS_DISPATCH_DATA_ORDERS_H_
#define GOSSAMER_CORE_COMMANDS_DISPATCH_DATA_ORDERS_H_

#include <cstdint>
#include <initializer_list>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/time.h"
#include "core/commands/dispatch/dump_loader.h"
#include "core/commands/state/data_state.h"

namespace gossamer {

// One rule of the `save` directive: save after this many seconds and changes.
struct SavePoint {
  int64_t seconds = 0;
  int64_t changes = 0;
};
bool IsSaveDue(std::span<const SavePoint> points, uint64_t changes, Duration age);

// Returns the auxiliary fields of an RDB file that give its place in the replication stream.
std::vector<std::pair<std::string, std::string>> HistoryFacts(const DataState& data);
// Continues from a loaded RDB file under a new replication ID, because other nodes may be further
// along in the file's stream. Replicas that are not ahead of the file can still resync partially.
// If the file has no replication ID, it only records the numbers of loaded keys.
void GoOnFromDump(const DumpLoader& dump, std::string history, DataState* data);
// In a cluster, lets the offset go on from that of the loaded files where GoOnFromDump has not, so
// that the offsets of a shard stay comparable. `id` is a new replication ID.
void ContinueOffset(const StoredPosition& position, std::string id, DataState* data);
// The same for files that hold exactly the stream up to there, so that partial syncs can follow.
// `tail`, the stream's last bytes, becomes the backlog; `database` is the one that it has selected.
void ContinueStream(const StoredPosition& position, std::string_view tail, DatabaseId database,
                    std::string id, DataState* data);
// True when a replica has keys, but none of its shard: it has not synchronized since it came.
bool HasOnlyForeignKeys(const DataState& data);

// Promotes the data set: it stops following a primary and continues under a new replication ID.
void TakeOver(std::string history, DataState* data);
// Counts the keys of a slot in all databases.
uint64_t KeysOfSlot(const DataState& data, Slot slot);
// Removes the keys of a slot, and tells replicas.
void DropSlot(Slot slot, DataState* data);
// The same for several; returns the number of keys. Many keys are freed in the background, and are
// propagated as CLUSTER FLUSHSLOT unless a connected replica is older than Valkey 9.0.
uint64_t DropKeysOfSlots(const SlotSet& slots, DataState* data);
// The same through the host, which may save the keys first. Only a command that asks for the
// deletion may bypass it.
void DiscardSlots(const SlotSet& slots, DiscardReason reason, DataState* data, CommandHost* host);
// On a primary that has just loaded its files: returns the slots that belong to other nodes and are
// not being imported. Their keys are from before the slots left, and would be served again if the
// slots came back.
SlotSet ForeignSlots(const DataState& data);
// The same for a replica that has been promoted, but only for the slots that it has seen leave its
// shard. Other keys may be the only copies of a slot whose arrival it has not heard of yet. While
// the shard is or may be synchronous, the slots stay in DataState::departed_slots.
SlotSet TakeDepartedSlots(DataState* data);
// These remove the keys of those slots, and return their number.
uint64_t DropForeignSlots(DataState* data);
uint64_t DropDepartedSlots(DataState* data);
// Returns the unassigned slots that a promoted replica may claim if it has keys in them. That
// excludes imports and departed slots, so the call has to precede TakeDepartedSlots.
SlotSet ClaimableSlots(const DataState& data);
// Deletes all keys without propagating that, so no earlier replication ID can be continued.
void DropAll(std::string history, DataState* data);

// Appends a command to the replication stream but not to the append-only file.
void OrderReplicas(std::initializer_list<std::string_view> words, DataState* data);
// Gives the data a replication ID that no other node can continue, also after a restart.
void ChangeReplicationId(std::string id, DataState* data);

// Installs a new routing. Drops the shard channel subscriptions and statistics of slots that have
// left the shard.
void Reroute(std::shared_ptr<const Routing> routing, DataState* data, CommandHost* host);

// Says whether slots may leave this node. They must not while a restarted primary checks whether a
// replica has newer data: the target would get the old keys, or none.
bool MayMoveSlots(const DataState& data);
inline constexpr char kDataUnchecked[] =
    "CLUSTERDOWN This node moves no slot until it knows that no replica has newer data";

}  // namespace gossamer

#endif  // GOSSAMER_CORE_COMMANDS_DISPATCH_DATA_ORDERS_H_
