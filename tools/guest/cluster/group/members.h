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

#include "core/base/time.h"
#include "core/cluster/text/nodes_conf.h"
#include "sim/model/host/guests.h"

namespace gossamer::guest {

struct ServerState {
  std::string primary_ip;  // empty for a primary
  bool is_ready = false;   // it has loaded its data
  bool refuses_writes = false;
  int64_t offset = 0;  // of its replication stream
  // These keep the values that it last had as a replica.
  bool has_synced = false;  // with its primary, since its start
  bool is_eligible = true;  // its replica-priority is not 0
  bool operator==(const ServerState&) const = default;
};

struct SentinelState {
  // From its configuration file. The log has the first two also if the file cannot be written.
  std::string primary_ip;
  int64_t config_epoch = 0;
  bool monitors = true;  // false after SENTINEL REMOVE
  int64_t quorum = 0;
  Duration down_after;
  std::multiset<std::string> known_sentinels;  // by address, without itself
  std::set<std::string> known_replicas;
  // From its log.
  int64_t current_epoch = 0;
  bool tries = false;     // it is in the middle of a failover
  bool leads = false;     // and has been elected for it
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
  // Returns the Sentinels that run and monitor the group.
  std::vector<uint32_t> LiveSentinels() const;
  // Sentinels hear of each other through the servers, so one that knows none of them is lost.
  bool KnowsLiveServer(uint32_t sentinel_node) const;

  // Returns the server that has or last had the address.
  uint32_t ServerAt(const std::string& ip) const;
  void NoteAddress(uint32_t node) { servers_by_ip_[info(node).ip] = node; }

  // The address to which clients are directed, and its server.
  const std::string& named_ip() const { return named_ip_; }
  uint32_t named() const { return ServerAt(named_ip_); }
  void Name(std::string ip) { named_ip_ = std::move(ip); }
  // Names what the newest configuration of a running Sentinel says.
  void NameBySentinels();
  int64_t named_epoch() const { return named_epoch_; }
  // Says whether that server runs there as a primary.
  bool HasPrimary() const;

  NodesConf ViewOf(uint32_t node) const;

 private:
  const sim::GuestWorld& world_;
  std::vector<ServerState> servers_;
  std::vector<SentinelState> sentinels_;
  std::map<std::string, uint32_t> servers_by_ip_;
  std::string named_ip_;
  int64_t named_epoch_ = 0;
};

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_CLUSTER_GROUP_MEMBERS_H_
