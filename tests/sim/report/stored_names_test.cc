// Files, messages between nodes and documented outputs hold these names. They come from
// enumerators, so a rename would change them. A new enumerator needs no entry until it has been
// released.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "absl/strings/str_split.h"
#include "core/base/enum_names.h"
#include "core/base/rare_path.h"
#include "core/bus/codec.h"
#include "core/cluster/state/event.h"
#include "core/cluster/text/node_line.h"
#include "core/config/server_config.h"
#include "core/persistence/compression.h"
#include "core/sync/state/message.h"
#include "core/sync/state/mode.h"
#include "core/sync/state/state_file.h"
#include "sim/audit/durability.h"
#include "sim/audit/report/advice_text.h"
#include "sim/clients/traffic/values.h"
#include "sim/fuzz/classes.h"
#include "sim/measure/run_report.h"
#include "sim/report/common/output_filter.h"
#include "sim/report/html/html_plots.h"
#include "sim/scenario/expect/invariants.h"

namespace gossamer::sim {
namespace {

template <class Enum, char kSeparator = '-'>
void ExpectNames(const char* released) {
  const std::vector<std::string> names = absl::StrSplit(released, ' ');
  EXPECT_THAT((kNamesOf<Enum, kSeparator>), testing::IsSupersetOf(names));
}

TEST(StoredNamesTest, NodesConf) {
  ExpectNames<AuxField>(
      "shard-id nodename tcp-port tls-port client-ipv4 client-ipv6 client-tcp-port client-tls-port "
      "availability-zone replica-priority");
}

TEST(StoredNamesTest, SyncFilesAndMessages) {
  ExpectNames<sync_replication::Mode>(
      "off requested on disabled unknown recreating unassigned new creating");
  ExpectNames<sync_replication::Phase>("enabling on disabling disabled");
  ExpectNames<sync_replication::Durability>("none written synced");
  ExpectNames<sync_replication::Request::Kind>("query suspect trial vote lead handover");
  ExpectNames<sync_replication::Answer::Verdict>("none granted refused");
}

TEST(StoredNamesTest, Configuration) {
  ExpectNames<AppendFsync>("always everysec no");
  ExpectNames<sync_replication::ReadMode>("lease confirmed");
  ExpectNames<server::ServerConfig::LinkCompression>("no yes lz4 zstd");
  ExpectNames<server::Access>("no local yes");
  ExpectNames<server::LogFormat>("legacy logfmt json");
  ExpectNames<server::LogStamp>("legacy iso8601 milliseconds");
  ExpectNames<server::SyncLoad>("disabled on-empty-db swapdb flush-before-load");
  ExpectNames<server::Supervisor>("no upstart systemd auto");
  ExpectNames<server::LogLevel>("debug verbose notice warning nothing");
  ExpectNames<Compression>("none lz4 zstd");
}

TEST(StoredNamesTest, Events) {
  ExpectNames<EventType>(
      "pfail-set pfail-cleared fail-set fail-cleared state-changed election-scheduled "
      "election-delayed election-started election-expired election-restarted election-won "
      "cant-failover vote-granted vote-refused vote-received promoted became-replica role-changed "
      "slots-changed config-epoch-changed current-epoch-changed epoch-collision epoch-refused "
      "stale-ignored node-added node-removed node-refused handshake-started handshake-done "
      "handshake-timed-out id-mismatch address-changed link-down link-reset link-buffer-exceeded "
      "manual-failover-started manual-failover-ready manual-failover-timed-out replica-migrated "
      "bad-frame unknown-sender persist-failed slots-lost data-check-started newer-replica "
      "data-check-passed data-check-failed reelection-started reelected standstill claim-withdrawn "
      "handover-asked ring-broken epoch-withdrawn");
  ExpectNames<StateReason>("none not-full-coverage minority no-lease data-check");
  ExpectNames<CantFailover>(
      "none data-age waiting-delay expired waiting-votes new-to-primary no-data");
  ExpectNames<VoteRefusal>(
      "not-safe-to-join old-epoch already-voted not-replica primary-up revote-lock stale-slots "
      "no-link");
  ExpectNames<FrameError>(
      "none bad-signature bad-length light-not-allowed bad-version truncated bad-extension "
      "wrong-length too-many-names");
  ExpectNames<ExtraEvent>("vote-requested vote-sent incident incident-end restart end");
}

TEST(StoredNamesTest, Reports) {
  ExpectNames<ClientError>(
      "connection timeout cluster-down redirections no-replicas not-replicated other");
  ExpectNames<Recovery>("unaffected recovered undecided unstable never");
  ExpectNames<Transport>("typed wire shadow");
  ExpectNames<RunEnd>("duration stop-at max-events interrupted settled");
  ExpectNames<PlotUnit>("count bytes mean percent");
  ExpectNames<traffic::KeyKind>("text counter queue done hash set sorted stream");
}

TEST(StoredNamesTest, Audits) {
  ExpectNames<audit::DataLoss, '_'>("none since_snapshot all");
  ExpectNames<audit::Advice::Kind>("repair setting step client");
  ExpectNames<audit::Block::Kind>("check run wait");
  ExpectNames<audit::ShardEvent, '_'>("no_failure primary_lost primary_cut_off replica_lost");
  ExpectNames<audit::Level>("node host zone");
  ExpectNames<audit::Risk>("none warning critical");
  ExpectNames<audit::Change>("fixed better same worse");
}

TEST(StoredNamesTest, Campaigns) {
  ExpectNames<Feature>(
      "options zones mixed-rules costs latency steady-loss slow-disk writes cold-start meet-start "
      "mixed-clients hosts pods data-size lasting-damage triggers sync-replication procedures "
      "users databases functions subscribers consumers thread-delays");
  ExpectNames<RarePath>(
      "election-retried election-expired election-restarted election-blocked-by-fences "
      "vote-on-inbound-link vote-refused-for-stale-slots fail-learned-from-vote-request "
      "stale-demotion-ignored sub-replica-moved replica-ring-broken lost-promotion-resumed "
      "lost-promotion-seen-by-replica unsaved-promotion-withdrawn unsaved-import-withdrawn "
      "unsaved-epoch-withdrawn handover-for-failing-disk fenced-grant-dropped fence-withdrawn "
      "fence-overridden primary-reelected standstill-reported succession-reopened "
      "succession-vote-voided succession-ended-by-demotion provisional-voter-counts-itself "
      "data-check-elects-replica data-check-election-failed data-check-copies-replica "
      "data-check-chooses-again data-check-skips-replica data-check-refuses-newer-replica "
      "sync-copy-unproven sync-files-older-than-record sync-enable-interrupted sync-disabled "
      "sync-leader-superseded sync-seat-has-higher-term sync-proposal-unsaved sync-log-copied "
      "sync-restarted-behind sync-log-tail-taken sync-doubtful-record-ignored "
      "sync-takeover-by-committee sync-takeover-from-live-primary sync-loss-accepted "
      "sync-handover-refused sync-handover-inherited partial-sync-by-other-id "
      "stale-replica-link-closed replica-over-output-limit full-sync-cancelled "
      "full-sync-spilled-to-disk full-sync-not-stored held-stream-applied-after-link-loss "
      "promoted-while-loading promoted-with-incomplete-data aof-write-failed aof-abandoned "
      "aof-rewrite-failed aof-rewrite-restarted-by-flush aof-truncated-on-load "
      "snapshot-pauses-writes eviction-during-snapshot departed-keys-dropped "
      "import-ended-by-demotion withdrawn-import-reopened export-timed-out-after-grant "
      "export-outbids-claim dual-channel-sync");
}

TEST(StoredNamesTest, Invariants) {
  ExpectNames<Invariant, '_'>(
      "vote_once quorum_win epoch_owner durable_vote epochs_monotonic replication_tree "
      "one_owner one_writer minority_stops saved_state bounded_tables quorum_fail failover_ends "
      "fit_replica lost_writes kept_writes linearizable exclusive_writes confirmed_writes "
      "replica_data restored_data sync_status complete_scan bounded_memory no_lost_write "
      "sync_progress forgotten_stay shard_settles internal_state needed_eviction owned_keys "
      "sync_rules durable_claim fresh_views needed_changes one_primary convergence progress "
      "promptness false_fail no_crash no_hang slot_maps replica_progress operation_progress "
      "disk_waits valid_replies no_alarm consistent_info one_leader group_settles "
      "operations_finish");
}

}  // namespace
}  // namespace gossamer::sim
