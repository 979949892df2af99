#include "core/node/admin/host_commands.h"

#include <algorithm>
#include <array>
#include <utility>
#include <vector>

#include "core/base/check.h"
#include "core/base/integer_text.h"
#include "core/base/strings.h"
#include "core/commands/util/names.h"
#include "core/node/admin/debug_commands.h"
#include "core/node/admin/info_text.h"
#include "core/node/clients/connection.h"
#include "core/node/member/peer_status.h"
#include "core/node/sync/sync_host.h"
#include "core/node/sync/sync_text.h"

namespace gossamer::server {
namespace {

constexpr char kKeepsDamagedFiles[] =
    "ERR The data files are damaged, and stay as they are until this node has synced";

bool MayChangeRouting(const ClusterCommand& command) {
  constexpr std::string_view kNames[] = {"addslots", "addslotsrange", "delslots", "delslotsrange",
                                         "failover", "flushslots",    "forget",   "replicate",
                                         "reset",    "setslot"};
  return !command.words.empty() && std::ranges::any_of(kNames, [&command](std::string_view name) {
    return IsWord(command.words[0], name);
  });
}

void AddLoadProgress(const HostCommands::Parts& parts, const DataState& data, ServerFacts* facts) {
  const PrimaryLink::Transfer transfer = parts.primary->transfer();
  const bool parses = parts.primary->loading() && !transfer.keeps_serving;
  facts->same_history = parses && parts.primary->reloading();
  facts->loads = data.loading || data.loading_sync || (parses && !facts->same_history);
  facts->load = facts->transfer = {transfer.began_s, transfer.total_bytes, transfer.read_bytes};
  facts->transfer_silent_s = transfer.silence.us / 1'000'000;
  if (const StartLoader* loader = parts.loader->get()) {
    facts->load = {loader->began().wall.ms() / 1000, loader->total_bytes(), loader->read_bytes()};
  }
  if (const SyncLoader* loader = parts.primary->loader()) {
    facts->load = {loader->began().wall.ms() / 1000, loader->total_bytes(), loader->read_bytes(),
                   loader->memory_bytes()};
  }
}

}  // namespace

HostCommands::HostCommands(ServerConfig* config, const Environment& env)
    : config_(*config),
      env_(env),
      log_(env.log),
      shutdown_(
          *config, &log_, this, [this](const DataState& data) { return SaveAtEnd(data); },
          [this] { env_.process.Exit(); }),
      handover_(config, &log_, [this](DataState* data) { FollowConfigured(data); }),
      migrator_(&env.dialer),
      started_(env.clock.Read()),
      run_id_(env.NewId()) {}

CommandReply HostCommands::RunCluster(const ClusterCommand& command,
                                      const std::vector<SlotKeys>& keys) {
  // It answers by what it knows of the keys.
  parts_.publish();
  if (MayChangeRouting(command)) parts_.clients->NoteRoutingChange();
  const bool imports = !command.from_primary && command.words.size() > 2 &&
                       IsWord(command.words[0], "setslot") && IsWord(command.words[2], "importing");
  if (imports && parts_.discards->Holds(ParseInteger(command.words[1]).value_or(-1)))
    return CommandReply::Error(
        "This node has old keys in that slot, which it has to save first; see its log");
  CommandReply reply = parts_.sync->RunCluster(command, keys);
  if (reply.ok() && command.words.size() == 2 && IsWord(command.words[0], "replicate"))
    parts_.primary->PermitFullSync(command.words[1]);
  return reply;
}

bool HostCommands::DropSlots(const SlotSet& slots, DiscardReason reason) {
  parts_.discards->DropSlots(slots, reason);
  return true;
}

void HostCommands::RunMigrate(Call& call) {
  call.data.commit.enabled() ? call.reply.Error(kKeyByKeyError) : migrator_.Run(call);
}

std::optional<KnownNode> HostCommands::FindNode(std::string_view id) {
  const std::optional<NodeName> name = NodeName::Parse(id);
  std::optional<KnownNode> known;
  env_.member->Inspect([&](const ClusterNode& member) {
    const PeerTable& peers = member.state().peers;
    const NodeKey node = name ? peers.Find(*name) : kNoKey;
    if (!node.valid()) return;
    const PeerFacts& facts = peers.facts(node);
    known = KnownNode{config_.ForReplicas(facts.address.endpoint), facts.config_epoch.value,
                      facts.slots->set(), peers.data_received_ms(node)};
    known->claimed -= member.state().slots.not_claiming();
    if (peers.HasInLink(node)) known->link = peers.in_link(node).value;
    known->foreign = IsForeign(member.state(), node);
    known->no_failover = peers.Has(node, flag::kNoFailover);
  });
  return known;
}

void HostCommands::RunInfo(Call& call) {
  ServerFacts facts;
  facts.version = kRedisVersion;
  facts.run_id = run_id_;
  facts.now = env_.clock.Read();
  facts.process = &env_.process.info();
  facts.uptime_s = (facts.now.mono - started_.mono).us / 1'000'000;
  facts.shutdown_at = shutdown_.deadline();
  facts.awaited_keys = parts_.clients->waiting().CountKeys(false);
  facts.keys_awaited_by_groups = parts_.clients->waiting().CountKeys(true);
  facts.stats = parts_.clients->stats();
  facts.stats.migrate_connections = migrator_.connections();
  for (const Session* session : parts_.clients->sessions()) {
    if (session->replica) continue;
    ++facts.clients;
    const bool timed = session->wait > Session::Wait::kWrites && session->wait_until != kNever;
    facts.timed_clients += timed ? 1 : 0;
    facts.blocked_clients += session->wait == Session::Wait::kNothing ? 0 : 1;
    facts.subscribers += session->subscription_count() == 0 ? 0 : 1;
    facts.watching_clients += session->watched.empty() ? 0 : 1;
    if (session->imports_slots) facts.import_bytes += session->memory_bytes();
    facts.most_input = std::max<uint64_t>(facts.most_input, session->input_bytes);
    facts.most_output = std::max<uint64_t>(facts.most_output, session->output_bytes);
  }
  facts.priority_clients = parts_.clients->priority_clients();
  facts.client_bytes = parts_.clients->CountBytes();
  for (const Session* session : exports()) {
    if (session->exports_slots) facts.export_bytes += session->memory_bytes();
  }
  facts.clock = &parts_.clients->cycle_clock();
  // An operator who promotes a replica once its link is up must not lose the buffered writes.
  const bool applies_buffer = parts_.primary->applies_buffer();
  facts.in_sync = parts_.primary->up() && !applies_buffer;
  facts.clients += parts_.primary->up() ? 1 : 0;
  facts.receives_dump = parts_.primary->loading() || call.data.loading_sync || applies_buffer;
  facts.held_stream_bytes = static_cast<int64_t>(parts_.primary->held_bytes());
  facts.sync_disk_error = parts_.primary->disk_error();
  facts.most_held_stream_bytes = parts_.primary->most_held_bytes();
  facts.open_offers = parts_.replica_links->open_offers();
  if (parts_.primary->fresh().us != kLongAgo) {
    facts.primary_silent_s = (call.data.now.mono - parts_.primary->fresh()).us / 1'000'000;
  }
  facts.replica_bytes = parts_.replica_links->UnsentBytes();
  facts.failover = handover_.state();
  const Instant began = std::min(parts_.saver->began(), parts_.replica_links->dump_began());
  if (began != kNever) facts.saving_s = (call.data.now.mono - began).us / 1'000'000;
  facts.discard_backups = parts_.discards->backups();
  facts.discard_postponed = parts_.discards->holds_slots() || parts_.primary->awaits_backup();
  facts.backlog_bytes = config_.backlog_bytes;
  std::vector<std::string> sections;
  for (const std::string_view word : call.words.subspan(1)) sections.push_back(Lower(word));
  AddLoadProgress(parts_, call.data, &facts);
  facts.aof = parts_.append_only->Facts();
  facts.defrag = parts_.defrag->Facts(call.data.now.mono);
  facts.sync = parts_.sync->status();
  facts.held_clients = parts_.clients->held_clients();
  // The cluster member begins when the data is loaded.
  if (env_.member != nullptr && !call.data.loading) facts.bus = env_.member->facts();
  call.reply.Verbatim(InfoText(facts, config_, call.data, sections));
}

void HostCommands::RunDebug(Call& call) {
  if (!Admits(config_.debug_access, call.session.local)) {
    return call.reply.Error(
        "ERR DEBUG command not allowed. If the enable-debug-command option is set to \"local\", "
        "you can run it from a local connection, otherwise you need to set this option in the "
        "configuration file, and then restart the server.");
  }
  const std::string what = Lower(call.words[1]);
  if (what == "reload" || (what == "loadaof" && call.words.size() == 2)) return Reload(call);
  if (what == "restart") return Restart(call);
  if (what == "config-rewrite-force-all" && call.words.size() == 2) {
    if (ConfigRewrite(call, /*all=*/true)) call.reply.Simple("OK");
    return;
  }
  RunDebugCommand(call, env_);
}

void HostCommands::Restart(Call& call) {
  if (call.session.in_exec)
    return call.reply.Error("ERR The server cannot be restarted inside a transaction");
  if (config_.file.empty() || ConfigRewrite(call, /*all=*/false)) {
    shutdown_.Ask(call, {.now = true, .force = true, .restart = true});
  }
}

void HostCommands::RefuseReload(Call& call, const absl::Status& why) {
  log_.Warning({DataEventType::kReloadFailed, EventVariant(why.code())}, ToStd(why.message()));
  const std::string file = IsWord(call.words[1], "loadaof") ? "append-only file" : "RDB dump";
  call.reply.Error("ERR Error trying to load the " + file + ": " + std::string(why.message()));
}

void HostCommands::Reload(Call& call) {
  if (call.data.loading_sync) return call.reply.Error("LOADING A full sync is being loaded");
  if (call.data.has_damaged_files) return call.reply.Error(kKeepsDamagedFiles);
  const auto options = call.words.subspan(2);
  const auto count = [&options](std::string_view option) {
    return std::ranges::count_if(options, [&](std::string_view w) { return IsWord(w, option); });
  };
  if (count("nosave") + count("noflush") + count("merge") != std::ssize(options)) {
    return call.reply.Error("ERR DEBUG RELOAD accepts only the options MERGE, NOFLUSH and NOSAVE");
  }
  const bool of_aof = IsWord(call.words[1], "loadaof");
  if (of_aof) parts_.append_only->Write();
  const bool outdated = of_aof ? !parts_.append_only->current() : count("nosave") != 0;
  if (outdated && call.data.commit.enabled()) {
    return call.reply.Error("ERR With sync-replication only files with all writes can be loaded");
  }
  std::vector<StartFile> files = {{DumpPath(config_), StartFile::Kind::kDump}};
  std::string error;
  if (of_aof) {
    files = parts_.append_only->FilesToLoad(true).value_or(files);
    if (files[0].kind == StartFile::Kind::kDump) error = "There is no append-only file";
  } else if (count("nosave") == 0) {
    BeforeFlush();
    error = parts_.saver->SaveNow();
  }
  if (!error.empty()) return call.reply.Error("ERR " + error);
  StartLoader loader(config_, std::move(files), &call.data, this, &env_.disk);
  const absl::Status readable = of_aof ? absl::OkStatus() : loader.CheckDumpVersion();
  if (!readable.ok()) return RefuseReload(call, readable);
  BeforeFlush();
  if (count("noflush") == 0) {
    for (uint32_t i = 0; i < call.data.keys.databases(); ++i) call.data.keys.Clear({i});
    call.data.scripting.libraries.Clear();
  } else {
    loader.KeepLibraries(count("merge") != 0);
  }
  call.data.migrations.OnFlush(SlotSet::All());
  const bool was_loading = std::exchange(call.data.loading, true);
  reloads_for_ = call.session.id;
  const absl::Status loaded = loader.Finish();
  reloads_for_.reset();
  call.data.loading = was_loading;
  const bool damaged = !loaded.ok() || loader.truncated() || loader.skipped_writes();
  if (outdated || damaged) parts_.sync->OnDataReplaced();
  loaded.ok() ? call.reply.Simple("OK") : RefuseReload(call, loaded);
}

bool HostCommands::SaveAtEnd(const DataState& data) {
  // Keys can be in one snapshot at a time only.
  BeforeFlush();
  // Tests slow snapshots down, and may have done so for ever. The server is to end all the same.
  const auto keys = static_cast<int64_t>(std::min<uint64_t>(data.keys.size(), INT32_MAX));
  const Duration delay = std::min(Micros(config_.data.key_save_delay_us) * keys, Seconds(1));
  // A service manager that is told of a stop would wait for the process to exit.
  if (!shutdown_.restarts()) env_.process.OnFinalSave();
  const bool saved = parts_.saver->SaveAtEnd(delay);
  if (!saved) env_.process.OnFinalSaveFailed();
  return saved;
}

void HostCommands::PublishToNodes(bool sharded, std::string_view channel,
                                  std::string_view message) {
  if (env_.member == nullptr) return;
  env_.member->Publish({sharded, std::string(channel), std::string(message)});
  if (env_.member->backlogged()) parts_.clients->PausePublisher();
}

void HostCommands::RunQueued(const Request& request, Session* session, const std::string& reply,
                             absl::FunctionRef<const Command*()> run) {
  // The bytes of a transaction or a script count when it comes.
  parts_.clients->meter().Run(request, session->runs ? 0 : WireBytes(request.words), session, reply,
                              run);
}

Duration HostCommands::ScriptClock() { return env_.clock.Read().mono - Instant{}; }

void HostCommands::WriteLog(ScriptLogLevel level, std::string_view text) {
  constexpr std::array<LogLevel, 4> kLevels = {LogLevel::kDebug, LogLevel::kVerbose,
                                               LogLevel::kNotice, LogLevel::kWarning};
  log_.Write(kLevels[static_cast<size_t>(level)], std::string(text));
}

bool HostCommands::WhileScriptRuns(Call& call, uint64_t /*steps*/, RunningScript* running) {
  const Duration before = std::exchange(running->runs_for, ScriptClock() - running->began);
  const int64_t threshold_ms = config_.busy_script_ms;
  if (threshold_ms == 0 || running->runs_for < Millis(threshold_ms)) return true;
  // The script asks every few microseconds, and would spend most of its time on other clients.
  if (running->runs_for.ms() == before.ms()) return true;
  // The primary's stream and files have no client; they have to be obeyed first.
  Connection* const client = parts_.clients->Find(reloads_for_.value_or(call.session.id));
  if (client != nullptr) {
    if (!std::exchange(running->slow, true)) {
      running->words.assign(call.words.begin(), call.words.end());
      log_.Warning({DataEventType::kSlowScript, EventVariant(running->function)},
                   "Slow script detected: still in execution after " +
                       std::to_string(running->runs_for.ms()) + " ms. " +
                       (running->function ? "FUNCTION" : "SCRIPT") +
                       " KILL stops it. Script name: " + running->name);
    }
    // Time does not pass for a script.
    const Now now = call.data.now;
    env_.process.ServeOthers(client->socket());
    call.data.now = now;
    parts_.replica_links->PublishFollowers();
    running->runs_for = ScriptClock() - running->began;
  }
  // Half of what a script changes must not be saved.
  if (!env_.process.exiting() || (running->wrote && shutdown_.saves())) return true;
  running->abandoned = running->wrote;
  // Its transaction never ends in the log, so no later write can be acknowledged either.
  if (running->abandoned) parts_.clients->StopReplying();
  return false;
}

bool HostCommands::EndPrimaryLink() {
  const bool up = parts_.primary->up();
  parts_.primary->Reconnect();
  return up;
}

std::vector<Session*> HostCommands::exports() {
  std::vector<Session*> sessions = parts_.migrations->sessions();
  if (Session* primary = parts_.primary->session()) {
    if (primary->id == 0) primary->id = parts_.clients->NewId();
    sessions.push_back(primary);
  }
  return sessions;
}

void HostCommands::PurgeMemory(Keyspace* keys) {
  const auto release = [this](std::span<char> pages) { env_.process.ReleasePages(pages); };
  while (keys->ReleasePages(/*all=*/true, release)) {
  }
  env_.process.PurgeHeap();
}

void HostCommands::BeforeFlush() {
  parts_.saver->Cancel();
  parts_.append_only->BeforeFlush();
  parts_.replica_links->Cancel();
}

void HostCommands::AfterFlushAll() {
  // A file that is loaded tells of a flush of the past.
  if (*parts_.loader == nullptr && !reloads_for_) parts_.saver->AfterFlush();
}

void HostCommands::CancelSave(Call& call) {
  const bool runs = parts_.saver->running();
  if (!parts_.saver->Abort()) {
    return call.reply.Error("ERR Background saving is currently not in progress or scheduled");
  }
  call.reply.Simple(runs ? "Background saving cancelled" : "Scheduled background saving cancelled");
}

void HostCommands::RewriteAppendOnlyFile(Call& call) {
  if (parts_.append_only->Facts().rewriting) {
    return call.reply.Error("ERR Background append only file rewriting already in progress");
  }
  const uint64_t failures = parts_.append_only->Facts().failures;
  // A file must not end within a transaction.
  const bool began = parts_.append_only->Rewrite(!call.session.in_exec);
  if (parts_.append_only->Facts().failures > failures) {
    return call.reply.Error(
        "ERR Can't execute an AOF background rewriting. Please check the server logs for more "
        "information.");
  }
  call.reply.Simple(began ? "Background append only file rewriting started"
                          : "Background append only file rewriting scheduled");
}

void HostCommands::RunSave(Call& call) {
  if (call.command.name == "bgrewriteaof") return RewriteAppendOnlyFile(call);
  const bool background = call.command.name == "bgsave";
  if (call.words.size() == 2 && IsWord(call.words[1], "cancel")) return CancelSave(call);
  for (const std::string_view word : call.words.subspan(1)) {
    if (IsWord(word, "cancel"))
      return call.reply.Error("ERR Cancel cannot be combined with other options");
    if (!IsWord(word, "schedule")) return call.reply.Error(kSyntaxError);
  }
  const bool may_wait = call.words.size() > 1;
  if (parts_.saver->running()) {
    return call.reply.Error("ERR Background save already in progress");
  }
  if (call.data.has_damaged_files) return call.reply.Error(kKeepsDamagedFiles);
  const bool busy = call.data.snapshot_under_way || parts_.append_only->preparing();
  // A snapshot must not hold half of a transaction.
  if ((busy && may_wait) || (background && call.session.in_exec)) {
    parts_.saver->Schedule();
    return call.reply.Simple("Background saving scheduled");
  }
  if (busy) {
    return call.reply.Error(
        "ERR Another snapshot is in progress, for the append-only file or for replicas. Use BGSAVE "
        "SCHEDULE to save after it has finished");
  }
  if (background) {
    parts_.saver->Begin();
    return call.reply.Simple("Background saving started");
  }
  const std::string error = parts_.saver->SaveNow();
  error.empty() ? call.reply.Simple("OK") : call.reply.Error("ERR " + error);
}

void HostCommands::FollowConfigured(DataState* data) {
  const bool follows = !config_.replica_of.empty();
  if (follows) {
    data->replica = true;
    data->primary.ip = config_.replica_of;
    data->primary.port = config_.replica_of_port;
    // What the same transaction wrote before is not replicated, so the data is in no stream.
    const bool forgotten = data->log.ForgetTransaction();
    data->data_sets += forgotten ? 1 : 0;
    data->unreplicated |= forgotten;
    return parts_.primary->Follow(forgotten);
  }
  if (!data->replica) return;
  parts_.primary->Stop();
  parts_.primary->FinishLoading();
  data->replica = false;
  // A replica that continued the stream would lack what is not in it.
  if (std::exchange(data->unreplicated, false)) data->complete = false;
  TakeOver(env_.NewId(), data);
}

void HostCommands::ReplicaOf(Call& call) {
  if (env_.member != nullptr) return call.reply.Error("ERR REPLICAOF not allowed in cluster mode.");
  const std::vector<std::string> directive = {"replicaof", std::string(call.words[1]),
                                              std::string(call.words[2])};
  const std::string host = config_.replica_of;
  const uint16_t port = config_.replica_of_port;
  const absl::Status applied = ApplyDirective(directive, &config_);
  if (!applied.ok()) return call.reply.Error("ERR Invalid master port");
  if (!host.empty() && Lower(host) == Lower(config_.replica_of) &&
      port == config_.replica_of_port) {
    return call.reply.Simple("OK Already connected to specified master");
  }
  FollowConfigured(&call.data);
  call.reply.Simple("OK");
}

void HostCommands::RunReplication(Call& call) {
  const std::string_view name = call.command.name;
  if (name == "replicaof" || name == "slaveof") return ReplicaOf(call);
  if (name == "failover") {
    if (env_.member == nullptr) return handover_.Run(call);
    return call.reply.Error(
        "ERR FAILOVER not allowed in cluster mode. Use CLUSTER FAILOVER command instead.");
  }
  if (name == "replconf") {
    if (parts_.data_check->TellLineage(call)) return;
    if (!parts_.sync->OnReplconf(call)) parts_.replica_links->OnReplconf(call);
    return;
  }
  GOSSAMER_CHECK(name == "sync" || name == "psync");
  if (call.words.size() > 3 && IsWord(call.words[3], "failover")) {
    if (!call.data.replica)
      return call.reply.Error("ERR PSYNC FAILOVER can't be sent to a master.");
    if (env_.member != nullptr || call.words[1] != call.data.log.id()) {
      return call.reply.Error("ERR PSYNC FAILOVER replid must match my replid.");
    }
    log_.Notice({DataEventType::kTakeoverRequested}, "Failover requested by the primary");
    config_.replica_of.clear();
    FollowConfigured(&call.data);
  }
  const bool saves = parts_.replica_links->SavesNewerData(call.session.id);
  const std::vector<std::string> left_ids = parts_.replica_links->LeftIds(call.session.id);
  const bool followed = parts_.replica_links->HasFollowed(call.session.id);
  if (parts_.data_check->RefuseSync(call, saves, followed, left_ids) ||
      (!parts_.replica_links->Copies(call.session.id) && parts_.sync->RefuseSync(call)))
    return;
  parts_.replica_links->OnSync(call,
                               !call.data.replica || (parts_.primary->up() && call.data.complete));
  if (!parts_.replica_links->AwaitsCopy(call.session.id)) return;
  // The shard is down until its primary has this snapshot, which needs the keys to itself.
  if (call.data.snapshot_under_way) parts_.saver->Abort();
  parts_.append_only->BeforeFlush();
}

}  // namespace gossamer::server
