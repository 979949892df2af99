// An Error says why a connection to a server has failed.
//
// Callers decide by its kind and stage. The text is for people, and gives no advice, because that
// depends on the program's options. Thread safety: values.
#ifndef GOSSAMER_TOOLS_OS_NET_ERROR_H_
#define GOSSAMER_TOOLS_OS_NET_ERROR_H_

#include <cstdint>
#include <expected>
#include <string>

namespace gossamer::net {

struct Error {
  enum class Kind : uint8_t {
    kUnresolved,        // the host name has no address, or none was found in time
    kRefused,           // nothing listens at the address
    kUnreachable,       // connecting has failed for another reason, such as a missing route
    kTimedOut,          // the peer has been silent, or too slow
    kClosed,            // by the peer, or after an earlier error
    kUntrusted,         // the peer's certificate does not pass verification
    kWrongName,         // the peer's certificate is for another name
    kTlsDenied,         // the peer rejects this client with a TLS alert
    kTlsFailed,         // any other failure of TLS; the peer may not speak it
    kNotResp,           // the reply is invalid, or exceeds the limits of resp::ReplyParser
    kInterrupted,       // by the caller
    kOutOfDescriptors,  // says nothing about the peer
    kLocal,             // any other failure of this process or its system
  };
  enum class Stage : uint8_t { kConnect, kHandshake, kFirstReply, kLaterReply };

  // Says whether the peer has answered a command with a TLS alert, as a port with TLS may.
  bool got_tls_alert() const { return first_bytes.starts_with('\x15'); }

  Kind kind = Kind::kLocal;
  Stage stage = Stage::kConnect;
  std::string text;  // a clause, such as "cannot connect: connection refused"
  // At kFirstReply, the beginning of what the peer has sent instead. It need not be printable.
  std::string first_bytes;
};

template <typename T>
using Result = std::expected<T, Error>;

}  // namespace gossamer::net

#endif  // GOSSAMER_TOOLS_OS_NET_ERROR_H_
