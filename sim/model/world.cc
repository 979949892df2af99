#include "sim/model/world.h"

#include <algorithm>
#include <functional>
#include <set>
#include <utility>

#include "core/base/check.h"
#include "sim/engine/event_queue.h"
#include "sim/engine/trace.h"
#include "sim/model/checksum.h"
#include "sim/model/common/application.h"
#include "sim/model/common/client_side.h"
#include "sim/model/common/examiner.h"
#include "sim/model/common/guest_programs.h"
#include "sim/model/common/kinds.h"
#include "sim/model/cpu/cpu.h"
#include "sim/model/host/data_servers.h"
#include "sim/model/host/guests.h"
#include "sim/model/host/hosts.h"
#include "sim/model/host/replication.h"
#include "sim/model/initial_keys.h"
#include "sim/model/lanes/fetch_ahead.h"
#include "sim/model/lanes/windows.h"
#include "sim/model/network/network.h"
#include "sim/model/network/transport.h"
#include "sim/model/start/operator.h"
#include "sim/model/start/start.h"
#include "sim/model/timeline/timeline.h"
#include "sim/model/workload.h"
#include "sim/node/machines.h"
#include "sim/scenario/types/added_nodes.h"

namespace gossamer::sim {
namespace {

// An acceptor's keepalive finds a dead connection after twice the interval of 2 T.
constexpr int64_t kKeepaliveTimeouts = 4;

std::optional<NodesConf> ConfOf(const Scenario& scenario) {
  if (scenario.start != StartKind::kNodesConf) return std::nullopt;
  auto conf = ReadStartConf(scenario);
  GOSSAMER_CHECK(conf.ok());  // whoever makes a world has tried ReadStartConf
  return *std::move(conf);
}

std::vector<int64_t> EmptiedShards(const Hosts& hosts, const std::vector<NodeInfo>& nodes) {
  std::set<int64_t> shards;
  for (const NodeInfo& info : nodes) {
    const ClusterNode* node = hosts.host(info.index.value).node.get();
    if (node == nullptr || !hosts.replication().emptied(info.index.value)) continue;
    if (node->state().i_am_voting() && !node->state().data_check) shards.insert(info.shard);
  }
  return {shards.begin(), shards.end()};
}

FinalNodeState FinalStateOf(uint32_t node, Hosts* hosts) {
  if (!hosts->running(node)) return {};
  const State& s = hosts->host(node).node->state();
  FinalNodeState state;
  state.running = true;
  state.slots = s.peers.slot_count(s.myself);
  if (!s.i_am_replica()) return state;
  const uint32_t primary = s.my_primary().valid() ? hosts->IndexOf(s.my_primary()) : kNobody;
  if (primary != kNobody) state.primary = NodeIndex{primary};
  // The member's own copy of these facts is as old as its last turn.
  DataFacts facts;
  facts.link_up = hosts->guests() != nullptr ? s.data.link_up : hosts->replication().linked(node);
  if (const DataNodes* data = hosts->data_nodes()) data->Describe(node, &facts);
  state.link_up = facts.link_up;
  return state;
}

}  // namespace

struct World::Impl {
  Impl(const Scenario& the_scenario, const RunOptions& the_options,
       std::vector<Observer*> the_observers);
  ~Impl();

  void Handle(const TimedEvent& event);
  void MakeLanes();
  std::vector<uint32_t> NodesOf(const std::optional<Target>& beside) const;
  std::vector<uint32_t> NodesBesideClients() const;
  void StartApplication();
  void BeginClients();
  ClientResult StopClients();
  void BeginWorkload();
  void StartGuests();
  void EndMeasurement();
  void Examine(ClientResult clients);
  void ReadAndJudge(ClientResult clients);
  bool RunNodesUntil(Instant end);
  bool IsInterrupted() const { return __atomic_load_n(&interrupted, __ATOMIC_RELAXED); }
  void Second();
  void AddChecksum();
  void MeasureMemory();
  // The events of the run that the main thread has carried out.
  uint64_t popped() const { return queue.popped() - hosts.observer_events(); }
  RunContext Context();
  NetworkOptions ConfigureNetwork();

