#include "core/commands/dispatch/dispatch.h"

#include <algorithm>
#include <array>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "core/base/integer_text.h"
#include "core/base/strings.h"
#include "core/commands/dispatch/call.h"
#include "core/commands/dispatch/command_events.h"
#include "core/commands/dispatch/command_outcome.h"
#include "core/commands/dispatch/eviction.h"
#include "core/commands/dispatch/permissions.h"
#include "core/commands/dispatch/refusal_texts.h"
#include "core/commands/dispatch/reply_conditions.h"
#include "core/commands/dispatch/request_keys.h"
#include "core/commands/dispatch/script_runs.h"
#include "core/commands/dispatch/slot_import.h"

namespace gossamer {
namespace {

using Words = std::span<const std::string_view>;

// These words begin lines of HTTP. A web page can make a browser send commands in a request, so the
// connection ends.
bool IsHttp(std::string_view name) {
  const std::string lower = Lower(name.substr(0, 8));
  return lower == "post" || lower == "host:";
}

bool HasOneKey(const Command& command) {
  const KeySpec& first = command.keys[0];
  return first.kind == KeySpec::Kind::kRange && first.last == 0 &&
         command.keys[1].kind == KeySpec::Kind::kNone;
}

// CLUSTER and DEBUG have their own errors for subcommands.
bool ChecksSubcommands(const Command& command) {
  return command.container && command.name != "cluster" && command.name != "debug";
}

bool RunsInsideMulti(const Command& command) {
  constexpr std::array<std::string_view, 5> kNames = {"multi", "exec", "discard", "reset", "quit"};
  return std::find(kNames.begin(), kNames.end(), command.name) != kNames.end();
}

// What a client of RESP2 may ask while it listens to channels, as it could not tell replies from
// messages.
bool MayListen(const Command& command) {
  constexpr std::array<std::string_view, 3> kNames = {"ping", "quit", "reset"};
  return command.name.ends_with("subscribe") ||
         std::find(kNames.begin(), kNames.end(), command.name) != kNames.end();
}

// CLIENT REPLY OFF drops all replies; SKIP drops its own and that of the next command. To be called
// once for each.
bool DropsReply(Session* session) {
  const ReplyMode mode = session->reply;
  if (mode == ReplyMode::kSkip) session->reply = ReplyMode::kOn;
  if (mode == ReplyMode::kSkipNext) session->reply = ReplyMode::kSkip;
  return mode != ReplyMode::kOn;
}

// Says whether the command needs only the cluster member, which runs while a full sync is loaded.
bool IsForMember(const Command& command) {
  const std::string_view name = command.name;
  return name.starts_with("cluster|") && !name.ends_with("keysinslot") &&
         name != "cluster|slot-stats" && name != "cluster|failover";
}

bool HasDiskError(const DataState& data) {
  return (!data.save.last_ok && data.options.writes_need_dumps) || !data.aof.error.empty();
}

// A Dispatcher takes one request through all checks.
class Dispatcher {
 public:
  Dispatcher(const Request& request, DataState* data, CommandHost* host, Session* session,
             ReplyWriter* reply)
      : request_(request), data_(*data), host_(*host), session_(*session), reply_(*reply) {}

  // Returns the command that ran, or null.
  const Command* ran() const { return ran_ ? command_ : nullptr; }

