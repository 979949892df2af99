// A UnixSocket is a socket between the threads and processes of a machine. It never reaches a
// socket of the host. Thread safety: none.
#ifndef GOSSAMER_TOOLS_GUEST_LINUX_KERNEL_UNIX_SOCKET_H_
#define GOSSAMER_TOOLS_GUEST_LINUX_KERNEL_UNIX_SOCKET_H_

#include <cstddef>
#include <cstdint>
#include <deque>
#include <expected>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "tools/guest/linux/kernel/kernel.h"
#include "tools/guest/linux/kernel/socket_file.h"

namespace gossamer::guest {

class UnixSocket final : public SocketFile {
 public:
  // Any other type than SOCK_STREAM keeps the boundaries of messages, and needs Join.
  explicit UnixSocket(Kernel* kernel, int type = SOCK_STREAM)
      : SocketFile(kernel->wake), kernel_(*kernel), type_(type) {}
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
  int TakeError() override { return std::exchange(error_, 0); }
  bool listening() const override { return listening_; }
  int peer_pid() const override { return peer_pid_; }
  bool connected() const override { return connected_; }
  SocketAddress own_address() const override { return AddressOf(name_); }
  SocketAddress peer_address() const override { return AddressOf(peer_name_); }
  int family() const override { return AF_UNIX; }
  int socket_type() const override { return type_; }

  // Of SCM_RIGHTS: the files that go with the next Write, and that came with the last Read.
  std::vector<FilePtr> files_to_send;
  std::vector<FilePtr> received_files;

 private:
  // The end of a write, beyond which no read goes.
  struct Boundary {
    size_t begin = 0;  // in all bytes that have arrived
    size_t end = 0;
    std::vector<FilePtr> files;
  };

  static SocketAddress AddressOf(const std::string& name);
  // Returns an absolute path, or an abstract name with its leading zero byte.
  std::expected<std::string, int> NameIn(const SocketAddress& address, bool follows) const;
  // Returns the key in Kernel::unix_listeners, which stays with a file that is renamed.
  std::string KeyOf(const std::string& name) const;
  void End(bool input, bool output);

  Kernel& kernel_;
  const int type_;
  std::string name_;
  std::string key_;
  std::string peer_name_;
  int peer_pid_ = 0;  // of a listener, its own
  int error_ = 0;
  bool listening_ = false;
  bool connected_ = false;
  bool input_ended_ = false;
  bool output_ended_ = false;
  UnixSocket* peer_ = nullptr;  // null once it is closed
  std::deque<std::shared_ptr<UnixSocket>> backlog_;
  std::string input_;
  size_t consumed_bytes_ = 0;
  std::deque<Boundary> boundaries_;
};

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_LINUX_KERNEL_UNIX_SOCKET_H_
