// The ways to delete stream entries that take consumer groups into account. Only Redis has them as
// options of XADD and XTRIM, which are therefore accepted only from a primary or an append-only
// file.
//
// SOURCE: Valkey 9.2, t_stream.c xdelGenericCommand(). Thread safety: that of DataState.
#ifndef GOSSAMER_CORE_COMMANDS_TYPES_STREAM_REFERENCES_H_
#define GOSSAMER_CORE_COMMANDS_TYPES_STREAM_REFERENCES_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string_view>

#include "core/commands/dispatch/call.h"
#include "core/keyspace/stream.h"

namespace gossamer {

enum class ReferencePolicy : uint8_t {
  kKeep,    // KEEPREF: a deleted entry stays pending
  kDelete,  // DELREF: it is no longer pending in any group
  kAcked,   // ACKED: only entries that all groups have read and acknowledged are deleted
};

std::optional<ReferencePolicy> ParseReferencePolicy(std::string_view word);
// Returns how many entries were removed. Except with kKeep, trimming is exact.
size_t TrimStream(const StreamEntries::TrimRule& rule, ReferencePolicy policy, Stream* stream);
// Parses `IDS count id ...` at the beginning of `words`, and removes it. Returns the IDs, or none
// for a syntax error.
std::span<const std::string_view> TakeIdList(std::span<const std::string_view>* words);
// Runs XDELEX or XACKDEL, and propagates it as XACK and XDEL, which every release knows.
void DeleteByPolicy(Call& call);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_COMMANDS_TYPES_STREAM_REFERENCES_H_
