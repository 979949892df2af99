#include "sim/model/mixed_traffic.h"

#include <algorithm>
#include <optional>
#include <string>

#include "core/base/hash.h"
#include "core/base/strings.h"
#include "sim/check/history/history_checks.h"
#include "sim/clients/history.h"
#include "sim/clients/mixed_clients.h"
#include "sim/clients/write_audit.h"
#include "sim/scenario/expect/durable_promise.h"

namespace gossamer::sim {
namespace {

// Says whether leases may not keep two primaries apart after the item. SOURCE:
// core/cluster/LEASES.md.
bool EndsPromiseOfLeases(const TimelineItem& item) {
  if (!item.with_disk) return true;
  if (item.pod.rules && !FindRules(*item.pod.rules)->leases) return true;
  if (item.is_fault) return item.fault == FaultKind::kCorrupt;
  switch (item.action) {
    case ActionKind::kFailover:
      return item.mode == "force" || item.mode == "takeover";
    case ActionKind::kMeet:
    case ActionKind::kForget:
    case ActionKind::kReset:
    case ActionKind::kReplicate:
    case ActionKind::kAddNode:
    case ActionKind::kRemoveNode:
      return true;
    default:
      return false;
  }
}

// That includes CONFIG SET of a cluster directive.
bool MayBypassLeases(const AcceptedCommand& command) {
  return !command.Is("cluster migrateslots") && !command.Is("cluster getslotmigrations") &&
         std::ranges::any_of(command.arguments, [](const std::string& argument) {
           return Lower(argument).starts_with("cluster") || IsWord(argument, "failover");
         });
}

Instant LeasesPromisedUntil(const Scenario& scenario, const Machines& machines,
                            std::span<const AcceptedCommand> commands) {
  // A replaced primary may still send the replies that its successor has acknowledged.
  if (UsesSyncReplication(scenario)) return {};
  for (uint32_t node = 0; node < machines.size(); ++node) {
    if (!machines.bus()->rules(node).leases) return {};
  }
  const auto first = std::ranges::find_if(scenario.timeline, EndsPromiseOfLeases);
  Instant until = first == scenario.timeline.end() ? kNever : Instant{} + first->at;
  for (const AcceptedCommand& command : commands) {
    if (MayBypassLeases(command)) until = std::min(until, command.at);
  }
  return until;
}

}  // namespace

struct MixedTraffic::Impl {
  Impl(const Scenario& the_scenario, DataNodes* nodes)
      : scenario(the_scenario),
        machines(nodes->machines()),
        commands(nodes->audit().accepted_commands()),
        checks(static_cast<uint32_t>(scenario.workload->mixed->tags), UsesSyncReplication(scenario),
               &machines, &history) {}

  const Scenario& scenario;
  Machines& machines;
  const std::vector<AcceptedCommand>& commands;
  traffic::History history;
  traffic::HistoryChecks checks;
  std::optional<traffic::MixedClients> clients;
};

MixedTraffic::MixedTraffic(const Scenario& scenario, uint64_t seed, DataNodes* nodes, Trace* trace)
    : impl_(std::make_unique<Impl>(scenario, nodes)) {
  impl_->machines.Observe(&impl_->checks);
  traffic::MixedClients::Listener listener;
  listener.on_reply = [this, trace](const traffic::Operation& operation) {
    if (trace->enabled()) {
      trace->Record(TraceTag::kAnswer, impl_->machines.scheduler().now(), operation.node,
                    HashText(traffic::ReplyText(*operation.reply)));
    }
    impl_->checks.OnReply(operation);
  };
  listener.on_protocol_error = [this](uint32_t node, const std::string& error) {
    impl_->checks.OnProtocolError(node, error);
  };
  impl_->clients.emplace(*scenario.workload, seed, nodes, &impl_->history, std::move(listener));
}

MixedTraffic::~MixedTraffic() = default;

void MixedTraffic::Finish(ClientResult* result) {
  result->mixed =
      impl_->checks.Finish(LeasesPromisedUntil(impl_->scenario, impl_->machines, impl_->commands),
                           DurablePromiseOf(impl_->scenario, impl_->commands));
  if (!result->durability) return;
  result->durability->no_lost_write.Add(result->mixed->no_lost_write);
  result->durability->linearizable.Add(result->mixed->of(HistoryRule::kLinearizable));
}

void MixedTraffic::Disconnect() { impl_->clients.reset(); }

}  // namespace gossamer::sim
