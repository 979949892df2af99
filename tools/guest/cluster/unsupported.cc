#include "tools/guest/cluster/unsupported.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/base/strings.h"
#include "core/base/words.h"
#include "core/cluster/text/nodes_conf.h"
#include "sim/scenario/expect/durable_promise.h"
#include "sim/scenario/expect/expectations.h"
#include "sim/scenario/expect/invariants.h"
#include "sim/scenario/expect/run_values.h"
#include "sim/scenario/generate/scenario_text.h"
#include "sim/scenario/layout/layout.h"
#include "sim/scenario/load/load_directives.h"
#include "sim/scenario/schema/describe.h"
#include "sim/scenario/schema/fault_table.h"
#include "sim/scenario/schema/schema_table.h"
#include "sim/scenario/types/triggers.h"
#include "tools/guest/cluster/cluster_watch.h"
#include "tools/guest/server/directives.h"

namespace gossamer::guest {
namespace {

bool AppliesToGroups(const sim::Expectation& e) {
  if (e.kind == sim::ExpectKind::kMetric)
    return sim::RunValueNamed(e.name.substr(0, e.name.find('.'))).uses.groups;
  if (e.kind != sim::ExpectKind::kInvariant)
    return e.kind != sim::ExpectKind::kState || e.name == "served";
  const std::optional<sim::Invariant> invariant = sim::InvariantNamed(e.name);
  return !invariant || sim::InfoOf(*invariant).on_groups();
}

constexpr char kOnlySimulated[] = "it needs simulated nodes";
constexpr int64_t kMostGuests = 300;
constexpr char kNoCpuTime[] = "the code of a binary takes no virtual time";
constexpr char kUseWorkload[] =
    "a binary has only real keys; remove it, or replace it by a workload";

constexpr std::string_view kModelMetrics[] = {"failovers-excused", "failovers-judged", "lost-bytes",
                                              "lost-writes"};

// Of a Sentinel, PFAIL is SDOWN and FAIL is ODOWN.
constexpr EventType kEventsOfGroups[] = {EventType::kPfailSet,        EventType::kPfailCleared,
                                         EventType::kFailSet,         EventType::kFailCleared,
                                         EventType::kElectionStarted, EventType::kElectionWon,
                                         EventType::kPromoted,        EventType::kBecameReplica};

class Remover {
 public:
  Remover(const BinarySet& binaries, sim::Scenario* scenario)
      : binaries_(binaries), s_(*scenario), durable_(sim::PromisesDurability(*scenario)) {}

  std::vector<sim::GuestPrograms::Unsupported> Run() {
    CheckCluster();
    if (s_.layout != nullptr) CheckLayout();
    if (s_.workload) CheckWorkload(&*s_.workload);
    for (sim::NodeOverride& entry : s_.overrides) CheckOverride(&entry);
    sim::DropEmptyOverrides(&s_);
    std::erase_if(s_.timeline, [this](sim::TimelineItem& item) { return !Keeps(&item); });
    std::erase_if(s_.expect, [this](const sim::Expectation& e) { return !Keeps(e); });
    return std::move(found_);
  }

 private:
  // Returns `condition`.
  bool RefuseIf(bool condition, const std::string& what, const std::string& help) {
    if (condition) found_.push_back({place_, what + " is not supported with --binary", help});
    return condition;
  }
  // Returns whether the scenario is a group, and `condition` holds.
  bool RefuseInGroupIf(bool condition, const std::string& what, const std::string& help) {
    condition = condition && s_.group;
    if (condition) found_.push_back({place_, what + " needs a cluster", help});
    return condition;
  }
  template <class T>
  void Reset(T* field, const std::string& what, const std::string& help) {
    if (RefuseIf(*field != T(), what, help)) *field = T();
  }

