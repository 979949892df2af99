// StoredPosition: where the data in an RDB file or an append-only file are in the replication
// stream, by which a restarted primary tells whether a replica is further along.
//
// Offsets go on across replication IDs, so a higher offset is newer unless it belongs to the stream
// that the data left at their last promotion or restart. SOURCE: core/cluster/FAILOVER.md, "A
// primary that restarts". Thread safety: values.
#ifndef GOSSAMER_CORE_REPLICATION_STORED_POSITION_H_
#define GOSSAMER_CORE_REPLICATION_STORED_POSITION_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/replication/replication_log.h"

namespace gossamer {

// The labels of a stored position: an RDB AUX field name, and an annotation in append-only files.
inline constexpr std::string_view kPositionField = "gossamer-position";
inline constexpr std::string_view kPositionAnnotation = "#REPL:";
// More auxiliary fields: ReplicationLog::id_to_follow where that is not `repl-id`, and the last
// bytes of the stream, which become the backlog.
inline constexpr std::string_view kFormerIdField = "gossamer-former-id";
inline constexpr std::string_view kBacklogField = "gossamer-backlog";
// And ReplicationLog::lineage.
inline constexpr std::string_view kLineageField = "gossamer-lineage";

struct StoredPosition {
  int64_t offset = 0;
  std::string id = {};         // empty: writes were not counted, as there was no replica
  std::string former_id = {};  // of the stream that this data has diverged from; may be empty

  friend bool operator==(const StoredPosition&, const StoredPosition&) = default;
};

// Where the stream ended at a clean shutdown.
struct ShutdownPosition {
  StoredPosition end;
  int64_t last_write_end = 0;  // only commands that change no data come after it
};

// The position of the log's end.
StoredPosition PositionOf(const ReplicationLog& log);

// `<offset>:<id>:<former id>`.
std::string PositionText(const StoredPosition& position);
// An offset alone keeps the IDs of `last`, if there is one.
std::optional<StoredPosition> ParsePosition(std::string_view text,
                                            const std::optional<StoredPosition>& last = {});

// The replication ID of data from an append-only file. It names the stream of `id` for the
// functions below, but begins like `random_id`, so that no partial sync relies on a file that may
// have been edited. REQUIRES: both have 40 digits.
std::string IdAfterReplay(std::string_view id, std::string_view random_id);

// Data that descend from one dataset, through any number of failovers and restarts, have
// replication IDs with the same last eight digits. Returns `random_id` with those of `id`, if any.
std::string IdInHistoryOf(std::string_view id, std::string random_id);
bool IsSameHistory(std::string_view id, std::string_view other_id);

// Like IdInHistoryOf, for data that were loaded from files. Eight more digits count the restarts
// since the last promotion, beginning at a random number.
std::string IdAfterRestart(std::string_view id, std::string random_id);
// True when the primary that wrote `stored` began the stream of `id` after a later restart.
bool IsOfLaterRestart(const StoredPosition& stored, std::string_view id);

// True when a replica with that replication ID follows the stream that `stored` has diverged from.
bool IsOnOlderStream(const StoredPosition& stored, std::string_view id);
// True when a replica at that position has writes that `stored` lacks.
bool IsAhead(const StoredPosition& stored, std::string_view id, int64_t offset);
// True when the data at `stored` are those that the node had when it shut down.
bool HasAllWrites(const StoredPosition& stored, const ShutdownPosition& shutdown);

using Lineage = std::vector<ReplicationLog::Ancestor>;

// `<id>:<end>`, separated by commas.
std::string LineageText(const Lineage& lineage);
// Returns an empty lineage for a text that is malformed or too long.
Lineage ParseLineage(std::string_view text);
// Returns the offset up to which data with that lineage include the writes of `log`, or nothing if
// the two have no stream in common.
std::optional<int64_t> ForkOffset(const ReplicationLog& log, const Lineage& lineage);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_REPLICATION_STORED_POSITION_H_
