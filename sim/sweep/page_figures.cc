#include "sim/sweep/page_figures.h"

#include <algorithm>
#include <cmath>
#include <string_view>

#include "absl/strings/str_format.h"
#include "absl/strings/str_replace.h"
#include "sim/report/common/brief.h"
#include "sim/report/common/rounded_text.h"
#include "sim/report/common/step_text.h"
#include "sim/report/html/markup.h"
#include "sim/scenario/expect/run_values.h"
#include "sim/sweep/outcome_tally.h"
#include "sim/sweep/run_figures.h"
#include "sim/text/text_format.h"

namespace gossamer::tool {
namespace {

// If every run takes the same share of the slots down, the mean outage only repeats the longest
// one, and another figure would weaken the test of each.
bool OutageShareVaries(std::span<const FigureValues* const> runs) {
  constexpr double kSameShare = 0.99;
  double least = 1;
  double most = 0;
  for (const FigureValues* run : runs) {
    if (!HasAny(*run, "slots_out_mean_us") || !HasAny(*run, "slots_out_worst_us")) continue;
    const double share = static_cast<double>(run->at("slots_out_mean_us")) /
                         static_cast<double>(run->at("slots_out_worst_us"));
    least = std::min(least, share);
    most = std::max(most, share);
  }
  return least < kSameShare * most;
}

// Says whether a figure is close to another one in every run.
bool Repeats(const std::string& key, const SweepFigure& other,
             std::span<const FigureValues* const> runs) {
  constexpr int64_t kCloseFraction = 20;
  return std::ranges::all_of(runs, [&](const FigureValues* run) {
    const auto value = run->find(key);
    const std::optional<int64_t> repeated = other.ValueIn(*run);
    return value == run->end() || !repeated ||
           std::abs(value->second - *repeated) <= *repeated / kCloseFraction;
  });
}

// Returns the label from the table of figures, or nothing.
std::string_view OwnLabel(const SweepFigure& figure) {
  for (const FigureInfo& info : FigureInfos()) {
    if (WithoutUnit(info.key) == figure.text && !info.label.empty()) return info.label;
  }
  return {};
}

}  // namespace

SweepFigure OutageFigure(std::span<const FigureValues* const> runs) {
  const bool median_only = std::ranges::any_of(runs, [](const FigureValues* run) {
    return run->contains("slots_out_us") && !run->contains("slots_out_worst_us");
  });
  return *ResolveFigure(median_only ? "slots_out" : "slots_out_worst", FigureKeys());
}

std::vector<SweepFigure> HarmFigures(std::span<const FigureValues* const> runs) {
  std::vector<SweepFigure> figures;
  for (const sim::RunValue& harm : sim::RunValuesIn(&sim::ValueUses::harm)) {
    if (harm.name == "slots-out-mean" && !OutageShareVaries(runs)) continue;
    const auto repeated = [&](const SweepFigure& other) {
      return other.unit == FigureUnit::kMicros && !IsWriteLoss(other) &&
             Repeats(harm.Key(), other, runs);
    };
    if (harm.name.ends_with("-downtime") && std::ranges::any_of(figures, repeated)) continue;
    const SweepFigure figure = harm.name == "slots-out-worst"
                                   ? OutageFigure(runs)
                                   : *ResolveFigure(harm.Key(), FigureKeys());
    const int64_t least = harm.name == "refused" ? sim::kNotableRefusal.us : 1;
    const bool occurs = std::ranges::any_of(runs, [&](const FigureValues* run) {
      return figure.ValueIn(*run).value_or(0) >= least || IsUnknown(figure, *run);
    });
    if (occurs) figures.push_back(figure);
  }
  return figures;
}

SweepFigure AsMeasured(const SweepFigure& figure, std::span<const FigureValues* const> runs) {
  const auto any_has = [&](const char* key) {
    return std::ranges::any_of(runs, [&](const FigureValues* run) { return run->contains(key); });
  };
  const bool other =
      figure.text == "lost_writes" && !any_has("lost_writes_us") && any_has("client_errors");
  return other ? *ResolveFigure("client_lost_writes", FigureKeys()) : figure;
}

bool IsWriteLoss(const SweepFigure& figure) {
  const std::string& name = figure.text;
  return name == "client_lost_writes" || name == "lost_bytes" || name == "lost_writes" ||
         name == "loss_window";
}

bool IsRecoveryFlag(const SweepFigure& figure) {
  return figure.text == "never_recovers" || figure.text == "clients_never_recover";
}

std::string FigureLabel(const SweepFigure& figure) {
  if (const std::string_view label = OwnLabel(figure); !label.empty()) return std::string(label);
  // Terminal tables are laid out by bytes.
  return absl::StrReplaceAll(figure.Title(), {{"\u2212", "-"}});
}

std::string FigureHeading(const SweepFigure& figure) {
  const std::string unit =
      absl::StrReplaceAll(figure.UnitText(), {{"bytes", "B"}, {"messages", "1"}});
  return FigureLabel(figure) + (unit.empty() ? "" : ", " + unit);
}

std::string FigureNoun(const SweepFigure& figure) {
  const std::string label = FigureLabel(figure);
  const bool derived = OwnLabel(figure).empty();
  return derived && figure.unit == FigureUnit::kMicros ? "time \u201c" + label + "\u201d" : label;
}

std::string RoundedFigure(const SweepFigure& figure, double millionths) {
  if (millionths < 0) return "\u2212" + RoundedFigure(figure, -millionths);
  if (figure.unit == FigureUnit::kMicros) {
    return sim::RoundedLength(Micros(std::llround(millionths)));
  }
  const double value = millionths / kMillionthsPerUnit;
  const std::string number = value < 10
                                 ? absl::StrFormat("%.2g", value)
                                 : sim::RoundedCount(static_cast<uint64_t>(std::llround(value)));
  const std::string unit = figure.UnitText();
  return unit.empty() ? number : number + " " + unit;
}

void AddRun(const SweepFigure& figure, const FigureValues& run, uint64_t seed,
            sim::html::DotRow* row) {
  if (const std::optional<int64_t> value = figure.ValueIn(run)) {
    row->dots.push_back({*value, "seed " + std::to_string(seed)});
  } else if (IsNever(figure, run)) {
    ++row->endless;
  } else if (IsUnknown(figure, run)) {
    ++row->endless;
    row->missing = "unknown";
  }
}

std::string FigureCard(const SweepFigure& figure, std::span<const sim::html::DotRow> rows) {
  std::string about;
  for (const FigureInfo& info : FigureInfos()) {
    if (info.key == figure.first && figure.subtracted.empty()) about = info.about;
  }
  const sim::html::DotAxis axis = {
      [&](int64_t value) { return RoundedFigure(figure, static_cast<double>(value)); },
      figure.unit == FigureUnit::kCount ? kMillionths : 1};
  return sim::html::Card(sim::Capitalized(FigureNoun(figure)), about,
                         sim::html::DotPlot("", rows, axis));
}

}  // namespace gossamer::tool
