// A TlsContext holds a client's certificate and the authorities that it trusts, loaded and checked.
//
// It does not notice when its files change. A connection keeps the context that it began with
// alive. Thread safety: it does not change, so threads may share it. Errors: see TlsLoadError.
#ifndef GOSSAMER_TOOLS_OS_NET_TLS_CONTEXT_H_
#define GOSSAMER_TOOLS_OS_NET_TLS_CONTEXT_H_

#include <cstdint>
#include <expected>
#include <memory>
#include <string>

struct ssl_ctx_st;

namespace gossamer::net {

// All files are in PEM format.
struct TlsOptions {
  // Without both, the system's authorities are trusted.
  std::string ca_file;
  std::string ca_directory;
  std::string certificate_file;  // optional
  std::string key_file;          // of the certificate
  bool insecure = false;         // accepts any certificate of the peer
  // Lets OpenSSL ask at the terminal. Otherwise an encrypted key is an error.
  bool may_ask_passphrase = false;
};

struct TlsLoadError {
  enum class Part : uint8_t { kLibrary, kCaFile, kCaDirectory, kCertificate, kKey };

  Part part = Part::kLibrary;
  std::string path;  // empty for kLibrary
  std::string cause;
};

class TlsContext {
 public:
  static std::expected<TlsContext, TlsLoadError> Load(const TlsOptions& options);

  ssl_ctx_st* native() const { return context_.get(); }
  // A private CA vouches for its nodes under any name. The system's CAs vouch for everybody, so
  // with them the name in the certificate has to match.
  bool checks_name() const { return checks_name_; }

 private:
  TlsContext() = default;

  std::shared_ptr<ssl_ctx_st> context_;
  bool checks_name_ = false;
};

// Describes the first error in this thread's OpenSSL queue, and empties the queue.
std::string TakeTlsError();

}  // namespace gossamer::net

#endif  // GOSSAMER_TOOLS_OS_NET_TLS_CONTEXT_H_
