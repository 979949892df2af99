// A DataCheckHost does the data side's part when a primary restarts in a cluster.
//
// The cluster member decides (core/cluster/protocol/data_check.h). Until it has, this class keeps
// the loaded data unchanged, refuses replicas, and copies a replica's data if it is asked to.
// Afterwards it makes a newer replica that comes late save its data. SOURCE:
// core/cluster/FAILOVER.md, "A primary that restarts". Thread safety: the DataLock is held.
#ifndef GOSSAMER_CORE_NODE_REPLICATION_DATA_CHECK_HOST_H_
#define GOSSAMER_CORE_NODE_REPLICATION_DATA_CHECK_HOST_H_

#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/commands/dispatch/call.h"
#include "core/config/server_config.h"
#include "core/node/environment/environment.h"
#include "core/node/replication/primary_link.h"
#include "core/node/replication/shutdown_marker.h"

namespace gossamer::server {

class DataCheckHost {
 public:
  // All of them outlive this. Outside of a cluster nothing is checked.
  DataCheckHost(const ServerConfig& config, DataState* data, PrimaryLink* link,
                DiscardGate* discards, const Environment& env);

  // The files are loaded. `position` is that of StartLoader.
  void OnLoaded(const std::optional<StoredPosition>& position,
                const std::optional<ShutdownMarker>& marker);
  // Without a check, still has replicas that are ahead of `position` save their data before a sync.
  void ProtectNewerReplicas(const std::optional<StoredPosition>& position) {
    restarted_at_ = position;
  }
  // Takes the state of the check from the cluster member; the first time before clients are served.
  void Update(const order::DataCheck& state);
  // This node is about to become a replica.
  void OnDemotion();
  // To be called in every turn.
  void Step();
  // Replies, and returns true, if REPLCONF has no other option than kWantsLineage.
  bool TellLineage(Call& call) const;
  // Replies with an error, and returns true, if PSYNC or SYNC cannot be served now. `saves`: the
  // replica has announced kSavesNewerData, and `followed` kHasFollowed. `left_ids`: see
  // kLeftIdPrefix.
  bool RefuseSync(Call& call, bool saves, bool followed, const std::vector<std::string>& left_ids);

  // Says whether a shutdown now would leave data that need no wait for absent replicas.
  bool verified() const { return ended_ || loaded_ == LoadedData::kShutDown; }
  LoadedData loaded() const { return loaded_; }
  // True if the loaded files are not those of the last clean shutdown.
  bool files_replaced() const { return files_replaced_; }
  bool copying() const {
    return copied_ ||
           (source_.valid() && (link_.loading() || link_.queued() || link_.peer_loading()));
  }

 private:
  void WarnOfLongWait();
  void StopCopy();
  // Adopts the data copied from a replica, if the copy is complete.
  void AdoptCopy();
  void End();
  // Leaves the loaded keys of other nodes' slots until this node is an asynchronous primary.
  void PostponeForeignKeys();
  // Reports the replicas whose stream another replica has left. The files may be too old to show
  // that.
  void ReportOlderStreams(std::string_view id, int64_t offset,
                          const std::vector<std::string>& left_ids);
  // True when a replica at that position has writes that this primary lost in its restart.
  bool HasLostWrites(std::string_view id, int64_t offset) const;

  const ServerConfig& config_;
  DataState& data_;
  PrimaryLink& link_;
  DiscardGate& discards_;
  const Environment& env_;
  Log& log_;
  LoadedData loaded_ = LoadedData::kLatest;
  bool files_replaced_ = false;
  bool ended_ = false;
  bool copied_ = false;  // the copy has arrived, and its keys are being loaded
  Instant next_warning_ = kNever;
  NodeKey source_;  // the replica being copied
  // The position that was checked at restart; kept while this node continues from it as a primary.
  std::optional<StoredPosition> restarted_at_;
  std::set<std::string, std::less<>> own_ids_;  // replication IDs that replicas have got since
  // From the PSYNC requests during the check.
  std::set<std::pair<std::string, int64_t>> requested_positions_;
  std::set<std::string> left_ids_;
};

}  // namespace gossamer::server

#endif  // GOSSAMER_CORE_NODE_REPLICATION_DATA_CHECK_HOST_H_
