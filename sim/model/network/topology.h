// Topology knows where each node listens, which hosts and processes are up, and which paths work.
//
// Thread safety: lanes share it and only read it. Errors: none.
#ifndef GOSSAMER_SIM_MODEL_NETWORK_TOPOLOGY_H_
#define GOSSAMER_SIM_MODEL_NETWORK_TOPOLOGY_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "core/base/time.h"
#include "core/cluster/cluster_node.h"
#include "sim/model/network/connection_table.h"
#include "sim/model/network/link_faults.h"

namespace gossamer::sim {

class Topology {
 public:
  explicit Topology(size_t nodes)
      : host_up_(nodes, 1),
        process_up_(nodes),
        nodelay_(nodes, 1),
        listens_until_(nodes),
        has_address_(nodes),
        address_(nodes) {}

  // Replaces the node's previous address.
  void SetAddress(uint32_t node, const IpText& ip, uint16_t cport);
  // Leaves the node without an address, if it has one. ip() and cport() still return that one.
  void ReleaseAddress(uint32_t node);
  bool has_address(uint32_t node) const { return has_address_[node] != 0; }
  const IpText& ip(uint32_t node) const { return address_[node].ip; }
  uint16_t cport(uint32_t node) const { return address_[node].cport; }
  // Returns the node that has the address, or kNobody.
  uint32_t NodeAt(const Endpoint& endpoint) const;
  // Returns the node that gave the address up, if no node has it now, or kNobody.
  uint32_t FormerAt(const Endpoint& endpoint) const;
  // Returns the free address with the node's port that another node gave up longest ago.
  std::optional<IpText> OldestVanished(uint32_t node) const;

  bool host_up(uint32_t node) const { return host_up_[node] != 0; }
  void SetHost(uint32_t node, bool up) {
    host_up_[node] = up;
    ++version_;
  }
  bool process_up(uint32_t node) const { return process_up_[node] != 0; }
  // The listening socket of a dead process stays open until `listens_until`.
  void SetProcess(uint32_t node, bool up, Instant listens_until = {}) {
    process_up_[node] = up;
    listens_until_[node] = listens_until;
    ++version_;
  }
  Instant listens_until(uint32_t node) const { return listens_until_[node]; }
  // Says whether a socket listens on `node` at `at`, even if its process is dead.
  bool Listens(uint32_t node, Instant at) const {
    return process_up(node) || at < listens_until_[node];
  }
  // Says whether the node sets TCP_NODELAY on the connections that it opens.
  bool nodelay(uint32_t node) const { return nodelay_[node] != 0; }
  void SetNodelay(uint32_t node, bool nodelay) { nodelay_[node] = nodelay; }

  // This number rises whenever an address, a host or a process changes.
  uint64_t version() const { return version_; }

  LinkFaults& faults() { return faults_; }
  const LinkFaults& faults() const { return faults_; }
  // These say whether packets of the cluster bus get through in one direction, and in both.
  bool Passes(uint32_t from, uint32_t to) const {
    return host_up(from) && host_up(to) && !(faults_.any() && faults_.Blocked(from, to));
  }
  bool Reachable(uint32_t a, uint32_t b) const { return Passes(a, b) && Passes(b, a); }

 private:
  struct Address {
    IpText ip;
    uint16_t cport = 0;
    friend bool operator==(const Address&, const Address&) = default;
  };

  LinkFaults faults_;
  uint64_t version_ = 1;
  std::vector<uint8_t> host_up_;
  std::vector<uint8_t> process_up_;
  std::vector<uint8_t> nodelay_;
  std::vector<Instant> listens_until_;
  std::vector<uint8_t> has_address_;
  std::vector<Address> address_;
  absl::flat_hash_map<uint64_t, uint32_t> by_address_;  // never iterated
  std::vector<Address> vanished_;                       // oldest first
  absl::flat_hash_map<uint64_t, uint32_t> former_;      // by vanished address; never iterated
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_MODEL_NETWORK_TOPOLOGY_H_
