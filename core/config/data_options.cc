#include "core/config/data_options.h"

#include <algorithm>

namespace gossamer::server {

void ApplyDataOptions(const ServerConfig& config, DataState* data) {
  // What scripts did with the insecure functions must not outlast them.
  if (data->options.insecure_scripts && !config.data.insecure_scripts &&
      data->scripting.running == nullptr) {
    FunctionLibraries& libraries = data->scripting.libraries;
    data->scripting.scripts.Clear();
    libraries.Restore(libraries.Codes(), true, false).IgnoreError();
  }
  data->options = config.data;
  data->keys.PackHashesUpTo(static_cast<size_t>(config.data.packed_hash_bytes));
  data->keys.PackIntegersUpTo(static_cast<size_t>(config.data.packed_integers));
  data->keys.PackTablesUpTo({static_cast<size_t>(config.data.packed_hash_fields),
                             static_cast<size_t>(config.data.packed_set_members),
                             static_cast<size_t>(config.data.packed_sorted_members)});
  data->cluster_views.clear();
  data->options.availability_zone = config.cluster.availability_zone;
  data->options.writes_need_dumps = config.stop_writes_unsaved && !config.save_points.empty();
  data->users.set_all_channels(config.acl_all_channels);
  // Disconnecting a client would not shrink the table, so it has a limit of its own.
  const uint64_t client_bytes = config.clients_memory.BytesOf(config.data.max_memory);
  data->tracking.set_most_bytes(client_bytes == 0 ? SIZE_MAX : client_bytes / 2);
  data->tracking.Limit(static_cast<size_t>(data->options.most_tracked_keys));
  // A smaller cache would make clients send their scripts again and again.
  constexpr uint64_t kLeastScriptBytes = uint64_t{128} << 10;
  const uint64_t script_bytes = config.scripts_memory.BytesOf(config.data.max_memory);
  if (data->scripting.running == nullptr) {
    data->scripting.scripts.Limit(script_bytes == 0 ? SIZE_MAX
                                                    : std::max(script_bytes, kLeastScriptBytes));
  }
  data->hot_keys.Configure(config.hot_keys, data->now.mono);
  data->slot_stats.resize(config.cluster_enabled && config.counts_slots ? kSlots : 0);
  MigrationOptions& migrations = data->migrations.options();
  migrations.silence = Seconds(config.replication_timeout_s);
  migrations.handover = std::max(config.cluster.manual_failover_timeout, Seconds(1));
  migrations.most_unsent_bytes = config.output_limits[1].hard_bytes;
  if (migrations.most_unsent_bytes != 0) {
    migrations.most_unsent_bytes = std::max(migrations.most_unsent_bytes, config.backlog_bytes);
  }
  migrations.awaits_replicas = config.imports_await_replicas;
  migrations.user = config.primary_user;
  migrations.password = config.primary_auth;
}

}  // namespace gossamer::server
