#include "core/cluster/cluster_node.h"

#include <algorithm>

#include "core/base/check.h"
#include "core/cluster/protocol/cron.h"
#include "core/cluster/protocol/data_check.h"
#include "core/cluster/protocol/early_warning.h"
#include "core/cluster/protocol/elections/election.h"
#include "core/cluster/protocol/elections/fencing.h"
#include "core/cluster/protocol/elections/manual_failover.h"
#include "core/cluster/protocol/elections/nacks.h"
#include "core/cluster/protocol/elections/reelection.h"
#include "core/cluster/protocol/epochs.h"
#include "core/cluster/protocol/failure_detector.h"
#include "core/cluster/protocol/health.h"
#include "core/cluster/protocol/heartbeat.h"
#include "core/cluster/protocol/identity.h"
#include "core/cluster/protocol/lease.h"
#include "core/cluster/protocol/links.h"
#include "core/cluster/protocol/membership.h"
#include "core/cluster/protocol/publish.h"
#include "core/cluster/protocol/saves.h"
#include "core/cluster/protocol/slot_ownership.h"
#include "core/cluster/start/start.h"
#include "core/cluster/text/node_view.h"

namespace gossamer {
namespace {

void CountReceived(State& s, const Message& message) {
  const auto type = static_cast<size_t>(message.type);
  ++s.stats.received[std::min(type, kMessageTypes)];
  s.stats.bytes_received += message.encoded_length;
  if (message.type == MessageType::kPublish || message.type == MessageType::kPublishShard) {
    s.stats.pubsub_bytes_received += message.encoded_length;
  } else if (message.type == MessageType::kModule) {
    s.stats.module_bytes_received += message.encoded_length;
  }
}

// The known node that sent a message with a normal header, or kNoKey. An inbound link that was
// nobody's is then that node's. SOURCE: core/cluster/PROTOCOL.md 4.2.
NodeKey ResolveSender(Turn& t, LinkId link, const Header& header) {
  State& s = t.s;
  const NodeKey bound = s.links.peer(link);
  if (bound.valid() && !s.peers.Has(bound, flag::kHandshake)) return bound;
  const NodeKey claimed = header.sender;
  if (!claimed.valid() || !s.peers.Contains(claimed) || claimed == s.myself) return kNoKey;
  if (!s.tables->pool.names().valid_name(claimed)) return kNoKey;
  if (!bound.valid() && link.inbound()) BindInLink(t, link, claimed);
  return claimed;
}

// Learns from a header what its sender can read. SOURCE: core/bus/WIRE.md 4.3 and 5.
void LearnCapabilities(Turn& t, LinkId link, NodeKey sender, const Header& header) {
  State& s = t.s;
  if ((header.mflags[0] & mflag::kExtData) != 0) {
    if (!s.links.extensions(link)) s.links.SetExtensions(link);
    if (sender.valid()) {
      s.peers.SetFlags(sender, flag::kExtensions);
      const bool marked = (s.peers.marks(sender) & mark::kLinkExtensions) != 0;
      if (!link.inbound() && !marked) s.peers.SetMark(sender, mark::kLinkExtensions);
    }
  }
  if (!sender.valid()) return;
  const bool leases = s.rules.leases && header.Signals(signal_bit::kLeases);
  if (leases != s.peers.KnowsLeases(sender)) s.peers.SetKnowsLeases(sender, leases);
  uint16_t learned = 0;
  if (s.rules.light_publish) learned |= flag::kLightPublish;
  if (s.rules.light_module) learned |= flag::kLightModule;
  if (s.rules.my_primary_fail_flag) learned |= flag::kMyPrimaryFail;
  if (s.rules.vote_nacks) learned |= flag::kVoteNacks;
  const uint16_t now_set = s.peers.flags(sender);
  const auto next = static_cast<uint16_t>((now_set & ~learned) | (header.flags & learned));
  if (next != now_set) s.peers.ReplaceFlags(sender, next);
}

// Handles a message with a light header, which counts only on a link of a node past its handshake.
// SOURCE: core/bus/WIRE.md 3.
void HandleLight(Turn& t, LinkId link, const MessageRef& message) {
  State& s = t.s;
  const NodeKey sender = s.links.peer(link);
  if (!sender.valid() || s.peers.Has(sender, flag::kHandshake)) {
    FreeLink(t, link);
    return;
  }
  s.peers.SetDataReceived(sender, t.ms);
  t.out->Add(Deliver{sender, message});
}

void HandleFail(Turn& t, NodeKey sender, const Fail& fail) {
  State& s = t.s;
  if (!s.peers.Contains(fail.node) || s.peers.Has(fail.node, flag::kFail) || fail.node == s.myself)
    return;
  MarkFail(t, fail.node, sender, 0);
}

// Handles everything but heartbeats, which comes from a known sender.
void Dispatch(Turn& t, NodeKey sender, const MessageRef& message) {
  switch (message->type) {
    case MessageType::kFail:
      return HandleFail(t, sender, std::get<Fail>(message->body));
    case MessageType::kPublish:
    case MessageType::kPublishShard:
    case MessageType::kModule:
      t.out->Add(Deliver{sender, message});
      return;
    case MessageType::kAuthRequest:
      return HandleVoteRequest(t, sender, message->header);
    case MessageType::kAuthAck:
      return HandleVote(t, sender, message->header);
    case MessageType::kAuthNack:
      return HandleNack(t, sender, std::get<VoteNack>(message->body));
    case MessageType::kUpdate:
      return HandleUpdate(t, sender, std::get<SlotUpdate>(message->body));
    case MessageType::kMfStart:
      return sender == t.s.my_primary() ? HandleHandoverRequest(t) : HandleMfStart(t, sender);
    default:
      return;  // an unknown type is counted and ignored
  }
}

void HandleNormal(Turn& t, LinkId link, const LinkPeer& peer, const MessageRef& message,
                  bool first) {
  State& s = t.s;
  const Header& header = message->header;
  const bool heartbeat = IsHeartbeat(message->type);
  const NodeKey sender = ResolveSender(t, link, header);
  // A header that names this node comes from a connection to itself or is forged, so it is
  // nobody's. So is one that names another node than the one whose link it is (DEVIATION: the
  // releases take it for that node's).
  const bool forged =
      header.sender == s.myself || (s.rules.links_keep_identity && !(header.sender == sender));
  const NodeKey known = forged ? kNoKey : sender;
  if (!s.forgotten_nodes.empty() && known.valid() && AwaitsReadmission(s, known) &&
      !Readmit(t, known, *message))
    return;
  LearnCapabilities(t, link, known, header);
  if (known.valid()) {
    s.peers.SetDataReceived(known, t.ms);
    if (s.peers.Refuses(known)) s.peers.ClearMark(known, mark::kRefuses);
    if (!s.peers.Has(known, flag::kHandshake)) {
      if (!LearnEpochs(t, known, header)) return;
      s.peers.SetReplOffset(known, header.repl_offset);
      LearnFences(t, known, header);
      NotePausedOffset(t, known, header);
    }
  }
  if (heartbeat) {
    const bool stranger = !sender.valid() && !s.links.peer(link).valid();
    if (stranger && TurnAwayForgotten(t, link, *message, first)) return;
    HandleHeartbeat(t, link, peer, known, *message);
  } else if (known.valid() && !s.peers.Has(known, flag::kHandshake)) {
    Dispatch(t, known, message);
  } else {
    t.Event({.type = EventType::kUnknownSender,
             .subject = header.sender,
             .value = static_cast<int64_t>(message->type)});
  }
}

}  // namespace

ClusterNode::ClusterNode(const ClusterOptions& options, const Rules& rules, HostTables* tables,
                         const std::optional<NodesConf>& conf, uint64_t seed, uint64_t label_index,
                         Now now, Effects* out)
    : state_(options, rules, tables, seed, label_index, now.mono.us / 1000) {
  Turn t(state_, now, out);
  if (conf.has_value()) {
    StartFrom(t, *conf);
  } else {
    StartFresh(t);
  }
  state_.next_cron = state_.saves.last_saved = t.ms;
  EndBatch(now, out);
}

ClusterNode::ClusterNode(const ClusterOptions& options, const Rules& rules, HostTables* tables)
    : state_(options, rules, tables, 0, 0, 0) {}

ClusterNode::~ClusterNode() = default;

void ClusterNode::Tick(Now now, Effects* out) {
  Turn t(state_, now, out);
  if (t.ms < state_.next_cron) return;
  DropLateReports(t);
  if (WasStopped(t)) TrustAgain(t);
  // Crons that were missed are not made up for, and the phase stays.
  const MonoMs behind = t.ms - state_.next_cron;
  state_.next_cron += (behind / kCronPeriodMs + 1) * kCronPeriodMs;
  RunCron(t);
}

void ClusterNode::OnLinkUp(Now now, LinkId link, const LinkPeer& peer, Effects* out) {
  (void)peer;
  Turn t(state_, now, out);
  State& s = state_;
  if (link.inbound()) {
    if (!s.links.AddInbound(link)) {
      t.out->Add(Close{link});
      return;
    }
    ++s.stats.links_accepted;
    if (s.rules.silent_links_end) s.silent_links.push_back({link, t.ms});
    return;
  }
  if (!s.links.Contains(link)) return;
  ++s.stats.links_opened;
  const NodeKey node = s.links.peer(link);
  s.peers.ClearMark(node, mark::kRefuses);
  // A new link does not restart the clock by which the node is suspected.
  const bool was_pending = s.peers.PingPending(node);
  const MonoMs sent = was_pending ? s.peers.ping_sent_ms(node) : 0;
  SendPing(t, node, s.peers.Has(node, flag::kMeet) ? MessageType::kMeet : MessageType::kPing);
  if (s.rules.bugs.Has(Bug::kMeetSentOnce)) s.peers.ClearFlags(node, flag::kMeet);
  if (was_pending) s.peers.SetPingSent(node, sent);
  RepeatRequest(t, node);
}

void ClusterNode::OnMessage(Now now, LinkId link, const LinkPeer& peer, const MessageRef& message,
                            Effects* out) {
  if (!state_.links.Contains(link)) return;
  Turn t(state_, now, out);
  CountReceived(state_, *message);
  const size_t silent_links = state_.silent_links.size();
  if (link.inbound()) NoteWord(state_, link);
  if (message->light) {
    HandleLight(t, link, message);
  } else {
    HandleNormal(t, link, peer, message, /*first=*/state_.silent_links.size() < silent_links);
  }
}

void ClusterNode::OnBadFrame(Now now, LinkId link, FrameError error, Effects* out) {
  if (!state_.links.Contains(link)) return;
  Turn t(state_, now, out);
  ++state_.stats.bad_frames;
  t.Event({.type = EventType::kBadFrame,
           .subject = state_.links.peer(link),
           .value = static_cast<int64_t>(error)});
  if (FreesLink(error)) FreeLink(t, link);
}

void ClusterNode::OnLinkDown(Now now, LinkId link, LinkError error, Effects* out) {
  if (!state_.links.Contains(link)) return;
  Turn t(state_, now, out);
  t.Event({.type = EventType::kLinkDown,
           .subject = state_.links.peer(link),
           .value = link.inbound() ? 1 : 0});
  // The kernel also accepts connections for a process that hangs, but does not close them.
  const bool closed = error == LinkError::kClosed || error == LinkError::kReset;
  if (closed && !link.inbound() && state_.peers.IsVoting(state_.links.peer(link)))
    state_.health.voter_accepted = true;
  if (!link.inbound()) NoteLinkEnd(t, state_.links.peer(link), error == LinkError::kRefused);
  ForgetLink(t, link);
}

void ClusterNode::OnQueue(Now now, LinkId link, uint64_t bytes, Effects* out) {
  (void)now;
  (void)out;
  const uint64_t limit = state_.options.link_sendbuf_limit_bytes;
  std::vector<LinkId>& over = state_.over_limit;
  const auto at = std::find(over.begin(), over.end(), link);
  const bool now_over = limit != 0 && bytes > limit && state_.links.Contains(link);
  if (now_over && at == over.end()) over.push_back(link);
  // A buffer that has drained before the cron looks is forgiven.
  if (!now_over && at != over.end()) over.erase(at);
}

void ClusterNode::OnConfig(Now now, const ClusterOptions& options, Effects* out) {
  Turn t(state_, now, out);
  const int64_t lease_ms = LeaseMs(state_);
  const bool released = state_.options.replica_no_failover && !options.replica_no_failover;
  if (released && state_.rules.election_on_config && state_.my_primary().valid() &&
      state_.peers.Has(state_.my_primary(), flag::kFail))
    t.Todo(todo::kElection);
  if (state_.rules.extension_priority &&
      options.replica_priority != state_.options.replica_priority)
    t.Todo(todo::kBroadcastPong);
  state_.options = options;
  if (LeaseMs(state_) != lease_ms) NoteLeaseLength(t);
  state_.peers.WakeAll();
  state_.reports.SetValidity(ReportValidityMs(options, state_.rules));
  for (const NodeKey node : state_.peers.order()) {
    if ((state_.peers.marks(node) & mark::kHasReports) != 0 && !state_.reports.MayHave(node)) {
      state_.peers.ClearMark(node, mark::kHasReports);
    }
  }
  AnnounceOptions(t);
  t.Todo(todo::kSave | todo::kUpdateState);
}

void ClusterNode::OnPersisted(Now now, Ticket ticket, PersistResult result, Effects* out) {
  Turn t(state_, now, out);
  HandleSaveEnd(t, ticket, result == PersistResult::kDone);
}

bool ClusterNode::Releases(PersistResult result) const {
  return result == PersistResult::kDone || IgnoresFailedSaves(state_);
}

CommandReply ClusterNode::OnCommand(Now now, const ClusterCommand& command,
                                    const std::vector<SlotKeys>& keys, Effects* out) {
  Turn t(state_, now, out);
  return RunCommand(t, command, keys);
}

void ClusterNode::OnPublish(Now now, bool sharded, std::string_view channel,
                            std::string_view message, Effects* out) {
  Turn t(state_, now, out);
  PublishToNodes(t, sharded, channel, message);
}

void ClusterNode::EndBatch(Now now, Effects* out) {
  State& s = state_;
  if (s.todo == 0) return;
  Turn t(s, now, out);
  const auto take = [&s](uint32_t bits) {
    const bool wanted = (s.todo & bits) != 0;
    s.todo &= ~bits;
    return wanted;
  };
  const auto failover = [&] {
    if (!s.i_am_replica()) {
      if (take(todo::kManualFailover | todo::kElection)) ReelectionStep(t);
      return;
    }
    if (take(todo::kManualFailover)) {
      ManualFailoverStep(t);
      take(todo::kElection);
      ElectionStep(t);
    } else if (take(todo::kElection)) {
      ElectionStep(t);
    }
  };
  if (take(todo::kCountGrants)) CountGrants(t);
  if (s.rules.state_before_failover && take(todo::kUpdateState)) UpdateClusterState(t);
  failover();
  if (take(todo::kUpdateState)) UpdateClusterState(t);
  const bool fsync = take(todo::kFsync);
  Ticket claim;  // what a broadcast of this batch claims must be durable first
  if (take(todo::kSave) || fsync) {
    Ticket ticket = s.vote_ticket;
    if (ticket.value == 0) ticket = {++s.tickets};
    s.vote_ticket = {};
    if (fsync && !s.saves_in_background()) claim = ticket;
    RequestSave(t, {ticket, fsync});
  }
  if (take(todo::kBroadcastPong)) BroadcastPong(t, /*local_replicas_only=*/false, claim);
  // Requests follow the broadcast, so that a successor asks nodes that know of its victory.
  if (s.claim_ticket.value == 0 && take(todo::kAskForLease)) AskForLeases(t);
}

Instant ClusterNode::lease_end() const { return LeaseEnd(state_); }

bool ClusterNode::accepts_replicas() const { return AcceptsReplicas(state_); }

void ClusterNode::OnSyncRequest(const SyncRequest& request) { NoteSyncRequest(state_, request); }

NodeKey ClusterNode::copy_source() const {
  return ChosenReplica(state_, DataCheck::Stage::kCopying);
}

// Nobody can introduce a node to one that knows them all.
bool ClusterNode::KeepsNames() const {
  return state_.peers.size() == state_.tables->pool.names().size() &&
         state_.peers.handshakes() == 0 && !state_.rules.bugs.Has(Bug::kStrangerTakenIn);
}

bool ClusterNode::ChangesNames(const Message& message) {
  const auto* heartbeat = std::get_if<Heartbeat>(&message.body);
  if (heartbeat == nullptr) return false;
  return message.type == MessageType::kMeet ||
         (heartbeat->extensions && !heartbeat->extensions->get().forgotten.empty());
}

NodesConf ClusterNode::Serialize(Now now) const {
  // ConfOf reads only; Turn carries a mutable state for the rules that change it.
  return ConfOf(Turn(const_cast<State&>(state_), now, nullptr));
}

std::string ClusterNode::SerializeState(Now now) const {
  NodesConfFormat format;
  format.client_ports = state_.rules.extension_client_ports;
  format.availability_zone = state_.rules.extension_zone;
  format.replica_priority = state_.rules.extension_priority;
  const std::string text = WriteNodesConf(Serialize(now), format);
  return NodesConfChecksumLine(text) + text;
}

size_t ClusterNode::memory_bytes() const {
  return sizeof(*this) + state_.peers.memory_bytes() + state_.links.memory_bytes() +
         state_.slots.memory_bytes() + state_.reports.memory_bytes() + state_.ring.memory_bytes();
}

}  // namespace gossamer
