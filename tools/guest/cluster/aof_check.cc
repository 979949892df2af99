#include "tools/guest/cluster/aof_check.h"

#include <algorithm>
#include <cstddef>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "core/base/strings.h"
#include "core/base/utf8.h"
#include "sim/check/data/replica_checks.h"
#include "sim/check/evidence/known_crashes.h"
#include "sim/clients/traffic/history.h"
#include "sim/node/info_field.h"
#include "tools/guest/cluster/self_description.h"
#include "tools/guest/cluster/start_files.h"
#include "tools/guest/linux/probe.h"
#include "tools/guest/server/known_bugs.h"
#include "tools/guest/server/log_line.h"

namespace gossamer::guest {
namespace {

using Command = std::vector<std::string_view>;
using Server = AofCheck::Server;

// ---- Files ----

// Looks into each subdirectory of the working directory, since appenddirname can be set.
std::vector<InodePtr> FilesEndingIn(std::string_view suffix, const FileSystem& disk) {
  std::vector<InodePtr> files;
  for (const std::string& entry : disk.List(FileSystem::kHome)) {
    const std::string directory = absl::StrCat(FileSystem::kHome, "/", entry);
    for (const std::string& name : disk.List(directory)) {
      if (name.ends_with(suffix)) files.push_back(disk.Find(absl::StrCat(directory, "/", name)));
    }
  }
  return files;
}

bool AnyContains(const std::vector<InodePtr>& files, std::string_view bytes) {
  return std::ranges::any_of(files, [bytes](const InodePtr& file) {
    return file->bytes().find(bytes) != std::string::npos;
  });
}

bool HasUnfinishedTransaction(const InodePtr& file) {
  constexpr std::string_view kMulti = "*1\r\n$5\r\nMULTI\r\n";
  const std::string& bytes = file->bytes();
  for (size_t at = bytes.find(kMulti); at != std::string::npos;) {
    const size_t exec = bytes.find("*1\r\n$4\r\nEXEC\r\n", at);
    at = bytes.find(kMulti, at + 1);
    if (exec == std::string::npos || at < exec) return true;
  }
  return false;
}

// ---- The server's state ----

// Returns all texts and numbers of the reply.
std::string TextOf(const resp::Reply& reply) {
  std::string text = absl::StrCat(reply.text, ":", reply.integer, " ");
  for (const resp::Reply& item : reply.items) text += TextOf(item);
  return text;
}

// Returns the reply of a copy as text, or an empty string.
std::string Ask(const Server& server, const Command& command) {
  const ProbeResult probe = Probe(server.machine, server.port, {LoginCommand(), command});
  return probe.replies.size() == 2 ? TextOf(probe.replies[1]) : "";
}

bool IsOn(const Server& server, std::string_view directive) {
  return Ask(server, {"CONFIG", "GET", directive}).find("yes:") != std::string::npos;
}

// ---- Reloading ----

// Replaying commands does not restore the counters of a group exactly.
std::string GroupsOf(const resp::Reply& reply) {
  std::string text;
  for (const resp::Reply& group : reply.items) {
    for (size_t i = 0; i + 1 < group.items.size(); i += 2) {
      const std::string& field = group.items[i].text;
      if (field == "name" || field == "pending" || field == "last-delivered-id")
        absl::StrAppend(&text, text.empty() ? "" : " ", field, "=",
                        sim::traffic::ReplyText(group.items[i + 1]));
    }
  }
  return text.empty() ? "none" : text;
}

bool HasOnlyFewerPending(const resp::Reply& before, resp::Reply after) {
  for (size_t group = 0; group < std::min(before.items.size(), after.items.size()); ++group) {
    const std::vector<resp::Reply>& old_fields = before.items[group].items;
    std::vector<resp::Reply>& fields = after.items[group].items;
    for (size_t i = 0; i + 1 < std::min(old_fields.size(), fields.size()); i += 2) {
      if (fields[i].text == "pending")
        fields[i + 1].integer = std::max(fields[i + 1].integer, old_fields[i + 1].integer);
    }
  }
  return GroupsOf(before) == GroupsOf(after);
}

// Returns two replies for each key after a SELECT, and then those for the digests. Reading an
// expired key deletes it, so the digests come last.
std::vector<Command> Reads(const ComparedData& data) {
  std::vector<Command> reads;
  for (const auto& [key, database] : data.keys())
    reads.insert(reads.end(),
                 {{"SELECT", database}, {"PEXPIRETIME", key}, {"XINFO", "GROUPS", key}});
  for (Command& command : data.DigestCommands()) reads.push_back(std::move(command));
  return reads;
}

struct Difference {
  std::string what;
  size_t index = 0;                // in ComparedData::Names
  std::string values = {};         // before and after, unless that takes another probe
  bool has_fewer_pending = false;  // and the groups are the same otherwise
};

struct Reload {
  enum class Result : uint8_t { kUnknown, kLoaded, kFailed };

