#include "tools/real_cluster/check_scenario.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <string_view>

#include "core/bus/types.h"
#include "core/cluster/text/nodes_conf.h"
#include "sim/scenario/layout/layout.h"
#include "sim/scenario/schema/fault_table.h"
#include "sim/scenario/schema/schema_table.h"
#include "sim/scenario/types/added_nodes.h"

namespace gossamer::real {
namespace {

// A scenario may not set these options: each process has its own ports and files on this machine,
// and the others must find it there.
constexpr std::string_view kOwnOptions[] = {"cluster-announce-bus-port",
                                            "cluster-announce-ip",
                                            "cluster-announce-port",
                                            "cluster-announce-tls-port",
                                            "cluster-config-file",
                                            "cluster-enabled",
                                            "cluster-port"};

void CheckConfig(const std::map<std::string, std::string>& config, sim::SourcePlace place,
                 sim::DiagnosticSink* sink) {
  for (const auto& [name, text] : config) {
    if (std::find(std::begin(kOwnOptions), std::end(kOwnOptions), name) == std::end(kOwnOptions)) {
      continue;
    }
    sink->Add(sim::Severity::kError, place, 1,
              "option '" + name +
                  "' cannot be set with --real: each process has its own address and files");
  }
}

// Returns the first key of the item that only simulated nodes obey, or nothing.
std::string_view SimulatedKey(const sim::TimelineItem& item) {
  const sim::PodSpec usual;
  if (!item.when.empty()) return "when";
  if (!item.procedure.empty()) return item.concurrent ? "during" : "procedure";
  if (item.until) return "until";
  if (item.pod.restore != usual.restore) return "restore";
  if (item.pod.torn_write) return "torn_write";
  if (item.pod.address != usual.address) return "address";
  if (item.pod.rules) return "rules";
  if (!item.pod.with_data) return "with_data";
  if (!item.pod.with_sync_conf) return "with_sync_conf";
  if (item.pod.on_sigterm != usual.on_sigterm) return "shutdown_on_sigterm";
  if (item.pod.stop != usual.stop) return "stop";
  if (item.pod.wait_for_sync) return "wait_for_sync";
  const bool rolls = !item.is_fault && item.action == sim::ActionKind::kRollingRestart;
  return rolls && !item.with_disk ? "with_disk" : "";
}

void RefuseWithReal(const std::string& what, sim::SourcePlace place, sim::DiagnosticSink* sink) {
  sink->Add(sim::Severity::kError, place, 1, what + " is not supported with --real",
            "without --real this file runs");
}

}  // namespace

void CheckScenario(const sim::Scenario& scenario, sim::DiagnosticSink* sink) {
  for (const sim::TimelineItem& item : scenario.timeline) {
    CheckConfig(item.config, item.place, sink);
    if (item.Is(sim::ActionKind::kCommand) || item.Is(sim::ActionKind::kEditConfig) ||
        item.Is(sim::ActionKind::kCopyDisk) || sim::IsScaling(item)) {
      RefuseWithReal("action '" + std::string(sim::WordOf(item)) + "'", item.place, sink);
    } else if (item.mode == "atomic") {
      RefuseWithReal("mode 'atomic'", item.place, sink);
    }
    if (const std::string_view key = SimulatedKey(item); !key.empty()) {
      RefuseWithReal("'" + std::string(key) + "' of " + std::string(sim::WordOf(item)), item.place,
                     sink);
    }
    const std::string_view need =
        item.is_fault ? sim::FaultInfoOf(item.fault).engines.real_needs : std::string_view();
    if (need.empty()) continue;
    sink->Add(sim::Severity::kError, item.place, 1,
              "fault '" + std::string(sim::FaultName(item.fault)) + "' needs " + std::string(need),
              "with --real the faults are kill, pause and shutdown; without it this file runs");
  }
  if (scenario.data) RefuseWithReal("the section 'data'", {}, sink);
  if (scenario.dns_delay.us > 0) RefuseWithReal("network.dns_delay", {}, sink);
  CheckConfig(scenario.config, {}, sink);
  bool bugs = !scenario.bugs.empty();
  for (const sim::NodeOverride& entry : scenario.overrides) {
    CheckConfig(entry.config, entry.target.place, sink);
    if (entry.link_down_for) RefuseWithReal("a broken replication link", entry.target.place, sink);
    bugs = bugs || !entry.bugs.empty();
  }
  if (bugs) {
    sink->Add(sim::Severity::kError, {}, 1, "bugs can be planted in simulated nodes only");
  }
  if (scenario.node_count() > static_cast<int64_t>(kMaxRealNodes)) {
    sink->Add(sim::Severity::kError, {}, 1,
              std::to_string(scenario.node_count()) + " nodes, with --real at most " +
                  std::to_string(kMaxRealNodes));
  }
}

std::vector<std::string> PassedOver(const sim::Scenario& scenario) {
  std::vector<std::string> lines;
  if (!scenario.zones.empty()) {
    lines.emplace_back("zones: names for targets only, all nodes are on this machine");
  }
  if (!scenario.hosts.empty()) {
    lines.emplace_back("hosts: names for targets only, all nodes are on this machine");
  }
  if (scenario.replication.write_bytes_per_s > 0) {
    lines.emplace_back("replication.write_rate: no client writes");
  }
  if (scenario.workload) {
    lines.emplace_back(
        "workload: keys are hashes, and the replication lag is that of this machine");
    if (scenario.workload->mixed) {
      lines.emplace_back("workload.mixed: these clients run only in the simulated runs");
    }
  }
  if (scenario.start == sim::StartKind::kMeet) {
    lines.emplace_back("start: meet: the time begins when the cluster has formed");
  }
  const auto failed = [](const NodesConfNode& node) {
    return sim::Runs(node) && (node.flags & flag::kFail) != 0;
  };
  if (scenario.layout != nullptr &&
      std::any_of(scenario.layout->nodes.begin(), scenario.layout->nodes.end(), failed)) {
    lines.emplace_back("nodes marked fail: they run, as all others do");
  }
  return lines;
}

}  // namespace gossamer::real