  void CheckCluster() {
    RefuseIf(s_.node_count() > kMostGuests,
             absl::StrCat("a cluster of ", s_.node_count(), " nodes"),
             absl::StrCat("the limit is ", kMostGuests));
    Reset(&s_.bugs, "a planted bug", "change the program's source instead");
    Reset(&s_.cpu, "'cpu'", kNoCpuTime);
    Reset(&s_.data, "'data'", kUseWorkload);
    Reset(&s_.replication.write_bytes_per_s, "'write_rate'", kUseWorkload);
    Reset(&s_.replication, "a replication lag", "use the fault 'delay'");
    Reset(&s_.bandwidth_bytes_per_s, "a bandwidth per node", "use the fault 'bandwidth'");
    CheckDirectives(&s_.config);
    if (s_.group && s_.group->sentinels > 0 && binaries_.ForSentinels() == nullptr) {
      found_.push_back({{1, 1},
                        "gossamer-server has no Sentinel mode",
                        "install valkey-server or redis-server, or name one: --binary "
                        "gossamer-server,sentinel=PROGRAM"});
    }
  }

  void CheckLayout() {
    for (const NodesConfNode& node : s_.layout->nodes) {
      if (!sim::Runs(node)) continue;
      const Endpoint& at = node.address.endpoint;
      const bool is_ipv4 = at.ip.view().find_first_not_of("0123456789.") == std::string_view::npos;
      const bool awaits_failover =
          (node.flags & flag::kFail) != 0 && !node.slots.empty() &&
          std::ranges::count(s_.layout->nodes, node.name, &NodesConfNode::replicaof) > 0;
      if (RefuseIf(!is_ipv4 || at.port == 0, "the address " + Quoted(at.ip.view()),
                   "expected IPv4 and a port without TLS") ||
          RefuseIf(awaits_failover, "a layout in the middle of a failover",
                   "remove the flag 'fail', and kill that primary in the timeline")) {
        return;
      }
    }
  }

  void CheckWorkload(sim::WorkloadSpec* workload) {
    CheckDirectives(&workload->server, /*is_config=*/false);
    if (RefuseDeletionIf(workload->server.contains("maxmemory-policy")))
      workload->server.erase("maxmemory-policy");
    const bool selects = workload->mixed && workload->mixed->databases > 1;
    if (RefuseIf(selects && !binaries_.AllKnow("cluster-databases"), "'databases'",
                 "the program has no setting cluster-databases"))
      workload->mixed->databases = 1;
  }

  bool RefuseDeletionIf(bool deletes) {
    return RefuseIf(durable_ && deletes, "deleting or evicting keys under no_lost_write",
                    "clients cannot distinguish that from a loss");
  }

  // `is_config` says that they are the cluster options of a `config` key.
  void CheckDirectives(std::map<std::string, std::string>* directives, bool is_config = true,
                       const Binary* only = nullptr) {
    std::erase_if(*directives, [&](const auto& directive) {
      const auto& [name, value] = directive;
      const std::string what = Quoted(name + " " + value);
      // MakeGroup passes a group's detection time to the judges as the node timeout.
      const bool is_detection_time = s_.group && directives == &s_.config &&
                                     value == std::to_string(s_.group->DetectionTime().ms());
      if (RefuseInGroupIf(name.starts_with("cluster-") && !is_detection_time, what, "remove it"))
        return true;
      for (const Binary& binary : binaries_.all()) {
        if (only != nullptr && only != &binary) continue;
        const bool known =
            binary.NameOf(name) && (name != "repl-diskless-load" || binary.Knows(value));
        if (RefuseIf(!known, what, binary.program.Text() + " does not have this setting"))
          return true;
      }
      const bool hidden_from_judge =
          s_.workload && is_config && (sim::IsSimulatedDirective(name) || name == "requirepass");
      return RefuseIf(real::IsSetBySimulator(name), what,
                      "the simulator assigns addresses and files") ||
             RefuseIf(hidden_from_judge, what + " in 'config'",
                      "set it under workload.server, or with `action: command`");
    });
  }

  void CheckRules(std::optional<std::string>* rules, std::vector<Bug>* bugs) {
    Reset(bugs, "a planted bug", "change the program's source instead");
    if (!*rules || binaries_.ForRules(**rules) != nullptr) return;
    found_.push_back({place_, "--binary has no program for the rules " + **rules,
                      "add one: --binary PROGRAM," + **rules + "=PROGRAM"});
    rules->reset();
  }

