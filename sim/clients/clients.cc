#include "sim/clients/clients.h"

#include <algorithm>
#include <array>
#include <functional>
#include <utility>

#include "core/slots/key_slot.h"
#include "sim/clients/key_values.h"
#include "sim/clients/retry_policy.h"

namespace gossamer::sim {
namespace {

namespace kind = workload_kind;

constexpr Duration kFirstRetransmission = Millis(200);
// Errors further apart than this are told apart.
constexpr Duration kErrorGap = Seconds(1);

// The causes of failure periods, by ClientError.
constexpr std::array<std::string_view, kCount<ClientError>> kFailureCauses = {
    "connection errors",
    "timeouts",
    "CLUSTERDOWN",
    "too many redirections",
    "NOREPLICAS",
    "WAIT counts too few replicas",
    "errors"};
constexpr std::string_view kNoAnswer = "no answer";

// Returns a row that is free, or a new one.
template <class Row>
uint32_t TakeRow(std::vector<Row>* rows, std::vector<uint32_t>* free) {
  if (free->empty()) {
    rows->emplace_back();
    return static_cast<uint32_t>(rows->size() - 1);
  }
  const uint32_t row = free->back();
  free->pop_back();
  return row;
}

}  // namespace

Clients::Clients(const WorkloadSpec& spec, uint64_t seed, std::vector<uint32_t> beside,
                 std::shared_ptr<ClientBackend> backend, EventQueue* queue, WriteHistory* history)
    : spec_(spec),
      backend_(std::move(backend)),
      queue_(*queue),
      history_(*history),
      rng_(seed, "clients"),
      network_(std::move(beside), backend_.get(), &rng_),
      refresher_(spec, backend_.get(), &network_, queue, &rng_,
                 std::bind_front(&Clients::MapArrives, this)),
      clients_(static_cast<size_t>(spec.clients), Client(&spec)) {
  for (uint32_t i = 0; i < clients_.size(); ++i) {
    if (spec_.policy.refresh_every.us == 0) continue;
    // Processes do not start at one instant.
    const auto spread = static_cast<uint64_t>(spec_.policy.refresh_every.us);
    Add(Instant{} + Micros(static_cast<int64_t>(rng_.Below(spread))), kind::kRefresh, i);
  }
  if (!clients_.empty()) Arrive(0);
}

void Clients::Add(Instant at, uint8_t kind, uint32_t index, uint64_t data) {
  queue_.Add(at, kWorldActor, kWorldActor, {.data = data, .index = index, .kind = kind});
}

bool Clients::Counts(uint32_t row, uint64_t current) const {
  return requests_[row].number != 0 && requests_[row].current == current;
}

void Clients::Handle(const TimedEvent& event) {
  switch (event.kind) {
    case kind::kArrival:
      return Arrive(event.data);
    case kind::kRequest:
      return RequestArrives(event);
    case kind::kAnswer:
      return AnswerArrives(event.index);
    case kind::kTimeout:
      if (Counts(event.index, event.data)) OnTimeout(event.index);
      return;
    case kind::kRetry:
      if (Counts(event.index, event.data)) Retry(event.index);
      return;
    case kind::kGiveUp:
      if (const Request& request = requests_[event.index]; request.number == event.data) {
        Fail(event.index, request.errors == 0 ? ClientError::kTimeout : request.error);
      }
      return;
    case kind::kAskMap:
    case kind::kMap:
      return refresher_.Handle(event);
    case kind::kReconnect:
      return Reconnect(event);
    case kind::kRejoin:
      return Rejoin(event.index);
    default:  // kRefresh
      if (formed_) WantMap(event.index, {.periodic = true});
      Add(queue_.now() + spec_.policy.refresh_every, kind::kRefresh, event.index);
  }
}

// ---- The application ----

// Requests come evenly, each at a random moment of its own stretch of time.
void Clients::Arrive(uint64_t number) {
  const auto rate = static_cast<uint64_t>(spec_.rate);
  const uint64_t next_us = ((number + 1) * 1'000'000 + rng_.Below(1'000'000)) / rate;
  Add(Instant{static_cast<int64_t>(next_us)}, kind::kArrival, 0, number + 1);
  if (!formed_) Connect();
  if (!formed_) return;
  const uint32_t row = TakeRow(&requests_, &free_requests_);
  Request& request = requests_[row];
  request = {};
  request.number = ++numbers_;
  request.client = static_cast<uint32_t>(rng_.Below(clients_.size()));
  request.key = static_cast<uint32_t>(rng_.Below(static_cast<uint64_t>(spec_.keys)));
  request.write = !rng_.Chance(spec_.reads.value, 1'000'000);
  request.expected = history_.newest(request.key);
  request.began = queue_.now();
  ++result_.series.At(request.began).sent;
  if (spec_.policy.give_up_after.us != 0) {
    Add(queue_.now() + spec_.policy.give_up_after, kind::kGiveUp, row, request.number);
  }
  request.first_address = Choose(request);
  Send(row, request.first_address);
}

// The application starts when there is a cluster to use, and has read its map by then. The
// addresses of that map are the seeds of its configuration.
void Clients::Connect() {
  const std::shared_ptr<const ClientMap> map = backend_->FirstMap();
  if (map == nullptr) return;
  formed_ = true;
  refresher_.SetSeeds(map->nodes.empty() ? map->members : map->nodes);
  for (Client& client : clients_) client.routes.SetMap(map);
}

void Clients::End(uint32_t row, bool failed) {
  ReleaseConnection(row);
  Request& request = requests_[row];
  clients_[request.client].routes.NoteOutcome(request.first_address, request.write, request.began,
                                              failed);
  ++result_.requests;
  result_.writes += request.write ? 1 : 0;
  result_.redirected += request.redirections > 0 ? 1 : 0;
  RequestStep& step = result_.series.At(queue_.now());
  ++(failed ? step.errors : step.ok);
  if (queue_.now() - request.began > ClientResult::kHangsAfter) NoteEndOfHang(request.began);
  request.number = 0;
  free_requests_.push_back(row);
}

void Clients::NoteEndOfHang(Instant began) {
  ++result_.series.At(began + ClientResult::kHangsAfter).hanging_change;
  --result_.series.At(queue_.now()).hanging_change;
  std::vector<HangTime>& times = result_.hang_times;
  for (; !times.empty() && times.back().to >= began; times.pop_back()) {
    began = std::min(began, times.back().from);
  }
  times.push_back({began, queue_.now()});
}

void Clients::Succeed(uint32_t row, const Try& by) {
  const Request& request = requests_[row];
  const Instant now = queue_.now();
  result_.latency.Add(now - request.began);
  result_.retried += request.errors > 0 ? 1 : 0;
  if (now - request.began > ClientResult::kHangsAfter) {
    FailuresLike(request).AddFailure(request.began, now, kNoAnswer);
  } else {
    FailuresLike(request).AddSuccess();
  }
  if (request.write) {
    history_.Acknowledge(by.sent.version, now);
    if (request.errors == 0 && request.redirections == 0) NoteAcceptedWrite(request);
  } else if (request.expected != 0 && history_.IsOlder(by.reply.version, request.expected)) {
    const Instant since = history_.at(request.expected).acknowledged_at;
    stale_reads_.push_back({request.expected, request.began - since});
  }
  if (history_.keeps_requests() && !by.sent.readonly) {
    const uint32_t version = request.write ? by.sent.version : by.reply.version;
    history_.Note({request.key, version, by.node, request.write, true, request.began, now});
  }
  End(row, /*failed=*/false);
}

void Clients::NoteAcceptedWrite(const Request& request) {
  const auto refusals = refused_clients_.extract(request.first_address);
  if (refusals.empty()) return;
  for (const uint32_t client : refusals.mapped()) {
    clients_[client].routes.NoteOutcome(request.first_address, /*write=*/true, request.began,
                                        /*failed=*/false);
  }
}

void Clients::NoteFailedWrite(const Request& request) {
  if (!history_.keeps_requests() || !request.write) return;
  const uint32_t node =
      request.address == kNoServer ? kNoServer : backend_->HolderOf(request.address);
  history_.Note({request.key, 0, node, true, false, request.began, queue_.now()});
}

void Clients::Fail(uint32_t row, ClientError why, std::string_view error_code) {
  const Instant began = requests_[row].began;
  const Instant now = queue_.now();
  ++result_.errors[static_cast<size_t>(why)];
  FailuresLike(requests_[row])
      .AddFailure(began, now,
                  error_code.empty() ? kFailureCauses[static_cast<size_t>(why)] : error_code);
  std::vector<ErrorTime>& times = result_.error_times;
  ErrorTime period = {began, now, 1};
  // A request that has waited for long can span several periods.
  for (; !times.empty() && period.from <= times.back().to + kErrorGap; times.pop_back()) {
    period.from = std::min(period.from, times.back().from);
    period.errors += times.back().errors;
  }
  times.push_back(period);
  // Errors such as OOM, and too low a count of WAIT, come from a shard that serves.
  if (why != ClientError::kOther && why != ClientError::kNotReplicated) {
    NoteFailedWrite(requests_[row]);
  }
  if (const Request& request = requests_[row]; request.write) {
    std::set<uint32_t>& refused = refused_clients_[request.first_address];
    const bool refuses_everyone =
        why == ClientError::kNoReplicas || error_code == "OOM" || error_code == "MISCONF";
    if (refuses_everyone) {
      refused.insert(request.client);
    } else {
      refused.erase(request.client);
    }
  }
  End(row, /*failed=*/true);
}

ClientResult Clients::Finish() {
  result_.at_end.resize(clients_.size());
  for (const Request& request : requests_) {
    if (request.number == 0) continue;
    ++result_.waiting;
    result_.longest_wait = std::max(result_.longest_wait, queue_.now() - request.began);
    if (queue_.now() - request.began <= ClientResult::kHangsAfter) continue;
    ++result_.hanging;
    FailuresLike(request).AddFailure(request.began, queue_.now(), kNoAnswer);
    NoteFailedWrite(request);
    ++result_.series.At(request.began + ClientResult::kHangsAfter).hanging_change;
    Instant& since = result_.at_end[request.client].hanging_since;
    since = std::min(since, request.began);
  }
  SlotSet slots;
  for (uint32_t key = 0; key < spec_.keys && slots.count() < kSlots; ++key) {
    slots.set(KeySlot(KeyText(key)));
  }
  for (size_t i = 0; i < clients_.size(); ++i) {
    result_.at_end[i].failing_at = clients_[i].routes.FailingAt(slots);
    result_.at_end[i].has_vacant_address =
        formed_ && std::ranges::any_of(clients_[i].routes.Primaries(), [this](uint16_t address) {
          return backend_->HolderOf(address) == kNoServer;
        });
  }
  return std::move(result_);
}

// ---- Tries ----

uint32_t Clients::Choose(const Request& request) {
  const Client& client = clients_[request.client];
  const Slot slot = KeySlot(KeyText(request.key));
  if (request.write || spec_.read_from == WorkloadSpec::ReadFrom::kPrimary) {
    return client.routes.OwnerOf(slot);
  }
  std::vector<uint16_t> readers = client.routes.ReadersOf(slot);
  const auto offline = [&client](uint16_t address) { return client.offline.contains(address); };
  if (spec_.policy.reads_skip_disconnected && !std::ranges::all_of(readers, offline)) {
    std::erase_if(readers, offline);
  }
  return readers[rng_.Below(readers.size())];
}

uint32_t Clients::ChooseForRetry(const Request& request) {
  if (spec_.policy.retry_target != ClientPolicy::RetryTarget::kAnyPrimary) return Choose(request);
  std::vector<uint16_t> primaries = clients_[request.client].routes.Primaries();
  // A connection that has failed is no longer in the client's pool.
  if (request.error != ClientError::kClusterDown) std::erase(primaries, request.address);
  return primaries.empty() ? Choose(request) : primaries[rng_.Below(primaries.size())];
}

void Clients::Send(uint32_t row, uint32_t address, bool asking) {
  ReleaseConnection(row);
  Request& request = requests_[row];
  Client& client = clients_[request.client];
  request.current = ++numbers_;
  if (client.status != Status::kReady) {
    request.pending = false;
    return client.awaiting_ready.push_back({row, request.current});
  }
  if (Avoids(client, address)) address = AnyConnected(request.client, address);
  request.address = address;
  request.asking = asking;
  if (address == kNoServer) return OnClusterDown(row, spec_.policy.refresh_on_errors);
  request.pending = true;
  if (spec_.policy.on_removed_node != ClientPolicy::OnRemovedNode::kWait) {
    client.used.insert(address);
  }
  if (client.offline.contains(address)) return Enqueue(row);
  spec_.policy.pool_size == 0 ? Transmit(row) : AcquireConnection(row);
}

uint32_t Clients::NewTry(uint32_t client, uint32_t address) {
  const uint32_t index = TakeRow(&tries_, &free_tries_);
  Try& one = tries_[index];
  one = {};
  one.client = client;
  one.address = address;
  one.sent.number = index;
  return index;
}

void Clients::Transmit(uint32_t row) {
  Request& request = requests_[row];
  request.connected = true;
  const uint32_t index = NewTry(request.client, request.address);
  Try& one = tries_[index];
  one.request = row;
  one.number = request.current;
  one.sent.key = request.key;
  one.sent.write = request.write;
  one.sent.version = request.write ? history_.Add(request.key) : 0;
  one.sent.asking = request.asking;
  one.sent.readonly = !request.write && spec_.read_from != WorkloadSpec::ReadFrom::kPrimary;
  Add(queue_.now(), kind::kRequest, index);
  Add(queue_.now() + AttemptLimit(spec_.policy), kind::kTimeout, row, request.current);
}

void Clients::FreeTry(uint32_t index) { free_tries_.push_back(index); }

void Clients::SendAgain(const TimedEvent& event, Instant latest) {
  TimedEvent again = event;
  const int64_t factor = int64_t{1} << std::min<int>(again.extra, 9);
  ++again.extra;
  const Instant at = std::min(queue_.now() + kFirstRetransmission * factor, latest);
  queue_.Add(at, kWorldActor, kWorldActor, again);
}

void Clients::RequestArrives(const TimedEvent& event) {
  using Contact = ClientNetwork::Contact;
  Try& one = tries_[event.index];
  const Contact contact = network_.Probe(one.client, one.address);
  if (contact == Contact::kVacant || contact == Contact::kUnreachable) {
    return OnSilence(event, contact == Contact::kVacant);
  }
  std::map<uint32_t, Instant>& disconnected_at = clients_[one.client].disconnected_at;
  if (contact == Contact::kRefused) {
    disconnected_at[one.address] = queue_.now();
  } else {
    disconnected_at.erase(one.address);
  }
  // A request that has ended while the client was connecting is not sent.
  if (one.dials_until != kNever && !Counts(one.request, one.number)) return FreeTry(event.index);
  one.node = backend_->HolderOf(one.address);
  backend_->Send(one.client, network_.MachineOf(one.client), one.node, one.sent);
}

void Clients::OnAnswered(uint32_t node, const DataRequest& request, const DataReply& reply) {
  Try& one = tries_[request.number];
  one.reply = reply;
  if (reply.answer != Answer::kRefused) return AnswerArrives(request.number);
  Add(queue_.now() + network_.Latency(one.client, node) * 2, kind::kAnswer, request.number);
}

void Clients::AnswerArrives(uint32_t index) {
  const Try one = tries_[index];
  FreeTry(index);
  if (one.request == Try::kReadyCheck) return OnReadyCheck(one.client, one.reply.answer);
  // The client has given up, or a later try counts.
  if (!Counts(one.request, one.number)) return;
  switch (one.reply.answer) {
    case Answer::kOk:
      if (one.sent.write && one.reply.replicas < spec_.wait_replicas) {
        return Fail(one.request, ClientError::kNotReplicated);
      }
      return Succeed(one.request, one);
    case Answer::kMoved:
    case Answer::kAsk:
      return Follow(one.request, one.reply);
    case Answer::kTryAgain:
    case Answer::kClusterDown:
    case Answer::kLoading:
      return OnClusterDown(
          one.request, spec_.policy.refresh_on_errors &&
                           spec_.policy.on_cluster_down == ClientPolicy::OnClusterDown::kRefresh);
    case Answer::kRefused:
    case Answer::kClosed:
      return OnConnectionError(one.request);
    case Answer::kNoReplicas:
      return Fail(one.request, ClientError::kNoReplicas);
    case Answer::kError:
      // Without cluster mode, a former primary sends this error instead of a redirection.
      if (one.reply.error_code == "READONLY" && spec_.policy.refresh_on_errors)
        WantMap(one.client, {});
      return Fail(one.request, ClientError::kOther, one.reply.error_code);
  }
}

// ---- Redirections and retries ----

void Clients::Follow(uint32_t row, const DataReply& reply) {
  const ClientPolicy& policy = spec_.policy;
  Request& request = requests_[row];
  Client& client = clients_[request.client];
  if (!MayRedirect(policy, request.errors, ++request.redirections)) {
    return Fail(row, ClientError::kRedirections);
  }
  const bool moved = reply.answer == Answer::kMoved;
  // A library that never reads its map again does not remember a redirection either.
  const bool learns = moved && policy.refresh_after_moved != 0;
  if (learns && ++client.moved_since >= policy.refresh_after_moved) {
    WantMap(request.client, {.moved_by = request.address});
  }
  if (reply.node == kNoServer) return Send(row, Choose(request));
  if (!policy.follow_unknown_addresses && !client.routes.Lists(reply.node)) {
    if (policy.refresh_on_errors) WantMap(request.client, {});
    return Fail(row, ClientError::kRedirections);
  }
  if (learns) client.routes.NoteMoved(KeySlot(KeyText(request.key)), reply.node);
  if (Avoids(client, reply.node)) {
    return TryAgain(row, ClientError::kConnection, policy.cluster_down_delay, /*refresh=*/false);
  }
  Send(row, reply.node, /*asking=*/!moved);
}

void Clients::OnClusterDown(uint32_t row, bool refresh) {
  if (spec_.policy.on_cluster_down != ClientPolicy::OnClusterDown::kFail) {
    return TryAgain(row, ClientError::kClusterDown, spec_.policy.cluster_down_delay, refresh);
  }
  if (refresh) WantMap(requests_[row].client, {});
  Fail(row, ClientError::kClusterDown);
}

void Clients::OnTimeout(uint32_t row) {
  using Contact = ClientNetwork::Contact;
  const Request& request = requests_[row];
  if (!spec_.policy.retry_unreachable && request.connected) {
    const Contact contact = network_.Probe(request.client, request.address);
    if (contact == Contact::kVacant || contact == Contact::kUnreachable)
      return Fail(row, ClientError::kTimeout);
  }
  TryAgain(row, ClientError::kTimeout, {}, RefreshesAfter(spec_.policy, request.errors + 1));
}

void Clients::OnConnectionError(uint32_t row) {
  const ClientPolicy& policy = spec_.policy;
  Request& request = requests_[row];
  if (policy.retry_target == ClientPolicy::RetryTarget::kAnyConnected) {
    OnDisconnected(request.client, request.address);
    return TryAgain(row, ClientError::kConnection, {}, /*refresh=*/false);
  }
  if (policy.retry_target != ClientPolicy::RetryTarget::kSameNode) {
    return TryAgain(row, ClientError::kConnection, RetryDelay(policy, request.errors),
                    RefreshesAfter(policy, request.errors + 1));
  }
  Enqueue(row);
  // Now that the node counts as disconnected, a read may have a better choice.
  if (request.number != 0 && !request.write && policy.reads_skip_disconnected) {
    const uint32_t other = Choose(request);
    if (!clients_[request.client].offline.contains(other)) Send(row, other);
  }
}

void Clients::TryAgain(uint32_t row, ClientError why, Duration delay, bool refresh) {
  ReleaseConnection(row);
  Request& request = requests_[row];
  request.error = why;
  request.pending = false;
  const bool goes_on = MayRetry(spec_.policy, ++request.errors, request.redirections);
  request.refresh_is_due = refresh && goes_on && spec_.policy.retry_after_refresh;
  if (refresh && !request.refresh_is_due) WantMapAfterError(request);
  if (!goes_on) return Fail(row, why);
  request.current = ++numbers_;
  Add(queue_.now() + delay, kind::kRetry, row, request.current);
}

void Clients::Retry(uint32_t row) {
  Request& request = requests_[row];
  if (std::exchange(request.refresh_is_due, false) && WantMapAfterError(request)) {
    return clients_[request.client].awaiting_map.push_back({row, request.current});
  }
  Send(row, ChooseForRetry(request));
}

// ---- Maps ----

bool Clients::WantMap(uint32_t client, const MapRefresher::Trigger& trigger) {
  return refresher_.Request(client, clients_[client].routes.nodes(), trigger);
}

bool Clients::WantMapAfterError(const Request& request) {
  const bool answered = request.error == ClientError::kClusterDown;
  return WantMap(request.client, {.failed = answered ? kNoServer : request.address});
}

void Clients::MapArrives(uint32_t client, std::shared_ptr<const ClientMap> map) {
  Client& c = clients_[client];
  const bool got_map = map != nullptr;
  if (got_map) {
    c.routes.SetMap(std::move(map));
    c.moved_since = 0;
    CloseRemoved(client);
  }
  if (spec_.policy.queue_while_down) UpdateStatus(client, got_map);
  for (const Ticket& ticket : std::exchange(c.awaiting_map, {})) {
    if (Counts(ticket.row, ticket.current)) Retry(ticket.row);
  }
}

}  // namespace gossamer::sim
