// The longer errors with which the dispatcher refuses a request. Thread safety: pure functions.
#ifndef GOSSAMER_CORE_COMMANDS_DISPATCH_REFUSAL_TEXTS_H_
#define GOSSAMER_CORE_COMMANDS_DISPATCH_REFUSAL_TEXTS_H_

#include <cstddef>
#include <span>
#include <string>
#include <string_view>

#include "core/commands/state/data_state.h"

namespace gossamer {

// An error quotes at most so many bytes of a request.
inline constexpr size_t kQuotedRequestBytes = 128;

std::string UnknownCommand(std::span<const std::string_view> words);
// For a command that a client of RESP2 may not send while it has subscriptions.
std::string SubscriberError(const Command& command);
// REQUIRES: the last snapshot or the append-only file has failed.
std::string DiskError(const DataState& data);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_COMMANDS_DISPATCH_REFUSAL_TEXTS_H_
