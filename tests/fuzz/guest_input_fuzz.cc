// The command line of an application. The same bytes also serve as its query to the name server.
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/check.h"
#include "tools/guest/linux/host/shell_words.h"
#include "tools/guest/linux/kernel/name_server.h"

namespace gossamer::guest {
namespace {

// The words of a command are the same after they have been quoted and parsed again.
void CheckCommand(std::string_view text) {
  const auto command = ParseShellCommand(text, {{"HOME", "/a b"}, {"A", " x * "}, {"E", ""}});
  if (!command.ok()) return;
  GOSSAMER_CHECK(!command->words.empty());
  std::string quoted;
  for (const ShellWord& word : command->words) {
    quoted += " '";
    for (const char c : word.text) quoted += c == '\'' ? R"('\'')" : std::string(1, c);
    quoted += "'";
  }
  const auto again = ParseShellCommand(quoted, {});
  GOSSAMER_CHECK(again.ok() && again->words.size() == command->words.size());
  for (size_t i = 0; i < again->words.size(); ++i) {
    GOSSAMER_CHECK(again->words[i].text == command->words[i].text);
    GOSSAMER_CHECK(again->words[i].pattern.empty());
  }
}

void CheckQuery(std::string_view query) {
  const HostName names[] = {{"valkey", std::vector<uint32_t>(100, 1)}, {"down", {}}};
  const auto answer = AnswerNameQuery(query, names);
  if (!answer) return;
  GOSSAMER_CHECK(answer->message.size() <= 512 && answer->message.starts_with(query.substr(0, 2)));
}

}  // namespace
}  // namespace gossamer::guest

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  gossamer::guest::CheckCommand(text);
  gossamer::guest::CheckQuery(text);
  return 0;
}
