#include "sim/report/audit/finding_text.h"

#include <algorithm>
#include <set>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "core/base/strings.h"
#include "sim/report/common/brief.h"
#include "sim/report/common/rounded_text.h"
#include "sim/text/text_format.h"

namespace gossamer::sim::audit {
namespace {

std::string LossReason(const Audit& audit, const Finding& finding) {
  const CaseGroup& group = finding.group;
  std::set<size_t> lost;
  std::set<size_t> unelectable;
  for (const Case& one : group.cases) {
    const Prediction prediction = Predict(audit.today, NodesOf(audit.today, group.level, one));
    lost.insert(prediction.lost_shards.begin(), prediction.lost_shards.end());
    unelectable.insert(prediction.unelectable_shards.begin(), prediction.unelectable_shards.end());
  }
  const auto shards = [&](const std::set<size_t>& all, size_t each) {
    const std::string names = ShardsText(std::vector(all.begin(), all.end()));
    return all.size() == each ? names
                              : absl::StrCat(each == 1 ? "one" : absl::StrCat(each), " of ", names);
  };
  std::vector<std::string> reasons;
  if (finding.today.quorum_lost) {
    reasons.push_back(absl::StrCat(
        group.today.primaries, " of ",
        audit.today.voters == 1 ? "1 primary" : absl::StrCat(audit.today.voters, " primaries"),
        ", so no majority is left for a failover"));
  }
  if (!lost.empty()) {
    reasons.push_back("every copy of " + shards(lost, group.today.lost_shards.size()));
  }
  if (!unelectable.empty()) {
    reasons.push_back("every node that may be primary of " +
                      shards(unelectable, group.today.unelectable_shards.size()));
  }
  if (!reasons.empty()) {
    const bool refuses = finding.today.slots_unserved > finding.today.slots_stay_down;
    return (group.cases.size() > 1 ? "Each holds " : "Holds ") + absl::StrJoin(reasons, "; and ") +
           (refuses ? "; the whole cluster then refuses requests" : "");
  }
  if (finding.today.replicas_too_stale) return "The replicas become too stale to be elected";
  return audit.findings.front().event == Event::kNone ? "The cluster is damaged already"
                                                      : "No failover succeeds";
}

std::string RestartReason(const Finding& finding) {
  if (finding.today.data_loss == DataLoss::kNone) return "Service does not return";
  const bool empty = finding.today.data_loss == DataLoss::kAll;
  if (finding.event == Event::kFullRestart) {
    return empty ? "Primaries without persistence return empty"
                 : "Without an append-only file, primaries return with their last snapshot";
  }
  return absl::StrCat("It returns ", empty ? "empty" : "with its last snapshot",
                      " before a failover, and its replicas copy that");
}

}  // namespace

std::string Enumeration(std::span<const std::string> items, size_t most,
                        std::string_view conjunction) {
  std::vector<std::string> shown(
      items.begin(), items.begin() + static_cast<std::ptrdiff_t>(std::min(items.size(), most)));
  if (items.size() > most) shown.push_back(CountText(items.size() - most) + " more");
  if (shown.size() < 2) return absl::StrJoin(shown, "");
  const std::string last = shown.back();
  shown.pop_back();
  return absl::StrCat(absl::StrJoin(shown, ", "), " ", ToAbsl(conjunction), " ", last);
}

std::string ShardsText(std::span<const size_t> shards) {
  constexpr size_t kMostShards = 6;
  std::vector<std::string> numbers;
  for (const size_t shard : shards) numbers.push_back(absl::StrCat(shard));
  return (shards.size() == 1 ? "shard " : "shards ") + Enumeration(numbers, kMostShards);
}

std::string SlotShare(uint32_t slots) { return RoundedShare(slots, kSlots); }

std::string_view LevelName(Level level) {
  constexpr std::string_view kNames[] = {"node", "host", "zone"};
  return kNames[static_cast<size_t>(level)];
}

std::string_view RiskName(Risk risk) {
  constexpr std::string_view kNames[] = {"none", "warning", "critical"};
  return kNames[static_cast<size_t>(risk)];
}

std::string_view ChangeName(Change change) {
  constexpr std::string_view kNames[] = {"fixed", "better", "same", "worse"};
  return kNames[static_cast<size_t>(change)];
}

std::vector<std::string> CaseNames(const Audit& audit, const Finding& finding) {
  const std::vector<Domain>& domains = audit.today.domains(finding.group.level);
  std::vector<std::string> names;
  for (const Case& one : finding.group.cases) {
    names.push_back(absl::StrJoin(
        one, " + ", [&](std::string* out, size_t domain) { *out += domains[domain].name; }));
  }
  std::ranges::sort(names);
  return names;
}

std::string TitleOf(const Audit& audit, const Finding& finding, size_t most) {
  const CaseGroup& group = finding.group;
  const std::string names = Enumeration(CaseNames(audit, finding), most, "or");
  switch (finding.event) {
    case Event::kNone:
      return "The cluster as it is";
    case Event::kRestart:
      return "Restart primary " + names;
    case Event::kFullRestart:
      return "Restart all nodes";
    case Event::kShardLoss:
      return "Lose a whole shard";
    case Event::kLossDuringOutage:
      return "Lose a primary in a network outage";
    case Event::kFullSync:
      return "Restart a replica";
    case Event::kLoss:
      break;
  }
  std::string noun(LevelName(group.level));
  if (group.cases.front().size() > 1) return "Lose " + noun + "s " + names;
  if (group.level == Level::kNode && group.today.primaries > 0) noun = "primary";
  if (group.level == Level::kNode && group.today.replicas > 0) noun = "replica";
  return "Lose " + noun + " " + names;
}

std::string ReasonOf(const Audit& audit, const Finding& finding) {
  if (!finding.today.lasting()) return "";
  switch (finding.event) {
    case Event::kNone:
      return "Slots have no owner, or their primary is down and is not replaced";
    case Event::kRestart:
    case Event::kFullRestart:
      return RestartReason(finding);
    case Event::kShardLoss:
      return "With cluster-require-full-coverage, the other shards refuse requests too";
    case Event::kLossDuringOutage:
      return "After " + RoundedLength(kNetworkOutageTime) +
             " its replicas are too stale to be elected (cluster-replica-validity-factor)";
    case Event::kFullSync:
      return "Writes during its full sync exceed client-output-buffer-limit, so it starts over";
    case Event::kLoss:
      break;
  }
  return LossReason(audit, finding);
}

std::string HarmText(Event event, const Harm& harm) {
  // This event is about the slots that are refused although they have a server.
  if (event == Event::kShardLoss) return SlotShare(harm.slots_unserved) + " stay down";
  if (harm.slots_stay_down > 0) return SlotShare(harm.slots_stay_down) + " stay down";
  if (harm.slots_unserved > 0) return SlotShare(harm.slots_unserved) + " refused";
  if (harm.data_loss == DataLoss::kAll) return "all data lost";
  if (harm.data_loss == DataLoss::kSinceSnapshot) return "recent writes lost";
  if (harm.aborted_syncs > 0) return "endless syncs";
  if (harm.outage == Duration{}) return "no outage";
  return SlotShare(harm.slots_down > 0 ? harm.slots_down : kSlots) + " for " +
         RoundedLength(harm.outage);
}

std::string ClientsText(const Audit& audit, const ClientOutcome& clients) {
  const std::string& library = audit.options.library;
  if (clients.unrecovered > 0) {
    return absl::StrCat(clients.unrecovered, " of ", clients.count, " ", library,
                        " clients have not recovered a minute later");
  }
  const std::string errors =
      clients.errors == 0 ? "no errors" : "errors for " + RoundedLength(clients.error_time);
  if (clients.slowest < Seconds(1)) return library + " sees " + errors;
  return library + " sees " + errors + " and waits for up to " + RoundedLength(clients.slowest);
}

std::vector<std::string> DetailsOf(const Audit& audit, const Harm& harm) {
  std::vector<std::string> details;
  if (harm.slots_lost > 0) {
    details.push_back("no copy is left of " + SlotShare(harm.slots_lost) + " of the slots");
  }
  if (harm.slots_unserved == kSlots && harm.slots_stay_down < kSlots) {
    details.emplace_back("the whole cluster refuses requests");
  } else if (harm.slots_unserved == 0 && harm.cluster_down >= kNotableRefusal) {
    details.push_back("the whole cluster refuses requests for " + RoundedLength(harm.cluster_down));
  }
  if (harm.lost_writes > Duration{}) {
    const bool rate_known = audit.facts.scenario.replication.write_bytes_per_s > 0;
    details.push_back("the last " + RoundedLength(harm.lost_writes) + " of acknowledged writes" +
                      (rate_known ? " (" + BytesText(harm.lost_bytes) + ")" : "") + " are lost");
  }
  if (harm.clients) details.push_back(ClientsText(audit, *harm.clients));
  return details;
}

}  // namespace gossamer::sim::audit
