// The configuration file and the log of a Sentinel.
// SOURCE: https://valkey.io/topics/sentinel/. Thread safety: pure functions.
#ifndef GOSSAMER_TOOLS_GUEST_CLUSTER_GROUP_SENTINEL_FILES_H_
#define GOSSAMER_TOOLS_GUEST_CLUSTER_GROUP_SENTINEL_FILES_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "tools/guest/cluster/group/members.h"

namespace gossamer::guest {

// `logs_in`: the servers need a password.
std::string SentinelConfig(const sim::GroupSpec& spec, const std::string& primary_ip, bool logs_in);
// Updates what the file says. Bytes are never trusted.
void ReadSentinelConfig(std::string_view text, SentinelState* state);

// What a Sentinel logs about its primary.
struct SentinelEvent {
  enum class Kind : uint8_t {
    kSuspects,
    kTrusts,
    kAgrees,
    kDisagrees,
    kNewEpoch,
    kTries,
    kElected,
    kNoReplica,
    kGivesUp,
    kPromotes,
    kSwitched,
    kTilts,
    kUntilts,
  };

  Kind kind = Kind::kSuspects;
  int64_t epoch = 0;    // of kNewEpoch
  std::string ip = {};  // the new primary of kPromotes and kSwitched
};
// `text` is a line without its prefix.
std::optional<SentinelEvent> SentinelEventIn(std::string_view text);

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_CLUSTER_GROUP_SENTINEL_FILES_H_
