// This file reads the section `data` of a scenario.
#include "sim/scenario/load/load_parts.h"

namespace gossamer::sim {

void LoadData(const MapReader& root, LoadContext* context) {
  const TreeNode* value = root.Value("data");
  if (value == nullptr) return;
  const MapReader data(*value, Section::kData, context->sink);
  if (!data.ok()) return;
  if (root.Has("workload")) {
    ErrorAt(context->sink, root.KeyNode("data"),
            "data models the size of a data set in scenarios without a workload",
            "remove one of them; for writes use replication: {write_rate: 1MB/s}");
  }
  DataSpec& spec = context->scenario->data.emplace();
  data.Read("size_per_shard", &spec.shard_bytes);
  data.Read("save_speed", &spec.save_bytes_per_s);
  data.Read("load_speed", &spec.load_bytes_per_s);
  data.Read("transfer_speed", &spec.transfer_bytes_per_s);
  data.Read("migrate_speed", &spec.migrate_bytes_per_s);
  data.Read("backlog", &spec.backlog_bytes);
  data.Read("output_buffer_limit", &spec.hard_limit_bytes);
  data.Read("output_buffer_soft_limit", &spec.soft_limit_bytes);
  data.Read("output_buffer_soft_time", &spec.soft_limit_time);
}

}  // namespace gossamer::sim
