#include "core/cluster/protocol/cron.h"

#include <algorithm>
#include <vector>

#include "core/cluster/protocol/data_check.h"
#include "core/cluster/protocol/early_warning.h"
#include "core/cluster/protocol/elections/election.h"
#include "core/cluster/protocol/elections/fencing.h"
#include "core/cluster/protocol/elections/manual_failover.h"
#include "core/cluster/protocol/elections/reelection.h"
#include "core/cluster/protocol/failure_detector.h"
#include "core/cluster/protocol/grants.h"
#include "core/cluster/protocol/health.h"
#include "core/cluster/protocol/heartbeat.h"
#include "core/cluster/protocol/lease.h"
#include "core/cluster/protocol/links.h"
#include "core/cluster/protocol/membership.h"
#include "core/cluster/protocol/replica_migration.h"
#include "core/cluster/protocol/replica_ring.h"
#include "core/cluster/protocol/roles.h"
#include "core/cluster/protocol/saves.h"
#include "core/cluster/protocol/slot_ownership.h"
#include "core/cluster/protocol/survey.h"
#include "core/cluster/state/bulk_connects.h"

namespace gossamer {
namespace {

constexpr uint64_t kRandomPingEvery = 10;
constexpr uint64_t kRestingPingEvery = 40;
// The answers to so many pings tell of nearly every node, at a tenth of them each.
constexpr int64_t kPingsPerWave = 50;
constexpr uint64_t kDropGrantsEvery = 50;
constexpr int kRandomPingDraws = 5;
constexpr int64_t kReconnectsPerHalfTimeout = 10;
// The mended rule tries a silent node every T / 5.
constexpr int64_t kReconnectsPerTimeout = 5;
// The rows that the cron looks at are far apart in memory, so this many are fetched ahead.
constexpr size_t kPeersAhead = 16;

int64_t HalfTimeoutMs(const State& s) { return std::max<int64_t>(s.timeout_ms() / 2, 1); }

// Closes links whose send buffer has passed the limit. SOURCE: core/cluster/PROTOCOL.md 4.3.
void FreeFullLinks(Turn& t) {
  for (const LinkId link : t.s.over_limit) {
    if (!t.s.links.Contains(link)) continue;
    ++t.s.stats.link_buffer_exceeded;
    t.Event({.type = EventType::kLinkBufferExceeded, .subject = t.s.links.peer(link)});
    FreeLink(t, link);
  }
  t.s.over_limit.clear();
}

// A disk that refused a save may go on refusing, so the next save waits for a cron.
void RetrySave(Turn& t) {
  if ((t.s.todo & todo::kRetrySave) == 0) return;
  t.s.todo &= ~todo::kRetrySave;
  t.Todo(todo::kSaveFsync);
}

// A node of a release waits for ever for the answer to a ping, while it hears the peer on the other
// link. It pings again only on a new connection.
void FreeUnansweredLinks(Turn& t) {
  if ((t.s.todo & todo::kFreeInLinks) == 0) return;
  t.s.todo &= ~todo::kFreeInLinks;
  if (t.s.rules.bugs.Has(Bug::kAnswersDropped)) return;
  for (const NodeKey node : t.s.peers.order()) FreeInLink(t, node);
}

// When the mended rule next tries a node without outbound link. One that is connected to this node
// is there, so it is tried at once. So is one that is to be pinged, as pings start the clock by
// which a silent node is suspected.
MonoMs ConnectDue(const Turn& t, NodeKey node) {
  const PeerTable& peers = t.s.peers;
  if (peers.HasInLink(node)) return t.ms;
  // Where a refusal shortens the timeout, it has to be found out within that time.
  const int64_t dead_ms = peers.Refuses(node) ? 0 : t.s.options.dead_node_timeout.ms();
  const int64_t timeout_ms = dead_ms > 0 ? std::min(dead_ms, t.s.timeout_ms()) : t.s.timeout_ms();
  const MonoMs due = peers.out_link_ms(node) + timeout_ms / kReconnectsPerTimeout;
  if (peers.PingPending(node)) return due;
  return std::min(due, peers.pong_ms(node) + PingIntervalMs(t.s) + 1);
}

// True when a connect may be tried now. SOURCE: core/cluster/PROTOCOL.md 4.1.
bool MayConnect(Turn& t, NodeKey node) {
  State& s = t.s;
  if (!s.rules.throttle_reconnects) return true;
  if (s.rules.reconnects_wait) return t.ms >= ConnectDue(t, node);
  const int64_t interval = HalfTimeoutMs(s) / kReconnectsPerHalfTimeout;
  const bool tried_lately = !s.peers.HasInLink(node) && t.ms - s.peers.out_link_ms(node) < interval;
  // The budget may go negative and then limits nothing, as in the releases.
  if (tried_lately && s.reconnect_budget == 0) return false;
  --s.reconnect_budget;
  return true;
}

// Sends another MEET to a peer that has had no link to this node for long, as it has probably
// forgotten it. SOURCE: core/cluster/PROTOCOL.md 5.2.
void RepairOneSided(Turn& t, NodeKey node) {
  State& s = t.s;
  constexpr uint16_t kAbnormal = flag::kHandshake | flag::kMeet | flag::kPfail | flag::kFail;
  if (!s.rules.meet_repair || s.peers.HasInLink(node) || !s.peers.HasOutLink(node)) return;
  if (s.peers.Has(node, kAbnormal)) return;
  if ((s.peers.marks(node) & mark::kForgotMe) != 0) return;
  // DEVIATION: the releases also send it to a peer that is down. A node of another cluster that
  // gets its address then receives the MEET, and the two clusters merge.
  const bool answers =
      s.peers.data_received_ms(node) > s.peers.out_link_ms(node) && !s.peers.PingPending(node);
  if (s.rules.forgotten_keep_away && !answers) return;
  const int64_t patience = HandshakeTimeoutMs(s);
  if (t.ms - s.peers.in_link_freed_ms(node) <= patience) return;
  if (t.ms - s.peers.moment(node, Moment::kMeetSent) <= patience) return;
  if (s.rules.meet_repair_needs_multi_meet && !s.peers.Has(node, flag::kLightModule)) return;
  // With the flag, each new link would begin with a MEET.
  if (!s.rules.forgotten_keep_away) s.peers.SetFlags(node, flag::kMeet);
  SendPing(t, node, MessageType::kMeet);
}

// Looks after the node's links and its handshake. False when the node is gone.
bool KeepConnected(Turn& t, NodeKey node) {
  State& s = t.s;
  if (s.peers.Has(node, flag::kHandshake) &&
      t.ms - s.peers.moment(node, Moment::kCreated) > HandshakeTimeoutMs(s)) {
    t.Event({.type = EventType::kHandshakeTimedOut, .subject = node});
    RemoveNode(t, node);
    return false;
  }
  RepairOneSided(t, node);
  if (!s.peers.HasOutLink(node) && MayConnect(t, node)) {
    s.peers.InBulk(node) ? s.peers.bulk_links().Open(node) : OpenLink(t, node);
  }
  return true;
}

// Nodes of the releases need all heartbeats to find out who has failed, and a node that lacks
// owners of slots has to hear from them.
bool MaySavePings(Turn& t) {
  return t.s.rules.pings_paced && t.s.slots.assigned() == kSlots &&
         CurrentSurvey(t).all_know_leases;
}

// While nothing happens, the renewals of a shard's lease take the place of most random pings.
bool RandomPingIsDue(Turn& t) {
  const State& s = t.s;
  if (s.cron_iteration % kRandomPingEvery != 0) return false;
  const bool rests = MaySavePings(t) && (s.i_am_replica() || s.leases.needed) && s.health.ok &&
                     s.peers.pfail().empty() && t.ms - CurrentSurvey(t).at > s.timeout_ms();
  return !rests || s.cron_iteration % kRestingPingEvery == 0;
}

// Lets the pings that are due in one cron leave a few at a time. Gossip has whole seconds, so they
// are due for everybody at once, and the answers to the first ones make most others needless.
class PingPace {
 public:
  explicit PingPace(Turn& t)
      : grace_ms_(MaySavePings(t) ? PingIntervalMs(t.s) / 3 : 0),
        left_(kPingsPerWave * kCronPeriodMs / std::max(grace_ms_, kCronPeriodMs) + 1) {}

