#include "core/reconcile/pod.h"

#include <algorithm>
#include <utility>

#include "core/base/check.h"
#include "core/cluster/text/nodes_conf.h"
#include "core/reconcile/survey.h"

namespace gossamer::reconcile {
namespace {

constexpr Duration kIdlePause = Seconds(3);
constexpr Duration kBusyPause = Seconds(1);
constexpr Duration kUrgentPause = Millis(250);
// A server that keeps failing is tried without its files again after so many starts.
constexpr int64_t kStartsPerTrial = 6;
// A single failed start may be a crash by chance.
constexpr int64_t kFailuresBeforeFailover = 2;

bool IsTransition(Pod::Phase from, Pod::Phase to) {
  using enum Pod::Phase;
  switch (to) {
    case kWaiting:
    case kHandingOver:
      return from != to;
    case kLoading:
      return from == kWaiting;
    case kServing:
      return from == kLoading || from == kWaiting;
    case kLingering:
      return from == kHandingOver;
    case kStopped:
      break;
  }
  return from == kLingering || from == kHandingOver;
}

// Returns the node's own line of nodes.conf if it has slots, and whether it has replicas.
std::pair<std::optional<NodesConfNode>, bool> FormerPrimary(const std::string& nodes_conf) {
  const absl::StatusOr<NodesConf> conf = ParseNodesConf(nodes_conf);
  if (!conf.ok() || conf->nodes[conf->myself()].slots.empty()) return {std::nullopt, false};
  const NodesConfNode& self = conf->nodes[conf->myself()];
  return {self,
          std::ranges::contains(conf->nodes, std::optional(self.name), &NodesConfNode::replicaof)};
}

// Returns another pod that serves the shard, and from which this one can get all of its data.
const Node* ServingPrimary(const Survey& survey) {
  const Shard* const shard = survey.ShardOf(survey.wanted().self.host);
  const Node* const owner = shard == nullptr ? nullptr : survey.OwnerOf(*shard);
  const bool serves = owner != nullptr && owner->address != survey.wanted().self &&
                      owner->Field("cluster_state") == "ok" && !owner->holds_full_syncs() &&
                      survey.WhyNotInSync(*owner).empty();
  return serves ? owner : nullptr;
}

// Until a node has learned the host name of a primary, it redirects clients to `?`.
bool KnowsAllNames(const Node& node) {
  return node.Field("cluster-preferred-endpoint-type") != "hostname" ||
         std::ranges::all_of(node.table, [](const auto& line) {
           return line.second.slots.empty() || !line.second.hostname.empty();
         });
}

}  // namespace

Pod::Pod(Wanted wanted, PodOptions options, ReadVolume read_volume)
    : wanted_(std::move(wanted)),
      options_(std::move(options)),
      read_volume_(std::move(read_volume)),
      passwords_(options_.known_passwords) {}

void Pod::Enter(Phase phase) {
  GOSSAMER_CHECK(IsTransition(phase_, phase));
  phase_ = phase;
}

void Pod::Begin(PodRequest request, Instant now) {
  const bool stops = phase_ == Phase::kHandingOver || phase_ == Phase::kLingering;
  if (request == PodRequest::kStart && phase_ != Phase::kWaiting) {
    BeginStart(now);
  } else if (request == PodRequest::kStop && !stops) {
    deadline_ = now + options_.handover_timeout;
    Enter(Phase::kHandingOver);
  } else if (request == PodRequest::kNone && (stops || phase_ == Phase::kWaiting)) {
    // The container has given up waiting.
    Enter(stops ? Phase::kStopped : Phase::kServing);
  }
  ++memory_.rounds;
  const bool waits = phase_ == Phase::kWaiting;
  const bool heals = phase_ == Phase::kServing || phase_ == Phase::kLoading;
  wanted_.goal = waits ? Goal::kStart : heals ? Goal::kHeal : Goal::kStop;
  wanted_.is_last_attempt = (waits || phase_ == Phase::kHandingOver) && now >= deadline_;
  wanted_.watched = passwords_.unsettled();
  const bool is_clear = obstacle_ == Obstacle::kNone && suspicion_ != Suspicion::kFiles;
  observes_ =
      waits ? !is_clear && obstacle_ != Obstacle::kUnrecordedCrash : phase_ != Phase::kStopped;
}

// ---- Starting ----

void Pod::BeginStart(Instant now) {
  using enum Suspicion;
  const Volume volume = read_volume_(setup_);
  const bool has_failed = phase_ == Phase::kLoading;
  const bool has_lost_identity = HasLostIdentity(setup_, volume);
  failed_starts_ = has_failed ? failed_starts_ + 1 : 0;
  // The start without the files may have failed by chance.
  if (suspicion_ == kOther && failed_starts_ % kStartsPerTrial == 0) suspicion_ = kNone;
  if (has_failed && suspicion_ == kSetAside) suspicion_ = kRefuted;
  if (suspicion_ == kNone && (has_failed || has_lost_identity)) suspicion_ = kFiles;
  if (suspicion_ == kFiles && !CanSetAside(setup_, volume)) suspicion_ = kNone;

  const LastRun last(setup_, volume);
  const bool has_mates = std::ranges::any_of(wanted_.shards, [this](const Shard& shard) {
    return shard.size() > 1 && std::ranges::contains(shard, wanted_.self);
  });
  const bool has_replicas = FormerPrimary(volume.TextOf(setup_.nodes_conf)).second;
  obstacle_ = Obstacle::kNone;
  if (suspicion_ == kFiles && has_lost_identity && has_mates) {
    obstacle_ = Obstacle::kLostIdentity;
  } else if (suspicion_ == kFiles && has_replicas && failed_starts_ >= kFailuresBeforeFailover) {
    obstacle_ = Obstacle::kUnloadableFiles;
  } else if (has_replicas && last.may_lack_writes && options_.failover_timeout.us > 0) {
    obstacle_ = last.lacks_writes ? Obstacle::kUnrecordedCrash : Obstacle::kEmptyLog;
  }
  deadline_ = now + options_.failover_timeout;
  was_ready_ = false;
  Enter(Phase::kWaiting);
}

// Returns kWait for as long as the obstacle lasts. The start follows any other step.
Step Pod::AwaitReplacement(const Survey& survey) const {
  switch (obstacle_) {
    case Obstacle::kLostIdentity:
      return Wait("nodes.conf is lost, and no other pod serves the shard");
    case Obstacle::kUnloadableFiles:
      return (wanted_.is_last_attempt ? ReplaceUnloadablePrimary(survey) : std::nullopt)
          .value_or(Wait("the server does not load its files, and no replica has taken over"));
    case Obstacle::kEmptyLog:
      if (Step step = AwaitSuccessor(survey); step.kind == Step::Kind::kDone) return step;
      // No replica is known to be ahead of an append-only file.
      return Wait("the append-only file has no commands, and no replica has taken over");
    case Obstacle::kCrash:
      return AwaitSuccessor(survey);
    case Obstacle::kUnrecordedCrash:
    case Obstacle::kNone:
      break;
  }
  return {};
}

PodAction Pod::DecideStart(const Observation& observed) {
  const Volume volume = read_volume_(setup_);
  wanted_.snapshot = LastRun(setup_, volume).snapshot;
  PodAction action{.why_not_ready = "its server has not started"};
  if (obstacle_ == Obstacle::kUnrecordedCrash) {
    obstacle_ = Obstacle::kCrash;
    // After a second crash, an absent replica still has to be compared with the first snapshot.
    if (!CrashOffsetOf(volume))
      action.changes = {WriteCrashOffset(wanted_.snapshot.value_or(SavedSnapshot()).offset)};
    action.step = Wait("the last run ended without saving: a replica has " +
                       std::to_string(options_.failover_timeout.ms() / 1000) + " s to take over");
    return action;
  }
  action.pause = kUrgentPause;
  const Survey survey(wanted_, observed, memory_);
  const Node* const primary = suspicion_ == Suspicion::kFiles ? ServingPrimary(survey) : nullptr;
  const std::optional<NodesConfNode> former = FormerPrimary(volume.TextOf(setup_.nodes_conf)).first;
  const bool sets_aside =
      primary != nullptr && (!former || former->config_epoch.value < primary->self.epoch);
  if (!sets_aside) action.step = AwaitReplacement(survey);
  if (action.step.kind == Step::Kind::kWait) {
    if (!wanted_.is_last_attempt) return action;
    action.step.text = "timed out: " + action.step.text;
  }
  GrantStart(volume, sets_aside, &action);
  // The files of a former primary never return, since its next sync would overwrite writes that
  // only they may have.
  if (sets_aside && former) suspicion_ = Suspicion::kOther;
  return action;
}

void Pod::GrantStart(const Volume& volume, bool sets_aside, PodAction* action) {
  Suspects suspects = Suspects::kKeep;
  if (sets_aside) {
    suspects = Suspects::kSetAside;
    suspicion_ = Suspicion::kSetAside;
  } else if (suspicion_ == Suspicion::kRefuted) {
    suspects = Suspects::kRestore;
    suspicion_ = Suspicion::kOther;
  }
  StartPlan plan = PlanStart(setup_, volume, suspects);
  action->changes = std::move(plan.changes);
  action->directives = std::move(plan.directives);
  action->step.text += (action->step.text.empty() || plan.text.empty() ? "" : "\n") + plan.text;
  action->granted = PodRequest::kStart;
  may_have_crash_marker_ = true;
  Enter(Phase::kLoading);
}

// ---- Serving ----

void Pod::TrackCrash(const Node& self, PodAction* action) {
  wanted_.sync_settings = setup_.sync_settings;
  if (self.holds_full_syncs()) {
    wanted_.crash_offset = CrashOffsetOf(read_volume_(setup_));
  } else if (std::exchange(may_have_crash_marker_, false)) {
    action->changes = {RemoveCrashOffset()};
  }
}

// A former member that has keys but knows no other node has started without its nodes.conf.
std::optional<Step> Pod::RestartWithoutStrayData(const Survey& survey) {
  const Node* const self = survey.At(wanted_.self);
  if (self == nullptr || !self->has_keys || self->table.size() > 1 ||
      self->Field("cluster_state") == "ok" || !WasMember(survey, *self) ||
      ServingPrimary(survey) == nullptr || !CanSetAside(setup_, read_volume_(setup_)))
    return std::nullopt;
  suspicion_ = Suspicion::kFiles;
  Step step = Send(*self, "restarts, to set its files aside", {"SHUTDOWN", "NOSAVE"});
  step.commands[0].kind = Command::Kind::kShutDown;
  return step;
}

PodAction Pod::DecideService(const Observation& observed) {
  const absl::StatusOr<Node>& self = observed.nodes.at(wanted_.self);
  PodAction action{.why_not_ready = WhyNotReady(wanted_, observed, name_is_current_),
                   .is_unresponsive = IsStuck(self.status())};
  if (self.ok()) {
    if (phase_ == Phase::kLoading) Enter(Phase::kServing);
    suspicion_ = Suspicion::kNone;
    TrackCrash(*self, &action);
    // Later, one missing name must not take all pods out of the Service.
    if (action.why_not_ready.empty() && !was_ready_ && !KnowsAllNames(*self))
      action.why_not_ready = "it has not learned the host name of every primary";
  }
  was_ready_ = was_ready_ || action.why_not_ready.empty();
  const Survey survey(wanted_, observed, memory_);
  MaybeStep step = RestartWithoutStrayData(survey);
  if (!step) step = HealSelf(survey);
  Combine(passwords_.Next(survey), &step);
  action.step = step.value_or(Step());
  const bool is_idle = action.why_not_ready.empty() && !step && passwords_.unsettled().empty();
  action.pause = phase_ == Phase::kLoading ? kUrgentPause : is_idle ? kIdlePause : kBusyPause;
  return action;
}

// ---- Stopping ----

PodAction Pod::DecideStop(const Observation& observed, Instant now) {
  const Survey survey(wanted_, observed, memory_);
  PodAction action{.why_not_ready = "its pod is terminating", .step = StepDown(survey)};
  const bool is_done = action.step.kind == Step::Kind::kDone;
  if (phase_ == Phase::kLingering) {
    // A failover that was already under way may promote this node while it lingers.
    if (!is_done && now < deadline_) {
      Enter(Phase::kHandingOver);
    } else {
      if (const Node* self = survey.At(wanted_.self))
        action.changes = PlanStop(setup_, read_volume_(setup_), *self);
      action.step = {};
      action.granted = PodRequest::kStop;
      Enter(Phase::kStopped);
      return action;
    }
  }
  // A large slot must not take the time of the last attempt.
  if (action.step.migration) action.deadline = deadline_;
  action.pause = kUrgentPause;
  if (!is_done && !wanted_.is_last_attempt) return action;
  if (action.step.kind == Step::Kind::kWait) action.step.text = "timed out: " + action.step.text;
  action.pause = wanted_.linger;
  Enter(Phase::kLingering);
  return action;
}

PodAction Pod::Decide(const Observation& observed, Instant now) {
  const Phase before = phase_;
  PodAction action;
  if (before == Phase::kWaiting) {
    action = DecideStart(observed);
  } else if (before == Phase::kServing || before == Phase::kLoading) {
    action = DecideService(observed);
  } else if (before == Phase::kStopped) {
    action = {.why_not_ready = "its pod is terminating", .pause = kIdlePause};
  } else {
    action = DecideStop(observed, now);
  }
  GOSSAMER_CHECK(!action.why_not_ready.empty() || phase_ == Phase::kServing);
  GOSSAMER_CHECK((action.granted == PodRequest::kStart) ==
                 (before == Phase::kWaiting && phase_ == Phase::kLoading));
  GOSSAMER_CHECK((action.granted == PodRequest::kStop) ==
                 (before == Phase::kLingering && phase_ == Phase::kStopped));
  // The files of a server that may run are never touched.
  for (const FileChange& change : action.changes) {
    const bool moves = change.kind >= FileChange::Kind::kRename;
    GOSSAMER_CHECK(!moves || action.granted == PodRequest::kStart);
  }
  return action;
}

}  // namespace gossamer::reconcile
