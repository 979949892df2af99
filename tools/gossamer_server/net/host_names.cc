#include "tools/gossamer_server/net/host_names.h"

#include <algorithm>
#include <memory>
#include <mutex>
#include <utility>

#include "asio/ip/tcp.hpp"
#include "asio/post.hpp"
#include "tools/gossamer_server/os/crash_report.h"

namespace gossamer::server {
namespace {

using Resolver = asio::ip::tcp::resolver;

IpAddresses LookUpHost(const std::string& host, std::error_code* error) {
  asio::io_context io;
  IpAddresses addresses;
  for (const auto& result : Resolver(io).resolve(host, "", *error)) {
    const asio::ip::address address = result.endpoint().address();
    if (std::ranges::count(addresses, address) == 0) addresses.push_back(address);
  }
  return addresses;
}

}  // namespace

IpAddresses ResolveNow(const std::string& host) {
  std::error_code error;
  const asio::ip::address address = asio::ip::make_address(host, error);
  if (!error) return {address};
  if (host.empty()) return {};
  return LookUpHost(host, &error);
}

// Tells the threads whether their results are still wanted.
struct HostNames::Lifetime {
  std::mutex mutex;
  bool ended = false;
};

HostNames::HostNames(asio::io_context* io) : io_(*io), lifetime_(std::make_shared<Lifetime>()) {}

HostNames::~HostNames() {
  const std::scoped_lock lock(lifetime_->mutex);
  lifetime_->ended = true;
}

void HostNames::Resolve(const std::string& host, Done done) {
  asio::post(io_, [this, host, done = std::move(done)] {
    if (!waiting_.contains(host)) queued_.push_back(host);
    waiting_[host].push_back(done);
    StartLookups();
  });
}

void HostNames::StartLookups() {
  constexpr size_t kMaxThreads = 32;
  for (; !queued_.empty() && waiting_.size() - queued_.size() < kMaxThreads; queued_.pop_front()) {
    const absl::Status started = StartThread([this, lifetime = lifetime_, host = queued_.front()] {
      std::error_code error;
      const IpAddresses addresses = LookUpHost(host, &error);
      const std::scoped_lock lock(lifetime->mutex);
      if (!lifetime->ended) asio::post(io_, [=, this] { Finish(host, addresses, error); });
    });
    if (started.ok()) continue;
    asio::post(io_, [this, host = queued_.front()] {
      Finish(host, {}, std::make_error_code(std::errc::resource_unavailable_try_again));
    });
  }
}

void HostNames::Finish(const std::string& host, const IpAddresses& addresses,
                       const std::error_code& error) {
  const auto waiting = waiting_.extract(host);
  StartLookups();
  absl::StatusOr<IpAddresses> result = addresses;
  if (addresses.empty()) {
    result = absl::UnavailableError("cannot resolve " + host + ": " + error.message());
  } else {
    Order(host, &*result);
  }
  for (const Done& done : waiting.mapped()) done(result);
}

void HostNames::Order(const std::string& host, IpAddresses* addresses) {
  // Names come and go with the nodes, and the order is only a hint.
  constexpr size_t kMaxHosts = 20000;
  if (first_.size() >= kMaxHosts) first_.clear();
  asio::ip::address& first = first_[host];
  std::rotate(addresses->begin(), std::ranges::find(*addresses, first), addresses->end());
  first = (*addresses)[1 % addresses->size()];
}

void HostNames::NoteConnected(const std::string& host, const asio::ip::address& address) {
  asio::post(io_, [this, host, address] { first_[host] = address; });
}

}  // namespace gossamer::server
