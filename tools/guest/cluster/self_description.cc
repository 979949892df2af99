#include "tools/guest/cluster/self_description.h"

#include <algorithm>
#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <string_view>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/base/integer_text.h"
#include "core/base/strings.h"
#include "core/base/utf8.h"
#include "core/slots/key_slot.h"
#include "sim/clients/traffic/values.h"
#include "sim/node/info_field.h"
#include "tools/guest/cluster/mirror.h"

namespace gossamer::guest {
namespace {

using Kind = resp::Reply::Kind;
using Pipeline = std::vector<std::vector<std::string>>;

constexpr std::string_view kQuestions[] = {"INFO",
                                           "ROLE",
                                           "HELLO 2",
                                           "CLUSTER INFO",
                                           "CLUSTER NODES",
                                           "CLUSTER MYID",
                                           "CLUSTER GETSLOTMIGRATIONS",
                                           "CLIENT LIST",
                                           "FUNCTION LIST",
                                           "CONFIG GET appendonly",
                                           "PUBSUB CHANNELS",
                                           "PUBSUB NUMPAT",
                                           "PUBSUB SHARDCHANNELS",
                                           "CLUSTER SLOT-STATS ORDERBY KEY-COUNT LIMIT 64"};
// Beyond these, the replies would cost more than the run.
constexpr int64_t kMostListedKeys = 5000;
constexpr size_t kMostSlots = 64;

// Returns the value in a map, which RESP2 sends as a flat array, or null.
const resp::Reply* ValueIn(const resp::Reply& map, std::string_view key) {
  for (size_t i = 0; i + 1 < map.items.size(); i += 2) {
    if (map.items[i].text == key) return &map.items[i + 1];
  }
  return nullptr;
}

std::string TextOf(const resp::Reply* reply) {
  if (reply == nullptr || reply->kind == Kind::kError) return {};
  return reply->kind == Kind::kInteger ? std::to_string(reply->integer) : reply->text;
}

std::string SizeOf(const resp::Reply& reply) {
  return reply.kind == Kind::kArray ? std::to_string(reply.items.size()) : "";
}

std::set<std::string> TextsIn(const resp::Reply& reply) {
  std::set<std::string> texts;
  for (const resp::Reply& item : reply.items) texts.insert(item.text);
  return texts;
}

// Returns the value of "name=value" in a line of CLIENT LIST or INFO keyspace.
std::string_view FieldIn(std::string_view line, std::string_view name) {
  for (const std::string_view field : SplitWords(line, " ,")) {
    if (field.starts_with(name) && field.substr(name.size()).starts_with('='))
      return field.substr(name.size() + 1);
  }
  return {};
}

std::string RoleText(const std::string& word) {
  return word == "master" ? "primary" : word == "slave" ? "replica" : word;
}

class Interview {
 public:
  Interview(AskCopy ask, bool keeps_other_keys) : ask_(ask), keeps_other_keys_(keeps_other_keys) {}

  SelfDescription Run() {
    Pipeline questions;
    for (const std::string_view question : kQuestions) {
      const std::vector<std::string_view> words = SplitWords(question);
      questions.emplace_back(words.begin(), words.end());
    }
    std::vector<resp::Reply> replies = ask_(questions);
    if (replies.size() < questions.size()) return {};
    for (size_t i = 0; i < replies.size(); ++i) answers_[kQuestions[i]] = std::move(replies[i]);
    view_ = ParseView(answers_["CLUSTER NODES"].text + "vars currentEpoch 0 lastVoteEpoch 0");
    if (!view_ || Info("loading") != "0") return {};
    CompareRole();
    CompareCluster();
    CompareClients();
    CompareKeys();
    return std::move(result_);
  }

 private:
  // An empty value states nothing.
  using Statement = std::pair<std::string_view, std::string>;

  std::string Info(const std::string& name) { return sim::InfoField(answers_["INFO"].text, name); }
  std::string ClusterInfo(const std::string& name) {
    return sim::InfoField("\n" + answers_["CLUSTER INFO"].text, name);
  }
  const NodesConfNode& myself() const { return view_->nodes[view_->myself()]; }
  bool is_primary() const { return (myself().flags & flag::kPrimary) != 0; }

