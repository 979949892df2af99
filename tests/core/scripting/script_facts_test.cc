#include "core/scripting/script_facts.h"

#include <gtest/gtest.h>

#include <string>

namespace gossamer {
namespace {

TEST(ScriptFacts, FlagsAreReadFromTheShebangLine) {
  ScriptFlag flags = ScriptFlag::kNone;
  EXPECT_EQ(ReadScriptFlags("return 1", &flags), "");
  EXPECT_EQ(flags, ScriptFlag::kUndeclared);
  EXPECT_EQ(ReadScriptFlags("#!lua\n", &flags), "");
  EXPECT_EQ(flags, ScriptFlag::kNone);
  EXPECT_EQ(ReadScriptFlags("#!lua flags=no-writes,allow-stale\nreturn 1", &flags), "");
  EXPECT_EQ(flags, ScriptFlag::kNoWrites | ScriptFlag::kAllowStale);
  EXPECT_EQ(ReadScriptFlags("#!lua flags=x\n", &flags), "Unexpected flag in script shebang: x");
  EXPECT_EQ(ReadScriptFlags("#!\n", &flags), "Could not find scripting engine ''");
}

TEST(ScriptFacts, LibrariesHaveNames) {
  std::string name;
  EXPECT_EQ(ReadLibraryName("#!lua name=\"my_lib2\"\n", &name), "");
  EXPECT_EQ(name, "my_lib2");
  EXPECT_EQ(ReadLibraryName("#!lua \"name=x\n", &name), "Library name was not given");
  EXPECT_TRUE(IsFunctionName("a_1"));
  EXPECT_FALSE(IsFunctionName(""));
  EXPECT_FALSE(IsFunctionName("a-1"));
}

}  // namespace
}  // namespace gossamer
