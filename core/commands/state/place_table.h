// A PlaceTable says where clients reach each node that a cluster member knows.
//
// Addresses change far less often than slot owners, so all Routings between two such changes share
// one table, and successive tables share their unchanged entries. Thread safety: immutable.
#ifndef GOSSAMER_CORE_COMMANDS_STATE_PLACE_TABLE_H_
#define GOSSAMER_CORE_COMMANDS_STATE_PLACE_TABLE_H_

#include <cstddef>
#include <cstdint>
#include <memory>
#include <vector>

#include "core/cluster/state/state.h"
#include "core/commands/state/routing.h"

namespace gossamer {

// Formats the addresses of a known node.
Routing::Place PlaceOfNode(const State& s, NodeKey node, bool tls);

class PlaceTable {
 public:
  // Returns the table of `s`. It reuses what is equal in `similar`, which may be null or the table
  // of another node, and is `similar` itself if nothing differs.
  static std::shared_ptr<const PlaceTable> Of(const State& s,
                                              std::shared_ptr<const PlaceTable> similar);

  // Returns a bound on the NodeKeys of the known nodes.
  size_t size() const { return entries_.size(); }
  bool Contains(uint16_t node) const { return node < size() && entries_[node] != nullptr; }
  // REQUIRES: Contains(node).
  const Routing::Place& at(uint16_t node, bool tls) const {
    return tls ? entries_[node]->tls : entries_[node]->plain;
  }

 private:
  // The options that affect the text of an address.
  struct Format {
    EndpointType endpoint_type = EndpointType::kIp;
    bool tls_cluster = false;

    friend bool operator==(const Format&, const Format&) = default;
  };
  struct Entry {
    NodeName name;
    PeerAddress address;
    Routing::Place plain;
    Routing::Place tls;
  };

  // Says whether this table's entry for `node` is the one that `s` calls for, in this format.
  bool Describes(const State& s, NodeKey node) const;

  Format format_;
  std::vector<std::shared_ptr<const Entry>> entries_;  // by NodeKey; null if unknown
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_COMMANDS_STATE_PLACE_TABLE_H_