  void Expect(bool holds, const std::string& text) {
    ++result_.compared;
    if (!holds) result_.contradictions.push_back(EscapeBytes(text));
  }

  // `where` tells facts of the same kind apart.
  void Compare(const std::string& fact, std::vector<Statement> all, const std::string& where = "") {
    std::erase_if(all, [](const Statement& one) { return one.second.empty(); });
    for (size_t i = 1; i < all.size(); ++i) {
      Expect(all[i].second == all[0].second,
             absl::StrCat("its answers disagree on ", fact, "; ", where, std::string(all[0].first),
                          " says ", sim::traffic::Shortened(all[0].second), ", and ",
                          std::string(all[i].first), " ", sim::traffic::Shortened(all[i].second)));
    }
  }

  void CompareRole() {
    const std::vector<resp::Reply>& role = answers_["ROLE"].items;
    const auto item = [&role](size_t i) { return TextOf(i < role.size() ? &role[i] : nullptr); };
    Compare("its role", {{"CLUSTER NODES", is_primary() ? "primary" : "replica"},
                         {"INFO", RoleText(Info("role"))},
                         {"ROLE", RoleText(item(0))},
                         {"HELLO", RoleText(TextOf(ValueIn(answers_["HELLO 2"], "role")))}});
    Compare("its ID", {{"CLUSTER NODES", myself().name.str()},
                       {"CLUSTER MYID", TextOf(&answers_["CLUSTER MYID"])}});
    if (Info("role") == "master") {
      return Compare("its offset", {{"INFO", Info("master_repl_offset")}, {"ROLE", item(1)}});
    }
    const auto primary = std::ranges::find(view_->nodes, myself().replicaof, &NodesConfNode::name);
    const bool has_address = primary != view_->nodes.end() && (primary->flags & flag::kNoAddr) == 0;
    Compare(
        "the address of its primary",
        {{"INFO", Info("master_host")},
         {"ROLE", item(1)},
         {"CLUSTER NODES", has_address ? std::string(primary->address.endpoint.ip.view()) : ""}});
    if (item(3).empty()) return;
    Compare("its replication link", {{"INFO", Info("master_link_status")},
                                     {"ROLE", item(3) == "connected" ? "up" : "down"}});
  }

  void CompareCluster() {
    int64_t slots = 0;
    int64_t failed_slots = 0;
    int64_t owners = 0;
    Epoch epoch = myself().config_epoch;
    for (const NodesConfNode& node : view_->nodes) {
      int64_t own = 0;
      for (const SlotRange range : node.slots) own += range.last - range.first + 1;
      slots += own;
      if ((node.flags & flag::kFail) != 0) failed_slots += own;
      if (own > 0) ++owners;
      if (node.name == myself().replicaof) epoch = node.config_epoch;
    }
    const auto compare = [this](const std::string& field, auto value) {
      Compare(field,
              {{"CLUSTER INFO", ClusterInfo(field)}, {"CLUSTER NODES", std::to_string(value)}});
    };
    compare("cluster_known_nodes", view_->nodes.size());
    compare("cluster_slots_assigned", slots);
    compare("cluster_slots_fail", failed_slots);
    // A primary computes it together with the state, and neither just after its start.
    if (ClusterInfo("cluster_state") == "ok") compare("cluster_size", owners);
    if (is_primary()) compare("cluster_my_epoch", epoch.value);
  }

