#include "sim/inventory/saved/cluster_nodes.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "core/base/strings.h"
#include "core/base/words.h"
#include "sim/inventory/saved/node_ids.h"
#include "sim/inventory/saved/prompt.h"

namespace gossamer::sim::saved {
namespace {

// The positions of the fields in a node line.
constexpr size_t kFlagsField = 2;
constexpr size_t kPrimaryField = 3;
constexpr size_t kLinkField = 7;

using Fields = std::span<const std::string_view>;

Words NodeWords(std::string_view text) {
  Words words;
  for (std::string_view word : SplitWords(text, " '`|\\")) {
    // A lost line break joins the end of a node line to the next ID.
    const std::string_view front = word.substr(0, word.size() - std::min(word.size(), kNameLength));
    const bool after_link =
        !words.empty() && (words.back().ends_with("connected") || IsSlotRange(words.back()));
    if ((front.ends_with("connected") || (after_link && IsSlotRange(front))) &&
        NodeName::Parse(word.substr(front.size()))) {
      words.push_back(front);
      word.remove_prefix(front.size());
    }
    words.push_back(word.ends_with(',') ? word.substr(0, word.size() - 1) : word);
  }
  return words;
}

bool IsFlagList(std::string_view word) {
  return IsOneOf(word.substr(0, word.find(',')),
                 {"myself", "master", "primary", "slave", "replica", "fail?", "fail", "handshake",
                  "noaddr", "noflags"});
}

bool IsLinkState(std::string_view word) { return IsOneOf(word, {"connected", "disconnected"}); }

bool IsHex(std::string_view word) {
  return word.find_first_not_of("0123456789abcdef") == word.npos;
}

// Returns the ID without a prefix such as "txt:" or "nodes.conf:".
std::string_view BareId(std::string_view word) {
  if (word.size() <= kNameLength) return word;
  const std::string_view tail = word.substr(word.size() - kNameLength);
  return NodeName::Parse(tail) ? tail : word.substr(0, kLongestField);
}

// Returns the position of the link state if the words begin with a node line, or else 0.
size_t FindLinkField(Fields words) {
  if (words.size() <= kPrimaryField || !IsFlagList(words[kFlagsField])) return 0;
  bool elided = false;
  for (size_t i = kPrimaryField + 1; i < std::min(words.size(), kLinkField + 1); ++i) {
    if (IsLinkState(words[i])) {
      const bool addressed = words[1].contains(":") || IsNumber(words[i - 1]);
      return addressed && (i == kLinkField || elided) ? i : 0;
    }
    elided |= IsEllipsis(words[i]);
    if (!elided && !Trim(words[i], "0123456789xX*.").empty() && !words[i].starts_with('<')) break;
  }
  return 0;
}

// Log messages and `--cluster check` also have IDs and addresses, but not in these combinations.
bool BeginsLikeNode(Fields words, bool begins_line) {
  if (words.size() < 2) return false;
  const AddressParts address = SplitAddress(words[1]);
  const bool id = NodeName::Parse(BareId(words[0])).has_value();
  const bool flags = words.size() > kFlagsField && IsFlagList(words[kFlagsField]);
  const auto link = [](std::string_view word) { return word.ends_with("connected"); };
  const Fields fixed = words.first(std::min(words.size(), kLinkField + 1));
  const bool short_id = IsHex(Trim(words[0], ".…")) || IsBlankId(words[0]);
  if (flags && begins_line && !address.port.empty() &&
      (short_id || std::ranges::any_of(fixed, link))) {
    return true;
  }
  if (!IsNumber(address.port)) {
    return id && begins_line && (flags || Trim(words[1], "0123456789.:").empty());
  }
  return IsNumber(address.bus) ? id || flags : id && (flags || begins_line);
}

// Reads the node line at the front of *words, and removes it.
ListedNode TakeNode(size_t link, Fields* words) {
  const Fields all = *words;
  const auto number = [&](size_t i) {
    return std::string(link == kLinkField && IsNumber(all[i]) ? all[i] : "0");
  };
  ListedNode node;
  node.id = BareId(all[0]);
  node.address = all[1];
  node.flags = all[kFlagsField];
  node.primary = all[kPrimaryField];
  node.times = number(kPrimaryField + 1) + " " + number(kPrimaryField + 2);
  node.epoch = number(kLinkField - 1);
  node.link = all[link];
  for (*words = all.subspan(link + 1); !words->empty(); *words = words->subspan(1)) {
    const std::string_view word = words->front();
    const bool open = word.contains("->-") || word.contains("-<-");
    const std::string_view slots = open ? word : Trim(word, "[])};");
    const bool numeric = IsNumber(slots.substr(0, 1)) && !word.contains(":");
    if ((!open && !numeric) || FindLinkField(*words) != 0 || BeginsLikeNode(*words, false)) break;
    node.slots.emplace_back(slots);
  }
  return node;
}

// Reads a line that was cut short or has lost columns. REQUIRES: it has flags.
ListedNode ShortenedNode(Fields words) {
  ListedNode node;
  node.id = BareId(words[0]);
  node.address = words[1];
  node.flags = words[kFlagsField];
  const Fields rest = words.subspan(kPrimaryField);
  if (IsReplica(node)) node.primary = rest.empty() ? "?" : rest[0].substr(0, kLongestField);
  for (const std::string_view word : rest) {
    if (IsLinkState(word)) node.link = word;
    // A single number could also be a time or an epoch.
    if (!IsReplica(node) && word.contains("-") && IsSlotRange(word)) node.slots.emplace_back(word);
  }
  return node;
}

Refusal InvalidLine(size_t number, Fields words) {
  const auto parsed = ParseNodesLines({{0, Joined(words, " ")}}, NodesGrammar::kView, "");
  if (parsed.ok()) return {number, "unexpected flags: " + Quoted(words[kFlagsField])};
  return {number, std::string(Trim(ToStd(parsed.status().message()), ": "))};
}

// Gives a blank ID to a node line whose poster has removed that column.
Words WithIdColumn(Words words) {
  if (words.size() < 2 || !words[0].contains(":") || !IsFlagList(words[1])) return words;
  words.insert(words.begin(), "x");
  if (FindLinkField(words) == 0) words.erase(words.begin());
  return words;
}

class ViewFinder {
 public:
  ViewFinder(const Lines& lines, std::vector<Listing>* listings)
      : lines_(lines), listings_(*listings) {}

