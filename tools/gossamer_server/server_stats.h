// ServerStats are counters of the client port, for INFO.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SERVER_SERVER_STATS_H_
#define GOSSAMER_TOOLS_GOSSAMER_SERVER_SERVER_STATS_H_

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
  uint64_t connections = 0;
  uint64_t rejected = 0;  // above maxclients
  uint64_t net_in = 0;    // bytes
  uint64_t net_out = 0;
  uint64_t reads = 0;
  uint64_t writes = 0;
  uint64_t query_limit_closed = 0;
  uint64_t output_limit_closed = 0;
  uint64_t evicted_clients = 0;
  uint64_t migrate_connections = 0;  // that are open now
  CounterRate commands_per_s;
  CounterRate in_bytes_per_s;
  CounterRate out_bytes_per_s;
};

}  // namespace gossamer::server

#endif  // GOSSAMER_TOOLS_GOSSAMER_SERVER_SERVER_STATS_H_
