// What HSCAN, SSCAN, ZSCAN and PHSCAN have in common. It is defined in scan.cc, with the form of
// cursors. Thread safety: none.
#ifndef GOSSAMER_CORE_COMMANDS_TYPES_FIELD_SCAN_H_
#define GOSSAMER_CORE_COMMANDS_TYPES_FIELD_SCAN_H_

#include <cstdint>
#include <optional>
#include <string_view>

#include "core/commands/dispatch/call.h"
#include "core/keyspace/field_table.h"

namespace gossamer {

struct FieldScan {
  ValueType type = ValueType::kHash;  // of the table
  uint64_t cursor = 0;
  int64_t count = 0;
  std::optional<std::string_view> pattern = {};
  bool values = true;
};

// Replies with the next cursor and the fields before it. A null `table` has no fields.
void ReplyScannedFields(Call& call, const FieldTable* table, const FieldScan& scan);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_COMMANDS_TYPES_FIELD_SCAN_H_