  void Run() {
    if (std::string error = Refusal(); !error.empty()) return RefuseNow(error);
    if (command_ == nullptr) return;
    if (IsRestricted(data_, session_) && !request_.permitted) {
      const std::string error = CheckPermissions(&data_, session_, *command_, request_.words);
      if (!error.empty()) return Deny(error);
    }
    if (session_.protocol == 2 && session_.subscription_count() != 0 && !session_.in_exec &&
        !MayListen(*command_)) {
      return RefuseNow(SubscriberError(*command_));
    }
    flags_ = FlagsOf(data_, *command_, request_.words);
    // Where keys belong is not known yet, either.
    if (data_.loading && !session_.from_primary && NeedsLoadedData()) {
      return RefuseNow(kLoadingError);
    }
    const RunningScript* const running = data_.scripting.running;
    const bool busy = running != nullptr && running->slow && !session_.in_script();
    if (busy && !command_->Has(CommandFlag::kAllowBusy)) {
      return RefuseNow(std::string(BusyError(*running)));
    }
    if (data_.hands_over && DependsOnRole() && WaitsForWrites(&data_, &session_)) return;
    const bool queue = session_.transaction.open() && !RunsInsideMulti(*command_);
    if (std::string error = KeyRefusal(); !error.empty()) {
      // After a planned failover the successor pauses until it has its first lease.
      const bool lease_is_due = data_.lease_end == Instant{} && data_.routing->ok;
      const bool may_wait = (lease_is_due || !gate_error_.empty()) && !session_.in_exec;
      if (may_wait && WaitsForWrites(&data_, &session_)) return;
      if (slot_unsaved_ && WaitsForClaim()) return;
      if (command_->name == "exec") DiscardTransaction();
      return Refuse(error);
    }
    if (command_->run == nullptr) return Refuse(NotServedText(*command_));
    if (std::string error = StateRefusal(); !error.empty()) return RefuseNow(error);
    if (queue) {
      session_.transaction.Queue(request_.words);
      if (command_->name == "select") NoteQueuedSelect();
      return reply_.Simple("QUEUED");
    }
    const bool paused = data_.writes_paused() && !session_.in_exec;
    if (paused && HeedsPause() && WaitsForWrites(&data_, &session_)) {
      session_.paused_read = MayNameKeys() && !Runs(CommandFlag::kWrite);
      return;
    }
    if (data_.routing->unsaved && MayUseAnySlot() && WaitsForClaim()) return;
    Execute();
  }

  // Runs a command of a script.
  void RunFound() {
    command_ = request_.command;
    Execute();
  }

 private:
  bool MayNameKeys() const { return command_->MayNameKeys(request_.words.size()); }
  bool MayUseAnySlot() const {
    return data_.keys_of_call.empty() &&
           (HasFlag(flags_, CommandFlag::kWrite) || RunsScript(*command_));
  }

  // A healthy disk saves a claim in a moment, so clients wait for that instead of getting an error.
  bool WaitsForClaim() {
    if (!data_.routing->ok || data_.routing->save_overdue) return false;
    if (session_.in_exec || session_.in_script() || session_.from_primary) return false;
    session_.wait = Session::Wait::kWrites;
    session_.awaits_claim = true;
    return true;
  }

  void NoteQueuedSelect() {
    const std::optional<int64_t> number = ParseInteger(request_.words[1]);
    if (!number || *number < 0 || *number >= data_.keys.databases()) return;
    session_.transaction.Select({static_cast<uint32_t>(*number)});
  }

  void Refuse(const std::string& error) {
    const bool waited = std::exchange(session_.resumed, false);
    session_.transaction.Fail();
    reply_.Error(error);
    if (command_ == nullptr) return;
    CommandStats& stats = data_.stats_by_command[data_.commands.NumberOf(*command_)];
    ++stats.refused;
    stats.calls += waited ? 1 : 0;
  }

  // What a user may not run is no call, even if it was allowed when it began to wait.
  void Deny(const std::string& error) {
    session_.resumed = false;
    RefuseNow(error);
  }

  // A refused EXEC ends the transaction, or the connection would go on queueing.
  void RefuseNow(const std::string& error) {
    if (request_.command == nullptr || request_.command->name != "exec") return Refuse(error);
    DiscardTransaction();
    Refuse("EXECABORT Transaction discarded because of: " +
           error.substr(error.starts_with("ERR ") ? 4 : 0));
  }

  void DiscardTransaction() {
    session_.transaction.Take();
    data_.watched.Unwatch(&session_);
  }

  // Says whether it holds for the flags of the command, or of one that it runs from a transaction.
  template <class Test>
  bool AnyFlags(Test test) const {
    return command_->name == "exec" ? AnyQueuedFlags(test) : test(flags_);
  }
  template <class Test>
  [[gnu::noinline]] bool AnyQueuedFlags(Test test) const {
    if (request_.words.size() > 1 && test(CommandFlag::kReadOnly)) return true;  // conditions
    return std::ranges::any_of(session_.transaction.queued(), [&](const Transaction::Words& words) {
      const std::vector<std::string_view> views(words.begin(), words.end());
      const Command* command = data_.commands.FindCalled(views);
      return command != nullptr && test(FlagsOf(data_, *command, views));
    });
  }
  bool Runs(CommandFlag flag) const {
    return AnyFlags([flag](CommandFlag flags) { return HasFlag(flags, flag); });
  }
  bool NeedsLoadedData() const {
    return AnyFlags([](CommandFlag flags) { return !HasFlag(flags, CommandFlag::kLoading); });
  }
  bool NeedsFreshData() const {
    return AnyFlags([](CommandFlag flags) { return !HasFlag(flags, CommandFlag::kStale); });
  }
  // A node with incomplete data can still tell how many keys it holds. It has nothing to offer to a
  // replica, but a data check needs the replica's handshake to get as far as its request.
  bool RunsWithoutData() const {
    const std::string_view name = command_->name;
    if (name == "ping" || name == "psync" || name == "sync")
      return data_.unchecked_position.has_value();
    return name == "dbsize" || HasFlag(flags_, CommandFlag::kStale);
  }

