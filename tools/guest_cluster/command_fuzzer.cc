#include "tools/guest_cluster/command_fuzzer.h"

#include <algorithm>
#include <cstddef>
#include <cstdlib>
#include <string_view>
#include <utility>

#include "absl/strings/str_join.h"
#include "core/base/integer_text.h"
#include "core/base/strings.h"
#include "tools/guest/probe.h"
#include "tools/guest_cluster/start_files.h"

namespace gossamer::guest {
namespace {

// These end the server on purpose, or compute for long.
constexpr std::string_view kNeverSent[] = {"debug", "lolwut", "pfselftest", "shutdown"};

// Returns the value in a flat map, or an empty reply.
const resp::Reply& ValueOf(const resp::Reply& map, std::string_view key) {
  static const auto* const kNone = new resp::Reply;
  for (size_t i = 0; i + 1 < map.items.size(); i += 2) {
    if (map.items[i].text == key) return map.items[i + 1];
  }
  return *kNone;
}

void AddKeywords(const resp::Reply& docs, std::vector<std::string>* keywords) {
  if (!ValueOf(docs, "token").text.empty()) keywords->push_back(ValueOf(docs, "token").text);
  for (const resp::Reply& argument : ValueOf(docs, "arguments").items)
    AddKeywords(argument, keywords);
}

// Returns lists of one kind each: limits, and the numbers, IDs and other texts of each reply.
std::vector<std::vector<std::string>> ValuesIn(const std::vector<resp::Reply>& replies) {
  constexpr size_t kIdBytes = 40;
  std::vector<std::vector<std::string>> lists = {
      {"0", "1", "-1", "16383", "16384", "9223372036854775807"}};
  for (size_t i = 1; i < replies.size(); ++i) {
    lists.resize(lists.size() + 3);
    for (const std::string_view value : SplitWords(replies[i].text, " \r\n:,=@-")) {
      const size_t kind = value.size() == kIdBytes ? 1 : ParseInteger(value) ? 2 : 3;
      lists[lists.size() - kind].emplace_back(value);
    }
  }
  std::erase_if(lists, [](const auto& list) { return list.empty(); });
  return lists;
}

}  // namespace

void CommandFuzzer::AddCommands(const resp::Reply& commands, const resp::Reply& docs) {
  constexpr size_t kArity = 1;
  constexpr size_t kKeySpecs = 8;
  constexpr size_t kSubcommands = 9;
  for (const resp::Reply& command : commands.items) {
    const std::vector<resp::Reply>& fields = command.items;
    if (fields.size() <= kSubcommands || !fields[kKeySpecs].items.empty()) continue;
    const std::string& name = fields[0].text;
    if (std::ranges::count(kNeverSent, name) > 0 || name.ends_with("|help")) continue;
    AddCommands(fields[kSubcommands], ValueOf(ValueOf(docs, name), "subcommands"));
    if (!fields[kSubcommands].items.empty()) continue;
    const std::vector<std::string_view> parts = SplitWords(name, "|");
    commands_.push_back(
        {{parts.begin(), parts.end()}, std::clamp<int64_t>(fields[kArity].integer, -20, 20)});
    AddKeywords(ValueOf(docs, name), &commands_.back().keywords);
  }
}

CommandFuzzer::Arguments CommandFuzzer::Draw(const std::vector<Arguments>& values) {
  const Syntax& syntax = commands_[rng_.Below(commands_.size())];
  Arguments command = syntax.name;
  const int64_t more = syntax.arity < 0 && rng_.Chance(1, 2) ? rng_.Between(1, 4) : 0;
  while (std::ssize(command) < std::abs(syntax.arity) + more) {
    const bool is_keyword = !syntax.keywords.empty() && rng_.Chance(1, 2);
    const Arguments& list = is_keyword ? syntax.keywords : values[rng_.Below(values.size())];
    command.push_back(list[rng_.Below(list.size())]);
  }
  return command;
}

std::optional<CommandFuzzer::Crash> CommandFuzzer::Try(const Machine& machine, uint16_t port) {
  constexpr size_t kCommandsPerCopy = 40;
  if (commands_.empty()) {
    const ProbeResult table =
        Probe(machine, port, {LoginCommand(), {"COMMAND"}, {"COMMAND", "DOCS"}});
    if (table.replies.size() == 3) AddCommands(table.replies[1], table.replies[2]);
    if (commands_.empty()) return std::nullopt;
    // A branch and its base may list them in different orders.
    std::ranges::sort(commands_, {}, &Syntax::name);
  }
  const std::vector<Arguments> values =
      ValuesIn(Probe(machine, port, {LoginCommand(), {"CLUSTER", "NODES"}, {"INFO", "replication"}})
                   .replies);
  std::vector<Arguments> sent(kCommandsPerCopy);
  for (Arguments& command : sent) command = Draw(values);
  Crash crash;
  const auto crashes = [&](const std::vector<Arguments>& commands) {
    const std::string output = ProbeSeparately(machine, port, LoginCommand(), commands).output;
    real::CrashLog log;
    for (const std::string_view line : SplitWords(output, "\n")) log.OnLine(line);
    if (log.has_crashed()) crash.log = log;
    return log.has_crashed();
  };
  if (!crashes(sent)) return std::nullopt;
  for (auto i = std::ssize(sent); i-- > 0 && sent.size() > 1;) {
    std::vector<Arguments> fewer = sent;
    fewer.erase(fewer.begin() + i);
    if (crashes(fewer)) sent = std::move(fewer);
  }
  crash.commands =
      JoinedOf(sent, [](const Arguments& one) { return "`" + absl::StrJoin(one, " ") + "`"; });
  return crash;
}

}  // namespace gossamer::guest
