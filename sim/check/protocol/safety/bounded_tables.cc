#include "sim/check/protocol/safety/bounded_tables.h"

#include "absl/strings/str_cat.h"
#include "sim/check/data/hazard_log.h"

namespace gossamer::sim {
namespace {

constexpr size_t kSpareRows = 16;

}  // namespace

void BoundedTables::OnSecond(Instant at) {
  const size_t most = 2 * probe().node_count() + kSpareRows;
  for (uint32_t i = 0; i < probe().node_count(); ++i) {
    const PeerTable* peers = probe().peers(NodeIndex{i});
    if (peers == nullptr) continue;
    if (peers->order().size() <= most) {
      Pass();
      continue;
    }
    // Each flipped bit can invent one node ID, which gossip then spreads.
    const bool invented = peers->order().size() <= most + probe().hazards().corrupt_messages();
    ReportUnless(invented ? ReasonOf(Hazard::kCorruptMessage) : "", at, NodeIndex{i},
                 absl::StrCat(NodeText(NodeIndex{i}), " knows ", peers->order().size(),
                              " nodes in a cluster of ", probe().node_count()));
  }
}

}  // namespace gossamer::sim
