#include "sim/inventory/saved/saved_output.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <tuple>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/str_replace.h"
#include "core/base/strings.h"
#include "core/base/words.h"
#include "core/bus/types.h"
#include "sim/inventory/saved/cluster_check.h"
#include "sim/inventory/saved/cluster_nodes.h"
#include "sim/inventory/saved/cluster_shards.h"
#include "sim/inventory/saved/cluster_slots.h"
#include "sim/inventory/saved/info_replies.h"
#include "sim/inventory/saved/listing_text.h"
#include "sim/inventory/saved/node_ids.h"
#include "sim/scenario/layout/layout.h"
#include "sim/scenario/layout/terminal_text.h"
#include "sim/scenario/types/diagnostics.h"
#include "sim/scenario/types/file_text.h"

namespace gossamer::sim {

namespace saved {
namespace {

constexpr size_t kMaxLines = 1'000'000;
constexpr size_t kLongestLine = size_t{8} << 20;
constexpr size_t kMaxListings = 16384;
constexpr size_t kMaxErrors = 100;
constexpr size_t kLongestError = 200;

// Two stars at the edge of a word or field are Markdown's bold. Elsewhere, stars are a mask.
std::string WithoutBold(std::string_view line) {
  std::string text;
  for (size_t i = 0; i < line.size(); ++i) {
    if (line.substr(i).starts_with("**")) {
      const char before = i == 0 ? ' ' : line[i - 1];
      const char after = i + 2 == line.size() ? ' ' : line[i + 2];
      const bool opens =
          std::string_view(" :,").contains(before) && (absl::ascii_isalnum(after) || after == '[');
      const bool closes =
          std::string_view(" ,").contains(after) && !std::string_view(" *.:").contains(before);
      if (opens || closes) {
        ++i;
        continue;
      }
    }
    text += line[i];
  }
  return text;
}

std::optional<Refusal> SplitLines(std::string_view bytes, Lines* lines) {
  std::optional<Refusal> refusal;
  // A bug report can have several blocks of output.
  ForEachPlainLine(WholeTextOfFile(bytes), [&](size_t number, std::string_view line) {
    if (lines->size() == kMaxLines) {
      refusal = {number, "too many lines, expected at most " + std::to_string(kMaxLines)};
    }
    if (line.size() > kLongestLine) {
      refusal = {number,
                 "line too long, expected at most " + std::to_string(kLongestLine) + " bytes"};
    }
    if (refusal) return false;
    std::string text = absl::StrReplaceAll(ToAbsl(line), {{"&lt;", "<"},
                                                          {"&gt;", ">"},
                                                          {"&quot;", "\""},
                                                          {"“", "\""},
                                                          {"”", "\""},
                                                          {"–", "-"},
                                                          {"\\_", "_"},
                                                          {"\\*", "*"}});
    text.erase(0, text.find_first_not_of("> `"));
    text = WithoutBold(text);
    if (!text.empty()) lines->push_back({number, std::string(Trim(text, " `"))});
    return true;
  });
  return refusal;
}

// Returns the error of a server or of valkey-cli in the line, or an empty text.
std::string_view ErrorIn(std::string_view line) {
  for (const std::string_view reply :
       {"CLUSTERDOWN The cluster is down and only accepts read commands",
        "CLUSTERDOWN The cluster is down", "CLUSTERDOWN Hash slot not served"}) {
    if (line.contains(reply)) return reply;
  }
  const size_t begin = std::min(line.find("[ERR] "), line.find("Could not connect to "));
  return begin == line.npos ? "" : line.substr(begin, line.find('"', begin) - begin);
}

// Returns where and why the last `--cluster create` stopped before its check, or else line 0.
NumberedLine StopOfCreation(const Lines& lines) {
  constexpr char kJoining[] = "Waiting for the cluster to join";
  NumberedLine stop = {0, ""};
  bool planned = false;
  for (const NumberedLine& line : lines) {
    const std::string& text = line.text;
    const size_t error = std::min(text.find("ERR "), text.find("*** Aborting"));
    if (text.contains("hash slots allocation") || text.contains("Can I set the above")) {
      stop = {0, ""};
      planned = true;
    } else if (text.contains("Performing Cluster Check")) {
      stop = {0, ""};
      planned = false;
    } else if (text.contains(kJoining)) {
      stop = {line.number, kJoining};
      planned = false;
    } else if (planned && error != text.npos) {
      stop = {line.number,
              "Creating cluster: " + text.substr(error, text.find(" (", error) - error)};
      planned = false;
    }
  }
  return stop;
}

// Returns the ID of the node whose output this is, or an empty text.
std::string AuthorOf(const Listing& listing) {
  const auto myself = std::ranges::find_if(listing.nodes, IsMyself);
  return myself == listing.nodes.end() ? "" : myself->id;
}

bool IsWholeView(const Listing& listing) {
  return listing.format == Format::kNodes && !listing.excerpt && !AuthorOf(listing).empty();
}

bool IsFlaggedAsFailed(const ListedNode& node) {
  return std::ranges::any_of(SplitWords(node.flags, ","), [](std::string_view word) {
    return IsOneOf(word, {"fail", "fail?"});
  });
}

// Drops what is left of slot ranges that were cut, and marks that as damage.
void DropCutSlots(ListedNode* node) {
  const auto cut = std::ranges::find_if_not(node->slots, IsWholeSlotEntry);
  if (cut == node->slots.end()) return;
  if (!node->damage) node->damage = {node->line, "bad slot: " + Quoted(*cut)};
  // The start of a cut range still proves that a failed primary owns slots.
  const std::string first = cut->substr(0, cut->find('-'));
  uint64_t slot = 0;
  if (IsFlaggedAsFailed(*node) && ParseU64(first, &slot) && slot < kSlots) *cut = first;
  std::erase_if(node->slots, [](const std::string& slots) { return !IsWholeSlotEntry(slots); });
}

// Returns true if a server cannot have printed the listing as it is. REQUIRES: complete IDs.
bool ShowsOmissions(const Listing& listing, bool file_has_ellipsis) {
  std::set<std::string_view> ids = {"-"};
  for (const ListedNode& node : listing.nodes) {
    if (node.damage) return true;
    ids.insert(node.id);
  }
  if (listing.format != Format::kNodes) return file_has_ellipsis && !ListsAllSlots(listing);
  // A node lists itself, and every primary whose ID it prints.
  const auto has_primary = [&](const ListedNode& node) { return ids.contains(node.primary); };
  return !std::ranges::all_of(listing.nodes, has_primary) ||
         (AuthorOf(listing).empty() && !ListsAllSlots(listing));
}

// The listing with the highest rank describes the cluster.
using ListingRank = std::tuple<size_t, Format, uint32_t, Epoch, size_t>;

ListingRank RankOf(const Listing& listing, const NodesConf& view) {
  size_t members = 0;
  for (const NodesConfNode& node : view.nodes) {
    members += (node.flags & flag::kHandshake) == 0 ? 1u : 0u;
  }
  const Epoch epoch = listing.format == Format::kNodes ? view.current_epoch : Epoch{};
  return {members, listing.format, OwnedSlots(view).count(), epoch, listing.nodes[0].line};
}

void AddGapsOf(const Listing& listing, std::vector<std::string>* unread) {
  if (listing.format == Format::kSlotMap) {
    unread->emplace_back(
        "failures, unsynced replicas, open slots and nodes without slots (not in CLUSTER SLOTS)");
  } else if (listing.format == Format::kShards) {
    unread->emplace_back("suspected failures and open slots (not in CLUSTER SHARDS)");
  } else if (listing.format == Format::kCheck) {
    unread->emplace_back("failed nodes (not in --cluster check)");
  }
  if (listing.excerpt) {
    unread->emplace_back("the lines that were left out of the node list");
  } else if (listing.format == Format::kNodes && AuthorOf(listing).empty()) {
    unread->emplace_back("the rest of the node list (no line is flagged myself)");
  }
  const auto masked = [](const ListedNode& node) {
    return !IsNumber(SplitAddress(node.address).port);
  };
  if (std::ranges::any_of(listing.nodes, masked)) {
    unread->emplace_back("the masked ports (shown as 6379)");
  }
}

class OutputReader {
 public:
  OutputReader(Lines lines, ClusterSources* sources)
      : lines_(std::move(lines)), sources_(*sources) {}

