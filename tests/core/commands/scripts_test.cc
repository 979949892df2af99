#include <gtest/gtest.h>

#include <fstream>
#include <string>
#include <vector>

#include "core/base/quoted_words.h"
#include "core/base/sha.h"
#include "core/commands/dispatch/dump_loader.h"
#include "core/commands/state/script_cache.h"
#include "tests/core/commands/command_rig.h"

namespace gossamer {
namespace {

// Replies to EVAL without the script's digest, which Valkey 9.1 leaves out of its errors.
std::string Evaluate(CommandRig* rig, std::string_view script) {
  std::string out;
  gossamer::Run(std::vector<std::string_view>{"EVAL", script, "0"}, &rig->data, rig, &rig->session,
                &out);
  constexpr std::string_view kBefore = " script: ";
  constexpr size_t kDigest = 42;  // with what stands between it and the place
  const size_t at = out.rfind(kBefore);
  if (out[0] == '-' && at != std::string::npos) out.erase(at + kBefore.size(), kDigest);
  return out;
}

TEST(Scripts, ReplyAsValkey) {
  std::ifstream file("tests/core/commands/valkey_9_1_scripts.txt");
  std::vector<std::vector<std::string>> rows;
  for (std::string line; std::getline(file, line);) {
    if (line.starts_with('#')) continue;
    ASSERT_TRUE(SplitQuotedWords(line, &rows.emplace_back())) << line;
    ASSERT_EQ(rows.back().size(), 3u) << line;
  }
  ASSERT_GT(rows.size(), 400u);
  for (const size_t protocol : {2, 3}) {
    CommandRig rig;
    rig.session.protocol = static_cast<int>(protocol);
    for (const auto& row : rows) {
      EXPECT_EQ(QuoteWord(Evaluate(&rig, row[0])), QuoteWord(row[protocol - 1])) << row[0];
    }
  }
}

TEST(Scripts, AreReplicatedAsOneTransaction) {
  CommandRig rig;
  rig.Logged();
  EXPECT_EQ(rig(R"x(EVAL "redis.call('SET', KEYS[1], ARGV[1]) redis.call('GET', KEYS[1]) )x"
                R"x(return redis.call('INCR', KEYS[1])" 1 k 5)x"),
            "6");
  EXPECT_EQ(rig.Logged(), "MULTI; SET k 5; INCR k; EXEC");
  EXPECT_EQ(rig(R"x(EVAL "return redis.call('INCR', KEYS[1])" 1 k)x"), "7");
  EXPECT_EQ(rig.Logged(), "INCR k");
  rig(R"x(EVAL "return redis.call('GET', KEYS[1])" 1 k)x");
  EXPECT_EQ(rig.Logged(), "");
  // What ran before an error stays, and is told.
  rig(R"x(EVAL "redis.call('INCR', KEYS[1]) redis.call('NOSUCH')" 1 k)x");
  EXPECT_EQ(rig.Logged(), "INCR k");
  rig(R"x(EVAL "redis.set_repl(redis.REPL_NONE) redis.call('INCR', KEYS[1])" 1 k)x");
  EXPECT_EQ(rig.Logged(), "");
  EXPECT_EQ(rig("INCR k"), "10");
  EXPECT_EQ(rig.Logged(), "INCR k");
}

TEST(Scripts, LeaveTheClientAsItWas) {
  CommandRig rig;
  EXPECT_EQ(rig(R"x(EVAL "redis.setresp(3) redis.call('SELECT', 1) redis.call('SET', 'a', 1)" 0)x"),
            "nil");
  EXPECT_EQ(rig.session.protocol, 2);
  EXPECT_EQ(rig("GET a"), "nil");
  rig("SELECT 1");
  EXPECT_EQ(rig("GET a"), "\"1\"");
  // Nothing waits in a script.
  EXPECT_EQ(rig(R"x(EVAL "return redis.call('BLPOP', 'none', 0)" 0)x"), "nil");
}

TEST(Scripts, MessagesToTheirClientFollowTheReply) {
  CommandRig rig;
  rig("HELLO 3");
  rig("SUBSCRIBE news");
  std::string out;
  gossamer::Run(
      std::vector<std::string_view>{"EVAL", "return redis.call('PUBLISH', 'news', 'a')", "0"},
      &rig.data, &rig, &rig.session, &out);
  EXPECT_EQ(out, ":1\r\n>3\r\n$7\r\nmessage\r\n$4\r\nnews\r\n$1\r\na\r\n");
}

TEST(Scripts, RunInTransactions) {
  CommandRig rig;
  rig("MULTI");
  EXPECT_EQ(rig(R"x(EVAL "return redis.call('INCRBY', KEYS[1], ARGV[1])" 1 k 5)x"), "QUEUED");
  EXPECT_EQ(rig("INCR k"), "QUEUED");
  rig.Logged();
  EXPECT_EQ(rig("EXEC"), "[5, 6]");
  EXPECT_EQ(rig.Logged(), "MULTI; INCRBY k 5; INCR k; EXEC");
}

TEST(Scripts, AreKeptByTheirDigest) {
  CommandRig rig;
  const std::string digest = "e0e1f9fabfc9d4800c877a703b823ac0578ff8db";
  EXPECT_EQ(rig("EVALSHA " + digest + " 0"), "NOSCRIPT No matching script.");
  EXPECT_EQ(rig("EVAL \"return 1\" 0"), "1");
  EXPECT_EQ(rig("EVALSHA E0E1F9FABFC9D4800C877A703B823AC0578FF8DB 0"), "1");
  EXPECT_EQ(rig("SCRIPT EXISTS " + digest + " x"), "[1, 0]");
  for (size_t i = 0; i < ScriptCache::kMaxEvaluated; ++i) {
    rig("EVAL \"return 'x" + std::to_string(i) + "'\" 0");
  }
  EXPECT_EQ(rig("SCRIPT EXISTS " + digest), "[0]");
  EXPECT_EQ(rig.data.scripting.scripts.evicted(), 1u);
  EXPECT_EQ(rig("SCRIPT LOAD \"return 1\""), "\"" + digest + "\"");
  for (size_t i = 0; i < ScriptCache::kMaxEvaluated; ++i) {
    rig("EVAL \"return 'y" + std::to_string(i) + "'\" 0");
  }
  EXPECT_EQ(rig("EVALSHA " + digest + " 0"), "1");
  EXPECT_EQ(rig("SCRIPT SHOW " + digest), "\"return 1\"");
  EXPECT_EQ(rig("SCRIPT FLUSH"), "OK");
  EXPECT_EQ(rig("SCRIPT EXISTS " + digest), "[0]");
}

TEST(Scripts, ReadOnlyOnesWriteNothing) {
  CommandRig rig;
  const std::string refused = "ERR Write commands are not allowed from read-only scripts.";
  EXPECT_TRUE(rig(R"x(EVAL_RO "return redis.call('SET', 'a', 1)" 0)x").starts_with(refused));
  EXPECT_EQ(rig(R"x(EVAL_RO "return redis.pcall('SET', 'a', 1)" 0)x"), refused);
  EXPECT_EQ(rig(R"x(EVAL_RO "return redis.call('EXISTS', 'a')" 0)x"), "0");
  EXPECT_EQ(rig("EVAL_RO \"#!lua\\nreturn 1\" 0"),
            "ERR Can not execute a script with write flag using *_ro command.");
}

TEST(Scripts, ObeyTheStateOfTheNode) {
  CommandRig rig;
  rig("SET a 1");
  rig.data.replica = true;
  const std::string read_only = "READONLY You can't write against a read only replica.";
  EXPECT_EQ(rig(R"x(EVAL "return redis.call('GET', 'a')" 0)x"), "\"1\"");
  EXPECT_EQ(rig(R"x(EVAL "return redis.pcall('SET', 'a', 2)" 0)x"), read_only);
  EXPECT_EQ(rig("EVAL \"#!lua\\nreturn 1\" 0"), read_only);
  EXPECT_EQ(rig("EVAL \"#!lua flags=no-writes\\nreturn 1\" 0"), "1");
  rig.data.complete = false;
  EXPECT_TRUE(rig("EVAL \"return 1\" 0").starts_with("MASTERDOWN"));
  EXPECT_EQ(rig("EVAL \"#!lua flags=no-writes,allow-stale\\nreturn redis.pcall('GET', 'a')\" 0"),
            "ERR Can not execute the command on a stale replica");
  rig.data.replica = false;
  rig.data.complete = true;
  rig.data.options.max_memory = 1;
  EXPECT_EQ(rig(R"x(EVAL "return redis.pcall('SET', 'a', 2)" 0)x"), kOutOfMemory);
  EXPECT_EQ(rig("EVAL \"#!lua\\nreturn 1\" 0"), kOutOfMemory);
  EXPECT_EQ(rig("EVAL \"#!lua flags=allow-oom\\nreturn redis.call('SET', 'a', 2)\" 0"), "OK");
  // A script that has written already goes on.
  EXPECT_EQ(rig(R"x(EVAL "redis.call('DEL', 'a') return redis.call('SET', 'a', 3)" 0)x"), "OK");
}

TEST(Scripts, KeepToTheSlotOfTheirKeys) {
  CommandRig rig({.by_slot = true, .databases = 1, .seed = 1});
  auto routing = std::make_shared<Routing>();
  routing->in_cluster = true;
  routing->myself = 0;
  routing->places = {{"h0:1", "h0:1"}, {"h1:2", "h1:2"}};
  routing->owner.assign(kSlots, 0);
  std::fill(routing->owner.begin() + 10000, routing->owner.end(), uint16_t{1});
  rig.data.routing = routing;
  EXPECT_EQ(rig("EVAL \"return 1\" 1 foo"), "MOVED 12182 h1:2");
  EXPECT_EQ(rig(R"x(EVAL "return redis.pcall('SET', 'hello', 1)" 1 hello)x"), "OK");
  EXPECT_EQ(rig(R"x(EVAL "return redis.pcall('SET', 'foo', 1)" 0)x"),
            "ERR Script attempted to access a non local key in a cluster node");
  EXPECT_EQ(rig(R"x(EVAL "return redis.pcall('SET', 'bar', 1)" 1 hello)x"), "OK");
  EXPECT_EQ(rig(R"x(EVAL "#!lua\nreturn redis.pcall('SET', 'bar', 1)" 1 hello)x"),
            "ERR Script attempted to access keys that do not hash to the same slot");
  EXPECT_EQ(rig("EVAL \"#!lua flags=allow-cross-slot-keys\\n"
                "redis.call('GET', 'hello') return redis.call('SET', 'bar', 1)\" 1 hello"),
            "OK");
  EXPECT_EQ(rig("EVAL \"#!lua flags=no-cluster\\nreturn 1\" 0"),
            "ERR Can not run script on cluster, 'no-cluster' flag is set.");
}

// A rig in which another client speaks while a script is slow.
struct BusyRig : CommandRig {
  bool WhileScriptRuns(Call& /*call*/, uint64_t /*steps*/, RunningScript* running) override {
    running->slow = true;
    for (const std::string_view line : lines) {
      std::vector<std::string> words;
      SplitQuotedWords(line, &words);
      std::string out;
      gossamer::Run(std::vector<std::string_view>(words.begin(), words.end()), &data, this, &other,
                    &out);
      std::string_view rest = out;
      heard.push_back(ShowReply(&rest));
    }
    return --turns > 0;
  }

  Session other;
  std::vector<std::string_view> lines;
  std::vector<std::string> heard;
  int turns = 3;
};

TEST(Scripts, SlowOnesCanBeKilled) {
  BusyRig rig;
  rig.lines = {"PING", "FUNCTION KILL", "SCRIPT KILL"};
  const std::string busy =
      "BUSY Valkey is busy running a script. You can only call SCRIPT KILL or SHUTDOWN NOSAVE.";
  const std::string reply =
      rig("EVAL \"while true do pcall(function() while true do end end) end\" 0");
  EXPECT_TRUE(reply.starts_with("ERR Script killed by user with SCRIPT KILL.")) << reply;
  ASSERT_GE(rig.heard.size(), 3u);
  EXPECT_EQ(rig.heard[0], busy);
  EXPECT_EQ(rig.heard[1], busy);
  EXPECT_EQ(rig.heard[2], "OK");
  EXPECT_EQ(rig("SCRIPT KILL"), "NOTBUSY No scripts in execution right now.");

  BusyRig writer;
  writer.lines = {"SCRIPT KILL"};
  EXPECT_TRUE(writer("EVAL \"redis.call('SET', 'a', 1) while true do end\" 0")
                  .starts_with("ERR The server is shutting down"));
  EXPECT_TRUE(writer.heard.front().starts_with("UNKILLABLE")) << writer.heard.front();
}

// ---- Functions ----

constexpr char kLibrary[] =
    "FUNCTION LOAD \"#!lua name=counts\\nlocal calls = 0 "
    "redis.register_function('Count', function(keys, args) calls = calls + 1 "
    "return redis.call('INCRBY', keys[1], args[1]) end) "
    "redis.register_function{function_name='calls', callback=function() return calls end, "
    "flags={'no-writes'}, description='how often'}\"";

TEST(Functions, RunByName) {
  CommandRig rig;
  EXPECT_EQ(rig(kLibrary), "\"counts\"");
  EXPECT_TRUE(rig.Logged().starts_with("FUNCTION LOAD #!lua name=counts"));
  EXPECT_EQ(rig("FCALL count 1 k 5"), "5");
  EXPECT_EQ(rig.Logged(), "INCRBY k 5");
  EXPECT_EQ(rig("FCALL_RO calls 0"), "1");
  EXPECT_EQ(rig("FCALL_RO count 1 k 5"),
            "ERR Can not execute a script with write flag using *_ro command.");
  EXPECT_EQ(rig("FUNCTION LIST"),
            R"x([["library_name", "counts", "engine", "LUA", "functions", )x"
            R"x([["name", "Count", "description", nil, "flags", []], )x"
            R"x(["name", "calls", "description", "how often", "flags", [no-writes]]]]])x");
  EXPECT_EQ(rig("FUNCTION DELETE counts"), "OK");
  EXPECT_EQ(rig("FCALL count 1 k 5"), "ERR Function not found");
}

TEST(Functions, ConflictingOrInvalidLibrariesAreRejected) {
  CommandRig rig;
  rig(kLibrary);
  EXPECT_EQ(rig(kLibrary), "ERR Library 'counts' already exists");
  EXPECT_EQ(rig("FUNCTION LOAD \"#!lua name=other\\nredis.register_function('COUNT', print)\""),
            "ERR Error registering functions: ERR user_function:2: Script attempted to access "
            "nonexistent global variable 'print'");
  EXPECT_EQ(
      rig("FUNCTION LOAD \"#!lua name=o\\nredis.register_function('COUNT', function() end)\""),
      "ERR Function COUNT already exists");
  // What cannot take the place of a library leaves it there.
  EXPECT_EQ(rig("FUNCTION LOAD REPLACE \"#!lua name=counts\\nreturn 1\""),
            "ERR No functions registered");
  EXPECT_EQ(rig("FCALL calls 0"), "0");
  EXPECT_EQ(rig("FUNCTION LOAD \"#!lua name=endless\\nwhile true do end\""),
            "ERR Error registering functions: ERR FUNCTION LOAD timeout");
}

TEST(Functions, CanBeDumpedAndRestored) {
  CommandRig rig;
  rig(kLibrary);
  std::string dump;
  gossamer::Run(std::vector<std::string_view>{"FUNCTION", "DUMP"}, &rig.data, &rig, &rig.session,
                &dump);
  const size_t head = dump.find("\r\n") + 2;
  const std::string payload = dump.substr(head, dump.size() - head - 2);
  CommandRig other;
  const auto restore = [&](std::string_view policy) {
    return other.Run({"FUNCTION", "RESTORE", payload, policy});
  };
  EXPECT_EQ(restore("APPEND"), "OK");
  EXPECT_EQ(other("FCALL count 1 k 5"), "5");
  EXPECT_EQ(restore("APPEND"), "ERR Library counts already exists");
  EXPECT_EQ(restore("REPLACE"), "OK");
  EXPECT_EQ(other("FCALL calls 0"), "0");
  std::string damaged = payload;
  damaged[5] ^= 1;
  EXPECT_EQ(other.Run({"FUNCTION", "RESTORE", damaged}),
            "ERR DUMP payload version or checksum are wrong");
  // Payloads of keys have no library.
  other("SET a 1");
  std::string key;
  gossamer::Run(std::vector<std::string_view>{"DUMP", "a"}, &other.data, &other, &other.session,
                &key);
  EXPECT_TRUE(other.Run({"FUNCTION", "RESTORE", key.substr(5, key.size() - 7)})
                  .starts_with("ERR failed loading functions payload"));
}

TEST(ReadOnlyTablesTest, RawAccessSeesTheirContents) {
  CommandRig r;
  EXPECT_EQ(
      r.Run({"EVAL",
             "return {type(rawget(_G, 'KEYS')), type(rawget(_G, 'none')), type((next(math)))}",
             "0"}),
      R"(["table", "nil", "string"])");
}

TEST(Scripts, AMemoryLimitEvictsOnlyThoseOfEval) {
  CommandRig rig;
  ScriptCache& scripts = rig.data.scripting.scripts;
  const auto body = [](int number) {
    return "return " + std::to_string(number) + " --" + std::string(10'000, 'x');
  };
  const auto cached = [&](int number) {
    return scripts.Find(TextOf(Sha1(body(number)))) != nullptr;
  };
  scripts.Limit(25'000);
  for (const int number : {1, 2}) rig.Run({"EVAL", body(number), "0"});
  for (const int number : {7, 8, 9}) rig.Run({"SCRIPT", "LOAD", body(number)});
  EXPECT_EQ(scripts.evicted(), 0U);
  for (const int number : {1, 3}) rig.Run({"EVAL", body(number), "0"});
  EXPECT_TRUE(cached(1) && !cached(2) && cached(3));
  scripts.Limit(1);
  EXPECT_EQ(scripts.size(), 3U);
  EXPECT_EQ(rig.Run({"EVAL", body(4), "0"}), "4");
  EXPECT_TRUE(cached(4) && cached(7) && cached(8) && cached(9));
}

}  // namespace
}  // namespace gossamer
