// Triggers are what the key `when` of a timeline item can wait for: any event of the cluster
// protocol, or one of the activities below. Thread safety: constants and pure functions.
#ifndef GOSSAMER_SIM_SCENARIO_TYPES_TRIGGERS_H_
#define GOSSAMER_SIM_SCENARIO_TYPES_TRIGGERS_H_

#include <string_view>

namespace gossamer::sim {

struct ActivityInfo {
  std::string_view word;
  std::string_view about;
  // A part of the line with which the server logs it. Such an activity needs a workload.
  std::string_view log_text = {};
  std::string_view valkey_log_text = log_text;  // the same for real Valkey and Redis
};

inline constexpr std::string_view kSaveActivity = "save";

inline constexpr ActivityInfo kActivities[] = {
    {kSaveActivity, "a node begins to save nodes.conf"},
    {"snapshot", "a node begins a background save", "Background saving started"},
    {"aof-rewrite", "a node begins to rewrite its append-only file",
     "Background append only file rewriting started"},
    {"full-sync", "a primary is asked for a full sync", "asks for a full synchronization",
     "BGSAVE for SYNC"},
    {"transfer", "a replica has received a part of a snapshot", "REPLICA sync: receiving"},
    {"in-sync", "a replica has finished a partial or full sync",
     "PRIMARY <-> REPLICA sync: in sync", "REPLICA sync: Finished with success"},
    {"term-won", "a node has won a term of synchronous replication", "Sync replication: Won term"},
    {"copy-dropped", "a primary begins to drop a copy from its in-sync set",
     "Sync replication: Dropping"},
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
