#include "core/reconcile/job.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <optional>
#include <string>

#include "core/base/sha.h"
#include "tests/core/reconcile/three_shards.h"

namespace gossamer::reconcile {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

class JobTest : public ReconcileTest {
 protected:
  JobTest() {
    for (Node& node : nodes_) node.user = "default";
  }

  Job NewJob(std::optional<std::string> name = std::nullopt) const {
    return Job(wanted_, {Seconds(300), 100, "own", "secret", std::move(name)});
  }
  Step Next(Job* job, int64_t at_s = 0) const {
    Observation observed = ObserveFor(job->wanted());
    observed.current_job = current_job_;
    return job->Next(observed, Instant{} + Seconds(at_s));
  }
  void GrantClaim(const char* token = "own") {
    for (Node& node : nodes_) {
      node.claims = {{100, token}};
      node.user = node.claims.begin()->UserName();
    }
  }

  absl::StatusOr<std::string> current_job_ = std::string("form-2");
};

TEST_F(JobTest, ActsOnlyWhenEveryNodeHasNoOtherClaim) {
  nodes_[3].claims = {{7, "old"}};
  Job job = NewJob();
  EXPECT_THAT(CommandsOf(Next(&job)),
              HasSubstr("AUTH gossamer-job-100-own secret, ACL SETUSER gossamer-job-100-own off "
                        "resetpass, ACL DELUSER gossamer-job-7-old"));
  GrantClaim();
  nodes_[5].claims.insert({9, "late"});
  EXPECT_EQ(CommandsOf(Next(&job)), "ACL DELUSER gossamer-job-9-late");
  GrantClaim();
  nodes_[1].user = "default";
  EXPECT_THAT(CommandsOf(Next(&job)), HasSubstr("AUTH"));
  GrantClaim();
  EXPECT_EQ(Next(&job).kind, Step::Kind::kDone);
  EXPECT_FALSE(job.progress().memory().has_sent_commands);
}

TEST_F(JobTest, OneLaterClaimStopsIt) {
  Job job = NewJob();
  Next(&job);
  GrantClaim();
  nodes_[4].claims = {{101, "new"}};
  EXPECT_EQ(Next(&job).kind, Step::Kind::kSuperseded);
}

TEST_F(JobTest, TheJobThatTheReleaseNamesYieldsForGoodOnlyToARetirement) {
  for (const char* token : {"revstale", "retire"}) {
    nodes_[4].claims.clear();
    Job job = NewJob("form-2");
    Next(&job);
    nodes_[4].claims = {{101, token}};
    EXPECT_EQ(Next(&job).kind, token[2] == 'v' ? Step::Kind::kFail : Step::Kind::kSuperseded);
  }
}

TEST_F(JobTest, ACheckNeitherClaimsNorDrains) {
  wanted_.goal = Goal::kRetire;
  wanted_.seed = PodAt(0);
  wanted_.leaving = {PodAt(4).Text()};
  wanted_.only_checks = true;
  Job job = NewJob();
  EXPECT_EQ(Next(&job).text, "pod4.db is still a member");
}

TEST_F(JobTest, AClockThatIsBehindDoesNotLockItOut) {
  nodes_[4].claims = {{5000, "old"}};
  Job job = NewJob();
  EXPECT_THAT(CommandsOf(Next(&job)), HasSubstr("AUTH gossamer-job-5001-own"));
}

TEST_F(JobTest, AJobThatWasCutOffFromItsStartOnStaysTheEarlierOne) {
  unreachable_ = {0, 1, 2, 3, 4, 5};
  Job job = NewJob();
  EXPECT_EQ(Next(&job).kind, Step::Kind::kWait);
  unreachable_.clear();
  nodes_[4].claims = {{101, "new"}};
  EXPECT_EQ(Next(&job).kind, Step::Kind::kSuperseded);
}

TEST_F(JobTest, AfterAllServersHaveRestartedOnlyTheReleaseLetsItGoOn) {
  for (const bool has_name : {false, true}) {
    Job job = NewJob(has_name ? std::optional("form-2") : std::nullopt);
    for (Node& node : nodes_) node.claims.clear();
    Next(&job);
    GrantClaim(has_name ? "revown" : "own");
    Next(&job);
    for (Node& node : nodes_) {
      node.user = "default";
      node.claims.clear();
    }
    EXPECT_EQ(Next(&job).kind, has_name ? Step::Kind::kSend : Step::Kind::kFail);
  }
}

TEST_F(JobTest, WaitsUntilTheReleaseNamesItAndStopsWhenThatEnds) {
  Job job = NewJob("form-3");
  EXPECT_EQ(Next(&job).kind, Step::Kind::kWait);
  current_job_ = absl::UnavailableError("no API server");
  EXPECT_EQ(Next(&job).kind, Step::Kind::kWait);
  current_job_ = std::string("form-3");
  EXPECT_EQ(Next(&job).kind, Step::Kind::kSend);
  current_job_ = std::string("form-1");
  EXPECT_EQ(Next(&job).kind, Step::Kind::kSuperseded);
}

TEST_F(JobTest, AJobThatIsStartedAgainAfterItsRevisionNeverClaims) {
  Job job = NewJob("form-1");
  EXPECT_EQ(Next(&job, 0).kind, Step::Kind::kWait);
  EXPECT_EQ(Next(&job, 121).kind, Step::Kind::kSuperseded);
}

TEST_F(JobTest, RecoverLeavesAWaitingJobAlone) {
  wanted_.accepts_loss = true;
  nodes_[0].claims = {{7, "old"}};
  Job job = NewJob();
  EXPECT_EQ(Next(&job).kind, Step::Kind::kDone);
}

TEST_F(JobTest, FinishesAnOpenSlotEvenWithoutRebalancing) {
  nodes_[0].migrating[0] = Id(2);
  nodes_[2].importing[0] = Id(0);
  EXPECT_THAT(Commands(0, Goal::kApply), HasSubstr("SETSLOT 0 NODE id2"));
}

TEST_F(JobTest, DoesNotWaitForeverForAMigrationToAShardThatIsDown) {
  wanted_.goal = Goal::kRetire;
  wanted_.seed = PodAt(0);
  wanted_.leaving = {PodAt(4).Text(), PodAt(5).Text()};
  nodes_[0].in_atomic_migration = true;
  EXPECT_TRUE(NextStep(wanted_, Observe(), {}).unbounded);
  nodes_[4].fields["sync_down"] = "1";
  EXPECT_TRUE(NextStep(wanted_, Observe(), {}).awaits_operator);
  nodes_[5].fields["sync_is_in_sync"] = "1";
  const Step step = NextStep(wanted_, Observe(), {});
  EXPECT_FALSE(step.unbounded || step.awaits_operator);
}

TEST_F(JobTest, EndsOnlyWhenEveryPodAcceptsTheNewPassword) {
  wanted_.passwords = {"new", "old"};
  nodes_[5].login.hashes = {Sha256Text("old")};
  EXPECT_THAT(NextStep(wanted_, Observe(), {}).text, HasSubstr("pod5.db:6379 does not accept"));
  nodes_[5].login.hashes.insert(Sha256Text("new"));
  EXPECT_THAT(NextStep(wanted_, Observe(), {}).text, Not(HasSubstr("does not accept")));
}

TEST(GenerationTest, OtherUsersAreNoClaims) {
  EXPECT_EQ(Generation::FromUserName("gossamer-job-12-ab"), (Generation{12, "ab"}));
  for (const char* name : {"default", "gossamer-job-", "gossamer-job-x-y", "gossamer-job-1--a",
                           "gossamer-job-1-a-b", "gossamer-job-9223372036854775807-a"})
    EXPECT_EQ(Generation::FromUserName(name), std::nullopt) << name;
}

}  // namespace
}  // namespace gossamer::reconcile
