// A NodeReport is what one node of a live cluster answered. These functions read the replies.
//
// Replies are untrusted: one of an unexpected shape adds nothing. SOURCE:
// tools/manual/simulator/input.md. Thread safety: values and pure functions.
#ifndef GOSSAMER_SIM_INVENTORY_DESCRIBE_NODE_REPORT_H_
#define GOSSAMER_SIM_INVENTORY_DESCRIBE_NODE_REPORT_H_

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/time.h"
#include "core/cluster/text/nodes_conf.h"
#include "core/resp/reply_parser.h"

namespace gossamer::sim {

// The fields of INFO, or the values of CONFIG GET, by name.
using ServerFields = std::map<std::string, std::string, std::less<>>;

// How the attempt to read a node ended.
enum class Contact : uint8_t {
  kNotAsked,  // also every node of a saved file
  kAnswered,
  kRefused,      // nothing listens at its address
  kSilent,       // no route, or no reply in time
  kDenied,       // it runs, but rejects the credentials, TLS or the client
  kOtherServer,  // a server with another node ID answers at its address
};

struct NodeReport {
  std::string error;    // why the node did not answer, as a printable clause; else empty
  ServerFields info;    // empty if INFO was refused
  ServerFields config;  // empty if CONFIG was refused
  std::optional<uint64_t> write_bytes_per_s;
  Contact contact = Contact::kNotAsked;
  ServerFields cluster_info = {};  // CLUSTER INFO; empty if unknown
  // Its own CLUSTER NODES, as ParseNodeView() returns it; null if unknown. With kOtherServer it is
  // that server's.
  std::shared_ptr<const NodesConf> view = nullptr;
  bool lacks_primary_auth = false;  // it requires a password, and has none for a primary
  // Whether its ACL lets the user in its own primaryuser replicate from it.
  std::optional<bool> permits_replication = std::nullopt;
  // CLUSTER GETSLOTMIGRATIONS lists an unfinished migration, or its slots changed while it was
  // read.
  bool migrates_slots = false;
  // Whether all nodes that were read would accept its primaryuser and primaryauth.
  std::optional<bool> primary_auth_accepted = std::nullopt;
  bool denies_replconf = false;  // its ACL denies REPLCONF to that user, but may allow PSYNC
  // What the copies of a shard should have in common; null or nothing if unknown. Secrets are
  // replaced by aliases that show only whether two of them are equal.
  std::shared_ptr<const ServerFields> all_config = nullptr;
  std::optional<ServerFields> users = std::nullopt;      // their ACL rules
  std::optional<ServerFields> functions = std::nullopt;  // their names, by library
  // The numbers of its keys in slots that its shard does not own, by slot.
  std::optional<std::map<uint16_t, uint64_t>> foreign_keys = std::nullopt;
  // If INFO was refused: its `valkey_version` or `redis_version`, as far as HELLO shows it.
  ServerFields hello = {};
};

// Returns the options of a scenario's `config` that are read from a live cluster.
std::vector<std::string_view> SimulatedOptionNames();
// Returns all names to ask CONFIG GET for. None of them holds a secret.
std::vector<std::string_view> WantedConfigNames();

// Returns the value of a key in a map of RESP2, which is an array of keys and values.
const resp::Reply& ReplyField(const resp::Reply& map, std::string_view key);
ServerFields ReadInfoReply(const resp::Reply& reply);
// Returns the version as a field of INFO, or no field if the reply does not identify the server.
ServerFields ReadHelloReply(const resp::Reply& reply);
void AddConfigReply(const resp::Reply& reply, ServerFields* config);
// Returns the availability zones in a reply of CLUSTER SHARDS, by node ID.
ServerFields ReadShardZones(const resp::Reply& reply);
// Returns the `health` in such a reply, by node ID.
ServerFields ReadShardHealth(const resp::Reply& reply);
// Returns whether a reply of ACL DRYRUN permits the command, or nothing if it does not tell.
std::optional<bool> ReadDryRunReply(const resp::Reply& reply);
// Reads a reply of CLUSTER GETSLOTMIGRATIONS.
bool HasUnfinishedMigration(const resp::Reply& reply);

// These return an empty text, or nothing, for a field that is missing or is no number.
std::string_view FieldText(const ServerFields& fields, std::string_view name);
std::optional<uint64_t> FieldNumber(const ServerFields& fields, std::string_view name);

// Returns how fast the replication offset grew between two replies of INFO, or nothing if they do
// not tell. The pings of an idle primary count as 0.
std::optional<uint64_t> WriteRateBetween(const ServerFields& before, const ServerFields& after,
                                         Duration elapsed);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_INVENTORY_DESCRIBE_NODE_REPORT_H_
