// What the generator draws of an operator's work.
#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/quoted_words.h"
#include "core/base/strings.h"
#include "core/cluster/settings/config_options.h"
#include "core/commands/table/command_table.h"
#include "core/config/directives.h"
#include "sim/fuzz/draw_scenario.h"
#include "sim/fuzz/shrink.h"
#include "sim/scenario/generate/scenario_text.h"
#include "sim/scenario/load/loader.h"

namespace gossamer::sim {
namespace {

struct Exclusion {
  std::string_view reason;
  std::string_view names;
};

constexpr Exclusion kCommandsNotDrawn[] = {
    {"it only reports, or resets a statistic",
     "cluster|explain acl|dryrun acl|getuser acl|list acl|log acl|users client|list "
     "cluster|count-failure-reports "
     "cluster|replicas cluster|slaves cluster|getslotmigrations commandlog|get commandlog|len "
     "commandlog|reset config|get config|resetstat latency|doctor latency|graph latency|histogram "
     "latency|history latency|latest latency|reset module|list monitor slowlog|get slowlog|len "
     "slowlog|reset acl|digest acl|getrole acl|roles config|info hotkeys|get hotkeys|reset"},
    {"it affects only one client's connection", "client|no-evict client|unblock"},
    {"the server has no modules", "module|load module|loadex module|unload"},
    {"nodes send it to each other", "cluster|syncslots psync replconf sync"},
    {"it is refused in cluster mode", "failover replicaof slaveof"},
    {"it is for tests, and promises nothing", "debug pfdebug pfselftest"},
    {"simulated nodes have only the default user, and edit-config stands for their files",
     "acl|delrole acl|deluser acl|load acl|save acl|setrole config|rewrite"},
    {"it works only on an empty node, before the cluster is created",
     "cluster|flushslots cluster|set-config-epoch"},
    {"nodes save every change by themselves", "cluster|saveconfig"},
    {"no procedure uses it, and FLUSHALL covers deletions by an operator", "cluster|flushslot"},
};

constexpr Exclusion kDirectivesNotDrawn[] = {
    {"the simulator assigns addresses and files, and has no TLS",
     "cluster-announce-bus-port cluster-announce-client-ipv4 cluster-announce-client-ipv6 "
     "cluster-announce-client-port cluster-announce-client-tls-port cluster-announce-ip "
     "cluster-announce-port cluster-announce-tls-port cluster-config-file cluster-enabled "
     "cluster-port tls-cluster cluster-bus-port-protected-mode"},
    {"it is a directive of Redis that the server does not obey",
     "cluster-compatibility-sample-ratio cluster-slot-migration-handoff-max-lag-bytes "
     "cluster-slot-migration-max-archived-tasks cluster-slot-migration-sync-buffer-drain-timeout "
     "cluster-slot-migration-write-pause-timeout"},
    {"it changes only what a node reports",
     "cluster-announce-human-nodename cluster-slot-migration-log-max-len "
     "cluster-slot-stats-enabled"},
    {"the simulated clients use neither Pub/Sub nor other databases",
     "cluster-allow-pubsubshard-when-down cluster-databases"},
    {"it limits clusters far larger than the generated ones", "max-nodes"},
    {"it changes only how many backups are kept, which the judge never reads",
     "cluster-discard-backups"},
    {"best-effort gives up the guarantees that the checkers judge", "cluster-config-save-behavior"},
};

FuzzWishes ProcedureWishes() {
  FuzzWishes wishes;
  wishes.procedures_only = true;
  return wishes;
}

void AddNames(const TimelineItem& item, std::set<std::string>* names) {
  using enum ActionKind;
  const std::map<ActionKind, std::string> subcommands = {{kFailover, "failover"},
                                                         {kMeet, "meet"},
                                                         {kForget, "forget"},
                                                         {kReset, "reset"},
                                                         {kReplicate, "replicate"}};
  if (!item.is_fault && subcommands.contains(item.action))
    names->insert("cluster|" + subcommands.at(item.action));
  if (item.Is(kMigrateSlots) && item.mode == "atomic") names->insert("cluster|migrateslots");
  std::vector<std::string> words;
  SplitQuotedWords(Lower(item.command), &words);
  if (!words.empty()) names->insert(words[0]);
  if (words.size() > 1) names->insert(words[0] + "|" + words[1]);
  if (words.size() > 2 && words[0] == "config") names->insert(words[2]);
}

// Returns the commands and directives that occur in generated scenarios.
std::set<std::string> DrawnNames() {
  std::set<std::string> names;
  const auto add = [&names](const std::map<std::string, std::string>& settings) {
    for (const auto& [name, value] : settings) names.insert(name);
  };
  for (uint64_t seed = 1; seed <= 3000; ++seed) {
    FuzzWishes wishes;
    wishes.beyond = true;
    wishes.procedures_only = seed % 6 == 0;
    wishes.data_only = seed % 6 == 1;
    wishes.sync_only = seed % 6 == 2;
    const Scenario s = DrawScenario(seed, wishes);
    add(s.config);
    if (s.workload) add(s.workload->server);
    for (const NodeOverride& over : s.overrides) add(over.config);
    for (const TimelineItem& item : s.timeline) {
      add(item.config);
      add(item.server);
      AddNames(item, &names);
    }
  }
  return names;
}

void ExpectDrawnOrExcluded(std::set<std::string_view> names,
                           std::span<const Exclusion> exclusions) {
  static const std::set<std::string> kDrawn = DrawnNames();
  for (const Exclusion& exclusion : exclusions) {
    for (const std::string_view name : SplitWords(exclusion.names)) {
      EXPECT_TRUE(names.erase(name) == 1 && !kDrawn.contains(std::string(name)))
          << name << " needs no exclusion: " << exclusion.reason;
    }
  }
  for (const std::string_view name : names) {
    EXPECT_TRUE(kDrawn.contains(std::string(name)))
        << name << " is never drawn: add it to sim/fuzz, or list it here with a reason";
  }
}

TEST(DrawProceduresTest, EveryAdministrativeCommandIsDrawnOrExcluded) {
  const class CommandTable table(Renames{});
  std::set<std::string_view> names;
  for (const Command& command : table.rows()) {
    if (command.Has(CommandFlag::kAdmin)) names.insert(command.name);
  }
  ExpectDrawnOrExcluded(names, kCommandsNotDrawn);
}

TEST(DrawProceduresTest, EveryClusterDirectiveIsDrawnOrExcluded) {
  std::set<std::string_view> names;
  for (const OptionInfo& option : OptionInfos()) names.insert(option.name);
  for (const server::Directive& directive : server::Directives()) {
    const std::string_view name = directive.name;
    if (name.starts_with("cluster-") || name.starts_with("sync-") || name.starts_with("min-sync-"))
      names.insert(name);
  }
  ExpectDrawnOrExcluded(names, kDirectivesNotDrawn);
}

std::vector<TimelineItem> StepsOf(Scenario s) {
  std::erase_if(s.timeline, [](const TimelineItem& item) { return !item.is_step(); });
  return s.timeline;
}

TEST(DrawProceduresTest, VariantsKeepTheStepsAndAreValidFiles) {
  for (uint64_t seed = 1; seed <= 300; ++seed) {
    FuzzWishes wishes = ProcedureWishes();
    wishes.beyond = seed % 3 == 0;
    const Scenario parent = DrawScenario(seed, wishes);
    const Scenario child = VaryScenario(parent, seed + 1000, wishes);
    EXPECT_FALSE(StepsOf(parent).empty());
    EXPECT_TRUE(StepsOf(parent) == StepsOf(child)) << seed;
    std::vector<Diagnostic> diagnostics;
    const std::string text = ScenarioText(child);
    ASSERT_TRUE(LoadScenario(text, "", &diagnostics) == child) << Render(diagnostics) << text;
  }
}

TEST(DrawProceduresTest, PodsAreDisruptedAndJobsOverlapUnderBothRules) {
  std::map<std::string, int> counts;
  for (uint64_t seed = 1; seed <= 2000; ++seed) {
    const Scenario s = DrawScenario(seed, ProcedureWishes());
    const bool is_valkey = std::ranges::contains(s.overrides, "valkey-9.1", &NodeOverride::rules);
    std::set<std::string> drawn;
    for (const TimelineItem& item : s.timeline) {
      if (item.Is(ActionKind::kReconcile)) drawn.insert(item.mode);
      if (!drawn.contains("pods") || !item.is_step()) continue;
      if (item.Is(FaultKind::kKill)) drawn.insert("crash");
      if (item.Is(FaultKind::kShutdown)) drawn.insert("eviction");
      if (item.Is(FaultKind::kFileDamage)) drawn.insert("damage");
    }
    if (drawn.contains("apply") && drawn.contains("retire")) drawn.insert("two jobs");
    for (const std::string& what : drawn) ++counts[(is_valkey ? "valkey " : "gossamer ") + what];
  }
  for (const char* rules : {"valkey ", "gossamer "}) {
    for (const std::string what : {"crash", "eviction", "damage", "upgrade", "two jobs"})
      EXPECT_GE(counts[rules + what], 3) << rules << what;
  }
}

TEST(DrawProceduresTest, ShrinkingDropsOnlyTheLastSteps) {
  int shortened = 0;
  for (uint64_t seed = 1; seed <= 10; ++seed) {
    const Scenario s = DrawScenario(seed, ProcedureWishes());
    const std::vector<TimelineItem> all = StepsOf(s);
    for (const Scenario& smaller : SmallerScenarios(s, /*controlled=*/false)) {
      const std::vector<TimelineItem> left = StepsOf(smaller);
      EXPECT_TRUE(std::equal(left.begin(), left.end(), all.begin())) << seed;
      shortened += left.size() < all.size() ? 1 : 0;
    }
  }
  EXPECT_GT(shortened, 10);
}

}  // namespace
}  // namespace gossamer::sim
