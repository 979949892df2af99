// An AofCheck judges `restored_data` for a binary: a copy of the server reloads a copy of its
// append-only files, and must then have the same values, expiry times and consumer groups.
//
// The run is not changed. Thread safety: none.
#ifndef GOSSAMER_TOOLS_GUEST_CLUSTER_AOF_CHECK_H_
#define GOSSAMER_TOOLS_GUEST_CLUSTER_AOF_CHECK_H_

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "core/base/time.h"
#include "core/slots/key_slot.h"
#include "sim/check/common/verdict.h"
#include "tools/guest/cluster/binary.h"
#include "tools/guest/cluster/compared_data.h"
#include "tools/guest/linux/machine.h"

namespace gossamer::guest {

// Says whether there are null bytes before a command of a workload, or before a timestamp.
bool AofHasHole(const FileSystem& disk);
// Returns what may explain why a server cannot load its append-only files.
std::string FileDamageOf(Machine* machine);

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

  // `data` outlive it.
  explicit AofCheck(const ComparedData* data) : data_(*data) {}

  // Does nothing without append-only files. REQUIRES: the machine can be probed.
  // Returns the log of the copy if it has found a violation that no known bug explains.
  std::optional<std::string> Check(Instant at, const Server& server);
  const sim::InvariantVerdict& verdict() const { return verdict_; }

 private:
  const ComparedData& data_;
  sim::InvariantVerdict verdict_{sim::Invariant::kRestoredData};
  std::map<uint32_t, Omission> omissions_;  // by node
  std::set<uint32_t> failed_;               // nodes with a violation that no known bug explains
};

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_CLUSTER_AOF_CHECK_H_
