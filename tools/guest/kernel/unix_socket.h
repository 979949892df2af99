// A UnixSocket is a stream socket between the threads of an application. It never reaches a socket
// of the host. Thread safety: none.
#ifndef GOSSAMER_TOOLS_GUEST_KERNEL_UNIX_SOCKET_H_
#define GOSSAMER_TOOLS_GUEST_KERNEL_UNIX_SOCKET_H_

#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <string>
#include <string_view>

#include "tools/guest/kernel/kernel.h"
#include "tools/guest/kernel/socket_file.h"

namespace gossamer::guest {

class UnixSocket final : public SocketFile {
 public:
  explicit UnixSocket(Kernel* kernel) : SocketFile(kernel->wake), kernel_(*kernel) {}
  ~UnixSocket() override;

  // Connects the two with each other.
  void Join(UnixSocket* peer);

  int64_t Bind(const SocketAddress& address) override;
  int64_t Connect(const SocketAddress& address) override;
  int64_t Listen() override;
  int64_t Accept(std::shared_ptr<SocketFile>* accepted) override;
  int64_t Shutdown(int how) override;
  int64_t Peek(size_t bytes, std::string* to) override;
  int64_t Read(size_t bytes, std::string* to) override;
  int64_t Write(std::string_view bytes) override;
  uint32_t Ready() const override;
  size_t unread_bytes() const override { return input_.size(); }
  bool connected() const override { return connected_; }
  SocketAddress own_address() const override { return AddressOf(name_); }
  SocketAddress peer_address() const override { return AddressOf(peer_name_); }
  int family() const override { return AF_UNIX; }

 private:
  static SocketAddress AddressOf(const std::string& name);
  // Returns an absolute path, or an abstract name with its leading zero byte.
  std::string NameIn(const SocketAddress& address) const;
  void End(bool input, bool output);

  Kernel& kernel_;
  std::string name_;
  std::string peer_name_;
  bool listening_ = false;
  bool connected_ = false;
  bool input_ended_ = false;
  bool output_ended_ = false;
  UnixSocket* peer_ = nullptr;  // null once it is closed
  std::deque<std::shared_ptr<UnixSocket>> backlog_;
  std::string input_;
};

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_KERNEL_UNIX_SOCKET_H_
