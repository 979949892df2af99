#include "core/sync/state/shard_facts.h"

#include <algorithm>
#include <utility>

#include "core/base/check.h"

namespace gossamer::sync_replication {

const Entry* ShardFacts::entry() const {
  const Entry* const found = store.Find(view.shard);
  // This node may have been a witness of the other shard.
  return found != nullptr && IsOfOtherOwner(found->record) ? nullptr : found;
}

const Record* ShardFacts::record() const {
  const Entry* const own = entry();
  return own == nullptr ? nullptr : &own->record;
}

const Record& ShardFacts::NewestRecord() const {
  GOSSAMER_CHECK(record() != nullptr);
  return peers.Newest(*record());
}

bool ShardFacts::IsCopyIn(const Record& other) const {
  return std::ranges::any_of(other.copies, [this](const Holder& one) { return IsMyCopy(one); });
}

bool ShardFacts::in_sync() const {
  const Record* const own = record();
  return IsInForce(own) && (IsCopyIn(*own) || bugs.Has(Bug::kSyncInSet));
}

bool ShardFacts::LacksCommitted() const { return std::cmp_less(log.offset, entry()->committed); }

bool ShardFacts::cut_off() const {
  return has_record() && !HasMajority(record()->seats, peers.SeatsDown(*record()).size());
}

bool ShardFacts::preparing() const {
  if (data.configured == Durability::kNone || view.is_primary()) return false;
  if (data.aof_fails) return true;
  const bool has_file = store.state().proof.durability != Durability::kNone;
  // Until its link is up, a full sync may yet replace the file.
  if (!in_sync()) return !has_file || !data.streaming;
  return !has_file && data.streaming && data.configured == Durability::kSynced;
}

std::vector<Holder> ShardFacts::AwaitedMembers() const {
  const Record& own = *record();
  std::vector<Holder> awaited;
  const bool was_alone = own.copies.size() == 1 && own.copies[0].node == view.myself;
  for (const NodeView& node : view.nodes) {
    if (node.id == view.myself || node.foreign) continue;
    const Answer* const answer = peers.AnswerOf(node.id);
    const auto copy = std::ranges::find(own.copies, node.id, &Holder::node);
    if (copy == own.copies.end()) {
      // A member that was dropped still has the writes up to then.
      if (was_alone && !shut_down && node.shard == view.shard && answer == nullptr)
        awaited.push_back({node.id});
      continue;
    }
    // A sibling that is still in the term may yet commit a write that this node has acknowledged.
    if (answer != nullptr && (answer->term > own.term || answer->copy != copy->id ||
                              own.primary == node.id || own.primary == view.myself))
      return {};
    awaited.push_back(*copy);
  }
  return awaited;
}

bool ShardFacts::AwaitsSecondMember() const {
  return LacksSecondMember() &&
         !(options.restarts_alone && now - std::min(alone_since, now) >= view.data_check_timeout);
}

bool ShardFacts::LacksReplicas() const {
  const auto answers = [this](const NodeView& node) {
    return node.shard == view.shard && peers.AnswerOf(node.id) != nullptr;
  };
  return std::ranges::count_if(view.nodes, answers) < options.min_replicas;
}

bool ShardFacts::PrimaryLacksMode() const {
  const PeerStates::Peer* const peer = peers.Find(view.primary);
  if (peer == nullptr || peer->answer || !has_record()) return false;
  const NodeView* const node = view.Find(view.primary);
  if (node == nullptr || !node->primary || !node->linked || node->suspected) return false;
  // If the primary has a copy, the reply is from another server that has taken its address.
  return node->foreign ||
         (peer->failure == Failure::kUnsupported && !ContainsNode(NewestRecord().copies, node->id));
}

bool ShardFacts::IsKnownMember(const std::string& node) const {
  return has_record() && (node == view.myself || known_members.contains(node) ||
                          ContainsNode(record()->copies, node));
}

std::string ShardFacts::Named(const std::string& node) const {
  const NodeView* const found = view.Find(node);
  if (found == nullptr || found->host.empty()) return node;
  return node + " (" + found->host + ":" + std::to_string(found->port) + ")";
}

std::string ShardFacts::Named(const std::vector<Holder>& holders) const {
  std::string text;
  for (const Holder& holder : holders) text += (text.empty() ? "" : " ") + Named(holder.node);
  return text;
}

bool ShardFacts::SharesShardId() const {
  return !view.other_owner.empty() &&
         !(IsKnownMember(view.other_owner) && IsKnownMember(view.primary));
}

// A node that the record lists stays bound by it, since its holder would take that node's slots.
bool ShardFacts::IsOfOtherOwner(const Record& other) const {
  return !view.other_owner.empty() && other.shard == view.shard && IsInForce(&other) &&
         store.state().shard != view.shard && !ContainsNode(other.copies, view.primary) &&
         !ContainsNode(other.copies, view.myself);
}

}  // namespace gossamer::sync_replication