  std::optional<Refusal> Run() {
    for (; at_ < lines_.size(); ++at_) {
      if (std::optional<Refusal> refusal = ReadLine()) return refusal;
    }
    EndView(view_.nodes.size());
    return std::nullopt;
  }

 private:
  size_t number() const { return lines_[at_].number; }
  std::string NextLine() const { return AtLastLine() ? "" : lines_[at_ + 1].text; }
  bool AtLastLine() const { return at_ + 1 == lines_.size(); }
  bool FollowsNode() const {
    return !view_.nodes.empty() && at_ <= last_at_ + 1 && number() <= lines_[last_at_].number + 1;
  }

  std::optional<Refusal> ReadLine() {
    const std::string& line = lines_[at_].text;
    if (FollowsNode() && IsEllipsis(line)) view_.excerpt = true;
    if (FollowsNode() && ContinuesSlots(line)) {
      AddWrappedSlots(line);
      return std::nullopt;
    }
    for (const std::string_view part : SplitWords(line, "\"")) {
      if (std::optional<Refusal> refusal = ReadPart(part)) return refusal;
    }
    return std::nullopt;
  }

  bool ContinuesSlots(const std::string& line) const {
    if (IsReplica(view_.nodes.back()) || !IsSlotRange(Trim(line.substr(0, line.find(' ')), "-"))) {
      return false;
    }
    // A shell loop prints ports between replies, and CLUSTER SLOTS begins with two numbers.
    if (ports_.contains(line) || (IsNumber(line) && IsNumber(NextLine()))) return false;
    return line.find_first_not_of("0123456789- ") == line.npos;
  }

  // A break after the first slot may lie within a number, so its repair is a guess.
  void AddWrappedSlots(std::string_view line) {
    ListedNode& node = view_.nodes.back();
    const Words all = SplitWords(line);
    Fields words = all;
    if (!node.slots.empty()) {
      node.damage = {number(),
                     "this line continues the previous one, which a terminal or a mail program has "
                     "wrapped; save the reply with redis-cli cluster nodes > nodes.txt"};
      const std::string joined = node.slots.back() + std::string(words[0]);
      uint64_t last = 0;
      if (IsWholeSlotEntry(joined) && ParseU64(SplitWords(joined, "-").back(), &last) &&
          last < kSlots) {
        node.slots.back() = joined;
        words = words.subspan(1);
      }
    }
    node.slots.insert(node.slots.end(), words.begin(), words.end());
    last_at_ = at_;
  }

  std::optional<Refusal> ReadPart(std::string_view text) {
    const Words all = WithIdColumn(NodeWords(text));
    for (Fields words = all; !words.empty();) {
      const bool begins_line = words.size() == all.size();
      if (const size_t link = FindLinkField(words); link != 0) {
        Add(TakeNode(link, &words));
        if (!words.empty() && IsEllipsis(words[0])) view_.excerpt = true;
        continue;
      }
      const bool like_node = BeginsLikeNode(words, begins_line);
      const bool fragment =
          begins_line && !words[0].empty() && IsHex(words[0]) && !IsNumber(words[0]);
      if ((like_node || fragment) && JoinWrappedLine(words)) break;
      if (like_node && words.size() > kLinkField && IsLinkState(words[kLinkField])) {
        return InvalidLine(number(), words);
      }
      // Within other lines, such as the gossip in a log, a part of a node line means nothing.
      if ((like_node && (begins_line || FollowsNode())) ||
          (fragment && AtLastLine() && words.size() <= kFlagsField)) {
        AddShortenedLine(words);
        break;
      }
      if (words.size() > 1 && words[0] == "vars" && words[1].ends_with("Epoch")) {
        view_.vars = {number(), Joined(words, " ")};
        EndView(view_.nodes.size());
        break;
      }
      words = words.subspan(1);
    }
    return std::nullopt;
  }

