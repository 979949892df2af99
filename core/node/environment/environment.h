// An Environment is all that a data node uses of the world. gossamer-server fills it with the
// operating system, gossamer-sim with a simulated machine. Every part outlives the node.
#ifndef GOSSAMER_CORE_NODE_ENVIRONMENT_ENVIRONMENT_H_
#define GOSSAMER_CORE_NODE_ENVIRONMENT_ENVIRONMENT_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "core/node/environment/clock.h"
#include "core/node/environment/disk.h"
#include "core/node/environment/links.h"
#include "core/node/environment/log.h"
#include "core/node/environment/member_port.h"
#include "core/node/environment/process.h"
#include "core/replication/stored_position.h"

namespace gossamer::server {

struct Environment {
  Clock& clock;
  Log& log;
  Disk& disk;
  Dialer& dialer;
  Process& process;
  MemberPort* member;  // null outside of a cluster

  std::string RandomHex(size_t digits) const {
    constexpr size_t kDigitsPerDraw = 16;
    std::string text;
    uint64_t bits = 0;
    for (size_t i = 0; i < digits; ++i, bits >>= 4) {
      if (i % kDigitsPerDraw == 0) bits = process.Random();
      text.push_back("0123456789abcdef"[bits & 15]);
    }
    return text;
  }
  // Returns a replication ID, a run ID or the end mark of a snapshot.
  std::string NewId() const { return RandomHex(kNameLength); }
  // Returns a replication ID for data that continue those of `id`, which may be empty.
  std::string NewIdAfter(std::string_view id) const { return IdInHistoryOf(id, NewId()); }
};

}  // namespace gossamer::server

#endif  // GOSSAMER_CORE_NODE_ENVIRONMENT_ENVIRONMENT_H_
