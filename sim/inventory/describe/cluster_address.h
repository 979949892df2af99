// These functions read the address of a live node: HOST:PORT, [IPV6]:PORT or a URI.
//
// An address can contain a password, so errors never quote it. SOURCE: Valkey 9.1, cli_common.c
// parseUri(). Thread safety: pure functions.
#ifndef GOSSAMER_SIM_INVENTORY_DESCRIBE_CLUSTER_ADDRESS_H_
#define GOSSAMER_SIM_INVENTORY_DESCRIBE_CLUSTER_ADDRESS_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "sim/scenario/types/units.h"

namespace gossamer::sim {

struct ClusterAddress {
  std::string host;  // without brackets
  uint16_t port = 0;
  bool tls = false;
  std::string user;
  std::optional<std::string> password;
};

// Returns whether the text is more likely meant as an address than as the name of a file.
bool LooksLikeAddress(std::string_view text);

// A URI is SCHEME://[[USER:]PASSWORD@]HOST[:PORT][/0], with redis, rediss, valkey or valkeys.
Parsed<ClusterAddress> ParseClusterAddress(std::string_view text);

// Returns "host:6379" or "[::1]:6379".
std::string HostAndPort(std::string_view host, uint16_t port);

// Returns the text with "***" for the credentials and the query of a URI in it, even of a malformed
// one.
std::string WithoutCredentials(std::string_view text);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_INVENTORY_DESCRIBE_CLUSTER_ADDRESS_H_
