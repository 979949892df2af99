#include "sim/inventory/saved/listing_text.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>

#include "core/base/strings.h"
#include "core/base/words.h"
#include "core/cluster/text/ip_literal.h"
#include "core/cluster/text/node_line.h"
#include "sim/scenario/layout/address_mask.h"

namespace gossamer::sim::saved {
namespace {

std::string ReadableHost(const AddressParts& parts) {
  const std::string_view literal = Trim(parts.host, "[]");
  if (CanonicalIp(literal)) {
    // With their ports masked, the nodes of one machine would seem to have the same address.
    return std::string(literal) + (IsNumber(parts.port) ? "" : "-x");
  }
  const bool fits = parts.host.size() < IpText::kBytes && IsPlainIp(parts.host);
  // A scenario would read the mask ${IP} as a variable.
  return fits && !parts.host.contains("${") ? std::string(parts.host) : AsHostName(parts.host);
}

std::string ReadableAddress(std::string_view address) {
  constexpr uint64_t kMaxPortWithDefaultBus = 55535;
  const AddressParts parts = SplitAddress(address);
  uint64_t port = 6379;
  ParseU64(parts.port, &port);
  std::string out = ReadableHost(parts) + ":" + std::to_string(port);
  if (IsNumber(parts.bus)) {
    out += "@" + std::string(parts.bus);
  } else if (port > kMaxPortWithDefaultBus) {
    out += "@" + std::to_string(port - kMaxPortWithDefaultBus);
  }
  if (parts.rest.empty()) return out;
  const size_t end = std::min(parts.rest.find(',', 1), parts.rest.size());
  out += "," + AsHostName(parts.rest.substr(1, end - 1));
  for (const std::string_view field : SplitWords(parts.rest.substr(end), ",")) {
    // Other servers have fields of their own, and a shard ID can be masked like a node ID.
    const std::string_view name = field.substr(0, field.find('='));
    const std::string_view value = field.substr(field.find('=') + 1);
    const bool valid = name == "shard-id" ? ShardId::Parse(value).has_value() : IsPlainText(value);
    if (valid && ValueNamed<AuxField>(name)) {
      out += "," + std::string(field);
    }
  }
  return out;
}

}  // namespace

Lines NodeLinesOf(const Listing& listing) {
  Lines lines;
  std::map<std::string_view, size_t> epochs;
  for (const ListedNode& node : listing.nodes) {
    std::string epoch = node.epoch;
    if (listing.format != Format::kNodes) {
      const std::string& shard = node.primary == "-" ? node.id : node.primary;
      epoch = std::to_string(epochs.emplace(shard, epochs.size() + 1).first->second);
    }
    std::string text = Joined(Words{node.id, ReadableAddress(node.address), node.flags,
                                    node.primary, node.times, epoch, node.link},
                              " ");
    for (const std::string& slots : node.slots) text += " " + slots;
    lines.push_back({node.line, std::move(text)});
  }
  if (!listing.vars.text.empty()) lines.push_back(listing.vars);
  return lines;
}

}  // namespace gossamer::sim::saved
