// These functions carry out what the cluster's member, and the start of a process, ask of the keys.
//
// The server and the simulated nodes call them, so that both keep and lose the same. `history` is
// the id of a new one: 40 hexadecimal digits. SOURCE: core/cluster/state/effects.h. Thread safety:
// that of DataState.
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

// The data are to be saved when they are older than this and so many changes came since.
struct SavePoint {
  int64_t seconds = 0;
  int64_t changes = 0;
};
bool IsSaveDue(std::span<const SavePoint> points, uint64_t changes, Duration age);

// Returns the auxiliary fields of an RDB file that give its place in the replication stream.
std::vector<std::pair<std::string, std::string>> HistoryFacts(const DataState& data);
// Goes on with the keys of a dump, in another history, as others may know more of the dump's.
// Whoever knows no more than the dump can follow. Only counts if the dump names no history.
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

// Ends that the data are those of a primary.
void TakeOver(std::string history, DataState* data);
// Counts the keys of a slot in all databases.
uint64_t KeysOfSlot(const DataState& data, Slot slot);
// Removes the keys of a slot, and tells replicas.
void DropSlot(Slot slot, DataState* data);
// The same for several; returns the number of keys. Many keys are freed in the background, and are
// propagated as CLUSTER FLUSHSLOT unless a connected replica is older than Valkey 9.0.
uint64_t DropKeysOfSlots(const SlotSet& slots, DataState* data);
// On a primary that has just loaded its files: removes the keys of slots that belong to other nodes
// and are not being imported, and returns their number. They are from before the slots left, and
// would be served again if the slots came back. Keys of unassigned slots stay.
uint64_t DropForeignSlots(DataState* data);
// The same for a replica that has been promoted, but only for the slots that it has seen leave its
// shard. Other keys may be the only copies of a slot whose arrival it has not heard of yet.
uint64_t DropDepartedSlots(DataState* data);
// Removes all keys. The log does not tell of it, so that no history leads to these data.
void DropAll(std::string history, DataState* data);

// Appends a command to the history that is for replicas, and not for the append-only file.
void OrderReplicas(std::initializer_list<std::string_view> words, DataState* data);
// Gives the data a replication ID that no other node can continue, also after a restart.
void ChangeReplicationId(std::string id, DataState* data);

// Takes a new routing. What belongs to slots that have left the shard ends: subscriptions to their
// channels, and their statistics.
void Reroute(std::shared_ptr<const Routing> routing, DataState* data, CommandHost* host);

// Says whether slots may leave this node. They must not while a restarted primary checks whether a
// replica has newer data: the target would get the old keys, or none.
bool MayMoveSlots(const DataState& data);
inline constexpr char kDataUnchecked[] =
    "CLUSTERDOWN This node moves no slot until it knows that no replica has newer data";

}  // namespace gossamer

#endif  // GOSSAMER_CORE_COMMANDS_DISPATCH_DATA_ORDERS_H_
