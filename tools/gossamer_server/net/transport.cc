#include "tools/gossamer_server/net/transport.h"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <utility>

#include "core/base/check.h"

namespace gossamer::server {
namespace {

constexpr size_t kRecordBytes = SSL3_RT_MAX_PLAIN_LENGTH;

// Returns a source from which OpenSSL takes the bytes of *received. Reading the socket itself, it
// would either make two system calls a record, or keep records of which no event tells.
BIO* NewSourceOf(std::string_view* received) {
  static const BIO_METHOD* const kMethod = [] {
    BIO_METHOD* const method = BIO_meth_new(BIO_TYPE_SOURCE_SINK, "received bytes");
    BIO_meth_set_read_ex(method, [](BIO* source, char* to, size_t room, size_t* taken) {
      auto* const bytes = static_cast<std::string_view*>(BIO_get_data(source));
      *taken = bytes->copy(to, room);
      bytes->remove_prefix(*taken);
      *taken == 0 ? BIO_set_retry_read(source) : BIO_clear_retry_flags(source);
      return *taken == 0 ? -1 : 1;
    });
    BIO_meth_set_ctrl(method, [](auto...) { return 0L; });
    return method;
  }();
  BIO* const source = BIO_new(kMethod);
  GOSSAMER_CHECK(source != nullptr);
  BIO_set_data(source, received);
  return source;
}

// Returns what OpenSSL gets next: a long piece where it lies, short ones joined to a whole record.
// OpenSSL refuses a write that is repeated with fewer bytes, and this one never is.
std::string_view NextRecords(std::span<const std::string_view> pieces, std::span<char> record) {
  if (pieces.size() == 1 || pieces.front().size() >= record.size()) return pieces.front();
  size_t size = 0;
  for (const std::string_view piece : pieces) {
    size += piece.copy(record.data() + size, record.size() - size);
  }
  return {record.data(), size};
}

std::span<std::string_view> WithoutFirstBytes(std::span<std::string_view> pieces, size_t bytes) {
  while (!pieces.empty() && pieces.front().size() <= bytes) {
    bytes -= pieces.front().size();
    pieces = pieces.subspan(1);
  }
  if (!pieces.empty()) pieces.front().remove_prefix(bytes);
  return pieces;
}

// A byte 0 stays part of the name, which then is no user's.
std::string NameText(const ASN1_STRING* name) {
  unsigned char* bytes = nullptr;
  const int size = ASN1_STRING_to_UTF8(&bytes, name);
  std::string text(bytes, bytes + std::max(size, 0));
  OPENSSL_free(bytes);
  return text;
}

}  // namespace

Transport::~Transport() { SSL_free(ssl_); }

void Transport::Begin(int descriptor, const TlsContext* tls, TlsRole role) {
  descriptor_ = descriptor;
  handshaking_ = tls != nullptr;
  failure_.clear();
  if (tls == nullptr) return;
  ssl_ = SSL_new(tls->native(role));
  GOSSAMER_CHECK(ssl_ != nullptr && SSL_set_fd(ssl_, descriptor) == 1);
  // Read relies on both: records do not grow, and reading never has to write.
  SSL_set_options(ssl_, SSL_OP_NO_COMPRESSION | SSL_OP_NO_RENEGOTIATION);
  SSL_set_mode(ssl_, SSL_MODE_ENABLE_PARTIAL_WRITE | SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER);
  // The bus has thousands of links that are mostly idle. Clients would allocate for each request.
  if (role != TlsRole::kAcceptClient) SSL_set_mode(ssl_, SSL_MODE_RELEASE_BUFFERS);
  role == TlsRole::kConnect ? SSL_set_connect_state(ssl_) : SSL_set_accept_state(ssl_);
}

void Transport::End() {
  if (ssl_ == nullptr) return;
  if (!handshaking_ && failure_.empty()) SSL_shutdown(ssl_);
  SSL_free(std::exchange(ssl_, nullptr));
  ERR_clear_error();
}

// OpenSSL judges by the errors of the thread. The code that causes errors must clear them.
Transport::Step Transport::StepOf(int result) {
  const int error = SSL_get_error(ssl_, result);
  if (error == SSL_ERROR_WANT_READ) return Step::kWantsRead;
  if (error == SSL_ERROR_WANT_WRITE) return Step::kWantsWrite;
  failure_ = "TLS: " + (ERR_peek_error() == 0 ? "the connection was closed" : TakeTlsError());
  if (const auto verdict = SSL_get_verify_result(ssl_); verdict != X509_V_OK) {
    failure_.append(": ").append(X509_verify_cert_error_string(verdict));
  }
  return Step::kFailed;
}

Transport::Step Transport::Handshake() {
  if (!handshaking_) return Step::kDone;
  const int result = SSL_do_handshake(ssl_);
  if (result != 1) return StepOf(result);
  ERR_clear_error();
  handshaking_ = false;
  SSL_set0_rbio(ssl_, NewSourceOf(&received_));
  return Step::kDone;
}

ssize_t Transport::Receive(char* to, size_t room) {
  const ssize_t got = ::recv(descriptor_, to, room, 0);
  drained_ = got != static_cast<ssize_t>(room);
  return got;
}

ssize_t Transport::NoBytes() const {
  errno = failure_.empty() ? EAGAIN : EPROTO;
  return -1;
}

ssize_t Transport::Read(char* to, size_t room) {
  if (ssl_ == nullptr) return Receive(to, room);
  GOSSAMER_CHECK(room >= kLeastReadBytes && !handshaking_);
  const auto ended = [this] { return (SSL_get_shutdown(ssl_) & SSL_RECEIVED_SHUTDOWN) != 0; };
  if (!failure_.empty()) return NoBytes();
  if (ended()) return 0;
  // All that comes fits into `to`, also with the beginning of a record that came before.
  std::array<char, 4 * kRecordBytes> records;
  const ssize_t got = Receive(records.data(), std::min(records.size(), room - kRecordBytes));
  if (got <= 0) return got;
  received_ = {records.data(), static_cast<size_t>(got)};
  size_t done = 0;
  int result = 1;
  while (!received_.empty() && result == 1) {
    size_t bytes = 0;
    result = SSL_read_ex(ssl_, to + done, room - done, &bytes);
    done += bytes;
  }
  if (result != 1 && SSL_get_error(ssl_, result) != SSL_ERROR_ZERO_RETURN) StepOf(result);
  const bool stuck = !std::exchange(received_, {}).empty() && !ended();
  if (stuck && failure_.empty())
    failure_ = "TLS: the peer keeps requesting responses without reading them";
  if (done == 0) return ended() && failure_.empty() ? 0 : NoBytes();
  if (ended() || !failure_.empty()) {
    // The next call tells of the end. This makes the socket ask for that call.
    ::shutdown(descriptor_, SHUT_RD);
    drained_ = false;
  }
  return static_cast<ssize_t>(done);
}

ssize_t Transport::WriteRecords(std::span<std::string_view> pieces) {
  if (handshaking_ || !failure_.empty()) return NoBytes();
  size_t total = 0;
  for (const std::string_view piece : pieces) total += piece.size();
  // OpenSSL sends each record by itself. A cork lets the kernel make fewer and larger packets.
  const auto cork = [&](int on) {
    if (total > 2 * kRecordBytes) ::setsockopt(descriptor_, IPPROTO_TCP, TCP_CORK, &on, sizeof(on));
  };
  cork(1);
  std::array<char, kRecordBytes> record;
  size_t done = 0;
  Step step = Step::kDone;
  while (done < total && step == Step::kDone) {
    const std::string_view next = NextRecords(pieces, record);
    size_t put = 0;
    const int result = SSL_write_ex(ssl_, next.data(), next.size(), &put);
    if (result == 1) {
      done += put;
      pieces = WithoutFirstBytes(pieces, put);
    } else {
      step = StepOf(result);
    }
  }
  cork(0);
  const bool none = step == Step::kFailed || (step != Step::kDone && done == 0);
  return none ? NoBytes() : static_cast<ssize_t>(done);
}

ssize_t Transport::Write(std::string_view bytes) {
  if (ssl_ != nullptr) return WriteRecords({&bytes, 1});
  return ::send(descriptor_, bytes.data(), bytes.size(), MSG_NOSIGNAL);
}

ssize_t Transport::Write(const ReplyBuffer& buffer) {
  if (std::string_view first; buffer.shared_bytes() == 0) {
    return Write(buffer.Front({&first, 1})[0]);
  }
  std::array<std::string_view, 64> room;
  if (ssl_ != nullptr) return WriteRecords(buffer.Front(room));
  std::array<iovec, room.size()> pieces;
  msghdr message{};
  message.msg_iov = pieces.data();
  for (const std::string_view piece : buffer.Front(room)) {
    pieces[message.msg_iovlen++] = {const_cast<char*>(piece.data()), piece.size()};
  }
  return ::sendmsg(descriptor_, &message, MSG_NOSIGNAL);
}

std::string Transport::Failure() const {
  return failure_.empty() ? std::strerror(errno) : failure_;
}

std::vector<std::string> Transport::PeerNames(CertificateField field) const {
  const X509* const certificate = ssl_ == nullptr ? nullptr : SSL_get0_peer_certificate(ssl_);
  if (certificate == nullptr || SSL_get_verify_result(ssl_) != X509_V_OK) return {};
  std::vector<std::string> names;
  if (field == CertificateField::kCommonName) {
    const X509_NAME* const subject = X509_get_subject_name(certificate);
    const int at = X509_NAME_get_index_by_NID(subject, NID_commonName, -1);
    if (at < 0) return {};
    names.push_back(NameText(X509_NAME_ENTRY_get_data(X509_NAME_get_entry(subject, at))));
  } else if (field == CertificateField::kUri) {
    auto* const all = static_cast<GENERAL_NAMES*>(
        X509_get_ext_d2i(certificate, NID_subject_alt_name, nullptr, nullptr));
    for (int i = 0; i < sk_GENERAL_NAME_num(all); ++i) {
      const GENERAL_NAME* const name = sk_GENERAL_NAME_value(all, i);
      if (name->type == GEN_URI) names.push_back(NameText(name->d.uniformResourceIdentifier));
    }
    GENERAL_NAMES_free(all);
  }
  ERR_clear_error();
  return names;
}

}  // namespace gossamer::server
