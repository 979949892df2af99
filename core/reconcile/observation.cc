#include "core/reconcile/observation.h"

#include <algorithm>
#include <utility>

#include "core/base/integer_text.h"
#include "core/base/sha.h"
#include "core/base/strings.h"
#include "core/bus/types.h"
#include "core/cluster/text/ip_literal.h"
#include "core/cluster/text/nodes_conf.h"

namespace gossamer::reconcile {
namespace {

// The positions in Queries().
enum Query : uint8_t {
  kNodes,
  kInfo,
  kClusterInfo,
  kConfig,
  kMoreConfig,
  kDefaultUser,
  kCanRemove,
  kMigrations,
  kUsers,
  kWhoAmI,
};

constexpr std::string_view kJobUserPrefix = "gossamer-job-";

Entry EntryOf(const NodesConfNode& line) {
  const Endpoint& endpoint = line.address.endpoint;
  const bool down = (line.flags & (flag::kPfail | flag::kFail | flag::kNoAddr)) != 0;
  return {.id = line.name.str(),
          .address = {std::string(endpoint.ip.view()), endpoint.port},
          .bus_port = endpoint.cport,
          .hostname = line.address.hostname,
          .primary = line.replicaof ? line.replicaof->str() : "",
          .epoch = line.config_epoch.value,
          .slots = line.slots,
          .is_replica = (line.flags & flag::kReplica) != 0,
          .down = down,
          .silent = down || !line.connected || line.ping_sent_ms != 0,
          .no_failover = (line.flags & flag::kNoFailover) != 0};
}

absl::Status ReadTable(const std::string& text, Node* node) {
  const absl::StatusOr<NodesConf> table = ParseClusterNodesText(text, "CLUSTER NODES");
  if (!table.ok()) return absl::InvalidArgumentError(table.status().message());
  if (table->myself() == table->nodes.size())
    return absl::InvalidArgumentError("CLUSTER NODES has no line for the node itself");
  for (const NodesConfNode& line : table->nodes) {
    if ((line.flags & flag::kHandshake) == 0) node->table[line.name.str()] = EntryOf(line);
  }
  const NodesConfNode& own = table->nodes[table->myself()];
  node->self = node->table[own.name.str()] = EntryOf(own);
  for (const auto& [slot, peer] : own.migrating) node->migrating[slot] = peer.str();
  for (const auto& [slot, peer] : own.importing) node->importing[slot] = peer.str();
  return absl::OkStatus();
}

void ReadFields(std::string_view text, Node* node) {
  for (const std::string_view line : SplitWords(text, "\r\n")) {
    const size_t colon = line.find(':');
    if (colon == std::string_view::npos) continue;
    node->fields.emplace(line.substr(0, colon), line.substr(colon + 1));
    if (line.starts_with("db") && line.substr(colon).starts_with(":keys=")) node->has_keys = true;
  }
}

std::map<std::string, std::string> PairsOf(const resp::Reply& reply) {
  std::map<std::string, std::string> pairs;
  for (size_t i = 1; i < reply.items.size(); i += 2)
    pairs[reply.items[i - 1].text] = reply.items[i].text;
  return pairs;
}

void ReadMigrations(const resp::Reply& reply, Node* node) {
  node->supports_atomic_migration = reply.kind == resp::Reply::Kind::kArray;
  for (const resp::Reply& migration : reply.items) {
    auto pairs = PairsOf(migration);
    const std::string& state = pairs["state"];
    if (state != "success" && state != "failed" && state != "cancelled")
      node->in_atomic_migration = true;
    if (state == "failed" && &migration == &reply.items.front())
      node->migration_failure = pairs["message"];
  }
}

void ReadDefaultUser(const resp::Reply& reply, Node* node) {
  // An operator may have disabled ACL.
  if (reply.items.empty() && !node->Field("requirepass").empty())
    node->login.hashes.insert(Sha256Text(node->Field("requirepass")));
  for (size_t i = 1; i < reply.items.size(); i += 2) {
    if (reply.items[i - 1].text != "passwords") continue;
    for (const resp::Reply& hash : reply.items[i].items) node->login.hashes.insert(hash.text);
  }
}

void ReadClaims(const resp::Reply& users, const resp::Reply& own, Node* node) {
  if (users.kind != resp::Reply::Kind::kArray || own.kind != resp::Reply::Kind::kBulk) return;
  node->user = own.text;
  for (const resp::Reply& user : users.items) {
    if (const auto claim = Generation::FromUserName(user.text)) node->claims.insert(*claim);
  }
}

absl::Status ErrorOf(const resp::Reply& reply) {
  const std::string code = reply.text.substr(0, reply.text.find(' '));
  if (code == "NOAUTH") return absl::UnauthenticatedError("it rejects the password");
  if (code == "BUSY") return absl::ResourceExhaustedError(reply.text);
  return absl::FailedPreconditionError(reply.text);
}

}  // namespace

std::optional<Generation> Generation::FromUserName(std::string_view name) {
  if (!name.starts_with(kJobUserPrefix)) return std::nullopt;
  const std::vector<std::string_view> parts = SplitWords(name.substr(kJobUserPrefix.size()), "-");
  const int64_t number = parts.size() == 2 ? ParseInteger(parts[0]).value_or(-1) : -1;
  // The number of the next generation has to be readable too.
  if (number < 0 || number == INT64_MAX) return std::nullopt;
  const Generation generation{static_cast<uint64_t>(number), std::string(parts[1])};
  return generation.UserName() == name ? std::optional(generation) : std::nullopt;
}

std::string Generation::UserName() const {
  return std::string(kJobUserPrefix) + std::to_string(number) + "-" + token;
}

bool Login::Accepts(std::string_view password) const {
  return hashes.empty() || hashes.contains(Sha256Text(password));
}

std::optional<Address> Address::Parse(std::string_view text) {
  const size_t colon = text.rfind(':');
  if (colon == std::string_view::npos) return std::nullopt;
  std::string_view host = text.substr(0, colon);
  if (host.starts_with('[') && host.ends_with(']')) host = host.substr(1, host.size() - 2);
  const int64_t port = ParseInteger(text.substr(colon + 1)).value_or(0);
  if (host.empty() || port < 1 || port > UINT16_MAX) return std::nullopt;
  return Address{CanonicalIp(host).value_or(std::string(host)), static_cast<uint16_t>(port)};
}

SlotSet Entry::SlotsAsSet() const {
  SlotSet set;
  for (const SlotRange range : slots) set.SetRange(range);
  return set;
}

std::string Node::Field(std::string_view name) const {
  const auto found = fields.find(name);
  return found == fields.end() ? std::string() : found->second;
}

int64_t Node::Number(std::string_view name) const { return ParseInteger(Field(name)).value_or(0); }

const Entry* Node::Find(const std::string& id) const {
  const auto found = table.find(id);
  return found == table.end() ? nullptr : &found->second;
}

SlotSet Node::AssignedSlots() const {
  SlotSet set;
  for (const auto& [id, entry] : table) {
    for (const SlotRange range : entry.slots) set.SetRange(range);
  }
  return set;
}

std::vector<Arguments> Queries(bool for_job) {
  std::vector<Arguments> queries = {
      {"CLUSTER", "NODES"},
      {"INFO", "server", "persistence", "replication", "keyspace", "sync"},
      {"CLUSTER", "INFO"},
      // A server that has rejected the password closes the connection at an 11th argument.
      {"CONFIG", "GET", "availability-zone", "cluster-announce-ip", "cluster-databases",
       "cluster-node-timeout", "min-sync-replicas", "repl-diskless-sync-delay", "replica-priority",
       "save"},
      {"CONFIG", "GET", "cluster-preferred-endpoint-type", "masterauth", "requirepass"},
      {"ACL", "GETUSER", "default"},
      {"COMMAND", "INFO", "cluster|canremove"}};
  if (for_job) {
    queries[kInfo].emplace_back("memory");  // for number_of_libraries
    queries.insert(queries.end(),
                   {{"CLUSTER", "GETSLOTMIGRATIONS"}, {"ACL", "USERS"}, {"ACL", "WHOAMI"}});
  }
  return queries;
}

absl::StatusOr<Node> ParseNode(const Address& address, const std::string& ip,
                               std::span<const resp::Reply> replies) {
  if (replies.size() <= kConfig) return absl::UnavailableError("no reply");
  for (const resp::Reply& reply : replies.first(kConfig)) {
    if (reply.kind != resp::Reply::Kind::kBulk) return ErrorOf(reply);
  }
  Node node;
  node.address = address;
  if (absl::Status read = ReadTable(replies[kNodes].text, &node); !read.ok()) return read;
  ReadFields(replies[kInfo].text, &node);
  ReadFields(replies[kClusterInfo].text, &node);
  // Valkey answers meanwhile, and would seem to have no keys.
  if (node.Number("loading") != 0) return absl::FailedPreconditionError("it is loading its data");
  for (const auto& pair : PairsOf(replies[kConfig])) node.fields.insert(pair);
  // Unless it announces an address, a node that has moved may still list its old one.
  const bool may_be_old = node.self.hostname == address.host &&
                          node.fields.contains("cluster-announce-ip") &&
                          node.Field("cluster-announce-ip").empty();
  if (may_be_old || node.self.address.host.empty()) node.self.address.host = ip;
  if (replies.size() > kCanRemove) {
    for (const auto& pair : PairsOf(replies[kMoreConfig])) node.fields.insert(pair);
    node.login.used = node.Field("masterauth");
    ReadDefaultUser(replies[kDefaultUser], &node);
    // An operator may have disabled COMMAND.
    const std::vector<resp::Reply>& found = replies[kCanRemove].items;
    node.checks_removal = found.empty() ? !node.lacks_sync_mode() : !found[0].items.empty();
  }
  if (replies.size() > kWhoAmI) {
    ReadMigrations(replies[kMigrations], &node);
    ReadClaims(replies[kUsers], replies[kWhoAmI], &node);
  }
  return node;
}

}  // namespace gossamer::reconcile
