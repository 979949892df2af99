// Subnets is a list of IP networks such as `10.0.0.0/8, ::1`, for priority-subnets.
// Thread safety: values.
#ifndef GOSSAMER_CORE_CONFIG_SUBNETS_H_
#define GOSSAMER_CORE_CONFIG_SUBNETS_H_

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"

namespace gossamer::server {

class Subnets {
 public:
  // Reads addresses, each with an optional prefix length, between blanks or commas.
  static absl::StatusOr<Subnets> Read(std::string_view text);

  const std::string& text() const { return text_; }
  bool empty() const { return networks_.empty(); }
  // `address` is `ip:port` or `[ip]:port`. Anything else, such as a path, is in no subnet. An IPv4
  // address is the same as its mapped form in IPv6, but is in no wider network of IPv6.
  bool Contain(std::string_view address) const;

 private:
  struct Network {
    std::string bytes;  // 4 or 16
    size_t bits = 0;
  };

  static Network Unmapped(Network network);

  std::string text_;
  std::vector<Network> networks_;
};

}  // namespace gossamer::server

#endif  // GOSSAMER_CORE_CONFIG_SUBNETS_H_