  Result result = Result::kUnknown;
  std::string info = {};
  std::vector<Difference> differences = {};
  std::string log = {};  // of the copy
};

// `before` and `after` are the replies to Reads.
Reload Compare(const ComparedData& data, std::span<const resp::Reply> before,
               std::span<const resp::Reply> after, std::string info) {
  constexpr size_t kReadsPerKey = 3;
  const size_t keys = data.keys().size();
  const std::vector<std::string> old_digests = data.Digests(before.subspan(keys * kReadsPerKey));
  const std::vector<std::string> new_digests = data.Digests(after.subspan(keys * kReadsPerKey));
  if (old_digests.empty() || new_digests.empty()) return {};
  Reload reload{Reload::Result::kLoaded, std::move(info)};
  for (size_t i = 0; i < old_digests.size(); ++i) {
    const size_t expiry = i * kReadsPerKey + 1;
    if (old_digests[i] != new_digests[i]) {
      reload.differences.push_back({"values", i});
    } else if (i == keys || before[expiry].kind != after[expiry].kind) {
      continue;  // the slot is served only before or after
    } else if (before[expiry].integer != after[expiry].integer) {
      reload.differences.push_back(
          {"expiry times", i,
           absl::StrCat(before[expiry].integer, " and ", after[expiry].integer)});
    } else if (GroupsOf(before[expiry + 1]) != GroupsOf(after[expiry + 1])) {
      reload.differences.push_back(
          {"consumer groups", i,
           sim::judge::DifferenceText(GroupsOf(before[expiry + 1]), GroupsOf(after[expiry + 1])),
           HasOnlyFewerPending(before[expiry + 1], after[expiry + 1])});
    }
  }
  return reload;
}

// A crash of the copy may be due to state that a new process lacks.
bool NewServerCrashes(const Server& server) {
  const auto install = [&server](FileSystem* disk) {
    *disk = server.machine.disk().Clone();
    return kConfigPath;
  };
  const ProbeResult probe =
      ProbeNewServer(server.binary.executable, install, server.port, {{"PING"}});
  return probe.failure && probe.failure->kind == Failure::Kind::kCrash;
}

Command InfoCommand() { return {"INFO", "persistence", "replication", "commandstats"}; }

// Sends a copy InfoCommand, some reads, DEBUG LOADAOF, and the reads again.
struct ReloadProbe {
  ReloadProbe(const Server& server, const std::vector<Command>& reads) : count(reads.size()) {
    // The copy must not evict or expire keys in between, nor wait for its stopped clock.
    std::vector<Command> commands = {LoginCommand(),
                                     {"CONFIG", "SET", "maxmemory", "0", "key-load-delay", "0"},
                                     {"DEBUG", "SET-ACTIVE-EXPIRE", "0"},
                                     {"READONLY"},
                                     InfoCommand()};
    commands.insert(commands.end(), reads.begin(), reads.end());
    commands.push_back({"DEBUG", "LOADAOF"});
    commands.insert(commands.end(), reads.begin(), reads.end());
    result = Probe(server.machine, server.port, commands, ProbeFiles::kCopied);
    complete = result.replies.size() == commands.size();
  }

  // REQUIRES for these four: it is complete.
  std::span<const resp::Reply> after() const { return std::span(result.replies).last(count); }
  const resp::Reply& loaded() const { return after().data()[-1]; }
  std::span<const resp::Reply> before() const { return {&loaded() - count, count}; }
  const resp::Reply& info() const { return before().data()[-1]; }

