#include "sim/check/nodes/data_tracker.h"

#include <algorithm>

#include "absl/strings/str_cat.h"

namespace gossamer::sim::traffic {
namespace {

// The replay of an append-only file replaces the beginning of its replication ID.
std::string_view StableId(std::string_view id) { return id.substr(id.size() / 2); }

uint64_t RemovalsOf(const DataState& data) {
  return data.stats.expired + data.stats.expired_fields + data.stats.evicted;
}

}  // namespace

class DataTracker::Process final : public Keyspace::Observer {
 public:
  // What the routing says of a tag's slot.
  struct SlotRole {
    bool owns = false;
    bool imports = false;
    std::string migrates_to;  // a node ID

    bool open() const { return imports || !migrates_to.empty(); }
  };

  Process(uint32_t index, uint64_t serial, const DataState* state, uint32_t tags)
      : node(index),
        number(serial),
        data(*state),
        dirty(size_t{tags} * kKeysPerTag, true),
        data_set(std::make_shared<const DataSet>(dirty.size(), kAbsent)),
        slots(tags) {}
  ~Process() = default;

  void BeforeChange(DatabaseId database, const Entry& entry) override {
    OnChange(database, entry.key());
  }
  void OnChange(DatabaseId /*database*/, std::string_view key) override {
    const std::optional<uint32_t> found = KeyNumber(key);
    if (found && *found < dirty.size()) dirty[*found] = any_dirty = true;
  }
  void OnChangeOfAll() override { dirty.assign(dirty.size(), any_dirty = true); }

  // Reads the keys that were touched. Returns whether one has changed.
  bool Read(const Keyspace& keys, Values* values) {
    if (!std::exchange(any_dirty, false)) return false;
    DataSet next = *data_set;
    for (uint32_t key = 0; key < dirty.size(); ++key) {
      if (dirty[key]) next[key] = values->Read(keys, key);
    }
    dirty.assign(dirty.size(), false);
    if (next == *data_set) return false;
    data_set = std::make_shared<const DataSet>(std::move(next));
    return true;
  }

