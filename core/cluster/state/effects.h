// Effects: what the host must do after an input, in this order, before it gives the next one.
//
// The list of kinds is closed. Messages on one link are delivered in order. A Send with a ticket
// leaves only after the Persist of that ticket was reported done; one without a ticket never waits
// for the disk. SOURCE: core/README.md, "Guarantees".
#ifndef GOSSAMER_CORE_CLUSTER_STATE_EFFECTS_H_
#define GOSSAMER_CORE_CLUSTER_STATE_EFFECTS_H_

#include <cstddef>
#include <cstdint>
#include <utility>
#include <variant>
#include <vector>

#include "core/base/ids.h"
#include "core/base/time.h"
#include "core/bus/message.h"
#include "core/cluster/state/event.h"
#include "core/cluster/state/peer_facts.h"

namespace gossamer {

// Asks for `message` to be queued on `link`. The host drops it silently when the link is gone.
struct Send {
  LinkId link;
  MessageRef message;
  Ticket after;  // zero: the message leaves at once
};

// Asks for a connection to the bus port of `peer` (address.endpoint.ip and cport). The host answers
// by OnLinkUp or OnLinkDown with `link`. Messages may be queued at once; they leave once it is up.
struct Open {
  LinkId link;
  NodeKey peer;
  PeerFactsRef address;
};

// Asks to close the connection. No OnLinkDown follows, and what was queued is lost.
struct Close {
  LinkId link;
};

// Asks to write SerializeState() to disk, with fsync if told so, and to call OnPersisted then. The
// bytes are those of the moment of writing, which may be later than the effect, so several writes
// may become one. After a failure the node asks again in its next cron.
struct Persist {
  Ticket ticket;
  bool fsync = false;
};

// Asks to replicate from `primary`, or to stop replicating if that is kNoKey. With `full_sync` the
// data at hand are of no use.
struct Replicate {
  NodeKey primary;
  bool full_sync = false;
};

// Asks to serve as a primary from now on and to keep the data, under a new replication id with the
// old one as the secondary.
struct Promote {};

// Asks to hold back clients' writes, expiry and eviction until that instant or until Unpause.
struct PauseWrites {
  Instant until;
};
struct Unpause {};

// Asks to delete the keys of these slots, as another node owns them now.
struct DropSlots {
  SlotSetRef slots;
};

// Asks to delete all data, after RESET or REPLICATE NO ONE on a replica.
struct FlushData {};

// Asks to hand a PUBLISH, PUBLISHSHARD or MODULE message to local subscribers.
struct Deliver {
  NodeKey sender;
  MessageRef message;
};

struct Emit {
  Event event;
};

using Effect = std::variant<Send, Open, Close, Persist, Replicate, Promote, PauseWrites, Unpause,
                            DropSlots, FlushData, Deliver, Emit>;

// The effects of an input. Clear() keeps the memory for those of the next one. Thread safety: none.
class Effects {
 public:
  template <class T>
  void Add(T effect) {
    list_.emplace_back(std::in_place_type<T>, std::move(effect));
  }
  void Event(const gossamer::Event& event) {
    list_.emplace_back(std::in_place_type<Emit>, Emit{event});
  }

  const std::vector<Effect>& list() const { return list_; }
  std::vector<Effect>& list() { return list_; }
  bool empty() const { return list_.empty(); }
  size_t size() const { return list_.size(); }
  void Clear() { list_.clear(); }

 private:
  std::vector<Effect> list_;
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_CLUSTER_STATE_EFFECTS_H_
