#include "sim/check/data/replica_checks.h"

#include <algorithm>
#include <map>

#include "absl/strings/str_cat.h"
#include "core/base/utf8.h"
#include "sim/check/data/guarantees.h"

namespace gossamer::sim::judge {
namespace {

constexpr char kPrimaryDown[] = "primary is down";

// Nodes that have moved find each other through those that have not.
bool MayHaveLostAddresses(const RunLog& log) {
  using enum LogEntry::Kind;
  if (log.Count({kNewAddress, kReusedAddress}, kNoNode, {}, kNever) <= 1) return false;
  size_t unmoved = 0;
  for (uint32_t node = 0; node < log.status().size(); ++node) {
    const auto moved = [node](const LogEntry& one) {
      return one.kind == kNewAddress && one.node == node;
    };
    if (log.status()[node].running && std::ranges::none_of(log.changes(), moved)) ++unmoved;
  }
  return unmoved * 2 <= log.status().size() || log.Count({kReusedAddress}, kNoNode, {}, kNever) > 0;
}

}  // namespace

std::string DifferenceText(std::string a, std::string b) {
  constexpr size_t kContextBytes = 40;
  constexpr size_t kShownBytes = 160;
  const auto common = static_cast<size_t>(std::ranges::mismatch(a, b).in1 - a.begin());
  for (std::string* text : {&a, &b}) {
    if (common > kShownBytes / 2) text->replace(0, common - kContextBytes, "...");
    if (text->size() > kShownBytes) text->replace(kShownBytes, std::string::npos, "...");
  }
  return EscapeBytes(a + " and " + b);
}

void ReplicaChecks::Compare(Instant at, std::span<const Sample> samples) {
  std::map<std::string_view, const Sample*> primaries;  // by replication ID
  for (const Sample& sample : samples) {
    if (sample.is_primary) primaries[sample.replication_id] = &sample;
    answered_.insert(sample.node);
    waiting_.erase(sample.node);
    if (sample.awaits_term) waiting_.insert(sample.node);
  }
  for (const Sample& replica : samples) {
    if (replica.is_primary || !primaries.contains(replica.replication_id)) continue;
    const Sample& primary = *primaries.at(replica.replication_id);
    CompareForks(at, primary, replica);
    if (!replica.link_up || primary.offset != replica.offset) continue;
    synced_.insert(replica.node);
    const size_t count = std::min({primary.digests.size(), replica.digests.size(), keys_.size()});
    if (count == 0 && !keys_.empty()) continue;
    if (const Fault* fault =
            log_.FindFault(primary.node, replica.node, at, at, {Fault::Kind::kDiverging})) {
      data_.CountCase(
          {kUnreplicatedChanges,
           fault->CauseAt(fault->sides[primary.node] != 0 ? primary.node : replica.node)});
      continue;
    }
    if (const LogEntry* damage = log_.FindAlteredData(replica.node, at)) {
      data_.CountCase({kAlteredFiles, damage->AsCause(at)});
      continue;
    }
    ++data_.judged;
    const auto key = static_cast<size_t>(
        std::ranges::mismatch(primary.digests, replica.digests).in1 - primary.digests.begin());
    if (key >= count || !diverged_.insert(replica.node).second) continue;
    const std::string values = describe_ ? ": " + DifferenceText(describe_(replica.node, key),
                                                                 describe_(primary.node, key))
                                         : "";
    data_.Report(
        at, replica.node,
        absl::StrCat("a replica differs from its primary at the same offset; node ", replica.node,
                     " and node ", primary.node, " have different values in ", keys_[key],
                     " at offset ", replica.offset, values));
  }
}

// Such a replica mostly reads from the middle of a command, and a full sync then hides the damage.
void ReplicaChecks::CompareForks(Instant at, const Sample& primary, const Sample& replica) {
  if (primary.fork_offset <= 0 || primary.previous_id != replica.previous_id) return;
  ++data_.judged;
  if (replica.fork_offset <= primary.fork_offset || !diverged_.insert(replica.node).second) return;
  data_.Report(
      at, replica.node,
      absl::StrCat("a partial sync has kept writes that the primary never had; node ", replica.node,
                   " followed the previous stream to offset ", replica.fork_offset, ", and node ",
                   primary.node, " only to ", primary.fork_offset));
}

void ReplicaChecks::BeginCalm(Instant at, Connections open) {
  calm_at_ = at;
  connections_ = std::move(open);
  synced_.clear();
  answered_.clear();
}

bool ReplicaChecks::Lags(uint32_t node) const {
  return log_.status()[node].running && !log_.status()[node].is_primary && !synced_.contains(node);
}

bool ReplicaChecks::IsIdle(uint32_t replica) const {
  return answered_.contains(replica) &&
         !connections_.contains({replica, log_.status()[replica].primary});
}

Exemption ReplicaChecks::WhyMayLag(uint32_t replica, Progress expected) const {
  using enum Hazard;
  using enum Fault::Kind;
  using enum LogEntry::Kind;
  const uint32_t primary = log_.status()[replica].primary;
  if (primary == kNoNode) return {kPrimaryDown, {replica, calm_at_, kNever, "knew no primary"}};
  if (!log_.status()[primary].running || waiting_.contains(primary)) {
    return {kPrimaryDown,
            {primary, log_.status()[primary].changed_at, kNever,
             waiting_.contains(primary) ? "had no term" : "was not running"}};
  }
  const Instant healed_by = calm_at_ + kLongestAftereffect;
  if (const Fault* fault =
          log_.FindFault(replica, primary, healed_by, kNever, {kStopped, kSlowed, kDisk, kLocked}))
    return {"fault cannot be healed",
            fault->CauseAt(fault->sides[primary] != 0 ? primary : replica)};
  for (const Fault& fault : log_.faults()) {
    if (fault.of_links() && fault.Affects(replica, primary) && fault.until != kNever &&
        fault.until > healed_by)
      return {"a slow link has not delivered its backlog", fault.CauseAt(replica)};
  }
  for (const uint32_t shard : {log_.status()[primary].shard, log_.ShardAt(primary, {})}) {
    if (const LogEntry* lost = log_.LostMember(shard))
      return {"node replaced", lost->AsCause(kNever)};
  }
  if (MayHaveLostAddresses(log_)) {
    return {"nodes may have lost each other's addresses",
            log_.FindChange({kNewAddress, kReusedAddress}, kNoNode, {}, kNever)->AsCause(kNever)};
  }
  if (Exemption hazard = hazards_.FindForNode({kReset, kPrimaryForgotten, kCorruptMessage},
                                              HazardLog::kAnyNode, {}, kNever))
    return hazard;
  if (answered_.contains(replica) && !answered_.contains(primary))
    return {"offset of the primary not known", {primary, calm_at_, kNever, "answered no probe"}};
  if (expected.slow_machines != nullptr)
    return {kUnreliable, {.from = {}, .event = expected.slow_machines}};
  for (const uint32_t node : {replica, primary}) {
    const ExemptionCause* const limit = log_.limits().Find(node, calm_at_, kNever);
    if (limit != nullptr && !(expected.connects && IsIdle(replica))) return {kUnreliable, *limit};
  }
  return {};
}

std::set<uint32_t> ReplicaChecks::LaggingShards(Progress expected) const {
  std::set<uint32_t> shards;
  for (uint32_t node = 0; node < log_.status().size(); ++node) {
    if (Lags(node) && !WhyMayLag(node, expected)) shards.insert(log_.status()[node].shard);
  }
  return shards;
}

InvariantVerdict ReplicaChecks::JudgeProgress(Instant at, Progress expected,
                                              const Exemption& exemption) const {
  InvariantVerdict verdict{Invariant::kReplicaProgress};
  verdict.judged = synced_.size();
  for (uint32_t node = 0; node < log_.status().size(); ++node) {
    if (!Lags(node)) continue;
    Exemption reason = WhyMayLag(node, expected);
    if (!reason) reason = exemption;
    verdict.CountCase(reason);
    if (reason) continue;
    verdict.Report(
        at, node,
        absl::StrCat("a replica does not get in sync after all faults have ended; node ", node,
                     log_.status()[node].link_up ? " stays behind node " : " has no link to node ",
                     log_.status()[node].primary));
  }
  return verdict;
}

InvariantVerdict ReplicaChecks::JudgeSyncs(Instant at) const {
  InvariantVerdict verdict{Invariant::kOperationsFinish};
  verdict.judged = synced_.size();
  for (uint32_t node = 0; node < log_.status().size(); ++node) {
    if (!Lags(node) || WhyMayLag(node, {}).reason == kPrimaryDown) continue;
    ++verdict.judged;
    verdict.Report(at, node,
                   absl::StrCat("a sync has not finished; node ", node, " is behind node ",
                                log_.status()[node].primary, " after all faults have ended"));
  }
  return verdict;
}

}  // namespace gossamer::sim::judge
