// ClientHistory reports one of the invariants that sim/check/nodes checks for the mixed clients on
// simulated nodes, together with what sim/check/data finds for it from outside.
// SOURCE: sim/README.md, "Checkers of client histories".
#ifndef GOSSAMER_SIM_CHECK_PROTOCOL_SAFETY_CLIENT_HISTORY_H_
#define GOSSAMER_SIM_CHECK_PROTOCOL_SAFETY_CLIENT_HISTORY_H_

#include <string_view>

#include "core/base/time.h"
#include "sim/check/protocol/common/checker.h"

namespace gossamer::sim {

class ClientHistory : public Checker {
 public:
  explicit ClientHistory(HistoryRule rule) : rule_(rule) {}

  std::string_view name() const override { return kHistoryRuleNames[static_cast<size_t>(rule_)]; }
  std::string_view rule() const override;
  bool AwaitsFinalRead() const override { return true; }
  void OnClients(Instant at, const ClientResult& clients) override;

 private:
  const HistoryRule rule_;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CHECK_PROTOCOL_SAFETY_CLIENT_HISTORY_H_
