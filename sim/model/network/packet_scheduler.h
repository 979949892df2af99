// PacketScheduler decides when a packet arrives, from latency, loss, bandwidth and the order of its
// stream, and queues the event of its arrival.
//
// A packet is named by its connection's `index` and the `end` that sends it. Random `bits` depend
// only on the seed, the connection and the packet. Thread safety: one thread at a time; each lane
// has its own. Errors: none.
#ifndef GOSSAMER_SIM_MODEL_NETWORK_PACKET_SCHEDULER_H_
#define GOSSAMER_SIM_MODEL_NETWORK_PACKET_SCHEDULER_H_

#include <array>
#include <cstdint>
#include <span>

#include "core/base/time.h"
#include "sim/engine/event_queue.h"
#include "sim/model/network/connection_table.h"
#include "sim/model/network/link_faults.h"
#include "sim/model/network/network_context.h"

namespace gossamer::sim {

class PacketScheduler {
 public:
  PacketScheduler(const NetworkOptions& options, const NetworkContext& context);

  const NetworkOptions& options() const { return options_; }

  // These return the random bits for a connection's first packet, and for the next one of `end`.
  uint64_t FirstDraw(uint32_t opener, uint32_t acceptor, Instant leave) const;
  uint64_t NextDraw(uint32_t index, int end, Instant leave);
  Duration Latency(uint32_t from, uint32_t to, uint64_t bits) const {
    const bool near = to == kNobody || options_.zone[from] == options_.zone[to];
    // An index, since a branch would often be mispredicted.
    const std::array<const Quantiles*, 2> by_nearness = {&options_.between_zones,
                                                         &options_.latency};
    return by_nearness[near ? 1 : 0]->At(static_cast<uint32_t>(bits));
  }

  // Returns when a packet of `bytes` that is sent at `leave` arrives, behind all earlier ones.
  Instant Arrival(uint32_t index, int end, uint64_t bytes, Instant leave, uint64_t bits,
                  const PathEffect& effect);
  // Does the same for a packet that does not wait for its sender's bandwidth.
  Instant Travel(uint32_t index, int end, uint64_t bytes, Instant leave, uint64_t bits,
                 const PathEffect& effect);
  // See Network::ArrivalOf.
  Instant Unshared(const Packet& packet, Instant previous, const PathEffect& effect) const;
  // Queues the arrival of a packet at the other end. kinds.h describes the fields.
  void Push(uint8_t kind, uint32_t index, int end, Instant at, uint64_t data = 0, uint8_t flags = 0,
            uint16_t extra = 0);

  // Returns when the last packet of `end` arrives, or has arrived.
  Instant MarkOf(const Connection& row, int end) const;
  // Marks both ends as long idle.
  void MarkIdle(Connection* row) const;
  // Marks hold 32 bits of an instant, so old ones must be advanced before they wrap around. The
  // first queues the event that calls the second, which queues the next.
  void ScheduleSweep();
  void SweepMarks();

  // Returns the latest arrival scheduled so far.
  Instant last_arrival() const { return last_arrival_; }
  // Includes the arrivals that a lane has scheduled.
  void Absorb(const PacketScheduler& view);

 private:
  Instant OnPath(const Packet& packet, Instant previous, const PathEffect& effect) const;
  Duration LossDelay(const PathEffect& effect, Instant leave, uint64_t bits) const;
  // Returns when a node of limited bandwidth has sent `bytes`, behind all that it sent before.
  Instant LastByteLeaves(uint32_t node, uint64_t bytes, Instant leave);

  NetworkOptions options_;
  EventQueue* queue_;
  ConnectionTable& table_;
  std::span<int64_t> sending_until_ns_;
  Instant last_arrival_;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_MODEL_NETWORK_PACKET_SCHEDULER_H_
