#include "sim/inventory/saved/info_replies.h"

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>

#include "absl/strings/ascii.h"
#include "core/base/strings.h"
#include "sim/inventory/describe/node_contents.h"
#include "sim/inventory/saved/prompt.h"

namespace gossamer::sim::saved {
namespace {

struct InfoReply {
  Prompt prompt;
  ServerFields fields;
};

// Returns the name in "name:value", or an empty text.
std::string_view InfoFieldName(std::string_view word) {
  const size_t end =
      word.find_first_not_of("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_|-.");
  if (end == word.npos || word[end] != ':' || word[0] < 'a') return "";
  // These are "localhost:6379>" and "localhost:6379:".
  const bool prompt =
      (word.ends_with('>') || word.ends_with(':')) && IsNumber(Trim(word.substr(end), ":>"));
  return prompt ? "" : word.substr(0, end);
}

// Returns the fields of a line, after a prefix such as "10.0.0.1:6379:" or "node-1 |".
ServerFields InfoFieldsOf(std::string_view line) {
  ServerFields fields;
  Words words = SplitWords(line, " \"");
  for (size_t i = 0; i < words.size(); ++i) {
    // This is the number of a list item, as in "1.cluster_state:ok".
    if (const size_t at = words[i].find(".cluster_");
        at != words[i].npos && IsNumber(words[i].substr(0, at))) {
      words[i].remove_prefix(at + 1);
    }
    const std::string_view name = InfoFieldName(words[i]);
    if (name.empty()) continue;
    // A bullet or the prefix of a log does not end like a word of a sentence.
    const bool leads = i == 0 || words[i - 1].ends_with(':') || IsOneOf(words[i - 1], {"|", "#"}) ||
                       (name.contains("_") && !absl::ascii_islower(words[i - 1].back()));
    // Markdown joins the lines of a reply, but a sentence that quotes one field is no reply.
    const bool joined =
        !fields.empty() || (i + 1 < words.size() && InfoFieldName(words[i + 1]).contains("_"));
    if (!leads && !joined) continue;
    std::string value(words[i].substr(name.size() + 1));
    if (name.starts_with("cluster_")) {
      const bool spaced = value.empty() && i + 1 < words.size() && !words[i + 1].contains(":");
      value = std::string(Trim(spaced ? words[++i] : value, ".,;'`"));
    }
    while (name == "os" && i + 1 < words.size() && !words[i + 1].contains(":")) {
      value += " " + std::string(words[++i]);
    }
    AddInfoField(name, value, &fields);
  }
  return fields;
}

bool IsInfoReply(const ServerFields& fields) {
  return std::ranges::any_of(fields, [](const auto& field) {
    return !field.second.empty() &&
           IsOneOf(field.first, {"cluster_state", "cluster_slots_assigned", "cluster_enabled",
                                 "redis_version", "valkey_version", "role", "master_link_status",
                                 "used_memory", "aof_enabled", "rdb_last_bgsave_status"});
  });
}

std::vector<InfoReply> FindInfoReplies(const Lines& lines) {
  std::vector<InfoReply> replies;
  InfoReply reply;
  const auto finish = [&] {
    if (IsInfoReply(reply.fields)) replies.push_back(std::move(reply));
    reply = {};
  };
  for (size_t i = 0; i < lines.size(); ++i) {
    if (IsInfoHeading(lines[i].text)) continue;
    ServerFields fields = InfoFieldsOf(lines[i].text);
    const auto repeated = [&](const auto& field) {
      return field.first != "module" && reply.fields.contains(field.first);
    };
    if (fields.empty() || std::ranges::any_of(fields, repeated)) finish();
    if (!fields.empty() && reply.fields.empty()) reply.prompt = FindPrompt(lines, i);
    reply.fields.merge(fields);
  }
  finish();
  return replies;
}

class NodeDirectory {
 public:
  explicit NodeDirectory(const std::vector<Listing>& listings) {
    for (const Listing& listing : listings) {
      for (const ListedNode& node : listing.nodes) {
        const AddressParts address = SplitAddress(node.address);
        const std::string port(address.port);
        Add(std::string(address.host) + ":" + port, node.id, &by_address_);
        const Words names = SplitWords(address.rest, ",");
        if (!names.empty()) Add(std::string(names[0]) + ":" + port, node.id, &by_address_);
        Add(port, node.id, &by_port_);
        if (IsMyself(node)) Add(listing.session, node.id, &by_session_);
      }
    }
  }

  // Returns the ID of the node that sent the reply, or an empty text.
  std::string_view SenderOf(const InfoReply& reply) const {
    const Prompt& prompt = reply.prompt;
    std::string_view id = FieldText(by_session_, prompt.session);
    if (id.empty() && !prompt.host.empty()) {
      id = FieldText(by_address_, prompt.host + ":" + prompt.port);
    }
    // A port identifies a node only where ports differ.
    if (!id.empty() || by_port_.size() < 2) return id;
    if (prompt.host.empty() || IsLoopback(prompt.host)) id = FieldText(by_port_, prompt.port);
    return id.empty() ? FieldText(by_port_, FieldText(reply.fields, "tcp_port")) : id;
  }

 private:
  // A key of several nodes maps to an empty text.
  static void Add(const std::string& key, const std::string& id, ServerFields* ids) {
    if (key.empty()) return;
    std::string& known = ids->try_emplace(key, id).first->second;
    if (known != id) known.clear();
  }

  ServerFields by_session_;
  ServerFields by_address_;
  ServerFields by_port_;
};

// Adds further sections to *known, or replaces it by a later reply. Returns true if it replaced.
bool MergeFields(ServerFields fields, ServerFields* known) {
  const bool later =
      std::ranges::any_of(fields, [&](const auto& field) { return known->contains(field.first); });
  if (later) known->clear();
  known->merge(fields);
  return later;
}

}  // namespace

size_t AddInfoReplies(const Lines& lines, const std::vector<Listing>& listings,
                      ClusterSources* sources) {
  const NodeDirectory directory(listings);
  size_t replaced = 0;
  for (const InfoReply& reply : FindInfoReplies(lines)) {
    ServerFields info;
    ServerFields cluster_info;
    const bool has_state =
        reply.fields.contains("cluster_state") || reply.fields.contains("cluster_slots_assigned");
    for (const auto& [name, value] : reply.fields) {
      const bool of_cluster = has_state && name.contains("cluster_") &&
                              !IsOneOf(name, {"cluster_enabled", "cluster_connections"});
      (of_cluster ? cluster_info : info).emplace(name, value);
    }
    const std::string id(directory.SenderOf(reply));
    NodeReport& report =
        id.empty() ? sources->anonymous_reports.emplace_back() : sources->reports[id];
    if (IsInfoReply(info) && MergeFields(std::move(info), &report.info)) ++replaced;
    if (MergeFields(std::move(cluster_info), &report.cluster_info)) ++replaced;
  }
  return replaced;
}

}  // namespace gossamer::sim::saved
