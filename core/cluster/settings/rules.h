// Rules: the points in which releases of Valkey differ, as data.
//
// Each module of the protocol reads the fields that concern it; nothing else in the core knows a
// version. Each set is written after one patch release: "redis-7" after Redis 7.0.15, "redis-8"
// after 8.0.6, "redis-8.6" after 8.6.3, "redis-8.12" after 8.12.2, "valkey-8.0" after 8.0.1
// (without the fixes of 8.0.5, as the clusters that it was measured against), "valkey-8.1"
// after 8.1.1, "valkey-9.0" after 9.0.4, "valkey-9.1" after 9.1.0, "valkey-9.2" after 9.2.2.
// "gossamer" is 9.2 with known bugs fixed, a shuffled gossip ring and a faster failover. SOURCE:
// core/cluster/PROTOCOL.md 2.
#ifndef GOSSAMER_CORE_CLUSTER_SETTINGS_RULES_H_
#define GOSSAMER_CORE_CLUSTER_SETTINGS_RULES_H_

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "core/cluster/settings/bugs.h"

namespace gossamer {

enum class GossipSampling : uint8_t {
  kRandom,        // draw, reject unfit ones, at most three draws per entry wanted (until 9.0)
  kConsecutive,   // neighbours in table order from a random start (9.1)
  kShuffledRing,  // the next ones of a ring that is stirred each lap; neighbours together if many
};

enum class ReportStore : uint8_t {
  kMillis,         // time of the report in ms, until 8.1
  kSecondBuckets,  // rounded up to the next full second, from 9.0
};

enum class FailedPrimaryDelay : uint8_t { kNone, kFixed, kElectionBase };

// For how long the best ranked replica makes voters vote although they see its primary as up.
enum class ForcedVotes : uint8_t {
  kAlways,
  kWhileFailLasts,  // until its FAIL is 2 T old, from 9.2
  kWhileFailIsNew,  // until the voters must have heard of its FAIL
};

struct Rules {
  std::string_view name;

  // Gossip and detection.
  GossipSampling sampling = GossipSampling::kRandom;
  bool gossip_percent_option = false;  // cluster-message-gossip-perc is honoured
  bool trust_needs_normal_peer =
      true;  // pong trust only for peers without PFAIL, FAIL, HANDSHAKE, MEET
  ReportStore report_store = ReportStore::kSecondBuckets;
  bool failed_need_no_reports = true;    // no report is added about a node that is FAIL
  bool drop_reports_at_fail = false;     // the reports that made a node FAIL are dropped
  bool any_sender_clears_report = true;  // also a sender without vote withdraws its report
  bool any_sender_tries_fail = true;     // gossip of such a sender has reports counted, too
  bool reports_need_voter = false;       // reports of senders that lost their vote are dropped
  bool fail_needs_voters = false;        // they are dropped when they would make a quorum
  bool cron_tries_fail =
      true;  // PFAIL -> FAIL is tried when PFAIL is set, not only if the size is 1
  bool suspicions_are_own = false;  // who is introduced with PFAIL has yet to be found silent
  bool woken_listen_first = false;  // who was stopped decides no FAIL before it has read what came
  bool noaddr_is_fail = true;       // an id mismatch marks FAIL and broadcasts it

  // Links and membership.
  bool throttle_reconnects = true;
  bool reconnects_wait = false;  // absent peers are tried every T / 5, and when a ping wants to go
  bool meet_binds_link = true;   // a stranger's MEET binds its link, and its gossip is believed
  bool meet_repair = true;       // MEET again to peers without inbound link
  bool meet_repair_needs_multi_meet = true;
  bool forgotten_keep_away = false;  // but only to peers that answer and have not forgotten it
  bool link_extensions = true;       // the link remembers the extension capability
  bool advertise_extensions = true;  // EXTENSIONS_SUPPORTED in one's own flags
  bool light_publish = true;         // flag 0x0800: light PUBLISH
  bool light_module = true;          // flag 0x1000: light MODULE and repeated MEETs
  bool light_needs_pong = true;      // light header only after a PONG on the current link
  bool silent_links_end = false;     // a link that brings nothing for T is closed
  bool links_keep_identity =
      false;  // fixes the bound link that carries headers of other nodes unnoticed
  bool extension_shard = true;         // extensions 1 to 5; without them only the host name is told
  bool extension_client_ports = true;  // extensions 6 and 7
  bool extension_zone = true;          // extension 8

  // Roles, epochs, slots.
  bool drop_stale_demotion = true;     // outdated word of being a replica is ignored as a whole
  bool stale_if_sender_newer = false;  // nodeEpoch(sender) above the claim also makes it stale
  bool answers_are_fresh = false;      // but not in the answer to a ping that was sent since
  bool replicas_share_shard = true;  // a replica's word that its shard is not its primary's is void
  bool late_shard_joins = false;     // an empty primary follows the owner of its shard's slots
  bool claims_renew = false;         // who claims given up slots again has them again, at any time
  bool swap_moves_slots = true;      // a role swap inside a shard hands the slots over
  bool swaps_add_up = false;         // also if the swap before it was missed
  bool promotion_clears_fail = false;  // a node that claims to be primary now is no longer FAIL
  bool bump_broadcasts = true;         // epoch bumps, demotions and REPLICATE are broadcast at once
  bool save_nofailover = false;
  bool slot_commands_sync = false;    // what an operator says of slots is on disk for certain
  bool imports_spare_owners = false;  // an import from the wrong node takes no third node's slot
  bool setslot_on_replicas = true;    // SETSLOT goes to the replicas before the primary obeys it

