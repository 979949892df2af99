// What an event costs in Gossamer, ns-3 and SimGrid, on one workload: so many events are under way,
// and the handler of each schedules the next one, 300 to 2000 µs later. Each simulator's cheapest
// public way is taken: callbacks, without packets or actors. One iteration dispatches kEvents.
#include <benchmark/benchmark.h>
#include <ns3/nstime.h>
#include <ns3/object-factory.h>
#include <ns3/simulator.h>

#include <cstdint>
#include <simgrid/kernel/Timer.hpp>
#include <simgrid/s4u.hpp>

#include "core/base/rng.h"
#include "sim/engine/event_queue.h"

namespace gossamer::sim {
namespace {

constexpr uint32_t kActors = 2000;
constexpr int64_t kEvents = 1'000'000;
constexpr int64_t kMeanFlightUs = 1150;

int64_t FlightUs(Rng* rng) { return 300 + static_cast<int64_t>(rng->Below(1701)); }

// Returns the virtual time in which about kEvents happen.
int64_t SliceUs(const benchmark::State& state) { return kEvents * kMeanFlightUs / state.range(0); }

void BM_Gossamer(benchmark::State& state) {
  EventQueue queue(kActors);
  Rng rng(1);
  const auto schedule = [&](uint32_t from) {
    queue.Add(queue.now() + Micros(FlightUs(&rng)), (from + 7) % kActors, from, {.kind = 1});
  };
  for (int64_t i = 0; i < state.range(0); ++i) schedule(static_cast<uint32_t>(i) % kActors);
  TimedEvent event;
  for (auto _ : state) {
    const Instant end = queue.now() + Micros(SliceUs(state));
    while (queue.Pop(&event, end)) schedule(event.destination());
  }
  state.SetItemsProcessed(static_cast<int64_t>(queue.popped()));
}

// This is what the handlers of the other two share.
struct Workload {
  Rng rng{1};
  int64_t dispatched = 0;
  bool over = false;
};

void OnNs3Event(Workload* workload) {
  ++workload->dispatched;
  ns3::Simulator::Schedule(ns3::MicroSeconds(FlightUs(&workload->rng)), &OnNs3Event, workload);
}

void BM_Ns3(benchmark::State& state, const char* scheduler) {
  ns3::Simulator::SetScheduler(ns3::ObjectFactory(scheduler));
  Workload workload;
  for (int64_t i = 0; i < state.range(0); ++i) OnNs3Event(&workload);
  for (auto _ : state) {
    ns3::Simulator::Stop(ns3::MicroSeconds(SliceUs(state)));
    ns3::Simulator::Run();
  }
  ns3::Simulator::Destroy();
  state.SetItemsProcessed(workload.dispatched - state.range(0));
}

void OnSimGridEvent(Workload* workload) {
  if (workload->over) return;
  ++workload->dispatched;
  const double flight_s = static_cast<double>(FlightUs(&workload->rng)) * 1e-6;
  simgrid::kernel::timer::Timer::set(simgrid::s4u::Engine::get_clock() + flight_s,
                                     [workload] { OnSimGridEvent(workload); });
}

// SimGrid has one engine a process, and that needs a platform.
simgrid::s4u::Engine& SimGridEngine() {
  static simgrid::s4u::Engine* const kEngine = [] {
    auto* engine = new simgrid::s4u::Engine("simulators_bench");
    simgrid::s4u::NetZone* zone = simgrid::s4u::create_full_zone("world");
    zone->create_host("host", 1e9)->seal();
    zone->seal();
    return engine;
  }();
  return *kEngine;
}

void BM_SimGrid(benchmark::State& state) {
  simgrid::s4u::Engine& engine = SimGridEngine();
  Workload workload;
  for (int64_t i = 0; i < state.range(0); ++i) OnSimGridEvent(&workload);
  for (auto _ : state) {
    engine.run_until(simgrid::s4u::Engine::get_clock() +
                     static_cast<double>(SliceUs(state)) * 1e-6);
  }
  workload.over = true;
  engine.run();
  state.SetItemsProcessed(workload.dispatched - state.range(0));
}

// So many messages are in flight in a calm cluster of 2000 nodes, and in a wave of heartbeats.
void InFlight(benchmark::internal::Benchmark* benchmark) {
  benchmark->Arg(100)->Arg(20'000)->Unit(benchmark::kMillisecond);
}

BENCHMARK(BM_Gossamer)->Apply(InFlight);
BENCHMARK_CAPTURE(BM_Ns3, map, "ns3::MapScheduler")->Apply(InFlight);
BENCHMARK_CAPTURE(BM_Ns3, priority_queue, "ns3::PriorityQueueScheduler")->Apply(InFlight);
BENCHMARK(BM_SimGrid)->Apply(InFlight);

}  // namespace
}  // namespace gossamer::sim
