#include "sim/check/protocol/safety/client_history.h"

#include <array>

namespace gossamer::sim {

std::string_view ClientHistory::rule() const {
  // In the order of HistoryRule.
  static constexpr std::array<std::string_view, kHistoryRules> kRules = {
      "between failovers and restarts, mixed clients see each key as one copy",
      "with leases, a replaced primary answers no command after its successor",
      "the copies that WAIT and WAITAOF count exist, and survive a promotion",
      "a replica has the data that its primary had at the same offset",
      "a node's files hold data that it once had, at least as recent as it has promised",
      "the replication link status and acknowledged offsets are accurate",
      "SCAN returns every key that existed throughout",
      "the replication backlog and the keys stay within their limits"};
  return kRules[static_cast<size_t>(rule_)];
}

void ClientHistory::OnClients(Instant /*at*/, const ClientResult& clients) {
  HistoryVerdict verdict = clients.mixed ? clients.mixed->of(rule_) : HistoryVerdict();
  if (rule_ == HistoryRule::kLinearizable) {
    // The strict form includes the verdict on the mixed clients.
    if (clients.durability) verdict = clients.durability->linearizable;
    verdict.Add(clients.outside.linearizable);
  }
  if (rule_ == HistoryRule::kCompleteScan) verdict.Add(clients.outside.complete_scan);
  if (rule_ == HistoryRule::kConfirmedWrites) verdict.Add(clients.outside.wait_counts);
  if (rule_ == HistoryRule::kReplicaData) verdict.Add(clients.outside.replica_data);
  if (rule_ == HistoryRule::kRestoredData) verdict.Add(clients.outside.restored_data);
  Adopt(verdict);
}

}  // namespace gossamer::sim
