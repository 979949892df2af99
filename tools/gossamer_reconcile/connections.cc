#include "tools/gossamer_reconcile/connections.h"

#include <algorithm>
#include <atomic>
#include <functional>
#include <system_error>
#include <thread>
#include <utility>

#include "core/cluster/text/ip_literal.h"
#include "core/reconcile/passwords.h"
#include "core/reconcile/step_run.h"
#include "tools/gossamer_reconcile/system.h"
#include "tools/os/net/connection.h"
#include "tools/os/server_clock.h"

namespace gossamer::reconcile {
namespace {

constexpr Duration kConnectTimeout = Seconds(2);
constexpr Duration kQueryTimeout = Seconds(5);
constexpr size_t kMaxThreads = 16;

// Unlike a call of getaddrinfo, a program can be stopped when DNS does not answer.
absl::StatusOr<std::string> Resolve(const std::string& host) {
  if (CanonicalIp(host)) return host;
  absl::Status unknown = absl::UnavailableError("its name has no address");
  if (host.starts_with('-')) return unknown;
  const auto lines = RunProgram({"getent", "ahosts", host}, "", kQueryTimeout);
  if (!lines.ok()) return absl::IsUnavailable(lines.status()) ? unknown : lines.status();
  const std::optional<std::string> ip = CanonicalIp(lines->substr(0, lines->find_first_of(" \n")));
  if (!ip) return unknown;
  return *ip;
}

// Runs `work` on this thread and on up to `count` - 1 others, and waits for all of them.
void RunOnThreads(size_t count, const std::function<void()>& work) {
  std::vector<std::jthread> threads;
  while (threads.size() + 1 < count) {
    try {
      threads.emplace_back(work);
    } catch (const std::system_error&) {
      break;  // The threads that exist, and this one, do the work.
    }
  }
  work();
}

}  // namespace

struct Connections::Link {
  // Returns a reply to each command, or none and closes the connection. It never connects: a step
  // is meant for the process that was observed, and another one may have its address by now.
  std::vector<resp::Reply> Exchange(const std::vector<Arguments>& commands, Duration timeout) {
    if (connection == nullptr) return {};
    auto replies = connection->Call(commands, timeout);
    if (replies) return *std::move(replies);
    connection = nullptr;
    failure = replies.error().kind;
    return {};
  }

  std::unique_ptr<net::Connection> connection;
  std::optional<net::Error::Kind> failure;  // why there is no connection
  std::string ip;
  bool reusable = false;
};

Connections::Connections(std::map<std::string, std::string> fixed_ips)
    : fixed_ips_(std::move(fixed_ips)) {}

Connections::~Connections() = default;

void Connections::LoadCertificates() {
  const std::string directory = Variable("TLS");
  if (directory.empty()) {
    tls_ = std::optional<net::TlsContext>();
    return;
  }
  net::TlsOptions options;
  options.ca_file = directory + "/ca.crt";
  options.certificate_file = directory + "/tls.crt";
  options.key_file = directory + "/tls.key";
  // They are read first, so that a file that changes during the load is loaded again.
  std::string files =
      FileText(options.ca_file) + FileText(options.certificate_file) + FileText(options.key_file);
  if (tls_.ok() && files == tls_files_) return;
  tls_files_ = std::move(files);
  if (auto loaded = net::TlsContext::Load(options)) {
    tls_ = std::optional(*std::move(loaded));
  } else {
    tls_ = absl::InvalidArgumentError("cannot load '" + loaded.error().path +
                                      "': " + loaded.error().cause);
  }
}

absl::Status Connections::Connect(const Address& address, Link* link) const {
  if (link->connection != nullptr && link->reusable && !link->connection->IsClosed())
    return absl::OkStatus();
  link->connection = nullptr;
  link->failure.reset();
  if (!tls_.ok()) return tls_.status();
  const auto fixed = fixed_ips_.find(address.host);
  const Instant began = server::MonotonicNow();
  const auto ip = Resolve(fixed == fixed_ips_.end() ? address.host : fixed->second);
  if (!ip.ok()) {
    // RunProgram reports a program that it has stopped like one that has failed.
    if (server::MonotonicNow() - began >= kConnectTimeout)
      link->failure = net::Error::Kind::kTimedOut;
    return ip.status();
  }
  const net::TlsContext* const tls = tls_->has_value() ? &**tls_ : nullptr;
  auto opened = net::Connection::Open({*ip, address.port}, tls, kConnectTimeout);
  if (!opened) {
    link->failure = opened.error().kind;
    return absl::UnavailableError(tls == nullptr ? "cannot connect" : "cannot connect with TLS");
  }
  link->connection = *std::move(opened);
  link->ip = *ip;
  // The queries show whether it was needed and accepted.
  for (const std::string& password : passwords_) {
    const auto replies = link->Exchange({{"AUTH", password}}, kQueryTimeout);
    if (replies.empty() || replies[0].kind != resp::Reply::Kind::kError) break;
  }
  return absl::OkStatus();
}

absl::StatusOr<Node> Connections::Query(const Address& address, bool for_job, Link* link) const {
  const absl::Status connected = Connect(address, link);
  absl::StatusOr<Node> node =
      connected.ok() ? ParseNode(address, link->ip, link->Exchange(Queries(for_job), kQueryTimeout))
                     : connected;
  if (!node.ok() && link->failure == net::Error::Kind::kTimedOut)
    node = absl::DeadlineExceededError(node.status().message());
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
    RunOnThreads(std::min(batch.size(), kMaxThreads), [&] {
      for (size_t i = next++; i < batch.size(); i = next++) {
        observed.nodes.at(batch[i]) =
            Query(batch[i], wanted.assigns_slots(), links_.at(batch[i]).get());
      }
    });
  }
  // The seed may have any name, and the claim of a job needs a connection that lasts.
  if (wanted.seed && links_.contains(*wanted.seed) && observed.nodes.contains(*wanted.seed))
    links_.at(*wanted.seed)->reusable = observed.nodes.at(*wanted.seed).ok();
  std::erase_if(links_, [&](const auto& link) { return !observed.nodes.contains(link.first); });
  return observed;
}

std::string Connections::Run(const std::vector<Command>& commands, const Observation& observed,
                             std::optional<Instant> deadline) {
  StepRun run(commands, CommonPassword(passwords_, observed));
  while (const std::optional<Request> request = run.Next()) {
    if (deadline && server::MonotonicNow() > *deadline) return "the step has run out of time";
    Sleep(request->delay);
    const auto replies = links_.at(request->node)->Exchange({request->arguments}, request->timeout);
    run.OnReply(replies.empty() ? nullptr : &replies.front());
  }
  return run.error();
}

}  // namespace gossamer::reconcile
