// The part of PrimaryLink that decides whether a full sync may replace this node's data.
#include <optional>
#include <string>
#include <string_view>

#include "core/node/member/peer_status.h"
#include "core/node/replication/primary_link.h"

namespace gossamer::server {

DiscardReason PrimaryLink::ReasonToLeave() const {
  if (env_.member == nullptr || discards_.HasExportedAll()) return DiscardReason::kMigration;
  // A primary that leaves too closes the link a moment earlier, and passes through its own gate.
  constexpr Duration kMargin = Seconds(1);
  if (data_.now.mono >= down_since_ + kMargin) return DiscardReason::kNone;
  bool primary_lives = false;
  env_.member->Inspect([&](const ClusterNode& member) {
    const State& s = member.state();
    const NodeKey node = s.peers.Find(dialed_.name);
    if (!node.valid() || SeemsDown(s, node) || !s.peers.HasOutLink(node)) return;
    const bool same_process = s.peers.out_link_ms(node) < down_since_.us / 1000;
    const bool silent = s.peers.PingPending(node) &&
                        data_.now.mono.us / 1000 - s.peers.ping_sent_ms(node) > kMargin.ms();
    primary_lives = same_process && !silent;
  });
  return primary_lives ? DiscardReason::kSameHistory : DiscardReason::kNone;
}

DiscardReason PrimaryLink::ReasonToReplace() const {
  if (copies_) return DiscardReason::kSameHistory;
  if (full_sync_) return chosen_ == dialed_.name ? DiscardReason::kOperator : permit_;
  if (guard_ != nullptr && guard_->RecordCoversData()) return DiscardReason::kRecord;
  if (config_.cluster.data_check_timeout.us == 0) return DiscardReason::kOperator;
  return DiscardReason::kNone;
}

Loss PrimaryLink::LossBy(const ReplicationPosition& snapshot) const {
  if (full_sync_)
    return {.cause = "This node has joined another shard, and knows of no other copy of its data"};
  Lineage lineage = ParseLineage(session_->lineage());
  // The primary's data may have been replaced since it answered.
  if (!lineage.empty() && lineage.back().id != snapshot.id) lineage.clear();
  const bool told = !lineage.empty();
  lineage.push_back({snapshot.id, snapshot.offset});
  static constexpr char kLacks[] = "The primary lacks writes that this node has";
  if (const std::optional<int64_t> fork = ForkOffset(data_.log, lineage))
    return {.cause = kLacks, .fork = fork};
  if (IsSameHistory(data_.log.id(), snapshot.id)) {
    if (snapshot.offset < data_.log.last_write_end()) return {.cause = kLacks};
    // Otherwise each full sync from a primary that tells no lineage would leave a file.
    if (!told) return {.fork = data_.log.end()};
  }
  return {Loss::Kind::kPossible, "The primary's data may not include all of those of this node"};
}

ReceivedSnapshot::Verdict PrimaryLink::Judge(const ReplicationPosition& snapshot,
                                             ReceivedSnapshot::Contents contents) {
  using enum ReceivedSnapshot::Verdict;
  using enum ReceivedSnapshot::Contents;
  if (contents == kAccepted) return discards_.AwaitBackup() ? kReplace : kRefuse;
  const DiscardReason reason = ReasonToReplace();
  Loss loss = LossBy(snapshot);
  if (contents == kEmpty) loss.kind = Loss::Kind::kCertain;
  const bool in_doubt = reason == DiscardReason::kNone && loss.kind == Loss::Kind::kPossible &&
                        claim_ == "" && discards_.ProtectsData() && !discards_.holds_slots();
  if (in_doubt && contents == kNotCompared && config_.sync_load != SyncLoad::kFlushBeforeLoad)
    return kCompare;
  if (!MayReplaceData(reason, loss)) return kRefuse;
  const bool flushes = config_.sync_load == SyncLoad::kFlushBeforeLoad;
  return !flushes || discards_.AwaitBackup() ? kReplace : kRefuse;
}

void PrimaryLink::OnNewerData() {
  // Then the snapshot shows what is lost. In a synchronous shard the record would waive that.
  knows_fork_ = claim_ == "" && ForkOffset(data_.log, ParseLineage(session_->lineage()));
  if (knows_fork_) return;
  MayReplaceData(DiscardReason::kNone,
                 {.cause = "The primary restarted without writes that this replica has"});
}

// Either side may be the wrong one, so the data are saved even if a record covers them.
void PrimaryLink::OnOtherHistory() {
  static constexpr char kCause[] =
      "The primary has other writes than this replica at the same replication offset";
  log_.Warning({DataEventType::kHistoryDiffers, 1},
               std::string(kCause) + ", so a full sync follows (see runbook.md#two-copies-differ)");
  data_.primary.error = "its history differs from the primary's";
  differs_ = true;
  MayReplaceData(DiscardReason::kNone, {.cause = kCause});
}

bool PrimaryLink::MayReplaceData(DiscardReason reason, Loss loss) {
  if (claim_ != "") loss.kind = Loss::Kind::kAcknowledged;
  awaited_ = discards_.MayReplaceData(reason, loss) ? std::nullopt : std::optional(loss);
  return !awaits_backup();
}

std::string_view PrimaryLink::Capability() const {
  if (copies_) return kCopiesReplica;
  const bool checks = config_.cluster.data_check_timeout.us > 0;
  return checks && !knows_fork_ && discards_.ProtectsData() ? kSavesNewerData : "";
}

}  // namespace gossamer::server
