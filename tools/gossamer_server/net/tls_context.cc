#include "tools/gossamer_server/net/tls_context.h"

#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>
#include <sys/stat.h>

#include <algorithm>
#include <cstring>
#include <ctime>
#include <filesystem>
#include <utility>
#include <vector>

#include "core/base/strings.h"
#include "core/base/words.h"
#include "core/config/server_config.h"

namespace gossamer::server {
namespace {

absl::Status TlsRefusal(std::string_view directive, const std::string& value,
                        const std::string& why = TakeTlsError()) {
  return absl::InvalidArgumentError(std::string(directive) + " '" + value + "': " + why);
}

// ---- Files ----

constexpr std::array kTlsPaths = {
    &TlsSettings::cert_file,       &TlsSettings::key_file,      &TlsSettings::client_cert_file,
    &TlsSettings::client_key_file, &TlsSettings::ca_cert_file,  &TlsSettings::ca_cert_dir,
    &TlsSettings::dh_params_file,  &TlsSettings::alt_cert_file, &TlsSettings::alt_key_file};

std::vector<std::string> AuthorityFiles(const TlsSettings& settings) {
  std::vector<std::string> paths;
  std::error_code ignored;
  for (std::filesystem::directory_iterator at(settings.ca_cert_dir, ignored), end; at != end;
       at.increment(ignored)) {
    if (at->is_regular_file(ignored)) paths.push_back(at->path().string());
  }
  std::sort(paths.begin(), paths.end());
  return paths;
}

// Returns a text that changes when a file is written or replaced.
std::string StampOfFiles(const TlsSettings& settings) {
  std::vector<std::string> paths = AuthorityFiles(settings);
  for (const auto path : kTlsPaths) paths.push_back(settings.*path);
  return JoinedOf(paths, [](const std::string& path) {
    struct stat file{};
    if (::stat(path.c_str(), &file) != 0) return std::string();
    return std::to_string(file.st_ino) + " " + std::to_string(file.st_size) + " " +
           std::to_string(file.st_ctim.tv_sec) + " " + std::to_string(file.st_ctim.tv_nsec);
  });
}

// ---- Certificates ----

CertificateFacts FactsOf(const X509* certificate) {
  CertificateFacts facts;
  const ASN1_INTEGER* const serial = X509_get0_serialNumber(certificate);
  facts.serial.clear();
  for (int i = 0; i < serial->length; ++i) {
    for (const int shift : {4, 0})
      facts.serial += "0123456789ABCDEF"[(serial->data[i] >> shift) & 15];
  }
  std::tm end{};
  if (ASN1_TIME_to_tm(X509_get0_notAfter(certificate), &end) == 1) facts.expires_s = ::timegm(&end);
  return facts;
}

CertificateFacts FirstToExpire(X509_STORE* authorities) {
  CertificateFacts first;
  const auto* const objects = X509_STORE_get0_objects(authorities);
  for (int i = 0; i < sk_X509_OBJECT_num(objects); ++i) {
    const X509* const certificate = X509_OBJECT_get0_X509(sk_X509_OBJECT_value(objects, i));
    if (certificate == nullptr) continue;
    const CertificateFacts facts = FactsOf(certificate);
    if (first.expires_s == 0 || facts.expires_s < first.expires_s) first = facts;
  }
  return first;
}

absl::Status LoadAuthorities(const TlsSettings& s, X509_STORE* authorities) {
  if (!s.ca_cert_file.empty() && X509_STORE_load_file(authorities, s.ca_cert_file.c_str()) != 1) {
    return TlsRefusal("tls-ca-cert-file", s.ca_cert_file);
  }
  // The directory may hold other files, too.
  int loaded = 0;
  for (const std::string& path : AuthorityFiles(s)) {
    loaded += X509_STORE_load_file(authorities, path.c_str());
  }
  ERR_clear_error();
  if (s.ca_cert_dir.empty() || loaded > 0) return absl::OkStatus();
  return TlsRefusal("tls-ca-cert-dir", s.ca_cert_dir,
                    "expected a directory with certificates in PEM");
}

// `prefix`: how the names of the directives begin.
absl::Status UseCertificate(const std::string& prefix, const std::string& certificate,
                            const std::string& key, std::string password, SSL_CTX* context) {
  if (certificate.empty() || key.empty()) {
    return absl::InvalidArgumentError("TLS needs " + prefix + "cert-file and " + prefix +
                                      "key-file");
  }
  if (SSL_CTX_use_certificate_chain_file(context, certificate.c_str()) != 1) {
    return TlsRefusal(prefix + "cert-file", certificate);
  }
  // With a password, be it empty, OpenSSL does not ask for one at the terminal.
  SSL_CTX_set_default_passwd_cb_userdata(context, password.data());
  const bool fits = SSL_CTX_use_PrivateKey_file(context, key.c_str(), SSL_FILETYPE_PEM) == 1 &&
                    SSL_CTX_check_private_key(context) == 1;
  SSL_CTX_set_default_passwd_cb_userdata(context, nullptr);
  return fits ? absl::OkStatus() : TlsRefusal(prefix + "key-file", key);
}

// OpenSSL keeps one certificate for each kind of key, and shows the one that suits the peer. The
// first certificate remains the context's current one.
absl::Status UseAlternative(const TlsSettings& s, SSL_CTX* context, CertificateFacts* facts) {
  if (s.alt_cert_file.empty() && s.alt_key_file.empty()) return absl::OkStatus();
  const std::shared_ptr<X509> first(X509_dup(SSL_CTX_get0_certificate(context)), X509_free);
  absl::Status used =
      UseCertificate("tls-alt-", s.alt_cert_file, s.alt_key_file, s.alt_key_file_pass, context);
  if (!used.ok()) return used;
  const X509* const second = SSL_CTX_get0_certificate(context);
  *facts = FactsOf(second);
  // A certificate with the same kind of key has replaced the first one.
  if (first == nullptr || SSL_CTX_select_current_cert(context, first.get()) != 1 ||
      SSL_CTX_get0_certificate(context) == second) {
    return TlsRefusal("tls-alt-cert-file", s.alt_cert_file,
                      "expected another key algorithm than that of tls-cert-file");
  }
  return absl::OkStatus();
}

absl::Status ExpectPeerNames(const std::string& names, SSL_CTX* context) {
  X509_VERIFY_PARAM* const checks = SSL_CTX_get0_param(context);
  X509_VERIFY_PARAM_set_hostflags(checks, X509_CHECK_FLAG_NO_PARTIAL_WILDCARDS);
  for (const std::string_view name : SplitWords(names)) {
    if (X509_VERIFY_PARAM_add1_host(checks, name.data(), name.size()) != 1) {
      return TlsRefusal("tls-expected-peer-name", names);
    }
  }
  return absl::OkStatus();
}

// ---- What is negotiated ----

absl::Status UseProtocols(const std::string& names, SSL_CTX* context) {
  constexpr std::array<std::string_view, 4> kNames = {"tlsv1", "tlsv1.1", "tlsv1.2", "tlsv1.3"};
  constexpr std::array<uint64_t, 4> kOff = {SSL_OP_NO_TLSv1, SSL_OP_NO_TLSv1_1, SSL_OP_NO_TLSv1_2,
                                            SSL_OP_NO_TLSv1_3};
  std::vector<std::string_view> wanted = SplitWords(names);
  if (wanted.empty()) wanted = {"tlsv1.2", "tlsv1.3"};
  SSL_CTX_set_options(context, SSL_OP_NO_SSL_MASK);
  for (const std::string_view name : wanted) {
    const auto* const known = std::find(kNames.begin(), kNames.end(), Lower(name));
    if (known == kNames.end()) {
      return TlsRefusal("tls-protocols", names, "expected some of TLSv1 TLSv1.1 TLSv1.2 TLSv1.3");
    }
    SSL_CTX_clear_options(context, kOff[static_cast<size_t>(known - kNames.begin())]);
  }
  return absl::OkStatus();
}

absl::Status UseCiphers(const TlsSettings& s, SSL_CTX* context) {
  if (!s.ciphers.empty() && SSL_CTX_set_cipher_list(context, s.ciphers.c_str()) != 1) {
    return TlsRefusal("tls-ciphers", s.ciphers);
  }
  if (!s.ciphersuites.empty() && SSL_CTX_set_ciphersuites(context, s.ciphersuites.c_str()) != 1) {
    return TlsRefusal("tls-ciphersuites", s.ciphersuites);
  }
  std::string groups = s.groups;  // the macro takes a pointer to mutable text
  if (!groups.empty() && SSL_CTX_set1_groups_list(context, groups.data()) != 1) {
    return TlsRefusal("tls-groups", s.groups);
  }
  if (s.prefer_server_ciphers) SSL_CTX_set_options(context, SSL_OP_CIPHER_SERVER_PREFERENCE);
  SSL_CTX_set_dh_auto(context, s.dh_params_file.empty() ? 1 : 0);
  if (s.dh_params_file.empty()) return absl::OkStatus();
  BIO* const file = BIO_new_file(s.dh_params_file.c_str(), "r");
  EVP_PKEY* const parameters = file == nullptr ? nullptr : PEM_read_bio_Parameters(file, nullptr);
  BIO_free(file);
  if (parameters != nullptr && SSL_CTX_set0_tmp_dh_pkey(context, parameters) == 1) {
    return absl::OkStatus();
  }
  EVP_PKEY_free(parameters);
  return TlsRefusal("tls-dh-params-file", s.dh_params_file);
}

void UseSessions(const TlsSettings& s, bool resumable, SSL_CTX* context) {
  constexpr unsigned char kName[] = "gossamer";
  SSL_CTX_set_session_id_context(context, kName, sizeof(kName));
  SSL_CTX_set_session_cache_mode(context, resumable ? SSL_SESS_CACHE_SERVER : SSL_SESS_CACHE_OFF);
  SSL_CTX_sess_set_cache_size(context, s.session_cache_size);
  SSL_CTX_set_timeout(context, s.session_cache_timeout_s);
  if (resumable) return;
  SSL_CTX_set_options(context, SSL_OP_NO_TICKET);
  SSL_CTX_set_num_tickets(context, 0);
}

absl::Status SetUpRole(const TlsSettings& s, TlsRole role, SSL_CTX* context, TlsFacts* facts) {
  const bool for_clients = role == TlsRole::kAcceptClient;
  // By ClientCertificates. Other servers always have to show one.
  constexpr std::array kVerify = {SSL_VERIFY_NONE, SSL_VERIFY_PEER,
                                  SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT};
  const ClientCertificates wanted = for_clients ? s.auth_clients : ClientCertificates::kRequired;
  SSL_CTX_set_verify(context, kVerify[static_cast<size_t>(wanted)], nullptr);
  UseSessions(s, for_clients && s.session_caching, context);
  absl::Status done = UseProtocols(s.protocols, context);
  done.Update(UseCiphers(s, context));
  if (!for_clients) done.Update(ExpectPeerNames(s.expected_peer_name, context));
  if (!done.ok()) return done;
  if (role == TlsRole::kConnect && !s.client_cert_file.empty()) {
    return UseCertificate("tls-client-", s.client_cert_file, s.client_key_file,
                          s.client_key_file_pass, context);
  }
  done = UseCertificate("tls-", s.cert_file, s.key_file, s.key_file_pass, context);
  return done.ok() ? UseAlternative(s, context, &facts->alternative) : done;
}

}  // namespace

absl::StatusOr<std::shared_ptr<const TlsContext>> TlsContext::Load(const ServerConfig& config) {
  const bool among_servers = config.tls.replication || config.cluster.tls_cluster;
  if (config.tls.port == 0 && !among_servers) return std::shared_ptr<const TlsContext>();
  const auto made = std::make_shared<TlsContext>();
  TlsSettings& s = made->settings_;
  s = config.tls;
  for (const auto path : kTlsPaths) {
    if (!(s.*path).empty()) s.*path = std::filesystem::path(config.directory) / (s.*path);
  }
  const bool verifies = among_servers || s.auth_clients != ClientCertificates::kNo;
  if (verifies && s.ca_cert_file.empty() && s.ca_cert_dir.empty()) {
    return absl::InvalidArgumentError(
        "tls-auth-clients, tls-replication and tls-cluster need tls-ca-cert-file or "
        "tls-ca-cert-dir");
  }
  // A file that changes while it is read is seen as outdated.
  made->stamp_ = StampOfFiles(s);
  const std::shared_ptr<X509_STORE> authorities(X509_STORE_new(), X509_STORE_free);
  if (authorities == nullptr) return absl::InternalError(TakeTlsError());
  if (absl::Status read = LoadAuthorities(s, authorities.get()); !read.ok()) return read;
  for (const TlsRole role : {TlsRole::kAcceptClient, TlsRole::kAcceptNode, TlsRole::kConnect}) {
    SSL_CTX* const context = SSL_CTX_new(TLS_method());
    if (context == nullptr) return absl::InternalError(TakeTlsError());
    made->roles_[static_cast<size_t>(role)].reset(context, SSL_CTX_free);
    SSL_CTX_set1_cert_store(context, authorities.get());
    if (absl::Status done = SetUpRole(s, role, context, &made->facts_); !done.ok()) return done;
  }
  made->facts_.authority = FirstToExpire(authorities.get());
  made->facts_.server = FactsOf(SSL_CTX_get0_certificate(made->native(TlsRole::kAcceptClient)));
  if (!s.client_cert_file.empty()) {
    made->facts_.client = FactsOf(SSL_CTX_get0_certificate(made->native(TlsRole::kConnect)));
  }
  ERR_clear_error();
  return std::shared_ptr<const TlsContext>(made);
}

absl::Status TlsContext::CheckExpiry() const {
  const auto expired = [this](TlsRole role) {
    return X509_cmp_current_time(X509_get0_notAfter(SSL_CTX_get0_certificate(native(role)))) < 0;
  };
  const std::string why = "the certificate has expired";
  if (expired(TlsRole::kAcceptClient)) return TlsRefusal("tls-cert-file", settings_.cert_file, why);
  if (!settings_.alt_cert_file.empty() && facts_.alternative.expires_s < std::time(nullptr)) {
    return TlsRefusal("tls-alt-cert-file", settings_.alt_cert_file, why);
  }
  if (!expired(TlsRole::kConnect)) return absl::OkStatus();
  return TlsRefusal("tls-client-cert-file", settings_.client_cert_file, why);
}

bool TlsContext::IsOutdated() const { return StampOfFiles(settings_) != stamp_; }

std::string TakeTlsError() {
  const auto first = ERR_peek_error();
  ERR_clear_error();
  if (ERR_SYSTEM_ERROR(first)) return std::strerror(ERR_GET_REASON(first));
  const char* const reason = ERR_reason_error_string(first);
  return reason == nullptr ? "OpenSSL reported no reason" : reason;
}

}  // namespace gossamer::server
