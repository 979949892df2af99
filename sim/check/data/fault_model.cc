#include "sim/check/data/fault_model.h"

#include <algorithm>
#include <optional>
#include <span>
#include <string>

#include "absl/strings/str_cat.h"
#include "core/base/check.h"
#include "sim/check/data/in_sync_copies.h"

namespace gossamer::sim::judge {
namespace {

HazardLog::Entry HazardOf(Hazard kind, const LogEntry& damage, const SlotSet& slots) {
  return {kind, damage.node, damage.at, damage.at, slots, damage.damage->text};
}

// Returns why a synchronous shard need not survive the damage to one of its members.
std::optional<HazardLog::Entry> WhyNotCovered(const RunLog& log, const InSyncCopies& copies,
                                              const LogEntry& damage) {
  const SlotSet slots = log.SlotsOf(damage.status.shard);
  const Instant stopped_at = copies.StopBefore(damage);
  const auto explained = [&](Hazard kind, const ExemptionCause& other) {
    HazardLog::Entry entry = HazardOf(kind, damage, slots);
    absl::StrAppend(&entry.event, "; ", CauseText(other));
    return entry;
  };
  if (damage.damage->sync_conf && damage.damage->saved_mode &&
      !log.settings().AtNextStart(damage.node, damage.at).sync_replication)
    return HazardOf(Hazard::kModeForgotten, damage, slots);
  if (const auto alone = copies.WhyMayBeAlone(damage.node, stopped_at))
    return explained(Hazard::kOnlyCopyDamaged, *alone);
  const Instant repaired_at = copies.RepairedAt(damage.at);
  for (const LogEntry& other : log.changes()) {
    if (other.node == damage.node || other.status.shard != damage.status.shard ||
        other.at > repaired_at || !copies.DestroysCopy(other) ||
        copies.RepairedAt(other.at) <= stopped_at)
      continue;
    if (other.at <= damage.at) return explained(Hazard::kTwoCopiesDamaged, other.AsCause(other.at));
    const std::string event =
        absl::StrCat(other.AsCause(other.at).event, "; ", CauseText(damage.AsCause(damage.at)));
    return HazardLog::Entry{
        Hazard::kTwoCopiesDamaged, other.node, other.at, other.at, slots, event};
  }
  if (const auto silence = copies.WhyMayServeAlone(damage.node, damage.at))
    return explained(Hazard::kIntactCopyLate, *silence);
  return std::nullopt;
}

// Any node may be a witness of the other shards. A record that has never changed cannot be old.
void AddForgetfulWitness(const RunLog& log, const InSyncCopies& copies, const LogEntry& damage,
                         HazardLog* hazards) {
  SlotSet slots;
  for (uint32_t node = 0; node < log.status().size(); ++node) {
    const uint32_t shard = log.ShardAt(node, damage.at);
    if (shard != damage.status.shard && copies.LastDisturbance(node, damage.at))
      slots |= log.SlotsOf(shard);
  }
  if (slots.empty()) return;
  HazardLog::Entry entry = HazardOf(Hazard::kWitnessRolledBack, damage, slots);
  entry.until = copies.RepairedAt(damage.at);
  hazards->Add(entry);
}

}  // namespace

HazardLog ApplyFaultModel(const RunLog& log, const Guarantees& guarantees, HazardLog observed) {
  const InSyncCopies copies(log, guarantees);
  for (const LogEntry& entry : log.changes()) {
    if (entry.kind != LogEntry::Kind::kFilesDamaged) continue;
    GOSSAMER_CHECK(entry.damage != nullptr);
    const DamagedFiles& files = *entry.damage;
    // Gossamer's checksums turn a flipped bit into a file that is lost from there on.
    const bool detected = files.kind == FileDamage::Kind::kFlipBit && entry.status.is_gossamer;
    if (files.data && files.is_altered() && !detected)
      observed.Add(HazardOf(Hazard::kAlteredData, entry, log.SlotsOf(entry.status.shard)));
    // Every server notices that a state file is missing or incomplete.
    if (!guarantees.may_be_synchronous || !(files.data || files.may_mislead())) continue;
    if (const auto hazard = WhyNotCovered(log, copies, entry)) observed.Add(*hazard);
    if (files.sync_conf && files.may_mislead() && !detected)
      AddForgetfulWitness(log, copies, entry, &observed);
  }
  return observed;
}

bool IsInsideFaultModel(const HazardLog& hazards, const Guarantees& guarantees) {
  return std::ranges::none_of(hazards.entries(), [&guarantees](const HazardLog::Entry& entry) {
    return !entry.slots.empty() &&
           ((guarantees.may_be_synchronous &&
             std::ranges::count(kOutsideSynchronousModel, entry.kind) > 0) ||
            (!guarantees.synchronous &&
             std::ranges::count(kOutsideAsynchronousModel, entry.kind) > 0));
  });
}

}  // namespace gossamer::sim::judge