  const uint32_t node;
  const uint64_t number;
  const DataState& data;
  std::vector<bool> dirty;  // by key
  bool any_dirty = true;
  // These are as of the last update.
  std::shared_ptr<const DataSet> data_set;
  Stream* stream = nullptr;
  int64_t offset = 0;
  uint64_t data_sets = 0;
  uint64_t removals = 0;
  uint64_t evictions = 0;
  uint32_t term = 0;
  std::shared_ptr<const Routing> routing;
  std::vector<SlotRole> slots;  // by tag
  // The term that it has followed last, and what a WAIT has confirmed of it.
  uint32_t followed = 0;
  int64_t followed_until = 0;
  int64_t confirmed = 0;
  const Operation* confirmed_by = nullptr;
  bool differs = false;  // from its primary, which has been reported
};

DataTracker::DataTracker(uint32_t tags, Machines* machines, KeyOrder* order, Verdicts* verdicts)
    : tags_(tags),
      machines_(*machines),
      order_(*order),
      verdicts_(*verdicts),
      processes_(machines->size()),
      disks_(machines->size(), DiskHistory(size_t{tags} * kKeysPerTag)),
      progress_(1) {}

DataTracker::~DataTracker() = default;

const DataState& DataTracker::data(uint32_t node) const { return processes_[node]->data; }

const std::shared_ptr<const DataSet>& DataTracker::data_set(uint32_t node) const {
  return processes_[node]->data_set;
}

Position DataTracker::position(uint32_t node) const {
  return {node, processes_[node]->term, processes_[node]->offset, disks_[node].last()};
}

// ---- Processes ----

void DataTracker::OnLoaded(uint32_t node, server::DataNode* data) {
  processes_[node] = std::make_unique<Process>(node, ++started_, &data->data(), tags_);
  Process& p = *processes_[node];
  data->Observe(&p);
  p.Read(p.data.keys, &values_);
  latest_time_ = std::max(latest_time_, Expiry{p.data.now.wall.ms()});
  disks_[node].Add({p.data_set});
  p.data_sets = p.data.data_sets;
  p.offset = p.data.log.end();
  Update(node, Cause::kOther);
}

void DataTracker::OnStop(uint32_t node) {
  if (processes_[node]->term != 0) BreakAllMigrations();
  processes_[node] = nullptr;
}

// ---- Data ----

void DataTracker::Update(uint32_t node, Cause cause) {
  Process& p = *processes_[node];
  latest_time_ = std::max(latest_time_, Expiry{p.data.now.wall.ms()});
  clock_skew_ms_ = std::max(clock_skew_ms_, latest_time_.unix_ms - p.data.now.wall.ms());
  const bool replaced = p.data_sets != p.data.data_sets;
  if (replaced) p.OnChangeOfAll();
  const std::shared_ptr<const DataSet> before = p.data_set;
  std::vector<bool> touched = p.any_dirty ? p.dirty : std::vector<bool>();
  const bool changed =
      p.Read(p.data.loading ? p.data.keys : machines_.process(node)->HeldKeys(), &values_);
  const bool evicted = std::exchange(p.evictions, p.data.stats.evicted) != p.data.stats.evicted;
  const bool removed = std::exchange(p.removals, RemovalsOf(p.data)) != RemovalsOf(p.data);
  Stream* const stream = FindStream(p.data.log.id());
  const bool follows = stream != nullptr && stream->process != p.number;
  // A replica is updated after each command of the stream.
  const bool atomic = follows || (cause == Cause::kMixedClient && !removed);
  if (atomic) touched.clear();
  std::optional<Step> step;
  // A key may be removed and then written with the value that it had.
  if (changed || (removed && !touched.empty())) {
    disks_[node].Add(step.emplace(Step{p.data_set, std::move(touched)}));
  }
  for (uint32_t key = 0; changed && p.term != 0 && key < before->size(); ++key) {
    const ValueId value = (*p.data_set)[key];
    if (value == (*before)[key]) continue;
    if (cause == Cause::kOperator || (evicted && value == kAbsent))
      order_.Add(Overwrite{key, value});
  }
  UpdateRole(&p);
  if (!follows) {
    // A restarted primary copies the data of its replica, and a candidate the end of another log.
    // Both fork the stream in the same turn.
    const ReplicationLog& log = p.data.log;
    Stream* const copied =
        log.former_end() - 1 == log.end() ? FindStream(log.former_id()) : nullptr;
    const bool took_tail = copied != nullptr && copied->process != p.number && !replaced &&
                           stream == nullptr && p.offset < log.end();
    if (copied != nullptr && (replaced || took_tail)) Follow(&p, copied);
    if (took_tail) p.offset = log.end();
    Extend(&p, took_tail ? p.data_set : before, took_tail ? std::nullopt : step);
  } else if (changed || replaced || stream != p.stream || p.offset != p.data.log.end()) {
    Follow(&p, stream);
  }
  p.data_sets = p.data.data_sets;
  p.offset = p.data.log.end();
}

DataTracker::Stream* DataTracker::FindStream(std::string_view id) {
  const auto found = streams_.find(StableId(id));
  return found == streams_.end() ? nullptr : &found->second;
}

void DataTracker::Extend(Process* process, const std::shared_ptr<const DataSet>& before,
                         const std::optional<Step>& step) {
  Process& p = *process;
  const ReplicationLog& log = p.data.log;
  p.stream = FindStream(log.id());
  if (p.stream == nullptr) {
    const Stream* const former = FindStream(log.former_id());
    p.stream = &streams_[std::string(StableId(log.id()))];
    // The same update may have changed the data after the fork.
    const bool forked = former != nullptr && p.data_sets == p.data.data_sets;
    const int64_t begin = forked ? p.offset : log.end();
    *p.stream = {former,
                 p.number,
                 p.node,
                 p.term,
                 begin,
                 begin,
                 {{begin, begin, {forked ? before : p.data_set}}}};
  }
  Stream& stream = *p.stream;
  if (step && !p.data.replica) stream.ranges.push_back({stream.end, log.end(), *step});
  stream.end = log.end();
  if (p.term != 0) stream.term = p.term;
}

std::optional<std::string> DataTracker::Compare(const DataSet& data, const Stream* stream,
                                                int64_t offset, Expiry now) const {
  while (stream != nullptr && offset < stream->ranges.front().end) stream = stream->former;
  if (stream == nullptr) return std::nullopt;
  const auto next = std::ranges::upper_bound(stream->ranges, offset, {}, &Stream::Range::end);
  const DataSet& expected = *std::prev(next)->step.after;
  const bool within = next != stream->ranges.end() && next->begin < offset;
  const std::optional<uint32_t> key =
      FindDifference(values_, data, expected, within ? &next->step : nullptr, now);
  if (!key) return "";
  return absl::StrCat("differs from node ", stream->node, " at offset ", offset, "; ",
                      KeyName(*key), " is ", values_.Shown(data[*key]), " instead of ",
                      values_.Shown(expected[*key]));
}

void DataTracker::Follow(Process* process, Stream* stream) {
  Process& p = *process;
  const int64_t offset = p.data.log.end();
  p.stream = stream;
  if (std::exchange(p.followed, stream->term) != stream->term) p.confirmed_by = nullptr;
  p.followed_until = offset;
  stream->replicated = std::max(stream->replicated, offset);
  // A replica leaves expiry to its primary, so its clock excuses nothing.
  const std::optional<std::string> difference = Compare(*p.data_set, stream, offset, {});
  if (!difference || !p.data.complete)
    return verdicts_.Exempt(Invariant::kReplicaData, now(), p.node, "incomplete or unknown data");
  int64_t& reached = ProgressOf(p.node, stream->term).offset;
  reached = std::max(reached, offset);
  const bool differed = std::exchange(p.differs, !difference->empty());
  if (!verdicts_.Judge(Invariant::kReplicaData, !p.differs) && !differed) {
    verdicts_.Report(Invariant::kReplicaData, now(), p.node,
                     absl::StrCat("node ", p.node, " ", *difference));
  }
}

// ---- Status ----

void DataTracker::CheckStatus(uint32_t node) {
  Process& p = *processes_[node];
  const AofState& aof = p.data.aof;
  const bool follows = p.stream->process != p.number;
  if (follows && aof.on) {
    int64_t& synced = ProgressOf(node, p.stream->term).synced;
    synced = std::max(synced, aof.synced);
  }
  const auto check = [&](bool holds, std::string_view what, int64_t offset) {
    if (verdicts_.Judge(Invariant::kSyncStatus, holds)) return;
    verdicts_.Report(Invariant::kSyncStatus, now(), node,
                     absl::StrCat("node ", node, " ", std::string(what), " ", offset));
  };
  if (p.data.primary.state == "connected") {
    check(follows && p.data.complete && p.offset <= p.stream->end,
          "says that its link is up, but does not have the data of a primary at offset", p.offset);
  }
  for (const ConnectedReplica& follower : p.data.followers) {
    if (!follower.online) continue;
    check(follower.acknowledged <= p.stream->replicated,
          "shows a replica at an offset that none has reached:", follower.acknowledged);
  }
  if (!p.data.complete && !p.data.primary.error.empty() && !std::exchange(p.differs, true)) {
    if (machines_.servers().error_rates(node).of_disk())
      return verdicts_.Exempt(Invariant::kReplicaData, now(), node, "disk error during a sync");
    verdicts_.Report(Invariant::kReplicaData, now(), node,
                     absl::StrCat("node ", node, " is out of sync; ", p.data.primary.error));
  }
}

int64_t DataTracker::CountCopies(const Position& position, bool synced) const {
  return std::ranges::count_if(progress_[position.term], [&](const auto& copy) {
    return (synced ? copy.second.synced : copy.second.offset) >= position.offset;
  });
}

void DataTracker::Confirm(const Position& position, const Operation* wait) {
  for (const std::unique_ptr<Process>& p : processes_) {
    if (p == nullptr || p->followed != position.term || p->followed_until < position.offset)
      continue;
    if (p->confirmed_by != nullptr && p->confirmed >= position.offset) continue;
    p->confirmed = position.offset;
    p->confirmed_by = wait;
  }
}

// ---- Roles and slots ----

void DataTracker::UpdateRole(Process* process) {
  Process& p = *process;
  const bool primary = !p.data.replica && !p.data.loading;
  if (p.term != 0 && !primary) {
    BreakAllMigrations();
    p.term = 0;
  }
  if (p.routing != p.data.routing) UpdateSlots(&p);
  if (p.term == 0 && primary) BeginTerm(&p);
}

void DataTracker::UpdateSlots(Process* process) {
  process->routing = process->data.routing;
  const Routing& routing = *process->routing;
  for (uint32_t tag = 0; tag < tags_; ++tag) {
    const Slot slot = SlotOfTag(tag);
    const auto target = routing.migrating.find(slot);
    Process::SlotRole role;
    role.owns = routing.owner[slot] != Routing::kNobody && routing.owner[slot] == routing.myself;
    role.imports = routing.importing.contains(slot);
    if (target != routing.migrating.end()) role.migrates_to = NodeIdOf(routing, target->second);
    const Process::SlotRole old = std::exchange(process->slots[tag], role);
    if (process->term == 0) continue;
    if ((role.owns && !old.owns) || (role.imports && !old.imports)) order_.Add(Handover{tag});
    const bool stops_import = old.imports && !role.imports && !role.owns;
    const bool stops_export =
        !old.migrates_to.empty() && role.migrates_to != old.migrates_to && role.owns;
    if (stops_import || stops_export) order_.Add(BrokenMigration{tag});
  }
}

void DataTracker::BeginTerm(Process* process) {
  Process& p = *process;
  p.term = static_cast<uint32_t>(progress_.size());
  progress_.emplace_back();
  for (uint32_t tag = 0; tag < tags_; ++tag) {
    order_.Add(NewTerm{tag, p.term, p.slots[tag].owns || p.slots[tag].imports});
  }
  BreakAllMigrations();
  const Operation* const wait = std::exchange(p.confirmed_by, nullptr);
  if (wait == nullptr) return;
  // repl-diskless-load flush-before-load drops the data, and only FORCE promotes such a replica.
  if (p.stream->process == p.number)
    return verdicts_.Exempt(Invariant::kConfirmedWrites, now(), p.node, "replica flushed its data");
  if (verdicts_.Judge(Invariant::kConfirmedWrites, p.offset >= p.confirmed)) return;
  verdicts_.Report(
      Invariant::kConfirmedWrites, now(), p.node,
      absl::StrCat("node ", p.node, " was promoted without a write that it had; it is at offset ",
                   p.offset, ", and ", wait->Text(), " confirmed ", p.confirmed));
}

void DataTracker::BreakMigrations(uint32_t node) {
  for (uint32_t tag = 0; tag < tags_; ++tag) {
    if (processes_[node]->slots[tag].open()) order_.Add(BrokenMigration{tag});
  }
}

void DataTracker::BreakAllMigrations() {
  for (uint32_t node = 0; node < processes_.size(); ++node) {
    if (running(node)) BreakMigrations(node);
  }
}

}  // namespace gossamer::sim::traffic
