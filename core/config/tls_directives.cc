#include "core/config/tls_directives.h"

#include <array>
#include <string_view>

#include "core/config/directive_rows.h"

namespace gossamer::server {
namespace {

using C = ServerConfig;
using T = TlsSettings;

constexpr std::array<std::string_view, 3> kClientCertificates = {"no", "optional", "yes"};
constexpr std::array<std::string_view, 3> kCertificateFields = {"off", "CN", "URI"};

constexpr Directive kTlsDirectives[] = {
    Choice<&C::tls, &T::auth_clients>("tls-auth-clients", kClientCertificates),
    Choice<&C::tls, &T::auth_clients_user>("tls-auth-clients-user", kCertificateFields),
    Integer<&C::tls, &T::auto_reload_interval_s>("tls-auto-reload-interval", 0, INT32_MAX),
    Integer<&C::tls, &T::port>("tls-port", 0, UINT16_MAX),
    Integer<&C::tls, &T::session_cache_size>("tls-session-cache-size", 0, INT32_MAX),
    Integer<&C::tls, &T::session_cache_timeout_s>("tls-session-cache-timeout", 0, INT32_MAX),
    AnyText<&C::tls, &T::ca_cert_dir>("tls-ca-cert-dir"),
    AnyText<&C::tls, &T::ca_cert_file>("tls-ca-cert-file"),
    AnyText<&C::tls, &T::cert_file>("tls-cert-file"),
    AnyText<&C::tls, &T::ciphers>("tls-ciphers"),
    AnyText<&C::tls, &T::ciphersuites>("tls-ciphersuites"),
    AnyText<&C::tls, &T::client_cert_file>("tls-client-cert-file"),
    AnyText<&C::tls, &T::client_key_file>("tls-client-key-file"),
    AnyText<&C::tls, &T::client_key_file_pass>("tls-client-key-file-pass"),
    AnyText<&C::tls, &T::dh_params_file>("tls-dh-params-file"),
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
