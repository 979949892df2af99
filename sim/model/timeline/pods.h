// Pods plays the part of Kubernetes for the Helm chart: it runs an agent beside each of some nodes,
// lets them start and stop only as that agent says, restarts a process that has exited by itself,
// and evicts pods for a job.
//
// An agent shares the network and the fate of its node's machine. Thread safety: none.
#ifndef GOSSAMER_SIM_MODEL_TIMELINE_PODS_H_
#define GOSSAMER_SIM_MODEL_TIMELINE_PODS_H_

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/reconcile/pod.h"
#include "sim/model/timeline/pod_files.h"
#include "sim/model/timeline/reconcile_client.h"

namespace gossamer::sim {

// Hosts a reconcile::Pod, as `gossamer-reconcile agent` does.
class PodAgent {
 public:
  // `workload` and `cluster` outlive it. Unless it `supervises`, it only heals, and asks more often
  // than a real agent so that its action ends soon.
  PodAgent(NodeIndex node, reconcile::Wanted wanted, bool supervises, const WorkloadSpec& workload,
           const RunContext& run, HostAccess* cluster);
  ~PodAgent();

  void Continue();
  // The node waits to start. In a new pod, the agent begins again too.
  void OnStart(bool with_disk, bool is_new_pod);
  void SetMembers(const reconcile::Wanted& wanted);

  // Returns what is left to do, or an empty string.
  const std::string& missing() const { return missing_; }
  bool awaits_operator() const { return action_.step.awaits_operator; }
  bool is_ready() const { return action_.why_not_ready.empty(); }
  Instant created_at() const { return created_at_; }

 private:
  enum class Phase : uint8_t { kPausing, kObserving, kActing };

  void Restart();
  reconcile::ServerSetup ReadSetup() const;
  reconcile::PodRequest ReadRequest() const;
  std::string WhyNotHealed();
  void Decide();
  void Grant();

  const NodeIndex node_;
  reconcile::Wanted wanted_;
  const bool supervises_;
  const WorkloadSpec& workload_;
  const RunContext run_;
  HostAccess& cluster_;
  PodFiles volume_;
  std::unique_ptr<reconcile::Pod> pod_;
  std::unique_ptr<ReconcileClient> client_;
  Phase phase_ = Phase::kPausing;
  reconcile::PodRequest request_ = reconcile::PodRequest::kNone;  // of this round
  reconcile::PodAction action_;
  Instant resume_at_;
  Instant created_at_;
  std::string missing_;
};

class Pods final : public PodHooks {
 public:
  // `workload` and `cluster` outlive it, and it outlives the run.
  Pods(const WorkloadSpec& workload, const RunContext& run, HostAccess* cluster)
      : workload_(workload), run_(run), cluster_(*cluster) {}

  // Returns the agent of the node, which stays for the rest of the run.
  PodAgent* Supervise(NodeIndex node, const reconcile::Wanted& wanted);
  std::unique_ptr<PodAgent> NewHealingAgent(NodeIndex node, const reconcile::Wanted& wanted) const;

  // For a job that has begun at `began`, when all pods became outdated.
  void Describe(Instant began, reconcile::Observation* observed) const;
  void Evict(const reconcile::Address& pod);
  // Returns a rising number. Only the latest job is started again after a failure.
  uint64_t BeginJob() { return ++latest_job_; }
  uint64_t latest_job() const { return latest_job_; }

  void OnStart(NodeIndex node, bool with_disk, bool is_new_pod) override;

 private:
  struct Pod {
    std::unique_ptr<PodAgent> agent;
    std::optional<Instant> kill_at = {};     // while it terminates
    std::optional<Instant> restart_at = {};  // after its process has exited
    Duration backoff = {};
  };

  void Poll();
  void RestartIfEnded(NodeIndex node, Pod* pod);

  const WorkloadSpec& workload_;
  const RunContext run_;
  HostAccess& cluster_;
  std::map<uint32_t, Pod> pods_;  // by node
  uint64_t latest_job_ = 0;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_MODEL_TIMELINE_PODS_H_
