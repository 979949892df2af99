#include "sim/clients/map_refresher.h"

#include <algorithm>

#include "sim/clients/address_set.h"
#include "sim/clients/data_request.h"
#include "sim/clients/retry_policy.h"

namespace gossamer::sim {
namespace {

// A client that waits for a silent node notices within this time that it is back.
constexpr Duration kSilentNodePoll = Millis(200);
// A failed refresh takes this much longer, so that a cluster that is down is not flooded.
constexpr Duration kFailedRefreshDelay = Millis(100);

// Appends those of `more` that *addresses lacks.
void AppendNew(const std::vector<uint16_t>& more, std::vector<uint16_t>* addresses) {
  const AddressSet present(*addresses);
  for (const uint16_t address : more) {
    if (!present.Has(address)) addresses->push_back(address);
  }
}

}  // namespace

MapRefresher::MapRefresher(const WorkloadSpec& spec, ClientBackend* backend, ClientNetwork* network,
                           EventQueue* queue, Rng* rng, Done done)
    : policy_(spec.policy),
      backend_(*backend),
      network_(*network),
      queue_(*queue),
      rng_(*rng),
      done_(std::move(done)),
      refreshes_(static_cast<size_t>(spec.clients)) {}

void MapRefresher::Schedule(Duration after, uint8_t kind, uint32_t client) {
  queue_.Add(queue_.now() + after, kWorldActor, kWorldActor, {.index = client, .kind = kind});
}

bool MapRefresher::Request(uint32_t client, const std::vector<uint16_t>& known,
                           const Trigger& trigger) {
  Refresh& refresh = refreshes_[client];
  if (refresh.running) return true;
  const bool limited = !trigger.periodic || policy_.refresh_pause_limits_periodic;
  if (limited && queue_.now() - refresh.ended_at < policy_.refresh_pause) return false;
  refresh.running = true;
  refresh.awaits_all = policy_.refresh_from == ClientPolicy::RefreshFrom::kAll;
  refresh.addresses = AddressesToAsk(known, trigger);
  refresh.next = 0;
  AskNext(client);
  return true;
}

std::vector<uint16_t> MapRefresher::AddressesToAsk(const std::vector<uint16_t>& known,
                                                   const Trigger& trigger) {
  using RefreshFrom = ClientPolicy::RefreshFrom;
  if (known.empty()) return seeds_;
  std::vector<uint16_t> addresses;
  if (policy_.refresh_from == RefreshFrom::kSeeds) {
    if (trigger.moved_by != kNoServer) addresses = {static_cast<uint16_t>(trigger.moved_by)};
    AppendNew(seeds_, &addresses);
    AppendNew(known, &addresses);
    return addresses;
  }
  addresses = known;
  if (policy_.refresh_from != RefreshFrom::kInOrder) rng_.Shuffle(&addresses);
  if (policy_.refresh_from == RefreshFrom::kRandom) AppendNew(seeds_, &addresses);
  const auto failed = std::ranges::find(addresses, trigger.failed);
  if (failed != addresses.end()) std::rotate(failed, failed + 1, addresses.end());
  return addresses;
}

bool MapRefresher::Answers(uint32_t client, uint32_t address) const {
  return network_.Probe(client, address) == ClientNetwork::Contact::kListening &&
         backend_.Answers(backend_.HolderOf(address));
}

Duration MapRefresher::TimeLeft(uint32_t client, uint32_t address) const {
  const ClientNetwork::Contact contact = network_.Probe(client, address);
  if (contact == ClientNetwork::Contact::kRefused) return {};
  Duration limit = RefreshLimit(policy_);
  if (contact != ClientNetwork::Contact::kListening) limit = std::min(limit, ConnectLimit(policy_));
  return std::max(refreshes_[client].asked_at + limit - queue_.now(), Duration{});
}

void MapRefresher::AskNext(uint32_t client) {
  Refresh& refresh = refreshes_[client];
  if (refresh.next == refresh.addresses.size()) {
    return Schedule(kFailedRefreshDelay, workload_kind::kMap, client);
  }
  refresh.asked_at = queue_.now();
  const uint32_t node = backend_.HolderOf(refresh.addresses[refresh.next]);
  Schedule(network_.Latency(client, node), workload_kind::kAskMap, client);
}

// The map comes from one of the nodes that answer, once the others have run out of time.
void MapRefresher::AwaitAll(uint32_t client) {
  Refresh& refresh = refreshes_[client];
  Duration left;
  for (const uint16_t address : refresh.addresses) {
    if (!Answers(client, address)) left = std::max(left, TimeLeft(client, address));
  }
  if (left.us > 0) return Schedule(std::min(left, kSilentNodePoll), workload_kind::kAskMap, client);
  std::erase_if(refresh.addresses, [&](uint16_t address) { return !Answers(client, address); });
  if (refresh.addresses.empty()) refresh.addresses = seeds_;
  refresh.awaits_all = false;
  AskNext(client);
}

void MapRefresher::AwaitOne(uint32_t client) {
  Refresh& refresh = refreshes_[client];
  const uint32_t address = refresh.addresses[refresh.next];
  const uint32_t node = backend_.HolderOf(address);
  refresh.arriving = Answers(client, address) ? backend_.Map(node) : nullptr;
  // A node that has lost its disk knows no slots. Such an answer makes the client ask the next
  // node.
  const bool blank = refresh.arriving != nullptr && refresh.arriving->nodes.empty();
  if (blank) refresh.arriving = nullptr;
  if (refresh.arriving != nullptr) {
    return Schedule(network_.Latency(client, node), workload_kind::kMap, client);
  }
  const Duration left = blank ? Duration{} : TimeLeft(client, address);
  const bool soon = node != kNoServer && backend_.AwaitsMap(node);
  const Duration poll = soon ? ClientBackend::kMapPoll : kSilentNodePoll;
  if (left.us > 0) return Schedule(std::min(left, poll), workload_kind::kAskMap, client);
  ++refresh.next;
  AskNext(client);
}

void MapRefresher::Handle(const TimedEvent& event) {
  Refresh& refresh = refreshes_[event.index];
  if (event.kind == workload_kind::kAskMap) {
    return refresh.awaits_all ? AwaitAll(event.index) : AwaitOne(event.index);
  }
  refresh.running = false;
  refresh.ended_at = queue_.now();
  done_(event.index, std::exchange(refresh.arriving, nullptr));
}

}  // namespace gossamer::sim
