#include "sim/model/timeline/reconciliation.h"

#include <algorithm>
#include <map>
#include <string>
#include <utility>

#include "core/reconcile/job.h"
#include "sim/model/timeline/pods.h"

namespace gossamer::sim {
namespace {

// The agents have finished when all of them have been idle through a whole round.
constexpr Duration kHealingIdleTime = Millis(1500);
constexpr Duration kSupervisingIdleTime = Millis(3500);

reconcile::Wanted WantedBy(const Incident& incident, const HostAccess& cluster) {
  const std::string& mode = incident.item->mode;
  reconcile::Wanted wanted;
  wanted.accepts_loss = mode == "recover";
  wanted.restarts_pods = mode == "upgrade";
  const bool applies = mode == "apply" || wanted.accepts_loss || wanted.restarts_pods;
  wanted.goal = mode == "retire" ? reconcile::Goal::kRetire
                : applies        ? reconcile::Goal::kApply
                                 : reconcile::Goal::kHeal;
  // A node that has lost its volume meanwhile is unknown to the cluster.
  wanted.skips_unknown_nodes = true;
  wanted.rebalances = wanted.atomic_migration = true;
  wanted.recreates_lost_shards = mode == "recreate";
  wanted.linger = Seconds(1);
  std::map<int64_t, reconcile::Shard> shards;
  for (const NodeInfo& info : *cluster.view().nodes) {
    if (!info.present) continue;
    const bool is_target = std::ranges::count(incident.victims, info.index) > 0;
    const reconcile::Address address = PodAddress(cluster, info.index);
    if (wanted.goal != reconcile::Goal::kRetire) {
      if (is_target) shards[info.shard].push_back(address);
    } else if (is_target) {
      wanted.leaving.push_back(address.Text());
    } else if (!wanted.seed) {
      wanted.seed = address;
    }
  }
  for (auto& [number, shard] : shards) wanted.shards.push_back(std::move(shard));
  return wanted;
}

}  // namespace

// Hosts a reconcile::Job outside the nodes' machines. It cannot read the release, so only its
// claims on the servers keep it apart from other jobs.
class Reconciliation::JobProcess {
 public:
  JobProcess(reconcile::Wanted wanted, const RunContext& run, HostAccess* cluster, Pods* pods)
      : cluster_(*cluster),
        pods_(*pods),
        number_(wanted.accepts_loss ? 0 : pods->BeginJob()),
        began_(cluster->now()),
        client_(kNoServer, run, cluster),
        job_(NewJob(std::move(wanted))) {}

  // Returns what is left to do, or an empty string.
  const std::string& missing() const { return missing_; }
  const reconcile::Step& step() const { return step_; }

  void Continue() {
    if (cluster_.now() < resume_at_) return;
    if (!is_acting_) {
      if (!client_.Observe(job_->wanted(), job_->progress().memory())) return;
      Decide();
    }
    const std::optional<std::string> error = client_.ContinueStep(job_->wanted());
    is_acting_ = !error;
    if (is_acting_) return;
    if (!error->empty()) missing_ += " (" + *error + ")";
    const bool lingers = step_.kind == reconcile::Step::Kind::kLinger;
    resume_at_ = cluster_.now() + (lingers ? job_->wanted().linger : job_->progress().pause());
  }

