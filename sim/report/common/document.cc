#include "sim/report/common/document.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "sim/scenario/types/diagnostics.h"
#include "sim/text/escape.h"
#include "sim/text/text_format.h"

namespace gossamer::sim {
namespace {

// Keeps the start of a Markdown line from opening a list, a rule or a code block.
std::string WithoutBlockMarker(std::string line) {
  line.erase(0, line.find_first_not_of(' '));
  const size_t at = line.find_first_not_of("0123456789");
  if (at == std::string::npos) return line;
  const std::string next = (line + " ").substr(at, 2);
  if (at == 0 ? next[0] == '-' || next[0] == '+' : next == ". " || next == ") ")
    line.insert(at, 1, '\\');
  return line;
}

}  // namespace

std::string Document::Escaped(const std::string& text) const {
  if (format_ == Format::kText) return Printable(text);
  return format_ == Format::kHtml ? XmlEscape(text) : MarkdownEscape(text);
}

std::string Document::Inline(const Phrase& phrase) const {
  const size_t at = phrase.stressed.empty() ? std::string::npos : phrase.text.find(phrase.stressed);
  // Terminal text is colored after it has been laid out.
  if (at == std::string::npos || format_ == Format::kText) return Escaped(phrase.text);
  const bool html = format_ == Format::kHtml;
  const char* const bold = phrase.tone == Tone::kBad ? "<b class=\"harm\">" : "<b>";
  return absl::StrCat(Escaped(phrase.text.substr(0, at)), html ? bold : "**",
                      Escaped(phrase.stressed), html ? "</b>" : "**",
                      Escaped(phrase.text.substr(at + phrase.stressed.size())));
}

void Document::Block(const std::string& tag, const std::string& content) {
  if (content.empty()) return;
  if (format_ == Format::kMarkdown && !out_.empty()) out_ += '\n';
  out_ += format_ == Format::kHtml
              ? absl::StrCat("<", tag, ">", content, "</", tag.substr(0, tag.find(' ')), ">\n")
              : content;
}

void Document::Heading(const std::string& text, size_t level) {
  std::string line = Escaped(text);
  if (format_ == Format::kMarkdown) line = std::string(level, '#') + " " + line;
  if (format_ == Format::kText) {
    line = Wrap(line, 0);
    line.pop_back();
    line = (out_.empty() ? "" : "\n") + paint_(Tone::kTitle, line);
  }
  Block(absl::StrCat("h", level), line + "\n");
  indent_ = 2;
}

void Document::Paragraph(const Phrase& phrase) {
  if (phrase.text.empty()) return;
  std::string text = Inline(phrase);
  if (format_ == Format::kMarkdown) text = WithoutBlockMarker(text) + "\n";
  if (format_ == Format::kText) text = Wrap(text, indent_);
  Block("p", phrase.stressed.empty() ? text : paint_.First(phrase.tone, phrase.stressed, text));
}

void Document::List(std::span<const std::string> items) {
  std::string lines;
  for (const std::string& item : items) {
    const std::string text = Escaped(item);
    lines += format_ == Format::kText   ? Wrap(text, 2)
             : format_ == Format::kHtml ? "<li>" + text + "</li>\n"
                                        : "- " + WithoutBlockMarker(text) + "\n";
  }
  Block("ul", lines);
}

void Document::Commands(std::span<const std::string> lines) {
  if (lines.empty()) return;
  std::string code;
  for (const std::string& line : lines) {
    if (format_ == Format::kText) code.append(indent_ + 2, ' ');
    code += (format_ == Format::kHtml ? XmlEscape(line) : Printable(line)) + "\n";
  }
  std::string fence = "```";
  while (code.find(fence) != std::string::npos) fence += '`';
  Block("pre",
        format_ == Format::kMarkdown ? absl::StrCat(fence, "sh\n", code, fence, "\n") : code);
}

void Document::Table(const Rows& rows, size_t text_columns) {
  if (rows.size() < 2) return;
  const size_t width = rows.front().size();
  const auto cells = [&](const Row& row) {
    std::vector<std::string> texts(width);
    for (size_t c = 0; c < std::min(width, row.size()); ++c) texts[c] = Inline(row[c]);
    return texts;
  };
  const auto line = [&](const Row& row, const char* before, const char* after) {
    std::string text;
    for (const std::string& cell : cells(row)) absl::StrAppend(&text, before, cell, after);
    return format_ == Format::kHtml ? "<tr>" + text + "</tr>\n" : "|" + text + "\n";
  };
  const std::span<const Row> body = std::span(rows).subspan(1);
  std::string text;
  if (format_ == Format::kText) {
    TextTable table(cells(rows.front()));
    for (size_t c = 0; c < std::min(width, text_columns); ++c) table.Left(c);
    for (const Row& row : body) table.Add(cells(row));
    text = table.Render(indent_);
  } else if (format_ == Format::kMarkdown) {
    text = line(rows.front(), " ", " |");
    for (size_t c = 0; c < width; ++c) text += c < text_columns ? "|---" : "|---:";
    text += "|\n";
    for (const Row& row : body) text += line(row, " ", " |");
  } else {
    text = absl::StrCat(text_columns < width ? "<table>" : "<table class=\"words\">", "<thead>",
                        line(rows.front(), "<th scope=\"col\">", "</th>"), "</thead><tbody>\n");
    for (const Row& row : body) text += line(row, "<td>", "</td>");
    text += "</tbody></table>";
  }
  Block("div class=\"wide\"", text);
}

}  // namespace gossamer::sim
