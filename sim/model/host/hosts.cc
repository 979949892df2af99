#include "sim/model/host/hosts.h"

#include <algorithm>
#include <utility>
#include <variant>

#include "core/base/check.h"
#include "core/base/integer_text.h"
#include "core/cluster/protocol/saves.h"
#include "sim/model/common/kinds.h"
#include "sim/model/host/guests.h"
#include "sim/model/host/real_data.h"

namespace gossamer::sim {
namespace {

constexpr uint32_t kBySaving = UINT32_MAX;

// Returns the slot of SETSLOT slot NODE id.
std::optional<Slot> AssignedSlot(const ClusterCommand& setslot) {
  if (setslot.words.size() < 4 || setslot.words[2] != "NODE") return std::nullopt;
  const int64_t slot = ParseInteger(setslot.words[1]).value_or(-1);
  return slot >= 0 && slot < kSlots ? std::optional(static_cast<Slot>(slot)) : std::nullopt;
}

bool AwaitsSuccessor(const Host& host) {
  return host.successor && host.rules.shutdown_keeps_voting;
}

}  // namespace

Hosts::Hosts(const RunContext& run, size_t nodes, CpuModel* cpu, ReplicationModel* replication)
    : run_(run),
      shared_(std::make_shared<Shared>(nodes, cpu)),
      modelled_(run, &shared_->registry, replication) {
  for (Host& h : hosts_) h.tables = run.tables;
}

Hosts::Hosts(const Hosts& whole, const RunContext& run, HostLane* lane)
    : run_(run), shared_(whole.shared_), lane_(lane), modelled_(whole.modelled_, run) {}

Hosts::~Hosts() = default;

void Hosts::Connect(Network* network) {
  network_ = network;
  modelled_.Connect(network);
  conf_.Connect(network);
  executor_.Connect(network);
  bulk_.Connect(network, shared_->bulk_connects);
  loop_.Connect(network);
  processes_.Connect(network);
}

void Hosts::Connect(DataNodes* data) {
  real_ = std::make_unique<RealData>(run_,
                                     RealData::Parts{hosts_, network_, &loop_, &processes_, data});
  data_ = real_.get();
  executor_.Connect(data_);
  loop_.Connect(data_);
  processes_.Connect(data_);
  real_->Begin(&modelled_.replication());
}

void Hosts::ConnectGuests(Guests* guests) {
  data_ = guests_ = guests;
  processes_.Connect(data_);
  for (Host& h : hosts_) h.is_guest = true;
}

Operators* Hosts::operators() {
  if (guests_ != nullptr) return &guests_->operators();
  return real_ == nullptr ? nullptr : &real_->nodes().operators();
}

DataNodes* Hosts::data_nodes() { return real_ == nullptr ? nullptr : &real_->nodes(); }

void Hosts::Stall(uint32_t node, NodeThread thread, bool stalled) {
  if (real_ != nullptr && running(node)) real_->Stall(node, thread, stalled);
}

void Hosts::DriftMonotonicClock(uint32_t node, Duration drift) {
  Host& h = hosts_[node];
  h.DriftMonotonic(now(), drift);
  if (!running(node)) return;
  // The timers of both threads were set for the old rate.
  h.due = kNever;
  loop_.Rearm(node);
  data_nodes()->Resume(node);
}

void Hosts::FindLinkWatchers() {
  shared_->link_watchers.clear();
  for (Observer* o : *run_.observers) {
    if (o->WatchesLinks()) shared_->link_watchers.push_back(o);
  }
}

void Hosts::Absorb(Hosts* view) {
  DelayHistogram& delays = view->loop_.queue_delay().now();
  if (delays.count() == 0) return;
  loop_.queue_delay().now().Merge(delays);
  delays = {};
}

// ---- Arrivals ----

void Hosts::OnMessage(uint32_t node, LinkId link, uint32_t from, MessageRef message) {
  run_.trace->Record(TraceTag::kDelivery, now(), TracedLink(node, link), message->content_hash);
  TrafficTotals& traffic = *run_.traffic;
  const size_t type = std::min(static_cast<size_t>(message->type), kMessageTypes);
  ++traffic.messages[type];
  traffic.bytes[type] += message->encoded_length;
  if (const auto* heartbeat = std::get_if<Heartbeat>(&message->body)) {
    traffic.entries[type] += heartbeat->gossip.size();
  }
  HostInput input;
  input.kind = HostInput::Kind::kMessage;
  input.peer = from;
  input.link = link;
  input.message = std::move(message);
  loop_.TakeOrWait(node, std::move(input));
}

void Hosts::OnCorrupted(uint32_t node, uint32_t from, const Message& message) {
  for (Observer* o : *run_.observers) {
    o->OnCorruptMessage(now(), NodeIndex{node}, NodeIndex{from}, message);
  }
}

void Hosts::OnBadFrame(uint32_t node, LinkId link, FrameError error) {
  run_.trace->Record(TraceTag::kBadFrame, now(), TracedLink(node, link),
                     static_cast<uint64_t>(error));
  HostInput input;
  input.kind = HostInput::Kind::kBadFrame;
  input.code = static_cast<uint8_t>(error);
  input.link = link;
  loop_.TakeOrWait(node, std::move(input));
}

void Hosts::OnLinkUp(uint32_t node, LinkId link, uint32_t peer) {
  run_.trace->Record(TraceTag::kLinkUp, now(), TracedLink(node, link), peer);
  if (link.inbound()) ++hosts_[node].accepts_waiting;
  HostInput input;
  input.kind = HostInput::Kind::kLinkUp;
  input.peer = peer;
  input.link = link;
  loop_.TakeOrWait(node, std::move(input));
}

void Hosts::OnLinkDown(uint32_t node, LinkId link, LinkError error) {
  run_.trace->Record(TraceTag::kLinkDown, now(), TracedLink(node, link),
                     static_cast<uint64_t>(error));
  HostInput input;
  input.kind = HostInput::Kind::kLinkDown;
  input.code = static_cast<uint8_t>(error);
  input.link = link;
  loop_.TakeOrWait(node, std::move(input));
}

void Hosts::OnRefused(uint32_t node, std::span<const LinkId> links) {
  for (const LinkId link : links) {
    run_.trace->Record(TraceTag::kLinkDown, now(), TracedLink(node, link),
                       static_cast<uint64_t>(LinkError::kRefused));
  }
  loop_.TakeRefusals(node, links);
}

// Told in the middle of a turn: the node hears of it in the next one.
void Hosts::OnQueue(uint32_t node, LinkId link, uint64_t bytes) {
  const uint64_t shown = std::min<uint64_t>(bytes, UINT32_MAX);
  run_.queue->Add(now(), node, node,
                  {.data = (shown << 32) | link.value, .index = node, .kind = kind::kQueueNote});
}

bool Hosts::CanAccept(uint32_t node) { return hosts_[node].accepts_waiting < kAcceptBacklog; }

void Hosts::Handle(const TimedEvent& event) {
  const uint32_t node = event.index;
  switch (event.kind) {
    case kind::kTick:
      return loop_.TickDue(node);
    case kind::kWake:
      return loop_.WakeDue(node, event.data);
    case kind::kPersisted:
      if (const bool exits = ExitsOnSave(hosts_[node]); auto input = conf_.FinishSave(event)) {
        exits ? Kill(node) : loop_.TakeOrWait(node, *std::move(input));
      }
      return;
    case kind::kQueueNote: {
      if (hosts_[node].node == nullptr) return;
      HostInput input;
      input.kind = HostInput::Kind::kQueue;
      input.link = LinkId{static_cast<uint32_t>(event.data)};
      input.number = event.data >> 32;
      return loop_.TakeOrWait(node, std::move(input));
    }
    case kind::kRestOfTurn:
      return loop_.FinishRestOfTurn(node);
    case kind::kBulkRefusals:
      ++observer_events_;
      return bulk_.Deliver(node, now());
    case kind::kSync:
      if (real_ == nullptr) modelled_.Handle(event);
      return;
    default:
      GOSSAMER_CHECK(false);
  }
}

// ---- Operators ----

CommandReply Hosts::Command(uint32_t node, std::vector<std::string> words) {
  if (!live(node)) return {CommandReply::Kind::kError, "ERR the node does not answer", 0, {}};
  if (guests_ != nullptr) {
    std::string error = guests_->Command(node, std::move(words));
    return error.empty() ? CommandReply::Ok() : CommandReply::Error(error);
  }
  ClusterCommand command;
  command.words = std::move(words);
  if (command.words[0] == "SETSLOT") {
    const std::optional<Slot> assigned = AssignedSlot(command);
    if (assigned && !conf_.SaveImportNow(node, *assigned))
      return {CommandReply::Kind::kError, kImportNotSaved, 0, {}};
    data_->ForwardToReplicas(node, command, [this](uint32_t target, const ClusterCommand& sent) {
      return loop_.RunCommand(target, sent);
    });
    return loop_.RunCommand(node, command);
  }
  CommandReply reply = loop_.RunCommand(node, command);
  if (!reply.ok()) return reply;
  command.words.insert(command.words.begin(), "CLUSTER");
  for (Observer* o : *run_.observers) o->OnCommand(now(), NodeIndex{node}, command.words);
  return reply;
}

void Hosts::BeginShutdown(uint32_t node, bool failover, bool saves) {
  if (guests_ != nullptr) return failover ? guests_->ShutDownWithFailover(node) : Shutdown(node);
  if (real_ != nullptr) {
    real_->nodes().machines().process(node)->config().on_sigterm.failover |= failover;
    return Shutdown(node);
  }
  const std::vector<uint32_t> replicas = modelled_.replication().InSyncWith(node);
  // All replicas read the order, so that none may be too old for it.
  const auto obeys = [this](uint32_t replica) { return IsValkey9OrLater(hosts_[replica].rules); };
  const bool hands_over = failover && !replicas.empty() && std::ranges::all_of(replicas, obeys);
  hosts_[node].successor = hands_over ? std::optional(replicas.front()) : std::nullopt;
  const bool stays = AwaitsSuccessor(hosts_[node]);
  constexpr Duration kBeyondExit = Seconds(86400);
  if (stays) modelled_.replication().PauseWrites(node, now(), now() + kBeyondExit);
  if (saves) {
    Pause(node, kBySaving);
  } else if (!stays) {
    Shutdown(node);
  }
  for (const uint32_t replica : replicas) modelled_.replication().CatchUp(replica, now());
  if (!saves) HandOver(node);
}

void Hosts::FinishSaving(uint32_t node) {
  AwaitsSuccessor(hosts_[node]) ? Resume(node, kBySaving) : Exit(node);
  HandOver(node);
}

// The order is the last thing that a primary sends, after its final snapshot.
// SOURCE: Valkey 9.1, server.c finishShutdown().
void Hosts::HandOver(uint32_t node) {
  const std::optional<uint32_t> replica = std::exchange(hosts_[node].successor, std::nullopt);
  if (!replica || !live(*replica) || modelled_.replication().source(*replica) != node) return;
  if (network_->Reachable(node, *replica)) Command(*replica, {"FAILOVER", "FORCE"});
}

void Hosts::Configure(uint32_t node, const ClusterOptions& options) {
  hosts_[node].options = options;
  if (running(node) && guests_ == nullptr) loop_.Configure(node, options);
}

}  // namespace gossamer::sim
