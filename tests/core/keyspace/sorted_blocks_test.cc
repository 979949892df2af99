#include "core/keyspace/sorted_blocks.h"

#include <gtest/gtest.h>

#include <array>
#include <set>
#include <vector>

#include "core/base/rng.h"

namespace gossamer {
namespace {

// Checks every position against the scores, which are the members' numbers.
void ExpectOrder(const SortedBlocks& blocks, const std::set<size_t>& model) {
  std::vector<size_t> forward;
  blocks.VisitFrom(0, [&](const Entry& member) {
    forward.push_back(static_cast<size_t>(SortedBlocks::ScoreOf(member)));
    return true;
  });
  ASSERT_EQ(forward, std::vector<size_t>(model.begin(), model.end()));
  if (model.empty()) return;
  size_t position = model.size();
  blocks.VisitBackFrom(position - 1, model.size(), [&](const Entry& member) {
    EXPECT_EQ(&blocks.at(--position), &member);
    EXPECT_EQ(blocks.CountWhile([&](const Entry& one) { return one.expiry() < member.expiry(); }),
              position);
    return true;
  });
  EXPECT_EQ(position, 0U);
}

TEST(SortedBlocks, KeepOrderAndRanksWhileTheyGrowAndShrink) {
  std::vector<std::array<uint64_t, 2>> memory(30000);
  std::vector<const Entry*> members;
  std::vector<size_t> order;
  for (size_t i = 0; i < memory.size(); ++i) {
    members.push_back(Entry::Make(&memory[i], "", 0, {static_cast<int64_t>(i)}));
    order.push_back(i);
  }
  SortedBlocks blocks;
  std::set<size_t> model;
  Rng rng(1);
  // The first two rounds add and remove in order, the next two at random.
  for (int round = 0; round < 4; ++round) {
    if (round >= 2) rng.Shuffle(&order);
    for (const size_t i : order) {
      model.insert(i).second ? blocks.Add(members[i])
                             : (model.erase(i), blocks.Remove(*members[i]));
      if (model.size() % 7000 == 0 || model.size() == 300) ExpectOrder(blocks, model);
    }
  }
  EXPECT_TRUE(blocks.empty());
}

}  // namespace
}  // namespace gossamer
