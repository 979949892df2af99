// DataChecks judge `internal_state`, `needed_eviction`, `owned_keys`, `sync_rules` and `disk_waits`
// from the memory of the running data nodes. They need no client history, and change nothing.
// SOURCE: sim/README.md, "Checkers of node state". Thread safety: none.
#ifndef GOSSAMER_SIM_CHECK_NODES_DATA_CHECKS_H_
#define GOSSAMER_SIM_CHECK_NODES_DATA_CHECKS_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "core/slots/slot_set.h"
#include "sim/check/common/verdict.h"
#include "sim/check/data/hazard_log.h"
#include "sim/check/nodes/record_history.h"
#include "sim/check/nodes/sync_checks.h"
#include "sim/node/node_observer.h"
#include "sim/node/scheduler.h"

namespace gossamer::sim {

class DataChecks final : public NodeObserver {
 public:
  // The pointers outlive all calls. The checks outlive all processes that they have observed.
  DataChecks(size_t nodes, const Scheduler* scheduler, Verdicts* verdicts);
  ~DataChecks() override;

  // Completes the verdicts. It goes on watching, but judges nothing afterwards.
  void Finish(const HazardLog& hazards);

  const SyncChecks& sync() const { return sync_; }
  const RecordHistory& records() const { return records_; }

  void OnNewDisk(uint32_t node) override { sync_.OnNewDisk(node); }
  void OnChangedFiles(uint32_t node, const FileChanges& changes) override {
    const auto record = changes.files.find(kSyncConfName);
    if (record != changes.files.end() && record->second) sync_.OnNewDisk(node);
    if (changes.has_data) records_.OnDamagedData(node);
  }
  void OnLoaded(uint32_t node, server::DataNode* data) override;
  void AfterUpdate(uint32_t node, const server::ClusterUpdate& update) override;
  void OnDiskWait(uint32_t node, const server::ServerConfig& config,
                  const std::string& path) override;
  void BeforeCommand(uint32_t node, const Session& session) override;
  void AfterCommand(uint32_t node, const Session& session, const Request& request,
                    const Command* command, std::string_view reply) override;
  void AfterCommands(uint32_t node) override;
  void OnStop(uint32_t node, bool /*orderly*/) override { records_.OnStop(node); }

 private:
  class ProcessChecks;
  struct ShardSlots {
    SlotSet exempt;    // only an operator removes their keys; see ProcessChecks::NoteSlots
    SlotSet imported;  // by an atomic migration that a member has reported as successful
  };

  const Scheduler& scheduler_;
  Verdicts* verdicts_;  // null after Finish
  RecordHistory records_;
  SyncChecks sync_;
  std::map<std::string, ShardSlots> shards_;               // by shard ID
  std::vector<std::unique_ptr<ProcessChecks>> processes_;  // the latest one of each node
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CHECK_NODES_DATA_CHECKS_H_
