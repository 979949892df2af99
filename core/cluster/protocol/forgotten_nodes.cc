#include "core/cluster/protocol/forgotten_nodes.h"

#include <algorithm>
#include <cstddef>

#include "core/cluster/protocol/heartbeat.h"
#include "core/cluster/protocol/links.h"
#include "core/cluster/protocol/membership.h"

namespace gossamer {
namespace {

// True if the sender's primary is no member, and its slots have another owner.
bool NamesReassignedSlots(const State& s, const Header& header) {
  if (header.replicaof.valid() && s.peers.Contains(header.replicaof)) return false;
  bool reassigned = false;
  s.slots.ForEachOwner(header.slots->set(),
                       [&](SlotRange, NodeKey owner) { reassigned = reassigned || owner.valid(); });
  return reassigned;
}

}  // namespace

void RememberForgotten(State& s, const NodeName& name) {
  constexpr size_t kMaxRemembered = 1024;
  if (!s.rules.forgotten_keep_away || s.rules.bugs.Has(Bug::kForgottenNodeReturns)) return;
  if (s.forgotten_nodes.size() >= kMaxRemembered)
    s.forgotten_nodes.erase(s.forgotten_nodes.begin());
  s.forgotten_nodes.push_back(name);
}

bool TurnAwayForgotten(Turn& t, LinkId link, const Message& message, bool first) {
  const State& s = t.s;
  const Header& header = message.header;
  if (!header.sender.valid()) return false;
  const NodeName name = s.tables->pool.names().name(header.sender);
  if (std::ranges::count(s.forgotten_nodes, name) == 0) return false;
  const bool gossamer = header.Signals(signal_bit::kLeases);
  const bool reassigned = NamesReassignedSlots(s, header);
  // An operator's MEET opens a link of its own. So does Valkey's repeated MEET after a lost answer,
  // which must not bring back a shard whose slots have been restored elsewhere.
  if (first && message.type == MessageType::kMeet && (gossamer || !reassigned)) return false;
  // Without answers it finds itself in a minority, and neither serves its old slots nor follows
  // their new owner.
  const bool ignored =
      reassigned || (gossamer && header.slots->count() != 0 && !Blacklisted(t, name));
  // Gossip would lead it to newer nodes, which do not know that it was forgotten.
  if (!ignored && message.type != MessageType::kPong) SendOn(t, link, MakeNotice(t, kNoKey, 0));
  return true;
}

}  // namespace gossamer
