#include "tools/gossamer_sim/input/node_connection.h"

#include <netdb.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <future>
#include <system_error>
#include <thread>
#include <utility>

#include "core/base/strings.h"
#include "core/base/words.h"
#include "core/cluster/text/ip_literal.h"
#include "tools/gossamer_sim/run/run_pool.h"

namespace gossamer::tool {
namespace {

constexpr std::chrono::milliseconds kInterruptCheckPeriod(100);
constexpr char kTlsAlertRecord = 0x15;

std::string SystemErrorText(int number) { return Lower(std::generic_category().message(number)); }

sim::Contact ContactAfter(int connect_error) {
  if (connect_error == EMFILE || connect_error == ENFILE) return sim::Contact::kNotAsked;
  return connect_error == ECONNREFUSED ? sim::Contact::kRefused : sim::Contact::kSilent;
}

// Returns the first error in this thread's queue, and empties the queue.
std::string TakeTlsError() {
  const auto code = ERR_get_error();
  ERR_clear_error();
  if (ERR_SYSTEM_ERROR(code)) return SystemErrorText(ERR_GET_REASON(code));
  const char* reason = ERR_reason_error_string(code);
  return reason == nullptr ? "unknown TLS error" : reason;
}

struct ResolvedHost {
  std::shared_ptr<addrinfo> addresses;
  std::string error;
};

ResolvedHost ResolveNow(const NodeEndpoint& endpoint) {
  addrinfo hints = {};
  hints.ai_socktype = SOCK_STREAM;
  hints.ai_flags = AI_NUMERICSERV;
  addrinfo* found = nullptr;
  const int code =
      getaddrinfo(endpoint.host.c_str(), std::to_string(endpoint.port).c_str(), &hints, &found);
  if (code != 0) return {nullptr, "the host name does not resolve: " + Lower(gai_strerror(code))};
  return {std::shared_ptr<addrinfo>(found, freeaddrinfo), ""};
}

// getaddrinfo has no time limit, so a name is resolved by a thread that can be left behind.
ResolvedHost ResolveBefore(const NodeEndpoint& endpoint,
                           std::chrono::steady_clock::time_point deadline) {
  if (CanonicalIp(endpoint.host)) return ResolveNow(endpoint);
  std::packaged_task<ResolvedHost()> task([endpoint] { return ResolveNow(endpoint); });
  std::future<ResolvedHost> result = task.get_future();
  try {
    std::thread(std::move(task)).detach();
  } catch (const std::system_error&) {
    return ResolveNow(endpoint);
  }
  if (result.wait_until(deadline) == std::future_status::ready) return result.get();
  return {nullptr, "the host name does not resolve in time"};
}

}  // namespace

std::string TlsContext::Load(const ConnectionArguments& arguments) {
  context_.reset(SSL_CTX_new(TLS_client_method()), SSL_CTX_free);
  SSL_CTX* context = context_.get();
  if (context == nullptr) return "cannot set up TLS: " + TakeTlsError();
  SSL_CTX_set_min_proto_version(context, TLS1_2_VERSION);
  SSL_CTX_set_options(context, SSL_OP_IGNORE_UNEXPECTED_EOF);
  SSL_CTX_set_verify(context, arguments.insecure ? SSL_VERIFY_NONE : SSL_VERIFY_PEER, nullptr);
  const auto failed = [](const std::string& option, const std::string& path, const char* expected) {
    return option + " " + path + ": " + TakeTlsError() + "; expected " + expected;
  };
  const std::string& ca_file = arguments.ca_file;
  if (!ca_file.empty() && SSL_CTX_load_verify_file(context, ca_file.c_str()) != 1) {
    return failed("--cacert", ca_file, "certificates in PEM format");
  }
  const std::string& directory = arguments.ca_directory;
  std::error_code ignored;
  if (!directory.empty() && (!std::filesystem::is_directory(directory, ignored) ||
                             SSL_CTX_load_verify_dir(context, directory.c_str()) != 1)) {
    return "--cacertdir " + directory + ": not a readable directory";
  }
  checks_name_ = ca_file.empty() && directory.empty() && !arguments.insecure;
  if (checks_name_) SSL_CTX_set_default_verify_paths(context);
  const std::string& certificate = arguments.certificate_file;
  if (certificate.empty()) return "";
  if (SSL_CTX_use_certificate_chain_file(context, certificate.c_str()) != 1) {
    return failed("--cert", certificate, "a certificate in PEM format");
  }
  if (SSL_CTX_use_PrivateKey_file(context, arguments.key_file.c_str(), SSL_FILETYPE_PEM) != 1 ||
      SSL_CTX_check_private_key(context) != 1) {
    return failed("--key", arguments.key_file, "the private key of --cert in PEM format");
  }
  return "";
}

NodeConnection::~NodeConnection() {
  // Without the notice of closure the node logs an error.
  if (ssl_ != nullptr && error_.empty()) SSL_shutdown(ssl_);
  SSL_free(ssl_);
  if (socket_ >= 0) close(socket_);
}

bool NodeConnection::SetError(std::string error) {
  error_ = std::move(error);
  return false;
}

bool NodeConnection::Await(int16_t events) {
  while (!Interrupted()) {
    const auto left = std::chrono::ceil<std::chrono::milliseconds>(deadline_ - Clock::now());
    if (left.count() <= 0) return SetError("no answer in time");
    pollfd wanted = {socket_, events, 0};
    const int ready =
        poll(&wanted, 1, static_cast<int>(std::min(left, kInterruptCheckPeriod).count()));
    if (ready > 0) return true;
    if (ready < 0 && errno != EINTR) return SetError(SystemErrorText(errno));
  }
  return SetError("interrupted");
}

bool NodeConnection::AwaitRetry(int result, int16_t events) {
  const int number = errno;
  if (ssl_ == nullptr) {
    if (result < 0 && (number == EAGAIN || number == EINTR)) return Await(events);
  } else {
    const int cause = SSL_get_error(ssl_, result);
    if (cause == SSL_ERROR_WANT_READ) return Await(POLLIN);
    if (cause == SSL_ERROR_WANT_WRITE) return Await(POLLOUT);
    if (cause == SSL_ERROR_SSL) {
      failure_ = sim::Contact::kDenied;
      return SetError(TakeTlsError());
    }
  }
  return SetError("the server closed the connection");
}

bool NodeConnection::Connect(const NodeEndpoint& endpoint) {
  const Clock::time_point end = Clock::now() + timeout_;
  const ResolvedHost host = ResolveBefore(endpoint, end);
  error_ = host.error;
  for (const addrinfo* at = host.addresses.get(); at != nullptr; at = at->ai_next) {
    // An address that drops packets must leave time for the next one.
    deadline_ = at->ai_next == nullptr ? end : end - (end - Clock::now()) / 2;
    if (socket_ >= 0) close(socket_);
    socket_ = socket(at->ai_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    int number = socket_ < 0 || connect(socket_, at->ai_addr, at->ai_addrlen) != 0 ? errno : 0;
    if (number == EINPROGRESS) {
      if (!Await(POLLOUT)) continue;
      socklen_t size = sizeof(number);
      if (getsockopt(socket_, SOL_SOCKET, SO_ERROR, &number, &size) != 0) number = errno;
    }
    error_ = number == 0 ? "" : SystemErrorText(number);
    failure_ = ContactAfter(number);
    if (number == 0) return true;
  }
  return SetError("cannot connect: " + error_);
}

bool NodeConnection::Handshake(const std::string& name, const TlsContext& tls) {
  deadline_ = Clock::now() + timeout_;
  ssl_ = SSL_new(tls.get());
  if (ssl_ == nullptr || SSL_set_fd(ssl_, socket_) != 1 ||
      (tls.checks_name() && SSL_set1_host(ssl_, name.c_str()) != 1)) {
    return SetError("cannot set up TLS: " + TakeTlsError());
  }
  if (!CanonicalIp(name)) {
    std::string writable = name;  // OpenSSL's macro for this call has a C-style cast
    SSL_ctrl(ssl_, SSL_CTRL_SET_TLSEXT_HOSTNAME, TLSEXT_NAMETYPE_host_name, writable.data());
  }
  for (;;) {
    ERR_clear_error();
    const int result = SSL_connect(ssl_);
    if (result == 1) return true;
    if (!AwaitRetry(result, POLLIN)) break;
  }
  const auto verdict = SSL_get_verify_result(ssl_);
  if (verdict != X509_V_OK && SSL_get_verify_mode(ssl_) != SSL_VERIFY_NONE) {
    const bool other_name =
        verdict == X509_V_ERR_HOSTNAME_MISMATCH || verdict == X509_V_ERR_IP_ADDRESS_MISMATCH;
    return SetError(
        std::string("its certificate is not trusted: ") + X509_verify_cert_error_string(verdict) +
        (other_name ? "; give the name in it with --sni" : "; give its CA with --cacert"));
  }
  const bool speaks_tls = error_.find("alert") != std::string::npos;
  return SetError("the TLS handshake failed: " + error_ +
                  (speaks_tls ? "; it may need a client certificate (--cert, --key)"
                              : "; if this port has no TLS, connect without --tls or rediss://"));
}

bool NodeConnection::Open(const NodeEndpoint& endpoint, const TlsContext& tls) {
  return Connect(endpoint) && (tls.get() == nullptr || Handshake(endpoint.tls_name, tls));
}

bool NodeConnection::Flush() {
  while (!session_.output().empty()) {
    const std::string_view bytes = session_.output().substr(0, 1 << 14);
    ERR_clear_error();
    const int result = ssl_ != nullptr
                           ? SSL_write(ssl_, bytes.data(), static_cast<int>(bytes.size()))
                           : static_cast<int>(write(socket_, bytes.data(), bytes.size()));
    if (result > 0) {
      session_.ConsumeOutput(static_cast<size_t>(result));
    } else if (!AwaitRetry(result, POLLOUT)) {
      return false;
    }
  }
  return true;
}

bool NodeConnection::Receive() {
  constexpr size_t kBytesShown = 40;
  char buffer[1 << 14];
  while (Clock::now() < deadline_) {
    ERR_clear_error();
    const int result = ssl_ != nullptr ? SSL_read(ssl_, buffer, sizeof(buffer))
                                       : static_cast<int>(read(socket_, buffer, sizeof(buffer)));
    if (result > 0) {
      const std::string_view bytes(buffer, static_cast<size_t>(result));
      if (first_bytes_.empty()) first_bytes_ = bytes.substr(0, kBytesShown);
      session_.Feed(bytes);
      return true;
    }
    if (!AwaitRetry(result, POLLIN)) return false;
  }
  return SetError("no answer in time");
}

std::string NodeConnection::FirstReplyHint() const {
  if (!first_bytes_.empty() && first_bytes_.front() != kTlsAlertRecord) {
    return "it does not speak RESP: it answered " +
           Quoted(first_bytes_.substr(0, first_bytes_.find_first_of("\r\n"))) +
           "; expected the client port of a Valkey or Redis node";
  }
  // With TLS 1.3 a server refuses a client's certificate only after the handshake.
  if (ssl_ != nullptr) return error_ + "; it may need a client certificate (--cert, --key)";
  return (first_bytes_.empty() ? error_ : "it answered with a TLS alert") +
         "; add --tls if this port uses TLS, and check that it is the client port";
}

bool NodeConnection::Call(const std::vector<RespCommand>& commands,
                          std::vector<resp::Reply>* replies) {
  deadline_ = Clock::now() + timeout_;
  replies->clear();
  for (const RespCommand& command : commands) {
    session_.Send(command, [replies](const resp::Reply* reply) { replies->push_back(*reply); });
  }
  bool good = Flush();
  while (good && session_.unanswered() > 0) {
    if (session_.DispatchReply()) {
      has_replied_ = true;
    } else if (session_.error().empty()) {
      good = Receive();
    } else {
      good = SetError("its reply is not valid RESP: " + session_.error());
    }
  }
  session_.DropUnanswered();
  if (good || has_replied_) return good;
  if (!first_bytes_.empty()) {
    failure_ =
        first_bytes_[0] == kTlsAlertRecord ? sim::Contact::kDenied : sim::Contact::kOtherServer;
  }
  return SetError(FirstReplyHint());
}

}  // namespace gossamer::tool
