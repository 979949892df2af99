#include "core/base/rare_path.h"

#include <iterator>

namespace gossamer {
namespace {

// In the order of RarePath.
constexpr std::string_view kRarePathNames[] = {
    "election-retried",
    "election-expired",
    "election-restarted",
    "election-blocked-by-fences",
    "vote-on-inbound-link",
    "vote-refused-for-stale-slots",
    "fail-learned-from-vote-request",
    "stale-demotion-ignored",
    "sub-replica-moved",
    "replica-ring-broken",
    "lost-promotion-resumed",
    "lost-promotion-seen-by-replica",
    "unsaved-promotion-withdrawn",
    "unsaved-import-withdrawn",
    "unsaved-epoch-withdrawn",
    "handover-for-failing-disk",
    "fenced-grant-dropped",
    "fence-withdrawn",
    "fence-overridden",
    "primary-reelected",
    "standstill-reported",
    "succession-reopened",
    "succession-vote-voided",
    "succession-ended-by-demotion",
    "provisional-voter-counts-itself",
    "data-check-elects-replica",
    "data-check-election-failed",
    "data-check-copies-replica",
    "data-check-chooses-again",
    "data-check-skips-replica",
    "data-check-refuses-newer-replica",
    "sync-copy-unproven",
    "sync-files-older-than-record",
    "sync-enable-interrupted",
    "sync-disabled",
    "sync-leader-superseded",
    "sync-seat-has-higher-term",
    "sync-proposal-unsaved",
    "sync-log-copied",
    "sync-restarted-behind",
    "sync-log-tail-taken",
    "sync-doubtful-record-ignored",
    "sync-takeover-by-committee",
    "sync-takeover-from-live-primary",
    "sync-loss-accepted",
    "sync-handover-refused",
    "sync-handover-inherited",
    "partial-sync-by-other-id",
    "stale-replica-link-closed",
    "replica-over-output-limit",
    "full-sync-cancelled",
    "full-sync-spilled-to-disk",
    "full-sync-not-stored",
    "held-stream-applied-after-link-loss",
    "promoted-while-loading",
    "promoted-with-incomplete-data",
    "aof-write-failed",
    "aof-abandoned",
    "aof-rewrite-failed",
    "aof-rewrite-restarted-by-flush",
    "aof-truncated-on-load",
    "snapshot-pauses-writes",
    "eviction-during-snapshot",
    "departed-keys-dropped",
    "import-ended-by-demotion",
    "withdrawn-import-reopened",
    "export-timed-out-after-grant",
    "export-outbids-claim",
    "dual-channel-sync",
};
static_assert(std::size(kRarePathNames) == kRarePaths);

}  // namespace

std::string_view RarePathName(RarePath path) { return kRarePathNames[static_cast<size_t>(path)]; }

}  // namespace gossamer
