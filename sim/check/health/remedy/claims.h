// A Claim is a precondition of a remedy that the audit's input may leave undecided.
//
// Thread safety: values and a pure function.
#ifndef GOSSAMER_SIM_CHECK_HEALTH_REMEDY_CLAIMS_H_
#define GOSSAMER_SIM_CHECK_HEALTH_REMEDY_CLAIMS_H_

#include <cstdint>
#include <string_view>

namespace gossamer::sim::audit {

enum class Claim : uint8_t {
  kInSync,
  kSameKeyCount,
  kIsEmpty,
  kHasKeys,
  kPrimaryHasData,
  kNewestReplica,
  kKeysInOwnSlots,
  kSameSoftware,
  kSameFunctions,
  kSameUsers,
  kSameSettings,
  kSavedSettings,
  kReplicationLogin,
  kDirectoryExists,
  kSavesSucceed,
  kOwnSnapshot,
  kOwnAppendOnlyFiles,
  kOwnConfiguration,
  kNoIncludedDefinitions,
};

// Returns a clause that can follow "Only if".
std::string_view ClaimText(Claim claim);

}  // namespace gossamer::sim::audit

#endif  // GOSSAMER_SIM_CHECK_HEALTH_REMEDY_CLAIMS_H_
