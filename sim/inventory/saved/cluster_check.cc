#include "sim/inventory/saved/cluster_check.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "core/base/strings.h"
#include "sim/inventory/saved/node_ids.h"

namespace gossamer::sim::saved {
namespace {

// The nodes that have a slot open, as positions in the listing.
struct OpenSlotEnds {
  std::set<size_t> migrating;
  std::set<size_t> importing;
};

// The check prints its first node's address as it was typed, which is not how the others reach it.
void DropTypedLoopback(std::vector<ListedNode>* nodes) {
  const auto local = [](const ListedNode& node) {
    return IsLoopback(SplitAddress(node.address).host);
  };
  ListedNode& first = nodes->front();
  if (nodes->size() == 1 || !local(first)) return;
  const bool all_local = std::ranges::all_of(*nodes, local);
  first.address = std::string(all_local ? SplitAddress(nodes->back().address).host : "") + ":" +
                  std::string(SplitAddress(first.address).port);
}

class CheckReader {
 public:
  CheckReader(std::vector<Listing>* listings, Lines* errors)
      : listings_(*listings), errors_(*errors) {}

  void Run(const Lines& lines) {
    for (const NumberedLine& line : lines) {
      if (line.text.contains("Performing Cluster Check")) {
        EndCheck();
        has_heading_ = true;
      }
      if (line.text.contains(" has slots in ")) {
        ReadWarning(line);
      } else if (!ended_ || line.text.contains("M: ") || line.text.contains("S: ")) {
        ReadEntries(line);
      }
      if (line.text.contains(" agree about ")) shows_end_ = true;
      if (!ended_ && line.text.contains("ll 16384 slots")) {
        check_.last_line = line.number;
        ended_ = shows_end_ = true;
        covered_ = !line.text.contains("Not all");
      }
    }
    EndCheck();
  }

 private:
  // Markdown can join the lines of an entry, so the words count and the line ends do not.
  void ReadEntries(const NumberedLine& line) {
    const Words words = SplitWords(line.text, " \"`");
    for (size_t i = 0; i < words.size(); ++i) {
      const std::string_view next = i + 1 < words.size() ? words[i + 1] : "";
      if (IsOneOf(words[i], {"M:", "S:"}) && !next.empty()) {
        const std::string_view address =
            i + 2 < words.size() && !words[i + 2].starts_with("slots:") ? words[i + 2] : "";
        if (!address.contains(":") && !NodeName::Parse(next) && !next.ends_with("...")) continue;
        AddEntry(line.number, words[i] == "M:", next, IsEllipsis(address) ? "" : address);
      } else if (check_.nodes.empty() || ended_) {
        continue;
      } else if (ListedNode& node = check_.nodes.back(); words[i] == "replicates") {
        // After `create`, the check still prints "M:" for the nodes that have just become replicas.
        if (next.empty() || node.primary != "-" || !node.slots.empty()) continue;
        node.flags = IsMyself(node) ? "myself,slave" : "slave";
        node.primary = next.substr(0, kLongestField);
        incomplete_ = false;
      } else if (incomplete_ && !IsReplica(node) && words[i].starts_with("slots:")) {
        ReadSlots(std::span(words).subspan(i), &node);
      }
    }
  }

  void ReadSlots(std::span<const std::string_view> words, ListedNode* node) {
    incomplete_ = false;
    for (const std::string_view word : words) {
      if (word.starts_with('(')) return;
      for (const std::string_view range : SplitWords(word, ":[],")) {
        if (range != "slots") node->slots.emplace_back(range);
      }
    }
    MarkTruncated(node);
  }

  static void MarkTruncated(ListedNode* node) {
    node->damage = {node->line,
                    "the slots of this primary are truncated or wrapped; expected the whole output "
                    "of --cluster check"};
  }

  void EndEntry() {
    if (!std::exchange(incomplete_, false)) return;
    ListedNode& node = check_.nodes.back();
    if (!IsReplica(node)) return MarkTruncated(&node);
    // Without a verdict after it, the entry was cut short, and its primary is unknown.
    if (shows_end_) return;
    node.primary = "?";
    node.damage = {node.line,
                   "this replica lacks its primary; expected the whole output of --cluster check"};
  }

