// A TlsContext is what the tls-* directives come to: certificates, keys and ciphers, loaded and
// checked.
//
// New settings make a new context; connections keep the one that they began with. A peer is trusted
// if an authority of the settings has signed its certificate. As with Valkey, its name is not
// compared with its address. Thread safety: it does not change.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SERVER_TLS_CONTEXT_H_
#define GOSSAMER_TOOLS_GOSSAMER_SERVER_TLS_CONTEXT_H_

#include <array>
#include <cstdint>
#include <memory>
#include <string>

#include "absl/status/statusor.h"

struct ssl_ctx_st;

namespace gossamer::server {

enum class ClientCertificates : uint8_t { kNo, kOptional, kRequired };
// What of a client's certificate names its user.
enum class CertificateField : uint8_t { kNone, kCommonName, kUri };

// Each has the meaning of Valkey's directive tls-NAME.
struct TlsSettings {
  uint16_t port = 0;
  bool replication = false;
  std::string cert_file;
  std::string key_file;
  std::string key_file_pass;
  std::string client_cert_file;  // shown to other servers; empty: cert_file
  std::string client_key_file;
  std::string client_key_file_pass;
  std::string ca_cert_file;
  std::string ca_cert_dir;
  std::string dh_params_file;
  ClientCertificates auth_clients = ClientCertificates::kRequired;
  CertificateField auth_clients_user = CertificateField::kNone;
  std::string protocols;
  std::string ciphers;
  std::string ciphersuites;
  bool prefer_server_ciphers = false;
  bool session_caching = true;
  int64_t session_cache_size = 20480;
  int64_t session_cache_timeout_s = 300;
  int64_t auto_reload_interval_s = 0;  // 0: never
};

// Each has its own sessions, so that a client without a certificate cannot resume one on the bus.
enum class TlsRole : uint8_t { kAcceptClient, kAcceptNode, kConnect };

struct CertificateFacts {
  std::string serial = "none";  // in hexadecimal digits
  int64_t expires_s = 0;        // Unix time
};

struct TlsFacts {
  CertificateFacts server;
  CertificateFacts client;
  CertificateFacts authority;  // the one that expires first
};

struct ServerConfig;

class TlsContext {
 public:
  // Returns null if the configuration uses no TLS. An error names the directive and its file.
  static absl::StatusOr<std::shared_ptr<const TlsContext>> Load(const ServerConfig& config);

  ssl_ctx_st* native(TlsRole role) const { return roles_[static_cast<size_t>(role)].get(); }
  const TlsFacts& facts() const { return facts_; }
  // Says whether a file has changed since it was loaded.
  bool IsOutdated() const;

 private:
  TlsSettings settings_;  // with paths that include the server's directory
  std::string stamp_;     // of the files
  std::array<std::shared_ptr<ssl_ctx_st>, 3> roles_;
  TlsFacts facts_;
};

// Returns the cause of what failed last in OpenSSL on this thread, and forgets it.
std::string TakeTlsError();

}  // namespace gossamer::server

#endif  // GOSSAMER_TOOLS_GOSSAMER_SERVER_TLS_CONTEXT_H_
