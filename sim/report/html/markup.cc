#include "sim/report/html/markup.h"

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "core/base/strings.h"
#include "sim/report/html/html_script.h"
#include "sim/report/html/html_style.h"
#include "sim/text/escape.h"

namespace gossamer::sim::html {

std::string Element(std::string_view tag, std::string_view css, std::string_view markup) {
  const std::string attribute = css.empty() ? "" : absl::StrCat(" class=\"", ToAbsl(css), "\"");
  return absl::StrCat("<", ToAbsl(tag), attribute, ">", ToAbsl(markup), "</", ToAbsl(tag), ">");
}

std::string Paragraph(std::string_view text, std::string_view css) {
  return Element("p", css, XmlEscape(text)) + "\n";
}

std::string Command(std::string_view command) {
  return Element("pre", "", Element("code", "", XmlEscape(command))) + "\n";
}

std::string List(std::span<const std::string> items, std::string_view css) {
  std::string out;
  for (const std::string& item : items) out += Element("li", "", XmlEscape(item)) + "\n";
  return out.empty() ? out : Element("ul", css, out) + "\n";
}

std::string Table(const Document::Rows& rows, size_t text_columns) {
  Document out(Document::Format::kHtml);
  out.Table(rows, text_columns);
  return out.str();
}

std::string Masthead(std::string_view name, std::span<const std::string> setup) {
  return Element("header", "",
                 Element("b", "", "Gossamer \u00b7 " + XmlEscape(name)) + " " +
                     Element("span", "", XmlEscape(absl::StrJoin(setup, " \u00b7 ")))) +
         "\n";
}

std::string Pill(std::string_view status, Tone tone) {
  const char* const css = tone == Tone::kBad    ? "pill bad"
                          : tone == Tone::kGood ? "pill good"
                                                : "pill";
  return Element("span", css, XmlEscape(status));
}

std::string VerdictHeading(std::string_view status, Tone tone, std::string_view verdict) {
  constexpr size_t kShortVerdict = 75;
  const size_t stop = verdict.find(". ");
  const std::string_view first =
      stop == std::string_view::npos ? verdict : verdict.substr(0, stop + 1);
  return Element("div", "verdict",
                 Pill(status, tone) +
                     Element("h1", first.size() > kShortVerdict ? "long" : "", XmlEscape(first))) +
         (first == verdict ? "" : Paragraph(verdict.substr(stop + 2), "more")) + "\n";
}

std::string Tiles(std::span<const Tile> tiles) {
  std::string out;
  for (const Tile& tile : tiles) {
    const std::string figure =
        Element("b", "", XmlEscape(tile.value)) + " " + Element("span", "", XmlEscape(tile.unit));
    out +=
        Element("div", "card",
                Element("h2", "", XmlEscape(tile.title)) +
                    Element("p", tile.lasting ? "big harm" : "big", figure) + Paragraph(tile.note) +
                    (tile.spread.empty() ? "" : Paragraph(tile.spread, "soft")));
  }
  return Element("div", "tiles", out) + "\n";
}

std::string Card(std::string_view title, std::string_view note, std::string_view markup,
                 std::string_view css) {
  const std::string head =
      Element("h2", "", XmlEscape(title)) + Element("span", "note", XmlEscape(note));
  return Element("section", absl::StrCat("card", css.empty() ? "" : " ", ToAbsl(css)),
                 absl::StrCat(Element("div", "head", head), "\n", ToAbsl(markup))) +
         "\n";
}

std::string Folded(std::string_view title, std::string_view gist, std::string_view markup) {
  if (markup.empty()) return {};
  const std::string summary =
      Element("b", "", XmlEscape(title)) + " " + Element("span", "", XmlEscape(gist));
  return Element("details", "", Element("summary", "", summary) + Element("div", "", markup)) +
         "\n";
}

std::string Page(std::string_view title, std::string_view version, Scripts scripts,
                 std::string_view markup, const PageKind& kind) {
  const bool scripted = scripts == Scripts::kReplay;
  std::string out =
      "<!DOCTYPE html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\"/>\n"
      "<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\"/>\n"
      "<meta http-equiv=\"Content-Security-Policy\" content=\"default-src 'none'; img-src data:; "
      "style-src 'unsafe-inline'";
  if (scripted) {
    absl::StrAppend(&out, "; script-src '", ToAbsl(kUplotScriptSha256), "' '",
                    ToAbsl(kPageScriptSha256), "'");
  }
  absl::StrAppend(&out,
                  "\"/>\n<link rel=\"icon\" href=\"data:,\"/>\n<title>Gossamer: ", XmlEscape(title),
                  "</title>\n");
  if (scripted) {
    absl::StrAppend(
        &out, "<!-- The line charts are drawn by uPlot, https://github.com/leeoniya/uPlot.\n\n",
        ToAbsl(kUplotLicence), "\n-->\n<style>", ToAbsl(kUplotStyle), "</style>\n");
  }
  absl::StrAppend(&out, "<style>", ToAbsl(kHtmlStyle), ToAbsl(kind.style),
                  "</style>\n</head>\n<body>\n<main>\n", ToAbsl(markup),
                  "</main>\n<footer class=\"note\">gossamer-sim ", XmlEscape(version),
                  ". All times are simulated. ", ToAbsl(kind.manual),
                  " explains the figures."
                  "</footer>\n");
  if (scripted) {
    absl::StrAppend(&out, "<script>", ToAbsl(kUplotScript), "</script>\n<script>",
                    ToAbsl(kPageScript), "</script>\n");
  }
  return out + "</body>\n</html>\n";
}

}  // namespace gossamer::sim::html
