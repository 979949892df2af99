// A run's log that a test of the judge writes entry by entry.
#ifndef GOSSAMER_TESTS_SIM_CHECK_DATA_STORY_H_
#define GOSSAMER_TESTS_SIM_CHECK_DATA_STORY_H_

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "sim/check/data/fault_model.h"
#include "sim/check/data/loss_rules.h"
#include "sim/scenario/types/node_settings.h"
#include "tests/sim/check/nodes/traffic_fixture.h"

namespace gossamer::sim::judge {

inline Instant AtMs(int64_t ms) { return Instant{} + Millis(ms); }

// Node 0 has the replica 1, and node 2 is another shard. Node 0 acknowledges a write at 10 s.
struct Story {
  using enum LogEntry::Kind;

  explicit Story(const std::string& workload = "persistence: none", bool gossamer = false)
      : Story(WithClients(workload, 60), gossamer) {}
  Story(const Scenario& scenario, bool gossamer)
      : guarantees(scenario),
        log({{.running = true, .is_gossamer = gossamer},
             {.running = true, .is_primary = false, .is_gossamer = gossamer, .primary = 0},
             {.running = true, .is_gossamer = gossamer, .shard = 2}},
            std::vector(3, DirectivesOf(scenario.workload.value_or(WorkloadSpec())))) {
    log.AddClaim({}, 0, SlotSet::All());
  }

  void AddFault(Fault::Kind kind, std::vector<uint16_t> sides, int64_t from_ms, int64_t to_ms) {
    log.AddFault({.kind = kind,
                  .sides = std::move(sides),
                  .from = AtMs(from_ms),
                  .until = AtMs(to_ms),
                  .event = "a fault"});
  }
  // The node is down for half a second.
  void Restart(LogEntry::Kind how, int64_t ms, uint32_t node = 0,
               const DamagedFiles* damage = nullptr) {
    log.Add(how == kPowerLoss ? kKill : how, AtMs(ms), node);
    if (how == kPowerLoss) log.Add(how, AtMs(ms), node);
    std::vector<uint16_t> sides(3);
    sides[node] = 1;
    if (how != kExit) AddFault(Fault::Kind::kStopped, std::move(sides), ms, ms + 500);
    if (damage != nullptr) log.AddDamage(AtMs(ms + 500), node, *damage);
    log.Add(kStart, AtMs(ms + 500), node, log.status()[node].is_gossamer ? 1 : 0);
  }
  void Offsets(int64_t ms, int64_t primary, int64_t replica, const std::string& id = "a") {
    log.AddSample(AtMs(ms),
                  {.node = 0, .is_primary = true, .replication_id = id, .offset = primary});
    log.AddSample(AtMs(ms), {.node = 1, .link_up = true, .replication_id = id, .offset = replica});
  }
  void CrashAndFailOver(int64_t ms) {
    log.Add(kKill, AtMs(ms), 0);
    AddFault(Fault::Kind::kStopped, {1, 0, 0}, ms, 99'000);
    log.Add(kPromotionAfterFail, AtMs(ms + 2000), 1);
  }
  Ruling RulingOn(uint32_t node, int64_t first_ms = 60'000) const {
    const HazardLog all = ApplyFaultModel(log, guarantees, hazards);
    return LossRules(log, all, guarantees, history)
        .OnMissing(write, {node, AtMs(first_ms)}, {node, AtMs(60'000)});
  }
  std::string MissingOn(uint32_t node, int64_t first_ms = 60'000) const {
    const Ruling ruling = RulingOn(node, first_ms);
    return ruling.permitted ? ruling.permitted.reason : "violation " + ruling.circumstance;
  }
  bool MayBeUnreadable() const {
    return static_cast<bool>(LossRules(log, hazards, guarantees, history).OnUnreadable(write));
  }

  Guarantees guarantees;
  RunLog log;
  HazardLog hazards;
  WriteHistory history{1};
  WriteHistory::Write write{.depth = 1, .run_at = AtMs(10'000), .acknowledged_at = AtMs(10'001)};
};

}  // namespace gossamer::sim::judge

#endif  // GOSSAMER_TESTS_SIM_CHECK_DATA_STORY_H_
