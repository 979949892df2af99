// A Disk holds what survives of a node when its process or its host dies.
//
// It does one write at a time; what is asked for meanwhile is merged into the next one. A write
// without fsync is in the page cache at once: it survives the process, not the host. Exact copies
// are kept of what a node says of itself, as votes and claims depend on it; what it knew of others
// is in the table of its last moment. This is pure bookkeeping; time and events are the host's.
// Thread safety: none.
#ifndef GOSSAMER_SIM_MODEL_HOST_DISK_H_
#define GOSSAMER_SIM_MODEL_HOST_DISK_H_

#include <algorithm>
#include <cstdint>
#include <optional>
#include <vector>

#include "core/base/ids.h"
#include "core/base/time.h"
#include "core/cluster/state/peer_table.h"
#include "core/cluster/state/saved_leases.h"
#include "core/slots/slot_set.h"
#include "sim/model/common/observer.h"
#include "sim/node/servers.h"

namespace gossamer::sim {

// A slot that is marked as migrating or importing, and the node that the mark names.
struct SavedOpenSlot {
  Slot slot = 0;
  NodeName peer;
  ShardId peer_shard;
  Epoch peer_epoch;
  bool peer_owns = false;
};

// SavedSelf is a node's own line of its file, and its epochs.
struct SavedSelf {
  DurableEpochs epochs;
  std::optional<NodeName> replicaof;  // none: a primary
  ShardId shard_id;
  SlotSetRef slots;  // null: never saved
  SavedLeases leases = {};
  std::vector<SavedOpenSlot> migrating = {};
  std::vector<SavedOpenSlot> importing = {};
  Instant at = {};  // of the save, on the monotonic clock of the node
};

class Disk {
 public:
  struct Write {
    uint64_t number = 0;
    Ticket last;  // the last of the tickets that it fulfils
    bool fsync = false;
    SavedSelf self;
  };

  explicit Disk(Duration fsync = {}) : fsync_(fsync) {}

  // Makes both copies hold `self` and readable: at the end of a save, or from before the run.
  void Format(const SavedSelf& self) {
    written_ = durable_ = self;
    corrupt_ = false;
  }
  // Adds the mark to every copy, as if it had been saved earlier.
  void AddImport(const SavedOpenSlot& mark);
  // Asks for a write. Returns it when it begins now; else it is merged into the next.
  std::optional<Write> Ask(Ticket ticket, bool fsync, const SavedSelf& now);
  // Returns how long a write that begins at `now` takes.
  Duration TimeOf(const Write& write, Instant now) const {
    return write.fsync ? SyncTime(now) : Duration{};
  }
  // Returns how long an fsync that begins at `now` takes.
  Duration SyncTime(Instant now) const;
  // Ends the write that is under way; with `ok` its bytes are there. Returns the next one, if one
  // was asked for.
  std::optional<Write> Finish(bool ok, const SavedSelf& now);
  // Gives the write that is under way a new number: its old end does not count. REQUIRES:
  // writing().
  const Write& Postpone() {
    current_.number = ++writes_;
    return current_;
  }
  // Returns the write that is under way. REQUIRES: writing().
  const Write& current() const { return current_; }
  bool writing() const { return writing_; }
  // Drops all that is under way, as the process or the host died.
  void Abort();

  // Returns the last ticket that is done; so are all before it.
  Ticket done() const { return done_; }
  void ResetTickets() { done_ = {}; }
  // These return what is there after the process died, and after the host died.
  const SavedSelf& written() const { return written_; }
  const SavedSelf& durable() const { return durable_; }

  // Lets no fsync end before `until`, nor before an earlier call's.
  void StallUntil(Instant until) { stalled_until_ = std::max(stalled_until_, until); }
  bool stalled(Instant now) const { return stalled_until_ > now; }
  void SetFull(bool full) { full_ = full; }
  bool full() const { return full_; }
  // `seed` selects the operations that fail.
  void SetErrorRates(const ErrorRates& rates, uint64_t seed) {
    error_rates_ = rates;
    errors_ = Rng(seed, "disk-errors");
    DrawErrors();
  }
  const ErrorRates& error_rates() const { return error_rates_; }
  // Says whether the write that is under way, or else the next one, fails.
  bool fails_save() const {
    return full_ || write_fails_ || (fsync_fails_ && (!writing_ || current_.fsync));
  }
  // Returns whether an attempt to read the file succeeds.
  bool TryRead() { return !corrupt_ && !ErrorRates::Fails(error_rates_.read_ppm, &errors_); }
  // Makes what is there unreadable, until a write ends well.
  void SetCorrupt() { corrupt_ = true; }
  bool corrupt() const { return corrupt_; }

 private:
  Write Begin(Ticket ticket, bool fsync, const SavedSelf& now);
  void DrawErrors();

  Duration fsync_;
  Instant stalled_until_{kLongAgo};
  bool full_ = false;
  bool corrupt_ = false;
  bool writing_ = false;
  Write current_;
  bool asked_ = false;
  Ticket asked_ticket_;
  bool asked_fsync_ = false;
  uint64_t writes_ = 0;
  Ticket done_;
  SavedSelf written_;
  SavedSelf durable_;
  ErrorRates error_rates_;
  Rng errors_{0, "disk-errors"};
  bool write_fails_ = false;
  bool fsync_fails_ = false;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_MODEL_HOST_DISK_H_
