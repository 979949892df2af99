// A state of the lease model.
//
// If two nodes serve at one moment, their leases rest on grants of the last lease time before it:
// the window. A timer that starts before the window may as well expire at once, and one that starts
// inside it never expires. So a timer is one bit, and only the leases of one shard need any.
#ifndef GOSSAMER_TESTS_MODELS_LEASE_STATE_H_
#define GOSSAMER_TESTS_MODELS_LEASE_STATE_H_

#include <array>
#include <cstdint>

#include "tests/models/lease_bounds.h"

namespace gossamer::models {

inline constexpr int kWatchedShard = 0;
inline constexpr uint8_t kAbsent = UINT8_MAX;

class Fence {
 public:
  Fence() = default;
  explicit Fence(int epoch) : rank_(epoch * 2) {}

  int epoch() const { return rank_ / 2; }
  bool live() const { return rank_ != 0 && rank_ % 2 == 0; }
  void Withdraw() { rank_ |= 1; }
  void Merge(Fence other) { rank_ = other.rank_ > rank_ ? other.rank_ : rank_; }
  bool operator==(const Fence&) const = default;

 private:
  uint8_t rank_ = 0;  // Orders fences by epoch, then by withdrawal.
};

struct ShardOwner {
  uint8_t node = 0;
  uint8_t epoch = 0;

  bool operator==(const ShardOwner&) const = default;
};

// What nodes.conf holds, apart from the fields that are saved with every change.
struct ClusterView {
  std::array<ShardOwner, kMaxReplicatedShards> owners = {};
  std::array<Fence, kMaxCandidates> fences = {};          // By candidate.
  std::array<uint8_t, kMaxReplicatedShards> floors = {};  // Lower config epochs are fenced.
  uint8_t voters = 0;  // The shards below this number have slots.

  bool operator==(const ClusterView&) const = default;
};

// Votes or grants, each with the config epoch that its sender had.
class Support {
 public:
  void Add(int node, int epoch) { entries_[node] = epoch + 1; }
  bool Has(int node) const { return entries_[node] != 0; }
  int EpochOf(int node) const { return entries_[node] - 1; }
  bool operator==(const Support&) const = default;

 private:
  std::array<uint8_t, kMaxLeaseNodes> entries_ = {};
};

struct Candidacy {
  uint8_t epoch = 0;  // 0 if the node does not stand.
  bool grant_reported = false;
  Support votes;

  bool operator==(const Candidacy&) const = default;
};

struct LeaseNode {
  ClusterView view;
  ClusterView saved;
  uint8_t current_epoch = 0;
  uint8_t vote_epoch = 0;
  Candidacy candidacy;

  // The rest concerns the watched shard and the window.
  Support grants;
  uint8_t member_grants = 0;  // A bit per node.
  bool leased = false;
  bool waits = false;
  ShardOwner predecessor = {.node = kAbsent};  // Its demotion can end the wait.
  uint8_t grantee = kAbsent;
  bool unknown_grants = false;

  bool HoldsGrants() const { return leased || member_grants != 0 || grants != Support(); }
  bool operator==(const LeaseNode&) const = default;
};

struct LeaseState {
  std::array<LeaseNode, kMaxLeaseNodes> nodes = {};
  uint8_t highest_epoch = 0;
  uint8_t elections_left = 0;
  uint8_t restarts_left = 0;
  bool in_window = false;  // From the first recorded grant on.
};

}  // namespace gossamer::models

#endif  // GOSSAMER_TESTS_MODELS_LEASE_STATE_H_
