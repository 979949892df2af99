#include "sim/model/timeline/pods.h"

#include <algorithm>
#include <utility>

#include "sim/clients/node_config.h"
#include "sim/clients/operators.h"

namespace gossamer::sim {
namespace {

using reconcile::PodRequest;

// As in tools/kubernetes/chart/templates/shards.yaml, with dnsCacheSeconds=0.
constexpr Duration kHandoverTimeout = Seconds(60);
constexpr int64_t kNodeTimeoutsForFailover = 3;
constexpr Duration kGracePeriod = Seconds(300);
// The kubelet's back-off, after a first restart that is immediate.
constexpr Duration kFirstBackoff = Seconds(10);
constexpr Duration kLongestBackoff = Seconds(300);
constexpr Duration kLongestHealingPause = Millis(500);

PodSpec AtNewAddress() {
  PodSpec pod;
  pod.address = PodSpec::Address::kNew;
  return pod;
}

}  // namespace

// ---- PodAgent ----

PodAgent::PodAgent(NodeIndex node, reconcile::Wanted wanted, bool supervises,
                   const WorkloadSpec& workload, const RunContext& run, HostAccess* cluster)
    : node_(node),
      wanted_(std::move(wanted)),
      supervises_(supervises),
      workload_(workload),
      run_(run),
      cluster_(*cluster),
      volume_(node, cluster) {
  wanted_.goal = reconcile::Goal::kHeal;
  wanted_.self = PodAddress(cluster_, node);
  // The process that runs gets the markers that its start would have left.
  for (const reconcile::FileChange& marker :
       PlanStart(ReadSetup(), {}, reconcile::Suspects::kKeep).changes)
    volume_.Apply(marker);
  Restart();
  created_at_ = Instant{kLongAgo};
}

PodAgent::~PodAgent() = default;

void PodAgent::Restart() {
  const Duration timeout = cluster_.HostOf(node_).options.node_timeout * kNodeTimeoutsForFailover;
  // An agent that only heals cannot prepare a start, so it must not restart its server.
  pod_ = std::make_unique<reconcile::Pod>(
      wanted_, reconcile::PodOptions{timeout, kHandoverTimeout}, [this](const auto& setup) {
        return supervises_ ? volume_.Read(setup) : reconcile::Volume();
      });
  pod_->SetServer(ReadSetup());
  pod_->ConfirmName();
  client_ = std::make_unique<ReconcileClient>(node_.value, run_, &cluster_);
  phase_ = Phase::kPausing;
  created_at_ = resume_at_ = cluster_.now();
  action_ = {.why_not_ready = missing_ = "nothing has been observed"};
}

void PodAgent::SetMembers(const reconcile::Wanted& wanted) {
  wanted_.shards = wanted.shards;
  pod_->SetShards(wanted.shards);
}

reconcile::ServerSetup PodAgent::ReadSetup() const {
  const Host& host = cluster_.HostOf(node_);
  WorkloadSpec edited = workload_;
  for (const auto& [name, value] : host.edited_directives) edited.server[name] = value;
  const server::ServerConfig config = NodeConfig(edited, host.options, host.rules);
  std::string text = "repl-diskless-sync-delay " + std::to_string(config.sync_delay_s) + "\n";
  for (const auto& [name, value] : edited.server) text += name + " " + value + "\n";
  text += config.save_points.empty() ? "save \"\"\n" : "save 1 1\n";
  text += config.append_only ? "appendonly yes\n" : "appendonly no\n";
  return reconcile::ServerSetup::Parse(host.rules.name == "gossamer" ? "gossamer-server" : "",
                                       text);
}

PodRequest PodAgent::ReadRequest() const {
  if (!supervises_) return PodRequest::kNone;
  if (cluster_.AwaitsStop(node_)) return PodRequest::kStop;
  return cluster_.AwaitsStart(node_) ? PodRequest::kStart : PodRequest::kNone;
}

void PodAgent::OnStart(bool with_disk, bool is_new_pod) {
  if (!with_disk) volume_.Clear();
  if (is_new_pod || pod_->phase() == reconcile::Pod::Phase::kStopped) Restart();
  pod_->SetServer(ReadSetup());
  Continue();
}

std::string PodAgent::WhyNotHealed() {
  std::string why = action_.why_not_ready;
  if (why.empty()) {
    for (const auto& [id, entry] : client_->observed().nodes.at(wanted_.self)->table) {
      if (entry.down || (entry.hostname == wanted_.self.host && entry.silent))
        why = "it knows a node that is down";
    }
  }
  return why.empty() ? why : wanted_.self.Text() + ": " + why;
}

void PodAgent::Decide() {
  if (!pod_->observes()) client_->observed() = {};
  action_ = pod_->Decide(client_->observed(), cluster_.now());
  const reconcile::Step& step = action_.step;
  missing_ = step.kind == reconcile::Step::Kind::kDone ? WhyNotHealed()
                                                       : step.text.substr(0, step.text.find('\n'));
  for (const reconcile::FileChange& change : action_.changes) volume_.Apply(change);
  client_->BeginStep(step, action_.deadline);
}

void PodAgent::Grant() {
  if (action_.granted == PodRequest::kNone || action_.granted != ReadRequest()) return;
  std::map<std::string, std::string> directives;
  for (const std::string& line : action_.directives)
    directives[line.substr(0, line.find(' '))] = line.substr(line.find(' ') + 1);
  request_ = PodRequest::kNone;
  cluster_.Proceed(node_, std::move(directives));
}

void PodAgent::Continue() {
  const bool is_present = (*cluster_.view().nodes)[node_.value].present;
  if (!is_present || cluster_.HostOf(node_).lost) {
    if (phase_ != Phase::kPausing || is_ready()) Restart();
    missing_ = wanted_.self.Text() + " is down";
    return;
  }
  if (phase_ == Phase::kPausing) {
    if (cluster_.now() < resume_at_ && ReadRequest() == request_) return;
    request_ = ReadRequest();
    pod_->Begin(request_, cluster_.now());
    phase_ = Phase::kObserving;
  }
  if (phase_ == Phase::kObserving) {
    if (pod_->observes() && !client_->Observe(pod_->wanted(), pod_->memory())) return;
    phase_ = Phase::kPausing;
    // The decision to start must not reach the files of a process that has been killed meanwhile.
    if (request_ == PodRequest::kStart && ReadRequest() != request_) return;
    Decide();
    phase_ = Phase::kActing;
  }
  const std::optional<std::string> error = client_->ContinueStep(pod_->wanted());
  if (!error) return;
  if (!error->empty()) missing_ += " (" + *error + ")";
  phase_ = Phase::kPausing;
  resume_at_ = cluster_.now() +
               (supervises_ ? action_.pause : std::min(action_.pause, kLongestHealingPause));
  Grant();
}

// ---- Pods ----

PodAgent* Pods::Supervise(NodeIndex node, const reconcile::Wanted& wanted) {
  if (pods_.empty())
    cluster_.operators()->streams().scheduler().At(cluster_.now(), [this] { Poll(); });
  cluster_.Supervise(node, this);
  std::unique_ptr<PodAgent>& agent = pods_[node.value].agent;
  if (agent == nullptr)
    agent = std::make_unique<PodAgent>(node, wanted, true, workload_, run_, &cluster_);
  agent->SetMembers(wanted);
  return agent.get();
}

std::unique_ptr<PodAgent> Pods::NewHealingAgent(NodeIndex node,
                                                const reconcile::Wanted& wanted) const {
  return std::make_unique<PodAgent>(node, wanted, false, workload_, run_, &cluster_);
}

void Pods::OnStart(NodeIndex node, bool with_disk, bool is_new_pod) {
  Pod& pod = pods_.at(node.value);
  is_new_pod = is_new_pod || pod.kill_at.has_value();
  pod.kill_at = pod.restart_at = std::nullopt;
  if (is_new_pod) pod.backoff = {};
  pod.agent->OnStart(with_disk, is_new_pod);
}

void Pods::Describe(Instant began, reconcile::Observation* observed) const {
  for (const auto& [node, pod] : pods_) {
    absl::StatusOr<reconcile::PodStatus>& status = observed->pods[PodAddress(cluster_, {node})];
    status = reconcile::PodStatus{pod.agent->created_at() <= began, pod.agent->is_ready()};
    if (pod.kill_at) status = absl::UnavailableError("it is terminating");
  }
}

void Pods::Evict(const reconcile::Address& pod) {
  for (auto& [node, one] : pods_) {
    if (PodAddress(cluster_, {node}) != pod) continue;
    one.kill_at = cluster_.now() + kGracePeriod;
    if (!cluster_.IsKeptDown({node})) cluster_.StopPod({node}, AtNewAddress());
  }
}

void Pods::RestartIfEnded(NodeIndex node, Pod* pod) {
  const Instant now = cluster_.now();
  if (pod->agent->is_ready()) pod->backoff = {};
  if (!(*cluster_.view().nodes)[node.value].present || cluster_.IsKeptDown(node)) return;
  const bool has_ended = cluster_.view().is_down(node.value);
  if (pod->kill_at) {
    if (has_ended || now >= *pod->kill_at) cluster_.StartPod(node, true, AtNewAddress());
    return;
  }
  if (!has_ended) return;
  if (!pod->restart_at) {
    pod->restart_at = now + pod->backoff;
    pod->backoff = std::clamp(pod->backoff * 2, kFirstBackoff, kLongestBackoff);
  }
  if (now >= *pod->restart_at) cluster_.StartPod(node, true, {});
}

void Pods::Poll() {
  for (auto& [node, pod] : pods_) {
    pod.agent->Continue();
    RestartIfEnded({node}, &pod);
  }
  cluster_.operators()->streams().scheduler().At(cluster_.now() + kReconcilePoll,
                                                 [this] { Poll(); });
}

}  // namespace gossamer::sim
