#include "core/commands/table/command_table.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <fstream>
#include <iterator>
#include <set>

#include "core/base/strings.h"
#include "core/commands/table/command_syntax.h"
#include "nlohmann/json.hpp"
#include "tests/core/commands/command_rig.h"

namespace gossamer {
namespace {

using nlohmann::json;

json ToJson(std::string_view* bytes) {
  const char type = (*bytes)[0];
  if (type != '*') {
    const bool number = type == ':';
    std::string shown = ShowReply(bytes);
    if (number) return std::stoll(shown);
    return type == '$' ? shown.substr(1, shown.size() - 2) : shown;
  }
  const size_t end = bytes->find("\r\n");
  const int count = std::stoi(std::string(bytes->substr(1, end - 1)));
  bytes->remove_prefix(end + 2);
  json items = json::array();
  for (int i = 0; i < count; ++i) items.push_back(ToJson(bytes));
  return items;
}

std::set<std::string> SetOf(const json& items) { return {items.begin(), items.end()}; }

// A map that came as a flat array.
json MapOf(const json& flat) {
  if (!flat.is_array() || flat.size() % 2 != 0) return flat;
  json map = json::object();
  for (size_t i = 0; i < flat.size(); i += 2) {
    map[flat[i].get<std::string>()] =
        flat[i] == "flags" ? json(SetOf(flat[i + 1])) : MapOf(flat[i + 1]);
  }
  return map;
}

void Compare(const json& ours, const json& valkeys) {
  const std::string name = valkeys[0];
  ASSERT_EQ(ours[0], name);
  for (const size_t field : {1, 3, 4, 5}) EXPECT_EQ(ours[field], valkeys[field]) << name;
  EXPECT_EQ(SetOf(ours[2]), SetOf(valkeys[2])) << name;
  EXPECT_EQ(SetOf(ours[6]), SetOf(valkeys[6])) << name;
  EXPECT_EQ(SetOf(ours[7]), SetOf(valkeys[7])) << name;
  ASSERT_EQ(ours[8].size(), valkeys[8].size()) << name;
  for (size_t i = 0; i < ours[8].size(); ++i) {
    json wanted = valkeys[8][i];
    wanted.erase("notes");
    wanted["flags"] = SetOf(wanted["flags"]);
    json got = MapOf(ours[8][i]);
    for (const char* part : {"begin_search", "find_keys"}) {
      if (got[part]["spec"].empty()) got[part]["spec"] = json::object();
    }
    EXPECT_EQ(got, wanted) << name;
  }
}

// valkey_9_2_command.json is the reply of Valkey 9.2.2 to COMMAND.
TEST(CommandTable, HasTheShapeOfValkeysCommands) {
  std::ifstream file("tests/core/commands/valkey_9_2_command.json");
  const json valkeys = json::parse(file);
  CommandRig rig;
  std::map<std::string, json> ours;
  const auto add = [&ours](const json& command, const auto& self) -> void {
    ours[command[0]] = command;
    for (const json& subcommand : command[9]) self(subcommand, self);
  };
  std::string out;
  const std::vector<std::string_view> words = {"COMMAND"};
  gossamer::Run(words, &rig.data, &rig, &rig.session, &out);
  std::string_view rest = out;
  for (const json& command : ToJson(&rest)) add(command, add);
  size_t compared = 0;
  const auto compare = [&](const json& command, const auto& self) -> void {
    const std::string name = command[0];
    ASSERT_TRUE(ours.contains(name)) << name;
    Compare(ours[name], command);
    ++compared;
    for (const json& subcommand : command[9]) self(subcommand, self);
  };
  for (const json& command : valkeys) compare(command, compare);
  for (const char* own : {"cluster|canremove", "cluster|explain", "cluster|sync"})
    EXPECT_EQ(ours.erase(own), 1u) << own;
  EXPECT_EQ(compared, ours.size());
  EXPECT_GT(compared, 390u);
}

TEST(CommandTable, WhatIsNotServedStandsInTheManual) {
  std::ifstream file("tools/manual/server/differences.md");
  const std::string manual = Lower(std::string(std::istreambuf_iterator<char>(file), {}));
  CommandRig rig;
  for (const auto& row : rig.data.commands.rows()) {
    if (row.run != nullptr || row.container) continue;
    std::string name(row.name);
    std::ranges::replace(name, '|', ' ');
    EXPECT_NE(manual.find("`" + name + "`"), std::string::npos) << name;
  }
  EXPECT_NE(rig("LOLWUT").find("Valkey ver. 9.2"), std::string::npos);
}

std::string KeysOf(std::string_view line) {
  CommandRig rig;
  return rig("COMMAND GETKEYS " + std::string(line));
}

TEST(CommandTable, FindsKeys) {
  EXPECT_EQ(KeysOf("GET a"), R"(["a"])");
  EXPECT_EQ(KeysOf("MSET a 1 b 2"), R"(["a", "b"])");
  EXPECT_EQ(KeysOf("BLPOP a b 0"), R"(["a", "b"])");
  EXPECT_EQ(KeysOf("EVAL s 2 a b c"), R"(["a", "b"])");
  EXPECT_EQ(KeysOf("EVAL s 9 a"), "[]");
  EXPECT_EQ(KeysOf("MSETEX 2 a 1 b 2 EX 5"), R"(["a", "b"])");
  EXPECT_EQ(KeysOf("XREADGROUP COUNT 1 GROUP streams streams STREAMS a >"), R"(["a"])");
  EXPECT_EQ(KeysOf("XREAD COUNT 1 STREAMS a b 0 0"), R"(["a", "b"])");
  EXPECT_EQ(KeysOf("GEORADIUS a 1 1 1 km STORE b"), R"(["a", "b"])");
  EXPECT_EQ(KeysOf("GEORADIUS a 1 1 1 km STORE b STORE c"), R"(["a", "c"])");
  EXPECT_EQ(KeysOf("GEORADIUS a 1 1 1 km STORE b STOREDIST c"), R"(["a", "c"])");
  EXPECT_EQ(KeysOf("GEORADIUS a 1 1 1 km STOREDIST b STORE c"), R"(["a", "c"])");
  EXPECT_EQ(KeysOf("MIGRATE h 1 a 0 5"), R"(["a"])");
  EXPECT_EQ(KeysOf("MIGRATE h 1 '' 0 5 KEYS a b"), R"(["a", "b"])");
  EXPECT_EQ(KeysOf("OBJECT ENCODING a"), R"(["a"])");
  EXPECT_EQ(KeysOf("SORT a LIMIT 0 1 STORE b STORE c DESC"), R"(["a", "c"])");
  EXPECT_EQ(KeysOf("ZINTERSTORE d 2 a b"), R"(["d", "a", "b"])");
  EXPECT_EQ(KeysOf("PFMERGE a"), R"(["a"])");
  EXPECT_EQ(KeysOf("EXEC IFEQ a nx NX b IFNE xx c XX d"), R"(["a", "b", "xx", "d"])");
  EXPECT_EQ(KeysOf("EXEC NX a IFEQ b"), "[]");
  EXPECT_EQ(KeysOf("PING x"), "ERR The command has no key arguments");
}

TEST(CommandTable, AValueThatLooksLikeAKeywordHidesNoKey) {
  EXPECT_EQ(KeysOf("SORT a STORE store DESC"), R"(["a", "store"])");
  EXPECT_EQ(KeysOf("SORT a STORE b BY store DESC"), R"(["a", "b"])");
  EXPECT_EQ(KeysOf("GEORADIUS a 1 1 1 km STORE storedist ASC"), R"(["a", "storedist"])");
  EXPECT_EQ(KeysOf("MIGRATE h 1 '' 0 5 KEYS a keys b"), R"(["a", "keys", "b"])");
  EXPECT_EQ(KeysOf("MIGRATE h 1 '' 0 5 KEYS '' b"), R"(["", "b"])");
  EXPECT_EQ(KeysOf("MIGRATE h 1 '' 0 5 AUTH2 keys b"), R"([""])");
  EXPECT_EQ(KeysOf("XREADGROUP COUNT 1 GROUP streams c STREAMS a >"), R"(["a"])");
}

TEST(CommandTable, ARenamedCommandLosesItsOriginalName) {
  CommandRig rig({.by_slot = false}, {{"get", "fetch"}, {"keys", ""}});
  EXPECT_EQ(rig("SET a 1"), "OK");
  EXPECT_EQ(rig("FeTcH a"), "\"1\"");
  EXPECT_EQ(rig("GET a"), "ERR unknown command 'GET', with args beginning with: 'a' ");
  EXPECT_EQ(rig("KEYS *"), "ERR unknown command 'KEYS', with args beginning with: '*' ");
}

TEST(CommandTable, AReplayedWriteKeepsItsMeaningWhenAnotherCommandHasItsName) {
  CommandRig rig({.by_slot = false}, {{"set", "oldset"}, {"setnx", "set"}});
  EXPECT_EQ(rig("SET a 1"), "1");
  EXPECT_THAT(rig.Logged(), testing::StartsWith("setnx a 1"));
  rig.session.from_primary = true;
  EXPECT_EQ(rig("SET a 2"), "OK");
  EXPECT_EQ(rig("GET a"), "\"2\"");
}

int FewestArguments(const ArgumentSyntax& syntax) {
  if (syntax.optional) return 0;
  int count = syntax.parts.empty() && syntax.type != "pure-token" ? 1 : 0;
  if (syntax.type == "oneof") count = INT16_MAX;
  for (const ArgumentSyntax& part : syntax.parts)
    count = syntax.type == "oneof" ? std::min(count, FewestArguments(part))
                                   : count + FewestArguments(part);
  return count + (syntax.token.empty() ? 0 : 1);
}

TEST(CommandSyntaxTest, HasTheTypesAndBlocksOfValkey) {
  const CommandRig r;
  const std::vector<ArgumentSyntax> arguments = ArgumentsOf(*r.data.commands.Find("hexpireat"));
  ASSERT_EQ(arguments.size(), 4u);
  EXPECT_EQ(arguments[1].type, "unix-time");
  EXPECT_EQ(arguments[3].token, "FIELDS");
  EXPECT_EQ(arguments[3].parts.size(), 2u);
}

TEST(CommandSyntaxTest, AgreesWithTheArityOfEveryCommand) {
  const CommandRig r;
  for (const Command& command : r.data.commands.rows()) {
    if (command.container || command.run == nullptr) continue;
    const int fewest =
        (IsSubcommand(command) ? 2 : 1) +
        FewestArguments({.name = "", .type = "pure-token", .parts = ArgumentsOf(command)});
    EXPECT_TRUE(command.Fits(static_cast<size_t>(fewest))) << command.name << ": " << fewest;
  }
}

}  // namespace
}  // namespace gossamer
