// PodFiles shows the files of a simulated node to its agent, and makes the agent's changes.
//
// It keeps the markers and the files that were set aside itself, since no server reads them. A
// change is durable at once. Thread safety: none.
#ifndef GOSSAMER_SIM_MODEL_TIMELINE_POD_FILES_H_
#define GOSSAMER_SIM_MODEL_TIMELINE_POD_FILES_H_

#include <map>
#include <string>

#include "core/reconcile/volume.h"
#include "sim/model/timeline/host_access.h"

namespace gossamer::sim {

class PodFiles {
 public:
  // `cluster` outlives it.
  PodFiles(NodeIndex node, HostAccess* cluster) : node_(node), cluster_(*cluster) {}

  reconcile::Volume Read(const reconcile::ServerSetup& setup);
  // REQUIRES: no process runs, unless the file is a marker.
  void Apply(const reconcile::FileChange& change);
  // To be called when the node gets an empty disk.
  void Clear() {
    own_files_.clear();
    set_aside_.clear();
  }

 private:
  using Files = std::map<std::string, reconcile::Volume::File>;

  Instant WallClock() const;
  void Rename(const std::string& name, const std::string& new_name);

  const NodeIndex node_;
  HostAccess& cluster_;
  Files own_files_;
  std::map<std::string, FileSet> set_aside_;  // by the new name
  Files seen_;  // the server's files; each counts as modified when a change is first seen
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_MODEL_TIMELINE_POD_FILES_H_
