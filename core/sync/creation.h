// A Creation decides when a primary makes a record for a shard that has none in force. SOURCE:
// core/sync/README.md, "Changing the record". Thread safety: none.
#ifndef GOSSAMER_CORE_SYNC_CREATION_H_
#define GOSSAMER_CORE_SYNC_CREATION_H_

#include <cstdint>
#include <map>
#include <string>

#include "core/sync/message.h"
#include "core/sync/record.h"
#include "core/sync/view.h"

namespace gossamer::sync_replication {

class Creation {
 public:
  enum class Due : uint8_t {
    kNothing,
    kForNewShard,  // no member can have served without a record
    kOnRequest,    // all members have said that they have none
  };

  // `directive` is the value of sync-replication, in all calls.
  // `asynchronous` is that of LoadedFiles.
  void Start(bool directive, bool asynchronous) {
    directive_ = directive;
    stopped_asynchronous_ = asynchronous;
  }
  // The shard has had no record, although this node may own slots.
  void NoteFirstStart(bool directive) { new_shard_ = directive; }

  // An operator asks for the mode, or no longer does.
  void Request();
  void Cancel() { requested_ = follows_directive_ = false; }
  void NoteNoRecord(const std::string& member, const Answer& answer) {
    without_record_[member] = {answer.asynchronous, answer.owner};
  }
  // `asynchronous`: the new shard is known to have no record.
  void OnShardChange(bool asynchronous);

  // `record` is the one that this node has of its shard, or null.
  Due Update(const ClusterView& view, const DataView& data, bool directive, const Record* record);

  // The directive at the last update.
  bool directive() const { return directive_; }
  bool requested() const { return requested_; }
  // The node must not serve without a record, since it may have lost one.
  bool needs_record() const { return needs_record_; }
  // The shard is known to have served without a record, so this node has not lost one.
  bool asynchronous() const { return asynchronous_; }
  // Says whether a node of another shard has to be asked for the record.
  bool AsksWitness(const std::string& node) const {
    return asks_witnesses_ && !without_record_.contains(node);
  }
  // Returns a member for whose answer a request waits, or null.
  const NodeView* UnaskedMember(const ClusterView& view) const;

 private:
  // As in Answer.
  struct Hints {
    bool asynchronous = false;
    bool owner = false;
  };

  bool FindsAsynchronous(const ClusterView& view, const DataView& data) const;

  bool directive_ = false;
  bool asynchronous_ = false;
  bool stopped_asynchronous_ = false;
  bool follows_directive_ = true;  // no operator has cancelled what it asks for
  bool new_shard_ = false;
  bool requested_ = false;
  bool needs_record_ = false;
  bool asks_witnesses_ = false;
  std::map<std::string, Hints> without_record_;
};

}  // namespace gossamer::sync_replication

#endif  // GOSSAMER_CORE_SYNC_CREATION_H_
