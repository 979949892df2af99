// The list of members and the replies of nodes, separated by '|'. Whatever they say, observing
// ends, and every command goes to a node that has answered.
#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

#include "core/base/check.h"
#include "core/base/strings.h"
#include "core/reconcile/reconcile.h"

namespace gossamer::reconcile {
namespace {

void Decide(const Wanted& wanted, const std::vector<std::string_view>& parts) {
  Observation observed;
  for (std::vector<Address> batch; !(batch = AddressesToObserve(wanted, observed, {})).empty();) {
    for (const Address& address : batch) {
      std::vector<resp::Reply> replies;
      for (size_t i = 1; i + 2 < parts.size(); i += 3) {
        if (parts[i] != address.host) continue;
        replies.assign(Queries(true).size(), {resp::Reply::Kind::kBulk, "", 0, {}});
        replies[0].text = parts[i + 1];
        replies[1].text = parts[i + 2];
      }
      const bool is_new =
          observed.nodes.emplace(address, ParseNode(address, "::1", replies)).second;
      GOSSAMER_CHECK(is_new);
      observed.pods[address] = PodStatus{.outdated = true, .ready = !replies.empty()};
    }
  }
  for (const Command& command : NextStep(wanted, observed, {.has_lingered = true}).commands)
    GOSSAMER_CHECK(observed.nodes.at(command.node).ok());
  WhyNotReady(wanted, observed, true);
}

void DecideAll(std::string_view text) {
  const std::vector<std::string_view> parts = SplitWords(text, "|");
  Wanted wanted;
  if (parts.empty() || !ParseMembers(parts[0], &wanted).ok()) return;
  wanted.self = wanted.shards.back().back();
  wanted.rebalances = wanted.spreads_primaries = true;
  wanted.restarts_pods = text.size() % 2 == 0;
  wanted.synchronous = text.size() % 3 == 0;
  for (const Goal goal : {Goal::kHeal, Goal::kStart, Goal::kStop, Goal::kApply}) {
    wanted.goal = goal;
    Decide(wanted, parts);
  }
  wanted.seed = wanted.shards[0][0];
  Decide(wanted, parts);
  wanted.goal = Goal::kRetire;
  wanted.leaving = {wanted.self.Text()};
  Decide(wanted, parts);
}

}  // namespace
}  // namespace gossamer::reconcile

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  gossamer::reconcile::DecideAll({reinterpret_cast<const char*>(data), size});
  return 0;
}
