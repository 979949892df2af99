#include "sim/check/liveness/sync_progress.h"

#include <set>
#include <string>

#include "absl/strings/str_cat.h"

namespace gossamer::sim {

void SyncProgress::OnIncident(Instant at, const Incident& incident) {
  disturbed_ = at;
  apart_.OnIncident(incident);
}

void SyncProgress::OnIncidentEnd(Instant at, const Incident& incident) {
  disturbed_ = at;
  apart_.OnIncidentEnd(incident);
}

void SyncProgress::OnClients(Instant at, const ClientResult& clients) {
  if (!clients.durability || !apart_.empty()) return;
  const Instant deadline = disturbed_ + SyncProgressBound(probe().node_timeout());
  const bool some_shard_serves = clients.durability->last_acknowledged >= deadline;
  if (some_shard_serves || (at >= deadline && clients.durability->stalls.empty())) Pass();
  std::set<std::string> obstacles;
  for (const WriteStall& stall : clients.durability->stalls) {
    if (stall.repeated_at < deadline) continue;
    if (!stall.obstacle.empty()) {
      if (obstacles.insert(stall.obstacle).second) Exempt(stall.obstacle);
      continue;
    }
    const NodeIndex node = stall.node < probe().node_count() ? NodeIndex{stall.node} : NodeIndex{};
    Report(
        at, node,
        absl::StrCat("a shard that could serve acknowledges no writes; slot ", stall.slot, " of ",
                     NodeText(node), " since ", TimeText(stall.since), ", and the faults ended at ",
                     TimeText(disturbed_), stall.missing.empty() ? "" : ": ", stall.missing));
  }
}

}  // namespace gossamer::sim
