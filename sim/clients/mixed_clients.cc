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

// Returns an EVAL that calls the command, or nothing if scripts cannot call it.
Arguments AsScript(const Arguments& command) {
  constexpr std::string_view kOnlyDirect[] = {"ASKING", "CLIENT",   "EVAL", "EXEC",
                                              "MULTI",  "READONLY", "SCAN", "WATCH"};
  if (std::ranges::count(kOnlyDirect, command[0]) > 0) return {};
  Arguments script = {"EVAL", "return redis.call(unpack(ARGV))", ""};
  for (const std::string& argument : command) {
    if (argument.starts_with('{')) script.push_back(argument);
  }
  script[2] = std::to_string(script.size() - 3);
  script.insert(script.end(), command.begin(), command.end());
  return script;
}

}  // namespace

MixedClients::MixedClients(const WorkloadSpec& spec, uint64_t seed, ByteStreams* streams,
                           MapSource map_source, History* history, Listener listener)
    : map_source_(std::move(map_source)),
      streams_(*streams),
      scheduler_(streams_.scheduler()),
      history_(*history),
      listener_(std::move(listener)),
      rng_(seed, "mixed-clients"),
      mix_(spec, seed),
      mean_pause_(Seconds(spec.mixed->clients) / spec.mixed->rate),
      scan_count_(1 + spec.keys / static_cast<int64_t>(streams_.servers().size()) / kScanCalls),
      clients_(static_cast<size_t>(spec.mixed->clients)) {
  for (Client& client : clients_) Continue(&client);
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
  Connection& connection = client->connections[{address, readonly}];
  if (connection.resp != nullptr && !connection.resp->closed()) return &connection;
  connection = {history_.AddConnection(), address,
                std::make_unique<RespClient>(streams_.Connect(kNoServer, address), &streams_)};
  Send(client, &connection,
       {"CLIENT", "SETNAME", std::string(kNamePrefix) + std::to_string(connection.number)});
  if (readonly) Send(client, &connection, {"READONLY"});
  return &connection;
}

void MixedClients::Begin(Client* client) {
  if (stopped_) return;
  client->pipeline = mix_.Draw();
  client->address = AddressFor(client);
  if (client->address == kNoServer) {
    client->failed = true;
    return Continue(client);
  }
  Connection* const connection = Connect(client, client->address);
  if (client->pipeline.kind == Pipeline::Kind::kScan) SendScan(client, connection, "0");
  for (Arguments& command : client->pipeline.commands) Send(client, connection, std::move(command));
}

void MixedClients::SendScan(Client* client, Connection* connection, const std::string& cursor) {
  Send(client, connection, {"SCAN", cursor, "MATCH", "{*", "COUNT", std::to_string(scan_count_)});
}

void MixedClients::Send(Client* client, Connection* connection, Arguments arguments) {
  Operation* const operation = history_.Add(connection->number, std::move(arguments));
  operation->sent_at = scheduler_.now();
  if (const uint32_t node = streams_.servers().HolderOf(connection->address); node != kNoServer)
    operation->node = node;
  if (client->unanswered++ == 0) {
    const bool patient = (client - clients_.data()) % 3 == 1;
    client->deadline = scheduler_.now() + (patient ? kLongTimeout : kTimeout);
    scheduler_.At(client->deadline, [this, client] { OnTimeout(client); });
  }
  const Arguments script =
      uses_scripts_ && rng_.Chance(1, 4) ? AsScript(operation->arguments) : Arguments();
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
    const Duration pause = Micros(rng_.Between(1, 2 * mean_pause_.us));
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
