#include "sim/check/health/diagnosis.h"

#include <algorithm>
#include <cstdint>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "sim/check/health/common/enumeration.h"
#include "sim/check/health/observe/read_traits.h"
#include "sim/text/text_format.h"

namespace gossamer::sim::audit {
namespace {

std::string Inflected(std::string_view text, const std::string& names, bool plural) {
  std::string out;
  bool skipping = false;
  bool in_choice = false;
  bool escaped = false;
  for (const char c : text) {
    if (std::exchange(escaped, false)) {
      if (!skipping) out += c;
    } else if (c == '\\') {
      escaped = true;
    } else if (c == '{' || c == '}') {
      in_choice = c == '{';
      skipping = in_choice && plural;
    } else if (c == '|' && in_choice) {
      skipping = !plural;
    } else if (!skipping) {
      out += c == '$' ? names : std::string(1, c);
    }
  }
  return out;
}

void LeaveToService(const ManagedService& service, Problem* problem) {
  if (problem->kind == "partial_list") return;
  problem->remedy = {};
  problem->last_resort.reset();
  if (problem->kind == "memory") {
    problem->instructions = "Scale the cluster up or out in the service.";
    return;
  }
  problem->repair = "Check the events of " + std::string(service.name);
  problem->instructions =
      "The service repairs its nodes, and forbids the commands that would. If this lasts, open a "
      "support case.";
}

}  // namespace

bool Diagnosis::AnyOwnsSlots(const Nodes& nodes) const {
  return std::ranges::any_of(nodes, [this](size_t index) { return node(index).slots > 0; });
}

std::string Diagnosis::NamesWithKeys(const Nodes& nodes) const {
  std::vector<std::string> names;
  for (const size_t index : nodes) {
    names.push_back(Names({index}));
    if (const std::optional<uint64_t> keys = KeyCountOf(node(index)))
      absl::StrAppend(&names.back(), " (", CountText(*keys), *keys == 1 ? " key)" : " keys)");
  }
  return Enumeration(names, 5);
}

Remedy Diagnosis::MeetPods() const {
  const Nodes up = cluster_.UpNodes();
  if (up.empty()) return {};
  std::vector<KubernetesPod> pods = cluster_.other_pods;
  for (const ObservedNode& one : cluster_.nodes) {
    if (!one.up && one.pod && std::ranges::count(one.pod->ips, one.host) == 0) {
      pods.push_back(*one.pod);
    }
  }
  std::erase_if(pods, [](const auto& pod) { return pod.ips.empty() || pod.status != "Running"; });
  // A node without a pod has an outdated address itself.
  ObservedNode entry = node(up.front());
  if (!entry.pod && !pods.empty()) entry.host = pods.front().ips.front();
  Remedy remedy{.kind = Remedy::Kind::kMeet, .addresses = {{entry.host, entry.port()}}};
  for (const KubernetesPod& pod : pods) {
    if (pod.ips.front() != entry.host)
      remedy.addresses.push_back(
          {pod.ips.front(), entry.port(), entry.line.address.endpoint.cport});
  }
  return remedy.addresses.size() > 1 && entry.port() != 0 ? remedy : Remedy();
}

Remedy Diagnosis::CommandsFor(const Nodes& nodes,
                              absl::FunctionRef<std::string(const ObservedNode&)> command,
                              std::string condition) const {
  Remedy remedy{.kind = Remedy::Kind::kCommands,
                .targets = TargetsOf(cluster_, nodes),
                .condition = std::move(condition)};
  for (Remedy::Target& target : remedy.targets) target.command = command(node(target.node));
  return remedy;
}

bool Diagnosis::Found(Impact at_least) const {
  return std::ranges::any_of(problems_, [&](const Problem& p) { return p.impact >= at_least; });
}

bool Diagnosis::Found(std::string_view kind) const {
  return std::ranges::count(problems_, kind, &Problem::kind) > 0;
}

void Diagnosis::AddForNodes(Problem problem) {
  if (problem.nodes.empty()) return;
  const std::string names = Names(problem.nodes);
  for (std::string* text :
       {&problem.summary, &problem.cause, &problem.repair, &problem.instructions}) {
    *text = Inflected(*text, names, problem.nodes.size() > 1);
  }
  if (std::optional<LastResort>& other = problem.last_resort) {
    for (std::string* text : {&other->title, &other->instructions})
      *text = Inflected(*text, names, problem.nodes.size() > 1);
  }
  Add(std::move(problem));
}

std::string Verbatim(const std::string& text) {
  std::string out;
  for (const char c : text) out += {'\\', c};
  return out;
}

std::string SlotList(const SlotSet& slots) {
  std::vector<uint64_t> numbers;
  for (Slot slot = 0; slot < kSlots; ++slot) {
    if (slots.test(slot)) numbers.push_back(slot);
  }
  // "and 3 more" would read like a number of ranges.
  return absl::StrReplaceAll(RangesText(numbers, 4),
                             {{" 1 more", " 1 other slot"}, {" more", " other slots"}});
}

bool MayOwnUnlistedSlots(const ObservedCluster& cluster, const ObservedNode& node) {
  if (node.up || node.is_replica() || node.slots > 0) return false;
  // A cut right before the slots of the last line leaves no trace.
  if (!cluster.partial && !(cluster.sources.saved && &node == &cluster.nodes.back())) return false;
  uint32_t listed = 0;
  for (const ObservedNode& one : cluster.nodes) listed += one.slots;
  return listed < kSlots;
}

std::vector<Problem> Diagnose(const ObservedCluster& cluster) {
  Diagnosis diagnosis(cluster);
  for (const auto check : {CheckSlotOwners, CheckViews, CheckMembers, CheckCopies, CheckReplicas,
                           CheckResources, CheckSettings, CheckReportedState}) {
    check(diagnosis);
  }
  std::vector<Problem> problems = std::move(diagnosis).Take();
  for (Problem& problem : problems) {
    if (problem.impact >= Impact::kRefusesWrites) problem.risk = Risk::kCritical;
    if (cluster.service != nullptr) {
      LeaveToService(*cluster.service, &problem);
    } else if (Remedy& remedy = problem.remedy;
               !problem.nodes.empty() || remedy.kind != Remedy::Kind::kManual) {
      if (remedy.targets.empty()) remedy.targets = TargetsOf(cluster, problem.nodes);
      problem.runbook = RunbookOf(cluster, remedy);
    }
    if (problem.last_resort)
      problem.last_resort->runbook = RunbookOf(cluster, problem.last_resort->remedy);
  }
  std::ranges::stable_sort(problems, std::greater{},
                           [](const Problem& p) { return std::pair(p.risk, p.impact); });
  return problems;
}

}  // namespace gossamer::sim::audit
