#include "sim/report/html/slot_curve.h"

#include <algorithm>
#include <map>
#include <utility>

#include "absl/strings/str_cat.h"
#include "sim/report/common/step_text.h"
#include "sim/report/html/markup.h"
#include "sim/report/html/svg.h"

namespace gossamer::sim::html {
namespace {

constexpr size_t kMaxCurvePoints = 800;

// Keeps the highest and the last point of each period.
SlotCurve Thinned(const SlotCurve& curve, Duration period) {
  SlotCurve out;
  for (auto begin = curve.begin(); begin != curve.end();) {
    const auto end = std::find_if(begin, curve.end(), [&](const SlotPoint& point) {
      return point.at.us / period.us != begin->at.us / period.us;
    });
    const auto peak = std::ranges::max_element(begin, end, {}, &SlotPoint::slots);
    out.push_back(*peak);
    if (peak + 1 != end) out.push_back(*(end - 1));
    begin = end;
  }
  return out;
}

}  // namespace

SlotCurve CurveOf(std::span<const SlotOutage> outages) {
  std::map<Instant, int64_t> changes;
  for (const SlotOutage& outage : outages) {
    changes[outage.from] += outage.slots;
    if (outage.until) changes[*outage.until] -= outage.slots;
  }
  SlotCurve curve;
  int64_t slots = 0;
  for (const auto& [at, change] : changes) {
    if (change != 0) curve.push_back({at, slots += change});
  }
  for (Duration period = Millis(1); curve.size() > kMaxCurvePoints; period = period * 2) {
    curve = Thinned(curve, period);
  }
  return curve;
}

std::vector<SlotOutage> OutagesOf(const RunReport& run) {
  SlotOutage never_served;
  never_served.slots = run.formed ? run.unassigned_slots : kSlots;
  std::vector<SlotOutage> outages;
  if (never_served.slots > 0) outages.push_back(never_served);
  if (run.formed) outages.insert(outages.end(), run.outages.begin(), run.outages.end());
  return outages;
}

ServedLine ServedLineOf(const RunReport& run) {
  std::vector<SlotOutage> all = OutagesOf(run);
  all.insert(all.end(), run.refused_slots.begin(), run.refused_slots.end());
  return {CurveOf(all), ClockZero(run), run.result.ended_at};
}

std::string ServedChart(std::span<const ServedLine> lines) {
  int64_t last_us = 0;
  for (const ServedLine& line : lines) {
    const bool recovers = !line.unserved.empty() && line.unserved.back().slots == 0;
    const Duration length = line.end - line.zero;
    const Duration shown = recovers ? (line.unserved.back().at - line.zero) * 5 / 4 : length;
    last_us = std::max({last_us, std::min(shown, length).us, Millis(100).us});
  }
  const AxisScale x{-last_us / 10, last_us, 0, 100};
  const AxisScale y{0, kSlots, 0, 100};
  std::string paths;
  for (const ServedLine& line : lines) {
    absl::StrAppend(&paths, R"(<path vector-effect="non-scaling-stroke" class=")", line.css,
                    "\" d=\"M0 0");
    for (const SlotPoint& point : line.unserved) {
      absl::StrAppend(&paths, "H", Px(x.Tenths((point.at - line.zero).us)), "V",
                      Px(y.Tenths(point.slots)));
    }
    absl::StrAppend(&paths, "H", Px(x.Tenths((line.end - line.zero).us)), "\"/>");
  }
  std::string marks;
  for (const int percent : {0, 50, 100}) {
    absl::StrAppend(&marks, R"(<line x2="100%" y1=")", percent, "%\" y2=\"", percent,
                    R"(%"/><text class="end" x="-6" dy="4" y=")", percent, "%\">", 100 - percent,
                    " %</text>");
  }
  for (const int64_t us : Ticks(0, last_us, 7)) {
    absl::StrAppend(&marks, R"(<text class="mid" y="100%" dy="17" x=")", Px(x.Tenths(us)), "%\">",
                    us == 0 ? "0" : "+" + TickSeconds(us) + " s", "</text>");
  }
  return Element("div", "served",
                 absl::StrCat(R"(<svg role="img" aria-label="Availability over time">)", marks,
                              R"(<svg viewBox="0 0 100 100" preserveAspectRatio="none">)", paths,
                              "</svg></svg>")) +
         "\n";
}

}  // namespace gossamer::sim::html
