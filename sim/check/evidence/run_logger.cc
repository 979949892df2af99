#include "sim/check/evidence/run_logger.h"

#include <algorithm>
#include <cstdlib>
#include <functional>
#include <utility>

#include "absl/strings/str_join.h"
#include "core/base/integer_text.h"
#include "core/base/quoted_words.h"
#include "core/base/strings.h"
#include "core/cluster/settings/config_options.h"
#include "core/cluster/text/nodes_conf.h"
#include "sim/check/data/in_sync_copies.h"
#include "sim/check/evidence/command_effects.h"
#include "sim/check/evidence/known_crashes.h"
#include "sim/clients/key_values.h"
#include "sim/model/start/start.h"
#include "sim/scenario/expect/durable_promise.h"
#include "sim/scenario/schema/fault_table.h"

namespace gossamer::sim {
namespace {

using EntryKind = judge::LogEntry::Kind;
using LoggedFault = judge::Fault::Kind;

static_assert(judge::kNoNode == kNobody);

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

// A host keeps its cluster options over a restart, however they were set.
Directives ClusterDirectivesOf(const Host& host) {
  const ClusterOptions& options = host.options;
  return {
      {"cluster-node-timeout", std::to_string(options.node_timeout.ms())},
      {"cluster-manual-failover-timeout", std::to_string(options.manual_failover_timeout.ms())},
      {"cluster-data-check-timeout", std::to_string(options.data_check_timeout.ms())},
      {"repl-ping-replica-period", std::to_string(options.repl_ping_replica_period.ms() / 1000)}};
}

std::vector<Directives> FirstDirectives(const Scenario& scenario,
                                        const std::vector<NodeInfo>& nodes, const Hosts& hosts) {
  std::vector<Directives> all(hosts.size(), DirectivesOf(*scenario.workload));
  for (uint32_t i = 0; i < hosts.size(); ++i) all[i].merge(ClusterDirectivesOf(hosts.host(i)));
  // For a binary, `config` can have any directive.
  const auto add = [&all](uint32_t node, const Directives& config) {
    for (const auto& [name, value] : config) {
      if (FindOption(name) == nullptr) all[node][name] = value;
    }
  };
  for (uint32_t i = 0; i < hosts.size(); ++i) add(i, scenario.config);
  for (size_t k = 0; k < scenario.overrides.size(); ++k) {
    for (const NodeIndex node : OverriddenNodes(scenario, k, hosts.seed(), nodes))
      add(node.value, scenario.overrides[k].config);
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
      log_(FirstStatus(hosts), FirstDirectives(scenario, nodes, hosts)),
      replicas_(side.compared_keys, &log_, &hazards, side.describe),
      passwords_(side.streams->servers().passwords()),
      nodes_(hosts.size()) {
  for (uint32_t i = 0; i < hosts.size(); ++i) {
    SetDown({}, i, nodes[i].present && !hosts.running(i));
    if (hosts.running(i)) ReadPasswords(i);
    // It cannot log in to other nodes, also not for a data check.
    if (hosts.host(i).link_down_for)
      AddNodeFault(LoggedFault::kSlowed, i, {}, kNever, "could not log in to other nodes");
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
  std::vector<sim::Sample> samples;
  for (uint32_t i = 0; i < hosts_.size(); ++i) {
    if (!hosts_.live(i) || !shards.contains(log_.status()[i].shard)) continue;
    UpdateRole(at, i);
    if (std::optional<sim::Sample> sample = side_.sample(i)) samples.push_back(*std::move(sample));
  }
  // A replica's offset is compared with that of its primary.
  std::ranges::stable_sort(samples, std::greater(), &sim::Sample::is_primary);
  for (const sim::Sample& sample : samples) {
    nodes_[sample.node].has_damaged_files = sample.awaits_repair;
    nodes_[sample.node].leaves_aof_unused = false;
    log_.AddSample(at, sample);
  }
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

size_t RunLogger::AddNodeFault(LoggedFault kind, uint32_t node, Instant from, Instant until,
                               std::string event) {
  std::vector<uint16_t> sides(nodes_.size());
  sides[node] = 1;
  return log_.AddFault({.kind = kind,
                        .sides = std::move(sides),
                        .from = from,
                        .until = until,
                        .event = std::move(event)});
}

void RunLogger::SetDown(Instant at, uint32_t node, bool down) {
  std::optional<size_t>& fault = nodes_[node].down;
  if (down && !fault)
    fault = AddNodeFault(LoggedFault::kStopped, node, at, kNever, "was down or paused");
  if (!down && fault) log_.EndFault(*std::exchange(fault, std::nullopt), at);
}

void RunLogger::ReadPasswords(uint32_t node) {
  std::map<std::string, std::string> directives = hosts_.host(node).edited_directives;
  directives.insert(scenario_.workload->server.begin(), scenario_.workload->server.end());
  passwords_.OnStart(node, std::move(directives));
}

void RunLogger::LockProcess(Instant at, uint32_t node, const std::string& command) {
  nodes_[node].process_faults.push_back(
      AddNodeFault(LoggedFault::kLocked, node, at, kNever, command));
}

void RunLogger::UpdateLocks(Instant at) {
  for (uint32_t node = 0; node < nodes_.size(); ++node) {
    std::optional<size_t>& fault = nodes_[node].locked;
    const bool locked = passwords_.IsLocked(node);
    if (locked && !fault)
      fault =
          AddNodeFault(LoggedFault::kLocked, node, at, kNever, "had a password that others lacked");
    if (!locked && fault) log_.EndFault(*std::exchange(fault, std::nullopt), at);
  }
}

// A fault no longer counts if it was repaired before the procedure began, and has changed no role.
std::optional<ExemptionCause> RunLogger::FindDisturbance(const std::string& procedure) const {
  const auto is_step = [&procedure](const Incident* one) {
    return one->item->is_step() && one->item->procedure == procedure;
  };
  const Instant began = (*std::ranges::find_if(incidents_, is_step))->at;
  const judge::Guarantees guarantees(scenario_, log_.settings());
  const judge::InSyncCopies copies(log_, guarantees);
  using enum judge::LogEntry::Kind;
  const bool has_changed = log_.Count({kExit, kPromotion, kPromotionAfterFail, kStateDeleted,
                                       kNewAddress, kReusedAddress},
                                      judge::kNoNode, {}, began) > 0;
  for (const Incident* one : incidents_) {
    const TimelineItem& item = *one->item;
    const bool is_repaired = item.is_fault && !IsFaultOf(item, FaultCategory::kFiles) &&
                             !HasTrait(item, fault_trait::kCorrupts) && !has_changed &&
                             copies.RepairedAt(one->at) <= began;
    if (is_step(one) || is_repaired ||
        (item.Is(ActionKind::kCommand) && IsHarmless(ArgumentsOf(*one))))
      continue;
    return ExemptionCause{one->victims.front().value, one->at, kNever, item.text};
  }
  return std::nullopt;
}

void RunLogger::OnProgress(Instant at, const Incident& incident) {
  const TimelineItem& item = *incident.item;
  if (!item.is_step() || !incident.progress->took || incident.victims.empty()) return;
  judge::ProcedureStep step{incident.victims.front().value, incident.at, at, "",
                            FindDisturbance(item.procedure)};
  if (incident.progress->gave_up) {
    step.failure = (incident.refusals.empty() ? "" : incident.refusals.front() + "; ") + item.text;
    // A fault may have destroyed a last copy, and only `recover` goes on after that.
    step.outlasts_faults = item.Is(ActionKind::kReconcile) && !has_damaged_state_ &&
                           !incident.progress->awaits_operator;
  } else if (item.until == Condition::kSeatsMoved) {
    log_.Add(EntryKind::kSeatsMoved, at, step.node);
  }
  log_.AddStep(std::move(step));
  // What the operator has waited for holds from now on.
  SampleAll(at);
}

void RunLogger::NoteSettings(Instant at, const Incident& incident) {
  const TimelineItem& item = *incident.item;
  for (const NodeInfo& node : infos_) {
    const bool is_victim = std::ranges::count(incident.victims, node.index) > 0;
    // Nodes that are added later may get the same file.
    if (!item.server.empty() && (is_victim || !node.present))
      log_.settings().EditFile(node.index.value, item.server);
    if (item.config.empty() || !is_victim) continue;
    log_.settings().EditFile(node.index.value, item.config);
    log_.settings().Set(at, node.index.value, item.config);
  }
}

void RunLogger::OnIncident(Instant at, const Incident& incident) {
  const TimelineItem& item = *incident.item;
  if (!incident.victims.empty()) incidents_.push_back(&incident);
  has_damaged_state_ = has_damaged_state_ || HasTrait(item, fault_trait::kCorrupts);
  if (item.Is(ActionKind::kCommand)) return OnCommandSent(at, incident);
  if (!item.server.empty() || !item.config.empty()) NoteSettings(at, incident);
  std::set<uint32_t> shards;
  for (const NodeIndex node : incident.victims) shards.insert(log_.status()[node.value].shard);
  Sample(at, shards);
  const std::optional<LoggedFault> kind = item.is_fault ? LoggedFaultOf(item) : std::nullopt;
  if (!kind || (incident.victims.empty() && incident.sides.empty())) return;
  judge::Fault fault{*kind, incident.sides, at,
                     HasTrait(item, fault_trait::kMomentary) ? at : kNever};
  fault.damages_files = item.fault == FaultKind::kDiskError && item.mode != "read";
  fault.event = item.text.empty() ? std::string(FaultInfoOf(item.fault).syntax.word) : item.text;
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
  if (const uint64_t rate = incident.item->rate_bytes_per_s; rate != 0) {
    // What the sockets have accepted still arrives at that rate.
    const WorkloadSpec& spec = *scenario_.workload;
    const int64_t written_bytes = (at - incident.at).ms() * spec.rate / 1000 * spec.value_bytes;
    const Duration backlog =
        Seconds(std::min(written_bytes, spec.socket_buffer_bytes) / static_cast<int64_t>(rate));
    if (backlog > judge::ReplicaChecks::kLongestAftereffect) end = at + backlog;
  }
  log_.EndFault(faults_.at(incident.number), end);
}

void RunLogger::OnIntervention(Instant at, NodeIndex node, Intervention what) {
  switch (what) {
    case Intervention::kDeleteData:
      return log_.Add(EntryKind::kDataDeleted, at, node.value);
    case Intervention::kRemove:
      log_.Add(EntryKind::kRemoval, at, node.value);
      [[fallthrough]];
    case Intervention::kDeleteNodesConf:
      return log_.Add(EntryKind::kStateDeleted, at, node.value);
    case Intervention::kRestoreData:
    case Intervention::kRestoreState:
    case Intervention::kDeleteState:
      return;  // OnFileDamage and kDeleteNodesConf say more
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
  NoteStop(at, node.value,
           what == Intervention::kTerminate ? EntryKind::kShutdown : EntryKind::kKill);
  // A node that shuts down may hand over before it exits.
  if (what == Intervention::kTerminate) log_.Add(EntryKind::kShutdownCommand, at, node.value);
}

void RunLogger::NoteStop(Instant at, uint32_t node, EntryKind how) {
  Sample(at, {log_.status()[node].shard});
  nodes_[node].stop = how;
}

void RunLogger::OnFileDamage(Instant at, NodeIndex node, const DamagedFiles& files) {
  log_.AddDamage(at, node.value, files);
  has_damaged_state_ = true;
  nodes_[node.value].has_damaged_files = true;
  if (files.nodes_conf && files.kind != FileDamage::Kind::kRollback)
    log_.Add(EntryKind::kStateDeleted, at, node.value);
}

// What a known crash loses is no further finding.
void RunLogger::OnProgramFailure(const ProgramFailure& failure) {
  if (!KnownCrashOf(failure).empty()) nodes_[failure.node.value].stop = EntryKind::kKill;
  if (!KnownFileDamageOf(failure).empty())
    AddNodeFault(LoggedFault::kLocked, failure.node.value, failure.at, kNever, failure.text);
}

void RunLogger::OnProcess(Instant at, NodeIndex node, ProcessChange change) {
  if (change != ProcessChange::kKilled && change != ProcessChange::kHostLost)
    return SetDown(at, node.value, change == ProcessChange::kPaused);
  Node& n = nodes_[node.value];
  if (const Incident* incident = std::exchange(n.unanswered, nullptr);
      incident != nullptr && incident->refusals.empty())
    OnCommand(at, node, ArgumentsOf(*incident));
  // A server may exit when its disk fails, or because DEBUG asks for it.
  const bool refuses_files = (n.has_damaged_files || n.leaves_aof_unused) && !n.stop;
  const bool provoked = refuses_files || hosts_.host(node.value).disk.corrupt() ||
                        log_.Disturbed(node.value, node.value, at - Seconds(2), at,
                                       {LoggedFault::kDisk, LoggedFault::kLocked});
  const EntryKind kind =
      std::exchange(n.stop, std::nullopt).value_or(provoked ? EntryKind::kKill : EntryKind::kExit);
  log_.Add(kind, at, node.value);
  if (change == ProcessChange::kHostLost) log_.Add(EntryKind::kPowerLoss, at, node.value);
  // Only an operator can bring it back.
  if (refuses_files) log_.Add(EntryKind::kStateDeleted, at, node.value);
  for (const size_t fault : std::exchange(n.process_faults, {})) log_.EndFault(fault, at);
  // With that setting, a write that a fault has cut short keeps the next process from starting.
  if (kind == EntryKind::kKill && !log_.settings().AtNextStart(node.value, at).loads_truncated_aof)
    n.has_damaged_files = true;
  passwords_.OnStop(node.value);
  if (kind != EntryKind::kExit) SetDown(at, node.value, true);
}

void RunLogger::OnRestart(Instant at, NodeIndex node, bool /*with_disk*/) {
  if (!hosts_.running(node.value)) return;
  const State& s = StateOf(node.value);
  if (s.i_am_replica()) UpdateRole(at, node.value);
  log_.settings().EditFile(node.value, ClusterDirectivesOf(hosts_.host(node.value)));
  const uint32_t traits = (s.rules.name == "gossamer" ? judge::kStartsGossamer : 0U) |
                          (hosts_.host(node.value).has_agent ? judge::kStartedByAgent : 0U);
  const auto uses_aof = [](const NodeSettings& s) { return s.aof != AofMode::kOff; };
  log_.Add(EntryKind::kStart, at, node.value, traits);
  nodes_[node.value].leaves_aof_unused =
      !uses_aof(log_.settings().AtNextStart(node.value, at)) &&
      !log_.settings().Always(node.value, {}, at, std::not_fn(uses_aof));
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
  if (IsHarmless(arguments)) return;
  const std::string& text = incident.item->command;
  for (const NodeIndex node : incident.victims) {
    if (MayDiverge(arguments)) AddNodeFault(LoggedFault::kDiverging, node.value, at, kNever, text);
    if (MayChangeMixedKeys(arguments)) log_.BeginOperatorWrite(at, node.value, text);
    if (side_.lists) nodes_[node.value].unanswered = &incident;
    if (IsCommand(arguments, "debug sleep") && arguments.size() > 2) {
      AddNodeFault(LoggedFault::kLocked, node.value, at,
                   at + Seconds(int64_t{VersionIn(arguments[2])} + 2), text);
    } else if (IsCommand(arguments, "debug") && MayLock(arguments)) {
      LockProcess(at, node.value, text);
    } else if (IsCommand(arguments, "shutdown") && !IsCommand(arguments, "shutdown abort") &&
               hosts_.running(node.value)) {
      NoteStop(at, node.value,
               HasOption(arguments, "nosave") ? EntryKind::kKill : EntryKind::kShutdown);
      log_.Add(EntryKind::kShutdownCommand, at, node.value, HasOption(arguments, "now") ? 1 : 0);
    }
  }
}

void RunLogger::OnCommand(Instant at, NodeIndex node, std::span<const std::string> arguments) {
  const Directives set = DirectivesSetBy(arguments);
  if (!set.empty()) log_.settings().Set(at, node.value, set);
  if (IsHarmless(arguments)) return;
  const Incident* const sent = std::exchange(nodes_[node.value].unanswered, nullptr);
  const std::string text = absl::StrJoin(arguments, " ");
  if (MayChangeMixedKeys(arguments)) log_.EndOperatorWrite(at, node.value);
  // On simulated nodes, the history says exactly what was deleted.
  if (side_.lists || std::ranges::any_of(arguments, IsExpiringScript))
    NoteDeletions(at, node.value, arguments);
  if (IsCommand(arguments, "config resetstat")) SampleAll(at);
  if (IsCommand(arguments, "cluster")) return OnClusterCommand(at, node.value, arguments);
  // These lose what the replica has not received. The first node is a server of any group.
  if (IsCommand(arguments, "sentinel failover") || IsCommand(arguments, "replicaof") ||
      IsCommand(arguments, "slaveof") || IsCommand(arguments, "failover"))
    log_.Add(EntryKind::kForcedFailoverCommand, at, 0);
  if (IsCommand(arguments, "save")) log_.Add(EntryKind::kSave, at, node.value);
  // Only a script that waits for the clock takes time, and only on a binary.
  const bool was_busy =
      IsCommand(arguments, "eval") && sent != nullptr && at > sent->at + Millis(100);
  if (IsCommand(arguments, "save") || was_busy || IsCommand(arguments, "client kill"))
    AddNodeFault(LoggedFault::kSlowed, node.value, at, at, text);
  if (IsCommand(arguments, "client pause") && arguments.size() > 2) {
    const int64_t length_ms = std::min(ParseInteger(arguments[2]).value_or(0), kEndless.ms());
    AddNodeFault(LoggedFault::kLocked, node.value, at, at + Millis(length_ms), text);
  }
  passwords_.OnCommand(node.value, arguments);
  UpdateLocks(at);
  if (!set.empty() && MayLock(arguments)) LockProcess(at, node.value, text);
}

void RunLogger::NoteDeletions(Instant at, uint32_t node, std::span<const std::string> arguments) {
  const bool is_deleting_script = std::ranges::any_of(arguments, IsDeletingScript);
  has_deleting_script_ = has_deleting_script_ || is_deleting_script;
  const bool calls = IsCommand(arguments, "fcall") || IsCommand(arguments, "evalsha");
  if (DeletesAllKeys(arguments) || (calls && has_deleting_script_) ||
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
    AddNodeFault(LoggedFault::kSlowed, node, at, at, "CLUSTER CANCELSLOTMIGRATIONS");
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
