#include "tools/os/text_decoding.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

namespace gossamer {
namespace {

using std::literals::string_literals::operator""s;
using ::testing::HasSubstr;

std::string DecodedOrError(const std::string& bytes) {
  const absl::StatusOr<std::string> text = DecodeText(bytes);
  return text.ok() ? *text : std::string(text.status().message());
}

TEST(TextDecodingTest, ReadsWhatPowerShellWrites) {
  EXPECT_EQ(DecodedOrError("\xef\xbb\xbfx\r\n"), "x\r\n");
  EXPECT_EQ(DecodedOrError("\xff\xfex\0\r\0\n\0"s), "x\r\n");
  EXPECT_EQ(DecodedOrError("\xfe\xff\0x\0\r\0\n"s), "x\r\n");
  EXPECT_EQ(DecodedOrError("\xff\xfe"), "");
}

TEST(TextDecodingTest, ConvertsCharactersOfThreeAndFourBytes) {
  EXPECT_EQ(DecodedOrError("\xff\xfe\x2d\x4e\x2d\x4e\x2d\x4e\x2d\x4e"), "中中中中");
  EXPECT_EQ(DecodedOrError("\xff\xfe\x3d\xd8\x25\xdd"), "\xf0\x9f\x94\xa5");
}

TEST(TextDecodingTest, KeepsBytesWithoutAMark) {
  for (const std::string& bytes : {""s, "caf\xc3\xa9"s, "requirepass \xe9\xff"s, "{}\n\0\0"s}) {
    EXPECT_EQ(DecodedOrError(bytes), bytes);
  }
}

TEST(TextDecodingTest, NamesTheCauseOfARefusal) {
  EXPECT_EQ(DecodedOrError("\xff\xfex\0\x3d\xd8x\0"s),
            "its UTF-16 is invalid at byte 4; save it as UTF-8");
  EXPECT_THAT(DecodedOrError("\xff\xfex\0y"s), HasSubstr("invalid at byte 4"));
  EXPECT_THAT(DecodedOrError("x\0y\0"s), HasSubstr("UTF-16 without a byte order mark"));
  EXPECT_THAT(DecodedOrError("\0x\0y"s), HasSubstr("UTF-16 without a byte order mark"));
  EXPECT_THAT(DecodedOrError("\xff\xfe\0\0x\0\0\0"s), HasSubstr("UTF-32"));
}

}  // namespace
}  // namespace gossamer
