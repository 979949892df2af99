#include "sim/fuzz/long_work.h"

#include <algorithm>
#include <cstdint>
#include <numeric>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/slots/key_slot.h"
#include "sim/clients/key_values.h"
#include "sim/fuzz/draw_cluster.h"
#include "sim/fuzz/operations.h"
#include "sim/model/start/start.h"
#include "sim/scenario/expect/run_length.h"
#include "sim/scenario/types/added_nodes.h"

namespace gossamer::sim {
namespace {

using Builder = TimelineBuilder;
using Role = Target::Role;
using enum ActionKind;
using enum FaultKind;

// The nodes of an operation. One that works alone is both.
struct Ends {
  int64_t source = 0;
  int64_t target = 0;
};

// It has the keys of the first tag, so mixed clients always use it.
constexpr int64_t kBusyShard = 0;

Ends AnyNode(Builder* b) {
  const int64_t node = b->Pick(b->Members(kBusyShard));
  return {node, node};
}

Ends PrimaryAndReplica(Builder* b) {
  const std::vector<int64_t> members = b->Members(kBusyShard);
  return {members[0], members[static_cast<size_t>(b->rng().Between(1, std::ssize(members) - 1))]};
}

Ends TwoPrimaries(Builder* b) {
  // A shard has the number of its first primary.
  return {kBusyShard, b->rng().Between(1, b->scenario().shards - 1)};
}

void Send(int64_t node, std::string_view command, Builder* b) {
  b->AddAction(kCommand, NodeList({node})).command = command;
}

void Save(Ends ends, Builder* b) { Send(ends.source, "BGSAVE", b); }

void Rewrite(Ends ends, Builder* b) {
  using enum WorkloadSpec::Persistence;
  const WorkloadSpec::Persistence kept = b->scenario().workload->persistence;
  if (kept == kNone || kept == kDumps) Send(ends.source, "CONFIG SET appendonly yes", b);
  Send(ends.source, "BGREWRITEAOF", b);
}

// A replica can continue only from a snapshot, and only while the backlog reaches back to it.
void FullSync(Ends ends, Builder* b) {
  b->AddFault(kKill, NodeList({ends.target})).length = Millis(1);
}

void PartialSync(Ends ends, Builder* b) {
  TimelineItem& reset = b->AddFault(kResetConnection, {});
  reset.between = {NodeList({ends.source}), NodeList({ends.target})};
  reset.length.reset();
}

TimelineItem& Move(Ends ends, Builder* b) {
  TimelineItem& item = b->AddAction(kMigrateSlots, b->OneOfRole(Role::kPrimary, ends.source));
  item.to = b->OneOfRole(Role::kPrimary, ends.target);
  return item;
}

// A third of the first shard's slots, or all of them.
void MoveAtomically(Ends ends, Builder* b) {
  const auto [first, last] = SlotsOfShard(kBusyShard, b->scenario().shards);
  TimelineItem& item = Move(ends, b);
  item.mode = "atomic";
  item.slots.resize(static_cast<size_t>(last - first + 1) / (b->scenario().seed % 8 == 0 ? 1 : 3));
  std::iota(item.slots.begin(), item.slots.end(), first);
}

void MoveKeyByKey(Ends ends, Builder* b) {
  constexpr size_t kMostSlots = 5;
  std::set<int64_t> slots = {MixedSpec::SlotOfTag(0)};
  for (uint32_t key = 0; key < b->scenario().workload->keys && slots.size() < kMostSlots; ++key) {
    const int64_t slot = KeySlot(KeyText(key));
    if (slot <= SlotsOfShard(kBusyShard, b->scenario().shards).last) slots.insert(slot);
  }
  Move(ends, b).slots.assign(slots.begin(), slots.end());
}

struct Work {
  uint32_t weight = 0;
  uint32_t preconditions = 0;
  Ends (*choose)(Builder*) = nullptr;
  void (*begin)(Ends, Builder*) = nullptr;
  // What an operator sends to the source to stop it.
  std::string_view cancel;
  // Its phases that a trigger can wait for.
  std::vector<std::string_view> phases;
  bool moves_slots = false;
};

const std::vector<Work>& Works() {
  static const std::vector<Work> kWorks = {
      {1, 0, AnyNode, Save, "BGSAVE CANCEL", {"snapshot"}},
      {2, 0, AnyNode, Rewrite, "CONFIG SET appendonly no", {"aof-rewrite"}},
      {3,
       needs::kReplicas,
       PrimaryAndReplica,
       FullSync,
       "CLIENT KILL TYPE replica",
       {"full-sync", "transfer", "in-sync"}},
      {2,
       needs::kReplicas,
       PrimaryAndReplica,
       PartialSync,
       "CLIENT KILL TYPE replica",
       {"in-sync"}},
      {4,
       needs::kTwoShards,
       TwoPrimaries,
       MoveAtomically,
       "CLUSTER CANCELSLOTMIGRATIONS",
       {"config-epoch-changed", "slots-changed"},
       true},
      {2,
       needs::kTwoShards,
       TwoPrimaries,
       MoveKeyByKey,
       "CLIENT KILL TYPE normal",
       {"config-epoch-changed", "slots-changed"},
       true},
  };
  return kWorks;
}

const Work& DrawWork(Builder* b) {
  const uint32_t met = PreconditionsMet(b);
  std::vector<uint32_t> weights;
  for (const Work& work : Works()) {
    // Synchronous replication moves slots only atomically.
    const bool refused = b->profile() == Profile::kSync && work.begin == MoveKeyByKey;
    weights.push_back((work.preconditions & ~met) == 0 && !refused ? work.weight : 0);
  }
  return Works()[b->rng().Weighted(weights)];
}

// Gives the shards data that fill pipes and socket buffers, or that take time to save. Returns how
// long a snapshot of one shard takes.
Duration DrawData(Builder* b) {
  Scenario& s = b->scenario();
  WorkloadSpec& w = *s.workload;
  w.rate = 20;
  w.keys = 30;
  if (b->Chance(2, 3)) {
    w.value_bytes = b->Pick<int64_t>({3'000, 20'000, 20'000});
    // The values consist mostly of one character.
    if (b->Chance(1, 2)) w.server["rdbcompression"] = "no";
    if (w.socket_buffer_bytes < w.value_bytes / 4) w.socket_buffer_bytes = 8192;
  }
  const auto per_key = b->Pick<Duration>({{}, Millis(1), Millis(5), Millis(20)});
  w.server["rdb-key-save-delay"] = std::to_string(per_key.us);
  return per_key * (w.keys / s.shards + 4);
}

// Returns how long the link is slow.
Duration SlowDown(Ends ends, Builder* b) {
  TimelineItem& fault = b->AddFault(b->Pick<FaultKind>({kBandwidth, kSlice, kDelay}), {});
  fault.between = {NodeList({ends.source}), NodeList({ends.target})};
  fault.length = b->timeout() / 2;
  if (fault.fault == kBandwidth) {
    fault.rate_bytes_per_s = b->Pick<uint64_t>({30'000, 500'000});
  } else {
    fault.latency.quantiles = {{500'000, Millis(fault.fault == kSlice ? 1 : 30)}};
  }
  if (fault.fault == kSlice) fault.piece_bytes = b->Pick<int64_t>({30, 1000});
  return *fault.length;
}

// Short phases are as likely to be hit as long ones.
Duration AnyOffset(Duration most, Builder* b) {
  return Micros(b->rng().Between(0, most.us >> b->rng().Below(4)));
}

// One of the operations that compete for the same child process, links or keys.
void AddSecondOperation(int64_t node, Builder* b) {
  if (b->scenario().replicas_per_shard > 0 && b->Chance(1, 2)) {
    b->AddAction(kFailover, b->OneOfRole(Role::kReplica, b->ShardOf(node))).mode =
        b->Pick<std::string>({"default", "default", "force"});
    return;
  }
  Send(node,
       b->Pick<std::string_view>({"BGSAVE SCHEDULE", "BGREWRITEAOF", "FLUSHALL", "FLUSHDB ASYNC",
                                  "CLIENT PAUSE 300 WRITE", "CLIENT KILL TYPE normal",
                                  "CLIENT KILL TYPE replica", "CONFIG SET appendonly yes"}),
       b);
}

void Disturb(const Work& work, Ends ends, Duration length, absl::FunctionRef<void()> add_event,
             Builder* b) {
  std::vector<TimelineItem>& items = b->scenario().timeline;
  const size_t before = items.size();
  const Duration began = b->now();
  const int64_t node = b->Chance(1, 2) ? ends.source : ends.target;
  b->MoveTo(began + AnyOffset(length, b));
  if (const uint64_t draw = b->rng().Below(3); draw == 0) {
    Send(ends.source, work.cancel, b);
  } else if (draw == 1) {
    AddSecondOperation(node, b);
  } else {
    b->SetVictim(node);
    add_event();
    b->ForgetVictim();
  }
  const bool can_wait =
      items.size() == before + 1 && items.back().when.empty() && !IsScaling(items.back());
  if (can_wait && b->Chance(1, 4)) {
    TimelineItem& item = items.back();
    item.at = began;
    item.when = b->Pick(work.phases);
    item.spread = length + b->timeout();
    item.delay = b->Chance(1, 2) ? Duration{} : b->FewTrips();
  }
  b->MoveTo(began);
}

}  // namespace

void AddLongWork(absl::FunctionRef<void()> add_event, TimelineBuilder* b) {
  const Scenario& s = b->scenario();
  const Duration usual = DrawData(b) + (LongestWay(s) + s.fsync + s.thread_delay) * 10;
  const Work& work = DrawWork(b);
  Ends ends = work.choose(b);
  // An operator repeats what has failed, and moves slots back.
  for (int64_t rounds = b->rng().Between(1, 5); rounds > 0; --rounds) {
    Duration length = usual;
    if (ends.source != ends.target && b->Chance(1, 3)) {
      length += SlowDown(ends, b) / 2;
      b->MoveTo(b->now() + b->timeout() / 8);
    }
    work.begin(ends, b);
    const TimelineItem& item = s.timeline.back();
    const bool key_by_key = work.moves_slots && item.mode != "atomic";
    if (key_by_key) length += MigrationTime(s, item.slots.size());
    const auto disturbances = b->Pick<int>({0, 1, 1, 1, 2});
    for (int i = 0; i < disturbances; ++i) Disturb(work, ends, length, add_event, b);
    b->MoveTo(b->now() + length + Millis(b->rng().Between(300, 1500)));
    if (!work.moves_slots || rounds == 1) continue;
    if (disturbances == 0) {
      std::swap(ends.source, ends.target);
    } else if (!key_by_key) {
      // This is refused if the slots have not moved.
      work.begin({ends.target, ends.source}, b);
      b->MoveTo(b->now() + usual + Millis(500));
    }
  }
}

}  // namespace gossamer::sim
