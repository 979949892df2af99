// The tables under the rules: what each base switches, SlotMap, interned facts.
#include "core/cluster/settings/rules.h"

#include <gtest/gtest.h>

#include <array>
#include <string>
#include <vector>

#include "core/cluster/state/peer_facts.h"
#include "core/cluster/state/slot_map.h"
#include "tests/core/cluster/cluster_fixture.h"

namespace gossamer {
namespace {

using Switch = bool Rules::*;

// The releases, oldest first, and what each brought: a switch is off before and on from then on.
// SOURCE: core/cluster/PROTOCOL.md 2.
constexpr std::array<std::string_view, 7> kReleases = {
    "redis-7", "valkey-8.0", "valkey-8.1", "valkey-9.0", "valkey-9.1", "valkey-9.2", "gossamer"};
const std::vector<std::vector<Switch>> kBrought = {
    {},
    {&Rules::meet_binds_link, &Rules::light_publish, &Rules::extension_shard,
     &Rules::empty_shards_fail_over, &Rules::ranks_may_improve},
    {&Rules::any_sender_clears_report, &Rules::any_sender_tries_fail, &Rules::cron_tries_fail,
     &Rules::noaddr_is_fail, &Rules::meet_repair, &Rules::light_module, &Rules::drop_stale_demotion,
     &Rules::replicas_share_shard, &Rules::bump_broadcasts,
     &Rules::election_continues_after_scheduling, &Rules::restart_on_newer_claim,
     &Rules::manual_failover_restarts},
    {&Rules::trust_needs_normal_peer, &Rules::failed_need_no_reports, &Rules::throttle_reconnects,
     &Rules::meet_repair_needs_multi_meet, &Rules::link_extensions, &Rules::advertise_extensions,
     &Rules::light_needs_pong, &Rules::extension_client_ports, &Rules::swap_moves_slots,
     &Rules::election_base_from_timeout, &Rules::zero_offset_penalty, &Rules::election_on_fail,
     &Rules::update_refused_candidate, &Rules::state_before_failover, &Rules::migration_broadcasts,
     &Rules::soft_reset_new_shard, &Rules::info_node_counts},
    {&Rules::gossip_percent_option, &Rules::extension_zone, &Rules::stale_if_sender_newer,
     &Rules::save_nofailover, &Rules::best_ranked_starts_at_once, &Rules::safe_to_join_votes,
     &Rules::my_primary_fail_flag, &Rules::any_reset_new_shard, &Rules::info_bytes},
    {&Rules::clear_my_primary_fail, &Rules::votes_by_voter, &Rules::vote_nacks,
     &Rules::extension_priority, &Rules::election_on_config, &Rules::bumps_overtake,
     &Rules::slot_commands_need_primary, &Rules::info_saves_and_links},
    {&Rules::drop_reports_at_fail, &Rules::reconnects_wait, &Rules::links_keep_identity,
     &Rules::promotion_clears_fail, &Rules::contested_election_retries,
     &Rules::tcp_nodelay_outbound, &Rules::silent_links_end, &Rules::answers_are_fresh,
     &Rules::empty_claims_wait, &Rules::slot_commands_sync, &Rules::woken_listen_first,
     &Rules::forgotten_keep_away, &Rules::late_shard_joins, &Rules::claims_renew,
     &Rules::votes_find_links, &Rules::suspicions_are_own, &Rules::heirs_have_data,
     &Rules::heirs_learn_slots,

     &Rules::fail_needs_voters}};

TEST(RulesTest, NamesAreThoseOfTheBases) {
  std::vector<std::string_view> names(kReleases.begin(), kReleases.end());
  names.insert(names.begin() + 1, {"redis-8", "redis-8.6", "redis-8.12"});
  EXPECT_EQ(RuleNames(), names);
  for (const std::string_view name : RuleNames()) {
    ASSERT_TRUE(FindRules(name).has_value());
    EXPECT_EQ(FindRules(name)->name, name);
  }
  EXPECT_FALSE(FindRules("valkey-1.0").has_value());
  EXPECT_FALSE(FindRules("").has_value());
}

TEST(RulesTest, EachReleaseHasWhatItAndItsForerunnersBrought) {
  for (size_t release = 0; release < kReleases.size(); ++release) {
    const Rules rules = RulesNamed(kReleases[release]);
    for (size_t first = 0; first < kBrought.size(); ++first) {
      for (size_t i = 0; i < kBrought[first].size(); ++i) {
        EXPECT_EQ(rules.*kBrought[first][i], release >= first)
            << rules.name << ", switch " << i << " of " << kReleases[first];
      }
    }
    EXPECT_EQ(rules.max_epoch_lead, rules.name == "gossamer" ? uint64_t{1} << 32 : 0u);
  }
}

TEST(RulesTest, WhatOnlySomeReleasesHad) {
  for (const std::string_view name : RuleNames()) {
    const Rules rules = RulesNamed(name);
    EXPECT_EQ(rules.revote_lock, name.starts_with("redis") || name == "valkey-8.0") << name;
    EXPECT_EQ(rules.reports_need_voter, name == "valkey-8.1") << name;
    EXPECT_EQ(rules.imports_spare_owners, !name.starts_with("valkey")) << name;
    // Its mistakes that later releases mended without a switch of ours.
    EXPECT_EQ(rules.bugs.Has(Bug::kEqualOffsetsShareRank), name.starts_with("redis")) << name;
    EXPECT_FALSE(rules.bugs.Has(Bug::kVoteTwice)) << name;
  }
}

// SOURCE: core/cluster/RULES.md, "Rule sets".
TEST(RulesTest, Redis8HasShardIdsButNotTheElectionsOfValkey) {
  for (const std::string_view name : {"redis-8", "redis-8.6"}) {
    const Rules rules = RulesNamed(name);
    EXPECT_TRUE(rules.extension_shard && rules.swap_moves_slots && rules.replicas_share_shard);
    EXPECT_FALSE(rules.bugs.Has(Bug::kLonePrimaryMarksNobody));
    EXPECT_FALSE(rules.bugs.Has(Bug::kOwnClaimDropsSlots));
    EXPECT_TRUE(rules.bugs.Has(Bug::kEmptyPrimariesCount));
    EXPECT_FALSE(rules.empty_shards_fail_over || rules.restart_on_newer_claim);
    EXPECT_EQ(rules.bump_broadcasts, name == "redis-8.6");
    EXPECT_EQ(rules.migration_broadcasts, name == "redis-8.6");
  }
}

TEST(RulesTest, Variants) {
  EXPECT_EQ(RulesNamed("valkey-8.1").report_store, ReportStore::kMillis);
  EXPECT_EQ(RulesNamed("valkey-9.0").report_store, ReportStore::kSecondBuckets);
  EXPECT_EQ(RulesNamed("valkey-8.0").failed_primary_delay, FailedPrimaryDelay::kNone);
  EXPECT_EQ(RulesNamed("valkey-8.1").failed_primary_delay, FailedPrimaryDelay::kFixed);
  EXPECT_EQ(RulesNamed("valkey-9.0").failed_primary_delay, FailedPrimaryDelay::kElectionBase);
  EXPECT_EQ(RulesNamed("valkey-9.0").sampling, GossipSampling::kRandom);
  EXPECT_EQ(RulesNamed("valkey-9.1").sampling, GossipSampling::kConsecutive);
  EXPECT_EQ(RulesNamed("gossamer").sampling, GossipSampling::kShuffledRing);
  EXPECT_EQ(RulesNamed("valkey-8.1").max_accepts_per_cycle, 1000);
  EXPECT_EQ(RulesNamed("valkey-9.0").max_accepts_per_cycle, 10);
}

// ---- SlotMap ----

constexpr NodeKey kOne{1};
constexpr NodeKey kTwo{2};

TEST(SlotMapTest, StartsWithoutOwners) {
  const SlotMap map;
  EXPECT_EQ(map.assigned(), 0u);
  for (const Slot slot : {Slot{0}, Slot{16383}}) {
    EXPECT_FALSE(map.owner(slot).valid());
    EXPECT_TRUE(map.unclaimed(slot));
  }
}

TEST(SlotMapTest, CountsWhatIsAssigned) {
  SlotMap map;
  map.Assign(5, kOne);
  map.Assign(5, kTwo);
  map.Assign(6, kOne);
  EXPECT_EQ(map.assigned(), 2u);
  EXPECT_EQ(map.owner(5), kTwo);
  map.Unassign(5);
  map.Unassign(5);
  EXPECT_EQ(map.assigned(), 1u);
  EXPECT_FALSE(map.owner(5).valid());
}

TEST(SlotMapTest, ANewOwnerClaims) {
  SlotMap map;
  SlotSet slot5;
  slot5.set(5);
  map.Assign(5, kOne);
  EXPECT_FALSE(map.unclaimed(5));
  map.StopClaims(slot5);
  EXPECT_TRUE(map.unclaimed(5));
  EXPECT_EQ(map.owner(5), kOne);
  map.Assign(5, kTwo);
  EXPECT_FALSE(map.unclaimed(5));
  map.StopClaims(slot5);
  map.Unassign(5);
  EXPECT_FALSE(map.not_claiming().test(5));
}

// ---- PeerFacts ----

class PeerFactsTest : public testing::Test {
 protected:
  PeerFacts Blank() {
    PeerFacts facts;
    facts.slots = slots.empty();
    return facts;
  }