  std::string Run() {
    if (const std::optional<Refusal> refusal = FindListings()) return Message(sources_, *refusal);
    replaced_ = AddInfoReplies(lines_, listings_, &sources_);
    DropReplacedListings();
    if (std::string error = ReadViews(); !error.empty()) return error;
    if (std::string error = KeepFlaggedLists(); !error.empty()) return error;
    AddErrors();
    if (best_ != nullptr) {
      UseListing(*best_);
      // Odd bytes in a field can make the written text read differently.
      const auto again = ParseNodeView(sources_.nodes, sources_.name);
      if (!again.ok()) return std::string(ToStd(again.status().message()));
      CompareWithClusterInfo(*again);
    } else if (const std::optional<Refusal> refusal = CheckWithoutNodes()) {
      return Message(sources_, *refusal);
    }
    if (replaced_ > 0) {
      sources_.unread.push_back(std::to_string(replaced_) +
                                (replaced_ == 1 ? " earlier reply" : " earlier replies") +
                                " in the file (the last one of each node is used)");
    }
    return "";
  }

  static std::string Message(const ClusterSources& sources, const Refusal& refusal) {
    return sources.name + (refusal.line == 0 ? "" : ":" + std::to_string(refusal.line)) + ": " +
           refusal.cause;
  }

