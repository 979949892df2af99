// A UdpSocket of an application reaches only the name server, which answers at once. Other
// datagrams are dropped and reported. Thread safety: none.
#ifndef GOSSAMER_TOOLS_GUEST_KERNEL_UDP_SOCKET_H_
#define GOSSAMER_TOOLS_GUEST_KERNEL_UDP_SOCKET_H_

#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <string_view>

#include "tools/guest/kernel/kernel.h"
#include "tools/guest/kernel/socket_file.h"

namespace gossamer::guest {

class UdpSocket final : public SocketFile {
 public:
  explicit UdpSocket(Kernel* kernel) : SocketFile(kernel->wake), kernel_(*kernel) {}

  int64_t Bind(const SocketAddress& address) override;
  int64_t Connect(const SocketAddress& address) override;
  int64_t Peek(size_t bytes, std::string* to) override;
  int64_t Read(size_t bytes, std::string* to) override;
  int64_t Write(std::string_view bytes) override;
  uint32_t Ready() const override { return EPOLLOUT | (input_.empty() ? 0 : uint32_t{EPOLLIN}); }
  size_t unread_bytes() const override { return input_.empty() ? 0 : input_.front().size(); }
  bool connected() const override { return peer_.has_value(); }
  SocketAddress own_address() const override { return own_.ToBytes(); }
  SocketAddress peer_address() const override { return peer_.value_or(InetAddress{}).ToBytes(); }
  int socket_type() const override { return SOCK_DGRAM; }

  // Where the next Write goes, if not to the peer.
  void set_destination(std::optional<InetAddress> address) { destination_ = address; }
  // Returns where all input comes from.
  static SocketAddress source();

 private:
  Kernel& kernel_;
  InetAddress own_;
  std::optional<InetAddress> peer_;
  std::optional<InetAddress> destination_;
  std::deque<std::string> input_;
};

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_KERNEL_UDP_SOCKET_H_
