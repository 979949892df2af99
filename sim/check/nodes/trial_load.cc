#include "sim/check/nodes/trial_load.h"

#include <string_view>

#include "core/storage/append_only_file.h"

namespace gossamer::sim::traffic {

TrialLoad::TrialLoad(const SimulatedStorage* files, StorageOptions options, const DataState& live,
                     DiskHistory::Promise promise)
    : files_(*files),
      counts_(files->counts()),
      synced_only_(promise == DiskHistory::Promise::kSynced),
      copy_(files->Copy(synced_only_)),
      options_(std::move(options)),
      data_(live.keys.shape(), {}, std::string(kNameLength, '0'), /*seed=*/0) {
  options_.aof_load_truncated = true;
  data_.now = live.now;
  data_.loading = true;
  absl::StatusOr<std::vector<StartFile>> list =
      AppendOnlyFile(options_, &data_, copy_.get())
          .FilesToLoad(promise != DiskHistory::Promise::kSaved);
  status_ = list.status();
  if (!status_.ok()) return;
  for (const StartFile& file : *list) {
    loaded_bytes_.emplace_back(file.path, files_.BytesOf(file.path, synced_only_).size());
  }
  status_ = loader_.emplace(options_, *std::move(list), &data_, &host_, copy_.get()).Finish();
}

bool TrialLoad::CatchUp(Now now) {
  const SimulatedStorage::Counts& counts = files_.counts();
  if (!status_.ok() || !loader_->appendable() || counts.replacements != counts_.replacements ||
      counts.truncations != counts_.truncations) {
    return false;
  }
  std::string_view appended;
  for (auto& [path, size] : loaded_bytes_) {
    if (!appended.empty()) return false;
    appended = files_.BytesOf(path, synced_only_).substr(size);
    size += appended.size();
  }
  data_.now = now;
  if (!appended.empty()) status_ = loader_->LoadAppended(appended);
  return status_.ok();
}

}  // namespace gossamer::sim::traffic
