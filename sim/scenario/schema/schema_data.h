// These are the keys of the section `data`: a part of the schema table, which alone reads them.
//
// SOURCE: tools/manual/simulator/scenarios.md. Thread safety: constants.
#ifndef GOSSAMER_SIM_SCENARIO_SCHEMA_SCHEMA_DATA_H_
#define GOSSAMER_SIM_SCENARIO_SCHEMA_SCHEMA_DATA_H_

#include <cstdint>

#include "sim/scenario/schema/schema_table.h"

namespace gossamer::sim {

inline constexpr int64_t kMaxDataBytes = 10'000'000'000'000;
inline constexpr int64_t kSlowestBytesPerS = 10'000;

inline constexpr KeyInfo kDataKeys[] = {
    {.key = "size_per_shard",
     .type = ValueType::kSize,
     .about = "bytes of keys and values in an average shard, about the size of its RDB file",
     .required = true,
     .min = 1,
     .max = kMaxDataBytes},
    {.key = "save_speed",
     .type = ValueType::kRate,
     .about = "speed of writing a snapshot; by default as measured for the node's server",
     .min = kSlowestBytesPerS},
    {.key = "load_speed",
     .type = ValueType::kRate,
     .about = "speed of loading a snapshot; by default as measured for the node's server",
     .min = kSlowestBytesPerS},
    {.key = "transfer_speed",
     .type = ValueType::kRate,
     .about = "speed of a replication link, for snapshots and writes; by default 1Gbit",
     .min = kSlowestBytesPerS},
    {.key = "migrate_speed",
     .type = ValueType::kRate,
     .about = "speed of a slot migration key by key; by default as measured with valkey-cli",
     .min = kSlowestBytesPerS},
    {.key = "backlog",
     .type = ValueType::kSize,
     .about = "repl-backlog-size: how much a replica may miss and still get a partial sync",
     .default_text = "10MiB",
     .max = kMaxDataBytes},
    {.key = "output_buffer_limit",
     .type = ValueType::kSize,
     .about = "the hard limit of client-output-buffer-limit for replicas; 0B: none",
     .default_text = "256MiB",
     .max = kMaxDataBytes},
    {.key = "output_buffer_soft_limit",
     .type = ValueType::kSize,
     .about = "the soft limit of client-output-buffer-limit for replicas; 0B: none",
     .default_text = "64MiB",
     .max = kMaxDataBytes},
    {.key = "output_buffer_soft_time",
     .type = ValueType::kDuration,
     .about = "how long a replica's output buffer may stay above the soft limit",
     .default_text = "60s",
     .max = int64_t{86'400} * 1'000'000},
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_SCENARIO_SCHEMA_SCHEMA_DATA_H_
