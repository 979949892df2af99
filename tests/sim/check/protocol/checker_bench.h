// Bench: a checker on a FakeCluster, and short ways to tell it what happens.
#ifndef GOSSAMER_TESTS_SIM_CHECK_PROTOCOL_CHECKER_BENCH_H_
#define GOSSAMER_TESTS_SIM_CHECK_PROTOCOL_CHECKER_BENCH_H_

#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "sim/model/common/observer.h"
#include "tests/sim/check/protocol/fake_cluster.h"

namespace gossamer::sim {

// Three shards of three: primaries 0-2, replicas 3-4 of 0, 5-6 of 1, 7-8 of 2.
template <class C>
class Bench {
 public:
  Bench() { checker.Attach(cluster); }

  void Vote(int64_t second, uint32_t from, uint32_t to, uint64_t epoch, uint64_t durable) {
    checker.OnVoteSent(AtSecond(second), NodeIndex{from}, NodeIndex{to},
                       *VoteMessage(*cluster, MessageType::kAuthAck, from, epoch),
                       {Epoch{durable}, Epoch{durable}, Epoch{1}});
  }
  void Request(int64_t second, uint32_t from, uint32_t to, uint64_t epoch, uint64_t durable) {
    checker.OnVoteSent(AtSecond(second), NodeIndex{from}, NodeIndex{to},
                       *VoteMessage(*cluster, MessageType::kAuthRequest, from, epoch),
                       {Epoch{durable}, Epoch{0}, Epoch{0}});
  }
  void Event(int64_t second, uint32_t node, EventType type, uint32_t subject, uint64_t epoch = 0,
             int64_t value = 0) {
    checker.OnEvent(
        AtSecond(second), NodeIndex{node},
        {.type = type, .subject = cluster->key(subject), .epoch = Epoch{epoch}, .value = value});
  }
  void Incident(int64_t second, const TimelineItem& item, std::vector<NodeIndex> victims,
                uint32_t number = 0) {
    checker.OnIncident(AtSecond(second), MakeIncident(item, std::move(victims), number));
  }
  void IncidentEnd(int64_t second, const TimelineItem& item, std::vector<NodeIndex> victims,
                   uint32_t number = 0) {
    checker.OnIncidentEnd(AtSecond(second), MakeIncident(item, std::move(victims), number));
  }
  static sim::Incident MakeIncident(const TimelineItem& item, std::vector<NodeIndex> victims,
                                    uint32_t number) {
    sim::Incident incident;
    incident.number = number;
    incident.item = &item;
    incident.victims = std::move(victims);
    return incident;
  }
  std::string first() const {
    return checker.violations().empty() ? "" : checker.violations().front().text;
  }

  std::shared_ptr<FakeCluster> cluster = std::make_shared<FakeCluster>(3, 2);
  C checker;
};

inline TimelineItem Fault(FaultKind kind) {
  TimelineItem item;
  item.fault = kind;
  return item;
}

}  // namespace gossamer::sim

#endif  // GOSSAMER_TESTS_SIM_CHECK_PROTOCOL_CHECKER_BENCH_H_
