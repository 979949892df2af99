#include "sim/inventory/describe/cluster_address.h"

#include <algorithm>
#include <charconv>

#include "absl/strings/ascii.h"
#include "core/base/strings.h"
#include "core/cluster/text/ip_literal.h"

namespace gossamer::sim {
namespace {

constexpr std::string_view kSchemeEnd = "://";
constexpr uint16_t kDefaultClientPort = 6379;

UnitError AddressError(std::string message) {
  return {std::move(message),
          "expected HOST:PORT, [IPV6]:PORT or redis://[[USER:]PASSWORD@]HOST[:PORT]"};
}

std::optional<std::string> PercentDecoded(std::string_view text) {
  std::string out;
  for (size_t i = 0; i < text.size(); ++i) {
    if (text[i] != '%') {
      out += text[i];
      continue;
    }
    if (text.size() - i < 3) return std::nullopt;
    uint8_t byte = 0;
    const char* end = text.data() + i + 3;
    if (std::from_chars(end - 2, end, byte, 16).ptr != end) return std::nullopt;
    out += static_cast<char>(byte);
    i += 2;
  }
  return out;
}

bool IsHostCharacter(char c) {
  return absl::ascii_isalnum(static_cast<unsigned char>(c)) || c == '.' || c == '-' || c == '_';
}

// Keeps address.port if the text has no port and that is not 0.
Parsed<ClusterAddress> WithHostAndPort(std::string_view text, ClusterAddress address) {
  constexpr size_t kLongestHost = 253;
  if (text.starts_with('[')) {
    const size_t close = text.find(']');
    if (close == std::string_view::npos || !CanonicalIp(text.substr(1, close - 1))) {
      return AddressError("there is no IPv6 address between the brackets");
    }
    address.host = text.substr(1, close - 1);
    text.remove_prefix(close + 1);
  } else {
    if (std::ranges::count(text, ':') > 1) return AddressError("an IPv6 address needs brackets");
    address.host = text.substr(0, text.find(':'));
    text.remove_prefix(address.host.size());
    if (address.host.empty() || address.host.size() > kLongestHost ||
        !std::ranges::all_of(address.host, IsHostCharacter)) {
      return AddressError("the address has no valid host");
    }
  }
  if (text.empty()) {
    if (address.port == 0) return AddressError("the address has no port");
    return address;
  }
  uint64_t port = 0;
  if (!text.starts_with(':') || !ParseU64(text.substr(1), &port) || port == 0 || port > 65535) {
    return AddressError("the port is no number from 1 to 65535");
  }
  address.port = static_cast<uint16_t>(port);
  return address;
}

}  // namespace

bool LooksLikeAddress(std::string_view text) {
  if (text.find(kSchemeEnd) != std::string_view::npos || CanonicalIp(text)) return true;
  if (WithoutCredentials(text) != text) return true;
  return text.find(':') != std::string_view::npos && text.find('/') == std::string_view::npos;
}

Parsed<ClusterAddress> ParseClusterAddress(std::string_view text) {
  ClusterAddress address;
  const size_t scheme_end = text.find(kSchemeEnd);
  if (scheme_end == std::string_view::npos) {
    const size_t at = text.find('@');
    if (at == std::string_view::npos) {
      if (text.contains(',')) return AddressError("this is a list, but one node is enough");
      return WithHostAndPort(text, address);
    }
    // CLUSTER NODES appends the bus port.
    if (uint64_t bus_port = 0; ParseU64(text.substr(at + 1), &bus_port))
      return WithHostAndPort(text.substr(0, at), address);
    return AddressError("only a URI can have a user or a password");
  }
  const std::string scheme = Lower(text.substr(0, scheme_end));
  address.tls = scheme == "rediss" || scheme == "valkeys";
  if (!address.tls && scheme != "redis" && scheme != "valkey") {
    return UnitError{"the URI has an unknown scheme", "expected redis, rediss, valkey or valkeys"};
  }
  text.remove_prefix(scheme_end + kSchemeEnd.size());
  // The last '@' counts, so that passwords work whose '@' or '/' is not percent-encoded.
  if (const size_t at = text.rfind('@'); at != std::string_view::npos) {
    const std::string_view credentials = text.substr(0, at);
    const size_t colon = credentials.find(':');
    const bool has_user = colon != std::string_view::npos;
    const auto user = PercentDecoded(has_user ? credentials.substr(0, colon) : "");
    address.password = PercentDecoded(has_user ? credentials.substr(colon + 1) : credentials);
    if (!user || !address.password) {
      return UnitError{"the user or password in the URI has a '%' without two hex digits",
                       "write %25 for a percent sign"};
    }
    address.user = *user;
    text.remove_prefix(at + 1);
  }
  const size_t path = std::min(text.find_first_of("/?"), text.size());
  if (const std::string_view rest = text.substr(path);
      !rest.empty() && rest != "/" && rest != "/0") {
    return AddressError("the URI has a query or a database other than 0");
  }
  address.port = kDefaultClientPort;
  return WithHostAndPort(text.substr(0, path), address);
}

std::string HostAndPort(std::string_view host, uint16_t port) {
  const bool ipv6 = host.find(':') != std::string_view::npos;
  return (ipv6 ? "[" + std::string(host) + "]" : std::string(host)) + ":" + std::to_string(port);
}

std::string WithoutCredentials(std::string_view text) {
  const size_t scheme_end = text.find(kSchemeEnd);
  const size_t at = text.rfind('@');
  if (scheme_end == std::string_view::npos || scheme_end > at) {
    const bool has_password = at != std::string_view::npos && text.find(':') < at;
    return has_password ? "***" + std::string(text.substr(at)) : std::string(text);
  }
  const size_t begin = scheme_end + kSchemeEnd.size();
  std::string out(text.substr(0, begin));
  // With both, either one may be a character of the password.
  const size_t query = text.find('?', begin);
  if (at != std::string_view::npos && query < at) return out + "***";
  if (at != std::string_view::npos) out += "***";
  const size_t rest = at == std::string_view::npos ? begin : at;
  out += text.substr(rest, query - rest);
  return query == std::string_view::npos ? out : out + "?***";
}

}  // namespace gossamer::sim
