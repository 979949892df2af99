// A TrialLoad holds the data that a node would load from its files if it restarted now.
//
// It works on a copy, and can follow an append-only file as that grows, so that checking the file
// after each write takes time in proportion to the writes. Thread safety: none.
#ifndef GOSSAMER_SIM_CHECK_NODES_TRIAL_LOAD_H_
#define GOSSAMER_SIM_CHECK_NODES_TRIAL_LOAD_H_

#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "core/storage/start_loader.h"
#include "sim/check/nodes/disk_history.h"
#include "sim/check/nodes/serverless_host.h"
#include "sim/node/simulated_storage.h"

namespace gossamer::sim::traffic {

class TrialLoad {
 public:
  // Loads the files that have to keep `promise`, at the time of `live`. `files` outlives it.
  TrialLoad(const SimulatedStorage* files, StorageOptions options, const DataState& live,
            DiskHistory::Promise promise);

  // Loads what has been appended to the last file. Returns false, and is of no further use, if the
  // files have changed in any other way or the new bytes do not load.
  bool CatchUp(Now now);

  // Says why the files cannot be loaded. The two functions below require that they can.
  const absl::Status& status() const { return status_; }
  const DataState& data() const { return data_; }
  StoredPosition position() const { return loader_->position().value_or(StoredPosition{}); }

 private:
  const SimulatedStorage& files_;
  const SimulatedStorage::Counts counts_;
  const bool synced_only_;
  const std::unique_ptr<SimulatedStorage> copy_;
  StorageOptions options_;
  DataState data_;
  ServerlessHost host_;
  std::optional<StartLoader> loader_;
  std::vector<std::pair<std::string, size_t>> loaded_bytes_;  // with the path, in load order
  absl::Status status_;
};

}  // namespace gossamer::sim::traffic

#endif  // GOSSAMER_SIM_CHECK_NODES_TRIAL_LOAD_H_
