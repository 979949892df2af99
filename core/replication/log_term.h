// A LogTerm says which synchronous shard a node's data belong to, and the last term of that shard
// in which they had caught up with its primary. It is stored with the data, so files that are cut
// or restored state their own term. SOURCE: core/sync/README.md, "Restarts". Thread safety: values.
#ifndef GOSSAMER_CORE_REPLICATION_LOG_TERM_H_
#define GOSSAMER_CORE_REPLICATION_LOG_TERM_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "core/replication/stored_position.h"

namespace gossamer {

// The labels of a LogTerm: an RDB AUX field name, and an annotation in append-only files.
inline constexpr std::string_view kShardField = "gossamer-shard";
inline constexpr std::string_view kShardAnnotation = "#SHARD:";

struct LogTerm {
  std::string shard = {};    // empty: the data are not those of a synchronous shard
  uint64_t term = 0;         // 0: unknown
  std::string primary = {};  // of that term
  // Where the log joined the stream of that term: its replication ID, and the log's until then.
  StoredPosition joined = {};

  friend bool operator==(const LogTerm&, const LogTerm&) = default;
};

// `<shard>:<term>:<primary>:<joined>`, or an empty string without a shard.
std::string LogTermText(const LogTerm& term);
// Returns nothing for a text of another form.
std::optional<LogTerm> ParseLogTerm(std::string_view text);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_REPLICATION_LOG_TERM_H_
