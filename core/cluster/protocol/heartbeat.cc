#include "core/cluster/protocol/heartbeat.h"

#include <variant>

#include "core/cluster/protocol/data_check.h"
#include "core/cluster/protocol/early_warning.h"
#include "core/cluster/protocol/elections/candidacy.h"
#include "core/cluster/protocol/elections/fencing.h"
#include "core/cluster/protocol/elections/manual_failover.h"
#include "core/cluster/protocol/epoch_request.h"
#include "core/cluster/protocol/epochs.h"
#include "core/cluster/protocol/extensions.h"
#include "core/cluster/protocol/failure_detector.h"
#include "core/cluster/protocol/gossip.h"
#include "core/cluster/protocol/grants.h"
#include "core/cluster/protocol/identity.h"
#include "core/cluster/protocol/lease.h"
#include "core/cluster/protocol/links.h"
#include "core/cluster/protocol/roles.h"
#include "core/cluster/protocol/slot_ownership.h"

namespace gossamer {
namespace {

// With so many nodes a heartbeat's gossip is longer than its header.
constexpr size_t kBriefBroadcastsFrom = 256;

// ---- Building ----

// The flags by which this release announces on the wire what it can read.
uint16_t Capabilities(const State& s) {
  uint16_t bits = 0;
  if (s.rules.light_publish) bits |= flag::kLightPublish;
  if (s.rules.light_module) bits |= flag::kLightModule;
  if (s.rules.advertise_extensions) bits |= flag::kExtensions;
  if (s.rules.vote_nacks && !s.rules.leases) bits |= flag::kVoteNacks;
  if (s.options.replica_no_failover) bits |= flag::kNoFailover;
  return bits;
}

uint8_t StatusBits(const Turn& t) {
  const State& s = t.s;
  const uint8_t fences = s.rules.binding_votes ? status_bit::kFences : 0;
  if (s.i_am_replica()) {
    return fences | ReplicaDataStatus(s.data) | (IsCandidate(s) ? status_bit::kCandidate : 0);
  }
  return fences | (s.won_my_epoch() ? status_bit::kElected : 0) |
         (s.holds_sync_term() ? status_bit::kHoldsTerm : 0) |
         (IsUnconfirmedVoter(s, t.ms) ? status_bit::kUnconfirmed : 0);
}

struct Signals {
  uint8_t bits = 0;
  uint8_t number = 0;
  uint8_t status = 0;
  const Header* fences_for = nullptr;  // the ping of a voter, whose answer carries the fences
};

// `receiver` is kNoKey on a link that is nobody's yet. A release whose only extension is the host
// name sends it to everybody, and says that it reads extensions only when it has one.
MessageRef MakeHeartbeat(Turn& t, MessageType type, NodeKey receiver, bool with_extensions,
                         Signals signals = {}) {
  State& s = t.s;
  Message* message = s.tables->pool.Make(type);
  FillHeader(t, &message->header);
  message->header.mflags[signal_byte::kBits] |= signals.bits;
  message->header.mflags[signal_byte::kNumber] = signals.number;
  message->header.status |= signals.status;
  if (signals.fences_for != nullptr) AttachFences(s, *signals.fences_for, &message->header);
  if (!s.rules.extension_shard) with_extensions = !s.options.announce_hostname.empty();
  if (s.rules.extension_shard || with_extensions) message->header.mflags[0] |= mflag::kExtData;
  auto& heartbeat = std::get<Heartbeat>(message->body);
  SelectGossip(t, receiver, &heartbeat, message->header.Signals(signal_bit::kBrief));
  if (with_extensions) heartbeat.extensions = CurrentExtensions(t);
  return s.tables->pool.Seal(message);
}

Signals AnswerTo(Turn& t, NodeKey sender, const Header& ping) {
  if (!t.s.rules.leases || !ping.Signals(signal_bit::kLeases)) return {};
  HandleFailoverSignals(t, sender, ping);
  if (sender.valid() && ping.HasStatus(status_bit::kBlocked)) HandleWithdrawalRequest(t, sender);
  Signals answer{.number = ping.signal_number()};
  // A node that has just been replaced may still be a voter in the sender's table.
  const bool as_voter = t.s.i_am_voting() || (answer.number != 0 && sender != t.s.my_primary());
  if (as_voter && sender.valid() && !ping.replicaof.valid()) answer.fences_for = &ping;
  if (ping.Signals(signal_bit::kBrief)) answer.bits |= signal_bit::kBrief;
  if (answer.number != 0 && GrantLease(t, sender, ping)) answer.bits |= signal_bit::kGranted;
  return answer;
}

void SendPong(Turn& t, LinkId link, Signals signals) {
  State& s = t.s;
  if (!s.links.Contains(link)) return;
  const NodeKey peer = s.links.peer(link);
  const bool extensions = (s.rules.link_extensions && s.links.extensions(link)) ||
                          (peer.valid() && s.peers.Has(peer, flag::kExtensions));
  SendOn(t, link, MakeHeartbeat(t, MessageType::kPong, peer, extensions, signals));
}

// ---- Handling ----

void NotePrimaryLease(State& s, const Header& header) {
  s.leases.primary_lease_ms = header.lease_ms;
  if (!header.replicaof.valid() && !header.HasStatus(status_bit::kUnconfirmed)) {
    s.leases.primary_may_wait = false;
  }
}

void CopyNoFailover(Turn& t, NodeKey sender, const Header& header) {
  State& s = t.s;
  const uint16_t now_set = s.peers.flags(sender) & flag::kNoFailover;
  const uint16_t claimed = header.flags & flag::kNoFailover;
  if (now_set == claimed) return;
  s.peers.ReplaceFlags(sender, (s.peers.flags(sender) & ~flag::kNoFailover) | claimed);
  if (s.rules.save_nofailover) t.Todo(todo::kSave);
}

}  // namespace

void FillHeader(const Turn& t, Header* header) {
  const State& s = t.s;
  const NodeKey primary = s.my_primary();
  const NodeKey owner = s.i_am_replica() && primary.valid() ? primary : s.myself;
  const PeerFacts& mine = s.peers.facts(s.myself);
  const PeerFacts& owners = s.peers.facts(owner);
  header->sender = s.myself;
  header->replicaof = owner == s.myself ? kNoKey : primary;
  header->flags = s.peers.flags(s.myself) | Capabilities(s) | flag::kMyself;
  header->state = s.health.ok ? 0 : 1;
  header->mflags[0] = s.manual_failover.active() && s.i_am_primary() ? mflag::kPaused : uint8_t{0};
  header->mflags[signal_byte::kBits] = s.rules.leases ? signal_bit::kLeases : uint8_t{0};
  header->port = mine.address.endpoint.port;
  header->pport = mine.address.endpoint.pport;
  header->cport = mine.address.endpoint.cport;
  header->ip = s.options.announce_ip.empty() ? IpText{} : mine.address.endpoint.ip;
  header->current_epoch = s.current_epoch;
  header->config_epoch = owners.config_epoch;
  header->repl_offset = s.data.repl_offset;
  header->slots = owner == s.myself ? AdvertisedSlots(s) : owners.slots;
  if (!s.rules.leases) return;
  header->lease_ms = static_cast<uint32_t>(LeaseMs(s));
  header->status = StatusBits(t);
  if (s.rules.binding_votes) header->fences_digest = s.leases.fences.digest();
}

MessageRef MakeBare(Turn& t, MessageType type, uint8_t mflags0) {
  Message* message = t.s.tables->pool.Make(type);
  FillHeader(t, &message->header);
  message->header.mflags[0] |= mflags0;
  return t.s.tables->pool.Seal(message);
}

MessageRef MakeNotice(Turn& t, NodeKey about, uint8_t signals) {
  Message* message = t.s.tables->pool.Make(MessageType::kPong);
  FillHeader(t, &message->header);
  message->header.mflags[0] |= mflag::kExtData;
  message->header.mflags[signal_byte::kBits] |= signals;
  auto& heartbeat = std::get<Heartbeat>(message->body);
  if (about.valid()) GossipAbout(t, about, &heartbeat);
  heartbeat.extensions = CurrentExtensions(t);
  return t.s.tables->pool.Seal(message);
}

void Probe(Turn& t, NodeKey peer, uint8_t signals) {
  if (!t.s.peers.HasOutLink(peer) || t.s.peers.PingPending(peer)) return;
  SendPing(t, peer, MessageType::kPing, signals);
}

void SendPing(Turn& t, NodeKey peer, MessageType type, uint8_t signals) {
  State& s = t.s;
  if (s.leases.resumption) signals |= signal_bit::kResuming;
  if (AsksToTakeOver(s, peer)) signals |= signal_bit::kTakeOver;
  const uint8_t status = AsksToWithdraw(s, peer) ? status_bit::kBlocked : 0;
  const MessageRef message = MakeHeartbeat(t, type, peer, PeerTakesExtensions(s, peer),
                                           {signals, OpenLeaseRequest(s, peer), status});
  SendTo(t, peer, message);
  if (type == MessageType::kPing) s.peers.SetPingSent(peer, t.ms);
  if (type == MessageType::kMeet) s.peers.SetMoment(peer, Moment::kMeetSent, t.ms);
}

void BroadcastPong(Turn& t, bool local_replicas_only, Ticket after) {
  State& s = t.s;
  const NodeKey my_primary = s.my_primary();
  // Hundreds of shards may win their elections at once, and each winner's gossip to all would grow
  // with the square of the cluster.
  const bool brief = s.rules.epochs_apart && s.peers.size() >= kBriefBroadcastsFrom;
  const MessageRef notice = brief ? MakeNotice(t, kNoKey, 0) : nullptr;
  for (const NodeKey peer : s.peers.order()) {
    if (peer == s.myself || !s.peers.HasOutLink(peer) || s.peers.Has(peer, flag::kHandshake))
      continue;
    if (local_replicas_only) {
      const NodeKey primary = s.peers.facts(peer).replicaof;
      const bool local = s.peers.IsReplica(peer) && primary.valid() &&
                         (primary == s.myself || primary == my_primary);
      if (!local) continue;
    }
    if (brief && s.peers.KnowsLeases(peer)) {
      SendTo(t, peer, notice, after);
      continue;
    }
    const bool extensions = PeerTakesExtensions(s, peer);
    SendTo(t, peer, MakeHeartbeat(t, MessageType::kPong, peer, extensions), after);
  }
}

void HandleHeartbeat(Turn& t, LinkId link, const LinkPeer& peer, NodeKey sender,
                     const Message& message) {
  State& s = t.s;
  const auto& heartbeat = std::get<Heartbeat>(message.body);
  const Header& header = message.header;
  if (message.type != MessageType::kPong) {
    LearnOwnIp(t, message.type, peer);
    if (message.type == MessageType::kMeet) {
      HandleMeet(t, link, peer, sender, message);
      // Where a stranger may introduce nodes, one message can fill the table.
      const NodeKey introducer = s.rules.strangers_introduce ? s.links.peer(link) : kNoKey;
      if (!sender.valid()) ApplyGossip(t, introducer, heartbeat);
    }
    SendPong(t, link, AnswerTo(t, sender, header));
  }
  EndMeet(s, sender);
  if (!CheckIdentity(t, link, message)) return;
  if (!sender.valid() || s.peers.Has(sender, flag::kHandshake)) return;
  CopyNoFailover(t, sender, header);
  if (message.type == MessageType::kPing) UpdateAddress(t, link, peer, sender, header);
  const bool answer = !link.inbound() && message.type == MessageType::kPong;
  const bool fresh = answer && s.peers.AnswerIsNews(sender);
  if (answer) {
    ShortenGrant(t, sender, header);
    HandleAnswer(t, sender);
    HandleLeaseAnswer(t, sender, header);
  }
  bool was_replica = false;
  if (!ApplyClaimedRole(t, sender, header, fresh, &was_replica)) return;
  ApplyClaimedSlots(t, sender, header, was_replica);
  if (s.rules.leases && sender == s.my_primary()) NotePrimaryLease(s, header);
  if (s.data_check) NoteReplicaStatus(s, sender, header);
  ResolveCollision(t, sender, header);
  ApplyGossip(t, sender, heartbeat);
  if (header.Signals(signal_bit::kAlarm)) HandleAlarm(t, sender);
  // A node with these rules always has extensions, but after a restart it omits them until it knows
  // that its peer reads them. That must not erase its host name or its priority, which may
  // never come again.
  const PeerAddress& known = s.peers.facts(sender).address;
  const bool omitted = !heartbeat.extensions && s.rules.leases &&
                       header.Signals(signal_bit::kLeases) &&
                       (!known.hostname.empty() || known.replica_priority != 0);
  if (!omitted) ApplyExtensions(t, sender, heartbeat);
}

}  // namespace gossamer
