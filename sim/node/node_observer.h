// A NodeObserver watches the data threads of simulated nodes, for checkers and reports. It must not
// call into them, except to read. Thread safety: none.
#ifndef GOSSAMER_SIM_NODE_NODE_OBSERVER_H_
#define GOSSAMER_SIM_NODE_NODE_OBSERVER_H_

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "core/config/log_options.h"
#include "core/node/data_node.h"
#include "core/node/environment/cluster_update.h"
#include "sim/scenario/types/file_damage.h"

namespace gossamer::sim {

class NodeObserver {
 public:
  virtual ~NodeObserver() = default;

  // The next process starts without the files of the last one.
  virtual void OnNewDisk(uint32_t /*node*/) {}
  // It starts with files that a fault has changed.
  virtual void OnChangedFiles(uint32_t /*node*/, const FileChanges& /*changes*/) {}
  // A process has loaded its files, and has not served a client yet.
  virtual void OnLoaded(uint32_t /*node*/, server::DataNode* /*data*/) {}
  // A process cannot start from the files that it finds.
  virtual void OnLoadFailed(uint32_t /*node*/, std::string_view /*why*/) {}
  virtual void BeforeUpdate(uint32_t /*node*/, const server::ClusterUpdate& /*update*/) {}
  virtual void AfterUpdate(uint32_t /*node*/, const server::ClusterUpdate& /*update*/) {}
  // See server::CommandObserver.
  virtual void BeforeCommand(uint32_t /*node*/, const Session& /*session*/) {}
  virtual void AfterCommand(uint32_t /*node*/, const Session& /*session*/,
                            const Request& /*request*/, const Command* /*command*/,
                            std::string_view /*reply*/) {}
  // The data thread waits for an fsync of that file, between startup and shutdown.
  virtual void OnDiskWait(uint32_t /*node*/, const server::ServerConfig& /*config*/,
                          const std::string& /*path*/) {}
  // The commands of a turn have run, and their replies have not left.
  virtual void AfterCommands(uint32_t /*node*/) {}
  // The node has released replies to its sockets, at the thread's time `at`. It has closed those of
  // the connections whose replies it holds back.
  virtual void OnRepliesReleased(uint32_t /*node*/, Instant /*at*/,
                                 std::span<server::Connection* const> /*connections*/) {}
  // The data node is about to be destroyed. `orderly`: it has shut down.
  virtual void OnStop(uint32_t /*node*/, bool /*orderly*/) {}
  virtual void AfterPowerLoss(uint32_t /*node*/) {}

  virtual bool ShowsLog(server::LogLevel /*level*/) const { return false; }
  virtual void OnLog(uint32_t /*node*/, server::LogLevel /*level*/, std::string_view /*line*/) {}
  virtual void OnDataEvent(uint32_t /*node*/, const DataEvent& /*event*/) {}
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_NODE_NODE_OBSERVER_H_