 private:
  std::optional<Refusal> FindListings() {
    if (auto refusal = FindClusterNodes(lines_, &listings_)) return refusal;
    FindClusterChecks(lines_, &listings_, &errors_);
    if (auto refusal = FindClusterShards(lines_, &listings_)) return refusal;
    FindClusterSlots(lines_, &listings_);
    if (listings_.size() > kMaxListings) {
      return Refusal{0, "too many node lists, expected at most " + std::to_string(kMaxListings)};
    }
    CompleteIds(&listings_, &sources_.placeholder_ids);
    const bool has_ellipsis = std::ranges::any_of(lines_, IsEllipsis, &NumberedLine::text);
    for (Listing& listing : listings_) {
      for (ListedNode& node : listing.nodes) DropCutSlots(&node);
      listing.excerpt |= ShowsOmissions(listing, has_ellipsis);
    }
    return std::nullopt;
  }

  // The listings of each format are in the order of the file.
  void DropReplacedListings() {
    std::set<std::pair<Format, std::string>> seen;
    std::vector<Listing> kept;
    for (size_t i = listings_.size(); i-- > 0;) {
      Listing& listing = listings_[i];
      // CLUSTER SHARDS and SLOTS name no author, so the last reply of each counts.
      const std::string author = AuthorOf(listing);
      const bool has_verdict = listing.last_line > listing.nodes.back().line;
      const bool partial =
          (listing.excerpt && !has_verdict) || (listing.format == Format::kNodes && author.empty());
      if (partial || seen.emplace(listing.format, author).second) {
        kept.push_back(std::move(listing));
      } else {
        ++replaced_;
        outdated_until_ = std::max(outdated_until_, listing.last_line);
        replaced_listings_.push_back(std::move(listing));
      }
    }
    listings_ = std::move(kept);
  }

