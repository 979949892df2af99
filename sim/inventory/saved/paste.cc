#include "sim/inventory/saved/paste.h"

#include <algorithm>

#include "core/base/strings.h"

namespace gossamer::sim::saved {
namespace {

// Returns 0 for a word that is no ascending range.
uint64_t SlotCountOf(std::string_view range) {
  uint64_t first = 0;
  uint64_t last = 0;
  const size_t dash = range.find('-');
  const bool valid = ParseU64(range.substr(0, dash), &first) &&
                     ParseU64(dash == range.npos ? range : range.substr(dash + 1), &last);
  return valid && first <= last ? std::min<uint64_t>(last - first, kSlots) + 1 : 0;
}

}  // namespace

bool IsOneOf(std::string_view word, std::initializer_list<std::string_view> words) {
  return std::ranges::find(words, word) != words.end();
}

std::string_view Trim(std::string_view text, std::string_view characters) {
  const size_t first = text.find_first_not_of(characters);
  if (first == text.npos) return "";
  return text.substr(first, text.find_last_not_of(characters) + 1 - first);
}

bool IsNumber(std::string_view word) {
  uint64_t ignored = 0;
  return ParseU64(word, &ignored);
}

bool IsSlotRange(std::string_view word) {
  const size_t dash = word.find('-');
  return IsNumber(word.substr(0, dash)) && (dash == word.npos || IsNumber(word.substr(dash + 1)));
}

bool IsWholeSlotEntry(std::string_view word) {
  return word.starts_with('[') ? word.ends_with(']') : SlotCountOf(word) > 0;
}

bool IsEllipsis(std::string_view word) { return word.size() > 2 && Trim(word, ".…[]() ").empty(); }

bool IsLoopback(std::string_view host) { return IsOneOf(host, {"127.0.0.1", "::1", "localhost"}); }

bool IsMyself(const ListedNode& node) { return node.flags.contains("myself"); }

bool IsReplica(const ListedNode& node) {
  return node.flags.contains("slave") || node.flags.contains("replica");
}

bool ListsAllSlots(const Listing& listing) {
  uint64_t count = 0;
  for (const ListedNode& node : listing.nodes) {
    for (const std::string& range : node.slots) count += SlotCountOf(range);
  }
  return count >= kSlots;
}

AddressParts SplitAddress(std::string_view address) {
  AddressParts parts;
  parts.host = address.substr(0, address.find(','));
  parts.rest = address.substr(parts.host.size());
  if (const size_t at = parts.host.find('@'); at != address.npos) {
    parts.bus = parts.host.substr(at + 1);
    parts.host = parts.host.substr(0, at);
  }
  if (const size_t colon = parts.host.rfind(':'); colon != address.npos) {
    parts.port = parts.host.substr(colon + 1);
    parts.host = parts.host.substr(0, colon);
  }
  return parts;
}

}  // namespace gossamer::sim::saved
