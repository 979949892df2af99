#include "core/commands/acl/acl_users.h"

#include <algorithm>
#include <utility>

#include "core/base/quoted_words.h"
#include "core/base/sha256.h"
#include "core/base/strings.h"
#include "core/base/words.h"

namespace gossamer {
namespace {

constexpr size_t kPasswordDigits = 64;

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

}  // namespace

bool AclUser::Accepts(std::string_view password) const {
  const std::string digest = Sha256Text(password);
  const auto same = [&digest](const std::string& known) { return SameDigest(known, digest); };
  return enabled && (any_password || std::any_of(passwords.begin(), passwords.end(), same));
}

std::string AclUser::Line() const {
  std::string line = "user " + name + (enabled ? " on" : " off") + (any_password ? " nopass" : "");
  for (const std::string& digest : passwords) line += " #" + digest;
  line += " " + selectors[0].Text();
  for (size_t i = 1; i < selectors.size(); ++i) line += " (" + selectors[i].Text() + ")";
  return line;
}

std::string AclRuleError::SafeText() const {
  if (reason == kUnknownAclName)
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
    joined.push_back(std::move(rule));
  }
  for (const std::string& rule : joined) {
    const std::string_view reason = Apply(rule, &user);
    if (!reason.empty()) return AclRuleError{rule, std::string(reason)};
  }
  user.unrestricted = std::any_of(user.selectors.begin(), user.selectors.end(),
                                  std::mem_fn(&AclSelector::AllowsEverything));
  Store(std::move(user));
  return std::nullopt;
}

std::string_view AclUsers::Apply(std::string_view rule, AclUser* user) const {
  const std::string word = Lower(rule);
  // Payloads are always checked, whoever sends them.
  if (word.empty() || word == "sanitize-payload" || word == "skip-sanitize-payload") return "";
  if (rule.find_first_of("><#!") == 0) return ApplyPasswordRule(rule, user);
  if (rule[0] == '(') return AddSelector(rule.substr(1, rule.size() - 2), user);
  if (word == "on" || word == "off") {
    user->enabled = word == "on";
  } else if (word == "nopass" || word == "resetpass") {
    user->any_password = word == "nopass";
    user->passwords.clear();
  } else if (word == "clearselectors") {
    user->selectors.erase(user->selectors.begin() + 1, user->selectors.end());
  } else if (word == "reset") {
    *user = Blank(user->name);
  } else {
    return user->selectors[0].Apply(rule);
  }
  return "";
}

std::string_view AclUsers::AddSelector(std::string_view rules, AclUser* user) const {
  std::vector<std::string> words;
  if (!SplitQuotedWords(rules, &words)) return kBadAclRule;
  AclSelector& selector = user->selectors.emplace_back(table_, all_channels_);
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
}

std::string AclUsers::ReadFile(std::string_view text, std::string_view file) {
  constexpr std::string_view kByteOrderMark = "\xef\xbb\xbf";
  if (text.starts_with(kByteOrderMark)) text.remove_prefix(kByteOrderMark.size());
  for (size_t number = 1; !text.empty(); ++number) {
    const std::string_view line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(line.size() + 1, text.size()));
    const std::vector<std::string_view> words = SplitWords(line, " \t\r");
    if (words.empty() || words[0].starts_with('#')) continue;
    const std::string place = std::string(file) + ":" + std::to_string(number) + ": ";
    if (words[0] != "user" || words.size() < 2) {
      return place + "should start with user keyword followed by the username";
    }
    const std::optional<AclRuleError> error = Define(words[1], std::span(words).subspan(2));
    if (error) return place + error->SafeText();
  }
  return "";
}

std::string AclUsers::FileText() const {
  std::string text;
  for (const auto& [name, user] : users_) text += user->Line() + "\n";
  return text;
}

}  // namespace gossamer
