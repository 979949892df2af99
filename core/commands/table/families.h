// The command table's entries, with one function for each command family.
#ifndef GOSSAMER_CORE_COMMANDS_TABLE_FAMILIES_H_
#define GOSSAMER_CORE_COMMANDS_TABLE_FAMILIES_H_

#include <span>

#include "core/commands/table/command.h"

namespace gossamer {

std::span<const Command> AclCommands();
std::span<const Command> BitmapCommands();
std::span<const Command> BlockingCommands();
std::span<const Command> ClientCommands();
std::span<const Command> ClusterCommands();
std::span<const Command> CommandCommands();
std::span<const Command> ConnectionCommands();
std::span<const Command> DiagnosisCommands();
std::span<const Command> DumpCommands();
std::span<const Command> ExpiryCommands();
std::span<const Command> FunctionCommands();
std::span<const Command> GeoCommands();
std::span<const Command> HashCommands();
std::span<const Command> HashExpiryCommands();
std::span<const Command> HotKeyCommands();
std::span<const Command> HyperLogLogCommands();
std::span<const Command> KeyCommands();
std::span<const Command> ListCommands();
std::span<const Command> MigrationCommands();
std::span<const Command> PathHashCommands();
std::span<const Command> PubsubCommands();
std::span<const Command> ScanCommands();
std::span<const Command> ScriptCommands();
std::span<const Command> ServerCommands();
std::span<const Command> SetCommands();
std::span<const Command> SlotStatsCommands();
std::span<const Command> SortCommands();
std::span<const Command> SortedRangeCommands();
std::span<const Command> SortedSetCommands();
std::span<const Command> SortedUnionCommands();
std::span<const Command> StreamCommands();
std::span<const Command> StreamGroupCommands();
std::span<const Command> StreamInfoCommands();
std::span<const Command> StreamReadCommands();
std::span<const Command> StringCommands();
std::span<const Command> TrackingCommands();
std::span<const Command> TransactionCommands();

// A write that Redis propagates and Valkey lacks. Only a primary, an append-only file or a slot
// migration can run it.
struct RedisWrite {
  // The command of Valkey under which it is counted. Its function runs if the row has none.
  std::string_view counted_as;
  Command row;
};
std::span<const RedisWrite> RedisWrites();
std::span<const RedisWrite> SetExpiryWrites();

}  // namespace gossamer

#endif  // GOSSAMER_CORE_COMMANDS_TABLE_FAMILIES_H_
