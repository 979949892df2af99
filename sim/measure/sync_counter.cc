#include "sim/measure/sync_counter.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "sim/text/text_format.h"

namespace gossamer::sim {

std::string SyncText(const SyncTotals& totals) {
  std::string text =
      absl::StrCat(Plural(totals.partial, "partial sync"), ", ", Plural(totals.full, "full sync"));
  if (totals.full > 0) {
    absl::StrAppend(&text, " (the longest took ", SecondsText(totals.longest_full), " s)");
  }
  if (totals.aborted > 0) {
    absl::StrAppend(&text, "; ", Plural(totals.aborted, "full sync"),
                    " exceeded the output buffer limit and started over");
  }
  if (totals.unsynced > 0) {
    absl::StrAppend(&text, "; ", Plural(totals.unsynced, "replica"), " not in sync at the end");
  }
  return text;
}

void SyncCounter::OnSyncEnd(Instant /*at*/, const SyncEnd& end) {
  switch (end.kind) {
    case SyncEnd::Kind::kPartial:
      ++totals_.partial;
      return;
    case SyncEnd::Kind::kFull:
      ++totals_.full;
      totals_.longest_full = std::max(totals_.longest_full, end.took);
      return;
    case SyncEnd::Kind::kAborted:
      ++totals_.aborted;
      return;
  }
}

uint64_t SyncCounter::CountUnsynced() const {
  uint64_t unsynced = 0;
  for (uint32_t i = 0; i < probe_->node_count(); ++i) {
    const NodeIndex node{i};
    if (probe_->live(node) && !probe_->epochs(node).is_primary && !probe_->in_sync(node))
      ++unsynced;
  }
  return unsynced;
}

void SyncCounter::OnEnd(Instant /*at*/) { totals_.unsynced = CountUnsynced(); }

}  // namespace gossamer::sim
