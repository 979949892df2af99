#include "core/commands/dispatch/script_runs.h"

#include <string>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "core/base/strings.h"
#include "core/commands/dispatch/call.h"
#include "core/commands/dispatch/dispatch.h"
#include "core/commands/dispatch/permissions.h"
#include "core/commands/dispatch/reply_conditions.h"
#include "core/commands/util/numbers.h"

namespace gossamer {
namespace {

using Words = std::span<const std::string_view>;

constexpr char kNonLocalKey[] = "ERR Script attempted to access a non local key in a cluster node";

// Returns what the script of a command says of itself. What is wrong with it is told when it runs.
ScriptFlag DeclaredFlags(const DataState& data, const Command& command, Words words) {
  if (words.size() < 2) return ScriptFlag::kUndeclared;
  if (command.name.starts_with("fcall")) {
    const FunctionFacts* const function = data.scripting.libraries.Find(words[1]);
    return function == nullptr ? ScriptFlag::kUndeclared : function->flags;
  }
  if (command.name.starts_with("evalsha")) {
    const CachedScript* const script = data.scripting.scripts.Find(words[1]);
    return script == nullptr ? ScriptFlag::kUndeclared : script->flags;
  }
  ScriptFlag flags = ScriptFlag::kNone;
  return ReadScriptFlags(words[1], &flags).empty() ? flags : ScriptFlag::kUndeclared;
}

// A ScriptCaller runs what one script asks for, on the session of its client.
class ScriptCaller final : public ScriptHost {
 public:
  ScriptCaller(Call* call, const ScriptToRun& script, RunningScript* running)
      : call_(*call),
        data_(call->data),
        script_(script),
        running_(*running),
        read_only_(call->command.Has(CommandFlag::kReadOnly) ||
                   HasFlag(script.flags, ScriptFlag::kNoWrites)) {
    if (!call->keys.empty()) slot_ = call->keys[0].slot;
  }

  void RunCommand(Words words, int protocol, std::string* reply) override;
  std::optional<bool> MayRun(Words words) override {
    const Command* const command = data_.commands.FindCalled(words);
    if (command == nullptr || !command->Fits(words.size())) return std::nullopt;
    const Session& session = call_.session;
    return !IsRestricted(data_, session) ||
           !FindDenial(data_, UserOf(data_, session), session.database, *command, words);
  }
  void Log(ScriptLogLevel level, std::string_view text) override {
    call_.host.WriteLog(level, text);
  }
  void TellOfChanges(bool file, bool replicas) override {
    call_.session.tells_file = file;
    call_.session.tells_replicas = replicas;
  }
  std::string_view WhyEnd(uint64_t steps) override {
    if (!why_end_.empty()) return why_end_;
    steps_ = steps;
    if (!call_.host.WhileScriptRuns(call_, steps, &running_)) {
      why_end_ = "ERR The server is shutting down";
    } else if (running_.killed) {
      why_end_ = running_.function ? "ERR Script killed by user with FUNCTION KILL."
                                   : "ERR Script killed by user with SCRIPT KILL.";
    }
    return why_end_;
  }
  Duration Elapsed() override { return call_.host.ScriptClock(); }
  // Says whether the script's reply is the error of one of its commands.
  bool PassesOnError(std::string_view reply) const {
    return !counted_error_.empty() && reply.starts_with(counted_error_);
  }

 private:
  // Each says why the script may not run the command, or nothing.
  std::string Refusal(const Command& command) const;
  std::string KeyRefusal(const Command& command);
  std::string RefusalOfGate(const Command& command);