  const Scenario& scenario;
  RunOptions options;
  std::vector<Observer*> observers;
  Examiner* const examiner;  // among the observers, or null
  std::optional<NodesConf> conf;
  std::vector<NodeInfo> nodes;
  HostTables tables;
  std::vector<std::unique_ptr<HostTables>> lane_tables;
  EventQueue queue;
  Trace trace;
  RunResult result;
  CpuModel cpu;
  TransportModel transport;
  ReplicationModel replication;
  Hosts hosts;
  Network network;
  Timeline timeline;
  Operator operator_;
  StateChecksum checksum;
  std::vector<uint64_t> sums;            // scratch of AddChecksum, by node
  std::unique_ptr<DataServers> servers;  // null unless one of the next two is set
  std::unique_ptr<Workload> workload;
  std::unique_ptr<Guests> guests;
  std::unique_ptr<RunningApplication> application;  // uses the streams of either
  std::unique_ptr<Windows> windows;                 // null on one thread
  std::optional<ClientSide> side;                   // with a workload, from Run on
  std::optional<InitialKeys> initial_keys;
  uint64_t rounds = 0;
  bool ends_early = false;
  bool ended = false;
  bool interrupted = false;
};

World::Impl::Impl(const Scenario& the_scenario, const RunOptions& the_options,
                  std::vector<Observer*> the_observers)
    : scenario(the_scenario),
      options(the_options),
      observers(std::move(the_observers)),
      examiner(ExaminerAmong(observers)),
      conf(ConfOf(scenario)),
      nodes(DescribeNodes(scenario, options.seed, conf)),
      queue(nodes.size(), AssignLanes(scenario, options, nodes)),
      trace(options.digest, options.sink),
      cpu(options.cpu.value_or(scenario.cpu), nodes.size(),
          Rng(options.seed, "background").Next64()),
      transport(options.transport, options.shadow_every, Rng(options.seed, "transport").Next64(),
                &tables.pool),
      replication(
          scenario.replication, nodes.size(),
          [this](uint32_t a, uint32_t b) {
            return hosts.live(a) && hosts.live(b) && network.Reachable(a, b);
          },
          DataSize(scenario)),
      hosts(Context(), nodes.size(), &cpu, &replication),
      network(ConfigureNetwork(), &queue, &transport, &hosts),
      timeline(scenario, Context(), &hosts, &network, &cpu, &nodes, options.bugs),
      operator_(scenario, Context(), &hosts, &nodes),
      checksum(nodes.size()),
      sums(nodes.size()) {
  if (nodes.size() >= options.bulk_connects_from && !scenario.workload) hosts.EnableBulkConnects();
  hosts.Connect(&network);
  if (queue.deal().lanes > 0) MakeLanes();
  // Observers hear of the run from OnStart on, which shows them the nodes as they are then. Nodes
  // that start from a file emit events at once.
  std::vector<Observer*> waiting;
  waiting.swap(observers);
  if (options.programs != nullptr) {
    std::erase_if(waiting, std::mem_fn(&Observer::NeedsModel));
    if (scenario.group) std::erase_if(waiting, std::mem_fn(&Observer::NeedsCluster));
    StartGuests();
  } else {
    GOSSAMER_CHECK(!scenario.group);
    if (MayEmptyShards(scenario)) replication.AssumeKeys();
    StartHosts(scenario, options.seed, conf, &network, &replication, &hosts, &nodes);
  }
  observers.swap(waiting);
  tables.pool.names().Settle();
  conf.reset();
  if (scenario.workload && guests == nullptr) BeginWorkload();
  timeline.Schedule();
  if (Observer* watch = timeline.trigger_watch()) observers.push_back(watch);
  if (scenario.start == StartKind::kMeet) operator_.Begin();
  queue.Add(Instant{} + Seconds(1), kWorldActor, kWorldActor, {.kind = kind::kSecond});
  const Duration length = std::min(scenario.duration, options.stop_at.value_or(scenario.duration));
  const bool early = length < scenario.duration;
  queue.Add(Instant{} + length, kWorldActor, kWorldActor,
            {.data = static_cast<uint64_t>(early ? RunEnd::kStopAt : RunEnd::kDuration),
             .kind = kind::kEnd});
}

World::Impl::~Impl() {
  // Messages in flight hold references into the pool.
  TimedEvent event;
  while (queue.Pop(&event)) {
    if (event.kind <= kind::kLastOfNetwork) network.Discard(event);
  }
}

void World::Impl::MakeLanes() {
  lane_tables.resize(queue.deal().lanes);
  for (auto& own : lane_tables) own = std::make_unique<HostTables>(&tables, options.crew);
  for (uint32_t i = 0; i < hosts.size(); ++i)
    hosts.host(i).tables = lane_tables[queue.deal().lane_of[i]].get();
  windows = std::make_unique<Windows>(Context(), &hosts, &network, options.crew);
}

std::vector<uint32_t> World::Impl::NodesOf(const std::optional<Target>& beside) const {
  std::vector<uint32_t> found;
  if (!beside) return found;
  for (const NodeIndex node : NodesAtStart(*beside, options.seed, "beside", 0, nodes))
    found.push_back(node.value);
  return found;
}

std::vector<uint32_t> World::Impl::NodesBesideClients() const {
  return scenario.workload ? NodesOf(scenario.workload->beside) : std::vector<uint32_t>();
}

void World::Impl::StartApplication() {
  GOSSAMER_CHECK(scenario.app.has_value());
  const auto hostname_of = [this](uint32_t i) { return hosts.host(i).options.announce_hostname; };
  // These keep the observers, which are replaced after the end of the run.
  const auto on_output = [this, all = observers](uint32_t copy, std::string_view line) {
    for (Observer* o : all) o->OnApplicationOutput(queue.now(), copy, line);
  };
  const auto on_file = [all = observers](uint32_t copy, const auto& name, std::string_view bytes) {
    for (Observer* o : all) o->OnApplicationFile(copy, name, bytes);
  };
  const auto abort = [this](const absl::Status& error) {
    result.error.Update(error);
    ends_early = true;
  };
  application = options.application->Start(
      {&scenario, options.seed, &nodes, NodesOf(scenario.app->beside), side->streams, &trace,
       hostname_of, on_output, abort, on_file, side->named_primary});
  result.application = application->log();
  side->application_runs = [this] { return application->IsShuttingDown(); };
}

void World::Impl::BeginClients() {
  side = guests ? guests->client_side() : workload->client_side();
  if (options.application) StartApplication();
  if (examiner != nullptr) observers.push_back(examiner->OnClientsBegin(nodes, hosts, *side));
  if (scenario.workload->initial_keys) initial_keys.emplace(scenario, *side);
}

ClientResult World::Impl::StopClients() {
  if (initial_keys) initial_keys->Stop();
  ClientResult clients = side->stop();
  if (examiner != nullptr) examiner->OnClientsStop(&clients);
  for (Observer* o : observers) o->OnClients(queue.now(), clients);
  return clients;
}

void World::Impl::StartGuests() {
  for (const NodeInfo& info : nodes) {
    const uint32_t i = info.index.value;
    if (info.present) network.SetAddress(i, IpText::From(info.ip), hosts.host(i).options.cport);
  }
  servers =
      std::make_unique<DataServers>(scenario, &nodes, &hosts, &network, &cpu, &replication, &queue);
  guests = options.programs->NewGuests(
      {&scenario, Context(), &hosts, servers.get(), &nodes, &result, &replication});
  hosts.ConnectGuests(guests.get());
  guests->WarmUp();
}

void World::Impl::BeginWorkload() {
  const WorkloadSpec& spec = *scenario.workload;
  servers =
      std::make_unique<DataServers>(scenario, &nodes, &hosts, &network, &cpu, &replication, &queue);
  workload = std::make_unique<Workload>(spec, scenario.replication.lag, options.seed,
                                        NodesBesideClients(), servers.get(), &queue, &trace);
  if (examiner != nullptr) examiner->OnDataPlanes(scenario, workload.get());
  workload->AddMixedClients(scenario, options.seed, &trace);
  hosts.Connect(&workload->data());
}

// Sets the hosts' options on the way: the network's timeouts depend on them.
NetworkOptions World::Impl::ConfigureNetwork() {
  ConfigureHosts(scenario, options, nodes, &hosts);
  NetworkOptions made;
  made.seed = Rng(options.seed, "network").Next64();
  made.nodes = nodes.size();
  for (const NodeInfo& info : nodes) {
    const auto at = std::find(scenario.zones.begin(), scenario.zones.end(), info.zone);
    made.zone.push_back(static_cast<uint16_t>(at - scenario.zones.begin()));
  }
  made.latency = Quantiles(scenario.latency.quantiles);
  made.between_zones = scenario.between_zones.has_value()
                           ? Quantiles(scenario.between_zones->quantiles)
                           : made.latency;
  made.loss_ppm = scenario.loss.value;
  made.bytes_per_s = scenario.bandwidth_bytes_per_s;
  made.refuses_vanished = scenario.refuses_vanished;
  made.tap = options.tap;
  made.keepalive = hosts.host(0).options.node_timeout * kKeepaliveTimeouts;
  return made;
}

RunContext World::Impl::Context() {
  return {&queue, &trace, &tables, &observers, &result.traffic, options.seed};
}

void World::Impl::Handle(const TimedEvent& event) {
  if (kind::IsOfNetwork(event.kind)) return network.Handle(event);
  if (event.kind <= kind::kLastOfHosts) return hosts.Handle(event);
  if (event.kind > kind::kLastOfWorld)
    return guests != nullptr ? guests->Handle(event) : workload->Handle(event);
  hosts.DeliverRefusals();
  switch (event.kind) {
    case kind::kSecond:
      return Second();
    case kind::kTimeline:
    case kind::kTimelineEnd:
    case kind::kRolling:
    case kind::kDataFile:
    case kind::kScaling:
      return timeline.Handle(event);
    case kind::kOperator:
      return operator_.Handle();
    case kind::kEnd:
      result.end = static_cast<RunEnd>(event.data);
      ended = true;
      return;
    default:
      GOSSAMER_CHECK(false);
  }
}

void World::Impl::Second() {
  AddChecksum();
  MeasureMemory();
  if (workload != nullptr) workload->data().Second();
  for (Observer* o : observers) o->OnSecond(queue.now());
  queue.Add(queue.now() + Seconds(1), kWorldActor, kWorldActor, {.kind = kind::kSecond});
}

void World::Impl::AddChecksum() {
  if (!trace.enabled() || guests != nullptr) return;
  ++rounds;
  const auto add_up = [this](uint32_t i) {
    if (hosts.running(i)) sums[i] = checksum.Of(i, *hosts.host(i).node, rounds);
  };
  if (windows) windows->ForEachNode(add_up);
  for (uint32_t i = 0; i < hosts.size(); ++i) {
    if (!windows) add_up(i);
    if (hosts.running(i)) trace.Record(TraceTag::kState, queue.now(), i, sums[i]);
  }
}

void World::Impl::MeasureMemory() {
  MemoryByKind now;
  for (uint32_t i = 0; i < hosts.size(); ++i) {
    const Host& host = hosts.host(i);
    const ClusterNode* node = host.node ? host.node.get() : host.remains.get();
    if (node == nullptr) continue;
    const State& s = node->state();
    now.peer_tables +=
        sizeof(State) + s.peers.memory_bytes() + s.links.memory_bytes() + s.ring.memory_bytes();
    now.failure_reports += s.reports.memory_bytes();
    now.slot_maps += s.slots.memory_bytes();
  }
  now.connections = network.memory_bytes();
  now.shared_facts = tables.facts.memory_bytes();
  now.names = tables.pool.names().memory_bytes();
  now.messages = tables.pool.memory_bytes() - now.names + transport.memory_bytes();
  for (const auto& own : lane_tables) {
    now.shared_facts += own->facts.memory_bytes();
    now.messages += own->pool.memory_bytes();
  }
  now.events = queue.memory_bytes();
  MemoryByKind& peak = result.memory;
  for (uint64_t MemoryByKind::* kind :
       {&MemoryByKind::peer_tables, &MemoryByKind::failure_reports, &MemoryByKind::slot_maps,
        &MemoryByKind::connections, &MemoryByKind::messages, &MemoryByKind::shared_facts,
        &MemoryByKind::names, &MemoryByKind::events}) {
    peak.*kind = std::max(peak.*kind, now.*kind);
  }
}

void World::Impl::EndMeasurement() {
  if (application) application->EndMeasurement();
  hosts.DeliverRefusals();
  AddChecksum();
  MeasureMemory();
  result.ended_at = queue.now();
  result.digest = trace.digest();
  if (windows) windows->Report();
  result.work = windows ? windows->Work(popped()) : SharedWork{.alone = popped()};
  result.traffic.events = result.work.in_lanes + result.work.alone;
  result.traffic.connects += network.connects();
  if (guests) guests->UpdateMirrors();
  result.traffic.shadow_checked = transport.checked();
  result.codec_mismatches = transport.mismatches();
  result.emptied_shards = EmptiedShards(hosts, nodes);
  for (uint32_t i = 0; i < hosts.size(); ++i) {
    result.final_nodes.push_back(FinalStateOf(i, &hosts));
  }
}

void World::Impl::Examine(ClientResult clients) {
  if (examiner != nullptr && options.final_read && !IsInterrupted() && result.error.ok() &&
      result.end != RunEnd::kMaxEvents) {
    ReadAndJudge(std::move(clients));
  } else {
    if (application) application->Stop();
    if (examiner != nullptr) examiner->Conclude(std::move(clients), &result);
  }
  if (scenario.workload->clients > 0) return;
  if (application) result.application_writes = result.clients;
  result.clients = nullptr;
}

bool World::Impl::RunNodesUntil(Instant end) {
  for (TimedEvent event; queue.Pop(&event, end);) {
    const bool of_timeline = event.kind > kind::kSecond && event.kind <= kind::kLastOfWorld &&
                             event.kind != kind::kDataFile;
    if (!of_timeline) Handle(event);
    if (IsInterrupted() || !result.error.ok()) return false;
  }
  queue.SetClock(end);
  return true;
}

// Nothing that measures or records the run sees the application's shutdown or the final read.
void World::Impl::ReadAndJudge(ClientResult clients) {
  RunResult measured = result;
  std::vector<Observer*> all = observers;
  std::erase_if(observers, std::not_fn(&Observer::WatchesFinalRead));
  hosts.FindLinkWatchers();
  network.DetachTap();
  trace = Trace(/*enabled=*/false);
  if (application) application->BeginShutdown();
  examiner->ReadKeys(&timeline, std::bind_front(&Impl::RunNodesUntil, this));
  examiner->Conclude(std::move(clients), &measured);
  if (application) application->Stop();
  queue.SetClock(measured.ended_at);
  observers = std::move(all);
  for (size_t i = measured.program_failures.size(); i < result.program_failures.size(); ++i) {
    if (!result.program_failures[i].exemption.empty()) continue;
    ProgramFailure& failure = measured.program_failures.emplace_back(result.program_failures[i]);
    failure.at = measured.ended_at;
    failure.text += "; during the final read";
    for (Observer* o : observers) o->OnProgramFailure(failure);
  }
  measured.error = result.error;
  result = std::move(measured);
}

World::World(const Scenario& scenario, const RunOptions& options, std::vector<Observer*> observers)
    : impl_(std::make_unique<Impl>(scenario, options, std::move(observers))) {}

World::~World() = default;

RunResult World::Run() {
  Impl& w = *impl_;
  if (!w.result.error.ok()) return w.result;
  for (Observer* o : w.observers) o->OnStart(*this);
  if (w.guests) w.guests->Begin(w.NodesBesideClients());
  if (w.scenario.workload) w.BeginClients();
  w.hosts.FindLinkWatchers();
  const bool large = w.nodes.size() >= kNodesBeyondCache;
  TimedEvent event;
  while (!w.ended && (w.windows ? w.windows->Pop(&event) : w.queue.Pop(&event))) {
    if (large) FetchAhead(event, &w.queue, w.network, w.hosts);
    w.Handle(event);
    if (w.options.max_events != 0 && w.popped() >= w.options.max_events && !w.ended) {
      w.result.end = RunEnd::kMaxEvents;
      break;
    }
    if ((w.ends_early || w.IsInterrupted()) && (!w.windows || w.windows->in_step())) {
      w.result.end = RunEnd::kInterrupted;
      break;
    }
  }
  w.EndMeasurement();
  ClientResult clients = w.side ? w.StopClients() : ClientResult();
  for (Observer* o : w.observers) o->OnEnd(w.queue.now());
  if (w.side) w.Examine(std::move(clients));
  if (w.guests) {
    w.result.programs = w.guests->Finish(w.result.ended_at, w.options.keeps_files);
    for (Observer* o : w.observers) o->OnProgramReport(*w.result.programs);
  }
  return w.result;
}

void World::Interrupt() { __atomic_store_n(&impl_->interrupted, true, __ATOMIC_RELAXED); }

void World::EndEarly() { impl_->ends_early = true; }

Instant World::now() const { return impl_->queue.now(); }
size_t World::node_count() const { return impl_->nodes.size(); }
const NodeInfo& World::info(NodeIndex node) const { return impl_->nodes[node.value]; }
const ClusterNode* World::node(NodeIndex node) const {
  return impl_->hosts.host(node.value).node.get();
}
const TrafficTotals& World::traffic() const { return impl_->result.traffic; }
Instant World::busy_until(NodeIndex node) const {
  const Instant busy = impl_->cpu.busy_until(node.value);
  if (impl_->servers == nullptr || !impl_->hosts.running(node.value)) return busy;
  // A command that blocks, such as MIGRATE, silences the bus. A stall is a fault of its own.
  const Instant silent = impl_->hosts.data_plane().SilentUntil(node.value);
  return silent == kNever || silent <= now() ? busy : std::max(busy, silent);
}
BlockedInterval World::last_blocked(NodeIndex node) const {
  if (!impl_->hosts.running(node.value)) return {};
  return std::ranges::max(impl_->hosts.host(node.value).last_blocked,
                          impl_->hosts.data_plane().LastBlocked(node.value), {},
                          &BlockedInterval::until);
}
bool World::waits_for_core(NodeIndex node) const { return impl_->cpu.waits_for_core(node.value); }
Duration World::monotonic_gain(NodeIndex node) const {
  return impl_->hosts.host(node.value).MonotonicGainAt(now());
}
uint64_t World::cpu_nanos(NodeIndex node) const { return impl_->cpu.used_nanos(node.value, now()); }
const QueueDelay& World::queue_delay() const { return impl_->hosts.queue_delay(); }
bool World::live(NodeIndex node) const { return impl_->hosts.live(node.value); }
NodeIndex World::IndexOf(NodeKey key) const {
  const uint32_t index = impl_->hosts.IndexOf(key);
  return index == kNobody ? NodeIndex{} : NodeIndex{index};
}
const HostTables& World::tables() const { return impl_->tables; }
const Scenario& World::scenario() const { return impl_->scenario; }
const RunOptions& World::options() const { return impl_->options; }
std::string World::SyncObstacle(NodeIndex node) const {
  if (impl_->guests) return impl_->guests->SyncStatusOf(node.value).obstacle;
  return workload() == nullptr ? "" : workload()->data().SyncObstacle(node.value);
}

std::string World::WriteRefusal(NodeIndex node) const {
  return live(node) ? impl_->hosts.data_plane().WriteRefusal(node.value) : "";
}

bool World::MayShowBug(NodeIndex node, std::string_view bug) const {
  const Guests* const guests = impl_->hosts.guests();
  return guests == nullptr || guests->MayShowBug(node.value, bug);
}

SlotRefusals World::Refusals(NodeIndex index) const {
  if (node(index) == nullptr || !node(index)->state().i_am_voting()) return {};
  const State& s = node(index)->state();
  return impl_->hosts.data_plane().Refusals(index.value, s.peers.facts(s.myself).slots->set());
}

std::vector<NodeIndex> World::SyncQuorum(NodeIndex index) const {
  if (impl_->servers == nullptr || node(index) == nullptr) return {};
  const std::vector<std::string> ids = impl_->guests
                                           ? impl_->guests->SyncStatusOf(index.value).quorum
                                           : workload()->data().SyncQuorum(index.value);
  std::vector<NodeIndex> nodes;
  for (const std::string& id : ids) {
    const std::optional<NodeName> name = NodeName::Parse(id);
    const NodeKey key = name ? node(index)->state().peers.Find(*name) : kNoKey;
    nodes.push_back(key.valid() ? IndexOf(key) : NodeIndex{});
  }
  return nodes;
}

bool World::LacksWrites(NodeIndex node) const {
  if (impl_->guests) return impl_->guests->SyncStatusOf(node.value).lacks_writes;
  return workload() != nullptr && workload()->data().LacksWrites(node.value);
}

std::bitset<kCount<RarePath>> World::rare_paths() const {
  std::bitset<kCount<RarePath>> paths;
  if (impl_->workload != nullptr) paths = impl_->workload->data().machines().rare_paths();
  for (uint32_t i = 0; i < impl_->hosts.size(); ++i) {
    const Host& host = impl_->hosts.host(i);
    paths |= host.rare_paths;
    if (host.node != nullptr) paths |= host.node->state().rare_paths.bits();
  }
  return paths;
}

const SlotSet* World::saved_slots(NodeIndex node) const {
  const SlotSetRef& slots = impl_->hosts.host(node.value).disk.written().slots;
  return slots ? &slots->set() : nullptr;
}

bool World::HasOtherRules(NodeIndex node) const {
  if (impl_->guests) return false;
  const std::string_view rules = impl_->hosts.host(node.value).rules.name;
  return rules != "gossamer" && rules != options().rules.value_or(scenario().rules);
}

const Workload* World::workload() const { return impl_->workload.get(); }

}  // namespace gossamer::sim
