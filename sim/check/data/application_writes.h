// An ApplicationWrite is a write of the user's own program (--app), with what the keys have shown
// of it. sim/check/app/data finds these. Thread safety: values.
#ifndef GOSSAMER_SIM_CHECK_DATA_APPLICATION_WRITES_H_
#define GOSSAMER_SIM_CHECK_DATA_APPLICATION_WRITES_H_

#include <cstdint>
#include <string>

#include "sim/check/data/observation.h"
#include "sim/clients/write_history.h"

namespace gossamer::sim::judge {

struct ApplicationWrite {
  enum class Trace : uint8_t {
    kPresent,
    kSuperseded,  // its key was deleted or has expired, so it makes no difference
    kMissing,
    kNotFollowed,  // the values neither show it nor rule it out
    kUnread,       // no node has served its slot in the final read
  };

  WriteHistory::Write write;  // its key is kAllKeys
  std::string key;            // the first one
  Trace trace = Trace::kNotFollowed;
  Observation seen = {};  // the node that lacked it, or else the one of the final read
  bool served_at_end = true;
};

}  // namespace gossamer::sim::judge

#endif  // GOSSAMER_SIM_CHECK_DATA_APPLICATION_WRITES_H_
