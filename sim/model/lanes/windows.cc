#include "sim/model/lanes/windows.h"

#include <algorithm>

#include "core/base/check.h"
#include "sim/model/common/kinds.h"
#include "sim/model/cpu/cpu.h"
#include "sim/scenario/schema/fault_table.h"

namespace gossamer::sim {

LaneAssignment AssignLanes(const Scenario& scenario, const RunOptions& options,
                           const std::vector<NodeInfo>& nodes) {
  // A trigger would put an item into a window that lanes have already run.
  const auto needs_one_thread = [](const TimelineItem& item) {
    return CorruptsMessages(item) || !item.when.empty();
  };
  if (options.crew == nullptr || scenario.workload || options.programs != nullptr ||
      CpuModel::SharesCores(options.cpu.value_or(scenario.cpu)) ||
      std::ranges::any_of(scenario.timeline, needs_one_thread) ||
      options.transport != Transport::kTyped || options.tap != nullptr || options.max_events != 0) {
    return {};
  }
  // Neighbours stay together, as their rows in the model's tables share cache lines.
  LaneAssignment deal;
  deal.lanes = options.crew->size();
  const auto shards = static_cast<size_t>(std::ranges::max(nodes, {}, &NodeInfo::shard).shard) + 1;
  for (const NodeInfo& node : nodes) {
    deal.lane_of.push_back(
        static_cast<uint16_t>(static_cast<size_t>(node.shard) * deal.lanes / shards));
  }
  for (size_t kind = kind::kLastOfHosts + 1; kind < deal.common_kinds.size(); ++kind) {
    deal.common_kinds.set(kind);
  }
  return deal;
}

Windows::Windows(const RunContext& run, Hosts* hosts, Network* network, ThreadPool* pool)
    : run_(run),
      hosts_(hosts),
      network_(network),
      pool_(pool),
      length_(std::min(network->least_latency(), Journal::kLongest)),
      merge_(run.trace) {
  // A node that follows another shard does not touch it before it syncs.
  static_assert(Journal::kLongest <= ReplicationModel::kPartialSync);
  for (size_t i = 0; i < pool->size(); ++i) {
    lanes_.push_back(std::make_unique<Lane>(i, run, *hosts, *network));
  }
}

bool Windows::Pop(TimedEvent* event) {
  do {
    if (open_ && run_.queue->Pop(event, end_)) {
      if (event->kind == kind::kRestOfTurn) ++rests_of_turns_;
      merge_.AddBefore(*event);
      return true;
    }
    merge_.Finish();
    open_ = OpenWindow();
  } while (open_);
  if (!run_.queue->Pop(event)) return false;
  if (event->kind > kind::kLastOfHosts) Report();
  return true;
}

bool Windows::OpenWindow() {
  const NameTable& names = run_.tables->pool.names();
  if (!names.at_rest()) return false;
  const Instant start = run_.queue->NextTime();
  if (start == kNever || start <= network_->lost_messages_until()) return false;
  end_ = std::min(start + length_, run_.queue->agenda().head().at);
  if (end_ <= start) return false;

  const size_t known = names.size();
  pool_->Run([this, start](size_t i) { lanes_[i]->Run(start, end_); });
  pool_->Run([this](size_t i) { lanes_[i]->Collect(lanes_); });
  GOSSAMER_CHECK(names.size() == known && names.at_rest());
  uint64_t busiest = 0;
  for (const std::unique_ptr<Lane>& lane : lanes_) {
    merge_.Add(lane->journal());
    busiest = std::max(busiest, lane->events_in_window());
  }
  busiest_events_ += busiest;
  return true;
}

void Windows::Report() {
  for (const std::unique_ptr<Lane>& lane : lanes_) lane->Report(run_.traffic, hosts_, network_);
}

void Windows::ForEachNode(absl::FunctionRef<void(uint32_t)> visit) {
  const std::vector<uint16_t>& lane_of = run_.queue->deal().lane_of;
  pool_->Run([&](size_t lane) {
    for (uint32_t node = 0; node < lane_of.size(); ++node) {
      if (lane_of[node] == lane) visit(node);
    }
  });
}

SharedWork Windows::Work(uint64_t popped) const {
  SharedWork work{.threads = lanes_.size(),
                  .in_busiest_lane = busiest_events_,
                  .alone = popped - rests_of_turns_};
  for (const std::unique_ptr<Lane>& lane : lanes_) work.in_lanes += lane->events();
  return work;
}

}  // namespace gossamer::sim
