#include "core/node/member/event_log.h"

#include <optional>
#include <string>

#include "core/base/enum_names.h"
#include "core/cluster/text/event_text.h"
#include "core/cluster/text/node_view.h"
#include "core/node/environment/links.h"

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

// Returns the node's id and, in parentheses, its human name or else where clients reach it.
std::string NameAndPlace(const State& s, NodeKey key) {
  const PeerAddress& address = s.peers.facts(key).address;
  const std::string place = AddressText(address.endpoint.ip.view(), address.endpoint.port);
  return s.peers.name(key).str() + " (" +
         (address.human_nodename.empty() ? place : address.human_nodename) + ")";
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

void LogSent(const State& s, LinkId link, const Message& message, Log* log) {
  if (message.type != MessageType::kPing || !log->Shows(LogLevel::kDebug)) return;
  const NodeKey peer = s.links.Contains(link) ? s.links.peer(link) : kNoKey;
  if (!peer.valid() || !s.peers.Contains(peer)) return;
  log->Write(LogLevel::kDebug, "PING sent to node " + NameAndPlace(s, peer) + " in " +
                                   std::to_string(message.encoded_length) + " bytes");
}

void StateLog::Note(const State& s, Instant now, Log* log) {
  const StateReason reason = s.health.ok ? StateReason::kNone : s.health.reason;
  const StateReason before = std::exchange(reason_, reason);
  if (before != reason && before != StateReason::kNone && reason != StateReason::kNone) {
    log->Warning({DataEventType::kStateReasonChanged, EventVariant(reason, before)},
                 "Cluster state is still fail (" + std::string(NameOf(reason)) +
                     "); the previous reason was " + std::string(NameOf(before)) +
                     " (see runbook.md#slots-are-not-served)");
  }
  if (log->Shows(LogLevel::kDebug)) NoteReports(s, now, log);
}

void StateLog::NoteReports(const State& s, Instant now, Log* log) {
  const auto known = std::exchange(reports_, {});
  // A look at the reports removes those that are over, and the node's state is its own to change.
  std::optional<FailureReports> reports;
  for (const NodeKey suspect : NodesByName(s)) {
    if (!s.reports.MayHave(suspect)) continue;
    if (!reports) reports.emplace(s.reports);
    reports->ForEachReporter(suspect, now.us / 1000, [&](NodeKey reporter) {
      const auto report = *reports_.emplace(suspect.value, reporter.value).first;
      if (known.contains(report) || !s.peers.Contains(reporter)) return;
      log->Write(LogLevel::kDebug, "Node " + NameAndPlace(s, reporter) + " reported node " +
                                       NameAndPlace(s, suspect) + " as not reachable");
    });
  }
}

void LogEvent(const ClusterNode& node, const Event& event, Log* log) {
  if (!log->Shows(LogLevelOf(LevelOf(event.type)))) return;
  const State& s = node.state();
  log->Write(LogLevelOf(LevelOf(event.type)), EventText(event, [&](NodeKey key) {
                                                return NameIn(s, key);
                                              }) + PlanText(s, event.type));
}

}  // namespace gossamer::server
