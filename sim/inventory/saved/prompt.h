// FindPrompt() reads which node a saved reply is from, as far as the lines above it show that.
//
// Thread safety: pure functions. Errors: none; what is not shown stays empty.
#ifndef GOSSAMER_SIM_INVENTORY_SAVED_PROMPT_H_
#define GOSSAMER_SIM_INVENTORY_SAVED_PROMPT_H_

#include <cstddef>
#include <string>
#include <string_view>

#include "sim/inventory/saved/paste.h"

namespace gossamer::sim::saved {

struct Prompt {
  // The command line up to the server's command. Equal texts lead to the same node.
  std::string session;
  std::string host;
  std::string port;
  bool filtered = false;  // the reply went through grep, head or tail
};

// Reads the prompt, heading or `--cluster call` prefix of the reply that begins at lines[index].
Prompt FindPrompt(const Lines& lines, size_t index);

// Returns true for a heading of INFO, such as "# Server".
bool IsInfoHeading(std::string_view line);

}  // namespace gossamer::sim::saved

#endif  // GOSSAMER_SIM_INVENTORY_SAVED_PROMPT_H_