  std::string ReadViews() {
    ListingRank best_rank;
    for (const Listing& listing : listings_) {
      auto view = ParseNodesLines(NodeLinesOf(listing), NodesGrammar::kView, sources_.name);
      if (!view.ok()) return std::string(ToStd(view.status().message()));
      if (const ListingRank rank = RankOf(listing, *view); best_ == nullptr || rank > best_rank) {
        best_ = &listing;
        best_rank = rank;
      }
      for (const ListedNode& node : listing.nodes) {
        if (!node.health.empty()) sources_.shard_health.emplace(node.id, node.health);
        if (!node.zone.empty()) sources_.shard_zones.emplace(node.id, node.zone);
      }
      if (!IsWholeView(listing)) continue;
      sources_.reports[AuthorOf(listing)].view =
          std::make_shared<const NodesConf>(*std::move(view));
    }
    return "";
  }

  // A list that is used for nothing else can still be the only one that shows a failure.
  std::string KeepFlaggedLists() {
    std::vector<const Listing*> unused;
    for (const Listing& listing : listings_) {
      if (&listing != best_ && !IsWholeView(listing)) unused.push_back(&listing);
    }
    for (const Listing& listing : replaced_listings_) unused.push_back(&listing);
    for (const Listing* listing : unused) {
      if (std::ranges::none_of(listing->nodes, IsFlaggedAsFailed)) continue;
      auto view = ParseNodesLines(NodeLinesOf(*listing), NodesGrammar::kView, sources_.name);
      if (!view.ok()) return std::string(ToStd(view.status().message()));
      sources_.anonymous_reports.emplace_back().view =
          std::make_shared<const NodesConf>(*std::move(view));
    }
    return "";
  }

  void UseListing(const Listing& listing) {
    Lines lines = NodeLinesOf(listing);
    // With its vars line, a damaged nodes.conf would be held to the rules of a server's start.
    if (!listing.vars.text.empty() && !ParseNodesLines(lines, NodesGrammar::kFile, "").ok()) {
      lines.pop_back();
    }
    for (const NumberedLine& line : lines) sources_.nodes += line.text + "\n";
    sources_.lists_failed_nodes = listing.format >= Format::kShards;
    sources_.excerpt =
        listing.excerpt || (listing.format == Format::kNodes && AuthorOf(listing).empty());
    for (const ListedNode& node : listing.nodes) {
      if (node.damage && sources_.damage.empty()) sources_.damage = Message(sources_, *node.damage);
    }
    AddGapsOf(listing, &sources_.unread);
    const auto unused = [&](const Listing& other) {
      return &other != &listing && other.format == Format::kNodes && !IsWholeView(other);
    };
    if (std::ranges::any_of(listings_, unused)) {
      sources_.unread.emplace_back("the partial node lists in the file");
    }
  }

  void AddError(std::string_view text) {
    std::vector<std::string>& errors = sources_.reported_errors;
    if (text.empty() || errors.size() == kMaxErrors) return;
    std::string error = Printable(text.substr(0, kLongestError));
    if (std::ranges::find(errors, error) == errors.end()) errors.push_back(std::move(error));
  }

  void AddErrors() {
    for (const NumberedLine& line : lines_) {
      if (line.number > outdated_until_) AddError(ErrorIn(line.text));
    }
    // The entries that `--cluster create` prints before it waits are only its plan.
    const NumberedLine stop = StopOfCreation(lines_);
    if (stop.number > (best_ == nullptr ? 0 : best_->nodes[0].line)) AddError(stop.text);
    for (const NumberedLine& error : errors_) {
      if (error.number > outdated_until_) AddError(error.text);
    }
    for (const Listing& listing : listings_) {
      if (&listing == best_) continue;
      for (const std::string& warning : listing.warnings) AddError(warning);
    }
  }

