// A Store keeps a node's StoredState, and applies the rules by which a seat stores records and
// grants terms. A change counts only once it is on disk. SOURCE: core/sync/README.md, "Changing the
// record". Thread safety: none.
#ifndef GOSSAMER_CORE_SYNC_STATE_STORE_H_
#define GOSSAMER_CORE_SYNC_STATE_STORE_H_

#include <cstdint>
#include <string>
#include <string_view>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "core/cluster/settings/bugs.h"
#include "core/sync/state/state_file.h"

namespace gossamer::sync_replication {

class Store {
 public:
  class Host {
   public:
    // Replaces the file atomically and durably. After false it has the old text or the new one.
    // For a witness whose store is not failing it may finish later, and hold the answers until
    // then.
    virtual bool Save(const std::string& text) = 0;
    virtual uint64_t Random() = 0;

   protected:
    ~Host() = default;
  };

  // Both outlive the store.
  Store(Host* host, const BugSet& bugs) : host_(*host), bugs_(bugs) {}
  Store(const Store&) = delete;
  Store& operator=(const Store&) = delete;

  // Takes the file of an earlier process. Errors are those of ParseState.
  absl::Status Load(std::string_view text);

  const StoredState& state() const { return state_; }
  // Returns null if there is none. The entry is valid until the next change.
  const Entry* Find(std::string_view shard) const;
  // Returns the ID of this node's seat in the committee of that shard.
  uint64_t SeatIn(std::string_view shard) const;
  // The last attempt to save has failed.
  bool failing() const { return failing_; }

  // A save that the host had only begun has failed.
  void OnSaveFailed() { failing_ = true; }
  // Saves the state as it is, which ends failing() if the disk works again.
  void SaveAgain() { Replace(state_); }

  // Stores the record if it is newer than the present one. Returns false if that cannot be saved.
  bool Merge(const Record& record);
  // Says whether a candidate with that record may have a term at all.
  bool IsCurrent(const Record& record) const;
  // Returns whether the term is granted, and saved.
  bool Grant(uint64_t term, const Record& record);

  // Raises Entry::committed, if the shard's record is of that term.
  void NoteCommitted(std::string_view shard, uint64_t term, uint64_t offset);
  // Deletes the entries of shards that no longer exist, once there are many, and gives up the
  // seats in them.
  void Prune(absl::FunctionRef<bool(const std::string&)> exists);

  // Gives up the copy ID, and takes a new one for `shard` unless that is empty. This holds in
  // memory even if it cannot be saved.
  void NewCopy(const std::string& shard);
  // Returns false if that cannot be saved.
  bool SetProof(const CopyProof& proof);
  // Says whether the file has the present copy ID and no stronger proof than that, as it must
  // before the node acknowledges anything.
  bool PromisesAtMost(Durability durability) const;

  // Returns a description of a broken invariant, or an empty string.
  std::string CheckInvariants() const;

 private:
  uint64_t NewId();
  void Adopt(StoredState state);
  void CheckChange(const StoredState& next) const;
  bool Replace(StoredState next);

  Host& host_;
  const BugSet& bugs_;
  StoredState state_;
  // A member looks its own shard up many times in each turn.
  const Entry* own_entry_ = nullptr;
  bool failing_ = false;
  bool copy_unsaved_ = false;
};

}  // namespace gossamer::sync_replication

#endif  // GOSSAMER_CORE_SYNC_STATE_STORE_H_
