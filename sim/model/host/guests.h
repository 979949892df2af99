// Guests are the nodes of a run that execute real programs (RunOptions::programs).
//
// The host of a guest has a ClusterNode that never runs. It mirrors the view of the program, so
// that the timeline, clients, checkers and reports work as they do with the model. Hosts passes
// process control and commands on to this class. SOURCE: tools/guest/cluster/README.md.
//
// Thread safety: none. Errors: they end the run, with RunResult::error.
#ifndef GOSSAMER_SIM_MODEL_HOST_GUESTS_H_
#define GOSSAMER_SIM_MODEL_HOST_GUESTS_H_

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "sim/model/common/node_info.h"
#include "sim/model/common/run_options.h"
#include "sim/model/host/data_plane.h"
#include "sim/node/servers.h"

namespace gossamer::sim {

struct ClientSide;
class Hosts;
class ReplicationModel;
class Operators;

// All of it outlives the guests.
struct GuestWorld {
  const Scenario* scenario = nullptr;
  RunContext run;
  Hosts* hosts = nullptr;
  const Servers* servers = nullptr;
  std::vector<NodeInfo>* nodes = nullptr;
  RunResult* result = nullptr;
  ReplicationModel* replication = nullptr;  // only records which nodes are emptied
};

class Guests : public DataPlane {
 public:
  // What a node reports about synchronous replication; see the functions of DataNodes.
  struct SyncStatus {
    std::string obstacle;
    std::vector<std::string> quorum;
    bool lacks_writes = false;
  };

  // Starts the programs, and lets them run until time zero.
  virtual void WarmUp() = 0;
  // Observers are watching now. Starts the clients, on the machines of these nodes if there are
  // any.
  virtual void Begin(std::vector<uint32_t> clients_beside) = 0;
  // Takes the events of the workload's kinds.
  virtual void Handle(const TimedEvent& event) = 0;
  virtual void UpdateMirrors() = 0;
  // REQUIRES: the scenario has a workload, and Begin was called.
  virtual ClientSide client_side() = 0;
  // To be called once, after the final read. The measured run has ended at `end`.
  virtual std::shared_ptr<const ProgramReport> Finish(Instant end, bool keeps_files) = 0;

  // Errors in later replies to Command and Configure are added there. It may be null.
  virtual void ReportRefusalsTo(std::vector<std::string>* refusals) = 0;
  // Sends CLUSTER with these arguments. Returns an error that is certain already, or nothing.
  virtual std::string Command(uint32_t node, std::vector<std::string> arguments) = 0;
  // The node also has these directives after a restart.
  virtual void Configure(uint32_t node, const std::map<std::string, std::string>& directives) = 0;
  virtual void ShutDownWithFailover(uint32_t node) = 0;
  virtual Operators& operators() = 0;
  virtual SyncStatus SyncStatusOf(uint32_t node) const = 0;
  // See World::MayShowBug.
  virtual bool MayShowBug(uint32_t node, std::string_view bug) const = 0;

 protected:
  Guests() : DataPlane(/*has_threads=*/false) {}

 private:
  // These serve the turns of a ClusterNode.
  void BeginTurn(uint32_t, Now, Effects*) final {}
  bool Defers(uint32_t, Now, HostInput*) final { return false; }
  void OnCron(uint32_t) final {}
  void OnCommand(uint32_t) final {}
  ClusterOptions OnConfig(uint32_t, const ClusterOptions& options) final { return options; }
  void Execute(uint32_t, const Effect&) final {}
  void AfterTurn(uint32_t) final {}
  void ForwardToReplicas(uint32_t, ClusterCommand, RunCommand) final {}
  void Settle() final {}
  void OnShutdown(uint32_t) final {}
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_MODEL_HOST_GUESTS_H_
