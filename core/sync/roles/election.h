// An Election collects the answers of a committee to one question: a trial, a vote, or whether the
// primary is down. Thread safety: none.
#ifndef GOSSAMER_CORE_SYNC_ROLES_ELECTION_H_
#define GOSSAMER_CORE_SYNC_ROLES_ELECTION_H_

#include <cstdint>
#include <string>
#include <vector>

#include "core/base/time.h"
#include "core/sync/state/message.h"
#include "core/sync/state/record.h"
#include "core/sync/state/shard_facts.h"

namespace gossamer::sync_replication {

class Election {
 public:
  // Asks the committee of the stored record; this node's own seat agrees. REQUIRES: facts.record().
  Election(const ShardFacts& facts, Request::Kind kind, uint64_t term);

  const Request& question() const { return question_; }
  Request::Kind kind() const { return question_.kind; }
  // Says whether that node has a seat and has not granted it yet.
  bool Awaits(const std::string& node) const;
  // Ignores the answer to another question.
  void OnAnswer(const std::string& node, const Request& request, const Answer& answer);
  bool won() const;
  // The highest term in any answer.
  uint64_t highest_term() const { return highest_term_; }

  // True after the deadline, or if the record has changed.
  bool IsOutdated(const ShardFacts& facts) const;
  void EndBy(Instant deadline);

 private:
  const Record& record() const { return *question_.record; }

  Request question_;
  std::vector<Holder> granted_;
  uint64_t highest_term_ = 0;
  Instant deadline_;
};

}  // namespace gossamer::sync_replication

#endif  // GOSSAMER_CORE_SYNC_ROLES_ELECTION_H_
