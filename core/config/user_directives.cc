#include "core/config/user_directives.h"

#include "core/base/strings.h"
#include "core/base/words.h"
#include "core/storage/storage_options.h"

namespace gossamer::server {
namespace {

// Rules name commands by their own names, so that any table will do to try them.
const CommandTable& PlainTable() {
  static const CommandTable kTable({});
  return kTable;
}

absl::Status DefineUser(const std::string& name, const std::vector<std::string>& rules,
                        AclUsers* users) {
  const auto error = users->Define(name, std::vector<std::string_view>(rules.begin(), rules.end()));
  if (!error) return absl::OkStatus();
  return absl::InvalidArgumentError("user " + Quoted(name) + ": " + error->SafeText());
}

absl::Status DefineRole(const std::string& name, const std::vector<std::string>& rules,
                        AclUsers* users) {
  const auto error =
      users->DefineRole(name, std::vector<std::string_view>(rules.begin(), rules.end()));
  return error ? absl::InvalidArgumentError(error->reason) : absl::OkStatus();
}

// Adds a line of ACL LIST.
void AddAclLine(const std::string& line, UserDirectives* directives) {
  const std::vector<std::string_view> words = SplitWords(line);
  (*directives)[std::string(words[1])].assign(words.begin() + 2, words.end());
}

absl::Status DefineUsers(const ServerConfig& config, AclUsers* users) {
  users->set_all_channels(config.acl_all_channels);
  users->SetDefaultPassword(config.requirepass);
  absl::Status defined;
  for (const auto& [name, rules] : config.roles) defined.Update(DefineRole(name, rules, users));
  for (const auto& [name, rules] : config.users) defined.Update(DefineUser(name, rules, users));
  return defined;
}

absl::Status ReadAclFile(const std::string& path, const FileReader& files, AclUsers* users) {
  const absl::StatusOr<std::string> text = files.Read(path);
  if (!text.ok()) {
    return absl::NotFoundError("Error loading ACLs, opening file '" + path +
                               "': " + std::string(text.status().message()));
  }
  // Even in a comment, these may be a user that PowerShell has appended.
  const std::string error = text->contains('\0')
                                ? path + " has zero bytes, like UTF-16; save it as UTF-8"
                                : users->ReadFile(*text, path);
  return error.empty() ? absl::OkStatus() : absl::InvalidArgumentError(error);
}

}  // namespace

absl::Status LoadUsers(const ServerConfig& config, const FileReader& files,
                       const CommandTable& table, AclUsers* users) {
  AclUsers stored(&table);
  absl::Status read = DefineUsers(config, &stored);
  if (!config.acl_file.empty()) {
    read.Update(ReadAclFile(StoredPath(config, config.acl_file), files, &stored));
  }
  if (read.ok()) users->Replace(stored);
  return read;
}

absl::Status AddUserDirective(const std::vector<std::string>& words, ServerConfig* config) {
  const std::string& name = words[0];
  const std::vector<std::string> rules(words.begin() + 1, words.end());
  // The rules are tried here, where an error still has its line.
  AclUsers trial(&PlainTable());
  if (config->users.contains(name)) trial.Define(name, {});
  // Its roles may be defined further down, so only LoadUsers can look for them.
  std::vector<std::string> tried = rules;
  std::erase_if(tried, [](const std::string& rule) { return Lower(rule).starts_with("role="); });
  absl::Status defined = DefineUser(name, tried, &trial);
  if (defined.ok()) config->users[name] = rules;
  return defined;
}

absl::Status AddRoleDirective(const std::vector<std::string>& words, ServerConfig* config) {
  const std::string& name = words[0];
  const std::vector<std::string> rules(words.begin() + 1, words.end());
  AclUsers trial(&PlainTable());
  if (config->roles.contains(name)) trial.DefineRole(name, {});
  absl::Status defined = DefineRole(name, rules, &trial);
  if (defined.ok()) config->roles[name] = rules;
  return defined;
}

void StoreUsers(const AclUsers& users, ServerConfig* config) {
  config->roles.clear();
  config->users.clear();
  if (!config->acl_file.empty()) return;
  for (const auto& [name, role] : users.roles()) AddAclLine(role->Line(), &config->roles);
  // A needless line for the default user would override a requirepass that is added later.
  AclUsers implied(&PlainTable());
  implied.SetDefaultPassword(config->requirepass);
  for (const auto& [name, user] : users.all()) {
    const std::string line = user->Line();
    if (line != implied.default_user().Line()) AddAclLine(line, &config->users);
  }
}

bool HaveSameUsers(const ServerConfig& a, const ServerConfig& b) {
  AclUsers of_a(&PlainTable());
  AclUsers of_b(&PlainTable());
  return DefineUsers(a, &of_a).ok() && DefineUsers(b, &of_b).ok() &&
         of_a.FileText() == of_b.FileText();
}

}  // namespace gossamer::server
