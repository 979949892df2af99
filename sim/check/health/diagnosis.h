// A Diagnosis collects the problems that the checks of Diagnose() find.
//
// Thread safety: none.
#ifndef GOSSAMER_SIM_CHECK_HEALTH_DIAGNOSIS_H_
#define GOSSAMER_SIM_CHECK_HEALTH_DIAGNOSIS_H_

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/functional/function_ref.h"
#include "sim/check/health/problem.h"

namespace gossamer::sim::audit {

class Diagnosis {
 public:
  explicit Diagnosis(const ObservedCluster& cluster) : cluster_(cluster) {}

  const ObservedCluster& cluster() const { return cluster_; }
  const ObservedNode& node(size_t index) const { return cluster_.nodes[index]; }
  bool AnyOwnsSlots(const Nodes& nodes) const;
  std::string Names(const Nodes& nodes) const { return cluster_.Names(nodes); }
  // Returns "a (56 keys) and b".
  std::string NamesWithKeys(const Nodes& nodes) const;
  // Returns the remedy for running pods that match no running node.
  Remedy MeetPods() const;
  // Returns the remedy that sends each of the nodes its command.
  Remedy CommandsFor(const Nodes& nodes,
                     absl::FunctionRef<std::string(const ObservedNode&)> command,
                     std::string condition = {}) const;
  bool Found(Impact at_least) const;
  bool Found(std::string_view kind) const;

  // Adds a problem unless it has no nodes. In its texts, "$" stands for their names, and "{a|b}"
  // for a with one node and b with more. Text from the cluster must go through Verbatim().
  void AddForNodes(Problem problem);
  // Adds a problem with its texts as they are.
  void Add(Problem problem) { problems_.push_back(std::move(problem)); }
  std::vector<Problem> Take() && { return std::move(problems_); }

 private:
  const ObservedCluster& cluster_;
  std::vector<Problem> problems_;
};

// Escapes a text so that AddForNodes() leaves it as it is.
std::string Verbatim(const std::string& text);

// Returns "0-99, 120 and 3 other slots".
std::string SlotList(const SlotSet& slots);

SlotSet SlotsOfLine(const NodesConfNode& line);
// Returns the running primaries that claim slots of ghost nodes, and of no other node. A server
// that starts with keys but without nodes.conf claims the slots of those keys.
Nodes ReturnedPrimaries(const ObservedCluster& cluster);

// True for a primary that is down and whose slots may be missing because its line was truncated.
bool MayOwnUnlistedSlots(const ObservedCluster& cluster, const ObservedNode& node);

// True if a CLUSTER INFO or an error message in saved output says that slots are not served.
bool InputReportsOutage(const ClusterSources& sources);

void CheckSlotOwners(Diagnosis& d);
void CheckSyncShards(Diagnosis& d);  // part of CheckSlotOwners
void CheckViews(Diagnosis& d);
void CheckMembers(Diagnosis& d);
void CheckCopies(Diagnosis& d);
void CheckReplicas(Diagnosis& d);
void CheckResources(Diagnosis& d);
void CheckSettings(Diagnosis& d);
// Reports the errors that the other checks have not explained, so it comes last.
void CheckReportedState(Diagnosis& d);

// True for a setting that CheckSettings() compares across the whole cluster.
bool IsUniformDirective(std::string_view name);

// Such a replica has the flag nofailover, whatever cluster-replica-no-failover says.
bool IsOutsideInSyncSet(const ObservedNode& node);
// True for a replica with cluster-replica-no-failover yes that has unsaved settings.
bool MayHaveTemporaryNoFailover(const ObservedNode& node);

}  // namespace gossamer::sim::audit

#endif  // GOSSAMER_SIM_CHECK_HEALTH_DIAGNOSIS_H_
