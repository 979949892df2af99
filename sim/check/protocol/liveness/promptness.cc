#include "sim/check/protocol/liveness/promptness.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/base/integer_text.h"
#include "sim/check/protocol/common/disturbance.h"
#include "sim/scenario/expect/durable_promise.h"
#include "sim/scenario/expect/run_length.h"

namespace gossamer::sim {
namespace {

// A replica migrates when a primary has had none for so long.
constexpr Duration kMigrationDelay = Seconds(5);

bool StopsProcess(const TimelineItem& item) {
  return item.is_fault && (item.fault == FaultKind::kKill || item.fault == FaultKind::kHostLoss ||
                           item.fault == FaultKind::kPause);
}

NodeIndex PrimaryOf(const ClusterProbe& probe, NodeIndex node) {
  const PeerTable* const peers = probe.peers(node);
  return peers == nullptr ? NodeIndex{} : probe.IndexOf(peers->facts(peers->myself()).replicaof);
}

size_t LiveNodes(const ClusterProbe& probe) {
  size_t count = 0;
  for (NodeIndex node{0}; node.value < probe.node_count(); ++node.value)
    count += probe.live(node) ? 1 : 0;
  return count;
}

Duration ElectionDelay(const ClusterOptions& options) {
  if (options.election_delay.us != 0) return options.election_delay;
  return std::min(options.node_timeout / 30, Millis(500));
}

}  // namespace

void Promptness::Begin() {
  active_ = ExpectedByName();
  if (!active_) return;
  const Scenario& scenario = *probe().scenario();
  exchanges_ = LongestWay(scenario) * 20 + scenario.fsync * 10;
  // TCP waits longer after each loss, and an overloaded processor or link has no bound at all.
  constexpr uint64_t kAmpleBytesPerS = 10'000'000;
  const bool thin =
      scenario.bandwidth_bytes_per_s != 0 && scenario.bandwidth_bytes_per_s < kAmpleBytesPerS;
  active_ = scenario.loss.value == 0 && scenario.cpu.scale_percent <= 100 && !thin;
  if (!active_) Exempt("packet loss, slow processors or little bandwidth");
  world_.Begin(&probe());
  settled_at_ = Instant{} + Seconds(5);
}

bool Promptness::IsHealthy() const {
  if (world_.degraded() || !world_.all_have_leases() || exchanges_ > world_.timeout() / 2) {
    return false;
  }
  for (NodeIndex node{0}; node.value < probe().node_count(); ++node.value) {
    if (!probe().live(node)) continue;
    if (!probe().state_ok(node) || !probe().sync_quorum(node).empty() ||
        probe().options(node).node_timeout != world_.timeout()) {
      return false;
    }
  }
  const Assessment world = world_.Assess();
  return world.complete && world.has_majority && world.group.size() == LiveNodes(probe());
}

// ---- Changes of the world ----

void Promptness::Interrupt(Instant at, Duration settling) {
  CheckDeadlines(at);
  stop_.reset();
  orders_.clear();
  calm_until_ = std::min(calm_until_, at);
  settled_at_ = std::max(settled_at_, at + settling);
}

void Promptness::OnIncident(Instant at, const Incident& incident) {
  if (!active_) return;
  const TimelineItem& item = *incident.item;
  const bool was_calm = at <= calm_until_;
  world_.OnIncident(at, incident);
  if (item.Is(ActionKind::kFailover) && item.mode != "takeover") {
    NoteOrder(at, incident);
  } else {
    // A link fault has its effect when it ends.
    Interrupt(at, incident.sides.empty() ? world_.timeout() * 3 + Seconds(2) : Duration{});
  }
  calm_until_ = Instant{kLongAgo};
  if (!StopsProcess(item) || incident.victims.empty()) return;
  was_calm ? BeginStop(at, incident)
           : Exempt(at, incident.victims.front(), "the cluster was not calm");
}

void Promptness::OnIncidentEnd(Instant at, const Incident& incident) {
  if (!active_) return;
  world_.OnIncidentEnd(at, incident);
  // TCP's backoff is at most as long as the fault was, or ends with the link.
  const Duration longest = world_.timeout() * 3;
  const bool brief = incident.cut != nullptr;
  Interrupt(at, (brief ? std::min((at - incident.at) * 2, longest) : longest) + Seconds(1));
  calm_until_ = Instant{kLongAgo};
}

void Promptness::OnCommand(Instant at, NodeIndex node, std::span<const std::string> arguments) {
  if (!active_) return;
  Instant& until = hindered_until_[node];
  if (IsCommand(arguments, "client pause") && arguments.size() > 2) {
    const int64_t ms = std::min<int64_t>(ParseInteger(arguments[2]).value_or(0), INT32_MAX);
    until = std::max(until, at + Millis(ms) + world_.timeout() * 3);
  }
  // These may change how the process replicates for as long as it runs.
  for (const char* lasting : {"config set", "acl setuser", "acl deluser", "acl load", "debug"}) {
    if (IsCommand(arguments, lasting)) until = kNever;
  }
}

void Promptness::OnProgress(Instant at, const Incident& /*incident*/) {
  if (!active_) return;
  world_.OnProgress(at);
  Interrupt(at, world_.timeout() * 3 + Seconds(2));
}

void Promptness::OnProcess(Instant at, NodeIndex node, ProcessChange change) {
  if (!active_) return;
  world_.OnProcess(at, node, change);
  if (change == ProcessChange::kStarted) hindered_until_.erase(node);
  Interrupt(at, world_.timeout() * 3 + Seconds(2));
}

void Promptness::OnSecond(Instant at) {
  if (!active_) return;
  world_.OnSecond(at);
  CheckDeadlines(at);
  if (calm_until_ == kNever) JudgeSaves(at);
  const Duration timeout = world_.timeout();
  const bool unchanged = at - world_.changed_at() > timeout * 4 + Seconds(2);
  if (unchanged && std::exchange(judged_change_, world_.changed_at()) != world_.changed_at()) {
    JudgeSuspicions(at);
  }
  if (!unchanged || at - views_changed_at_ <= timeout * 3) {
    calm_until_ = Instant{kLongAgo};
  } else if (calm_until_ != kNever && IsHealthy()) {
    calm_until_ = kNever;
    calm_nodes_ = LiveNodes(probe());
    calm_saves_.clear();
  }
}

void Promptness::OnSave(Instant /*at*/, NodeIndex node) {
  if (active_ && calm_until_ == kNever) ++calm_saves_[node];
}

// A few saves may follow from timers, such as that of a blacklist entry.
void Promptness::JudgeSaves(Instant at) {
  constexpr int kMostSaves = 10;
  for (const auto& [node, saves] : calm_saves_) {
    if (saves < kMostSaves) continue;
    Report(at, node, NodeText(node) + " keeps saving nodes.conf in a calm cluster");
    return calm_saves_.clear();
  }
}

// Reports last for 2 T, and a FAIL that they cause for another 2 T.
void Promptness::JudgeSuspicions(Instant at) {
  if (world_.changed_at() == Instant{} || world_.degraded() || exchanges_ > world_.timeout() / 2) {
    return;
  }
  const std::vector<NodeIndex> group = world_.Assess().group;
  for (const NodeIndex node : group) {
    for (const NodeIndex peer : group) {
      const NodeKey key = probe().peers(peer)->myself();
      if (!probe().peers(node)->Has(key, flag::kPfail | flag::kFail)) continue;
      return Report(at, node,
                    absl::StrCat(NodeText(node), " still suspects ", NodeText(peer),
                                 "; all faults ended by ", TimeText(world_.changed_at())));
    }
  }
  Pass();
}

// ---- Planned failovers ----

void Promptness::NoteOrder(Instant at, const Incident& incident) {
  CheckDeadlines(at);
  stop_.reset();
  const bool healthy = at >= settled_at_ && incident.refusals.empty() && IsHealthy();
  const Duration lag = probe().scenario()->replication.lag;
  for (const NodeIndex replica : incident.victims) {
    const NodeIndex primary = PrimaryOf(probe(), replica);
    if (primary == NodeIndex{}) continue;
    const Duration limit = probe().options(replica).manual_failover_timeout;
    const Instant busy_until = std::exchange(busy_until_[primary], at + limit * 2);
    orders_.erase(primary);
    if (at < std::max(hindered_until_[primary], hindered_until_[replica])) {
      Exempt(at, replica, "a command may delay replication");
    } else if (healthy && at > busy_until && limit > (exchanges_ + lag + Seconds(1)) * 2 &&
               world_.IsInSync(replica, at)) {
      orders_[primary] = replica;
    } else {
      Exempt(at, replica, "a planned failover may not have enough time");
    }
  }
}

void Promptness::OnEvent(Instant at, NodeIndex node, const Event& event) {
  if (!active_) return;
  world_.OnEvent(at, node, event);
  if (ChangesViews(event.type)) {
    views_changed_at_ = at;
    calm_until_ = std::min(calm_until_, at);
  }
  if (event.type == EventType::kVoteRefused && world_.all_have_leases() &&
      static_cast<VoteRefusal>(event.value) == VoteRefusal::kNoLink) {
    Report(at, node, NodeText(node) + " grants a vote and does not send it");
  }
  const bool timed_out = event.type == EventType::kManualFailoverTimedOut;
  if (timed_out || event.type == EventType::kPromoted || event.type == EventType::kBecameReplica) {
    const auto is_ordered = [node](const auto& order) { return order.second == node; };
    const bool ordered = std::erase_if(orders_, is_ordered) != 0;
    if (ordered && timed_out) {
      Report(at, node, "a planned failover timed out in a healthy cluster; " + NodeText(node));
    } else if (ordered) {
      Pass();
    }
  }
  CheckDeadlines(at);
  if (stop_) JudgeAfterStop(at, node, event);
}

// ---- Stopped nodes ----

size_t Promptness::LiveReplicasOf(NodeIndex primary) const {
  size_t count = 0;
  for (NodeIndex node{0}; node.value < probe().node_count(); ++node.value) {
    if (probe().live(node) && PrimaryOf(probe(), node) == primary) ++count;
  }
  return count;
}

void Promptness::BeginStop(Instant at, const Incident& incident) {
  const Assessment world = world_.Assess();
  const bool all_ran = world.group.size() + incident.victims.size() == calm_nodes_;
  if (!world.has_majority || !all_ran)
    return Exempt(at, incident.victims.front(), "no majority is left, or a node was not running");
  const ClusterOptions& options = probe().options(world.owners.front());
  if (options.dead_node_timeout.us != 0) return;
  const Duration timeout = world_.timeout();
  stop_ = Stop{at, incident.victims};
  for (const NodeIndex victim : incident.victims) {
    stop_->detections[victim] = {at + timeout * 2 + Seconds(1) + exchanges_, world.group.size()};
  }
  // T begins with a refused connection, or when the renewal of a lease is overdue.
  const TimelineItem& item = *incident.item;
  const bool vanishes = item.pod.address != PodSpec::Address::kSame;
  const bool refuses = item.fault == FaultKind::kKill && !vanishes;
  const Duration noticed = refuses ? Duration{} : std::min(timeout / 2, Seconds(2)) + Millis(700);
  const Instant detected = at + noticed + timeout + Millis(300) + exchanges_;
  const bool uncontested = std::ranges::all_of(
      world.replacements, [this](const auto& one) { return LiveReplicasOf(one.owner) == 1; });
  const bool simple = uncontested && calm_nodes_ == probe().node_count() &&
                      incident.victims.size() == world.replacements.size();
  const Duration rounds = ElectionDelay(options) * 2 * (std::ssize(incident.primaries) + 5);
  for (const auto& [owner, replica] : world.replacements) {
    stop_->detections[owner].at = detected;
    stop_->promotions[owner] = {detected + (simple ? Millis(100) : rounds + Seconds(1)), 1};
  }
  const bool ranks_are_apart = exchanges_ + Millis(100) < ElectionDelay(options);
  const bool one_each = (simple && refuses) || (ranks_are_apart && incident.victims.size() == 1);
  if (one_each && incident.primaries.size() == world.replacements.size()) {
    stop_->elections_left = world.replacements.size();
  }
}

void Promptness::JudgeAfterStop(Instant at, NodeIndex node, const Event& event) {
  const NodeIndex subject = probe().IndexOf(event.subject);
  const auto count = [this, subject](std::map<NodeIndex, Deadline>* deadlines) {
    const auto found = deadlines->find(subject);
    if (found == deadlines->end() || --found->second.missing != 0) return;
    deadlines->erase(found);
    Pass();
  };
  switch (event.type) {
    case EventType::kFailSet:
      if (subject != NodeIndex{} && probe().live(subject)) {
        return ReportStop(at, node, "marks the running " + NodeText(subject) + " FAIL");
      }
      if (stop_->detections.contains(subject) && at - stop_->at < world_.timeout() * 2 / 5) {
        return ReportStop(at, node, "marks " + NodeText(subject) + " FAIL too early");
      }
      return count(&stop_->detections);
    case EventType::kPromoted:
      return count(&stop_->promotions);
    case EventType::kElectionStarted:
      // An operator's command is reported only after its effects.
      if (event.value != 0) return;
      if (!stop_->elections_left || (*stop_->elections_left)-- != 0) return;
      return ReportStop(at, node, "starts a needless election");
    case EventType::kReplicaMigrated:
      return JudgeMigration(at, node, event);
    default:
      return;
  }
}

void Promptness::JudgeMigration(Instant at, NodeIndex node, const Event& event) {
  // The node counts a stopped sibling until it suspects it.
  const PeerTable& peers = *probe().peers(node);
  size_t staying = LiveReplicasOf(probe().IndexOf(event.other));
  peers.ForEachReplica(event.other, [&](NodeKey key) {
    const NodeIndex sibling = probe().IndexOf(key);
    const bool stopped = sibling != NodeIndex{} && !probe().live(sibling);
    if (stopped && !peers.Has(key, flag::kPfail | flag::kFail)) ++staying;
  });
  if (at - stop_->at < world_.timeout() / 2 + kMigrationDelay) {
    ReportStop(at, node, "migrates to another primary too early");
  } else if (LiveReplicasOf(probe().IndexOf(event.subject)) > 1) {
    ReportStop(at, node, "migrates to a primary that has a replica");
  } else if (std::cmp_less(staying, probe().options(node).migration_barrier)) {
    ReportStop(at, node, "migrates in spite of cluster-migration-barrier");
  }
}

void Promptness::CheckDeadlines(Instant now) {
  if (!stop_) return;
  for (const auto& [victim, deadline] : stop_->detections) {
    if (now > deadline.at) return ReportStop(deadline.at, victim, "is not marked FAIL in time");
  }
  for (const auto& [victim, deadline] : stop_->promotions) {
    if (now > deadline.at) return ReportStop(deadline.at, victim, "is not replaced in time");
  }
}

void Promptness::ReportStop(Instant at, NodeIndex node, const std::string& text) {
  Report(at, node,
         absl::StrCat(NodeText(node), " ", text, "; the cluster was calm until ",
                      TimeText(stop_->at)));
  stop_.reset();
}

}  // namespace gossamer::sim
