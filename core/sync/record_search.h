// A RecordSearch collects the answers of nodes that have no record of this node's shard in force.
// SOURCE: core/sync/README.md, "The life cycle". Thread safety: none.
#ifndef GOSSAMER_CORE_SYNC_RECORD_SEARCH_H_
#define GOSSAMER_CORE_SYNC_RECORD_SEARCH_H_

#include <cstdint>
#include <map>
#include <string>

#include "core/sync/state/message.h"
#include "core/sync/state/shard_facts.h"

namespace gossamer::sync_replication {

class RecordSearch {
 public:
  // What this node's own files say about the time before its start.
  enum class Evidence : uint8_t {
    kSynchronous,
    kNone,
    kNoSignOfMode,
    kAsynchronous,  // it was serving without a record
  };

  void NoteNoRecord(const std::string& node, const Answer& answer) {
    answers_[node] = {answer.asynchronous, answer.owner};
  }
  bool HasAnswered(const std::string& node) const { return answers_.contains(node); }
  // Returns a member that may have a record or be about to create one, or null.
  const NodeView* AwaitedMember(const ClusterView& view) const;
  // True if the shard has been serving without a record. That stays true, because a later record
  // takes effect only once this node has stored it.
  bool FindsAsynchronous(const ShardFacts& facts, Evidence own) const;

 private:
  // As in Answer.
  struct Hints {
    bool asynchronous = false;
    bool owner = false;
  };

  std::map<std::string, Hints> answers_;
};

}  // namespace gossamer::sync_replication

#endif  // GOSSAMER_CORE_SYNC_RECORD_SEARCH_H_