  // A list that was cut short would look like a cluster with uncovered slots.
  void CompareWithClusterInfo(const NodesConf& view) {
    std::vector<const ServerFields*> infos;
    infos.reserve(sources_.reports.size() + sources_.anonymous_reports.size());
    for (const auto& [id, report] : sources_.reports) infos.push_back(&report.cluster_info);
    for (const auto& report : sources_.anonymous_reports) infos.push_back(&report.cluster_info);
    std::erase_if(infos, [](const ServerFields* info) { return info->empty(); });
    const auto knows_more = [&view](const ServerFields* info) {
      return FieldNumber(*info, "cluster_known_nodes") > view.nodes.size();
    };
    if (best_->format != Format::kNodes || infos.empty() ||
        !std::ranges::all_of(infos, knows_more)) {
      return;
    }
    sources_.excerpt = true;
    sources_.unread.emplace_back("the nodes that CLUSTER INFO counts but the list lacks");
    const auto serves_all = [](const ServerFields* info) {
      return FieldNumber(*info, "cluster_slots_ok") == kSlots;
    };
    if (OwnedSlots(view).count() == kSlots || !std::ranges::all_of(infos, serves_all)) return;
    sources_.damage = Message(
        sources_, {0,
                   "the node list is incomplete: CLUSTER INFO counts more nodes, and says that all "
                   "slots are served; expected the whole reply of CLUSTER NODES"});
  }

  std::optional<Refusal> CheckWithoutNodes() const {
    for (const NodeReport& report : sources_.anonymous_reports) {
      if (FieldText(report.info, "cluster_enabled") != "0") continue;
      return Refusal{
          0, "this is the INFO of a standalone server; expected a node with cluster-enabled yes"};
    }
    const auto of_cluster = [](const std::string& error) {
      return !error.starts_with("Could not");
    };
    // The check before `--cluster rebalance` prints only its verdicts.
    const auto is_verdict = [](const NumberedLine& line) {
      return line.text.contains("All 16384 slots covered");
    };
    if (!sources_.anonymous_reports.empty() || std::ranges::any_of(lines_, is_verdict) ||
        std::ranges::any_of(sources_.reported_errors, of_cluster)) {
      return std::nullopt;
    }
    const std::string expected =
        "; expected a nodes.conf or the reply of CLUSTER NODES, SHARDS, SLOTS or INFO, or the "
        "output of --cluster check";
    for (const NumberedLine& line : lines_) {
      // A command line is not the cause, and it can contain a password.
      if (line.text.contains("-cli ") || line.text.contains("> ") ||
          line.text.starts_with("Warning:")) {
        continue;
      }
      return Refusal{line.number, "no node, but " + Quoted(line.text) + expected};
    }
    return Refusal{0, "no node" + expected};
  }

  const Lines lines_;
  ClusterSources& sources_;
  std::vector<Listing> listings_;
  std::vector<Listing> replaced_listings_;
  const Listing* best_ = nullptr;
  Lines errors_;
  size_t replaced_ = 0;
  size_t outdated_until_ = 0;  // the last line of a check that a later one replaces
};

// The reply parser bounds the depth.
void AppendValues(const resp::Reply& reply, Lines* lines) {
  for (const resp::Reply& item : reply.items) AppendValues(item, lines);
  if (reply.kind == resp::Reply::Kind::kArray) return;
  const bool integer = reply.kind == resp::Reply::Kind::kInteger;
  lines->push_back({lines->size() + 1,
                    integer ? std::to_string(reply.integer) : "\"" + Printable(reply.text) + "\""});
}

}  // namespace
}  // namespace saved

std::string ReadSavedOutput(std::string_view bytes, ClusterSources* sources) {
  sources->saved = true;
  saved::Lines lines;
  if (const auto refusal = saved::SplitLines(bytes, &lines)) {
    return saved::OutputReader::Message(*sources, *refusal);
  }
  return saved::OutputReader(std::move(lines), sources).Run();
}

std::string ReadTopologyReply(const resp::Reply& reply, ClusterSources* sources) {
  saved::Lines lines;
  saved::AppendValues(reply, &lines);
  const std::string error = saved::OutputReader(std::move(lines), sources).Run();
  return error.empty() ? sources->damage : error;
}

}  // namespace gossamer::sim
