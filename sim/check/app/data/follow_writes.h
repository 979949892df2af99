// FollowWrites() finds out what has become of the writes of an application.
//
// It replays them on the command engine. Where a node had another value than the replay, it looks
// for the latest write after which the key had that value: the later ones are missing. If there is
// none, or the replay has given other replies than the nodes, the writes are not followed.
// SOURCE: tools/manual/simulator/application_verdicts.md. Thread safety: a pure function.
#ifndef GOSSAMER_SIM_CHECK_APP_DATA_FOLLOW_WRITES_H_
#define GOSSAMER_SIM_CHECK_APP_DATA_FOLLOW_WRITES_H_

#include <cstdint>
#include <vector>

#include "core/base/time.h"
#include "sim/check/app/data/write_log.h"
#include "sim/check/data/application_writes.h"
#include "sim/clients/client_result.h"

namespace gossamer::sim::app {

struct FollowedWrites {
  // Those that were acknowledged by the end and changed something, in the order in which they ran.
  std::vector<judge::ApplicationWrite> acknowledged;
  RepeatedWrites repeated;
};

FollowedWrites FollowWrites(const WriteLog& log, Instant end);

}  // namespace gossamer::sim::app

#endif  // GOSSAMER_SIM_CHECK_APP_DATA_FOLLOW_WRITES_H_
