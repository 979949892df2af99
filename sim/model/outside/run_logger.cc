#include "sim/model/outside/run_logger.h"

#include <algorithm>
#include <cstdlib>
#include <functional>
#include <initializer_list>
#include <utility>

#include "core/base/integer_text.h"
#include "core/base/quoted_words.h"
#include "core/base/strings.h"
#include "core/cluster/text/nodes_conf.h"
#include "core/reconcile/reconcile.h"
#include "sim/clients/key_values.h"
#include "sim/model/common/known_crashes.h"
#include "sim/scenario/expect/durable_promise.h"
#include "sim/scenario/schema/fault_table.h"

namespace gossamer::sim {
namespace {

using EntryKind = judge::LogEntry::Kind;
using LoggedFault = judge::Fault::Kind;

static_assert(judge::kNoNode == kNobody);

// After one of these, a node may refuse clients or replicas.
constexpr std::string_view kLockingDirectives[] = {
    "masteruser", "primaryuser", "port", "bind", "maxclients", "protected-mode", "tls-replication"};
constexpr std::string_view kDeletingCommands[] = {"flushall", "flushdb", "cluster flushslot",
                                                  "debug reload nosave"};
constexpr std::string_view kDivergingCommands[] = {"debug populate", "debug reload nosave",
                                                   "config set replica-read-only no",
                                                   "config set replica-ignore-maxmemory no"};

bool IsAnyCommand(std::span<const std::string> arguments,
                  std::span<const std::string_view> beginnings) {
  return std::ranges::any_of(beginnings, [&](auto one) { return IsCommand(arguments, one); });
}

bool Calls(const std::string& script, std::initializer_list<const char*> commands) {
  std::string text = Lower(script);
  std::ranges::replace(text, '\'', '"');
  return std::ranges::any_of(commands, [&text](const char* command) {
    return text.find(std::string("\"") + command + "\"") != std::string::npos;
  });
}

// No argument names a key of the workload, so a script has to find those by itself.
bool FindsKeys(const std::string& script) {
  return Calls(script, {"keys", "scan", "randomkey", "getkeysinslot"}) ||
         script.find(kKeyPrefix) != std::string::npos;
}

bool IsExpiringScript(const std::string& script) {
  return FindsKeys(script) && Calls(script, {"expire", "pexpire", "expireat", "pexpireat"});
}

bool IsDeletingScript(const std::string& script) {
  return Calls(script, {"flushall", "flushdb", "flushslot"}) || IsExpiringScript(script) ||
         (FindsKeys(script) && Calls(script, {"del", "unlink", "set", "rename", "move", "ltrim",
                                              "lpop", "rpop", "lrem", "lset", "lpush", "rpush"}));
}

uint32_t PrimaryOf(const State& s, const Hosts& hosts) {
  return s.i_am_replica() && s.my_primary().valid() ? hosts.IndexOf(s.my_primary()) : kNobody;
}

std::vector<judge::NodeStatus> FirstStatus(const Hosts& hosts) {
  std::vector<judge::NodeStatus> all(hosts.size());
  for (uint32_t i = 0; i < hosts.size(); ++i) {
    judge::NodeStatus& status = all[i];
    status.shard = i;
    status.running = hosts.running(i);
    if (!status.running) continue;
    const State& s = hosts.host(i).node->state();
    status.is_primary = status.files_current = s.i_am_primary();
    status.is_gossamer = s.rules.name == "gossamer";
    status.primary = PrimaryOf(s, hosts);
    if (status.primary != kNobody) status.shard = status.primary;
  }
  return all;
}

// Returns nothing for a fault that stops a process, which OnProcess logs.
std::optional<LoggedFault> LoggedFaultOf(const TimelineItem& item) {
  const bool two_sides = item.between.size() <= 2 && item.shape != PartitionShape::kIsolate;
  const bool blocks_all = !HasTrait(item, fault_trait::kMomentary) && item.mode != "bus" &&
                          (two_sides || item.direction == Direction::kBoth) &&
                          item.shape != PartitionShape::kRing;
  switch (FaultInfoOf(item.fault).category) {
    case FaultCategory::kExit:
    case FaultCategory::kPause:
    case FaultCategory::kFiles:
      return std::nullopt;
    case FaultCategory::kSlowdown:
    case FaultCategory::kClock:
      return LoggedFault::kSlowed;
    case FaultCategory::kStorage:
      return LoggedFault::kDisk;
    case FaultCategory::kLatency:
      return LoggedFault::kDelay;
    case FaultCategory::kPartition:
      return blocks_all ? LoggedFault::kPartition : LoggedFault::kLossy;
    case FaultCategory::kConnections:
      return blocks_all ? LoggedFault::kBlackhole : LoggedFault::kLossy;
    case FaultCategory::kPackets:
      break;
  }
  return LoggedFault::kLossy;
}

std::vector<std::string> ArgumentsOf(const Incident& incident) {
  std::vector<std::string> arguments;
  SplitQuotedWords(incident.item->command, &arguments);
  return arguments;
}

}  // namespace

RunLogger::RunLogger(const Scenario& scenario, const std::vector<NodeInfo>& nodes,
                     const Hosts& hosts, const ClientSide& side, const HazardLog& hazards)
    : scenario_(scenario),
      infos_(nodes),
      hosts_(hosts),
      side_(side),
      log_(FirstStatus(hosts)),
      replicas_(side.compared_keys, &log_, &hazards),
      passwords_(side.streams->servers().passwords()),
      nodes_(hosts.size()) {
  for (uint32_t i = 0; i < hosts.size(); ++i) {
    SetDown({}, i, nodes[i].present && !hosts.running(i));
    if (hosts.running(i)) ReadPasswords(i);
    // It cannot log in to other nodes, also not for a data check.
    if (hosts.host(i).link_down_for) AddNodeFault(LoggedFault::kSlowed, i, {}, kNever);
  }
  UpdateLocks({});
  if (scenario.layout != nullptr) AddOpenSlots(*scenario.layout);
  side.streams->set_connection_observer([this](uint32_t from, uint32_t to) {
    log_.AddConnection(side_.streams->scheduler().now(), from, to);
    replicas_.OnConnection(from, to);
  });
}

uint32_t RunLogger::NodeNamed(std::string_view id) const {
  const auto found = std::ranges::find(infos_, NodeName::Parse(id), &NodeInfo::name);
  return found == infos_.end() ? kNobody : found->index.value;
}

void RunLogger::AddOpenSlots(const NodesConf& layout) {
  for (const NodesConfNode& line : layout.nodes) {
    for (const auto& [slot, target] : line.migrating) {
      const int64_t slots[] = {slot};
      OnMigration({}, {{NodeNamed(line.name.str())}, {NodeNamed(target.str())}, slots});
    }
  }
}

// ---- What the nodes report ----

// A sample of a binary costs a fork.
void RunLogger::OnSecond(Instant at) {
  constexpr Duration kQuietInterval = Seconds(5);
  if (at.us % kQuietInterval.us == Seconds(1).us) return SampleAll(at);
  std::set<uint32_t> changing;
  for (const judge::NodeStatus& status : log_.status()) {
    const bool syncs =
        !status.is_primary && !status.link_up && at < status.changed_at + kQuietInterval * 3;
    // The number of its keys shows whether it has begun empty.
    const bool takes_over =
        side_.lists && status.is_primary && at <= status.changed_at + Seconds(1);
    if (status.running && (syncs || takes_over)) changing.insert(status.shard);
  }
  Sample(at, changing);
}

void RunLogger::SampleAll(Instant at) {
  std::set<uint32_t> shards;
  for (const judge::NodeStatus& status : log_.status()) shards.insert(status.shard);
  Sample(at, shards);
}

void RunLogger::Sample(Instant at, const std::set<uint32_t>& shards) {
  std::vector<judge::Sample> samples;
  for (uint32_t i = 0; i < hosts_.size(); ++i) {
    if (!hosts_.live(i) || !shards.contains(log_.status()[i].shard)) continue;
    UpdateRole(at, i);
    if (std::optional<judge::Sample> sample = side_.sample(i))
      samples.push_back(*std::move(sample));
  }
  // A replica's offset is compared with that of its primary.
  std::ranges::stable_sort(samples, std::greater(), &judge::Sample::is_primary);
  for (const judge::Sample& sample : samples) log_.AddSample(at, sample);
  replicas_.Compare(at, samples);
}

void RunLogger::UpdateRole(Instant at, uint32_t node) {
  const State& s = StateOf(node);
  const judge::NodeStatus& status = log_.status()[node];
  if (s.i_am_replica()) {
    // A replica keeps connecting to the address of a primary that has lost its ID.
    const uint32_t primary = PrimaryOf(s, hosts_);
    if (status.is_primary || (primary != kNobody && primary != status.primary))
      log_.Add(EntryKind::kFollow, at, node, primary);
    return;
  }
  if (!status.is_primary) {
    const NodeKey old =
        status.primary == kNobody ? kNoKey : s.peers.Find(infos_[status.primary].name);
    const bool failed = !old.valid() || s.peers.Has(old, flag::kFail);
    log_.Add(failed ? EntryKind::kPromotionAfterFail : EntryKind::kPromotion, at, node);
  }
  log_.AddClaim(at, node, s.peers.facts(s.myself).slots->set());
}

void RunLogger::OnEvent(Instant at, NodeIndex node, const Event& event) {
  using enum EventType;
  const bool changes =
      event.type == kPromoted || event.type == kBecameReplica || event.type == kSlotsChanged;
  if (changes && log_.status()[node.value].running && hosts_.running(node.value))
    UpdateRole(at, node.value);
}

// ---- Faults ----

size_t RunLogger::AddNodeFault(LoggedFault kind, uint32_t node, Instant from, Instant until) {
  std::vector<uint16_t> sides(nodes_.size());
  sides[node] = 1;
  return log_.AddFault({kind, std::move(sides), from, until});
}

void RunLogger::SetDown(Instant at, uint32_t node, bool down) {
  std::optional<size_t>& fault = nodes_[node].down;
  if (down && !fault) fault = AddNodeFault(LoggedFault::kStopped, node, at, kNever);
  if (!down && fault) log_.EndFault(*std::exchange(fault, std::nullopt), at);
}

void RunLogger::ReadPasswords(uint32_t node) {
  std::map<std::string, std::string> directives = hosts_.host(node).edited_directives;
  directives.insert(scenario_.workload->server.begin(), scenario_.workload->server.end());
  passwords_.OnStart(node, std::move(directives));
}

void RunLogger::UpdateLocks(Instant at) {
  for (uint32_t node = 0; node < nodes_.size(); ++node) {
    std::optional<size_t>& fault = nodes_[node].locked;
    const bool locked = passwords_.IsLocked(node);
    if (locked && !fault) fault = AddNodeFault(LoggedFault::kLocked, node, at, kNever);
    if (!locked && fault) log_.EndFault(*std::exchange(fault, std::nullopt), at);
  }
}

void RunLogger::OnProgress(Instant at, const Incident& incident) {
  const TimelineItem& item = *incident.item;
  if (!item.is_step() || !incident.progress->took || incident.victims.empty()) return;
  judge::ProcedureStep step{incident.victims.front().value, incident.at, at, "",
                            procedures_.size() > 1};
  if (incident.progress->gave_up) {
    step.failure = (incident.refusals.empty() ? "" : incident.refusals.front() + "; ") + item.text;
    // A fault may have destroyed a last copy, and only `recover` goes on after that.
    const auto awaits_operator = [](const std::string& text) {
      return text.ends_with(reconcile::kAwaitsOperator);
    };
    step.outlasts_faults = item.Is(ActionKind::kReconcile) && !has_damaged_state_ &&
                           std::ranges::none_of(incident.refusals, awaits_operator);
  } else if (item.until == Condition::kSeatsMoved) {
    log_.Add(EntryKind::kSeatsMoved, at, step.node);
  }
  log_.AddStep(std::move(step));
  // What the operator has waited for holds from now on.
  SampleAll(at);
}

void RunLogger::NoteEditedFiles(Instant at, const Incident& incident) {
  for (const auto& [name, value] : incident.item->server) {
    for (const NodeInfo& node : infos_) {
      // Nodes that are added later may get the same file.
      if (!node.present || std::ranges::count(incident.victims, node.index) > 0)
        log_.AddConfigChange({at, node.index.value, Lower(name), Lower(value), /*in_file=*/true});
    }
  }
}

void RunLogger::OnIncident(Instant at, const Incident& incident) {
  const TimelineItem& item = *incident.item;
  if (!incident.victims.empty()) procedures_.insert(item.is_step() ? item.procedure : "");
  has_damaged_state_ =
      has_damaged_state_ || !item.pod.with_sync_conf || HasTrait(item, fault_trait::kCorrupts);
  if (item.Is(ActionKind::kCommand)) return OnCommandSent(at, incident);
  NoteEditedFiles(at, incident);
  std::set<uint32_t> shards;
  for (const NodeIndex node : incident.victims) shards.insert(log_.status()[node.value].shard);
  Sample(at, shards);
  const std::optional<LoggedFault> kind = item.is_fault ? LoggedFaultOf(item) : std::nullopt;
  if (!kind || (incident.victims.empty() && incident.sides.empty())) return;
  judge::Fault fault{*kind, incident.sides, at,
                     HasTrait(item, fault_trait::kMomentary) ? at : kNever};
  fault.damages_files = item.fault == FaultKind::kDiskError && item.mode != "read";
  if (fault.sides.empty()) {
    fault.sides.resize(nodes_.size());
    for (const NodeIndex node : incident.victims) fault.sides[node.value] = 1;
  }
  faults_[incident.number] = log_.AddFault(std::move(fault));
}

void RunLogger::OnIncidentEnd(Instant at, const Incident& incident) {
  if (!faults_.contains(incident.number)) return;
  // Timers that use the wall clock are late by as much as it is set back.
  Instant end = at + Micros(std::abs(incident.item->offset.us));
  for (const NodeIndex node : incident.victims) {
    if (incident.item->fault == FaultKind::kDiskStall)
      end = std::max(end, at + hosts_.host(node.value).disk.SyncTime(at));
  }
  log_.EndFault(faults_.at(incident.number), end);
}

void RunLogger::OnIntervention(Instant at, NodeIndex node, Intervention what) {
  switch (what) {
    case Intervention::kDeleteData:
      return log_.Add(EntryKind::kDataDeleted, at, node.value);
    case Intervention::kRestoreData:
      return log_.Add(EntryKind::kDataRestored, at, node.value);
    case Intervention::kRestoreState:
    case Intervention::kDeleteNodesConf:
      return;
    case Intervention::kRemove:
      log_.Add(EntryKind::kRemoval, at, node.value);
      [[fallthrough]];
    case Intervention::kDeleteState:
      return log_.Add(EntryKind::kStateDeleted, at, node.value);
    case Intervention::kNewAddress:
      return log_.Add(EntryKind::kNewAddress, at, node.value);
    case Intervention::kReusedAddress:
      return log_.Add(EntryKind::kReusedAddress, at, node.value);
    default:
      break;
  }
  if (!hosts_.running(node.value)) {
    if (what == Intervention::kCutPower) log_.Add(EntryKind::kPowerLoss, at, node.value);
    return;
  }
  Sample(at, {log_.status()[node.value].shard});
  nodes_[node.value].stop =
      what == Intervention::kTerminate ? EntryKind::kShutdown : EntryKind::kKill;
  // A node that shuts down may hand over before it exits.
  if (what == Intervention::kTerminate) log_.Add(EntryKind::kShutdownCommand, at, node.value);
}

// What a known crash loses is no further finding.
void RunLogger::OnProgramFailure(const ProgramFailure& failure) {
  if (!KnownCrashOf(failure).empty()) nodes_[failure.node.value].stop = EntryKind::kKill;
  if (!KnownFileDamageOf(failure).empty())
    AddNodeFault(LoggedFault::kLocked, failure.node.value, failure.at, kNever);
}

void RunLogger::OnProcess(Instant at, NodeIndex node, ProcessChange change) {
  if (change != ProcessChange::kKilled && change != ProcessChange::kHostLost)
    return SetDown(at, node.value, change == ProcessChange::kPaused);
  Node& n = nodes_[node.value];
  if (const Incident* incident = std::exchange(n.unanswered, nullptr);
      incident != nullptr && incident->refusals.empty())
    OnCommand(at, node, ArgumentsOf(*incident));
  // A server may exit when its disk fails, or because DEBUG asks for it.
  const bool provoked = hosts_.host(node.value).disk.corrupt() ||
                        log_.Disturbed(node.value, node.value, at - Seconds(2), at,
                                       {LoggedFault::kDisk, LoggedFault::kLocked});
  const EntryKind kind =
      std::exchange(n.stop, std::nullopt).value_or(provoked ? EntryKind::kKill : EntryKind::kExit);
  log_.Add(kind, at, node.value);
  if (change == ProcessChange::kHostLost) log_.Add(EntryKind::kPowerLoss, at, node.value);
  passwords_.OnStop(node.value);
  if (kind != EntryKind::kExit) SetDown(at, node.value, true);
}

void RunLogger::OnRestart(Instant at, NodeIndex node, bool /*with_disk*/) {
  if (!hosts_.running(node.value)) return;
  const State& s = StateOf(node.value);
  if (s.i_am_replica()) UpdateRole(at, node.value);
  log_.Add(EntryKind::kStart, at, node.value, s.rules.name == "gossamer" ? 1 : 0);
  ReadPasswords(node.value);
  UpdateLocks(at);
  if (side_.loaded) log_.AddLoaded(side_.loaded(node.value));
  UpdateRole(at, node.value);
}

// ---- Commands ----

// These commands take effect before their reply, if they have one.
void RunLogger::OnCommandSent(Instant at, const Incident& incident) {
  const std::vector<std::string> arguments = ArgumentsOf(incident);
  if (IsCommand(arguments, "config resetstat")) SampleAll(at);
  for (const NodeIndex node : incident.victims) {
    if (IsAnyCommand(arguments, kDivergingCommands) ||
        Lower(incident.item->command).find(".set_repl") != std::string::npos)
      AddNodeFault(LoggedFault::kDiverging, node.value, at, kNever);
    if (side_.lists) nodes_[node.value].unanswered = &incident;
    if (IsCommand(arguments, "debug sleep") && arguments.size() > 2) {
      AddNodeFault(LoggedFault::kLocked, node.value, at,
                   at + Seconds(int64_t{VersionIn(arguments[2])} + 2));
    } else if (IsCommand(arguments, "debug")) {
      AddNodeFault(LoggedFault::kLocked, node.value, at, kNever);
    } else if (IsCommand(arguments, "shutdown") && !IsCommand(arguments, "shutdown abort")) {
      OnIntervention(at, node, Intervention::kTerminate);
      if (Lower(incident.item->command).find("nosave") != std::string::npos)
        nodes_[node.value].stop = EntryKind::kKill;
    }
  }
}

void RunLogger::OnCommand(Instant at, NodeIndex node, std::span<const std::string> arguments) {
  nodes_[node.value].unanswered = nullptr;
  // On simulated nodes, the history says exactly what was deleted.
  if (side_.lists || std::ranges::any_of(arguments, IsExpiringScript))
    NoteDeletions(at, node.value, arguments);
  if (IsCommand(arguments, "config resetstat")) SampleAll(at);
  if (IsCommand(arguments, "cluster")) return OnClusterCommand(at, node.value, arguments);
  if (IsCommand(arguments, "save")) log_.Add(EntryKind::kSave, at, node.value);
  if (IsCommand(arguments, "save") || IsCommand(arguments, "eval") ||
      IsCommand(arguments, "client kill"))
    AddNodeFault(LoggedFault::kSlowed, node.value, at, at);
  if (IsCommand(arguments, "client pause") && arguments.size() > 2) {
    const int64_t length_ms = std::min(ParseInteger(arguments[2]).value_or(0), kEndless.ms());
    AddNodeFault(LoggedFault::kLocked, node.value, at, at + Millis(length_ms));
  }
  passwords_.OnCommand(node.value, arguments);
  UpdateLocks(at);
  bool locks = false;
  for (size_t i = 2; IsCommand(arguments, "config set") && i + 1 < arguments.size(); i += 2) {
    log_.AddConfigChange({at, node.value, Lower(arguments[i]), Lower(arguments[i + 1])});
    locks = locks || std::ranges::count(kLockingDirectives, Lower(arguments[i])) > 0;
  }
  if (locks) AddNodeFault(LoggedFault::kLocked, node.value, at, kNever);
}

void RunLogger::NoteDeletions(Instant at, uint32_t node, std::span<const std::string> arguments) {
  const bool is_deleting_script = std::ranges::any_of(arguments, IsDeletingScript);
  has_deleting_script_ = has_deleting_script_ || is_deleting_script;
  const bool calls = IsCommand(arguments, "fcall") || IsCommand(arguments, "evalsha");
  if (IsAnyCommand(arguments, kDeletingCommands) || (calls && has_deleting_script_) ||
      (is_deleting_script && IsCommand(arguments, "eval")))
    log_.Add(EntryKind::kKeysDeleted, at, node, judge::kAllKeys);
  for (const std::string& argument : arguments) {
    if (const std::optional<uint32_t> key = KeyIn(argument))
      log_.Add(EntryKind::kKeysDeleted, at, node, *key);
  }
}

void RunLogger::OnClusterCommand(Instant at, uint32_t node,
                                 std::span<const std::string> arguments) {
  if (IsCommand(arguments, "cluster failover")) {
    log_.Add(
        arguments.size() == 2 ? EntryKind::kFailoverCommand : EntryKind::kForcedFailoverCommand, at,
        node);
  }
  if (IsCommand(arguments, "cluster replicate")) {
    // The node may have changed its role before the reply.
    const judge::NodeStatus& status = log_.status()[node];
    const uint32_t primary = NodeNamed(arguments.back());
    const uint32_t shard = status.is_primary || status.primary != primary
                               ? status.shard
                               : log_.ShardAt(node, status.changed_at - Micros(1));
    if (primary == kNobody || log_.status()[primary].shard != shard)
      log_.Add(EntryKind::kReplicateCommand, at, node, shard);
  }
  const uint32_t forgotten =
      IsCommand(arguments, "cluster forget") ? NodeNamed(arguments.back()) : kNobody;
  if (forgotten != kNobody) log_.Add(EntryKind::kStateDeleted, at, forgotten);
  if (IsCommand(arguments, "cluster reset")) {
    log_.Add(EntryKind::kDataDeleted, at, node);
    log_.Add(EntryKind::kStateDeleted, at, node);
  }
  if (IsCommand(arguments, "cluster cancelslotmigrations"))
    AddNodeFault(LoggedFault::kSlowed, node, at, at);
}

void RunLogger::OnMigration(Instant at, const MigrationRequest& request) {
  const auto is_primary = [this](NodeIndex node) {
    return node.value != kNobody && hosts_.running(node.value) &&
           StateOf(node.value).i_am_primary();
  };
  // The source of an atomic migration keeps connecting to a target that restarts.
  const bool may_return = request.atomic && request.to.value < log_.status().size() &&
                          log_.status()[request.to.value].is_primary;
  if (!is_primary(request.from) || !(is_primary(request.to) || may_return)) return;
  SlotSet slots;
  for (const int64_t slot : request.slots) slots.set(static_cast<Slot>(slot));
  // The source refuses the slots of others, unless an earlier migration brings them in time.
  SlotSet refused = slots;
  const State& source = StateOf(request.from.value);
  refused -= source.peers.facts(source.myself).slots->set();
  for (const judge::Migration& earlier : log_.migrations()) {
    if (earlier.to == request.from.value) refused -= earlier.pending;
  }
  slots -= refused;
  if (slots.empty() || (request.atomic && !refused.empty())) return;
  log_.AddMigration({request.from.value, request.to.value, request.atomic, at, slots});
}

}  // namespace gossamer::sim
