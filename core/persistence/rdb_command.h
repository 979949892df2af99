// The commands between the keys of an RDB file.
//
// A primary of Valkey 9.2 that syncs without a fork puts the writes to keys that it has sent
// already among the other keys, and its replica keeps that file. SOURCE: Valkey 9.2, forkless.c
// writeReplicationData(). Thread safety: none.
#ifndef GOSSAMER_CORE_PERSISTENCE_RDB_COMMAND_H_
#define GOSSAMER_CORE_PERSISTENCE_RDB_COMMAND_H_

#include <cstdint>
#include <string_view>
#include <vector>

#include "core/persistence/rdb_cursor.h"

namespace gossamer {

// Of Valkey alone. An array of bulk strings follows, as in a request.
inline constexpr uint8_t kRdbCommandOpcode = 242;

// Reads what follows the opcode. If at->ok(), it returns at least one word.
std::vector<std::string_view> ReadRdbCommand(RdbCursor* at);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_PERSISTENCE_RDB_COMMAND_H_
