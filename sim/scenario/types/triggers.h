// Triggers are what the key `when` of a timeline item can wait for: any event of the cluster
// protocol, or one of the activities below. Thread safety: constants and pure functions.
#ifndef GOSSAMER_SIM_SCENARIO_TYPES_TRIGGERS_H_
#define GOSSAMER_SIM_SCENARIO_TYPES_TRIGGERS_H_

#include <optional>
#include <string_view>

#include "core/base/data_event.h"

namespace gossamer::sim {

struct ActivityInfo {
  std::string_view word;
  std::string_view about;
  // Set for the activities of the data plane, which need a workload.
  std::optional<DataEventType> event = std::nullopt;
};

inline constexpr std::string_view kSaveActivity = "save";

inline constexpr ActivityInfo kActivities[] = {
    {kSaveActivity, "a node begins to save nodes.conf"},
    {"snapshot", "a node begins a background save", DataEventType::kSnapshotStarted},
    {"aof-rewrite", "a node begins to rewrite its append-only file",
     DataEventType::kAofRewriteStarted},
    {"full-sync", "a primary is asked for a full sync", DataEventType::kFullSyncRequested},
    {"transfer", "a replica has received a part of a snapshot", DataEventType::kTransferStarted},
    {"in-sync", "a replica has finished a partial or full sync", DataEventType::kInSync},
    {"term-won", "a node has won a term of synchronous replication", DataEventType::kTermWon},
    {"copy-dropped", "a primary begins to drop a copy from its in-sync set",
     DataEventType::kCopyDropped},
};

// Returns null for an event of the cluster protocol.
constexpr const ActivityInfo* FindActivity(std::string_view word) {
  for (const ActivityInfo& activity : kActivities) {
    if (activity.word == word) return &activity;
  }
  return nullptr;
}

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_SCENARIO_TYPES_TRIGGERS_H_
