#include "tools/guest/cluster/command_fuzzer.h"

#include <algorithm>
#include <csignal>
#include <cstddef>
#include <map>
#include <string_view>
#include <utility>

#include "absl/strings/str_join.h"
#include "core/base/integer_text.h"
#include "core/base/strings.h"
#include "core/base/words.h"
#include "tools/guest/cluster/start_files.h"
#include "tools/guest/linux/probe.h"

namespace gossamer::guest {
namespace {

using Arguments = std::vector<std::string>;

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

bool HasFlag(const resp::Reply& flags, std::string_view flag) {
  return std::ranges::count(flags.items, flag, &resp::Reply::text) > 0;
}

// Follows the syntax in COMMAND DOCS, with values that the server has printed.
class ArgumentDraw {
 public:
  ArgumentDraw(const std::vector<resp::Reply>& replies, Rng* rng) : rng_(*rng) {
    constexpr size_t kIdBytes = 40;
    for (const resp::Reply& reply : replies) {
      for (const std::string_view value : SplitWords(reply.text, " \r\n:,=@-")) {
        Arguments& others = ParseInteger(value) ? numbers_ : texts_;
        (value.size() == kIdBytes ? ids_ : others).emplace_back(value);
      }
    }
  }

  void Add(const resp::Reply& docs, Arguments* command) {
    if (HasFlag(ValueOf(docs, "flags"), "optional") && rng_.Chance(1, 2)) return;
    const std::string& token = ValueOf(docs, "token").text;
    const std::string& type = ValueOf(docs, "type").text;
    const std::vector<resp::Reply>& parts = ValueOf(docs, "arguments").items;
    if (!token.empty()) command->push_back(token);
    if (type == "oneof" && !parts.empty()) return Add(parts[rng_.Below(parts.size())], command);
    for (const resp::Reply& part : parts) Add(part, command);
    if (type.empty() || type == "pure-token" || !parts.empty()) return;
    const bool is_number = type != "string" || rng_.Chance(1, 4);
    const Arguments& values = is_number ? numbers_ : rng_.Chance(2, 3) ? ids_ : texts_;
    command->push_back(values[rng_.Below(values.size())]);
  }

 private:
  Rng& rng_;
  Arguments ids_ = {"?"};
  Arguments numbers_ = {"-1", "16384", "2147483648", "9223372036854775807"};
  Arguments texts_ = {"*"};
};

// Adds whether each one is administrative, by names such as "cluster|meet".
void AddCommands(const resp::Reply& table, std::map<std::string, bool>* is_admin) {
  constexpr size_t kFlags = 2;
  constexpr size_t kKeySpecs = 8;
  constexpr size_t kSubcommands = 9;
  for (const resp::Reply& command : table.items) {
    const std::vector<resp::Reply>& fields = command.items;
    if (fields.size() <= kSubcommands || !fields[kKeySpecs].items.empty()) continue;
    const std::string& name = fields[0].text;
    if (std::ranges::count(kNeverSent, name) > 0 || name.ends_with("|help")) continue;
    AddCommands(fields[kSubcommands], is_admin);
    if (fields[kSubcommands].items.empty()) (*is_admin)[name] = HasFlag(fields[kFlags], "admin");
  }
}

}  // namespace

void CommandFuzzer::LearnCommands(const Machine& machine, uint16_t port) {
  std::map<std::string, bool> is_admin;
  for (const resp::Reply& table : Probe(machine, port, {LoginCommand(), {"COMMAND"}}).replies)
    AddCommands(table, &is_admin);
  // The documentation of all commands at once is nested too deeply for the parser.
  std::vector<Arguments> questions;
  questions.reserve(is_admin.size());
  for (const auto& [name, admin] : is_admin) questions.push_back({"COMMAND", "DOCS", name});
  std::map<std::string, resp::Reply> docs;
  for (resp::Reply& reply : ProbeSeparately(machine, port, LoginCommand(), questions).replies) {
    if (reply.items.size() == 2) docs[reply.items[0].text] = std::move(reply.items[1]);
  }
  for (const auto& [name, admin] : is_admin) {
    const std::vector<std::string_view> parts = SplitWords(name, "|");
    // Administrative commands depend most on the node's state, and arguments need more tries.
    const size_t weight = admin && !ValueOf(docs[name], "arguments").items.empty() ? 4 : 1;
    commands_.insert(commands_.end(), weight, {Arguments(parts.begin(), parts.end()), docs[name]});
  }
}

std::optional<CommandFuzzer::Crash> CommandFuzzer::Try(const Machine& machine, uint16_t port) {
  constexpr size_t kCommandsPerCopy = 40;
  if (commands_.empty()) LearnCommands(machine, port);
  if (commands_.empty()) return std::nullopt;
  ArgumentDraw draw(
      Probe(machine, port, {LoginCommand(), {"CLUSTER", "NODES"}, {"INFO", "replication"}}).replies,
      &rng_);
  std::vector<Arguments> sent(kCommandsPerCopy);
  for (Arguments& command : sent) {
    const Syntax& syntax = commands_[rng_.Below(commands_.size())];
    command = syntax.name;
    draw.Add(syntax.docs, &command);
  }
  Crash crash;
  const auto crashes = [&](const std::vector<Arguments>& commands) {
    const ProbeResult probe = ProbeSeparately(machine, port, LoginCommand(), commands);
    real::CrashLog log;
    for (const std::string_view line : SplitWords(probe.output, "\n")) log.OnLine(line);
    // As in GuestCluster::OnFailure, a crash report that cannot finish counts as an abort.
    if (log.has_crashed()) crash = {log, probe.wait_status.value_or(SIGABRT), {}};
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
