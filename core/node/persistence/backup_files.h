// BackupFiles names the files that the DiscardGate saves, and decides when they are removed.
//
// Only precautions are: a file with writes that are known to be lost may be their only copy. One
// that an operator has renamed stays too. Each removal is logged. SOURCE:
// tools/manual/server/data_safety.md, "Before data are discarded". Thread safety: the data lock is
// held.
#ifndef GOSSAMER_CORE_NODE_PERSISTENCE_BACKUP_FILES_H_
#define GOSSAMER_CORE_NODE_PERSISTENCE_BACKUP_FILES_H_

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/time.h"
#include "core/config/server_config.h"
#include "core/node/environment/environment.h"

namespace gossamer::server {

class BackupFiles {
 public:
  enum class Kind : uint8_t { kDataSet, kWrites };

  // Both outlive this.
  BackupFiles(const ServerConfig& config, const Environment& env) : config_(config), env_(env) {}

  std::string NewPath(Kind kind, WallTime now) const;
  // Returns how large a new file may become without taking the space that the node needs.
  uint64_t RoomBytes() const;

  // These remove precautions. The first leaves cluster-discard-backups, including `newest`.
  void RemoveSurplus(const std::string& newest, WallTime now);
  void RemoveExpired(WallTime now);
  // Removes the oldest one. Returns false if there is none.
  bool MakeRoom(WallTime now);

 private:
  struct File {
    std::string path;
    Duration age;
  };

  std::string Prefix(Kind kind) const;
  // Returns the oldest first.
  std::vector<File> ListPrecautions(WallTime now) const;
  void Remove(const File& file, std::string_view why);

  const ServerConfig& config_;
  const Environment& env_;
};

}  // namespace gossamer::server

#endif  // GOSSAMER_CORE_NODE_PERSISTENCE_BACKUP_FILES_H_
