// The set of fences, and its place in a frame.
#include "core/bus/fences.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "core/base/hash.h"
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

TEST(FencesTest, AddingOneByOneEqualsBuildingAtOnce) {
  Fences fences;
  Fences receiver;
  std::vector<Fence> added;
  for (uint64_t i = 1; i <= 600; ++i) {
    const uint64_t random = Mix64(i);
    const Fences before(added);
    const Fences copy = fences;
    added.push_back({random % 61, random % 3, {random % 7 + i / 100}, random % 2 == 0});
    const Fences expected(added);
    ASSERT_EQ(fences.Add(added.back()), expected != before);
    ASSERT_EQ(receiver.Merge(fences), expected != before);
    ASSERT_EQ(fences, expected);
    ASSERT_EQ(receiver, expected);
    ASSERT_EQ(copy, before);
    ASSERT_FALSE(Fences(fences).Merge(before));
    ASSERT_EQ(fences.size(), expected.ToVector().size());
    ASSERT_EQ(fences.highest_epoch(), std::ranges::max(added, {}, &Fence::epoch).epoch);
    for (uint64_t shard = 0; shard < 61; ++shard)
      ASSERT_TRUE(std::ranges::equal(fences.OfShard(shard), expected.OfShard(shard)));
  }
}

TEST(FencesTest, SuccessiveVersionsShareMostOfTheirMemory) {
  constexpr uint64_t kVotes = 500;
  Fences fences;
  std::vector<Fences> in_flight;
  std::set<const Fence*> stored;
  for (uint64_t vote = 1; vote <= kVotes; ++vote) {
    fences.Add({Mix64(vote), 1, {vote}});
    in_flight.push_back(fences);
    for (uint64_t i = 1; i <= vote; ++i) stored.insert(fences.OfShard(Mix64(i)).data());
  }
  constexpr uint64_t kUnshared = kVotes * (kVotes + 1) / 2;
  EXPECT_LT(stored.size(), kUnshared / 10);
}

TEST(FencesTest, AddRespectsTheSizeLimit) {
  std::vector<Fence> list;
  for (uint64_t shard = 1; shard < Fences::kMaxSize; ++shard) list.push_back({shard, 1, {1}});
  Fences fences(list);
  EXPECT_TRUE(fences.Add({Fences::kMaxSize, 1, {1}}));
  EXPECT_FALSE(fences.Add({Fences::kMaxSize + 1, 1, {1}}));
  EXPECT_EQ(fences.size(), Fences::kMaxSize);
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
