// Members are what is known of the servers and Sentinels of a group. They also give each process
// its mirror, in which the group is one shard with all slots: SDOWN is PFAIL, and ODOWN is FAIL.
//
// Thread safety: none.
#ifndef GOSSAMER_TOOLS_GUEST_CLUSTER_GROUP_MEMBERS_H_
#define GOSSAMER_TOOLS_GUEST_CLUSTER_GROUP_MEMBERS_H_

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/cluster/text/nodes_conf.h"
#include "sim/model/host/guests.h"

namespace gossamer::guest {

struct ServerState {
  std::string primary_ip;  // empty for a primary
  bool is_ready = false;   // it has loaded its data
  bool refuses_writes = false;
  int64_t offset = 0;  // of its replication stream
  bool operator==(const ServerState&) const = default;
};

struct SentinelState {
  // From its configuration file.
  std::string primary_ip;
  int64_t config_epoch = 0;
  int64_t known_sentinels = 0;  // besides itself
  std::set<std::string> known_replicas;
  // From its log.
  bool suspects = false;  // SDOWN
  bool agrees = false;    // ODOWN
  bool is_tilted = false;
  bool lacks_replica = false;  // its last attempt has found none to promote
  bool operator==(const SentinelState&) const = default;
};

class Members {
 public:
  // `world` outlives it.
  explicit Members(const sim::GuestWorld& world);

  const sim::GroupSpec& spec() const { return *world_.scenario->group; }
  const sim::Servers& machines() const { return *world_.servers; }
  const sim::NodeInfo& info(uint32_t node) const { return (*world_.nodes)[node]; }
  uint32_t size() const { return static_cast<uint32_t>(world_.nodes->size()); }
  uint32_t server_count() const { return static_cast<uint32_t>(servers_.size()); }
  ServerState& server(uint32_t node) { return servers_[node]; }
  const ServerState& server(uint32_t node) const { return servers_[node]; }
  SentinelState& sentinel(uint32_t node) { return sentinels_[node - server_count()]; }
  const SentinelState& sentinel(uint32_t node) const { return sentinels_[node - server_count()]; }
  bool IsLive(uint32_t node) const;
  std::vector<uint32_t> LiveSentinels() const;

  // Returns the server that has or last had the address.
  uint32_t ServerAt(const std::string& ip) const;
  void NoteAddress(uint32_t node) { servers_by_ip_[info(node).ip] = node; }

  // The address to which clients are directed, and its server.
  const std::string& named_ip() const { return named_ip_; }
  uint32_t named() const { return ServerAt(named_ip_); }
  void Name(std::string ip) { named_ip_ = std::move(ip); }
  // Says whether that server runs there as a primary.
  bool HasPrimary() const;

  NodesConf ViewOf(uint32_t node) const;

 private:
  const sim::GuestWorld& world_;
  std::vector<ServerState> servers_;
  std::vector<SentinelState> sentinels_;
  std::map<std::string, uint32_t> servers_by_ip_;
  std::string named_ip_;
};

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_CLUSTER_GROUP_MEMBERS_H_
