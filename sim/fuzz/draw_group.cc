#include "sim/fuzz/draw_group.h"

#include <algorithm>
#include <initializer_list>
#include <string>
#include <string_view>

#include "core/base/rng.h"
#include "sim/fuzz/draw_application.h"
#include "sim/scenario/schema/describe.h"
#include "sim/scenario/types/groups.h"

namespace gossamer::sim {
namespace group_runs {
namespace {

using enum FaultKind;
using Process = Target::Process;
using Role = Target::Role;

class Draw {
 public:
  Draw(uint64_t seed, Scenario* s) : rng_(seed, "fuzz-group"), s_(*s) {}

  void Group(bool has_sentinels) {
    GroupSpec group;
    const auto replicas = Pick<int64_t>({1, 2, 2, 3});
    const Duration detection = Seconds(rng_.Between(1, 3));
    group.control = has_sentinels ? GroupSpec::Control::kSentinel : GroupSpec::Control::kEndpoint;
    if (has_sentinels) {
      group.own_hosts = replicas == 1 || rng_.Chance(1, 3);
      group.sentinels = group.own_hosts ? Pick<int64_t>({3, 3, 5}) : 1 + replicas;
      group.quorum = Pick<int64_t>({2, group.sentinels / 2 + 1});
      group.config = {{"down-after-milliseconds", detection.ms()},
                      {"failover-timeout", rng_.Between(3, 5) * 1000}};
    } else {
      group.failover_after = detection;
      group.dns_ttl = Seconds(rng_.Between(0, 5));
    }
    MakeGroup(group, replicas, &s_);
    s_.refuses_vanished = rng_.Chance(1, 2);
  }

  void Clients() {
    using enum WorkloadSpec::Persistence;
    WorkloadSpec& spec = s_.workload.emplace();
    spec.clients = 2;
    spec.rate = 20;
    spec.keys = 20;
    spec.reads = {300'000};
    spec.policy.timeout = Seconds(1);
    spec.persistence = Pick({kNone, kDumps, kAofAlways, kAofEverySecond});
    spec.min_replicas_to_write = rng_.Chance(1, 4) ? 1 : 0;
    spec.wait_replicas = rng_.Chance(1, 4) ? s_.replicas_per_shard : 0;
    if (rng_.Chance(1, 2)) spec.beside.emplace().nodes = {0, 1};
  }

  void Timeline() {
    const Duration timeout = s_.group->DetectionTime();
    Duration at = Seconds(6) + Between({}, Seconds(1));
    for (auto left = Pick({1, 2, 2, 3, 4}); left > 0; --left) {
      TimelineItem item = Incident();
      item.at = at;
      const bool lasts =
          item.is_fault && item.target.count && item.fault != kPartition && rng_.Chance(1, 5);
      if (item.is_fault && !lasts) item.length = Between(Millis(200), timeout * 3 + Seconds(4));
      const bool returns = item.length && item.fault != kPause && item.fault != kPartition;
      if (returns && item.target.count && rng_.Chance(1, 4)) item.with_disk = false;
      if (returns && item.target.count && rng_.Chance(1, 5))
        item.pod.address = PodSpec::Address::kNew;
      item.text = Describe(item);
      s_.timeline.push_back(item);
      if (!rng_.Chance(1, 3)) at += item.length.value_or(timeout);
      at += Between(Millis(100), timeout * 2 + Seconds(4));
    }
  }

 private:
  template <class T>
  T Pick(std::initializer_list<T> values) {
    return values.begin()[rng_.Below(values.size())];
  }
  Duration Between(Duration least, Duration most) {
    return Millis(rng_.Between(least.ms() / 100, most.ms() / 100) * 100);
  }

  TimelineItem Incident() {
    const bool has_sentinels = s_.group->sentinels > 0;
    TimelineItem item;
    Target& target = item.target;
    target.count = 1;
    target.role = Pick({Role::kPrimary, Role::kPrimary, Role::kPrimary, Role::kReplica});
    const uint64_t kind = rng_.Below(10);
    if (kind == 0) {
      item.is_fault = false;
      item.action = ActionKind::kFailover;
      item.mode = "default";
      target.role = Role::kReplica;
      return item;
    }
    item.fault = Pick({kKill, kKill, kHostLoss, kPause, kShutdown, kPartition});
    const bool hits_host = item.fault == kHostLoss || item.fault == kPartition || rng_.Chance(1, 3);
    if (has_sentinels && hits_host) target.process = Process::kHost;
    if (kind == 1 && item.fault != kPartition) {
      target.role = Role::kAny;
      target.count.reset();
    } else if (kind <= 3 && has_sentinels) {
      target.role = Role::kAny;
      target.process = Process::kSentinel;
    }
    return item;
  }

  Rng rng_;
  Scenario& s_;
};

}  // namespace
}  // namespace group_runs

Scenario DrawGroupRun(uint64_t seed, const FuzzWishes& wishes) {
  Scenario s;
  s.seed = seed;
  s.name = "fuzz_" + std::to_string(seed);
  group_runs::Draw draw(seed, &s);
  draw.Group(wishes.topology == "sentinel");
  if (wishes.for_application) {
    s.workload = WorkloadSpec::WithoutClients();
    s.workload->persistence = WorkloadSpec::Persistence::kAofEverySecond;
    s.app = wishes.app.value_or(FuzzedAppSpec());
  } else {
    draw.Clients();
    Expectation& all = s.expect.emplace_back();
    all.kind = ExpectKind::kInvariant;
    all.name = "all";
  }
  s.workload->server["repl-diskless-sync-delay"] = "0";
  draw.Timeline();
  return s;
}

}  // namespace gossamer::sim
