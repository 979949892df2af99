// These functions put the advice of an audit into words and shell commands.
//
// Commands are quoted for a POSIX shell; all results must still be escaped for the format that they
// go into. Thread safety: pure functions.
#ifndef GOSSAMER_SIM_AUDIT_REPORT_ADVICE_TEXT_H_
#define GOSSAMER_SIM_AUDIT_REPORT_ADVICE_TEXT_H_

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "sim/audit/audit.h"

namespace gossamer::sim::audit {

struct Advice {
  enum class Kind : uint8_t { kRepair, kSetting, kStep, kClient };
  Kind kind = Kind::kStep;
  std::string title;
  std::string note;
  Runbook runbook = {};
  const Problem* problem = nullptr;  // of a repair
  // Items with the same number are done together, and the audit is run again after them.
  size_t step = 0;
  bool joins_previous = false;
  bool is_last_resort = false;  // for the repair before it
  std::string assumed = {};     // the directive and its value, if the input does not show its need
};

// Returns what must be read before the blocks: why there are none, or the conditions and the risk.
// It is empty if all preconditions are verified.
std::string CautionOf(const Advice& item);
// Returns the blocks as a person follows them. Their texts are captions, and may be empty.
std::vector<Block> PlainBlocksOf(const Advice& item);
// Returns one sentence for all items that rest on an assumption, or nothing.
std::string AssumedAdviceText(std::span<const Advice> advice);

inline constexpr char kAdviceTitle[] = "Advice, in this order. Run the audit again after each step";

// Returns the items in the order in which to apply them. They point into the audit.
std::vector<Advice> AdviceOf(const Audit& audit);
// Says whether the shards that a failover needs exist with replicas, and only lack slots.
bool AdvisesRebalance(const Audit& audit);
// True if the missing replica may exist, because the input omits some.
bool MayBeUnlisted(const Audit& audit, const Shortfall& shortfall);
// Returns one sentence for each shortfall, and for what pods lack.
std::vector<std::string> AdditionsOf(const Audit& audit);
// Returns the result of --tolerate-pause, or nothing without that option.
std::string TimeoutText(const Audit& audit);

}  // namespace gossamer::sim::audit

#endif  // GOSSAMER_SIM_AUDIT_REPORT_ADVICE_TEXT_H_
