// The WriteHistory records every write of a run, and the version that it overwrote.
//
// Each write attempt stores a unique version as its key's value, so a version is applied at one
// place only, where its predecessor is known. A key's versions thus form a tree, in which only the
// final value and its ancestors have survived. Thread safety: none.
#ifndef GOSSAMER_SIM_CLIENTS_WRITE_HISTORY_H_
#define GOSSAMER_SIM_CLIENTS_WRITE_HISTORY_H_

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

#include "core/base/time.h"
#include "core/slots/slot_set.h"

namespace gossamer::sim {

// Everything at and after `from` that a node had may be gone, but for what others have.
struct DataLoss {
  uint32_t node = 0xffff;  // kNoServer: any node of the group
  uint32_t group = 0;      // nodes that ever had data of each other
  Instant from;
};

// The depth of a write without a reply. No read that finds it counts as stale.
inline constexpr uint32_t kUnknownDepth = UINT32_MAX;

class WriteHistory {
 public:
  static constexpr char kMissingFromCopy[] = "missing from the surviving copy";
  static constexpr char kDeleted[] = "deleted by an eviction or an operator";

  struct Write {
    uint32_t key = 0;
    uint32_t before = 0;  // the version that it was written over; 0: none
    uint32_t depth = 0;   // depth in the version tree, from 1; 0: never executed
    uint32_t node = 0;    // the node that executed it
    Instant run_at = {};
    Instant acknowledged_at = kNever;
    Slot slot = 0;
    bool excused = false;         // it may be lost with asynchronous replication
    Instant deleted_at = kNever;  // by an eviction or an operator
    const char* exemption = "";   // why it is excused
    bool evicted = false;         // its key was evicted
    bool initial = false;         // no client wrote it; see WorkloadSpec::initial_keys
  };
  // A request that went to a primary.
  struct Request {
    uint32_t key = 0;
    uint32_t version = 0;  // the version written or read, if it succeeded
    uint32_t node = 0;     // of its last try, or kNoServer
    bool write = false;
    bool succeeded = false;
    Instant began;
    Instant ended;
  };

  explicit WriteHistory(size_t keys) : newest_(keys) {}

  size_t keys() const { return newest_.size(); }
  // Returns the version of a new try. Versions count from 1.
  uint32_t Add(uint32_t key);
  // The same for an initial key, whose number may be beyond keys().
  uint32_t AddInitial(uint32_t key);
  // Records that `node` executed the write, overwriting the version `before`.
  void Run(uint32_t version, uint32_t before, uint32_t node, Instant at);
  // For a write whose predecessor is not known yet.
  void SetDepth(uint32_t version, uint32_t depth) { writes_[version].depth = depth; }
  void SetSlot(uint32_t version, Slot slot) { writes_[version].slot = slot; }
  // Exempts the write from loss checks. `reason` must be a literal; the first one given is kept.
  void Excuse(uint32_t version, const char* reason = kMissingFromCopy) {
    if (!std::exchange(writes_[version].excused, true)) writes_[version].exemption = reason;
  }
  void NoteDeleted(uint32_t version, Instant at) {
    writes_[version].deleted_at = std::min(writes_[version].deleted_at, at);
  }
  void NoteEvicted(uint32_t version) { writes_[version].evicted = true; }
  // Notes that the client has the answer.
  void Acknowledge(uint32_t version, Instant at);
  // Returns the newest version of the key that was acknowledged, or 0.
  uint32_t newest(uint32_t key) const { return newest_[key]; }
  // Returns whether a read of `found` is stale with respect to `expected`.
  bool IsOlder(uint32_t found, uint32_t expected) const {
    return writes_[found].depth < writes_[expected].depth;
  }
  const Write& at(uint32_t version) const { return writes_[version]; }
  size_t size() const { return writes_.size(); }

  // Marks the version and all its ancestors as surviving.
  void Survive(uint32_t version);
  bool survived(uint32_t version) const { return survived_[version]; }

  // Requests are only kept on demand, as a run may have millions.
  void KeepRequests() { keeps_requests_ = true; }
  bool keeps_requests() const { return keeps_requests_; }
  void Note(const Request& request) { requests_.push_back(request); }
  const std::vector<Request>& requests() const { return requests_; }
  std::vector<Request>& requests() { return requests_; }

 private:
  std::vector<Write> writes_ = {Write{}};  // by version
  std::vector<bool> survived_ = {true};
  std::vector<uint32_t> newest_;  // by key
  bool keeps_requests_ = false;
  std::vector<Request> requests_;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CLIENTS_WRITE_HISTORY_H_
