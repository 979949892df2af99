#include "sim/audit/report/finding_text.h"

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

// Returns "shard 4", or "one of shards 4 and 7" if the cases hit different ones; empty for none.
std::string HitShards(const Audit& audit, const CaseGroup& group,
                      std::vector<size_t> Prediction::* which) {
  const size_t each = (group.today.*which).size();
  if (each == 0) return "";
  std::set<size_t> all;
  for (const Case& one : group.cases) {
    const Prediction prediction = Predict(audit.today, NodesOf(audit.today, group.level, one));
    all.insert((prediction.*which).begin(), (prediction.*which).end());
  }
  const std::string names = ShardsText(std::vector(all.begin(), all.end()));
  return all.size() == each ? names
                            : absl::StrCat(each == 1 ? "one" : absl::StrCat(each), " of ", names);
}

std::string WriteRefusalReason(const Audit& audit, const CaseGroup& group) {
  const std::string shards = HitShards(audit, group, &Prediction::read_only_shards);
  const std::vector<size_t>& members =
      audit.today.shards[group.today.read_only_shards.front()].nodes;
  if (std::ranges::any_of(members,
                          [&](size_t n) { return audit.today.nodes[n].traits.refuses_writes(); })) {
    return "The next primary of " + shards + " cannot save or is out of memory";
  }
  return "Leaves " + shards + " with fewer replicas than " + MinReplicasDirective(audit) +
         " requires";
}

std::string LossReason(const Audit& audit, const Finding& finding) {
  const CaseGroup& group = finding.group;
  const Harm& harm = finding.today;
  std::vector<std::string> reasons;
  if (harm.quorum_lost && audit.today.needs_majority) {
    reasons.push_back(absl::StrCat(group.today.primaries, " of ", PrimariesText(audit.today.voters),
                                   ", so no majority is left for a failover"));
  }
  constexpr std::pair<std::vector<size_t> Prediction::*, const char*> kHeld[] = {
      {&Prediction::lost_shards, "every copy of "},
      {&Prediction::unsynced_shards, "every synced node that may be primary of "},
      {&Prediction::unelectable_shards, "every node that may be primary of "}};
  for (const auto& [which, what] : kHeld) {
    if (const std::string shards = HitShards(audit, group, which); !shards.empty())
      reasons.push_back(what + shards);
  }
  if (!reasons.empty()) {
    return (group.cases.size() > 1 ? "Each holds " : "Holds ") + absl::StrJoin(reasons, "; and ") +
           (harm.data_loss != DataLoss::kNone ? "; an unsynced replica is elected" : "") +
           (harm.slots_unserved > harm.slots_stay_down
                ? "; the other shards then refuse requests too"
                : "");
  }
  if (!group.today.stalled_shards.empty()) {
    return "Leaves " + HitShards(audit, group, &Prediction::stalled_shards) +
           " without a majority of the committee";
  }
  if (harm.slots_read_only > 0) return WriteRefusalReason(audit, group);
  if (harm.data_loss != DataLoss::kNone) return "An unsynced replica is elected";
  if (harm.clients_stuck()) return "The cluster recovers, but its clients keep their old slot map";
  return harm.replicas_too_stale ? "The replicas become too stale to be elected"
                                 : "No failover succeeds";
}

std::string RestartDataReason(const Audit& audit, const Finding& finding) {
  const auto any_primary = [&](bool NodeTraits::* trait) {
    return std::ranges::any_of(finding.group.nodes, [&](size_t node) {
      return audit.today.Votes(node) && audit.today.nodes[node].traits.*trait;
    });
  };
  const bool empty = finding.today.data_loss == DataLoss::kAll;
  const char* const assumed = any_primary(&NodeTraits::persistence_assumed) ? " (assumed)" : "";
  if (finding.event == Event::kRestart) {
    return absl::StrCat("It returns ", empty ? "empty" : "with its last snapshot", assumed,
                        " before a failover, and its replicas copy that");
  }
  if (any_primary(&NodeTraits::ephemeral_volume)) {
    return "Pods without a persistent volume (emptyDir) return without data and nodes.conf";
  }
  return absl::StrCat("Primaries without ", empty ? "persistence" : "an append-only file", assumed,
                      empty ? " return empty" : " return with their last snapshot");
}

