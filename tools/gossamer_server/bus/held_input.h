// HeldInput keeps what arrives on bus links while the node is silent (Member::IsSilent). Thread
// safety: none.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SERVER_BUS_HELD_INPUT_H_
#define GOSSAMER_TOOLS_GOSSAMER_SERVER_BUS_HELD_INPUT_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <utility>

#include "core/base/bytes.h"

namespace gossamer::server {

class HeldInput {
 public:
  // Keeps bytes of a link for later. Returns false at the limit: the link has to be closed then.
  bool Hold(uint32_t link, ByteSpan bytes) {
    constexpr size_t kMaxBytes = size_t{64} << 20;
    std::string& held = held_[link];
    if (held_bytes_ + bytes.size() > kMaxBytes) {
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
  std::map<uint32_t, std::string> held_;
  size_t held_bytes_ = 0;
};

}  // namespace gossamer::server

#endif  // GOSSAMER_TOOLS_GOSSAMER_SERVER_BUS_HELD_INPUT_H_
