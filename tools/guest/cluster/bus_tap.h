// A BusTap splits the bytes of one cluster bus connection of a guest into messages, and counts
// them. Thread safety: none.
#ifndef GOSSAMER_TOOLS_GUEST_CLUSTER_BUS_TAP_H_
#define GOSSAMER_TOOLS_GUEST_CLUSTER_BUS_TAP_H_

#include <cstdint>
#include <string_view>

#include "core/bus/codec.h"
#include "sim/model/host/guests.h"
#include "tools/guest/linux/kernel/environment.h"

namespace gossamer::guest {

class BusTap final : public StreamTap {
 public:
  // Only votes, requests for votes and FAILs are decoded.
  class Listener {
   public:
    // `behind_other`: an earlier message was written to the link in the same instant, or this is
    // the first one, which may have waited for the connection.
    virtual void OnSent(uint32_t peer, const Message& message, bool behind_other) = 0;
    virtual void OnHeartbeatSent(ByteSpan frame) = 0;
    // `message` is null for the other types.
    virtual void OnReceived(uint32_t peer, const Message* message) = 0;

   protected:
    ~Listener() = default;
  };

  // The world and the listener outlive it.
  BusTap(const sim::GuestWorld& world, uint32_t peer, Listener* listener)
      : world_(world), peer_(peer), listener_(*listener) {}

  void OnWritten(std::string_view bytes) override;
  void OnRead(std::string_view bytes) override;

 private:
  MessageRef DecodeIfNeeded(ByteSpan frame) const;
  void Count(ByteSpan frame) const;

  const sim::GuestWorld& world_;
  const uint32_t peer_;
  Listener& listener_;
  FrameReader written_;
  FrameReader read_;
  Instant written_at_ = kNever;
};

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_CLUSTER_BUS_TAP_H_
