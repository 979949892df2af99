#include "core/reconcile/volume.h"

#include <algorithm>
#include <array>
#include <set>
#include <utility>

#include "core/base/check.h"
#include "core/base/integer_text.h"
#include "core/base/quoted_words.h"
#include "core/base/strings.h"
#include "core/bus/types.h"
#include "core/cluster/text/nodes_conf.h"
#include "core/sync/state/state_file.h"

namespace gossamer::reconcile {
namespace {

constexpr char kModeMarker[] = "persistence";
constexpr char kRunningMarker[] = "running";
constexpr char kCrashMarker[] = "crash-offset";
constexpr char kSyncConf[] = "sync.conf";
// `running` has this word and the version of the snapshot while a primary shuts down.
constexpr std::string_view kSaving = "saving ";
constexpr std::string_view kDamagedSuffix = ".damaged-";
constexpr size_t kMostDamagedSets = 3;
// The text of the marker `persistence` for each value of Persistence.
constexpr std::array<std::string_view, 4> kModeLines = {"", "none\n", "rdb\n", "aof\n"};

FileChange WriteMode(Persistence mode) {
  return {FileChange::Kind::kWrite, kModeMarker,
          std::string(kModeLines[static_cast<size_t>(mode)])};
}

Persistence ModeOf(const Volume& volume) {
  const auto* const found = std::ranges::find(kModeLines, volume.TextOf(kModeMarker));
  return found == kModeLines.end() ? Persistence::kUnknown
                                   : static_cast<Persistence>(found - kModeLines.begin());
}

std::string SavingText(const ServerSetup& setup, const Volume& volume) {
  const auto snapshot = volume.files.find(setup.snapshot);
  return std::string(kSaving) + (snapshot == volume.files.end() ? "" : snapshot->second.version);
}

bool HasCrashed(const ServerSetup& setup, const Volume& volume) {
  const std::string text = volume.TextOf(kRunningMarker);
  const bool has_saved =
      text.starts_with(kSaving) && volume.Has(setup.snapshot) && text != SavingText(setup, volume);
  return volume.Has(kRunningMarker) && !has_saved;
}

std::vector<std::string> DataFilesOf(const ServerSetup& setup, const Volume& volume) {
  // Of a plan that is cut short, an old snapshot is better left than an append-only file without
  // the snapshot that marks it as outdated.
  std::vector<std::string> names = {setup.aof_directory, setup.aof_name, setup.snapshot};
  std::erase_if(names, [&volume](const std::string& name) { return !volume.Has(name); });
  return names;
}

// Valkey completes a file that was cut short with a primary of no role, and then cannot start.
bool HasUsableNodesConf(const ServerSetup& setup, const Volume& volume) {
  const absl::StatusOr<NodesConf> conf = ParseNodesConf(volume.TextOf(setup.nodes_conf));
  if (!conf.ok() || conf->nodes.size() < 2) return false;
  const auto& primary = conf->nodes[conf->myself()].replicaof;
  return !primary || std::ranges::any_of(conf->nodes, [&primary](const NodesConfNode& one) {
    return one.name == *primary && (one.flags & (flag::kPrimary | flag::kReplica)) != 0;
  });
}

// A node keeps its ID if it can, since that may have a seat in a committee.
std::vector<std::string> FilesToSetAside(const ServerSetup& setup, const Volume& volume) {
  std::vector<std::string> names = DataFilesOf(setup, volume);
  const bool keeps_id = HasUsableNodesConf(setup, volume);
  const auto add = [&](const std::string& name) {
    if (volume.Has(name)) names.push_back(name);
  };
  if (!keeps_id || !sync_replication::ParseState(volume.TextOf(kSyncConf)).ok()) {
    add(std::string(kSyncConf) + ".term");
    add(kSyncConf);
  }
  if (!keeps_id) {
    for (const char* suffix : {".shutdown", ".mode", ""}) add(setup.nodes_conf + suffix);
  }
  return names;
}

// Returns the suffix of each set of files that was set aside.
std::set<std::string> DamagedSuffixes(const Volume& volume) {
  std::set<std::string> suffixes;
  for (const auto& [name, file] : volume.files) {
    const size_t at = name.rfind(kDamagedSuffix);
    if (at != std::string::npos) suffixes.insert(name.substr(at));
  }
  return suffixes;
}

// A StartPlanner changes its copy of the volume as the host will change the real one.
class StartPlanner {
 public:
  StartPlanner(const ServerSetup& setup, const Volume& volume)
      : setup_(setup), volume_(volume), last_(setup, volume) {}

  void SetAsideDamaged() {
    for (const std::string& name : FilesToSetAside(setup_, volume_))
      Rename(name, Dated(kDamagedSuffix), "may be damaged");
    GOSSAMER_CHECK(DataFilesOf(setup_, volume_).empty());
    holds_full_syncs_ = true;
  }

