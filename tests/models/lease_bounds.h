// The cluster, the faults and the rules of one run of the lease model. README.md explains each.
#ifndef GOSSAMER_TESTS_MODELS_LEASE_BOUNDS_H_
#define GOSSAMER_TESTS_MODELS_LEASE_BOUNDS_H_

#include <bitset>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

namespace gossamer::models {

inline constexpr int kMaxLeaseNodes = 8;
inline constexpr int kMaxReplicatedShards = 3;
inline constexpr int kMaxCandidates = 6;  // The members of all shards with replicas.

enum class LeaseSafeguard : uint8_t {
  kSaveFence,
  kSavePromotion,
  kVoteCarries,
  kAnswerCarries,
  kDiscountVotes,
  kDiscountGrants,
  kFencedSelf,
  kCurrentVoters,
  kMemberRefuses,
  kOtherVoters,
  kSomeVote,
  kWaitVotes,
  kWaitOwnGrant,
  kAnyMember,
  kReportRestart,
  kReportPromotion,
  kReportOwnVote,
  kSaveWait,
  kSiblingFence,
  kInheritWait,
  kGiveUp,
  kFloor,
  kFloorForAll,
  kDeleteLate,
  kDeleteSaved,
  kKeepOpenFence,
  kWithdraw,
  kReElection,
  kFreshFences,
  kTakeover,
  kOwnFence,
  kRefuseFenced,
  kOneGrant,
  kLearnFence,
  kVoteOnce,
  kStaleClaim,
  kCount,
};

// The safeguard with a name such as "save-fence", if there is one.
std::optional<LeaseSafeguard> LeaseSafeguardNamed(std::string_view name);

struct LeaseBounds {
  int shards = 221;  // One digit per shard: the number of its members.
  int elections = 2;
  int restarts = 0;
  bool ties = false;
  bool gossip = false;
  bool joins = false;
  bool leaves = false;
  bool deletes = false;
  bool progress = false;
  std::bitset<static_cast<size_t>(LeaseSafeguard::kCount)> without;

  bool Has(LeaseSafeguard safeguard) const { return !without[static_cast<size_t>(safeguard)]; }
  void Remove(LeaseSafeguard safeguard) { without.set(static_cast<size_t>(safeguard)); }
  bool Valid() const;
};

}  // namespace gossamer::models

#endif  // GOSSAMER_TESTS_MODELS_LEASE_BOUNDS_H_
