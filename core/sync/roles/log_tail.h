// A LogTail collects the writes that other in-sync copies have beyond the end of a candidate's log.
// They were never acknowledged, but a copy that is ahead of its primary needs a full sync.
//
// SOURCE: core/sync/README.md, "Taking over". Thread safety: none.
#ifndef GOSSAMER_CORE_SYNC_ROLES_LOG_TAIL_H_
#define GOSSAMER_CORE_SYNC_ROLES_LOG_TAIL_H_

#include <cstdint>
#include <set>
#include <string>

#include "core/base/time.h"
#include "core/sync/state/message.h"

namespace gossamer::sync_replication {

class LogTail {
 public:
  // Says where the candidate's log ends; `stream` is 0 if it cannot be extended.
  void SetLogEnd(uint64_t stream, int64_t offset);
  // A copy may have received more since it was last asked.
  void OnNewVote() { exhausted_.clear(); }

  // Says whether the copy on that node may have more.
  bool Wants(const std::string& node) const { return stream_ != 0 && !exhausted_.contains(node); }
  void AddHints(Request* request) const;
  // Returns the commands that follow the candidate's log, once all of that copy's have arrived.
  std::string OnAnswer(const std::string& node, const Request& request, const Answer& answer);
  uint64_t stream() const { return stream_; }
  // Returns the replication ID of those commands if it is not the candidate's, or else "".
  const std::string& later_id() const { return later_id_; }
  void Skip(const std::string& node) { exhausted_.insert(node); }

  // Returns for how long nothing has arrived, counted from the first call at the earliest.
  Duration Silence(Instant now);

 private:
  uint64_t RequestedStream() const;

  uint64_t stream_ = 0;
  std::string later_id_;
  uint64_t log_end_ = 0;
  std::string bytes_;  // from `log_end_` on; they may end within a command
  std::set<std::string> exhausted_;
  Instant silent_since_ = kNever;
};

}  // namespace gossamer::sync_replication

#endif  // GOSSAMER_CORE_SYNC_ROLES_LOG_TAIL_H_
