#include "sim/check/history/permitted_losses.h"

#include <gtest/gtest.h>

#include <array>
#include <cstdint>

namespace gossamer::sim {
namespace {

// One key, of slot 0, which node 0 serves and node 1 replicates.
struct OneKey {
  uint32_t Write(uint32_t node, int64_t second) {
    const uint32_t version = history.Add(0);
    history.Run(version, versions[node], node, Instant{} + Seconds(second));
    losses.NoteWrite(version, 0);
    return versions[node] = version;
  }
  bool excused(uint32_t version) const { return history.at(version).excused; }

  std::array<uint32_t, 2> versions = {};
  WriteHistory history{1};
  PermittedLosses losses{2, &history, [this](uint32_t node, uint32_t) { return versions[node]; }};
};

TEST(PermittedLossesTest, ExcusesOnlyWhatTheCopyLacksAtThatMoment) {
  OneKey x;
  const uint32_t overwritten = x.Write(0, 1);
  const uint32_t replicated = x.versions[1] = x.Write(0, 2);
  const uint32_t missing = x.Write(0, 3);
  x.losses.ExcuseMissing(SlotSet::All(), {1}, {});
  const uint32_t later = x.Write(1, 4);
  EXPECT_FALSE(x.excused(overwritten));
  EXPECT_FALSE(x.excused(replicated));
  EXPECT_TRUE(x.excused(missing));
  EXPECT_FALSE(x.excused(later));
}

TEST(PermittedLossesTest, DoesNotExcuseWhatTheCopyClaimsToHave) {
  OneKey x;
  const uint32_t write = x.Write(0, 1);
  x.losses.ExcuseMissing(SlotSet::All(), {1}, Instant{} + Seconds(2));
  EXPECT_FALSE(x.excused(write));
}

TEST(PermittedLossesTest, ExcusesTheWritesOfAReplacedPrimaryAndNotThoseOfItsSuccessor) {
  OneKey x;
  x.losses.NotePromotion(1, SlotSet::All(), {2}, {});
  EXPECT_TRUE(x.excused(x.Write(0, 1)));
  EXPECT_FALSE(x.excused(x.Write(1, 1)));
}

}  // namespace
}  // namespace gossamer::sim
