// The keys of the sections `sentinel` and `standalone`.
// SOURCE: tools/manual/simulator/sentinel.md. Thread safety: constants.
#ifndef GOSSAMER_SIM_SCENARIO_SCHEMA_SCHEMA_GROUP_H_
#define GOSSAMER_SIM_SCENARIO_SCHEMA_SCHEMA_GROUP_H_

#include <cstdint>

#include "sim/scenario/schema/schema_table.h"

namespace gossamer::sim {

inline constexpr int64_t kMostGroupMembers = 15;

inline constexpr KeyInfo kGroupZonesKey = {
    .key = "zones",
    .type = ValueType::kNames,
    .about = "failure domains, over which the hosts are spread in turn"};

inline constexpr KeyInfo kSentinelKeys[] = {
    {.key = "replicas",
     .type = ValueType::kInteger,
     .about = "replicas of the primary",
     .default_text = "2",
     .max = kMostGroupMembers},
    {.key = "sentinels",
     .type = ValueType::kInteger,
     .about = "by default one on each server's host, or 3 with own_hosts",
     .min = 1,
     .max = kMostGroupMembers + 1},
    {.key = "own_hosts",
     .type = ValueType::kBoolean,
     .about = "the Sentinels have hosts of their own",
     .default_text = "false"},
    {.key = "quorum",
     .type = ValueType::kInteger,
     .about = "Sentinels that must see the primary down; by default a majority",
     .min = 1,
     .max = kMostGroupMembers + 1},
    {.key = "name", .about = "under which the Sentinels monitor the primary; by default mymaster"},
    {.key = "config",
     .type = ValueType::kSection,
     .about = "settings of the Sentinels; those of the servers are under workload.server",
     .child = Section::kSentinelConfig},
    kGroupZonesKey,
};

inline constexpr KeyInfo kSentinelConfigKeys[] = {
    {.key = "down-after-milliseconds",
     .type = ValueType::kInteger,
     .about = "time without a valid reply until a Sentinel sees a node down",
     .default_text = "30000",
     .min = 100,
     .max = 3'600'000},
    {.key = "failover-timeout",
     .type = ValueType::kInteger,
     .about = "milliseconds for each step of a failover; a new attempt waits twice as long",
     .default_text = "180000",
     .min = 100,
     .max = 3'600'000},
    {.key = "parallel-syncs",
     .type = ValueType::kInteger,
     .about = "replicas that are moved to the new primary at a time",
     .default_text = "1",
     .min = 1,
     .max = kMostGroupMembers},
    {.key = "master-reboot-down-after-period",
     .type = ValueType::kInteger,
     .about = "milliseconds after which a restarted primary that is still loading counts as down; "
              "0: never",
     .default_text = "0",
     .max = 3'600'000},
};

inline constexpr KeyInfo kStandaloneKeys[] = {
    {.key = "replicas",
     .type = ValueType::kInteger,
     .about = "replicas of the primary",
     .default_text = "1",
     .max = kMostGroupMembers},
    {.key = "endpoint",
     .type = ValueType::kSection,
     .about = "a controller replaces a failed primary, and moves the name `valkey`",
     .child = Section::kEndpoint},
    kGroupZonesKey,
};

inline constexpr KeyInfo kEndpointKeys[] = {
    {.key = "failover_after",
     .type = ValueType::kDuration,
     .about = "time for which the primary is stopped or paused until a replica is promoted",
     .default_text = "10s",
     .min = 100'000,
     .max = int64_t{3600} * 1'000'000},
    {.key = "dns_ttl",
     .type = ValueType::kDuration,
     .about = "time until the name resolves to the new primary",
     .default_text = "5s",
     .max = int64_t{3600} * 1'000'000},
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_SCENARIO_SCHEMA_SCHEMA_GROUP_H_
