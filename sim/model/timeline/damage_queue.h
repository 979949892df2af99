// A DamageQueue holds the file damage that each node will find at its next start, and the copies
// of disks that rollbacks and swaps take their files from. Thread safety: none.
#ifndef GOSSAMER_SIM_MODEL_TIMELINE_DAMAGE_QUEUE_H_
#define GOSSAMER_SIM_MODEL_TIMELINE_DAMAGE_QUEUE_H_

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "core/base/rng.h"
#include "sim/model/host/hosts.h"
#include "sim/scenario/types/file_damage.h"

namespace gossamer::sim {

class DamageQueue {
 public:
  // `hosts` outlives it.
  DamageQueue(Hosts* hosts, uint64_t seed) : hosts_(*hosts), rng_(seed, "file-damage") {}

  // Returns the files that the next process of the node would find, before any pending damage.
  FileSet FilesOf(uint32_t node, bool with_disk = true) const;
  // Keeps the node's files as they are now, in place of an earlier copy.
  void CopyDisk(uint32_t node);
  bool HasCopy(uint32_t node) const { return copies_.contains(node); }
  // A rollback or a swap takes the copy of `source` or, without one, its files as they are now. If
  // the damage turns out to change nothing, that is added to *refusals, which may be null.
  void Add(uint32_t node, const FileDamage& damage, uint32_t source,
           std::vector<std::string>* refusals);
  // Turns the node's damage into its Host::file_changes. REQUIRES: its process does not run.
  std::vector<DamagedFiles> Apply(uint32_t node, bool with_disk);

 private:
  struct Pending {
    FileDamage damage;
    uint32_t source = 0;
    std::shared_ptr<const FileSet> copy;
    std::vector<std::string>* refusals = nullptr;
  };

  Hosts& hosts_;
  Rng rng_;
  // Both are by node.
  std::map<uint32_t, std::shared_ptr<const FileSet>> copies_;
  std::map<uint32_t, std::vector<Pending>> pending_;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_MODEL_TIMELINE_DAMAGE_QUEUE_H_
