// What an event says in a log.

#include "core/cluster/text/event_text.h"

#include <gtest/gtest.h>

#include <set>
#include <string>

namespace gossamer {
namespace {

constexpr NodeKey kSubject{7};
constexpr NodeKey kOther{8};

std::string NameOf(NodeKey key) { return key == kSubject ? "the-subject" : "the-other"; }

TEST(EventTextTest, EveryTypeHasItsOwnSentence) {
  std::set<std::string> texts;
  for (size_t i = 0; i < kCount<EventType>; ++i) {
    const auto type = static_cast<EventType>(i);
    const std::string text = EventText({.type = type, .subject = kSubject}, NameOf);
    EXPECT_FALSE(text.empty()) << NameOf(type);
    EXPECT_TRUE(texts.insert(text).second) << text;
  }
}

TEST(EventTextTest, NamesTheIntroducingNodeIfAny) {
  EXPECT_EQ(EventText({.type = EventType::kNodeAdded, .subject = kSubject}, NameOf),
            "Node the-subject added");
  EXPECT_EQ(
      EventText({.type = EventType::kNodeAdded, .subject = kSubject, .other = kOther}, NameOf),
      "Node the-subject added, introduced by the-other");
  EXPECT_EQ(EventText({.type = EventType::kLinkReset}, NameOf),
            "Link to (none) closed: no reply for half the node timeout");
}

TEST(EventTextTest, ReasonsAreSpelledOut) {
  const Event refused = {.type = EventType::kVoteRefused,
                         .subject = kSubject,
                         .epoch = Epoch{4},
                         .value = static_cast<int64_t>(VoteRefusal::kOldEpoch)};
  EXPECT_EQ(EventText(refused, NameOf),
            "Vote refused to the-subject for epoch 4: the request's epoch is old");
}

TEST(EventTextTest, ReasonWordIsEmptyForEventsWithoutAReason) {
  EXPECT_EQ(ReasonWord({.type = EventType::kStateChanged, .reason = StateReason::kMinority}),
            "minority");
  EXPECT_EQ(ReasonWord({.type = EventType::kStateChanged, .value = 1}), "");
  EXPECT_EQ(ReasonWord({.type = EventType::kVoteRefused}), "not-safe-to-join");
  EXPECT_EQ(ReasonWord({.type = EventType::kCantFailover, .value = 1}), "data-age");
  EXPECT_EQ(ReasonWord({.type = EventType::kPfailSet, .value = 1}), "");
}

}  // namespace
}  // namespace gossamer