  Call& call_;
  DataState& data_;
  const ScriptToRun& script_;
  RunningScript& running_;
  bool read_only_;
  uint64_t commands_ = 0;
  uint64_t steps_ = 0;  // as of the last look
  std::string_view why_end_;
  std::string counted_error_;  // the last one of a command, as its reply begins
  // That the keys are in. A script keeps to one.
  std::optional<Slot> slot_;
};

std::string ScriptCaller::Refusal(const Command& command) const {
  const bool allowed =
      data_.scripting.allows_all_commands && command.category != Category::kScripting;
  if (command.Has(CommandFlag::kNoScript) && !allowed) {
    return "ERR This Valkey command is not allowed from script";
  }
  if (call_.session.from_primary) return "";
  if (!command.Has(CommandFlag::kStale) && (data_.withholds_stale_data() || !data_.complete)) {
    return "ERR Can not execute the command on a stale replica";
  }
  if (read_only_ && MayLog(data_, command)) {
    return "ERR Write commands are not allowed from read-only scripts.";
  }
  if (!command.Has(CommandFlag::kWrite)) return "";
  if (data_.commit.enabled() && !(call_.session.tells_replicas && call_.session.tells_file)) {
    return "ERR With sync-replication every write is replicated; set_repl has to be REPL_ALL";
  }
  // A script that wrote already goes on: half of it would be worse.
  if (running_.wrote) return "";
  if (std::string why = WhyNoWrites(data_); !why.empty()) return why;
  const bool grows =
      command.Has(CommandFlag::kDenyOom) && !HasFlag(script_.flags, ScriptFlag::kAllowOom);
  return grows && data_.out_of_memory ? std::string(kOutOfMemory) : "";
}

std::string ScriptCaller::KeyRefusal(const Command& command) {
  if (!data_.routing->in_cluster || call_.session.from_primary) return "";
  if (data_.keys_of_call.empty()) return RefusalOfGate(command);
  const Slot slot = data_.keys_of_call[0].slot;
  for (const Key& key : data_.keys_of_call) {
    if (key.slot != slot) return kNonLocalKey;
  }
  KeyAccess access;
  access.write = command.Has(CommandFlag::kWrite);
  access.channel = command.Has(CommandFlag::kPubsub);
  access.readonly_client = call_.session.readonly;
  // The slot was open to the client that declared its keys.
  access.asking = data_.routing->importing.contains(slot);
  access.present = access.keys;
  access.lease_over = data_.lease_over();
  if (!Redirection(*data_.routing, slot, access).empty()) return kNonLocalKey;
  if (std::string why = access.channel ? "" : RefusalOfGate(command); !why.empty()) return why;
  const bool any_slot =
      HasFlag(script_.flags, ScriptFlag::kAllowCrossSlotKeys | ScriptFlag::kUndeclared);
  if (!any_slot && slot_ && *slot_ != slot) {
    return "ERR Script attempted to access keys that do not hash to the same slot";
  }
  slot_ = slot;
  return "";
}

std::string ScriptCaller::RefusalOfGate(const Command& command) {
  const std::string_view why = GateRefusal(&data_, call_.session, command, data_.keys_of_call,
                                           command.Has(CommandFlag::kWrite));
  if (why.empty()) return "";
  // Clients retry after the gate's own error codes, but the script may have written already.
  return "ERR Script attempted to access a key that is not served now: " + std::string(why);
}

void ScriptCaller::RunCommand(Words words, int protocol, std::string* reply) {
  // Slow commands may be all that a script does.
  constexpr uint64_t kCommandsBetweenChecks = 16;
  ReplyWriter writer(protocol, reply);
  if (++commands_ % kCommandsBetweenChecks == 0) WhyEnd(steps_);
  if (!why_end_.empty()) return writer.Error(why_end_);
  const Command* command = data_.commands.Find(words[0]);
  if (command == nullptr) return writer.Error("ERR Unknown command called from script");
  if (command->container && words.size() > 1) {
    const Command* const subcommand = data_.commands.FindSubcommand(*command, words[1]);
    if (subcommand == nullptr) {
      return writer.Error("ERR unknown subcommand '" + std::string(words[1].substr(0, 128)) +
                          "'. Try " + absl::AsciiStrToUpper(ToAbsl(command->name)) + " HELP.");
    }
    command = subcommand;
  }
  if (!command->Fits(words.size())) {
    return writer.Error("ERR Wrong number of args calling command from script");
  }
  std::string why = command->run == nullptr ? NotServedText(*command) : Refusal(*command);
  FindKeysOfCall(&data_, *command, words);
  if (why.empty()) why = CheckPermissions(&data_, call_.session, *command, words);
  if (why.empty()) why = KeyRefusal(*command);
  if (!why.empty()) {
    ++data_.stats_by_command[data_.commands.NumberOf(*command)].refused;
    data_.stats.CountError(why, false);
    counted_error_ = "-" + why;
    return writer.Error(why);
  }
  call_.session.script_protocol = protocol;
  const Request request{words, command, {}};
  const size_t before = reply->size();
  call_.host.RunQueued(request, &call_.session, *reply, [&] {
    return RunFound(request, &data_, &call_.host, &call_.session, reply);
  });
  const std::string_view said = std::string_view(*reply).substr(before);
  if (said.starts_with('-')) counted_error_ = said.substr(0, said.find('\r'));
  running_.wrote = running_.wrote || command->Has(CommandFlag::kWrite);
}

// A SessionLoan has a script use its client's session, which then is as it was.
class SessionLoan {
 public:
  explicit SessionLoan(Session* session)
      : session_(*session),
        database_(session->database),
        reply_(std::exchange(session->reply, ReplyMode::kOn)),
        in_exec_(std::exchange(session->in_exec, true)) {
    session->script_protocol = 2;
  }
  ~SessionLoan() {
    session_.database = database_;
    session_.reply = reply_;
    session_.in_exec = in_exec_;
    session_.script_protocol = 0;
    session_.tells_file = session_.tells_replicas = true;
  }
  SessionLoan(const SessionLoan&) = delete;
  SessionLoan& operator=(const SessionLoan&) = delete;

