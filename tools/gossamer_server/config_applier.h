// A ConfigApplier applies the directives that concern the host rather than the node: listeners,
// threads, certificates, the log, the process title and the OOM score. Thread safety: the data lock
// is held.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SERVER_CONFIG_APPLIER_H_
#define GOSSAMER_TOOLS_GOSSAMER_SERVER_CONFIG_APPLIER_H_

#include <future>
#include <optional>
#include <set>
#include <string>

#include "asio/io_context.hpp"
#include "core/node/environment/process.h"
#include "tools/gossamer_server/clients/client_port.h"
#include "tools/gossamer_server/net/host_config.h"
#include "tools/gossamer_server/os/log_file.h"
#include "tools/gossamer_server/os/process_files.h"

namespace gossamer::server {

class ConfigApplier {
 public:
  // All of them outlive this.
  ConfigApplier(HostConfig* config, ClientPort* clients, LogFile* log, asio::io_context* bus_io)
      : config_(*config), clients_(*clients), log_(*log), bus_io_(bus_io) {}

  // These do what Process::PrepareConfig and CommitConfig describe. `replica` is the node's role.
  std::optional<ConfigRefusal> Prepare(const ServerConfig& next,
                                       const std::set<std::string>& changed,
                                       bool replica) GOSSAMER_WITH_DATA_LOCK;
  void Commit(bool replica) GOSSAMER_WITH_DATA_LOCK;
  // Applies a role change, changed certificate files and the result of a slow address lookup. To be
  // called every second.
  void Refresh(Instant now, bool replica) GOSSAMER_WITH_DATA_LOCK;

 private:
  void ReloadTls(Instant now) GOSSAMER_WITH_DATA_LOCK;

  HostConfig& config_;
  ClientPort& clients_;
  LogFile& log_;
  asio::io_context* bus_io_;
  HostConfig prepared_;
  // The lookups of bind-source-addr for prepared_ and for config_, until they are applied.
  std::future<SourceAddresses> prepared_source_;
  std::future<SourceAddresses> source_;
  OomScore oom_score_;
  Instant tls_checked_;
};

}  // namespace gossamer::server

#endif  // GOSSAMER_TOOLS_GOSSAMER_SERVER_CONFIG_APPLIER_H_