  // Even the first ones wait a little, which saves what leases cost where few are due at a time.
  int64_t least_wait_ms() const { return grace_ms_ / 4; }
  // Takes the rows out of a cron's that have nothing but a ping to wait for, and get none this
  // time. One more than those is kept, as the random ping may go to one of them.
  void Postpone(Turn& t, std::vector<NodeKey>* rows) const {
    if (grace_ms_ == 0 || t.s.manual_failover.active()) return;
    PeerTable& peers = t.s.peers;
    const MonoMs urgent_before = t.ms - PingIntervalMs(t.s) - grace_ms_;
    int64_t kept = 0;
    std::erase_if(*rows, [&](NodeKey node) {
      if (!peers.AtRest(node) || peers.pong_ms(node) < urgent_before || kept++ <= left_)
        return false;
      peers.Postpone(node);
      return true;
    });
  }
  bool Allows(int64_t overdue_ms) {
    return overdue_ms > grace_ms_ || (overdue_ms > least_wait_ms() && left_-- > 0);
  }

 private:
  int64_t grace_ms_;
  int64_t left_;
};

// Pings one more node each second: of five that are drawn, the one whose last answer is oldest.
void RandomPing(Turn& t) {
  State& s = t.s;
  NodeKey oldest = kNoKey;
  for (int i = 0; i < kRandomPingDraws; ++i) {
    const NodeKey node = s.peers.order()[s.ping_rng.Below(s.peers.size())];
    if (s.peers.PingPending(node) || node == s.myself) continue;
    if (!s.peers.HasOutLink(node) && !s.rules.reconnects_wait) continue;
    if (s.peers.Has(node, flag::kHandshake | flag::kNoAddr)) continue;
    if (!oldest.valid() || s.peers.hot()[node.value].pong < s.peers.hot()[oldest.value].pong)
      oldest = node;
  }
  if (!oldest.valid()) return;
  if (!s.peers.HasOutLink(oldest)) OpenLink(t, oldest);
  SendPing(t, oldest, MessageType::kPing);
}

// Such nodes are rare, and the table is searched much faster by key than in its order.
std::vector<NodeKey> StrayHeads(const State& s) {
  std::vector<NodeKey> heads;
  for (size_t row = 0; row < s.peers.row_count(); ++row) {
    const NodeKey node{static_cast<uint16_t>(row)};
    if (s.peers.IsVoting(node) || !s.peers.Contains(node)) continue;
    if (s.peers.IsPrimary(node) || s.peers.HasReplicas(node)) heads.push_back(node);
  }
  std::ranges::sort(heads, {}, [&s](NodeKey node) { return s.peers.order_position(node); });
  return heads;
}

// Of the nodes that neither have slots nor follow one that has, pings the one that has said nothing
// for longest. Mostly this node has missed that it got slots or a primary, or took an overtaken
// word for its last. DEVIATION: the releases wait for a random ping, as gossip vouches for it. In a
// large cluster that takes minutes.
void PingStray(Turn& t) {
  const State& s = t.s;
  if (!s.rules.empty_claims_wait || s.cron_iteration % kRandomPingEvery != 0) return;
  NodeKey oldest = kNoKey;
  MonoMs heard = t.ms - PingIntervalMs(s);
  const auto consider = [&](NodeKey node) {
    if (node == s.myself || !s.peers.HasOutLink(node) || s.peers.PingPending(node)) return;
    if (s.peers.Has(node, flag::kHandshake) || s.peers.data_received_ms(node) >= heard) return;
    oldest = node;
    heard = s.peers.data_received_ms(node);
  };
  for (const NodeKey node : t.s.stray_heads.At(s.peers.version(), [&s] { return StrayHeads(s); })) {
    if (s.peers.IsPrimary(node)) consider(node);
    s.peers.ForEachReplica(node, consider);
  }
  if (oldest.valid()) SendPing(t, oldest, MessageType::kPing);
}

// True when the link to `node` has left a ping unanswered for too long.
bool LinkIsSilent(const Turn& t, NodeKey node) {
  const State& s = t.s;
  const int64_t half = s.timeout_ms() / 2;
  if (!s.peers.HasOutLink(node) || !s.peers.PingPending(node)) return false;
  if (t.ms - s.peers.out_link_ms(node) <= s.timeout_ms()) return false;
  if (t.ms - s.peers.ping_sent_ms(node) <= half) return false;
  // Only an answer ends a suspicion, so who is suspected gets a new link. DEVIATION: releases
  // before 9.2 keep a dead link to a node for ever while that node is heard on its own link.
  const bool suspected = s.peers.Has(node, flag::kPfail | flag::kFail);
  if (s.rules.silent_links_end && suspected) return true;
  // Leases and votes need this very link, too. A slow one is kept while it carries a manual
  // failover.
  const bool unanswered = t.ms - s.peers.ping_sent_ms(node) > s.timeout_ms();
  if (s.rules.stuck_pings_reconnect && unanswered) return true;
  const bool stuck = s.rules.silent_links_end && unanswered;
  if ((stuck || OpenLeaseRequest(s, node) != 0) && !s.manual_failover.active()) return true;
  return t.ms - s.peers.data_received_ms(node) > half;
}

// Replaces a silent link, sends a ping that is due, and suspects a silent node.
void CheckNode(Turn& t, NodeKey node, PingPace* pace) {
  State& s = t.s;
  if (LinkIsSilent(t, node) && !s.rules.bugs.Has(Bug::kNoLinkReset)) {
    t.Event({.type = EventType::kLinkReset, .subject = node});
    FreeOutLink(t, node);
  }
  const int64_t overdue_ms = t.ms - s.peers.pong_ms(node) - PingIntervalMs(s);
  if (s.peers.HasOutLink(node) && !s.peers.PingPending(node) && overdue_ms > 0 &&
      !s.rules.bugs.Has(Bug::kNoDuePings)) {
    if (pace->Allows(overdue_ms)) return SendPing(t, node, MessageType::kPing);
    s.peers.Postpone(node);
  }
  if (s.manual_failover.active() && s.manual_failover.replica == node && s.peers.HasOutLink(node)) {
    SendPing(t, node, MessageType::kPing);
    return;
  }
  CheckSilence(t, node);
}

// The earliest time at which a node that owes an answer may be suspected.
MonoMs SuspicionDue(const State& s, NodeKey node) {
  return std::max(s.peers.ping_sent_ms(node), s.peers.data_received_ms(node)) +
         TimeoutOfMs(s, node);
}

// Lets the cron pass over a node that is not there until it is to be tried or becomes suspect.
void LetSleep(Turn& t, NodeKey node) {
  State& s = t.s;
  constexpr uint16_t kRestless = flag::kHandshake | flag::kMeet;
  if (s.peers.HasOutLink(node) || s.peers.HasInLink(node) || s.peers.Has(node, kRestless)) return;
  MonoMs until = ConnectDue(t, node);
  if (s.peers.PingPending(node) && !s.peers.Has(node, flag::kPfail | flag::kFail)) {
    until = std::min(until, SuspicionDue(s, node));
  }
  if (until > t.ms + kCronPeriodMs) s.peers.Sleep(node, until);
}

// Lets the cron do no more than connect to a node in bulk, until it is to be pinged or suspected.
void LetSleepInBulk(Turn& t, NodeKey node) {
  constexpr int64_t kLongSleepMs = 3'600'000;
  State& s = t.s;
  const bool budget_left = !s.rules.throttle_reconnects || s.reconnect_budget > 0;
  if (!budget_left || s.peers.HasInLink(node) || s.manual_failover.active()) return;
  MonoMs until = t.ms + kLongSleepMs;
  if (!s.peers.PingPending(node)) {
    until = s.peers.pong_ms(node) + PingIntervalMs(s);
  } else if (!s.peers.Has(node, flag::kPfail | flag::kFail)) {
    until = SuspicionDue(s, node);
  }
  if (until > t.ms + kCronPeriodMs) s.peers.Sleep(node, until);
}

void CheckNodes(Turn& t) {
  State& s = t.s;
  std::vector<NodeKey>& rows = s.tables->rows;
  PingPace pace(t);
  s.peers.CollectCronRows(t.ms, PingIntervalMs(s) + pace.least_wait_ms(), &rows);
  pace.Postpone(t, &rows);
  const int64_t half = HalfTimeoutMs(s);
  s.reconnect_budget =
      static_cast<int64_t>(s.peers.size()) * kCronPeriodMs / half * kReconnectsPerHalfTimeout;
  BeginBulkRound(t, &rows);
  const NodeKey paused_for = s.manual_failover.replica;
  if (paused_for.valid() && s.peers.Contains(paused_for) &&
      std::find(rows.begin(), rows.end(), paused_for) == rows.end()) {
    rows.push_back(paused_for);
  }
  s.pfail_count = s.peers.sleeping_pfail();
  for (size_t i = 0; i < rows.size(); ++i) {
    if (i + kPeersAhead < rows.size()) s.peers.Prefetch(rows[i + kPeersAhead]);
    const NodeKey node = rows[i];
    if (!s.peers.Contains(node) || s.peers.Has(node, flag::kNoAddr)) continue;
    if (s.peers.Has(node, flag::kPfail)) ++s.pfail_count;
    KeepConnected(t, node);
  }
  if (RandomPingIsDue(t)) RandomPing(t);
  PingStray(t);
  for (const NodeKey node : rows) {
    if (!s.peers.Contains(node) || s.peers.Has(node, flag::kNoAddr | flag::kHandshake)) continue;
    CheckNode(t, node, &pace);
    if (s.rules.reconnects_wait) LetSleep(t, node);
    if (s.peers.InBulk(node)) LetSleepInBulk(t, node);
  }
}

}  // namespace

int64_t PingIntervalMs(const State& s) {
  return s.options.ping_interval.us > 0 ? s.options.ping_interval.ms() : s.timeout_ms() / 2;
}

void RunCron(Turn& t) {
  State& s = t.s;
  ++s.cron_iteration;
  s.peers.KeepTime(t.ms);
  WatchWallClock(t);
  RetrySave(t);
  WatchSaves(t);
  // A node says nothing while its claim is not on disk, so it must not judge others by their
  // silence, but they will judge it. The releases do nothing at all while they wait for the disk,
  // and serve nobody.
  if (s.claim_ticket.value != 0) return StopIfSilent(t);
  FreeUnansweredLinks(t);
  FreeFullLinks(t);
  FreeSilentLinks(t);
  FollowEmptyClaimant(t);
  KeepLease(t);
  if (s.cron_iteration % kDropGrantsEvery == 0) {
    DropOldGrants(t);
    DropObsoleteFences(t);
    ResolveDuplicateShardId(t);
  }
  CheckNodes(t);
  PollVoters(t);
  RemindHeirs(t);
  RetryFails(t);
  CheckManualFailoverTimeout(t);
  DataCheckStep(t);
  ReelectionStep(t);
  BreakReplicaRing(t);
  if (s.i_am_replica()) {
    WatchPrimary(t);
    ManualFailoverStep(t);
    ElectionStep(t);
    ReplicaMigrationStep(t);
  }
  if ((s.todo & todo::kUpdateState) != 0 || !s.health.ok) {
    s.todo &= ~todo::kUpdateState;
    UpdateClusterState(t);
  }
}

}  // namespace gossamer
