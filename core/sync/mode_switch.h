// A ModeSwitch turns synchronous replication on and off for this node's shard. SOURCE:
// core/sync/README.md, "The life cycle". Thread safety: none.
#ifndef GOSSAMER_CORE_SYNC_MODE_SWITCH_H_
#define GOSSAMER_CORE_SYNC_MODE_SWITCH_H_

#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "core/sync/record_search.h"
#include "core/sync/roles/context.h"
#include "core/sync/state/mode.h"

namespace gossamer::sync_replication {

class ModeSwitch {
 public:
  explicit ModeSwitch(const Context& context)
      : facts_(context.facts),
        store_(context.store),
        contacts_(context.contacts),
        host_(context.host) {}

  void OnLoaded(const LoadedFiles& loaded);
  void NoteFirstStart() { first_start_ = true; }
  // Call it before the facts get a view with another primary or shard.
  void OnNewPrimary(const ClusterView& next);
  // Returns true if it has created a record.
  bool Step();
  void OnAnswer(const std::string& node, const Answer& answer);
  // Stores a record that another node has sent. Returns false if it cannot.
  bool Adopt(const Record& other);

  absl::Status Enable(const DataView& data);
  // Ends any state without a record. Only the holder of a term can end a record.
  void Disable();
  // Returns the record from which a new generation inherits the migrated slots.
  Record LastRecord() const;
  // Begins a generation in which this node is the only copy and has the only seat. `supersedes`:
  // there may be a record that this node has lost.
  absl::Status CreateRecord(Record first, Phase phase, bool supersedes);

  // True if the node replicates asynchronously.
  bool off() const { return !facts_.has_record() && !AwaitsRecord(mode_); }
  Mode mode() const { return mode_; }
  // Returns the name of the mode, or of the record's phase where that says more.
  std::string_view name() const;
  // True if Step has work for a node of that shard even without a record.
  bool IsPending(std::string_view shard) const;
  // Returns the nodes to ask for the record or to tell about it, and those that pass `also`,
  // sorted.
  std::vector<std::string> ChooseContacts(absl::FunctionRef<bool(const std::string&)> also) const;
  // Completes the answer of a member that has no record.
  void Describe(Answer* answer) const;
  // Says why the mode is not on although it should be. REQUIRES: no record is in force.
  std::string Missing() const;
  uint64_t StatusVariant() const;

 private:
  bool requested() const { return mode_ == Mode::kRequested || mode_ == Mode::kRecreating; }
  // True if this node has had a record in force that is newer than any in its store.
  bool HasLostRecord() const;
  RecordSearch::Evidence OwnEvidence() const;
  // The preconditions of creating a record for a shard that is in use.
  absl::Status CheckEnable(const DataView& data) const;
  // Returns a member for whose answer this primary waits, or null.
  const NodeView* AwaitedMember() const;
  bool AsksWitnesses() const;
  bool NeedsContact(const NodeView& node, bool asks_witnesses) const;

  void Raise(ModeEvent event);
  // Each raises the events that follow from the facts.
  void WatchRecord();
  void WatchDirective();
  void WatchUse();
  void WatchSearch();
  bool CreateIfDue();
  void Save();
  // Turns the mode off when the primary has lacked it for 2 s and no other member serves.
  void YieldToAsynchronousPrimary();
  std::string MissingAfterDisable() const;

  const ShardFacts& facts_;
  Store& store_;
  Contacts& contacts_;
  ParticipantHost& host_;
  Mode mode_ = Mode::kOff;
  SavedMode saved_;
  Instant save_at_ = kNever;  // set while the file lacks `saved_`
  Instant create_at_;         // after a failure
  bool directive_ = false;    // at the last step
  bool first_start_ = false;
  bool stopped_asynchronous_ = false;  // as LoadedFiles::asynchronous, until a demotion
  RecordSearch search_;
  Instant lacks_mode_since_ = kNever;
  std::set<std::string> know_disabled_;  // nodes that have stored the end of the mode
};

}  // namespace gossamer::sync_replication

#endif  // GOSSAMER_CORE_SYNC_MODE_SWITCH_H_
