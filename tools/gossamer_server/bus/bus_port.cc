#include "tools/gossamer_server/bus/bus_port.h"

#include "asio/post.hpp"
#include "tools/gossamer_server/bus/bus_calls.h"
#include "tools/gossamer_server/bus/debug_bus.h"

namespace gossamer::server {

CommandReply BusPort::Command(const ClusterCommand& command, const std::vector<SlotKeys>& keys) {
  CommandReply reply;
  OnBus(io_, [&] { reply = bus_->Command(command, keys); });
  return reply;
}

void BusPort::Inspect(absl::FunctionRef<void(const ClusterNode&)> read) {
  OnBus(io_, [&] { read(bus_->node()); });
}

bool BusPort::AcceptsReplica(const SyncRequest& request) {
  bool accepts = false;
  OnBus(io_, [&] { accepts = bus_->AcceptsReplica(request); });
  return accepts;
}

void BusPort::Configure() {
  OnBus(io_, [this] { bus_->Configure(); });
}

BusFacts BusPort::facts() {
  BusFacts facts;
  OnBus(io_, [&] { facts = bus_->facts(); });
  return facts;
}

void BusPort::ResetCounters() {
  OnBus(io_, [this] { bus_->ResetCounters(); });
}

std::optional<std::string> BusPort::Debug(const std::vector<std::string>& words) {
  std::optional<std::string> error;
  OnBus(io_, [&] { error = DebugBus(words, bus_); });
  return error;
}

void BusPort::ConfirmPause() {
  asio::post(*io_, [bus = bus_] { bus->ConfirmPause(); });
}

void BusPort::TakeOver() {
  asio::post(*io_, [bus = bus_] { bus->Command({{"FAILOVER", "FORCE"}}, {}); });
}

}  // namespace gossamer::server