  // Says whether the command has to wait while writes are paused.
  bool HeedsPause() const {
    // A wait whose time is over takes nothing.
    if (session_.TimedOut(data_.now.mono) && HasFlag(flags_, CommandFlag::kBlocking)) return false;
    // It stores what it has counted in the value.
    if (command_->name == "pfcount") return true;
    if (MayNameKeys() && ReadHeedsPause(&data_, session_, *command_, request_.words)) return true;
    // A replica whose acknowledgements wait would pass for dead.
    if (data_.pauses.HoldReads(data_.now.mono) && !session_.replica) return true;
    if (HasFlag(flags_, CommandFlag::kWrite) || MayLog(data_, *command_)) return true;
    if (MayWrite(data_, *command_, request_.words)) return !data_.Has(Bug::kPauseMissesScripts);
    return session_.imports_slots || UsesGrantedSlot(data_, session_, *command_);
  }

  // Checks the shape of the request, and who may send it. Without an error and a command the
  // connection ends.
  std::string Refusal() {
    const Words words = request_.words;
    const bool open = IsAuthenticated(data_, session_);
    const bool may_ask =
        open || (request_.command != nullptr && request_.command->Has(CommandFlag::kNoAuth));
    if (!may_ask && !IsHttp(words[0])) return "NOAUTH Authentication required.";
    if (request_.command == nullptr) {
      if (!IsHttp(words[0])) return UnknownCommand(words);
      session_.closing = true;
      return {};
    }
    command_ = request_.command;
    if (!command_->Fits(words.size())) return ArityError(*command_);
    if (command_->container && words.size() > 1) {
      const Command* subcommand = data_.commands.FindSubcommand(*command_, words[1]);
      if (subcommand != nullptr && ChecksSubcommands(*command_) &&
          !subcommand->Fits(words.size())) {
        return ArityError(*subcommand);
      }
      if (subcommand == nullptr && ChecksSubcommands(*command_)) {
        return "ERR unknown subcommand '" + std::string(words[1].substr(0, kQuotedRequestBytes)) +
               "'. Try " + absl::AsciiStrToUpper(ToAbsl(command_->name)) + " HELP.";
      }
      if (subcommand != nullptr) command_ = subcommand;
    }
    if (!session_.in_exec) session_.command = command_->name;
    if (session_.transaction.open() && command_->Has(CommandFlag::kNoMulti)) {
      return "ERR Command '" + std::string(command_->name) + "' not allowed inside a transaction";
    }
    return {};
  }

  static std::string ArityError(const Command& command) {
    return "ERR wrong number of arguments for '" + std::string(command.name) + "' command";
  }

  // Finds the keys, and says why this node does not serve them.
  std::string KeyRefusal() {
    if (HasOneKey(*command_) && command_ == request_.command) {
      data_.keys_of_call.assign(1, request_.key);
    } else {
      FindKeysOfCall(&data_, *command_, request_.words);
    }
    if (session_.imports_slots) return ImportRefusal(&data_, session_, *command_);
    if (data_.keys_of_call.empty() && !data_.commit.refusal.empty()) {
      gate_error_ = GateRefusal(&data_, session_, *command_, {}, /*write=*/false);
      if (!gate_error_.empty()) return std::string(gate_error_);
    }
    if (session_.from_primary || session_.state_checked) return {};
    if (IsRedirected()) return RedirectionToPrimary(data_, session_);
    if (!data_.routing->in_cluster) return {};
    return command_->name == "exec" ? ExecRedirection() : RedirectionOf(data_.keys_of_call);
  }

  std::string ExecRedirection() {
    // Slots may have moved since a transaction was queued, and it runs as a whole or not at all.
    std::string error = RedirectionOf(QueuedKeys(data_, session_));
    if (!data_.commit.enabled() || !session_.transaction.open()) return error;
    // Whether it is aborted is a read of the watched keys, even if it queues no command on them.
    for (const WatchedKey& watched : session_.watched) {
      if (error.empty()) error = RedirectionOf({data_.keys.KeyOf(watched.key)});
    }
    return error;
  }

