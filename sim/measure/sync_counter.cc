#include "sim/measure/sync_counter.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/cluster/state/state.h"
#include "sim/text/text_format.h"

namespace gossamer::sim {
namespace {

// After a failover or a restart, even a replica without data needs a moment to connect.
constexpr Duration kReconnectTime = Seconds(3);

struct LiveMembers {
  bool primary = false;
  bool replica = false;
  bool single = false;  // the primary has no replica in sync
  bool unsynced_replica = false;
  bool stray = false;  // a node that began in this shard, and is now a primary without slots
};

std::map<int64_t, LiveMembers> LiveMembersByShard(const ClusterProbe& probe) {
  std::map<int64_t, LiveMembers> shards;
  std::vector<NodeIndex> owners;
  std::vector<bool> copied(probe.node_count());
  for (uint32_t i = 0; i < probe.node_count(); ++i) {
    const NodeIndex node{i};
    const State* const state = probe.live(node) ? probe.state(node) : nullptr;
    if (state == nullptr) continue;
    if (state->i_am_primary() && state->peers.slot_count(state->myself) > 0) {
      // A replaced primary of a group keeps its slots, in an older epoch.
      if (!probe.monitors() ||
          state->peers.facts(state->myself).config_epoch == state->current_epoch)
        owners.push_back(node);
    } else if (state->i_am_primary()) {
      shards[probe.shard(node)].stray = true;
    } else if (state->my_primary().valid()) {
      NodeIndex primary = probe.IndexOf(state->my_primary());
      if (primary == NodeIndex{}) primary = node;
      LiveMembers& members = shards[probe.shard(primary)];
      members.replica = true;
      members.unsynced_replica |= !probe.in_sync(node);
      if (probe.in_sync(node)) copied[primary.value] = true;
    }
  }
  // A replica that migrated and was promoted keeps its first shard's number, which then has two
  // owners.
  for (const NodeIndex owner : owners) {
    LiveMembers& members = shards[probe.shard(owner)];
    members.primary = true;
    members.single |= !copied[owner.value];
  }
  return shards;
}

}  // namespace

std::string SyncText(const SyncTotals& totals) {
  std::string text =
      absl::StrCat(Plural(totals.partial, "partial sync"), ", ", Plural(totals.full, "full sync"));
  if (totals.full > 0) {
    absl::StrAppend(&text, " (the longest took ", SecondsText(totals.longest_full), " s)");
  }
  if (totals.aborted > 0) {
    absl::StrAppend(&text, "; ", Plural(totals.aborted, "full sync"),
                    " exceeded the output buffer limit and started over");
  }
  if (totals.unsynced > 0) {
    absl::StrAppend(&text, "; ", Plural(totals.unsynced, "replica"), " not in sync at the end");
  }
  return text;
}

void SyncCounter::OnSyncEnd(Instant /*at*/, const SyncEnd& end) {
  switch (end.kind) {
    case SyncEnd::Kind::kPartial:
      ++totals_.partial;
      return;
    case SyncEnd::Kind::kFull:
      ++totals_.full;
      totals_.longest_full = std::max(totals_.longest_full, end.took);
      return;
    case SyncEnd::Kind::kAborted:
      ++totals_.aborted;
      return;
  }
}

uint64_t SyncCounter::CountUnsynced() const {
  uint64_t unsynced = 0;
  for (uint32_t i = 0; i < probe_->node_count(); ++i) {
    const NodeIndex node{i};
    if (probe_->live(node) && !probe_->epochs(node).is_primary && !probe_->in_sync(node))
      ++unsynced;
  }
  return unsynced;
}

void SyncCounter::OnSecond(Instant at) {
  const Duration elapsed = at - std::exchange(sampled_at_, at);
  copies_.single.clear();
  copies_.unsynced.clear();
  for (const auto& [shard, live] : LiveMembersByShard(*probe_)) {
    ShardHistory& history = shards_[shard];
    history.had_replica = history.had_replica || live.replica;
    const bool lacks_copy = history.had_replica && live.single;
    const bool unsynced = live.primary && (live.unsynced_replica || (lacks_copy && live.stray));
    history.unsynced_for = unsynced ? history.unsynced_for + elapsed : Duration{};
    if (!live.primary) continue;
    if (lacks_copy) history.single_time += elapsed;
    if (unsynced && history.unsynced_for < kReconnectTime) continue;
    if (unsynced) copies_.unsynced.push_back(shard);
    if (!live.single) continue;
    copies_.single.push_back(shard);
    copies_.single_time = std::max(copies_.single_time, history.single_time);
  }
}

void SyncCounter::OnEnd(Instant at) {
  totals_.unsynced = CountUnsynced();
  OnSecond(at);
}

}  // namespace gossamer::sim
