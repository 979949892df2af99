// A StallWatch decides when the cluster bus falls silent because the data thread makes no progress,
// so that a replica takes over. It holds what arrives meanwhile. Thread safety: the bus's thread.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SERVER_STALL_WATCH_H_
#define GOSSAMER_TOOLS_GOSSAMER_SERVER_STALL_WATCH_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <utility>

#include "core/base/bytes.h"
#include "core/base/time.h"
#include "tools/gossamer_server/log.h"
#include "tools/gossamer_server/server_clock.h"

namespace gossamer::server {

class StallWatch {
 public:
  // `busy_since` is that of DataSide. A timeout of 0 never ends. Logs each change.
  bool IsStalled(Instant busy_since, int64_t timeout_ms, Log* log) {
    const bool stalled =
        busy_since != kNever && timeout_ms != 0 && MonotonicNow() - busy_since > Millis(timeout_ms);
    if (stalled && !stalled_) {
      log->Warning("The keys have made no progress for " + std::to_string(timeout_ms) +
                   " ms: this node falls silent until they do");
    }
    if (stalled_ && !stalled) log->Warning("The keys go on, and so does this node");
    stalled_ = stalled;
    return stalled;
  }

  // Keeps bytes of a link for later. Returns false at the limit: the link has to be closed then.
  bool Hold(uint32_t link, ByteSpan bytes) {
    constexpr size_t kMostBytes = size_t{64} << 20;
    std::string& held = held_[link];
    if (held_bytes_ + bytes.size() > kMostBytes) {
      held_bytes_ -= held.size();
      held_.erase(link);
      return false;
    }
    held.append(reinterpret_cast<const char*>(bytes.data()), bytes.size());
    held_bytes_ += bytes.size();
    return true;
  }

  // Returns the bytes by link.
  std::map<uint32_t, std::string> TakeHeld() {
    held_bytes_ = 0;
    return std::exchange(held_, {});
  }

 private:
  bool stalled_ = false;
  std::map<uint32_t, std::string> held_;
  size_t held_bytes_ = 0;
};

}  // namespace gossamer::server

#endif  // GOSSAMER_TOOLS_GOSSAMER_SERVER_STALL_WATCH_H_
