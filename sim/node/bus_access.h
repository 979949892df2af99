// BusAccess is the bus thread of each simulated node, as its data thread reaches it. The calls do
// what server::MemberPort describes. Thread safety: none.
#ifndef GOSSAMER_SIM_NODE_BUS_ACCESS_H_
#define GOSSAMER_SIM_NODE_BUS_ACCESS_H_

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "core/cluster/cluster_node.h"
#include "core/node/environment/member_port.h"

namespace gossamer::sim {

class BusAccess {
 public:
  virtual ~BusAccess() = default;

  // These four are valid also while no process runs.
  virtual const ClusterOptions& options(uint32_t node) const = 0;
  virtual const Rules& rules(uint32_t node) const = 0;
  virtual bool has_wrong_primaryauth(uint32_t /*node*/) const { return false; }
  virtual std::map<std::string, std::string> edited_directives(uint32_t /*node*/) const {
    return {};
  }

  // Says whether the process is killed during its next write to a file.
  virtual bool tears_next_write(uint32_t /*node*/) const { return false; }
  virtual CommandReply Command(uint32_t node, const ClusterCommand& command,
                               const std::vector<SlotKeys>& keys) = 0;
  virtual void OnSyncRequest(uint32_t node, const SyncRequest& request) = 0;
  virtual void Configure(uint32_t node, const ClusterOptions& options) = 0;
  virtual void Publish(uint32_t node, const server::ChannelMessage& message) = 0;
  virtual void ConfirmPause(uint32_t node) = 0;
  // The process is to end: after an orderly shutdown, or at once.
  virtual void Exit(uint32_t node, bool orderly) = 0;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_NODE_BUS_ACCESS_H_
