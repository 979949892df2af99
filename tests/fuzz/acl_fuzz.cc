// ACL rules and files: whatever users they make are the same after ACL SAVE and ACL LOAD.
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/check.h"
#include "core/base/strings.h"
#include "core/commands/acl/acl_users.h"

namespace gossamer {
namespace {

void CheckUsers(std::string_view text) {
  static const CommandTable kTable({});
  AclUsers users(&kTable);
  users.ReadFile(text, "input");
  // The rules of ACL SETUSER may hold blanks.
  users.SetRole("set", SplitWords(text, "\n"));
  users.Set("set", SplitWords(text, "\n"));
  AclUsers again(&kTable);
  GOSSAMER_CHECK(again.ReadFile(users.FileText(), "saved").empty());
  GOSSAMER_CHECK(again.FileText() == users.FileText());
  const std::vector<std::string_view> words = {"", "0"};
  for (const auto& [name, user] : users.all()) {
    const AclSelector& loaded = again.Find(name)->selectors.back();
    for (const Command& row : kTable.rows()) {
      GOSSAMER_CHECK(loaded.AllowsCommand(row, words) ==
                     user->selectors.back().AllowsCommand(row, words));
    }
  }
}

}  // namespace
}  // namespace gossamer

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  gossamer::CheckUsers({reinterpret_cast<const char*>(data), size});
  return 0;
}
