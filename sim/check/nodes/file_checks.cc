#include "sim/check/nodes/file_checks.h"

#include <algorithm>
#include <array>
#include <bit>
#include <memory>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/storage/storage_options.h"

namespace gossamer::sim::traffic {
namespace {

using Promise = DiskHistory::Promise;

constexpr std::array kAllPromises = {Promise::kSaved, Promise::kWritten, Promise::kSynced};

constexpr size_t IndexOf(Promise promise) { return static_cast<size_t>(promise); }

// Says whether the disk has had a change that could keep a promise about data of `before`.
bool HasChanged(Promise promise, const SimulatedStorage::Counts& before,
                const SimulatedStorage::Counts& after) {
  if (after.replacements != before.replacements) return true;
  if (promise == Promise::kSaved || after.appends == before.appends) return false;
  return promise == Promise::kWritten || after.syncs != before.syncs;
}

DataSet ReadDataSet(const Keyspace& keys, uint32_t count, DataTracker* tracker) {
  DataSet data(count);
  for (uint32_t key = 0; key < count; ++key) data[key] = tracker->values().Read(keys, key);
  return data;
}

}  // namespace

FileChecks::FileChecks(uint32_t tags, Machines* machines, DataTracker* tracker, Verdicts* verdicts)
    : keys_(tags * kKeysPerTag),
      machines_(*machines),
      tracker_(*tracker),
      verdicts_(*verdicts),
      nodes_(machines->size()) {}

// ---- Promises ----

void FileChecks::NoteStep(uint32_t node) {
  Node& n = nodes_[node];
  const DataState& data = tracker_.data(node);
  Mark mark = {tracker_.disk(node).last(), data.log.end(), data.stats.changes,
               machines_.files(node).counts()};
  const Mark last = std::exchange(n.last, mark);
  // A synchronous replica writes its file before it acknowledges, so before the step is noted here.
  if (data.commit.enabled() && data.replica) mark.disk = last.disk;
  const bool replaced = std::exchange(n.data_sets, data.data_sets) != data.data_sets;
  // Offsets of the old data mean nothing for the new ones.
  if (replaced || !data.aof.on) n.pending[IndexOf(Promise::kSynced)].clear();
  if (!replaced && mark.step == last.step) return;
  if (data.aof.on) n.pending[IndexOf(Promise::kSynced)].push_back(mark);
  if (data.aof.on && !data.replica) n.pending[IndexOf(Promise::kWritten)].push_back(mark);
  // An eviction does not count as a change, so the status promises nothing about it.
  const bool counted = replaced || mark.changes != last.changes;
  if (counted && data.complete) n.pending[IndexOf(Promise::kSaved)].push_back(mark);
}

void FileChecks::CheckStatus(uint32_t node) {
  const DataState& data = tracker_.data(node);
  const auto promise_while = [&](Promise promise, const char* why, auto covers) {
    const std::deque<Mark>& pending = nodes_[node].pending[IndexOf(promise)];
    const auto end = std::ranges::find_if_not(pending, covers);
    if (end == pending.begin()) return;
    Promised(node, promise, std::prev(end)->step, why + InstantText(now()));
  };
  promise_while(Promise::kSynced, "an fsync that ended at ",
                [&data](const Mark& mark) { return mark.offset <= data.aof.synced; });
  promise_while(Promise::kSaved, "rdb_changes_since_last_save at ",
                [&data](const Mark& mark) { return mark.changes <= data.save.changes_saved; });
  CheckSlots(node);
}

void FileChecks::Promised(uint32_t node, Promise promise, size_t step, const std::string& why) {
  Node& n = nodes_[node];
  std::deque<Mark>& pending = n.pending[IndexOf(promise)];
  bool unexplained = false;
  for (; !pending.empty() && pending.front().step <= step; pending.pop_front()) {
    unexplained = !HasChanged(promise, pending.front().disk, machines_.files(node).counts());
  }
  if (promise == Promise::kSaved && machines_.process(node)->config().deletes_sync_files) return;
  tracker_.disk(node).Promised(promise, step, why);
  const bool from_start = std::has_single_bit(++n.promises[IndexOf(promise)]);
  if (from_start) n.trials[IndexOf(promise)] = nullptr;
  if (from_start || unexplained) n.due[IndexOf(promise)] = true;
}

void FileChecks::OnStop(uint32_t node, bool orderly) {
  const DataState& data = tracker_.data(node);
  // Evictions and expirations do not count as changes, and SHUTDOWN NOSAVE leaves them unsaved.
  const std::deque<Mark>& changes = nodes_[node].pending[IndexOf(Promise::kSaved)];
  const bool saved =
      data.save.count != 0 && data.save.changes_saved == data.stats.changes && !changes.empty();
  if (orderly && saved && data.complete && !machines_.process(node)->config().save_points.empty()) {
    Promised(node, Promise::kSaved, changes.back().step, "its shutdown at " + InstantText(now()));
  }
  TryRestart(node);
  // The node's disk may be replaced before it starts again.
  nodes_[node].trials = {};
}

// ---- Loaded data ----

uint64_t FileChecks::VersionOf(uint32_t node, Promise promise) const {
  const StorageOptions& options = machines_.process(node)->config();
  const std::string manifest = options.aof_directory + "/" + options.aof_name + ".manifest";
  return machines_.files(node).VersionOf(
      promise == Promise::kSaved ? DumpPath(options) : StoredPath(options, manifest));
}

bool FileChecks::Judge(uint32_t node, const std::string& what, const std::string& wrong) {
  if (verdicts_.Judge(Invariant::kRestoredData, wrong.empty())) return true;
  verdicts_.Report(Invariant::kRestoredData, now(), node, absl::StrCat(what, " ", wrong));
  return false;
}

std::string FileChecks::Inspect(uint32_t node, Promise promise, const DataState& loaded,
                                const std::string& id, int64_t offset) {
  const DataSet data = ReadDataSet(loaded.keys, keys_, &tracker_);
  const Expiry time = std::max(tracker_.latest_time(), Expiry{loaded.now.wall.ms()});
  std::string wrong = tracker_.disk(node).Check(tracker_.values(), data, promise, time);
  // A damaged file stays as it is until the node has replaced it.
  if (nodes_[node].mixed_data == data) return wrong;
  // Such a file has to hold the data of the replication stream at its position.
  const auto unloaded = unloaded_.find({node, promise});
  const bool is_of_primary =
      unloaded != unloaded_.end() && unloaded->second == VersionOf(node, promise);
  if (!wrong.empty() && !is_of_primary) return wrong;
  return tracker_.Compare(data, id, offset, time).value_or(wrong);
}

void FileChecks::OnChangedFiles(uint32_t node, const FileChanges& changes) {
  DiskHistory& disk = tracker_.disk(node);
  const auto conf = changes.files.find(kNodesConfName);
  if (conf != changes.files.end() && conf->second.value_or("").empty()) disk.Erase();
  if (changes.has_data) disk.Restore(tracker_.disk(changes.source.value_or(node)));
  if (changes.mixes_data) with_mixed_data_.insert(node);
}

void FileChecks::OnLoaded(uint32_t node, const DataState& data) {
  Node& n = nodes_[node] = {};
  // The tracker adds a step for the loaded data.
  n.last.step = tracker_.disk(node).last() + 1;
  n.data_sets = data.data_sets;
  n.replacements = machines_.files(node).counts().replacements;
  n.rdb_version = VersionOf(node, Promise::kSaved);
  if (data.has_damaged_files) {
    for (const Promise promise : kAllPromises)
      n.damaged[IndexOf(promise)] = VersionOf(node, promise);
  }
  if (with_mixed_data_.erase(node) != 0) n.mixed_data = ReadDataSet(data.keys, keys_, &tracker_);
  if (now() == Instant{} || n.mixed_data) return;
  const bool from_aof = machines_.process(node)->config().append_only;
  Judge(node,
        absl::StrCat("node ", node, " has loaded ", from_aof ? "an append-only" : "an RDB",
                     " file that"),
        Inspect(node, from_aof ? Promise::kWritten : Promise::kSaved, data,
                std::string(data.log.former_id()), data.log.former_end() - 1));
}

void FileChecks::TryRestart(uint32_t node) {
  constexpr std::array<const char*, DiskHistory::kPromises> kWhat = {
      "the RDB file", "after a crash, the append-only file",
      "after a power loss, the append-only file"};
  Node& n = nodes_[node];
  const uint64_t replacements = machines_.files(node).counts().replacements;
  const uint64_t replaced = replacements - std::exchange(n.replacements, replacements);
  const DataState& live = tracker_.data(node);
  const bool may_not_load = live.replica && machines_.servers().error_rates(node).of_disk();
  // The snapshot of a full sync becomes the base before it is loaded.
  if (may_not_load && !live.complete) {
    for (const Promise promise : {Promise::kWritten, Promise::kSynced})
      unloaded_[{node, promise}] = VersionOf(node, promise);
  }
  if (replaced != 0) {
    const uint64_t rdb = VersionOf(node, Promise::kSaved);
    const uint64_t of_rdb = std::exchange(n.rdb_version, rdb) != rdb ? 1 : 0;
    if (of_rdb != 0) n.due[IndexOf(Promise::kSaved)] = true;
    if (of_rdb != 0 && may_not_load) unloaded_[{node, Promise::kSaved}] = rdb;
    if (replaced > of_rdb)
      n.due[IndexOf(Promise::kWritten)] = n.due[IndexOf(Promise::kSynced)] = true;
  }
  bool tried_crash = false;
  for (const Promise promise : kAllPromises) {
    const bool due = std::exchange(n.due[IndexOf(promise)], false);
    // Where all is synced, a power loss leaves what a crash does.
    if (promise == Promise::kSynced && tried_crash && machines_.files(node).synced()) continue;
    tried_crash = due && promise == Promise::kWritten;
    if (!due || n.failed || (promise != Promise::kSaved && !live.aof.on)) continue;
    // Damaged files stay in place until the node has written new ones.
    if (n.damaged[IndexOf(promise)] == VersionOf(node, promise)) continue;
    n.failed = !Judge(node, absl::StrCat(kWhat[IndexOf(promise)], " of node ", node),
                      TryFiles(node, promise));
  }
}

std::string FileChecks::TryFiles(uint32_t node, Promise promise) {
  std::unique_ptr<TrialLoad>& trial = nodes_[node].trials[IndexOf(promise)];
  const auto inspect = [&] {
    if (!trial->status().ok()) return absl::StrCat("cannot be loaded; ", trial->status().message());
    const StoredPosition position = trial->position();
    return Inspect(node, promise, trial->data(), position.id, position.offset);
  };
  const DataState& live = tracker_.data(node);
  // Only a load from the start, which is what a restart does, can lead to a report.
  if (trial != nullptr && trial->CatchUp(live.now) && inspect().empty()) return "";
  trial = std::make_unique<TrialLoad>(&machines_.files(node), machines_.process(node)->config(),
                                      live, promise);
  return inspect();
}

namespace {

bool IsSibling(const ClusterNode* member, const std::string& id) {
  const std::optional<NodeName> name = NodeName::Parse(id);
  if (member == nullptr || !name) return false;
  const State& s = member->state();
  const NodeKey other = s.peers.Find(*name);
  return other.valid() && s.SameShard(other, s.myself);
}

}  // namespace

// SCAN and DBSIZE would show such keys, and they would come back to life with their slot.
void FileChecks::CheckSlots(uint32_t node) {
  const DataState& data = tracker_.data(node);
  if (data.loading || data.unchecked_position || data.writes_paused()) return;
  // With synchronous replication only the shard's record deletes keys, and that takes a term.
  if (data.commit.holds() && !data.commit.serving()) return;
  if (machines_.process(node)->data().holds_lost_slots()) return;
  if (std::exchange(nodes_[node].slots_checked, true) || data.replica) return;
  const Routing& routing = *data.routing;
  // Such a node serves no key, and keeps those of slots that had no owner in its nodes.conf.
  if (!OwnsSlots(routing)) return;
  for (uint32_t key = 0; key < keys_; ++key) {
    const Slot slot = SlotOfTag(TagOf(key));
    const uint16_t owner = routing.owner[slot];
    if (owner == Routing::kNobody || owner == routing.myself || routing.importing.contains(slot) ||
        data.keys.hidden(slot) || data.commit.reserved.test(slot) ||
        (*tracker_.data_set(node))[key] == kAbsent) {
      continue;
    }
    // The holder of a term takes these back from its sibling, and their keys are acknowledged.
    const ClusterNode* const member = machines_.servers().node(node);
    if (data.commit.serving() && IsSibling(member, NodeIdOf(routing, owner))) continue;
    Judge(node, absl::StrCat("node ", node),
          "has started with a key of another node's slot; it is " + KeyName(key));
    return;
  }
}

}  // namespace gossamer::sim::traffic
