#include "core/cluster/snapshot.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <utility>

#include "core/base/check.h"
#include "core/base/fields.h"
#include "core/cluster/protocol/lease.h"
#include "core/cluster/protocol/recent_imports.h"
#include "core/cluster/state/consistency.h"
#include "core/cluster/state/snapshot_fields.h"

namespace gossamer {
namespace {

constexpr uint32_t kFormat = 11;
// Logs of released servers have this format: without claims, and with a ring of rows or whole
// lines.
constexpr uint32_t kOldestFormat = 2;
constexpr uint32_t kMagic = 0x676f5353;  // "goSS"
// Ranks and budgets are counts of nodes, or nearly so.
constexpr int64_t kMaxSnapshotNodes = 1 << 20;
constexpr int64_t kMaxRetries = 1 << 20;
constexpr uint32_t kAllTodo = todo::kAskForLease * 2 - 1;

// Refuses a number that was read and is outside [low, high].
template <class Archive, class T>
void Limit(Archive& a, const T& value, T low, T high) {
  if constexpr (Archive::kReads) a.Require(value >= low && value <= high);
}

// The fields stand in the order of format 2. What is not planned or asked has the values of none.
template <class Archive, class Self>
void DescribeElection(Archive& a, Self& e) {
  Election::Plan plan = e.plan.value_or(Election::Plan{.at = kLongAgo});
  Election::Request request = e.request.value_or(Election::Request{.at = kLongAgo});
  bool requested = e.request.has_value();
  DescribeTime(a, plan.at);
  DescribeTime(a, request.at);
  DescribeTime(a, request.retry_at);
  a(requested, e.epoch, e.votes, e.voters, request.retries, plan.rank, plan.failed_primary_rank,
    plan.best_ranked, e.reason);
  DescribeTime(a, e.reason_logged);
  if (a.format() >= 9) a(plan.earlier_retries);
  if (a.format() >= 11) a(e.refusers);
  Limit(a, request.retries, int64_t{0}, kMaxRetries);
  Limit(a, plan.earlier_retries, int64_t{0}, kMaxRetries);
  Limit(a, plan.rank, int64_t{0}, kMaxSnapshotNodes);
  Limit(a, plan.failed_primary_rank, int64_t{0}, kMaxSnapshotNodes);
  Limit(a, e.reason, CantFailover::kNone, CantFailover::kNoData);
  if constexpr (Archive::kReads) {
    if (plan.at != kLongAgo) e.plan = plan;
    if (requested) e.request = request;
  }
}

template <class Archive, class Self>
void DescribeManualFailover(Archive& a, Self& m) {
  DescribeTime(a, m.end);
  a(m.replica, m.primary_offset, m.can_start);
  if (a.format() >= 7) a(m.forced, m.epoch);
  if (a.format() >= 9) a(m.deferred);
}

template <class Archive, class Self>
void DescribeHealth(Archive& a, Self& h) {
  a(h.ok, h.reason, h.safe_to_join, h.size, h.reachable, h.failed_owner);
  DescribeTime(a, h.first_call);
  DescribeTime(a, h.minority);
  Limit(a, h.reason, StateReason::kNone, StateReason::kDataCheck);
}

// Before format 11, AUTH_NACK is among the unknown types.
template <class Archive, class Self>
void DescribeCounts(Archive& a, Self& counts) {
  if constexpr (Archive::kReads) {
    if (a.format() < 11) {
      std::array<uint64_t, static_cast<size_t>(MessageType::kAuthNack) + 1> old{};
      a(old);
      std::copy(old.begin(), old.end() - 1, counts.begin());
      counts.back() = old.back();
      return;
    }
  }
  a(counts);
}

template <class Archive, class Self>
void DescribeStats(Archive& a, Self& s) {
  DescribeCounts(a, s.sent);
  DescribeCounts(a, s.received);
  a(s.bytes_sent, s.bytes_received, s.pubsub_bytes_sent, s.pubsub_bytes_received,
    s.module_bytes_sent, s.module_bytes_received, s.gossip_entries_sent, s.gossip_entries_received,
    s.link_buffer_exceeded, s.bad_frames, s.epochs_refused, s.nodes_refused);
  if (a.format() >= 11) a(s.links_accepted, s.links_opened);
}

// Reads the ring of format 2, which holds the numbers of runs that are all equally long.
void ReadOldRing(FieldReader& a, const PeerTable& peers, GossipRing* ring) {
  std::vector<uint16_t> places;
  uint64_t run = 0;
  uint64_t at = 0;
  uint64_t membership = 0;
  a(places, run, at, membership);
  a.Require(run == 1 || run == PeerTable::kRowsPerLine);
  a.Require(at <= places.size() * run);
  if (!a.ok()) return;
  const size_t rows = peers.row_count();
  std::vector<RowRun> runs;
  for (const uint16_t place : places) {
    const size_t first = place * run;
    a.Require(first < rows);
    if (!a.ok()) return;
    runs.push_back(
        {static_cast<uint16_t>(first), static_cast<uint16_t>(std::min<size_t>(run, rows - first))});
  }
  GossipRing::Place place{static_cast<size_t>(at / run), static_cast<size_t>(at % run)};
  // The last run may have been longer than the table.
  if (place.at < runs.size() && place.row >= runs[place.at].count) place = {place.at + 1, 0};
  a.Require(ring->Restore(std::move(runs), place, membership, peers));
}

template <class Archive, class Self>
void DescribeRing(Archive& a, Self& s) {
  if constexpr (Archive::kReads) {
    if (a.format() < 3) return ReadOldRing(a, s.peers, &s.ring);
  }
  std::vector<RowRun> runs = s.ring.runs();
  auto at = static_cast<uint64_t>(s.ring.place().at);
  auto row = static_cast<uint64_t>(s.ring.place().row);
  uint64_t membership = s.ring.membership();
  a(runs, at, row, membership);
  if constexpr (Archive::kReads) {
    const GossipRing::Place place{static_cast<size_t>(at), static_cast<size_t>(row)};
    a.Require(a.ok() && s.ring.Restore(std::move(runs), place, membership, s.peers));
  }
}

// Extensions were made at some moment and hold for a while, so they are kept as they are.
template <class Archive, class Self>
void DescribeExtensions(Archive& a, Self& s) {
  bool present = static_cast<bool>(s.extensions);
  a(present, s.extensions_until);
  if (!present) return;
  Extensions x;
  if (s.extensions) x = s.extensions->get();
  a(x);
  if constexpr (Archive::kReads) s.extensions = ExtensionsRef(new SharedExtensions(std::move(x)));
}

template <class Archive, class Self>
void DescribeData(Archive& a, Self& d) {
  a(d.repl_offset, d.link_up, d.data_fresh.us, d.has_keys, d.writes_paused);
  Limit(a, d.data_fresh.us, kLongAgo, INT64_MAX / 4);
  if (a.format() >= 7) a(d.has_functions, d.loaded, d.copying);
  if (a.format() >= 8) a(d.sync_term);
  Limit(a, d.sync_term, SyncTerm::kNone, SyncTerm::kAwaited);
  Limit(a, d.loaded, LoadedData::kLatest, LoadedData::kDamaged);
}

template <class Archive, class Self>
void DescribeFasterFailover(Archive& a, Self& s) {
  DescribeTime(a, s.restarted);
  a(s.survey.version, s.survey.value.all_know_leases, s.survey.value.heirs);
  DescribeTime(a, s.survey.value.at);
  a(s.leases.needed, s.leases.grantors, s.leases.succession, s.leases.grants);
  DescribeTime(a, s.leases.begin);
  DescribeTime(a, s.leases.end);
  DescribeTime(a, s.leases.granted_unasked);
  a(s.vote_log.floor, s.vote_log.given);
}

template <class Archive, class Self>
void DescribeLeaseGuards(Archive& a, Self& leases) {
  a(leases.grants_received, leases.resumption, leases.epoch_request, leases.primary_lease_ms,
    leases.new_to_primary);
  Limit(a, leases.primary_lease_ms, int64_t{0}, int64_t{UINT32_MAX});
  if (a.format() < 11) {
    MonoMs unused = kLongAgo;
    DescribeTime(a, unused);
  }
  DescribeTime(a, leases.clients_wait_until);
  DescribeTime(a, leases.epoch_changed);
}

template <class Archive, class Self>
void DescribeFencing(Archive& a, Self& leases) {
  std::vector<Fence> fences = leases.fences.ToVector();
  a(fences, leases.applied_fences, leases.peers_without_fences, leases.standstill_reported,
    leases.wait_ms, leases.primary_may_wait, leases.recent_imports);
  Limit(a, leases.wait_ms, int64_t{0}, int64_t{UINT32_MAX});
  DescribeTime(a, leases.blocked_since);
  if constexpr (Archive::kReads) leases.fences = Fences(std::move(fences));
}

// In format 6 every grant has the node's own length, and a lease can have an end before it begins.
void UpgradeLeases(State* s) {
  Leases& leases = s->leases;
  for (auto& [shard, grant] : leases.grants) grant.until = grant.at + LeaseMs(*s);
  for (auto& [key, grantor] : leases.grantors) grantor.confirmed = grantor.granted;
  if (leases.begin > s->next_cron) leases.end = kLongAgo;
}

// Before format 10, the epoch request has a list of its own.
void UpgradeImports(State* s) {
  if (!s->leases.epoch_request) return;
  for (const auto& [slot, source] : std::exchange(s->leases.epoch_request->imports, {}))
    ImportFrom(*s, source).awaiting_epoch.set(slot);
}

// Describes all of State but its tables of peers, links and reports.
template <class Archive, class Self>
void DescribeState(Archive& a, Self& s) {
  a(s.election_rng, s.gossip_rng, s.ping_rng, s.id_rng);
  a(s.myself, s.slots, s.current_epoch, s.last_vote_epoch, s.last_vote_saved, s.blacklist);
  DescribeHealth(a, s.health);
  DescribeElection(a, s.election);
  DescribeManualFailover(a, s.manual_failover);
  DescribeData(a, s.data);
  DescribeStats(a, s.stats);
  a(s.todo, s.tickets, s.vote_ticket);
  if (a.format() >= 3) {
    a(s.claim_ticket, s.far_epoch);
    DescribeTime(a, s.far_epoch_at);
  }
  a(s.cron_iteration, s.pfail_count, s.reconnect_budget);
  Limit(a, s.todo, 0u, kAllTodo);
  Limit(a, s.reconnect_budget, -kMaxSnapshotNodes, kMaxSnapshotNodes);
  DescribeTime(a, s.next_cron);
  DescribeExtensions(a, s);
  auto& orphans = s.orphans;
  auto& migration = s.migration;
  a(orphans.version, orphans.value.orphaned_primaries, orphans.value.max_replicas,
    orphans.value.this_replicas);
  a(migration.version, migration.value.target, migration.value.candidate);
  DescribeRing(a, s);
  a(s.over_limit);
  if (a.format() >= 4) a(s.silent_links, s.empty_claim);
  if (a.format() >= 5) DescribeTime(a, s.claim_since);
  if (a.format() >= 6) DescribeFasterFailover(a, s);
  if (a.format() < 7) return;
  DescribeLeaseGuards(a, s.leases);
  a(s.data_check);
  if (a.format() < 9) return;
  DescribeFencing(a, s.leases);
  a(s.absent_replicas, s.saves);
  DescribeTime(a, s.ring_since);
  if (a.format() < 10) return;
  a(s.forgotten_nodes, s.health.voter_accepted);
  for (auto* time : {&s.clock_step.wall_origin, &s.clock_step.at, &s.clock_step.caught_up})
    DescribeTime(a, *time);
}

// Fills the map of slots from the nodes' sets. False when two nodes have the same slot.
bool AssignSlots(State* s) {
  bool twice = false;
  for (const NodeKey node : s->peers.order()) {
    s->peers.facts(node).slots->set().ForEach([&](Slot slot) {
      twice = twice || s->slots.owner(slot).valid();
      s->slots.Assign(slot, node);
    });
  }
  return !twice;
}

// Checks what the rules rely on beyond CheckConsistency.
bool IsPossible(const State& s) {
  if (!(s.peers.myself() == s.myself) || s.pfail_count > NameTable::kMaxNames) return false;
  return std::ranges::all_of(s.blacklist, [](const auto& entry) {
    return entry.second > -kFarthestMs && entry.second < kFarthestMs;
  });
}

bool ReadState(FieldReader* in, State* s) {
  uint32_t magic = 0;
  uint32_t format = 0;
  (*in)(magic, format);
  if (!in->ok() || magic != kMagic || format < kOldestFormat || format > kFormat) return false;
  in->SetFormat(format);
  if (!s->peers.Read(in, &s->tables->pool.slot_sets())) return false;
  if (!s->links.Read(in)) return false;
  if (!s->reports.Read(in, s->peers.row_count())) return false;
  DescribeState(*in, *s);
  if (!in->ok() || in->left() != 0) return false;
  if (format < 7) UpgradeLeases(s);
  if (format < 10) UpgradeImports(s);
  const SlotSet not_claiming = s->slots.not_claiming();
  if (!AssignSlots(s)) return false;
  s->slots.StopClaims(not_claiming);
  return IsPossible(*s) && CheckConsistency(*s).empty();
}

}  // namespace

template <class Archive, MaybeConst<ForgottenNode> Self>
void DescribeFields(Archive& a, Self& f) {
  a(f.node, f.ttl_s);
}

template <class Archive, MaybeConst<Grantor> Self>
void DescribeFields(Archive& a, Self& grantor) {
  a(grantor.request, grantor.open);
  DescribeTime(a, grantor.answered);
  DescribeTime(a, grantor.asked);
  DescribeTime(a, grantor.granted);
  if (a.format() < 7) return;
  DescribeTime(a, grantor.confirmed);
  a(grantor.asked_epoch, grantor.confirmed_epoch, grantor.refusals);
}

template <class Archive, MaybeConst<Grant> Self>
void DescribeFields(Archive& a, Self& grant) {
  a(grant.holder, grant.alarmed);
  DescribeTime(a, grant.at);
  if (a.format() >= 7) DescribeTime(a, grant.until);
}

template <class Archive, MaybeConst<Succession> Self>
void DescribeFields(Archive& a, Self& succession) {
  a(succession.predecessor, succession.voters, succession.grant_ends);
  DescribeTime(a, succession.own_grant_end);
  for (const MonoMs end : succession.grant_ends) Limit(a, end, -kFarthestMs, kFarthestMs - 1);
  if (a.format() >= 7) a(succession.after_restart);
  if (a.format() >= 9) a(succession.binding, succession.rivals);
  if constexpr (Archive::kReads)
    a.Require(succession.voters.size() == succession.grant_ends.size());
}

template <class Archive, MaybeConst<Fence> Self>
void DescribeFields(Archive& a, Self& fence) {
  a(fence.shard, fence.candidate, fence.epoch, fence.withdrawn);
}

template <class Archive, MaybeConst<Resumption> Self>
void DescribeFields(Archive& a, Self& resumption) {
  a(resumption.epoch, resumption.paused);
}

template <class Archive, MaybeConst<EpochRequest> Self>
void DescribeFields(Archive& a, Self& request) {
  DescribeTime(a, request.since);
  DescribeTime(a, request.not_before);
  a(request.epoch, request.bump, request.collision, request.imports);
  if (a.format() >= 9) a(request.withdrawn);
  for (const auto& [slot, source] : request.imports) Limit(a, slot, Slot{0}, Slot{kSlots - 1});
}

template <class Archive, MaybeConst<RecentImport> Self>
void DescribeFields(Archive& a, Self& import) {
  a(import.source, import.slots);
  DescribeTime(a, import.at);
  if (a.format() >= 10) a(import.awaiting_epoch);
}

template <class Archive, MaybeConst<SyncRequest> Self>
void DescribeFields(Archive& a, Self& request) {
  a(request.offset, request.older_stream);
}

template <class Archive, MaybeConst<DataCheck::Replica> Self>
void DescribeFields(Archive& a, Self& replica) {
  a(replica.node, replica.heard, replica.sends_status, replica.status);
}

template <class Archive, MaybeConst<DataCheck> Self>
void DescribeFields(Archive& a, Self& check) {
  a(check.stage, check.replicas, check.requests, check.chosen, check.skipped);
  Limit(a, check.stage, DataCheck::Stage::kNotStarted, DataCheck::Stage::kCopying);
  DescribeTime(a, check.deadline);
}

template <class Archive, MaybeConst<UnsavedClaim> Self>
void DescribeFields(Archive& a, Self& claim) {
  a(claim.kind, claim.slots, claim.former_owner, claim.ticket, claim.overdue, claim.previous_epoch);
  Limit(a, claim.kind, UnsavedClaim::Kind::kAssigned, UnsavedClaim::Kind::kEpoch);
  DescribeTime(a, claim.since);
}

template <class Archive, MaybeConst<Saves> Self>
void DescribeFields(Archive& a, Self& saves) {
  a(saves.claims, saves.claims_version, saves.epochs_withdrawn);
  DescribeTime(a, saves.pending_since);
  DescribeTime(a, saves.failing_since);
  DescribeTime(a, saves.handover_asked);
  DescribeTime(a, saves.failure_reported);
  if (a.format() >= 11) DescribeTime(a, saves.last_saved);
}

template <class Archive, MaybeConst<RowRun> Self>
void DescribeFields(Archive& a, Self& run) {
  a(run.first, run.count);
}

template <class Archive, MaybeConst<UnknownExtension> Self>
void DescribeFields(Archive& a, Self& x) {
  a(x.type, x.payload);
}

template <class Archive, MaybeConst<Extensions> Self>
void DescribeFields(Archive& a, Self& x) {
  a(x.hostname, x.human_nodename, x.client_ipv4, x.client_ipv6, x.client_port, x.client_tls_port,
    x.availability_zone, x.forgotten, x.shard_id, x.unknown);
  if (a.format() >= 11) a(x.replica_priority);
}

bool CanSnapshot(const ClusterNode& node) { return node.state().tables->pool.live() == 0; }

std::string Snapshot(const ClusterNode& node) {
  GOSSAMER_CHECK(CanSnapshot(node));
  const State& s = node.state();
  std::string bytes;
  FieldWriter out(&bytes, kFormat);
  out(kMagic, kFormat);
  s.peers.Write(&out);
  s.links.Write(&out);
  s.reports.Write(&out);
  DescribeState(out, s);
  return bytes;
}

std::unique_ptr<ClusterNode> RestoreNode(ByteSpan bytes, const ClusterOptions& options,
                                         const Rules& rules, HostTables* tables) {
  auto node = std::make_unique<ClusterNode>(options, rules, tables);
  FieldReader in(bytes);
  if (!ReadState(&in, &node->mutable_state())) return nullptr;
  return node;
}

}  // namespace gossamer
