// PeerFacts: what a node believes about another and seldom has to change.
//
// A cluster of N nodes holds N² such beliefs, but only N different ones while it is calm. So facts
// are immutable, the nodes of one host share equal ones, and a change interns a changed copy.
// Thread safety: none.
#ifndef GOSSAMER_CORE_CLUSTER_STATE_PEER_FACTS_H_
#define GOSSAMER_CORE_CLUSTER_STATE_PEER_FACTS_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "core/base/ids.h"
#include "core/base/ref.h"
#include "core/bus/types.h"
#include "core/slots/slot_set.h"

namespace gossamer {

// How a node is reached, called and ranked. An empty string or a zero was not announced.
struct PeerAddress {
  Endpoint endpoint;  // `port` is the TLS port if the host runs tls-cluster, as on the wire
  std::string hostname;
  std::string human_nodename;
  std::string client_ipv4;
  std::string client_ipv6;
  std::string availability_zone;
  uint16_t client_port = 0;
  uint16_t client_tls_port = 0;
  uint32_t replica_priority = 0;

  friend bool operator==(const PeerAddress&, const PeerAddress&) = default;
};

struct PeerFacts {
  Epoch config_epoch;
  SlotSetRef slots;  // what the believer holds to be the node's own; never null
  NodeKey replicaof;
  ShardId shard_id;
  PeerAddress address;

  friend bool operator==(const PeerFacts&, const PeerFacts&) = default;
};

class PeerFactsTable;

// One interned PeerFacts. Within a table equal contents have the same pointer and the same id.
class SharedPeerFacts {
 public:
  const PeerFacts& get() const { return facts_; }
  uint64_t hash() const { return hash_; }
  // An id takes half the room of a pointer, for those who hold very many. It is given to other
  // facts after the last Unref.
  uint32_t id() const { return id_; }

  void AddRef() const { ++refs_; }
  void Unref() const;

 private:
  friend class PeerFactsTable;
  PeerFacts facts_;
  uint64_t hash_ = 0;
  PeerFactsTable* table_ = nullptr;
  uint32_t id_ = 0;
  mutable uint32_t refs_ = 0;
};
using PeerFactsRef = Ref<const SharedPeerFacts>;

class PeerFactsTable {
 public:
  PeerFactsTable();
  ~PeerFactsTable();
  PeerFactsTable(const PeerFactsTable&) = delete;
  PeerFactsTable& operator=(const PeerFactsTable&) = delete;

  // REQUIRES: facts.slots is not null. `replicaof_hash` is the name hash of facts.replicaof, or 0.
  PeerFactsRef Intern(const PeerFacts& facts, uint64_t replicaof_hash);
  // REQUIRES: somebody holds a reference on the facts of this id.
  const SharedPeerFacts& at(uint32_t id) const { return *by_id_[id]; }
  size_t size() const { return size_; }
  size_t memory_bytes() const;

 private:
  friend class SharedPeerFacts;
  void TakeId(SharedPeerFacts* facts);
  void Remove(const SharedPeerFacts* facts);
  void Grow();

  std::vector<SharedPeerFacts*> index_;
  std::vector<SharedPeerFacts*> by_id_;
  std::vector<uint32_t> free_ids_;
  size_t size_ = 0;
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_CLUSTER_STATE_PEER_FACTS_H_