  std::string RedirectionOf(const std::vector<Key>& keys) {
    if (keys.empty()) return {};
    const Slot slot = keys[0].slot;
    for (const Key& key : keys) {
      if (key.slot != slot) return "CROSSSLOT Keys in request don't hash to the same slot";
    }
    KeyAccess access;
    access.write = Runs(CommandFlag::kWrite);
    access.channel = Runs(CommandFlag::kPubsub) && !access.write && !Runs(CommandFlag::kReadOnly);
    access.readonly_client = session_.readonly;
    access.asking = session_.asking || command_->Has(CommandFlag::kAsking);
    access.ipv6 = session_.ipv6;
    access.tls = session_.tls;
    access.lease_over = data_.lease_over() && (access.write || !data_.Has(Bug::kReadsIgnoreLease));
    if (IsOpen(*data_.routing, slot)) {
      SurveyOpenSlot(data_, session_, *command_, request_.words, &access);
    }
    slot_unsaved_ = data_.routing->unsaved && data_.routing->unsaved->test(slot);
    // A named result would cost every command a move of the string.
    if (!data_.commit.holds()) return Redirection(*data_.routing, slot, access);
    std::string error = Redirection(*data_.routing, slot, access);
    if (!error.empty() || access.channel) return error;
    gate_error_ = GateRefusal(&data_, session_, *command_, keys, access.write);
    return std::string(gate_error_);
  }

  // Says why the node's present state allows no such command.
  std::string StateRefusal() {
    if (session_.from_primary || session_.state_checked) return {};
    const bool write = Runs(CommandFlag::kWrite);
    if (write && data_.replica && data_.options.replica_read_only) {
      if (!session_.resumed) return WhyNoWrites(data_);
      return "UNBLOCKED force unblock from blocking operation, instance state changed (master -> "
             "replica?)";
    }
    if (data_.withholds_stale_data() && NeedsFreshData()) {
      return "MASTERDOWN Link with MASTER is down and replica-serve-stale-data is set to 'no'.";
    }
    const bool loads = data_.loading_sync || (LoadsFirstSync(data_) && !Runs(CommandFlag::kAdmin));
    if (loads && NeedsLoadedData() && !IsForMember(*command_)) return kLoadingError;
    if (!data_.complete && !RunsWithoutData())
      return "MASTERDOWN This replica does not have the data of its primary";
    if (write) {
      if (std::string why = WhyNoWrites(data_); !why.empty()) return why;
    }
    // Sentinel and load balancers judge a server by PING.
    if (HasDiskError(data_) && command_->name == "ping") return DiskError(data_);
    data_.out_of_memory = false;
    if (data_.options.max_memory == 0) return {};
    const bool grows = Runs(CommandFlag::kDenyOom) || RunsScript(*command_);
    data_.out_of_memory =
        EvictSome(&data_, grows) == MemoryState::kFull && !data_.Has(Bug::kMaxmemoryIgnored);
    TellOfEvicted();
    return data_.out_of_memory && Runs(CommandFlag::kDenyOom) ? std::string(kOutOfMemory) : "";
  }

  // What went to make room was there before the command.
  void TellOfEvicted() {
    if (session_.in_exec || !data_.tracking.HasNews()) return;
    data_.tracking.Tell(&host_, nullptr);
    reply_.Raw(std::exchange(session_.messages, {}));
  }

  // A client may ask to be sent on to the primary.
  bool IsRedirected() const {
    if (!data_.replica || !session_.follows_redirects) return false;
    if (data_.routing->in_cluster && !MayRedirectInCluster(data_, session_, *command_))
      return false;
    return Runs(CommandFlag::kWrite) || (!session_.readonly && Runs(CommandFlag::kReadOnly));
  }

  bool DependsOnRole() const {
    return !session_.in_exec && !session_.resumed && (IsRedirected() || Runs(CommandFlag::kWrite));
  }