 private:
  Session& session_;
  DatabaseId database_;
  ReplyMode reply_;
  bool in_exec_;
};

}  // namespace

CommandFlag FlagsOf(const DataState& data, const Command& command, Words words) {
  if (!RunsScript(command)) return command.flags;
  using enum CommandFlag;
  const ScriptFlag declared = DeclaredFlags(data, command, words);
  if (HasFlag(declared, ScriptFlag::kUndeclared)) return Without(command.flags, kStale);
  CommandFlag flags = Without(command.flags, kStale | kDenyOom | kWrite);
  const bool writes = !HasFlag(declared, ScriptFlag::kNoWrites);
  if (writes) flags = flags | kWrite;
  if (writes && !HasFlag(declared, ScriptFlag::kAllowOom)) flags = flags | kDenyOom;
  return HasFlag(declared, ScriptFlag::kAllowStale) ? flags | kStale : flags;
}

bool MayWrite(const DataState& data, const Command& command, Words words) {
  return RunsScript(command) && !command.Has(CommandFlag::kReadOnly) &&
         HasFlag(DeclaredFlags(data, command, words), ScriptFlag::kUndeclared);
}

std::optional<size_t> ReadKeyCount(Call& call, std::string_view no_number) {
  const std::optional<int64_t> count = ParseInteger(call.words[2]);
  const auto room = static_cast<int64_t>(call.words.size()) - 3;
  if (count && *count >= 0 && *count <= room) return static_cast<size_t>(*count);
  call.reply.Error(!count       ? no_number
                   : *count < 0 ? "ERR Number of keys can't be negative"
                                : "ERR Number of keys can't be greater than number of args");
  return std::nullopt;
}

void RunScript(Call& call, const ScriptToRun& script, size_t keys) {
  DataState& data = call.data;
  if (HasFlag(script.flags, ScriptFlag::kNoCluster) && data.routing->in_cluster) {
    return call.reply.Error("ERR Can not run script on cluster, 'no-cluster' flag is set.");
  }
  const bool declared_writer =
      !HasFlag(script.flags, ScriptFlag::kUndeclared | ScriptFlag::kNoWrites);
  if (declared_writer && call.command.Has(CommandFlag::kReadOnly)) {
    return call.reply.Error("ERR Can not execute a script with write flag using *_ro command.");
  }
  RunningScript running;
  running.name = std::string(script.name);
  running.function = script.function;
  running.from_primary = call.session.from_primary;
  running.began = call.host.ScriptClock();
  ScriptCaller caller(&call, script, &running);
  const Words words = call.words.subspan(3);
  const ScriptEngine::Arguments arguments = {script.name,
                                             words.first(keys),
                                             words.subspan(keys),
                                             call.session.protocol,
                                             static_cast<uint32_t>(data.rng.Next64()),
                                             data.options.insecure_scripts};
  std::string reply;
  // The script's commands use the same place for their keys.
  std::vector<Key> own_keys = std::exchange(data.keys_of_call, {});
  data.scripting.running = &running;
  data.log.BeginTransaction();
  {
    const SessionLoan loan(&call.session);
    script.engine->Run(script.reference, arguments, &caller, &reply);
  }
  // Without its end a transaction is not repeated.
  if (!running.abandoned) data.log.EndTransaction();
  data.scripting.running = nullptr;
  data.keys_of_call = std::move(own_keys);
  call.session.error_counted = caller.PassesOnError(reply);
  call.reply.Raw(reply);
}

void KillScript(Call& call) {
  RunningScript* const running = call.data.scripting.running;
  if (running == nullptr) {
    return call.reply.Error("NOTBUSY No scripts in execution right now.");
  }
  if (running->from_primary) {
    return call.reply.Error(
        "UNKILLABLE The busy script was sent by a primary instance in the context of replication "
        "and cannot be killed.");
  }
  if (running->wrote) {
    return call.reply.Error(
        "UNKILLABLE Sorry the script already executed write commands against the dataset. You can "
        "either wait the script termination or kill the server in a hard way using the SHUTDOWN "
        "NOSAVE command.");
  }
  if (running->function != call.command.name.starts_with("function")) {
    return call.reply.Error(BusyError(*running));
  }
  running->killed = true;
  call.reply.Simple("OK");
}

}  // namespace gossamer
