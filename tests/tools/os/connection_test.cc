#include "tools/os/net/connection.h"

#include <gtest/gtest.h>
#include <netinet/in.h>
#include <openssl/pem.h>
#include <openssl/ssl.h>
#include <poll.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <unistd.h>

#include <csignal>
#include <cstdlib>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <thread>
#include <utility>
#include <vector>

#include "core/base/check.h"
#include "tools/os/net/loopback_client.h"

namespace gossamer::net {
namespace {

using Kind = Error::Kind;
using Stage = Error::Stage;

// The long limit only catches hangs. The short one is for waits that cannot end otherwise.
constexpr Duration kLong = Seconds(300);
constexpr Duration kShort = Millis(20);
constexpr std::string_view kPing = "*1\r\n$4\r\nPING\r\n";

template <typename T>
std::optional<Kind> KindOf(const Result<T>& result) {
  return result ? std::nullopt : std::optional(result.error().kind);
}

// A port on the loopback interface. The test plays the server's part on one connection at a time.
class MockServer {
 public:
  // Without `listens`, the port is reserved but refuses connections.
  explicit MockServer(bool listens = true) : listener_(socket(AF_INET, SOCK_STREAM, 0)) {
    sockaddr_in address = {};
    address.sin_family = AF_INET;
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    socklen_t size = sizeof(address);
    auto* const generic = reinterpret_cast<sockaddr*>(&address);
    GOSSAMER_CHECK(bind(listener_, generic, size) == 0);
    GOSSAMER_CHECK(getsockname(listener_, generic, &size) == 0);
    GOSSAMER_CHECK(!listens || listen(listener_, 8) == 0);
    port_ = ntohs(address.sin_port);
  }
  MockServer(const MockServer&) = delete;
  MockServer& operator=(const MockServer&) = delete;
  ~MockServer() {
    HangUp();
    close(listener_);
  }

  Endpoint endpoint() const { return {"127.0.0.1", port_}; }
  int peer() const { return peer_; }

  void Accept() {
    HangUp();
    peer_ = accept(listener_, nullptr, nullptr);
  }
  bool HasWaitingClient() const {
    pollfd wanted = {listener_, POLLIN, 0};
    return poll(&wanted, 1, 0) > 0;
  }
  // Returns fewer bytes only if the client has closed the connection.
  std::string Read(size_t size) const {
    std::string bytes(size, '\0');
    const ssize_t got = recv(peer_, bytes.data(), size, MSG_WAITALL);
    bytes.resize(got < 0 ? 0 : static_cast<size_t>(got));
    return bytes;
  }
  void Write(std::string_view bytes) const {
    send(peer_, bytes.data(), bytes.size(), MSG_NOSIGNAL);
  }
  void HangUp() {
    if (peer_ >= 0) close(peer_);
    peer_ = -1;
  }

 private:
  int listener_;
  int peer_ = -1;
  uint16_t port_ = 0;
};

class ConnectionTest : public testing::Test {
 protected:
  void SetUp() override {
    auto opened =
        Connection::Open(server_.endpoint(), nullptr, kLong, [this] { return interrupted_; });
    ASSERT_TRUE(opened) << opened.error().text;
    connection_ = *std::move(opened);
    server_.Accept();
  }

  Result<std::vector<resp::Reply>> Ping(Duration timeout = kLong) {
    return connection_->Call({{"PING"}}, timeout);
  }

