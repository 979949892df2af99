// A Transport carries one connection's bytes over a non-blocking socket, in plaintext or TLS.
//
// After the handshake both behave alike: Read and Write return what recv and send would, and no
// byte that could be read is ever held back, so that the socket alone says when there is more. The
// descriptor is the caller's. Thread safety: none.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SERVER_NET_TRANSPORT_H_
#define GOSSAMER_TOOLS_GOSSAMER_SERVER_NET_TRANSPORT_H_

#include <sys/types.h>

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/resp/reply_buffer.h"
#include "tools/gossamer_server/net/tls_context.h"

struct ssl_st;

namespace gossamer::server {

class Transport {
 public:
  // Read needs so much room: two records of TLS.
  static constexpr size_t kLeastReadBytes = size_t{32} << 10;

  enum class Step : uint8_t { kDone, kWantsRead, kWantsWrite, kFailed };

  Transport() = default;
  ~Transport();
  Transport(const Transport&) = delete;
  Transport& operator=(const Transport&) = delete;

  // Starts a connection, in plaintext if `tls` is null. `tls` need not outlive the call.
  // REQUIRES: the transport is new or ended.
  void Begin(int descriptor, const TlsContext* tls, TlsRole role);
  // Tells the peer that nothing follows. To be called before the descriptor is closed.
  void End();

  bool handshaking() const { return handshaking_; }
  // Goes on with the handshake, if there is one. Afterwards bytes may be there already.
  Step Handshake();

  // REQUIRES: the handshake is done.
  ssize_t Read(char* to, size_t room);
  // Returns whether the last Read emptied the socket's receive buffer.
  bool drained() const { return drained_; }
  // After a partial write, the next call must start with the unwritten bytes.
  ssize_t Write(std::string_view bytes);
  // Writes from the front of the buffer. REQUIRES: it is not empty.
  ssize_t Write(const ReplyBuffer& buffer);

  // Returns why the call failed that was made just now.
  std::string Failure() const;
  // Returns what the peer's verified certificate has in that field.
  std::vector<std::string> PeerNames(CertificateField field) const;

 private:
  // Maps an unsuccessful OpenSSL result to a Step, and records any failure.
  Step StepOf(int result);
  ssize_t Receive(char* to, size_t room);
  ssize_t WriteRecords(std::span<std::string_view> pieces);
  // Returns the result that recv or send would give when no bytes were transferred.
  ssize_t NoBytes() const;

  int descriptor_ = -1;
  ssl_st* ssl_ = nullptr;
  bool handshaking_ = false;
  bool drained_ = true;
  std::string_view received_;  // during Read, what OpenSSL has not taken yet
  std::string failure_;        // a TLS error, which is permanent
};

}  // namespace gossamer::server

#endif  // GOSSAMER_TOOLS_GOSSAMER_SERVER_NET_TRANSPORT_H_
