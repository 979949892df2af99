// FileChecks judges what a node loads from its files (`restored_data`).
//
// It notes what replies and the node's status promise about the files. It does not wait for a
// restart to see whether they keep it: it loads a copy of them, as a crash or a power loss would
// leave it, whenever a file is replaced or removed, whenever a promise is made that no change of
// the disk can account for, and after the 1st, 2nd, 4th, 8th... promise. Only the second kind of
// trial may continue the previous one with what has been appended since. Thread safety: none.
#ifndef GOSSAMER_SIM_CHECK_NODES_FILE_CHECKS_H_
#define GOSSAMER_SIM_CHECK_NODES_FILE_CHECKS_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "sim/check/common/verdict.h"
#include "sim/check/nodes/data_tracker.h"
#include "sim/check/nodes/disk_history.h"
#include "sim/check/nodes/trial_load.h"
#include "sim/clients/traffic/history.h"
#include "sim/node/machines.h"

namespace gossamer::sim::traffic {

class FileChecks {
 public:
  using Promise = DiskHistory::Promise;

  // The pointers outlive it.
  FileChecks(uint32_t tags, Machines* machines, DataTracker* tracker, Verdicts* verdicts);

  void OnChangedFiles(uint32_t node, const FileChanges& changes);
  // To be called before the tracker's.
  void OnLoaded(uint32_t node, const DataState& data);
  // To be called after each Update of the tracker.
  void NoteStep(uint32_t node);
  // To be called after each turn, following NoteStep.
  void CheckStatus(uint32_t node);
  // A reply says that the files have that step of the node's DiskHistory. `why` names it.
  void Promised(uint32_t node, Promise promise, size_t step, const std::string& why);
  // Loads the files if they or the promises call for it. To be called between commands.
  void TryRestart(uint32_t node);
  void OnStop(uint32_t node, bool orderly);

 private:
  // A step, as its node and the disk were right after it.
  struct Mark {
    size_t step = 0;
    int64_t offset = 0;
    uint64_t changes = 0;
    SimulatedStorage::Counts disk;
  };
  // Per-process state.
  struct Node {
    Mark last;
    uint64_t data_sets = 0;
    // Steps that no promise of that kind covers yet, by Promise.
    std::array<std::deque<Mark>, DiskHistory::kPromises> pending;
    std::array<uint64_t, DiskHistory::kPromises> promises = {};
    std::array<bool, DiskHistory::kPromises> due = {};
    // The last trial, while the next one may continue it.
    std::array<std::unique_ptr<TrialLoad>, DiskHistory::kPromises> trials;
    // These two are as of the last trial.
    uint64_t replacements = 0;
    uint64_t rdb_version = 0;
    bool slots_checked = false;
    std::optional<DataSet> mixed_data;  // what it has loaded from damaged files
    // By Promise: the version of the files that it has found damaged at its start.
    std::array<std::optional<uint64_t>, DiskHistory::kPromises> damaged;
    bool failed = false;  // a trial load has failed; one report is enough
  };

  Instant now() const { return machines_.scheduler().now(); }
  // Returns a number that changes whenever the files that have to keep the promise are replaced.
  uint64_t VersionOf(uint32_t node, Promise promise) const;
  // Loads a copy of the files that have to keep the promise. Returns what is wrong with it.
  std::string TryFiles(uint32_t node, Promise promise);
  // Returns what is wrong with loaded data that claim to be at `offset` of the stream `id`.
  std::string Inspect(uint32_t node, Promise promise, const DataState& loaded,
                      const std::string& id, int64_t offset);
  void CheckSlots(uint32_t node);
  bool Judge(uint32_t node, const std::string& what, const std::string& wrong);

  const uint32_t keys_;
  Machines& machines_;
  DataTracker& tracker_;
  Verdicts& verdicts_;
  std::vector<Node> nodes_;
  // The version of files that a disk error may have kept a replica from loading.
  std::map<std::pair<uint32_t, Promise>, uint64_t> unloaded_;
  std::set<uint32_t> with_mixed_data_;  // nodes whose next load may find anything
};

}  // namespace gossamer::sim::traffic

#endif  // GOSSAMER_SIM_CHECK_NODES_FILE_CHECKS_H_
