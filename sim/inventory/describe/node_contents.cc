#include "sim/inventory/describe/node_contents.h"

#include <algorithm>
#include <set>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "core/base/strings.h"
#include "core/base/words.h"
#include "core/config/server_config.h"

namespace gossamer::sim {
namespace {

constexpr char kAliasPrefix[] = "#secret";
constexpr std::string_view kModuleField = "module ";

// A setting of a module or a fork can hold a secret under any name.
bool MayBeSecret(const std::string& name, const std::string& value,
                 const std::set<std::string>& known_names) {
  if (name.ends_with("pass") || name.ends_with("auth") || name == "hash-seed") return true;
  return !known_names.contains(name) && value != "yes" && value != "no";
}

// Versions differ in whether they list these defaults.
bool IsImpliedRule(std::string_view rule) {
  return rule.ends_with("sanitize-payload") || rule == "resetchannels" || rule == "alldbs";
}

// The order matters only between rules of different kinds, such as +@all and -keys.
void SortRunsOfRules(std::vector<std::string>* rules) {
  for (auto first = rules->begin(); first != rules->end();) {
    const auto end = std::find_if(first + 1, rules->end(), [&](const std::string& rule) {
      return rule.front() != first->front() || rule.front() == '(' || rule.back() == ')';
    });
    std::sort(first, end);
    first = end;
  }
}

}  // namespace

bool IsSecretAlias(std::string_view value) { return value.starts_with(kAliasPrefix); }

void AddInfoField(std::string_view name, std::string_view value, ServerFields* info) {
  info->emplace(name, value);
  if (name != "module") return;
  const std::vector<std::string_view> parts = SplitWords(value, ",=");
  if (parts.size() >= 4) info->emplace(std::string(kModuleField).append(parts[1]), parts[3]);
}

std::optional<ServerFields> ModulesIn(const ServerFields& info) {
  // The section of the modules lies between these two.
  if (!info.contains("used_memory") || !info.contains("cluster_enabled")) return std::nullopt;
  ServerFields modules;
  for (const auto& [name, version] : info) {
    if (name.starts_with(kModuleField)) modules[name.substr(kModuleField.size())] = version;
  }
  // These are built into Valkey 9.1 and Redis 8.
  modules.erase("lua");
  modules.erase("vectorset");
  return modules;
}

std::map<uint64_t, uint64_t> KeyCountsIn(const ServerFields& info) {
  std::map<uint64_t, uint64_t> counts;
  for (auto field = info.lower_bound("db"); field != info.end() && field->first.starts_with("db");
       ++field) {
    const std::vector<std::string_view> parts = SplitWords(field->second, ",=");
    uint64_t database = 0;
    uint64_t keys = 0;
    if (ParseU64(field->first.substr(2), &database) && parts.size() >= 2 && parts[0] == "keys" &&
        ParseU64(parts[1], &keys)) {
      counts[database] = keys;
    }
  }
  return counts;
}

std::optional<ServerFields> ReadAllConfig(const resp::Reply& reply, const SecretNumbering& number) {
  ServerFields config;
  AddConfigReply(reply, &config);
  if (config.empty()) return std::nullopt;
  const std::vector<std::string> names = server::DirectiveNames();
  const std::set<std::string> known_names(names.begin(), names.end());
  for (auto& [name, value] : config) {
    if (MayBeSecret(name, value, known_names)) value = absl::StrCat(kAliasPrefix, number(value));
  }
  return config;
}

std::optional<ServerFields> ReadUsers(const resp::Reply& reply, const SecretNumbering& number) {
  ServerFields users;
  for (const resp::Reply& line : reply.items) {
    const std::vector<std::string_view> parts = SplitWords(line.text);
    if (parts.size() < 2 || (parts[0] != "user" && parts[0] != "role")) return std::nullopt;
    std::vector<std::string> rules;
    for (size_t i = 2; i < parts.size(); ++i) {
      if (IsImpliedRule(parts[i])) continue;
      const bool secret = parts[i].starts_with('#') || parts[i].starts_with('>');
      rules.push_back(secret ? absl::StrCat(kAliasPrefix, number(parts[i]))
                             : std::string(parts[i]));
    }
    // The Helm chart's jobs leave such a user until a restart.
    if (parts[1].starts_with("gossamer-job-") && std::ranges::contains(parts, "off")) continue;
    SortRunsOfRules(&rules);
    // A role may have the name of a user.
    users.emplace(std::string(parts[1]) + (parts[0] == "role" ? " (a role)" : ""),
                  absl::StrJoin(rules, " "));
  }
  return users.empty() ? std::nullopt : std::optional(users);
}

std::optional<ServerFields> ReadFunctions(const resp::Reply& reply) {
  if (reply.kind != resp::Reply::Kind::kArray) return std::nullopt;
  ServerFields libraries;
  for (const resp::Reply& library : reply.items) {
    std::set<std::string> names;
    for (const resp::Reply& function : ReplyField(library, "functions").items)
      names.insert(ReplyField(function, "name").text);
    libraries[ReplyField(library, "library_name").text] = absl::StrJoin(names, " ");
  }
  return libraries;
}

}  // namespace gossamer::sim
