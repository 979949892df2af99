#include "sim/fuzz/draw_damage.h"

#include <algorithm>
#include <cstdint>
#include <vector>

namespace gossamer::sim {
namespace {

using Files = FileDamage::Files;
using Kind = FileDamage::Kind;

Files DrawFiles(TimelineBuilder* b) {
  using enum WorkloadSpec::Persistence;
  const WorkloadSpec::Persistence persistence = b->scenario().workload->persistence;
  std::vector<Files> files = {Files::kAll, Files::kData, Files::kData, Files::kNodesConf};
  if (persistence == kDumps || persistence == kNone) {
    files.push_back(Files::kRdb);
  } else {
    files.insert(files.end(), {Files::kAof, Files::kAof, Files::kAofBase, Files::kAofManifest});
  }
  if (b->profile() == Profile::kSync)
    files.insert(files.end(), {Files::kSyncConf, Files::kSyncConf, Files::kNodesConfMode});
  return b->Pick(files);
}

void AddDamageItem(int64_t victim, TimelineBuilder* b) {
  const int64_t nodes = b->scenario().node_count();
  FileDamage damage{b->Pick<Kind>({Kind::kDelete, Kind::kTruncate, Kind::kTruncate, Kind::kRollback,
                                   Kind::kRollback, Kind::kFlipBit, Kind::kSwap}),
                    DrawFiles(b)};
  if (damage.kind == Kind::kSwap && (nodes == 1 || damage.files == Files::kNodesConf))
    damage.kind = Kind::kRollback;
  TimelineItem& item = b->AddFault(FaultKind::kFileDamage, NodeList({victim}));
  item.length.reset();
  item.damage = damage;
  if (damage.kind == Kind::kSwap)
    item.pod.copy_of = (victim + b->rng().Between(1, nodes - 1)) % nodes;
}

}  // namespace

void AddFileDamage(Duration ready, TimelineBuilder* b) {
  using enum FaultKind;
  // After other faults the victim may have the only copy, and the fault model then promises
  // nothing.
  const Duration stop_at =
      b->Chance(3, 4) ? ready : b->Pick(b->scenario().timeline).at + b->Length();
  const std::vector<int64_t> members = b->Members(b->Shard());
  const int64_t victim = b->Pick(members);
  b->MoveTo(Micros(b->rng().Between(0, stop_at.us)));
  AddDamageItem(victim, b);
  b->MoveTo(stop_at);
  const auto how = b->Pick<FaultKind>({kKill, kKill, kHostLoss, kShutdown});
  const bool alone = b->Chance(1, 3);
  for (const int64_t member : members) {
    if (alone && member != victim) continue;
    TimelineItem& stop = b->AddFault(how, NodeList({member}));
    stop.pod.torn_write = how == kKill && b->Chance(1, 4);
    if (stop.pod.torn_write) *stop.length += Seconds(1);
  }
  std::vector<int64_t> others;
  for (int64_t node = 0; node < b->scenario().node_count(); ++node) {
    if (std::ranges::count(members, node) == 0) others.push_back(node);
  }
  if (!alone && !others.empty() && b->Chance(1, 2)) b->AddFault(how, NodeList(others));
}

}  // namespace gossamer::sim
