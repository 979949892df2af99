// A RepeatCheck records a run of real programs, runs it again, and compares the two call by call.
// Thread safety: none.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SIM_RUN_REPEAT_CHECK_H_
#define GOSSAMER_TOOLS_GOSSAMER_SIM_RUN_REPEAT_CHECK_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/model/common/run_options.h"

namespace gossamer::tool {

class RepeatCheck final : public sim::TraceSink {
 public:
  // Takes the records of the first run, as its RunOptions::sink.
  void OnRecord(const sim::TraceRecord& record) override;
  // Returns the first difference before `end`, or nothing.
  std::string Repeat(const sim::Scenario& scenario, sim::RunOptions options, Instant end);

 private:
  std::vector<uint32_t> hashes_;
  std::optional<size_t> compared_;  // in the second run
  std::optional<sim::TraceRecord> difference_;
};

}  // namespace gossamer::tool

#endif  // GOSSAMER_TOOLS_GOSSAMER_SIM_RUN_REPEAT_CHECK_H_
