// INCREX. SOURCE: Valkey 9.2, t_string.c increxCommand(). Thread safety: that of DataState.
#ifndef GOSSAMER_CORE_COMMANDS_TYPES_BOUNDED_INCREMENT_H_
#define GOSSAMER_CORE_COMMANDS_TYPES_BOUNDED_INCREMENT_H_

#include "core/commands/dispatch/call.h"

namespace gossamer {

// Replies with the number and with the increment that was applied, and propagates the result as
// SET. With BYFLOAT it adds decimals, as INCRBYFLOAT does.
void IncrementWithinBounds(Call& call);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_COMMANDS_TYPES_BOUNDED_INCREMENT_H_
