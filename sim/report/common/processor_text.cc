#include "sim/report/common/processor_text.h"

#include <optional>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "sim/measure/processor_load.h"
#include "sim/text/text_format.h"

namespace gossamer::sim {
namespace {

std::string UtilisationText(const Utilisation& u) {
  return absl::StrCat("min ", PpmText(u.min_ppm), ", mean ", PpmText(u.mean_ppm), ", max ",
                      PpmText(u.max_ppm));
}

std::string DelayText(const DelayHistogram& delay) {
  if (delay.count() == 0) return "no input";
  return absl::StrCat("mean ", ThousandthsText(delay.mean_us()), ", p99 ",
                      ThousandthsText(delay.QuantileUs(99)), ", max ",
                      ThousandthsText(delay.max_us()), " of ", Plural(delay.count(), "input"));
}

std::string BusiestText(const ProcessorLoad& load) {
  return absl::StrCat("busiest second ", PpmText(load.busiest_us), " (node ", load.busiest_node,
                      ", from ", load.busiest_second, " s on)");
}

}  // namespace

std::string PpmText(uint64_t ppm) {
  return absl::StrFormat("%d.%02d %%", ppm / 10000, ppm % 10000 / 100);
}

std::string ProcessorText(const RunReport& report) {
  const std::optional<ProcessorLoad> load = LoadOf(report.load, report.result.ended_at);
  if (!load) return {};
  const bool disturbed = report.load.disturbed_at.has_value();
  std::string out = absl::StrCat("Processors: ", CpuText(report.cpu), "\n");
  out += Wrap("a node's loop: " + UtilisationText(load->whole) + "; " + BusiestText(*load), 2);
  if (disturbed && load->before) {
    out += Wrap("before the first step: " + UtilisationText(*load->before), 2);
  }
  if (!disturbed) return out + Wrap("waiting for it: " + DelayText(load->delay), 2);
  return out + Wrap("waiting for it, before: " + DelayText(report.load.delay.before), 2) +
         Wrap("from then on: " + DelayText(report.load.delay.after), 2);
}

std::string ProcessorLine(const RunReport& report) {
  const std::optional<ProcessorLoad> load = LoadOf(report.load, report.result.ended_at);
  if (!load) return {};
  return absl::StrCat("Processors (", CpuText(report.cpu),
                      "): a node's loop: ", UtilisationText(load->whole), "; ", BusiestText(*load),
                      "; waiting for it: ", DelayText(load->delay));
}

}  // namespace gossamer::sim
