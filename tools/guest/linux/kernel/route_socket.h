// A RouteSocket is a netlink socket with which a guest lists its network interfaces: lo, and
// eth0 with the machine's address. Thread safety: none.
#ifndef GOSSAMER_TOOLS_GUEST_LINUX_KERNEL_ROUTE_SOCKET_H_
#define GOSSAMER_TOOLS_GUEST_LINUX_KERNEL_ROUTE_SOCKET_H_

#include <cstdint>
#include <string_view>

#include "tools/guest/linux/kernel/kernel.h"
#include "tools/guest/linux/kernel/socket_file.h"

namespace gossamer::guest {

class RouteSocket final : public DatagramSocket {
 public:
  explicit RouteSocket(Kernel* kernel) : DatagramSocket(kernel->wake), kernel_(*kernel) {}

  int64_t Bind(const SocketAddress& /*address*/) override { return 0; }
  int64_t Connect(const SocketAddress& /*address*/) override { return 0; }
  int64_t Write(std::string_view bytes) override;
  bool connected() const override { return true; }
  SocketAddress own_address() const override;
  SocketAddress peer_address() const override { return source_address(); }
  SocketAddress source_address() const override;
  int family() const override { return AF_NETLINK; }

 private:
  // The C library expects the process ID.
  uint32_t port() const { return static_cast<uint32_t>(kernel_.processes.front().pid); }

  Kernel& kernel_;
};

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_LINUX_KERNEL_ROUTE_SOCKET_H_
