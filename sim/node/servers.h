// Servers is the view of the simulated cluster that clients and data nodes use.
//
// Nodes are numbers, as in NodeIndex. Clients know only addresses, which are numbered separately.
// Answers are those of the moment. Thread safety: none.
#ifndef GOSSAMER_SIM_NODE_SERVERS_H_
#define GOSSAMER_SIM_NODE_SERVERS_H_

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "core/base/ids.h"
#include "core/base/rng.h"
#include "core/base/time.h"
#include "core/cluster/cluster_node.h"

namespace gossamer::sim {

inline constexpr uint32_t kNoServer = 0xffff;

// An interval in which a running process serves no client because it waits for its disk, sleeps in
// a command or loads its data.
struct BlockedInterval {
  // Replaces or extends the interval. A wait of less than a second is only latency.
  void Record(Instant begin, Instant end) {
    if (end - begin < Seconds(1)) return;
    if (begin > until) from = begin;
    until = end;
  }

  Instant from{kLongAgo};
  Instant until{kLongAgo};
};

// The shares of a machine's operations that fail.
struct ErrorRates {
  static constexpr uint32_t kAlwaysPpm = 1'000'000;

  // Draws no number for a rate of zero, so that a run without errors does not depend on it.
  static bool Fails(uint32_t rate_ppm, Rng* rng) {
    return rate_ppm != 0 && rng->Chance(rate_ppm, kAlwaysPpm);
  }
  bool of_disk() const { return (read_ppm | write_ppm | fsync_ppm) != 0; }

  uint32_t read_ppm = 0;   // includes looking up a file
  uint32_t write_ppm = 0;  // includes creating, renaming, truncating and removing one
  uint32_t fsync_ppm = 0;
  uint32_t syscall_ppm = 0;
};

class Servers {
 public:
  virtual ~Servers() = default;

  virtual size_t size() const = 0;
  // Returns the cluster's member, or null while no process runs.
  virtual const ClusterNode* node(uint32_t node) const = 0;
  virtual bool host_up(uint32_t node) const = 0;
  // Returns when the process can take what has arrived: now, later while it is busy, or kNever
  // while it is paused.
  virtual Instant ReadyAt(uint32_t node) const = 0;
  virtual Now NowOf(uint32_t node) const = 0;
  // Returns what the monotonic clock gains per second; -1 s while it is stopped.
  virtual Duration MonotonicDrift(uint32_t /*node*/) const { return {}; }
  virtual bool disk_full(uint32_t node) const = 0;
  // Returns when an fsync ends that begins now.
  virtual Instant SyncedAt(uint32_t node) const = 0;
  // These return kNoServer when there is none.
  virtual uint32_t IndexOf(NodeKey key) const = 0;
  virtual uint32_t NodeAt(std::string_view host_and_port) const = 0;
  // Returns whose stream the node receives over a link that is up.
  virtual uint32_t SourceOf(uint32_t node) const = 0;
  // Says whether packets get from one machine to the other and back.
  virtual bool Reachable(uint32_t a, uint32_t b) const = 0;
  // Maps 32 random bits to the one-way latency between two machines. `from` is kNoServer for a
  // client outside the nodes' machines.
  virtual Duration Latency(uint32_t from, uint32_t to, uint32_t bits) const = 0;

  // Returns when the last byte of a segment arrives that leaves at `leave`, with all link faults
  // that delay it. `previous` is the arrival of the segment before it on the same connection.
  virtual Instant ArrivalOf(uint32_t from, uint32_t to, uint64_t /*bytes*/, Instant leave,
                            Instant /*previous*/, uint64_t bits) const {
    const bool outside = to == kNoServer;
    return leave + Latency(outside ? to : from, outside ? from : to, static_cast<uint32_t>(bits));
  }

  // Returns the number of "host:port", which is the same throughout the run whether or not a node
  // has that address, or kNoServer if the text lacks a host or a port. The defaults of these two
  // are for nodes that keep their addresses.
  virtual uint32_t AddressOf(std::string_view host_and_port) const { return NodeAt(host_and_port); }
  // Returns the IP address and the client port of a running node.
  virtual std::pair<std::string, uint16_t> ContactOf(uint32_t index) const {
    const State& s = node(index)->state();
    const Endpoint& own = s.peers.facts(s.myself).address.endpoint;
    return {std::string(own.ip.view()), own.port};
  }
  // Returns the node that has the address now, or kNoServer. A host name follows its node.
  virtual uint32_t HolderOf(uint32_t address) const { return address; }
  // Says whether a connect to an address that no node has is refused. Otherwise nothing answers.
  virtual bool refuses_vacant() const { return false; }
  // Says whether packets of the cluster bus get through in that direction.
  virtual bool BusPasses(uint32_t from, uint32_t to) const { return Reachable(from, to); }
  // Returns the passwords that clients and operators know.
  virtual std::span<const std::string> passwords() const { return {}; }
  virtual ErrorRates error_rates(uint32_t /*node*/) const { return {}; }
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_NODE_SERVERS_H_
