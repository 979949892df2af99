// A BusPort is the MemberPort of a server: it carries calls from the threads of clients to the bus
// thread, and keeps what that thread reads without waiting. Thread safety: that of MemberPort;
// status and RenewLease are for the bus thread.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SERVER_BUS_BUS_PORT_H_
#define GOSSAMER_TOOLS_GOSSAMER_SERVER_BUS_BUS_PORT_H_

#include <atomic>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "asio/io_context.hpp"
#include "core/node/environment/member_port.h"
#include "tools/gossamer_server/bus/bus_host.h"
#include "tools/gossamer_server/bus/message_relay.h"
#include "tools/gossamer_server/bus/shared_value.h"
#include "tools/gossamer_server/os/event_loop.h"

namespace gossamer::server {

class BusPort final : public MemberPort {
 public:
  // All of them outlive this. `loop` is that of the data thread.
  BusPort(BusHost* bus, asio::io_context* io, EventLoop* loop)
      : bus_(bus), io_(io), outbound_(bus, io, loop) {}

  CommandReply Command(const ClusterCommand& command, const std::vector<SlotKeys>& keys) override;
  void Inspect(absl::FunctionRef<void(const ClusterNode&)> read) override;
  bool AcceptsReplica(const SyncRequest& request) override;
  void Configure() override;
  BusFacts facts() override;
  void ResetCounters() override;
  std::optional<std::string> Debug(const std::vector<std::string>& words) override;

  void PublishStatus(const DataStatus& status) override { status_.Store(status); }
  void ConfirmPause() override;
  void TakeOver() override;
  Instant lease_end() const override { return {lease_end_us_.load(std::memory_order_relaxed)}; }
  void Publish(ChannelMessage message) override { outbound_.Publish(std::move(message)); }
  bool backlogged() const override { return outbound_.backlogged(); }

  // Its fields may be of two successive publications.
  DataStatus status() const { return status_.Load(); }
  void RenewLease(Instant end) { lease_end_us_.store(end.us, std::memory_order_relaxed); }

 private:
  BusHost* bus_;
  asio::io_context* io_;
  OutboundMessages outbound_;
  std::atomic<int64_t> lease_end_us_{0};
  SharedValue<DataStatus> status_;
};

}  // namespace gossamer::server

#endif  // GOSSAMER_TOOLS_GOSSAMER_SERVER_BUS_BUS_PORT_H_
