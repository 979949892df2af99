// FCALL runs functions, FUNCTION looks after their libraries. SOURCE: Valkey 9.1, functions.c.
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "core/base/strings.h"
#include "core/commands/dispatch/call.h"
#include "core/commands/dispatch/help.h"
#include "core/commands/dispatch/script_runs.h"
#include "core/commands/table/families.h"
#include "core/commands/util/glob.h"
#include "core/persistence/function_payload.h"

namespace gossamer {
namespace {

void CallFunction(Call& call) {
  FunctionLibraries& libraries = call.data.scripting.libraries;
  const FunctionFacts* const function = libraries.Find(call.words[1]);
  if (function == nullptr) return call.reply.Error("ERR Function not found");
  const std::optional<size_t> keys = ReadKeyCount(call, "ERR Bad number of keys provided");
  if (!keys) return;
  RunScript(call, {&libraries.engine(), function->reference, function->name, function->flags, true},
            *keys);
}

// Says what is wrong with the number of words, as FUNCTION does.
void WrongFunctionArity(Call& call) {
  call.reply.Error("ERR unknown subcommand or wrong number of arguments for '" +
                   std::string(call.words[1]) + "'. Try FUNCTION HELP.");
}

ScriptEngine::Origin LibraryOrigin(const Call& call) {
  return call.session.from_primary ? ScriptEngine::Origin::kStored : ScriptEngine::Origin::kClient;
}

void FunctionLoad(Call& call) {
  const bool replace = call.words.size() > 3 && IsWord(call.words[2], "replace");
  if (call.words.size() > (replace ? 4 : 3)) {
    const std::string option(call.words[replace ? 3 : 2]);
    return call.reply.Error("ERR Unknown option given: " + option);
  }
  const absl::StatusOr<std::string> name =
      call.data.scripting.libraries.Load(call.words.back(), replace, LibraryOrigin(call));
  if (!name.ok()) return call.reply.Error("ERR " + std::string(name.status().message()));
  Changed(call);
  call.reply.Bulk(*name);
}

void FunctionDelete(Call& call) {
  if (!call.data.scripting.libraries.Delete(call.words[2])) {
    return call.reply.Error("ERR Library not found");
  }
  Changed(call);
  call.reply.Simple("OK");
}

void FunctionFlush(Call& call) {
  if (call.words.size() > 3) return WrongFunctionArity(call);
  const bool known =
      call.words.size() == 2 || IsWord(call.words[2], "sync") || IsWord(call.words[2], "async");
  if (!known) return call.reply.Error("ERR FUNCTION FLUSH only supports SYNC|ASYNC option");
  call.data.scripting.libraries.Clear();
  Changed(call);
  call.reply.Simple("OK");
}

void FunctionDump(Call& call) {
  call.reply.Bulk(FunctionPayload(call.data.scripting.libraries.Codes()));
}

void FunctionRestore(Call& call) {
  if (call.words.size() > 4) return WrongFunctionArity(call);
  const std::string_view policy = call.words.size() == 4 ? call.words[3] : "append";
  const bool flush = IsWord(policy, "flush");
  const bool replace = IsWord(policy, "replace");
  if (!flush && !replace && !IsWord(policy, "append")) {
    return call.reply.Error(
        "ERR Wrong restore policy given, value should be either FLUSH, APPEND or REPLACE.");
  }
  std::vector<std::string> codes;
  if (const std::string wrong = ReadFunctionPayload(call.words[2], &codes); !wrong.empty()) {
    return call.reply.Error("ERR " + wrong);
  }
  const absl::Status restored =
      call.data.scripting.libraries.Restore(codes, flush, replace, LibraryOrigin(call));
  if (!restored.ok()) return call.reply.Error("ERR " + std::string(restored.message()));
  Changed(call);
  call.reply.Simple("OK");
}

// ---- What there is ----

struct ListOptions {
  std::string_view pattern;
  bool named = false;
  bool with_code = false;
};

// Reads the options of LIST, each once at most, with an error in the reply for others.
bool ReadListOptions(Call& call, ListOptions* options) {
  for (size_t at = 2; at < call.words.size(); ++at) {
    const std::string_view word = call.words[at];
    if (!options->with_code && IsWord(word, "withcode")) {
      options->with_code = true;
    } else if (!options->named && IsWord(word, "libraryname")) {
      options->named = true;
      if (++at == call.words.size()) {
        call.reply.Error("ERR library name argument was not given");
        return false;
      }
      options->pattern = call.words[at];
    } else {
      call.reply.Error("ERR Unknown argument " + std::string(word));
      return false;
    }
  }
  return true;
}

void WriteFunction(const FunctionFacts& function, ReplyWriter* reply) {
  reply->Map(3);
  reply->Bulk("name");
  reply->Bulk(function.name);
  reply->Bulk("description");
  function.description ? reply->Bulk(*function.description) : reply->Null();
  std::vector<std::string_view> flags;
  for (const ScriptFlagName& one : kScriptFlagNames) {
    if (HasFlag(function.flags, one.flag)) flags.push_back(one.name);
  }
  reply->Bulk("flags");
  reply->Set(flags.size());
  for (const std::string_view flag : flags) reply->Simple(flag);
}

void FunctionList(Call& call) {
  ListOptions options;
  if (!ReadListOptions(call, &options)) return;
  std::vector<const FunctionLibraries::ByName::value_type*> shown;
  for (const auto& one : call.data.scripting.libraries.all()) {
    if (!options.named || GlobMatches(Lower(options.pattern), Lower(one.first)))
      shown.push_back(&one);
  }
  call.reply.Array(shown.size());
  for (const auto* one : shown) {
    call.reply.Map(options.with_code ? 4 : 3);
    call.reply.Bulk("library_name");
    call.reply.Bulk(one->first);
    call.reply.Bulk("engine");
    call.reply.Bulk("LUA");
    call.reply.Bulk("functions");
    call.reply.Array(one->second.functions.size());
    for (const FunctionFacts& function : one->second.functions) {
      WriteFunction(function, &call.reply);
    }
    if (!options.with_code) continue;
    call.reply.Bulk("library_code");
    call.reply.Bulk(one->second.code);
  }
}

void FunctionStats(Call& call) {
  const ScriptingState& state = call.data.scripting;
  call.reply.Map(2);
  call.reply.Bulk("running_script");
  if (state.running == nullptr) {
    call.reply.Null();
  } else {
    call.reply.Map(3);
    call.reply.Bulk("name");
    call.reply.Bulk(state.running->name);
    call.reply.Bulk("command");
    call.reply.Array(state.running->words.size());
    for (const std::string& word : state.running->words) call.reply.Bulk(word);
    call.reply.Bulk("duration_ms");
    call.reply.Integer(state.running->runs_for.ms());
  }
  call.reply.Bulk("engines");
  call.reply.Map(1);
  call.reply.Bulk("LUA");
  call.reply.Map(2);
  call.reply.Bulk("libraries_count");
  call.reply.Integer(static_cast<int64_t>(state.libraries.all().size()));
  call.reply.Bulk("functions_count");
  call.reply.Integer(static_cast<int64_t>(state.libraries.function_count()));
}

using enum CommandFlag;
using enum Category;
using enum KeyUse;

// clang-format off
constexpr Command kFunctionCommands[] = {
    {"fcall", -3, kNoScript | kStale | kSkipMonitor | kNoMandatoryKeys | kMovableKeys, kScripting,
     "7.0.0", CallFunction,
     "Calls a function from a library.", {KeysCountedAt(2, kReadWrite | kAccess | kUpdate)}},
    {"fcall_ro", -3,
     kReadOnly | kNoScript | kStale | kSkipMonitor | kNoMandatoryKeys | kMovableKeys, kScripting,
     "7.0.0", CallFunction,
     "Calls a read-only function.", {KeysCountedAt(2, kRead | kAccess)}},
    {"function", -2, kNoFlags, kNone, "7.0.0", WriteHelp, "Manages function libraries."},
    {"function|delete", 3, kWrite | kNoScript, kScripting, "7.0.0", FunctionDelete,
     "Deletes a library.", {}, "DELETE <library name>",
     "request_policy:all_shards response_policy:all_succeeded"},
    {"function|dump", 2, kNoScript, kScripting, "7.0.0", FunctionDump,
     "Serializes all libraries for FUNCTION RESTORE.", {}, "DUMP"},
    {"function|flush", -2, kWrite | kNoScript, kScripting, "7.0.0", FunctionFlush,
     "Deletes all libraries.", {}, "FLUSH [ASYNC|SYNC]",
     "request_policy:all_shards response_policy:all_succeeded"},
    {"function|help", 2, kLoading | kStale, kScripting, "7.0.0", WriteHelp,
     "Print this help.", {}, "HELP"},
    {"function|kill", 2, kNoScript | kAllowBusy, kScripting, "7.0.0", KillScript,
     "Stops the running function, unless it has already written.", {}, "KILL",
     "request_policy:all_shards response_policy:one_succeeded"},
    {"function|list", -2, kNoScript, kScripting, "7.0.0", FunctionList,
     "Lists the libraries and their functions.", {}, "LIST [LIBRARYNAME <pattern>] [WITHCODE]",
     "nondeterministic_output_order"},
    {"function|load", -3, kWrite | kDenyOom | kNoScript, kScripting, "7.0.0", FunctionLoad,
     "Adds a library.", {}, "LOAD [REPLACE] <code>",
     "request_policy:all_shards response_policy:all_succeeded"},
    {"function|restore", -3, kWrite | kDenyOom | kNoScript, kScripting, "7.0.0", FunctionRestore,
     "Loads libraries from a FUNCTION DUMP payload.", {}, "RESTORE <payload> [FLUSH|APPEND|REPLACE]",
     "request_policy:all_shards response_policy:all_succeeded"},
    {"function|stats", 2, kNoScript | kAllowBusy, kScripting, "7.0.0", FunctionStats,
     "Returns the running function and the number of libraries and functions.", {}, "STATS",
     "nondeterministic_output request_policy:all_shards response_policy:special"},
};
// clang-format on

}  // namespace

std::span<const Command> FunctionCommands() { return kFunctionCommands; }

}  // namespace gossamer
