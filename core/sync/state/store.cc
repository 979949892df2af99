#include "core/sync/state/store.h"

#include <algorithm>
#include <utility>

#include "core/base/check.h"

namespace gossamer::sync_replication {

namespace {

// Says whether a shard can have got from one term to the other. One message must not use up all.
bool IsPlausible(uint64_t known, uint64_t term) {
  constexpr uint64_t kMaxGenerations = 100'000;
  return term <= known + kMaxGenerations * kTermsPerGeneration;
}

}  // namespace

absl::Status Store::Load(std::string_view text) {
  absl::StatusOr<StoredState> parsed = ParseState(text);
  if (!parsed.ok()) return parsed.status();
  Adopt(*std::move(parsed));
  if (bugs_.Has(Bug::kSyncSavedTerm)) {
    for (auto& [shard, entry] : state_.entries) entry.term = entry.record.term;
  }
  return absl::OkStatus();
}

const Entry* Store::Find(std::string_view shard) const {
  if (own_entry_ != nullptr && SameId(shard, own_entry_->record.shard)) return own_entry_;
  const auto found = state_.entries.find(shard);
  return found == state_.entries.end() ? nullptr : &found->second;
}

uint64_t Store::SeatIn(std::string_view shard) const {
  const Entry* const entry = Find(shard);
  return entry != nullptr && entry->seat != 0 ? entry->seat : state_.seat;
}

void Store::Adopt(StoredState state) {
  own_entry_ = nullptr;
  state_ = std::move(state);
  own_entry_ = Find(state_.shard);
}

uint64_t Store::NewId() { return std::max<uint64_t>(host_.Random(), 1); }

// A seat that went back on a term or a record would let two primaries serve.
void Store::CheckChange(const StoredState& next) const {
  GOSSAMER_CHECK(next.shard.empty() == (next.copy == 0));
  for (const auto& [shard, entry] : next.entries) {
    GOSSAMER_CHECK(entry.record.shard == shard);
    GOSSAMER_CHECK(entry.term >= entry.record.term);
  }
  for (const auto& [shard, old] : state_.entries) {
    const auto kept = next.entries.find(shard);
    if (kept == next.entries.end()) {
      GOSSAMER_CHECK(next.seat != SeatIn(shard) || bugs_.Has(Bug::kSyncKeepRecord));
      continue;
    }
    const Entry& entry = kept->second;
    GOSSAMER_CHECK(entry.term >= old.term);
    GOSSAMER_CHECK(!IsNewer(old.record, entry.record));
    GOSSAMER_CHECK((entry.seat != 0 ? entry.seat : next.seat) == SeatIn(shard));
  }
}

bool Store::Replace(StoredState next) {
  if (next.seat == 0) next.seat = bugs_.Has(Bug::kSyncSeatId) ? 1 : NewId();
  CheckChange(next);
  failing_ = !host_.Save(StateText(next));
  if (failing_) {
    // The file may have either proof.
    copy_unsaved_ = copy_unsaved_ || next.proof.durability > state_.proof.durability;
    return false;
  }
  Adopt(std::move(next));
  copy_unsaved_ = false;
  return true;
}

bool Store::Merge(const Record& record) {
  // ParseState would refuse the file.
  GOSSAMER_CHECK(!record.copies.empty());
  GOSSAMER_CHECK(!record.seats.empty() || bugs_.Has(Bug::kSyncSeatsWithoutMajority));
  // Far more shards than a cluster has in its life; a peer cannot fill the disk with entries.
  constexpr size_t kMaxEntries = 16384;
  const Entry* const old = Find(record.shard);
  if (old != nullptr && !IsNewer(record, old->record)) return true;
  if (old == nullptr && state_.entries.size() >= kMaxEntries) return false;
  if (!IsPlausible(old == nullptr ? 0 : old->term, record.term)) return false;
  StoredState next = state_;
  Entry& entry = next.entries[record.shard];
  const auto seated = [this](const Record& one) {
    return std::ranges::count(one.seats, SeatIn(one.shard), &Holder::id) != 0;
  };
  const bool unseated = seated(entry.record) && !seated(record) && record.shard != state_.shard;
  const bool same_log = entry.record.term == record.term && entry.record.primary == record.primary;
  entry = {std::max(entry.term, record.term), record, entry.seat, same_log ? entry.committed : 0};
  if (unseated && bugs_.Has(Bug::kSyncKeepRecord)) next.entries.erase(record.shard);
  return Replace(std::move(next));
}

bool Store::IsCurrent(const Record& record) const {
  const Entry* const entry = Find(record.shard);
  if (entry == nullptr || !IsInForce(&entry->record)) return false;
  return !IsNewer(entry->record, record) || bugs_.Has(Bug::kSyncNewerRecord);
}

bool Store::Grant(uint64_t term, const Record& record) {
  if (!IsCurrent(record)) return false;
  const uint64_t own = Find(record.shard)->term;
  if (term <= own) return term == own && bugs_.Has(Bug::kSyncOneVote);
  if (!IsPlausible(own, term)) return false;
  StoredState next = state_;
  GOSSAMER_CHECK(term > Find(record.shard)->record.term);
  next.entries[record.shard].term = term;
  return Replace(std::move(next));
}

void Store::NoteCommitted(std::string_view shard, uint64_t term, uint64_t offset) {
  const auto found = state_.entries.find(shard);
  if (found == state_.entries.end() || found->second.record.term != term) return;
  found->second.committed = std::max(found->second.committed, offset);
}

void Store::Prune(absl::FunctionRef<bool(const std::string&)> exists) {
  constexpr int kMaxObsoleteEntries = 32;
  const auto obsolete = [&](const auto& one) {
    return one.first != state_.shard && !exists(one.first);
  };
  if (std::ranges::count_if(state_.entries, obsolete) < kMaxObsoleteEntries) return;
  StoredState next = state_;
  std::erase_if(next.entries, obsolete);
  // A forgotten shard may return, and must not count a seat that has forgotten its terms.
  for (auto& [shard, entry] : next.entries) entry.seat = SeatIn(shard);
  next.seat = NewId();
  Replace(std::move(next));
}

void Store::NewCopy(const std::string& shard) {
  state_.shard = shard;
  state_.copy = shard.empty() ? 0 : NewId();
  state_.proof = {};
  copy_unsaved_ = true;
  Replace(state_);
}

bool Store::SetProof(const CopyProof& proof) {
  StoredState next = state_;
  next.proof = proof;
  return Replace(std::move(next));
}

bool Store::PromisesAtMost(Durability durability) const {
  return !copy_unsaved_ && !state_.proof.shutdown && state_.proof.durability <= durability;
}

std::string Store::CheckInvariants() const {
  if (state_.shard.empty() != (state_.copy == 0))
    return "the store has only one of a shard and a copy ID";
  if (!state_.entries.empty() && state_.seat == 0) return "the store has records but no seat ID";
  for (const auto& [shard, entry] : state_.entries) {
    const Record& record = entry.record;
    if (record.shard != shard) return "a record is stored under another shard";
    if (entry.term < record.term) return "a stored term is older than its record";
    if (record.copies.empty() || record.seats.empty()) return "a record has no copies or no seats";
    SlotSet both = record.given;
    both &= record.taken;
    if (!both.empty()) return "a record has both given and taken a slot";
  }
  return "";
}

}  // namespace gossamer::sync_replication
