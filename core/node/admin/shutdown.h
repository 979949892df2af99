// A Shutdown stops the server gracefully, for SHUTDOWN and for signals.
//
// Writes pause until the replicas have all of them, for shutdown-timeout at most. Then the data are
// saved, and a replica is told to take over if that was asked for. The server then keeps voting
// until it is replaced, within the same timeout. If a step fails, the server keeps running.
// SOURCE: Valkey 9.1, server.c prepareForShutdown() and finishShutdown(). Thread safety: the
// DataLock is held.
#ifndef GOSSAMER_CORE_NODE_ADMIN_SHUTDOWN_H_
#define GOSSAMER_CORE_NODE_ADMIN_SHUTDOWN_H_

#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>

#include "core/commands/dispatch/call.h"
#include "core/config/server_config.h"
#include "core/node/environment/log.h"

namespace gossamer::server {

class Shutdown {
 public:
  // `config`, `log` and `host` outlive this. `save` writes the RDB file and returns whether it
  // succeeded; `end` stops the server after this turn.
  Shutdown(const ServerConfig& config, Log* log, CommandHost* host,
           std::function<bool(const DataState&)> save, std::function<void()> end);

  void Run(Call& call);
  // Starts a shutdown for a client, which gets a reply only if it fails.
  void Ask(Call& call, const ShutdownMode& mode);
  bool restarts() const { return mode_.restart; }
  // `refused`, which may be null, is called if the server goes on after all.
  void Begin(const ShutdownMode& mode, DataState* data, std::function<void()> refused);
  // Advances a shutdown in progress. To be called in every turn, before replicas are fed.
  void Step(DataState* data);

  // Until when it waits for replicas; kNever if it does not.
  Instant deadline() const {
    return stage_ == Stage::kWaits || stage_ == Stage::kHandsOver ? deadline_ : kNever;
  }
  // Says whether the data are saved before the server ends.
  bool saves() const { return mode_.save || (!mode_.no_save && !config_.save_points.empty()); }
  // Saves the data if saves() is true and they are not already saved. Returns false on failure.
  bool Save(const DataState& data);

 private:
  enum class Stage : uint8_t { kNone, kWaits, kHandsOver, kEnds };

  void Finish(DataState* data);
  // Returns whether a replica was told to take over.
  bool HandOver(DataState* data);
  // Returns null if no replica can take over.
  const ConnectedReplica* ChooseSuccessor(const DataState& data) const;
  // Returns what is known of the replica if it has the flag nofailover.
  std::optional<KnownNode> FindUnwilling(const std::string& node_id) const;
  void AwaitSuccessor(const DataState& data);
  void End();
  void GiveUp(std::string_view why, DataState* data);

  const ServerConfig& config_;
  Log& log_;
  CommandHost& host_;
  std::function<bool(const DataState&)> save_;
  std::function<void()> end_;
  std::function<void()> refused_;
  Stage stage_ = Stage::kNone;
  ShutdownMode mode_;
  Instant deadline_;
  int64_t last_write_ = 0;                 // replication offset of the last write
  int64_t asked_until_ = -1;               // offset after the last REPLCONF GETACK
  std::string successor_;                  // the node ID of the replica that was told to take over
  Instant ordered_;                        // when it was told
  std::set<uint64_t> clients_;             // IDs of the clients blocked in SHUTDOWN
  std::optional<uint64_t> saved_changes_;  // DataStats::changes, when Save succeeded
};

}  // namespace gossamer::server

#endif  // GOSSAMER_CORE_NODE_ADMIN_SHUTDOWN_H_
