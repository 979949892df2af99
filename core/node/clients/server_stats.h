// ServerStats are counters of the client port, for INFO.
#ifndef GOSSAMER_CORE_NODE_CLIENTS_SERVER_STATS_H_
#define GOSSAMER_CORE_NODE_CLIENTS_SERVER_STATS_H_

#include <cstdint>

#include "core/base/time.h"

namespace gossamer::server {

// A CounterRate is by how much a counter grew in a second, between its last two samples.
class CounterRate {
 public:
  void Sample(uint64_t count, Instant now) {
    const int64_t passed_ms = (now - sampled_at_).ms();
    const bool grew = passed_ms > 0 && count > count_;
    per_s_ = grew ? (count - count_) * 1000 / static_cast<uint64_t>(passed_ms) : 0;
    count_ = count;
    sampled_at_ = now;
  }
  uint64_t value() const { return per_s_; }

 private:
  uint64_t count_ = 0;
  Instant sampled_at_;
  uint64_t per_s_ = 0;
};

struct ServerStats {
  // To be called about every second, with the count of commands.
  void SampleRates(uint64_t commands, Instant now) {
    commands_per_s.Sample(commands, now);
    in_bytes_per_s.Sample(net_in, now);
    out_bytes_per_s.Sample(net_out, now);
    turns_per_s.Sample(turns, now);
    turn_ns_per_s.Sample(turn_ns, now);
  }

  uint64_t connections = 0;
  uint64_t rejected = 0;           // above maxclients
  uint64_t rejected_priority = 0;  // those among them from priority-subnets
  uint64_t net_in = 0;             // bytes
  uint64_t net_out = 0;
  uint64_t reads = 0;
  uint64_t writes = 0;
  uint64_t query_limit_closed = 0;
  uint64_t output_limit_closed = 0;
  uint64_t evicted_clients = 0;
  uint64_t migrate_connections = 0;  // that are open now
  // Of the data's thread, without the time in which it waits for work.
  uint64_t turns = 0;
  uint64_t turn_ns = 0;
  CounterRate commands_per_s;
  CounterRate in_bytes_per_s;
  CounterRate out_bytes_per_s;
  CounterRate replication_in_bytes_per_s;
  CounterRate replication_out_bytes_per_s;
  CounterRate turns_per_s;
  CounterRate turn_ns_per_s;
};

}  // namespace gossamer::server

#endif  // GOSSAMER_CORE_NODE_CLIENTS_SERVER_STATS_H_
