#include "sim/fuzz/procedures.h"

#include <algorithm>
#include <array>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "core/slots/slot_set.h"
#include "sim/fuzz/runbook.h"
#include "sim/scenario/types/added_nodes.h"
#include "sim/scenario/types/default_user.h"

namespace gossamer::sim {
namespace {

using Shard = Runbook::Shard;
using enum ActionKind;
using enum Condition;

bool Chance(Runbook* r, uint64_t numerator, uint64_t denominator) {
  return r->builder().Chance(numerator, denominator);
}

void Promote(Runbook* r, Shard* shard, int64_t node) {
  r->Repeat(kFailover, NodeList({node}), kPrimary).mode = "default";
  std::iter_swap(shard->members.begin(), std::ranges::find(shard->members, node));
  r->Wait(shard->members, kClusterOk).delay = Millis(500);
  r->AwaitReplicas(*shard);
}

// ---- upgrade.md ----

void RestartOneByOne(Runbook* r, const PodSpec& pod) {
  for (const int64_t node : r->AllNodes()) {
    Shard& shard = *std::ranges::find_if(r->cluster().shards, [node](const Shard& one) {
      return std::ranges::count(one.members, node) > 0;
    });
    if (pod.failover_first && node == shard.members[0] && shard.members.size() > 1)
      Promote(r, &shard, shard.members[1]);
    TimelineItem& item = r->Act(kRollingRestart, NodeList({node}));
    item.pod = pod;
    item.pod.down = Millis(200);
    r->AwaitReplicas(shard);
  }
}

void Upgrade(Runbook* r) { RestartOneByOne(r, {}); }

void SwapProgram(Runbook* r) {
  bool& runs_valkey = r->cluster().runs_valkey;
  runs_valkey = !runs_valkey;
  PodSpec pod;
  pod.rules = runs_valkey ? "valkey-9.1" : "gossamer";
  if (!runs_valkey) pod.bugs = r->builder().scenario().bugs;
  RestartOneByOne(r, pod);
}

// New nodes run the scenario's own rules, so this also replaces Valkey.
void MoveToNewMachines(Runbook* r) {
  r->Act(kConfigSet, {}).config["cluster-allow-replica-migration"] = "no";
  Shard& shard = r->AnyShard();
  const Runbook::Nodes old = shard.members;
  for (size_t i = 0; i < old.size(); ++i) r->AddReplica(&shard);
  Promote(r, &shard, shard.members.back());
  for (const int64_t node : old) r->Remove(&shard, node);
}

// ---- sync_replication.md ----

void SetSyncDirective(Runbook* r, const std::string& value) {
  r->EditAllFiles({{"sync-replication", value}});
  r->SendToAll("CONFIG SET sync-replication " + value);
}

void AwaitSync(Runbook* r) {
  r->cluster().synchronous = true;
  for (const Shard& shard : r->cluster().shards) r->AwaitReplicas(shard);
}

void EnableByCommand(Runbook* r) {
  for (const Shard& shard : r->cluster().shards)
    r->Send(Runbook::PrimaryOf(shard), "CLUSTER SYNC ENABLE", kSyncReady);
  AwaitSync(r);
  SetSyncDirective(r, "yes");
}

void EnableByConfigSet(Runbook* r) {
  SetSyncDirective(r, "yes");
  AwaitSync(r);
}

void EnableByRestart(Runbook* r) {
  if (r->cluster().was_disabled) return EnableByCommand(r);
  r->EditAllFiles({{"sync-replication", "yes"}});
  PodSpec pod;
  pod.failover_first = Chance(r, 1, 2);
  RestartOneByOne(r, pod);
  AwaitSync(r);
}

void Disable(Runbook* r) {
  for (const Shard& shard : r->cluster().shards) {
    r->Send(Runbook::PrimaryOf(shard), "CLUSTER SYNC DISABLE", kSyncOff);
    r->Wait(shard.members, kSyncOff);
  }
  r->cluster().synchronous = false;
  r->cluster().was_disabled = true;
  if (Chance(r, 3, 4)) return SetSyncDirective(r, "no");
  r->EditAllFiles({{"sync-replication", "no"}});
  RestartOneByOne(r, {});
}

void RotatePassword(Runbook* r) {
  Scenario& s = r->builder().scenario();
  s.workload->server.insert({{"requirepass", "first"}, {"primaryauth", "first"}});
  const std::string old = PasswordsOf(s).back();
  const std::string password = absl::StrCat("secret", s.timeline.size());
  r->EditAllFiles({{"user", absl::StrCat(kDefaultUserRules, " >", old, " >", password)}});
  r->SendToAll("ACL SETUSER default >" + password);
  r->EditAllFiles({{"primaryauth", password}});
  r->SendToAll("CONFIG SET primaryauth " + password);
  r->EditAllFiles(
      {{"user", absl::StrCat(kDefaultUserRules, " >", password)}, {"requirepass", password}});
  r->SendToAll("CONFIG SET requirepass " + password);
}

// ---- cluster.md ----

void ChangeTimeouts(Runbook* r) {
  TimelineBuilder& b = r->builder();
  if (r->cluster().synchronous && b.Chance(1, 4)) {
    r->EditAllFiles({{"sync-replica-timeout", "2000"}});
    return r->SendToAll("CONFIG SET sync-replica-timeout 2000");
  }
  const auto setting =
      b.Pick<std::pair<std::string, std::string>>({{"cluster-node-timeout", "1000"},
                                                   {"cluster-node-timeout", "3000"},
                                                   {"cluster-node-timeout", "5000"},
                                                   {"cluster-manual-failover-timeout", "2000"},
                                                   {"cluster-data-check-timeout", "3000"},
                                                   {"repl-ping-replica-period", "1"}});
  Runbook::Nodes nodes = r->AllNodes();
  b.rng().Shuffle(&nodes);
  for (const int64_t node : nodes) {
    TimelineItem& item = r->Act(kConfigSet, NodeList({node}));
    item.config.insert(setting);
    item.delay = Millis(300);
  }
}

void ChangeZones(Runbook* r) {
  for (const int64_t node : r->AllNodes()) {
    r->Act(kConfigSet, NodeList({node})).config["availability-zone"] =
        r->builder().Pick<std::string>({"a", "b", "c"});
  }
}

void ScaleOut(Runbook* r) {
  std::vector<Shard>& shards = r->cluster().shards;
  const size_t source = r->builder().rng().Below(shards.size());
  r->AddShard(r->cluster().synchronous || shards[source].members.size() > 1 ? 1 : 0);
  if (Chance(r, 3, 4))
    return r->MoveSlots(&shards[source], &shards.back(), shards[source].slots.size() / 2);
  r->Act(kRebalance, {}).mode = "atomic";
  r->cluster().is_final = true;
}

// Returns a shard that is no longer part of the runbook's cluster.
Shard TakeShard(Runbook* r) {
  std::vector<Shard>& shards = r->cluster().shards;
  r->builder().rng().Shuffle(&shards);
  Shard taken = std::move(shards.back());
  shards.pop_back();
  return taken;
}

void ScaleIn(Runbook* r) {
  std::vector<Shard>& shards = r->cluster().shards;
  Rng& rng = r->builder().rng();
  rng.Shuffle(&shards);
  const size_t kept = 1 + rng.Below(shards.size() - 1);
  for (size_t i = kept; i < shards.size(); ++i)
    r->MoveSlots(&shards[i], &shards[rng.Below(kept)], shards[i].slots.size());
  for (; shards.size() > kept; shards.pop_back()) {
    while (!shards.back().members.empty()) r->Remove(&shards.back(), shards.back().members.back());
  }
}

void ReplaceDeadMachine(Runbook* r) {
  Shard& shard = r->AnyShard();
  const int64_t dead = shard.members.back();
  r->AwaitReplicas(shard);
  r->Stop(FaultKind::kHostLoss, {dead});
  r->Wait({dead}, kStopped).delay = r->builder().Length();
  shard.members.pop_back();
  // The shard is not ready while it has a dead member.
  r->Wait({r->Join(&shard)}, kLinkUp);
  r->Remove(&shard, dead);
  r->AwaitReplicas(shard);
}

void MoveReplica(Runbook* r) {
  std::vector<Shard>& shards = r->cluster().shards;
  r->builder().rng().Shuffle(&shards);
  const int64_t node = r->AddReplica(&shards.front());
  shards.front().members.pop_back();
  r->Repeat(kReplicate, NodeList({node}), kAccepted).to = Runbook::PrimaryOf(shards.back());
  shards.back().members.push_back(node);
  r->AwaitReplicas(shards.back());
  // Targets know a node by its first shard.
  r->cluster().is_final = true;
}

// ---- Slots by hand ----

std::string RangesText(const std::vector<int64_t>& slots) {
  SlotSet set;
  for (const int64_t slot : slots) set.set(static_cast<Slot>(slot));
  std::string text;
  for (const SlotRange range : set.Ranges())
    absl::StrAppend(&text, " ", range.first, " ", range.last);
  return text;
}

// SOURCE: tools/manual/server/runbook.md, "A shard has lost every copy". The clients' writes stand
// for the restored keys.
void RestoreLostShard(Runbook* r) {
  TimelineBuilder& b = r->builder();
  b.scenario().config["cluster-blacklist-ttl"] = "5";
  Shard lost = TakeShard(r);
  r->Stop(FaultKind::kHostLoss, lost.members);
  r->Wait(r->AllNodes(), kRunning).delay = b.timeout() * 2;
  for (const int64_t node : lost.members)
    r->Repeat(kForget, NodeList(r->AllNodes()), kAccepted).to = NodeList({node});
  Shard& heir = r->AnyShard();
  r->Send(Runbook::PrimaryOf(heir), "CLUSTER ADDSLOTSRANGE" + RangesText(lost.slots));
  Runbook::Reassign(&lost, &heir, lost.slots.size());
  r->Wait(r->AllNodes(), kClusterOk);
  r->cluster().is_final = true;
  if (b.Chance(1, 2)) lost.members = {b.Pick(lost.members)};
  r->Act(kRestart, NodeList(lost.members)).delay = Seconds(b.Pick<int64_t>({3, 8, 14}));
}

// SOURCE: tools/manual/server/runbook.md, "A slot handover is stuck". Here the slot returns
// to its owner.
void ReassignSlot(Runbook* r) {
  const Shard& shard = r->AnyShard();
  const bool range = Chance(r, 1, 2);
  const std::string slots =
      range
          ? "RANGE" +
                RangesText({shard.slots.begin(), shard.slots.begin() + std::ssize(shard.slots) / 2})
          : absl::StrCat(" ", shard.slots.front());
  r->Wait(r->AllNodes(), kClusterOk);
  r->Act(kCommand, NodeList(r->AllNodes())).command = "CLUSTER DELSLOTS" + slots;
  r->Send(Runbook::PrimaryOf(shard), "CLUSTER ADDSLOTS" + slots).delay = Millis(100);
  if (Chance(r, 1, 2)) r->Send(Runbook::PrimaryOf(shard), "CLUSTER BUMPEPOCH");
  r->Wait(r->AllNodes(), kClusterOk);
}

// As `valkey-cli --cluster fix`, this finishes a migration that a tool has left open.
void FixOpenSlot(Runbook* r) {
  Shard& from = r->cluster().shards.front();
  Shard& to = r->cluster().shards.back();
  const std::string set_slot = absl::StrCat("CLUSTER SETSLOT ", from.slots.front());
  r->Send(Runbook::PrimaryOf(to), set_slot + " IMPORTING").to = Runbook::PrimaryOf(from);
  r->Send(Runbook::PrimaryOf(from), set_slot + " MIGRATING").to = Runbook::PrimaryOf(to);
  const bool enables = Chance(r, 1, 3);
  if (enables) SetSyncDirective(r, "yes");
  r->Wait(r->AllNodes(), kClusterOk).delay = Seconds(2);
  r->MoveSlots(&from, &to, 1, /*atomic=*/false);
  if (enables) AwaitSync(r);
}

// ---- Disks ----

void RestoreDisk(Runbook* r) {
  TimelineBuilder& b = r->builder();
  Shard& shard = r->AnyShard();
  const Runbook::Nodes node = {b.Chance(1, 2) ? shard.members[0] : b.Pick(shard.members)};
  const auto shut_down = [&] {
    r->Stop(FaultKind::kShutdown, node);
    r->Wait(node, kStopped);
  };
  const bool cold = b.Chance(1, 2);
  if (cold) shut_down();
  r->Act(kCopyDisk, NodeList(node));
  if (cold) r->Act(kRestart, NodeList(node));
  if (b.Chance(1, 4)) Promote(r, &r->cluster().shards[0], r->cluster().shards[0].members.back());
  r->Wait(shard.members, kClusterOk).delay = Seconds(4);
  r->AwaitReplicas(shard);
  if (b.Chance(1, 2)) shut_down();
  // The manual forbids restoring sync.conf.
  const bool whole =
      (b.beyond() || (!r->cluster().synchronous && !r->cluster().was_disabled)) && b.Chance(2, 3);
  r->Act(kRestart, NodeList(node)).pod.restore =
      whole ? PodSpec::Restore::kDisk : PodSpec::Restore::kData;
  r->AwaitReplicas(shard);
  // A replica may have taken over, and later steps have to know the roles.
  if (node[0] == shard.members[0] && shard.members.size() > 1) Promote(r, &shard, shard.members[1]);
}

void CloneDisk(Runbook* r) {
  PodSpec pod;
  pod.restore = Chance(r, 1, 2) ? PodSpec::Restore::kDisk : PodSpec::Restore::kData;
  pod.copy_of = r->builder().Pick(r->AllNodes());
  r->Act(kCopyDisk, NodeList({*pod.copy_of}));
  Shard& shard = r->AnyShard();
  const int64_t clone = r->AddReplica(&shard, pod);
  if (Chance(r, 1, 2)) Promote(r, &shard, clone);
}

// ---- kubernetes.md ----

void Reconcile(Runbook* r, const char* mode, const Runbook::Nodes& nodes) {
  TimelineBuilder& b = r->builder();
  b.scenario().config["cluster-allow-replica-migration"] = "no";
  // The pod of an agent or a job can end at any point, and the next one knows nothing.
  const bool interrupted = b.Chance(1, 3);
  const Duration first = Millis(b.rng().Between(1, 3000));
  if (interrupted) {
    TimelineItem& item = r->Act(kReconcile, NodeList(nodes));
    item.mode = mode;
    item.concurrent = true;
    item.timeout = first;
  }
  TimelineItem& item = r->Act(kReconcile, NodeList(nodes));
  item.mode = mode;
  // Every batch of slots takes dozens of disk writes.
  item.timeout = b.timeout() * 8 + Seconds(30) + b.scenario().fsync * 100;
  if (interrupted) item.delay = first;
  r->cluster().is_final = true;
}

void ReplaceVolumes(Runbook* r, const Runbook::Nodes& nodes) {
  r->Stop(FaultKind::kHostLoss, nodes);
  r->Wait(nodes, kStopped).delay = r->builder().Length();
  TimelineItem& item = r->Act(kRestart, NodeList(nodes));
  item.with_disk = false;
  if (Chance(r, 3, 4)) item.pod.address = PodSpec::Address::kNew;
}

void AwaitAllReplicas(Runbook* r) {
  for (const Shard& shard : r->cluster().shards) r->AwaitReplicas(shard);
}

void LoseVolumes(Runbook* r) {
  std::vector<Shard>& shards = r->cluster().shards;
  r->builder().rng().Shuffle(&shards);
  Runbook::Nodes lost = {r->builder().Pick(shards[0].members)};
  if (Chance(r, 1, 3)) lost.push_back(r->builder().Pick(shards[1].members));
  AwaitAllReplicas(r);
  ReplaceVolumes(r, lost);
  // Two nodes can be most of a small committee, and only an operator may replace that.
  const bool needs_operator =
      lost.size() > 1 && r->builder().scenario().workload->server.contains("sync-witnesses");
  const char* const mode = r->builder().Pick<const char*>({"heal", "recreate", "apply"});
  Reconcile(r, needs_operator ? "recover" : mode, r->AllNodes());
}

// Any number of volumes are lost, perhaps while a replica is away. The agents repair what they can
// without a loss, and the operator accepts the rest.
void RecoverFromLosses(Runbook* r) {
  Runbook::Nodes lost = r->AllNodes();
  r->builder().rng().Shuffle(&lost);
  const int64_t away = lost.back();
  lost.resize(static_cast<size_t>(r->builder().rng().Between(1, std::ssize(lost) - 1)));
  const bool misses_writes = Chance(r, 1, 2);
  if (misses_writes) {
    r->Stop(FaultKind::kKill, {away});
    r->Wait({away}, kStopped).delay = r->builder().Length();
  }
  ReplaceVolumes(r, lost);
  if (misses_writes) r->Act(kRestart, NodeList({away}));
  TimelineItem& agents = r->Act(kReconcile, NodeList(r->AllNodes()));
  agents.mode = "heal";
  agents.concurrent = true;
  Reconcile(r, "recover", r->AllNodes());
}

void LoseShardOfCache(Runbook* r) {
  AwaitAllReplicas(r);
  ReplaceVolumes(r, r->AnyShard().members);
  Reconcile(r, "recreate", r->AllNodes());
}

void ScaleOutByChart(Runbook* r) {
  r->AddShard(1);
  Reconcile(r, "apply", r->AllNodes());
}

void ScaleInByChart(Runbook* r) {
  const Runbook::Nodes members = r->AnyShard().members;
  const bool whole = members.size() < 3 || Chance(r, 1, 2);
  Reconcile(r, "retire", whole ? members : Runbook::Nodes{r->builder().Pick(members)});
}

// The operator takes a scaling change back while its job still runs.
void TakeScalingBack(Runbook* r) {
  TimelineBuilder& b = r->builder();
  const bool grows = r->cluster().shards.size() < 4 || b.Chance(1, 2);
  if (grows) r->AddShard(1);
  const Runbook::Nodes all = r->AllNodes();
  const Runbook::Nodes shard = r->cluster().shards.back().members;
  b.scenario().config["cluster-allow-replica-migration"] = "no";
  TimelineItem& earlier = r->Act(kReconcile, NodeList(grows ? all : shard));
  earlier.mode = grows ? "apply" : "retire";
  earlier.concurrent = true;
  r->Wait(all, kRunning).delay = Millis(b.rng().Between(1, 2000));
  Reconcile(r, grows ? "retire" : "apply", grows ? shard : all);
}

// From here on, the chart's agents start and stop the nodes, also for the run's other faults.
void PutIntoPods(Runbook* r) {
  AwaitAllReplicas(r);
  Reconcile(r, "pods", r->AllNodes());
}

// Pods crash, lose their machines or are evicted, sometimes with a damaged file.
void DisruptPods(Runbook* r) {
  using enum FaultKind;
  using enum FileDamage::Files;
  TimelineBuilder& b = r->builder();
  PutIntoPods(r);
  for (auto left = b.Pick<int>({1, 1, 2}); left > 0; --left) {
    Runbook::Nodes nodes = r->AnyShard().members;
    if (b.Chance(1, 2)) b.rng().Shuffle(&nodes);
    nodes.resize(b.Chance(3, 4) ? 1 : 2);
    const FaultKind fault = b.Pick<FaultKind>({kKill, kKill, kHostLoss, kShutdown, kShutdown});
    r->Stop(fault, nodes);
    TimelineItem& stopped = r->Wait(nodes, kStopped);
    stopped.delay = b.Chance(1, 2) ? Millis(100) : b.Length();
    // A primary waits that long for a successor, which may be terminating too.
    stopped.timeout = stopped.timeout + Seconds(70);
    if (nodes.size() == 1 && b.Chance(1, 3)) {
      TimelineItem& damage = b.AddFault(kFileDamage, NodeList(nodes));
      damage.procedure = kRunbookName;
      damage.length.reset();
      damage.damage = b.Pick<FileDamage>({{FileDamage::Kind::kDelete, kNodesConf},
                                          {FileDamage::Kind::kTruncate, kNodesConf},
                                          {FileDamage::Kind::kTruncate, kData}});
    }
    TimelineItem& restart = r->Act(kRestart, NodeList(nodes));
    if (fault != kKill && b.Chance(3, 4)) restart.pod.address = PodSpec::Address::kNew;
    Reconcile(r, "pods", r->AllNodes());
  }
}

void UpgradeByChart(Runbook* r) {
  PutIntoPods(r);
  Reconcile(r, "upgrade", r->AllNodes());
}

struct Procedure {
  // In a cluster with Valkey nodes, in an asynchronous and in a synchronous one.
  std::array<uint32_t, 3> weights;
  void (*add)(Runbook*);
  size_t min_shards = 1;
  size_t min_members = 1;  // of every shard
};

constexpr Procedure kProcedures[] = {
    {{0, 1, 2}, Upgrade},
    {{12, 2, 0}, SwapProgram},
    {{6, 2, 4}, MoveToNewMachines},
    {{0, 4, 0}, EnableByCommand},
    {{0, 4, 0}, EnableByConfigSet},
    {{0, 4, 0}, EnableByRestart},
    {{0, 0, 5}, Disable},
    {{1, 1, 3}, RotatePassword},
    {{1, 3, 2}, ChangeTimeouts},
    {{0, 0, 1}, ChangeZones},
    {{0, 3, 8}, ScaleOut},
    {{0, 3, 8}, ScaleIn, 2},
    {{1, 2, 3}, ReplaceDeadMachine, 1, 2},
    {{0, 1, 2}, MoveReplica, 2},
    {{0, 4, 4}, RestoreLostShard, 3},
    {{0, 1, 1}, ReassignSlot},
    {{0, 2, 0}, FixOpenSlot, 2},
    {{0, 4, 3}, RestoreDisk, 1, 2},
    {{0, 1, 2}, CloneDisk},
    {{1, 6, 6}, LoseVolumes, 3, 2},
    {{0, 3, 3}, RecoverFromLosses, 3, 2},
    {{0, 2, 2}, LoseShardOfCache, 3},
    {{0, 2, 2}, ScaleOutByChart},
    {{0, 3, 3}, ScaleInByChart, 3, 2},
    {{1, 3, 3}, TakeScalingBack, 3, 2},
    {{12, 8, 8}, DisruptPods, 3, 2},
    {{4, 2, 2}, UpgradeByChart, 3, 2},
};

void AddProcedure(Runbook* r) {
  const Runbook::Cluster& cluster = r->cluster();
  const size_t column = cluster.runs_valkey ? 0 : cluster.synchronous ? 2 : 1;
  std::vector<uint32_t> weights;
  for (const Procedure& row : kProcedures) {
    const auto suffices = [&row](const Shard& shard) {
      return shard.members.size() >= row.min_members;
    };
    const bool possible =
        cluster.shards.size() >= row.min_shards && std::ranges::all_of(cluster.shards, suffices);
    weights.push_back(possible ? row.weights[column] : 0);
  }
  kProcedures[r->builder().rng().Weighted(weights)].add(r);
}

}  // namespace

void AddProcedures(TimelineBuilder* builder) {
  Runbook runbook(builder);
  for (auto left = builder->Pick<int>({1, 1, 2, 3}); left > 0 && !runbook.cluster().is_final;
       --left)
    AddProcedure(&runbook);
}

}  // namespace gossamer::sim
