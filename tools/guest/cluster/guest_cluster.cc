#include "tools/guest/cluster/guest_cluster.h"

#include <arpa/inet.h>

#include <algorithm>
#include <csignal>
#include <cstddef>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/base/strings.h"
#include "core/base/words.h"
#include "sim/check/evidence/command_effects.h"
#include "sim/model/common/kinds.h"
#include "sim/model/host/hosts.h"
#include "sim/model/timeline/node_actions.h"
#include "sim/scenario/expect/run_length.h"
#include "tools/guest/cluster/cluster_topology.h"
#include "tools/guest/cluster/group/group.h"
#include "tools/guest/cluster/line_watch.h"
#include "tools/guest/cluster/stored_values.h"
#include "tools/guest/server/log_events.h"
#include "tools/guest/server/log_line.h"
#include "tools/guest/server/source_lines.h"

namespace gossamer::guest {
namespace {

constexpr char kSyncConfPath[] = "/data/sync.conf";
constexpr char kClientIp[] = "192.0.2.1";
// The number of a pause that no fault ends.
constexpr uint32_t kPausedByHang = UINT32_MAX - 1;
// Linux's vm.dirty_expire_centisecs.
constexpr Duration kWriteBackInterval = Seconds(30);

}  // namespace

GuestCluster::GuestCluster(const sim::GuestWorld& world, const BinarySet& binaries,
                           const ProgramOptions& options)
    : world_(world),
      binaries_(binaries),
      config_(options.config),
      breakpoint_(options.breakpoint),
      scheduler_(world.run.queue, sim::workload_kind::kDataTask),
      migration_bugs_(DatabasesOf(*world.scenario) > 1),
      streams_(world.run.seed, world.servers, &scheduler_),
      operators_(&streams_, {.on_command = std::bind_front(&GuestCluster::NoteCommand, this)}),
      directives_(DirectivesOfNodes(world)) {
  if (world.scenario->group) {
    topology_ = std::make_unique<Group>(world_, config_, &scheduler_, static_cast<Console*>(this));
  } else {
    topology_ = std::make_unique<ClusterTopology>(world_, config_, static_cast<Console*>(this));
  }
  if (const auto& workload = world.scenario->workload)
    streams_.set_buffer_bytes(static_cast<size_t>(workload->socket_buffer_bytes));
  operators_.set_databases(DatabasesOf(*world.scenario));
  streams_.set_tap_source([this] { return output_checks_.NewTap(); });
  output_checks_.WatchScripts(
      std::bind_front(&MigrationBugs::OnCommandAfterScript, &migration_bugs_));
  // Clients know only the passwords in a scenario's workload.
  const bool has_users = std::ranges::any_of(directives_, [&world](const Directives& one) {
    return one.contains("user") || (one.contains("requirepass") && !world.scenario->workload);
  });
  if (has_users || config_.acl || config_.Sets("user") || config_.Sets("requirepass"))
    streams_.set_user(kSimulatorUser);
  for (uint32_t i = 0; i < world.nodes->size(); ++i) {
    nodes_.emplace_back(Machine::Options{i, world.run.seed}, static_cast<Environment*>(this));
    streams_.SetPorts(i, (*world.nodes)[i].port, host(i).options.cport);
  }
}

GuestCluster::~GuestCluster() {
  finished_ = true;
  for (Node& node : nodes_) node.machine.Kill();
}

sim::Host& GuestCluster::host(uint32_t node) const { return world_.hosts->host(node); }

// ---- The run ----

// The random parts spread the phases of crons and pings.
void GuestCluster::WarmUp() {
  const sim::Scenario& scenario = *world_.scenario;
  const bool formed =
      scenario.start != sim::StartKind::kCold && scenario.start != sim::StartKind::kMeet;
  const Duration timeout = host(0).options.node_timeout;
  const Duration spread = formed ? std::min(timeout / 4, Seconds(1)) : Millis(100);
  Rng rng(world_.run.seed, "warm-up");
  Duration length = spread + Millis(1);
  if (formed) {
    length += FirstSyncTime(config_, directives_) + topology_->SettlingTime() +
              std::min((LongestWay(scenario) + scenario.fsync) * 20, Seconds(600));
    // gossamer-server waits for such a replica before it serves.
    if (std::ranges::any_of(directives_, NeverSyncs) &&
        std::ranges::any_of(binaries_.all(), [](const Binary& one) { return one.program.ours(); }))
      length += std::min(host(0).options.data_check_patience(), Seconds(300));
    length += Micros(rng.Between(0, std::min(timeout / 2, Seconds(8)).us));
  }
  scheduler_.RunBeforeStart(length, [&] {
    for (const sim::NodeInfo& info : *world_.nodes) {
      if (!info.present) continue;
      const uint32_t node = info.index.value;
      scheduler_.At(now() + topology_->StartDelay(node) + Micros(rng.Between(0, spread.us)),
                    [this, node] { StartFirst(node); });
    }
  });
  for (uint32_t i = 0; i < nodes_.size(); ++i) {
    if (!nodes_[i].machine.running()) continue;
    if (formed) nodes_[i].machine.disk().SyncAll();
    OnBlocked(i);
    (*world_.nodes)[i].name = world_.run.tables->pool.names().name(host(i).key);
  }
}

void GuestCluster::StartFirst(uint32_t node) {
  topology_->StartFirst(LaunchOf(node), [this, node] {
    OnRestart(node, /*with_disk=*/true);
    if (NeverSyncs(directives_[node])) world_.replication->NoteEmptied(node);
  });
}

void GuestCluster::Begin(std::vector<uint32_t> clients_beside) {
  begun_ = true;
  topology_->Begin();
  for (Node& node : nodes_) node.machine.SetLongestDelay(world_.scenario->thread_delay);
  for (auto& news : std::exchange(early_news_, {})) Notify(std::move(news));
  if (world_.scenario->workload) {
    clients_.emplace(world_, &streams_, std::move(clients_beside), topology_->directory());
    inspector_.emplace(world_.run.seed, &clients_->compared(), &report_);
    clients_run_ = true;
    for (uint32_t i = 0; i < nodes_.size(); ++i) CheckAofRepeatedly(i, Seconds(4));
  }
  scheduler_.At(now() + kWriteBackInterval, [this] { WriteBack(); });
  if (world_.scenario->workload && world_.scenario->workload->mixed) FuzzCommands(0);
  if (breakpoint_) scheduler_.At(breakpoint_->at, [this] { AttachDebugger(); });
}

void GuestCluster::Handle(const sim::TimedEvent& event) {
  event.kind == sim::workload_kind::kDataTask ? scheduler_.Handle(event) : clients_->Handle(event);
}

void GuestCluster::UpdateMirrors() {
  for (uint32_t i = 0; i < nodes_.size(); ++i) {
    if (!world_.hosts->live(i) || !nodes_[i].machine.running()) continue;
    nodes_[i].watch->Invalidate();
    OnBlocked(i);
  }
  topology_->EndMeasurement(&report_);
}

sim::ClientSide GuestCluster::client_side() {
  sim::ClientSide side = clients_->client_side();
  side.sample = [this](uint32_t node) { return nodes_[node].watch->Sample(clients_->compared()); };
  side.read_keys = [this](uint32_t i, auto all) { return ReadStoredValues(*nodes_[i].watch, all); };
  side.describe = [this](uint32_t node, size_t key) {
    const std::optional<Inspector::Subject> subject = SubjectOf(node);
    return subject ? inspector_->Describe(*subject, key) : "unknown";
  };
  side.stop = [this, stop = side.stop] {
    sim::ClientResult result = stop();
    clients_run_ = false;
    for (uint32_t i = 0; i < nodes_.size(); ++i) {
      CheckAof(i);
      // The final read needs nodes that can be probed.
      nodes_[i].machine.SetLongestDelay({});
    }
    return result;
  };
  side.add_verdicts = [this, add = side.add_verdicts](sim::Verdicts* verdicts) {
    add(verdicts);
    verdicts->Add(inspector_->restored_data());
  };
  side.known_divergence = std::bind_front(&MigrationBugs::OfCopies, &migration_bugs_);
  side.known_loss = std::bind_front(&MigrationBugs::OfLosses, &migration_bugs_);
  side.is_loading = [this] {
    const auto loads = [](const Node& n) { return n.machine.running() && n.watch->starting(); };
    return std::ranges::any_of(nodes_, loads);
  };
  if (const Directory* const directory = topology_->directory()) {
    side.named_primary = [directory] { return directory->primary(); };
  } else {
    side.after_final_read = [this] { CheckAnswers(); };
  }
  return side;
}

std::shared_ptr<const sim::ProgramReport> GuestCluster::Finish(Instant end, bool keeps_files) {
  if (clients_) report_.verdicts.Add(clients_->JudgeMessages());
  for (uint32_t i = 0; i < nodes_.size(); ++i) {
    NoteChangedLines(nodes_[i].binary, &nodes_[i].machine, &report_);
    if (keeps_files) KeepFiles(absl::StrCat("node-", i), nodes_[i].machine, &report_);
  }
  if (clients_ && keeps_files && world_.scenario->workload->mixed)
    report_.files["mixed-clients.log"] = clients_->CommandLog();
  if (!keeps_files) report_.files.clear();
  using enum sim::Invariant;
  for (const sim::Invariant invariant : {kValidReplies, kNoAlarm, kConsistentInfo})
    report_.verdicts[invariant].ClampTo(end);
  return std::make_shared<const sim::ProgramReport>(report_);
}

void GuestCluster::WriteBack() {
  for (uint32_t i = 0; i < nodes_.size(); ++i) {
    const bool stalls = servers().SyncedAt(i) > now() + world_.scenario->fsync;
    if (!stalls) nodes_[i].machine.disk().SyncAll();
  }
  scheduler_.At(now() + kWriteBackInterval, [this] { WriteBack(); });
}

std::optional<Inspector::Subject> GuestCluster::SubjectOf(uint32_t node) const {
  const Node& n = nodes_[node];
  if (!world_.hosts->live(node) || !n.watch->CanProbe()) return std::nullopt;
  return Inspector::Subject{{n.machine, *n.binary, (*world_.nodes)[node].port}, *n.watch};
}

// The nodes take turns.
void GuestCluster::FuzzCommands(uint32_t node) {
  scheduler_.At(now() + Seconds(2), [this, node] {
    if (finished_ || now() >= Instant{} + world_.scenario->duration) return;
    FuzzCommands((node + 1) % static_cast<uint32_t>(nodes_.size()));
    const std::optional<Inspector::Subject> subject = SubjectOf(node);
    if (const auto crash = subject ? inspector_->FuzzCommands(now(), *subject) : std::nullopt)
      Report(*crash);
  });
}

void GuestCluster::CheckAof(uint32_t node) {
  if (const auto subject = SubjectOf(node)) inspector_->CheckAof(now(), *subject);
}

void GuestCluster::CheckAnswers() {
  for (uint32_t i = 0; i < nodes_.size(); ++i) {
    if (const auto subject = SubjectOf(i))
      inspector_->CheckAnswers(now(), *subject, has_stray_keys_);
  }
}

void GuestCluster::CheckLog(uint32_t node, const real::LogLine& line) {
  migration_bugs_.OnLog(now(), node, line.text);
  const ClusterNode* const mirror = host(node).node.get();
  const bool follows =
      mirror != nullptr && mirror->state().i_am_replica() && mirror->state().my_primary().valid();
  const uint32_t primary = follows ? world_.hosts->IndexOf(mirror->state().my_primary()) : node;
  output_checks_.OnLog(node, line.level == '#', line.text,
                       migration_bugs_.OfStream(now(), node, primary, line.text));
}

void GuestCluster::CheckAofRepeatedly(uint32_t node, Duration interval) {
  WhileRunning(node, now() + interval, [=, this] {
    if (!clients_run_) return;
    CheckAof(node);
    CheckAofRepeatedly(node, interval * 2);
  });
}

void GuestCluster::AttachDebugger() {
  const uint32_t node = breakpoint_->node;
  absl::Status status = absl::InvalidArgumentError("--gdb: it is not running");
  if (node < nodes_.size() && nodes_[node].machine.running()) {
    status = debugger_.Attach(nodes_[node].machine.host_pid(), *nodes_[node].binary);
  }
  if (!status.ok()) EndRun(node, status);
}

void GuestCluster::Notify(std::function<void(sim::Observer*)> notify) {
  if (!begun_) return early_news_.push_back(std::move(notify));
  if (!finished_) std::ranges::for_each(*world_.run.observers, notify);
}

// ---- Processes ----

const Binary& GuestCluster::BinaryOf(uint32_t node) const {
  if ((*world_.nodes)[node].is_sentinel) return *binaries_.ForSentinels();
  const std::string& rules = host(node).named_rules;
  return rules.empty() ? binaries_.ForNode((*world_.nodes)[node]) : *binaries_.ForRules(rules);
}

void GuestCluster::OnRestart(uint32_t node, bool with_disk) {
  Node& n = nodes_[node];
  sim::Host& h = host(node);
  FileSystem& disk = n.machine.disk();
  NoteChangedLines(nodes_[node].binary, &nodes_[node].machine, &report_);
  n.binary = &BinaryOf(node);
  n.found_corrupt_file = with_disk && h.disk.corrupt();
  if (!with_disk) disk.ClearHome({});
  // A server that finds no nodes.conf, or an empty one, becomes another node.
  const auto conf = h.file_changes.files.find(sim::kNodesConfName);
  if (!with_disk || (conf != h.file_changes.files.end() && conf->second.value_or("").empty()))
    h.remains = nullptr;
  if (std::exchange(h.saves_no_data, false))
    disk.ClearHome({kNodesConfPath, kSyncConfPath, kConfigPath});
  const bool has_loaded = n.watch && !n.watch->starting();
  n.has_damaged_files = !h.file_changes.files.empty() || (n.has_damaged_files && !has_loaded);
  if (n.has_damaged_files) {
    output_checks_.NoteDamagedFiles(node);
    has_stray_keys_ = true;
  }
  if (has_loaded) n.was_killed = !n.has_exited;
  n.has_exited = false;
  ChangeNodeFiles(std::exchange(h.file_changes, {}), &disk);
  if (n.found_corrupt_file) disk.Install(kNodesConfPath, "damaged\n");
  for (const auto& [name, value] : h.edited_directives) directives_[node][name] = value;
  const std::vector<std::string> arguments = topology_->Configure(LaunchOf(node));
  n.crash = {};
  n.memory_map.clear();
  n.started_at = now();
  n.started_on_full_disk = h.disk.full();
  n.console.reset();
  n.blocked_since.reset();
  n.last_blocked = {};
  n.watch = topology_->NewWatch(LaunchOf(node));
  absl::Status status = n.machine.Start(n.binary->executable, arguments);
  if (status.ok()) status = WatchChangedLines(*n.binary, &n.machine);
  // A new node chooses its ID now.
  status.ok() ? n.machine.RunThreads() : EndRun(node, status);
  n.watch->Boot();
  if (clients_run_) CheckAofRepeatedly(node, Seconds(1));
}

bool GuestCluster::BeginShutdown(uint32_t node) {
  if (nodes_[node].machine.running()) nodes_[node].machine.Signal(SIGTERM);
  return false;
}

Instant GuestCluster::SilentUntil(uint32_t node) {
  const Machine& machine = nodes_[node].machine;
  // How long the loading takes is not known. The mirror of a group's server shows when it ends.
  if (machine.running() && nodes_[node].watch->starting() && !world_.scenario->group)
    return now() + Seconds(3600);
  return !machine.running() || machine.SleepsUntil() ? now() : machine.BlockedUntil();
}

sim::BlockedInterval GuestCluster::LastBlocked(uint32_t node) {
  const Node& n = nodes_[node];
  sim::BlockedInterval interval = n.last_blocked;
  if (!n.blocked_since || !n.machine.running()) return interval;
  const Instant deadline = n.machine.EventLoopBlockedUntil().value_or(kNever);
  const Instant soonest = now() + Micros(1);
  interval.Record(*n.blocked_since, deadline == kNever ? soonest : std::max(deadline, soonest));
  return interval;
}

std::string GuestCluster::WriteRefusal(uint32_t node) {
  const NodeWatch& watch = *nodes_[node].watch;
  return watch.pauses_clients() ? kClientPause : watch.write_error();
}

SlotRefusals GuestCluster::Refusals(uint32_t node, const SlotSet& own) {
  return nodes_[node].watch->Refusals(own);
}

sim::Guests::SyncStatus GuestCluster::SyncStatusOf(uint32_t node) const {
  return world_.hosts->running(node) ? nodes_[node].watch->sync_status() : SyncStatus();
}

void GuestCluster::WhileRunning(uint32_t node, Instant at, sim::Scheduler::Task task) {
  scheduler_.At(at, [this, node, process = host(node).incarnation, task = std::move(task)] {
    if (!finished_ && host(node).incarnation == process) task();
  });
}

// ---- Operators ----

void GuestCluster::Send(uint32_t node, const std::vector<std::string>& arguments,
                        std::vector<std::string>* refusals, const std::function<void()>& on_reply) {
  std::optional<sim::RespClient>& console = nodes_[node].console;
  if (!console || console->closed()) {
    sim::SocketPtr socket = streams_.ConnectAtOnce(node, node);
    if (socket == nullptr) {
      return WhileRunning(node, now() + Millis(1),
                          [=, this] { Send(node, arguments, refusals, on_reply); });
    }
    console.emplace(std::move(socket), &scheduler_);
    console->set_tap(output_checks_.NewTap());
    console->Send(LoginCommand(), nullptr);
  }
  const std::vector<std::string_view> views(arguments.begin(), arguments.end());
  console->Send(views, [=, this](const resp::Reply* reply) {
    if (finished_) return;
    if (reply != nullptr && reply->kind != resp::Reply::Kind::kError) {
      NoteCommand(node, arguments);
    } else if (refusals != nullptr) {
      sim::NoteRefusal({node}, reply != nullptr ? reply->text : "has closed the connection",
                       refusals);
    }
    if (on_reply) on_reply();
  });
}

void GuestCluster::NoteCommand(uint32_t node, const std::vector<std::string>& arguments) {
  if (nodes_[node].watch) nodes_[node].watch->OnCommand(arguments);
  if (sim::MayDiverge(arguments)) output_checks_.NoteUnreplicatedChange();
  has_stray_keys_ = has_stray_keys_ || sim::MayLeaveStrayKeys(arguments);
  if (begun_) Notify([&](sim::Observer* o) { o->OnCommand(now(), {node}, arguments); });
}

std::string GuestCluster::Command(uint32_t node, std::vector<std::string> arguments) {
  std::string error = topology_->Command(node, std::move(arguments), refusals_);
  // The mirror may be out of date.
  if (!error.empty()) nodes_[node].watch->Invalidate();
  return error;
}

void GuestCluster::Configure(uint32_t node, const Directives& directives) {
  if ((*world_.nodes)[node].is_sentinel) return;
  for (const auto& [name, value] : directives) {
    directives_[node][name] = value;
    if (world_.hosts->running(node))
      Send(node, {"CONFIG", "SET", BinaryOf(node).NameOf(name).value_or(name), value}, refusals_,
           nullptr);
  }
}

void GuestCluster::ShutDownWithFailover(uint32_t node) {
  Send(node, {"CONFIG", "SET", "shutdown-on-sigterm", "failover"}, refusals_,
       [this, node] { BeginShutdown(node); });
}

// ---- The machines ----

uint32_t GuestCluster::IpOf(uint32_t node) const {
  return ntohl(inet_addr(node == sim::kNoServer ? kClientIp : (*world_.nodes)[node].ip.c_str()));
}

// Addresses are numbered by their client port. The nodes of a layout may share an IP address.
uint32_t GuestCluster::Resolve(uint32_t ip, uint16_t port) const {
  const std::string text =
      absl::StrCat(ip >> 24, ".", ip >> 16 & 255, ".", ip >> 8 & 255, ".", ip & 255);
  uint16_t client_port = port;
  for (const sim::NodeInfo& info : *world_.nodes) {
    if (host(info.index.value).options.cport != port) continue;
    client_port = info.port;
    if (info.ip == text) break;
  }
  return servers().AddressOf(absl::StrCat(text, ":", client_port));
}

bool GuestCluster::IsOnIdealDisk(const std::string& path) const {
  const auto& workload = world_.scenario->workload;
  return workload && workload->persistence == sim::WorkloadSpec::Persistence::kAll &&
         path != FileSystem::kHome && !IsNodesConf(path);
}

void GuestCluster::OnCall(uint32_t node, const CallRecord& call) {
  if (finished_ || nodes_[node].crash.has_crashed()) return;
  const uint64_t who = uint64_t{node} << 32 | static_cast<uint64_t>(call.number);
  world_.run.trace->Record(sim::TraceTag::kSystemCall, now(), who, call.hash);
}

std::unique_ptr<StreamTap> GuestCluster::NewTap(uint32_t node, const sim::Socket& socket) {
  if (!socket.on_bus()) return nullptr;
  if (begun_ && socket.peer_port() == host(socket.peer_machine()).options.cport)
    ++world_.run.traffic->connects;
  return nodes_[node].watch->NewBusTap(socket.peer_machine());
}

void GuestCluster::OnFileWrite(uint32_t node, const std::string& path, std::string_view bytes) {
  nodes_[node].watch->OnFileWrite(path, bytes);
  if (!IsNodesConf(path)) return;
  if (!host(node).disk.full()) host(node).disk.Format({});
  if (begun_) Notify([&](sim::Observer* o) { o->OnSave(now(), {node}); });
}

bool GuestCluster::TearsWrite(uint32_t node) const { return host(node).tears_next_write; }

void GuestCluster::OnLog(uint32_t node, std::string_view line) {
  Node& n = nodes_[node];
  NoteRefusal(&n);
  n.crash.OnLine(line);
  if (n.crash.has_crashed() && n.memory_map.empty()) n.memory_map = n.machine.MemoryMap();
  n.watch->OnLog(line);
  const real::LogLine split = real::SplitLogLine(line).value_or(real::LogLine{{}, '#', line});
  // What follows the beginning of a crash is its report.
  if (!n.crash.has_crashed()) CheckLog(node, split);
  Notify([at = now(), node, warning = split.level == '#', text = std::string(split.text)](
             sim::Observer* o) { o->OnServerLog(at, {node}, warning, text); });
  if (const std::optional<DataEvent> event = real::DataEventInLog(split.text))
    Notify([at = now(), node, event](sim::Observer* o) { o->OnDataEvent(at, {node}, *event); });
}

void GuestCluster::OnBlocked(uint32_t node) {
  if (finished_) return;
  if (const auto failure = nodes_[node].watch->Update())
    Report(node, *failure,
           world_.scenario->group ? " if a client sends INFO"
                                  : " if a client sends CLUSTER NODES, CLUSTER INFO and INFO");
  TrackEmptied(node);
  TrackBlocking(node);
}

void GuestCluster::TrackBlocking(uint32_t node) {
  Node& n = nodes_[node];
  if (n.watch->starting() || n.machine.EventLoopBlockedUntil()) {
    n.blocked_since = n.blocked_since.value_or(now());
  } else if (const auto since = std::exchange(n.blocked_since, std::nullopt)) {
    n.last_blocked.Record(*since, now());
  }
}

void GuestCluster::TrackEmptied(uint32_t node) {
  if (host(node).node == nullptr || !host(node).node->state().data.link_up) return;
  sim::ReplicationModel& model = *world_.replication;
  const uint32_t source = servers().SourceOf(node);
  if (source == sim::kNoServer || model.emptied(source) == model.emptied(node)) return;
  // Just after a change of primary, the link that is up is still the one to the previous primary.
  if (nodes_[source].watch->replication_id() == nodes_[node].watch->replication_id())
    model.NoteCopied(node, source);
}

// ---- Failures ----

void GuestCluster::OnExit(uint32_t node, int wait_status) {
  WhileRunning(node, now(), [this, node] { world_.hosts->Kill(node); });
  Node& n = nodes_[node];
  n.has_exited = true;
  // A shutdown can come before the program has installed its signal handler.
  if (wait_status == 0 || (wait_status == SIGTERM && n.watch->starting())) return;
  std::string text = n.crash.Text(wait_status);
  if (n.watch->starting() && !n.crash.has_crashed()) text += FileDamageOf(&nodes_[node].machine);
  NoteRefusal(&n);
  std::string excuse = WhyMayExit(node, text);
  const bool needs_call = excuse.empty() && n.refusal;
  if (needs_call) excuse = "call that is not simulated";
  if (needs_call) text += "; perhaps because it needs " + EscapeBytes(*n.refusal);
  const bool had_errors = n.machine.errors().last_error_at() >= n.started_at;
  if (!had_errors && !n.has_damaged_files &&
      (n.crash.rejects_configuration() || (!begun_ && !n.crash.has_crashed()))) {
    return EndRun(node, absl::InvalidArgumentError(n.binary->program.Text() + " " + text));
  }
  if (needs_call) EndForNeededCall(*n.refusal);
  Report({now(),
          {node},
          /*hangs=*/false,
          text,
          real::WithSourceLines(n.crash.backtrace(), excuse.empty() ? n.memory_map : ""),
          excuse});
}

std::string GuestCluster::WhyMayExit(uint32_t node, const std::string& text) const {
  const Node& n = nodes_[node];
  if (n.found_corrupt_file) return "damaged nodes.conf";
  if (n.has_damaged_files && n.watch->starting()) return "damaged files";
  const bool is_strict = text.find("set the 'aof-load-truncated'") != std::string::npos ||
                         text.find("set aof-load-truncated yes") != std::string::npos;
  if (n.was_killed && n.watch->starting() && is_strict)
    return "torn write with aof-load-truncated no";
  // See replica-ignore-disk-write-errors.
  const bool cannot_append = text.find("unable to write command to disk") != std::string::npos;
  if (n.crash.has_crashed() && !cannot_append) return "";
  const ErrorSource& errors = n.machine.errors();
  if (n.watch->starting() && errors.last_error_at() >= n.started_at) return "error at startup";
  // The exit may have to wait for another thread or for an fsync.
  const Instant recently = std::min(now(), n.blocked_since.value_or(now())) - Seconds(1);
  if (errors.last_file_error_at() >= recently) return "exit after a disk error";
  const bool disk_full = host(node).disk.full() || (n.started_on_full_disk && n.watch->starting());
  return disk_full || cannot_append ? "exit on a full disk" : "";
}

void GuestCluster::OnFailure(uint32_t node, const Failure& failure) {
  if (failure.kind == Failure::Kind::kTornWrite)
    return WhileRunning(node, now(), [this, node] { world_.hosts->Kill(node); });
  if (nodes_[node].crash.has_crashed()) return OnExit(node, SIGABRT);
  WhileRunning(node, now(), [this, node] { world_.hosts->Pause(node, kPausedByHang); });
  Report(node, failure, "");
}

void GuestCluster::Report(uint32_t node, const Failure& failure, std::string_view when) {
  const std::string what = failure.text.substr(0, failure.text.find('\n'));
  if (failure.kind == Failure::Kind::kHost) return EndRun(node, absl::UnavailableError(what));
  if (failure.kind == Failure::Kind::kUnsupported) {
    const bool is_of_io = what.starts_with("a thread ") && BinaryOf(node).HasCountingIoThreads() &&
                          (config_.Sets("io-threads") || directives_[node].contains("io-threads"));
    return EndRun(node, absl::UnimplementedError(
                            what + (is_of_io ? "; io-threads needs Valkey 9 or Redis 8" : "")));
  }
  real::CrashLog log;
  for (const std::string_view line : SplitWords(failure.text, "\n")) log.OnLine(line);
  const bool hangs = failure.kind == Failure::Kind::kHang;
  Report({now(),
          {node},
          hangs,
          absl::StrCat(hangs ? "hangs" : "crashes", std::string(when), ": ", what),
          real::WithSourceLines(log.backtrace(), nodes_[node].machine.MemoryMap())});
}

void GuestCluster::Report(const sim::ProgramFailure& failure) {
  if (finished_) return;
  world_.result->program_failures.push_back(failure);
  Notify([failure](sim::Observer* o) { o->OnProgramFailure(failure); });
}

void GuestCluster::EndRun(uint32_t node, const absl::Status& error) {
  const std::string when = begun_ ? absl::StrCat(" at ", now().us, "us") : " at its start";
  world_.result->error.Update(
      {error.code(), absl::StrCat("node ", node, when, ": ", error.message())});
  ScheduleEnd(sim::RunEnd::kInterrupted);
}

}  // namespace gossamer::guest
