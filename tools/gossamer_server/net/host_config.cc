#include "tools/gossamer_server/net/host_config.h"

#include "tools/gossamer_server/net/host_names.h"
#include "tools/gossamer_server/os/crash_report.h"

namespace gossamer::server {

absl::Status LoadTls(HostConfig* config) {
  const auto context = TlsContext::Load(*config);
  if (context.ok()) config->tls_context = *context;
  return context.status();
}

std::future<SourceAddresses> ResolveSource(const std::string& host) {
  const auto lookup = std::make_shared<std::packaged_task<SourceAddresses()>>([host] {
    SourceAddresses source;
    for (const asio::ip::address& address : ResolveNow(host)) {
      std::string& first = address.is_v6() ? source.ipv6 : source.ipv4;
      if (first.empty()) first = address.to_string();
    }
    return source;
  });
  std::future<SourceAddresses> result = lookup->get_future();
  std::error_code is_name;
  asio::ip::make_address(host, is_name);
  if (!is_name || host.empty() || !StartThread([lookup] { (*lookup)(); }).ok()) (*lookup)();
  return result;
}

}  // namespace gossamer::server