  void Execute() {
    // A command that has waited was shown before, and EXEC and RESET stand behind what they do.
    // Valkey shows scripts, too, although their flags say otherwise.
    const bool shown = !command_->Has(CommandFlag::kAdmin) && !session_.resumed &&
                       !(session_.from_primary && data_.loading);
    const bool ends = command_->name == "exec" || command_->name == "reset";
    const auto show = [&] {
      if (!data_.monitored || !shown) return;
      host_.ShowMonitors(MonitorLine(data_, session_, request_.words));
    };
    if (!ends) show();
    Call call{data_, host_, session_, *command_, request_.words, data_.keys_of_call, reply_};
    ran_ = true;
    if (!data_.slot_stats.empty()) NoteSlot();
    if (data_.hot_keys.on()) CountHotKeys(call);
    if (data_.commit.holds()) NoteAccess(call);
    const size_t events = data_.key_events.size();
    // The keys that a read finds expired leave the replicas together.
    const bool together = call.keys.size() > 1 && command_->Has(CommandFlag::kReadOnly);
    const int64_t log_end = data_.log.end();
    if (together) data_.log.BeginTransaction();
    command_->run(call);
    if (together) data_.log.EndTransaction();
    if (data_.lease_end != kNever) NoteLease(call);
    if (ends && !session_.runs_anew()) show();
    if (session_.tracking.on && command_->Has(CommandFlag::kReadOnly) && !call.keys.empty() &&
        !RunsScript(*command_) && !HasUse(command_->keys[0].use, KeyUse::kNotKey)) {
      data_.tracking.Remember(session_, call.keys,
                              static_cast<size_t>(data_.options.most_tracked_keys));
    }
    if (data_.options.key_events != 0) {
      if (call.changes != 0) NoteCommand(call, events);
      PublishKeyEvents(&data_, &host_);
    }
    // A command that waits counts when it is done.
    const bool counts = !request_.permitted && !session_.runs_anew();
    if (counts) ++data_.stats_by_command[data_.commands.NumberOf(*command_)].calls;
    if (call.changes != 0) {
      data_.stats.changes += call.changes;
      if (!call.logged) LogAs(call, request_.words);
      if (data_.replica && !session_.from_primary) NoteExpiringKeys();
    }
    // The writes of a transaction or a script are in the log only when EXEC or EVAL ends.
    if (call.changes != 0 ||
        (data_.log.end() != log_end && !data_.Has(Bug::kWaitMissesTransaction))) {
      session_.last_write = data_.log.end();
    }
  }

  // What may run without a lease may also be answered without one.
  void NoteLease(const Call& call) {
    const bool reads = !call.keys.empty() && !command_->Has(CommandFlag::kPubsub) &&
                       !data_.routing->allow_reads_when_down;
    if (data_.now.mono >= data_.lease_end || (call.changes == 0 && !reads)) return;
    session_.replies_lease_end = std::min(session_.replies_lease_end, data_.lease_end);
  }

  void NoteSlot() {
    for (const Key& key : data_.keys_of_call) {
      session_.used_slot = session_.used_slot.value_or(key.slot) == key.slot ? key.slot : kSlots;
    }
  }

  // No primary will remove what a client wrote to a replica.
  void NoteExpiringKeys() {
    for (const Key& key : data_.keys_of_call) {
      const Entry* entry = data_.keys.Find(session_.database, key);
      if (entry == nullptr || !entry->expires()) continue;
      data_.expiring_on_replica.emplace(session_.database.value, key.text);
    }
  }

