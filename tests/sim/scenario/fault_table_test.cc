#include "sim/scenario/schema/fault_table.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <cstddef>
#include <string_view>

namespace gossamer::sim {
namespace {

bool IsOfNetwork(FaultCategory category) {
  return category == FaultCategory::kPartition || category == FaultCategory::kConnections ||
         category == FaultCategory::kLatency || category == FaultCategory::kPackets;
}

TEST(FaultTableTest, TheColumnsOfEachRowAgree) {
  for (size_t i = 0; i < kFaultKinds; ++i) {
    const FaultInfo& fault = FaultInfoOf(static_cast<FaultKind>(i));
    SCOPED_TRACE(fault.syntax.word);
    const auto has = [&fault](uint32_t trait) { return (fault.traits & trait) != 0; };
    const bool lasts = std::ranges::count(KeysOf(fault.syntax), "for") != 0;
    EXPECT_EQ(FaultKinds()[i].word, fault.syntax.word);
    EXPECT_EQ(fault.syntax.link, IsOfNetwork(fault.category));
    EXPECT_FALSE(has(fault_trait::kMomentary) && lasts);
    // Checkers wait for the end of such a fault.
    EXPECT_TRUE(!has(fault_trait::kPreventsAgreement) || lasts);
    EXPECT_TRUE(!has(fault_trait::kHidden) || has(fault_trait::kPreventsAgreement));
    EXPECT_NE(fault.words.label.find('@'), std::string_view::npos);
    EXPECT_TRUE(fault.engines.model != ModelSupport::kNever ||
                fault.engines.binary_refusal.empty());
  }
}

TEST(FaultTableTest, AnActionHasNoCategory) {
  TimelineItem item;
  EXPECT_TRUE(IsFaultOf(item, FaultCategory::kExit));
  item.is_fault = false;
  EXPECT_FALSE(IsFaultOf(item, FaultCategory::kExit));
}

}  // namespace
}  // namespace gossamer::sim
