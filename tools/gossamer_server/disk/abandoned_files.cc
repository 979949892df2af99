#include "tools/gossamer_server/disk/abandoned_files.h"

#include <fnmatch.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <string>
#include <utility>

#include "core/base/integer_text.h"
#include "core/node/sync/state_keeper.h"
#include "tools/gossamer_server/disk/open_file.h"
#include "tools/os/atomic_file.h"

namespace gossamer::server {
namespace {

// Valkey has files with the same names, and does not lock them.
bool IsOfLiveProcess(std::string_view id) {
  const auto process = static_cast<pid_t>(ParseInteger(id.substr(0, id.find('.'))).value_or(0));
  return process != ::getpid() && (::kill(process, 0) == 0 || errno != ESRCH);
}

}  // namespace

void RemoveAbandonedFiles(const ServerConfig& config, Disk* disk) {
  constexpr char kAnyTemporary[] = "?(.*).@(tmp|sync)-@(writes|+([0-9]))?(-+([0-9]))";
  constexpr char kOfSave[] = "+([0-9]).rdb";
  const std::pair<std::string, const char*> kinds[] = {
      {DumpPath(config), kAnyTemporary},
      {StoredPath(config, config.aof_directory + "/" + config.aof_name), kAnyTemporary},
      {StoredPath(config, config.nodes_conf), kAnyTemporary},
      {SyncConfPath(config), kAnyTemporary},
      {StoredPath(config, "temp-"), kOfSave}};
  for (const auto& [prefix, pattern] : kinds) {
    for (const std::string& path : disk->List(prefix)) {
      const std::string rest = path.substr(prefix.size());
      if (::fnmatch(pattern, rest.c_str(), FNM_EXTMATCH) != 0 || path == DumpPath(config)) continue;
      if (pattern == kOfSave && IsOfLiveProcess(rest)) continue;
      const Descriptor lock(OpenLocked(path));
      if (lock.get() >= 0 && ::unlink(path.c_str()) == 0)
        disk->Notice("Removed " + path + ", which an interrupted save has left");
    }
  }
}

}  // namespace gossamer::server
