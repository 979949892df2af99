#include "core/sync/roles/election.h"

#include <algorithm>

#include "core/base/check.h"

namespace gossamer::sync_replication {

Election::Election(const ShardFacts& facts, Request::Kind kind, uint64_t term)
    : question_{kind, facts.view.shard, term,
                kind == Request::Kind::kSuspect ? facts.view.primary : "", *facts.record()},
      granted_{facts.seat()},
      deadline_(facts.now + std::max(facts.view.node_timeout, Seconds(1))) {
  GOSSAMER_CHECK(IsInForce(&record()));
  GOSSAMER_CHECK(kind == Request::Kind::kVote ? term > record().term : term >= record().term);
}

bool Election::IsOutdated(const ShardFacts& facts) const {
  return !facts.has_record() || facts.now >= deadline_ || IsNewer(*facts.record(), record());
}

bool Election::Awaits(const std::string& node) const {
  return std::ranges::any_of(record().seats, [&](const Holder& seat) {
    return seat.node == node && !Contains(granted_, seat);
  });
}

void Election::OnAnswer(const std::string& node, const Request& request, const Answer& answer) {
  if (request.kind != question_.kind || request.term != question_.term ||
      request.suspect != question_.suspect || request.record != question_.record) {
    return;
  }
  highest_term_ = std::max(highest_term_, answer.term);
  const Holder seat{node, answer.seat};
  if (answer.verdict == Answer::Verdict::kGranted && !Contains(granted_, seat)) {
    granted_.push_back(seat);
  }
}

bool Election::won() const {
  return IsMajority(record().seats, [this](const Holder& one) { return Contains(granted_, one); });
}

void Election::EndBy(Instant deadline) { deadline_ = std::min(deadline_, deadline); }

}  // namespace gossamer::sync_replication
