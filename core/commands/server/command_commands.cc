// COMMAND tells a client what it may know about commands. SOURCE: Valkey 9.1, server.c
// addReplyCommandInfo(), commandDocsCommand() and populateCommandLegacyRangeSpec().
#include <algorithm>
#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/strings.h"
#include "core/commands/dispatch/call.h"
#include "core/commands/dispatch/help.h"
#include "core/commands/table/categories.h"
#include "core/commands/table/command_syntax.h"
#include "core/commands/table/families.h"
#include "core/commands/util/glob.h"

namespace gossamer {
namespace {

using Names = std::vector<std::string_view>;

template <class Enum>
struct Named {
  Enum value;
  std::string_view name;
};

constexpr std::array<Named<CommandFlag>, 19> kFlagNames = {{
    {CommandFlag::kWrite, "write"},
    {CommandFlag::kReadOnly, "readonly"},
    {CommandFlag::kDenyOom, "denyoom"},
    {CommandFlag::kAdmin, "admin"},
    {CommandFlag::kPubsub, "pubsub"},
    {CommandFlag::kNoScript, "noscript"},
    {CommandFlag::kBlocking, "blocking"},
    {CommandFlag::kLoading, "loading"},
    {CommandFlag::kStale, "stale"},
    {CommandFlag::kSkipMonitor, "skip_monitor"},
    {CommandFlag::kSkipCommandLog, "skip_commandlog"},
    {CommandFlag::kAsking, "asking"},
    {CommandFlag::kFast, "fast"},
    {CommandFlag::kNoAuth, "no_auth"},
    {CommandFlag::kNoMandatoryKeys, "no_mandatory_keys"},
    {CommandFlag::kNoAsyncLoading, "no_async_loading"},
    {CommandFlag::kNoMulti, "no_multi"},
    {CommandFlag::kMovableKeys, "movablekeys"},
    {CommandFlag::kAllowBusy, "allow_busy"},
}};

constexpr std::array<Named<KeyUse>, 11> kUseNames = {{
    {KeyUse::kRead, "RO"},
    {KeyUse::kReadWrite, "RW"},
    {KeyUse::kOverwrite, "OW"},
    {KeyUse::kRemove, "RM"},
    {KeyUse::kAccess, "access"},
    {KeyUse::kUpdate, "update"},
    {KeyUse::kInsert, "insert"},
    {KeyUse::kDelete, "delete"},
    {KeyUse::kNotKey, "not_key"},
    {KeyUse::kIncomplete, "incomplete"},
    {KeyUse::kVariableFlags, "variable_flags"},
}};

Names FlagsOf(const Command& command) {
  Names names;
  for (const auto& [flag, name] : kFlagNames) {
    if (command.Has(flag)) names.push_back(name);
  }
  return names;
}

// ---- COMMAND INFO ----

void WriteSimple(const Names& names, ReplyWriter* w) {
  w->Set(names.size());
  for (const std::string_view name : names) w->Simple(name);
}

void WriteTyped(std::string_view type, ReplyWriter* w) {
  w->Map(2);
  w->Bulk("type");
  w->Bulk(type);
  w->Bulk("spec");
}

void WriteNumber(std::string_view name, int64_t value, ReplyWriter* w) {
  w->Bulk(name);
  w->Integer(value);
}

void WriteBegin(const KeySpec& spec, ReplyWriter* w) {
  w->Bulk("begin_search");
  if (spec.kind == KeySpec::Kind::kUnknown) {
    WriteTyped("unknown", w);
    return w->Map(0);
  }
  if (spec.keyword.empty()) {
    WriteTyped("index", w);
    w->Map(1);
    return WriteNumber("index", spec.first, w);
  }
  WriteTyped("keyword", w);
  w->Map(2);
  w->Bulk("keyword");
  w->Bulk(spec.keyword);
  WriteNumber("startfrom", spec.first, w);
}

void WriteFind(const KeySpec& spec, ReplyWriter* w) {
  w->Bulk("find_keys");
  if (spec.kind == KeySpec::Kind::kUnknown) {
    WriteTyped("unknown", w);
    return w->Map(0);
  }
  const bool range = spec.kind == KeySpec::Kind::kRange;
  WriteTyped(range ? "range" : "keynum", w);
  w->Map(3);
  WriteNumber(range ? "lastkey" : "keynumidx", range ? spec.last : 0, w);
  if (!range) WriteNumber("firstkey", 1, w);
  WriteNumber("keystep", spec.step, w);
  if (range) WriteNumber("limit", spec.limit, w);
}

void WriteKeySpecs(const Command& command, ReplyWriter* w) {
  const auto count = std::count_if(command.keys.begin(), command.keys.end(),
                                   [](const KeySpec& s) { return s.kind != KeySpec::Kind::kNone; });
  w->Set(static_cast<size_t>(count));
  for (const KeySpec& spec : command.keys) {
    if (spec.kind == KeySpec::Kind::kNone) continue;
    w->Map(3);
    w->Bulk("flags");
    Names uses;
    for (const auto& [use, name] : kUseNames) {
      if (HasUse(spec.use, use)) uses.push_back(name);
    }
    WriteSimple(uses, w);
    WriteBegin(spec, w);
    WriteFind(spec, w);
  }
}

// What clients of old releases know: one range of keys.
struct KeyRange {
  int64_t first = 0;
  int64_t last = 0;
  int64_t step = 0;
};

KeyRange RangeOf(const Command& command) {
  KeyRange range;
  for (const KeySpec& spec : command.keys) {
    if (spec.kind != KeySpec::Kind::kRange || !spec.keyword.empty()) continue;
    // A range that does not follow the one before is left out.
    if (range.last != 0 && spec.first != range.last + 1) continue;
    if (range.first == 0) range.first = spec.first;
    range.last = spec.last < 0 ? spec.last : spec.first + spec.last;
    range.step = spec.step;
  }
  return range;
}

void WriteInfo(const CommandTable& table, const Command& command, ReplyWriter* w) {
  constexpr size_t kItems = 10;
  const KeyRange range = RangeOf(command);
  w->Array(kItems);
  w->Bulk(command.name);
  w->Integer(command.arity);
  WriteSimple(FlagsOf(command), w);
  w->Integer(range.first);
  w->Integer(range.last);
  w->Integer(range.step);
  WriteSimple(CategoriesOf(command), w);
  const Names tips = SplitWords(command.tips);
  w->Set(tips.size());
  for (const std::string_view tip : tips) w->Bulk(tip);
  WriteKeySpecs(command, w);
  const std::vector<const Command*> subcommands =
      command.container ? table.SubcommandsOf(command) : std::vector<const Command*>();
  w->Array(subcommands.size());
  for (const Command* subcommand : subcommands) WriteInfo(table, *subcommand, w);
}

std::vector<const Command*> AllCommands(const CommandTable& table) {
  std::vector<const Command*> all;
  for (const Command& row : table.rows()) {
    if (!IsSubcommand(row)) all.push_back(&row);
  }
  return all;
}

// Finds a command by its name or by that of a subcommand, "client|kill".
const Command* Find(const Call& call, std::string_view name) {
  const size_t bar = name.find('|');
  const Command* command = call.data.commands.Find(name.substr(0, bar));
  if (command == nullptr || bar == std::string_view::npos) return command;
  return call.data.commands.FindSubcommand(*command, name.substr(bar + 1));
}

void InfoOfAll(Call& call) {
  const std::vector<const Command*> all = AllCommands(call.data.commands);
  call.reply.Array(all.size());
  for (const Command* command : all) WriteInfo(call.data.commands, *command, &call.reply);
}

void CommandInfo(Call& call) {
  if (call.words.size() == 2) return InfoOfAll(call);
  call.reply.Array(call.words.size() - 2);
  for (const std::string_view name : call.words.subspan(2)) {
    const Command* command = Find(call, name);
    command == nullptr ? call.reply.Null() : WriteInfo(call.data.commands, *command, &call.reply);
  }
}

void Count(Call& call) {
  call.reply.Integer(static_cast<int64_t>(AllCommands(call.data.commands).size()));
}

// ---- COMMAND DOCS ----

std::string_view GroupOf(const Command& command) {
  constexpr std::array<std::string_view, 19> kGroups = {
      "server",      "server",  "bitmap",  "connection",   "server",    "geo", "hash",
      "hyperloglog", "generic", "generic", "list",         "scripting", "set", "generic",
      "sorted-set",  "stream",  "string",  "transactions", "pathhash"};
  // The commands, with their subcommands, whose group does not follow from the ACL category.
  constexpr std::pair<std::string_view, std::string_view> kOthers[] = {
      {"asking", "cluster"},      {"client", "connection"},     {"cluster", "cluster"},
      {"clusterscan", "cluster"}, {"command", "server"},        {"dbsize", "server"},
      {"flushall", "server"},     {"flushdb", "server"},        {"function", "scripting"},
      {"object", "generic"},      {"pubsub", "pubsub"},         {"readonly", "cluster"},
      {"readwrite", "cluster"},   {"restore-asking", "server"}, {"script", "scripting"},
      {"swapdb", "server"},       {"wait", "generic"},          {"waitaof", "generic"},
      {"xgroup", "stream"},       {"xinfo", "stream"}};
  for (const auto& [name, group] : kOthers) {
    if (name == command.name.substr(0, command.name.find('|'))) return group;
  }
  if (command.Has(CommandFlag::kPubsub)) return "pubsub";
  return kGroups[static_cast<size_t>(command.category)];
}

// *keys counts the key arguments so far. The command's key specifications are in the same order.
void WriteArguments(const Command& command, const std::vector<ArgumentSyntax>& arguments,
                    size_t* keys, ReplyWriter* w) {
  const auto specs = std::ranges::count_if(
      command.keys, [](const KeySpec& spec) { return spec.kind != KeySpec::Kind::kNone; });
  w->Bulk("arguments");
  w->Array(arguments.size());
  for (const ArgumentSyntax& one : arguments) {
    std::vector<std::string_view> flags;
    if (one.optional) flags.emplace_back("optional");
    if (one.multiple) flags.emplace_back("multiple");
    if (one.multiple_token) flags.emplace_back("multiple_token");
    const bool is_key = one.type == "key" && specs > 0;
    w->Map(3 + (is_key ? 1 : 0) + (one.token.empty() ? 0 : 1) + (flags.empty() ? 0 : 1));
    const auto field = [w](std::string_view name, std::string_view value) {
      w->Bulk(name);
      w->Bulk(value);
    };
    field("name", Lower(one.name));
    field("type", one.type == "key" && !is_key ? "string" : one.type);
    if (one.parts.empty()) field("display_text", Lower(one.name));
    if (is_key) {
      const auto* const named = std::ranges::find(command.keys, one.token, &KeySpec::keyword);
      const bool has_keyword = !one.token.empty() && named != command.keys.end();
      w->Bulk("key_spec_index");
      w->Integer(has_keyword ? named - command.keys.begin()
                             : std::min(static_cast<int64_t>((*keys)++), specs - 1));
    }
    if (!one.token.empty()) field("token", one.token);
    if (!flags.empty()) {
      w->Bulk("flags");
      w->Set(flags.size());
      for (const std::string_view flag : flags) w->Simple(flag);
    }
    if (!one.parts.empty()) WriteArguments(command, one.parts, keys, w);
  }
}

void WriteDocs(const CommandTable& table, const Command& command, ReplyWriter* w) {
  const std::vector<const Command*> subcommands =
      command.container ? table.SubcommandsOf(command) : std::vector<const Command*>();
  w->Bulk(command.name);
  const std::vector<ArgumentSyntax> arguments = ArgumentsOf(command);
  w->Map(3 + (arguments.empty() ? 0 : 1) + (subcommands.empty() ? 0 : 1));
  w->Bulk("summary");
  w->Bulk(command.run == nullptr ? "Not supported by this build." : command.summary);
  w->Bulk("since");
  w->Bulk(command.since);
  w->Bulk("group");
  w->Bulk(GroupOf(command));
  size_t keys = 0;
  if (!arguments.empty()) WriteArguments(command, arguments, &keys, w);
  if (subcommands.empty()) return;
  w->Bulk("subcommands");
  w->Map(subcommands.size());
  for (const Command* subcommand : subcommands) WriteDocs(table, *subcommand, w);
}

// Describes those of the named commands that exist, or all commands if none is named.
void Docs(Call& call) {
  std::vector<const Command*> wanted;
  for (const std::string_view name : call.words.subspan(2)) {
    if (const Command* command = Find(call, name)) wanted.push_back(command);
  }
  if (call.words.size() == 2) wanted = AllCommands(call.data.commands);
  call.reply.Map(wanted.size());
  for (const Command* command : wanted) WriteDocs(call.data.commands, *command, &call.reply);
}

// ---- COMMAND GETKEYS ----

// Writes the keys of the command behind COMMAND GETKEYS, with what it does with them or without.
void WriteKeys(Call& call, bool with_uses) {
  const auto words = call.words.subspan(2);
  const Command* command = call.data.commands.FindCalled(words);
  if (command == nullptr) return call.reply.Error("ERR Invalid command specified");
  if (!command->has_keys() || HasUse(command->keys[0].use, KeyUse::kNotKey)) {
    return call.reply.Error("ERR The command has no key arguments");
  }
  if (!command->Fits(words.size())) {
    return call.reply.Error("ERR Invalid number of arguments specified for command");
  }
  std::vector<FoundKey> positions;
  // EVAL and its like may have no keys, and a number that cannot be right is taken for none.
  if (!FindKeys(*command, words, &positions)) positions.clear();
  if (positions.empty() && !command->Has(CommandFlag::kNoMandatoryKeys)) {
    return call.reply.Error("ERR Invalid arguments specified for command");
  }
  call.reply.Array(positions.size());
  for (const FoundKey& key : positions) {
    if (with_uses) call.reply.Array(2);
    call.reply.Bulk(words[key.at]);
    if (!with_uses) continue;
    Names uses;
    for (const auto& [use, name] : kUseNames) {
      if (HasUse(key.use, use)) uses.push_back(name);
    }
    WriteSimple(uses, &call.reply);
  }
}

void GetKeys(Call& call) { WriteKeys(call, false); }
void GetKeysAndFlags(Call& call) { WriteKeys(call, true); }

// ---- COMMAND LIST ----

// COMMAND LIST [FILTERBY MODULE | ACLCAT | PATTERN value]. There are no modules.
void CommandList(Call& call) {
  const auto filter = call.words.subspan(2);
  const bool filtered = filter.size() == 3 && IsWord(filter[0], "filterby");
  const std::string kind = filtered ? Lower(filter[1]) : "";
  if (!filter.empty() && kind != "pattern" && kind != "module" && kind != "aclcat") {
    return call.reply.Error(kSyntaxError);
  }
  const std::string value = filtered ? Lower(filter[2]) : "";
  Names names;
  for (const Command& row : call.data.commands.rows()) {
    const bool wanted = filter.empty() || (kind == "pattern" && GlobMatches(value, row.name)) ||
                        (kind == "aclcat" && IsInCategory(row, value));
    if (wanted) names.push_back(row.name);
  }
  call.reply.Array(names.size());
  for (const std::string_view name : names) call.reply.Bulk(name);
}

using enum CommandFlag;
using enum Category;
using enum KeyUse;

// clang-format off
constexpr Command kCommandCommands[] = {
    {"command", -1, kLoading | kStale, kConnection, "2.8.13", InfoOfAll, "Describes commands.", {},
     "", "nondeterministic_output_order"},
    {"command|count", 2, kLoading | kStale, kConnection, "2.8.13", Count, "Return the number of commands.",
     {}, "COUNT"},
    {"command|docs", -2, kLoading | kStale, kConnection, "7.0.0", Docs,
     "Return the documentation of the given commands, or of all.", {}, "DOCS [<name> ...]",
     "nondeterministic_output_order"},
    {"command|getkeys", -3, kLoading | kStale, kConnection, "2.8.13", GetKeys,
     "Return the key arguments of a command.", {}, "GETKEYS <command> [<arg> ...]"},
    {"command|getkeysandflags", -3, kLoading | kStale, kConnection, "7.0.0", GetKeysAndFlags,
     "Return the key arguments of a command with their access flags.", {}, "GETKEYSANDFLAGS <command> [<arg> ...]"},
    {"command|help", 2, kLoading | kStale, kConnection, "5.0.0", WriteHelp, "Print this help.", {},
     "HELP"},
    {"command|info", -2, kLoading | kStale, kConnection, "2.8.13", CommandInfo,
     "Return the arity, flags and key positions of the given commands, or of all.", {}, "INFO [<name> ...]",
     "nondeterministic_output_order"},
    {"command|list", -2, kLoading | kStale, kConnection, "7.0.0", CommandList, "List the command names.",
     {}, "LIST [FILTERBY (MODULE|ACLCAT|PATTERN) <value>]", "nondeterministic_output_order"},
};
// clang-format on

}  // namespace

std::span<const Command> CommandCommands() { return kCommandCommands; }

}  // namespace gossamer
