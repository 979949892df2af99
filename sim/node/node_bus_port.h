// A NodeBusPort is the MemberPort of a simulated process. Thread safety: none.
#ifndef GOSSAMER_SIM_NODE_NODE_BUS_PORT_H_
#define GOSSAMER_SIM_NODE_NODE_BUS_PORT_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/config/server_config.h"
#include "core/node/environment/member_port.h"
#include "sim/node/bus_access.h"
#include "sim/node/data_thread.h"
#include "sim/node/scheduler.h"
#include "sim/node/servers.h"

namespace gossamer::sim {

class NodeBusPort final : public server::MemberPort {
 public:
  // All of them outlive it. Without `bus` the member can be read, but runs no command.
  NodeBusPort(uint32_t node, const server::ServerConfig& config, const Servers* servers,
              BusAccess* bus, Scheduler* scheduler, DataThread* thread)
      : node_(node),
        config_(config),
        servers_(*servers),
        bus_(bus),
        scheduler_(*scheduler),
        thread_(*thread) {}

  CommandReply Command(const ClusterCommand& command, const std::vector<SlotKeys>& keys) override;
  void Inspect(absl::FunctionRef<void(const ClusterNode&)> read) override;
  bool AcceptsReplica(const SyncRequest& request) override;
  void Configure() override;
  server::BusFacts facts() override { return {}; }
  void ResetCounters() override {}
  std::optional<std::string> Debug(const std::vector<std::string>& /*words*/) override {
    return "ERR links of a simulated node are changed by the faults of its scenario";
  }

  void PublishStatus(const server::DataStatus& status) override { status_ = status; }
  void ConfirmPause() override;
  void TakeOver() override;
  Instant lease_end() const override { return lease_end_; }
  void Publish(server::ChannelMessage message) override;
  bool backlogged() const override { return false; }

  // The data are loaded. A real server starts its member only then, so no call may wait before.
  void NoteLoaded() { loaded_ = true; }
  const server::DataStatus& status() const { return status_; }
  void RenewLease(Instant end) { lease_end_ = end; }
  // Returns whether a call that waits for the bus thread was made since this was asked last.
  bool TakeWaited() { return std::exchange(waited_, false); }
  // Calls `call` when the data thread has got as far, unless the process has ended by then.
  void Later(std::function<void(BusAccess&)> call);

 private:
  void Wait();

  const uint32_t node_;
  const server::ServerConfig& config_;
  const Servers& servers_;
  BusAccess* const bus_;
  Scheduler& scheduler_;
  DataThread& thread_;
  server::DataStatus status_;
  Instant lease_end_;
  bool loaded_ = false;
  bool waited_ = false;
  const std::shared_ptr<BusAccess*> alive_ = std::make_shared<BusAccess*>(bus_);
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_NODE_NODE_BUS_PORT_H_