  SlotSetTable slots;
  PeerFactsTable table;
};

TEST_F(PeerFactsTest, EqualContentIsOnePointer) {
  const PeerFactsRef one = table.Intern(Blank(), 0);
  const PeerFactsRef two = table.Intern(Blank(), 0);
  EXPECT_TRUE(one == two);
  EXPECT_EQ(table.size(), 1u);
}

TEST_F(PeerFactsTest, EveryFieldCounts) {
  std::vector<PeerFacts> all(11, Blank());
  all[1].config_epoch = {7};
  all[2].slots = slots.Intern(SlotsOf({{3, 9}}));
  all[3].replicaof = NodeKey{4};
  all[4].shard_id = ShardOf("x");
  all[5].address.endpoint.ip = IpText::From("10.0.0.1");
  all[6].address.endpoint.cport = 7;
  all[7].address.hostname = "h";
  all[8].address.availability_zone = "h";
  all[9].address.client_port = 7;
  all[10].address.client_tls_port = 7;
  std::vector<PeerFactsRef> kept;
  kept.reserve(all.size());
  for (const PeerFacts& facts : all) kept.push_back(table.Intern(facts, facts.replicaof.value));
  EXPECT_EQ(table.size(), all.size());
  for (size_t i = 0; i < all.size(); ++i) EXPECT_EQ(kept[i]->get(), all[i]);
}

TEST_F(PeerFactsTest, UnusedContentIsFreedAndTheRestIsStillFound) {
  std::vector<PeerFactsRef> kept;
  for (uint64_t epoch = 0; epoch < 500; ++epoch) {
    PeerFacts facts = Blank();
    facts.config_epoch = {epoch};
    kept.push_back(table.Intern(facts, 0));
  }
  EXPECT_EQ(table.size(), 500u);
  for (uint64_t epoch = 0; epoch < 500; epoch += 2) kept[epoch] = nullptr;
  EXPECT_EQ(table.size(), 250u);
  for (uint64_t epoch = 1; epoch < 500; epoch += 2) {
    PeerFacts facts = Blank();
    facts.config_epoch = {epoch};
    EXPECT_TRUE(table.Intern(facts, 0) == kept[epoch]);
  }
  kept.clear();
  EXPECT_EQ(table.size(), 0u);
}

}  // namespace
}  // namespace gossamer
