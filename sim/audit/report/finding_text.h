// These functions put the findings of an audit into words, the same in every format.
//
// The results are plain text, which may contain names from the cluster and must be escaped. Thread
// safety: pure functions.
#ifndef GOSSAMER_SIM_AUDIT_REPORT_FINDING_TEXT_H_
#define GOSSAMER_SIM_AUDIT_REPORT_FINDING_TEXT_H_

#include <cstddef>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sim/audit/audit.h"
#include "sim/check/health/common/enumeration.h"

namespace gossamer::sim::audit {

// Returns "shard 4" or "shards 4 and 7".
std::string ShardsText(std::span<const size_t> shards);
std::string PrimariesText(size_t count);
const char* MinReplicasDirective(const Audit& audit);
// True if lost writes can be given in bytes.
bool HasWriteRate(const Audit& audit);
// Returns "33 %".
std::string SlotShare(uint32_t slots);

// Returns the name of each case, with " + " within a pair.
std::vector<std::string> CaseNames(const Audit& audit, const Finding& finding);
// Returns "Lose zone a" or "Restart primary 10.0.0.1:6379 or 5 more", with at most `most` names.
std::string TitleOf(const Audit& audit, const Finding& finding, size_t most);
// Returns why the harm lasts, or nothing if it does not.
std::string ReasonOf(const Audit& audit, const Finding& finding);
// Returns "33 % for 23 s", "11 % stay down" or "no outage".
std::string HarmText(const Harm& harm);
// Returns what HarmText leaves out: refusals, lost writes and clients.
std::vector<std::string> DetailsOf(const Audit& audit, const Harm& harm);
std::string ClientsText(const Audit& audit, const ClientOutcome& clients);

}  // namespace gossamer::sim::audit

#endif  // GOSSAMER_SIM_AUDIT_REPORT_FINDING_TEXT_H_
