#include "tools/gossamer_server/event_log.h"

#include <string>

#include "core/cluster/text/event_text.h"

namespace gossamer::server {
namespace {

// Returns the node's id and, in parentheses, the name that operators gave it, if there is one.
std::string NameIn(const State& s, NodeKey key) {
  std::string name = s.tables->pool.names().name(key).str();
  if (!s.peers.Contains(key)) return name;
  const PeerAddress& address = s.peers.facts(key).address;
  const std::string& called =
      address.human_nodename.empty() ? address.hostname : address.human_nodename;
  return called.empty() ? name : name + " (" + called + ")";
}

// Returns from what the delay of an election follows.
std::string PlanText(const State& s, EventType type) {
  if (!s.election.plan) return "";
  const Election::Plan& plan = *s.election.plan;
  const std::string best = plan.best_ranked ? ", as the best ranked replica" : "";
  if (type != EventType::kElectionScheduled) return type == EventType::kElectionStarted ? best : "";
  return " (rank #" + std::to_string(plan.rank) + ", primary rank #" +
         std::to_string(plan.failed_primary_rank) + ", offset " +
         std::to_string(s.data.repl_offset) + ")" + best;
}

LogLevel LogLevelOf(EventLevel level) {
  switch (level) {
    case EventLevel::kVerbose:
      return LogLevel::kVerbose;
    case EventLevel::kNotice:
      return LogLevel::kNotice;
    case EventLevel::kWarning:
      break;
  }
  return LogLevel::kWarning;
}

}  // namespace

void LogEvent(const ClusterNode& node, const Event& event, Log* log) {
  const State& s = node.state();
  log->Write(LogLevelOf(LevelOf(event.type)), EventText(event, [&](NodeKey key) {
                                                return NameIn(s, key);
                                              }) + PlanText(s, event.type));
}

}  // namespace gossamer::server
