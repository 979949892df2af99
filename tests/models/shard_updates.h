// Operations on the sets, logs and state of the shard model. Thread safety: pure functions.
#ifndef GOSSAMER_TESTS_MODELS_SHARD_UPDATES_H_
#define GOSSAMER_TESTS_MODELS_SHARD_UPDATES_H_

#include <bit>
#include <cstdint>

#include "tests/models/shard_model.h"

namespace gossamer::models::shard {

inline uint8_t Byte(int value) { return static_cast<uint8_t>(value); }
inline uint8_t Bit(int number) { return Byte(1 << number); }
inline bool Has(uint8_t set, int number) { return (set & Bit(number)) != 0; }
inline uint8_t Minus(uint8_t set, uint8_t other) { return Byte(set & ~other); }
inline bool Includes(uint8_t set, uint8_t part) { return Minus(part, set) == 0; }

inline bool IsMajority(NodeSet answers, NodeSet committee) {
  return 2 * std::popcount(Byte(answers & committee)) > std::popcount(committee);
}

inline bool IsPrefix(Log part, Log whole) {
  return (whole & ((1 << std::bit_width(part)) - 1)) == part;
}
inline Log WithoutLastWrite(Log log) { return Minus(log, std::bit_floor(log)); }

inline int Rank(const Record& record) { return record.term * 16 + record.version; }
inline const Record& RecordOf(const ShardState& s, int node) { return s.records[s.record[node]]; }
inline int CopyOf(const ShardState& s, int node) { return 2 * node + s.member[node].incarnation; }
inline bool Leads(const Member& member) { return member.role >= Role::kElected; }

// Ends whatever the node was doing, and the streams to and from it.
inline void StepDown(ShardState& s, int node) {
  if (node >= kMaxMembers) return;
  Member& m = s.member[node];
  m = {.incarnation = m.incarnation,
       .log = m.log,
       .log_term = m.log_term,
       .restarted = m.restarted,
       .altered = m.altered,
       .timer_runs = m.timer_runs};
  for (Member& other : s.member) {
    if (other.link == node + 1) other.link = 0;
  }
}

inline void RaiseTerm(ShardState& s, int node, int term) {
  if (term <= s.term[node]) return;
  s.term[node] = Byte(term);
  StepDown(s, node);
}

// The node's entry is as if it had never heard of the shard: every candidate is ahead of it.
inline void ForgetEntry(ShardState& s, int node) {
  s.record[node] = 0;
  s.term[node] = 1;
}

inline void StoreDisabled(ShardState& s, int node) {
  StepDown(s, node);
  ForgetEntry(s, node);
  s.disabled |= Bit(node);
}

// The primary writes a record and begins to collect confirmations.
inline void Propose(ShardState& s, int primary, const Record& record) {
  int at = s.record_count++;
  for (; at > 0 && Rank(s.records[at - 1]) > Rank(record); --at) s.records[at] = s.records[at - 1];
  s.records[at] = record;
  for (uint8_t& index : s.record) {
    if (index >= at) ++index;
  }
  s.record[primary] = Byte(at);
  s.member[primary].unconfirmed = true;
  s.member[primary].answers = Bit(primary);
}

}  // namespace gossamer::models::shard

#endif  // GOSSAMER_TESTS_MODELS_SHARD_UPDATES_H_
