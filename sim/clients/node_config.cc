#include "sim/clients/node_config.h"

#include <cstdint>

#include "sim/scenario/types/directive_values.h"

namespace gossamer::sim {
namespace {

void SetPersistence(WorkloadSpec::Persistence persistence, server::ServerConfig* config) {
  using enum WorkloadSpec::Persistence;
  if (persistence == kDumps) return;
  config->save_points.clear();
  // Otherwise a replica would find the RDB file of its last full sync.
  config->deletes_sync_files = persistence == kNone;
  config->append_only = persistence != kNone;
  if (persistence == kAll || persistence == kAofAlways) config->append_fsync = AppendFsync::kAlways;
  if (persistence == kAofNo) config->append_fsync = AppendFsync::kNo;
}

}  // namespace

server::ServerConfig NodeConfig(const WorkloadSpec& spec, const ClusterOptions& options,
                                const Rules& rules) {
  server::ServerConfig config;
  config.cluster = options;
  config.tls.replication = options.tls_cluster;
  config.max_clients = INT32_MAX;
  config.debug_access = server::Access::kYes;
  config.data.min_replicas = spec.min_replicas_to_write;
  config.data.min_replicas_max_lag_s = spec.min_replicas_max_lag_s();
  SetPersistence(spec.persistence, &config);
  config.rules = rules.name;
  config.foreign_data_are_stale = rules.heirs_have_data;
  config.claims_inherited_slots = rules.heirs_learn_slots;
  config.replicates_setslot = rules.setslot_on_replicas;
  config.imports_await_replicas = rules.name == "gossamer";
  config.protects_files = rules.name == "gossamer";
  config.dials_lost_address = config.claims_slots_at_start = rules.name != "gossamer";
  if (!rules.data_check) config.discard_backups = 0;
  config.data.bugs = rules.bugs;
  config.sync_delay_s = rules.full_sync_delay_s;
  // With one thread for both, the bus stops whenever a command blocks.
  if (!rules.data_thread) config.stall_timeout_ms = 1;
  // The loader has tried them.
  for (const auto& [name, value] : spec.server)
    SetScenarioDirective(name, value, &config).IgnoreError();
  return config;
}

}  // namespace gossamer::sim
