#include "tools/guest/server/changed_lines.h"

#include <string>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace gossamer::real {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Pair;

TEST(ChangedLinesTest, ADiffGivesAddedLinesAndThoseAfterADeletion) {
  const auto lines = ParseDiff(
      "diff --git a/src/a.c b/src/a.c\r\n--- a/src/a.c\r\n+++ b/src/a.c\r\n"
      "@@ -10,4 +10,4 @@ void f() {\r\n one\r\n-two\r\n\r\n+++ looks like a header\r\n four\r\n"
      "\\ No newline at end of file\r\n"
      "--- base/b c.c\t2027-01-05\n+++ branch/b c.c\t2027-01-05\n@@ -5 +4,0 @@\n-gone\n"
      "--- a/removed.c\n+++ /dev/null\n@@ -1 +0,0 @@\n-all\n");
  ASSERT_TRUE(lines.ok()) << lines.status();
  EXPECT_THAT(*lines, ElementsAre(Pair("branch/b c.c", ElementsAre(5)),
                                  Pair("src/a.c", ElementsAre(11, 12))));
}

TEST(ChangedLinesTest, AnotherTextIsRefusedButAnEmptyDiffIsNot) {
  EXPECT_THAT(ParseDiff("").value(), IsEmpty());
  EXPECT_THAT(ParseDiff("diff --git a/x b/x\nold mode 100644\nnew mode 100755\n").value(),
              IsEmpty());
  EXPECT_THAT(ParseDiff("Binary files a/x.rdb and b/x.rdb differ\n").value(), IsEmpty());
  EXPECT_FALSE(ParseDiff("diff -r a/x.c b/x.c\n3c3\n< old\n---\n> new\n").ok());
  EXPECT_THAT(std::string(ParseDiff("int main() {}\n").status().message()), HasSubstr("no hunk"));
  EXPECT_THAT(std::string(ParseDiff("+++ b/a.c\n@@ -1,3 +1,3 @@\n a\n").status().message()),
              HasSubstr("line 2: a damaged hunk"));
}

TEST(ChangedLinesTest, FilesWithTheSameNameAreToldApartAndStatementsPreferred) {
  const ProgramLines found = FindInLineTable(
      "CU: /build/deps/dict.c:\ndict.c 7 0x10 x\n"
      "CU: /build/src/dict.c:\nFile name Line number Starting address View Stmt\n"
      "dict.c 7 0x20 1 x\ndict.c 7 0x28\ndict.c 8 0x30\ndict.c 9 0x40 x\ndict.c - 0x50\n"
      "../src/./dict.c:[++]\ndict.c 7 0x60 x\n",
      {{"src/dict.c", {6, 7, 8}}});
  EXPECT_THAT(found.by_address, ElementsAre(Pair(0x20, ElementsAre("src/dict.c:7")),
                                            Pair(0x30, ElementsAre("src/dict.c:8")),
                                            Pair(0x60, ElementsAre("src/dict.c:7"))));
}

TEST(ChangedLinesTest, OtherTreesAndLinkTimeOptimizationAreFollowedAndAbsentFilesNamed) {
  const ProgramLines found = FindInLineTable(
      "CU: /build/src/<artificial>:\na.c 7 0x10 x\n/build/src/b.c:\nb.c 3 0x20 x\n",
      {{"src/a.c", {7}}, {"/home/me/tree/src/b.c", {3}}, {"src/lua.c", {1}}, {"README.md", {1}}});
  EXPECT_THAT(found.by_address, ElementsAre(Pair(0x10, ElementsAre("src/a.c:7")),
                                            Pair(0x20, ElementsAre("/home/me/tree/src/b.c:3"))));
  EXPECT_THAT(found.absent_files, ElementsAre("src/lua.c"));
}

}  // namespace
}  // namespace gossamer::real
