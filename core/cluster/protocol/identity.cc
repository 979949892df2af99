#include "core/cluster/protocol/identity.h"

#include <algorithm>
#include <cstddef>
#include <variant>

#include "core/cluster/protocol/failure_detector.h"
#include "core/cluster/protocol/gossip.h"
#include "core/cluster/protocol/heartbeat.h"
#include "core/cluster/protocol/links.h"
#include "core/cluster/protocol/membership.h"

namespace gossamer {
namespace {

Endpoint ClaimedEndpoint(const Header& header, const LinkPeer& peer) {
  Endpoint endpoint;
  endpoint.ip = header.ip.empty() ? peer.remote_ip : IpText::From(header.ip.view());
  endpoint.port = header.port;
  endpoint.pport = header.pport;
  endpoint.cport = header.cport;
  return endpoint;
}

void MarkMismatch(Turn& t, NodeKey node, NodeKey answered) {
  State& s = t.s;
  t.Event({.type = EventType::kIdMismatch, .subject = node, .other = answered});
  s.peers.SetFlags(node, flag::kNoAddr);
  const Endpoint endpoint = s.peers.facts(node).address.endpoint;
  s.peers.EditFacts(node, [](PeerFacts* facts) { facts->address.endpoint = Endpoint{}; });
  FreeOutLink(t, node);
  if (s.rules.bugs.Has(Bug::kStrangerTakenIn)) StartHandshake(t, endpoint, /*meet=*/true);
  if (s.rules.noaddr_is_fail && !s.peers.Has(node, flag::kFail)) {
    MarkFail(t, node, kNoKey, 0);
    Message* fail = s.tables->pool.Make(MessageType::kFail);
    FillHeader(t, &fail->header);
    fail->body = Fail{node};
    Broadcast(t, s.tables->pool.Seal(fail));
  }
  t.Todo(todo::kSave | todo::kUpdateState);
}

enum class SlotsFate : uint8_t { kInItsShard, kUnassigned, kReassigned };

// Says what has become of the slots that a forgotten node names in its heartbeat.
SlotsFate FateOfSlots(const State& s, const Message& message) {
  const Header& header = message.header;
  if (header.slots->count() == 0 ||
      (header.replicaof.valid() && s.peers.Contains(header.replicaof) &&
       !AwaitsReadmission(s, header.replicaof)))
    return SlotsFate::kInItsShard;
  const ExtensionsRef& extensions = std::get<Heartbeat>(message.body).extensions;
  const ShardId* const shard = extensions ? extensions->valid_shard_id() : nullptr;
  SlotsFate fate = SlotsFate::kUnassigned;
  s.slots.ForEachOwner(header.slots->set(), [&](SlotRange, NodeKey owner) {
    if (!owner.valid() || fate == SlotsFate::kReassigned) return;
    const bool successor = shard != nullptr && s.peers.facts(owner).shard_id == *shard;
    fate = successor ? SlotsFate::kInItsShard : SlotsFate::kReassigned;
  });
  return fate;
}

}  // namespace

void LearnOwnIp(Turn& t, MessageType type, const LinkPeer& peer) {
  State& s = t.s;
  const PeerAddress& mine = s.peers.facts(s.myself).address;
  const bool wanted = type == MessageType::kMeet || mine.endpoint.ip.empty();
  if (!wanted || !s.options.announce_ip.empty() || peer.local_ip.empty()) return;
  if (peer.local_ip == mine.endpoint.ip) return;
  s.peers.EditFacts(s.myself,
                    [&](PeerFacts* facts) { facts->address.endpoint.ip = peer.local_ip; });
  t.Event({.type = EventType::kAddressChanged, .subject = s.myself});
  t.Todo(todo::kSave);
}

void HandleMeet(Turn& t, LinkId link, const LinkPeer& peer, NodeKey sender,
                const Message& message) {
  State& s = t.s;
  if (sender.valid()) {
    const bool settled = t.ms - s.peers.moment(sender, Moment::kCreated) > HandshakeTimeoutMs(s);
    if (s.rules.meet_repair && settled && s.peers.HasOutLink(sender)) FreeOutLink(t, sender);
    return;
  }
  const NodeKey bound = s.links.peer(link);
  // This is a repeated MEET on the link of a handshake, or one from this node itself.
  if (bound.valid() || message.header.sender == s.myself) return;
  const Endpoint endpoint = ClaimedEndpoint(message.header, peer);
  const NodeKey node = AddNode(t, s.RandomName(), endpoint, flag::kHandshake, kNoKey);
  if (!node.valid()) return;
  t.Event({.type = EventType::kHandshakeStarted, .subject = node});
  if (link.inbound() && s.rules.meet_binds_link) BindInLink(t, link, node);
  if (s.links.extensions(link)) s.peers.SetFlags(node, flag::kExtensions);
}

void EndMeet(State& s, NodeKey sender) {
  if (sender.valid() && !s.peers.Has(sender, flag::kHandshake)) {
    s.peers.ClearFlags(sender, flag::kMeet);
  }
}

bool CheckIdentity(Turn& t, LinkId link, const Message& message) {
  State& s = t.s;
  if (link.inbound()) return true;
  if (!s.links.Contains(link)) return false;
  const NodeKey node = s.links.peer(link);
  const NodeKey claimed = message.header.sender;
  if (s.peers.Has(node, flag::kHandshake)) {
    if (!s.tables->pool.names().valid_name(claimed)) return false;
    const NodeKey final_key = FinishHandshake(t, node, claimed, message.header);
    if (!final_key.valid() || message.type != MessageType::kPong) return false;
    HandleAnswer(t, final_key);
    // DEVIATION: the releases ignore this gossip. A new node then depends on its only peer, and
    // stays alone if that one restarts at another address.
    if (s.rules.late_shard_joins && s.peers.size() == 2)
      ApplyGossip(t, final_key, std::get<Heartbeat>(message.body));
    return false;
  }
  if (claimed == node) return true;
  MarkMismatch(t, node, claimed);
  return false;
}

void UpdateAddress(Turn& t, LinkId link, const LinkPeer& peer, NodeKey sender,
                   const Header& header) {
  State& s = t.s;
  // The remote address of an outbound link is where this node looked for the peer, so it is no
  // news.
  if (!link.inbound()) return;
  Endpoint claimed = ClaimedEndpoint(header, peer);
  if (claimed.ip.empty() || claimed == s.peers.facts(sender).address.endpoint) return;
  if (s.rules.bugs.Has(Bug::kOwnAddressGiven)) claimed.ip = peer.local_ip;
  if (s.rules.bugs.Has(Bug::kAddressUnreadable)) claimed.ip = IpText::From("?");
  ChangeAddress(t, sender, claimed);
}

void RememberForgotten(State& s, const NodeName& name) {
  constexpr size_t kMaxRemembered = 1024;
  if (!s.rules.forgotten_keep_away || s.rules.bugs.Has(Bug::kForgottenNodeReturns)) return;
  std::erase(s.forgotten_nodes, name);
  if (s.forgotten_nodes.size() >= kMaxRemembered)
    s.forgotten_nodes.erase(s.forgotten_nodes.begin());
  s.forgotten_nodes.push_back(name);
}

bool AwaitsReadmission(const State& s, NodeKey node) {
  // Only its own heartbeat gives such a node slots or a primary, so most nodes need no search.
  return !s.forgotten_nodes.empty() && s.peers.slot_count(node) == 0 &&
         !s.peers.facts(node).replicaof.valid() &&
         std::ranges::count(s.forgotten_nodes, s.peers.name(node)) != 0;
}

bool Readmit(Turn& t, NodeKey node, const Message& message) {
  State& s = t.s;
  if (!IsHeartbeat(message.type)) return false;
  const NodeName name = s.peers.name(node);
  if (node != s.my_primary() && FateOfSlots(s, message) == SlotsFate::kReassigned) {
    BlacklistAdd(t, name, s.options.blacklist_ttl);
    RemoveNode(t, node);
    return false;
  }
  std::erase(s.forgotten_nodes, name);
  t.Todo(todo::kSave);
  return true;
}

bool TurnAwayForgotten(Turn& t, LinkId link, const Message& message, bool first) {
  const State& s = t.s;
  const Header& header = message.header;
  if (!header.sender.valid()) return false;
  const NodeName name = s.tables->pool.names().name(header.sender);
  if (std::ranges::count(s.forgotten_nodes, name) == 0) return false;
  const bool gossamer = header.Signals(signal_bit::kLeases);
  const SlotsFate fate = FateOfSlots(s, message);
  const bool reassigned = fate == SlotsFate::kReassigned;
  // An operator's MEET opens a link of its own. So does Valkey's repeated MEET after a lost answer,
  // which must not bring back a shard whose slots have been restored elsewhere.
  if (first && message.type == MessageType::kMeet && (gossamer || !reassigned)) return false;
  // Without answers it finds itself in a minority, and neither serves its old slots nor follows
  // their new owner.
  const bool ignored =
      reassigned || (gossamer && fate == SlotsFate::kUnassigned && !Blacklisted(t, name));
  // See MayBeForgotten.
  if (ignored && gossamer) FreeLink(t, link);
  // Gossip would lead it to newer nodes, which do not know that it was forgotten.
  if (!ignored && message.type != MessageType::kPong) SendOn(t, link, MakeNotice(t, kNoKey, 0));
  return true;
}

}  // namespace gossamer
