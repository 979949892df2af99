// Compares each replica with its primary, without assuming that the primary is right.
#include "sim/check/health/observe/copies.h"

#include <algorithm>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "sim/check/health/common/enumeration.h"
#include "sim/check/health/diagnosis.h"
#include "sim/check/health/observe/read_traits.h"
#include "sim/check/health/promotion.h"
#include "sim/inventory/describe/node_contents.h"
#include "sim/text/text_format.h"

namespace gossamer::sim::audit {
namespace {

Nodes ReplicasOfRunningOwners(const Diagnosis& d) {
  return d.cluster().UpWhere([&](const ObservedNode& node) {
    return node.primary && d.node(*node.primary).up && d.node(*node.primary).slots > 0;
  });
}

Nodes ReplicasIn(const Diagnosis& d, CopyState state) {
  Nodes replicas = ReplicasOfRunningOwners(d);
  std::erase_if(replicas, [&](size_t node) {
    return CompareData(d.node(node), d.node(*d.node(node).primary)) != state;
  });
  return replicas;
}

Nodes PrimariesOfReplicas(const Diagnosis& d, const Nodes& replicas) {
  std::set<size_t> primaries;
  for (const size_t node : replicas) primaries.insert(*d.node(node).primary);
  return {primaries.begin(), primaries.end()};
}

void CheckLastCopies(Diagnosis& d, bool empty_primary) {
  Nodes replicas = ReplicasIn(d, CopyState::kAhead);
  std::erase_if(replicas, [&](size_t node) {
    return (KeyCountOf(d.node(*d.node(node).primary)) == 0u) != empty_primary;
  });
  const Nodes primaries = PrimariesOfReplicas(d, replicas);
  Problem problem{.kind = "last_copy",
                  .risk = Risk::kCritical,
                  .impact = Impact::kBlocksAdvice,
                  .nodes = replicas,
                  .summary = "{Replica|Replicas} " + Verbatim(d.NamesWithKeys(replicas)) +
                             " may have the last copy of data that is missing on " +
                             Verbatim(d.NamesWithKeys(primaries)) + ".",
                  .cause =
                      "The next full sync erases it. A primary that has restarted empty or with an "
                      "old snapshot causes that.",
                  .repair = "Save the data of $",
                  .instructions =
                      "Do not repair the replication link or restart a node of the shard before "
                      "that. Then decide which data to keep: "
                      "CLUSTER FAILOVER FORCE keeps the replica's, and a full sync the primary's.",
                  .remedy = {Remedy::Kind::kSaveCopy}};
  const bool synchronous = std::ranges::any_of(
      primaries, [&](size_t node) { return d.node(node).Info("sync_enabled") == "1"; });
  if (synchronous || !HasMajority(d.cluster())) return d.AddForNodes(std::move(problem));
  Remedy promotion;
  std::string effects;
  for (const size_t primary : primaries) {
    Nodes own = replicas;
    std::erase_if(own, [&](size_t node) { return d.node(node).primary != primary; });
    effects += Verbatim(AddPromotion(d, own, Remedy::Kind::kPromoteCopy, &promotion));
  }
  const auto is_cut_off = [&](size_t node) { return d.node(node).traits.link_broken(); };
  if (empty_primary) {
    problem.repair = "Promote the copy that has the keys";
    problem.instructions =
        "Do not repair the replication link or restart a node of the shard before that." + effects;
    problem.remedy = std::move(promotion);
  } else if (!promotion.targets.empty() && std::ranges::all_of(replicas, is_cut_off)) {
    promotion.condition = "Only if the data of both is saved, and the replica's is the one to keep";
    problem.last_resort = {"Or keep the data of $, and give up the primary's",
                           "The primary loses every key that only it has." + effects,
                           std::move(promotion)};
  }
  d.AddForNodes(std::move(problem));
}

void CheckIncompleteCopies(Diagnosis& d) {
  const Nodes replicas = ReplicasIn(d, CopyState::kIncomplete);
  d.AddForNodes(
      {.kind = "copies_differ",
       .risk = Risk::kCritical,
       .impact = Impact::kPinsNodes,
       .nodes = replicas,
       .summary = "{Replica|Replicas} " + Verbatim(d.NamesWithKeys(replicas)) +
                  " {is|are} connected, but {has|have} fewer keys than " +
                  Verbatim(d.NamesWithKeys(PrimariesOfReplicas(d, replicas))) + ".",
       .cause = "A failover loses the others. A replica that evicts, accepts writes or fails to "
                "apply a command causes that.",
       .repair = "Force a full sync of $",
       .instructions =
           "First remove the cause: see the log, replica-ignore-maxmemory and replica-read-only. "
           "Then restart the replica with its nodes.conf, but without its data files."});
}

void CheckForeignKeys(Diagnosis& d) {
  // Slots change their owners while the keys are counted, or have none.
  if (d.Found("slot_migration") || d.Found("two_owners")) return;
  const Nodes nodes = d.cluster().UpWhere([](const ObservedNode& n) {
    return n.slots > 0 && n.line.importing.empty() && ForeignKeyCount(n) > 0u;
  });
  uint64_t keys = 0;
  SlotSet slots;
  for (const size_t node : nodes) {
    for (const auto& [slot, count] : *d.node(node).report.foreign_keys) {
      keys += count;
      slots.set(slot);
    }
  }
  d.AddForNodes(
      {.kind = "foreign_keys",
       .risk = Risk::kCritical,
       .impact = Impact::kPinsNodes,
       .nodes = nodes,
       .summary = absl::StrCat("{Primary|Primaries} $ {has|have} ", CountText(keys),
                               keys == 1 ? " key" : " keys",
                               " in slots that {it does|they do} not own: ", SlotList(slots), "."),
       .cause = "No client can reach them, and a failover or a restart can delete them. An aborted "
                "slot migration leaves such keys.",
       .repair = "Recover the stranded keys of $",
       .instructions =
           "Save a snapshot first. Then send CLUSTER SETSLOT IMPORTING for each slot there, with "
           "the ID of its owner, and audit again for the commands that finish the migration. "
           "They keep values that clients have rewritten, which --cluster-replace does not. Keys "
           "that clients have deleted come back."});
}

// Returns " On a, hz is 20 instead of 10.", with the values that are no secrets.
std::string ValuesText(const ObservedNode& replica, const ObservedNode& primary,
                       const std::vector<std::string>& names) {
  constexpr size_t kLongestValue = 80;
  std::vector<std::string> parts;
  for (const std::string& name : names) {
    const std::string own(FieldText(SettingsOf(replica), name));
    const std::string other(FieldText(SettingsOf(primary), name));
    if (IsSecretAlias(own) || IsSecretAlias(other) ||
        std::max(own.size(), other.size()) > kLongestValue)
      continue;
    parts.push_back(absl::StrCat(name, " is \"", own, "\" instead of \"", other, "\""));
  }
  return parts.empty() ? "" : " On " + replica.label + ", " + Enumeration(parts, 3) + ".";
}

// Completes the problem with the replicas that differ from their primaries.
void CheckDefinitions(Diagnosis& d, Aspect aspect, Problem problem) {
  const bool settings = aspect >= Aspect::kSettings;
  std::set<std::string> all;
  for (const size_t index : ReplicasOfRunningOwners(d)) {
    const ObservedNode& node = d.node(index);
    if (aspect == Aspect::kFunctions && node.traits.link != LinkState::kUp) continue;
    std::vector<std::string> names = Differences(aspect, node, d.node(*node.primary));
    if (settings) std::erase_if(names, IsUniformDirective);
    if (names.empty()) continue;
    if (settings && all.empty())
      problem.cause += Verbatim(ValuesText(node, d.node(*node.primary), names));
    all.insert(names.begin(), names.end());
    problem.nodes.push_back(index);
  }
  problem.summary = "{Replica|Replicas} $ {differs|differ} from " +
                    Verbatim(d.Names(PrimariesOfReplicas(d, problem.nodes))) + " in " +
                    Verbatim(DifferencesText(aspect, {all.begin(), all.end()})) + ".";
  d.AddForNodes(std::move(problem));
}

// Clients send the same commands to every shard.
void CheckAcrossShards(Diagnosis& d, Aspect aspect, std::string_view kind) {
  Nodes owners =
      d.cluster().UpWhere([&](const auto& n) { return n.slots > 0 && IsKnown(aspect, n); });
  if (owners.size() < 2 || d.Found(kind)) return;
  const auto between = [&](size_t a, size_t b) {
    return Differences(aspect, d.node(a), d.node(b));
  };
  // One odd shard is not taken for the norm.
  const size_t usual = between(owners[0], owners[1]).empty() ? owners.front() : owners.back();
  std::set<std::string> all;
  std::erase_if(owners, [&](size_t node) {
    const std::vector<std::string> names = between(node, usual);
    all.insert(names.begin(), names.end());
    return names.empty();
  });
  const std::string what = Verbatim(DifferencesText(aspect, {all.begin(), all.end()}));
  d.AddForNodes({.kind = kind,
                 .nodes = owners,
                 .summary = "{Primary|Primaries} $ {differs|differ} from " +
                            Verbatim(d.Names({usual})) + " in " + what + ".",
                 .cause = "Requests can then fail for the keys of some shards.",
                 .repair = "Unless that is intended, give all shards " + what});
}

}  // namespace

void CheckCopies(Diagnosis& d) {
  // A service keeps its nodes alike, and its copies can be hidden.
  if (d.cluster().service != nullptr) return;
  CheckLastCopies(d, /*empty_primary=*/true);
  CheckLastCopies(d, /*empty_primary=*/false);
  CheckIncompleteCopies(d);
  CheckForeignKeys(d);
  CheckDefinitions(d, Aspect::kUsers,
                   {.kind = "users_differ",
                    .impact = Impact::kPinsNodes,
                    .summary = {},
                    .cause = "Users are not replicated, so a failover can lock clients out.",
                    .repair = "Give all nodes of a shard the same ACL users",
                    .instructions = "Compare ACL LIST, correct it with ACL SETUSER, and update the "
                                    "ACL or configuration file."});
  CheckDefinitions(d, Aspect::kModules,
                   {.kind = "modules_differ",
                    .impact = Impact::kPinsNodes,
                    .summary = {},
                    .cause = "A node without a module, or with an older version, cannot load its "
                             "data or run its commands.",
                    .repair = "Load the same modules on all nodes of a shard"});
  CheckDefinitions(
      d, Aspect::kFunctions,
      {.kind = "functions_differ",
       .impact = Impact::kPinsNodes,
       .summary = {},
       .cause = "After a failover, FCALL can fail.",
       .repair = "Load the functions again",
       .instructions = "FUNCTION LOAD REPLACE on a primary also reaches its replicas."});
  CheckAcrossShards(d, Aspect::kUsers, "users_differ");
  CheckAcrossShards(d, Aspect::kModules, "modules_differ");
  CheckAcrossShards(d, Aspect::kFunctions, "functions_differ");
  CheckDefinitions(d, Aspect::kSettings,
                   {.kind = "settings_differ",
                    .impact = Impact::kPinsNodes,
                    .summary = {},
                    .cause = "A failover can change what clients see.",
                    .repair = "Give all nodes of a shard the same settings"});
  CheckDefinitions(d, Aspect::kTuning,
                   {.kind = "settings_differ",
                    .summary = {},
                    .cause = "A failover changes how the shard behaves.",
                    .repair = "Unless that is intended, tune all nodes of a shard alike"});
}

}  // namespace gossamer::sim::audit
