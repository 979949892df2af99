#include "core/commands/util/lcs.h"

#include <algorithm>
#include <cstddef>
#include <string>
#include <vector>

namespace gossamer {
namespace {

// A common run of both strings, by its first and last places.
struct MatchRun {
  size_t a_first, a_last;
  size_t b_first, b_last;
};

// The lengths of the longest common subsequences of all pairs of prefixes.
class Table {
 public:
  Table(std::string_view a, std::string_view b)
      : width_(b.size() + 1), cells_((a.size() + 1) * width_) {
    for (size_t i = 1; i <= a.size(); ++i) {
      uint32_t* const row = &cells_[i * width_];
      const uint32_t* const above = row - width_;
      const char letter = a[i - 1];
      // A match is never worse than the cell above or to the left, so no branch has to tell them
      // apart. The first loop becomes vector instructions.
      for (size_t j = 0; j < b.size(); ++j)
        row[j + 1] = std::max(above[j + 1], above[j] + (letter == b[j] ? 1 : 0));
      uint32_t longest = 0;
      for (size_t j = 1; j <= b.size(); ++j) row[j] = longest = std::max(longest, row[j]);
    }
  }
  uint32_t at(size_t i, size_t j) const { return cells_[i * width_ + j]; }

 private:
  size_t width_;
  std::vector<uint32_t> cells_;
};

void WriteRuns(const std::vector<MatchRun>& runs, size_t total, const LcsOptions& options,
               ReplyWriter* reply) {
  const auto place = [reply](size_t first, size_t last) {
    reply->Array(2);
    reply->Integer(static_cast<int64_t>(first));
    reply->Integer(static_cast<int64_t>(last));
  };
  reply->Map(2);
  reply->Bulk("matches");
  reply->Array(runs.size());
  for (const MatchRun& run : runs) {
    reply->Array(options.match_lengths ? 3 : 2);
    place(run.a_first, run.a_last);
    place(run.b_first, run.b_last);
    if (options.match_lengths) reply->Integer(static_cast<int64_t>(run.a_last - run.a_first + 1));
  }
  reply->Bulk("len");
  reply->Integer(static_cast<int64_t>(total));
}

}  // namespace

void WriteLcs(std::string_view a, std::string_view b, const LcsOptions& options,
              ReplyWriter* reply) {
  if ((a.size() + 1) > options.most_table_bytes / sizeof(uint32_t) / (b.size() + 1)) {
    return reply->Error(
        "ERR Insufficient memory, transient memory for LCS exceeds proto-max-bulk-len");
  }
  const Table table(a, b);
  const size_t total = table.at(a.size(), b.size());
  if (options.length) return reply->Integer(static_cast<int64_t>(total));
  std::string common(total, '\0');
  std::vector<MatchRun> runs;
  const auto keep = [&](const MatchRun& run) {
    const size_t length = run.a_last - run.a_first + 1;
    if (length >= static_cast<uint64_t>(options.least_match)) runs.push_back(run);
  };
  // From the ends to the beginnings, as the table was made the other way.
  MatchRun run{};
  bool in_run = false;
  size_t left = total;
  for (size_t i = a.size(), j = b.size(); i > 0 && j > 0;) {
    if (a[i - 1] == b[j - 1]) {
      common[--left] = a[i - 1];
      if (in_run && run.a_first == i && run.b_first == j) {
        --run.a_first;
        --run.b_first;
      } else {
        if (in_run) keep(run);
        run = {i - 1, i - 1, j - 1, j - 1};
        in_run = true;
      }
      --i;
      --j;
    } else if (table.at(i - 1, j) > table.at(i, j - 1)) {
      --i;
    } else {
      --j;
    }
  }
  if (in_run) keep(run);
  options.indexes ? WriteRuns(runs, total, options, reply) : reply->Bulk(common);
}

}  // namespace gossamer
