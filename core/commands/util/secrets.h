// WithoutSecrets() returns a request's arguments with passwords redacted, for MONITOR and the slow
// log. SOURCE: Valkey 9.1, redactClientCommandArgument() and its callers.
#ifndef GOSSAMER_CORE_COMMANDS_UTIL_SECRETS_H_
#define GOSSAMER_CORE_COMMANDS_UTIL_SECRETS_H_

#include <span>
#include <string_view>
#include <vector>

namespace gossamer {

// Says whether the value of a directive is a credential.
bool IsSecretDirective(std::string_view name);

// `name` is the command's original name, if that may differ from the first argument.
// REQUIRES: `words` is not empty.
std::vector<std::string_view> WithoutSecrets(std::span<const std::string_view> words,
                                             std::string_view name = {});

}  // namespace gossamer

#endif  // GOSSAMER_CORE_COMMANDS_UTIL_SECRETS_H_
