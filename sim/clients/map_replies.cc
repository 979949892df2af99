#include "sim/clients/map_replies.h"

#include <algorithm>
#include <map>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "core/base/integer_text.h"
#include "core/base/strings.h"
#include "core/base/utf8.h"

namespace gossamer::sim {
namespace {

using SlotsByNode = std::map<std::string, SlotSet, std::less<>>;  // by ID; no set is empty

bool IsSlotRange(int64_t first, int64_t last) {
  return 0 <= first && first <= last && last < kSlots;
}

SlotRange RangeOf(int64_t first, int64_t last) {
  return {static_cast<Slot>(first), static_cast<Slot>(last)};
}

// An entry of CLUSTER SLOTS is: first slot, last slot, primary, replicas. A node is: host, port,
// ID.
bool IsSlotsEntry(const resp::Reply& entry) {
  return entry.items.size() >= 3 && IsSlotRange(entry.items[0].integer, entry.items[1].integer) &&
         std::all_of(entry.items.begin() + 2, entry.items.end(),
                     [](const resp::Reply& node) { return node.items.size() >= 3; });
}

// RESP2 sends a map as a flat array.
const resp::Reply& MapValue(const resp::Reply& map, std::string_view name) {
  static const resp::Reply kMissing;
  for (size_t i = 0; i + 1 < map.items.size(); i += 2) {
    if (map.items[i].text == name) return map.items[i + 1];
  }
  return kMissing;
}

std::vector<std::vector<std::string_view>> NodeLines(const resp::Reply& nodes) {
  std::vector<std::vector<std::string_view>> lines;
  for (const std::string_view line : SplitWords(nodes.text, "\r\n")) {
    if (lines.emplace_back(SplitWords(line)).size() < 8) lines.pop_back();
  }
  return lines;
}

SlotsByNode OwnersInNodes(const resp::Reply& nodes) {
  SlotsByNode owners;
  for (const std::vector<std::string_view>& fields : NodeLines(nodes)) {
    for (size_t i = 8; i < fields.size(); ++i) {
      const size_t dash = fields[i].find('-');
      const int64_t first = ParseInteger(fields[i].substr(0, dash)).value_or(-1);
      const int64_t last = dash == std::string_view::npos
                               ? first
                               : ParseInteger(fields[i].substr(dash + 1)).value_or(-1);
      if (IsSlotRange(first, last)) owners[std::string(fields[0])].SetRange(RangeOf(first, last));
    }
  }
  return owners;
}

std::string Disagreement(const char* command, const SlotsByNode& in_reply,
                         const SlotsByNode& in_nodes) {
  for (const bool extra : {true, false}) {
    const SlotsByNode& other = extra ? in_nodes : in_reply;
    for (auto [id, slots] : extra ? in_reply : in_nodes) {
      if (other.contains(id)) slots -= other.at(id);
      if (slots.empty()) continue;
      return absl::StrCat("CLUSTER ", command, " and CLUSTER NODES disagree; only ",
                          extra ? command : "NODES", " gives slot ", slots.Ranges().front().first,
                          " to ", EscapeBytes(id.substr(0, 40)));
    }
  }
  return {};
}

}  // namespace

ClientMap ClientMapOf(const MapReplies& replies, const std::string& own_ip,
                      absl::FunctionRef<uint32_t(std::string_view)> address_of) {
  ClientMap map;
  map.owner.assign(kSlots, kNoServer);
  std::map<std::string_view, uint16_t> ips;  // by ID
  for (const std::vector<std::string_view>& fields : NodeLines(replies.nodes)) {
    std::string address(fields[1].substr(0, fields[1].find('@')));
    // A node learns its own address from its first peer.
    if (address.starts_with(':') && fields[2].starts_with("myself")) address.insert(0, own_ip);
    const auto ip = static_cast<uint16_t>(address_of(address));
    if (ip != kNoServer) map.members.push_back(ips[fields[0]] = ip);
  }
  std::ranges::sort(map.members);
  const auto add = [&](const resp::Reply& node) {
    const uint16_t ip = ips.try_emplace(node.items[2].text, kNoServer).first->second;
    auto address = static_cast<uint16_t>(
        address_of(absl::StrCat(node.items[0].text, ":", node.items[1].integer)));
    if (address == kNoServer) address = ip;
    if (address != ip) map.ip_of[address] = ip;
    if (address != kNoServer && std::ranges::count(map.nodes, address) == 0)
      map.nodes.push_back(address);
    return address;
  };
  for (const resp::Reply& entry : replies.slots.items) {
    const uint16_t primary = IsSlotsEntry(entry) ? add(entry.items[2]) : kNoServer;
    if (primary == kNoServer) continue;
    FillRange(RangeOf(entry.items[0].integer, entry.items[1].integer), primary, &map.owner);
    std::vector<uint16_t>& replicas = map.replicas[primary] = {};
    for (size_t i = 3; i < entry.items.size(); ++i) replicas.push_back(add(entry.items[i]));
    std::erase(replicas, kNoServer);
  }
  return map;
}

bool SameOwners(const resp::Reply& nodes, const resp::Reply& other_nodes) {
  return OwnersInNodes(nodes) == OwnersInNodes(other_nodes);
}

std::string SlotsDisagreement(const MapReplies& replies) {
  SlotsByNode owners;
  for (const resp::Reply& entry : replies.slots.items) {
    if (!IsSlotsEntry(entry))
      return "CLUSTER SLOTS has a malformed entry; expected two slots and nodes";
    owners[entry.items[2].items[2].text].SetRange(
        RangeOf(entry.items[0].integer, entry.items[1].integer));
  }
  return Disagreement("SLOTS", owners, OwnersInNodes(replies.nodes));
}

std::string ShardsDisagreement(const MapReplies& replies) {
  const SlotsByNode in_nodes = OwnersInNodes(replies.nodes);
  SlotsByNode owners;
  for (const resp::Reply& shard : replies.shards.items) {
    // A shard also lists its former primaries as such until they return.
    std::vector<std::string> primaries;
    for (const resp::Reply& node : MapValue(shard, "nodes").items) {
      if (in_nodes.contains(MapValue(node, "id").text))
        primaries.push_back(MapValue(node, "id").text);
    }
    // The reply cannot express a shard whose slots have two owners.
    if (primaries.size() > 1) {
      for (const std::string& id : primaries) owners[id] = in_nodes.at(id);
      continue;
    }
    const std::vector<resp::Reply>& bounds = MapValue(shard, "slots").items;
    for (size_t i = 0; i + 1 < bounds.size(); i += 2) {
      if (!IsSlotRange(bounds[i].integer, bounds[i + 1].integer)) continue;
      owners[primaries.empty() ? "another shard" : primaries.front()].SetRange(
          RangeOf(bounds[i].integer, bounds[i + 1].integer));
    }
  }
  return Disagreement("SHARDS", owners, in_nodes);
}

}  // namespace gossamer::sim
