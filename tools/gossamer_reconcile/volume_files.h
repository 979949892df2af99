// Reads and changes the volume of a pod for core/reconcile. Thread safety: none.
#ifndef GOSSAMER_TOOLS_GOSSAMER_RECONCILE_VOLUME_FILES_H_
#define GOSSAMER_TOOLS_GOSSAMER_RECONCILE_VOLUME_FILES_H_

#include <string>
#include <vector>

#include "absl/status/status.h"
#include "core/reconcile/volume.h"

namespace gossamer::reconcile {

// A file that cannot be read has no text.
Volume ReadVolume(const std::string& directory, const ServerSetup& setup);
// Makes the changes as FileChange demands, and logs a failed write.
absl::Status ChangeVolume(const std::string& directory, const std::vector<FileChange>& changes);

}  // namespace gossamer::reconcile

#endif  // GOSSAMER_TOOLS_GOSSAMER_RECONCILE_VOLUME_FILES_H_
