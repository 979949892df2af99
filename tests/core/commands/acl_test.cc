// Users, and what they may do.
#include <string>
#include <string_view>
#include <vector>

#include "core/base/sha.h"
#include "core/base/strings.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/core/commands/command_rig.h"

namespace gossamer {
namespace {

using ::testing::HasSubstr;

constexpr char kKeyDenied[] = "NOPERM No permissions to access a key";
constexpr char kChannelDenied[] = "NOPERM No permissions to access a channel";
constexpr char kDatabaseDenied[] = "NOPERM No permissions to access database";

// Its client is the user `u`, who has these rules.
struct UserRig : CommandRig {
  explicit UserRig(const std::string& rules) {
    EXPECT_EQ((*this)("ACL SETUSER u on >pw " + rules), "OK");
    EXPECT_EQ((*this)("AUTH u pw"), "OK");
  }
};

// The digests are those of Python's hashlib, at the lengths where the padding changes.
TEST(Acl, PasswordsAreKeptAsSha256) {
  EXPECT_EQ(Sha256Text(""), "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855");
  EXPECT_EQ(Sha256Text(std::string(55, 'a')),
            "9f4390f8d30c2dd92ec9f095b65e2b9ae9b0a925a5258e241c9f1e910f734318");
  EXPECT_EQ(Sha256Text(std::string(56, 'a')),
            "b35439a4ac6f0948b6d6f9e3c6af0f5f590ce20f1bde7090ef7970686ec6738a");
  EXPECT_EQ(Sha256Text(std::string(1000, 'a')),
            "41edece42d63e8d9bf515a9ba6932e1c20cbc9f5a5d134645adb5db1b9737ea3");
}

TEST(Acl, OnlyAnEnabledUserWithOneOfItsPasswordsLogsIn) {
  CommandRig rig;
  rig("ACL SETUSER u >one >two +acl");
  EXPECT_THAT(rig("AUTH u one"), HasSubstr("WRONGPASS"));
  rig("ACL SETUSER u on <one");
  EXPECT_THAT(rig("AUTH u one"), HasSubstr("WRONGPASS"));
  EXPECT_THAT(rig("HELLO 2 AUTH u two NOSUCH"), HasSubstr("Syntax error"));
  EXPECT_EQ(rig("ACL WHOAMI"), "\"default\"");
  EXPECT_EQ(rig("AUTH u two"), "OK");
  EXPECT_EQ(rig("ACL WHOAMI"), "\"u\"");
  rig("ACL SETUSER default off");
  rig("RESET");
  EXPECT_EQ(rig("PING"), "NOAUTH Authentication required.");
}

TEST(Acl, RuleChangesAreAtomic) {
  CommandRig rig;
  rig("ACL SETUSER u +get");
  for (const std::string bad :
       {"+nosuch", "%X~a", "db=1,", "db=-1", "#12", "(+get", "'(~a) +get)'", "'~a b'"}) {
    EXPECT_THAT(rig("ACL SETUSER u on +@all " + bad), HasSubstr("ERR ")) << bad;
    EXPECT_EQ(rig.data.users.Find("u")->Line(), "user u off resetchannels -@all +get");
  }
}

TEST(Acl, KeyPatternsApplyToEveryCommandWithKeys) {
  UserRig rig("+@all &* ~mine");
  int tried = 0;
  for (const Command& row : rig.data.commands.rows()) {
    if (!row.has_keys() || HasUse(row.keys[0].use, KeyUse::kNotKey)) continue;
    std::vector<std::string_view> words = SplitWords(row.name, "|");
    // As a count of keys it is right, and as a key it is not the user's.
    words.resize(static_cast<size_t>(row.arity > 0 ? row.arity : 1 - row.arity), "1");
    if (!row.keys[0].keyword.empty()) words[words.size() - 3] = row.keys[0].keyword;
    if (row.name == "exec") words = {"exec", "nx", "1"};
    EXPECT_THAT(rig.Run(words), testing::EndsWith(kKeyDenied)) << row.name;
    ++tried;
  }
  EXPECT_GT(tried, 180);
}

TEST(Acl, ReadAndWritePermissionsAreSeparate) {
  UserRig rig("+@all %R~r* %W~w*");
  EXPECT_EQ(rig("SET w 1"), "OK");
  EXPECT_EQ(rig("SET w 1 GET"), kKeyDenied);
  EXPECT_EQ(rig("HGETEX r EX 1 FIELDS 1 f"), kKeyDenied);
  EXPECT_EQ(rig("HEXPIRE r 1 FIELDS 1 f"), kKeyDenied);
  EXPECT_EQ(rig("XADD r * f 1"), kKeyDenied);
  EXPECT_EQ(rig("XREAD STREAMS r w 0 0"), kKeyDenied);
  EXPECT_EQ(rig("COPY r w"), "0");
  EXPECT_EQ(rig("COPY w r"), kKeyDenied);
  EXPECT_EQ(rig("BITFIELD r GET u8 0"), "[0]");
  EXPECT_EQ(rig("BITFIELD r GET u8 0 SET u8 0 1"), kKeyDenied);
  EXPECT_THAT(rig("SORT r GET w*"), HasSubstr("insufficient ACL permissions"));
}

TEST(Acl, OneSelectorHasToAllowTheWholeCommand) {
  UserRig rig("+mget ~a (+mget +set ~b)");
  EXPECT_EQ(rig("MGET a"), "[nil]");
  EXPECT_EQ(rig("SET b 1"), "OK");
  EXPECT_EQ(rig("SET a 1"), kKeyDenied);
  EXPECT_EQ(rig("MGET a b"), kKeyDenied);
  EXPECT_EQ(rig("GET a"), "NOPERM User u has no permissions to run the 'get' command");
}

TEST(Acl, ACommandThatWaitsNeedsItsOwnPermissionOnly) {
  UserRig rig("+rpush +blpop ~*");
  rig("RPUSH l a");
  EXPECT_EQ(rig("BLPOP l 0"), R"(["l", "a"])");
}

TEST(Acl, ChannelsMatchAndPatternsAreLiteral) {
  UserRig rig("+@all &news.*");
  EXPECT_EQ(rig("PUBLISH news.a other"), "0");
  EXPECT_EQ(rig("SPUBLISH other x"), kChannelDenied);
  EXPECT_EQ(rig("SUBSCRIBE news.a other"), kChannelDenied);
  EXPECT_EQ(rig("PSUBSCRIBE news.a*"), kChannelDenied);
  EXPECT_EQ(rig("PSUBSCRIBE news.*"), R"(["psubscribe", "news.*", 1])");
}

TEST(Acl, DatabasePermissionsCoverEveryDatabaseArgument) {
  UserRig rig("+@all ~* db=1");
  EXPECT_EQ(rig("DBSIZE"), kDatabaseDenied);
  for (const char* line : {"MULTI", "SELECT 1", "SET a 1"}) rig(line);
  EXPECT_EQ(rig("EXEC"), "[OK, OK]");
  for (const char* line :
       {"SELECT 0", "MOVE a 2", "COPY a b DB 1 DB 2", "SWAPDB 1 2", "FLUSHALL"}) {
    EXPECT_EQ(rig(line), kDatabaseDenied) << line;
  }
}

TEST(Acl, ATransactionIsCheckedAgainWhenItRuns) {
  UserRig rig("+@all ~*");
  for (const char* line : {"MULTI", "ACL DELUSER u", "SET a 1"}) rig(line);
  EXPECT_THAT(rig("EXEC"), HasSubstr("[1, NOPERM ACLs rules changed"));
  EXPECT_EQ(rig.data.keys.size(), 0u);
  EXPECT_TRUE(rig.session.closing);
}

TEST(Acl, AScriptHasThePermissionsOfItsCaller) {
  UserRig rig("+@all ~mine");
  EXPECT_THAT(rig(R"x(EVAL "redis.call('set', 'other', 1)" 0)x"),
              HasSubstr("ACL failure in script"));
  EXPECT_EQ(rig.data.acl_log.items().at(0).context, "lua");
  EXPECT_EQ(rig(R"x(EVAL "return redis.acl_check_cmd('get', 'other')" 0)x"), "nil");
  EXPECT_EQ(rig(R"x(EVAL "return redis.acl_check_cmd('get', 'mine')" 0)x"), "1");
}

TEST(Acl, ReplicatedCommandsBypassAcls) {
  CommandRig rig;
  rig("ACL SETUSER default reset");
  rig.session.from_primary = rig.session.authenticated = true;
  EXPECT_EQ(rig("SET a 1"), "OK");
}

TEST(Acl, TheLogMergesRepeatedDenialsAndIsBounded) {
  UserRig rig("+get");
  rig.data.options.most_logged_denials = 2;
  for (const char* line : {"GET a", "GET b", "GET c", "GET b"}) rig(line);
  const auto& items = rig.data.acl_log.items();
  ASSERT_EQ(items.size(), 2u);
  EXPECT_EQ(items[0].object, "b");
  EXPECT_EQ(items[0].count, 2);
  rig.Advance(Seconds(61));
  rig("GET b");
  EXPECT_EQ(items[0].count, 1);
}

TEST(Acl, AFileNamesTheLineOfAnErrorAndNoPassword) {
  const CommandTable table({});
  AclUsers users(&table);
  EXPECT_EQ(users.ReadFile("user a on (+get ~x)\r\n\r\n# note\r\n", "f"), "");
  EXPECT_EQ(users.Find("a")->Line(), "user a on resetchannels -@all (~x resetchannels -@all +get)");
  EXPECT_THAT(users.ReadFile("user b\n\nuser b\n", "f"), HasSubstr("f:3: Duplicate user 'b'"));
  const std::string error = users.ReadFile("user c on s3cret\n", "f");
  EXPECT_THAT(error, HasSubstr("f:1: Syntax error; expected"));
  EXPECT_THAT(error, ::testing::Not(HasSubstr("s3cret")));
}

// The replies are those of Valkey 9.2.2.
TEST(AclRoles, AreShownAndHashedAsByValkey) {
  CommandRig rig;
  EXPECT_EQ(rig("ACL DIGEST"),
            "\"19566a9119379147926cb177af97ea4c8cc6cd5ef252ae6e6a0c587ae174e731\"");
  EXPECT_EQ(rig("ACL SETROLE r ~a* +get (+set ~b)"), "OK");
  EXPECT_EQ(rig("ACL SETUSER u on >pw role=r,r"), "OK");
  EXPECT_EQ(rig("ACL DIGEST"),
            "\"e7aebb1d72cb2886886eac9167defce58fa93f4e2581e707a42626ba1d9c4a1a\"");
  EXPECT_EQ(rig("ACL GETROLE r"),
            R"(["commands", "-@all +get", "keys", "~a*", "channels", "", "databases", "alldbs", )"
            R"("selectors", [["commands", "-@all +set", "keys", "~b", "channels", "", )"
            R"("databases", "alldbs"]], "users", ["u"]])");
  EXPECT_THAT(rig("ACL GETUSER u"), ::testing::EndsWith(R"("roles", ["r"]])"));
  EXPECT_EQ(rig("ACL ROLES"), R"(["r"])");
  EXPECT_EQ(rig("ACL GETROLE u"), "nil");
}

TEST(AclRoles, AChangeReachesTheSessionsOfItsUsers) {
  UserRig rig("+acl");
  rig("ACL SETROLE reader +get ~a");
  rig("ACL SETROLE writer +set ~b");
  rig("ACL SETUSER u role=reader,writer");
  EXPECT_EQ(rig("GET a"), "nil");
  EXPECT_EQ(rig("SET b 1"), "OK");
  EXPECT_EQ(rig("SET a 1"), kKeyDenied);
  rig("ACL SETROLE reader +@all allkeys allchannels");
  EXPECT_EQ(rig("SET a 1"), "OK");
  rig("ACL SETROLE reader -set");
  EXPECT_EQ(rig("SET a 1"), kKeyDenied);
  rig("ACL SETUSER u resetroles");
  EXPECT_THAT(rig("GET a"), HasSubstr("NOPERM"));
}

TEST(AclRoles, ARefusedCommandChangesNothing) {
  CommandRig rig;
  rig("ACL SETROLE held +get");
  rig("ACL SETROLE free +get");
  rig("ACL SETUSER u role=held");
  const std::string before = rig("ACL LIST");
  for (const std::string bad :
       {"SETROLE held +set on", "SETROLE held >pw", "SETROLE held reset", "SETROLE held role=free",
        "SETROLE new (+get", "SETROLE a,b", "SETROLE ''", "SETROLE 'a b'", "SETROLE 'a\"'",
        "SETUSER u role=", "SETUSER u role=free,", "SETUSER u role=free,none",
        "SETUSER u (role=free)", "DELROLE free held"}) {
    EXPECT_THAT(rig("ACL " + bad), ::testing::StartsWith("ERR ")) << bad;
    EXPECT_EQ(rig("ACL LIST"), before) << bad;
  }
  rig("ACL DELUSER u");
  EXPECT_EQ(rig("ACL DELROLE free held none"), "2");
}

TEST(AclRoles, AFileMayDefineThemBelowTheirUsers) {
  const CommandTable table({});
  AclUsers users(&table);
  EXPECT_EQ(users.ReadFile("user a role=r\nrole r +get\n", "f"), "");
  EXPECT_EQ(users.FileText(),
            "role r resetchannels -@all +get\nuser a off resetchannels -@all role=r\n"
            "user default on nopass ~* &* +@all\n");
  EXPECT_THAT(users.ReadFile("\nrole r\n", "f"), HasSubstr("f:2: Duplicate role 'r'"));
  EXPECT_THAT(users.ReadFile("user b role=none\n", "f"), HasSubstr("'role=none'"));
  EXPECT_THAT(users.ReadFile("role s >s3cret\n", "f"), ::testing::Not(HasSubstr("s3cret")));
}

}  // namespace
}  // namespace gossamer
