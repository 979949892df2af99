#include "core/sync/roles/committee.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace gossamer::sync_replication {
namespace {

using ::testing::AnyOf;
using ::testing::SizeIs;
using ::testing::UnorderedElementsAre;

class CommitteeTest : public ::testing::Test {
 protected:
  CommitteeTest() {
    view_.myself = view_.primary = "a";
    view_.shard = "s";
    view_.nodes = {{.id = "a", .shard = "s"}, {.id = "b", .shard = "s"}};
    for (const char* id : {"c", "d", "e", "f"}) view_.nodes.push_back({.id = id, .shard = id});
  }
  NodeView& node(char id) { return view_.nodes[static_cast<size_t>(id - 'a')]; }
  std::vector<std::string> Choose(int64_t witnesses, const std::vector<Holder>& seats = {}) {
    return ChooseCommittee(view_, seats, witnesses, [](const std::string&) { return false; });
  }

  ClusterView view_;
};

TEST_F(CommitteeTest, IsOddAndHasNoMoreWitnessesThanAskedFor) {
  EXPECT_THAT(Choose(0), UnorderedElementsAre("a"));
  EXPECT_THAT(Choose(2), SizeIs(3));
  EXPECT_THAT(Choose(3), SizeIs(5));
  EXPECT_THAT(Choose(15), SizeIs(5));
}

TEST_F(CommitteeTest, TakesAWitnessFromAnotherZoneThenFromAnotherHost) {
  node('e').host = "other";
  EXPECT_THAT(Choose(1), UnorderedElementsAre("a", "b", "e"));
  node('d').zone = "other";
  EXPECT_THAT(Choose(1), UnorderedElementsAre("a", "b", "d"));
}

TEST_F(CommitteeTest, OfTwoZonesThatOfThePrimaryHasTheMajority) {
  node('a').zone = node('c').zone = "other";
  EXPECT_THAT(Choose(1, {{"a", 1}, {"b", 1}, {"f", 1}}), UnorderedElementsAre("a", "b", "c"));
}

TEST_F(CommitteeTest, KeepsAWitnessUntilItFailsAndAnotherIsThere) {
  const std::vector<Holder> seats = {{"a", 1}, {"b", 1}, {"f", 1}};
  EXPECT_THAT(Choose(1, seats), UnorderedElementsAre("a", "b", "f"));
  node('f').failed = true;
  node('c').capable = false;
  EXPECT_THAT(Choose(1, seats), UnorderedElementsAre("a", "b", AnyOf("d", "e")));
  node('d').failed = node('e').failed = true;
  EXPECT_THAT(Choose(1, seats), UnorderedElementsAre("a", "b", "f"));
}

}  // namespace
}  // namespace gossamer::sync_replication
