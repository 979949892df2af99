#include "sim/check/nodes/sync_checks.h"

#include <algorithm>

#include "core/node/sync/sync_host.h"

namespace gossamer::sim {
namespace {

using sync_replication::Holder;
using sync_replication::Phase;

// A primary and its successor can both end a generation, in its last term. Either record will do.
std::pair<uint64_t, uint64_t> OrderOf(const sync_replication::Record& record) {
  const bool ended = record.phase == sync_replication::Phase::kDisabled;
  return {record.term, ended ? 0 : record.version};
}

uint64_t GenerationOf(const sync_replication::Record& record) {
  return record.term / sync_replication::kTermsPerGeneration;
}

// A proposal that cannot be confirmed blocks all later ones. The save of the proposal can take so
// long that a seat counts as silent afterwards, so it must have been down before, too.
std::string JudgeNewSeats(const sync_replication::Record& before,
                          const std::vector<Holder>& down_before,
                          const sync_replication::Leader& leader) {
  const sync_replication::Record& record = leader.record();
  if (before.term != record.term || before.seats == record.seats) return "";
  const std::vector<Holder> down = leader.SeatsDown();
  const auto responds = [&](const Holder& seat) {
    return !Contains(down, seat) || !Contains(down_before, seat);
  };
  return IsMajority(record.seats, responds)
             ? ""
             : "a primary proposes a committee of which no majority responds";
}

}  // namespace

std::optional<std::string> SyncChecks::Judge(uint32_t node, const server::DataNode& data) {
  const server::SyncHost& sync = data.sync();
  const sync_replication::Participant& participant = sync.participant();
  Process& process = nodes_[node].process;
  std::optional<std::string> verdict;
  const auto judge = [&verdict](std::string problem) {
    if (!verdict || verdict->empty()) verdict = std::move(problem);
  };
  const std::pair writes = {sync.writer().requested(), sync.writer().ended()};
  if (std::exchange(process.writes, writes) != writes && participant.store().state().seat != 0) {
    judge(JudgeSeats(sync, &nodes_[node]));
    judge(JudgeNewRecords(node, data));
  }
  const sync_replication::Leader* const leader = participant.leader();
  if (leader == nullptr) {
    process.proposed.reset();
    if (const Record* const stored = participant.record()) process.base = OrderOf(*stored);
    return verdict;
  }
  if (!process.proposed || OrderOf(*process.proposed) != OrderOf(leader->record())) {
    if (process.proposed) judge(JudgeNewSeats(*process.proposed, process.seats_down, *leader));
    judge(JudgeProposal(leader->record(), data.data().commit.serving(), &process));
  }
  process.seats_down = leader->SeatsDown();
  const std::optional<Record>& confirmed = leader->confirmed();
  if (confirmed && std::exchange(process.confirmed, OrderOf(*confirmed)) != OrderOf(*confirmed)) {
    judge(JudgeConfirmation(*confirmed, leader->self().seat.id));
  }
  if (data.data().commit.serving()) judge(JudgeReplies(leader->record(), data.data()));
  return verdict;
}

// ---- Operators ----

std::optional<Instant> SyncChecks::OverruledPrimaryServedAt(uint32_t node) const {
  std::optional<Instant> latest;
  for (const auto& [name, shard] : shards_) {
    if (shard.founders.contains(node)) latest = std::max(latest, shard.overruled_served_at);
  }
  return latest;
}

void SyncChecks::NoteOperator(uint32_t node, const std::string& node_id, const Record* before,
                              const Record& record) {
  Shard& shard = shards_[record.shard];
  const uint64_t generation = GenerationOf(record);
  const bool by_operator = before == nullptr ? generation > 0 || record.phase != Phase::kOn
                                             : generation > GenerationOf(*before);
  const bool founds = by_operator && record.primary == node_id;
  if (founds) {
    shard.contested = generation <= shard.generation && shard.newest != Order{};
    shard.founders.insert(node);
  }
  shard.generation = std::max(shard.generation, generation);
  if (OrderOf(record) >= shard.newest) {
    shard.newest = OrderOf(record);
    shard.on = record.phase == Phase::kOn;
  }
  if (founds || record.phase != Phase::kOn) shard.overruled_at = scheduler_.now();
}

bool SyncChecks::IsOverruled(const Record& record) {
  const Shard& shard = shards_[record.shard];
  return shard.contested || !shard.on || GenerationOf(record) < shard.generation;
}

bool SyncChecks::IsOverruled(const std::string& shard, const Handover& handover) {
  const Shard& one = shards_[shard];
  return one.contested || !one.on || one.overruled_at >= handover.since ||
         one.overruled_served_at >= handover.since;
}

std::string SyncChecks::Unless(bool overruled, const char* problem) {
  if (overruled) ++exempt_;
  return overruled ? "" : problem;
}

// ---- Seats ----

// Rules 4 and 10.
std::string SyncChecks::JudgeSeats(const server::SyncHost& sync, Node* node) {
  const sync_replication::Store& store = sync.participant().store();
  std::string problem;
  std::erase_if(node->saved,
                [&store](const auto& one) { return store.SeatIn(one.first) != one.second.seat; });
  for (const auto& [shard, promise] : node->saved) {
    const sync_replication::Entry* const entry = store.Find(shard);
    if (entry == nullptr || OrderOf(entry->record) < promise.record) {
      problem = "a seat has forgotten a record that it had saved";
    } else if (entry->term < promise.term) {
      problem = "a seat has forgotten a term that it had granted";
    }
  }
  const bool on_disk = sync.writer().requested() == sync.writer().ended() && !store.failing();
  for (const auto& [name, entry] : store.state().entries) {
    const Record& record = entry.record;
    Shard& shard = shards_[name];
    if (entry.term == record.term) {
      // A cloned disk has the seat of its original, with older records.
      auto& version = shard.stored[{store.SeatIn(name), entry.term}];
      version = std::max(version, record.version);
    }
    if (on_disk) node->saved[name] = {store.SeatIn(name), entry.term, OrderOf(record)};
  }
  return problem;
}

// "Changing the record": a drop that stays unconfirmed must not disqualify the dropped copy.
std::string SyncChecks::JudgeNewRecords(uint32_t node, const server::DataNode& data) {
  const Routing& routing = *data.data().routing;
  if (routing.myself == Routing::kNobody) return "";
  auto& stored = nodes_[node].process.stored;
  const bool loaded = !stored;
  if (loaded) stored.emplace();
  std::string problem;
  for (const auto& [name, entry] : data.sync().participant().store().state().entries) {
    const auto known = stored->find(name);
    const Record* const before = known == stored->end() ? nullptr : &known->second;
    if (before != nullptr && OrderOf(*before) == OrderOf(entry.record)) continue;
    const bool is_new = !loaded || OrderOf(entry.record) > shards_[name].newest;
    if (is_new) NoteOperator(node, MyNodeId(routing), before, entry.record);
    if (!loaded && !MayStore(data, before, entry.record)) {
      problem = Unless(IsOverruled(entry.record),
                       "a seat has stored an unconfirmed record that none of its copies has sent");
    }
    stored->insert_or_assign(name, entry.record);
  }
  return problem;
}

// Says whether a majority of the committee could still grant a term under that record.
bool SyncChecks::HasEnoughSeats(const Record& confirmed) const {
  return IsMajority(confirmed.seats, [&](const Holder& seat) {
    const auto holds_it = [&](const Node& node) {
      const auto promise = node.saved.find(confirmed.shard);
      return promise != node.saved.end() && promise->second.seat == seat.id;
    };
    return std::ranges::any_of(nodes_, holds_it) &&
           !records_.HasLaterRecord(confirmed.shard, seat.node, /*member=*/false);
  });
}

bool SyncChecks::MayStore(const server::DataNode& data, const Record* before,
                          const Record& record) const {
  const Record* const confirmed = records_.LastConfirmed(record.shard);
  if (confirmed == nullptr || !IsNewer(record, *confirmed) || record.phase != Phase::kOn ||
      GenerationOf(record) != GenerationOf(*confirmed)) {
    return true;
  }
  const Routing& routing = *data.data().routing;
  const std::string& node_id = MyNodeId(routing);
  const bool member = routing.shard_id == record.shard;
  if (record.primary == node_id || records_.HasLaterRecord(record.shard, node_id, member))
    return true;
  // A member cannot tell whether the record is confirmed unless it has the one before.
  const bool current = before != nullptr && OrderOf(*before) == OrderOf(*confirmed);
  return member && (!current || !HasEnoughSeats(*confirmed));
}

// ---- Leaders ----

// Rules 3, 10 and 11.
std::string SyncChecks::JudgeProposal(const Record& record, bool serves, Process* process) {
  const std::optional<Record> before = std::exchange(process->proposed, record);
  Shard& shard = shards_[record.shard];
  if (record.release) HandoverOf(record.release->migration);
  if (before && before->term == record.term) {
    const bool grows = record.copies.size() > before->copies.size();
    return grows && !serves ? Unless(IsOverruled(record), "a primary adds a copy before it serves")
                            : JudgeHandover(*before, record);
  }
  if (!shard.won_terms.insert(record.term).second)
    return Unless(IsOverruled(record), "a term has been won twice");
  const bool outdated = !before && shard.confirmed.first < record.term &&
                        process->base.value_or(shard.confirmed) < shard.confirmed;
  if (!outdated) return "";
  const bool same_generation =
      process->base->first / sync_replication::kTermsPerGeneration == GenerationOf(record);
  return Unless(IsOverruled(record) || !same_generation,
                "a term was won with a record that is older than a confirmed one");
}

SyncChecks::Handover& SyncChecks::HandoverOf(const std::string& migration) {
  return handovers_.try_emplace(migration, Handover{.since = scheduler_.now()}).first->second;
}

// "Slots", steps 1 to 3.
std::string SyncChecks::JudgeHandover(const Record& before, const Record& record) {
  const auto unless_overruled = [&](const std::string& other, const Handover& handover,
                                    const char* problem) {
    return Unless(
        IsOverruled(record) || IsOverruled(record.shard, handover) || IsOverruled(other, handover),
        problem);
  };
  for (const auto& [source, migration] : record.accepted) {
    const auto known = before.accepted.find(source);
    if (known != before.accepted.end() && known->second == migration) continue;
    const Handover& handover = HandoverOf(migration);
    if (handover.released && !handover.withdrawn) continue;
    return unless_overruled(
        source, handover, "a shard takes slots that no confirmed record of their source releases");
  }
  if (!before.release || record.release == before.release) return "";
  Handover& handover = HandoverOf(before.release->migration);
  SlotSet kept = before.release->slots;
  kept -= record.given;
  handover.withdrawn = !kept.empty();
  if (handover.withdrawn != handover.accepted) return "";
  return unless_overruled(
      before.release->target_shard, handover,
      handover.withdrawn ? "a shard takes back slots that their target has taken"
                         : "a shard gives up slots that no confirmed record of their target has");
}

// Rule 5.
std::string SyncChecks::JudgeConfirmation(const Record& record, uint64_t own_seat) {
  if (record.release) HandoverOf(record.release->migration).released = true;
  for (const auto& [source, migration] : record.accepted) HandoverOf(migration).accepted = true;
  Shard& shard = shards_[record.shard];
  shard.confirmed = std::max(shard.confirmed, OrderOf(record));
  const bool stored = IsMajority(record.seats, [&](const Holder& seat) {
    const auto version = shard.stored.find({seat.id, record.term});
    return seat.id == own_seat ||
           (version != shard.stored.end() && version->second >= record.version);
  });
  return stored ? "" : "a record is confirmed although no majority has stored it in its term";
}

// Rule 3.
std::string SyncChecks::JudgeReplies(const Record& record, const DataState& data) {
  Shard& shard = shards_[record.shard];
  shard.serving_term = std::max(shard.serving_term, record.term);
  if (GenerationOf(record) < shard.generation ||
      (shard.contested && OrderOf(record) < shard.newest)) {
    shard.overruled_served_at = scheduler_.now();
  }
  if (record.term == shard.serving_term || data.now.mono >= data.commit.lease_end) return "";
  return Unless(IsOverruled(record), "a primary has a read lease although its successor serves");
}

}  // namespace gossamer::sim
