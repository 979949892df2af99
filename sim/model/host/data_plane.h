// DataPlane is the data side of all hosts, as their bus threads see it.
//
// There are two. ModelledData has no keys, only the lengths of replication streams, and is cheap
// enough for storms. RealData runs the server's own DataNode on every host, for scenarios with a
// workload. Thread safety: one thread at a time. Errors: none.
#ifndef GOSSAMER_SIM_MODEL_HOST_DATA_PLANE_H_
#define GOSSAMER_SIM_MODEL_HOST_DATA_PLANE_H_

#include <cstdint>
#include <functional>
#include <string>

#include "absl/functional/function_ref.h"
#include "core/cluster/cluster_node.h"
#include "core/slots/slot_refusal.h"
#include "sim/model/host/host.h"
#include "sim/node/servers.h"

namespace gossamer::sim {

class DataPlane {
 public:
  // Runs a CLUSTER command on a node's member.
  using RunCommand = absl::FunctionRef<CommandReply(uint32_t, const ClusterCommand&)>;
  // Selects connections by the nodes at their ends.
  using Between = std::function<bool(uint32_t, uint32_t)>;

  virtual ~DataPlane() = default;

  // Says whether a data thread runs beside each bus thread. Otherwise SilentUntil and Defers need
  // not be called.
  bool has_threads() const { return has_threads_; }

  // ---- The cluster member. REQUIRES: the node's process runs. ----

  // Fetches what the next turn of the member reads here into the CPU cache.
  virtual void Prefetch(uint32_t /*node*/) const {}
  // Returns when the member takes input again: now, later, or kNever until a stall ends.
  virtual Instant SilentUntil(uint32_t node) = 0;
  // Gives the member the status of its data, before the inputs of a turn.
  virtual void BeginTurn(uint32_t node, Now now, Effects* effects) = 0;
  // Returns true if it has taken a message that the member must not see yet.
  virtual bool Defers(uint32_t node, Now now, HostInput* input) = 0;
  virtual void OnCron(uint32_t node) = 0;
  virtual void OnCommand(uint32_t node) = 0;
  // Returns the options that the member is to get for those of the configuration.
  virtual ClusterOptions OnConfig(uint32_t node, const ClusterOptions& options) = 0;
  // Takes every effect that concerns neither links nor nodes.conf.
  virtual void Execute(uint32_t node, const Effect& effect) = 0;
  // All effects of a turn are carried out.
  virtual void AfterTurn(uint32_t node) = 0;
  // An operator sends SETSLOT to a member directly: runs it on the replicas first, if the primary
  // would.
  virtual void ForwardToReplicas(uint32_t node, ClusterCommand command, RunCommand run) = 0;

  // ---- Links ----

  // To be called before reachability changes.
  virtual void Settle() = 0;
  // These do to replication links and clients what the functions of Network do to the bus.
  virtual void ResetConnections(const Between& between) = 0;
  virtual void Blackhole(uint32_t number, const Between& between) = 0;
  virtual void EndBlackhole(uint32_t number) = 0;

  // ---- Processes ----

  // Begins an orderly shutdown. Returns true if the process can exit at once.
  virtual bool BeginShutdown(uint32_t node) = 0;
  // The process is about to exit cleanly; OnExit follows.
  virtual void OnShutdown(uint32_t node) = 0;
  // The process is gone. REQUIRES: Settle was called while it still ran.
  virtual void OnExit(uint32_t node) = 0;
  virtual void OnPowerLoss(uint32_t node) = 0;
  // A new process is about to start, with or without the files of the previous one.
  virtual void OnRestart(uint32_t node, bool with_data) = 0;
  virtual void SetPaused(uint32_t node, bool paused) = 0;
  // REQUIRES: the process runs.
  virtual BlockedInterval LastBlocked(uint32_t /*node*/) { return {}; }
  // See World::WriteRefusal. REQUIRES: the process runs.
  virtual std::string WriteRefusal(uint32_t /*node*/) { return {}; }
  // See World::Refusals. REQUIRES: the process runs, and is the primary of the slots `own`.
  virtual SlotRefusals Refusals(uint32_t /*node*/, const SlotSet& /*own*/) { return {}; }
  // Returns the node's files as a new process would read them, without Host::file_changes.
  virtual FileSet FilesOf(uint32_t /*node*/) { return {}; }

 protected:
  static constexpr char kClientPause[] = "CLIENT PAUSE is in effect";

  explicit DataPlane(bool has_threads) : has_threads_(has_threads) {}

  // Leaves out connections with clients outside the cluster, which no link fault hits.
  static Between AmongNodes(const Between& between) {
    return [&between](uint32_t a, uint32_t b) {
      return a != kNoServer && b != kNoServer && a != b && between(a, b);
    };
  }

 private:
  const bool has_threads_;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_MODEL_HOST_DATA_PLANE_H_
