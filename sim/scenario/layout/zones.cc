#include "sim/scenario/layout/zones.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_replace.h"
#include "core/base/strings.h"
#include "core/base/utf8.h"
#include "core/cluster/text/ip_literal.h"
#include "sim/scenario/layout/layout.h"

namespace gossamer::sim {
namespace {

constexpr size_t kMaxSuggested = 9;
// Longer prefixes part machines, not zones.
constexpr size_t kLongestV4 = 24;
constexpr size_t kLongestV6 = 64;
constexpr size_t kShortest = 8;

bool SamePrefix(std::string_view a, std::string_view b, size_t bits) {
  if (a.size() != b.size() || bits > a.size() * 8) return false;
  if (a.substr(0, bits / 8) != b.substr(0, bits / 8)) return false;
  const size_t rest = bits % 8;
  if (rest == 0) return true;
  const int differs =
      static_cast<unsigned char>(a[bits / 8]) ^ static_cast<unsigned char>(b[bits / 8]);
  return differs >> (8 - rest) == 0;
}

// `*` stands for any characters.
bool Fits(std::string_view text, std::string_view pattern) {
  const size_t star = pattern.find('*');
  if (star == std::string_view::npos) return text == pattern;
  if (text.substr(0, star) != pattern.substr(0, star)) return false;
  text.remove_prefix(star);
  pattern.remove_prefix(star + 1);
  if (pattern.find('*') == std::string_view::npos) return text.ends_with(pattern);
  const std::string_view next = pattern.substr(0, pattern.find('*'));
  const size_t at = text.find(next);
  return at != std::string_view::npos && Fits(text.substr(at), pattern);
}

std::string AddressOf(const NodesConfNode& node) {
  return std::string(node.address.endpoint.ip.view()) + ":" +
         std::to_string(node.address.endpoint.port);
}

// Returns the first bits of an address; the others are zero.
std::string Masked(std::string address, size_t bits) {
  for (size_t i = 0; i < address.size(); ++i) {
    const size_t kept = std::min<size_t>(bits > i * 8 ? bits - i * 8 : 0, 8);
    address[i] = static_cast<char>(static_cast<unsigned char>(address[i]) & (0xff00 >> kept));
  }
  return address;
}

struct Placed {
  std::string address;
  int64_t shard = 0;
};

// Returns the beginnings of the addresses, of so many bits, when (nearly) all shards are spread
// over them.
std::set<std::string> RangesOf(const std::vector<Placed>& nodes, size_t bits) {
  std::set<std::string> ranges;
  std::map<int64_t, std::vector<std::string>> by_shard;
  for (const Placed& node : nodes) {
    const std::string range = Masked(node.address, bits);
    ranges.insert(range);
    by_shard[node.shard].push_back(range);
  }
  size_t spread = 0;
  size_t together = 0;
  for (auto& [shard, own] : by_shard) {
    if (own.size() < 2) continue;
    std::sort(own.begin(), own.end());
    (std::adjacent_find(own.begin(), own.end()) == own.end() ? spread : together) += 1;
  }
  const bool good =
      ranges.size() >= 2 && ranges.size() <= kMaxSuggested && spread > 0 && spread >= together * 4;
  return good ? ranges : std::set<std::string>();
}

}  // namespace

bool IsMember(const NodesConfNode& node, std::string_view member) {
  const std::string_view ip = node.address.endpoint.ip.view();
  const size_t slash = member.find('/');
  uint64_t bits = 0;
  if (slash != std::string_view::npos && ParseU64(member.substr(slash + 1), &bits)) {
    const std::optional<std::string> range = IpBytes(member.substr(0, slash));
    const std::optional<std::string> own = IpBytes(ip);
    return range && own && SamePrefix(*range, *own, bits);
  }
  if (member.find('*') == std::string_view::npos) return member == ip || IsCalled(node, member);
  return Fits(ip, member) || Fits(node.address.hostname, member) ||
         Fits(node.address.human_nodename, member);
}

std::string GroupNodes(const std::vector<ZoneMembers>& groups, std::string_view noun,
                       const NodesConf& layout, std::vector<std::string>* group_of) {
  const std::string kind(noun);
  const std::string is = kind == "host" ? " on " : " in ";
  group_of->assign(layout.nodes.size(), "");
  for (const auto& [name, members] : groups) {
    for (const std::string& member : members) {
      bool any = false;
      for (size_t i = 0; i < layout.nodes.size(); ++i) {
        const NodesConfNode& node = layout.nodes[i];
        if (!IsMember(node, member)) continue;
        any = true;
        // A list that was right stays valid when one of its nodes becomes a ghost.
        if (!Runs(node)) continue;
        std::string& own = (*group_of)[i];
        if (!own.empty() && own != name) {
          return "node " + AddressOf(node) + " is" + is + kind + " " + own + " and" + is + kind +
                 " " + name;
        }
        own = name;
      }
      if (!any) return "no node is '" + member + "', of " + kind + " " + name;
    }
  }
  for (size_t i = 0; i < layout.nodes.size(); ++i) {
    if (!Runs(layout.nodes[i]) || !(*group_of)[i].empty()) continue;
    return "node " + AddressOf(layout.nodes[i]) + " is" + is + "no " + kind;
  }
  return "";
}

std::string AssignZones(const std::vector<ZoneMembers>& zones, NodesConf* layout) {
  std::vector<std::string> zone_of;
  std::string wrong = GroupNodes(zones, "zone", *layout, &zone_of);
  for (size_t i = 0; wrong.empty() && i < layout->nodes.size(); ++i) {
    NodesConfNode& node = layout->nodes[i];
    if (Runs(node)) node.address.availability_zone = std::move(zone_of[i]);
  }
  return wrong;
}

std::vector<std::string> AnnouncedZones(const NodesConf& layout) {
  std::set<std::string> zones;
  for (const NodesConfNode& node : layout.nodes) {
    if (Runs(node)) zones.insert(node.address.availability_zone);
  }
  if (zones.count("") > 0) return {};
  return {zones.begin(), zones.end()};
}

std::vector<ZoneMembers> ZonesByAddress(const NodesConf& layout) {
  std::vector<Placed> nodes;
  for (const LayoutNode& place : RunningNodes(layout)) {
    const NodesConfNode& node = layout.nodes[place.line];
    const std::optional<std::string> bytes = IpBytes(node.address.endpoint.ip.view());
    if (!bytes || HasSpareIp(node)) return {};
    nodes.push_back({*bytes, place.shard});
    if (bytes->size() != nodes.front().address.size()) return {};
  }
  if (nodes.empty()) return {};
  const size_t longest = nodes.front().address.size() == 4 ? kLongestV4 : kLongestV6;
  std::vector<ZoneMembers> zones;
  for (size_t bits = kShortest; bits <= longest && zones.empty(); ++bits) {
    for (const std::string& range : RangesOf(nodes, bits)) {
      zones.push_back({std::string(1, static_cast<char>('a' + zones.size())),
                       {IpOfBytes(range) + "/" + std::to_string(bits)}});
    }
  }
  return zones;
}

std::string InFlow(const std::string& text) {
  const auto letter = [](char c) {
    return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
  };
  const bool plain =
      !text.empty() && letter(text.front()) && text.back() != ':' && text.back() != ' ' &&
      text.find(": ") == std::string::npos && text.find(" #") == std::string::npos &&
      std::all_of(text.begin(), text.end(), [&](char c) {
        return letter(c) || std::string_view(" ._-:/*%#'=+@").find(c) != std::string_view::npos;
      });
  if (plain && Lower(text) != "null") return text;
  // Only double quotes can hold a control character, such as a newline.
  if (std::ranges::any_of(text, [](char c) { return absl::ascii_iscntrl(c); })) {
    return '"' + EscapeBytes(absl::StrReplaceAll(text, {{"\\", "\\\\"}, {"\"", "\\\""}})) + '"';
  }
  std::string out = "'";
  for (const char c : text) out += c == '\'' ? "''" : std::string(1, c);
  return out + "'";
}

std::string ZonesText(const std::vector<ZoneMembers>& zones) {
  std::string out = "{";
  for (const ZoneMembers& zone : zones) {
    if (out.size() > 1) out += ", ";
    out += InFlow(zone.zone) + ": ";
    if (zone.members.size() > 1) out += "[";
    for (size_t i = 0; i < zone.members.size(); ++i)
      out += (i == 0 ? "" : ", ") + InFlow(zone.members[i]);
    if (zone.members.size() > 1) out += "]";
  }
  return out + "}";
}

std::string ZonesHelp(const NodesConf& layout) {
  const std::string announced = AnnouncedZones(layout).empty() ? "" : "leave zones out, or ";
  return announced +
         "list the nodes of each zone by address range, pattern or address, for example "
         "zones: {a: 10.1.0.0/16, b: [10.2.0.7, '*-b.example.com']}";
}

}  // namespace gossamer::sim
