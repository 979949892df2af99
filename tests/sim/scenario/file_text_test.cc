#include "sim/scenario/types/file_text.h"

#include <gtest/gtest.h>

#include <string>

namespace gossamer::sim {
namespace {

TEST(FileTextTest, ReadsWhatEditorsAndShellsWrite) {
  const std::string text = "version: 1\nname: x\n";
  EXPECT_EQ(TextOfFile(text), text);
  EXPECT_EQ(TextOfFile("\xef\xbb\xbf" + text), text);
  EXPECT_EQ(TextOfFile("version: 1\rname: x\r"), text);
  EXPECT_EQ(TextOfFile("version:\xc2\xa0"
                       "1\n\xe2\x80\x8bname: x\n"),
            text);
  // Lines keep their numbers.
  EXPECT_EQ(TextOfFile("```yaml\n" + text + "```\nand so on\n"), "\n" + text);
}

TEST(FileTextTest, KeepsOtherCharactersAndWhatIsNoText) {
  for (const std::string text :
       {"caf\xc3\xa9 \xf0\x9f\x94\xa5 \xe2\x80\x94 \xe4\xb8\xad", "a\xe2\x80", "\xff\xff", "",
        "a\r\nb\rc", "\xf0\x9f\x91\xa8\xe2\x80\x8d\xf0\x9f\x94\xac"}) {
    EXPECT_EQ(TextOfFile(text), text);
  }
}

TEST(FileTextTest, JsonWritesOneCharacterAsTwoEscapes) {
  EXPECT_EQ(WithYamlEscapes(R"({"a": "x \ud83d\udd25", "b": 1})"),
            R"({"a": "x \U0001f525"  , "b": 1})");
  for (const char* same :
       {R"("\\ud83d\\udd25")", R"(\ud83d\udd25)", R"("\ud83d")", R"("a\"b\\")"}) {
    EXPECT_EQ(WithYamlEscapes(same), same);
  }
}

}  // namespace
}  // namespace gossamer::sim
