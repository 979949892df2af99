#include "sim/inventory/saved/cluster_slots.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "core/base/strings.h"
#include "core/cluster/text/ip_literal.h"
#include "sim/inventory/saved/node_ids.h"
#include "sim/inventory/saved/reply_values.h"
#include "sim/scenario/layout/address_mask.h"

namespace gossamer::sim::saved {
namespace {

bool IsMetadataKey(std::string_view word) {
  return IsOneOf(word, {"hostname", "ip", "availability-zone"});
}

// Returns false for a number, a prompt, and the prefix of `--cluster call`.
bool IsNameValue(std::string_view word) {
  const bool prompt = word.ends_with(':') || (word.ends_with('>') && !word.starts_with('<'));
  return !IsNumber(word) && !prompt && word != ReplyValues::kNoValue;
}

bool HasServerAt(ReplyValues* values, size_t at) {
  const std::string_view host = values->Peek(at);
  // The raw form has an empty line for an unknown host.
  if (IsNumber(host)) return NodeName::Parse(values->Peek(at + 1)).has_value();
  if (!IsNameValue(host) || !IsNumber(values->Peek(at + 1))) return false;
  const std::string_view id = values->Peek(at + 2);
  return std::ranges::count(host, '.') > 1 || CanonicalIp(host) || IsAmbiguousMask(host) ||
         NodeName::Parse(id) || id.ends_with("...") || id.starts_with('<');
}

bool HasSlotRange(ReplyValues* values) {
  uint64_t first = 0;
  uint64_t last = 0;
  return ParseU64(values->Peek(), &first) && ParseU64(values->Peek(1), &last) && first <= last &&
         last < kSlots && HasServerAt(values, 2);
}

ListedNode TakeServer(ReplyValues* values) {
  ListedNode node;
  node.line = values->Line();
  std::string host(IsNumber(values->Peek()) ? "" : values->Take());
  const std::string port(values->Take());
  // Redis 3.0 sends no IDs.
  if (IsNameValue(values->Peek()) && !CanonicalIp(values->Peek())) node.id = values->Take();
  if (host == "?") host.clear();
  std::string name;
  while (IsMetadataKey(values->Peek()) && !IsNumber(values->Peek(1))) {
    const std::string_view key = values->Take();
    if (key == "ip" && name.empty()) name = host;
    (key == "ip" ? host : key == "hostname" ? name : node.zone) = values->Take();
  }
  node.address = host + ":" + port + (name.empty() ? "" : "," + name);
  if (IsBlankId(node.id)) {
    node.id = "@" + node.address + (IsAmbiguousMask(host) ? "/" + std::to_string(node.line) : "");
  }
  return node;
}

// Reads the primary and the replicas of a range. `positions` has the nodes in *nodes by ID.
void TakeServers(const std::string& range, ReplyValues* values,
                 std::map<std::string, size_t>* positions, std::vector<ListedNode>* nodes) {
  std::string primary;
  while (HasServerAt(values, 0)) {
    ListedNode node = TakeServer(values);
    node.flags = primary.empty() ? "master" : "slave";
    if (!primary.empty()) node.primary = primary;
    const auto [position, added] = positions->emplace(node.id, nodes->size());
    if (added) nodes->push_back(std::move(node));
    if (!primary.empty()) continue;
    primary = position->first;
    (*nodes)[position->second].slots.push_back(range);
  }
}

}  // namespace

void FindClusterSlots(const Lines& lines, std::vector<Listing>* listings) {
  std::set<std::string> starts;  // of the ranges of the current reply
  std::map<std::string, size_t> positions;
  for (ReplyValues values(lines); !values.AtEnd();) {
    if (!HasSlotRange(&values)) {
      values.Take();
      continue;
    }
    const std::string first(values.Take());
    if (starts.empty() || starts.contains(first)) {
      listings->emplace_back().format = Format::kSlotMap;
      starts.clear();
      positions.clear();
    }
    starts.insert(first);
    TakeServers(first + "-" + std::string(values.Take()), &values, &positions,
                &listings->back().nodes);
  }
}

}  // namespace gossamer::sim::saved
