// kept_writes: an acknowledged write is lost only if the configuration and the faults permit it.
//
// It reports what sim/check/data finds. SOURCE: tools/manual/simulator/data_loss.md.
#ifndef GOSSAMER_SIM_CHECK_PROTOCOL_SAFETY_KEPT_WRITES_H_
#define GOSSAMER_SIM_CHECK_PROTOCOL_SAFETY_KEPT_WRITES_H_

#include <string_view>

#include "core/base/time.h"
#include "sim/check/protocol/common/checker.h"

namespace gossamer::sim {

class KeptWrites : public Checker {
 public:
  std::string_view name() const override { return "kept_writes"; }
  std::string_view rule() const override {
    return "an acknowledged write is lost only if the configuration and the faults permit it";
  }
  bool AwaitsFinalRead() const override { return true; }
  void OnClients(Instant at, const ClientResult& clients) override {
    for (const BrokenPromise& broken : clients.broken_promises) {
      Report(at, NodeIndex{broken.node}, broken.text);
    }
    Adopt(clients.kept_writes);
  }
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CHECK_PROTOCOL_SAFETY_KEPT_WRITES_H_
