// EVAL and its neighbours run scripts, SCRIPT looks after those that are kept. SOURCE: Valkey 9.1,
// eval.c.
#include <optional>
#include <span>
#include <string>

#include "core/base/sha.h"
#include "core/base/strings.h"
#include "core/commands/dispatch/call.h"
#include "core/commands/dispatch/help.h"
#include "core/commands/dispatch/script_runs.h"
#include "core/commands/table/families.h"

namespace gossamer {
namespace {

constexpr std::string_view kNoScriptFound = "NOSCRIPT No matching script.";

void Run(Call& call, const CachedScript& script, std::string_view digest, size_t keys) {
  RunScript(call,
            {&call.data.scripting.scripts.engine(), script.reference, digest, script.flags, false},
            keys);
}

void Eval(Call& call) {
  const std::optional<size_t> keys = ReadKeyCount(call, kNotInteger);
  if (!keys) return;
  const std::string digest = TextOf(Sha1(call.words[1]));
  const CachedScript* script = call.data.scripting.scripts.Use(digest);
  if (script == nullptr) {
    absl::StatusOr<const CachedScript*> added =
        call.data.scripting.scripts.Add(digest, call.words[1]);
    if (!added.ok()) return call.reply.Error("ERR " + std::string(added.status().message()));
    script = *added;
  }
  Run(call, *script, digest, *keys);
}

void EvalSha(Call& call) {
  constexpr size_t kDigestLetters = 40;
  if (call.words[1].size() != kDigestLetters) return call.reply.Error(kNoScriptFound);
  const std::optional<size_t> keys = ReadKeyCount(call, kNotInteger);
  if (!keys) return;
  const std::string digest = Lower(call.words[1]);
  const CachedScript* const script = call.data.scripting.scripts.Use(digest);
  if (script == nullptr) return call.reply.Error(kNoScriptFound);
  Run(call, *script, digest, *keys);
}

void ScriptLoad(Call& call) {
  ScriptCache& scripts = call.data.scripting.scripts;
  const std::string digest = TextOf(Sha1(call.words[2]));
  if (scripts.Find(digest) == nullptr) {
    const auto added = scripts.Add(digest, call.words[2], /*keep=*/true);
    if (!added.ok()) return call.reply.Error("ERR " + std::string(added.status().message()));
  }
  scripts.Keep(digest);
  call.reply.Bulk(digest);
}

void ScriptExists(Call& call) {
  call.reply.Array(call.words.size() - 2);
  for (const std::string_view digest : call.words.subspan(2)) {
    call.reply.Integer(call.data.scripting.scripts.Find(digest) == nullptr ? 0 : 1);
  }
}

void ScriptShow(Call& call) {
  const CachedScript* const script = call.data.scripting.scripts.Find(call.words[2]);
  script == nullptr ? call.reply.Error(kNoScriptFound) : call.reply.Bulk(script->body);
}

void ScriptFlush(Call& call) {
  const bool known =
      call.words.size() == 2 ||
      (call.words.size() == 3 && (IsWord(call.words[2], "sync") || IsWord(call.words[2], "async")));
  if (!known) return call.reply.Error("ERR SCRIPT FLUSH only support SYNC|ASYNC option");
  call.data.scripting.scripts.Clear();
  call.reply.Simple("OK");
}

// There is no debugger, so that it can only be turned off.
void ScriptDebug(Call& call) {
  if (IsWord(call.words[2], "no")) return call.reply.Simple("OK");
  const bool known = IsWord(call.words[2], "yes") || IsWord(call.words[2], "sync");
  call.reply.Error(known ? "ERR The script debugger is not supported by this build"
                         : "ERR Use SCRIPT DEBUG YES/SYNC/NO");
}

using enum CommandFlag;
using enum Category;
using enum KeyUse;

// clang-format off
constexpr Command kScriptCommands[] = {
    {"eval", -3, kNoScript | kStale | kSkipMonitor | kNoMandatoryKeys | kMovableKeys, kScripting,
     "2.6.0", Eval, 
     "Runs a Lua script with the given keys and arguments.", {KeysCountedAt(2, kReadWrite | kAccess | kUpdate)}},
    {"eval_ro", -3,
     kReadOnly | kNoScript | kStale | kSkipMonitor | kNoMandatoryKeys | kMovableKeys, kScripting,
     "7.0.0", Eval, 
     "Runs a read-only Lua script.", {KeysCountedAt(2, kRead | kAccess)}},
    {"evalsha", -3, kNoScript | kStale | kSkipMonitor | kNoMandatoryKeys | kMovableKeys,
     kScripting, "2.6.0", EvalSha, 
     "Runs a cached script by its SHA-1 digest.", {KeysCountedAt(2, kReadWrite | kAccess | kUpdate)}},
    {"evalsha_ro", -3,
     kReadOnly | kNoScript | kStale | kSkipMonitor | kNoMandatoryKeys | kMovableKeys, kScripting,
     "7.0.0", EvalSha, 
     "Runs a read-only Lua script.", {KeysCountedAt(2, kRead | kAccess)}},
    {"script", -2, kNoFlags, kNone, "2.6.0", WriteHelp, "Manages the script cache."},
    {"script|debug", -3, kNoScript, kScripting, "3.2.0", ScriptDebug,
     "Accepts only NO, as there is no script debugger.", {}, "DEBUG NO"},
    {"script|exists", -3, kNoScript | kStale, kScripting, "2.6.0", ScriptExists,
     "Checks by SHA-1 digest whether scripts are cached.", {}, "EXISTS <sha1> [<sha1> ...]",
     "request_policy:all_shards response_policy:agg_logical_and"},
    {"script|flush", -2, kNoScript | kStale, kScripting, "2.6.0", ScriptFlush,
     "Empties the script cache.", {}, "FLUSH [ASYNC|SYNC]",
     "request_policy:all_nodes response_policy:all_succeeded"},
    {"script|help", 2, kLoading | kStale, kScripting, "5.0.0", WriteHelp,
     "Print this help.", {}, "HELP"},
    {"script|kill", 2, kNoScript | kAllowBusy, kScripting, "2.6.0", KillScript,
     "Stops the running script, unless it has already written.", {}, "KILL",
     "request_policy:all_shards response_policy:one_succeeded"},
    {"script|load", 3, kDenyOom | kNoScript | kStale, kScripting, "2.6.0", ScriptLoad,
     "Adds a script to the cache without running it.", {}, "LOAD <script>",
     "request_policy:all_nodes response_policy:all_succeeded"},
    {"script|show", 3, kNoScript | kStale, kScripting, "8.0.0", ScriptShow,
     "Returns the source of a cached script.", {}, "SHOW <sha1>"},
};
// clang-format on

}  // namespace

std::span<const Command> ScriptCommands() { return kScriptCommands; }

}  // namespace gossamer
