#include "core/base/enum_names.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdint>

namespace gossamer {
namespace {

using ::testing::ElementsAre;

enum class Ending : uint8_t { kOk, kNoAnswer, kIso8601, kLz4Frame, kKickedAKey };

struct HoldsEnum {
  enum class Single { kOnly };
};

TEST(EnumNamesTest, CountsValues) {
  EXPECT_EQ(kCount<Ending>, 5);
  EXPECT_EQ(kCount<HoldsEnum::Single>, 1);
}

TEST(EnumNamesTest, SeparatesWordsAtCapitals) {
  EXPECT_THAT(kNamesOf<Ending>,
              ElementsAre("ok", "no-answer", "iso8601", "lz4-frame", "kicked-a-key"));
  EXPECT_EQ(NameOf(Ending::kNoAnswer), "no-answer");
  EXPECT_EQ(NameOf<'_'>(Ending::kNoAnswer), "no_answer");
  // NOLINTNEXTLINE(bugprone-suspicious-stringview-data-usage): names end in a zero byte
  EXPECT_STREQ(kNamesOf<HoldsEnum::Single>[0].data(), "only");
}

TEST(EnumNamesTest, NumberBeyondTheLastValueIsUnknown) {
  EXPECT_EQ(NameOf(static_cast<Ending>(5)), "unknown");
  EXPECT_EQ(NameOf(static_cast<HoldsEnum::Single>(-1)), "unknown");
}

TEST(EnumNamesTest, FindsOnlyExactNames) {
  EXPECT_EQ(ValueNamed<Ending>("no-answer"), Ending::kNoAnswer);
  EXPECT_EQ((ValueNamed<Ending, '_'>("kicked_a_key")), Ending::kKickedAKey);
  for (const char* name : {"", "no_answer", "OK", "no", "unknown"}) {
    EXPECT_EQ(ValueNamed<Ending>(name), std::nullopt) << name;
  }
}

}  // namespace
}  // namespace gossamer
