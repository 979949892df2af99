#include "core/node/member/member.h"

#include <memory>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace gossamer::server {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

class KeptLog final : public Log {
 public:
  bool Shows(LogLevel /*level*/) const override { return true; }
  void Write(LogLevel /*level*/, std::string_view text) override { lines.emplace_back(text); }

  std::vector<std::string> lines;
};

class MemberTest : public testing::Test {
 protected:
  MemberTest() { config_.cluster.manual_failover_timeout = Seconds(5); }

  // Ends a turn, and returns its orders about pauses.
  std::vector<std::string> Pauses() {
    std::vector<std::string> pauses;
    for (const ClusterOrder& one : member_.EndTurn(node_, now_)) {
      if (const auto* pause = std::get_if<order::PauseWrites>(&one)) {
        pauses.push_back(pause->until > now_.mono
                             ? "for " + std::to_string((pause->until - now_.mono).ms()) + " ms"
                             : "end");
      }
      if (std::holds_alternative<order::ConfirmPause>(one)) pauses.emplace_back("confirm");
    }
    return pauses;
  }

  // Ends a turn, and returns the routing that it sends, if any.
  std::shared_ptr<const Routing> SentRouting(Member* member) {
    std::shared_ptr<const Routing> sent;
    for (const ClusterOrder& one : member->EndTurn(node_, now_)) {
      if (const auto* route = std::get_if<order::Route>(&one)) sent = route->routing;
    }
    return sent;
  }

  NodeKey AddPeer(char letter, uint16_t port) {
    NodeName name;
    name.bytes.fill(letter);
    const NodeKey key = tables_.pool.names().Intern(name);
    PeerFacts facts;
    facts.slots = tables_.pool.slot_sets().empty();
    facts.address.endpoint = {IpText::From("10.0.0.1"), port, 0, 17000};
    node_.mutable_state().peers.Add(key, facts, flag::kPrimary, now_.mono.us / 1000);
    tables_.pool.names().Release(key);
    return key;
  }

  const Now now_{.mono = Instant{123'000'000}, .wall = {}};
  ServerConfig config_;
  KeptLog log_;
  HostTables tables_{1};
  Effects effects_;
  ClusterNode node_{ClusterOptions(), *FindRules("gossamer"), &tables_, std::nullopt, 1, 0, now_,
                    &effects_};
  Member member_{config_, &log_};
};

TEST_F(MemberTest, RebuildsTheRoutingOnlyIfItsInputsHaveChanged) {
  State& s = node_.mutable_state();
  const std::shared_ptr<const Routing> first = SentRouting(&member_);
  ASSERT_NE(first, nullptr);
  EXPECT_EQ(SentRouting(&member_), nullptr);
  s.peers.EditFacts(s.myself, [](PeerFacts* facts) { facts->config_epoch = Epoch{9}; });
  EXPECT_EQ(SentRouting(&member_), first);
  s.peers.EditFacts(s.myself, [](PeerFacts* facts) { facts->address.client_port = 7001; });
  const std::shared_ptr<const Routing> moved = SentRouting(&member_);
  EXPECT_THAT(PlaceOf(*moved, moved->myself).ipv4, HasSubstr(":7001"));
  member_.NoteCommand();
  EXPECT_NE(SentRouting(&member_), moved);
}

TEST_F(MemberTest, ANewOwnerFormatsNoAddressAndANewAddressOnlyItself) {
  State& s = node_.mutable_state();
  const NodeKey a = AddPeer('a', 7001);
  const NodeKey b = AddPeer('b', 7002);
  s.slots.Assign(Slot{5}, a);
  s.health.ok = true;
  const std::shared_ptr<const Routing> first = SentRouting(&member_);
  EXPECT_EQ(Redirection(*first, 5, {}), "MOVED 5 10.0.0.1:7001");

  s.slots.Assign(Slot{5}, b);
  s.peers.EditFacts(b, [](PeerFacts* facts) { facts->config_epoch = Epoch{1}; });
  const std::shared_ptr<const Routing> second = SentRouting(&member_);
  EXPECT_EQ(Redirection(*second, 5, {}), "MOVED 5 10.0.0.1:7002");
  EXPECT_EQ(second->shared_places, first->shared_places);

  s.peers.EditFacts(b, [](PeerFacts* facts) { facts->address.client_ipv4 = "192.0.2.7"; });
  const std::shared_ptr<const Routing> third = SentRouting(&member_);
  EXPECT_EQ(Redirection(*third, 5, {}), "MOVED 5 192.0.2.7:7002");
  EXPECT_EQ(&PlaceOf(*third, a.value), &PlaceOf(*first, a.value));
  // The data thread may still use the earlier ones.
  EXPECT_EQ(Redirection(*second, 5, {}), "MOVED 5 10.0.0.1:7002");

  s.options.preferred_endpoint_type = EndpointType::kUnknown;
  member_.NoteCommand();
  EXPECT_EQ(Redirection(*SentRouting(&member_), 5, {}), "MOVED 5 :7002");
}

TEST_F(MemberTest, MembersShareEqualPlaces) {
  std::shared_ptr<const PlaceTable> latest;
  Member first(config_, &log_, &latest);
  Member second(config_, &log_, &latest);
  EXPECT_EQ(SentRouting(&first)->shared_places, SentRouting(&second)->shared_places);
}