  MockServer server_;
  bool interrupted_ = false;
  std::unique_ptr<Connection> connection_;
};

TEST_F(ConnectionTest, SendsAllCommandsBeforeTheFirstReply) {
  const std::jthread serving([this] {
    const std::string expected =
        std::string(kPing) + "*2\r\n$3\r\nGET\r\n$0\r\n\r\n" + std::string(kPing);
    EXPECT_EQ(server_.Read(expected.size()), expected);
    for (const char byte : std::string_view("+PONG\r\n-ERR no\r\n:7\r\n"))
      server_.Write({&byte, 1});
  });
  const auto replies = connection_->Call({{"PING"}, {"GET", ""}, {"PING"}}, kLong);
  ASSERT_TRUE(replies);
  ASSERT_EQ(replies->size(), 3U);
  EXPECT_EQ((*replies)[0].text, "PONG");
  EXPECT_EQ((*replies)[1].kind, resp::Reply::Kind::kError);
  EXPECT_EQ((*replies)[2].integer, 7);
  EXPECT_FALSE(connection_->IsClosed());
}

TEST_F(ConnectionTest, CarriesLargeCommandsAndReplies) {
  std::string value;
  for (int i = 0; value.size() < resp::ReplyParser::kMaxBytes / 2; ++i) value += std::to_string(i);
  const std::string bulk = "$" + std::to_string(value.size()) + "\r\n" + value + "\r\n";
  constexpr size_t kCommands = 4;
  const std::jthread serving([&] {
    for (size_t i = 0; i < kCommands; ++i)
      EXPECT_TRUE(server_.Read(4 + bulk.size()) == "*1\r\n" + bulk);
    for (size_t i = 0; i < kCommands; ++i) server_.Write(bulk);
  });
  const auto replies = connection_->Call(std::vector(kCommands, Command{value}), kLong);
  ASSERT_TRUE(replies);
  ASSERT_EQ(replies->size(), kCommands);
  for (const resp::Reply& reply : *replies) EXPECT_TRUE(reply.text == value);
}

TEST_F(ConnectionTest, RejectsAnOversizedReply) {
  server_.Write("$" + std::to_string(resp::ReplyParser::kMaxBytes + 1) + "\r\n");
  EXPECT_EQ(KindOf(Ping()), Kind::kNotResp);
}

TEST_F(ConnectionTest, ShowsWhatAnotherProtocolHasAnswered) {
  server_.Write("HTTP/1.1 400\r\n");
  const auto reply = Ping();
  ASSERT_EQ(KindOf(reply), Kind::kNotResp);
  EXPECT_EQ(reply.error().stage, Stage::kFirstReply);
  EXPECT_EQ(reply.error().first_bytes, "HTTP/1.1 400\r\n");
  EXPECT_FALSE(reply.error().got_tls_alert());
}

TEST_F(ConnectionTest, RecognizesATlsAlert) {
  server_.Write("\x15\x03\x03");
  shutdown(server_.peer(), SHUT_WR);
  const auto reply = Ping();
  ASSERT_FALSE(reply);
  EXPECT_TRUE(reply.error().got_tls_alert());
}

TEST_F(ConnectionTest, TimesOutInTheMiddleOfALaterReply) {
  server_.Write("+PONG\r\n$5\r\nab");
  ASSERT_TRUE(Ping());
  const auto reply = Ping(kShort);
  ASSERT_EQ(KindOf(reply), Kind::kTimedOut);
  EXPECT_EQ(reply.error().stage, Stage::kLaterReply);
  EXPECT_EQ(reply.error().first_bytes, "");
}

TEST_F(ConnectionTest, TimesOutIfThePeerDoesNotRead) {
  const Command huge = {std::string(size_t{32} << 20, 'x')};
  EXPECT_EQ(KindOf(connection_->Call({huge}, kShort)), Kind::kTimedOut);
}

TEST_F(ConnectionTest, SendsNothingAfterAnError) {
  EXPECT_EQ(KindOf(Ping(kShort)), Kind::kTimedOut);
  EXPECT_TRUE(connection_->IsClosed());
  EXPECT_EQ(KindOf(Ping()), Kind::kClosed);
  EXPECT_EQ(server_.Read(2 * kPing.size()), kPing);
  EXPECT_FALSE(server_.HasWaitingClient());
}

TEST_F(ConnectionTest, NoticesAHangUpAndDoesNotConnectAgain) {
  server_.HangUp();
  while (!connection_->IsClosed()) std::this_thread::yield();
  // The second piece of this command would raise SIGPIPE.
  EXPECT_EQ(KindOf(connection_->Call({{std::string(1 << 20, 'x')}}, kLong)), Kind::kClosed);
  EXPECT_FALSE(server_.HasWaitingClient());
}

TEST_F(ConnectionTest, CanBeInterrupted) {
  interrupted_ = true;
  EXPECT_EQ(KindOf(Ping()), Kind::kInterrupted);
}

TEST(OpenTest, IsRefused) {
  const MockServer server(/*listens=*/false);
  const auto opened = Connection::Open(server.endpoint(), nullptr, kLong);
  ASSERT_EQ(KindOf(opened), Kind::kRefused);
  EXPECT_EQ(opened.error().stage, Stage::kConnect);
  EXPECT_EQ(opened.error().text, "cannot connect: connection refused");
}

TEST(OpenTest, FindsNoAddress) {
  // The C library rejects a name with spaces without asking a name server.
  EXPECT_EQ(KindOf(Connection::Open({"no such name", 1}, nullptr, kLong)), Kind::kUnresolved);
}

TEST(OpenTest, RunsOutOfDescriptors) {
  const MockServer server;
  rlimit usual = {};
  ASSERT_EQ(getrlimit(RLIMIT_NOFILE, &usual), 0);
  const rlimit none = {0, usual.rlim_max};
  ASSERT_EQ(setrlimit(RLIMIT_NOFILE, &none), 0);
  const auto opened = Connection::Open(server.endpoint(), nullptr, kLong);
  ASSERT_EQ(setrlimit(RLIMIT_NOFILE, &usual), 0);
  EXPECT_EQ(KindOf(opened), Kind::kOutOfDescriptors);
}

TEST(LoopbackClientTest, ConnectsAgainOnlyForTheNextCommand) {
  MockServer server;
  const std::jthread serving([&] {
    server.Accept();
    EXPECT_EQ(server.Read(kPing.size()), kPing);
    server.Accept();
    for (int i = 0; i < 2; ++i) {
      EXPECT_EQ(server.Read(kPing.size()), kPing);
      server.Write("+PONG\r\n");
    }
  });
  LoopbackClient client(server.endpoint().port);
  EXPECT_TRUE(absl::IsUnavailable(client.Ask({"PING"}, kLong).status()));
  EXPECT_TRUE(client.Ask({"PING"}, kLong).ok());
  EXPECT_TRUE(client.Ask({"PING"}, kLong).ok());
}

// Both sides use one self-signed certificate for the name "node".
class TlsTest : public testing::Test {
 protected:
  void SetUp() override {
    std::signal(SIGPIPE, SIG_IGN);
    ASSERT_NE(mkdtemp(directory_.data()), nullptr);
    options_.ca_file = options_.certificate_file = directory_ + "/crt";
    options_.key_file = directory_ + "/key";
    X509* const certificate = certificate_.get();
    X509_NAME* const name = X509_get_subject_name(certificate);
    constexpr unsigned char kName[] = "node";
    X509_NAME_add_entry_by_txt(name, "CN", MBSTRING_ASC, kName, -1, -1, 0);
    X509_set_issuer_name(certificate, name);
    X509_gmtime_adj(X509_getm_notBefore(certificate), -86400);
    X509_gmtime_adj(X509_getm_notAfter(certificate), 86400);
    X509_set_pubkey(certificate, key_.get());
    ASSERT_GT(X509_sign(certificate, key_.get(), EVP_sha256()), 0);
    ASSERT_EQ(PEM_write_bio_X509(NewFile(options_.ca_file).get(), certificate), 1);
    WriteKey(/*cipher=*/nullptr);
  }
  void TearDown() override {
    unsetenv("SSL_CERT_FILE");
    std::filesystem::remove_all(directory_);
  }

