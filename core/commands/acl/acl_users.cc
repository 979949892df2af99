#include "core/commands/acl/acl_users.h"

#include <algorithm>
#include <utility>

#include "absl/strings/escaping.h"
#include "core/base/check.h"
#include "core/base/quoted_words.h"
#include "core/base/sha.h"
#include "core/base/strings.h"
#include "core/base/words.h"

namespace gossamer {
namespace {

constexpr size_t kPasswordDigits = 64;
constexpr std::string_view kUnknownRole = "The specified ACL role does not exist";

// Takes as long whichever digit is wrong, so that the time tells nothing of the password.
bool SameDigest(std::string_view a, std::string_view b) {
  int different = 0;
  for (size_t i = 0; i < kPasswordDigits; ++i) different |= a[i] ^ b[i];
  return different == 0;
}

// `>password` and `#digest` add one, `<password` and `!digest` remove it.
std::string_view ApplyPasswordRule(std::string_view rule, AclUser* user) {
  const bool clear = rule[0] == '>' || rule[0] == '<';
  const std::string digest = clear ? Sha256Text(rule.substr(1)) : std::string(rule.substr(1));
  if (digest.size() != kPasswordDigits ||
      digest.find_first_not_of("0123456789abcdef") != std::string::npos) {
    return "The password hash must be exactly 64 characters and contain only lowercase hexadecimal "
           "characters";
  }
  std::vector<std::string>& all = user->passwords;
  if (rule[0] == '<' || rule[0] == '!') {
    return std::erase(all, digest) != 0
               ? ""
               : "The password you are trying to remove from the user does not exist";
  }
  if (std::find(all.begin(), all.end(), digest) == all.end()) all.push_back(digest);
  user->any_password = false;
  return "";
}

// Calls `apply`, which returns why it refuses a rule, for each of them up to the first error.
template <class Apply>
std::optional<AclRuleError> ApplyAclRules(std::span<const std::string_view> rules, Apply apply) {
  std::vector<std::string> joined;
  for (size_t at = 0; at < rules.size(); ++at) {
    const std::string_view first = rules[at];
    std::string rule(first);
    // A selector may come as one word or as several.
    while (rule.starts_with('(') && !rule.ends_with(')')) {
      if (++at == rules.size()) {
        return AclRuleError{
            "", "Unmatched parenthesis in acl selector starting at " + Quoted(first) + "."};
      }
      rule.append(" ").append(rules[at]);
    }
    if (!rule.empty()) joined.push_back(std::move(rule));
  }
  for (const std::string& rule : joined) {
    const std::string_view reason = apply(rule);
    if (!reason.empty()) return AclRuleError{rule, std::string(reason)};
  }
  return std::nullopt;
}

// A name has to survive the list of a `role=` rule, and a line of a configuration file.
std::string_view RoleNameError(std::string_view name) {
  if (name.empty()) return "Role names can't be empty";
  for (const char c : name) {
    if (c < '!' || c > '~') return "Role names can only contain printable ASCII characters";
    if (c == ',') return "Role names can't contain commas";
    if (c == '"' || c == '\'' || c == '\\') return "Role names can't contain quotes or backslashes";
  }
  return "";
}

std::string SelectorsText(const std::vector<AclSelector>& selectors) {
  std::string text = selectors[0].Text();
  for (size_t i = 1; i < selectors.size(); ++i) text += " (" + selectors[i].Text() + ")";
  return text;
}

void NoteRights(AclUser* user) {
  user->unrestricted = user->AnySelector(std::mem_fn(&AclSelector::AllowsEverything));
}

}  // namespace

std::string AclRole::Line() const { return "role " + name + " " + SelectorsText(selectors); }

bool AclUser::Accepts(std::string_view password) const {
  const std::string digest = Sha256Text(password);
  const auto same = [&digest](const std::string& known) { return SameDigest(known, digest); };
  return enabled && (any_password || std::any_of(passwords.begin(), passwords.end(), same));
}

std::string AclUser::Line() const {
  std::string line = "user " + name + (enabled ? " on" : " off") + (any_password ? " nopass" : "");
  for (const std::string& digest : passwords) line += " #" + digest;
  line += " " + SelectorsText(selectors);
  const auto name_of = [](const auto& role) { return role->name; };
  return roles.empty() ? line : line + " role=" + JoinedOf(roles, name_of, ",");
}

std::string AclRuleError::SafeText() const {
  if (reason == kUnknownAclName || reason == kUnknownRole)
    return "Error in applying operation " + Quoted(rule) + ": " + reason;
  if (reason != kBadAclRule) return reason;
  return reason +
         "; expected rules such as on, >password, ~key*, &channel*, db=0, +command, -@category";
}

AclUsers::AclUsers(const CommandTable* table) : table_(table) {
  constexpr std::string_view kEverything[] = {"on", "nopass", "~*", "&*", "+@all"};
  Set(kDefaultUser, kEverything);
  default_ = users_.begin()->second.get();
}

std::shared_ptr<const AclUser> AclUsers::Find(std::string_view name) const {
  const auto found = users_.find(name);
  return found == users_.end() ? nullptr : found->second;
}

AclUser AclUsers::Blank(std::string_view name) const {
  AclUser user;
  user.name = name;
  user.selectors.emplace_back(table_, all_channels_);
  return user;
}

// Sessions point to their user, which therefore keeps its place.
void AclUsers::Store(AclUser user) {
  std::shared_ptr<AclUser>& place = users_[user.name];
  if (place == nullptr) place = std::make_shared<AclUser>();
  *place = std::move(user);
}

void AclUsers::SetDefaultPassword(std::string_view password) {
  default_->any_password = password.empty();
  default_->passwords.assign(password.empty() ? 0 : 1, Sha256Text(password));
}

std::optional<AclRuleError> AclUsers::Set(std::string_view name,
                                          std::span<const std::string_view> rules) {
  const std::shared_ptr<const AclUser> known = Find(name);
  return Change(known == nullptr ? Blank(name) : *known, rules);
}

std::optional<AclRuleError> AclUsers::Define(std::string_view name,
                                             std::span<const std::string_view> rules) {
  if (name == kDefaultUser ? std::exchange(default_defined_, true) : users_.contains(name)) {
    return AclRuleError{"",
                        "Duplicate user " + Quoted(name) + " found; expected one line for each"};
  }
  return Change(Blank(name), rules);
}

std::optional<AclRuleError> AclUsers::Change(AclUser user,
                                             std::span<const std::string_view> rules) {
  if (user.name.empty()) return AclRuleError{"", "Usernames can't be empty"};
  if (!IsAclWord(user.name)) {
    return AclRuleError{"", "Usernames can't contain spaces or null characters"};
  }
  const auto apply = [&](std::string_view rule) { return Apply(rule, &user); };
  if (auto error = ApplyAclRules(rules, apply)) return error;
  NoteRights(&user);
  Store(std::move(user));
  return std::nullopt;
}

std::string_view AclUsers::Apply(std::string_view rule, AclUser* user) const {
  const std::string word = Lower(rule);
  // Payloads are always checked, whoever sends them.
  if (word == "sanitize-payload" || word == "skip-sanitize-payload") return "";
  if (rule.find_first_of("><#!") == 0) return ApplyPasswordRule(rule, user);
  if (word.starts_with("role=")) return GiveRoles(rule.substr(rule.find('=') + 1), user);
  if (word == "on" || word == "off") {
    user->enabled = word == "on";
  } else if (word == "nopass" || word == "resetpass") {
    user->any_password = word == "nopass";
    user->passwords.clear();
  } else if (word == "resetroles") {
    user->roles.clear();
  } else if (word == "reset") {
    *user = Blank(user->name);
  } else {
    return ApplyToSelectors(rule, &user->selectors);
  }
  return "";
}

std::string_view AclUsers::GiveRoles(std::string_view names, AclUser* user) const {
  user->roles.clear();
  for (size_t at = 0; at <= names.size();) {
    const size_t end = std::min(names.find(',', at), names.size());
    if (at == end) return kBadAclRule;
    const auto role = roles_.find(names.substr(at, end - at));
    if (role == roles_.end()) return kUnknownRole;
    if (!std::ranges::contains(user->roles, role->second)) user->roles.push_back(role->second);
    at = end + 1;
  }
  return "";
}

std::string_view AclUsers::ApplyToSelectors(std::string_view text,
                                            std::vector<AclSelector>* selectors) const {
  if (IsWord(text, "clearselectors")) {
    selectors->erase(selectors->begin() + 1, selectors->end());
    return "";
  }
  if (text[0] != '(') return selectors->front().Apply(text);
  std::vector<std::string> words;
  if (!SplitQuotedWords(text.substr(1, text.size() - 2), &words)) return kBadAclRule;
  AclSelector& selector = selectors->emplace_back(table_, all_channels_);
  for (const std::string& rule : words) {
    if (const std::string_view reason = selector.Apply(rule); !reason.empty()) return reason;
    if (rule.ends_with(')') || rule.find_first_of("\"'") != std::string::npos) return kBadAclRule;
  }
  return "";
}

bool AclUsers::Remove(std::string_view name) {
  const auto found = users_.find(name);
  if (found == users_.end()) return false;
  // A transaction of this user may be under way.
  *found->second = Blank(name);
  found->second->removed = true;
  users_.erase(found);
  return true;
}

void AclUsers::Replace(const AclUsers& others) {
  for (const auto& [name, user] : ByName(users_)) {
    if (!others.users_.contains(name)) Remove(name);
  }
  for (const auto& [name, user] : others.users_) Store(*user);
  roles_ = others.roles_;
}

// ---- Roles ----

std::optional<AclRuleError> AclUsers::SetRole(std::string_view name,
                                              std::span<const std::string_view> rules) {
  if (const std::string_view error = RoleNameError(name); !error.empty()) {
    return AclRuleError{"", std::string(error)};
  }
  const auto known = roles_.find(name);
  const auto role = std::make_shared<AclRole>(
      known == roles_.end() ? AclRole{std::string(name), Blank(name).selectors} : *known->second);
  const auto apply = [&](std::string_view rule) {
    return ApplyToSelectors(rule, &role->selectors);
  };
  if (auto error = ApplyAclRules(rules, apply)) return error;
  const auto old = std::exchange(roles_[role->name], role);
  for (const auto& [user_name, user] : users_) {
    const auto held = std::ranges::find(user->roles, old);
    if (held == user->roles.end()) continue;
    *held = role;
    NoteRights(user.get());
  }
  return std::nullopt;
}

std::optional<AclRuleError> AclUsers::DefineRole(std::string_view name,
                                                 std::span<const std::string_view> rules) {
  if (roles_.contains(name)) {
    return AclRuleError{"",
                        "Duplicate role " + Quoted(name) + " found; expected one line for each"};
  }
  if (const std::string_view error = RoleNameError(name); !error.empty()) {
    return AclRuleError{"", "invalid role name " + Quoted(name) + ": " + std::string(error)};
  }
  const std::optional<AclRuleError> error = SetRole(name, rules);
  if (!error) return std::nullopt;
  const std::string why =
      error->reason == kBadAclRule
          ? error->reason + "; expected rules such as ~key*, &channel*, db=0, +command, -@category"
          : error->SafeText();
  return AclRuleError{"", "Error in role declaration " + Quoted(name) + ": " + why};
}

std::vector<std::string_view> AclUsers::UsersOf(std::string_view role) const {
  std::vector<std::string_view> names;
  for (const auto& [name, user] : users_) {
    if (std::ranges::contains(user->roles, role, &AclRole::name)) names.push_back(name);
  }
  return names;
}

bool AclUsers::RemoveRole(std::string_view name) {
  GOSSAMER_CHECK(UsersOf(name).empty());
  return roles_.erase(std::string(name)) != 0;
}

// ---- Files ----

std::string AclUsers::ReadFile(std::string_view text, std::string_view file) {
  const std::string error = ReadLines(text, file, /*of_roles=*/true);
  return error.empty() ? ReadLines(text, file, /*of_roles=*/false) : error;
}

std::string AclUsers::ReadLines(std::string_view text, std::string_view file, bool of_roles) {
  for (size_t number = 1; !text.empty(); ++number) {
    const std::string_view line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(line.size() + 1, text.size()));
    const std::vector<std::string_view> words = SplitWords(line, " \t\r");
    if (words.empty() || words[0].starts_with('#') || (words[0] == "role") != of_roles) continue;
    const std::string place = std::string(file) + ":" + std::to_string(number) + ": ";
    if (!of_roles && words[0] != "user") return place + "should start with user or role keyword";
    if (words.size() < 2) {
      return place + (of_roles ? "the line requires a role name"
                               : "should start with user keyword followed by the username");
    }
    const auto rules = std::span(words).subspan(2);
    const auto error = of_roles ? DefineRole(words[1], rules) : Define(words[1], rules);
    if (error) return place + error->SafeText();
  }
  return "";
}

std::vector<std::string> AclUsers::Lines() const {
  std::vector<std::string> lines;
  for (const auto& [name, role] : roles_) lines.push_back(role->Line());
  for (const auto& [name, user] : users_) lines.push_back(user->Line());
  return lines;
}

std::string AclUsers::Digest() const {
  std::string sum(kPasswordDigits / 2, '\0');
  for (const std::string& line : Lines()) {
    const std::string digest = absl::HexStringToBytes(Sha256Text(line));
    std::ranges::transform(sum, digest, sum.begin(), std::bit_xor<>());
  }
  return absl::BytesToHexString(sum);
}

std::string AclUsers::FileText() const { return Joined(Lines(), "\n") + "\n"; }

}  // namespace gossamer
