// A ModeSwitch turns synchronous replication on and off for this node's shard. SOURCE:
// core/sync/README.md, "Changing the record". Thread safety: none.
#ifndef GOSSAMER_CORE_SYNC_MODE_SWITCH_H_
#define GOSSAMER_CORE_SYNC_MODE_SWITCH_H_

#include <cstdint>
#include <set>
#include <string>

#include "absl/status/status.h"
#include "core/sync/context.h"
#include "core/sync/creation.h"

namespace gossamer::sync_replication {

class ModeSwitch {
 public:
  explicit ModeSwitch(const Context& context)
      : facts_(context.facts),
        store_(context.store),
        contacts_(context.contacts),
        host_(context.host) {}

  void OnLoaded(const LoadedFiles& loaded) {
    creation_.Start(facts_.options.enabled, loaded.asynchronous);
  }
  void NoteFirstStart() { creation_.NoteFirstStart(facts_.options.enabled); }
  // Call it before the facts get a view with another primary or shard.
  void OnNewPrimary(const ClusterView& next);
  // Returns true if it has created a record.
  bool Step();
  void OnAnswer(const std::string& node, const Answer& answer);
  // Stores a record that another node has sent. Returns false if it cannot.
  bool Adopt(const Record& other);

  absl::Status Enable(const DataView& data);
  void CancelEnable() { creation_.Cancel(); }
  // Returns the record from which a new generation inherits the migrated slots.
  Record LastRecord() const;
  // Begins a generation in which this node is the only copy and has the only seat. `supersedes`:
  // there may be a record that this node has lost.
  absl::Status CreateRecord(Record first, Phase phase, bool supersedes);

  // True if the node replicates asynchronously.
  bool off() const { return !facts_.has_record() && !creation_.needs_record(); }
  // True if Step has work even without a record.
  bool pending() const {
    return facts_.options.enabled || creation_.directive() || creation_.requested();
  }
  // True if that node has to be asked for the record, or told about it.
  bool NeedsContact(const NodeView& node) const;
  // Completes the answer of a member that has no record.
  void Describe(Answer* answer) const;
  // Says why the mode is not on although it should be. REQUIRES: no record is in force.
  std::string Missing() const;
  uint64_t StatusVariant() const;

 private:
  bool CheckCreation();
  // Turns the mode off when the primary has lacked it for 2 s and no other member serves.
  void YieldToAsynchronousPrimary();
  std::string MissingAfterDisable() const;

  const ShardFacts& facts_;
  Store& store_;
  Contacts& contacts_;
  ParticipantHost& host_;
  Creation creation_;
  Instant next_save_;  // after a failure
  Instant lacks_mode_since_ = kNever;
  std::set<std::string> know_disabled_;  // nodes that have stored the end of the mode
};

}  // namespace gossamer::sync_replication

#endif  // GOSSAMER_CORE_SYNC_MODE_SWITCH_H_
