// A Candidate is the role of a primary without a term. If its shard has a record and MayLead allows
// it, it holds a pre-vote and a vote, and collects the tails of the other logs. After a restart it
// first needs a second member's answer, and the best log. SOURCE: core/sync/README.md, "Taking
// over". Thread safety: none.
#ifndef GOSSAMER_CORE_SYNC_ROLES_CANDIDATE_H_
#define GOSSAMER_CORE_SYNC_ROLES_CANDIDATE_H_

#include <cstdint>
#include <optional>
#include <string>

#include "core/sync/roles/context.h"
#include "core/sync/roles/election.h"
#include "core/sync/roles/log_tail.h"

namespace gossamer::sync_replication {

// A full sync that a candidate needs. A snapshot of another term or a lower offset will not do.
struct LogCopy {
  std::string source = {};  // empty: none
  LogPosition position = {};
};

class Candidate {
 public:
  // It holds no election before `not_before`.
  explicit Candidate(const Context& context, Instant not_before = {})
      : facts_(context.facts),
        store_(context.store),
        contacts_(context.contacts),
        host_(context.host),
        next_election_(not_before) {}

  // Returns true when it has won the term that the store has.
  bool Step();
  // Ends the pause between two elections.
  void SkipBackoff() { next_election_ = {}; }
  // Returns the request for that contact, unless a query will do.
  std::optional<Request> Ask(const std::string& node) const;
  void OnAnswer(const std::string& node, const Question& question, const Answer& answer);

  bool electing() const { return election_.has_value(); }
  const LogCopy& copy() const { return copy_; }
  // True if a replica should take over.
  bool NeedsSuccessor() const;
  // Says what the term waits for. REQUIRES: the node is qualified.
  std::string Missing() const;

 private:
  bool IsReady() const;
  bool AwaitsMembers() const;
  bool IsReplaced() const;
  void BeginElection(Request::Kind kind, uint64_t term);
  void AdvanceElection();
  void RetryAfter(Duration pause);
  void BeginCopy();
  bool NeedsCopy() const;
  // Says whether this candidate asks that node for the end of its log.
  bool WantsTail(const std::string& node) const;
  void TakeTail(const std::string& node, const Request& request, const Answer& answer);
  bool AwaitsTail();

  const ShardFacts& facts_;
  Store& store_;
  Contacts& contacts_;
  ParticipantHost& host_;
  Instant since_ = kNever;  // its first step
  Instant next_election_;
  std::optional<Election> election_;
  LogTail tail_;
  std::string best_;  // the node of BestLog in the last step
  LogCopy copy_;
};

}  // namespace gossamer::sync_replication

#endif  // GOSSAMER_CORE_SYNC_ROLES_CANDIDATE_H_
