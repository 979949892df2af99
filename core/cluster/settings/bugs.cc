#include "core/cluster/settings/bugs.h"

#include <array>
#include <iterator>

#include "core/cluster/settings/rules.h"

namespace gossamer {
namespace {

constexpr std::string_view kOurs = "only planted";
constexpr std::string_view kReleased = "like a fault of release 402731e";

// In the order of Bug.
constexpr std::array<BugInfo, kBugs> kTable = {{
    {"R-2285", "failing nodes are gossiped no more often than others; reports expire before quorum",
     "first releases of Redis Cluster"},
    {"R-7395", "a replica that finds the quorum marks FAIL and tells nobody; voters refuse it",
     "Redis, mended long ago"},
    {"R-3083", "a shard that gives its last slot away is left by its replicas, whatever they may",
     "Redis, Valkey until 7.0"},
    {"R-7287", "whoever answers at a member's old address is taken in, and two clusters become one",
     "Redis until 6.0"},
    {"R-8435", "a paused primary's offset of 0 reads as unknown; the manual failover never starts",
     "Redis until 6.2"},
    {"R-9351", "the address of a closed connection is believed, and is \"?\"", "Redis until 6.2"},
    {"R-12344", "a replica does not hear of a slot that its primary was given before it died",
     "Redis, Valkey until 7.2"},
    {"R-12824", "a cluster of one primary never marks its replica FAIL", "Redis, Valkey until 7.2"},
    {"R-12921", "names that cannot exist are taken from gossip", "Redis, Valkey until 7.2"},
    {"R-13018", "a demoted primary's own claim drops its slots before the winner is heard",
     "Redis, Valkey until 7.2"},
    {"R-15472", "a replica whose primary became a replica goes on following it", "Redis"},
    {"V-461", "MEET is sent once; if that link is lost, one side never learns of the other",
     "Redis, Valkey until 7.2.5"},
    {"V-634", "primaries without slots count toward the quorum of FAIL",
     "Redis, Valkey until 7.2.5"},
    {"V-754", "a replica's word moves slots to its primary", "Valkey 8.0.0 to 8.0.2"},
    {"V-762", "replicas with equal offsets share a rank, start together and split the votes",
     "Redis, Valkey until 7.2"},
    {"V-969", "a replaced primary that has its successor's epoch wins the slots back with old data",
     "Redis and Valkey, all releases"},
    {"V-981", "a replica stays behind when its shard's last slot moves away", "Valkey until 8.0.1"},
    {"V-1009", "an election that lost its epoch to another waits 4 T instead of starting anew",
     "Redis, Valkey until 8.0.4"},
    {"V-1018", "replicas of many failed primaries all start at once and collide",
     "Redis, Valkey until 8.0"},
    {"V-1032", "a vote leaves before it is on disk; a voter that crashes can vote again",
     "Redis, Valkey where the file is saved without fsync"},
    {"V-1191", "a node that answers under another id is never marked FAIL and never replaced",
     "Redis, Valkey until 8.0"},
    {"V-1274", "a manual failover tried again after a failed one pauses writes and never starts",
     "Redis, Valkey until 8.0.4"},
    {"V-1285", "a primary that lost its last slot by force keeps the keys",
     "Redis, Valkey until 8.0.4"},
    {"V-1305", "a voter refuses every second election for one primary within 2 T",
     "Redis, Valkey until 8.0"},
    {"V-1777", "of an outdated demotion only a part is ignored; replicas end up in circles",
     "Valkey 8.0.0 to 8.0.2, 8.1.0"},
    {"V-2178", "a refused candidate is not told of the newer owner, and is refused for ever",
     "Redis, Valkey until 8.0.4"},
    {"V-2261", "a primary that learns late whose shard it is in stays there without slots",
     "Valkey, all releases"},
    {"V-2301",
     "who hears of a role swap from the old primary first leaves the slots with a replica",
     "Valkey until 8.1"},
    {"V-2512", "gossip refreshes the pong time of nodes that are suspected",
     "Redis, Valkey until 8.1"},
    {"V-2768", "a node that moved gets the address of whoever it told", "Valkey"},
    {"V-2788", "a node that was forgotten introduces itself again", "Valkey since 8.1"},
    {"V-2811", "a claim that is older than the sender's own epoch is believed",
     "Valkey 8.0 to 9.0"},
    {"V-2989", "RESET SOFT on a replica keeps its old shard id", "Valkey until 8.1"},
    {"V-4533", "a replica's word that its primary is FAIL outlives the failure", "Valkey 9.1"},
    {"acks-not-checked", "votes are counted without asking whose they are and of which epoch",
     "Redis and Valkey, all releases"},
    {"address-stuck", "a known node's new address is not taken", kOurs},
    {"alarm-believed", "a replica's alarm counts as everybody's own wait for its primary", kOurs},
    {"answers-dropped",
     "answers that waited for a full disk are dropped, and their links stay open", kOurs},
    {"barrier-ignored", "replicas migrate away although too few would stay", kOurs},
    {"claims-before-disk", "heartbeats carry a claim to slots that is not on disk yet", kOurs},
    {"data-age-ignored", "a replica takes over however old its data are", kOurs},
    {"elections-queue", "shards that have lost their primaries elect one after the other",
     "Redis and Valkey, all releases"},
    {"empty-claim-believed",
     "replicas of a primary without slots take each other's old word and follow each other",
     "Valkey 9.0 and 9.1"},
    {"epochs-in-minority", "a primary that is cut off takes a new epoch for every imported slot",
     "Redis and Valkey, all releases"},
    {"epochs-may-collide", "two primaries with one config epoch both keep it", kOurs},
    {"epochs-unbounded", "an epoch is believed however far it is ahead",
     "Redis and Valkey, all releases"},
    {"fail-alone", "one node's suspicion is enough for FAIL", kOurs},
    {"fail-never-cleared", "a node that was FAIL stays so when it is back", kOurs},
    {"fail-outlives-promotion",
     "who was FAIL and is elected stays so for 2 T, and its sibling replaces it again and again",
     "Redis and Valkey, all releases; quick since Valkey 9.1"},
    {"failover-never-ends", "a manual failover that fails does not time out", kOurs},
    {"foreign-data-elected",
     "a replica that has just migrated takes over without its new primary's data",
     "Redis and Valkey, all releases"},
    {"forget-without-blacklist", "FORGET lets gossip bring the node back at once", kOurs},
    {"forgets-vote", "a restarted voter does not know in which epoch it voted", kOurs},
    {"former-owner-ignored",
     "a former owner of slots that follows an older primary is never believed, and never elected",
     "Valkey 9.1"},
    {"former-voters-count",
     "suspicions of who has lost its vote since make a quorum that declares a node dead",
     "Redis and Valkey, all releases but 8.1"},
    {"given-up-slots-kept", "slots that their owner gave up still count as claimed", kOurs},
    {"import-steals",
     "a slot that is imported from the wrong node is taken from its owner, which drops its keys",
     "Valkey since 8.0"},
    {"import-without-epoch", "a slot that arrives gets no new epoch; others ignore the move",
     kOurs},
    {"lease-ignored", "a primary goes on serving when its lease has ended", kOurs},
    {"locked-voters-asked",
     "candidates keep asking old voters, which vote for a shard once in 2 T, and nobody wins",
     kOurs},
    {"migration-at-once", "replicas migrate without waiting whether the orphan's own come back",
     kOurs},
    {"migration-herd", "every replica that could migrate does", kOurs},
    {"minority-serves", "a primary in a minority goes on saying that the cluster is ok", kOurs},
    {"no-alarm", "a replica that misses its primary tells nobody for T",
     "Redis and Valkey, all releases"},
    {"no-demotion", "a primary that lost all its slots to another does not follow it", kOurs},
    {"no-due-pings", "only the random ping of each second is sent, none when T / 2 have passed",
     kOurs},
    {"no-fail-broadcast", "who finds the quorum marks FAIL and tells nobody", kOurs},
    {"no-failover-ignored", "cluster-replica-no-failover does not hold a replica back", kOurs},
    {"no-introductions", "gossip makes no node known to another", kOurs},
    {"no-link-reset", "a link without answers is kept after T / 2", kOurs},
    {"no-poll", "nobody asks the voters about a suspicion that lasts",
     "Redis and Valkey, all releases"},
    {"no-update", "who claims slots with an old epoch is not told of their owner", kOurs},
    {"old-claims-win", "a claim of slots wins also with an older epoch", kOurs},
    {"old-refusal-trusted",
     "a successor takes its predecessor for gone for good once that has refused a connection",
     kOurs},
    {"old-words-count",
     "a process that was stopped believes what others said meanwhile, and calls the living dead",
     "Redis and Valkey, all releases"},
    {"pings-in-waves", "everybody pings the same peers at the same moment",
     "Redis and Valkey, all releases"},
    {"quorum-of-the-living", "the quorum is counted of the reachable voters, not of all", kOurs},
    {"refusal-ignored", "T starts with the next ping although the process is known to be gone",
     "Redis and Valkey, all releases"},
    {"reports-never-expire", "failure reports live a hundred times as long", kOurs},
    {"reports-not-withdrawn", "a reporter that hears the node again does not take its report back",
     kOurs},
    {"restart-unchecked", "a primary that restarts with old data makes its replicas copy them",
     "Redis and Valkey, all releases"},
    {"silent-claimant-serves",
     "a primary that says nothing, as its disk takes no new epoch, goes on serving", kOurs},
    {"silent-links-stay",
     "a connection that brought nothing is kept, and what comes over it minutes later is believed",
     "Redis and Valkey, all releases"},
    {"slot-commands-unsynced",
     "slots that arrive are saved without fsync; after a power cut they are nobody's",
     "Redis and Valkey, all releases"},
    {"split-vote-waits", "a candidate whose rivals split the votes waits 4 T",
     "Redis and Valkey, all releases"},
    {"successor-hasty", "a successor serves before its predecessor's lease has ended", kOurs},
    {"suspicions-untold", "a suspicion waits for the next heartbeats to carry it",
     "Redis and Valkey, all releases"},
    {"takeover-without-epoch", "TAKEOVER takes no new epoch; others ignore the claim", kOurs},
    {"trust-the-future", "gossiped pong times count up to an hour in the future", kOurs},
    {"vote-needs-link", "a vote that finds no connection to the candidate is spent, and lost",
     "Redis and Valkey, all releases"},
    {"vote-twice", "a voter votes for every candidate of an epoch", kOurs},
    {"winner-without-quorum", "one vote less than a quorum wins an election", kOurs},
    {"zero-delay-stops", "a node timeout below 30 ms stops the replica that would take over",
     "Valkey 9.0 and 9.1"},
    {"first-lease-from-votes",
     "votes alone give a successor its first lease, although the voters may be replaced",
     kReleased},
    {"forget-erases-grants",
     "CLUSTER FORGET of a primary ends its successor's wait and the grants to it", kReleased},
    {"grants-by-own-timeout",
     "a voter measures a lease by its own node timeout, not by the holder's", kReleased},
    {"manual-failover-hasty",
     "the successor of a manual failover does not wait for its predecessor's lease", kReleased},
    {"successor-forgets-wait",
     "a successor that restarts no longer waits for its predecessor's lease", kReleased},
    {"aof-keeps-old-data", "after a full sync the append-only file continues behind the old data",
     kReleased},
    {"backlog-unbounded", "the replication backlog is never trimmed", kOurs},
    {"cursor-above-53-bits", "SCAN cursors do not fit in the numbers of JavaScript and PHP",
     kReleased},
    {"eviction-not-replicated",
     "replicas and the append-only file keep a key that the primary has evicted", kOurs},
    {"expiry-not-replicated",
     "replicas and the append-only file keep a key that has expired on the primary", kOurs},
    {"export-skips-writes", "atomic slot migration leaves out the writes that follow its snapshot",
     kOurs},
    {"failed-write-acknowledged",
     "a replica refuses a replicated write at its maxmemory, and acknowledges it", kReleased},
    {"flush-cuts-snapshot", "FLUSHDB takes keys out of a snapshot that is being written",
     kReleased},
    {"foreign-keys-loaded", "a restarted primary keeps the keys of slots that it has given away",
     kReleased},
    {"fsync-claimed-early", "WAITAOF counts a write when its fsync begins", kOurs},
    {"lease-checked-before-fsync", "a reply leaves although the lease has ended during the fsync",
     kReleased},
    {"link-up-while-loading", "a replica reports its link as up while it receives the snapshot",
     kOurs},
    {"loading-replica-counts", "WAIT counts a replica that has not loaded its snapshot yet",
     kReleased},
    {"maxmemory-ignored", "writes are accepted above maxmemory when nothing can be evicted", kOurs},
    {"migrate-drops-expiry", "MIGRATE sends keys without their expiry", kOurs},
    {"migrate-not-replicated",
     "replicas and the append-only file keep the keys that MIGRATE has moved", kOurs},
    {"old-fsync-counts", "a replica reports the fsync offset of its old data after a full sync",
     kReleased},
    {"pause-misses-scripts", "scripts write while writes are paused for a failover or migration",
     kOurs},
    {"promotion-keeps-id", "a promoted replica continues under its former primary's replication ID",
     kOurs},
    {"psync-beyond-fork",
     "PSYNC is accepted with the former replication ID beyond the point of the promotion", kOurs},
    {"reads-ignore-lease", "a primary whose lease has ended still serves reads", kReleased},
    {"reply-before-aof", "a reply leaves before the write is in the append-only file", kOurs},
    {"scan-skips-slot", "SCAN continues with the next slot, and misses the rest of the current one",
     kOurs},
    {"shutdown-marker-stays",
     "a crash after an earlier clean shutdown is taken for a clean shutdown", kOurs},
    {"spop-replicated-as-is", "replicas run SPOP themselves, and remove other members", kOurs},
    {"stale-clock", "commands see the time of the last cron, which is before their arrival",
     kReleased},
    {"sync-not-saved",
     "a replica reports the data of a full sync as saved, and its RDB file has the old ones",
     kReleased},
    {"sync-skips-writes",
     "the stream after a full sync begins at the end of the snapshot, not at its start", kOurs},
    {"transaction-not-atomic",
     "a transaction reaches replicas and the append-only file without MULTI and EXEC", kOurs},
    {"unchecked-slots-move",
     "slots leave a restarted primary before it knows that no replica has newer data", kOurs},
    {"wait-misses-transaction", "WAIT does not cover the writes of a transaction or a script",
     kReleased},
    {"watch-ignored", "EXEC runs although a watched key has changed", kOurs},
}};

// A Switch is a rule that a bug turns into another one.
struct Switch {
  Bug bug;
  bool Rules::*rule;
  bool value;
};

constexpr Switch kSwitches[] = {
    {Bug::kSetSlotUnheard, &Rules::setslot_on_replicas, false},
    {Bug::kSetSlotUnheard, &Rules::heirs_learn_slots, false},
    {Bug::kDemotionHalfIgnored, &Rules::drop_stale_demotion, false},
    {Bug::kLostEpochWaits, &Rules::restart_on_newer_claim, false},
    {Bug::kRenamedNodeStaysAlive, &Rules::noaddr_is_fail, false},
    {Bug::kSecondFailoverStuck, &Rules::manual_failover_restarts, false},
    {Bug::kSecondElectionRefused, &Rules::revote_lock, true},
    {Bug::kRefusedCandidateUntold, &Rules::update_refused_candidate, false},
    {Bug::kSwapLeavesSlots, &Rules::swap_moves_slots, false},
    {Bug::kGossipRefreshesSuspects, &Rules::trust_needs_normal_peer, false},
    {Bug::kOldClaimBelieved, &Rules::stale_if_sender_newer, false},
    {Bug::kSoftResetKeepsShard, &Rules::soft_reset_new_shard, false},
    {Bug::kEmptyClaimBelieved, &Rules::empty_claims_wait, false},
    {Bug::kSlotCommandsUnsynced, &Rules::slot_commands_sync, false},
    {Bug::kImportSteals, &Rules::imports_spare_owners, false},
    {Bug::kVoteNeedsLink, &Rules::votes_find_links, false},
    {Bug::kForeignDataElected, &Rules::heirs_have_data, false},
    {Bug::kForgottenComesBack, &Rules::forgotten_keep_away, false},
    {Bug::kLateShardStaysApart, &Rules::late_shard_joins, false},
    {Bug::kOldWordsCount, &Rules::woken_listen_first, false},
    {Bug::kSilentLinksStay, &Rules::silent_links_end, false},
    {Bug::kFormerOwnerIgnored, &Rules::answers_are_fresh, false},
    {Bug::kFormerVotersCount, &Rules::fail_needs_voters, false},
    {Bug::kFailOutlivesPromotion, &Rules::promotion_clears_fail, false},
    {Bug::kSplitVoteWaits, &Rules::contested_election_retries, false},
    {Bug::kAcksNotChecked, &Rules::votes_by_voter, false},
    {Bug::kElectionsQueue, &Rules::epochs_apart, false},
    {Bug::kNoAlarm, &Rules::replicas_raise_alarm, false},
    {Bug::kNoPoll, &Rules::suspicions_polled, false},
    {Bug::kPingsInWaves, &Rules::pings_paced, false},
    {Bug::kRefusalIgnored, &Rules::refusals_start_timeout, false},
    {Bug::kSuspicionsUntold, &Rules::suspicions_told, false},
    // These rules would make up for the bug, so that it could not be seen.
    {Bug::kFailedPrimariesUnranked, &Rules::epochs_apart, false},
    {Bug::kLostEpochWaits, &Rules::epochs_apart, false},
    {Bug::kSplitVoteWaits, &Rules::epochs_apart, false},
    {Bug::kVoteTwice, &Rules::epochs_apart, false},
    {Bug::kFailuresRarelyGossiped, &Rules::suspicions_told, false},
    {Bug::kNoDuePings, &Rules::leases, false},
    {Bug::kNoDuePings, &Rules::refusals_start_timeout, false},
    {Bug::kTrustTheFuture, &Rules::leases, false},
    {Bug::kTrustTheFuture, &Rules::refusals_start_timeout, false},
    {Bug::kReportsNeverExpire, &Rules::fail_needs_voters, false},
    {Bug::kNoFailBroadcast, &Rules::suspicions_told, false},
    {Bug::kReplicaKeepsFail, &Rules::suspicions_told, false},
    {Bug::kMinorityServes, &Rules::leases, false},
    {Bug::kSilentClaimantServes, &Rules::leases, false},
};

}  // namespace

const BugInfo& InfoOf(Bug bug) { return kTable[static_cast<size_t>(bug)]; }

std::optional<Bug> FindBug(std::string_view name) {
  for (size_t i = 0; i < kBugs; ++i) {
    if (kTable[i].name == name) return static_cast<Bug>(i);
  }
  return std::nullopt;
}

std::vector<std::string_view> BugNames() {
  std::vector<std::string_view> names;
  names.reserve(std::size(kTable));
  for (const BugInfo& info : kTable) names.push_back(info.name);
  return names;
}

void Plant(Bug bug, Rules* rules) {
  rules->bugs.Add(bug);
  for (const Switch& s : kSwitches) {
    if (s.bug == bug) rules->*s.rule = s.value;
  }
  switch (bug) {
    case Bug::kFailedPrimariesUnranked:
      rules->failed_primary_delay = FailedPrimaryDelay::kNone;
      return;
    case Bug::kPrimaryFailOutlivesFailure:
      rules->my_primary_fail_flag = true;
      rules->clear_my_primary_fail = false;
      return;
    case Bug::kEpochsUnbounded:
      rules->max_epoch_lead = 0;
      return;
    default:
      return;  // a switch, or the rule itself asks
  }
}

}  // namespace gossamer