  void CheckOverride(sim::NodeOverride* entry) {
    place_ = entry->target.place;
    CheckRules(&entry->rules, &entry->bugs);
    CheckDirectives(&entry->config, /*is_config=*/true,
                    entry->rules ? binaries_.ForRules(*entry->rules) : nullptr);
    if (entry->link_down_for == sim::kEndless) return;
    Reset(&entry->link_down_for, "a replication link that broke before the start",
          "break it in the timeline");
  }

  bool Keeps(sim::TimelineItem* item) {
    place_ = item->place;
    const std::string what = Quoted(sim::WordOf(*item));
    const std::string command = Lower(item->command);
    const bool deletes = command.starts_with("flush") || command.starts_with("del ") ||
                         command.find("maxmemory-policy") != std::string::npos;
    const bool waits_for_event = !item->when.empty() && sim::FindActivity(item->when) == nullptr;
    const size_t before = found_.size();
    const std::string refusal(item->is_fault ? sim::FaultInfoOf(item->fault).engines.binary_refusal
                                             : "");
    RefuseIf(!refusal.empty(), what, refusal);
    RefuseIf(item->mode == "monotonic", "a skew of the monotonic clock",
             "the wall clock can be skewed");
    RefuseIf(!item->pod.with_data && !s_.workload, "'with_data'", kUseWorkload);
    RefuseIf(item->Is(sim::ActionKind::kReconcile), what, kOnlySimulated);
    RefuseDeletionIf(deletes);
    if (waits_for_event) RefuseUnobserved(item->when);
    CheckDirectives(&item->config);
    CheckDirectives(&item->server, /*is_config=*/false);
    const bool keeps = found_.size() == before;
    CheckRules(&item->pod.rules, &item->pod.bugs);
    if (found_.size() != before) item->text = sim::Describe(*item);
    return keeps;
  }

  bool Keeps(const sim::Expectation& e) {
    place_ = e.place;
    if (e.kind == sim::ExpectKind::kEvent) return !RefuseUnobserved(e.name);
    if (RefuseInGroupIf(!AppliesToGroups(e), Quoted(e.name),
                        "a group has the state served, and metrics such as write-downtime, "
                        "failovers and two-primaries"))
      return false;
    if (e.name == "emptied-shards") {
      const bool keeps_disks = std::ranges::all_of(s_.timeline, &sim::TimelineItem::with_disk);
      if (keeps_disks || s_.workload) return true;
      // Version 1 runs without this default on a binary.
      const bool is_required = e.place.line > 0 || e.is_default_limit;
      RefuseIf(is_required, "'emptied-shards' with a blank disk", kUseWorkload);
      return false;
    }
    return !RefuseIf(std::ranges::count(kModelMetrics, e.name) > 0, "the metric " + Quoted(e.name),
                     "only the model measures it");
  }

  bool RefuseUnobserved(const std::string& event) {
    return RefuseInGroupIf(
               !std::ranges::contains(kEventsOfGroups, event, NameOf<'-', EventType>),
               "the event " + Quoted(event),
               "a group has these: " + JoinedOf(kEventsOfGroups, NameOf<'-', EventType>)) ||
           RefuseIf(std::ranges::count(kObservedEvents, event, NameOf<'-', EventType>) == 0,
                    "the event " + Quoted(event),
                    "these can be observed: " + JoinedOf(kObservedEvents, NameOf<'-', EventType>));
  }

  const BinarySet& binaries_;
  sim::Scenario& s_;
  const bool durable_;
  sim::SourcePlace place_;
  std::vector<sim::GuestPrograms::Unsupported> found_;
};

}  // namespace

std::vector<sim::GuestPrograms::Unsupported> RemoveUnsupported(const BinarySet& binaries,
                                                               sim::Scenario* scenario) {
  return Remover(binaries, scenario).Run();
}

}  // namespace gossamer::guest
