// no_lost_write: with synchronous replication, no acknowledged write is lost.
//
// It reports what sim/check/data finds for the plain clients, and sim/check/nodes for the mixed
// ones. SOURCE: sim/README.md, "Checkers of synchronous replication".
#ifndef GOSSAMER_SIM_CHECK_PROTOCOL_SAFETY_NO_LOST_WRITE_H_
#define GOSSAMER_SIM_CHECK_PROTOCOL_SAFETY_NO_LOST_WRITE_H_

#include <string_view>

#include "core/base/time.h"
#include "sim/check/protocol/common/checker.h"

namespace gossamer::sim {

class NoLostWrite : public Checker {
 public:
  std::string_view name() const override { return "no_lost_write"; }
  std::string_view rule() const override {
    return "with sync-replication, or if expected by name, no acknowledged write is lost";
  }
  bool AwaitsFinalRead() const override { return true; }
  void OnClients(Instant /*at*/, const ClientResult& clients) override {
    if (clients.durability) Adopt(clients.durability->no_lost_write);
  }
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CHECK_PROTOCOL_SAFETY_NO_LOST_WRITE_H_