std::string RestartReason(const Audit& audit, const Finding& finding) {
  std::vector<std::string> reasons;
  if (finding.today.slots_unserved > 0) {
    const bool pods = std::ranges::any_of(
        finding.group.nodes, [&](size_t n) { return audit.today.nodes[n].traits.pod_address; });
    reasons.emplace_back(pods ? "Replaced pods get new addresses, and do not find each other"
                              : "Service does not return");
  }
  if (finding.today.data_loss != DataLoss::kNone)
    reasons.push_back(RestartDataReason(audit, finding));
  if (finding.today.slots_read_only > 0) {
    reasons.push_back(absl::StrCat("Fewer replicas can connect again than ",
                                   MinReplicasDirective(audit), " requires"));
  }
  return absl::StrJoin(reasons, ". ");
}

}  // namespace

std::string ShardsText(std::span<const size_t> shards) {
  constexpr size_t kMostShards = 6;
  std::vector<std::string> numbers;
  for (const size_t shard : shards) numbers.push_back(absl::StrCat(shard));
  return (shards.size() == 1 ? "shard " : "shards ") + Enumeration(numbers, kMostShards);
}

std::string PrimariesText(size_t count) {
  return absl::StrCat(count, count == 1 ? " primary" : " primaries");
}

const char* MinReplicasDirective(const Audit& audit) {
  const bool sync = std::ranges::any_of(
      audit.today.nodes, [](const PlacedNode& n) { return n.traits.has_sync_minimum; });
  return sync ? "min-sync-replicas" : "min-replicas-to-write";
}

bool HasWriteRate(const Audit& audit) {
  return std::ranges::any_of(audit.today.shards,
                             [](const PlacedShard& shard) { return shard.write_bytes_per_s > 0u; });
}

std::string SlotShare(uint32_t slots) { return RoundedShare(slots, kSlots); }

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
      return "Do nothing";
    case Event::kRestart:
      return "Restart primary " + names;
    case Event::kFullRestart:
      return "Restart all nodes";
    case Event::kShardLoss:
      return "Lose a whole shard";
    case Event::kLossDuringOutage:
      return "Lose a primary in a network outage";
    case Event::kFullSync:
      return "Resync a replica of " + names;
    case Event::kLoss:
      break;
  }
  std::string noun(NameOf(group.level));
  if (group.cases.front().size() > 1) return "Lose " + noun + "s " + names;
  if (group.level == Level::kNode && group.today.primaries > 0) noun = "primary";
  if (group.level == Level::kNode && group.today.replicas > 0) noun = "replica";
  return "Lose " + noun + " " + names;
}

std::string ReasonOf(const Audit& audit, const Finding& finding) {
  if (!finding.today.lasting()) return "";
  switch (finding.event) {
    case Event::kNone:
      return "The cluster does not recover by itself";
    case Event::kRestart:
    case Event::kFullRestart:
      return RestartReason(audit, finding);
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

std::string HarmText(const Harm& harm) {
  if (harm.service_recovers) return SlotShare(harm.slots_unserved) + " until repair";
  if (harm.data_loss == DataLoss::kAll) return "all data lost";
  if (harm.slots_unserved > 0) return SlotShare(harm.slots_unserved) + " stay down";
  if (harm.data_loss == DataLoss::kSinceSnapshot) return "recent writes lost";
  if (harm.slots_read_only > 0) return SlotShare(harm.slots_read_only) + " refuse writes";
  if (harm.aborted_syncs > 0) return "endless syncs";
  if (harm.clients_stuck()) return "clients stay down";
  if (!harm.simulated && harm.slots_down > 0) return SlotShare(harm.slots_down) + " fail over";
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
  if (!harm.simulated) details.emplace_back("from the placement, not simulated");
  if (harm.slots_lost > 0) {
    details.push_back("no copy is left of " + SlotShare(harm.slots_lost) + " of the slots");
  }
  if (harm.slots_unserved == kSlots && harm.slots_stay_down < kSlots) {
    details.emplace_back("the whole cluster refuses requests");
  } else if (harm.slots_unserved == 0 && harm.slots_down < kSlots &&
             harm.cluster_down >= kNotableRefusal) {
    details.push_back("the whole cluster refuses requests for " + RoundedLength(harm.cluster_down));
  }
  if (harm.lost_writes > Duration{}) {
    const bool rate_known = HasWriteRate(audit);
    details.push_back("the last " + RoundedLength(harm.lost_writes) + " of acknowledged writes" +
                      (rate_known ? " (" + BytesText(harm.lost_bytes) + ")" : "") + " are lost");
  }
  if (harm.clients) details.push_back(ClientsText(audit, *harm.clients));
  return details;
}

}  // namespace gossamer::sim::audit
