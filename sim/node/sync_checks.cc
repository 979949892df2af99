#include "sim/node/sync_checks.h"

#include <algorithm>

#include "core/node/sync/sync_host.h"

namespace gossamer::sim {
namespace {

using sync_replication::Holder;

std::pair<uint64_t, uint64_t> OrderOf(const sync_replication::Record& record) {
  return {record.term, record.version};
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
  }
  const sync_replication::Leader* const leader = participant.leader();
  if (leader == nullptr) {
    process.proposed.reset();
    if (const Record* const stored = participant.record()) process.base = OrderOf(*stored);
    return verdict;
  }
  if (!process.proposed || OrderOf(*process.proposed) != OrderOf(leader->record())) {
    judge(JudgeProposal(leader->record(), data.data().commit.serving(), &process));
  }
  const std::optional<Record>& confirmed = leader->confirmed();
  if (confirmed && std::exchange(process.confirmed, OrderOf(*confirmed)) != OrderOf(*confirmed)) {
    judge(JudgeConfirmation(*confirmed, leader->self().seat.id));
  }
  if (data.data().commit.serving()) judge(JudgeReplies(leader->record(), data.data()));
  return verdict;
}

// Rules 4 and 10.
std::string SyncChecks::JudgeSeats(const server::SyncHost& sync, Node* node) {
  const sync_replication::Store& store = sync.participant().store();
  std::string problem;
  for (const auto& [shard, promise] : node->saved) {
    const sync_replication::Entry* const entry = store.Find(shard);
    if (store.SeatIn(shard) != promise.seat) continue;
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
    if (entry.term == record.term) shard.stored[{store.SeatIn(name), entry.term}] = record.version;
    if (record.term >= sync_replication::kTermsPerGeneration ||
        record.phase != sync_replication::Phase::kOn) {
      shard.overruled = true;
    }
    if (on_disk) node->saved[name] = {store.SeatIn(name), entry.term, OrderOf(record)};
  }
  return problem;
}

// Rules 3, 10 and 11.
std::string SyncChecks::JudgeProposal(const Record& record, bool serves, Process* process) {
  const std::optional<Record> before = std::exchange(process->proposed, record);
  Shard& shard = shards_[record.shard];
  if (shard.overruled) return "";
  if (before && before->term == record.term) {
    const bool grows = record.copies.size() > before->copies.size();
    return grows && !serves ? "a primary adds a copy before it serves"
                            : JudgeHandover(*before, record);
  }
  if (!shard.won_terms.insert(record.term).second) return "a term has been won twice";
  const bool outdated = !before && shard.confirmed.first < record.term &&
                        process->base.value_or(shard.confirmed) < shard.confirmed;
  return outdated ? "a term was won with a record that is older than a confirmed one" : "";
}

// "Slots", steps 1 to 3.
std::string SyncChecks::JudgeHandover(const Record& before, const Record& record) {
  for (const auto& [source, migration] : record.accepted) {
    const auto known = before.accepted.find(source);
    if (known != before.accepted.end() && known->second == migration) continue;
    const Handover& handover = handovers_[migration];
    if (shards_[source].overruled || (handover.released && !handover.withdrawn)) continue;
    return "a shard takes slots that no confirmed record of their source releases";
  }
  if (!before.release || record.release == before.release) return "";
  if (shards_[before.release->target_shard].overruled) return "";
  Handover& handover = handovers_[before.release->migration];
  SlotSet kept = before.release->slots;
  kept -= record.given;
  handover.withdrawn = !kept.empty();
  if (handover.withdrawn != handover.accepted) return "";
  return handover.withdrawn ? "a shard takes back slots that their target has taken"
                            : "a shard gives up slots that no confirmed record of their target has";
}

// Rule 5.
std::string SyncChecks::JudgeConfirmation(const Record& record, uint64_t own_seat) {
  if (record.release) handovers_[record.release->migration].released = true;
  for (const auto& [source, migration] : record.accepted) handovers_[migration].accepted = true;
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
  const bool replaced = !shard.overruled && record.term < shard.serving_term;
  return replaced && data.now.mono < data.commit.lease_end
             ? "a primary has a read lease although its successor serves"
             : "";
}

}  // namespace gossamer::sim
