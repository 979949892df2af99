#include "core/config/subnets.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <utility>

#include "core/base/integer_text.h"
#include "core/base/strings.h"
#include "core/base/words.h"
#include "core/cluster/text/ip_literal.h"

namespace gossamer::server {

Subnets::Network Subnets::Unmapped(Network network) {
  constexpr std::string_view kMapped("\0\0\0\0\0\0\0\0\0\0\xff\xff", 12);
  constexpr size_t kMappedBits = 8 * kMapped.size();
  if (!network.bytes.starts_with(kMapped)) return network;
  return {network.bytes.substr(kMapped.size()), std::max(network.bits, kMappedBits) - kMappedBits};
}

absl::StatusOr<Subnets> Subnets::Read(std::string_view text) {
  Subnets subnets;
  subnets.text_ = text;
  for (const std::string_view word : SplitWords(text, " \t,")) {
    const size_t slash = word.find('/');
    std::string bytes = IpBytes(word.substr(0, slash)).value_or("");
    const int64_t most_bits = 8 * std::ssize(bytes);
    const int64_t bits = slash == std::string_view::npos
                             ? most_bits
                             : ParseInteger(word.substr(slash + 1)).value_or(-1);
    if (bytes.empty() || bits < 0 || bits > most_bits) {
      return absl::InvalidArgumentError("Invalid IP address or CIDR subnet " + Quoted(word) +
                                        "; expected one such as 10.0.0.0/8 or ::1");
    }
    subnets.networks_.push_back(Unmapped({std::move(bytes), static_cast<size_t>(bits)}));
  }
  return subnets;
}

bool Subnets::Contain(std::string_view address) const {
  if (networks_.empty()) return false;
  std::string_view ip = address.substr(0, address.rfind(':'));
  if (ip.starts_with('[')) ip = ip.substr(1, ip.find_first_of("%]") - 1);
  const std::string bytes = Unmapped({IpBytes(ip).value_or("")}).bytes;
  return std::ranges::any_of(networks_, [&bytes](const Network& network) {
    if (network.bytes.size() != bytes.size()) return false;
    const size_t whole = network.bits / 8;
    const size_t rest = network.bits % 8;
    return bytes.starts_with(std::string_view(network.bytes).substr(0, whole)) &&
           (rest == 0 ||
            static_cast<uint8_t>(bytes[whole] ^ network.bytes[whole]) >> (8 - rest) == 0);
  });
}

}  // namespace gossamer::server
