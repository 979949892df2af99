// PeerStates has what each contact answered last, until its connection fails.
//
// SOURCE: core/sync/README.md, "Choosing a successor". Thread safety: none.
#ifndef GOSSAMER_CORE_SYNC_STATE_PEER_STATES_H_
#define GOSSAMER_CORE_SYNC_STATE_PEER_STATES_H_

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/base/time.h"
#include "core/sync/state/message.h"
#include "core/sync/state/record.h"
#include "core/sync/state/view.h"

namespace gossamer::sync_replication {

// How good a node's data are. A deposed primary can have the longest log, so terms come first.
struct DataRank {
  bool in_sync = false;
  uint64_t term = 0;  // 0: unknown
  int64_t offset = 0;
};

inline bool HasNewerRecord(const Answer& answer, const Record& own) {
  return answer.newer_record && answer.newer_record->shard == own.shard &&
         IsNewer(*answer.newer_record, own);
}

inline LogPosition LogOf(const Answer& answer) {
  return {answer.data_term, answer.data_primary, answer.offset};
}

class PeerStates {
 public:
  struct Peer {
    std::optional<Answer> answer = {};  // none: it is unreachable or loading
    Instant asked_at = {};
    Failure failure = Failure::kOther;
  };
  struct RankedNode {
    std::string node;
    DataRank rank;
  };

  void Set(const std::string& node, Peer peer) { peers_[node] = std::move(peer); }
  void Forget(const std::string& node) { peers_.erase(node); }
  // REQUIRES: `contacts` is sorted.
  void KeepOnly(const std::vector<std::string>& contacts);

  // These return null if nothing is known, or if there is no answer from that node or that copy.
  const Peer* Find(const std::string& node) const;
  const Answer* AnswerOf(const std::string& node) const;
  const Answer* AnswerOf(const Holder& copy) const;

  // Returns `own`, or the newest record in an answer. It is valid until the next change.
  const Record& Newest(const Record& own) const;
  // Returns the seats that are known to be unreachable or lost.
  std::vector<Holder> SeatsDown(const Record& record) const;
  // Returns the answering member with the best data, if these are above `own`. A restarted copy
  // that ends before `committed` is not in sync. `others` are members that have no copy ID.
  std::optional<RankedNode> BetterCopy(const Record& record, uint64_t committed,
                                       const DataRank& own,
                                       const std::vector<RankedNode>& others = {}) const;

 private:
  MapById<Peer> peers_;
};

}  // namespace gossamer::sync_replication

#endif  // GOSSAMER_CORE_SYNC_STATE_PEER_STATES_H_
