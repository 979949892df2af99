#include "core/config/tls_directives.h"

#include <algorithm>
#include <array>
#include <string_view>
#include <vector>

#include "core/cluster/text/ip_literal.h"
#include "core/config/directive_rows.h"

namespace gossamer::server {
namespace {

using C = ServerConfig;
using T = TlsSettings;

constexpr std::array<std::string_view, 3> kClientCertificates = {"no", "optional", "yes"};
constexpr std::array<std::string_view, 3> kCertificateFields = {"off", "CN", "URI"};

absl::Status SetPeerNames(const Directive::Words& words, C* config) {
  const std::vector<std::string_view> names = SplitWords(words[0]);
  const auto is_name = [](std::string_view name) {
    return IsAnnounceableHost(name) && !IpBytes(name);
  };
  // Blanks alone would turn the check off by accident.
  if (names.empty() != words[0].empty() || !std::ranges::all_of(names, is_name)) {
    return absl::InvalidArgumentError("expected DNS names, and no IP address");
  }
  config->tls.expected_peer_name = words[0];
  return absl::OkStatus();
}

constexpr Directive kTlsDirectives[] = {
    Choice<&C::tls, &T::auth_clients>("tls-auth-clients", kClientCertificates),
    Choice<&C::tls, &T::auth_clients_user>("tls-auth-clients-user", kCertificateFields),
    Integer<&C::tls, &T::auto_reload_interval_s>("tls-auto-reload-interval", 0, INT32_MAX),
    Integer<&C::tls, &T::port>("tls-port", 0, UINT16_MAX),
    Integer<&C::tls, &T::session_cache_size>("tls-session-cache-size", 0, INT32_MAX),
    Integer<&C::tls, &T::session_cache_timeout_s>("tls-session-cache-timeout", 0, INT32_MAX),
    AnyText<&C::tls, &T::alt_cert_file>("tls-alt-cert-file"),
    AnyText<&C::tls, &T::alt_key_file>("tls-alt-key-file"),
    AnyText<&C::tls, &T::alt_key_file_pass>("tls-alt-key-file-pass"),
    AnyText<&C::tls, &T::ca_cert_dir>("tls-ca-cert-dir"),
    AnyText<&C::tls, &T::ca_cert_file>("tls-ca-cert-file"),
    AnyText<&C::tls, &T::cert_file>("tls-cert-file"),
    AnyText<&C::tls, &T::ciphers>("tls-ciphers"),
    AnyText<&C::tls, &T::ciphersuites>("tls-ciphersuites"),
    AnyText<&C::tls, &T::client_cert_file>("tls-client-cert-file"),
    AnyText<&C::tls, &T::client_key_file>("tls-client-key-file"),
    AnyText<&C::tls, &T::client_key_file_pass>("tls-client-key-file-pass"),
    AnyText<&C::tls, &T::dh_params_file>("tls-dh-params-file"),
    Custom("tls-expected-peer-name", "DNS names", SetPeerNames,
           GetText<&C::tls, &T::expected_peer_name>)
        .Hidden(),
    AnyText<&C::tls, &T::groups>("tls-groups"),
    AnyText<&C::tls, &T::key_file>("tls-key-file"),
    AnyText<&C::tls, &T::key_file_pass>("tls-key-file-pass"),
    AnyText<&C::tls, &T::protocols>("tls-protocols"),
    Flag<&C::tls, &T::prefer_server_ciphers>("tls-prefer-server-ciphers"),
    Flag<&C::tls, &T::replication>("tls-replication"),
    Flag<&C::tls, &T::session_caching>("tls-session-caching"),
};

}  // namespace

std::span<const Directive> TlsDirectives() { return kTlsDirectives; }

}  // namespace gossamer::server