  void RestoreDamaged() {
    const std::set<std::string> suffixes = DamagedSuffixes(volume_);
    if (suffixes.empty()) return;
    std::map<std::string, Volume::File> restored;
    for (const auto& [name, file] : volume_.files) {
      if (name.ends_with(*suffixes.rbegin()))
        restored.emplace(name.substr(0, name.size() - suffixes.rbegin()->size()), file);
    }
    if (std::ranges::any_of(restored, [this](const auto& one) { return volume_.Has(one.first); }))
      return;
    for (const auto& [name, file] : restored) {
      plan_.changes.push_back({FileChange::Kind::kRename, name + *suffixes.rbegin(), name});
      Note(name + " has its name again, since the server does not start without it either");
    }
    volume_.files.merge(restored);
  }

  StartPlan Finish() && {
    using enum Persistence;
    if (last_.next_mode != setup_.mode)
      Note("only the append-only file has the last writes, so it stays on until the next restart");
    if (last_.mode == kNone) SetAsideOldFiles();
    if (last_.next_mode == kAof && last_.mode != kAof && volume_.Has(setup_.snapshot))
      StartAofFromSnapshot();
    // Gossamer does not start beside an unused append-only file that may be ahead of the snapshot.
    if (setup_.is_gossamer && last_.next_mode != kAof && last_.mode >= kRdb) {
      SetAsideOutdated(setup_.aof_directory, Dated(".outdated-"),
                       last_.mode == kAof ? "" : setup_.snapshot);
    }
    // Until the mode is recorded, a repeated plan sets the same files aside.
    plan_.changes.push_back(WriteMode(last_.next_mode));
    plan_.changes.push_back({FileChange::Kind::kWrite, kRunningMarker});
    if (last_.next_mode == kAof) plan_.directives.emplace_back("appendonly yes");
    HoldFullSyncs();
    return std::move(plan_);
  }

 private:
  void Note(const std::string& line) { plan_.text += (plan_.text.empty() ? "" : "\n") + line; }

  std::string Dated(std::string_view suffix) const {
    return std::string(suffix) + std::to_string(volume_.now.us / Seconds(1).us);
  }

  void Rename(const std::string& name, const std::string& suffix, const std::string& reason) {
    // A configuration can give two files the same name.
    if (volume_.files.erase(name) == 0) return;
    plan_.changes.push_back({FileChange::Kind::kRename, name, name + suffix});
    Note(name + " " + reason + " and is not loaded; its new name is " + name + suffix);
  }

  // `reference` names a file, or is empty. What has changed later than that file stays.
  void SetAsideOutdated(const std::string& name, const std::string& suffix,
                        const std::string& reference) {
    if (!volume_.Has(name)) return;
    if (volume_.Has(reference) &&
        volume_.files.at(name).modified > volume_.files.at(reference).modified)
      return;
    Rename(name, suffix, "is outdated");
  }

  void SetAsideOldFiles() {
    SetAsideOutdated(setup_.snapshot, ".outdated", "");
    // An operator may have turned the append-only file on, in order to keep the data.
    SetAsideOutdated(setup_.aof_directory, Dated(".outdated-"),
                     last_.next_mode == Persistence::kAof ? kModeMarker : "");
  }

  void StartAofFromSnapshot() {
    // The last server may have been Valkey, which does not mark an append-only file that misses
    // writes.
    if (last_.mode != Persistence::kUnknown)
      SetAsideOutdated(setup_.aof_directory, Dated(".outdated-"), setup_.snapshot);
    // Valkey would ignore the snapshot, but accepts it as an append-only file in the format of
    // Redis 6.
    if (!setup_.is_gossamer && !volume_.Has(setup_.aof_directory))
      plan_.changes.push_back({FileChange::Kind::kLink, setup_.snapshot, setup_.aof_name});
  }

  // Valkey's replicas copy whatever answers at their primary's address. So a node that may have
  // less than they do delays full syncs, until Heal() restores ServerSetup::sync_settings.
  void HoldFullSyncs() {
    const bool has_had_peer = std::ranges::count(volume_.TextOf(setup_.nodes_conf), '@') > 1;
    if (setup_.is_gossamer || (has_had_peer && !holds_full_syncs_ && !volume_.Has(kCrashMarker)))
      return;
    plan_.directives.insert(
        plan_.directives.end(),
        {"repl-diskless-sync yes", std::string("repl-diskless-sync-delay ") + kEndlessSyncDelay,
         "repl-diskless-sync-max-replicas 0"});
  }

