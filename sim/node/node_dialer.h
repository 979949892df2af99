// A NodeDialer is the Dialer of a simulated process. Thread safety: none.
#ifndef GOSSAMER_SIM_NODE_NODE_DIALER_H_
#define GOSSAMER_SIM_NODE_NODE_DIALER_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "core/node/environment/links.h"
#include "sim/node/byte_streams.h"
#include "sim/node/data_thread.h"
#include "sim/node/servers.h"

namespace gossamer::sim {

class NodeDialer final : public server::Dialer {
 public:
  // Lets a node whose thread becomes free before `deadline` run that work ahead of time.
  using Hurry = std::function<void(uint32_t node, Instant deadline)>;

  // The pointers outlive it, and it outlives its links.
  NodeDialer(uint32_t node, const Servers* servers, ByteStreams* streams, DataThread* thread,
             Hurry hurry)
      : node_(node),
        servers_(*servers),
        streams_(*streams),
        thread_(*thread),
        hurry_(std::move(hurry)) {}

  std::unique_ptr<server::OutboundLink> NewLink(server::OutboundLink::Owner* owner) override;
  std::unique_ptr<server::BlockingLink> ConnectBlocking(const std::string& host, uint16_t port,
                                                        Duration timeout) override;

  // Reports to the owners of links what has happened on them. To be called in each turn.
  void Dispatch();
  // The process dies: see ByteStreams::DropUnsent.
  void DropUnsent();

 private:
  class Link;
  class BlockingSocket;

  uint32_t AddressOf(const std::string& host, uint16_t port) const;

  const uint32_t node_;
  const Servers& servers_;
  ByteStreams& streams_;
  DataThread& thread_;
  const Hurry hurry_;
  std::vector<Link*> links_;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_NODE_NODE_DIALER_H_
