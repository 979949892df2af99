#include "core/commands/dispatch/help.h"

#include <string>
#include <vector>

#include "absl/strings/ascii.h"
#include "core/base/strings.h"

namespace gossamer {

void WriteHelp(Call& call) {
  const std::string_view name = call.command.name;
  const Command& container = *call.data.commands.FindRow(name.substr(0, name.find('|')));
  std::vector<std::string> lines = {absl::AsciiStrToUpper(ToAbsl(container.name)) +
                                    " <subcommand> [<arg> [value] [opt] ...]. Subcommands are:"};
  for (const Command* entry : call.data.commands.SubcommandsOf(container)) {
    if (entry->usage.empty() || entry->run == nullptr) continue;
    lines.emplace_back(entry->usage);
    lines.push_back("    " + std::string(entry->summary));
  }
  call.reply.Array(lines.size());
  for (const std::string& line : lines) call.reply.Simple(line);
}

}  // namespace gossamer
