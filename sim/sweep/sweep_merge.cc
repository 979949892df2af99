#include "sim/sweep/sweep_merge.h"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include "absl/status/status.h"
#include "core/base/words.h"
#include "sim/sweep/shard.h"
#include "sim/text/text_format.h"

namespace gossamer::tool {
namespace {

using CellLabels = std::vector<std::pair<std::string, std::string>>;

std::string CellWords(const SweepLine& line) {
  const std::string cell =
      JoinedOf(line.cell, [](const auto& pair) { return pair.first + "=" + pair.second; }, ",");
  return "seed " + std::to_string(line.seed) + (cell.empty() ? "" : " of " + Quoted(cell));
}

// A SweepMerger takes the lines of one file after the other.
class SweepMerger {
 public:
  absl::Status Add(NamedSweepFile* named) {
    std::map<std::string, size_t> twice;  // by where they were before
    std::vector<SweepLine>& lines = named->file.lines;
    for (size_t i = 0; i < lines.size(); ++i) {
      const Place place = {&named->path, i + 1};
      if (absl::Status status = CheckLine(lines[i], place); !status.ok()) return status;
      const auto [known, is_new] =
          runs_.try_emplace({cells_[lines[i].cell].order, lines[i].seed}, Run{place, {}});
      const auto& mark = lines[i].mark;
      if (is_new) {
        if (mark) ++runs_of_shard_[mark->shard.number];
        known->second.line = std::move(lines[i]);
        continue;
      }
      if (known->second.line.digest != lines[i].digest)
        return Differ(known->second, lines[i], place);
      ++twice[*known->second.place.path +
              (mark ? ", shard " + std::to_string(mark->shard.number) : "")];
    }
    for (const auto& [before, count] : twice) {
      out_.twice.push_back(named->path + " repeats " + sim::Plural(count, "run") + " of " + before +
                           "; each counts once");
    }
    return absl::OkStatus();
  }

  MergedSweep Finish() {
    TellMissing();
    if (first_mark_) {
      out_.until = first_mark_->until;
      out_.min_seeds = first_mark_->min_seeds;
    }
    for (auto& [key, run] : runs_) {
      run.line.mark.reset();
      out_.lines.push_back(std::move(run.line));
    }
    return std::move(out_);
  }

 private:
  struct Place {
    const std::string* path;
    size_t line;
    std::string Text() const { return *path + ":" + std::to_string(line); }
  };
  struct Run {
    Place place;
    SweepLine line;
  };
  struct KnownCell {
    std::pair<uint64_t, size_t> order;  // the cell's index, then its place in the files
    std::string hash;
    Place place;
  };

  absl::Status CheckLine(const SweepLine& line, const Place& place) {
    if (!first_) {
      first_ = place;
      sweep_ = line.sweep;
    }
    if (line.sweep != sweep_) {
      return absl::InvalidArgumentError(place.Text() + ": a run of " + Quoted(line.sweep) +
                                        ", but " + *first_->path + " is of " + Quoted(sweep_) +
                                        "; expected shards of one study");
    }
    const auto [cell, is_new] = cells_.try_emplace(
        line.cell, KnownCell{{line.cell_index, cells_.size()}, line.hash, place});
    if (!is_new && cell->second.hash != line.hash) {
      return absl::InvalidArgumentError(
          place.Text() + ": " + CellWords(line) + " ran another scenario, other rules or another " +
          "cpu than " + cell->second.place.Text() + "; expected shards of one study");
    }
    return line.mark ? CheckMark(*line.mark, place) : absl::OkStatus();
  }

  absl::Status CheckMark(const ShardMark& mark, const Place& place) {
    if (!first_mark_) {
      first_mark_ = mark;
      first_marked_ = place;
    }
    if (mark.plan != first_mark_->plan) {
      return absl::InvalidArgumentError(
          place.Text() + ": a shard of a sweep with other cells, --seeds or --until than " +
          first_marked_->Text() + "; expected one command line but for --shard");
    }
    one_division_ = one_division_ && mark.shard.of == first_mark_->shard.of;
    return absl::OkStatus();
  }

  static absl::Status Differ(const Run& known, const SweepLine& line, const Place& place) {
    const std::string text =
        place.Text() + ": " + CellWords(line) + " went another way than in " + known.place.Text();
    if (known.line.build == line.build) {
      return absl::DataLossError(text + ", though of the same build: a bug of the simulator");
    }
    return absl::InvalidArgumentError(text + "; expected one build, not " + known.line.build +
                                      " and " + line.build);
  }

  // Finds out which shards have not ended, as far as their marks tell.
  void TellMissing() {
    if (!first_mark_) return;
    const uint64_t planned = first_mark_->runs;
    if (planned > 0 && runs_.size() >= planned) return;
    std::vector<uint64_t> missing;
    std::vector<uint64_t> unfinished;
    const uint64_t of = first_mark_->shard.of;
    for (uint64_t number = 1; one_division_ && number <= of; ++number) {
      const auto runs = runs_of_shard_.find(number);
      if (runs == runs_of_shard_.end()) {
        missing.push_back(number);
      } else if (planned > 0 && runs->second < Shard{number, of}.CountOf(planned)) {
        unfinished.push_back(number);
      }
    }
    out_.missing = MissingText(missing, unfinished, of);
    if (planned == 0) return;
    if (out_.missing.empty()) out_.missing = "results are missing";
    out_.missing += "; " + std::to_string(planned - runs_.size()) + " of " +
                    sim::Plural(planned, "run") + " to go";
  }

  MergedSweep out_;
  std::string sweep_;
  std::optional<Place> first_;
  std::map<CellLabels, KnownCell> cells_;
  std::map<std::pair<std::pair<uint64_t, size_t>, uint64_t>, Run> runs_;  // by cell, seed
  std::optional<ShardMark> first_mark_;
  std::optional<Place> first_marked_;
  bool one_division_ = true;  // all marks are of equally many shards
  std::map<uint64_t, uint64_t> runs_of_shard_;
};

}  // namespace

absl::StatusOr<MergedSweep> MergeSweeps(std::vector<NamedSweepFile> files) {
  SweepMerger merger;
  for (NamedSweepFile& file : files) {
    if (absl::Status status = merger.Add(&file); !status.ok()) return status;
  }
  return merger.Finish();
}

}  // namespace gossamer::tool
