// A SocketFile is a socket of any kind. Thread safety: none.
#ifndef GOSSAMER_TOOLS_GUEST_LINUX_KERNEL_SOCKET_FILE_H_
#define GOSSAMER_TOOLS_GUEST_LINUX_KERNEL_SOCKET_FILE_H_

#include <netinet/in.h>
#include <sys/socket.h>

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "tools/guest/linux/kernel/file.h"

namespace gossamer::guest {

// The bytes of a sockaddr.
using SocketAddress = std::string;

// IPv4 addresses and ports are in host byte order.
struct InetAddress {
  // Returns nothing for another family.
  static std::optional<InetAddress> From(const SocketAddress& bytes) {
    sockaddr_in address = {};
    bytes.copy(reinterpret_cast<char*>(&address), sizeof address);
    if (address.sin_family != AF_INET) return std::nullopt;
    return InetAddress{ntohl(address.sin_addr.s_addr), ntohs(address.sin_port)};
  }
  sockaddr_in ToStruct() const { return {AF_INET, htons(port), {htonl(ip)}, {}}; }
  SocketAddress ToBytes() const {
    const sockaddr_in address = ToStruct();
    return {reinterpret_cast<const char*>(&address), sizeof address};
  }
  bool is_loopback() const { return ip >> 24 == IN_LOOPBACKNET; }

  uint32_t ip = INADDR_ANY;
  uint16_t port = 0;
};

inline std::string IpText(uint32_t ip) {
  std::string text = std::to_string(ip >> 24);
  for (const int shift : {16, 8, 0}) text.append(".").append(std::to_string(ip >> shift & 255));
  return text;
}

class SocketFile : public File {
 public:
  using File::File;

  // Each does what the system call of its name does when it does not block.
  virtual int64_t Bind(const SocketAddress& address) = 0;
  virtual int64_t Connect(const SocketAddress& address) = 0;
  virtual int64_t Listen() { return -EOPNOTSUPP; }
  virtual int64_t Accept(std::shared_ptr<SocketFile>* /*accepted*/) { return -EOPNOTSUPP; }
  virtual int64_t Shutdown(int /*how*/) { return -ENOTCONN; }
  virtual int64_t Peek(size_t bytes, std::string* to) = 0;

  // Returns the pending error, once, or 0.
  virtual int TakeError() { return 0; }
  virtual bool listening() const { return false; }
  virtual bool connecting() const { return false; }
  virtual bool connected() const = 0;
  virtual SocketAddress own_address() const = 0;
  virtual SocketAddress peer_address() const = 0;
  // Returns the process at the other end if it is known, or 0.
  virtual int peer_pid() const { return 0; }
  // Returns the sender that recvfrom reports.
  virtual SocketAddress source_address() const { return ""; }
  virtual int family() const { return AF_INET; }
  virtual int socket_type() const { return SOCK_STREAM; }
  mode_t type() const final { return S_IFSOCK; }

  // The values of options that have no effect, for getsockopt.
  std::map<int, int> inert_options;
};

// A socket that gets only the kernel's answers to what it sends.
class DatagramSocket : public SocketFile {
 public:
  using SocketFile::SocketFile;

  int64_t Peek(size_t bytes, std::string* to) final {
    return input_.empty() ? -EAGAIN : std::ssize(*to = input_.front().substr(0, bytes));
  }
  int64_t Read(size_t bytes, std::string* to) final {
    const int64_t result = Peek(bytes, to);
    if (result >= 0) input_.pop_front();
    return result;
  }
  uint32_t Ready() const final { return EPOLLOUT | (input_.empty() ? 0 : uint32_t{EPOLLIN}); }
  size_t unread_bytes() const final { return input_.empty() ? 0 : input_.front().size(); }
  int socket_type() const final { return SOCK_DGRAM; }

 protected:
  void Answer(std::string datagram) {
    input_.push_back(std::move(datagram));
    Changed();
  }

 private:
  std::deque<std::string> input_;
};

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_LINUX_KERNEL_SOCKET_FILE_H_
