// SyncChecks judges the safety rules of synchronous replication that span several nodes or
// processes. A broken rule loses a write only if further faults follow at the right moments, so
// this finds it much sooner than a client history does. The numbers are those of
// core/sync/README.md. Thread safety: none.
#ifndef GOSSAMER_SIM_CHECK_NODES_SYNC_CHECKS_H_
#define GOSSAMER_SIM_CHECK_NODES_SYNC_CHECKS_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/node/data_node.h"
#include "core/sync/state/record.h"
#include "sim/check/nodes/record_history.h"
#include "sim/node/scheduler.h"

namespace gossamer::sim {

class SyncChecks {
 public:
  // The pointers outlive it.
  SyncChecks(size_t nodes, const RecordHistory* records, const Scheduler* scheduler)
      : records_(*records), scheduler_(*scheduler), nodes_(nodes) {}

  void OnNewDisk(uint32_t node) { nodes_[node].saved.clear(); }
  void OnLoaded(uint32_t node) { nodes_[node].process = {}; }
  // To be called after each request of the protocol and at the end of each turn. Returns nothing if
  // there was nothing to judge, and an empty string if the rules hold.
  std::optional<std::string> Judge(uint32_t node, const server::DataNode& data);
  // Returns how often a rule was broken where an operator had overruled the committee.
  uint64_t exempt() const { return exempt_; }
  // Returns when a primary last served that this node had overruled with ACCEPT-LOSS or ENABLE.
  std::optional<Instant> OverruledPrimaryServedAt(uint32_t node) const;

 private:
  using Record = sync_replication::Record;
  using Order = std::pair<uint64_t, uint64_t>;  // the term and version of a record

  // What a seat has on disk.
  struct Promise {
    uint64_t seat = 0;
    uint64_t term = 0;
    Order record;
  };
  struct Process {
    std::optional<std::pair<uint64_t, uint64_t>> writes;  // of sync.conf: requested and ended
    std::optional<Order> base;                            // its record before it won a term
    std::optional<Record> proposed;                       // while it leads
    std::vector<sync_replication::Holder> seats_down;     // at the last check
    std::optional<Order> confirmed;
    std::optional<std::map<std::string, Record>> stored;  // by shard
  };
  struct Node {
    std::map<std::string, Promise> saved;  // by shard
    Process process;
  };
  struct Shard {
    // The highest version that a seat has stored while in the record's term, by seat and term.
    std::map<std::pair<uint64_t, uint64_t>, uint64_t> stored;
    std::set<uint64_t> won_terms;
    Order confirmed;
    uint64_t serving_term = 0;
    // An operator begins a generation without an election, so the rules between leaders hold only
    // within the newest one, and only if a single node has begun it.
    uint64_t generation = 0;
    std::set<uint32_t> founders;
    bool contested = false;
    Order newest;
    bool on = true;  // the phase of the newest record
    Instant overruled_at{kLongAgo};
    std::optional<Instant> overruled_served_at;
  };
  // How far the two shards of a slot migration have come.
  struct Handover {
    bool released = false;  // in a confirmed record of the source
    bool accepted = false;  // in a confirmed record of the target
    bool withdrawn = false;
    Instant since;
  };

  bool IsOverruled(const Record& record);
  // Says whether an operator has changed the shard's record during the handover.
  bool IsOverruled(const std::string& shard, const Handover& handover);
  // Counts an exemption and returns an empty string if `overruled`, and else `problem`.
  std::string Unless(bool overruled, const char* problem);
  Handover& HandoverOf(const std::string& migration);
  void NoteOperator(uint32_t node, const std::string& node_id, const Record* before,
                    const Record& record);

  std::string JudgeSeats(const server::SyncHost& sync, Node* node);
  std::string JudgeNewRecords(uint32_t node, const server::DataNode& data);
  bool HasEnoughSeats(const Record& confirmed) const;
  bool MayStore(const server::DataNode& data, const Record* before, const Record& record) const;
  std::string JudgeProposal(const Record& record, bool serves, Process* process);
  std::string JudgeHandover(const Record& before, const Record& record);
  std::string JudgeConfirmation(const Record& record, uint64_t own_seat);
  std::string JudgeReplies(const Record& record, const DataState& data);

  const RecordHistory& records_;
  const Scheduler& scheduler_;
  std::vector<Node> nodes_;
  std::map<std::string, Shard> shards_;
  std::map<std::string, Handover> handovers_;  // by the name of the migration
  uint64_t exempt_ = 0;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CHECK_NODES_SYNC_CHECKS_H_
