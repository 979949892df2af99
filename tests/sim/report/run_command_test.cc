#include "sim/report/common/run_command.h"

#include <gtest/gtest.h>

namespace gossamer::sim {
namespace {

TEST(RunCommandTest, OmitsDefaultOptions) {
  RunOptions options;
  options.seed = 7;
  EXPECT_EQ(RunCommand("run", "storm.yaml", "", options), "gossamer-sim run storm.yaml --seed 7");
}

TEST(RunCommandTest, HasEveryOptionAndSurvivesAShell) {
  RunOptions options;
  options.rules = "valkey-9.1";
  options.bugs = {Bug::kNoUpdate, Bug::kVoteTwice};
  options.cpu = CpuSpec();
  options.cpu->preset = "redis-7";
  options.transport = Transport::kWire;
  options.stop_at = Millis(1500);
  options.max_events = 9;
  EXPECT_EQ(RunCommand("run", "it's.yaml", "a=1 ms", options),
            "gossamer-sim run 'it'\\''s.yaml' --seed 1 --cell 'a=1 ms' --rules valkey-9.1 "
            "--bugs no-update,vote-twice --cpu redis-7 --transport wire --stop-at 1500000us "
            "--max-events 9");
}

}  // namespace
}  // namespace gossamer::sim
