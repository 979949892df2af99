// These functions summarize one scenario over several seeds, as text and as JSON: a distribution
// per incident and phase, with the seeds of its extremes. Thread safety: pure functions; the writer
// as RunWriter.
#ifndef GOSSAMER_SIM_REPORT_TEXT_SEEDS_REPORT_H_
#define GOSSAMER_SIM_REPORT_TEXT_SEEDS_REPORT_H_

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "nlohmann/json_fwd.hpp"
#include "sim/measure/seeds_summary.h"
#include "sim/report/common/run_writer.h"
#include "sim/report/json/json_report.h"
#include "sim/text/paint.h"

namespace gossamer::sim {

// LackingPhases are phases of one incident that the same seeds lack: the first of them, and how
// many follow.
struct LackingPhases {
  const SeedPhase* first = nullptr;
  size_t more = 0;
};
std::vector<LackingPhases> LackingOf(const SeedsReport& report, size_t incident);

std::string SeedsText(const SeedsReport& report, const Paint& paint = Paint());

// A SeedsJsonWriter writes SeedsJson() with the runs: one object, or an array of one per file.
class SeedsJsonWriter : public RunWriter {
 public:
  SeedsJsonWriter(bool array, TextSink out, std::unique_ptr<TextSpool> runs);
  void Add(const RunReport& run) override;
  void EndFile(const SeedsReport& file) override;
  bool Finish(std::span<const FailedRun> failed) override;

 private:
  struct File {
    std::string head;
    uint64_t end = 0;  // of its runs in runs_
  };

  bool array_;
  TextSink out_;
  std::unique_ptr<TextSpool> runs_;
  std::vector<File> files_;
  bool first_ = true;  // the next run is the first of its file
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_REPORT_TEXT_SEEDS_REPORT_H_
