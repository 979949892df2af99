#include "sim/model/timeline/host_access.h"

#include <algorithm>
#include <utility>

#include "core/base/check.h"
#include "core/cluster/settings/config_options.h"
#include "core/node/sync/sync_host.h"
#include "core/sync/command_checks.h"
#include "sim/clients/operators.h"
#include "sim/model/common/kinds.h"
#include "sim/model/host/data_nodes.h"
#include "sim/model/host/guests.h"
#include "sim/model/start/start.h"
#include "sim/model/timeline/node_actions.h"
#include "sim/node/machines.h"

namespace gossamer::sim {
namespace {

constexpr Duration kShutdownTimeout = Seconds(10);  // the default of shutdown-timeout
constexpr Duration kSuccessorPoll = Millis(5);
constexpr Duration kLongestWaitForWrite = Seconds(1);

Duration TimeToCron(const Host& host, Instant now) {
  if (host.due == kNever) return {};
  Instant at = std::max(now, host.due - host.mono_offset);
  if (host.rules.cron_drifts) at = std::max(at, host.timers.NextCron());
  return at - now;
}

}  // namespace

HostAccess::HostAccess(const RunContext& run, Hosts* hosts, Network* network,
                       std::vector<NodeInfo>* nodes, std::vector<Bug> bugs)
    : run_(run),
      hosts_(hosts),
      network_(network),
      nodes_(nodes),
      bugs_(std::move(bugs)),
      moves_(hosts->size()),
      ended_by_(hosts->size(), kNoFault),
      work_(hosts->size()),
      damage_(hosts, run.seed) {
  view_.nodes = nodes;
  view_.is_primary = [this](uint32_t i) {
    const Host& host = hosts_->host(i);
    const ClusterNode* node = host.node ? host.node.get() : host.remains.get();
    return node == nullptr ? (*nodes_)[i].starts_as_primary : node->state().i_am_primary();
  };
  view_.is_down = [this](uint32_t i) { return !hosts_->running(i) && !loads(i); };
}

NodeContact HostAccess::ContactOf(NodeIndex node) const {
  const Host& host = hosts_->host(node.value);
  const NodeInfo& info = (*nodes_)[node.value];
  const NodeName id = host.key.valid() ? run_.tables->pool.names().name(host.key) : info.name;
  return {id.str(), info.ip, info.port, host.options.cport};
}

bool HostAccess::IsServing(NodeIndex node) {
  return Answers(node) && hosts_->host(node.value).node->state().i_am_voting();
}

bool HostAccess::SeesClusterOk(NodeIndex node) {
  return Answers(node) && hosts_->host(node.value).node->state().health.ok;
}

bool HostAccess::HasSynced(NodeIndex node) {
  return Answers(node) && (StateOf(node).i_am_primary() || StateOf(node).data.link_up);
}

std::optional<NodeIndex> HostAccess::LiveReplicaOf(NodeIndex primary) {
  const NodeKey key = hosts_->host(primary.value).key;
  for (uint32_t i = 0; i < hosts_->size(); ++i) {
    if (!hosts_->live(i)) continue;
    const State& state = hosts_->host(i).node->state();
    if (state.i_am_replica() && state.my_primary() == key) return NodeIndex{i};
  }
  return std::nullopt;
}

std::string HostAccess::Command(NodeIndex node, std::vector<std::string> words) {
  const CommandReply reply = hosts_->Command(node.value, std::move(words));
  return reply.ok() ? std::string() : reply.text;
}

std::string HostAccess::Replicate(NodeIndex node, NodeIndex primary) {
  // The command goes straight to the member, so the data node's check has to be applied here.
  auto* const nodes = hosts_->data_nodes();
  NodeProcess* const process = nodes == nullptr ? nullptr : nodes->machines().process(node.value);
  if (process != nullptr && process->data().sync().has_record()) {
    const auto& facts = process->data().sync().participant().facts();
    const absl::Status able = sync_replication::CheckLeaveShard(facts, facts.data);
    if (!able.ok() && !facts.view.IsMember(ContactOf(primary).id))
      return std::string(able.message());
  }
  return Command(node, {"REPLICATE", ContactOf(primary).id});
}

bool HostAccess::MigrateSlots(const std::vector<int64_t>& slots, NodeIndex from, NodeIndex to,
                              std::vector<std::string>* refusals) {
  Operators* const operators = hosts_->operators();
  if (operators == nullptr) return false;
  for (Observer* o : *run_.observers) o->OnMigration(now(), {from, to, slots, /*atomic=*/false});
  operators->MigrateSlots(slots, from.value, to.value,
                          [refusals](uint32_t node, const std::string& why) {
                            NoteRefusal(NodeIndex{node}, why, refusals);
                          });
  return true;
}

void HostAccess::MigrateAtomically(const std::vector<int64_t>& slots, NodeIndex from, NodeIndex to,
                                   std::vector<std::string>* refusals) {
  Operators* const operators = hosts_->operators();
  if (operators == nullptr) return ClusterAccess::MigrateAtomically(slots, from, to, refusals);
  for (Observer* o : *run_.observers) o->OnMigration(now(), {from, to, slots, /*atomic=*/true});
  operators->MigrateAtomically(slots, from.value, ContactOf(to).id,
                               [refusals](uint32_t node, const std::string& why) {
                                 NoteRefusal(NodeIndex{node}, why, refusals);
                               });
}

void HostAccess::SendCommand(NodeIndex node, const std::vector<std::string>& arguments,
                             std::vector<std::string>* refusals) {
  Operators* const operators = hosts_->operators();
  if (operators == nullptr) return ClusterAccess::SendCommand(node, arguments, refusals);
  operators->SendCommand(node.value, arguments, [refusals](uint32_t index, const std::string& why) {
    NoteRefusal(NodeIndex{index}, why, refusals);
  });
}

std::vector<std::string> HostAccess::Configure(NodeIndex node,
                                               const std::map<std::string, std::string>& options) {
  if (hosts_->running(node.value) && !Answers(node)) return {"does not answer"};
  std::vector<std::string> refusals;
  ClusterOptions changed = hosts_->host(node.value).options;
  for (const auto& [name, text] : options) {
    if (hosts_->guests() != nullptr && FindOption(name) == nullptr) continue;
    const absl::Status applied = ApplyOption(name, text, &changed);
    if (!applied.ok()) refusals.emplace_back(applied.message());
  }
  hosts_->Configure(node.value, changed);
  if (Guests* guests = hosts_->guests()) guests->Configure(node.value, options);
  return refusals;
}

// ---- Processes ----

void HostAccess::Announce(NodeIndex node, Intervention what) const {
  for (Observer* o : *run_.observers) o->OnIntervention(now(), node, what);
}

void HostAccess::PrepareToLeave(NodeIndex node, const PodSpec& pod) {
  if (pod.address == PodSpec::Address::kSame) return;
  if (hosts_->running(node.value)) {
    hosts_->host(node.value).gives_up_address = true;
  } else {
    network_->ReleaseAddress(node.value);
  }
}

void HostAccess::Move(NodeIndex node, bool reuse) {
  const Topology& topology = network_->topology();
  Endpoint address;
  address.cport = hosts_->host(node.value).options.cport;
  const std::optional<IpText> vanished = reuse ? topology.OldestVanished(node.value) : std::nullopt;
  // A layout, or a node that has reused it, may have or have had the address that is next.
  constexpr int kPlaces = 256;
  for (int i = 0; i < kPlaces; ++i) {
    address.ip = vanished ? *vanished : NodeIp(node.value, ++moves_[node.value]);
    const bool known = std::ranges::any_of(*nodes_, [&](const NodeInfo& other) {
      if (other.index == node) return false;
      return other.ip == address.ip.view() || other.previous_ip == address.ip.view();
    });
    if (topology.NodeAt(address) == kNobody && (vanished || !known)) break;
  }
  if (HostOf(node).incarnation > 0)
    Announce(node, vanished ? Intervention::kReusedAddress : Intervention::kNewAddress);
  network_->SetAddress(node.value, address.ip, address.cport);
  NodeInfo& info = (*nodes_)[node.value];
  info.previous_ip = std::exchange(info.ip, std::string(address.ip.view()));
  info.moved_at = now();
  hosts_->host(node.value).moved = true;
}

void HostAccess::Kill(NodeIndex node, const PodSpec& pod) {
  if (!pod.torn_write || !Answers(node)) return KillNow(node, pod);
  PrepareToLeave(node, pod);
  Announce(node, Intervention::kKill);
  hosts_->host(node.value).tears_next_write = true;
  BeginWork(node, Work::kAwaitingWrite, kLongestWaitForWrite);
}

void HostAccess::KillNow(NodeIndex node, const PodSpec& pod) {
  PrepareToLeave(node, pod);
  work_[node.value].kind = Work::kNone;
  Announce(node, Intervention::kKill);
  hosts_->Kill(node.value);
}

void HostAccess::LoseHost(NodeIndex node, const PodSpec& pod) {
  PrepareToLeave(node, pod);
  work_[node.value].kind = Work::kNone;
  Announce(node, Intervention::kCutPower);
  hosts_->LoseHost(node.value);
}

std::string HostAccess::StopPod(NodeIndex node, const PodSpec& pod) {
  if (pod.stop == PodSpec::Stop::kKill || loads(node.value)) {
    Kill(node, pod);
    return {};
  }
  PrepareToLeave(node, pod);
  if (!HostOf(node).has_agent) return Terminate(node, pod);
  if (hosts_->running(node.value) && work_[node.value].kind == Work::kNone)
    AwaitAgent(node, Work::kAwaitingStop, pod, /*with_disk=*/true);
  return {};
}

std::string HostAccess::Terminate(NodeIndex node, const PodSpec& pod) {
  if (!Answers(node) || work_[node.value].kind == Work::kHandingOver) return {};
  Announce(node, Intervention::kTerminate);
  const Rules& rules = HostOf(node).rules;
  const bool asked = pod.on_sigterm == PodSpec::OnSigterm::kFailover && IsServing(node);
  const bool failover = asked && IsValkey9OrLater(rules);
  const Duration saving = HasData(node, pod) ? data_size().SaveTime(StateOf(node)) : Duration{};
  // Valkey acts on a signal in its next cron. That keeps the elections of primaries that are
  // stopped together apart. SOURCE: Valkey 9.1, server.c serverCron().
  if (failover && rules.name != "gossamer") {
    BeginWork(node, Work::kSignalled, TimeToCron(HostOf(node), now()));
    work_[node.value].saving = saving;
  } else {
    BeginShutdown(node, failover, saving);
  }
  if (asked == failover) return {};
  return std::string(rules.name) + " has no shutdown-on-sigterm failover; shut down as a primary";
}

void HostAccess::BeginShutdown(NodeIndex node, bool failover, Duration saving) {
  if (!failover && saving.us == 0) return hosts_->Shutdown(node.value);
  hosts_->BeginShutdown(node.value, failover, /*saves=*/saving.us > 0);
  if (saving.us > 0) return BeginWork(node, Work::kSaving, saving);
  // A data node waits by itself.
  if (!has_keys()) AwaitSuccessor(node, now() + kShutdownTimeout);
}

void HostAccess::AwaitSuccessor(NodeIndex node, Instant deadline) {
  if (!hosts_->running(node.value)) return;
  const bool over = !StateOf(node).i_am_voting() || now() >= deadline;
  if (over && Answers(node)) return hosts_->Exit(node.value);
  BeginWork(node, Work::kHandingOver, kSuccessorPoll);
  work_[node.value].deadline = deadline;
}

std::string HostAccess::StartPod(NodeIndex node, bool with_disk, const PodSpec& pod) {
  if (!(*nodes_)[node.value].present) return "has been removed";
  const auto source = static_cast<uint32_t>(pod.copy_of.value_or(node.value));
  if (pod.restore != PodSpec::Restore::kNothing && !damage_.HasCopy(source))
    return "has no copy to restore";
  ended_by_[node.value] = kNoFault;
  KillNow(node, pod);
  const bool moves = !network_->topology().has_address(node.value);
  if (moves) Move(node, /*reuse=*/pod.address == PodSpec::Address::kReused);
  Host& host = hosts_->host(node.value);
  if (pod.rules) host.rules = RulesOf(*pod.rules, pod.bugs, bugs_);
  host.named_rules = pod.rules.value_or(host.named_rules);
  with_disk = PrepareFiles(node, with_disk, pod);
  host.saves_no_data = !pod.with_data;
  if (!host.has_agent) return Launch(node, with_disk, pod);
  const bool is_new_pod = std::exchange(host.lost, false) || moves || !with_disk;
  network_->SetHostUp(node.value);
  AwaitAgent(node, Work::kAwaitingStart, pod, with_disk);
  pod_hooks_->OnStart(node, with_disk, is_new_pod);
  return {};
}

std::string HostAccess::Launch(NodeIndex node, bool with_disk, const PodSpec& pod) {
  Host& host = hosts_->host(node.value);
  const bool has_files =
      with_disk && HasData(node, pod) && host.remains != nullptr && !host.disk.corrupt();
  const Duration loading =
      has_files ? data_size().LoadTime(host.remains->state(), host.rules) : Duration{};
  if (loading.us == 0) return Boot(node, with_disk);
  host.lost = false;
  network_->SetHostUp(node.value);
  BeginWork(node, Work::kLoading, loading);
  return {};
}

// ---- Pods ----

void HostAccess::Supervise(NodeIndex node, PodHooks* hooks) {
  pod_hooks_ = hooks;
  hosts_->host(node.value).has_agent = true;
}

void HostAccess::AwaitAgent(NodeIndex node, Work::Kind what, const PodSpec& pod, bool with_disk) {
  Work& work = work_[node.value];
  work = {what, work.number + 1, {}, {}, pod, with_disk};
}

void HostAccess::Proceed(NodeIndex node, std::map<std::string, std::string> directives) {
  GOSSAMER_CHECK(AwaitsStart(node) || AwaitsStop(node));
  const Work work = work_[node.value];
  work_[node.value].kind = Work::kNone;
  // What fails here is no refusal, since the pod is restarted.
  if (work.kind == Work::kAwaitingStop) {
    Terminate(node, work.pod);
  } else {
    hosts_->host(node.value).agent_directives = std::move(directives);
    Launch(node, work.with_disk, work.pod);
  }
}

FileSet HostAccess::FilesOf(NodeIndex node) const {
  return damage_.FilesOf(node.value, !AwaitsStart(node) || work_[node.value].with_disk);
}

// The checkers hear of no deleted data, so they notice a write that only these files had.
void HostAccess::ChangeFile(NodeIndex node, const std::string& path,
                            std::optional<std::string> bytes) {
  GOSSAMER_CHECK(AwaitsStart(node));
  FileChanges& changes = hosts_->host(node.value).file_changes;
  if (path == kNodesConfName && !bytes) Announce(node, Intervention::kDeleteNodesConf);
  if (!path.starts_with(kNodesConfName) && !path.starts_with(kSyncConfName))
    changes.has_data = true;
  changes.files[path] = std::move(bytes);
}

// ---- Files ----

void HostAccess::EditConfig(NodeIndex node, const std::map<std::string, std::string>& directives) {
  for (const auto& [name, value] : directives)
    hosts_->host(node.value).edited_directives[name] = value;
}

void HostAccess::DamageAtStart(NodeIndex node, const TimelineItem& item,
                               std::vector<std::string>* refusals) {
  const auto source = static_cast<uint32_t>(item.pod.copy_of.value_or(node.value));
  damage_.Add(node.value, item.damage, source, refusals);
}

bool HostAccess::PrepareFiles(NodeIndex node, bool with_disk, const PodSpec& pod) {
  using enum FileDamage::Kind;
  using enum FileDamage::Files;
  if (pod.restore != PodSpec::Restore::kNothing) {
    const auto source = static_cast<uint32_t>(pod.copy_of.value_or(node.value));
    const bool whole = pod.restore == PodSpec::Restore::kDisk;
    with_disk = with_disk && (!whole || source == node.value);
    // A swap leaves nodes.conf out, so a node without its disk gets a new ID.
    const FileDamage damage{with_disk && source == node.value ? kRollback : kSwap,
                            whole ? kAll : kData};
    damage_.Add(node.value, damage, source, nullptr);
  }
  if (!pod.with_sync_conf) damage_.Add(node.value, {kDelete, kSyncConf}, node.value, nullptr);
  for (const DamagedFiles& files : damage_.Apply(node.value, with_disk)) {
    if (with_disk) AnnounceDamage(node, files);
  }
  if (HostOf(node).incarnation == 0) return with_disk;
  if (!with_disk || !pod.with_data) Announce(node, Intervention::kDeleteData);
  const bool loses_id = !with_disk || HostOf(node).disk.corrupt();
  if (loses_id || !pod.with_sync_conf) Announce(node, Intervention::kDeleteState);
  if (loses_id) Announce(node, Intervention::kDeleteNodesConf);
  return with_disk;
}

void HostAccess::AnnounceDamage(NodeIndex node, const DamagedFiles& files) const {
  for (Observer* o : *run_.observers) o->OnFileDamage(now(), node, files);
  if (files.kind != FileDamage::Kind::kRollback && files.kind != FileDamage::Kind::kSwap) return;
  if (files.data) Announce(node, Intervention::kRestoreData);
  if (files.nodes_conf || files.sync_conf) Announce(node, Intervention::kRestoreState);
}

void HostAccess::BeginWork(NodeIndex node, Work::Kind what, Duration length) {
  Work& work = work_[node.value];
  work = {what, work.number + 1, {}};
  run_.queue->Add(now() + length, kWorldActor, kWorldActor,
                  {.data = work.number, .index = node.value, .kind = kind::kDataFile});
}

void HostAccess::FinishWork(const TimedEvent& event) {
  Work& work = work_[event.index];
  if (work.number != event.data) return;
  const Work::Kind done = std::exchange(work.kind, Work::kNone);
  const NodeIndex node{event.index};
  if (done == Work::kSignalled && Answers(node))
    BeginShutdown(node, /*failover=*/true, work.saving);
  if (done == Work::kSaving) {
    hosts_->FinishSaving(node.value);
    AwaitSuccessor(node, now() + kShutdownTimeout);
  }
  if (done == Work::kHandingOver) AwaitSuccessor(node, work.deadline);
  if (done == Work::kAwaitingWrite) hosts_->Kill(node.value);
  if (done == Work::kLoading) Boot(node, /*with_disk=*/true);
}

std::string HostAccess::Boot(NodeIndex node, bool with_disk) {
  if (!hosts_->Restart(node.value, with_disk)) {
    return HostOf(node).disk.corrupt()
               ? "its nodes.conf is damaged: the process does not start"
               : "its nodes.conf cannot be read: the process does not start";
  }
  for (Observer* o : *run_.observers) o->OnRestart(now(), node, with_disk);
  return {};
}

std::string HostAccess::Add(NodeIndex node, const PodSpec& pod) {
  NodeInfo& info = (*nodes_)[node.value];
  info.present = true;
  std::string refused = StartPod(node, /*with_disk=*/false, pod);
  info.present = refused.empty();
  if (!info.present) return refused;
  const State& state = StateOf(node);
  info.name = state.peers.name(state.myself);
  return {};
}

void HostAccess::Remove(NodeIndex node) {
  Kill(node, {});
  network_->ReleaseAddress(node.value);
  ended_by_[node.value] = kNoFault;
  (*nodes_)[node.value].present = false;
}

std::string HostAccess::ShutDown(NodeIndex node) { return StopPod(node, {}); }

std::string HostAccess::Restart(NodeIndex node, bool with_disk) {
  return StartPod(node, with_disk, {});
}

std::string HostAccess::RestartElsewhere(NodeIndex node) {
  PodSpec pod;
  pod.address = PodSpec::Address::kNew;
  return StartPod(node, true, pod);
}

}  // namespace gossamer::sim
