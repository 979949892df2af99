#include "sim/model/host/data_nodes.h"

#include <algorithm>
#include <functional>
#include <numeric>
#include <utility>
#include <variant>

#include "core/node/sync/state_keeper.h"
#include "sim/clients/key_values.h"
#include "sim/clients/map_builder.h"
#include "sim/clients/node_config.h"
#include "sim/clients/operators.h"
#include "sim/clients/request_pool.h"
#include "sim/clients/write_audit.h"
#include "sim/node/machines.h"

namespace gossamer::sim {

struct DataNodes::Impl {
  struct CachedMap {
    std::shared_ptr<const ClientMap> map;
    uint64_t version = 0;  // of the member's table of peers
  };

  Impl(const WorkloadSpec& workload, const Machines::Options& options, const Servers* cluster,
       EventQueue* queue, WriteHistory* history, const Answered* answered)
      : spec(workload),
        servers(*cluster),
        machines(options, cluster, queue),
        audit(&machines, history),
        requests(workload, &machines.streams(),
                 [answered](const auto&... answer) { (*answered)(answer...); }),
        operators(&machines.streams(), {.on_migration = std::bind_front(&Impl::JoinGroups, this)}),
        maps(cluster->size()),
        writes(*history),
        groups(cluster->size()) {
    std::iota(groups.begin(), groups.end(), 0);
    machines.Observe(&audit);
    machines.streams().set_buffer_bytes(static_cast<size_t>(spec.socket_buffer_bytes));
  }
  ~Impl() { machines.StopAll(); }

  server::ServerConfig ConfigOf(uint32_t node) const {
    if (const BusAccess* bus = machines.bus()) {
      WorkloadSpec edited = spec;
      for (const auto& [name, value] : bus->edited_directives(node)) edited.server[name] = value;
      server::ServerConfig config = NodeConfig(edited, bus->options(node), bus->rules(node));
      if (bus->has_wrong_primaryauth(node)) config.primary_auth = kWrongPrimaryAuth;
      return config;
    }
    const ClusterNode* member = servers.node(node);
    return member == nullptr ? NodeConfig(spec, {}, {})
                             : NodeConfig(spec, member->state().options, member->state().rules);
  }

  void JoinGroups(uint32_t node, uint32_t other) {
    if (other != kNoServer)
      std::ranges::replace(groups, uint32_t{groups[node]}, uint32_t{groups[other]});
  }

