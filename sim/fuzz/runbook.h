// A Runbook adds the steps of an operator to a timeline, and tracks what the cluster looks like if
// all of them succeed. After a step that fails, no later one runs. Thread safety: none.
#ifndef GOSSAMER_SIM_FUZZ_RUNBOOK_H_
#define GOSSAMER_SIM_FUZZ_RUNBOOK_H_

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "sim/fuzz/timeline_builder.h"

namespace gossamer::sim {

class Runbook {
 public:
  using Nodes = std::vector<int64_t>;
  using Directives = std::map<std::string, std::string>;

  struct Shard {
    int64_t number = 0;
    Nodes members;               // the first one is the primary, unless a fault has changed that
    std::vector<int64_t> slots;  // rising
  };
  struct Cluster {
    std::vector<Shard> shards;
    bool synchronous = false;
    bool was_disabled = false;  // the directive alone no longer turns the mode on
    bool runs_valkey = false;
    bool is_final = false;  // the above is not known any more, so no procedure can follow
  };

  // The builder outlives it, and its timeline is empty.
  explicit Runbook(TimelineBuilder* builder);

  TimelineBuilder& builder() { return b_; }
  Cluster& cluster() { return cluster_; }
  Shard& AnyShard() { return cluster_.shards[b_.rng().Below(cluster_.shards.size())]; }
  // Returns the replicas, then the primaries.
  Nodes AllNodes() const;
  static Target PrimaryOf(const Shard& shard);

  // ---- Steps. A reference is valid until the next one is added. ----

  TimelineItem& Act(ActionKind kind, Target target);
  // The fault lasts until a later step restarts its nodes.
  TimelineItem& Stop(FaultKind kind, const Nodes& nodes);
  TimelineItem& Repeat(ActionKind kind, Target target, Condition until);
  TimelineItem& Wait(const Nodes& nodes, Condition until) {
    return Repeat(ActionKind::kWait, NodeList(nodes), until);
  }
  TimelineItem& Send(Target target, const std::string& command,
                     Condition until = Condition::kAccepted);
  // To all nodes at once, or to one after the other.
  void SendToAll(const std::string& command);
  void EditAllFiles(const Directives& directives);
  // Waits until the shard is ready for a fault.
  void AwaitReplicas(const Shard& shard);

  // ---- Membership. Each waits as the manual asks. ----

  // Both return the new replica. Join does not wait for its sync.
  int64_t Join(Shard* shard, const PodSpec& pod = {});
  int64_t AddReplica(Shard* shard, const PodSpec& pod = {});
  // Appends a shard without slots.
  void AddShard(int64_t replicas);
  void Remove(Shard* shard, int64_t node);
  // Moves the first `count` slots.
  void MoveSlots(Shard* from, Shard* to, size_t count, bool atomic = true);
  static void Reassign(Shard* from, Shard* to, size_t count);

 private:
  TimelineBuilder& b_;
  Cluster cluster_;
  int64_t next_node_;
  int64_t next_shard_;
};

// The name of the procedure that all generated steps belong to.
inline constexpr char kRunbookName[] = "ops";

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_FUZZ_RUNBOOK_H_
