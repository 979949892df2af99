#include "core/cluster/protocol/forgotten_nodes.h"

#include <algorithm>
#include <cstddef>

#include "core/cluster/protocol/heartbeat.h"
#include "core/cluster/protocol/links.h"
#include "core/cluster/protocol/membership.h"

namespace gossamer {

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
  // An operator's MEET opens a link of its own.
  if (!header.sender.valid() || (first && message.type == MessageType::kMeet)) return false;
  const NodeName name = s.tables->pool.names().name(header.sender);
  if (std::ranges::count(s.forgotten_nodes, name) == 0) return false;
  // Without answers it finds itself in a minority, and stops serving its old slots. Valkey would
  // begin its next link with an unanswered MEET.
  const bool ignored =
      header.Signals(signal_bit::kLeases) && header.slots->count() != 0 && !Blacklisted(t, name);
  // Gossip would lead it to newer nodes, which do not know that it was forgotten.
  if (!ignored && message.type != MessageType::kPong) SendOn(t, link, MakeNotice(t, kNoKey, 0));
  return true;
}

}  // namespace gossamer