  void AddShortenedLine(Fields words) {
    if (words.size() > kFlagsField && IsFlagList(words[kFlagsField])) {
      ListedNode node = ShortenedNode(words);
      // The input can end within the flags or the primary's ID.
      const bool cut = AtLastLine() && words.size() <= kPrimaryField + (IsReplica(node) ? 1 : 0);
      const bool failed = node.flags.ends_with("fail") || node.flags.ends_with("fail?") ||
                          node.flags.ends_with("noaddr");
      if (!cut || failed || node.primary.size() >= kShortestAbbreviation) {
        Add(std::move(node));
      }
    }
    if (!FollowsNode()) return;
    view_.nodes.back().damage = {
        number(), "too few fields: " + std::to_string(std::min(words.size(), kLinkField)) +
                      ", expected at least 8; this node line is truncated, wrapped or edited"};
  }

  // Before the link state, the number of fields shows whether the break is within a word.
  bool JoinWrappedLine(Fields begin) {
    for (const char* joint : {" ", ""}) {
      const std::string text = Joined(begin, " ") + joint + NextLine();
      const Words all = NodeWords(text);
      Fields words = all;
      if (FindLinkField(words) != kLinkField) continue;
      ListedNode node = TakeNode(kLinkField, &words);
      if (!words.empty()) return false;
      Add(std::move(node));
      last_at_ = ++at_;
      return true;
    }
    return false;
  }

  // Returns true if the view has this node, or a second `myself`.
  bool Repeats(const ListedNode& node) const {
    return ids_.contains(node.id) || (has_myself_ && IsMyself(node));
  }

  void Remember(const ListedNode& node) {
    if (!IsBlankId(node.id)) ids_.insert(node.id);
    has_myself_ |= IsMyself(node);
  }

  void Add(ListedNode node) {
    node.line = number();
    if (!FollowsNode()) {
      gap_ = view_.nodes.size();
      prompt_ = FindPrompt(lines_, at_);
      if (gap_ == 0) ApplyPrompt();
    }
    // The next view can begin with nodes that this one lacks, so it began at the last gap.
    if (Repeats(node) && gap_ > 0) {
      EndView(gap_);
      ApplyPrompt();
    }
    if (Repeats(node)) {
      EndView(view_.nodes.size());
      view_.excerpt = prompt_.filtered;
    }
    Remember(node);
    ports_.emplace(SplitAddress(node.address).port);
    view_.nodes.push_back(std::move(node));
    last_at_ = at_;
  }

  void ApplyPrompt() {
    view_.session = prompt_.session;
    view_.excerpt = prompt_.filtered;
  }

  // The nodes after the first `count` begin the next view.
  void EndView(size_t count) {
    Listing next;
    next.nodes.assign(view_.nodes.begin() + static_cast<std::ptrdiff_t>(count), view_.nodes.end());
    view_.nodes.resize(count);
    if (count > 0) listings_.push_back(std::move(view_));
    view_ = std::move(next);
    gap_ = 0;
    ids_.clear();
    has_myself_ = false;
    for (const ListedNode& node : view_.nodes) Remember(node);
  }

  const Lines& lines_;
  std::vector<Listing>& listings_;
  size_t at_ = 0;
  size_t last_at_ = 0;  // the last line with a node
  std::set<std::string> ports_;
  Listing view_;
  std::set<std::string> ids_;  // in view_
  bool has_myself_ = false;
  size_t gap_ = 0;  // the number of nodes in view_ before the last other line
  Prompt prompt_;   // at that gap
};

// `grep myself` in a loop over all nodes gives one list. Isolated nodes look the same, but are
// never replicas.
void JoinOwnLines(std::vector<Listing>* views) {
  Listing joined;
  std::set<std::string> ids;
  for (const Listing& view : *views) {
    if (view.nodes.size() != 1 || !ids.insert(view.nodes[0].id).second) return;
    ListedNode& node = joined.nodes.emplace_back(view.nodes[0]);
    joined.excerpt |= view.excerpt || IsReplica(node);
    if (node.flags.starts_with("myself,")) node.flags.erase(0, node.flags.find(',') + 1);
  }
  if (joined.excerpt && views->size() > 1) *views = {joined};
}

}  // namespace

std::optional<Refusal> FindClusterNodes(const Lines& lines, std::vector<Listing>* listings) {
  std::vector<Listing> views;
  if (std::optional<Refusal> refusal = ViewFinder(lines, &views).Run()) return refusal;
  JoinOwnLines(&views);
  std::ranges::move(views, std::back_inserter(*listings));
  return std::nullopt;
}

}  // namespace gossamer::sim::saved
