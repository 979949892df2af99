// What a FileDamage does to a set of files, for simulated nodes and binaries alike.
// Thread safety: values and pure functions.
#ifndef GOSSAMER_SIM_SCENARIO_TYPES_FILE_DAMAGE_H_
#define GOSSAMER_SIM_SCENARIO_TYPES_FILE_DAMAGE_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "core/base/rng.h"
#include "sim/scenario/types/scenario.h"

namespace gossamer::sim {

inline constexpr char kNodesConfName[] = "nodes.conf";
inline constexpr char kSyncConfName[] = "sync.conf";

// The contents of a node's files, by their paths below its directory.
using FileSet = std::map<std::string, std::string>;

// What the next process of a node finds in place of the files that the last one has left.
struct FileChanges {
  void ApplyTo(FileSet* set) const;

  std::map<std::string, std::optional<std::string>> files = {};  // nothing: deleted
  bool has_data = false;                                         // data files are among them
  std::optional<uint32_t> source = std::nullopt;  // the node from which those were copied
  bool mixes_data = false;  // the data files may hold a state that no node has had
};

// A damage that has changed at least one file.
struct DamagedFiles {
  // Says whether a file has bytes that its node never wrote, as opposed to fewer or older ones.
  bool is_altered() const {
    return kind == FileDamage::Kind::kFlipBit || kind == FileDamage::Kind::kSwap;
  }
  // Says whether a state file can still be read, and gives the node a wrong state.
  bool may_mislead() const { return is_altered() || kind == FileDamage::Kind::kRollback; }

  FileDamage::Kind kind = FileDamage::Kind::kDelete;
  // Which files have changed.
  bool data = false;
  bool nodes_conf = false;
  bool sync_conf = false;
  bool saved_mode = false;
  std::string text = {};  // "sync.conf is cut from 412 to 97 bytes"
};

// Adds to *changes what the damage does to `files`. A rollback or a swap takes them from `copy`,
// which is of the node `source`. Returns nothing if that changes no file.
std::optional<DamagedFiles> DamageFiles(const FileDamage& damage, const FileSet& files,
                                        const FileSet& copy, uint32_t source, Rng* rng,
                                        FileChanges* changes);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_SCENARIO_TYPES_FILE_DAMAGE_H_
