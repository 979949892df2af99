#include "sim/clients/mixed_clients.h"

#include <algorithm>
#include <string>
#include <string_view>

#include "core/cluster/cluster_node.h"
#include "sim/clients/traffic/values.h"

namespace gossamer::sim::traffic {
namespace {

constexpr Duration kTimeout = Millis(1500);
// Every third client waits long enough to get a reply that a failover has overtaken.
constexpr Duration kLongTimeout = Seconds(10);
// A scan of the whole keyspace takes about so many calls.
constexpr int64_t kScanCalls = 8;

// Returns a library whose text differs from that of other versions.
std::string LibraryText(uint32_t version) {
  return "#!lua name=mixed\nredis.register_function('call', function(keys, arguments) return "
         "redis.call(unpack(arguments)) end) -- version " +
         std::to_string(version);
}

}  // namespace

MixedClients::MixedClients(const WorkloadSpec& spec, uint64_t seed, ByteStreams* streams,
                           MapSource map_source, History* history, Listener listener)
    : spec_(*spec.mixed),
      map_source_(std::move(map_source)),
      streams_(*streams),
      scheduler_(streams_.scheduler()),
      history_(*history),
      listener_(std::move(listener)),
      rng_(seed, "mixed-clients"),
      mix_(spec, seed),
      scan_count_(1 + spec.keys / static_cast<int64_t>(streams_.servers().size()) / kScanCalls) {
  for (int64_t i = 0; i < spec_.clients; ++i) {
    AddClient(Role::kWorker, Seconds(spec_.clients) / spec_.rate,
              i % 3 == 1 ? kLongTimeout : kTimeout);
  }
}

void MixedClients::AddTrafficForPrograms() {
  constexpr int64_t kPipelinesPerSnapshot = 6;
  for_programs_ = true;
  const Duration pause = Seconds(kPipelinesPerSnapshot) / spec_.rate;
  AddClient(Role::kAuditor, pause, kTimeout);
  if (spec_.subscribers > 0) AddClient(Role::kPublisher, pause, kTimeout);
  for (int64_t i = 0; i < spec_.consumers; ++i) AddClient(Role::kConsumer, pause, kLongTimeout);
}

void MixedClients::Disconnect() {
  for (Client& client : clients_) {
    for (auto& [key, connection] : client.connections) {
      if (connection.resp != nullptr) connection.resp->Close();
    }
  }
}

void MixedClients::AddClient(Role role, Duration mean_pause, Duration timeout) {
  Client& client = clients_.emplace_back();
  client.role = role;
  client.mean_pause = mean_pause;
  client.timeout = timeout;
  Continue(&client);
}

uint32_t MixedClients::AddressFor(Client* client) {
  if (std::exchange(client->failed, false) || client->map == nullptr) {
    if (auto map = map_source_(static_cast<uint32_t>(rng_.Below(streams_.servers().size())))) {
      client->map = std::move(map);
      client->moved.clear();
    }
  }
  if (client->map == nullptr) return kNoServer;
  const Pipeline& pipeline = client->pipeline;
  const auto moved = client->moved.find(pipeline.tag);
  const uint32_t owner =
      moved != client->moved.end() ? moved->second : client->map->owner[SlotOfTag(pipeline.tag)];
  // Another connection pool of the client may still have an old map.
  std::vector<uint32_t>& owners = owners_[pipeline.tag];
  if (owner != kNoServer && std::ranges::count(owners, owner) == 0) owners.push_back(owner);
  if (owners.size() > 1 && rng_.Chance(1, 8)) return owners[rng_.Below(owners.size())];
  const bool to_replica = pipeline.kind == Pipeline::Kind::kReplicaRead ||
                          (pipeline.kind == Pipeline::Kind::kScan && rng_.Chance(1, 3));
  const auto replicas = client->map->replicas.find(static_cast<uint16_t>(owner));
  if (!to_replica || replicas == client->map->replicas.end() || replicas->second.empty()) {
    return owner;
  }
  return replicas->second[rng_.Below(replicas->second.size())];
}

MixedClients::Connection* MixedClients::Connect(Client* client, uint32_t address) {
  const bool readonly = client->pipeline.kind == Pipeline::Kind::kReplicaRead;
  const int64_t database = spec_.DatabaseOfTag(client->pipeline.tag);
  Connection& connection = client->connections[{address, readonly, database}];
  if (connection.resp != nullptr && !connection.resp->closed()) return &connection;
  SocketPtr socket = streams_.Connect(kNoServer, address);
  const uint32_t number = history_.AddConnection({database, readonly, socket->WatchEnd()});
  connection = {number, address, std::make_unique<RespClient>(std::move(socket), &streams_)};
  Send(client, &connection,
       {"CLIENT", "SETNAME", std::string(kNamePrefix) + std::to_string(connection.number)});
  if (readonly) Send(client, &connection, {"READONLY"});
  if (database != 0) Send(client, &connection, {"SELECT", std::to_string(database)});
  if (spec_.functions && !readonly && client->role == Role::kWorker)
    Send(client, &connection, {"FUNCTION", "LOAD", "REPLACE", LibraryText(number)});
  return &connection;
}

void MixedClients::Begin(Client* client) {
  if (stopped_) return;
  client->pipeline = mix_.Draw(client->role);
  client->address = AddressFor(client);
  if (client->address == kNoServer) {
    client->failed = true;
    return Continue(client);
  }
  Connection* const connection = Connect(client, client->address);
  if (client->pipeline.kind == Pipeline::Kind::kScan) SendScan(client, connection, "0");
  for (Arguments& command : client->pipeline.commands) Send(client, connection, std::move(command));
  if (for_programs_ && rng_.Chance(1, 3)) {
    Send(client, connection,
         {"ECHO", std::string(kFencePrefix) + std::to_string(history_.operations().size())});
  }
}

Arguments MixedClients::DrawScript(const Arguments& command) {
  constexpr std::string_view kOnlyDirect[] = {"ASKING", "CLIENT",   "ECHO",  "EVAL",
                                              "EXEC",   "FUNCTION", "MULTI", "READONLY",
                                              "SCAN",   "SELECT",   "WATCH"};
  if (!for_programs_ || !rng_.Chance(1, 4) || std::ranges::count(kOnlyDirect, command[0]) > 0)
    return {};
  Arguments script = {"EVAL", "return redis.call(unpack(ARGV))", ""};
  if (spec_.functions) script = {"FCALL", "call", ""};
  for (const std::string& argument : command) {
    if (argument.starts_with('{')) script.push_back(argument);
  }
  script[2] = std::to_string(script.size() - 3);
  script.insert(script.end(), command.begin(), command.end());
  return script;
}

void MixedClients::SendScan(Client* client, Connection* connection, const std::string& cursor) {
  Send(client, connection, {"SCAN", cursor, "MATCH", "{*", "COUNT", std::to_string(scan_count_)});
}

void MixedClients::Send(Client* client, Connection* connection, Arguments arguments) {
  Operation* const operation = history_.Add(connection->number, std::move(arguments));
  operation->sent_at = scheduler_.now();
  if (const uint32_t node = streams_.servers().HolderOf(connection->address); node != kNoServer)
    operation->node = node;
  operation->sent_wall_ms = streams_.servers().NowOf(operation->node).wall.ms();
  if (client->unanswered++ == 0) {
    client->deadline = scheduler_.now() + client->timeout;
    scheduler_.At(client->deadline, [this, client] { OnTimeout(client); });
  }
  const Arguments script =
      client->role == Role::kWorker ? DrawScript(operation->arguments) : Arguments();
  const ClusterNode* const server = script.empty() || operation->node >= streams_.servers().size()
                                        ? nullptr
                                        : streams_.servers().node(operation->node);
  operation->in_redis_script = server != nullptr && server->state().rules.name.starts_with("redis");
  const Arguments& sent = script.empty() ? operation->arguments : script;
  const std::vector<std::string_view> views(sent.begin(), sent.end());
  connection->resp->Send(views, [this, client, connection, operation](const resp::Reply* reply) {
    if (reply != nullptr) {
      operation->reply = *reply;
      operation->answered_at = scheduler_.now();
      if (for_programs_) operation->node = connection->resp->node();
    }
    OnReply(client, connection, operation);
    // In a task of its own, as a connection must not be replaced from within its callback.
    if (--client->unanswered == 0)
      scheduler_.At(scheduler_.now(), [this, client] { Continue(client); });
  });
}

void MixedClients::OnReply(Client* client, Connection* connection, Operation* operation) {
  if (!operation->reply) {
    client->failed = true;
    const std::string& error = connection->resp->protocol_error();
    if (!error.empty())
      listener_.on_protocol_error(streams_.servers().HolderOf(connection->address), error);
    return;
  }
  listener_.on_reply(*operation);
  const resp::Reply& reply = *operation->reply;
  if (operation->name() == "SCAN" && reply.items.size() == 2 && reply.items[0].text != "0") {
    SendScan(client, connection, reply.items[0].text);
  }
  if (reply.kind != resp::Reply::Kind::kError) return;
  const std::string_view error = reply.text;
  const bool moved = error.starts_with("MOVED ");
  client->failed =
      client->failed || error.starts_with("CLUSTERDOWN") || error.starts_with("MASTERDOWN");
  if (!moved && !error.starts_with("ASK ")) return;
  const uint32_t address = streams_.servers().AddressOf(error.substr(error.rfind(' ') + 1));
  if (moved) {
    client->moved[client->pipeline.tag] = address;
    // The map's replicas are out of date, too.
    client->failed = client->failed || client->pipeline.kind == Pipeline::Kind::kReplicaRead;
  } else if (client->pipeline.kind == Pipeline::Kind::kPlain && address != kNoServer &&
             connection->address == client->address) {
    client->asked.emplace_back(address, operation->arguments);
  }
}

void MixedClients::OnTimeout(Client* client) {
  if (client->unanswered == 0 || scheduler_.now() < client->deadline) return;
  for (auto& [where, connection] : client->connections) {
    if (connection.resp->unanswered() != 0) connection.resp->Close();
  }
  client->unanswered = 0;
  client->failed = true;
  Continue(client);
}

void MixedClients::Continue(Client* client) {
  auto asked = std::exchange(client->asked, {});
  auto then = std::exchange(client->pipeline.then, {});
  if (client->failed || (asked.empty() && then.empty())) {
    const Duration pause = Micros(rng_.Between(1, 2 * client->mean_pause.us));
    return scheduler_.At(scheduler_.now() + pause, [this, client] { Begin(client); });
  }
  for (auto& [address, command] : asked) {
    Send(client, Connect(client, address), {"ASKING"});
    Send(client, Connect(client, address), std::move(command));
  }
  for (Arguments& command : then)
    Send(client, Connect(client, client->address), std::move(command));
}

}  // namespace gossamer::sim::traffic
