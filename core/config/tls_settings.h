// TlsSettings are the values of the tls-* directives, and TlsFacts what INFO shows of the loaded
// certificates. Thread safety: values.
#ifndef GOSSAMER_CORE_CONFIG_TLS_SETTINGS_H_
#define GOSSAMER_CORE_CONFIG_TLS_SETTINGS_H_

#include <cstdint>
#include <string>

namespace gossamer::server {

enum class ClientCertificates : uint8_t { kNo, kOptional, kRequired };
// The field of a client certificate that holds the ACL user name.
enum class CertificateField : uint8_t { kNone, kCommonName, kUri };

// Each has the meaning of Valkey's directive tls-NAME.
struct TlsSettings {
  uint16_t port = 0;
  bool replication = false;
  std::string cert_file;
  std::string key_file;
  std::string key_file_pass;
  std::string alt_cert_file;  // a second certificate, with another kind of key
  std::string alt_key_file;
  std::string alt_key_file_pass;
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
  std::string groups;
  // Of Redis: DNS names, of which the certificate of another server must have one; empty: any.
  std::string expected_peer_name;
  bool prefer_server_ciphers = false;
  bool session_caching = true;
  int64_t session_cache_size = 20480;
  int64_t session_cache_timeout_s = 300;
  int64_t auto_reload_interval_s = 0;  // 0: never
};

struct CertificateFacts {
  std::string serial = "none";  // in hexadecimal digits
  int64_t expires_s = 0;        // Unix time
};

struct TlsFacts {
  CertificateFacts server;
  CertificateFacts alternative;
  CertificateFacts client;
  CertificateFacts authority;  // the one that expires first
};

}  // namespace gossamer::server

#endif  // GOSSAMER_CORE_CONFIG_TLS_SETTINGS_H_