  static std::shared_ptr<BIO> NewFile(const std::string& path) {
    return {BIO_new_file(path.c_str(), "w"), BIO_free};
  }
  void WriteKey(const EVP_CIPHER* cipher) {
    std::string passphrase = "secret";
    ASSERT_EQ(PEM_write_bio_PrivateKey(NewFile(options_.key_file).get(), key_.get(), cipher,
                                       nullptr, 0, nullptr, passphrase.data()),
              1);
  }

  // Answers one PING of a client that has the certificate.
  void Serve() {
    const std::shared_ptr<SSL_CTX> context(SSL_CTX_new(TLS_server_method()), SSL_CTX_free);
    SSL_CTX_use_certificate(context.get(), certificate_.get());
    SSL_CTX_use_PrivateKey(context.get(), key_.get());
    X509_STORE_add_cert(SSL_CTX_get_cert_store(context.get()), certificate_.get());
    SSL_CTX_set_verify(context.get(), SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT, nullptr);
    const std::shared_ptr<SSL> ssl(SSL_new(context.get()), SSL_free);
    server_.Accept();
    SSL_set_fd(ssl.get(), server_.peer());
    char bytes[kPing.size()];
    if (SSL_accept(ssl.get()) == 1 && SSL_read(ssl.get(), bytes, sizeof(bytes)) > 0)
      SSL_write(ssl.get(), "+PONG\r\n", 7);
  }

