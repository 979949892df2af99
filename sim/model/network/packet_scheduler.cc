#include "sim/model/network/packet_scheduler.h"

#include <algorithm>

#include "core/base/hash.h"
#include "sim/engine/draw.h"
#include "sim/model/common/kinds.h"

namespace gossamer::sim {
namespace {

constexpr Duration kSweepEvery = Seconds(540);
constexpr Duration kOldMark = Seconds(10);
// Nothing is under way for longer, whatever delays add up to.
constexpr Duration kLongestWay = Seconds(1800);

int64_t NanosFor(uint64_t bytes, uint64_t bytes_per_s) {
  return static_cast<int64_t>(bytes * 1'000'000'000 / bytes_per_s);
}

// Rounds up, as nothing arrives before its last byte.
Duration RoundedUp(int64_t ns) { return Micros((ns + 999) / 1000); }

}  // namespace

PacketScheduler::PacketScheduler(const NetworkOptions& options, const NetworkContext& context)
    : options_(options),
      queue_(context.queue),
      table_(context.state->table),
      sending_until_ns_(context.state->sending_until_ns) {
  if (options_.zone.empty()) options_.zone.resize(options.nodes);
}

uint64_t PacketScheduler::FirstDraw(uint32_t opener, uint32_t acceptor, Instant leave) const {
  const uint64_t who = (uint64_t{opener} << 16) | acceptor | (uint64_t{1} << 40);
  return DrawAt(options_.seed, who, static_cast<uint64_t>(leave.us));
}

uint64_t PacketScheduler::NextDraw(uint32_t index, int end, Instant leave) {
  Connection& row = table_[index];
  const uint64_t number = ++row.number[end];
  const uint64_t who = (uint64_t{row.node[0]} << 16) | row.node[1] |
                       (static_cast<uint64_t>(end) << 32) | (number << 40);
  return DrawAt(options_.seed, who, static_cast<uint64_t>(leave.us));
}

// Adds up the retransmission timeouts that losses cost; each is twice the one before.
Duration PacketScheduler::LossDelay(const PathEffect& effect, Instant leave, uint64_t bits) const {
  Duration delay;
  for (int k = 0; k < kMaxLosses; ++k) {
    const bool lasts = leave + delay < effect.loss_until;
    const uint32_t ppm = options_.loss_ppm + (lasts ? effect.loss_ppm : 0);
    bits = Mix64(bits + 1);
    if (Scale(static_cast<uint32_t>(bits >> 32), 1'000'000) >= ppm) break;
    delay += kFirstTimeout * (int64_t{1} << std::min(k, 9));
  }
  return delay;
}

Instant PacketScheduler::LastByteLeaves(uint32_t node, uint64_t bytes, Instant leave) {
  int64_t& until_ns = sending_until_ns_[node];
  until_ns = std::max(until_ns, leave.us * 1000) + NanosFor(bytes, options_.bytes_per_s);
  return Instant{} + RoundedUp(until_ns);
}

Instant PacketScheduler::Arrival(uint32_t index, int end, uint64_t bytes, Instant leave,
                                 uint64_t bits, const PathEffect& effect) {
  if (options_.bytes_per_s != 0) leave = LastByteLeaves(table_[index].node[end], bytes, leave);
  return Travel(index, end, bytes, leave, bits, effect);
}

inline Instant PacketScheduler::OnPath(const Packet& packet, Instant previous,
                                       const PathEffect& effect) const {
  const auto& [from, to, bytes, leave, bits] = packet;
  Instant at = leave + Latency(from, to, bits) + effect.delay + effect.burst_delay;
  if (options_.loss_ppm + effect.loss_ppm != 0) at = at + LossDelay(effect, leave, bits);
  if (effect.bytes_per_s != 0) {
    const Instant in_turn = std::max(at, previous) + RoundedUp(NanosFor(bytes, effect.bytes_per_s));
    at = std::min(in_turn, std::max(at, effect.limit_until));
  }
  return std::min(at, queue_->now() + kLongestWay);
}

Instant PacketScheduler::Unshared(const Packet& packet, Instant previous,
                                  const PathEffect& effect) const {
  const Instant at = OnPath(packet, previous, effect);
  if (options_.bytes_per_s == 0) return at;
  return std::max(at, previous) + RoundedUp(NanosFor(packet.bytes, options_.bytes_per_s));
}

Instant PacketScheduler::Travel(uint32_t index, int end, uint64_t bytes, Instant leave,
                                uint64_t bits, const PathEffect& effect) {
  Connection& row = table_[index];
  const Instant last = MarkOf(row, end);
  const Packet packet{row.node[end], row.node[1 - end], bytes, leave, bits};
  const Instant at = std::max(OnPath(packet, last, effect), last + Micros(1));
  row.mark[end] = static_cast<uint32_t>(at.us);
  last_arrival_ = std::max(last_arrival_, at);
  return at;
}

void PacketScheduler::Push(uint8_t kind, uint32_t index, int end, Instant at, uint64_t data,
                           uint8_t flags, uint16_t extra) {
  const Connection& row = table_[index];
  uint32_t from = row.node[end];
  uint32_t to = row.node[1 - end];
  if (from == kNobody) from = to;
  if (to == kNobody) to = from;
  queue_->Add(at, to, from,
              {.data = data,
               .index = index,
               .kind = kind,
               .flags = static_cast<uint8_t>(flags | end),
               .extra = extra});
}

Instant PacketScheduler::MarkOf(const Connection& row, int end) const {
  const auto ahead = static_cast<int32_t>(row.mark[end] - static_cast<uint32_t>(queue_->now().us));
  return queue_->now() + Duration{ahead};
}

void PacketScheduler::MarkIdle(Connection* row) const {
  const auto past = static_cast<uint32_t>((queue_->now() - kOldMark).us);
  row->mark[0] = past;
  row->mark[1] = past;
}

void PacketScheduler::ScheduleSweep() {
  queue_->Add(queue_->now() + kSweepEvery, kWorldActor, kWorldActor, {.kind = kind::kSweep});
}

void PacketScheduler::SweepMarks() {
  const Instant old = queue_->now() - kOldMark;
  for (uint32_t i = 0; i < table_.row_count(); ++i) {
    for (const int end : {0, 1}) {
      if (MarkOf(table_[i], end) < old) table_[i].mark[end] = static_cast<uint32_t>(old.us);
    }
  }
  ScheduleSweep();
}

void PacketScheduler::Absorb(const PacketScheduler& view) {
  last_arrival_ = std::max(last_arrival_, view.last_arrival_);
}

}  // namespace gossamer::sim
