// What an engine does by itself. How it replies is compared with Valkey in
// tests/core/commands/scripts_test.cc.
#include "core/scripting/script_engine.h"

#include <gtest/gtest.h>

#include <cstdlib>
#include <memory>
#include <new>
#include <string>
#include <vector>

namespace gossamer {
namespace {

constexpr ServerNames kNames = {"test", "9.1.0", "7.2.4"};

// A host whose only command returns its arguments joined.
struct JoiningHost : ScriptHost {
  void RunCommand(std::span<const std::string_view> words, int /*protocol*/,
                  std::string* reply) override {
    if (words[0] == "throw") throw std::bad_alloc();
    std::string text;
    for (const std::string_view word : words) text += word;
    *reply += "+" + text + "\r\n";
  }
  std::optional<bool> MayRun(std::span<const std::string_view> /*words*/) override { return true; }
  void Log(ScriptLogLevel level, std::string_view text) override {
    log += std::to_string(static_cast<int>(level)) + std::string(text) + ";";
  }
  void TellOfChanges(bool /*file*/, bool /*replicas*/) override {}
  std::string_view WhyEnd(uint64_t steps) override {
    return steps >= most_steps ? "ERR enough" : "";
  }
  Duration Elapsed() override { return Millis(1500); }

  std::string log;
  uint64_t most_steps = UINT64_MAX;
};

struct Engine {
  explicit Engine(size_t most_bytes = size_t{1} << 20)
      : engine(ScriptEngine::Kind::kScripts, kNames, most_bytes) {}

  std::string operator()(std::string_view script) {
    const absl::StatusOr<int> reference = engine.CompileScript(script);
    if (!reference.ok()) return std::string(reference.status().message());
    std::string reply;
    engine.Run(*reference, {"name", {}, {}, 2, 7, insecure}, &host, &reply);
    engine.Forget(*reference);
    return reply;
  }

