// The set of fences, and its place in a frame.
#include "core/bus/fences.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <string>

#include "core/bus/codec.h"
#include "core/bus/layout.h"

namespace gossamer {
namespace {

TEST(FencesTest, EveryOrderOfMergesGivesTheSameSet) {
  const std::array<Fence, 5> all = {
      {{1, 1, {4}, true}, {1, 1, {5}, false}, {1, 2, {3}, false}, {1, 2, {3}, true}, {2, 1, {1}}}};
  const Fences expected({all[1], all[3], all[4]});
  std::array<size_t, 5> order = {0, 1, 2, 3, 4};
  do {
    Fences fences;
    for (const size_t i : order) fences.Add(all[i]);
    EXPECT_EQ(fences, expected);
    EXPECT_EQ(fences.digest(), expected.digest());
    EXPECT_FALSE(fences.Merge(Fences({all[0], all[2]})));
  } while (std::ranges::next_permutation(order).found);
  EXPECT_EQ(expected.OfShard(1).size(), 2u);
  EXPECT_TRUE(expected.OfShard(3).empty());
}

TEST(FencesTest, FollowTheBodyOfAFrame) {
  for (const MessageType type : {MessageType::kAuthAck, MessageType::kPong}) {
    MessagePool pool(0);
    Message* made = pool.Make(type);
    made->header.sender = pool.InternFor(made, NodeName{});
    made->header.mflags[signal_byte::kBits] = signal_bit::kLeases;
    made->header.status = status_bit::kFences;
    made->header.fences = Fences({{1, 2, {3}, true}, {4, 5, {6}, false}});
    made->header.fences_digest = 7;
    const MessageRef sent = pool.Seal(made);
    std::string frame;
    Encode(*sent, pool.names(), &frame);
    EXPECT_EQ(frame.size(), kHeaderBytes + 50);
    MessageRef received;
    ASSERT_EQ(Decode(BytesOf(frame), &pool, &received), FrameError::kNone);
    EXPECT_TRUE(SameContent(*sent, *received));
    frame[layout::kFenceCount + 1] = 3;
    EXPECT_EQ(Decode(BytesOf(frame), &pool, &received), FrameError::kTruncated);
    frame[layout::kFenceCount + 1] = 1;
    EXPECT_EQ(Decode(BytesOf(frame), &pool, &received), FrameError::kWrongLength);
  }
}

}  // namespace
}  // namespace gossamer