  void CompareClients() {
    if (answers_["CLIENT LIST"].kind != Kind::kBulk) return;
    const std::vector<std::string_view> clients = SplitWords(answers_["CLIENT LIST"].text, "\n");
    const auto with_flag = [&clients](char flag) {
      return std::to_string(std::ranges::count_if(clients, [flag](std::string_view line) {
        return FieldIn(line, "flags").find(flag) != std::string_view::npos;
      }));
    };
    const auto compare = [this](const std::string& field, const Statement& other) {
      Compare(field, {{"INFO", Info(field)}, other});
    };
    compare("blocked_clients", {"CLIENT LIST", with_flag('b')});
    compare("pubsub_clients", {"CLIENT LIST", with_flag('P')});
    compare("pubsub_channels", {"PUBSUB CHANNELS", SizeOf(answers_["PUBSUB CHANNELS"])});
    compare("pubsub_patterns", {"PUBSUB NUMPAT", TextOf(&answers_["PUBSUB NUMPAT"])});
    compare("pubsubshard_channels",
            {"PUBSUB SHARDCHANNELS", SizeOf(answers_["PUBSUB SHARDCHANNELS"])});
    compare("number_of_libraries", {"FUNCTION LIST", SizeOf(answers_["FUNCTION LIST"])});
    if (TextOf(ValueIn(answers_["CONFIG GET appendonly"], "appendonly")) == "no")
      compare("aof_enabled", {"CONFIG GET appendonly", "0"});
    for (const std::string& channel : TextsIn(answers_["PUBSUB SHARDCHANNELS"])) {
      const NodesConfNode* const owner = OwnerOf(KeySlot(channel));
      Expect(owner == nullptr || owner == &myself() || owner->name == myself().replicaof,
             "it has subscribers to a shard channel of another shard; " + channel);
    }
  }

  const NodesConfNode* OwnerOf(Slot slot) const {
    const auto owner = std::ranges::find_if(view_->nodes, [slot](const NodesConfNode& node) {
      return std::ranges::any_of(node.slots, [slot](SlotRange range) {
        return range.first <= slot && slot <= range.last;
      });
    });
    return owner == view_->nodes.end() ? nullptr : &*owner;
  }

  // The successor of a target that failed before its claim may have the only copy of these keys.
  bool WasImported(Slot slot) {
    for (const resp::Reply& job : answers_["CLUSTER GETSLOTMIGRATIONS"].items) {
      if (TextOf(ValueIn(job, "state")) != "success") continue;
      const std::string ranges = TextOf(ValueIn(job, "slot_ranges"));
      for (const std::string_view range : SplitWords(ranges)) {
        const std::vector<std::string_view> ends = SplitWords(range, "-");
        // The newest migration comes first.
        if (!ends.empty() && ParseInteger(ends.front()) <= slot &&
            slot <= ParseInteger(ends.back()))
          return TextOf(ValueIn(job, "operation")) == "IMPORT";
      }
    }
    return false;
  }

  void CompareKeys() {
    constexpr int kMostDatabases = 16;
    // The keys of a slot that is being imported are hidden from some commands.
    if (HasRunningMigration(answers_["CLUSTER GETSLOTMIGRATIONS"])) return;
    std::map<Slot, int64_t> counts;  // over all databases
    bool has_all_counts = true;
    for (int database = 0; database < kMostDatabases; ++database) {
      const std::string line = Info("db" + std::to_string(database));
      if (line.empty() && database > 0) continue;
      has_all_counts = CompareDatabase(std::to_string(database), line, &counts) && has_all_counts;
    }
    for (const resp::Reply& row : answers_[std::end(kQuestions)[-1]].items) {
      if (!has_all_counts || row.items.size() != 2) break;
      const auto slot = static_cast<Slot>(row.items[0].integer);
      Compare("the keys in a slot",
              {{"CLUSTER SLOT-STATS", TextOf(ValueIn(row.items[1], "key-count"))},
               {"CLUSTER COUNTKEYSINSLOT", std::to_string(counts[slot])}},
              absl::StrCat("in slot ", slot, ", "));
    }
  }