TEST_F(MemberTest, RoutingOfAStateAloneHasItsOwnPlaces) {
  node_.mutable_state().slots.Assign(Slot{5}, AddPeer('a', 7001));
  const Routing routing = RoutingOf(node_.state());
  EXPECT_EQ(routing.places.at(routing.owner[5]).ipv4, "10.0.0.1:7001");
  EXPECT_EQ(routing.places.at(routing.owner[5]).node_id, std::string(kNameLength, 'a'));
  EXPECT_EQ(routing.places.size(), 2u);
  EXPECT_FALSE(OwnsSlots(routing));
}

TEST_F(MemberTest, WarnsOfFailingSavesTwiceAMinute) {
  for (int i = 0; i < 600; ++i) member_.NoteSave("disk full", now_.mono + Millis(100 * i));
  for (int i = 0; i < 2; ++i) member_.NoteSave("", now_.mono + Seconds(60));
  EXPECT_THAT(log_.lines, ElementsAre(HasSubstr("disk full"), HasSubstr("disk full"),
                                      HasSubstr("failed attempts: 600")));
}

TEST_F(MemberTest, WarnsOfASaveThatStallsForANodeTimeout) {
  const int64_t timeout_ms = node_.state().timeout_ms();
  node_.mutable_state().saves.pending_since = now_.mono.us / 1000 - timeout_ms;
  member_.EndTurn(node_, now_);
  EXPECT_THAT(log_.lines, testing::Not(testing::Contains(HasSubstr("has stalled"))));
  --node_.mutable_state().saves.pending_since;
  member_.EndTurn(node_, now_);
  EXPECT_THAT(log_.lines, testing::Contains(HasSubstr("has stalled")));
}

TEST_F(MemberTest, ANodeThatPretendsToHaveDataIsFreshAndNotEmpty) {
  EXPECT_EQ(member_.FactsFor({}, now_).repl_offset, 0);
  config_.failover_without_data = true;
  const DataFacts nothing = member_.FactsFor({}, now_);
  EXPECT_EQ(nothing.repl_offset, 1);
  EXPECT_EQ(nothing.data_fresh, now_.mono);
  DataStatus counted;
  counted.facts.repl_offset = 500;
  counted.facts.link_up = true;
  EXPECT_EQ(member_.FactsFor(counted, now_).repl_offset, 500);
  EXPECT_TRUE(member_.FactsFor(counted, now_).link_up);
}

TEST_F(MemberTest, IncompleteDataBarAReplicaUntilTheyAreComplete) {
  EXPECT_FALSE(member_.NoteCompleteness({}));
  EXPECT_TRUE(member_.NoteCompleteness({.facts = {}, .complete = false}));
  EXPECT_TRUE(member_.Options().replica_no_failover);
  EXPECT_FALSE(member_.NoteCompleteness({.facts = {}, .complete = false}));
  EXPECT_TRUE(member_.NoteCompleteness({}));
  EXPECT_FALSE(member_.Options().replica_no_failover);
}

TEST_F(MemberTest, WritesPauseBeforeAFailoverRequestAndResumeIfItIsIgnored) {
  member_.BeginPause(now_);
  EXPECT_THAT(Pauses(), ElementsAre("for 10000 ms", "confirm"));
  EXPECT_THAT(Pauses(), IsEmpty());
  member_.EndPause();
  EXPECT_THAT(Pauses(), ElementsAre("end"));
}

TEST_F(MemberTest, AnIgnoredRequestDoesNotEndThePauseOfAnotherFailover) {
  member_.Take(node_, PauseWrites{now_.mono + Seconds(7)});
  EXPECT_THAT(Pauses(), ElementsAre("for 7000 ms"));
  member_.BeginPause(now_);
  EXPECT_THAT(Pauses(), ElementsAre("for 10000 ms", "confirm"));
  member_.EndPause();
  EXPECT_THAT(Pauses(), ElementsAre("for 7000 ms"));
}

TEST_F(MemberTest, TheEndOfAnEarlierFailoverDoesNotResumeWritesUnderANewRequest) {
  member_.Take(node_, PauseWrites{now_.mono + Seconds(7)});
  member_.BeginPause(now_);
  Pauses();
  member_.Take(node_, Unpause{});
  EXPECT_THAT(Pauses(), IsEmpty());
}

TEST_F(MemberTest, AStalledDataThreadSilencesTheNode) {
  const Instant began = now_.mono;
  EXPECT_FALSE(member_.IsSilent(began, began + Seconds(10)));
  EXPECT_TRUE(member_.IsSilent(began, began + Millis(10'001)));
  EXPECT_TRUE(member_.IsSilent(began, began + Seconds(11)));
  EXPECT_FALSE(member_.IsSilent(kNever, began + Seconds(12)));
  EXPECT_THAT(log_.lines,
              ElementsAre(HasSubstr("suspending cluster bus traffic"), HasSubstr("recovered")));
  config_.stall_timeout_ms = 0;
  EXPECT_FALSE(member_.IsSilent(began, began + Seconds(1000)));
}

}  // namespace
}  // namespace gossamer::server
