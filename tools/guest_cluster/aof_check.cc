#include "tools/guest_cluster/aof_check.h"

#include <algorithm>
#include <cstddef>
#include <span>
#include <string_view>

#include "absl/strings/str_cat.h"
#include "sim/node/info_field.h"
#include "tools/guest/probe.h"
#include "tools/guest_cluster/start_files.h"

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
        text += TextOf(group.items[i + 1]);
    }
  }
  return text;
}

// Reading an expired key deletes it, so the digests come last.
std::vector<Command> Reads(const std::vector<std::string>& keys) {
  std::vector<Command> reads;
  Command digest = {"DEBUG", "DIGEST-VALUE"};
  for (const std::string& key : keys) {
    reads.push_back({"PEXPIRETIME", key});
    reads.push_back({"XINFO", "GROUPS", key});
    digest.push_back(key);
  }
  reads.push_back(std::move(digest));
  return reads;
}

struct Difference {
  std::string what;
  std::string key;
};

struct Reload {
  enum class Result : uint8_t { kUnknown, kLoaded, kFailed };

  Result result = Result::kUnknown;
  std::string info = {};
  std::vector<Difference> differences = {};
};

// `before` and `after` are the replies to Reads.
Reload Compare(const std::vector<std::string>& keys, std::span<const resp::Reply> before,
               std::span<const resp::Reply> after, std::string info) {
  if (before.back().items.size() != keys.size() || after.back().items.size() != keys.size())
    return {};
  Reload reload{Reload::Result::kLoaded, std::move(info)};
  for (size_t i = 0; i < keys.size(); ++i) {
    if (before.back().items[i].text != after.back().items[i].text) {
      reload.differences.push_back({"values", keys[i]});
    } else if (before[2 * i].kind != after[2 * i].kind) {
      continue;  // the slot is served only before or after
    } else if (before[2 * i].integer != after[2 * i].integer) {
      reload.differences.push_back({"expiry times", keys[i]});
    } else if (GroupsOf(before[2 * i + 1]) != GroupsOf(after[2 * i + 1])) {
      reload.differences.push_back({"consumer groups", keys[i]});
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

Reload ReloadCopy(const Server& server, const std::vector<std::string>& keys) {
  const Command info = {"INFO", "persistence", "replication", "commandstats"};
  const std::vector<Command> reads = Reads(keys);
  // The copy must not evict or expire keys in between, nor wait for its stopped clock.
  std::vector<Command> commands = {LoginCommand(),
                                   {"CONFIG", "SET", "maxmemory", "0", "key-load-delay", "0"},
                                   {"DEBUG", "SET-ACTIVE-EXPIRE", "0"},
                                   {"READONLY"},
                                   info};
  const size_t first_read = commands.size();
  commands.insert(commands.end(), reads.begin(), reads.end());
  commands.push_back({"DEBUG", "LOADAOF"});
  commands.insert(commands.end(), reads.begin(), reads.end());
  const ProbeResult probe = Probe(server.machine, server.port, commands, ProbeFiles::kCopied);
  // Older servers exit if they cannot load a file.
  if (probe.wait_status && (!probe.failure || NewServerCrashes(server)))
    return {Reload::Result::kFailed, Ask(server, info)};
  if (probe.replies.size() < commands.size()) return {};
  const std::span<const resp::Reply> replies = probe.replies;
  const std::string& loaded = replies[first_read + reads.size()].text;
  // A copy without files still shows a write error that this one has overcome.
  if (loaded.starts_with("ERR Error trying to load"))
    return {Reload::Result::kFailed, Ask(server, info)};
  if (loaded != "OK") return {};
  return Compare(keys, replies.subspan(first_read, reads.size()), replies.last(reads.size()),
                 replies[first_read - 1].text);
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
  const bool had_error = server.machine.errors().last_file_error_at() > Instant{kLongAgo};
  return had_error || !is("aof_last_write_status", "ok") ? "disk error" : "";
}

// ---- Known bugs ----

// Valkey removes the beginning of a torn transaction from the file since 9.1.2; Redis does not.
bool RemovesTornTransactions(const real::Program& program) {
  if (program.kind != real::ProgramKind::kValkey) return program.ours();
  return std::pair(program.major, program.minor) >= std::pair(9, 1) && program.version != "9.1.0" &&
         program.version != "9.1.1";
}

// SOURCE: tools/manual/evidence/bugs.md.

// Returns the bug that has made all later commands in the files unreadable, if any.
std::string_view KnownCorruption(const Reload& reload, const Server& server) {
  const FileSystem& disk = server.machine.disk();
  if (!RemovesTornTransactions(server.binary.program) && server.machine.has_lost_power() &&
      std::ranges::any_of(FilesEndingIn(".incr.aof", disk), HasUnfinishedTransaction))
    return "torn_transaction";
  const bool failed = reload.result == Reload::Result::kFailed;
  return failed && AofHasHole(disk) ? "aof_hole_after_short_write" : "";
}

// Returns the events at which a known bug leaves changes out of the files, without their slots.
AofCheck::Omission KnownOmission(const Reload& reload, const Server& server) {
  const FileSystem& disk = server.machine.disk();
  AofCheck::Omission omission;
  const auto add = [&omission](std::string_view bug, const std::vector<InodePtr>& bases,
                               const std::string& state) {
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

}  // namespace

bool AofHasHole(const FileSystem& disk) {
  const std::vector<InodePtr> files = FilesEndingIn(".incr.aof", disk);
  return AnyContains(files, std::string_view("\0*", 2)) ||
         AnyContains(files, std::string_view("\0#TS:", 5));
}

void AofCheck::Check(Instant at, const Server& server) {
  const uint32_t node = server.machine.options().node;
  const FileSystem& disk = server.machine.disk();
  if (failed_.contains(node) || FilesEndingIn(".incr.aof", disk).empty()) return;
  const Reload reload = ReloadCopy(server, keys_);
  const std::string_view exemption = WhyMayDiffer(reload, server);
  verdict_.Count(at, node, exemption);
  if (!exemption.empty()) return;

  const char* const role = sim::InfoField(reload.info, "role") == "master" ? "primary" : "replica";
  const auto report = [&](const std::string& text, std::string_view known_bug) {
    if (known_bug.empty() && !failed_.insert(node).second) return;
    verdict_.Report(at, node, absl::StrCat("a ", role, " ", text, " on a copy of node ", node),
                    std::string(known_bug));
  };
  const std::string_view corruption = KnownCorruption(reload, server);
  if (reload.result == Reload::Result::kFailed)
    return report("cannot load its append-only files; DEBUG LOADAOF fails", corruption);

  Omission& omission = omissions_[node];
  if (Omission latest = KnownOmission(reload, server); latest.events != omission.events) {
    omission = std::move(latest);
    for (const Difference& difference : reload.differences)
      omission.slots.insert(KeySlot(difference.key));
  }
  for (const auto& [what, key] : reload.differences) {
    const bool omitted = corruption.empty() && omission.slots.contains(KeySlot(key));
    report(absl::StrCat("has other ", what, " than its append-only files; DEBUG LOADAOF changes ",
                        key),
           omitted ? omission.bug : corruption);
  }
}

}  // namespace gossamer::guest
