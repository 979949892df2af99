#include "sim/engine/journal.h"

#include <gtest/gtest.h>

#include <vector>

namespace gossamer::sim {
namespace {

class KeptValues : public TraceSink {
 public:
  void OnRecord(const TraceRecord& record) override {
    values.push_back(record.what);
    times_us.push_back(record.at.us);
  }
  std::vector<uint64_t> values;
  std::vector<int64_t> times_us;
};

TimedEvent EventFor(uint32_t actor, int64_t us) {
  return {.at = Instant{us}, .rank = MakeRank(actor, 9, 1)};
}

void Note(Journal* journal, uint32_t actor, int64_t us, uint64_t value) {
  journal->Enter(EventFor(actor, us));
  journal->OnRecord({TraceTag::kEvent, Instant{us}, actor, value});
}

TEST(JournalMerge, OrdersByTimeAndDestinationAroundOtherEvents) {
  Journal left;
  Journal right;
  left.Begin(Instant{1000});
  right.Begin(Instant{1000});
  Note(&left, 0, 1005, 2);
  Note(&left, 2, 1005, 5);
  Note(&left, 0, 1999, 7);
  Note(&right, 3, 1000, 1);
  Note(&right, 1, 1005, 3);
  Note(&right, 1, 1006, 6);

  KeptValues kept;
  Trace trace(true, &kept);
  JournalMerge merge(&trace);
  merge.Add(left);
  merge.Add(right);
  merge.AddBefore({.at = Instant{1005}, .rank = MakeRank(1, 0, 0)});
  trace.Record(TraceTag::kEvent, Instant{1005}, 1, 4);
  merge.Finish();
  EXPECT_EQ(kept.values, (std::vector<uint64_t>{1, 2, 3, 4, 5, 6, 7}));
  EXPECT_EQ(kept.times_us, (std::vector<int64_t>{1000, 1005, 1005, 1005, 1005, 1006, 1999}));
}

}  // namespace
}  // namespace gossamer::sim
