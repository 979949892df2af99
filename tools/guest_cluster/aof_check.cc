#include "tools/guest_cluster/aof_check.h"

#include <algorithm>
#include <cstddef>
#include <string_view>

#include "absl/strings/str_cat.h"
#include "sim/node/info_field.h"
#include "tools/guest/probe.h"
#include "tools/guest_cluster/start_files.h"

namespace gossamer::guest {
namespace {

// Looks into each subdirectory of the working directory.
std::vector<std::string> FilesEndingIn(std::string_view suffix, const FileSystem& disk) {
  std::vector<std::string> paths;
  for (const std::string& entry : disk.List(FileSystem::kHome)) {
    const std::string directory = absl::StrCat(FileSystem::kHome, "/", entry);
    for (const std::string& name : disk.List(directory)) {
      if (name.ends_with(suffix)) paths.push_back(absl::StrCat(directory, "/", name));
    }
  }
  return paths;
}

struct Reload {
  enum class Result : uint8_t { kUnknown, kLoaded, kFailed };

  Result result = Result::kUnknown;
  std::string info = {};
  std::vector<resp::Reply> before = {};  // the digests of the keys
  std::vector<resp::Reply> after = {};
};

Reload ReloadCopy(const Machine& machine, uint16_t port, const std::vector<std::string>& keys) {
  using enum Reload::Result;
  const std::vector<std::string_view> info = {"INFO", "persistence"};
  std::vector<std::string_view> digest = {"DEBUG", "DIGEST-VALUE"};
  digest.insert(digest.end(), keys.begin(), keys.end());
  // The copy must not evict keys in between, nor wait for its stopped clock.
  ProbeResult probe = Probe(machine, port,
                            {LoginCommand(),
                             {"CONFIG", "SET", "maxmemory", "0", "key-load-delay", "0"},
                             info,
                             digest,
                             {"DEBUG", "LOADAOF"},
                             digest},
                            ProbeFiles::kCopied);
  std::vector<resp::Reply>& replies = probe.replies;
  // Older servers exit if they cannot load a file. A crash may be due to state that a start lacks.
  if (probe.wait_status && !probe.failure) {
    replies = Probe(machine, port, {LoginCommand(), info}).replies;
    return replies.size() < 2 ? Reload() : Reload{kFailed, std::move(replies[1].text)};
  }
  if (replies.size() < 6) return {};
  if (replies[4].text.starts_with("ERR Error trying to load"))
    return {kFailed, std::move(replies[2].text)};
  const bool loaded = replies[4].text == "OK" && replies[3].items.size() == keys.size() &&
                      replies[5].items.size() == keys.size();
  return {loaded ? kLoaded : kUnknown, std::move(replies[2].text), std::move(replies[3].items),
          std::move(replies[5].items)};
}

std::string_view WhyMayDiffer(const Reload& reload, const Machine& machine) {
  const auto is = [&reload](const char* name, const char* value) {
    return sim::InfoField(reload.info, name) == value;
  };
  if (reload.result == Reload::Result::kUnknown) return "the server cannot reload its files now";
  if (!is("aof_enabled", "1")) return "appendonly is off";
  // INFO does not show whether it is the first rewrite, before which the files are incomplete.
  if (!is("aof_rewrite_in_progress", "0") || !is("aof_rewrite_scheduled", "0") ||
      !is("aof_last_bgrewrite_status", "ok"))
    return "unfinished rewrite";
  return machine.errors().last_file_error_at() > Instant{kLongAgo} ? "disk error" : "";
}

// SOURCE: tools/manual/evidence/bugs.md.
std::string KnownBugOf(const Machine& machine, uint16_t port) {
  // A rewrite sets this field of the snapshot to 1.
  constexpr std::string_view kSnapshotOfSync(
      "\x08"
      "aof-base\xc0\x00",
      11);
  const bool reuses_snapshot =
      std::ranges::any_of(FilesEndingIn(".base.rdb", machine.disk()), [&](const std::string& path) {
        return machine.disk().Find(path)->bytes().find(kSnapshotOfSync) != std::string::npos;
      });
  if (!reuses_snapshot) return "";
  const ProbeResult probe =
      Probe(machine, port, {LoginCommand(), {"CONFIG", "GET", "dual-channel-replication-enabled"}});
  const bool dual_channel = probe.replies.size() == 2 && probe.replies[1].items.size() == 2 &&
                            probe.replies[1].items[1].text == "yes";
  return dual_channel ? "dual_channel_skips_aof" : "";
}

}  // namespace

std::vector<std::string> IncrementalAofs(const FileSystem& disk) {
  return FilesEndingIn(".incr.aof", disk);
}

void AofCheck::Check(Instant at, const Machine& machine, uint16_t port) {
  const uint32_t node = machine.options().node;
  if (reported_.contains(node) || IncrementalAofs(machine.disk()).empty()) return;
  const Reload reload = ReloadCopy(machine, port, keys_);
  const std::string_view exemption = WhyMayDiffer(reload, machine);
  verdict_.Count(exemption);
  if (!exemption.empty()) return;
  const auto report = [&](std::string text, std::string known_bug = {}) {
    reported_.insert(node);
    verdict_.Report(at, node, std::move(text), std::move(known_bug));
  };
  if (reload.result == Reload::Result::kFailed) {
    return report(
        absl::StrCat("a node cannot load its append-only files; DEBUG LOADAOF fails on "
                     "a copy of node ",
                     node));
  }
  for (size_t i = 0; i < keys_.size(); ++i) {
    if (reload.before[i].text == reload.after[i].text) continue;
    return report(absl::StrCat("a node's append-only files differ from its data; DEBUG LOADAOF "
                               "changes ",
                               keys_[i], " on a copy of node ", node),
                  KnownBugOf(machine, port));
  }
}

}  // namespace gossamer::guest