 private:
  // The item's timeout comes before the job's patience.
  std::unique_ptr<reconcile::Job> NewJob(reconcile::Wanted wanted) const {
    constexpr uint64_t kJobsPerMs = 1000;
    const uint64_t order = static_cast<uint64_t>(cluster_.now().us / 1000) * kJobsPerMs + number_;
    return std::make_unique<reconcile::Job>(
        std::move(wanted), reconcile::JobOptions{Seconds(86'400), order, "sim", "secret"});
  }

  void Decide() {
    using enum reconcile::Step::Kind;
    if (job_->wanted().restarts_pods) pods_.Describe(began_, &client_.observed());
    step_ = job_->Next(client_.observed(), cluster_.now());
    // Kubernetes starts the job again, and it goes on if the release still names it.
    if (job_->has_lost_claim()) {
      step_.kind = pods_.latest_job() == number_ ? kWait : kSuperseded;
      job_ = NewJob(job_->wanted());
    }
    const bool has_ended = step_.kind == kDone || step_.kind == kSuperseded;
    missing_ = has_ended ? "" : step_.text.substr(0, step_.text.find('\n'));
    if (step_.kind == kEvictPod || step_.kind == kDeletePod) pods_.Evict(step_.pod);
    client_.BeginStep(step_);
  }

  HostAccess& cluster_;
  Pods& pods_;
  const uint64_t number_;
  const Instant began_;
  ReconcileClient client_;
  std::unique_ptr<reconcile::Job> job_;
  reconcile::Step step_;
  bool is_acting_ = false;
  Instant resume_at_;
  std::string missing_ = "nothing has been observed";
};

void Reconciliation::NameNodes(HostAccess* cluster) {
  for (const NodeInfo& info : *cluster->view().nodes) {
    if (!PodAddress(*cluster, info.index).host.empty()) continue;
    const std::string name = "node-" + std::to_string(info.index.value);
    cluster->Configure(info.index, {{"cluster-announce-hostname", name}});
  }
}

Reconciliation::Reconciliation(const RunContext& run, HostAccess* cluster, Pods* pods,
                               Incident* incident)
    : cluster_(*cluster), incident_(*incident), busy_at_(incident->at) {
  incident->progress.emplace();
  const reconcile::Wanted wanted = WantedBy(*incident, *cluster);
  const bool supervises = incident->item->mode == "pods" || wanted.restarts_pods;
  if (wanted.is_job() && !incident->victims.empty())
    job_ = std::make_unique<JobProcess>(wanted, run, cluster, pods);
  reconcile::Wanted members;
  members.shards = wanted.shards;
  members.linger = wanted.linger;
  for (const NodeIndex node : incident->victims) {
    const PodAgent* agent = nullptr;
    if (supervises) {
      agent = pods->Supervise(node, members);
    } else if (!wanted.is_job()) {
      agent = own_agents_.emplace_back(pods->NewHealingAgent(node, wanted)).get();
    }
    if (!wanted.is_job()) awaited_agents_.push_back(agent);
  }
  if (awaited_agents_.size() > 1) idle_time_ = supervises ? kSupervisingIdleTime : kHealingIdleTime;
}

Reconciliation::~Reconciliation() = default;

std::optional<Duration> Reconciliation::Continue() {
  using enum reconcile::Step::Kind;
  for (const auto& agent : own_agents_) agent->Continue();
  if (job_ != nullptr) job_->Continue();
  const reconcile::Step::Kind last = job_ != nullptr ? job_->step().kind : kDone;
  std::vector<std::string> missing;
  if (job_ != nullptr && !job_->missing().empty())
    missing.push_back("the cluster: " + job_->missing());
  for (const PodAgent* agent : awaited_agents_) {
    if (!agent->missing().empty()) missing.push_back("the cluster: " + agent->missing());
  }
  const Instant now = cluster_.now();
  if (!missing.empty()) busy_at_ = now;
  const bool done = missing.empty() && now - busy_at_ >= idle_time_;
  if (!done && last != kFail && now - incident_.at < incident_.item->timeout) return kReconcilePoll;
  incident_.refusals.insert(incident_.refusals.end(), missing.begin(), missing.end());
  incident_.progress = {
      .took = now - incident_.at,
      .gave_up = !missing.empty(),
      .awaits_operator = (job_ != nullptr && job_->step().awaits_operator) ||
                         std::ranges::any_of(awaited_agents_, &PodAgent::awaits_operator)};
  job_ = nullptr;
  awaited_agents_.clear();
  own_agents_.clear();
  if (!done || incident_.item->mode != "retire" || last == kSuperseded) return std::nullopt;
  for (const NodeIndex node : incident_.victims) {
    cluster_.Announce(node, Intervention::kRemove);
    cluster_.Remove(node);
  }
  return std::nullopt;
}

}  // namespace gossamer::sim
