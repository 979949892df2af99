#include "tools/guest/cluster/cluster_watch.h"

#include <algorithm>
#include <cstddef>
#include <span>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/base/strings.h"
#include "core/base/words.h"
#include "core/bus/layout.h"
#include "core/cluster/protocol/failure_detector.h"
#include "sim/model/host/hosts.h"
#include "sim/node/info_field.h"
#include "tools/guest/cluster/mirror.h"
#include "tools/guest/cluster/start_files.h"

namespace gossamer::guest {
namespace {

using sim::InfoField;

// A primary reports the cluster as down for so long after its start, including two crons.
constexpr Duration kStartDelay = Millis(2200);
constexpr Duration kTimerPrecision = Millis(1) + NodeWatch::kTimerSlack;

SlotSet OwnSlotsIn(const NodesConf& view) {
  SlotSet slots;
  for (const SlotRange range : view.nodes[view.myself()].slots) slots.SetRange(range);
  return slots;
}

}  // namespace

// ---- The cluster bus ----

std::unique_ptr<StreamTap> ClusterWatch::NewBusTap(uint32_t peer) {
  return std::make_unique<BusTap>(world_, peer, static_cast<Listener*>(this));
}

void ClusterWatch::OnSent(uint32_t peer, const Message& message, bool behind_other) {
  if (message.type == MessageType::kFail) return;
  const Epoch epoch = message.header.current_epoch;
  if (message.type == MessageType::kAuthAck) {
    Emit(
        {.type = EventType::kVoteGranted, .subject = world_.hosts->host(peer).key, .epoch = epoch});
  } else if (message.header.replicaof.valid() && epoch > requested_epoch_) {
    BeginElection(message.header);
  }
  sim::DurableEpochs durable;
  if (const auto file = ParseView(machine_.disk().DurableBytes(kNodesConfPath))) {
    const NodesConfNode& own = file->nodes[file->myself()];
    durable = {file->current_epoch, file->last_vote_epoch,
               own.replicaof ? Epoch{} : own.config_epoch};
  }
  durable.queued_behind_message = behind_other;
  for (sim::Observer* o : *world_.run.observers)
    o->OnVoteSent(now(), {node_}, {peer}, message, durable);
}

void ClusterWatch::BeginElection(const Header& request) {
  if (!awaits_view_ && std::exchange(changed_, false)) Publish();
  Election& election = state().election = {};
  election.request = Election::Request();
  election.epoch = requested_epoch_ = request.current_epoch;
  Emit({.type = EventType::kElectionStarted,
        .subject = request.replicaof,
        .epoch = election.epoch,
        .value = (request.mflags[0] & mflag::kForceAck) != 0 ? 1 : 0});
}

bool ClusterWatch::HasWonElection() const {
  const NodesConfNode& own = view_->nodes[view_->myself()];
  return state().i_am_replica() && (own.flags & flag::kPrimary) != 0 &&
         requested_epoch_ != Epoch{} && own.config_epoch == requested_epoch_;
}

void ClusterWatch::OnHeartbeatSent(ByteSpan frame) {
  // A server that is never idle cannot be probed, but its gossip shows whom it suspects.
  MessageRef message;
  if (host().node != nullptr && view_ && now() >= probe_due_at_)
    Decode(frame, &world_.run.tables->pool, &message);
  if (const auto* heartbeat = message ? std::get_if<Heartbeat>(&message->body) : nullptr) {
    for (const GossipEntry& entry : heartbeat->gossip) {
      if ((entry.flags & flag::kPfail) != 0)
        NoteSuspicion(world_.run.tables->pool.names().name(entry.node));
    }
    // The next view may no longer show it.
    if (!awaits_view_ && std::exchange(changed_, false)) Publish();
  }
  const bool state_ok = frame[layout::kState] == 0;
  // The heartbeat may have been queued before the last change.
  if (state_ok != ok_) probe_due_at_ = std::min(probe_due_at_, probed_at_ + kRetryInterval);
}

void ClusterWatch::OnReceived(uint32_t peer, const Message* message) {
  heard_ms_[peer] = wall_ms();
  if (message == nullptr) return;
  const Header& header = message->header;
  if (const auto* fail = std::get_if<Fail>(&message->body))
    fail_senders_.emplace(fail->node.value, header.sender);
  Election& election = state().election;
  if (message->type != MessageType::kAuthAck || header.current_epoch < requested_epoch_) return;
  Emit({.type = EventType::kVoteReceived,
        .subject = header.sender,
        .epoch = header.current_epoch,
        .value = ++election.votes});
  // Valkey may save its promotion only in the next iteration of its event loop.
  if (state().i_am_replica() && std::cmp_equal(election.votes, state().quorum()))
    awaits_view_ = true;
}

// ---- The log and nodes.conf ----

ClusterWatch::ClusterWatch(uint32_t node, const sim::GuestWorld& world, const Binary& binary,
                           Machine* machine)
    : NodeWatch(node, world, binary, machine), heard_ms_(world.nodes->size()) {
  if (const InodePtr file = machine->disk().Find(kNodesConfPath)) OnSave(file->bytes());
}

void ClusterWatch::OnLog(std::string_view line) {
  NodeWatch::OnLog(line);
  // gossamer-server saves on another thread, so only a probe shows its changes when they happen.
  if (binary_.program.ours()) Invalidate();
  const std::optional<real::LoggedEvent> logged = real::EventInLog(line);
  if (!logged) return;
  changed_ = true;
  if (logged->event.type == EventType::kStateChanged) {
    ok_ = logged->event.value == 1;
    logged_reason_ = logged->event.reason;
  } else if (logged->event.type != EventType::kPfailSet) {
    logged_.push_back(*logged);
  } else if (view_ && logged->node) {
    NoteSuspicion(*logged->node);
  }
}

void ClusterWatch::NoteSuspicion(const NodeName& name) {
  const auto peer = std::ranges::find(view_->nodes, name, &NodesConfNode::name);
  if (peer == view_->nodes.end() || (peer->flags & (flag::kPfail | flag::kFail)) != 0) return;
  peer->flags |= flag::kPfail;
  changed_ = true;
}

void ClusterWatch::OnFileWrite(const std::string& path, std::string_view bytes) {
  if (IsNodesConf(path)) OnSave(bytes);
}

void ClusterWatch::OnSave(std::string_view text) {
  std::optional<NodesConf> file = ParseView(text);
  if (!file) return;
  last_vote_epoch_ = file->last_vote_epoch;
  for (const NodesConfNode& node : file->nodes) {
    if (node.shard_id) saved_shards_[node.name] = *node.shard_id;
  }
  const bool probed = binary_.program.ours() && view_;
  if (probed) Invalidate();
  if (!probed || (pauses_clients() && !answers_probes_)) SetView(*std::move(file));
}

void ClusterWatch::SetView(NodesConf view) {
  view_ = std::move(view);
  viewed_ms_ = wall_ms();
  awaits_view_ = false;
  changed_ = true;
}

// ---- Probes ----

std::optional<Failure> ClusterWatch::Update() {
  if (host().node == nullptr) return std::nullopt;
  state().options = host().options;
  Turn turn(state(), world_.servers->NowOf(node_), nullptr);
  WatchWallClock(turn);
  // After a step back of the clock, later pings have earlier times.
  viewed_ms_ = std::min(viewed_ms_, wall_ms());
  if ((awaits_view_ || (now() >= timer_due_at_ && MaySuspectPeer())) && answers_probes_)
    Invalidate();
  std::optional<Failure> failure;
  if (const std::optional<Instant> wakes = machine_.SleepsUntil()) {
    timer_due_at_ = *wakes - kTimerPrecision;
    if (CanProbe() && now() >= std::max(probe_due_at_, Instant{})) failure = ProbeView();
    if (!loop_began_ && !starting_) loop_began_ = world_.servers->NowOf(node_);
  }
  if (!awaits_view_ && std::exchange(changed_, false)) Publish();
  // What the node has just decided still belongs to its start delay.
  if (loop_began_ && machine_.SleepsUntil() && now() > loop_began_->mono + kStartDelay &&
      wall_ms() > loop_began_->wall.ms() + kStartDelay.ms())
    state().health.safe_to_join = true;
  return failure;
}

// Valkey and Redis do not save a PFAIL flag, and do not always log it.
bool ClusterWatch::MaySuspectPeer() const {
  if (!view_ || binary_.program.ours()) return false;
  const int64_t silent_since_ms = wall_ms() - state().timeout_ms();
  return std::ranges::any_of(view_->nodes, [&](const NodesConfNode& line) {
    if ((line.flags & (flag::kMyself | flag::kPfail | flag::kFail | flag::kNoAddr)) != 0)
      return false;
    const bool has_old_ping = line.ping_sent_ms != 0 && line.ping_sent_ms < silent_since_ms;
    if (!has_old_ping && viewed_ms_ >= silent_since_ms) return false;
    const uint32_t peer = world_.hosts->IndexOf(state().peers.Find(line.name));
    return peer >= heard_ms_.size() || heard_ms_[peer] < silent_since_ms;
  });
}

std::optional<Failure> ClusterWatch::ProbeView() {
  answers_probes_ = false;
  const ProbeResult probe = ProbeStatus({{"CLUSTER", "NODES"}, {"CLUSTER", "INFO"}});
  if (probe.replies.empty()) return probe.failure;
  const std::string info = "\n" + probe.replies[1].text + probe.replies[2].text;
  std::optional<NodesConf> view = ParseView(absl::StrCat(
      probe.replies[0].text, "vars currentEpoch ", InfoField(info, "cluster_current_epoch"),
      " lastVoteEpoch ", last_vote_epoch_.value));
  if (!view) return std::nullopt;
  for (NodesConfNode& node : view->nodes) {
    if (saved_shards_.contains(node.name)) node.shard_id = saved_shards_.at(node.name);
  }
  SetView(*std::move(view));
  ReadStatus(info);
  answers_probes_ = true;
  AcceptStatus(probe, /*may_change=*/!sync_.quorum.empty());
  return ProbeSlots(info);
}

std::optional<Failure> ClusterWatch::ProbeSlots(const std::string& info) {
  const SlotSet own = OwnSlotsIn(*view_);
  if (!ok_ || own.empty()) {
    slot_probe_ = {};
    return std::nullopt;
  }
  if (now() < slots_due_at_) {
    probe_due_at_ = std::min(probe_due_at_, slots_due_at_);
    return std::nullopt;
  }
  slots_due_at_ = now() + kLeastProbeInterval;
  SlotSet suspects = own;
  if (const auto saved = ParseView(machine_.disk().DurableBytes(kNodesConfPath)))
    suspects -= OwnSlotsIn(*saved);
  for (const auto& [slot, target] : view_->nodes[view_->myself()].migrating) suspects.set(slot);
  std::optional<Failure> failure;
  const auto send = [&](const SlotProbe::Commands& commands) {
    ProbeResult probe = Ask(commands);
    failure = std::move(probe.failure);
    return std::move(probe.replies);
  };
  const bool answered = slot_probe_.Update(own, suspects, InfoField(info, "sync_missing"), send);
  if (!answered || !slot_probe_.refusals().empty()) probe_due_at_ = slots_due_at_;
  probes_hang_ = failure.has_value();
  return failure;
}

SlotRefusals ClusterWatch::Refusals(const SlotSet& own) const {
  // A server whose commit gate is closed reports the cluster state fail, so its slots are not
  // asked.
  if (!sync_.obstacle.empty()) return {{own, sync_.obstacle}};
  return RefusalsAmong(slot_probe_.refusals(), own);
}

void ClusterWatch::ReadStatus(const std::string& info) {
  ok_ = InfoField(info, "cluster_state") == "ok";
  DataFacts& data = state().data;
  data.sync_term = InfoField(info, "sync_state") == "serving" ? SyncTerm::kHeld : SyncTerm::kNone;
  const bool alone = InfoField(info, "sync_record_confirmed") == "1" &&
                     InfoField(info, "sync_in_sync_copies") == "1";
  const std::string quorum = InfoField(info, alone ? "sync_in_sync_nodes" : "sync_committee_nodes");
  const std::vector<std::string_view> ids = SplitWords(quorum, ",");
  sync_ = {InfoField(info, "cluster_sync_missing"),
           {ids.begin(), ids.end()},
           InfoField(info, "sync_is_in_sync") == "0"};
}

// ---- The mirror ----

void ClusterWatch::Boot() {
  std::optional<NodesConf> conf = view_;
  // A process that cannot read its file is about to exit, and has not become another node.
  if (!conf && host().remains != nullptr) conf = host().remains->Serialize(host().died);
  BootMirror(conf);
  std::vector<Event> unreported;
  if (view_) Mirror(*view_, now().us / 1000, &state(), &unreported);
}

void ClusterWatch::Publish() {
  State& s = state();
  std::vector<Event> events;
  for (real::LoggedEvent& logged : std::exchange(logged_, {})) {
    if (Follow(logged.node ? s.peers.Find(*logged.node) : kNoKey, &logged.event))
      events.push_back(logged.event);
  }
  if (view_ && HasWonElection()) {
    events.push_back({.type = EventType::kElectionWon,
                      .subject = s.my_primary(),
                      .epoch = requested_epoch_,
                      .value = s.election.votes});
  }
  if (view_) Mirror(*view_, now().us / 1000, &s, &events);
  // CLUSTER RESET HARD
  if (s.current_epoch == Epoch{}) requested_epoch_ = {};
  world_.hosts->UpdateName(node_);
  for (Event& event : events) {
    if (event.type == EventType::kFailSet) {
      event.other = fail_senders_[event.subject.value];
    } else if (event.type == EventType::kFailCleared) {
      fail_senders_.erase(event.subject.value);
    } else if (event.type == EventType::kPromoted || event.type == EventType::kBecameReplica) {
      seen_lines_.clear();
      s.election.Drop();
      s.manual_failover = {};
      s.data.link_up = s.data.link_up && probed_at_ == now();
    }
  }
  UpdateHealth(&events);
  for (const Event& event : events) Emit(event);
  // These events still belong to its start delay, as do those that only the next probe will show.
  s.health.safe_to_join = (ok_ && probed_at_ == now()) || s.health.safe_to_join;
}

bool ClusterWatch::Follow(NodeKey named, Event* event) {
  State& s = state();
  event->subject = s.my_primary();
  switch (event->type) {
    case EventType::kFailSet:
      // Its own suspicion can complete the quorum at once. The view has the FAIL.
      fail_senders_[named.value] = kNoKey;
      *event = {.type = EventType::kPfailSet, .subject = named, .value = s.timeout_ms()};
      return named.valid() && !s.peers.Has(named, flag::kPfail);
    case EventType::kElectionStarted:
    case EventType::kElectionWon:
      // Checkers depend on these, so they are taken from the bus and the view.
      return false;
    case EventType::kElectionExpired:
      event->epoch = s.election.epoch;
      event->value = s.election.votes;
      return std::exchange(s.election.reason, CantFailover::kExpired) != CantFailover::kExpired;
    case EventType::kCantFailover: {
      const auto reason = static_cast<CantFailover>(event->value);
      return std::exchange(s.election.reason, reason) != reason;
    }
    case EventType::kManualFailoverStarted:
      s.manual_failover = {.end = (now() + s.options.manual_failover_timeout).us / 1000,
                           .replica = kNoKey,
                           .can_start = event->value != 0};
      if (s.i_am_primary()) *event = {event->type, s.myself, named};
      return true;
    case EventType::kManualFailoverReady:
      s.manual_failover.can_start = true;
      return true;
    case EventType::kManualFailoverTimedOut:
      s.manual_failover = {};
      return true;
    case EventType::kDataCheckStarted:
      s.data_check.emplace();
      return false;
    default:
      if (named.valid()) event->subject = named;
      return true;
  }
}

void ClusterWatch::UpdateHealth(std::vector<Event>* events) {
  State& s = state();
  Health& health = s.health;
  if (ok_ || s.i_am_replica()) s.data_check.reset();
  const bool uncovered =
      s.options.require_full_coverage && (health.failed_owner || s.slots.assigned() < kSlots);
  // An isolated node sends no heartbeat, and its log may not be understood.
  if (ok_ && (uncovered || health.reachable < s.quorum()))
    probe_due_at_ =
        std::min(probe_due_at_, std::max(now() + Millis(1), probed_at_ + kLeastProbeInterval / 2));
  if (ok_) {
    health.reason = StateReason::kNone;
  } else if (health.reachable < s.quorum()) {
    health.reason = StateReason::kMinority;
  } else if (uncovered) {
    health.reason = StateReason::kNotFullCoverage;
  } else if (logged_reason_ != StateReason::kNone) {
    health.reason = logged_reason_;
  }
  if (health.reason == StateReason::kMinority) health.minority = now().us / 1000;
  if (std::exchange(health.ok, ok_) == ok_) return;
  events->push_back(
      {.type = EventType::kStateChanged, .reason = health.reason, .value = ok_ ? 1 : 0});
}

}  // namespace gossamer::guest
