// A RecordHistory watches the messages of synchronous replication, so that the progress checker
// need not believe the records and copy IDs that the nodes have at the end of a run.
//
// A record reaches a node that wrote it, that is in its set, or that got it from a copy in its
// set. Only that forces a node to store it. Thread safety: none.
#ifndef GOSSAMER_SIM_CHECK_NODES_RECORD_HISTORY_H_
#define GOSSAMER_SIM_CHECK_NODES_RECORD_HISTORY_H_

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "core/node/data_node.h"
#include "core/sync/state/record.h"

namespace gossamer::sim {

class RecordHistory {
 public:
  // Returns the last record that has reached a majority of its committee, or null.
  const sync_replication::Record* LastConfirmed(const std::string& shard) const;
  // Says whether a record after that one has reached the node, which may be a `member`.
  bool HasLaterRecord(const std::string& shard, const std::string& node_id, bool member) const;
  // Says whether the node's process still has the data set with which it answered as that copy.
  bool HoldsCopy(uint32_t node, uint64_t copy) const;
  // Says whether the node has started from damaged data files, and has not synced or led since.
  bool IsDamaged(uint32_t node) const { return damaged_.contains(node); }

  void OnDamagedData(uint32_t node) { damaged_.insert(node); }
  void AfterTurn(uint32_t node, const server::DataNode& process);
  // `data` is valid until OnStop.
  void OnLoaded(uint32_t node, const DataState* data) { processes_[node] = {data}; }
  void OnStop(uint32_t node) { processes_.erase(node); }
  // The node has run `REPLCONF SYNC <node_id> <request>`.
  void OnRequest(uint32_t node, const std::string& node_id, std::string_view request,
                 std::string_view reply);

 private:
  struct Reach {
    std::set<std::string> nodes;
    bool members = false;  // an answer does not show which of them has asked
  };
  struct Shard {
    std::optional<sync_replication::Record> confirmed;
    std::map<std::pair<uint64_t, uint64_t>, Reach> later;  // by term and version
  };
  struct Process {
    const DataState* data = nullptr;
    std::map<uint64_t, uint64_t> data_sets = {};  // by copy ID
  };

  void Note(const sync_replication::Record& record, const Reach& more);

  std::map<std::string, Shard> shards_;
  std::map<uint32_t, Process> processes_;
  std::set<uint32_t> damaged_;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CHECK_NODES_RECORD_HISTORY_H_
