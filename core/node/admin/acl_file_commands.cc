#include "core/node/admin/acl_file_commands.h"

#include <string>

#include "core/base/integer_text.h"
#include "core/base/strings.h"
#include "core/commands/dispatch/permissions.h"
#include "core/config/user_directives.h"

namespace gossamer::server {
namespace {

void GeneratePassword(Call& call, const Environment& env) {
  constexpr int64_t kMaxBits = 4096;
  const auto bits = ParseInteger(call.words.size() == 3 ? call.words[2] : "256");
  if (!bits) return call.reply.Error(kNotInteger);
  if (*bits <= 0 || *bits > kMaxBits) {
    return call.reply.Error(
        "ERR ACL GENPASS argument must be the number of bits for the output password, a positive "
        "number up to " +
        std::to_string(kMaxBits));
  }
  call.reply.Bulk(env.RandomHex(static_cast<size_t>(*bits + 3) / 4));
}

}  // namespace

void RunAclCommand(Call& call, const ServerConfig& config, const Environment& env) {
  if (call.command.name == "acl|genpass") return GeneratePassword(call, env);
  if (config.acl_file.empty()) {
    return call.reply.Error(
        "ERR This instance is not configured to use an ACL file. Without aclfile, CONFIG REWRITE "
        "stores the users.");
  }
  if (call.command.name == "acl|save") {
    const absl::Status saved =
        env.disk.WriteAtomically(StoredPath(config, config.acl_file), call.data.users.FileText());
    if (saved.ok()) return call.reply.Simple("OK");
    const std::string error(saved.message());
    env.log.Warning({DataEventType::kAclSaveFailed}, "ACL SAVE failed: " + error);
    return call.reply.Error("ERR There was an error trying to save the ACLs: " + error);
  }
  const absl::Status loaded =
      LoadUsers(config, env.disk.reader(), call.data.commands, &call.data.users);
  if (!loaded.ok()) {
    return call.reply.Error("ERR " + std::string(loaded.message()) +
                            ". WARNING: ACL errors detected, no change to the previously active "
                            "ACL rules was performed");
  }
  EndRevokedSessions(call);
  call.reply.Simple("OK");
}

}  // namespace gossamer::server
