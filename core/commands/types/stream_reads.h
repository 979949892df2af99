// XREAD and XREADGROUP read several streams, and block until one has new entries.
//
// SOURCE: Valkey 9.1, t_stream.c xreadCommand(). Thread safety: that of DataState.
#ifndef GOSSAMER_CORE_COMMANDS_TYPES_STREAM_READS_H_
#define GOSSAMER_CORE_COMMANDS_TYPES_STREAM_READS_H_

#include "core/commands/state/data_state.h"
#include "core/commands/state/session.h"

namespace gossamer {

// Says whether a session that waits for streams should run its command again: one has entries for
// it, or its group is gone.
bool HasStreamNews(const DataState& data, const Session& session);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_COMMANDS_TYPES_STREAM_READS_H_
