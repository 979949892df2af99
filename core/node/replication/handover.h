// A Handover is the FAILOVER command of servers outside of a cluster: a replica becomes the
// primary, and this node its replica, without a lost write.
//
// Writes wait until a replica has all of them. Then this node asks it, by PSYNC, to take over. If
// it refuses, this node stays the primary. SOURCE: Valkey 9.1, replication.c failoverCommand() and
// checkClientPauseTimeoutAndReturnIfBusy(). Thread safety: the DataLock is held.
#ifndef GOSSAMER_CORE_NODE_REPLICATION_HANDOVER_H_
#define GOSSAMER_CORE_NODE_REPLICATION_HANDOVER_H_

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include "core/commands/dispatch/call.h"
#include "core/config/server_config.h"
#include "core/node/environment/log.h"
#include "core/node/replication/primary_link.h"

namespace gossamer::server {

class Handover {
 public:
  // `follow` makes this node follow the configured primary, if there is one. Both pointers outlive
  // this.
  Handover(ServerConfig* config, Log* log, std::function<void(DataState*)> follow);

  void Run(Call& call);
  // Advances a failover in progress. To be called in every turn.
  void Step(DataState* data, PrimaryLink* primary);
  // Returns the failover state as INFO shows it.
  std::string_view state() const;

 private:
  enum class Stage : uint8_t { kNone, kWaitsForReplica, kAsks };
  // The arguments of FAILOVER.
  struct Order {
    std::string ip;  // empty: any replica
    uint16_t port = 0;
    bool force = false;  // at the timeout, fail over even if the replica lacks writes
    bool abort = false;
    int64_t timeout_ms = 0;  // 0: for ever
  };

  static std::string ReadOrder(const Call& call, Order* order);
  std::string Refusal(const DataState& data, const Order& order) const;
  static bool IsMeant(const Order& order, const ConnectedReplica& follower);
  void Ask(const std::string& ip, uint16_t port, DataState* data, PrimaryLink* primary);
  void End(const std::string& how, DataState* data);

  ServerConfig& config_;
  Log& log_;
  std::function<void(DataState*)> follow_;
  Stage stage_ = Stage::kNone;
  Order order_;
  Instant deadline_;
};

}  // namespace gossamer::server

#endif  // GOSSAMER_CORE_NODE_REPLICATION_HANDOVER_H_
