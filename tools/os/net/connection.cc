#include "tools/os/net/connection.h"

#include <netdb.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <future>
#include <string_view>
#include <system_error>
#include <thread>

#include "core/base/strings.h"
#include "core/cluster/text/ip_literal.h"
#include "tools/os/net/sockets.h"

namespace gossamer::net {
namespace {

using Kind = Error::Kind;
using Stage = Error::Stage;

constexpr std::chrono::milliseconds kInterruptCheckPeriod(100);
constexpr size_t kChunkBytes = size_t{1} << 14;

Kind KindOfConnectError(int number) {
  if (number == EMFILE || number == ENFILE) return Kind::kOutOfDescriptors;
  if (number == ETIMEDOUT) return Kind::kTimedOut;
  return number == ECONNREFUSED ? Kind::kRefused : Kind::kUnreachable;
}

// Classifies the first error in this thread's OpenSSL queue.
Kind KindOfTlsError() {
  const auto code = ERR_peek_error();
  const int alert = ERR_GET_REASON(code) - SSL_AD_REASON_OFFSET;
  if (ERR_GET_LIB(code) != ERR_LIB_SSL || alert < 0 || alert > UINT8_MAX) return Kind::kTlsFailed;
  // These object to an extension such as SNI, not to the client.
  const bool of_extension =
      alert >= SSL_AD_UNSUPPORTED_EXTENSION && alert <= SSL_AD_BAD_CERTIFICATE_HASH_VALUE;
  return of_extension ? Kind::kTlsFailed : Kind::kTlsDenied;
}

Result<std::shared_ptr<addrinfo>> ResolveNow(const Endpoint& endpoint) {
  addrinfo hints = {};
  hints.ai_socktype = SOCK_STREAM;
  hints.ai_flags = AI_NUMERICSERV;
  addrinfo* found = nullptr;
  const int code =
      getaddrinfo(endpoint.host.c_str(), std::to_string(endpoint.port).c_str(), &hints, &found);
  if (code == 0) return std::shared_ptr<addrinfo>(found, freeaddrinfo);
  return std::unexpected(Error{Kind::kUnresolved, Stage::kConnect,
                               "the host name does not resolve: " + Lower(gai_strerror(code)), ""});
}

}  // namespace

Result<std::unique_ptr<Connection>> Connection::Open(const Endpoint& endpoint,
                                                     const TlsContext* tls, Duration timeout,
                                                     std::function<bool()> interrupted) {
  std::unique_ptr<Connection> made(new Connection(std::move(interrupted)));
  made->SetDeadline(timeout);
  Result<void> done = made->Connect(endpoint);
  if (!done) done.error().text.insert(0, "cannot connect: ");
  if (done && tls != nullptr) {
    made->stage_ = Stage::kHandshake;
    made->SetDeadline(timeout);
    done = made->Handshake(endpoint.tls_name.empty() ? endpoint.host : endpoint.tls_name, *tls);
  }
  if (!done) {
    made->Close();
    return std::unexpected(std::move(done).error());
  }
  made->stage_ = Stage::kFirstReply;
  return made;
}

Connection::~Connection() {
  // Without the notice of closure the server logs an error.
  if (ssl_ != nullptr) SSL_shutdown(ssl_);
  Close();
}

void Connection::Close() {
  SSL_free(std::exchange(ssl_, nullptr));
  if (socket_ >= 0) close(std::exchange(socket_, -1));
}

bool Connection::IsClosed() const {
  pollfd wanted = {socket_, POLLRDHUP, 0};
  return socket_ < 0 || poll(&wanted, 1, 0) > 0;
}

std::unexpected<Error> Connection::Failure(Kind kind, std::string text) const {
  return std::unexpected(
      Error{kind, stage_, std::move(text), stage_ == Stage::kFirstReply ? first_bytes_ : ""});
}

// ---- Waiting ----

void Connection::SetDeadline(Duration timeout) {
  deadline_ = Clock::now() + std::chrono::microseconds(timeout.us);
}

Result<std::chrono::milliseconds> Connection::NextWait() const {
  if (interrupted_ && interrupted_()) return Failure(Kind::kInterrupted, "interrupted");
  const auto left = std::chrono::ceil<std::chrono::milliseconds>(deadline_ - Clock::now());
  if (left.count() <= 0) return Failure(Kind::kTimedOut, "no answer in time");
  return std::min(left, kInterruptCheckPeriod);
}

Result<void> Connection::Await(int16_t events) const {
  for (;;) {
    const auto wait = NextWait();
    if (!wait) return std::unexpected(wait.error());
    pollfd wanted = {socket_, events, 0};
    const int ready = poll(&wanted, 1, static_cast<int>(wait->count()));
    if (ready > 0) return {};
    if (ready < 0 && errno != EINTR) return Failure(Kind::kLocal, SystemErrorText(errno));
  }
}

Result<void> Connection::AwaitRetry(int result, int16_t events) const {
  const int number = errno;
  if (ssl_ == nullptr) {
    if (result < 0 && (number == EAGAIN || number == EINTR)) return Await(events);
  } else {
    const int cause = SSL_get_error(ssl_, result);
    if (cause == SSL_ERROR_WANT_READ) return Await(POLLIN);
    if (cause == SSL_ERROR_WANT_WRITE) return Await(POLLOUT);
    if (cause == SSL_ERROR_SSL) {
      const Kind kind = KindOfTlsError();
      return Failure(kind, TakeTlsError());
    }
  }
  return Failure(Kind::kClosed, "the server closed the connection");
}

// ---- Connecting ----

// getaddrinfo has no time limit, so a name is resolved by a thread that can be left behind.
Result<std::shared_ptr<addrinfo>> Connection::Resolve(const Endpoint& endpoint) const {
  if (CanonicalIp(endpoint.host)) return ResolveNow(endpoint);
  std::packaged_task task([endpoint] { return ResolveNow(endpoint); });
  std::future result = task.get_future();
  try {
    std::thread(std::move(task)).detach();
  } catch (const std::system_error&) {
    return ResolveNow(endpoint);
  }
  auto wait = NextWait();
  for (; wait; wait = NextWait()) {
    if (result.wait_for(*wait) == std::future_status::ready) return result.get();
  }
  if (wait.error().kind == Kind::kInterrupted) return std::unexpected(wait.error());
  return Failure(Kind::kUnresolved, "the host name does not resolve in time");
}

Result<void> Connection::Connect(const Endpoint& endpoint) {
  const auto addresses = Resolve(endpoint);
  if (!addresses) return std::unexpected(addresses.error());
  const Clock::time_point end = deadline_;
  for (const addrinfo* at = addresses->get();; at = at->ai_next) {
    const bool is_last = at->ai_next == nullptr;
    // An address that drops packets must leave time for the next one.
    deadline_ = is_last ? end : end - (end - Clock::now()) / 2;
    Result<void> done = ConnectTo(*at);
    if (done || is_last) return done;
    Close();
  }
}

Result<void> Connection::ConnectTo(const addrinfo& address) {
  const std::expected<int, int> begun = BeginConnect(address.ai_addr, address.ai_addrlen);
  if (begun) {
    socket_ = *begun;
    if (Result<void> writable = Await(POLLOUT); !writable) return writable;
  }
  const int number = begun ? ConnectError(socket_) : begun.error();
  if (number == 0) return {};
  return Failure(KindOfConnectError(number), SystemErrorText(number));
}

Result<void> Connection::Handshake(const std::string& name, const TlsContext& tls) {
  ssl_ = SSL_new(tls.native());
  if (ssl_ == nullptr || SSL_set_fd(ssl_, socket_) != 1 ||
      (tls.checks_name() && SSL_set1_host(ssl_, name.c_str()) != 1)) {
    return Failure(Kind::kLocal, "cannot set up TLS: " + TakeTlsError());
  }
  if (!CanonicalIp(name)) {
    std::string writable = name;  // OpenSSL's macro for this call has a C-style cast
    SSL_ctrl(ssl_, SSL_CTRL_SET_TLSEXT_HOSTNAME, TLSEXT_NAMETYPE_host_name, writable.data());
  }
  Result<void> waited;
  while (waited) {
    ERR_clear_error();
    const int result = SSL_connect(ssl_);
    if (result == 1) return {};
    waited = AwaitRetry(result, POLLIN);
  }
  const auto verdict = SSL_get_verify_result(ssl_);
  if (verdict == X509_V_OK || SSL_get_verify_mode(ssl_) == SSL_VERIFY_NONE) {
    return Failure(waited.error().kind, "the TLS handshake failed: " + waited.error().text);
  }
  const bool other_name =
      verdict == X509_V_ERR_HOSTNAME_MISMATCH || verdict == X509_V_ERR_IP_ADDRESS_MISMATCH;
  return Failure(
      other_name ? Kind::kWrongName : Kind::kUntrusted,
      std::string("its certificate is not trusted: ") + X509_verify_cert_error_string(verdict));
}

// ---- Calls ----

Result<void> Connection::Flush() {
  for (std::string_view left = session_.output(); !left.empty();) {
    const std::string_view bytes = left.substr(0, kChunkBytes);
    ERR_clear_error();
    const int result =
        ssl_ != nullptr ? SSL_write(ssl_, bytes.data(), static_cast<int>(bytes.size()))
                        : static_cast<int>(send(socket_, bytes.data(), bytes.size(), MSG_NOSIGNAL));
    if (result > 0) {
      left.remove_prefix(static_cast<size_t>(result));
    } else if (Result<void> waited = AwaitRetry(result, POLLOUT); !waited) {
      return waited;
    }
  }
  session_.ConsumeOutput(session_.output().size());
  return {};
}

Result<void> Connection::Receive() {
  constexpr size_t kBytesShown = 40;
  char buffer[kChunkBytes];
  while (Clock::now() < deadline_) {
    ERR_clear_error();
    const int result = ssl_ != nullptr ? SSL_read(ssl_, buffer, sizeof(buffer))
                                       : static_cast<int>(read(socket_, buffer, sizeof(buffer)));
    if (result > 0) {
      const std::string_view bytes(buffer, static_cast<size_t>(result));
      if (first_bytes_.empty()) first_bytes_ = bytes.substr(0, kBytesShown);
      session_.Feed(bytes);
      return {};
    }
    if (Result<void> waited = AwaitRetry(result, POLLIN); !waited) return waited;
  }
  return Failure(Kind::kTimedOut, "no answer in time");
}

Result<std::vector<resp::Reply>> Connection::Call(const std::vector<Command>& commands,
                                                  Duration timeout) {
  if (socket_ < 0) return Failure(Kind::kClosed, "the connection was closed after an error");
  SetDeadline(timeout);
  std::vector<resp::Reply> replies;
  for (const Command& command : commands) {
    session_.Send(command, [&replies](const resp::Reply* reply) { replies.push_back(*reply); });
  }
  Result<void> done = Flush();
  while (done && session_.unanswered() > 0) {
    if (session_.DispatchReply()) {
      stage_ = Stage::kLaterReply;
    } else if (session_.error().empty()) {
      done = Receive();
    } else {
      done = Failure(Kind::kNotResp, "its reply is not valid RESP: " + session_.error());
    }
  }
  if (done) return replies;
  session_.DropUnanswered();
  // A late reply must not be taken for that of the next command.
  Close();
  return std::unexpected(std::move(done).error());
}

}  // namespace gossamer::net