  // `line` is that of INFO keyspace. Returns whether it has added all of its keys to *counts.
  bool CompareDatabase(const std::string& database, const std::string& line,
                       std::map<Slot, int64_t>* counts) {
    const int64_t size = ParseInteger(FieldIn(line, "keys")).value_or(0);
    const int64_t expiring = ParseInteger(FieldIn(line, "expires")).value_or(0);
    if (size > kMostListedKeys) return false;
    const std::string where = "in database " + database + ", ";
    const std::vector<resp::Reply> replies =
        ask_({{"SELECT", database}, {"DBSIZE"}, {"KEYS", "*"}, {"SCAN", "0", "COUNT", "1000000"}});
    if (replies.size() < 4 || replies[2].kind != Kind::kArray) return false;
    Compare("the number of keys", {{"INFO", std::to_string(size)}, {"DBSIZE", TextOf(&replies[1])}},
            where);
    // Keys that have expired are counted until they are removed.
    const int64_t listed = std::ssize(replies[2].items);
    Expect(listed <= size && size <= listed + expiring,
           absl::StrCat("its answers disagree on the number of keys; ", where, "INFO says ", line,
                        ", and KEYS lists ", listed));
    const std::set<std::string> keys = TextsIn(replies[2]);
    if (replies[3].items.size() == 2 && replies[3].items[0].text == "0") {
      Expect(TextsIn(replies[3].items[1]) == keys,
             "its answers disagree on its keys; " + where + "SCAN and KEYS list different ones");
    }
    std::map<Slot, std::set<std::string>> by_slot;
    for (const std::string& key : keys) by_slot[KeySlot(key)].insert(key);
    return CompareSlots(database, by_slot, counts) == size;
  }

  // Returns how many keys it has added to *counts.
  int64_t CompareSlots(const std::string& database,
                       const std::map<Slot, std::set<std::string>>& by_slot,
                       std::map<Slot, int64_t>* counts) {
    Pipeline questions = {{"SELECT", database}};
    for (const auto& [slot, keys] : by_slot) {
      const NodesConfNode* const owner = OwnerOf(slot);
      const auto is_open = [slot = slot](const auto& open) { return open.first == slot; };
      if (is_primary() && !keeps_other_keys_ && !WasImported(slot)) {
        Expect(owner == nullptr || owner == &myself() ||
                   std::ranges::any_of(myself().importing, is_open),
               absl::StrCat("it keeps keys of another node's slot; ", *keys.begin(), " in slot ",
                            slot));
      }
      if (questions.size() > 2 * kMostSlots) continue;
      questions.push_back({"CLUSTER", "COUNTKEYSINSLOT", std::to_string(slot)});
      questions.push_back({"CLUSTER", "GETKEYSINSLOT", std::to_string(slot), "1000000"});
    }
    const std::vector<resp::Reply> replies =
        by_slot.empty() ? std::vector<resp::Reply>() : ask_(questions);
    int64_t counted = 0;
    auto slot = by_slot.begin();
    for (size_t i = 1; i + 1 < replies.size(); i += 2, ++slot) {
      if (replies[i + 1].kind != Kind::kArray) continue;
      const std::string where =
          absl::StrCat("in slot ", slot->first, " of database ", database, ", ");
      Compare("the keys in a slot",
              {{"CLUSTER COUNTKEYSINSLOT", TextOf(&replies[i])},
               {"CLUSTER GETKEYSINSLOT", SizeOf(replies[i + 1])}},
              where);
      Expect(std::ranges::includes(TextsIn(replies[i + 1]), slot->second),
             "its answers disagree on its keys; " + where +
                 "CLUSTER GETKEYSINSLOT omits one that KEYS lists");
      (*counts)[slot->first] += replies[i].integer;
      counted += replies[i].integer;
    }
    return counted;
  }

  const AskCopy ask_;
  const bool keeps_other_keys_;
  std::map<std::string_view, resp::Reply> answers_;  // by question
  std::optional<NodesConf> view_;
  SelfDescription result_;
};

}  // namespace

bool HasRunningMigration(const resp::Reply& migrations) {
  return std::ranges::any_of(migrations.items, [](const resp::Reply& job) {
    const std::string state = TextOf(ValueIn(job, "state"));
    return state != "success" && state != "failed" && state != "cancelled";
  });
}

SelfDescription CheckSelfDescription(AskCopy ask, bool keeps_other_keys) {
  return Interview(ask, keeps_other_keys).Run();
}

}  // namespace gossamer::guest
