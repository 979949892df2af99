// The number of threads within a run changes nothing of what comes out of it.

#include <gtest/gtest.h>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <filesystem>
#include <sstream>
#include <stdexcept>
#include <string>
#include <vector>

#include "nlohmann/json.hpp"
#include "sim/fuzz/draw_scenario.h"
#include "sim/record/recording.h"
#include "sim/report/json/json_report.h"
#include "tools/gossamer_sim/run/run_pool.h"
#include "tools/gossamer_sim/run/scenario_file.h"
#include "tools/gossamer_sim/run/thread_crew.h"

namespace gossamer::tool {
namespace {

struct Outcome {
  nlohmann::ordered_json report;  // without what depends on the machine
  std::string recording;
  sim::SharedWork work;
};

Outcome RunOn(size_t threads, const sim::Scenario& scenario, uint64_t seed) {
  std::ostringstream recording;
  sim::Recorder recorder({}, &recording);
  std::vector<RunRequest> requests(1);
  requests[0].scenario = &scenario;
  requests[0].options.seed = seed;
  requests[0].options.sink = &recorder;
  requests[0].options.bulk_connects_from = seed % 2 == 0 ? 0 : SIZE_MAX;
  requests[0].threads = threads;
  const RunOutcome outcome = std::move(RunAll(requests, 1, nullptr)[0]);
  if (outcome.report == nullptr) throw std::runtime_error(outcome.error);
  recorder.Finish(sim::DigestText(outcome.report->result.digest));
  nlohmann::ordered_json report = sim::JsonReport(*outcome.report);
  for (const char* key : {"wall_us", "peak_rss_bytes", "memory"}) report.erase(key);
  return {std::move(report), recording.str(), outcome.report->result.work};
}

// Returns whether the threads had anything to do.
bool ExpectSameOn(size_t threads, const sim::Scenario& scenario, uint64_t seed) {
  const Outcome alone = RunOn(1, scenario, seed);
  const Outcome shared = RunOn(threads, scenario, seed);
  EXPECT_TRUE(alone.report == shared.report && alone.recording == shared.recording)
      << scenario.name << " on " << threads << " threads: "
      << nlohmann::ordered_json::diff(alone.report, shared.report).dump().substr(0, 500);
  return shared.work.in_lanes > 0;
}

constexpr size_t kThreadCounts[] = {2, 3, 8};

// Each file has one of the numbers in turn. The tests of stored digests try all with all.
TEST(ThreadsTest, ChangeNothingInTheScenarios) {
  std::vector<std::string> paths;
  for (const auto& entry : std::filesystem::recursive_directory_iterator("scenarios")) {
    if (entry.path().extension() == ".yaml") paths.push_back(entry.path());
  }
  std::ranges::sort(paths);
  size_t runs = 0;
  size_t shared = 0;
  for (const std::string& path : paths) {
    const std::optional<ScenarioFile> file = ReadScenarioFile(path);
    if (!file->scenario || file->scenario->group || file->scenario->node_count() > 30) continue;
    shared += ExpectSameOn(kThreadCounts[runs++ % 3], *file->scenario, 1) ? 1 : 0;
  }
  EXPECT_GT(shared, 80u);
}

TEST(ThreadsTest, ChangeNothingInGeneratedScenarios) {
  constexpr uint64_t kSeeds = 90;
  size_t shared = 0;
  for (uint64_t seed = 1; seed <= kSeeds; ++seed) {
    sim::FuzzWishes wishes;
    wishes.rules = seed % 4 == 0 ? "valkey-9.1" : "gossamer";
    wishes.beyond = seed % 5 == 0;
    wishes.min_nodes = 6;
    wishes.max_nodes = 15;
    shared += ExpectSameOn(kThreadCounts[seed % 2], sim::DrawScenario(seed, wishes), seed) ? 1 : 0;
  }
  EXPECT_GT(shared, kSeeds / 2);
}

// Only here are windows crowded, so that shards halt while others run ahead.
TEST(ThreadsTest, ShareMostOfAStorm) {
  for (const char* rules : {"gossamer", "valkey-9.1"}) {
    std::vector<sim::Diagnostic> diagnostics;
    const std::optional<sim::Scenario> storm = ParseScenario(std::string("rules: ") + rules + R"(
version: 1
name: storm
cluster: {shards: 30, replicas_per_shard: 2, config: {cluster-node-timeout: 2s}}
network: {latency: {p50: 1ms, p99: 3ms}, bandwidth: 100MB/s}
cpu: gossamer
duration: 16s
timeline:
  - {at: 4s, for: 7s, fault: kill, target: {node: [0, 1, 2, 40, 41]}}
  - {at: 4.1s, for: 6s, fault: host-loss, target: {node: [10, 11, 12]}}
  - {at: 5s, for: 4s, fault: partition, target: {node: [20, 21]}}
)",
                                                             "storm.yaml", &diagnostics);
    ASSERT_TRUE(storm);
    for (const size_t threads : kThreadCounts) ExpectSameOn(threads, *storm, threads);
    const sim::SharedWork work = RunOn(2, *storm, 1).work;
    EXPECT_GT(work.in_lanes, 2 * work.alone) << rules;
  }
}

TEST(ThreadCrewTest, BacksOffLongerUnderRepeatedContention) {
  using std::chrono::milliseconds;
  Contention contention;
  contention.EndPeriod(milliseconds(60), milliseconds(20));
  EXPECT_FALSE(contention.alone());
  for (const int pause_ms : {100, 200, 400, 800, 1600, 3000, 3000}) {
    contention.EndPeriod(milliseconds(60), milliseconds(21));
    EXPECT_TRUE(contention.alone());
    EXPECT_EQ(contention.period(), milliseconds(pause_ms));
    contention.EndPeriod(contention.period(), contention.period());
    EXPECT_FALSE(contention.alone());
  }
  contention.EndPeriod(milliseconds(60), milliseconds(0));
  contention.EndPeriod(milliseconds(60), milliseconds(60));
  EXPECT_EQ(contention.period(), milliseconds(100));
}

TEST(ThreadCrewTest, DoesEachTaskOnceARound) {
  ThreadCrew crew(5);
  std::vector<int> done(crew.size());
  for (int round = 0; round < 2000; ++round) crew.Run([&done](size_t task) { ++done[task]; });
  EXPECT_EQ(done, std::vector<int>(5, 2000));
}

TEST(ThreadCrewTest, ThrowsWhatATaskThrowsWhenAllAreDone) {
  ThreadCrew crew(3);
  std::atomic<int> done = 0;
  const auto second_fails = [&done](size_t task) {
    if (task == 1) throw std::bad_alloc();
    ++done;
  };
  EXPECT_THROW(crew.Run(second_fails), std::bad_alloc);
  EXPECT_EQ(done, 2);
  crew.Run([&done](size_t /*task*/) { ++done; });
  EXPECT_EQ(done, 5);
}

}  // namespace
}  // namespace gossamer::tool
