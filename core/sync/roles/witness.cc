#include "core/sync/roles/witness.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "core/base/check.h"
#include "core/base/hash.h"

namespace gossamer::sync_replication {
namespace {

bool IsOfRival(const Request& request, const Record& known) {
  if (request.record) return AreRivals(*request.record, known);
  return request.term == known.term && request.leader != 0 &&
         request.leader != HashText(known.primary);
}

}  // namespace

void Witness::RepairStore(Instant now) {
  if (!store_.failing() || now < next_repair_) return;
  next_repair_ = now + kSaveRetry;
  store_.SaveAgain();
}

bool Witness::Vote(const Request& request, bool suspected) {
  using enum Request::Kind;
  // ParseRequest ensures both.
  GOSSAMER_CHECK(request.record || request.kind == kQuery || request.kind == kLead);
  GOSSAMER_CHECK(!request.record || request.record->shard == request.shard);
  return (request.kind == kSuspect && suspected) ||
         (request.kind == kTrial && store_.IsCurrent(*request.record)) ||
         (request.kind == kVote && store_.Grant(request.term, *request.record));
}

void Witness::Report(const Request& request, Instant now, Answer* answer) {
  GOSSAMER_CHECK(store_.Find(request.shard) != nullptr);
  const Entry& known = *store_.Find(request.shard);
  const bool rival = IsOfRival(request, known.record);
  if (!rival) {
    store_.NoteCommitted(request.shard, request.term, request.committed);
    answer->committed = known.committed;
  }
  answer->unled_ms = UnledMs(request, known.term, now);
  answer->term = known.term;
  answer->record_term = known.record.term;
  answer->record_version = known.record.version;
  const bool newer = request.record ? IsNewer(known.record, *request.record)
                                    : request.kind == Request::Kind::kQuery ||
                                          known.record.term > request.term || rival;
  if (newer && !(request.record && bugs_.Has(Bug::kSyncNewerRecord))) {
    answer->newer_record = known.record;
  }
}

uint64_t Witness::UnledMs(const Request& request, uint64_t term, Instant now) {
  const auto [led, is_new] = led_at_.try_emplace(request.shard, now);
  if (is_new) {
    std::erase_if(led_at_, [this](const auto& one) { return store_.Find(one.first) == nullptr; });
  }
  if (request.kind == Request::Kind::kLead && request.term == term && request.stalled == 0)
    led->second = now;
  return static_cast<uint64_t>((now - led->second).ms());
}

bool Witness::HeardPrimary(const std::string& shard, Duration within, Instant now) const {
  const auto led = led_at_.find(shard);
  return led != led_at_.end() && now - led->second <= within;
}

// Members that are down now may return while that primary is down too, and cannot tell what it ran.
void Witness::WatchForeignPrimaries(const ForeignPrimaries& primaries, Instant now) {
  std::erase_if(foreign_since_, [&](const auto& one) { return !primaries.contains(one.first); });
  for (const auto& [shard, primary] : primaries) {
    const Entry* const known = store_.Find(shard);
    if (known == nullptr || !IsInForce(&known->record) || shard == store_.state().shard) continue;
    // It may be a Gossamer node with Valkey's rules, which only the members can find out.
    if (ContainsNode(known->record.copies, primary)) continue;
    Instant& since = foreign_since_.try_emplace(shard, now).first->second;
    if (const auto led = led_at_.find(shard); led != led_at_.end())
      since = std::max(since, led->second);
    if (now - since < kViewPatience) continue;
    since = now;
    if (!store_.Merge(Abandoned(known->record, primary))) continue;
    host_.Notice({DataEventType::kSyncDisabledInOtherShard},
                 absl::StrCat("Synchronous replication is disabled for shard ", shard,
                              ", because its new primary ", primary, " does not support it"));
  }
}

}  // namespace gossamer::sync_replication
