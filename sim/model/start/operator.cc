#include "sim/model/start/operator.h"

#include <algorithm>
#include <string>

#include "sim/model/common/kinds.h"
#include "sim/model/start/start.h"

namespace gossamer::sim {
namespace {

constexpr Duration kLook = Millis(100);
// So many MEETs go out at once; an operator's loop is not faster.
constexpr uint32_t kMeetsAtOnce = 50;

}  // namespace

Operator::Operator(const Scenario& scenario, const RunContext& run, Hosts* hosts,
                   const std::vector<NodeInfo>* nodes)
    : scenario_(scenario),
      run_(run),
      hosts_(hosts),
      nodes_(nodes),
      placed_(static_cast<size_t>(scenario.node_count())) {}

void Operator::Again(Duration wait) {
  run_.queue->Add(run_.queue->now() + wait, kWorldActor, kWorldActor, {.kind = kind::kOperator});
}

void Operator::Begin() { Again({}); }

void Operator::SetEpochs() {
  for (const NodeInfo& info : founders()) {
    if (!info.starts_as_primary) continue;
    hosts_->Command(info.index.value, {"SET-CONFIG-EPOCH", std::to_string(info.shard + 1)});
  }
}

void Operator::MeetSome() {
  const auto count = static_cast<uint32_t>(founders().size());
  const uint32_t last = std::min(count, met_ + kMeetsAtOnce);
  for (uint32_t i = std::max<uint32_t>(met_, 1); i < last; ++i) {
    const NodeInfo& info = (*nodes_)[i];
    hosts_->Command(0, {"MEET", info.ip, std::to_string(info.port),
                        std::to_string(hosts_->host(i).options.cport)});
  }
  met_ = last;
}

bool Operator::EverybodyKnown() const {
  for (uint32_t i = 0; i < founders().size(); ++i) {
    if (!hosts_->running(i)) continue;
    const PeerTable& peers = hosts_->host(i).node->state().peers;
    if (peers.size() < founders().size()) return false;
    for (const NodeKey key : peers.order()) {
      if (peers.Has(key, flag::kHandshake)) return false;
    }
  }
  return true;
}

void Operator::AddSlots() {
  for (const NodeInfo& info : founders()) {
    const uint32_t node = info.index.value;
    if (!info.starts_as_primary || placed_[node] || !hosts_->live(node)) continue;
    placed_[node] = true;
    const SlotRange range = SlotsOfShard(info.shard, scenario_.shards);
    hosts_->Command(node,
                    {"ADDSLOTSRANGE", std::to_string(range.first), std::to_string(range.last)});
  }
}

void Operator::Replicate() {
  for (const NodeInfo& info : founders()) {
    if (info.starts_as_primary || placed_[info.index.value]) continue;
    const NodeKey primary = hosts_->host(static_cast<uint32_t>(info.shard)).key;
    const std::string name = run_.tables->pool.names().name(primary).str();
    placed_[info.index.value] = hosts_->Command(info.index.value, {"REPLICATE", name}).ok();
  }
}

void Operator::Handle() {
  switch (step_) {
    case Step::kMeet:
      if (met_ == 0) SetEpochs();
      MeetSome();
      if (met_ == founders().size()) step_ = Step::kWait;
      return Again(kLook);
    case Step::kWait:
      if (EverybodyKnown()) {
        AddSlots();
        step_ = Step::kReplicate;
      }
      return Again(kLook);
    case Step::kReplicate:
      AddSlots();  // of primaries that were away
      Replicate();
      if (std::find(placed_.begin(), placed_.end(), false) == placed_.end()) {
        step_ = Step::kDone;
        return;
      }
      return Again(kLook);
    case Step::kDone:
      return;
  }
}

}  // namespace gossamer::sim
