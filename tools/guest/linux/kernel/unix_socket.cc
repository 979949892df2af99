#include "tools/guest/linux/kernel/unix_socket.h"

#include <algorithm>
#include <utility>

#include "core/base/words.h"

namespace gossamer::guest {
namespace {

// Linux's default for net.core.wmem_default.
constexpr size_t kUnixBufferBytes = 212'992;

}  // namespace

UnixSocket::~UnixSocket() {
  if (listening_) kernel_.unix_listeners.erase(key_);
  for (const std::shared_ptr<UnixSocket>& waiting : backlog_) {
    if (waiting->peer_ != nullptr) waiting->peer_->error_ = ECONNRESET;
  }
  if (peer_ == nullptr) return;
  if (type_ != SOCK_DGRAM && !input_.empty()) peer_->error_ = ECONNRESET;
  peer_->peer_ = nullptr;
  peer_->End(/*input=*/true, /*output=*/true);
}

SocketAddress UnixSocket::AddressOf(const std::string& name) {
  const sa_family_t family = AF_UNIX;
  SocketAddress address(reinterpret_cast<const char*>(&family), sizeof family);
  return address.append(name).append(name.starts_with('/') ? 1 : 0, '\0');
}

std::expected<std::string, int> UnixSocket::NameIn(const SocketAddress& address,
                                                   bool follows) const {
  if (!address.starts_with(AddressOf("")) || address.size() == sizeof(sa_family_t))
    return std::unexpected(-EINVAL);
  std::string name = address.substr(sizeof(sa_family_t));
  if (name.front() == '\0') return name;
  return kernel_.Resolve(kernel_.caller->directory.get(), name.substr(0, name.find('\0')), follows);
}

std::string UnixSocket::KeyOf(const std::string& name) const {
  if (!name.starts_with('/')) return name;
  const InodePtr inode = kernel_.disk.Find(name);
  return inode == nullptr ? "" : std::to_string(inode->number());
}

void UnixSocket::Join(UnixSocket* peer) {
  peer_ = peer;
  peer_name_ = peer->name_;
  peer->peer_ = this;
  peer->peer_name_ = name_;
  peer_pid_ = peer->peer_pid_ = kernel_.caller->pid;
  connected_ = peer->connected_ = true;
}

int64_t UnixSocket::Bind(const SocketAddress& address) {
  const std::expected<std::string, int> name = NameIn(address, /*follows=*/false);
  if (!name) return name.error();
  if (!name_.empty()) return -EINVAL;
  const int error = name->starts_with('/') ? kernel_.disk.Create(*name, /*is_directory=*/false) : 0;
  if (error != 0) return error == -EEXIST ? -EADDRINUSE : error;
  if (name->starts_with('/')) kernel_.disk.Find(*name)->is_socket = true;
  name_ = *name;
  key_ = KeyOf(name_);
  return 0;
}

int64_t UnixSocket::Listen() {
  if (name_.empty() || connected_) return -EINVAL;
  listening_ = kernel_.unix_listeners.emplace(key_, this).first->second == this;
  if (!listening_) return -EADDRINUSE;
  peer_pid_ = kernel_.caller->pid;
  return 0;
}

int64_t UnixSocket::Connect(const SocketAddress& address) {
  const std::expected<std::string, int> name = NameIn(address, /*follows=*/true);
  if (!name) return name.error();
  if (connected_) return -EISCONN;
  if (listening_) return -EINVAL;
  const std::string key = KeyOf(*name);
  const auto found = kernel_.unix_listeners.find(key);
  if (found == kernel_.unix_listeners.end()) {
    // The C library always tries the name service cache first.
    if (!name->ends_with("/nscd/socket"))
      kernel_.ReportIgnored("connect to the Unix socket " + Quoted(*name));
    return key.empty() ? -ENOENT : -ECONNREFUSED;
  }
  UnixSocket& listener = *found->second;
  UnixSocket& accepted = *listener.backlog_.emplace_back(std::make_shared<UnixSocket>(&kernel_));
  accepted.name_ = listener.name_;
  Join(&accepted);
  peer_pid_ = listener.peer_pid_;
  listener.Changed();
  Changed();
  return 0;
}

int64_t UnixSocket::Accept(std::shared_ptr<SocketFile>* accepted) {
  if (!listening_) return -EINVAL;
  if (backlog_.empty()) return -EAGAIN;
  *accepted = std::move(backlog_.front());
  backlog_.pop_front();
  return 0;
}

void UnixSocket::End(bool input, bool output) {
  input_ended_ = input_ended_ || input;
  output_ended_ = output_ended_ || output;
  Changed();
}

int64_t UnixSocket::Shutdown(int how) {
  End(how != SHUT_WR, how != SHUT_RD);
  if (peer_ != nullptr) peer_->End(how != SHUT_RD, how != SHUT_WR);
  return 0;
}

int64_t UnixSocket::Peek(size_t bytes, std::string* to) {
  if (!connected_) return -EINVAL;
  if (input_.empty()) return input_ended_ ? -TakeError() : -EAGAIN;
  if (!boundaries_.empty()) bytes = std::min(bytes, boundaries_.front().end - consumed_bytes_);
  return std::ssize(*to = input_.substr(0, bytes));
}

int64_t UnixSocket::Read(size_t bytes, std::string* to) {
  const int64_t result = Peek(bytes, to);
  const bool was_full = input_.size() >= kUnixBufferBytes;
  size_t taken = to->size();
  received_files.clear();
  if (!boundaries_.empty() && boundaries_.front().begin < consumed_bytes_ + taken) {
    if (type_ != SOCK_STREAM) taken = boundaries_.front().end - consumed_bytes_;
    received_files = std::move(boundaries_.front().files);
    boundaries_.pop_front();
  }
  input_.erase(0, taken);
  consumed_bytes_ += taken;
  if (was_full && peer_ != nullptr) peer_->Changed();
  return result;
}

int64_t UnixSocket::Write(std::string_view bytes) {
  if (!connected_) return -ENOTCONN;
  if (output_ended_) return -EPIPE;
  if (peer_->input_.size() >= kUnixBufferBytes) return -EAGAIN;
  if (type_ == SOCK_STREAM) bytes = bytes.substr(0, kUnixBufferBytes - peer_->input_.size());
  if (type_ != SOCK_STREAM || !files_to_send.empty()) {
    const size_t begin = peer_->consumed_bytes_ + peer_->input_.size();
    peer_->boundaries_.push_back({begin, begin + bytes.size(), std::exchange(files_to_send, {})});
  }
  peer_->input_ += bytes;
  peer_->Changed();
  return std::ssize(bytes);
}

uint32_t UnixSocket::Ready() const {
  if (listening_) return backlog_.empty() ? 0 : uint32_t{EPOLLIN};
  if (!connected_) return EPOLLOUT | EPOLLHUP;
  uint32_t ready = input_ended_ ? EPOLLIN | EPOLLRDHUP : 0;
  if (input_ended_ && output_ended_) ready |= EPOLLHUP;
  if (!input_.empty()) ready |= EPOLLIN;
  if (error_ != 0) ready |= EPOLLERR;
  if (peer_ == nullptr || peer_->input_.size() < kUnixBufferBytes) ready |= EPOLLOUT;
  return ready;
}

}  // namespace gossamer::guest
