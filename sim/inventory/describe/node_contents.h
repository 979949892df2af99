// These functions read a node's keys, settings, users, modules and functions from its replies, in a
// form that can be compared with another node's.
//
// Replies are untrusted: one of an unexpected shape gives nothing. No result contains a secret or
// its hash. Thread safety: pure functions, apart from the callback.
#ifndef GOSSAMER_SIM_INVENTORY_DESCRIBE_NODE_CONTENTS_H_
#define GOSSAMER_SIM_INVENTORY_DESCRIBE_NODE_CONTENTS_H_

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "core/resp/reply_parser.h"
#include "sim/inventory/describe/node_report.h"

namespace gossamer::sim {

// Returns the same number for equal secrets, and different numbers for different ones.
using SecretNumbering = std::function<uint64_t(std::string_view secret)>;
bool IsSecretAlias(std::string_view value);

// Adds a line of INFO. All modules have the same field name, so each also gets a field of its own.
void AddInfoField(std::string_view name, std::string_view value, ServerFields* info);
// Returns their versions by name, if `info` is a whole reply.
std::optional<ServerFields> ModulesIn(const ServerFields& info);
// Returns the numbers of keys by database.
std::map<uint64_t, uint64_t> KeyCountsIn(const ServerFields& info);

// These read the replies of CONFIG GET *, ACL LIST and FUNCTION LIST.
std::optional<ServerFields> ReadAllConfig(const resp::Reply& reply, const SecretNumbering& number);
std::optional<ServerFields> ReadUsers(const resp::Reply& reply, const SecretNumbering& number);
std::optional<ServerFields> ReadFunctions(const resp::Reply& reply);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_INVENTORY_DESCRIBE_NODE_CONTENTS_H_
