// HistoryChecks judges the replies that the mixed clients get.
//
// The nodes give it the order in which they run commands, so it searches for none and takes time
// linear in the history. Each reply has to be that of the Specification, run on the values that the
// node had; KeyOrder and DataTracker check that the node had the right ones. SOURCE: sim/README.md,
// "Checkers of client histories". Thread safety: none.
#ifndef GOSSAMER_SIM_CHECK_NODES_HISTORY_CHECKS_H_
#define GOSSAMER_SIM_CHECK_NODES_HISTORY_CHECKS_H_

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/check/data/loss_policy.h"
#include "sim/check/nodes/data_tracker.h"
#include "sim/check/nodes/file_checks.h"
#include "sim/check/nodes/key_order.h"
#include "sim/check/nodes/scan_check.h"
#include "sim/check/nodes/specification.h"
#include "sim/clients/traffic/history.h"
#include "sim/node/machines.h"
#include "sim/node/node_observer.h"

namespace gossamer::sim::traffic {

class HistoryChecks final : public NodeObserver {
 public:
  // The pointers outlive all calls. `holds_replies`: a reply may leave turns after its command, or
  // never, as with synchronous replication.
  HistoryChecks(uint32_t tags, bool holds_replies, Machines* machines, History* history);

  // To be called when a client has got the operation's reply.
  void OnReply(const Operation& operation);
  void OnProtocolError(uint32_t node, const std::string& error);
  // To be called once, at the end.
  const Verdicts& Finish(const LossPolicy& policy);

  void OnNewDisk(uint32_t node) override { tracker_.disk(node).Erase(); }
  void OnChangedFiles(uint32_t node, const FileChanges& changes) override {
    files_.OnChangedFiles(node, changes);
  }
  void OnLoaded(uint32_t node, server::DataNode* data) override;
  void BeforeUpdate(uint32_t node, const server::ClusterUpdate& update) override;
  void AfterUpdate(uint32_t node, const server::ClusterUpdate& update) override;
  void BeforeCommand(uint32_t node, const Session& session) override;
  void AfterCommand(uint32_t node, const Session& session, const Request& request,
                    const Command* command, std::string_view reply) override;
  void AfterCommands(uint32_t node) override;
  void OnRepliesReleased(uint32_t node, Instant at,
                         std::span<server::Connection* const> connections) override;
  void OnStop(uint32_t node, bool orderly) override;
  void AfterPowerLoss(uint32_t node) override { tracker_.disk(node).LosePower(); }

 private:
  // A node as it was when a command began.
  struct Before {
    std::shared_ptr<const DataSet> data_set;
    uint64_t evictions = 0;
    uint64_t memory_bytes = 0;  // of the keys; 0 while deleted ones are being freed
  };
  struct Scan {
    std::set<uint32_t> stayed;  // keys that have existed since it began
    ScanCheck check;
    size_t step = 0;  // of the node's DiskHistory, at the last call
    uint64_t data_sets = 0;
    bool replaced = false;  // by a full sync
  };
  // What the node knows of a client's connection.
  struct Peer {
    std::vector<const Operation*> queued;
    std::vector<std::pair<uint32_t, std::string>> watched;  // keys, and their values at the time
    std::optional<Position> last_write;
    Scan scan;
  };
  // A reply that its node has not released yet.
  struct Unreleased {
    Operation* operation = nullptr;
    std::optional<size_t> step;  // of its write, if the append-only file is to have that by then
    bool synced = false;         // and to have synced it
  };

  Instant now() const { return machines_.scheduler().now(); }
  void Update(uint32_t node, DataTracker::Cause cause);
  void CheckClock(const Operation& operation);
  void OnRun(Operation* operation, std::string_view reply);
  void OnExec(Operation* operation, std::string_view reply);
  // Compares what the node did with the specification, and sets the expected reply.
  void Specify(Operation* operation, std::vector<Arguments> commands, std::string_view reply);
  bool IsUnspecified(uint32_t node, const std::vector<uint32_t>& keys, std::string_view reply);
  void NoteWrite(const Operation& operation);
  // Notes what the reply promises of the node's append-only file.
  void NoteReleased(uint32_t node, const Unreleased& reply);
  std::vector<FinalValue> FinalValues();
  void OnScan(const Operation& operation);
  void CheckMemory(uint32_t node, const Command& command);
  void CheckBacklog(uint32_t node);
  void JudgeReply(const Operation& operation);
  void JudgeWait(const Operation& operation, const Position& write);
  void JudgeScan(const Operation& operation);
  void Report(Invariant rule, const Operation& operation, std::string_view what,
              const std::string& details);

  const uint32_t tags_;
  const bool holds_replies_;
  Machines& machines_;
  History& history_;
  Verdicts verdicts_;
  KeyOrder order_;
  DataTracker tracker_{tags_, &machines_, &order_, &verdicts_};
  FileChecks files_{tags_, &machines_, &tracker_, &verdicts_};
  Specification specification_;
  std::vector<Before> before_;                       // by node
  std::vector<int64_t> log_ends_;                    // by node, after its last turn
  std::map<uint32_t, Peer> peers_;                   // by connection
  std::vector<std::vector<Unreleased>> unreleased_;  // by node
  std::map<size_t, Position> waits_;                 // the write that a WAIT is for, by operation
};

}  // namespace gossamer::sim::traffic

#endif  // GOSSAMER_SIM_CHECK_NODES_HISTORY_CHECKS_H_
