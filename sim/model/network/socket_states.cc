#include "sim/model/network/socket_states.h"

#include <algorithm>

#include "sim/model/common/kinds.h"

namespace gossamer::sim {

void SocketStates::DropBacklog(uint32_t index, int end) {
  Connection& row = table_[index];
  if (!row.Has(conn::HasBacklog(end))) return;
  row.Clear(conn::HasBacklog(end));
  backlogs_.Take(index, end);
}

void SocketStates::LinkDown(uint32_t index, int end, LinkError error) {
  const Connection& row = table_[index];
  const uint32_t node = row.node[end];
  const LinkId link{row.link[end]};
  DropBacklog(index, end);
  table_.Unbind(index, end);
  ReapIfDone(index);
  sink_->OnLinkDown(node, link, error);
}

void SocketStates::AnswerReset(uint32_t index, int to, Instant leave) {
  Connection& row = table_[index];
  if (!row.Has(conn::Holds(1 - to)) || !topology_.Passes(row.node[to], row.node[1 - to])) return;
  const Instant at = packets_.Arrival(index, to, 0, leave, packets_.NextDraw(index, to, leave), {});
  packets_.Push(kind::kReset, index, to, at);
}

void SocketStates::ReapIfDone(uint32_t index) {
  Connection& row = table_[index];
  constexpr uint16_t kBusy = conn::kOpenerHolds | conn::kAcceptorHolds | conn::kBacklog0 |
                             conn::kBacklog1 | conn::kReaping;
  if (row.Has(kBusy)) return;
  row.Set(conn::kReaping);
  const Instant last = std::max({packets_.MarkOf(row, 0), packets_.MarkOf(row, 1), queue_->now()});
  queue_->Add(last + Micros(1), kWorldActor, kWorldActor, {.index = index, .kind = kind::kReap});
}

void SocketStates::Reap(uint32_t index) {
  Connection& row = table_[index];
  row.Clear(conn::kReaping);
  // Meanwhile its last packet may have been answered, or the acceptor may have taken it and closed
  // it behind a partition.
  if (std::max(packets_.MarkOf(row, 0), packets_.MarkOf(row, 1)) >= queue_->now() ||
      row.Has(conn::kOpenerHolds | conn::kAcceptorHolds | conn::kBacklog0 | conn::kBacklog1)) {
    ReapIfDone(index);
    return;
  }
  table_.Free(index);
}

}  // namespace gossamer::sim
