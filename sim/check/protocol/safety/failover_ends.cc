#include "sim/check/protocol/safety/failover_ends.h"

#include <algorithm>

#include "absl/strings/str_cat.h"

namespace gossamer::sim {
namespace {

constexpr Duration kTimeToEnd = Seconds(2);

}  // namespace

void FailoverEnds::OnEvent(Instant at, NodeIndex node, const Event& event) {
  if (event.type != EventType::kManualFailoverStarted) return;
  deadline_[node.value] = at + probe().options(node).manual_failover_timeout + kTimeToEnd;
}

void FailoverEnds::OnIncident(Instant /*at*/, const Incident& incident) {
  apart_.OnIncident(incident);
}

void FailoverEnds::OnIncidentEnd(Instant at, const Incident& incident) {
  apart_.OnIncidentEnd(incident);
  for (Instant& deadline : deadline_) {
    if (deadline != kNever) deadline = std::max(deadline, at + kTimeToEnd);
  }
  if (!incident.item->is_fault || !SlowsTimers(*incident.item)) return;
  // The timeout counts on the node's own clock.
  for (const NodeIndex node : incident.victims) {
    Instant& deadline = deadline_[node.value];
    if (deadline != kNever) deadline = deadline + (at - incident.at);
  }
}

void FailoverEnds::OnProcess(Instant at, NodeIndex node, ProcessChange change) {
  Instant& deadline = deadline_[node.value];
  if (deadline == kNever) return;
  if (change == ProcessChange::kStarted) deadline = kNever;
  if (change == ProcessChange::kResumed) deadline = std::max(deadline, at + kTimeToEnd);
}

void FailoverEnds::OnSecond(Instant at) {
  if (!apart_.empty()) return;
  for (uint32_t i = 0; i < deadline_.size(); ++i) {
    const NodeIndex node{i};
    if (at <= deadline_[i] || !probe().live(node)) continue;
    deadline_[i] = kNever;
    if (!probe().failing_over(node)) {
      Pass();
      continue;
    }
    Report(at, node,
           absl::StrCat(NodeText(node), " is still in a manual failover, ", kTimeToEnd.ms() / 1000,
                        " s after the end of its timeout"));
  }
}

}  // namespace gossamer::sim
