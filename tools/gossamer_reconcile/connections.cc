#include "tools/gossamer_reconcile/connections.h"

#include <algorithm>
#include <atomic>
#include <thread>
#include <utility>

#include "core/cluster/text/ip_literal.h"
#include "core/config/server_config.h"
#include "core/reconcile/step_run.h"
#include "core/resp/client_session.h"
#include "tools/gossamer_reconcile/system.h"
#include "tools/gossamer_server/net/blocking_socket.h"
#include "tools/gossamer_server/os/server_clock.h"

namespace gossamer::reconcile {
namespace {

constexpr Duration kConnectTimeout = Seconds(2);
constexpr Duration kQueryTimeout = Seconds(5);
constexpr size_t kMaxThreads = 16;

// Unlike a call of getaddrinfo, a program can be stopped when DNS does not answer.
absl::StatusOr<std::string> Resolve(const std::string& host) {
  if (CanonicalIp(host)) return host;
  const absl::Status unknown = absl::UnavailableError("its name has no address");
  if (host.starts_with('-')) return unknown;
  const auto lines = RunProgram({"getent", "ahosts", host}, "", kQueryTimeout);
  if (!lines.ok()) return absl::IsUnavailable(lines.status()) ? unknown : lines.status();
  const std::optional<std::string> ip = CanonicalIp(lines->substr(0, lines->find_first_of(" \n")));
  if (!ip) return unknown;
  return *ip;
}

}  // namespace

struct Connections::Link {
  // Returns a reply to each command, or none and closes the connection.
  std::vector<resp::Reply> Exchange(const std::vector<Arguments>& commands, Duration timeout) {
    std::vector<resp::Reply> replies;
    resp::ClientSession session;
    for (const Arguments& command : commands)
      session.Send(command, [&replies](const resp::Reply* reply) { replies.push_back(*reply); });
    bool works = socket != nullptr && socket->Send(session.output(), timeout);
    while (works && session.unanswered() > 0) {
      if (session.DispatchReply()) continue;
      const auto bytes = session.error().empty() ? socket->Receive(timeout) : std::nullopt;
      works = bytes.has_value();
      if (bytes) session.Feed(*bytes);
    }
    if (works) return replies;
    socket = nullptr;
    return {};
  }

  std::unique_ptr<server::BlockingSocket> socket;
  std::string ip;
  bool reusable = false;
  bool timed_out = false;
};

Connections::Connections(std::map<std::string, std::string> fixed_ips)
    : fixed_ips_(std::move(fixed_ips)), password_(Variable("REDISCLI_AUTH")) {}

Connections::~Connections() = default;

void Connections::LoadCertificates() {
  if (tls_.ok() && (*tls_ == nullptr || !(*tls_)->IsOutdated())) return;
  server::ServerConfig config;
  config.directory = Variable("TLS");
  config.tls.replication = !config.directory.empty();
  config.tls.cert_file = "tls.crt";
  config.tls.key_file = "tls.key";
  config.tls.ca_cert_file = "ca.crt";
  tls_ = server::TlsContext::Load(config);
}

absl::Status Connections::Connect(const Address& address, Link* link) const {
  if (link->socket != nullptr && link->reusable && !link->socket->PeerClosed())
    return absl::OkStatus();
  link->socket = nullptr;
  if (!tls_.ok()) return absl::InvalidArgumentError(tls_.status().message());
  const auto fixed = fixed_ips_.find(address.host);
  const auto ip = Resolve(fixed == fixed_ips_.end() ? address.host : fixed->second);
  if (!ip.ok()) return ip.status();
  auto socket = std::make_unique<server::BlockingSocket>();
  if (!socket->Connect(*ip, address.port, tls_->get(), kConnectTimeout))
    return absl::UnavailableError(*tls_ == nullptr ? "cannot connect" : "cannot connect with TLS");
  link->socket = std::move(socket);
  link->ip = *ip;
  // The queries show whether it was needed and accepted.
  if (!password_.empty()) link->Exchange({{"AUTH", password_}}, kQueryTimeout);
  return absl::OkStatus();
}

absl::StatusOr<Node> Connections::Query(const Address& address, bool with_migrations,
                                        Link* link) const {
  const Instant began = server::MonotonicNow();
  const absl::Status connected = Connect(address, link);
  absl::StatusOr<Node> node =
      connected.ok()
          ? ParseNode(address, link->ip, link->Exchange(Queries(with_migrations), kQueryTimeout))
          : connected;
  link->timed_out = link->socket == nullptr && server::MonotonicNow() - began >= kConnectTimeout;
  // A name that has led to another node must be looked up again.
  link->reusable = node.ok() && (node->self.hostname == address.host || link->ip == address.host);
  return node;
}

absl::StatusOr<Node> Connections::ObserveOne(const Address& address) {
  LoadCertificates();
  Link link;
  return Query(address, false, &link);
}

Observation Connections::Observe(const Wanted& wanted, const Memory& memory) {
  LoadCertificates();
  Observation observed;
  for (std::vector<Address> batch;
       !(batch = AddressesToObserve(wanted, observed, memory)).empty();) {
    for (const Address& address : batch) {
      links_.try_emplace(address, std::make_unique<Link>());
      observed.nodes.try_emplace(address);
    }
    // In parallel, so that silent nodes cost one timeout together.
    std::atomic<size_t> next = 0;
    const auto work = [&] {
      for (size_t i = next++; i < batch.size(); i = next++) {
        observed.nodes.at(batch[i]) =
            Query(batch[i], wanted.assigns_slots(), links_.at(batch[i]).get());
      }
    };
    std::vector<std::thread> threads(std::min(batch.size(), kMaxThreads) - 1);
    for (std::thread& thread : threads) thread = std::thread(work);
    work();
    for (std::thread& thread : threads) thread.join();
  }
  std::erase_if(links_, [&](const auto& link) { return !observed.nodes.contains(link.first); });
  return observed;
}

bool Connections::TimedOut(const Address& address) const {
  return links_.contains(address) && links_.at(address)->timed_out;
}

std::string Connections::Run(const std::vector<Command>& commands,
                             std::optional<Instant> deadline) {
  StepRun run(commands, password_);
  while (const std::optional<Request> request = run.Next()) {
    if (deadline && server::MonotonicNow() > *deadline) return "the step has run out of time";
    Sleep(request->delay);
    const auto replies = links_.at(request->node)->Exchange({request->arguments}, request->timeout);
    run.OnReply(replies.empty() ? nullptr : &replies.front());
  }
  return run.error();
}

}  // namespace gossamer::reconcile
