#include "tools/guest/cluster/start_files.h"

#include <algorithm>
#include <cstddef>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/base/integer_text.h"
#include "core/base/quoted_words.h"
#include "core/base/strings.h"
#include "sim/model/host/hosts.h"
#include "sim/model/start/start.h"
#include "sim/scenario/types/node_settings.h"
#include "tools/guest/server/directives.h"
#include "tools/guest/server/node_files.h"

namespace gossamer::guest {

namespace {

constexpr char kWrongPassword[] = "never-synced";
constexpr char kAclPath[] = "/data/users.acl";

}  // namespace

bool NeverSyncs(const Directives& directives) {
  return directives.contains("primaryauth") && directives.at("primaryauth") == kWrongPassword;
}

std::vector<Directives> DirectivesOfNodes(const sim::GuestWorld& world) {
  const sim::Scenario& scenario = *world.scenario;
  Directives common = scenario.config;
  if (scenario.workload) common.merge(sim::DirectivesOf(*scenario.workload));
  if (DatabasesOf(scenario) > 1) {
    std::string& databases = common["cluster-databases"];
    databases =
        std::to_string(std::max(ParseInteger(databases).value_or(1), DatabasesOf(scenario)));
  }
  std::vector<Directives> all(world.nodes->size(), common);
  for (size_t k = 0; k < scenario.overrides.size(); ++k) {
    const sim::NodeOverride& entry = scenario.overrides[k];
    for (const sim::NodeIndex node : OverriddenNodes(scenario, k, world.run.seed, *world.nodes)) {
      for (const auto& [name, value] : entry.config) all[node.value][name] = value;
      if (entry.link_down_for) all[node.value]["primaryauth"] = kWrongPassword;
    }
  }
  return all;
}

void InstallConfig(const Binary& binary, const sim::NodeInfo& node, const real::ConfigFile& config,
                   Directives directives, FileSystem* disk) {
  // The memory test of a crash report needs /proc.
  directives.insert({{"bind", "0.0.0.0"},
                     {"port", std::to_string(node.port)},
                     {"protected-mode", "no"},
                     {"cluster-enabled", "yes"},
                     {"crash-memcheck-enabled", "no"},
                     {"enable-debug-command", "yes"}});
  for (const char* const name : {real::kBusProtection, real::kHidesUserData}) {
    if (!binary.program.ours() && binary.Knows(name)) directives.emplace(name, "no");
  }
  if (node.cport != node.port + 10000)
    directives.emplace("cluster-port", std::to_string(node.cport));
  if (!node.zone.empty() && binary.Knows("availability-zone"))
    directives.emplace("availability-zone", node.zone);
  // Code takes no time, so a server would never find itself busy enough for its I/O threads.
  constexpr char kAlwaysActive[] = "io-threads-always-active";
  if (!binary.program.ours() && binary.Knows(kAlwaysActive) && !config.Sets(kAlwaysActive))
    directives.emplace(kAlwaysActive, "yes");
  std::string text;
  for (const real::ConfigLine& line : config.lines) {
    // Save points would add up.
    if (line[0] != "save" || !directives.contains("save")) text += real::TextOf(line);
  }
  for (const auto& [name, value] : directives) {
    // Each line of these two values is a directive of its own.
    const bool has_arguments = name == "loadmodule" || name == "user";
    const std::vector<std::string_view> whole = {value};
    for (const std::string_view part : has_arguments ? SplitWords(value, "\n") : whole) {
      real::ConfigLine line;
      if (!has_arguments || !SplitQuotedWords(part, &line)) line = {std::string(part)};
      if (name == "user" && (line.empty() || line[0].starts_with('#'))) continue;
      line.insert(line.begin(), binary.NameOf(name).value_or(name));
      text += real::TextOf(std::move(line));
    }
  }
  // A server takes its users from only one of the two files.
  const std::string user = absl::StrCat("\nuser ", kSimulatorUser, " on nopass ~* &* +@all\n");
  if (config.acl) disk->Install(kAclPath, *config.acl + user);
  disk->Install(kConfigPath, text + (config.acl ? absl::StrCat("aclfile ", kAclPath, "\n") : user));
}

sim::FileSet ReadNodeFiles(const FileSystem& disk) {
  const std::string home = std::string(FileSystem::kHome) + "/";
  sim::FileSet files;
  for (std::vector<std::string> paths = disk.List(FileSystem::kHome); !paths.empty();) {
    const std::string path = std::move(paths.back());
    paths.pop_back();
    const InodePtr inode = disk.Find(home + path);
    if (inode->is_directory()) {
      for (const std::string& name : disk.List(home + path))
        paths.push_back(absl::StrCat(path, "/", name));
    } else if (home + path != kConfigPath && home + path != kAclPath) {
      files.emplace(path, inode->bytes());
    }
  }
  return files;
}

void ChangeNodeFiles(const sim::FileChanges& changes, FileSystem* disk) {
  for (const auto& [name, bytes] : changes.files) {
    const std::string path = absl::StrCat(FileSystem::kHome, "/", name);
    disk->Remove(path, /*is_directory=*/false);
    if (bytes) disk->InstallDirectory(path.substr(0, path.rfind('/')));
    if (bytes) disk->Install(path, *bytes);
  }
  if (!changes.files.empty()) disk->SyncNames();
}

Duration FirstSyncTime(const real::ConfigFile& config, const std::vector<Directives>& nodes) {
  const auto is_quick = [](const Directives& directives) {
    const Directives quick = {{"repl-diskless-sync-delay", "0"}, {"repl-ping-replica-period", "1"}};
    return std::ranges::includes(directives, quick);
  };
  // A primary also serves only after 2 s.
  if (std::ranges::all_of(nodes, is_quick)) return Seconds(3);
  int64_t delay_s = 10;
  for (const real::ConfigLine& line : config.lines) {
    if (line[0] == "repl-diskless-sync-delay")
      delay_s = std::clamp<int64_t>(ParseInteger(line.back()).value_or(0), 8, 600) + 2;
  }
  return Seconds(delay_s + 1);
}

std::optional<NodesConf> FirstNodesConf(const sim::GuestWorld& world, const sim::NodeInfo& node) {
  const sim::Scenario& scenario = *world.scenario;
  if (scenario.start == sim::StartKind::kMeet) return std::nullopt;
  std::vector<sim::NodeInfo> first(world.nodes->begin(),
                                   world.nodes->begin() + scenario.node_count());
  for (sim::NodeInfo& one : first) one.cport = world.hosts->host(one.index.value).options.cport;
  NodesConf conf = real::FileOf(
      scenario.layout != nullptr ? *scenario.layout : real::FormedConf(first, scenario.shards),
      node.name);
  for (NodesConfNode& line : conf.nodes) {
    if (!line.shard_id) line.shard_id = ShardId{line.replicaof.value_or(line.name).bytes};
    if (line.name == node.name) continue;
    // Only a node's own line has open slots. The target of a migration has opened its side first.
    for (const auto& [slot, target] : std::exchange(line.migrating, {})) {
      if (target == node.name) conf.nodes[conf.myself()].importing.emplace_back(slot, line.name);
    }
    line.importing.clear();
  }
  return conf;
}

}  // namespace gossamer::guest
