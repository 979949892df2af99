#include "core/persistence/aof_manifest.h"

#include <string>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/core/base/damaged_text.h"

namespace gossamer {
namespace {

using testing::HasSubstr;

std::string ErrorOf(std::string_view text) {
  AofManifest manifest;
  return std::string(ParseAofManifest(text, &manifest).message());
}

TEST(AofManifest, ReadsWhatValkeyWrites) {
  AofManifest manifest;
  ASSERT_TRUE(ParseAofManifest("# a comment\r\n"
                               "file appendonly.aof.2.base.rdb seq 2 type b\r\n"
                               "file appendonly.aof.1.incr.aof seq 1 type h\n"
                               "file appendonly.aof.2.incr.aof seq 2 type i\n"
                               "\n"
                               "file \"my \\\"3\\\".aof\" seq 3 type i startoffset 17",
                               &manifest)
                  .ok());
  EXPECT_EQ(manifest.base, (AofFile{"appendonly.aof.2.base.rdb", 2}));
  EXPECT_EQ(manifest.increments,
            (std::vector<AofFile>{{"appendonly.aof.2.incr.aof", 2}, {"my \"3\".aof", 3}}));
  EXPECT_EQ(manifest.obsolete, (std::vector<AofFile>{{"appendonly.aof.1.incr.aof", 1}}));
  AofManifest again;
  ASSERT_TRUE(ParseAofManifest(manifest.Text(), &again).ok());
  EXPECT_EQ(again, manifest);
}

TEST(AofManifest, NoFlippedBitAndNoCutGivesAnotherManifest) {
  const AofManifest manifest{
      AofFile{"a.2.base.aof", 2, true}, {{"a.2.incr.aof", 2}, {"a.3.incr.aof", 3}}, {}};
  ExpectThatDamageIsFound(manifest.Text(), [&](std::string_view text) {
    AofManifest read;
    return ParseAofManifest(text, &read).ok() ? std::optional(read == manifest) : std::nullopt;
  });
}

TEST(AofManifest, SaysWhatIsWrongAndWhere) {
  EXPECT_THAT(ErrorOf("file a seq 1 type b\nfile b seq 2 type b\n"),
              HasSubstr("line 2: a second base, expected `file NAME"));
  EXPECT_THAT(ErrorOf("file a seq 2 type i\nfile b seq 2 type i\n"),
              HasSubstr("does not increase"));
  EXPECT_THAT(ErrorOf("file ../a seq 1 type b"), HasSubstr("line 1: not the name"));
  EXPECT_THAT(ErrorOf("file .. seq 1 type b"), HasSubstr("not the name"));
  EXPECT_THAT(ErrorOf("file a seq 0 type b"), HasSubstr("sequence number is not positive"));
  EXPECT_THAT(ErrorOf("file a seq 1x type b"), HasSubstr("sequence number is not positive"));
  EXPECT_THAT(ErrorOf("file a seq 1 type"), HasSubstr("an odd number of fields"));
  EXPECT_THAT(ErrorOf("file a seq 1"), HasSubstr("no type"));
  EXPECT_THAT(ErrorOf("file \"a seq 1 type b"), HasSubstr("an unclosed quote"));
  EXPECT_THAT(ErrorOf("file " + std::string(2000, 'a')), HasSubstr("a line of 2005 bytes"));
  EXPECT_THAT(ErrorOf("# nothing\n"), HasSubstr("no file is listed"));
}

}  // namespace
}  // namespace gossamer
