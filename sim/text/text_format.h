// These functions write numbers and tables as people read them. Everything here is deterministic
// and independent of the locale.
#ifndef GOSSAMER_SIM_TEXT_TEXT_FORMAT_H_
#define GOSSAMER_SIM_TEXT_TEXT_FORMAT_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/time.h"

namespace gossamer::sim {

// Every report keeps to this width, in columns.
inline constexpr size_t kReportWidth = 100;
// Narrows all text of this process to a terminal, but not below 60 columns.
// REQUIRES: no other thread is formatting text.
void SetReportWidth(size_t columns);
size_t ReportWidth();
// Returns the width of a bar that has `full` columns at kReportWidth.
int64_t BarColumns(int64_t full);

// Returns "22.013": seconds with three decimals.
std::string SecondsText(Duration length);
// Returns the same, or "-" when it did not happen.
std::string SecondsText(std::optional<Duration> length);
// Returns "1.234 ms".
std::string ThousandthsText(uint64_t us);
// Returns "1,234,567".
std::string CountText(uint64_t count);
// Returns "12.3 MB": decimal units, three digits.
std::string BytesText(uint64_t bytes);
// Returns "12.3 MiB".
std::string MemoryText(uint64_t bytes);
// Returns "1 node", "3 nodes".
std::string Plural(uint64_t count, std::string_view noun);
// Returns "primary-killed-and-more…": at most `width` columns of `text`, which is taken for ASCII.
std::string Clip(std::string_view text, size_t width);
// Sets the words of `text` in lines of at most ReportWidth() columns, after `indent` blanks, from
// the second line on after `hang` more. The text ends with a newline.
std::string Wrap(std::string_view text, size_t indent, size_t hang = 2);

// Sets `head` and then the items, separated by `separator`; lines end between items only.
std::string WrapItems(std::string_view head, const std::vector<std::string>& items,
                      std::string_view separator, size_t indent);

// Returns "3, 7-9 and 12 more": at most `most` stretches of `numbers`. REQUIRES: they rise.
std::string RangesText(std::span<const uint64_t> numbers, size_t most = 10);

// A TextTable has rows of cells. Columns are as wide as their widest cell, two blanks apart. The
// first column is left-aligned, the others right-aligned unless made `left`.
class TextTable {
 public:
  explicit TextTable(std::vector<std::string> head) : rows_{std::move(head)} {}
  void Left(size_t column) { left_.push_back(column); }
  void Add(std::vector<std::string> row) { rows_.push_back(std::move(row)); }
  size_t rows() const { return rows_.size() - 1; }
  // Puts each line after `indent` blanks, without blanks at its end. Columns that exceed a
  // narrowed ReportWidth() continue in another table, which repeats the first column.
  std::string Render(size_t indent) const;

 private:
  std::string RenderColumns(size_t indent, const std::vector<size_t>& widths, size_t from,
                            size_t to) const;

  std::vector<std::vector<std::string>> rows_;
  std::vector<size_t> left_ = {0};
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_TEXT_TEXT_FORMAT_H_
