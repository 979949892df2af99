// The section `data`.
#include <optional>

#include "sim/scenario/load/fields.h"
#include "sim/scenario/load/load_parts.h"

namespace gossamer::sim {
namespace {

constexpr int64_t kSlowestBytesPerS = 10'000;

constexpr KeyInfo kDataKeys[] = {
    Key("size_per_shard", Member<&DataSpec::shard_bytes>(),
        "bytes of keys and values in an average shard, about the size of its RDB file",
        {.type = ValueType::kSize, .required = true, .min = 1, .max = kMaxDataBytes}),
    Key("save_speed", Member<&DataSpec::save_bytes_per_s>(),
        "speed of writing a snapshot; by default as measured for the node's server",
        {.type = ValueType::kRate, .min = kSlowestBytesPerS}),
    Key("load_speed", Member<&DataSpec::load_bytes_per_s>(),
        "speed of loading a snapshot; by default as measured for the node's server",
        {.type = ValueType::kRate, .min = kSlowestBytesPerS}),
    Key("transfer_speed", Member<&DataSpec::transfer_bytes_per_s>(),
        "speed of a replication link, for snapshots and writes; by default 1Gbit",
        {.type = ValueType::kRate, .min = kSlowestBytesPerS}),
    Key("migrate_speed", Member<&DataSpec::migrate_bytes_per_s>(),
        "speed of a slot migration key by key; by default as measured with valkey-cli",
        {.type = ValueType::kRate, .min = kSlowestBytesPerS}),
    Key("backlog", Member<&DataSpec::backlog_bytes>(),
        "repl-backlog-size: how much a replica may miss and still get a partial sync",
        {.type = ValueType::kSize, .max = kMaxDataBytes}),
    Key("output_buffer_limit", Member<&DataSpec::hard_limit_bytes>(),
        "the hard limit of client-output-buffer-limit for replicas; 0B: none",
        {.type = ValueType::kSize, .max = kMaxDataBytes}),
    Key("output_buffer_soft_limit", Member<&DataSpec::soft_limit_bytes>(),
        "the soft limit of client-output-buffer-limit for replicas; 0B: none",
        {.type = ValueType::kSize, .max = kMaxDataBytes}),
    Key("output_buffer_soft_time", Member<&DataSpec::soft_limit_time>(),
        "how long a replica's output buffer may stay above the soft limit", {.max = kDayUs}),
};

}  // namespace

constexpr SectionInfo kDataSection = {
    "data", "the size of the data set, and the time that it takes to handle it", kDataKeys};

void LoadData(const MapReader& root, Scenario* scenario) {
  std::optional<MapReader> data = root.Child("data");
  if (!data) return;
  data->ReadAll(&scenario->data.emplace());
  if (root.Has("workload")) {
    ErrorAt(root.sink(), root.KeyNode("data"),
            "data models the size of a data set in scenarios without a workload",
            "remove one of them; for writes use replication: {write_rate: 1MB/s}");
  }
}

}  // namespace gossamer::sim