  const ServerSetup& setup_;
  Volume volume_;
  const LastRun last_;
  bool holds_full_syncs_ = false;
  StartPlan plan_;
};

}  // namespace

ServerSetup ServerSetup::Parse(std::string_view program, std::string_view config) {
  std::map<std::string, std::string> values;
  for (const std::string_view line : SplitWords(config, "\r\n")) {
    std::vector<std::string> words;
    if (SplitQuotedWords(line, &words) && words.size() > 1) values[Lower(words[0])] = words[1];
  }
  const auto value = [&values](const char* name, const std::string& otherwise) {
    return values.contains(name) ? values.at(name) : otherwise;
  };
  ServerSetup setup;
  setup.is_gossamer = program == "gossamer-server";
  if (value("save", "1").empty()) setup.mode = Persistence::kNone;
  if (IsWord(value("appendonly", "no"), "yes")) setup.mode = Persistence::kAof;
  setup.snapshot = value("dbfilename", setup.snapshot);
  setup.aof_directory = value("appenddirname", setup.aof_directory);
  setup.aof_name = value("appendfilename", setup.aof_name);
  setup.nodes_conf = value("cluster-config-file", setup.nodes_conf);
  for (const auto& [name, otherwise] : {std::pair("repl-diskless-sync", "yes"),
                                        {"repl-diskless-sync-delay", "5"},
                                        {"repl-diskless-sync-max-replicas", "0"}})
    setup.sync_settings.insert(setup.sync_settings.end(), {name, value(name, otherwise)});
  return setup;
}

bool Volume::NeedsText(const ServerSetup& setup, std::string_view name) {
  return name == kModeMarker || name == kRunningMarker || name == kCrashMarker ||
         name == kSyncConf || name == setup.nodes_conf;
}

std::string Volume::TextOf(const std::string& name) const {
  const auto found = files.find(name);
  return found == files.end() ? std::string() : found->second.text;
}

LastRun::LastRun(const ServerSetup& setup, const Volume& volume)
    : crashed(HasCrashed(setup, volume)), mode(ModeOf(volume)), next_mode(setup.mode) {
  using enum Persistence;
  if (crashed && mode == kAof && next_mode == kRdb) next_mode = kAof;
  // Only the snapshot of a shutdown carries the data into a mode without persistence.
  if (crashed && mode != kUnknown && next_mode == kNone) mode = kNone;
  const bool trusts_aof = mode == kAof && next_mode == kAof;
  // Unlike Gossamer, Valkey does not compare its files with its replicas.
  const auto aof = volume.files.find(setup.aof_directory);
  const bool has_lost_aof =
      trusts_aof && !setup.is_gossamer && aof == volume.files.end() && !volume.Has(setup.aof_name);
  lacks_writes = has_lost_aof || (crashed && !trusts_aof);
  const bool has_commands = aof != volume.files.end() && aof->second.has_commands;
  may_lack_writes = lacks_writes || (crashed && !setup.is_gossamer && !has_commands);
  const auto file = volume.files.find(setup.snapshot);
  if (!has_lost_aof && mode != kNone && file != volume.files.end())
    snapshot = SavedSnapshot{file->second.offset, volume.now - file->second.modified};
}

StartPlan PlanStart(const ServerSetup& setup, const Volume& volume, Suspects suspects) {
  StartPlanner planner(setup, volume);
  if (suspects == Suspects::kSetAside) planner.SetAsideDamaged();
  if (suspects == Suspects::kRestore) planner.RestoreDamaged();
  StartPlan plan = std::move(planner).Finish();
  for (const FileChange& change : plan.changes) {
    const bool is_marker = change.name == kModeMarker || change.name == kRunningMarker;
    GOSSAMER_CHECK(change.kind != FileChange::Kind::kRemove);
    GOSSAMER_CHECK(change.kind != FileChange::Kind::kWrite || is_marker);
  }
  GOSSAMER_CHECK(plan.changes.back().name == kRunningMarker);
  return plan;
}

std::vector<FileChange> PlanStop(const ServerSetup& setup, const Volume& volume,
                                 const Node& server) {
  std::vector<FileChange> changes;
  if (server.self.is_replica) {
    changes.push_back({FileChange::Kind::kRemove, kRunningMarker});
  } else if (server.saves_at_shutdown()) {
    // The grace period may end first, so only a new snapshot shows that the shutdown was clean.
    changes.push_back({FileChange::Kind::kWrite, kRunningMarker, SavingText(setup, volume)});
  }
  // An operator may have turned snapshots on, in order to keep the data of a cache.
  if (server.saves_at_shutdown() && ModeOf(volume) == Persistence::kNone)
    changes.push_back(WriteMode(Persistence::kRdb));
  return changes;
}

bool HasLostIdentity(const ServerSetup& setup, const Volume& volume) {
  return !DataFilesOf(setup, volume).empty() &&
         SplitWords(volume.TextOf(setup.nodes_conf), " \r\n").empty();
}

bool CanSetAside(const ServerSetup& setup, const Volume& volume) {
  return DamagedSuffixes(volume).size() < kMostDamagedSets &&
         !FilesToSetAside(setup, volume).empty();
}

std::optional<int64_t> CrashOffsetOf(const Volume& volume) {
  return ParseInteger(volume.TextOf(kCrashMarker));
}

FileChange WriteCrashOffset(int64_t offset) {
  return {FileChange::Kind::kWrite, kCrashMarker, std::to_string(offset)};
}

FileChange RemoveCrashOffset() { return {FileChange::Kind::kRemove, kCrashMarker}; }

}  // namespace gossamer::reconcile
