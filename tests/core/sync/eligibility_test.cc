#include "core/sync/state/eligibility.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdint>
#include <string>

#include "core/sync/roles/explain.h"

namespace gossamer::sync_replication {
namespace {

// The facts of node a. It and b are in sync at offset 100, and w is their witness.
struct Situation final : Store::Host {
  Situation() {
    facts.view.myself = facts.view.primary = "a";
    facts.view.shard = "s";
    facts.view.nodes = {
        {.id = "a", .shard = "s"}, {.id = "b", .shard = "s", .suspected = true}, {.id = "w"}};
    facts.log = {2, "b", 100};
    store.NewCopy("s");
    store.Merge({.shard = "s",
                 .term = 1,
                 .primary = "b",
                 .copies = {facts.copy(), {"b", 2}},
                 .seats = {facts.seat(), {"b", 2}, {"w", 3}}});
  }
  bool Save(const std::string& /*text*/) override { return true; }
  uint64_t Random() override { return ++last_id; }

  Situation& Restart() {
    facts.restarted = true;
    return *this;
  }
  Situation& LoseCopy() {
    store.NewCopy("s");
    return *this;
  }
  Situation& Commit(uint64_t offset) {
    store.NoteCommitted("s", 1, offset);
    return *this;
  }
  Situation& HearB(int64_t offset, bool restarted) {
    facts.peers.Set("b", {Answer{.seat = 2, .copy = 2, .offset = offset, .restarted = restarted}});
    return *this;
  }
  Situation& HearOfDrop() {
    Record next = *facts.record();
    ++next.version;
    next.copies = {{"b", 2}};
    facts.peers.Set("w", {Answer{.seat = 3, .newer_record = next}});
    return *this;
  }

  uint64_t last_id = 10;
  Options options;
  BugSet bugs;
  Store store{this, bugs};
  ShardFacts facts{options, bugs, store};
};

struct EligibilityCase {
  const char* name;
  void (*arrange)(Situation&);
  Obstacle obstacle = Obstacle::kNone;
  bool qualified = true;
  const char* text = "";
};

constexpr EligibilityCase kEligibilityCases[] = {
    {"in sync", [](Situation&) {}},
    {"running, and behind a copy", [](Situation& s) { s.HearB(101, false); }},
    {"restarted with all data", [](Situation& s) { s.Restart().Commit(100).HearB(100, false); }},
    {"a majority lacks the drop", [](Situation& s) { s.HearOfDrop().HearB(100, false); }},
    {"sync.conf fails", [](Situation& s) { s.store.OnSaveFailed(); }, Obstacle::kStateFileFails,
     true, "sync state file"},
    {"the disk comes first", [](Situation& s) { s.LoseCopy().facts.data.aof_fails = true; },
     Obstacle::kAofFails, false, "append-only file"},
    {"follows a stranger with its shard ID",
     [](Situation& s) {
       s.facts.view.primary = "x";
       s.facts.view.other_owner = "b";
     },
     Obstacle::kSharedShardId, false, "b owns other slots"},
    {"in another shard", [](Situation& s) { s.facts.view.shard = "t"; }, Obstacle::kNoRecord, false,
     "no record"},
    {"disabled", [](Situation& s) { s.store.Merge(Disabled(*s.facts.record())); },
     Obstacle::kNoRecord, false, "no record"},
    {"no copy answers", [](Situation& s) { s.LoseCopy(); }, Obstacle::kOutsideSet, false,
     "ACCEPT-LOSS to this node"},
    {"longer than a running copy", [](Situation& s) { s.LoseCopy().HearB(99, false); },
     Obstacle::kOutsideSet, false, "b has a complete copy"},
    {"longer than a restarted copy", [](Situation& s) { s.LoseCopy().HearB(99, true); },
     Obstacle::kOutsideSet, false, "b has a complete copy"},
    {"restored files", [](Situation& s) { s.Restart().Commit(101).LoseCopy(); },
     Obstacle::kOutsideSet, false, "shortened or restored"},
    {"a silent seat may have the drop", [](Situation& s) { s.HearOfDrop(); },
     Obstacle::kMaybeDropped, false, "never dropped"},
    {"restarted behind a copy", [](Situation& s) { s.Restart().HearB(101, false); }},
};

TEST(EligibilityTest, NamesAndExplainsTheFirstObstacle) {
  for (const EligibilityCase& one : kEligibilityCases) {
    SCOPED_TRACE(one.name);
    Situation situation;
    one.arrange(situation);
    const Eligibility result = MayLead(situation.facts);
    EXPECT_EQ(result.obstacle, one.obstacle);
    EXPECT_EQ(result.qualified, one.qualified);
    const std::string text = Explain(situation.facts, result);
    EXPECT_THAT(text, ::testing::HasSubstr(one.text));
    EXPECT_EQ(text.empty(), result.ok());
  }
}

struct BestLogCase {
  const char* name;
  LogPosition own;
  LogPosition other;
  bool in_set;
  bool copied;
};

TEST(EligibilityTest, ARestartedNodeCopiesOnlyALogThatHasAllItsAcknowledgedWrites) {
  const BestLogCase cases[] = {
      {"longer", {2, "b", 100}, {2, "b", 101}, true, true},
      {"longer, outside the set", {2, "b", 100}, {2, "b", 101}, false, true},
      {"equal", {2, "b", 100}, {2, "b", 100}, true, false},
      {"longer, of an earlier term", {2, "b", 100}, {1, "a", 900}, true, false},
      {"shorter, of a later term", {1, "a", 900}, {2, "b", 100}, false, true},
      {"of another primary of that term", {2, "a", 100}, {2, "b", 900}, false, false},
      {"of a later generation", {2, "b", 100}, {kTermsPerGeneration, "b", 900}, false, false},
      {"cut before its first term", {0, "", 10}, {2, "b", 100}, true, true},
      {"no own term, outside the set", {0, "", 100}, {2, "b", 900}, false, false},
      {"no own term, shorter", {0, "", 100}, {2, "b", 10}, true, false},
      {"damaged", {2, "b", 100}, {0, "", 900}, false, false},
  };
  for (const BestLogCase& one : cases) {
    SCOPED_TRACE(one.name);
    Situation situation;
    situation.facts.log = one.own;
    const Answer answer{.copy = one.in_set ? 2U : 9U,
                        .offset = one.other.offset,
                        .data_term = one.other.term,
                        .data_primary = one.other.primary};
    situation.facts.peers.Set("b", {ParseAnswer(AnswerText(answer)).value()});
    EXPECT_EQ(BestLog(situation.facts), nullptr);
    EXPECT_EQ(BestLog(situation.Restart().facts) != nullptr, one.copied);
  }
}

}  // namespace
}  // namespace gossamer::sync_replication
