// A DataTracker follows the keys of the mixed clients on every node, and notes what each primary
// had at each offset of its replication stream.
//
// By that it checks `replica_data` and `sync_status`, and it gives KeyOrder the
// terms and the migrations. It reads the nodes and changes nothing. Thread safety: none.
#ifndef GOSSAMER_SIM_CHECK_NODES_DATA_TRACKER_H_
#define GOSSAMER_SIM_CHECK_NODES_DATA_TRACKER_H_

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/check/common/verdict.h"
#include "sim/check/nodes/disk_history.h"
#include "sim/check/nodes/key_order.h"
#include "sim/clients/traffic/history.h"
#include "sim/clients/traffic/values.h"
#include "sim/node/machines.h"

namespace gossamer::sim::traffic {

// Where a primary's data were after a command.
struct Position {
  uint32_t node = 0;
  uint32_t term = 0;
  int64_t offset = 0;
  size_t step = 0;  // in the node's DiskHistory
};

class DataTracker {
 public:
  // What has changed the data since the last call of Update.
  enum class Cause : uint8_t { kMixedClient, kOperator, kOther };

  // The pointers outlive it.
  DataTracker(uint32_t tags, Machines* machines, KeyOrder* order, Verdicts* verdicts);
  ~DataTracker();

  void OnLoaded(uint32_t node, server::DataNode* data);
  void OnStop(uint32_t node);
  // Takes note of what has changed. To be called between commands, and before replies leave.
  void Update(uint32_t node, Cause cause);
  // To be called after each turn, following Update.
  void CheckStatus(uint32_t node);
  // Says that keys of the slots that are open on the node may be at both ends.
  void BreakMigrations(uint32_t node);

  // Returns how the data differ from the primary's at that offset of the stream `id`, or an empty
  // text. Returns nothing if those are not known.
  std::optional<std::string> Compare(const DataSet& data, std::string_view id, int64_t offset,
                                     Expiry now) {
    return Compare(data, FindStream(id), offset, now);
  }
  // Counts the nodes that have had, or have synced, a primary's data up to that position.
  int64_t CountCopies(const Position& position, bool synced) const;
  // The replicas that have the position now must not be promoted without it.
  void Confirm(const Position& position, const Operation* wait);

  bool running(uint32_t node) const { return processes_[node] != nullptr; }
  // These three require a running node, and are as of the last Update.
  const DataState& data(uint32_t node) const;
  const std::shared_ptr<const DataSet>& data_set(uint32_t node) const;
  Position position(uint32_t node) const;  // its term is 0 on a replica
  DiskHistory& disk(uint32_t node) { return disks_[node]; }
  Values& values() { return values_; }
  // Returns the latest time that any node's clock has shown.
  Expiry latest_time() const { return latest_time_; }
  // Returns the most by which a clock has been behind that.
  int64_t clock_skew_ms() const { return clock_skew_ms_; }

 private:
  class Process;
  // The steps under one replication ID.
  struct Stream {
    struct Range {
      int64_t begin = 0;
      int64_t end = 0;
      Step step;
    };
    const Stream* former = nullptr;
    uint64_t process = 0;  // the process that writes the stream
    uint32_t node = 0;
    uint32_t term = 0;
    int64_t end = 0;
    int64_t replicated = 0;     // the highest offset that another node has had
    std::vector<Range> ranges;  // the first one has the data with which it began
  };
  // How far a node has followed a term.
  struct Progress {
    int64_t offset = -1;
    int64_t synced = -1;
  };

  Instant now() const { return machines_.scheduler().now(); }
  Progress& ProgressOf(uint32_t node, uint32_t term) {
    return progress_[term][{node, disks_[node].generation()}];
  }
  Stream* FindStream(std::string_view id);
  void Extend(Process* process, const std::shared_ptr<const DataSet>& before,
              const std::optional<Step>& step);
  void Follow(Process* process, Stream* stream);
  std::optional<std::string> Compare(const DataSet& data, const Stream* stream, int64_t offset,
                                     Expiry now) const;
  void UpdateRole(Process* process);
  void UpdateSlots(Process* process);
  void BeginTerm(Process* process);
  void BreakAllMigrations();

  const uint32_t tags_;
  Machines& machines_;
  KeyOrder& order_;
  Verdicts& verdicts_;
  Values values_;
  std::vector<std::unique_ptr<Process>> processes_;  // null unless one runs and has loaded
  std::vector<DiskHistory> disks_;
  std::map<std::string, Stream, std::less<>> streams_;
  // By term, then by node and generation of its disk.
  std::vector<std::map<std::pair<uint32_t, uint32_t>, Progress>> progress_;
  uint64_t started_ = 0;
  Expiry latest_time_;
  int64_t clock_skew_ms_ = 0;
};

}  // namespace gossamer::sim::traffic

#endif  // GOSSAMER_SIM_CHECK_NODES_DATA_TRACKER_H_
