// This file checks the keys of a timeline item that concern a node's files.

#include <algorithm>
#include <string>

#include "absl/strings/str_cat.h"
#include "sim/scenario/load/load_parts.h"
#include "sim/scenario/schema/fault_table.h"

namespace gossamer::sim {
namespace {

constexpr char kAddWorkload[] = "add workload: {rate: 100}";

void CheckWithData(const MapReader& reader, const LoadContext& context, const TimelineItem& item) {
  if (!reader.Has("with_data")) return;
  if (context.scenario->workload) {
    ErrorAt(reader.sink(), reader.KeyNode("with_data"),
            "with a workload, its persistence decides which data a node has after a restart",
            "remove with_data, and write workload: {persistence: none}");
  } else if (item.pod.with_data && !item.with_disk) {
    ErrorAt(reader.sink(), reader.KeyNode("with_data"), "a node without its disk has no data",
            "remove with_data");
  }
}

void CheckWithSyncConf(const MapReader& reader, const LoadContext& context,
                       const TimelineItem& item) {
  if (!reader.Has("with_sync_conf")) return;
  if (!context.scenario->workload) {
    ErrorAt(reader.sink(), reader.KeyNode("with_sync_conf"),
            "with_sync_conf needs a workload, since only then do nodes have that file",
            "workload: {server: {sync-replication: yes}}");
  } else if (item.pod.with_sync_conf && !item.with_disk) {
    ErrorAt(reader.sink(), reader.KeyNode("with_sync_conf"),
            "a node without its disk has no sync.conf", "remove with_sync_conf");
  }
}

void CheckRestore(const MapReader& reader, const LoadContext& context, const TimelineItem& item) {
  const PodSpec& pod = item.pod;
  if (pod.restore == PodSpec::Restore::kNothing) {
    if (pod.copy_of)
      ErrorAt(reader.sink(), reader.KeyNode("copy_of"), "'copy_of' needs 'restore'",
              "restore: data");
    return;
  }
  const TreeNode& key = reader.KeyNode("restore");
  if (!context.scenario->workload) {
    ErrorAt(reader.sink(), key, "'restore' needs a workload", kAddWorkload);
  } else if (pod.restore == PodSpec::Restore::kDisk && !pod.with_sync_conf) {
    ErrorAt(reader.sink(), key, "a restored disk includes sync.conf", "restore: data");
  } else if (item.Is(ActionKind::kAddNode) && !pod.copy_of) {
    ErrorAt(reader.sink(), key, "a new node has no copy of its own", "add copy_of: 0");
  }
}

void CheckDamage(const MapReader& reader, const TimelineItem& item) {
  const FileDamage& damage = item.damage;
  if (!reader.Took("damage")) return;
  const bool swaps = damage.kind == FileDamage::Kind::kSwap;
  const bool has_place =
      damage.kind == FileDamage::Kind::kTruncate || damage.kind == FileDamage::Kind::kFlipBit;
  if (damage.byte && !has_place) {
    ErrorAt(reader.sink(), reader.KeyNode("byte"),
            "'byte' needs 'damage: truncate' or 'damage: flip-bit'", "remove byte");
  } else if (swaps && !reader.Has("copy_of")) {
    ErrorAt(reader.sink(), reader.KeyNode("damage"), "a swap needs 'copy_of'",
            "copy_of: 1, the node whose files it takes");
  } else if (!swaps && reader.Has("copy_of")) {
    ErrorAt(reader.sink(), reader.KeyNode("copy_of"), "'copy_of' needs 'damage: swap'",
            "remove copy_of");
  } else if (swaps && damage.files == FileDamage::Files::kNodesConf) {
    ErrorAt(reader.sink(), reader.KeyNode("file"),
            "nodes.conf cannot be swapped: two nodes with one ID are not simulated",
            "file: all swaps all other files");
  }
}

bool StartsProcesses(const TimelineItem& item) {
  return (IsFaultOf(item, FaultCategory::kExit) && item.length) || item.Is(ActionKind::kRestart) ||
         item.Is(ActionKind::kRollingRestart) || item.Is(ActionKind::kAddressChange);
}

}  // namespace

void CheckItemFiles(const MapReader& reader, const TimelineItem& item) {
  const LoadContext& context = *reader.context();
  CheckWithData(reader, context, item);
  CheckWithSyncConf(reader, context, item);
  const PodSpec& pod = item.pod;
  if (pod.torn_write && !context.scenario->workload) {
    ErrorAt(reader.sink(), reader.KeyNode("torn_write"), "'torn_write' needs a workload",
            kAddWorkload);
  }
  if (context.cluster_known &&
      pod.copy_of >= context.scenario->node_count() + context.added_nodes) {
    ErrorAt(reader.sink(), reader.KeyNode("copy_of"),
            absl::StrCat("node ", *pod.copy_of, " does not exist"));
  }
  item.Is(FaultKind::kFileDamage) ? CheckDamage(reader, item) : CheckRestore(reader, context, item);
}

void WarnUnusedDamage(const std::vector<TimelineItem>& items, DiagnosticSink* sink) {
  for (const TimelineItem& damage : items) {
    const auto starts_later = [&damage](const TimelineItem& item) {
      return StartsProcesses(item) &&
             (!item.procedure.empty() || item.Is(ActionKind::kRollingRestart) ||
              item.latest() + item.length.value_or(Duration{}) >= damage.at);
    };
    if (!damage.Is(FaultKind::kFileDamage) || std::ranges::any_of(items, starts_later)) continue;
    sink->Add(Severity::kWarning, damage.place, 1,
              "file damage takes effect at a node's next start, and no node starts after it",
              "add a restart, or a kill with `for`");
  }
}

}  // namespace gossamer::sim
