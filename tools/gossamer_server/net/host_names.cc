#include "tools/gossamer_server/net/host_names.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "asio/ip/tcp.hpp"
#include "asio/post.hpp"

namespace gossamer::server {
namespace {

using Resolver = asio::ip::tcp::resolver;

IpAddresses AddressesOf(const Resolver::results_type& results) {
  IpAddresses addresses;
  for (const auto& result : results) {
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
  asio::io_context io;
  return AddressesOf(Resolver(io).resolve(host, "", error));
}

void HostNames::Resolve(const std::string& host, Done done) {
  asio::post(io_, [this, host, done = std::move(done)] {
    const auto resolver = std::make_shared<Resolver>(io_);
    resolver->async_resolve(
        host, "",
        [this, resolver, host, done](const std::error_code& error,
                                     const Resolver::results_type& results) {
          IpAddresses addresses = AddressesOf(results);
          if (addresses.empty()) {
            return done(absl::UnavailableError("cannot resolve " + host + ": " + error.message()));
          }
          Order(host, &addresses);
          done(std::move(addresses));
        });
  });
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
