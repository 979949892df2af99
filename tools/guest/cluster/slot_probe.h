// A SlotProbe finds the slots that a primary refuses, by asking it as a client would.
//
// It queues one write per slot in a transaction that it never executes, so that the server runs its
// admission checks and nothing else. It asks for both ends of each range of slots that had one
// answer, and for all slots if one of those answers has changed. Thread safety: none.
#ifndef GOSSAMER_TOOLS_GUEST_CLUSTER_SLOT_PROBE_H_
#define GOSSAMER_TOOLS_GUEST_CLUSTER_SLOT_PROBE_H_

#include <string>
#include <string_view>
#include <vector>

#include "absl/functional/function_ref.h"
#include "core/resp/reply_parser.h"
#include "core/slots/slot_refusal.h"

namespace gossamer::guest {

class SlotProbe {
 public:
  using Commands = std::vector<std::vector<std::string_view>>;
  // Sends the commands on a new connection, and returns the replies that come at once.
  using Send = absl::FunctionRef<std::vector<resp::Reply>(const Commands&)>;

  // `suspects` are slots that may differ from their neighbors. `trouble` is any text in which the
  // server describes its problems; a new one has all slots asked. Returns false, and keeps the last
  // result, if the server makes a request wait.
  bool Update(const SlotSet& own, const SlotSet& suspects, const std::string& trouble, Send send);

  const SlotRefusals& refusals() const { return refusals_; }

 private:
  SlotRefusals refusals_;
  std::string trouble_;
};

// Returns the part of `refusals` that concerns `slots`.
SlotRefusals RefusalsAmong(SlotRefusals refusals, const SlotSet& slots);

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_CLUSTER_SLOT_PROBE_H_
