#include "sim/model/host/node_loop.h"

#include <algorithm>
#include <iterator>
#include <optional>
#include <string>
#include <variant>

#include "core/base/hash.h"
#include "sim/model/common/kinds.h"

namespace gossamer::sim {
namespace {

// The connections of a cron's pings lie far apart in memory, and one address leads to the next.
void FetchLinksAhead(const ConnectionTable& connections, uint32_t node,
                     const std::vector<Effect>& effects, size_t at) {
  constexpr size_t kStep = 8;
  if (at % kStep != 0) return;
  const auto for_links = [&effects](size_t first, auto fetch) {
    for (size_t i = first; i < std::min(first + kStep, effects.size()); ++i) {
      if (const auto* send = std::get_if<Send>(&effects[i])) fetch(send->link);
    }
  };
  for_links(at + kStep, [&](LinkId link) { connections.Prefetch(node, link); });
  for_links(at, [&](LinkId link) { connections.PrefetchRow(node, link); });
}

// Messages that waited for the disk leave in the middle of a turn.
bool InputIsLocal(const Host& host, const HostInput& input) {
  if (input.kind == HostInput::Kind::kPersisted) return host.held.empty();
  return !input.message || !ClusterNode::ChangesNames(*input.message);
}

// Such a node pays for its turns even with `cpu: none`, as a slow one does.
bool MayBlockOnDisk(const Host& host, Instant now) {
  return host.disk.stalled(now) && SavesInline(host);
}

// A server saves before it writes to its links, so it sends nothing in the turn in which it exits.
void DropSendsIfExiting(const Host& host, std::vector<Effect>* effects) {
  const auto saves = [](const Effect& effect) { return std::holds_alternative<Persist>(effect); };
  if (std::ranges::none_of(*effects, saves) || !ExitsOnSave(host)) return;
  std::erase_if(*effects,
                [](const Effect& effect) { return std::holds_alternative<Send>(effect); });
}

}  // namespace

NodeLoop::NodeLoop(const RunContext& run, const Parts& parts)
    : run_(run),
      registry_(parts.registry),
      hosts_(parts.registry->hosts()),
      cpu_(parts.cpu),
      costs_(parts.cpu),
      conf_(parts.conf),
      data_(parts.data),
      executor_(parts.executor),
      bulk_(parts.bulk),
      lane_(parts.lane) {}

// ---- Waiting for the processor ----

Instant NodeLoop::ReadyAt(uint32_t node) {
  const Instant silent_until =
      std::max(hosts_[node].saving_until, data_->has_threads() ? data_->SilentUntil(node) : now());
  if (silent_until <= now()) return cpu_->Ready(node, now());
  // It must not keep its place in the line for a core.
  cpu_->Leave(node);
  return silent_until;
}

void NodeLoop::TakeRefusals(uint32_t node, std::span<const LinkId> links) {
  std::vector<HostInput> inputs;
  inputs.swap(turn_inputs_);
  inputs.clear();
  for (const LinkId link : links) {
    HostInput& input = inputs.emplace_back();
    input.kind = HostInput::Kind::kLinkDown;
    input.code = static_cast<uint8_t>(LinkError::kRefused);
    input.link = link;
  }
  TakeOrWait(node, inputs);
  inputs.clear();
  turn_inputs_.swap(inputs);
}

void NodeLoop::TickDue(uint32_t node) {
  Host& h = hosts_[node];
  bulk_->Deliver(node, now());
  if (h.node != nullptr && !h.tick_waiting && h.rules.cron_drifts && !h.dozing) {
    const Instant wakes = h.timers.WakesForCron(now());
    if (wakes > now()) {
      h.dozing = true;
      return run_.queue->Arm(node, wakes);
    }
  }
  h.dozing = false;
  h.due = kNever;
  if (h.node == nullptr || h.tick_waiting) return;
  TakeOrWait(node, HostInput{});
}

void NodeLoop::TakeOrWait(uint32_t node, std::span<HostInput> inputs) {
  Host& h = hosts_[node];
  if (h.node == nullptr) return;
  for (HostInput& input : inputs) input.arrived = now();
  if (h.dozing) {
    // What ends the sleep finds the cron due, too.
    h.dozing = false;
    h.due = kNever;
    run_.queue->Disarm(node);
    for (HostInput& input : inputs) Wait(node, std::move(input), kNever);
    HostInput tick;
    tick.arrived = now();
    Wait(node, std::move(tick), kNever);
    return Wake(node);
  }
  const Instant ready = h.paused ? kNever : ReadyAt(node);
  if (ready > now() || !h.inbox.empty()) {
    for (HostInput& input : inputs) Wait(node, std::move(input), ready);
    return;
  }
  Turn(node, inputs.data(), inputs.size());
}

void NodeLoop::Wait(uint32_t node, HostInput input, Instant until) {
  Host& h = hosts_[node];
  if (input.kind == HostInput::Kind::kTick) h.tick_waiting = true;
  h.inbox.push_back(std::move(input));
  if (!h.waking) WakeAt(node, until);
}

void NodeLoop::WakeAt(uint32_t node, Instant at) {
  if (at == kNever) return;
  Host& h = hosts_[node];
  h.waking = true;
  run_.queue->Add(at, node, node, {.data = h.incarnation, .index = node, .kind = kind::kWake});
}

void NodeLoop::WakeFirst(uint32_t node) {
  const std::optional<uint32_t> first = cpu_->First(node);
  if (first && !hosts_[*first].waking) WakeAt(*first, cpu_->Ready(*first, now()));
}

void NodeLoop::WakeDue(uint32_t node, uint64_t incarnation) {
  if (incarnation != hosts_[node].incarnation) return;  // of a process that died
  hosts_[node].waking = false;
  Wake(node);
}

// The processor may be free: everything that waits is one turn, as far as the accept limit goes.
void NodeLoop::Wake(uint32_t node) {
  Host& h = hosts_[node];
  if (h.node == nullptr || h.paused || h.waking || h.inbox.empty()) return;
  const Instant ready = ReadyAt(node);
  if (ready > now()) return WakeAt(node, ready);
  turn_inputs_.clear();
  const int most_accepts = std::max(h.rules.max_accepts_per_cycle, 1);
  int accepts = 0;
  size_t taken = 0;
  for (HostInput& input : h.inbox) {
    const bool accept = input.kind == HostInput::Kind::kLinkUp && input.link.inbound();
    if (accept && accepts == most_accepts) break;
    accepts += accept ? 1 : 0;
    turn_inputs_.push_back(std::move(input));
    ++taken;
  }
  h.inbox.erase(h.inbox.begin(), h.inbox.begin() + static_cast<std::ptrdiff_t>(taken));
  // An event loop reads what has arrived before it looks at its timers.
  std::stable_partition(turn_inputs_.begin(), turn_inputs_.end(), [](const HostInput& input) {
    return input.kind != HostInput::Kind::kTick;
  });
  std::vector<HostInput> inputs;
  inputs.swap(turn_inputs_);
  Turn(node, inputs.data(), inputs.size());
  inputs.clear();
  turn_inputs_.swap(inputs);
  if (h.inbox.empty() || h.waking || h.node == nullptr) return;
  WakeAt(node, cpu_->Ready(node, now()));
}

// ---- Turns ----

void NodeLoop::Turn(uint32_t node, HostInput* inputs, size_t count) {
  Host& h = hosts_[node];
  // Within an instant, events are ordered by their source, and that of a refusal is the node.
  const bool precedes_refusals = inputs->kind == HostInput::Kind::kMessage && inputs->peer < node;
  bulk_->Deliver(node, precedes_refusals ? now() - Micros(1) : now());
  const bool free = cpu_->Free(node) && !MayBlockOnDisk(hosts_[node], now());
  const Now began = h.ClocksAt(now());
  Now at = began;
  effects_.Clear();
  data_->BeginTurn(node, began, &effects_);
  TurnCost cost;
  if (!free) cost.work = cpu_->Scaled(cpu_->costs().turn);
  bool ticked = false;
  for (size_t i = 0; i < count; ++i) {
    ticked = ticked || inputs[i].kind == HostInput::Kind::kTick;
    Apply(node, at, &inputs[i]);
    if (free) continue;
    queue_delay_.now().Add(now() - inputs[i].arrived);
    cost.work += costs_.OfInput(h, inputs[i]);
    const Duration worked = cpu_->Time(node, cost.work);
    at = {began.mono + worked, began.wall + worked};
  }
  h.node->EndBatch(at, &effects_);
  DropSendsIfExiting(h, &effects_.list());
  if (!free) costs_.AddEffects(h, effects_.list(), now(), &cost);
  if (ticked) h.timers.CronEnds(now() + cpu_->Time(node, cost.work, cost.disk));
  Instant end = now();
  if (free) {
    cpu_->Leave(node);
  } else {
    end = cpu_->Run(node, now(), cost.work + cost.writes, cost.disk);
    if (cost.disk > 0) h.last_blocked.Record(now(), now() + cpu_->Time(node, 0, cost.disk));
  }
  if (h.rules.cron_drifts) h.timers.Turn(now(), end);
  WakeFirst(node);
  FinishTurn(node, cost);
  if (lane_ != nullptr) lane_->Retire({inputs, count});
}

void NodeLoop::Apply(uint32_t node, Now at, HostInput* input) {
  Host& h = hosts_[node];
  switch (input->kind) {
    case HostInput::Kind::kTick:
      h.tick_waiting = false;
      ++h.crons;
      bulk_->BeforeCron(node);
      h.node->Tick(at, &effects_);
      bulk_->AfterCron(node);
      data_->OnCron(node);
      return;
    case HostInput::Kind::kMessage: {
      if (data_->has_threads() && data_->Defers(node, at, input)) return;
      const LinkPeer peer{network_->ip(input->peer), network_->ip(node)};
      h.node->OnMessage(at, input->link, peer, input->message, &effects_);
      return;
    }
    case HostInput::Kind::kBadFrame:
      h.node->OnBadFrame(at, input->link, static_cast<FrameError>(input->code), &effects_);
      return;
    case HostInput::Kind::kLinkUp: {
      if (input->link.inbound()) --h.accepts_waiting;
      const LinkPeer peer{network_->ip(input->peer), network_->ip(node)};
      h.node->OnLinkUp(at, input->link, peer, &effects_);
      return;
    }
    case HostInput::Kind::kLinkDown:
      return ApplyLinkDown(node, at, input->link, static_cast<LinkError>(input->code));
    case HostInput::Kind::kQueue:
      h.node->OnQueue(at, input->link, input->number, &effects_);
      return;
    case HostInput::Kind::kPersisted: {
      const auto result = static_cast<PersistResult>(input->code);
      h.node->OnPersisted(at, Ticket{input->number}, result, &effects_);
      conf_->ReleaseHeld(node, h.node->Releases(result), Ticket{input->number});
      return;
    }
  }
}

void NodeLoop::ApplyLinkDown(uint32_t node, Now at, LinkId link, LinkError error) {
  ClusterNode& member = *hosts_[node].node;
  const LinkTable& links = member.state().links;
  const NodeKey refuser =
      error == LinkError::kRefused && links.Contains(link) ? links.peer(link) : kNoKey;
  member.OnLinkDown(at, link, error, &effects_);
  if (refuser.valid()) bulk_->NoteRefusal(node, refuser);
}

// Writes follow the work, and each begins when the one before has ended.
void NodeLoop::FinishTurn(uint32_t node, TurnCost cost) {
  const bool free = cpu_->Free(node) && !MayBlockOnDisk(hosts_[node], now());
  std::vector<Effect>& effects = effects_.list();
  for (size_t i = 0; i < effects.size(); ++i) {
    if (effects.size() > 1) FetchLinksAhead(network_->connections(), node, effects, i);
    int64_t nanos = cost.work;
    const auto* send = std::get_if<Send>(&effects[i]);
    if (send != nullptr && !free) nanos += costs_.OfWrite(*send->message);
    const Instant leave = free ? now() : now() + cpu_->Time(node, nanos, cost.disk);
    if (lane_ == nullptr) {
      executor_->Execute(node, &effects[i], leave);
    } else if (!executor_->TryExecute(node, &effects[i], leave)) {
      return LeaveRestOfTurn(node, i, cost);
    }
    cost.work = nanos;
  }
  effects_.Clear();
  AdoptState(node);
}

void NodeLoop::Rearm(uint32_t node) {
  Host& h = hosts_[node];
  const Instant due = h.node->NextDeadline();
  if (due == h.due || h.tick_waiting) return;
  h.due = due;
  Instant at = due == kNever ? due - h.mono_offset : h.WhenMonotonicShows(due, now());
  if (at == kNever && due != kNever) return run_.queue->Disarm(node);
  if (h.rules.cron_drifts) at = std::max(at, h.timers.NextCron());
  run_.queue->Arm(node, at);
}

// ---- Operators ----

void NodeLoop::RunTurn(uint32_t node, Input input) {
  Host& h = hosts_[node];
  const Now at = h.ClocksAt(now());
  effects_.Clear();
  data_->BeginTurn(node, at, &effects_);
  input(*h.node, at, &effects_);
  h.node->EndBatch(at, &effects_);
  FinishAfterTurn(node);
}

CommandReply NodeLoop::RunCommand(uint32_t node, const ClusterCommand& command,
                                  const std::vector<SlotKeys>& keys) {
  uint64_t hash = 0;
  for (const std::string& word : command.words) hash = HashText(word, hash);
  run_.trace->Record(TraceTag::kCommand, now(), node, hash);
  data_->OnCommand(node);
  CommandReply reply;
  RunTurn(node, [&](ClusterNode& member, Now at, Effects* effects) {
    reply = member.OnCommand(at, command, keys, effects);
  });
  return reply;
}

void NodeLoop::Configure(uint32_t node, const ClusterOptions& options) {
  Host& h = hosts_[node];
  effects_.Clear();
  h.node->OnConfig(h.ClocksAt(now()), data_->OnConfig(node, options), &effects_);
  h.node->EndBatch(h.ClocksAt(now()), &effects_);
  FinishAfterTurn(node);
}

// What an operator's command makes a node say follows what its turn under way still says.
void NodeLoop::FinishAfterTurn(uint32_t node) {
  Finish(node, &effects_, std::max(now(), cpu_->busy_until(node)));
}

void NodeLoop::Finish(uint32_t node, Effects* effects, Instant leave) {
  DropSendsIfExiting(hosts_[node], &effects->list());
  for (Effect& effect : effects->list()) executor_->Execute(node, &effect, leave);
  effects->Clear();
  AdoptState(node);
}

// ---- Processes ----

void NodeLoop::Start(uint32_t node, Effects* effects) { Finish(node, effects, now()); }

void NodeLoop::AdoptState(uint32_t node) {
  data_->AfterTurn(node);
  registry_->SetName(node, hosts_[node].node->state().myself);
  Rearm(node);
}

void NodeLoop::Stop(uint32_t node) {
  Host& h = hosts_[node];
  h.tick_waiting = false;
  h.dozing = false;
  h.waking = false;
  h.accepts_waiting = 0;
  h.last_blocked = {};
  h.saving_until = {kLongAgo};
  h.due = kNever;
  h.inbox.clear();
  bulk_->Stop(node);
  cpu_->Abort(node, now());
  WakeFirst(node);
  run_.queue->Disarm(node);
}

void NodeLoop::Pause(uint32_t node) {
  cpu_->Leave(node);
  WakeFirst(node);
}

void NodeLoop::Resume(uint32_t node) {
  for (HostInput& input : hosts_[node].inbox) input.arrived = now();
  Wake(node);
  Rearm(node);
}

// ---- Lanes ----

bool NodeLoop::IsLocal(const TimedEvent& event) const {
  const Host& h = hosts_[event.destination()];
  if (h.node == nullptr || registry_->entangled(h.shard) || !h.node->KeepsNames()) return false;
  if (bulk_->MayNotify(event.destination())) return false;
  const auto local = [&h](const HostInput& input) { return InputIsLocal(h, input); };
  if ((event.kind == kind::kWake || h.dozing) && !std::ranges::all_of(h.inbox, local)) return false;
  switch (event.kind) {
    case kind::kTick:
    case kind::kWake:
    case kind::kRefusals:
      return true;
    case kind::kPersisted:
      return h.held.empty() && !h.disk.full() && !h.disk.error_rates().of_disk();
    case kind::kMessage:
      return network_->ArrivalIsLocal(event) &&
             !ClusterNode::ChangesNames(*TransportModel::Peek(event.data));
    default:
      return false;
  }
}

// The rank is the least that the node can have, so that nothing else of it comes between.
void NodeLoop::LeaveRestOfTurn(uint32_t node, size_t first, const TurnCost& cost) {
  Host& h = hosts_[node];
  std::vector<Effect>& effects = effects_.list();
  std::move(effects.begin() + static_cast<std::ptrdiff_t>(first), effects.end(),
            std::back_inserter(h.effects_left));
  h.cost_so_far = cost;
  effects_.Clear();
  lane_->Leave(
      {.at = now(), .rank = MakeRank(node, 0, 0), .index = node, .kind = kind::kRestOfTurn});
}

void NodeLoop::FinishRestOfTurn(uint32_t node) {
  Host& h = hosts_[node];
  effects_.Clear();
  std::ranges::move(std::exchange(h.effects_left, {}), std::back_inserter(effects_.list()));
  FinishTurn(node, h.cost_so_far);
}

}  // namespace gossamer::sim
