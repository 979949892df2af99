// A UdpSocket reaches only the name server, which answers at once. Other
// datagrams are dropped and reported. Thread safety: none.
#ifndef GOSSAMER_TOOLS_GUEST_LINUX_KERNEL_UDP_SOCKET_H_
#define GOSSAMER_TOOLS_GUEST_LINUX_KERNEL_UDP_SOCKET_H_

#include <cstdint>
#include <optional>
#include <string_view>

#include "tools/guest/linux/kernel/kernel.h"
#include "tools/guest/linux/kernel/socket_file.h"

namespace gossamer::guest {

class UdpSocket final : public DatagramSocket {
 public:
  explicit UdpSocket(Kernel* kernel) : DatagramSocket(kernel->wake), kernel_(*kernel) {}

  int64_t Bind(const SocketAddress& address) override;
  int64_t Connect(const SocketAddress& address) override;
  int64_t Write(std::string_view bytes) override;
  bool connected() const override { return peer_.has_value(); }
  SocketAddress own_address() const override { return own_.ToBytes(); }
  SocketAddress peer_address() const override { return peer_.value_or(InetAddress{}).ToBytes(); }
  SocketAddress source_address() const override;

  // Where the next Write goes, if not to the peer.
  void set_destination(std::optional<InetAddress> address) { destination_ = address; }

 private:
  Kernel& kernel_;
  InetAddress own_;
  std::optional<InetAddress> peer_;
  std::optional<InetAddress> destination_;
};

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_LINUX_KERNEL_UDP_SOCKET_H_
