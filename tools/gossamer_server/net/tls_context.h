// A TlsContext holds the result of the tls-* directives: certificates, keys and ciphers, loaded and
// checked.
//
// New settings make a new context; connections keep the one that they began with. A peer is trusted
// if an authority of the settings has signed its certificate. As with Valkey, its name is not
// compared with its address. Thread safety: it does not change.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SERVER_NET_TLS_CONTEXT_H_
#define GOSSAMER_TOOLS_GOSSAMER_SERVER_NET_TLS_CONTEXT_H_

#include <array>
#include <cstdint>
#include <memory>
#include <string>

#include "absl/status/statusor.h"
#include "core/config/tls_settings.h"

struct ssl_ctx_st;

namespace gossamer::server {

// Each has its own sessions, so that a client without a certificate cannot resume one on the bus.
enum class TlsRole : uint8_t { kAcceptClient, kAcceptNode, kConnect };

struct ServerConfig;

class TlsContext {
 public:
  // Returns null if the configuration uses no TLS. An error names the directive and its file.
  static absl::StatusOr<std::shared_ptr<const TlsContext>> Load(const ServerConfig& config);

  ssl_ctx_st* native(TlsRole role) const { return roles_[static_cast<size_t>(role)].get(); }
  const TlsFacts& facts() const { return facts_; }
  // Returns an error if one of the server's own certificates has expired. The server starts with
  // such a one, but never changes to it.
  absl::Status CheckExpiry() const;
  // Says whether a file has changed since it was loaded.
  bool IsOutdated() const;

 private:
  TlsSettings settings_;  // with paths that include the server's directory
  std::string stamp_;     // fingerprint of the files, for IsOutdated
  std::array<std::shared_ptr<ssl_ctx_st>, 3> roles_;
  TlsFacts facts_;
};

// Returns the cause of what failed last in OpenSSL on this thread, and forgets it.
std::string TakeTlsError();

}  // namespace gossamer::server

#endif  // GOSSAMER_TOOLS_GOSSAMER_SERVER_NET_TLS_CONTEXT_H_