  // Election.
  bool election_base_from_timeout = true;  // D = min(T / 30, 500 ms), else 500 ms
  bool zero_offset_penalty = true;         // 500 ms more for a replica without data
  FailedPrimaryDelay failed_primary_delay = FailedPrimaryDelay::kElectionBase;
  bool best_ranked_starts_at_once = false;
  bool election_on_fail = true;  // scheduled by the event, not by the next cron
  bool election_continues_after_scheduling =
      true;                              // a due election starts in the step that scheduled it
  bool empty_shards_fail_over = true;    // also a primary without slots is replaced
  bool empty_claims_wait = false;        // its successor is followed only if it says so when asked
  bool ranks_may_improve = true;         // a waiting replica whose rank gets better starts sooner
  bool restart_on_newer_claim = true;    // a claim at or above my election's epoch restarts it
  bool manual_failover_restarts = true;  // a ready manual failover resets a running election
  bool revote_lock = false;              // no second vote for one shard within 2 T
  bool update_refused_candidate = true;  // a stale candidate is told who owns the slot
  // Data of another shard, which a replica has until it has synced with its new primary, count as
  // infinitely old. The host's data side holds this.
  bool heirs_have_data = false;
  bool heirs_learn_slots = false;   // voters tell a candidate of its primary's slots that it missed
  bool safe_to_join_votes = false;  // no vote before the restart delay has passed
  bool my_primary_fail_flag = false;
  bool clear_my_primary_fail = false;  // fixes the flag that is never taken back
  bool votes_by_voter = false;         // one ACK per voter and exactly of my election's epoch
  bool votes_find_links = false;  // requests are repeated on new links, votes take the request's
  bool contested_election_retries = false;  // a candidate with rivals soon asks for votes again
  bool state_before_failover = true;  // deferred work recomputes the state before it runs elections
  bool migration_broadcasts = true;   // a node that changes its shard broadcasts that at once
  bool soft_reset_new_shard = true;   // a replica that is softly reset leaves its primary's shard
  bool any_reset_new_shard = false;   // a primary that is softly reset leaves its shard, too

  // Faster failover. SOURCE: core/cluster/FAILOVER.md, "Faster failover".
  bool leases = false;                  // a primary serves only while no node can have replaced it
  bool refusals_start_timeout = false;  // a refused connection counts as an unanswered ping
  bool replicas_raise_alarm = false;    // all nodes probe a primary that its replica misses
  bool suspicions_told = false;         // a voter tells the suspect's shard at once
  bool suspicions_polled = false;       // one node polls all voters about a lasting suspicion
  bool pings_paced = false;             // pings that are due together leave a few at a time
  bool epochs_apart = false;            // shards elect at the same time, each in its own epoch

  // A primary that restarts checks whether a replica has newer data. SOURCE:
  // core/cluster/FAILOVER.md, "A primary that restarts".
  bool data_check = false;

  // Texts.
  bool info_node_counts = true;  // cluster_nodes_pfail ... cluster_voting_nodes_fail
  bool info_bytes = false;       // cluster_stats_bytes_*

  // An epoch that is further ahead of this node's own is refused until a second message says so; 0
  // sets no bound. DEVIATION: no release has one.
  uint64_t max_epoch_lead = 0;

  // Facts about the releases' servers that hosts need.
  bool tcp_nodelay_outbound = true;
  bool cron_drifts = true;    // the next cron is due 100 ms after this one ended
  bool clients_timer = true;  // clients have a timer of their own, which wakes the event loop, too
  int max_accepts_per_cycle = 10;
  bool data_thread = false;   // commands have a thread of their own, so the bus goes on beside them
  int full_sync_delay_s = 5;  // the default of repl-diskless-sync-delay

  // Mistakes without a switch of their own: those that the release had, and those that were planted
  // (bugs.h).
  BugSet bugs;

  bool binding_votes = false;            // a vote fences the primary until the result is known
  bool claims_need_disk = false;         // slots are served only once the claim to them is saved
  bool failing_disk_hands_over = false;  // a primary that cannot save has a replica take over
  bool rings_heal = false;               // one member of a ring of replicas becomes a primary
  bool shutdown_keeps_voting = false;    // a shutdown with failover waits for the successor
  bool quorum_known_at_start = false;    // otherwise a primary's is 1 during its restart delay
  // The server saves nodes.conf in its event loop, and exits if that fails. Hosts implement this.
  bool saves_inline = true;
  bool monotonic_silence = false;  // otherwise a peer's silence is measured on the wall clock
  // A replica becomes a primary, with the slots, when its own primary claims to follow it.
  bool promoted_by_demotion = true;

  ForcedVotes forced_votes = ForcedVotes::kAlways;
  bool vote_nacks = false;             // flag 0x4000: refusals are sent, and end a lost election
  bool extension_priority = false;     // extension 9: cluster-replica-priority ranks replicas
  bool election_on_config = false;     // turning no-failover off starts an election before the cron
  bool stuck_pings_reconnect = false;  // a link whose ping is T old is replaced, whatever is heard
  bool strangers_introduce = true;     // the gossip of an unknown node's MEET adds nodes
  bool bumps_overtake = false;         // an epoch bump also passes equal and higher config epochs
  bool rings_refused = false;          // a claim that would close a ring of replicas is ignored
  bool drop_older_demotion = false;    // a demotion below its sender's epoch is ignored as a whole
  bool slot_commands_need_primary = false;  // a replica refuses ADDSLOTS, DELSLOTS and FLUSHSLOTS
  bool best_effort_in_background = false;   // nothing waits for a best-effort save
  bool info_saves_and_links = false;        // cluster_config_*, total_cluster_links_established_*
};

std::optional<Rules> FindRules(std::string_view name);
// Every name that FindRules knows, from the oldest release on.
std::vector<std::string_view> RuleNames();

}  // namespace gossamer

#endif  // GOSSAMER_CORE_CLUSTER_SETTINGS_RULES_H_
