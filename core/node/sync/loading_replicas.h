// LoadingReplicas finds out, for the data check of a restarted primary, whether a replica is
// loading its files. Such a node is not on the cluster bus yet, but answers on its client port.
// Thread safety: the data lock is held.
#ifndef GOSSAMER_CORE_NODE_SYNC_LOADING_REPLICAS_H_
#define GOSSAMER_CORE_NODE_SYNC_LOADING_REPLICAS_H_

#include <memory>
#include <vector>

#include "core/commands/state/data_state.h"
#include "core/config/server_config.h"
#include "core/node/environment/environment.h"
#include "core/node/sync/sync_link.h"

namespace gossamer::server {

class LoadingReplicas {
 public:
  // All of them outlive this.
  LoadingReplicas(const ServerConfig& config, const DataState& data, const Environment& env)
      : config_(config), data_(data), env_(env) {}

  // To be called from the cron. `checking`: the data check has to know.
  void Tick(bool checking);
  // Stays true until that replica has had time to join the bus.
  bool any() const { return data_.now.mono < loading_until_; }

 private:
  struct Probe {
    sync_replication::NodeView node;
    std::unique_ptr<SyncLink> link;
  };

  void ChooseReplicas();

  const ServerConfig& config_;
  const DataState& data_;
  const Environment& env_;
  std::vector<Probe> probes_;
  Instant next_choice_ = kNever;
  Instant loading_until_;
};

}  // namespace gossamer::server

#endif  // GOSSAMER_CORE_NODE_SYNC_LOADING_REPLICAS_H_
