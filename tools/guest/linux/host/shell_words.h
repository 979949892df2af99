// Splits a simple command into words, as a POSIX shell does. Thread safety: a pure function.
#ifndef GOSSAMER_TOOLS_GUEST_LINUX_HOST_SHELL_WORDS_H_
#define GOSSAMER_TOOLS_GUEST_LINUX_HOST_SHELL_WORDS_H_

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"

namespace gossamer::guest {

using Variables = std::map<std::string, std::string>;

struct ShellWord {
  std::string text;
  std::string pattern;  // for glob(3), or empty if the word has no unquoted wildcard
};

struct ShellCommand {
  Variables assignments;  // that precede the program
  std::vector<ShellWord> words;
};

// Removes quotes, and expands `~`, $NAME and ${NAME} from `variables`. There is at least one word.
// The error names what else of a shell's syntax the command uses, or the variable that is not set.
absl::StatusOr<ShellCommand> ParseShellCommand(std::string_view text, const Variables& variables);

// Says whether a shell takes it for the name of a variable.
bool IsVariableName(std::string_view text);

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_LINUX_HOST_SHELL_WORDS_H_
