// An AofCheck judges `restored_data` for a binary: a copy of the server reloads a copy of its
// append-only files, and must then have the same values, expiry times and consumer groups.
//
// The run is not changed. Thread safety: none.
#ifndef GOSSAMER_TOOLS_GUEST_CLUSTER_AOF_CHECK_H_
#define GOSSAMER_TOOLS_GUEST_CLUSTER_AOF_CHECK_H_

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/time.h"
#include "core/slots/key_slot.h"
#include "sim/clients/client_result.h"
#include "tools/guest/machine.h"
#include "tools/guest_cluster/binary.h"

namespace gossamer::guest {

// Says whether there are null bytes before a command of a workload, or before a timestamp.
bool AofHasHole(const FileSystem& disk);

class AofCheck {
 public:
  struct Server {
    const Machine& machine;
    const Binary& binary;
    uint16_t port = 0;
  };

  // A known bug that leaves changes out of the files explains only the slots that differ at the
  // next comparison. Commands can spread a difference within its slot.
  struct Omission {
    std::string_view bug;
    std::string events;  // changes whenever the bug may have occurred again
    std::set<Slot> slots;
  };

  explicit AofCheck(std::vector<std::string> keys) : keys_(std::move(keys)) {}

  // Does nothing without append-only files. REQUIRES: the machine can be probed.
  void Check(Instant at, const Server& server);
  const sim::HistoryVerdict& verdict() const { return verdict_; }

 private:
  const std::vector<std::string> keys_;
  sim::HistoryVerdict verdict_;
  std::map<uint32_t, Omission> omissions_;  // by node
  std::set<uint32_t> failed_;               // nodes with a violation that no known bug explains
};

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_CLUSTER_AOF_CHECK_H_
