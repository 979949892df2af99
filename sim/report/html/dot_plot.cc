#include "sim/report/html/dot_plot.h"

#include <algorithm>
#include <map>

#include "absl/strings/str_cat.h"
#include "sim/report/html/markup.h"
#include "sim/report/html/svg.h"
#include "sim/text/escape.h"
#include "sim/text/text_format.h"

namespace gossamer::sim::html {
namespace {

constexpr int64_t kDotBins = 70;
constexpr int64_t kMaxPile = 6;

// Returns a position along `scale`, whose pixels are per cent of the width.
std::string PercentAt(const AxisScale& scale, int64_t value) {
  return Px(scale.Tenths(value)) + "%";
}

std::string RowSummary(const DotRow& row, const DotAxis& axis) {
  const std::string endless = absl::StrCat(row.missing, " in ", CountText(row.endless), " of ",
                                           Plural(row.endless + row.dots.size(), "run"));
  if (row.dots.empty()) return row.endless == 0 ? "did not happen" : Element("b", "harm", endless);
  std::vector<const Dot*> sorted;
  for (const Dot& dot : row.dots) sorted.push_back(&dot);
  std::ranges::stable_sort(sorted, {}, &Dot::value);
  const Dot& worst = *sorted.back();
  std::string text = axis.text(worst.value);
  if (axis.text(sorted.front()->value) != text) {
    const int64_t twice_median =
        sorted[(sorted.size() - 1) / 2]->value + sorted[sorted.size() / 2]->value;
    text = absl::StrCat("median ", axis.text(twice_median / 2), ", worst ", text, " (", worst.name,
                        ")");
  } else if (sorted.size() > 1) {
    text = absl::StrCat(sorted.front()->value == worst.value ? "" : "about ", text, " in each of ",
                        Plural(sorted.size(), "run"));
  }
  return XmlEscape(text) + (row.endless == 0 ? "" : "; " + Element("b", "harm", endless));
}

std::string RowDots(const DotRow& row, const AxisScale& scale, const DotAxis& axis) {
  std::map<int64_t, int64_t> piles;
  std::string plain;
  std::string marked;  // drawn last, on top
  for (const Dot& dot : row.dots) {
    const int64_t level = piles[scale.Tenths(dot.value) * kDotBins / 1000]++;
    if (level >= kMaxPile && !dot.marked) continue;
    absl::StrAppend(dot.marked ? &marked : &plain, "<circle ",
                    dot.marked ? R"(class="marked" r="5")" : R"(r="3.5")", " cx=\"",
                    PercentAt(scale, dot.value), "\" cy=\"", 25 - 4 * std::min(level, kMaxPile - 1),
                    "\"><title>", XmlEscape(dot.name + ": " + axis.text(dot.value)),
                    "</title></circle>");
  }
  return Element("svg", "strip " + row.css, plain + marked);
}

}  // namespace

std::string DotPlot(std::string_view title, std::span<const DotRow> rows, const DotAxis& axis) {
  AxisScale scale{0, axis.unit, 0, 100};
  bool any = false;
  for (const DotRow& row : rows) {
    for (const Dot& dot : row.dots) {
      scale.from = std::min(scale.from, dot.value);
      scale.to = std::max(scale.to, dot.value);
      any = any || dot.value != 0;
    }
  }
  std::string out = title.empty() ? "" : Element("h3", "", XmlEscape(title));
  for (const DotRow& row : rows) {
    out += Element(
        "div", "head",
        Element("span", "", XmlEscape(row.label)) + Element("span", "gist", RowSummary(row, axis)));
    if (any) out += RowDots(row, scale, axis) + "\n";
  }
  std::string ticks;
  for (const int64_t tick : Ticks(0, scale.to / axis.unit, 6)) {
    absl::StrAppend(&ticks, "<text class=\"mid\" y=\"13\" x=\"", PercentAt(scale, tick * axis.unit),
                    "\">", tick == 0 ? "0" : XmlEscape(axis.text(tick * axis.unit)), "</text>");
  }
  if (any) out += Element("svg", "ticks", ticks);
  return Element("div", rows.size() == 1 && rows[0].label.empty() ? "dots single" : "dots", out) +
         "\n";
}

}  // namespace gossamer::sim::html
