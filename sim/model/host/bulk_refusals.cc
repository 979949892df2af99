#include "sim/model/host/bulk_refusals.h"

#include <bit>

#include "absl/container/inlined_vector.h"
#include "core/base/check.h"
#include "core/cluster/state/bulk_connects.h"
#include "sim/model/common/kinds.h"

namespace gossamer::sim {
namespace {

constexpr size_t kStepsPerWord = 64;
// So many refusals of one cron need no allocation.
constexpr size_t kUsualRefusals = 512;

// Returns the instant of the first step in `bits`, which are of that word of the steps.
Instant FirstStep(const PendingRefusals& pending, size_t word, uint64_t bits) {
  const auto step = static_cast<int64_t>(word * kStepsPerWord) + std::countr_zero(bits);
  return pending.origin + Refusals::kStep * step;
}

// Lets the event loop wake in each step until `until`, and finds the next one.
void PassSteps(Instant until, PendingRefusals* pending, LoopTimers* timers) {
  for (size_t word = 0; word < pending->steps.size(); ++word) {
    for (uint64_t& bits = pending->steps[word]; bits != 0; bits &= bits - 1) {
      pending->next = FirstStep(*pending, word, bits);
      if (pending->next > until) return;
      timers->Turn(pending->next, pending->next);
    }
  }
  pending->next = kNever;
}

}  // namespace

void BulkRefusals::Connect(Network* network, bool enabled) {
  network_ = network;
  const Duration round_trip = network->max_latency() * 2 + Refusals::kStep;
  enabled_ = enabled && round_trip < LoopTimers::kPeriod;
  step_words_ = static_cast<size_t>(round_trip.us / Refusals::kStep.us) / kStepsPerWord + 1;
}

bool BulkRefusals::HasInstantTurns(uint32_t node) const {
  const Host& h = hosts_[node];
  const Instant now = queue_->now();
  return cpu_->Free(node) && !h.disk.stalled(now) && BlockingSaveTime(h, now).us == 0;
}

void BulkRefusals::NoteRefusal(uint32_t node, NodeKey peer) {
  Host& h = hosts_[node];
  if (!enabled_ || !AllowsBulkConnects(h.rules) || !HasInstantTurns(node)) return;
  State& state = h.node->mutable_state();
  const uint32_t index = registry_->IndexOf(peer);
  if (index == kNobody) return;
  if (!network_->KeepsRefusing(node, index, state.peers.facts(peer).address.endpoint)) return;
  BeginBulkConnects(state, peer);
  uint64_t& version = h.refusals.topology_version;
  if (version == 0) version = network_->topology().version();
}

void BulkRefusals::BeforeCron(uint32_t node) {
  Host& h = hosts_[node];
  if (h.refusals.topology_version == 0) return;
  GOSSAMER_CHECK(h.refusals.entries.empty());
  const Topology& topology = network_->topology();
  const bool unchanged = h.refusals.topology_version == topology.version();
  if (unchanged && !topology.faults().any() && HasInstantTurns(node)) return;
  EndBulkConnects(h.node->mutable_state());
  h.refusals.topology_version = 0;
}

void BulkRefusals::AfterCron(uint32_t node) {
  Host& h = hosts_[node];
  const BulkLinks& links = h.node->state().peers.bulk_links();
  if (!links.may_be_open()) return;
  PendingRefusals& pending = h.refusals;
  const Instant origin = pending.origin = Refusals::NoticedAt(queue_->now());
  pending.steps.resize(step_words_);
  absl::InlinedVector<uint32_t, kUsualRefusals> peers;
  links.ForEachOpen([&](NodeKey peer) {
    peers.push_back(registry_->IndexOf(peer));
    pending.entries.push_back({peer, static_cast<uint16_t>(peers.back())});
  });
  absl::InlinedVector<Instant, kUsualRefusals> noticed(peers.size());
  network_->RefuseInBulk(node, peers, noticed);
  for (size_t i = 0; i < peers.size(); ++i) {
    const auto takes_us = static_cast<uint32_t>((noticed[i] - origin).us);
    const auto step = static_cast<uint16_t>(takes_us / uint32_t{Refusals::kStep.us});
    pending.entries[i].step = step;
    pending.steps[step / kStepsPerWord] |= uint64_t{1} << (step % kStepsPerWord);
  }
  PassSteps(queue_->now(), &pending, &h.timers);
  if (watched()) ScheduleDeliveries(node);
}

void BulkRefusals::Stop(uint32_t node) {
  PendingRefusals& pending = hosts_[node].refusals;
  pending.next = kNever;
  pending.entries.clear();
  pending.steps.clear();
  pending.topology_version = 0;
}

void BulkRefusals::ScheduleDeliveries(uint32_t node) {
  const PendingRefusals& pending = hosts_[node].refusals;
  for (size_t word = 0; word < pending.steps.size(); ++word) {
    for (uint64_t bits = pending.steps[word]; bits != 0; bits &= bits - 1) {
      queue_->Add(FirstStep(pending, word, bits), node, node,
                  {.index = node, .kind = kind::kBulkRefusals});
    }
  }
}

void BulkRefusals::DeliverAll() {
  if (!enabled_) return;
  for (uint32_t node = 0; node < hosts_.size(); ++node) Deliver(node, queue_->now());
}

void BulkRefusals::DeliverDue(uint32_t node, Instant until) {
  Host& h = hosts_[node];
  PendingRefusals& pending = h.refusals;
  const int64_t last_step = (until - pending.origin).us / Refusals::kStep.us;
  // The packets arrive even if the process is paused.
  if (watched()) ShowArrivals(node, last_step);
  if (h.paused) return;
  BulkLinks& links = h.node->mutable_state().peers.bulk_links();
  PassSteps(until, &pending, &h.timers);
  const bool notifies = watched();
  if (pending.next == kNever && !notifies) {
    pending.entries.clear();
    return links.CloseAll();
  }
  std::erase_if(pending.entries, [&](PendingRefusals::Entry entry) {
    if (entry.step > last_step) return false;
    if (notifies) Notify(node, entry);
    links.Close(entry.peer);
    return true;
  });
}

void BulkRefusals::ShowArrivals(uint32_t node, int64_t last_step) {
  for (PendingRefusals::Entry& entry : hosts_[node].refusals.entries) {
    if (entry.step > last_step || entry.shown) continue;
    entry.shown = true;
    network_->ShowBulkRefusal(node, entry.index);
  }
}

void BulkRefusals::Notify(uint32_t node, PendingRefusals::Entry entry) {
  // A link that the node has closed does not go down.
  if (!hosts_[node].node->state().peers.bulk_links().open(entry.peer)) return;
  const Event event{.type = EventType::kLinkDown, .subject = entry.peer};
  for (Observer* o : *link_watchers_) o->OnEvent(queue_->now(), NodeIndex{node}, event);
}

}  // namespace gossamer::sim
