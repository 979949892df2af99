// kept_writes: no acknowledged write is lost that a successor or a disk had.
//
// A client may lose a write that the surviving copies lacked at the moment at which the cluster
// went on with them, and one that a replaced primary ran. Everything else has to be there at the
// end, whatever full and partial syncs came between. SOURCE: sim/check/history/permitted_losses.h
#ifndef GOSSAMER_SIM_CHECK_SAFETY_KEPT_WRITES_H_
#define GOSSAMER_SIM_CHECK_SAFETY_KEPT_WRITES_H_

#include <string_view>

#include "core/base/time.h"
#include "sim/check/common/checker.h"

namespace gossamer::sim {

class KeptWrites : public Checker {
 public:
  std::string_view name() const override { return "kept_writes"; }
  std::string_view rule() const override {
    return "no acknowledged write of a client is lost that a successor or a disk had";
  }
  void OnClients(Instant at, const ClientResult& clients) override {
    for (const BrokenPromise& broken : clients.broken_promises) {
      Report(at, NodeIndex{broken.node}, broken.text);
    }
    Adopt(clients.kept_writes);
  }
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CHECK_SAFETY_KEPT_WRITES_H_
