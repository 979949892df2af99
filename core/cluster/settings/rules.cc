#include "core/cluster/settings/rules.h"

namespace gossamer {
namespace {

// What 9.0 brought is off in 8.1.
Rules Valkey81() {
  Rules r;
  r.name = "valkey-8.1";
  r.trust_needs_normal_peer = false;
  r.report_store = ReportStore::kMillis;
  r.failed_need_no_reports = false;
  r.reports_need_voter = true;
  r.throttle_reconnects = false;
  r.meet_repair_needs_multi_meet = false;
  r.link_extensions = false;
  r.advertise_extensions = false;
  r.light_needs_pong = false;
  r.extension_client_ports = false;
  r.extension_zone = false;
  r.swap_moves_slots = false;
  r.promoted_by_demotion = false;
  r.election_base_from_timeout = false;
  r.zero_offset_penalty = false;
  r.failed_primary_delay = FailedPrimaryDelay::kFixed;
  r.election_on_fail = false;
  r.update_refused_candidate = false;
  r.state_before_failover = false;
  r.migration_broadcasts = false;
  r.soft_reset_new_shard = false;
  r.info_node_counts = false;
  r.tcp_nodelay_outbound = false;
  r.max_accepts_per_cycle = 1000;
  return r;
}

// What 8.1 brought is off in 8.0, too.
Rules Valkey80() {
  Rules r = Valkey81();
  r.name = "valkey-8.0";
  r.clients_timer = false;
  r.reports_need_voter = false;
  r.any_sender_clears_report = false;
  r.any_sender_tries_fail = false;
  r.cron_tries_fail = false;
  r.noaddr_is_fail = false;
  r.meet_repair = false;
  r.light_module = false;
  r.drop_stale_demotion = false;
  r.replicas_share_shard = false;
  r.bump_broadcasts = false;
  r.failed_primary_delay = FailedPrimaryDelay::kNone;
  r.election_continues_after_scheduling = false;
  r.restart_on_newer_claim = false;
  r.manual_failover_restarts = false;
  r.revote_lock = true;
  return r;
}

// What 7.2 and 8.0 brought is off in 7.0, and what they mended is not mended.
Rules Redis7() {
  Rules r = Valkey80();
  r.name = "redis-7";
  r.meet_binds_link = false;
  r.light_publish = false;
  r.extension_shard = false;
  r.empty_shards_fail_over = false;
  r.setslot_on_replicas = false;
  r.imports_spare_owners = true;
  r.ranks_may_improve = false;
  for (const Bug bug : {Bug::kLonePrimaryMarksNobody, Bug::kOwnClaimDropsSlots, Bug::kMeetSentOnce,
                        Bug::kEmptyPrimariesCount, Bug::kEqualOffsetsShareRank}) {
    r.bugs.Add(bug);
  }
  return r;
}

// Redis went its own way after 7.2. It has shard ids and two fixes that Valkey 8.0 has too, and
// none of Valkey's changes to elections. SOURCE: Redis 8.0.6, cluster_legacy.c.
Rules Redis8() {
  Rules r = Redis7();
  r.name = "redis-8";
  r.extension_shard = true;
  r.replicas_share_shard = true;
  r.swap_moves_slots = true;
  r.bugs = {};
  for (const Bug bug :
       {Bug::kMeetSentOnce, Bug::kEmptyPrimariesCount, Bug::kEqualOffsetsShareRank}) {
    r.bugs.Add(bug);
  }
  return r;
}

// A node broadcasts a change of its role or epoch at once. SOURCE: Redis 8.6.3, cluster_legacy.c.
Rules Redis86() {
  Rules r = Redis8();
  r.name = "redis-8.6";
  r.bump_broadcasts = true;
  r.migration_broadcasts = true;
  return r;
}

// A replica that changes its shard is not elected with its old data, and an outdated demotion
// changes nothing. SOURCE: Redis 8.12.2, cluster_legacy.c.
Rules Redis812() {
  Rules r = Redis86();
  r.name = "redis-8.12";
  r.heirs_have_data = true;
  r.drop_older_demotion = true;
  return r;
}

Rules Valkey90() {
  Rules r;
  r.name = "valkey-9.0";
  r.extension_zone = false;
  // 9.x sets TCP_NODELAY on links that it accepts, and on those whose connect() returns at once.
  // Links that it opens are not among them, as a non-blocking connect() returns EINPROGRESS.
  // SOURCE: Valkey 9.1, anet.c anetTcpGenericConnect().
  r.tcp_nodelay_outbound = false;
  return r;
}

Rules Valkey91() {
  Rules r;
  r.name = "valkey-9.1";
  r.tcp_nodelay_outbound = false;  // as 9.0
  r.sampling = GossipSampling::kConsecutive;
  r.gossip_percent_option = true;
  r.stale_if_sender_newer = true;
  r.save_nofailover = true;
  r.best_ranked_starts_at_once = true;
  r.safe_to_join_votes = true;
  r.any_reset_new_shard = true;
  r.my_primary_fail_flag = true;
  r.info_bytes = true;
  return r;
}

// SOURCE: Valkey 9.2.2, cluster_legacy.c.
Rules Valkey92() {
  Rules r = Valkey91();
  r.name = "valkey-9.2";
  r.clear_my_primary_fail = true;
  r.votes_by_voter = true;
  r.forced_votes = ForcedVotes::kWhileFailLasts;
  r.vote_nacks = true;
  r.extension_priority = true;
  r.election_on_config = true;
  r.stuck_pings_reconnect = true;
  r.strangers_introduce = false;
  r.bumps_overtake = true;
  r.rings_refused = true;
  r.slot_commands_need_primary = true;
  r.best_effort_in_background = true;
  r.info_saves_and_links = true;
  return r;
}

Rules Gossamer() {
  Rules r = Valkey92();
  r.name = "gossamer";
  r.forced_votes = ForcedVotes::kWhileFailIsNew;
  r.stuck_pings_reconnect = false;  // silent_links_end covers it
  r.rings_refused = false;          // rings_heal has to see a ring
  r.best_effort_in_background = false;
  r.sampling = GossipSampling::kShuffledRing;
  r.drop_reports_at_fail = true;
  r.reconnects_wait = true;
  r.silent_links_end = true;
  r.fail_needs_voters = true;
  r.suspicions_are_own = true;
  r.woken_listen_first = true;
  r.forgotten_keep_away = true;
  r.late_shard_joins = true;
  r.claims_renew = true;
  r.swaps_add_up = true;
  r.links_keep_identity = true;
  r.promotion_clears_fail = true;
  r.contested_election_retries = true;
  r.votes_find_links = true;
  r.tcp_nodelay_outbound = true;
  r.cron_drifts = false;
  r.data_thread = true;
  r.full_sync_delay_s = 0;
  r.answers_are_fresh = true;
  r.empty_claims_wait = true;
  r.slot_commands_sync = true;
  r.imports_spare_owners = true;
  r.heirs_have_data = true;
  r.heirs_learn_slots = true;
  r.leases = true;
  r.binding_votes = true;
  r.refusals_start_timeout = true;
  r.replicas_raise_alarm = true;
  r.suspicions_told = true;
  r.suspicions_polled = true;
  r.pings_paced = true;
  r.epochs_apart = true;
  r.data_check = true;
  r.claims_need_disk = true;
  r.failing_disk_hands_over = true;
  r.rings_heal = true;
  r.shutdown_keeps_voting = true;
  r.quorum_known_at_start = true;
  r.monotonic_silence = true;
  r.promoted_by_demotion = false;
  r.saves_inline = false;
  r.max_epoch_lead = uint64_t{1} << 32;
  return r;
}

}  // namespace

std::optional<Rules> FindRules(std::string_view name) {
  for (const Rules& rules : {Redis7(), Redis8(), Redis86(), Redis812(), Valkey80(), Valkey81(),
                             Valkey90(), Valkey91(), Valkey92(), Gossamer()}) {
    if (rules.name == name) return rules;
  }
  return std::nullopt;
}

std::vector<std::string_view> RuleNames() {
  return {"redis-7",    "redis-8",    "redis-8.6",  "redis-8.12", "valkey-8.0",
          "valkey-8.1", "valkey-9.0", "valkey-9.1", "valkey-9.2", "gossamer"};
}

}  // namespace gossamer
