#include "core/base/words.h"

#include <gtest/gtest.h>

#include "core/base/utf8.h"

namespace gossamer {
namespace {

TEST(QuotedTest, KeepsPrintableText) {
  EXPECT_EQ(Quoted(""), "''");
  EXPECT_EQ(Quoted("zone 7"), "'zone 7'");
  EXPECT_EQ(Quoted("Z\u00fcrich"), "'Z\u00fcrich'");
}

TEST(QuotedTest, EscapesTerminalControlCharacters) {
  EXPECT_EQ(Quoted("a\x1b[2J\n"), "'a\\x1b[2J\\x0a'");
  EXPECT_EQ(Quoted("\xff\xc3"), "'\\xff\\xc3'");
  EXPECT_EQ(Quoted("\u009b"), "'\\xc2\\x9b'") << "a terminal takes it for an escape";
}

TEST(QuotedTest, CutsBetweenCharacters) {
  EXPECT_EQ(Quoted(std::string(60, 'x')), "'" + std::string(60, 'x') + "'");
  EXPECT_EQ(Quoted(std::string(61, 'x')), "'" + std::string(60, 'x') + "...'");
  EXPECT_EQ(Quoted(std::string(59, 'x') + "\u00fcy"), "'" + std::string(59, 'x') + "\u00fc...'");
}

TEST(Utf8Test, ReadsTheBoundsOfEachLength) {
  const std::pair<uint32_t, std::string> characters[] = {
      {0x0, std::string(1, '\0')}, {0x7f, "\x7f"},          {0x80, "\u0080"},
      {0x7ff, "\u07ff"},           {0x800, "\u0800"},       {0xffff, "\uffff"},
      {0x10000, "\U00010000"},     {0x10ffff, "\U0010ffff"}};
  for (const auto& [point, text] : characters) {
    uint32_t read = 1;
    EXPECT_EQ(DecodeUtf8(text + "z", &read), text.size());
    EXPECT_EQ(read, point);
    const std::string cut = text.substr(0, text.size() - 1);
    EXPECT_TRUE(cut.empty() || DecodeUtf8(cut, &read) == 0);
  }
}

TEST(Utf8Test, RejectsInvalidSequences) {
  // A lone continuation, overlong forms of '/', a surrogate, and more than U+10FFFF.
  for (const char* text :
       {"\x80", "\xc0\xaf", "\xe0\x80\xaf", "\xed\xa0\x80", "\xf4\x90\x80\x80", "\xff"}) {
    uint32_t point = 0;
    EXPECT_EQ(DecodeUtf8(text, &point), 0u) << text;
  }
}

}  // namespace
}  // namespace gossamer
