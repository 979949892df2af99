#include "sim/inventory/saved/node_ids.h"

#include <algorithm>
#include <cstddef>
#include <map>

#include "core/base/strings.h"
#include "core/base/words.h"

namespace gossamer::sim::saved {
namespace {

// A selection with the mouse often misses the first characters of a reply.
constexpr size_t kIdTailLength = 30;

std::string_view HexPrefix(std::string_view id) {
  return id.substr(0, std::min(id.find_first_not_of("0123456789abcdef"), kNameLength));
}

// Names each node that has a blank ID after its address.
void NameBlankNodes(Listing* listing) {
  std::map<std::string, int> uses;
  for (ListedNode& node : listing->nodes) {
    if (!IsBlankId(node.id)) continue;
    const std::string address = node.address.substr(0, kLongestField);
    node.id = "@" + address + "/" + std::to_string(++uses[address]);
  }
}

// A replica's line has the configuration epoch of its primary.
void ReplaceBlankIds(Listing* listing) {
  std::map<std::string, std::vector<const ListedNode*>> by_epoch;
  for (const ListedNode& node : listing->nodes) {
    if (!IsReplica(node)) by_epoch[node.epoch].push_back(&node);
  }
  const bool unnamed = std::ranges::all_of(
      listing->nodes, [](const ListedNode& node) { return IsBlankId(node.id); });
  NameBlankNodes(listing);
  for (ListedNode& node : listing->nodes) {
    if (node.primary == "-" || !(unnamed || IsBlankId(node.primary))) continue;
    const auto found = by_epoch.size() == 1 ? by_epoch.begin() : by_epoch.find(node.epoch);
    if (found == by_epoch.end() || found->second.size() != 1) {
      node.damage = {node.line,
                     "the masked node IDs do not show which primary this replica has; keep the "
                     "first characters of each ID"};
    } else {
      node.primary = found->second.front()->id;
    }
  }
}

class IdTable {
 public:
  explicit IdTable(std::set<std::string>* placeholders) : placeholders_(*placeholders) {}

  void Learn(std::string_view id) {
    const std::string_view prefix = HexPrefix(id);
    if (prefix.size() < kShortestAbbreviation || !prefixes_.emplace(prefix).second) return;
    if (prefix.size() == kNameLength) by_tail_.emplace(Tail(prefix), prefix);
  }

  std::string Complete(const std::string& id) {
    if (NodeName::Parse(id)) {
      if (id.contains("xxxx")) placeholders_.insert(id);
      return id;
    }
    std::string longest = LongestForm(id);
    if (NodeName::Parse(longest)) return longest;
    std::string& made = made_[longest];
    if (made.empty()) {
      // No real ID has an x. The prefix still selects the node on the command line, and the number
      // comes early so that shortened placeholders differ too.
      made = HexPrefix(longest).substr(0, kIdTailLength);
      made += "x" + std::to_string(made_.size());
      made.resize(kNameLength, 'x');
      placeholders_.insert(made);
    }
    return made;
  }

 private:
  static std::string Tail(std::string_view id) {
    return std::string(id.substr(id.size() - std::min(id.size(), kIdTailLength)));
  }

  std::string LongestForm(const std::string& id) const {
    if (const auto found = by_tail_.find(Tail(id)); found != by_tail_.end()) return found->second;
    const std::string prefix(HexPrefix(id));
    std::string plain(Trim(id, ".*…"));
    if (prefix.size() < kShortestAbbreviation) return plain;
    std::string longest = prefix;
    for (auto at = prefixes_.upper_bound(prefix); at != prefixes_.end() && at->starts_with(prefix);
         ++at) {
      if (!at->starts_with(longest)) return plain;
      longest = *at;
    }
    return longest == prefix ? plain : longest;
  }

  std::set<std::string>& placeholders_;
  std::set<std::string> prefixes_;
  std::map<std::string, std::string> by_tail_;
  std::map<std::string, std::string> made_;
};

void CompleteNode(IdTable* table, ListedNode* node) {
  node->id = table->Complete(node->id);
  if (node->primary != "-") node->primary = table->Complete(node->primary);
  for (std::string& slot : node->slots) {
    const size_t arrow = std::min(slot.find("->-"), slot.find("-<-"));
    if (arrow == slot.npos || !slot.ends_with(']')) continue;
    const size_t begin = arrow + 3;
    slot =
        slot.substr(0, begin) + table->Complete(slot.substr(begin, slot.size() - 1 - begin)) + "]";
  }
}

}  // namespace

bool IsBlankId(std::string_view id) {
  const std::string word = Lower(Trim(id, "<>[]{}"));
  const auto is_generic = [](std::string_view part) {
    return IsOneOf(part, {"id", "nodeid", "node", "master", "primary", "slave", "replica", "unique",
                          "some", "hash", "hidden", "masked", "redacted", "removed"});
  };
  return Trim(word, "x*.#_…").empty() || std::ranges::all_of(SplitWords(word, "-_ "), is_generic);
}

void CompleteIds(std::vector<Listing>* listings, std::set<std::string>* placeholders) {
  IdTable table(placeholders);
  for (Listing& listing : *listings) {
    ReplaceBlankIds(&listing);
    for (const ListedNode& node : listing.nodes) {
      table.Learn(node.id);
      table.Learn(node.primary);
    }
  }
  for (Listing& listing : *listings) {
    for (ListedNode& node : listing.nodes) CompleteNode(&table, &node);
  }
}

}  // namespace gossamer::sim::saved
