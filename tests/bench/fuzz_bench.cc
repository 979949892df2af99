// Small clusters with all checkers and the report's observers, one after the other on one core:
// calm ones with default options, and those that the fuzzer invents.
//
// Counters: virtual seconds per second of the processor, runs per second, allocations per virtual
// second; of a calm cluster those after its first minute.
#include <benchmark/benchmark.h>

#include <cstdint>
#include <vector>

#include "sim/fuzz/coverage.h"
#include "sim/fuzz/draw_scenario.h"
#include "sim/measure/run_recorder.h"
#include "tests/bench/allocations.h"

namespace gossamer::sim {
namespace {

constexpr uint64_t kSeeds = 200;

class SteadyAllocations : public Observer {
 public:
  void OnSecond(Instant at) override {
    if (at == Instant{} + kSettled) before_ = bench::Allocations();
    count_ = bench::Allocations() - before_;
  }
  double PerSecond(Duration run) const {
    return static_cast<double>(count_) * 1e6 / static_cast<double>((run - kSettled).us);
  }

 private:
  static constexpr Duration kSettled = Seconds(60);
  uint64_t before_ = 0;
  uint64_t count_ = 0;
};

// Returns the virtual seconds of the run.
double RunChecked(const Scenario& scenario, Observer* extra) {
  RunOptions options;
  options.seed = scenario.seed;
  RunRecorder recorder;
  std::vector<Observer*> observers = recorder.observers();
  observers.push_back(extra);
  World world(scenario, options, observers);
  const RunResult result = world.Run();
  benchmark::DoNotOptimize(recorder.Finish(scenario, options, result, {}));
  return static_cast<double>(result.ended_at.us) * 1e-6;
}

void BM_Calm(benchmark::State& state) {
  Scenario scenario;
  scenario.shards = state.range(0) / 2;
  scenario.latency.quantiles = {{500'000, Micros(300)}};
  scenario.duration = Seconds(3600);
  SteadyAllocations steady;
  double virtual_s = 0;
  for (auto _ : state) virtual_s += RunChecked(scenario, &steady);
  state.counters["virtual/wall"] = {virtual_s, benchmark::Counter::kIsRate};
  state.counters["allocs/vs"] = steady.PerSecond(scenario.duration);
}

void BM_Campaign(benchmark::State& state) {
  FuzzWishes wishes;
  wishes.min_nodes = state.range(0);
  wishes.max_nodes = state.range(0);
  double virtual_s = 0;
  double runs = 0;
  const uint64_t before = bench::Allocations();
  for (auto _ : state) {
    for (uint64_t seed = 1; seed <= kSeeds; ++seed) {
      Coverage coverage;
      virtual_s += RunChecked(DrawScenario(seed, wishes), &coverage);
      runs += 1;
    }
  }
  state.counters["virtual/wall"] = {virtual_s, benchmark::Counter::kIsRate};
  state.counters["runs/s"] = {runs, benchmark::Counter::kIsRate};
  state.counters["allocs/vs"] = static_cast<double>(bench::Allocations() - before) / virtual_s;
}

BENCHMARK(BM_Calm)->Arg(6)->Arg(12)->Unit(benchmark::kMillisecond);
BENCHMARK(BM_Campaign)->Arg(6)->Arg(12)->Iterations(1)->Unit(benchmark::kSecond);

}  // namespace
}  // namespace gossamer::sim
