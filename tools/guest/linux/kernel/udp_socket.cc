#include "tools/guest/linux/kernel/udp_socket.h"

#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "tools/guest/linux/kernel/name_server.h"
#include "tools/guest/linux/kernel/system_files.h"

namespace gossamer::guest {

SocketAddress UdpSocket::source_address() const {
  return InetAddress{kNameServerIp, kNameServerPort}.ToBytes();
}

int64_t UdpSocket::Bind(const SocketAddress& address) {
  const std::optional<InetAddress> wanted = InetAddress::From(address);
  if (!wanted) return -EAFNOSUPPORT;
  own_ = {wanted->ip, wanted->port != 0 ? wanted->port : kernel_.tcp.NextEphemeralPort()};
  return 0;
}

// Any other family dissolves the association.
int64_t UdpSocket::Connect(const SocketAddress& address) {
  peer_ = InetAddress::From(address);
  if (!peer_) return 0;
  own_.ip = peer_->is_loopback() ? INADDR_LOOPBACK : kernel_.environment.IpOf(kernel_.node);
  if (own_.port == 0) own_.port = kernel_.tcp.NextEphemeralPort();
  return 0;
}

int64_t UdpSocket::Write(std::string_view bytes) {
  const std::optional<InetAddress> to = destination_ ? std::exchange(destination_, {}) : peer_;
  if (!to) return -EDESTADDRREQ;
  if (to->ToBytes() != source_address()) {
    kernel_.ReportIgnored(absl::StrCat("UDP to ", IpText(to->ip), ":", to->port));
    return std::ssize(bytes);
  }
  Environment& environment = kernel_.environment;
  std::vector<HostName> names = environment.HostNames();
  names.push_back({"localhost", {INADDR_LOOPBACK}});
  names.push_back({kMachineName, {environment.IpOf(kernel_.node)}});
  if (std::optional<NameAnswer> answer = AnswerNameQuery(bytes, names)) {
    if (!answer->unknown_name.empty())
      environment.OnUnknownName(kernel_.node, answer->unknown_name);
    Answer(std::move(answer->message));
  }
  return std::ssize(bytes);
}

}  // namespace gossamer::guest