  const Request& request_;
  DataState& data_;
  CommandHost& host_;
  Session& session_;
  ReplyWriter& reply_;
  const Command* command_ = nullptr;
  CommandFlag flags_ = CommandFlag::kNoFlags;  // for these words
  bool ran_ = false;
  bool slot_unsaved_ = false;
  std::string_view gate_error_;
};

}  // namespace

std::string WhyNoWrites(const DataState& data) {
  if (data.replica) {
    const bool writable = !data.options.replica_read_only && !data.routing->in_cluster;
    return writable ? "" : "READONLY You can't write against a read only replica.";
  }
  if (HasDiskError(data)) return DiskError(data);
  if (!data.commit.write_refusal.empty()) return data.commit.write_refusal;
  if (data.options.min_replicas == 0 || data.options.min_replicas_max_lag_s == 0) return {};
  return CountGoodReplicas(data) < data.options.min_replicas ? std::string(kNoGoodReplicas) : "";
}

void EndSession(DataState* data, Session* session) {
  data->watched.Unwatch(session);
  data->subscriptions.RemoveAll(session);
  data->tracking.End(session);
  if (session->imports_slots) OnImportSessionEnd(data, *session);
}

bool LeaseCovers(const DataState& data, Instant replies_lease_end, Instant now) {
  if (now < replies_lease_end) return true;
  // A lease is renewed only while no successor exists. A node that needs none any more may have
  // been replaced.
  return !data.replica && data.lease_end != kNever && now < data.lease_end;
}

bool MayLog(const DataState& data, const Command& command) {
  const bool publishes = command.name == "publish" || command.name == "spublish";
  return command.Has(CommandFlag::kWrite) || (publishes && !data.routing->in_cluster);
}

bool WaitsForWrites(DataState* data, Session* session) {
  const bool paused = session->imports_slots ? data->pauses.HoldHistory(data->now.mono)
                                             : data->writes_paused() && !session->from_primary;
  if (paused) session->wait = Session::Wait::kWrites;
  return paused;
}

const Command* RunFound(const Request& request, DataState* data, CommandHost* host,
                        Session* session, std::string* out) {
  ReplyWriter reply(session->reply_protocol(), out);
  const size_t before = out->size();
  reply.Limit(MostReplyBytes(*data));
  Dispatcher dispatcher(request, data, host, session, &reply);
  dispatcher.RunFound();
  if (reply.overflowed()) ReplaceLongReply(*data, *session, before, out);
  CountCommand(request.command, *out, before, data, session);
  return request.command;
}

static const Command* RunOne(const Request& request, DataState* data, CommandHost* host,
                             Session* session, std::string* out) {
  ReplyWriter reply(session->reply_protocol(), out);
  const size_t before = out->size();
  const size_t most_bytes = MostReplyBytes(*data);
  reply.Limit(std::min(most_bytes, session->most_reply_bytes));
  Dispatcher dispatcher(request, data, host, session, &reply);
  // A command that another one runs owes its reply to that one.
  const bool imports = session->imports_slots && !request.permitted;
  dispatcher.Run();
  if (reply.overflowed()) {
    if (session->most_reply_bytes <= most_bytes) session->over_reply_limit = true;
    ReplaceLongReply(*data, *session, before, out);
  }
  if (session->runs_anew()) return nullptr;
  // A wait is over however its command ends, also when that is refused.
  session->resumed = session->wait_fails = false;
  const Command* const ran = dispatcher.ran();
  if (!request.permitted) CountCommand(ran, *out, before, data, session);
  if (session->replays())
    NoteReplayFailure(*data, request, std::string_view(*out).substr(before), session);
  if (imports) {
    const std::string_view said = std::string_view(*out).substr(before);
    if (said.starts_with('-')) OnImportError(data, *session, said.substr(1, said.find('\r') - 1));
    out->resize(before);
  }
  if (session->reply == ReplyMode::kOn || session->wait == Session::Wait::kReplicas) return ran;
  // That a subscription began or ended is a message, not a reply.
  const bool message = ran != nullptr && ran->name.ends_with("subscribe");
  if (DropsReply(session) && !message) out->resize(before);
  return ran;
}

void EndWaitForReplicas(const DataState& data, Session* session, std::string* out) {
  const bool fails = std::exchange(session->wait_fails, false);
  if (DropsReply(session)) return;
  ReplyWriter reply(session->protocol, out);
  fails ? reply.Error(kUnblocked) : ReplyWithCopies(data, *session, &reply);
}

const Command* Run(const Request& request, DataState* data, CommandHost* host, Session* session,
                   std::string* out) {
  // The commands of a transaction run within EXEC.
  const bool outermost = !std::exchange(session->runs, true);
  const auto run = [&] { return RunOne(request, data, host, session, out); };
  const bool held = data->commit.holds() && outermost;
  const Command* const ran = held ? RunHeld(data, session, run) : run();
  if (!outermost) return ran;
  if (data->tracking.HasNews()) data->tracking.Tell(host, session);
  // What CLIENT CACHING said is for one command, or for a transaction.
  if (session->tracking.caching && !session->transaction.open() && !session->runs_anew() &&
      (ran == nullptr || ran->name != "client|caching")) {
    session->tracking.caching = false;
  }
  // ASKING counts for the next command, however long that waits, or for a whole transaction.
  if (session->asking && !session->transaction.open() && !session->runs_anew()) {
    session->asking = ran != nullptr && ran->name == "asking";
  }
  session->runs = false;
  if (!session->messages.empty()) *out += std::exchange(session->messages, {});
  return ran;
}

void Run(Words words, DataState* data, CommandHost* host, Session* session, std::string* out) {
  Run(Prepare(*data, *session, words), data, host, session, out);
}

}  // namespace gossamer
