// These checkers look into the memory of the nodes. sim/check/nodes/data_checks.h judges the data
// planes, which exist only with a workload. SOURCE: sim/README.md, "Checkers of node state".
#ifndef GOSSAMER_SIM_CHECK_PROTOCOL_SAFETY_NODE_STATE_H_
#define GOSSAMER_SIM_CHECK_PROTOCOL_SAFETY_NODE_STATE_H_

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

#include "sim/check/protocol/common/checker.h"

namespace gossamer::sim {

// Reports the violations of one DataRule.
class DataRuleChecker : public Checker {
 public:
  void OnSecond(Instant at) override;
  void OnEnd(Instant at) override;

 protected:
  explicit DataRuleChecker(DataRule rule) : rule_(rule) {}

 private:
  void ReportNewViolations();

  const DataRule rule_;
  size_t reported_ = 0;
};

// internal_state: CheckConsistency of the cluster members, and CheckInvariants of the data nodes.
class InternalState : public DataRuleChecker {
 public:
  InternalState();

  std::string_view name() const override { return "internal_state"; }
  std::string_view rule() const override {
    return "the data structures of each node satisfy their own invariants";
  }
  void OnEvent(Instant at, NodeIndex node, const Event& event) override;
  void OnSecond(Instant at) override;
  void OnEnd(Instant at) override;

 private:
  enum class Status : uint8_t { kUnchanged, kChanged, kReported };

  void Begin() override;
  bool IsSmallCluster() const;
  void CheckMember(Instant at, uint32_t node);

  std::vector<Status> statuses_;  // by node
  uint32_t seconds_ = 0;
};

class NeededEviction : public DataRuleChecker {
 public:
  NeededEviction();

  std::string_view name() const override { return "needed_eviction"; }
  std::string_view rule() const override {
    return "no key is evicted while the data are well below maxmemory";
  }
};

class OwnedKeys : public DataRuleChecker {
 public:
  OwnedKeys();

  std::string_view name() const override { return "owned_keys"; }
  std::string_view rule() const override {
    return "a serving primary keeps no keys of other nodes' slots, unless it imports them";
  }
};

class SyncRules : public DataRuleChecker {
 public:
  SyncRules();

  std::string_view name() const override { return "sync_rules"; }
  std::string_view rule() const override {
    return "the terms, records and read leases of synchronous replication follow its safety rules";
  }
};

class DiskWaits : public DataRuleChecker {
 public:
  DiskWaits();

  std::string_view name() const override { return "disk_waits"; }
  std::string_view rule() const override {
    return "clients wait for an fsync only if the configuration or a command such as SAVE asks for "
           "it";
  }
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CHECK_PROTOCOL_SAFETY_NODE_STATE_H_