  void AddEntry(size_t number, bool primary, std::string_view id, std::string_view address) {
    EndEntry();
    // After its check, `reshard` prints the entries of the source and the target again.
    if (ended_ && has_heading_) return;
    if (ended_ || ids_.contains(id)) EndCheck();
    if (!IsBlankId(id)) ids_.insert(id);
    by_address_[address].push_back(check_.nodes.size());
    ListedNode& node = check_.nodes.emplace_back();
    node.line = check_.last_line = number;
    node.id = id.substr(0, kLongestField);
    node.address = address;
    node.flags = has_heading_ && check_.nodes.size() == 1 ? "myself," : "";
    node.flags += primary ? "master" : "slave";
    incomplete_ = true;
  }

  void ReadWarning(const NumberedLine& line) {
    const std::string_view text = line.text;
    const std::string_view before = text.substr(0, text.find(" has slots in "));
    const std::string_view after = text.substr(before.size());
    const std::string warning(text.substr(before.contains("[WARN") ? before.find("[WARN") : 0));
    const auto node = by_address_.find(before.substr(before.rfind(' ') + 1));
    const bool known = node != by_address_.end() && node->second.size() == 1;
    const bool importing = after.starts_with(" has slots in importing");
    bool added = false;
    for (const std::string_view word : SplitWords(after.substr(0, after.find('.')), " (),")) {
      uint64_t slot = 0;
      if (!known || !ParseU64(word, &slot) || slot >= kSlots) continue;
      (importing ? open_[slot].importing : open_[slot].migrating).insert(node->second[0]);
      added = true;
    }
    if (added) {
      check_.warnings.push_back(warning);
    } else {
      errors_.push_back({line.number, warning});
    }
  }

  // The warnings do not name the other end of a migration. It is known if it has a warning too.
  void MarkOpenSlots() {
    for (const auto& [slot, ends] : open_) {
      const auto mark = [&, number = slot](size_t node, const char* arrow,
                                           const std::set<size_t>& others) {
        const bool known = others.size() == 1 && !others.contains(node);
        check_.nodes[node].slots.push_back("[" + std::to_string(number) + arrow +
                                           (known ? check_.nodes[*others.begin()].id : "?") + "]");
      };
      for (const size_t node : ends.migrating) mark(node, "->-", ends.importing);
      for (const size_t node : ends.importing) {
        if (!ends.migrating.contains(node)) mark(node, "-<-", ends.migrating);
      }
    }
  }

  void EndCheck() {
    EndEntry();
    if (!check_.nodes.empty()) {
      MarkOpenSlots();
      DropTypedLoopback(&check_.nodes);
      check_.format = Format::kCheck;
      // The plan of `create` has neither a heading nor a verdict.
      check_.excerpt =
          (has_heading_ && !shows_end_) || (!ListsAllSlots(check_) && (covered_ || !has_heading_));
      listings_.push_back(std::move(check_));
    }
    check_ = {};
    ids_.clear();
    by_address_.clear();
    open_.clear();
    has_heading_ = shows_end_ = ended_ = covered_ = false;
  }

  std::vector<Listing>& listings_;
  Lines& errors_;
  Listing check_;
  std::set<std::string_view> ids_;
  std::map<std::string_view, std::vector<size_t>> by_address_;
  std::map<uint64_t, OpenSlotEnds> open_;
  bool has_heading_ = false;
  bool incomplete_ = false;  // the last entry still lacks its slots or its primary
  bool ended_ = false;       // the verdict on slot coverage was read
  bool covered_ = false;     // and it was OK
  bool shows_end_ = false;   // a verdict follows the entries
};

}  // namespace

void FindClusterChecks(const Lines& lines, std::vector<Listing>* listings, Lines* errors) {
  CheckReader(listings, errors).Run(lines);
}

}  // namespace gossamer::sim::saved