  ScriptEngine engine;
  JoiningHost host;
  bool insecure = false;
};

TEST(ScriptEngine, MemoryHasALimit) {
  Engine run;
  const std::string none = "-ERR not enough memory\r\n";
  EXPECT_EQ(run("return #string.rep('x', 2 ^ 21)"), none);
  EXPECT_EQ(run("local t = {} for i = 1, 2 ^ 20 do t[i] = i end return #t"), none);
  // What it could not get it does not keep.
  EXPECT_EQ(run("return #string.rep('x', 2 ^ 17)"), ":131072\r\n");
  EXPECT_EQ(run("return pcall(string.rep, 'x', 2 ^ 21) and 1 or 2"), ":2\r\n");
}

// Defines `wide`, which refers to one string of 16 KiB `count` times, and `deep`, which has 2^60
// leaves.
std::string SharedValues(int count) {
  return "local text, wide, deep = string.rep('x', 2 ^ 14), {}, {1} for i = 1, " +
         std::to_string(count) + " do wide[i] = text end for i = 1, 60 do deep = {deep, deep} end ";
}

TEST(ScriptEngine, BuffersOfLibrariesCountAgainstTheLimit) {
  Engine run;
  for (const char* call : {"cjson.encode(wide)", "cjson.encode(deep)", "cmsgpack.pack(wide)",
                           "struct.pack(string.rep('c0', #wide), unpack(wide))",
                           "redis.log(0, unpack(wide))", "load(function() return text end)"}) {
    // The place in the script shows that the buffer was refused, not Lua's copy of it.
    EXPECT_EQ(run(SharedValues(200) + call + " return 1"),
              "-ERR not enough memory script: name, on @user_script:1.\r\n")
        << call;
  }
  EXPECT_EQ(run.host.log.size(), 0u);
  EXPECT_EQ(run(SharedValues(20) + "return #cjson.encode(wide)"), ":327741\r\n");
  EXPECT_EQ(run("collectgarbage() return 1"), ":1\r\n");
  EXPECT_LT(run.engine.memory_bytes(), size_t{100} << 10);
}

TEST(ScriptEngine, ReplyCountsAgainstTheLimit) {
  Engine run;
  for (const char* value : {"wide", "deep", "{map = wide}", "{set = {[wide] = true}}",
                            "each({ok = text})", "each({err = text})", "each({big_number = text})",
                            "each({verbatim_string = {string = text}})", "cycle"}) {
    EXPECT_EQ(run(SharedValues(200) +
                  "local cycle = {} cycle[1], cycle[2] = cycle, cycle local function each(value) "
                  "for i = 1, #wide do wide[i] = value end return wide end return " +
                  value),
              "-ERR the reply of the script exceeds the memory limit of scripts\r\n")
        << value;
  }
}

TEST(ScriptEngine, RefusedReplyIsNotBuilt) {
  Engine run(size_t{1} << 30);
  const absl::StatusOr<int> script = run.engine.CompileScript(SharedValues(1) + "return deep");
  ASSERT_TRUE(script.ok());
  std::string reply = "+before\r\n";
  run.engine.Run(*script, {}, &run.host, &reply);
  EXPECT_TRUE(reply.starts_with("+before\r\n-ERR the reply of the script exceeds"));
  EXPECT_LT(reply.capacity(), size_t{4} << 20);
}

TEST(ScriptEngine, LargeReplyIsWholeAndTakesThePlaceOfGarbage) {
  Engine run(size_t{8} << 20);
  std::string wide = "*100\r\n";
  for (int i = 0; i < 100; ++i) wide += "$16384\r\n" + std::string(16384, 'x') + "\r\n";
  const std::string reply = run(SharedValues(100) +
                                "local garbage = {} for i = 1, 400 do garbage[i] = text .. i end "
                                "return {wide, {ok = 'between'}, wide}");
  EXPECT_TRUE(reply == "*3\r\n" + wide + "+between\r\n" + wide) << reply.substr(0, 100);
}

TEST(ScriptEngine, DescriptionsOfFunctionsCountAgainstTheLimit) {
  ScriptEngine engine(ScriptEngine::Kind::kLibraries, kNames, size_t{1} << 20);
  const auto functions = engine.LoadLibrary(
      "#!lua name=x\nlocal text = ('x'):rep(2 ^ 14) for i = 1, 200 do redis.register_function{"
      "function_name = 'f' .. i, description = text, callback = function() end} end");
  EXPECT_EQ(functions.status().message(), "Error registering functions: ERR not enough memory");
}

TEST(ScriptEngine, EveryFunctionThatMatchesRefusesDeepPatterns) {
  Engine run;
  const std::string patterns = "local deep, long = ('a?'):rep(8001), ('a'):rep(9000) ";
  for (const char* call :
       {"find('a', deep)", "find('a', deep, 1, false)", "match('a', deep, 1, 1)",
        "gsub('a', deep, '', 1)", "gmatch('a', deep, 1, 1)", "gfind('a', deep, 1, 1)"}) {
    EXPECT_NE(run(patterns + "return string." + call).find("pattern too complex"),
              std::string::npos)
        << call;
  }
  EXPECT_EQ(run(patterns + "return deep:find(deep, 1, true)"), ":1\r\n");
  // Neither a long literal nor the deepest pattern that is allowed is refused.
  EXPECT_EQ(run(patterns + "return {long:find(long), (long:gsub(long, 'b', 1))}"),
            "*2\r\n:1\r\n$1\r\nb\r\n");
  EXPECT_EQ(run(patterns + "return #long:match(deep:sub(3))"), ":8000\r\n");
}

TEST(ScriptEngine, RefusesCodeThatCouldOverflowTheLexer) {
  // Pages that are never written take no memory.
  constexpr size_t kBytes = (size_t{1} << 30) + 1;
  const std::unique_ptr<char, void (*)(void*)> code(static_cast<char*>(std::calloc(kBytes, 1)),
                                                    std::free);
  ASSERT_NE(code, nullptr);
  Engine run;
  EXPECT_EQ(run({code.get(), kBytes}),
            "Error compiling script (new function): the code is too long");
  EXPECT_EQ(run("return [==[a]]b]==]"), "$4\r\na]]b\r\n");
}

TEST(ScriptEngine, ProxiesWorkAsInLua) {
  Engine run;
  run.insecure = true;
  EXPECT_EQ(run("local a = newproxy(true) getmetatable(a).__len = function() return 7 end "
                "return {#newproxy(a), type(newproxy()), getmetatable(newproxy(false)) == nil}"),
            "*3\r\n:7\r\n$8\r\nuserdata\r\n:1\r\n");
  for (const char* script : {"newproxy('')", "newproxy(1)", "newproxy(setmetatable({}, {}))"}) {
    EXPECT_NE(run(script).find("boolean or proxy expected"), std::string::npos) << script;
  }
  EXPECT_EQ(run("local n = 0 local function make() getmetatable(newproxy(true)).__gc = "
                "function() n = n + 1 end end make() make() collectgarbage() return n"),
            ":2\r\n");
}

TEST(ScriptEngine, FinalizersDoNotOutliveTheirScript) {
  // Garbage above half of the limit is collected before the engine does anything else.
  for (const char* ending :
       {"return 1", "error('x')", "local t = {} for i = 1, 2 ^ 15 do t[i] = i end return 1"}) {
    const std::string script =
        "local proxy = newproxy(true) getmetatable(proxy).__gc = function() "
        "redis.log(0, 'late') redis.call('x') error('late') end " +
        std::string(ending);
    Engine run;
    run.insecure = true;
    run(script);
    EXPECT_EQ(run("collectgarbage() return 2"), ":2\r\n") << ending;
    EXPECT_EQ(run.host.log, "") << ending;
    // This one is left for lua_close.
    run(script);
  }
}

TEST(ScriptEngine, FinalizerMayCallCommandsInTheMiddleOfAnother) {
  Engine run;
  run.insecure = true;
  EXPECT_EQ(run("local calls, wrong = 0, 0 local function arm() getmetatable(newproxy(true)).__gc "
                "= function() calls = calls + 1 redis.call('inner') arm() end end arm() "
                "for i = 1, 20000 do "
                "if redis.call('a', i, 'b').ok ~= 'a' .. i .. 'b' then wrong = wrong + 1 end end "
                "return {calls > 10, wrong}"),
            "*2\r\n:1\r\n:0\r\n");
}

TEST(ScriptEngine, SetfenvDoesNotReachALibraryThatIsLoadedLater) {
  ScriptEngine engine(ScriptEngine::Kind::kLibraries, kNames, size_t{1} << 20);
  const auto functions = engine.LoadLibrary(
      "redis.register_function('f', function() setfenv(0, {call = redis.call}) end)");
  ASSERT_TRUE(functions.ok());
  JoiningHost host;
  std::string reply;
  engine.Run(functions->front().reference, {"f", {}, {}, 2, 0, true}, &host, &reply);
  EXPECT_EQ(reply, "$-1\r\n");
  EXPECT_EQ(engine.LoadLibrary("call('x')").status().message(),
            "Error registering functions: ERR user_function:1: Script attempted to access "
            "nonexistent global variable 'call'");
}

TEST(ScriptEngineDeathTest, ExceptionOfACommandIsNotSwallowed) {
  Engine run;
  EXPECT_DEATH(run("pcall(redis.call, 'throw') return 1"), "bad_alloc");
}

TEST(ScriptEngine, LeavesNothingToTheNextScript) {
  Engine run;
  const std::string refused = "Attempt to modify a readonly table";
  for (const char* script :
       {"a = 1", "rawset(_G, 'a', 1)", "string.a = 1", "rawset(string, 'a', 1)",
        "table.insert(math, 1)", "setmetatable(redis, {})", "getmetatable('').__index.a = 1",
        "getmetatable(_G).__index = {}", "os.clock = nil", "for k, v in pairs(_G) do _G[k] = 1 end",
        "local f = pairs(redis) local t = select(2, pairs(redis)) t.call = 1"}) {
    const std::string reply = run(script);
    EXPECT_TRUE(reply.find(refused) != std::string::npos ||
                reply.find("attempt to index") != std::string::npos)
        << script << ": " << reply;
  }
  // Options of libraries and numbers of a generator begin anew.
  run("cjson.encode_max_depth(1) math.random()");
  EXPECT_EQ(run("return cjson.encode_max_depth()"), ":1000\r\n");
  const std::string number = run("return math.random(2 ^ 30)");
  EXPECT_EQ(run("return math.random(2 ^ 30)"), number);
  EXPECT_EQ(run("collectgarbage('stop') return KEYS and 1"), ":1\r\n");
}

TEST(ScriptEngine, ReadOnlyLibrariesCanBeIterated) {
  Engine run;
  EXPECT_EQ(run("local n = 0 for name in pairs(bit) do n = n + 1 end return n"), ":12\r\n");
  EXPECT_EQ(run("for name, value in pairs(os) do return name .. type(value) end"),
            "$13\r\nclockfunction\r\n");
  EXPECT_EQ(run("return tostring(os.clock())"), "$3\r\n1.5\r\n");
}

TEST(ScriptEngine, EndsWhatTakesTooLong) {
  Engine run;
  run.host.most_steps = 300'000;
  for (const char* script :
       {"while true do end", "while true do pcall(function() while true do end end) end",
        "local f = coroutine.wrap(function() while true do end end) f()"}) {
    EXPECT_TRUE(run(script).starts_with("-ERR enough")) << script;
  }
  EXPECT_EQ(run("return 1"), ":1\r\n");
}

TEST(ScriptEngine, EndsWorkThatLuasHookDoesNotSee) {
  Engine run;
  run.host.most_steps = 300'000;
  const std::string definitions =
      "local text, slow = ('a'):rep(60), ('.-'):rep(30) .. 'b' "
      "local function spin() while true do end end "
      "local function tree(depth) for i = 1, depth > 0 and 4 or 0 do "
      "coroutine.resume(coroutine.create(tree), depth - 1) end end ";
  for (const char* script :
       {"tree(30)", "coroutine.resume(coroutine.create(spin)) return 1", "xpcall(spin, spin)",
        "xpcall(error, spin)", "text:find(slow)", "text:match(slow)", "text:gsub(slow, '')",
        "text:gmatch(slow)()", "while true do pcall(string.find, text, slow) end",
        "('('):rep(10000):find('%b()')"}) {
    const std::string reply = run(definitions + "local _ = 0; " + script);
    EXPECT_TRUE(reply.starts_with("-ERR enough")) << script << ": " << reply;
  }
  EXPECT_EQ(run("return select(2, xpcall(function() error('a', 0) end, string.upper))"),
            "$1\r\nA\r\n");
}

TEST(ScriptEngine, OnlyAStoredLibraryMayLoadForLong) {
  ScriptEngine engine(ScriptEngine::Kind::kLibraries, kNames, size_t{1} << 20);
  const char* const code = "for i = 1, 51e6 do end redis.register_function('f', function() end)";
  EXPECT_EQ(engine.LoadLibrary(code).status().message(),
            "Error registering functions: ERR FUNCTION LOAD timeout");
  EXPECT_TRUE(engine.LoadLibrary(code, ScriptEngine::Origin::kStored).ok());
}

TEST(ScriptEngine, NamedArgumentsOfAFunctionIgnoreCase) {
  ScriptEngine engine(ScriptEngine::Kind::kLibraries, kNames, size_t{1} << 20);
  const auto functions = engine.LoadLibrary(
      "redis.register_function{Function_Name='F', CALLBACK=function() end, Flags={'No-Writes'}}");
  ASSERT_TRUE(functions.ok()) << functions.status().message();
  EXPECT_EQ(functions->front().name, "F");
  EXPECT_EQ(functions->front().flags, ScriptFlag::kNoWrites);
}

TEST(ScriptEngine, DeepValuesDoNotEndTheProcess) {
  Engine run(size_t{64} << 20);
  EXPECT_NE(run("local t = {} t[1] = t return t").find("ERR reached lua stack limit"),
            std::string::npos);
  EXPECT_TRUE(run("return cjson.decode(string.rep('[', 100000))").starts_with("-ERR"));
  EXPECT_TRUE(run("cjson.decode_max_depth(2 ^ 30) return cjson.decode(string.rep('[', 100000))")
                  .starts_with("-ERR"));
  EXPECT_TRUE(run("cjson.encode_max_depth(2 ^ 30) local t = {} t[1] = t return cjson.encode(t)")
                  .starts_with("-ERR"));
  EXPECT_TRUE(run("return cmsgpack.unpack(string.rep('\\145', 100000))").starts_with("-ERR"));
  EXPECT_TRUE(run("return string.find('a', string.rep('a?', 100000))").starts_with("-ERR"));
  EXPECT_TRUE(run("return unpack({}, 1, 2 ^ 30)").starts_with("-ERR"));
}

TEST(ScriptEngine, PassesCommandsAndLogLinesToTheHost) {
  Engine run;
  EXPECT_EQ(run("redis.log(redis.LOG_WARNING, 'a', 1) return redis.call('x', 1.5, 'y')"),
            "+x1.5y\r\n");
  EXPECT_EQ(run.host.log, "3a 1;");
}

TEST(ScriptEngine, LibrariesKeepTheirLocals) {
  ScriptEngine engine(ScriptEngine::Kind::kLibraries, kNames, size_t{1} << 20);
  const auto functions = engine.LoadLibrary(
      "#!lua name=x\nlocal n = 0 redis.register_function('f', function(keys, args) n = n + 1 "
      "return n .. keys[1] .. args[1] end)");
  ASSERT_TRUE(functions.ok()) << functions.status().message();
  ASSERT_EQ(functions->size(), 1u);
  JoiningHost host;
  const std::vector<std::string_view> words = {"k", "a"};
  std::string reply;
  for (int i = 0; i < 2; ++i) {
    engine.Run(functions->front().reference,
               {"f", std::span(words).first(1), std::span(words).last(1), 2, 0}, &host, &reply);
  }
  EXPECT_EQ(reply, "$3\r\n1ka\r\n$3\r\n2ka\r\n");
  const std::string wrong(engine.LoadLibrary("#!lua name=x\nredis.call('x')").status().message());
  EXPECT_EQ(wrong,
            "Error registering functions: ERR user_function:2: Script attempted to access "
            "nonexistent global variable 'call'");
}

}  // namespace
}  // namespace gossamer
