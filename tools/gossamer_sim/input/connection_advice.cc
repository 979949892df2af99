#include "tools/gossamer_sim/input/connection_advice.h"

#include <utility>

#include "core/base/words.h"

namespace gossamer::tool {
namespace {

constexpr char kClientCertificateHint[] = "; it may need a client certificate (--cert, --key)";

const char* HandshakeHint(net::Error::Kind kind) {
  using enum net::Error::Kind;
  if (kind == kLocal) return "";
  if (kind == kUntrusted) return "; give its CA with --cacert";
  if (kind == kWrongName) return "; give the name in it with --sni";
  if (kind == kTlsDenied) return kClientCertificateHint;
  return "; if this port has no TLS, connect without --tls or rediss://";
}

std::string ExplainFirstReply(const net::Error& error, bool uses_tls) {
  const std::string& bytes = error.first_bytes;
  if (!bytes.empty() && !error.got_tls_alert()) {
    return "it does not speak RESP: it answered " +
           Quoted(bytes.substr(0, bytes.find_first_of("\r\n"))) +
           "; expected the client port of a Valkey or Redis node";
  }
  // With TLS 1.3 a server refuses a client's certificate only after the handshake.
  if (uses_tls) return error.text + kClientCertificateHint;
  return (bytes.empty() ? error.text : "it answered with a TLS alert") +
         "; add --tls if this port uses TLS, and check that it is the client port";
}

}  // namespace

std::string Explain(const net::TlsLoadError& error) {
  using enum net::TlsLoadError::Part;
  const std::string what = error.path + ": " + error.cause;
  switch (error.part) {
    case kLibrary:
      return "cannot set up TLS: " + error.cause;
    case kCaFile:
      return "--cacert " + what + "; expected certificates in PEM format";
    case kCaDirectory:
      return "--cacertdir " + what;
    case kCertificate:
      return "--cert " + what + "; expected a certificate in PEM format";
    case kKey:
      return "--key " + what + "; expected the private key of --cert in PEM format";
  }
  std::unreachable();
}

std::string Explain(const net::Error& error, bool uses_tls) {
  if (error.stage == net::Error::Stage::kHandshake) return error.text + HandshakeHint(error.kind);
  if (error.stage == net::Error::Stage::kFirstReply) return ExplainFirstReply(error, uses_tls);
  return error.text;
}

sim::Contact ContactAfter(const net::Error& error) {
  using enum net::Error::Kind;
  if (error.got_tls_alert()) return sim::Contact::kDenied;
  if (!error.first_bytes.empty()) return sim::Contact::kOtherServer;
  switch (error.kind) {
    case kRefused:
      return sim::Contact::kRefused;
    case kOutOfDescriptors:
      return sim::Contact::kNotAsked;
    case kUntrusted:
    case kWrongName:
    case kTlsDenied:
    case kTlsFailed:
      return sim::Contact::kDenied;
    case kUnresolved:
    case kUnreachable:
    case kTimedOut:
    case kClosed:
    case kNotResp:
    case kInterrupted:
    case kLocal:
      return sim::Contact::kSilent;
  }
  std::unreachable();
}

}  // namespace gossamer::tool
