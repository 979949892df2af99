// What FUNCTION DUMP returns: the code of all libraries, in RDB encoding, with a version and a
// checksum.
//
// SOURCE: Valkey 9.1, functions.c functionDumpCommand(). Thread safety: pure functions.
#ifndef GOSSAMER_CORE_PERSISTENCE_FUNCTION_PAYLOAD_H_
#define GOSSAMER_CORE_PERSISTENCE_FUNCTION_PAYLOAD_H_

#include <string>
#include <string_view>
#include <vector>

namespace gossamer {

std::string FunctionPayload(const std::vector<std::string>& codes);
// Returns what is wrong with the payload, or nothing.
std::string ReadFunctionPayload(std::string_view payload, std::vector<std::string>* codes);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_PERSISTENCE_FUNCTION_PAYLOAD_H_
