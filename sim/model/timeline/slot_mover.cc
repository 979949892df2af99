#include "sim/model/timeline/slot_mover.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "core/cluster/command/command.h"
#include "core/cluster/protocol/saves.h"

namespace gossamer::sim {
namespace {

constexpr Duration kMovePoll = Millis(100);
// What valkey-cli needs for an empty slot. SOURCE: tools/manual/simulator/model.md, "Data size".
constexpr Duration kSlotOverhead = Millis(10);
// An operator interrupts a tool that has hung for so long. The nodes wait for repl-timeout.
constexpr Duration kToolPatience = Seconds(5);
constexpr Duration kAtomicPatience = FullSync::kTimeout;

}  // namespace

SlotMover::SlotMover(SlotMove move, bool atomic, HostAccess* cluster, RefusalTexts* refusals)
    : move_(std::move(move)),
      atomic_(atomic),
      cluster_(cluster),
      refusals_(refusals),
      earlier_refusals_(refusals->size()),
      from_process_(cluster->HostOf(move_.from).incarnation),
      to_process_(cluster->HostOf(move_.to).incarnation),
      advanced_(cluster->now()) {}

bool SlotMover::CheckNodes() {
  for (const auto& [node, process] :
       {std::pair(move_.from, from_process_), std::pair(move_.to, to_process_)}) {
    const Host& host = cluster_->HostOf(node);
    if (host.incarnation != process) return Note(node, "has closed the connection");
    if (host.node == nullptr) return Note(node, "is not running");
    if (!host.node->state().i_am_primary()) return Note(node, "is a replica now");
  }
  return CheckVersions();
}

bool SlotMover::CheckVersions() {
  for (const NodeIndex node : {move_.from, move_.to}) {
    const Host& host = cluster_->HostOf(node);
    if (atomic_ && !IsValkey9OrLater(host.rules)) {
      return Note(node, std::string(host.rules.name) + " has no atomic slot migration");
    }
  }
  return true;
}

std::optional<NodeIndex> SlotMover::Silent() const {
  if (!cluster_->Answers(move_.from)) return move_.from;
  if (!cluster_->Answers(move_.to) || !cluster_->Reachable(move_.from, move_.to)) return move_.to;
  return std::nullopt;
}

bool SlotMover::SetSlot(NodeIndex node, const char* what, NodeIndex other) {
  const std::string slot = std::to_string(move_.slots[moved_]);
  return Note(node,
              cluster_->Command(node, {"SETSLOT", slot, what, cluster_->ContactOf(other).id}));
}

bool SlotMover::Begin() {
  begun_ = true;
  const auto slots = static_cast<uint32_t>(atomic_ ? move_.slots.size() : 1);
  left_ = kSlotOverhead + cluster_->data_size().MigrationTime(slots, atomic_,
                                                              cluster_->HostOf(move_.from).rules,
                                                              cluster_->HostOf(move_.to).rules);
  return atomic_ ||
         (SetSlot(move_.to, "IMPORTING", move_.from) && SetSlot(move_.from, "MIGRATING", move_.to));
}

bool SlotMover::AwaitsSave() const {
  const UnsavedClaim* const claim =
      UnsavedImport(cluster_->StateOf(move_.to), static_cast<Slot>(move_.slots[moved_]));
  return claim != nullptr && !claim->overdue;
}

bool SlotMover::Commit() {
  if (!atomic_) {
    if (!SetSlot(move_.to, "NODE", move_.to) || !SetSlot(move_.from, "NODE", move_.to))
      return false;
    ++moved_;
    begun_ = false;
    return true;
  }
  // The claim must be newer than the source's, whose epoch may still be on its way.
  const State& source = cluster_->StateOf(move_.from);
  if (cluster_->StateOf(move_.to).current_epoch < source.peers.facts(source.myself).config_epoch) {
    return true;
  }
  SlotSet slots;
  for (const int64_t slot : move_.slots) slots.set(static_cast<Slot>(slot));
  std::vector<std::string> words = {"SYNCSLOTS", "TAKE", cluster_->ContactOf(move_.from).id};
  for (const SlotRange range : slots.Ranges()) {
    words.insert(words.end(), {std::to_string(range.first), std::to_string(range.last)});
  }
  const std::string refused = cluster_->Command(move_.to, std::move(words));
  if (refused.empty()) moved_ = move_.slots.size();
  return refused.ends_with(kEpochRequested) || Note(move_.to, refused);
}

bool SlotMover::WatchKeys() {
  if (!std::exchange(begun_, true)) {
    // The nodes report all other errors themselves.
    if (!CheckVersions()) return false;
    if (atomic_) {
      cluster_->MigrateAtomically(move_.slots, move_.from, move_.to, refusals_);
    } else {
      cluster_->MigrateSlots(move_.slots, move_.from, move_.to, refusals_);
    }
  }
  if (cluster_->HostOf(move_.to).incarnation != to_process_) return CheckNodes();
  if (cluster_->HostOf(move_.to).node == nullptr) return refusals_->size() == earlier_refusals_;
  const State& target = cluster_->StateOf(move_.to);
  const SlotSet& owned = target.peers.facts(target.myself).slots->set();
  moved_ = static_cast<size_t>(std::ranges::count_if(
      move_.slots, [&](int64_t slot) { return owned.test(static_cast<Slot>(slot)); }));
  return !complete() && refusals_->size() == earlier_refusals_;
}

std::optional<Duration> SlotMover::Continue() {
  if (cluster_->has_keys()) return WatchKeys() ? std::optional(kMovePoll) : std::nullopt;
  if (!CheckNodes()) return std::nullopt;
  const std::optional<NodeIndex> silent = Silent();
  if (!silent) {
    if (begun_ && left_.us == 0 && AwaitsSave()) return kSlotOverhead;
    if (begun_ && left_.us == 0 && (!Commit() || complete())) return std::nullopt;
    if (!begun_ && !Begin()) return std::nullopt;
    if (left_.us > 0) {
      const Duration step = std::min(left_, kMovePoll);
      left_ = left_ - step;
      advanced_ = cluster_->now();
      return step;
    }
  }
  if (cluster_->now() - advanced_ < (atomic_ ? kAtomicPatience : kToolPatience)) return kMovePoll;
  Note(silent.value_or(move_.to), silent ? "does not answer" : "cannot claim the slots");
  return std::nullopt;
}

}  // namespace gossamer::sim
