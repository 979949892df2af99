#include "sim/check/nodes/record_history.h"

#include <algorithm>

#include "core/sync/state/message.h"

namespace gossamer::sim {

void RecordHistory::OnRequest(uint32_t node, const std::string& node_id, std::string_view request,
                              std::string_view reply) {
  using Kind = sync_replication::Request::Kind;
  if (reply.starts_with('-')) return;
  const auto asked = sync_replication::ParseRequest(request);
  if (!asked.ok() || asked->kind == Kind::kHandover) return;
  // Any member sends queries; only a primary or a candidate sends the other requests.
  if (asked->record) Note(*asked->record, asked->kind == Kind::kQuery ? Reach{} : Reach{{node_id}});
  // A witness may answer later.
  if (reply.empty()) return;
  const auto answer = sync_replication::ParseAnswer(reply.substr(1, reply.find('\r') - 1));
  if (!answer.ok() || answer->copy == 0) return;
  Process& process = processes_.at(node);
  process.data_sets[answer->copy] = process.data->data_sets;
  if (const auto& newer = answer->newer_record) {
    Note(*newer, {.nodes = {}, .members = Contains(newer->copies, {node_id, answer->copy})});
  }
}

void RecordHistory::AfterTurn(uint32_t node, const server::DataNode& process) {
  if (!IsDamaged(node)) return;
  if (process.data().replica ? process.data().primary.state == "connected"
                             : process.sync_status().confirmed)
    damaged_.erase(node);
}

void RecordHistory::Note(const sync_replication::Record& record, const Reach& more) {
  Shard& shard = shards_[record.shard];
  if (shard.confirmed && !IsNewer(record, *shard.confirmed)) return;
  const auto at = shard.later.try_emplace({record.term, record.version}).first;
  Reach& reach = at->second;
  // Any node passes on a record that turns the mode on or off.
  reach.members = reach.members || more.members || record.phase != sync_replication::Phase::kOn;
  reach.nodes.insert(more.nodes.begin(), more.nodes.end());
  for (const auto& copy : record.copies) reach.nodes.insert(copy.node);
  const auto reached = [&](const auto& seat) { return reach.nodes.contains(seat.node); };
  if (!IsMajority(record.seats, reached)) return;
  shard.confirmed = record;
  shard.later.erase(shard.later.begin(), std::next(at));
}

const sync_replication::Record* RecordHistory::LastConfirmed(const std::string& shard) const {
  const auto found = shards_.find(shard);
  return found == shards_.end() || !found->second.confirmed ? nullptr : &*found->second.confirmed;
}

bool RecordHistory::HasLaterRecord(const std::string& shard, const std::string& node_id,
                                   bool member) const {
  const auto found = shards_.find(shard);
  return found != shards_.end() && std::ranges::any_of(found->second.later, [&](const auto& one) {
           return (member && one.second.members) || one.second.nodes.contains(node_id);
         });
}

bool RecordHistory::HoldsCopy(uint32_t node, uint64_t copy) const {
  const auto process = processes_.find(node);
  if (process == processes_.end()) return false;
  const auto& [data, data_sets] = process->second;
  const auto held = data_sets.find(copy);
  return held != data_sets.end() && held->second == data->data_sets && data->electable();
}

}  // namespace gossamer::sim
