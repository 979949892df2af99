#include "sim/node/node_bus_port.h"

#include <utility>

#include "core/base/check.h"

namespace gossamer::sim {

void NodeBusPort::Wait() {
  GOSSAMER_CHECK(loaded_);
  waited_ = true;
}

CommandReply NodeBusPort::Command(const ClusterCommand& command,
                                  const std::vector<SlotKeys>& keys) {
  if (bus_ == nullptr) return CommandReply::Error("ERR this simulated node has no cluster bus");
  Wait();
  return bus_->Command(node_, command, keys);
}

void NodeBusPort::Inspect(absl::FunctionRef<void(const ClusterNode&)> read) {
  Wait();
  read(*servers_.node(node_));
}

bool NodeBusPort::AcceptsReplica(const SyncRequest& request) {
  Wait();
  if (servers_.node(node_)->accepts_replicas()) return true;
  if (bus_ != nullptr) bus_->OnSyncRequest(node_, request);
  return false;
}

void NodeBusPort::Configure() {
  Wait();
  if (bus_ != nullptr) bus_->Configure(node_, config_.cluster);
}

void NodeBusPort::ConfirmPause() {
  Later([node = node_](BusAccess& bus) { bus.ConfirmPause(node); });
}

void NodeBusPort::TakeOver() {
  Later([node = node_](BusAccess& bus) { bus.Command(node, {{"FAILOVER", "FORCE"}}, {}); });
}

void NodeBusPort::Publish(server::ChannelMessage message) {
  Later(
      [node = node_, message = std::move(message)](BusAccess& bus) { bus.Publish(node, message); });
}

void NodeBusPort::Later(std::function<void(BusAccess&)> call) {
  if (bus_ == nullptr) return;
  scheduler_.At(thread_.thread_clock().time(),
                [alive = std::weak_ptr(alive_), call = std::move(call)] {
                  if (const auto bus = alive.lock()) call(**bus);
                });
}

}  // namespace gossamer::sim
