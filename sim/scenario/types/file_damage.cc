#include "sim/scenario/types/file_damage.h"

#include <string_view>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"

namespace gossamer::sim {
namespace {

using Files = FileDamage::Files;
using Kind = FileDamage::Kind;
using NewContents = std::map<std::string, std::optional<std::string>>;

// Returns kData for a file without a word of its own, such as a temporary one.
Files ClassOf(std::string_view path) {
  constexpr std::pair<std::string_view, Files> kEndings[] = {{".incr.aof", Files::kAof},
                                                             {".base.aof", Files::kAofBase},
                                                             {".base.rdb", Files::kAofBase},
                                                             {".manifest", Files::kAofManifest},
                                                             {".rdb", Files::kRdb},
                                                             {kNodesConfName, Files::kNodesConf},
                                                             {kSyncConfName, Files::kSyncConf},
                                                             {".conf.mode", Files::kNodesConfMode}};
  for (const auto& [ending, files] : kEndings) {
    if (path.ends_with(ending)) return files;
  }
  return Files::kData;
}

bool HoldsData(Files files) { return files != Files::kAll && files < Files::kNodesConf; }

bool Selects(const FileDamage& damage, std::string_view path) {
  const Files files = ClassOf(path);
  if (damage.kind == Kind::kSwap && files == Files::kNodesConf) return false;
  return damage.files == Files::kAll || damage.files == files ||
         (damage.files == Files::kData && HoldsData(files));
}

NewContents Replace(const FileDamage& damage, const FileSet& files, const FileSet& copy) {
  NewContents changed;
  for (const auto& [path, bytes] : files) {
    if (Selects(damage, path) && !copy.contains(path)) changed[path] = std::nullopt;
  }
  for (const auto& [path, bytes] : copy) {
    const auto now = files.find(path);
    if (Selects(damage, path) && (now == files.end() || now->second != bytes))
      changed[path] = bytes;
  }
  return changed;
}

NewContents ChangeOne(const FileDamage& damage, const FileSet& files, Rng* rng, std::string* text) {
  std::vector<const FileSet::value_type*> candidates;
  for (const auto& file : files) {
    if (Selects(damage, file.first) && !file.second.empty()) candidates.push_back(&file);
  }
  if (candidates.empty()) return {};
  size_t index = rng->Below(candidates.size());
  size_t offset = rng->Below(candidates[index]->second.size());
  if (damage.byte) {
    offset = static_cast<size_t>(*damage.byte);
    for (index = 0; offset >= candidates[index]->second.size();) {
      offset -= candidates[index]->second.size();
      if (++index == candidates.size()) return {};
    }
  }
  auto [path, bytes] = *candidates[index];
  if (damage.kind == Kind::kTruncate) {
    *text = absl::StrCat(path, " is cut from ", bytes.size(), " to ", offset, " bytes");
    bytes.resize(offset);
  } else {
    const uint64_t bit = rng->Below(8);
    *text =
        absl::StrCat(path, " has bit ", bit, " flipped at offset ", offset, " of ", bytes.size());
    bytes[offset] = static_cast<char>(bytes[offset] ^ (1 << bit));
  }
  return {{path, std::move(bytes)}};
}

std::string ReplacementText(Kind kind, const NewContents& changed, uint32_t source) {
  std::vector<std::string> names;
  for (const auto& [path, bytes] : changed) names.push_back(path.substr(path.rfind('/') + 1));
  return absl::StrCat(absl::StrJoin(names, ", "), names.size() == 1 ? " is " : " are ",
                      kind == Kind::kDelete     ? "deleted"
                      : kind == Kind::kRollback ? "rolled back"
                                                : absl::StrCat("taken from node ", source));
}

}  // namespace

void FileChanges::ApplyTo(FileSet* set) const {
  for (const auto& [path, bytes] : files) {
    set->erase(path);
    if (bytes) set->emplace(path, *bytes);
  }
}

std::optional<DamagedFiles> DamageFiles(const FileDamage& damage, const FileSet& files,
                                        const FileSet& copy, uint32_t source, Rng* rng,
                                        FileChanges* changes) {
  DamagedFiles done{damage.kind};
  NewContents changed;
  const bool copies = damage.kind == Kind::kRollback || damage.kind == Kind::kSwap;
  if (copies || damage.kind == Kind::kDelete) {
    changed = Replace(damage, files, copies ? copy : FileSet());
    done.text = ReplacementText(damage.kind, changed, source);
  } else {
    changed = ChangeOne(damage, files, rng, &done.text);
  }
  if (changed.empty()) return std::nullopt;
  bool changes_base = false;
  for (auto& [path, bytes] : changed) {
    const Files file = ClassOf(path);
    changes_base |= file == Files::kAofBase;
    (HoldsData(file)             ? done.data
     : file == Files::kNodesConf ? done.nodes_conf
     : file == Files::kSyncConf  ? done.sync_conf
                                 : done.saved_mode) = true;
    changes->files[path] = std::move(bytes);
  }
  if (!done.data) return done;
  changes->has_data = true;
  if (copies) changes->source = source;
  const bool replaces_all = copies && (damage.files == Files::kAll || damage.files == Files::kData);
  changes->mixes_data |= !replaces_all && (done.is_altered() || changes_base);
  return done;
}

}  // namespace gossamer::sim
