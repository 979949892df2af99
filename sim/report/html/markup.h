// These are the parts that all HTML pages are built from.
//
// Every parameter is plain text and is escaped, unless its name is `markup`. Thread safety: values
// and pure functions.
#ifndef GOSSAMER_SIM_REPORT_HTML_MARKUP_H_
#define GOSSAMER_SIM_REPORT_HTML_MARKUP_H_

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sim/report/common/brief.h"
#include "sim/report/common/document.h"
#include "sim/text/paint.h"

namespace gossamer::sim::html {

// Returns <tag class="css">markup</tag>. REQUIRES: `tag` and `css` need no escaping.
std::string Element(std::string_view tag, std::string_view css, std::string_view markup);
std::string Paragraph(std::string_view text, std::string_view css = "");
std::string Command(std::string_view command);
// Returns nothing without items.
std::string List(std::span<const std::string> items, std::string_view css = "");

// See Document::Table().
std::string Table(const Document::Rows& rows, size_t text_columns = 1);

// The line above a verdict: what was simulated.
std::string Masthead(std::string_view name, std::span<const std::string> setup);
std::string Pill(std::string_view status, Tone tone);
// The first sentence of `verdict` is the heading, and the others follow in smaller type.
std::string VerdictHeading(std::string_view status, Tone tone, std::string_view verdict);
std::string Tiles(std::span<const Tile> tiles);
std::string Card(std::string_view title, std::string_view note, std::string_view markup,
                 std::string_view css = "");
// Returns a section that is closed until the reader opens it, or nothing if `markup` is empty.
std::string Folded(std::string_view title, std::string_view gist, std::string_view markup);

enum class Scripts : bool { kNone, kReplay };
// What differs between the kinds of pages.
struct PageKind {
  std::string_view style;  // follows the common style sheet
  std::string_view manual = "tools/manual/simulator/reports.md";
};
// Returns a whole document that loads nothing, and in which only our own scripts can run.
std::string Page(std::string_view title, std::string_view version, Scripts scripts,
                 std::string_view markup, const PageKind& kind = {});

}  // namespace gossamer::sim::html

#endif  // GOSSAMER_SIM_REPORT_HTML_MARKUP_H_
