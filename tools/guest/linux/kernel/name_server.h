// The DNS server of a machine. Thread safety: a pure function.
#ifndef GOSSAMER_TOOLS_GUEST_LINUX_KERNEL_NAME_SERVER_H_
#define GOSSAMER_TOOLS_GUEST_LINUX_KERNEL_NAME_SERVER_H_

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "tools/guest/linux/kernel/environment.h"

namespace gossamer::guest {

inline constexpr uint32_t kNameServerIp = 0x7f000035;  // 127.0.0.53
inline constexpr uint16_t kNameServerPort = 53;

struct NameAnswer {
  std::string message;       // of at most 512 bytes, so it has only about the first 30 addresses
  std::string unknown_name;  // the name that was asked for, if it is a host's and is not listed
};

// Answers from `names`, with a time to live of zero. Returns nothing for a malformed query.
std::optional<NameAnswer> AnswerNameQuery(std::string_view query, std::span<const HostName> names);

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_LINUX_KERNEL_NAME_SERVER_H_
