// Contacts lists the nodes to which a member sends requests, and schedules those requests. Thread
// safety: none.
#ifndef GOSSAMER_CORE_SYNC_ROLES_CONTACTS_H_
#define GOSSAMER_CORE_SYNC_ROLES_CONTACTS_H_

#include <cstdint>
#include <string>
#include <vector>

#include "core/sync/state/message.h"
#include "core/sync/state/shard_facts.h"

namespace gossamer::sync_replication {

// A request on its way, which the host gives back with the answer.
struct Question {
  Request request;
  Instant sent_at;
  uint64_t round = 0;
  uint64_t serial = 0;
};

class Contacts {
 public:
  // The facts outlive this.
  explicit Contacts(const ShardFacts& facts) : facts_(facts) {}

  // Sorted node IDs.
  const std::vector<std::string>& nodes() const { return nodes_; }
  // Ends a review. A `calm` replica follows a healthy primary, and asks only to keep its
  // connections.
  void Set(std::vector<std::string> nodes, bool calm);

  // The committee and the contacts have to be chosen again, because their inputs have changed.
  void RequestReview() { review_due_ = true; }
  bool review_due() const { return review_due_; }
  // Makes a request due for every contact.
  void AskAgain() { ++serial_; }
  void OnChange() {
    RequestReview();
    AskAgain();
  }

  bool IsDue(const std::string& node, Instant now) const;
  uint64_t serial() const { return serial_; }
  void OnAnswer(const std::string& node, const Question& question, const Answer& answer);
  // True if a request of that time was sent after this replica noticed a problem.
  bool IsFresh(Instant asked_at) const { return !calm_ && asked_at >= calm_until_; }
  // True if a majority of the committee answers, so that no confirmed record is newer.
  bool HearsMajority() const;

 private:
  struct Schedule {
    uint64_t serial = 0;  // of the last answered request
    Instant next_at;
    uint64_t seat = 0;  // in the last answer
  };

  const ShardFacts& facts_;
  std::vector<std::string> nodes_;
  MapById<Schedule> schedules_;
  uint64_t serial_ = 1;
  bool review_due_ = true;
  bool calm_ = false;
  Instant calm_until_;
};

}  // namespace gossamer::sync_replication

#endif  // GOSSAMER_CORE_SYNC_ROLES_CONTACTS_H_