  const WorkloadSpec& spec;
  const Servers& servers;
  Machines machines;
  WriteAudit audit;
  RequestPool requests;
  Operators operators;
  MapBuilder map_builder{&servers};
  std::vector<CachedMap> maps;  // by node
  WriteHistory& writes;
  std::vector<uint32_t> groups;  // by node
  std::vector<DataLoss> losses;
};

DataNodes::DataNodes(const WorkloadSpec& spec, Duration lag, uint64_t seed, const Servers* servers,
                     EventQueue* queue, WriteHistory* history) {
  const Machines::Options options{seed, workload_kind::kDataTask, lag,
                                  spec.persistence == WorkloadSpec::Persistence::kAll};
  impl_ = std::make_unique<Impl>(spec, options, servers, queue, history, &answered_);
}

DataNodes::~DataNodes() = default;

Machines& DataNodes::machines() { return impl_->machines; }
Operators& DataNodes::operators() { return impl_->operators; }

WriteAudit& DataNodes::audit() { return impl_->audit; }

// ---- Processes ----

void DataNodes::Start(uint32_t node, bool with_disk, const FileChanges& changes) {
  impl_->maps[node] = {};
  if (machines().scheduler().now() > Instant{})
    impl_->losses.push_back({node, GroupOf(node), {kLongAgo}});
  machines().Start(node, impl_->ConfigOf(node), with_disk, changes);
}

void DataNodes::Stop(uint32_t node, bool orderly) { machines().Stop(node, orderly); }

void DataNodes::LosePower(uint32_t node) { machines().LosePower(node); }

FileSet DataNodes::FilesOf(uint32_t node) const {
  const SimulatedStorage& storage = impl_->machines.files(node);
  const std::string directory = StoredPath(impl_->ConfigOf(node), "");
  FileSet files;
  for (const std::string& path : storage.PathsWith(directory))
    files.emplace(path.substr(directory.size()), storage.BytesOf(path, /*synced_only=*/false));
  return files;
}

void DataNodes::Resume(uint32_t node) {
  if (NodeProcess* process = machines().process(node)) process->Wake();
}

void DataNodes::Handle(const TimedEvent& event) { machines().scheduler().Handle(event); }

void DataNodes::Second() {
  machines().WriteBack();
  // Without a bus thread that reports its turns, changes of the members are looked for.
  for (uint32_t i = 0; machines().bus() == nullptr && i < machines().size(); ++i) EndTurn(i);
}

// ---- The cluster member ----

void DataNodes::Execute(uint32_t node, const Effect& effect) {
  if (const auto* follow = std::get_if<gossamer::Replicate>(&effect);
      follow != nullptr && follow->primary.valid())
    impl_->JoinGroups(node, impl_->servers.IndexOf(follow->primary));
  if (std::holds_alternative<gossamer::Promote>(effect))
    impl_->losses.push_back({kNoServer, GroupOf(node), {kLongAgo}});
  NodeProcess& process = *machines().process(node);
  process.member().Take(*impl_->servers.node(node), effect);
  const auto* deliver = std::get_if<Deliver>(&effect);
  if (deliver == nullptr) return;
  if (const auto* body = std::get_if<Publish>(&deliver->message->body)) {
    const bool sharded = deliver->message->type == MessageType::kPublishShard;
    process.Deliver({sharded, body->channel, body->message});
  }
}

void DataNodes::EndTurn(uint32_t node) {
  NodeProcess* const process = machines().process(node);
  if (process != nullptr && impl_->servers.node(node) != nullptr) process->EndMemberTurn();
}

void DataNodes::Describe(uint32_t node, DataFacts* facts) const {
  if (const NodeProcess* process = impl_->machines.process(node)) *facts = process->status().facts;
}

void DataNodes::Replicate(uint32_t node, bool follows) {
  if (machines().process(node) == nullptr) return;
  gossamer::Replicate effect;
  if (follows) effect.primary = impl_->servers.node(node)->state().my_primary();
  Execute(node, effect);
  EndTurn(node);
}

void DataNodes::Promote(uint32_t node) {
  Execute(node, gossamer::Promote{});
  EndTurn(node);
}

void DataNodes::PauseWrites(uint32_t node, Instant until) {
  const Instant now = impl_->servers.NowOf(node).mono;
  Execute(node, gossamer::PauseWrites{now + (until - machines().scheduler().now())});
  EndTurn(node);
}

void DataNodes::DropSlots(uint32_t node, const SlotSet& slots) {
  machines().process(node)->Post({server::order::DropSlots{std::make_shared<SlotSet>(slots)}});
}

void DataNodes::Flush(uint32_t node) {
  Execute(node, FlushData{});
  EndTurn(node);
}

// ---- Replication ----

bool DataNodes::CanContinue(uint32_t replica, uint32_t primary) const {
  const NodeProcess* const to = impl_->machines.process(replica);
  const NodeProcess* const from = impl_->machines.process(primary);
  if (to == nullptr || from == nullptr) return true;
  const ReplicationLog& mine = to->data().data().log;
  const auto continues = [&](const std::string& id) {
    return from->data().data().log.CanContinue(id, mine.end());
  };
  return continues(mine.id_to_follow()) || std::ranges::any_of(mine.OtherIds(), continues);
}

void DataNodes::Synchronise(uint32_t replica, uint32_t primary) {
  NodeProcess* const process = machines().process(replica);
  if (process == nullptr) return;
  EndTurn(replica);
  impl_->JoinGroups(replica, primary);
  process->Post({server::order::Follow{}});
}

void DataNodes::BeginInSync(uint32_t replica, uint32_t primary) {
  NodeProcess* const source = machines().process(primary);
  if (source == nullptr) return Synchronise(replica, primary);
  const int64_t delay_s = std::exchange(source->config().sync_delay_s, 0);
  machines().scheduler().Instantly([&] {
    EndTurn(primary);
    Synchronise(replica, primary);
  });
  source->config().sync_delay_s = delay_s;
}

// ---- Clients ----

void DataNodes::Send(uint32_t client, uint32_t machine, uint32_t node, const DataRequest& request) {
  impl_->requests.Send(client, machine, node, request);
}

void DataNodes::Take(uint32_t node, const DataRequest& request) {
  if (machines().bus() == nullptr) machines().scheduler().Instantly([&] { EndTurn(node); });
  Send(UINT32_MAX, node, node, request);
}

void DataNodes::SendCommand(uint32_t node, const std::vector<std::string>& arguments,
                            OnError on_error) {
  operators().SendCommand(node, arguments, std::move(on_error));
}

std::shared_ptr<const ClientMap> DataNodes::Map(uint32_t node) {
  const NodeProcess* const process = machines().process(node);
  if (process == nullptr || !process->responsive()) return nullptr;
  const ClusterNode& member = *impl_->servers.node(node);
  Impl::CachedMap& cached = impl_->maps[node];
  if (cached.map == nullptr || cached.version != member.state().peers.version()) {
    cached = {impl_->map_builder.Build(member.state()), member.state().peers.version()};
  }
  return cached.map;
}

// ---- Slots on the move ----

void DataNodes::MigrateSlots(const std::vector<int64_t>& slots, uint32_t from, uint32_t to,
                             OnError on_error) {
  operators().MigrateSlots(slots, from, to, std::move(on_error), /*keys_only=*/false);
}

void DataNodes::MigrateAtomically(const std::vector<int64_t>& slots, uint32_t from,
                                  const std::string& to_id, OnError on_error) {
  operators().MigrateAtomically(slots, from, to_id, std::move(on_error));
}

void DataNodes::MoveKeys(const std::vector<int64_t>& slots, uint32_t from, uint32_t to) {
  operators().MigrateSlots(
      slots, from, to, [](uint32_t /*node*/, const std::string& /*error*/) {}, /*keys_only=*/true);
}

// ---- What is left ----

std::string DataNodes::SyncObstacle(uint32_t node) const {
  const NodeProcess* const process = impl_->machines.process(node);
  return process == nullptr ? "" : process->SyncObstacle();
}

std::vector<std::string> DataNodes::SyncQuorum(uint32_t node) const {
  const NodeProcess* const process = impl_->machines.process(node);
  if (process == nullptr || !process->data().data().commit.enabled()) return {};
  const sync_replication::Status status = process->data().sync_status();
  if (!status.record) return {};
  const bool alone = status.confirmed && status.record->copies.size() == 1;
  std::vector<std::string> ids;
  for (const auto& holder : alone ? status.record->copies : status.record->seats) {
    ids.push_back(holder.node);
  }
  return ids;
}

bool DataNodes::LacksWrites(uint32_t node) const {
  const NodeProcess* const process = impl_->machines.process(node);
  return process != nullptr && !process->status().complete;
}

uint32_t DataNodes::VersionOf(uint32_t node, uint32_t key) const {
  return impl_->audit.VersionOf(node, key);
}

std::vector<uint32_t> DataNodes::AllVersions(uint32_t node) {
  std::vector<uint32_t> versions;
  const auto read = [this, &versions](const Keyspace& keys) {
    uint64_t seen = 0;
    for (Slot slot = 0; seen < keys.size({}); ++slot) {
      keys.ScanSlot({}, slot, 0, SIZE_MAX, [&](const Entry* entry) {
        ++seen;
        if (KeyIn(entry->key())) versions.push_back(audit().VersionOf(*entry));
      });
    }
  };
  const NodeProcess* const process = machines().process(node);
  process != nullptr ? read(process->HeldKeys())
                     : machines().ReadFiles(node, impl_->ConfigOf(node),
                                            [&read](const DataState& data) { read(data.keys); });
  return versions;
}

const std::vector<DataLoss>& DataNodes::losses() const { return impl_->losses; }

uint32_t DataNodes::GroupOf(uint32_t node) const { return impl_->groups[node]; }

}  // namespace gossamer::sim
