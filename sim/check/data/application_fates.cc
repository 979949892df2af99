#include "sim/check/data/application_fates.h"

#include <cstddef>
#include <utility>

namespace gossamer::sim::judge {
namespace {

using Trace = ApplicationWrite::Trace;

bool MayHaveEvicted(const RunLog& log, const ApplicationWrite& one) {
  return !log.settings().Always(one.write.node, one.write.run_at, one.seen.at,
                                [](const NodeSettings& s) { return !s.evicts; }) &&
         (log.limits().Find(one.write.node, one.write.run_at, one.seen.at) != nullptr ||
          log.limits().Find(one.seen.node, one.write.run_at, one.seen.at) != nullptr);
}

WriteFate FateOf(const RunLog& log, const ApplicationWrite& one, bool is_required) {
  const bool may_lack =
      !is_required ||
      log.FindOperatorWrite(one.write.node, one.write.run_at, one.seen.at) != nullptr ||
      log.FindOperatorWrite(one.seen.node, one.write.run_at, one.seen.at) != nullptr;
  if (one.trace == Trace::kSuperseded) return may_lack ? WriteFate::kSuperseded : WriteFate::kKept;
  if (one.trace == Trace::kNotFollowed) return may_lack ? WriteFate::kUnknown : WriteFate::kKept;
  if (MayHaveEvicted(log, one)) return may_lack ? WriteFate::kLostOrEvicted : WriteFate::kEvicted;
  return may_lack ? WriteFate::kLost : WriteFate::kUnknown;
}

}  // namespace

std::vector<WriteFate> FatesOfApplication(const Evidence& evidence, LossRules* rules) {
  std::vector<WriteFate> fates(evidence.application.size(), WriteFate::kKept);
  std::vector<size_t> doubtful;
  std::vector<std::pair<const WriteHistory::Write*, Observation>> observed;
  for (size_t i = 0; i < fates.size(); ++i) {
    const ApplicationWrite& one = evidence.application[i];
    if (one.trace == Trace::kUnread) {
      const bool is_gone = evidence.readings.conclusive &&
                           !rules->FindLock(one.write, evidence.readings.calm_needed_at);
      fates[i] = is_gone ? WriteFate::kLost : WriteFate::kUnknown;
    } else if (one.seen.node == kNoNode) {
      fates[i] = WriteFate::kSuperseded;
    } else if (one.trace != Trace::kPresent) {
      doubtful.push_back(i);
      observed.emplace_back(&one.write, one.seen);
    }
  }
  const std::vector<LossRules::Protection> protection = rules->ProtectionOf(observed);
  for (size_t k = 0; k < doubtful.size(); ++k) {
    fates[doubtful[k]] = FateOf(evidence.log, evidence.application[doubtful[k]],
                                protection[k] == LossRules::Protection::kRequired);
  }
  return fates;
}

}  // namespace gossamer::sim::judge
