// LinkTable: the bus links of a node, and which node is at the other end of each.
//
// The table gives out the ids of outbound links, the host those of inbound ones. An id is a small
// slot and a generation that changes with each use of the slot, so that late events about a closed
// link name an unknown one and do nothing. Thread safety: none.
#ifndef GOSSAMER_CORE_CLUSTER_STATE_LINK_TABLE_H_
#define GOSSAMER_CORE_CLUSTER_STATE_LINK_TABLE_H_

#include <cstddef>
#include <cstdint>
#include <vector>

#include "core/base/cache_line.h"
#include "core/base/ids.h"
#include "core/bus/types.h"

namespace gossamer {

class FieldReader;
class FieldWriter;

// The two ends of a connection as the socket shows them. Both texts are valid during the call only.
struct LinkPeer {
  IpText remote_ip;
  IpText local_ip;
};

class LinkTable {
 public:
  // Makes the id of a new outbound link to `peer`.
  LinkId AllocateOutbound(NodeKey peer);
  // Adds an inbound link that the host accepted and that is nobody's yet. False when its slot is in
  // use or out of range.
  bool AddInbound(LinkId link);
  void Remove(LinkId link);

  bool Contains(LinkId link) const {
    if (!InRange(link)) return false;
    return (entry(link).state & (kUsed | LinkId::kGenerationMask)) == (kUsed | link.generation());
  }
  // Fetches what is known of the link into the cache.
  void Prefetch(LinkId link) const {
    if (InRange(link)) PrefetchLine(&entry(link));
  }
  // The node that the link is bound to, or kNoKey. REQUIRES: Contains(link).
  NodeKey peer(LinkId link) const { return entry(link).peer; }
  void Bind(LinkId link, NodeKey peer) { MutableEntry(link).peer = peer; }
  // True when the node at the other end reads extensions. REQUIRES: Contains(link).
  bool extensions(LinkId link) const { return (entry(link).state & kExtensions) != 0; }
  void SetExtensions(LinkId link) { MutableEntry(link).state |= kExtensions; }

  // Calls visit(link, peer) for every link, outbound ones first, by rising slot.
  template <class Visit>
  void ForEach(Visit visit) const {
    for (const bool inbound : {false, true}) {
      const std::vector<Entry>& table = inbound ? inbound_ : outbound_;
      for (uint32_t slot = 0; slot < table.size(); ++slot) {
        if ((table[slot].state & kUsed) == 0) continue;
        visit(LinkId::Make(inbound, slot, table[slot].state & LinkId::kGenerationMask),
              table[slot].peer);
      }
    }
  }
  // Write and Read serve snapshots. Read returns false, and the table is of no use, when what was
  // read is impossible.
  void Write(FieldWriter* out) const;
  bool Read(FieldReader* in);

  size_t memory_bytes() const {
    return (outbound_.capacity() + inbound_.capacity()) * sizeof(Entry) + free_.capacity() * 4;
  }

 private:
  struct Entry {
    NodeKey peer;
    uint16_t state = 0;  // generation in the low 13 bits

    template <class Archive, class Self>
    static void Describe(Archive& a, Self& e) {
      a(e.peer, e.state);
    }
  };
  template <class Archive, class Self>
  static void Fields(Archive& a, Self& table);

  static constexpr uint16_t kUsed = 0x8000;
  static constexpr uint16_t kExtensions = 0x4000;

  bool InRange(LinkId link) const {
    return link.slot() < (link.inbound() ? inbound_ : outbound_).size();
  }
  const Entry& entry(LinkId link) const {
    return link.inbound() ? inbound_[link.slot()] : outbound_[link.slot()];
  }
  Entry& MutableEntry(LinkId link) {
    return link.inbound() ? inbound_[link.slot()] : outbound_[link.slot()];
  }

  std::vector<Entry> outbound_;
  std::vector<Entry> inbound_;
  std::vector<uint32_t> free_;
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_CLUSTER_STATE_LINK_TABLE_H_
