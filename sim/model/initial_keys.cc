#include "sim/model/initial_keys.h"

#include <algorithm>
#include <set>
#include <utility>

#include "core/slots/key_slot.h"
#include "sim/clients/key_values.h"
#include "sim/node/slot_owners.h"

namespace gossamer::sim {

InitialKeys::InitialKeys(const Scenario& scenario, const ClientSide& side)
    : side_(side),
      history_(side.history->writes),
      spec_(*scenario.workload),
      requests_(spec_, side.streams,
                [this](uint32_t /*node*/, const DataRequest& request, const DataReply& reply) {
                  OnReply(request, reply);
                }),
      missing_(ChooseKeys(scenario.shards)) {
  // Large values would change when a cache evicts.
  spec_.value_bytes = std::min(spec_.value_bytes, WorkloadSpec().value_bytes);
  if (side.lists) {
    requests_.UseLists([this](const DataRequest& request, int64_t length) {
      history_.SetDepth(request.version, static_cast<uint32_t>(length));
    });
  }
  ScheduleWrites({});
}

std::vector<uint32_t> InitialKeys::ChooseKeys(int64_t shards) const {
  const std::vector<uint32_t> owners = SlotClaimants(side_.streams->servers());
  std::set<uint32_t> without_key(owners.begin(), owners.end());
  without_key.erase(kNoServer);
  std::vector<uint32_t> keys;
  const int64_t wanted = shards * kKeysPerShard;
  for (auto key = static_cast<uint32_t>(spec_.keys);
       std::ssize(keys) < wanted || !without_key.empty(); ++key) {
    const bool is_first = without_key.erase(owners[KeySlot(KeyText(key))]) > 0;
    if (is_first || std::ssize(keys) < wanted) keys.push_back(key);
  }
  return keys;
}

void InitialKeys::ScheduleWrites(Duration delay) {
  if (std::exchange(scheduled_, true)) return;
  side_.streams->scheduler().At(now() + delay, [this] { WriteMissing(); });
}

void InitialKeys::WriteMissing() {
  scheduled_ = false;
  if (stopped_) return;
  const std::vector<uint32_t> owners = SlotClaimants(side_.streams->servers());
  for (const uint32_t key : std::exchange(missing_, {})) {
    const Slot slot = KeySlot(KeyText(key));
    const DataRequest request = {.key = key, .version = history_.AddInitial(key), .write = true};
    if (side_.lists && owners[slot] != kNoServer) {
      history_.Run(request.version, 0, owners[slot], now());
      history_.SetDepth(request.version, kUnknownDepth);
      history_.SetSlot(request.version, slot);
    }
    requests_.Send(/*client=*/0, /*machine=*/kNoServer, owners[slot], request);
  }
}

void InitialKeys::OnReply(const DataRequest& request, const DataReply& reply) {
  if (stopped_) return;
  if (reply.answer == Answer::kOk && reply.replicas >= spec_.wait_replicas)
    return history_.Acknowledge(request.version, now());
  missing_.push_back(request.key);
  // The pauses grow, because a shard may refuse writes for the whole run.
  ScheduleWrites(std::max((now() - Instant{}) / 4, Millis(100)));
}

}  // namespace gossamer::sim
