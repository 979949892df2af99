#include "sim/report/common/document.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace gossamer::sim {
namespace {

std::string InEveryBlock(Document::Format format, const std::string& text) {
  Document out(format);
  out.Heading(text);
  out.Paragraph({"a " + text, text});
  out.List(std::vector{text});
  out.Table({{text, "count"}, {text, "7"}, {"short"}});
  out.Commands(std::vector{text});
  return out.str();
}

TEST(DocumentTest, TextIsAlignedAndHasNoControlCharacters) {
  EXPECT_EQ(InEveryBlock(Document::Format::kText, "x\x1b"),
            "x?\n  a x?\n  x?\n  x?     count\n  x?         7\n  short\n    x?\n");
}

TEST(DocumentTest, MarkdownIsEscapedOutsideCode) {
  EXPECT_EQ(InEveryBlock(Document::Format::kMarkdown, "x|y"),
            "### x\\|y\n\na **x\\|y**\n\n- x\\|y\n\n"
            "| x\\|y | count |\n|---|---:|\n| x\\|y | 7 |\n| short |  |\n\n```sh\nx|y\n```\n");
}

TEST(DocumentTest, TextCannotOpenOrCloseAMarkdownBlock) {
  Document out(Document::Format::kMarkdown);
  for (const char* text : {"---", "    code", "1. first", "1.5 s"}) out.Paragraph(text);
  out.Commands(std::vector<std::string>{"```"});
  EXPECT_EQ(out.str(), "\\---\n\ncode\n\n1\\. first\n\n1.5 s\n\n````sh\n```\n````\n");
}

TEST(DocumentTest, HtmlIsEscapedInEveryBlock) {
  const std::string html = InEveryBlock(Document::Format::kHtml, "<i>");
  EXPECT_THAT(html, ::testing::Not(::testing::HasSubstr("<i>")));
  EXPECT_THAT(html, ::testing::HasSubstr("<p>a <b>&lt;i&gt;</b></p>"));
  EXPECT_THAT(html, ::testing::HasSubstr("<tr><td>&lt;i&gt;</td><td>7</td></tr>"));
}

TEST(DocumentTest, EmptyBlocksAreOmitted) {
  Document out(Document::Format::kHtml);
  out.Paragraph("");
  out.List({});
  out.Commands({});
  out.Table({{"only", "a", "header"}});
  EXPECT_EQ(out.str(), "");
}

}  // namespace
}  // namespace gossamer::sim
