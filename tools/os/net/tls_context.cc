#include "tools/os/net/tls_context.h"

#include <openssl/err.h>
#include <openssl/ssl.h>

#include <filesystem>
#include <system_error>

#include "tools/os/net/sockets.h"

namespace gossamer::net {

std::expected<TlsContext, TlsLoadError> TlsContext::Load(const TlsOptions& options) {
  using enum TlsLoadError::Part;
  const auto failed = [](TlsLoadError::Part part, const std::string& path) {
    return std::unexpected(TlsLoadError{part, path, TakeTlsError()});
  };
  ERR_clear_error();
  TlsContext made;
  made.context_.reset(SSL_CTX_new(TLS_client_method()), SSL_CTX_free);
  SSL_CTX* const context = made.native();
  if (context == nullptr) return failed(kLibrary, "");
  SSL_CTX_set_min_proto_version(context, TLS1_2_VERSION);
  SSL_CTX_set_options(context, SSL_OP_IGNORE_UNEXPECTED_EOF);
  SSL_CTX_set_verify(context, options.insecure ? SSL_VERIFY_NONE : SSL_VERIFY_PEER, nullptr);
  const std::string& ca_file = options.ca_file;
  if (!ca_file.empty() && SSL_CTX_load_verify_file(context, ca_file.c_str()) != 1) {
    return failed(kCaFile, ca_file);
  }
  const std::string& directory = options.ca_directory;
  std::error_code ignored;
  if (!directory.empty() && (!std::filesystem::is_directory(directory, ignored) ||
                             SSL_CTX_load_verify_dir(context, directory.c_str()) != 1)) {
    return std::unexpected(TlsLoadError{kCaDirectory, directory, "not a readable directory"});
  }
  made.checks_name_ = ca_file.empty() && directory.empty() && !options.insecure;
  if (made.checks_name_) SSL_CTX_set_default_verify_paths(context);
  const std::string& certificate = options.certificate_file;
  if (certificate.empty()) return made;
  if (!options.may_ask_passphrase) {
    SSL_CTX_set_default_passwd_cb(context, [](char*, int, int, void*) { return 0; });
  }
  if (SSL_CTX_use_certificate_chain_file(context, certificate.c_str()) != 1) {
    return failed(kCertificate, certificate);
  }
  if (SSL_CTX_use_PrivateKey_file(context, options.key_file.c_str(), SSL_FILETYPE_PEM) != 1 ||
      SSL_CTX_check_private_key(context) != 1) {
    return failed(kKey, options.key_file);
  }
  return made;
}

std::string TakeTlsError() {
  const auto code = ERR_get_error();
  ERR_clear_error();
  if (ERR_SYSTEM_ERROR(code)) return SystemErrorText(ERR_GET_REASON(code));
  const char* reason = ERR_reason_error_string(code);
  return reason == nullptr ? "unknown TLS error" : reason;
}

}  // namespace gossamer::net
