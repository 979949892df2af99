#include "sim/model/timeline/damage_queue.h"

#include <utility>

#include "core/base/check.h"
#include "sim/model/timeline/node_actions.h"

namespace gossamer::sim {

// A start that has failed leaves its changes for the next one.
FileSet DamageQueue::FilesOf(uint32_t node, bool with_disk) const {
  FileSet files = with_disk ? hosts_.data_plane().FilesOf(node) : FileSet();
  hosts_.host(node).file_changes.ApplyTo(&files);
  return files;
}

void DamageQueue::CopyDisk(uint32_t node) {
  FileSet files = FilesOf(node);
  if (!files.empty()) copies_[node] = std::make_shared<const FileSet>(std::move(files));
}

void DamageQueue::Add(uint32_t node, const FileDamage& damage, uint32_t source,
                      std::vector<std::string>* refusals) {
  using enum FileDamage::Kind;
  const bool copies = damage.kind == kRollback || damage.kind == kSwap;
  auto copy = copies && HasCopy(source)
                  ? copies_.at(source)
                  : std::make_shared<const FileSet>(copies ? FilesOf(source) : FileSet());
  pending_[node].push_back({damage, source, std::move(copy), refusals});
}

std::vector<DamagedFiles> DamageQueue::Apply(uint32_t node, bool with_disk) {
  GOSSAMER_CHECK(!hosts_.running(node));
  FileChanges& changes = hosts_.host(node).file_changes;
  if (!with_disk) changes = {};
  std::vector<DamagedFiles> all;
  const auto pending = pending_.extract(node);
  if (pending.empty()) return all;
  for (const Pending& one : pending.mapped()) {
    std::optional<DamagedFiles> done =
        DamageFiles(one.damage, FilesOf(node, with_disk), *one.copy, one.source, &rng_, &changes);
    if (done) {
      all.push_back(*std::move(done));
    } else if (one.refusals != nullptr) {
      NoteRefusal({node}, "has no such file, or the damage leaves it as it is", one.refusals);
    }
  }
  return all;
}

}  // namespace gossamer::sim
