#include "sim/model/host/replication.h"

#include <algorithm>
#include <utility>

namespace gossamer::sim {

ReplicationModel::ReplicationModel(const ReplicationSpec& spec, size_t nodes,
                                   std::function<bool(uint32_t, uint32_t)> reachable,
                                   const DataSize& size)
    : spec_(spec),
      reachable_(std::move(reachable)),
      rows_(nodes, Row(spec)),
      size_(size),
      full_syncs_(size.spec() ? nodes : 0) {
  const uint64_t link = size.LinkBytesPerSecond();
  if (link < spec.write_bytes_per_s) slow_link_bytes_per_s_ = link;
}

// ---- Streams ----

StreamLength ReplicationModel::Length(const Row& row, Instant now) const {
  return row.running && row.source == kNone ? row.stream.At(now) : row.held;
}

// Returns what would have arrived over a link of unlimited speed.
StreamLength ReplicationModel::Sent(const Row& replica, Instant now) const {
  return Length(rows_[replica.source], now - spec_.lag);
}

// Returns what has arrived over a link that is up.
StreamLength ReplicationModel::Received(const Row& replica, Instant now) const {
  StreamLength length = Sent(replica, now);
  if (slow_link_bytes_per_s_ == 0) return length;
  const int64_t carried = BytesIn(now - replica.fresh, slow_link_bytes_per_s_);
  length.written = std::min(length.written, replica.held.written + carried);
  return length;
}

bool ReplicationModel::Overflows(Row* replica, Instant now) {
  const std::optional<DataSpec>& data = size_.spec();
  if (!data) return false;
  const int64_t waiting = Sent(*replica, now).written - replica->held.written;
  // A fast link drains the buffer at once, so the soft limit does not apply.
  if (slow_link_bytes_per_s_ == 0) return ExceedsLimit(waiting, data->hard_limit_bytes, *data);
  replica->outrun = replica->buffer.Overflows(now, waiting, *data);
  return replica->outrun;
}

// Makes the length of this moment the one that the node has, whatever becomes of its source.
void ReplicationModel::Settle(Row* row, Instant now) {
  if (row->source == kNone) {
    row->held = Length(*row, now);
  } else if (row->link == Link::kUp) {
    row->held = Received(*row, now);
    row->branch = rows_[row->source].branch;
    row->fresh = now;
  }
}

// Takes what has arrived over a link that is up. The primary closes a link on which too much waits.
void ReplicationModel::Receive(uint32_t node, Instant now) {
  Row& row = rows_[node];
  if (Overflows(&row, now)) {
    SetLink(&row, Link::kDown, now);
    row.lost = true;
    row.fresh = now;
  } else {
    Settle(&row, now);
  }
}

void ReplicationModel::Settle(Instant now) {
  for (uint32_t i = 0; i < rows_.size(); ++i) {
    Row& row = rows_[i];
    if (row.link == Link::kUp && reachable_(i, row.source)) Receive(i, now);
  }
}

void ReplicationModel::SetFeed(Row* row, Instant now) {
  if (!row->running || row->source != kNone) return;
  const PrimaryStream::Feed feed{row->serving && !row->paused && written(),
                                 row->followers > 0 && !row->paused};
  const bool stands = row->writes_paused_until > now;
  row->stream.SetFeed(stands ? PrimaryStream::Feed{} : feed, now, feed, row->writes_paused_until);
}

void ReplicationModel::SetLink(Row* replica, Link link, Instant now) {
  const bool was_there = replica->link != Link::kDown;
  const bool is_there = link != Link::kDown;
  replica->link = link;
  if (was_there == is_there) return;
  Row& source = rows_[replica->source];
  if (is_there) {
    ++source.followers;
  } else {
    --source.followers;
  }
  SetFeed(&source, now);
}

// ---- What nodes ask and tell ----

DataFacts ReplicationModel::Facts(uint32_t node, Instant now) {
  Row& row = rows_[node];
  if (row.link == Link::kUp) {
    if (reachable_(node, row.source)) {
      Receive(node, now);
    } else if (now - row.fresh > kTimeout) {
      SetLink(&row, Link::kDown, now);
      row.lost = true;
      row.fresh = now;
    }
  }
  if (row.half_open && now - row.fresh > kTimeout) NoticeLinkLoss(node, now);
  const StreamLength length = Length(row, now);
  DataFacts facts;
  // What it has is another shard's until the new primary's data are there.
  const bool foreign = row.source != kNone && row.full_sync && row.link != Link::kUp;
  facts.repl_offset = foreign ? 0 : length.offset();
  facts.has_keys = written() && length.written > 0;
  facts.writes_paused = row.writes_paused_until > now;
  if (row.source == kNone) return facts;
  facts.has_keys = facts.has_keys || (assumes_keys_ && !row.emptied);
  facts.link_up = row.link == Link::kUp || row.half_open;
  facts.data_fresh = row.fresh;
  return facts;
}

void ReplicationModel::Begin(uint32_t node, uint32_t source, int64_t offset, Instant now) {
  Row& row = rows_[node];
  row.running = true;
  row.source = source;
  row.held = {offset, 0};
  if (source == kNone) {
    row.branch = NewRoot();
    branches_[row.branch].from = offset;
    row.led = true;
    row.stream.Begin(row.held, now);
    return;
  }
  row.branch = rows_[source].branch;
  row.fresh = now;
  SetLink(&row, Link::kUp, now);
}

void ReplicationModel::BreakLink(uint32_t node, Duration down_for, int64_t offset, Instant now) {
  Row& row = rows_[node];
  row.broken = true;
  if (row.source == kNone) return;
  SetLink(&row, Link::kDown, now);
  row.held = {offset, 0};
  row.fresh = std::min(row.fresh, now - down_for);
  if (down_for != kEndless) return;
  row.fresh = {kLongAgo};
  row.branch = NewRoot();
  row.emptied = true;
}

void ReplicationModel::SetServing(uint32_t node, bool serving, Instant now) {
  if (rows_[node].serving == serving) return;
  rows_[node].serving = serving;
  SetFeed(&rows_[node], now);
}

void ReplicationModel::SetPaused(uint32_t node, bool paused, Instant now) {
  Settle(now);
  rows_[node].paused = paused;
  SetFeed(&rows_[node], now);
}

uint32_t ReplicationModel::Leave(uint32_t node, Instant now) {
  Row& row = rows_[node];
  if (row.source == kNone) return kNone;
  NoticeLinkLoss(node, now);
  if (row.link == Link::kUp && reachable_(node, row.source)) Settle(&row, now);
  SetLink(&row, Link::kDown, now);
  const uint32_t replaced = std::exchange(row.source, kNone);
  branches_.push_back({row.branch, row.held.written});
  row.branch = static_cast<uint32_t>(branches_.size() - 1);
  row.stream.Begin(row.held, now);
  row.writes_paused_until = now;
  row.fresh = {kLongAgo};
  row.foreign = false;
  row.led = true;
  row.successor = kNone;
  row.told_lost = 0;
  ++row.attempt;
  SetFeed(&row, now);
  return replaced;
}

void ReplicationModel::Promote(uint32_t node, Instant now) {
  const uint32_t replaced = Leave(node, now);
  if (replaced >= kUnknown || rows_[replaced].source != kNone) return;
  // A primary that is alive goes on taking writes until it hears of its successor, or dies.
  rows_[replaced].successor = node;
  if (!rows_[replaced].running) Lose(replaced, node, /*replaced=*/true, now);
}

// The node is about to hold another shard's data, which say nothing about what it had inherited.
void ReplicationModel::SettleWithPredecessors(uint32_t node, Instant now) {
  for (uint32_t i = 0; i < rows_.size(); ++i) {
    if (rows_[i].source != kNone || rows_[i].successor != node) continue;
    Lose(i, node, /*replaced=*/true, now);
    rows_[i].successor = kNone;
  }
}

Instant ReplicationModel::Follow(uint32_t node, uint32_t source, bool full_sync, Instant now) {
  Row& row = rows_[node];
  NoticeLinkLoss(node, now);
  if (row.source == kNone) {
    if (source < kUnknown && row.led) Lose(node, source, /*replaced=*/false, now);
    if (full_sync) SettleWithPredecessors(node, now);
    row.held = Length(row, now);
    row.fresh = {kLongAgo};
  } else if (row.link == Link::kUp) {
    if (reachable_(node, row.source)) Settle(&row, now);
    row.fresh = now;
  }
  if (row.link != Link::kDown) SetLink(&row, Link::kDown, now);
  row.source = source;
  row.full_sync = full_sync;
  row.foreign = full_sync;
  // It has none of this shard's data, and will never get any.
  if (row.broken && (full_sync || row.held.offset() == 0)) row.emptied = true;
  ++row.attempt;
  return now + kPartialSync;
}

// Decides without a DataSize.
bool ReplicationModel::NeedsFullSync(const Row& replica, Instant now) const {
  const Row& source = rows_[replica.source];
  const bool emptied = assumes_keys_ && (replica.emptied || source.emptied);
  return replica.full_sync || (emptied && !Common(replica, source, now));
}

bool ReplicationModel::CanContinue(const Row& replica, Instant now) const {
  const Row& source = rows_[replica.source];
  const std::optional<int64_t> common = Common(replica, source, now);
  if (replica.full_sync || replica.no_position || !common) return false;
  const auto missed = static_cast<uint64_t>(Length(source, now).written - *common);
  return *common == replica.held.written && missed <= size_.spec()->backlog_bytes;
}

// Returns when to go on, or kNever once the replica has its data.
Instant ReplicationModel::SyncBySize(uint32_t node, const SyncTimes& times, Instant now) {
  Row& row = rows_[node];
  FullSync& sync = full_syncs_[node];
  if (row.link != Link::kSyncing) {
    if (CanContinue(row, now)) {
      sync_end_ = {NodeIndex{node}, SyncEnd::Kind::kPartial, {}};
      return kNever;
    }
    if (std::exchange(row.outrun, false)) {
      sync_end_ = {NodeIndex{node}, SyncEnd::Kind::kAborted, {}};
    }
    SetLink(&row, Link::kSyncing, now);
    row.no_position = true;
    sync = FullSync(rows_[row.source].emptied ? SyncTimes{times.delay, {}, {}} : times, now);
  }
  Row& source = rows_[row.source];
  switch (
      sync.Advance(now, reachable_(node, row.source), Length(source, now).written, *size_.spec())) {
    case FullSync::Status::kRunning:
      return sync.next();
    case FullSync::Status::kDone:
      row.no_position = source.no_position = false;
      sync_end_ = {NodeIndex{node}, SyncEnd::Kind::kFull, now - sync.began()};
      return kNever;
    case FullSync::Status::kOverflowed:
      sync_end_ = {NodeIndex{node}, SyncEnd::Kind::kAborted, now - sync.began()};
      break;
    case FullSync::Status::kTimedOut:
      break;
  }
  SetLink(&row, Link::kDown, now);
  return now + kRetry;
}

Instant ReplicationModel::Sync(uint32_t node, uint32_t attempt, Instant now,
                               const SyncTimes& times) {
  Row& row = rows_[node];
  if (row.attempt != attempt || row.source >= kUnknown || !row.running || row.broken) return kNever;
  const bool transfers = size_.spec() && row.link == Link::kSyncing;
  if (!transfers && (!rows_[row.source].running || !reachable_(node, row.source))) {
    SetLink(&row, Link::kDown, now);
    return now + kRetry;
  }
  if (size_.spec()) {
    if (row.link == Link::kUp) return kNever;
    if (const Instant again = SyncBySize(node, times, now); again != kNever) return again;
  } else if (row.link == Link::kDown && NeedsFullSync(row, now)) {
    SetLink(&row, Link::kSyncing, now);
    return now + kFullSync;
  }
  // The source has restarted without its data, and the replica copies the empty data set.
  if (written() && !row.led && !row.foreign && !Common(row, rows_[row.source], now)) {
    Discard(node, now);
  }
  SetLink(&row, Link::kUp, now);
  row.full_sync = false;
  NoteCopied(node, row.source);
  row.foreign = false;
  row.led = false;
  row.successor = kNone;
  row.told_lost = 0;
  row.discarded_bytes = 0;
  // A source that is behind has another history: what it has not is given up.
  row.held = Sent(row, now);
  row.fresh = now;
  row.buffer = {};
  Settle(&row, now);
  return kNever;
}

std::vector<uint32_t> ReplicationModel::InSyncWith(uint32_t node) const {
  std::vector<uint32_t> replicas;
  for (uint32_t i = 0; i < rows_.size(); ++i) {
    if (rows_[i].source == node && linked(i) && reachable_(i, node)) replicas.push_back(i);
  }
  return replicas;
}

void ReplicationModel::Stop(uint32_t node, Instant now,
                            const std::function<void(uint32_t, Instant)>& retry) {
  Row& row = rows_[node];
  for (uint32_t i = 0; i < rows_.size(); ++i) {
    Row& replica = rows_[i];
    if (replica.source != node || replica.link == Link::kDown) continue;
    if (replica.link == Link::kUp && !replica.half_open) replica.fresh = now;
    SetLink(&replica, Link::kDown, now);
    ++replica.attempt;
    if (replica.running) retry(i, now + kRetry);
  }
  if (row.link != Link::kDown) SetLink(&row, Link::kDown, now);
  row.held = Length(row, now);
  row.running = false;
  row.half_open = false;
  ++row.attempt;
  if (row.source == kNone && row.successor != kNone)
    Lose(node, row.successor, /*replaced=*/true, now);
}

void ReplicationModel::Restart(uint32_t node, bool with_data, Instant now) {
  Row& row = rows_[node];
  if (!with_data) Discard(node, now);
  row.running = true;
  row.paused = false;
  row.serving = false;
  row.source = kNone;
  row.stream.Begin(row.held, now);
  row.fresh = {kLongAgo};
  row.writes_paused_until = now;
  ++row.attempt;
}

void ReplicationModel::NoteCrash(uint32_t node) {
  rows_[node].no_position = true;
  for (Row& row : rows_) row.no_position = row.no_position || row.source == node;
}

void ReplicationModel::Abandon(uint32_t node) {
  for (Row& row : rows_) {
    if (row.source == node) row.source = kUnknown;
  }
}

void ReplicationModel::PauseWrites(uint32_t node, Instant now, Instant until) {
  rows_[node].writes_paused_until = until;
  SetFeed(&rows_[node], now);
}

void ReplicationModel::Unpause(uint32_t node, Instant now) { PauseWrites(node, now, now); }

void ReplicationModel::Flush(uint32_t node, Instant now) {
  Row& row = rows_[node];
  Discard(node, now);
  if (row.source != kNone) return;
  row.stream.Begin({}, now);
  SetFeed(&row, now);
}

// ---- Losses ----

uint32_t ReplicationModel::NewRoot() {
  const auto number = static_cast<uint32_t>(branches_.size());
  branches_.push_back({number, 0});
  return number;
}

// Returns the written bytes that both have, or nothing when their data have nothing to do with each
// other.
std::optional<int64_t> ReplicationModel::Common(const Row& a, const Row& b, Instant now) const {
  uint32_t of_a = a.branch;
  uint32_t of_b = b.branch;
  int64_t common = std::min(Length(a, now).written, Length(b, now).written);
  while (of_a != of_b) {
    // Parents have lower numbers.
    uint32_t& younger = of_a > of_b ? of_a : of_b;
    const Branch& branch = branches_[younger];
    if (branch.parent == younger) return std::nullopt;
    common = std::min(common, branch.from);
    younger = branch.parent;
  }
  return common;
}

// Returns the offset at which the row's stream began. It is arbitrary, so it measures no writes.
int64_t ReplicationModel::BytesBeforeRun(const Row& row) const {
  uint32_t root = row.branch;
  while (branches_[root].parent != root) root = branches_[root].parent;
  return branches_[root].from;
}

// Tells what clients wrote to `from` and `to` has not, as far as it was not told before. Who has
// nothing of what it replaces loses all; who joins another shard has given its slots away before.
void ReplicationModel::Lose(uint32_t from, uint32_t to, bool replaced, Instant now) {
  if (!written()) return;
  Row& row = rows_[from];
  const std::optional<int64_t> common = Common(row, rows_[to], now);
  if (!common.has_value() && !replaced) return;
  const int64_t written_bytes = Length(row, now).written;
  const int64_t kept = std::max(common.value_or(BytesBeforeRun(row)), row.told_lost);
  if (written_bytes <= kept) return;
  row.told_lost = written_bytes;
  // What the successor had received is lost because it discarded it, not because it was behind.
  Row discarded(spec_);
  discarded.branch = rows_[to].discarded_branch;
  discarded.held.written = rows_[to].discarded_bytes;
  const int64_t received = std::max(kept, Common(row, discarded, now).value_or(0));
  if (received > kept) AddLoss(to, to, received - kept);
  if (written_bytes > received) AddLoss(from, to, written_bytes - received);
}

// Empties the node's data set. What no other node has, running or on its disk, is lost.
void ReplicationModel::Discard(uint32_t node, Instant now) {
  Row& row = rows_[node];
  if (written()) {
    int64_t kept = std::max(row.told_lost, BytesBeforeRun(row));
    for (const Row& other : rows_) {
      if (&other != &row) kept = std::max(kept, Common(row, other, now).value_or(0));
    }
    if (const int64_t bytes = Length(row, now).written - kept; bytes > 0)
      AddLoss(node, node, bytes);
  }
  if (const int64_t bytes = Length(row, now).written; bytes > 0) {
    row.discarded_branch = row.branch;
    row.discarded_bytes = bytes;
  }
  row.held = {};
  row.emptied = false;
  row.branch = NewRoot();
  row.told_lost = 0;
}

void ReplicationModel::AddLoss(uint32_t from, uint32_t to, int64_t bytes) {
  const auto rate = static_cast<unsigned __int128>(spec_.write_bytes_per_s);
  const unsigned __int128 us = static_cast<unsigned __int128>(bytes) * 1'000'000 / rate;
  lost_.push_back({NodeIndex{from}, NodeIndex{to}, bytes, Micros(static_cast<int64_t>(us))});
}

}  // namespace gossamer::sim
