// A dot plot shows a dot per run, in rows that share one axis. The axis includes zero, so that a
// small spread looks small. It needs no script and fits any width. Thread safety: a pure function.
#ifndef GOSSAMER_SIM_REPORT_HTML_DOT_PLOT_H_
#define GOSSAMER_SIM_REPORT_HTML_DOT_PLOT_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace gossamer::sim::html {

struct Dot {
  int64_t value = 0;
  std::string name;     // "seed 4"
  bool marked = false;  // drawn larger
};

struct DotRow {
  std::string label;  // may be empty
  std::vector<Dot> dots;
  size_t endless = 0;    // runs without a value, for the reason in `missing`
  std::string css = {};  // "a" or "b": the colour of a side of a comparison
  std::string missing = "no recovery";
};

struct DotAxis {
  std::function<std::string(int64_t)> text;
  int64_t unit = 1;  // ticks are multiples of it
};

// Dots that would hide each other are left out, so the size does not grow with the runs.
std::string DotPlot(std::string_view title, std::span<const DotRow> rows, const DotAxis& axis);

}  // namespace gossamer::sim::html

#endif  // GOSSAMER_SIM_REPORT_HTML_DOT_PLOT_H_