  std::optional<Kind> FailureOfPing(const std::string& name = "") {
    const TlsContext tls = TlsContext::Load(options_).value();
    const std::jthread serving([this] { Serve(); });
    const auto opened = Connection::Open({"127.0.0.1", server_.endpoint().port, name}, &tls, kLong);
    return opened ? KindOf((*opened)->Call({{"PING"}}, kLong)) : KindOf(opened);
  }

  std::string directory_ = testing::TempDir() + "net_test_XXXXXX";
  const std::shared_ptr<EVP_PKEY> key_{EVP_PKEY_Q_keygen(nullptr, nullptr, "EC", "P-256"),
                                       EVP_PKEY_free};
  const std::shared_ptr<X509> certificate_{X509_new(), X509_free};
  TlsOptions options_;
  MockServer server_;
};

TEST_F(TlsTest, APrivateAuthorityVouchesForAnyName) {
  EXPECT_EQ(FailureOfPing("other"), std::nullopt);
}

TEST_F(TlsTest, TheSystemsAuthoritiesVouchForOneName) {
  setenv("SSL_CERT_FILE", options_.ca_file.c_str(), 1);
  options_.ca_file.clear();
  EXPECT_EQ(FailureOfPing("node"), std::nullopt);
  EXPECT_EQ(FailureOfPing("other"), Kind::kWrongName);
  EXPECT_EQ(FailureOfPing(), Kind::kWrongName);
}

TEST_F(TlsTest, AnUnknownAuthorityPassesOnlyIfInsecure) {
  options_.ca_file.clear();
  EXPECT_EQ(FailureOfPing("node"), Kind::kUntrusted);
  options_.insecure = true;
  EXPECT_EQ(FailureOfPing("node"), std::nullopt);
}

TEST_F(TlsTest, AClientWithoutACertificateIsDenied) {
  options_.certificate_file.clear();
  EXPECT_EQ(FailureOfPing(), Kind::kTlsDenied);
}

TEST_F(TlsTest, APlainServerFailsTheHandshake) {
  const TlsContext tls = TlsContext::Load(options_).value();
  const std::jthread serving([this] {
    server_.Accept();
    server_.Write("-ERR unknown command\r\n");
  });
  const auto opened = Connection::Open(server_.endpoint(), &tls, kLong);
  ASSERT_EQ(KindOf(opened), Kind::kTlsFailed);
  EXPECT_EQ(opened.error().stage, Stage::kHandshake);
}

TEST_F(TlsTest, AStalledHandshakeTimesOut) {
  const TlsContext tls = TlsContext::Load(options_).value();
  EXPECT_EQ(KindOf(Connection::Open(server_.endpoint(), &tls, kShort)), Kind::kTimedOut);
}

TEST_F(TlsTest, LoadNamesThePartThatFails) {
  using Part = TlsLoadError::Part;
  const auto expect_failure = [](const TlsOptions& options, Part part, const std::string& path) {
    const auto loaded = TlsContext::Load(options);
    ASSERT_FALSE(loaded);
    EXPECT_EQ(loaded.error().part, part);
    EXPECT_EQ(loaded.error().path, path);
  };
  const std::string missing = directory_ + "/missing";
  for (const auto& [path, part] : {std::pair(&TlsOptions::ca_file, Part::kCaFile),
                                   std::pair(&TlsOptions::ca_directory, Part::kCaDirectory),
                                   std::pair(&TlsOptions::certificate_file, Part::kCertificate),
                                   std::pair(&TlsOptions::key_file, Part::kKey)}) {
    TlsOptions options = options_;
    options.*path = missing;
    expect_failure(options, part, missing);
  }
  WriteKey(EVP_aes_128_cbc());
  expect_failure(options_, Part::kKey, options_.key_file);
}

}  // namespace
}  // namespace gossamer::net
