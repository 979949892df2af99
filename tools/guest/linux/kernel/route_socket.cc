#include "tools/guest/linux/kernel/route_socket.h"

#include <linux/rtnetlink.h>
#include <net/if.h>
#include <net/if_arp.h>

#include <string>
#include <utility>

#include "absl/strings/str_cat.h"

namespace gossamer::guest {
namespace {

struct Interface {
  int index;
  std::string name;
  uint32_t ip;
  bool is_loopback;
};

template <class T>
std::string BytesOf(const T& value) {
  return {reinterpret_cast<const char*>(&value), sizeof value};
}

// SOURCE: https://man7.org/linux/man-pages/man7/rtnetlink.7.html
std::string Attribute(uint16_t type, const std::string& value) {
  std::string bytes = BytesOf(rtattr{static_cast<uint16_t>(sizeof(rtattr) + value.size()), type});
  bytes.append(value).append(-value.size() % RTA_ALIGNTO, '\0');
  return bytes;
}

std::string DescribeLink(const Interface& link) {
  ifinfomsg info = {};
  info.ifi_type = link.is_loopback ? ARPHRD_LOOPBACK : ARPHRD_ETHER;
  info.ifi_index = link.index;
  info.ifi_flags = IFF_UP | IFF_RUNNING | (link.is_loopback ? IFF_LOOPBACK : IFF_BROADCAST);
  // The first byte marks a locally administered address.
  const std::string mac =
      link.is_loopback ? std::string(6, '\0') : "\2\2" + BytesOf(htonl(link.ip));
  return BytesOf(info) + Attribute(IFLA_IFNAME, link.name + '\0') + Attribute(IFLA_ADDRESS, mac);
}

std::string DescribeAddress(const Interface& link) {
  ifaddrmsg info = {};
  info.ifa_family = AF_INET;
  info.ifa_prefixlen = link.is_loopback ? 8 : 32;
  info.ifa_scope = link.is_loopback ? RT_SCOPE_HOST : RT_SCOPE_UNIVERSE;
  info.ifa_index = static_cast<uint32_t>(link.index);
  const std::string ip = BytesOf(htonl(link.ip));
  return BytesOf(info) + Attribute(IFA_ADDRESS, ip) + Attribute(IFA_LOCAL, ip) +
         Attribute(IFA_LABEL, link.name + '\0');
}

}  // namespace

SocketAddress RouteSocket::own_address() const {
  return BytesOf(sockaddr_nl{AF_NETLINK, 0, port(), 0});
}

SocketAddress RouteSocket::source_address() const {
  return BytesOf(sockaddr_nl{AF_NETLINK, 0, 0, 0});
}

int64_t RouteSocket::Write(std::string_view bytes) {
  nlmsghdr request = {};
  if (bytes.copy(reinterpret_cast<char*>(&request), sizeof request) < sizeof request)
    return -EINVAL;
  const bool of_links = request.nlmsg_type == RTM_GETLINK;
  if (!of_links && request.nlmsg_type != RTM_GETADDR) {
    kernel_.ReportIgnored(absl::StrCat("netlink request ", request.nlmsg_type));
    return -EOPNOTSUPP;
  }
  std::string answer;
  const auto add = [&](uint16_t type, const std::string& body) {
    const auto length = static_cast<uint32_t>(sizeof request + body.size());
    answer += BytesOf(nlmsghdr{length, type, NLM_F_MULTI, request.nlmsg_seq, port()}) + body;
  };
  for (const Interface& link :
       {Interface{1, "lo", INADDR_LOOPBACK, true},
        Interface{2, "eth0", kernel_.environment.IpOf(kernel_.node), false}}) {
    of_links ? add(RTM_NEWLINK, DescribeLink(link)) : add(RTM_NEWADDR, DescribeAddress(link));
  }
  add(NLMSG_DONE, BytesOf(0));
  Answer(std::move(answer));
  return std::ssize(bytes);
}

}  // namespace gossamer::guest
