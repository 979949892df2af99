#include "core/sync/state/peer_states.h"

#include <algorithm>
#include <utility>

namespace gossamer::sync_replication {

void PeerStates::KeepOnly(const std::vector<std::string>& contacts) {
  std::erase_if(peers_,
                [&](const auto& one) { return !std::ranges::binary_search(contacts, one.first); });
}

const PeerStates::Peer* PeerStates::Find(const std::string& node) const {
  const auto found = peers_.find(node);
  return found == peers_.end() ? nullptr : &found->second;
}

const Answer* PeerStates::AnswerOf(const std::string& node) const {
  const Peer* const peer = Find(node);
  return peer != nullptr && peer->answer ? &*peer->answer : nullptr;
}

const Answer* PeerStates::AnswerOf(const Holder& copy) const {
  const Answer* const answer = AnswerOf(copy.node);
  return answer != nullptr && answer->copy == copy.id ? answer : nullptr;
}

const Record& PeerStates::Newest(const Record& own) const {
  const Record* newest = &own;
  for (const auto& [node, peer] : peers_) {
    if (peer.answer && HasNewerRecord(*peer.answer, *newest)) newest = &*peer.answer->newer_record;
  }
  return *newest;
}

std::vector<Holder> PeerStates::SeatsDown(const Record& record) const {
  std::vector<Holder> down;
  for (const Holder& seat : record.seats) {
    const Peer* const peer = Find(seat.node);
    if (peer != nullptr && (!peer->answer || peer->answer->seat != seat.id)) down.push_back(seat);
  }
  return down;
}

std::optional<PeerStates::RankedNode> PeerStates::BetterCopy(
    const Record& record, uint64_t committed, const DataRank& own,
    const std::vector<RankedNode>& others) const {
  std::vector<RankedNode> all = {{"", own}};
  for (const auto& [node, peer] : peers_) {
    if (!peer.answer || peer.answer->copy == 0) continue;
    const bool damaged = peer.answer->restarted && std::cmp_less(peer.answer->offset, committed);
    all.push_back({node,
                   {!damaged && Contains(record.copies, {node, peer.answer->copy}),
                    peer.answer->data_term, peer.answer->offset}});
  }
  all.insert(all.end(), others.begin(), others.end());
  uint64_t last_term = 0;
  for (const RankedNode& one : all) last_term = std::max(last_term, one.rank.term);
  // Data of an unknown term compete with those of the last one. A tie goes to this node.
  const auto best = std::ranges::max_element(all, {}, [last_term](const RankedNode& one) {
    const DataRank& rank = one.rank;
    return rank.in_sync ? std::pair(2, int64_t{0})
                        : std::pair(rank.term == 0 || rank.term == last_term ? 1 : 0, rank.offset);
  });
  return best == all.begin() ? std::nullopt : std::optional(*best);
}

}  // namespace gossamer::sync_replication
