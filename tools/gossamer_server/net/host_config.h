// A HostConfig is a ServerConfig together with what the host has loaded and resolved for it. Thread
// safety: it changes only while both the data lock is held and the bus thread waits.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SERVER_NET_HOST_CONFIG_H_
#define GOSSAMER_TOOLS_GOSSAMER_SERVER_NET_HOST_CONFIG_H_

#include <future>
#include <memory>
#include <string>

#include "absl/status/status.h"
#include "core/config/server_config.h"
#include "tools/gossamer_server/net/tls_context.h"

namespace gossamer::server {

// Source addresses for outbound connections. If one is empty, the kernel chooses.
struct SourceAddresses {
  std::string ipv4;
  std::string ipv6;
};

struct HostConfig : ServerConfig {
  std::shared_ptr<const TlsContext> tls_context = {};  // null without TLS
  SourceAddresses source = {};                         // what source_address was resolved to

  // Each returns the TLS context for that kind of connection, or null if it is plaintext.
  const TlsContext* cluster_tls() const {
    return cluster.tls_cluster ? tls_context.get() : nullptr;
  }
  const TlsContext* replication_tls() const {
    return tls.replication ? tls_context.get() : nullptr;
  }
};

// Loads config->tls_context again. After an error it is unchanged.
absl::Status LoadTls(HostConfig* config);
// Resolves a value of bind-source-addr, a host name on a thread of its own. This is not done for
// each connection, as the bus must never wait for a name server.
std::future<SourceAddresses> ResolveSource(const std::string& host);

}  // namespace gossamer::server

#endif  // GOSSAMER_TOOLS_GOSSAMER_SERVER_NET_HOST_CONFIG_H_
