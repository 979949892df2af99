// Runs the participants of one shard and their witness in steps of 10 ms. Thread safety: none.
#ifndef GOSSAMER_TESTS_CORE_SYNC_PARTICIPANT_FIXTURE_H_
#define GOSSAMER_TESTS_CORE_SYNC_PARTICIPANT_FIXTURE_H_

#include <gtest/gtest.h>

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/sync/participant.h"

namespace gossamer::sync_replication {

struct TestNode final : Participant::Host {
  bool Save(const std::string& /*text*/) override { return disk_works; }
  uint64_t Random() override { return ++*ids; }
  void Notice(const DataEvent& /*event*/, const std::string& /*text*/) override {}
  void TakeOver(bool without_voters) override { takeover = without_voters; }

  uint64_t* ids = nullptr;
  Options options;
  BugSet bugs;
  Participant participant{options, bugs, this};
  int64_t log_end = 1;
  LogTerm log_term;
  std::string host;
  bool up = true;
  bool heard = true;    // by gossip, since the others have started
  bool known = true;    // the others have not forgotten it
  bool answers = true;  // on its client port
  Failure failure = Failure::kOther;
  bool may_fail_over = true;
  bool disk_works = true;
  bool suspects = false;  // any primary that it is asked about
  Duration delay;         // of its answers
  std::optional<bool> takeover;
};

struct Exchange {
  Participant::Question question;
  Answer answer;
  Instant arrival;
};

// The members a and b, and w, which is a witness unless a test adds it to the members.
class ParticipantTest : public ::testing::Test {
 protected:
  ParticipantTest() {
    for (const char* id : {"a", "b", "w"}) {
      nodes_[id].ids = &ids_;
      nodes_[id].participant.OnLoaded({}, now_);
    }
    Elect("a");
  }
  Participant& a() { return nodes_["a"].participant; }
  Participant& b() { return nodes_["b"].participant; }

  void Elect(const std::string& primary) {
    for (const std::string& id : members_) {
      ClusterView view;
      view.myself = id;
      view.shard = "s";
      view.primary = primary;
      view.voters = 3;
      view.node_timeout = Seconds(1);
      view.owns_slots = primary == id;
      view.may_fail_over = nodes_[id].may_fail_over;
      for (const auto& [name, node] : nodes_) {
        if (!node.known && name != id) continue;
        view.nodes.push_back(
            {.id = name,
             .shard = members_.contains(name) ? "s" : "t",
             .host = node.host,
             .capable = node.heard,
             .suspected = !node.up,
             .owns_slots = name == primary,
             .replica_of = name != primary && members_.contains(name) ? primary : ""});
      }
      nodes_[id].participant.SetView(view);
    }
  }

  void Pass(Duration time) {
    for (const Instant end = now_ + time; now_ < end; now_ = now_ + Millis(10)) {
      for (const std::string& id : members_) {
        if (nodes_[id].up) Turn(id);
      }
    }
  }

  // With fresh views, as a host gives them.
  void PassWithPrimary(const std::string& primary, Duration time) {
    for (const Instant end = now_ + time; now_ < end; Pass(Millis(100))) Elect(primary);
  }

  void Turn(const std::string& id) {
    Participant& own = nodes_[id].participant;
    std::vector<ReplicaProgress> replicas;
    bool streaming = false;
    for (const std::string& sibling : members_) {
      if (sibling == id || !nodes_[sibling].up) continue;
      const Participant& other = nodes_[sibling].participant;
      if (other.term_to_follow()) replicas.push_back({other.status().copy, 1});
      streaming = streaming || (own.term_to_follow() && other.leader() != nullptr);
    }
    own.Step({.log_end = nodes_[id].log_end,
              .own_offset = 1,
              .streaming = streaming,
              .replicas = replicas,
              .log_term = &nodes_[id].log_term,
              .streamed_term = streaming ? *own.term_to_follow() : 0},
             now_);
    for (const std::string& contact : std::vector(own.contacts())) Talk(id, contact);
  }

  void Talk(const std::string& id, const std::string& contact) {
    Participant& own = nodes_[id].participant;
    TestNode& peer = nodes_[contact];
    if (!peer.up || !peer.answers || cuts_.contains(id + contact) || cuts_.contains(contact + id) ||
        one_way_cuts_.contains(id + contact))
      return own.OnUnreachable(contact, peer.failure);
    std::optional<Exchange>& exchange = exchanges_[id + contact];
    if (const auto question = exchange ? std::nullopt : own.Ask(contact, now_)) {
      exchange = {*question, peer.participant.OnRequest(question->request, peer.suspects, now_),
                  now_ + peer.delay};
    }
    if (!exchange || now_ < exchange->arrival) return;
    own.OnAnswer(contact, exchange->question, exchange->answer);
    exchange.reset();
  }

  // The shard has taken the slots 1 and 2, and releases 2 to another one.
  void ReleaseATakenSlot() {
    ASSERT_TRUE(a().Amend([](Record* next) {
      next->taken.set(1);
      next->taken.set(2);
      next->release = {"migration", "t", 1, {}};
      next->release->slots.set(2);
    }));
    Pass(Seconds(1));
  }

  void Enable() {
    ASSERT_TRUE(a().Enable({}).ok());
    Pass(Seconds(1));
    ASSERT_EQ(a().status().missing, "");
  }

  uint64_t ids_ = 0;
  Instant now_;
  std::set<std::string> members_ = {"a", "b"};
  std::set<std::string> cuts_;  // pairs of nodes that reach each other only on the cluster bus
  std::set<std::string> one_way_cuts_;  // by sender and receiver of a request
  std::map<std::string, TestNode> nodes_;
  std::map<std::string, std::optional<Exchange>> exchanges_;  // by sender and receiver
};

}  // namespace gossamer::sync_replication

#endif  // GOSSAMER_TESTS_CORE_SYNC_PARTICIPANT_FIXTURE_H_
