// The MigrationHost keeps atomic slot migrations going: it gives each export a connection, and all
// of them a little of each turn.
//
// Thread safety: the data's thread, with the DataLock.
#ifndef GOSSAMER_CORE_NODE_MIGRATION_MIGRATION_HOST_H_
#define GOSSAMER_CORE_NODE_MIGRATION_MIGRATION_HOST_H_

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "core/commands/state/command_host.h"
#include "core/commands/state/data_state.h"
#include "core/node/clients/client_table.h"
#include "core/node/environment/environment.h"

namespace gossamer::server {

class MigrationHost {
 public:
  // All of them outlive this.
  MigrationHost(DataState* data, CommandHost* host, ClientTable* clients, const Environment& env);
  ~MigrationHost();

  // To be called at the end of each turn. Returns when it wants the next one.
  Instant Step();
  // The position from which the replication log has to be kept.
  int64_t needed() const;
  // The memory of the keys and changes that exports keep for their targets.
  uint64_t ExportBytes() const;
  // The connections of exports, as CLIENT LIST shows them. To be called on any thread.
  std::vector<Session*> sessions();

 private:
  class Link;

  // Logs the changes of state since the last call, and emits an event for each changed migration.
  void ReportChanges();

  DataState& data_;
  CommandHost* host_;
  ClientTable& clients_;
  const Environment& env_;
  std::map<std::string, std::unique_ptr<Link>> links_;  // by the name of the export
  std::map<std::string, MigrationState> reported_;      // by name
};

}  // namespace gossamer::server

#endif  // GOSSAMER_CORE_NODE_MIGRATION_MIGRATION_HOST_H_
