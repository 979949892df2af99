#include "sim/report/html/loss_chart.h"

#include <algorithm>
#include <span>

#include "absl/strings/str_cat.h"
#include "sim/report/common/rounded_text.h"
#include "sim/report/common/step_text.h"
#include "sim/report/html/markup.h"
#include "sim/report/html/svg.h"
#include "sim/text/escape.h"
#include "sim/text/text_format.h"

namespace gossamer::sim::html {
namespace {

// Returns "0", "+20 s" or "\u221220 s".
std::string TimeLabel(int64_t us) {
  if (us == 0) return "0";
  return absl::StrCat(us < 0 ? "\u2212" : "+", TickSeconds(us < 0 ? -us : us), " s");
}

std::string LossChart(const RunReport& run, std::span<const LossPoint> curve,
                      std::string (*amount_text)(uint64_t)) {
  const Instant zero = ClockZero(run);
  const uint64_t total = curve.back().total;
  const AxisScale x{-zero.us, std::max<int64_t>((run.result.ended_at - zero).us, 1), 0, 100};
  const AxisScale y{0, static_cast<int64_t>(total), 100, 0};
  std::string path = "M0 100";
  for (const LossPoint& point : curve) {
    absl::StrAppend(&path, "H", Px(x.Tenths((point.at - zero).us)), "V",
                    Px(y.Tenths(static_cast<int64_t>(point.total))));
  }
  std::string marks;
  for (const int percent : {0, 100}) {
    absl::StrAppend(&marks, R"(<line x2="100%" y1=")", percent, "%\" y2=\"", percent,
                    R"(%"/><text class="end" x="-6" dy="4" y=")", percent, "%\">",
                    percent == 0 ? XmlEscape(amount_text(total)) : "0", "</text>");
  }
  const std::vector<int64_t> ticks = Ticks(0, x.to - x.from, 5);
  const int64_t tick_us = ticks.size() > 1 ? ticks[1] : x.to - x.from;
  for (int64_t us = x.from / tick_us * tick_us; us <= x.to; us += tick_us) {
    absl::StrAppend(&marks, R"(<text class="mid" y="100%" dy="17" x=")", Px(x.Tenths(us)), "%\">",
                    TimeLabel(us), "</text>");
  }
  return Element("div", "served loss",
                 absl::StrCat(R"(<svg role="img" aria-label="Data lost over time">)", marks,
                              R"(<svg viewBox="0 0 100 100" preserveAspectRatio="none">)",
                              R"(<path vector-effect="non-scaling-stroke" d=")", path,
                              "H100\"/></svg></svg>"));
}

// Returns the erased shards by the end of their last outage.
std::vector<LossPoint> ErasedCurveOf(const RunReport& run) {
  std::vector<LossPoint> curve;
  for (const int64_t shard : run.result.emptied_shards) {
    Instant served_again = ClockZero(run);
    for (const SlotOutage& outage : run.outages) {
      if (outage.shard == shard && outage.until)
        served_again = std::max(served_again, *outage.until);
    }
    curve.push_back({served_again});
  }
  std::ranges::sort(curve, {}, &LossPoint::at);
  for (size_t i = 0; i < curve.size(); ++i) curve[i].total = i + 1;
  return curve;
}

}  // namespace

std::vector<LossPoint> LossCurveOf(const RunReport& run) {
  std::vector<LossPoint> curve;
  uint64_t total = 0;
  const auto add = [&](Instant at, uint64_t amount) {
    if (amount > 0) curve.push_back({at, total += amount});
  };
  if (run.result.writes() == nullptr) {
    for (const LostWrites& lost : run.lost_writes) add(lost.at, static_cast<uint64_t>(lost.bytes));
    return curve;
  }
  const RequestSeries& series = run.result.writes()->series;
  Instant at;
  for (const RequestStep& step : series.steps()) {
    add(at, step.lost);
    at = at + series.step();
  }
  return curve;
}

std::string LossCard(const RunReport& run) {
  if (const std::vector<LossPoint> curve = LossCurveOf(run); !curve.empty()) {
    const bool has_clients = run.result.writes() != nullptr;
    return Card(
        "Lost writes",
        has_clients ? "running total, by the time of their acknowledgement" : "running total",
        LossChart(run, curve, has_clients ? RoundedCount : BytesText));
  }
  const std::vector<LossPoint> erased = ErasedCurveOf(run);
  if (erased.empty()) return {};
  return Card("Erased shards", "running total, by the end of each shard's last outage",
              LossChart(run, erased, RoundedCount));
}

}  // namespace gossamer::sim::html
