// SyncChecks judges the safety rules of synchronous replication that span several nodes or
// processes. A broken rule loses a write only if further faults follow at the right moments, so
// this finds it much sooner than a client history does. The numbers are those of
// core/sync/README.md. Thread safety: none.
#ifndef GOSSAMER_SIM_NODE_SYNC_CHECKS_H_
#define GOSSAMER_SIM_NODE_SYNC_CHECKS_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/node/data_node.h"
#include "core/sync/record.h"

namespace gossamer::sim {

class SyncChecks {
 public:
  explicit SyncChecks(size_t nodes) : nodes_(nodes) {}

  void OnNewDisk(uint32_t node) { nodes_[node].saved.clear(); }
  void OnLoaded(uint32_t node) { nodes_[node].process = {}; }
  // To be called after each request of the protocol and at the end of each turn. Returns nothing if
  // there was nothing to judge, and an empty string if the rules hold.
  std::optional<std::string> Judge(uint32_t node, const server::DataNode& data);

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
    std::optional<Order> confirmed;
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
    // An operator has made a record without an election, which ends the rules between leaders.
    bool overruled = false;
  };
  // How far the two shards of a slot migration have come.
  struct Handover {
    bool released = false;  // in a confirmed record of the source
    bool accepted = false;  // in a confirmed record of the target
    bool withdrawn = false;
  };

  std::string JudgeSeats(const server::SyncHost& sync, Node* node);
  std::string JudgeProposal(const Record& record, bool serves, Process* process);
  std::string JudgeHandover(const Record& before, const Record& record);
  std::string JudgeConfirmation(const Record& record, uint64_t own_seat);
  std::string JudgeReplies(const Record& record, const DataState& data);

  std::vector<Node> nodes_;
  std::map<std::string, Shard> shards_;
  std::map<std::string, Handover> handovers_;  // by the name of the migration
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_NODE_SYNC_CHECKS_H_
