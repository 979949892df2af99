#include "tools/guest/cluster/compared_data.h"

#include <algorithm>

#include "sim/clients/traffic/history.h"

namespace gossamer::guest {

using Kind = resp::Reply::Kind;

std::vector<std::string> ComparedData::Names() const {
  std::vector<std::string> names;
  names.reserve(keys_.size() + 1);
  for (const Key& key : keys_) names.push_back(key.name);
  if (has_functions_) names.emplace_back("the function libraries");
  return names;
}

ComparedData::Commands ComparedData::DigestCommands() const {
  Commands commands;
  for (size_t i = 0; i < keys_.size(); ++i) {
    if (i == 0 || keys_[i].database != keys_[i - 1].database) {
      commands.push_back({"SELECT", keys_[i].database});
      commands.push_back({"DEBUG", "DIGEST-VALUE"});
    }
    commands.back().push_back(keys_[i].name);
  }
  if (has_functions_) commands.push_back(ValueCommands(keys_.size()).back());
  return commands;
}

std::vector<std::string> ComparedData::Digests(std::span<const resp::Reply> replies) const {
  if (std::ranges::count(replies, Kind::kError, &resp::Reply::kind) > 0) return {};
  std::vector<std::string> digests;
  for (const resp::Reply& reply : replies.first(replies.size() - (has_functions_ ? 1 : 0))) {
    for (const resp::Reply& item : reply.items) digests.push_back(item.text);
  }
  if (digests.size() != keys_.size()) return {};
  if (has_functions_) digests.push_back(ValueText(replies.last(1)));
  return digests;
}

ComparedData::Commands ComparedData::ValueCommands(size_t index) const {
  if (index == keys_.size()) return {{"FUNCTION", "LIST", "LIBRARYNAME", "mixed", "WITHCODE"}};
  const std::string_view key = keys_[index].name;
  return {{"READONLY"},
          {"CONFIG", "SET", "cluster-allow-reads-when-down", "yes"},
          {"SELECT", keys_[index].database},
          {"GET", key},
          {"LRANGE", key, "0", "-1"},
          {"HGETALL", key},
          {"SMEMBERS", key},
          {"ZRANGE", key, "0", "-1", "WITHSCORES"},
          {"XRANGE", key, "-", "+"},
          {"DEBUG", "OBJECT", key}};
}

std::string ComparedData::ValueText(std::span<const resp::Reply> replies) {
  for (const resp::Reply& reply : replies) {
    if (reply.kind == Kind::kSimple || reply.text.starts_with("WRONGTYPE")) continue;
    // The node does not serve the key's slot.
    if (reply.kind == Kind::kError) {
      const std::string& object = replies.back().text;
      if (object.starts_with("ERR no such key")) return "nothing";
      const size_t encoding = object.find("encoding:");
      if (encoding == std::string::npos) return "unknown (" + reply.text + ")";
      return "a value with " + object.substr(encoding, object.find(" lru") - encoding);
    }
    if (reply.kind == Kind::kNull) return "nothing";
    std::string text = sim::traffic::ReplyText(reply);
    // The clients fill their values up with dots.
    for (size_t at = text.find("...."); at != std::string::npos; at = text.find("....", at + 3))
      text.replace(at, text.find_first_not_of('.', at) - at, "...");
    return text;
  }
  return "unknown";
}

}  // namespace gossamer::guest
