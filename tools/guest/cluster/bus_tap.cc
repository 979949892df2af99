#include "tools/guest/cluster/bus_tap.h"

#include <algorithm>
#include <cstddef>
#include <utility>

#include "core/base/bytes.h"
#include "core/bus/layout.h"
#include "sim/model/host/hosts.h"

namespace gossamer::guest {
namespace {

bool NextFrame(FrameReader* reader, ByteSpan* rest, ByteSpan* frame) {
  return !rest->empty() && reader->Read(rest, frame) == FrameError::kNone && !frame->empty();
}

bool IsHeartbeat(ByteSpan frame) {
  return PeekType(frame) <= static_cast<size_t>(MessageType::kMeet) &&
         frame.size() > layout::kState;
}

}  // namespace

void BusTap::OnWritten(std::string_view bytes) {
  const Instant now = world_.run.queue->now();
  ByteSpan frame;
  for (ByteSpan rest = BytesOf(bytes); NextFrame(&written_, &rest, &frame);) {
    const Instant previous = std::exchange(written_at_, now);
    const bool behind_other = previous == now || previous == kNever;
    if (IsHeartbeat(frame)) listener_.OnHeartbeatSent(frame);
    if (const MessageRef message = DecodeIfNeeded(frame))
      listener_.OnSent(peer_, *message, behind_other);
  }
}

void BusTap::OnRead(std::string_view bytes) {
  ByteSpan frame;
  for (ByteSpan rest = BytesOf(bytes); NextFrame(&read_, &rest, &frame);) {
    if (world_.run.queue->now() >= Instant{}) Count(frame);
    const MessageRef message = DecodeIfNeeded(frame);
    listener_.OnReceived(peer_, message ? &*message : nullptr);
  }
}

MessageRef BusTap::DecodeIfNeeded(ByteSpan frame) const {
  const auto type = static_cast<MessageType>(PeekType(frame));
  MessageRef message;
  if (type == MessageType::kAuthRequest || type == MessageType::kAuthAck ||
      type == MessageType::kFail) {
    Decode(frame, &world_.run.tables->pool, &message);
  }
  return message;
}

void BusTap::Count(ByteSpan frame) const {
  sim::TrafficTotals& traffic = *world_.run.traffic;
  const size_t type = std::min<size_t>(PeekType(frame), kMessageTypes);
  ++traffic.messages[type];
  traffic.bytes[type] += frame.size();
  if (IsHeartbeat(frame))
    traffic.entries[type] += frame[layout::kCount] * 256U + frame[layout::kCount + 1];
}

}  // namespace gossamer::guest