  size_t count;
  ProbeResult result;
  bool complete = false;
};

Reload ReloadCopy(const Server& server, const ComparedData& data) {
  const ReloadProbe probe(server, Reads(data));
  // Older servers exit if they cannot load a file.
  const bool exited =
      probe.result.wait_status && (!probe.result.failure || NewServerCrashes(server));
  Reload reload;
  if (exited || (probe.complete && probe.loaded().text.starts_with("ERR Error trying to load"))) {
    // A copy without files still shows a write error that this one has overcome.
    reload = {Reload::Result::kFailed, Ask(server, InfoCommand())};
  } else if (probe.complete && probe.loaded().text == "OK") {
    reload = Compare(data, probe.before(), probe.after(), probe.info().text);
  }
  reload.log = probe.result.output;
  return reload;
}

std::string ValuesOf(const Difference& difference, const Server& server, const ComparedData& data) {
  if (!difference.values.empty()) return difference.values;
  const ReloadProbe probe(server, data.ValueCommands(difference.index));
  if (!probe.complete) return "unknown";
  return sim::judge::DifferenceText(ComparedData::ValueText(probe.before()),
                                    ComparedData::ValueText(probe.after()));
}

// Returns the last warning in the log of a copy.
std::string LastWarning(const std::string& log) {
  constexpr size_t kShownBytes = 200;
  std::string_view last = "no message";
  for (const std::string_view line : SplitWords(log, "\n")) {
    const std::optional<real::LogLine> split = real::SplitLogLine(line);
    if (split && split->level == '#') last = split->text;
  }
  return EscapeBytes(last.substr(0, kShownBytes));
}

std::string_view WhyMayDiffer(const Reload& reload, const Server& server) {
  const auto is = [&reload](const char* name, const char* value) {
    return sim::InfoField(reload.info, name) == value;
  };
  if (reload.result == Reload::Result::kUnknown || !is("loading", "0"))
    return "the server cannot reload its files now";
  if (!is("aof_enabled", "1")) {
    if (!IsOn(server, "appendonly")) return "appendonly is off";
    if (is("master_link_status", "down")) return "unfinished full sync";
  }
  // INFO does not show whether it is the first rewrite, before which the files are incomplete.
  if (!is("aof_rewrite_in_progress", "0") || !is("aof_rewrite_scheduled", "0"))
    return "unfinished rewrite";
  // The copy keeps its migrations over the reload, which a new process would not.
  if (reload.result == Reload::Result::kFailed || !reload.differences.empty()) {
    const ProbeResult probe =
        Probe(server.machine, server.port, {LoginCommand(), {"CLUSTER", "GETSLOTMIGRATIONS"}});
    if (!probe.replies.empty() && HasRunningMigration(probe.replies.back()))
      return "unfinished slot migration";
  }
  const bool had_error = server.machine.errors().last_file_error_at() > Instant{kLongAgo};
  return had_error || !is("aof_last_write_status", "ok") ? "disk error" : "";
}

// ---- Known bugs ----

// SOURCE: tools/manual/evidence/bugs.md.

// Several causes can be present at once, so a fixed bug must not take the place of another.
bool HasBug(const Server& server, std::string_view name) {
  return real::HasBug(server.binary.program, real::KnownBugNamed(name));
}

// Returns the bug that has made all later commands in the files unreadable, if any.
std::string_view KnownCorruption(const Reload& reload, const Server& server) {
  const FileSystem& disk = server.machine.disk();
  if (HasBug(server, "torn_transaction") && server.machine.has_lost_power() &&
      std::ranges::any_of(FilesEndingIn(".incr.aof", disk), HasUnfinishedTransaction))
    return "torn_transaction";
  const bool failed = reload.result == Reload::Result::kFailed;
  return failed && AofHasHole(disk) ? "aof_hole_after_short_write" : "";
}

// Returns the events at which a known bug leaves changes out of the files, without their slots.
AofCheck::Omission KnownOmission(const Reload& reload, const Server& server) {
  const FileSystem& disk = server.machine.disk();
  AofCheck::Omission omission;
  const auto add = [&](std::string_view bug, const std::vector<InodePtr>& bases,
                       const std::string& state) {
    if (!HasBug(server, bug)) return;
    omission.bug = bug;
    for (const InodePtr& base : bases) absl::StrAppend(&omission.events, base->number(), " ");
    omission.events += state;
  };
  const std::string resets = sim::InfoField(reload.info, "cmdstat_cluster|reset");
  if (!resets.empty()) add("reset_keeps_aof", {}, resets);
  if (const auto bases = FilesEndingIn(".base.aof", disk); !bases.empty()) {
    const std::string migrations = Ask(server, {"CLUSTER", "GETSLOTMIGRATIONS"});
    if (migrations.find("IMPORT:") != std::string::npos)
      add("rewrite_skips_import", bases, migrations);
  }
  // The field aof-base is 0 in the snapshot of a full sync, and 1 in that of a rewrite.
  constexpr std::string_view kSnapshotOfSync("aof-base\xc0\x00", 10);
  if (const auto bases = FilesEndingIn(".base.rdb", disk);
      AnyContains(bases, kSnapshotOfSync) && IsOn(server, "dual-channel-replication-enabled"))
    add("dual_channel_skips_aof", bases, "");
  return omission;
}

// A base file of commands restores pending entries with XCLAIM, which skips a deleted message.
bool MayDropPending(const Difference& difference, const Server& server) {
  return difference.what == "consumer groups" && difference.has_fewer_pending &&
         HasBug(server, "rewrite_drops_pending") &&
         AnyContains(FilesEndingIn(".aof", server.machine.disk()), "\r\nXSETID\r\n");
}

}  // namespace

bool AofHasHole(const FileSystem& disk) {
  const std::vector<InodePtr> files = FilesEndingIn(".incr.aof", disk);
  return AnyContains(files, std::string_view("\0*", 2)) ||
         AnyContains(files, std::string_view("\0#TS:", 5));
}

std::string FileDamageOf(Machine* machine) {
  if (AofHasHole(machine->disk())) return sim::kAofHasHole;
  return machine->has_lost_power() ? sim::kAfterPowerLoss : "";
}

std::optional<std::string> AofCheck::Check(Instant at, const Server& server) {
  const uint32_t node = server.machine.options().node;
  const FileSystem& disk = server.machine.disk();
  if (failed_.contains(node) || FilesEndingIn(".incr.aof", disk).empty()) return std::nullopt;
  const Reload reload = ReloadCopy(server, data_);
  const std::string_view exemption = WhyMayDiffer(reload, server);
  verdict_.Count(at, node, exemption);
  if (!exemption.empty()) return std::nullopt;

  const char* const role = sim::InfoField(reload.info, "role") == "master" ? "primary" : "replica";
  const auto report = [&](const std::string& text, const std::string& details,
                          std::string_view known_bug) {
    if (known_bug.empty()) failed_.insert(node);
    verdict_.Report(at, node,
                    absl::StrCat("a ", role, " ", text, " on a copy of node ", node, details),
                    std::string(known_bug));
  };
  const std::string_view corruption = KnownCorruption(reload, server);
  if (reload.result == Reload::Result::kFailed) {
    report("cannot load its append-only files; DEBUG LOADAOF fails", ": " + LastWarning(reload.log),
           corruption);
  }
  const std::vector<std::string> names = data_.Names();
  Omission& omission = omissions_[node];
  if (Omission latest = KnownOmission(reload, server); latest.events != omission.events) {
    omission = std::move(latest);
    for (const Difference& difference : reload.differences)
      omission.slots.insert(KeySlot(names[difference.index]));
  }
  for (const Difference& difference : reload.differences) {
    if (failed_.contains(node)) break;
    std::string_view bug = corruption;
    if (bug.empty() && MayDropPending(difference, server)) bug = "rewrite_drops_pending";
    if (bug.empty() && omission.slots.contains(KeySlot(names[difference.index])))
      bug = omission.bug;
    report(absl::StrCat("has other ", difference.what,
                        " than its append-only files; DEBUG LOADAOF changes ",
                        names[difference.index]),
           bug.empty() ? "; before and after: " + ValuesOf(difference, server, data_) : "", bug);
  }
  return failed_.contains(node) ? std::optional(reload.log) : std::nullopt;
}

}  // namespace gossamer::guest
