// Nodes exchange these messages as the argument and the reply of REPLCONF SYNC. Any of them may be
// lost, repeated or late. SOURCE: core/sync/README.md, "Messages". Thread safety: values.
#ifndef GOSSAMER_CORE_SYNC_STATE_MESSAGE_H_
#define GOSSAMER_CORE_SYNC_STATE_MESSAGE_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "core/base/time.h"
#include "core/replication/history_checksum.h"
#include "core/sync/state/record.h"

namespace gossamer::sync_replication {

// With each answer to its primary a copy promises not to serve for so long. It is short because a
// read without a lease only takes one more round trip, whereas a failover has to wait for it.
inline constexpr Duration kLease = Millis(150);

// The most bytes of a log in one answer.
inline constexpr size_t kMaxTailBytes = size_t{1} << 20;

// A hint is an optional field that a receiver may skip, since its absence is always safe.
struct Request {
  enum class Kind : uint8_t {
    kQuery,     // asks for a newer record
    kSuspect,   // granted if the node `suspect` seems down to the receiver, too
    kTrial,     // granted if a vote would be, for a high enough term; changes no term
    kVote,      // for the sender, in `term`
    kLead,      // from the winner of `term`
    kHandover,  // to the target of the release in `record`, which is the source's
  };

  Kind kind = Kind::kQuery;
  std::string shard;
  uint64_t term = 0;
  std::string suspect = {};
  // The sender's. Only kQuery and kLead may come without one.
  std::optional<Record> record = {};
  uint64_t committed = 0;  // a hint with kLead: an offset that all in-sync copies have
  uint64_t stalled = 0;    // a hint with kLead: 1 if the sender can commit nothing
  // Hints with kVote. They ask a copy for what its log has beyond that offset of that stream.
  uint64_t tail_stream = 0;  // as DataView::stream
  uint64_t tail_from = 0;
  // A hint with kLead: 1 if the sender refuses writes, and gets no acknowledgements from this copy.
  uint64_t unheard = 0;
  uint64_t leader = 0;  // a hint with kLead that has no record: a hash of the sender's node ID
};

struct Answer {
  enum class Verdict : uint8_t {
    kNone,  // not granted; for a handover: not decided yet
    kGranted,
    kRefused,  // a handover is refused permanently
  };

  uint64_t seat = 0;
  uint64_t copy = 0;   // 0 unless the sender is a member of the shard and had its record before
  int64_t offset = 0;  // the end of a member's log
  uint64_t term = 0;
  // Of the sender's record.
  uint64_t record_term = 0;
  uint64_t record_version = 0;
  Verdict verdict = Verdict::kNone;
  bool eligible = false;         // sync-eligible
  bool needs_successor = false;  // the sender is the shard's primary, and can win no term
  bool no_failover = false;      // the sender is a member that would not take over by itself
  std::optional<Record> newer_record = {};

  // The hints of a member.
  uint64_t data_term = 0;  // the term of its log
  bool serving = false;
  bool cut_off = false;       // it reaches no majority of the committee
  bool restarted = false;     // as in ShardFacts
  bool preparing = false;     // it will be eligible once its append-only file has its data
  bool asynchronous = false;  // it knows that the shard has been serving without a record

  uint64_t committed = 0;  // a hint of any seat: the last one from the primary of `record_term`
  uint64_t unled_ms = 0;   // another: the time since a primary that can commit has sent kLead

  // More hints of a member.
  bool aof_fails = false;   // as in DataView
  bool changing = false;    // it is a primary whose latest record is not confirmed
  uint64_t tail_end = 0;    // the end of its log, if it has the requested tail
  std::string tail = {};    // the first bytes of the requested tail
  bool disk_error = false;  // as in DataView
  uint64_t unix_ms = 0;     // its wall clock
  // Instead of a tail: the replication ID of its log, which continues the requested stream.
  std::string later_id = {};
  bool owner = false;     // it has no record, and is a primary of the shard with slots
  bool copyable = false;  // only sent: release 0.6.0 copies no log from a member without it
  bool copying = false;   // it is a candidate that takes another member's log by a full sync
  std::string data_primary = {};  // the primary of `data_term`
  // Except in an answer to kLead: the checksum at the end of its log, and DataView::stream.
  std::optional<HistoryChecksum> history = {};
  uint64_t stream = 0;
};

// The texts are single lines. InvalidArgument names the field that is wrong.
std::string RequestText(const Request& request);
absl::StatusOr<Request> ParseRequest(std::string_view text);
std::string AnswerText(const Answer& answer);
absl::StatusOr<Answer> ParseAnswer(std::string_view text);

}  // namespace gossamer::sync_replication

#endif  // GOSSAMER_CORE_SYNC_STATE_MESSAGE_H_
