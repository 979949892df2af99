#include "tools/guest_cluster/node_watch.h"

#include <algorithm>
#include <cstddef>
#include <span>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/base/hash.h"
#include "core/base/integer_text.h"
#include "core/base/strings.h"
#include "core/base/words.h"
#include "core/bus/layout.h"
#include "core/cluster/protocol/failure_detector.h"
#include "core/commands/dispatch/call.h"
#include "sim/model/host/hosts.h"
#include "sim/node/info_field.h"
#include "tools/guest_cluster/mirror.h"
#include "tools/guest_cluster/start_files.h"
#include "tools/real_server/log_line.h"

namespace gossamer::guest {
namespace {

using sim::InfoField;

// A primary reports the cluster as down for so long after its start, including two crons.
constexpr Duration kStartDelay = Millis(2200);
constexpr Duration kProbeInterval = Seconds(15);
constexpr Duration kLeastProbeInterval = Seconds(1);
constexpr Duration kRetryInterval = Millis(100);
// Timeouts of epoll_wait are whole milliseconds, and expire a little late.
constexpr Duration kTimerSlack = Micros(200);
constexpr Duration kTimerPrecision = Millis(1) + kTimerSlack;

// INFO has this field only while min-replicas-to-write applies.
constexpr char kGoodReplicas[] = "min_slaves_good_slaves";

// Returns the value in a reply to CONFIG GET, or 0 if the server lacks the directive.
int64_t ConfigValue(const resp::Reply& reply) {
  return reply.items.size() == 2 ? ParseInteger(reply.items[1].text).value_or(0) : 0;
}

std::string WriteErrorOf(const std::string& info, const resp::Reply& ping, int64_t min_replicas,
                         int64_t min_sync_replicas) {
  if (InfoField(info, "role") != "master") return {};
  // After a disk error, PING fails like a write.
  if (ping.text.starts_with("MISCONF")) return ping.text;
  const std::optional<int64_t> copies = ParseInteger(InfoField(info, "sync_in_sync_copies"));
  if (InfoField(info, "sync_state") == "serving" && copies && *copies <= min_sync_replicas) {
    return "NOSYNCREPLICAS";
  }
  const std::optional<int64_t> good = ParseInteger(InfoField(info, kGoodReplicas));
  return good && *good < min_replicas ? std::string(kNoGoodReplicas) : "";
}

SlotSet OwnSlotsIn(const NodesConf& view) {
  SlotSet slots;
  for (const SlotRange range : view.nodes[view.myself()].slots) slots.SetRange(range);
  return slots;
}

}  // namespace

// ---- The cluster bus ----

std::unique_ptr<StreamTap> NodeWatch::NewBusTap(uint32_t peer) {
  return std::make_unique<BusTap>(world_, peer, static_cast<Listener*>(this));
}

void NodeWatch::OnSent(uint32_t peer, const Message& message, bool behind_other) {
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

void NodeWatch::BeginElection(const Header& request) {
  if (!awaits_view_ && std::exchange(changed_, false)) Publish();
  Election& election = state().election = {};
  election.request = Election::Request();
  election.epoch = requested_epoch_ = request.current_epoch;
  Emit({.type = EventType::kElectionStarted,
        .subject = request.replicaof,
        .epoch = election.epoch,
        .value = (request.mflags[0] & mflag::kForceAck) != 0 ? 1 : 0});
}

bool NodeWatch::HasWonElection() const {
  const NodesConfNode& own = view_->nodes[view_->myself()];
  return state().i_am_replica() && (own.flags & flag::kPrimary) != 0 &&
         requested_epoch_ != Epoch{} && own.config_epoch == requested_epoch_;
}

void NodeWatch::OnHeartbeatSent(ByteSpan frame) {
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

void NodeWatch::OnReceived(uint32_t peer, const Message* message) {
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

NodeWatch::NodeWatch(uint32_t node, const sim::GuestWorld& world, const Binary& binary,
                     Machine* machine)
    : node_(node),
      world_(world),
      binary_(binary),
      machine_(*machine),
      heard_ms_(world.nodes->size()) {
  if (const InodePtr file = machine->disk().Find(kNodesConfPath)) OnSave(file->bytes());
}

sim::Host& NodeWatch::host() const { return world_.hosts->host(node_); }

void NodeWatch::OnLog(std::string_view line) {
  // gossamer-server saves on another thread, so only a probe shows its changes when they happen.
  if (binary_.program.ours()) Invalidate();
  if (real::ReportsReady(line)) starting_ = false;
  // A replica without a primary repeats the same lines every second.
  const std::optional<real::LogLine> split = real::SplitLogLine(line);
  if (split && seen_lines_.insert(HashText(split->text)).second) {
    probe_due_at_ = std::min(probe_due_at_, probed_at_ + kLeastProbeInterval);
  }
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

void NodeWatch::NoteSuspicion(const NodeName& name) {
  const auto peer = std::ranges::find(view_->nodes, name, &NodesConfNode::name);
  if (peer == view_->nodes.end() || (peer->flags & (flag::kPfail | flag::kFail)) != 0) return;
  peer->flags |= flag::kPfail;
  changed_ = true;
}

void NodeWatch::OnSave(std::string_view text) {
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

// A paused server answers no probe.
void NodeWatch::OnCommand(const std::vector<std::string>& arguments) {
  if (arguments.size() < 2) return;
  if (IsWord(arguments[0], "config") || IsWord(arguments[0], "client")) Invalidate();
  if (!IsWord(arguments[0], "client")) return;
  if (IsWord(arguments[1], "unpause")) pause_end_ms_ = 0;
  if (!IsWord(arguments[1], "pause") || arguments.size() < 3) return;
  const int64_t length_ms = std::min(ParseInteger(arguments[2]).value_or(0), INT64_MAX / 2);
  pause_end_ms_ = std::max(pause_end_ms_, wall_ms() + length_ms);
}

void NodeWatch::SetView(NodesConf view) {
  view_ = std::move(view);
  viewed_ms_ = wall_ms();
  awaits_view_ = false;
  changed_ = true;
}

// ---- Probes ----

bool NodeWatch::CanProbe() const {
  const std::optional<Instant> wakes = machine_.running() ? machine_.SleepsUntil() : std::nullopt;
  return wakes && *wakes > now() + kTimerSlack && !probes_hang_ && !machine_.IsLate();
}

ProbeResult NodeWatch::Ask(SlotProbe::Commands commands) const {
  commands.insert(commands.begin(), LoginCommand());
  ProbeResult result = Probe(machine_, (*world_.nodes)[node_].port, commands);
  if (!result.replies.empty()) result.replies.erase(result.replies.begin());
  return result;
}

std::optional<Failure> NodeWatch::Update() {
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
bool NodeWatch::MaySuspectPeer() const {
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

std::optional<Failure> NodeWatch::ProbeView() {
  const std::vector<std::vector<std::string_view>> commands = {
      {"CLUSTER", "NODES"},
      {"CLUSTER", "INFO"},
      {"INFO", "replication", "sync"},
      {"PING"},
      {"CONFIG", "GET", "min-replicas-to-write"},
      {"CONFIG", "GET", "min-sync-replicas"}};
  const ProbeResult probe = Ask(commands);
  probed_at_ = now();
  probe_due_at_ = now() + kRetryInterval;
  answers_probes_ = false;
  probes_hang_ = probe.failure.has_value();
  if (probe.replies.size() < commands.size()) return probe.failure;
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
  starting_ = false;
  write_error_ = WriteErrorOf(info, probe.replies[3], ConfigValue(probe.replies[4]),
                              ConfigValue(probe.replies[5]));
  // The sync status and write errors can change without a new log line.
  const bool may_change =
      !sync_.quorum.empty() || !write_error_.empty() || !InfoField(info, kGoodReplicas).empty();
  probe_due_at_ = now() + (may_change ? kLeastProbeInterval : kProbeInterval);
  return ProbeSlots(info);
}

std::optional<Failure> NodeWatch::ProbeSlots(const std::string& info) {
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

SlotRefusals NodeWatch::Refusals(const SlotSet& own) const {
  // A server whose commit gate is closed reports the cluster state fail, so its slots are not
  // asked.
  if (!sync_.obstacle.empty()) return {{own, sync_.obstacle}};
  return RefusalsAmong(slot_probe_.refusals(), own);
}

void NodeWatch::ReadStatus(const std::string& info) {
  ok_ = InfoField(info, "cluster_state") == "ok";
  replication_id_ = InfoField(info, "master_replid");
  DataFacts& data = state().data;
  const bool link_up = InfoField(info, "master_link_status") == "up";
  if (std::exchange(data.link_up, link_up) != link_up) seen_lines_.clear();
  if (data.link_up) data.data_fresh = now();
  data.sync_term = InfoField(info, "sync_state") == "serving" ? SyncTerm::kHeld : SyncTerm::kNone;
  const bool alone = InfoField(info, "sync_record_confirmed") == "1" &&
                     InfoField(info, "sync_in_sync_copies") == "1";
  const std::string quorum = InfoField(info, alone ? "sync_in_sync_nodes" : "sync_committee_nodes");
  const std::vector<std::string_view> ids = SplitWords(quorum, ",");
  sync_ = {InfoField(info, "cluster_sync_missing"),
           {ids.begin(), ids.end()},
           InfoField(info, "sync_is_in_sync") == "0"};
}

std::optional<sim::judge::Sample> NodeWatch::Sample(const ComparedData& data) const {
  if (!CanProbe()) return std::nullopt;
  const std::vector<std::string_view> status = {"INFO",  "replication", "persistence", "memory",
                                                "stats", "sync",        "keyspace"};
  SlotProbe::Commands commands = data.DigestCommands();
  commands.insert(commands.begin(), status);
  commands.push_back(status);
  ProbeResult probe = Ask(commands);
  const bool has_digests = probe.replies.size() == commands.size();
  // A synchronous primary may list its functions only after a round trip to its replicas.
  if (!has_digests && data.has_functions()) return Sample({data.keys(), /*has_functions=*/false});
  // The copy has no files, so with appendfsync always it exits when it evicts a key.
  if (!has_digests) probe = Ask({status, {"CONFIG", "SET", "appendfsync", "no"}});
  if (probe.replies.size() < 2) return std::nullopt;
  const std::string& info = probe.replies[0].text;
  const auto is = [&info](const char* name, const char* value) {
    return InfoField(info, name) == value;
  };
  const std::string offset = InfoField(info, "master_repl_offset");
  if (!is("loading", "0")) return std::nullopt;
  const auto number = [&info](const char* name) {
    return ParseInteger(InfoField(info, name)).value_or(0);
  };
  const bool near_limit =
      number("maxmemory") > 0 && number("used_memory") > number("maxmemory") / 2;
  // "keys=12,expires=0,...", or nothing for an empty database.
  const std::string database = InfoField(info, "db0");
  const std::vector<std::string_view> counts = SplitWords(database, "=,");
  const int64_t key_count = counts.size() < 2 ? 0 : ParseInteger(counts[1]).value_or(0);
  sim::judge::Sample sample{
      .node = node_,
      .is_primary = is("role", "master"),
      .link_up = is("master_link_status", "up"),
      .rewrites_aof = is("aof_rewrite_in_progress", "1") || is("aof_rewrite_scheduled", "1"),
      .synchronous =
          is("sync_state", "serving") && is("sync_record_confirmed", "1") && is("sync_missing", ""),
      .awaits_term = is("sync_state", "waiting"),
      .eviction = {number("evicted_keys"), near_limit, key_count},
      .replication_id = InfoField(info, "master_replid"),
      .offset = ParseInteger(offset).value_or(0),
      .previous_id = InfoField(info, "master_replid2"),
      .fork_offset = number("second_repl_offset"),
      .limits = {number("rejected_connections"),
                 number("client_query_buffer_limit_disconnections") +
                     number("client_output_buffer_limit_disconnections") +
                     number("evicted_clients"),
                 number("sync_full") + number("sync_partial_ok"),
                 static_cast<uint64_t>(number("used_memory")), key_count}};
  // The copy may have expired or evicted keys in between.
  if (has_digests && offset == InfoField(probe.replies.back().text, "master_repl_offset"))
    sample.digests = data.Digests(std::span(probe.replies).subspan(1, commands.size() - 2));
  return sample;
}

// ---- The mirror ----

void NodeWatch::Boot() {
  host().rules = *FindRules(binary_.NearestRules());
  // A lease cannot be seen from outside, only the cluster state that follows from it.
  host().rules.leases = false;
  std::optional<NodesConf> conf = view_;
  // A process that cannot read its file is about to exit, and has not become another node.
  if (!conf && host().remains != nullptr) conf = host().remains->Serialize(host().died);
  world_.hosts->Boot(node_, conf, /*quiet=*/true);
  world_.hosts->UpdateName(node_);
  state().data_check.reset();
  state().todo = 0;
  std::vector<Event> unreported;
  if (view_) Mirror(*view_, now().us / 1000, &state(), &unreported);
}

void NodeWatch::Publish() {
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

bool NodeWatch::Follow(NodeKey named, Event* event) {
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
    case EventType::kCantFailover:
      return std::exchange(s.election.reason, CantFailover::kDataAge) != CantFailover::kDataAge;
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

void NodeWatch::UpdateHealth(std::vector<Event>* events) {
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

void NodeWatch::Emit(const Event& event) const {
  for (sim::Observer* o : *world_.run.observers) o->OnEvent(now(), {node_}, event);
}

}  // namespace gossamer::guest
