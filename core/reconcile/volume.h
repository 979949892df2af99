// The files of a pod's volume, and which of them its server loads at a start.
//
// Beside the server's own files, a volume has three markers. `persistence` has the mode of the last
// start. `running` stays after a crash. `crash-offset` has the replication offset of the snapshot
// that a crash has left, until the server may serve full syncs. Thread safety: values and pure
// functions. Errors: a marker that cannot be read counts as empty.
#ifndef GOSSAMER_CORE_RECONCILE_VOLUME_H_
#define GOSSAMER_CORE_RECONCILE_VOLUME_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/time.h"
#include "core/reconcile/reconcile.h"

namespace gossamer::reconcile {

enum class Persistence : uint8_t { kUnknown, kNone, kRdb, kAof };

// What the program and the configuration of a server mean for its start.
struct ServerSetup {
  // Reads the directives of a configuration file. Of several with one name, the last one counts.
  static ServerSetup Parse(std::string_view program, std::string_view config);

  bool is_gossamer = true;
  Persistence mode = Persistence::kRdb;
  std::string snapshot = "dump.rdb";
  std::string aof_directory = "appendonlydir";
  std::string aof_name = "appendonly.aof";
  std::string nodes_conf = "nodes.conf";
  Arguments sync_settings;  // see Wanted
};

// The top level of a volume.
struct Volume {
  struct File {
    Instant modified;          // by the wall clock; for a directory, that of its latest file
    std::string version = {};  // changes when the file is replaced
    std::string text = {};     // only if NeedsText()
    int64_t offset = 0;        // of the replication stream, only for ServerSetup::snapshot
    bool has_commands =
        false;  // it is a directory with a file that IsCommandLog() and is not empty
  };

  // Says whether a host has to read that file.
  static bool NeedsText(const ServerSetup& setup, std::string_view name);
  static bool IsCommandLog(std::string_view name) { return name.ends_with(".incr.aof"); }

  bool Has(const std::string& name) const { return files.contains(name); }
  // Returns an empty string for a missing file.
  std::string TextOf(const std::string& name) const;

  std::map<std::string, File> files;
  Instant now;  // by the wall clock
};

// A host makes such changes in order, each durable before the next. If kRename or kLink fails, it
// drops the rest of the action. If kWrite fails, as on a full volume, it leaves the file empty.
struct FileChange {
  enum class Kind : uint8_t { kWrite, kRemove, kRename, kLink };

  Kind kind = Kind::kWrite;
  std::string name;
  std::string value = {};  // the text, or the new name
};

// How the last server of a volume has ended, and what follows for the next one.
struct LastRun {
  LastRun(const ServerSetup& setup, const Volume& volume);

  bool crashed = false;
  bool lacks_writes = false;     // a primary has only `snapshot`, whatever it has acknowledged
  bool may_lack_writes = false;  // the same, or its append-only file may have been emptied
  Persistence mode = Persistence::kUnknown;
  Persistence next_mode = Persistence::kRdb;
  std::optional<SavedSnapshot> snapshot;  // that the next server would load
};

struct StartPlan {
  std::vector<FileChange> changes;
  std::vector<std::string> directives;  // lines that follow the configuration
  std::string text;                     // for the log; may be empty
};

// What a start does about files that may be damaged.
enum class Suspects : uint8_t {
  kKeep,
  kSetAside,  // it loads no data at all, and no state file that is unusable
  kRestore,   // the files that were set aside last return, unless others have taken their names
};

// Plans a start that loads no file of an earlier persistence mode in place of later writes. No plan
// deletes a file of the server, and one that was cut short can be made again.
StartPlan PlanStart(const ServerSetup& setup, const Volume& volume, Suspects suspects);

// Returns the changes before the shutdown of `server`.
std::vector<FileChange> PlanStop(const ServerSetup& setup, const Volume& volume,
                                 const Node& server);

// Says whether the volume has data, but nodes.conf is missing or empty.
bool HasLostIdentity(const ServerSetup& setup, const Volume& volume);
// Says whether kSetAside would change anything, and has not been used too often. Each use takes
// space that only an operator frees.
bool CanSetAside(const ServerSetup& setup, const Volume& volume);

// These read and change the marker `crash-offset`.
std::optional<int64_t> CrashOffsetOf(const Volume& volume);
FileChange WriteCrashOffset(int64_t offset);
FileChange RemoveCrashOffset();

}  // namespace gossamer::reconcile

#endif  // GOSSAMER_CORE_RECONCILE_VOLUME_H_
