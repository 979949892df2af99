// HostCommands does what commands need of the node around them: its configuration, its cluster
// member, its files and its connections. Thread safety: the data lock is held.
#ifndef GOSSAMER_CORE_NODE_ADMIN_HOST_COMMANDS_H_
#define GOSSAMER_CORE_NODE_ADMIN_HOST_COMMANDS_H_

#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/commands/dispatch/call.h"
#include "core/config/server_config.h"
#include "core/node/admin/acl_file_commands.h"
#include "core/node/admin/shutdown.h"
#include "core/node/clients/client_table.h"
#include "core/node/environment/environment.h"
#include "core/node/memory/active_defrag.h"
#include "core/node/migration/migrate.h"
#include "core/node/migration/migration_host.h"
#include "core/node/persistence/dump_saver.h"
#include "core/node/replication/data_check_host.h"
#include "core/node/replication/handover.h"
#include "core/node/replication/primary_link.h"
#include "core/node/replication/replica_links.h"
#include "core/storage/append_only_file.h"
#include "core/storage/start_loader.h"

namespace gossamer::server {

class SyncHost;

class HostCommands final : public CommandHost {
 public:
  // Both outlive this.
  HostCommands(ServerConfig* config, const Environment& env);
  // The rest of the data node, which outlives this.
  struct Parts {
    ClientTable* clients = nullptr;
    DumpSaver* saver = nullptr;
    AppendOnlyFile* append_only = nullptr;
    ReplicaLinks* replica_links = nullptr;
    PrimaryLink* primary = nullptr;
    std::function<void()> publish;  // gives the member the present DataStatus
    const std::unique_ptr<StartLoader>* loader = nullptr;  // null while nothing is loaded
    MigrationHost* migrations = nullptr;
    DataCheckHost* data_check = nullptr;
    SyncHost* sync = nullptr;
    ActiveDefrag* defrag = nullptr;
    DiscardGate* discards = nullptr;
  };
  // To be called before any command runs.
  void Connect(Parts parts) { parts_ = std::move(parts); }
  // Follows the primary that the configuration names, or none.
  void FollowConfigured(DataState* data);
  // Goes on with a failover that FAILOVER began.
  void StepHandover(DataState* data) { handover_.Step(data, parts_.primary); }
  Migrator& migrator() { return migrator_; }
  Shutdown& shutdown() { return shutdown_; }

  CommandReply RunCluster(const ClusterCommand& command,
                          const std::vector<SlotKeys>& keys) override;
  std::optional<KnownNode> FindNode(std::string_view id) override;
  std::vector<Session*> sessions() override { return parts_.clients->sessions(); }
  std::vector<Session*> exports() override;
  void End(Session* session) override { parts_.clients->End(session); }
  bool EndPrimaryLink() override;
  void ShowMonitors(std::string_view line) override { parts_.clients->ShowMonitors(line); }
  void Push(Session* session, std::string_view bytes) override {
    parts_.clients->Push(session, bytes);
  }
  void PushShared(Session* session, std::string_view head,
                  const std::shared_ptr<const std::string>& body) override {
    parts_.clients->Push(session, head, body);
  }
  void PublishToNodes(bool sharded, std::string_view channel, std::string_view message) override;
  void Discard(std::unique_ptr<Keyspace> keys) override { env_.process.Free(std::move(keys)); }
  void PurgeMemory(Keyspace* keys) override;
  std::optional<uint64_t> ClientBytes() override { return parts_.clients->CountBytes(); }
  bool DropSlots(const SlotSet& slots, DiscardReason reason) override;
  void BeforeFlush() override;
  void AfterFlushAll() override;
  void RunConfig(Call& call) override;
  void RunInfo(Call& call) override;
  void RunDebug(Call& call) override;
  void RunShutdown(Call& call) override { shutdown_.Run(call); }
  void RunSave(Call& call) override;
  void RunReplication(Call& call) override;
  void RunAcl(Call& call) override { RunAclCommand(call, config_, env_); }
  void RunMigrate(Call& call) override;
  bool WhileScriptRuns(Call& call, uint64_t steps, RunningScript* running) override;
  Duration ScriptClock() override;
  void WriteLog(ScriptLogLevel level, std::string_view text) override;
  void RunQueued(const Request& request, Session* session, const std::string& reply,
                 absl::FunctionRef<const Command*()> run) override;

 private:
  bool SaveAtEnd(const DataState& data);
  void CancelSave(Call& call);
  void RewriteAppendOnlyFile(Call& call);
  // DEBUG RELOAD and DEBUG LOADAOF.
  void Reload(Call& call);
  void RefuseReload(Call& call, const absl::Status& why);
  // DEBUG RESTART.
  void Restart(Call& call);
  void ReplicaOf(Call& call);
  void ConfigSet(Call& call);
  // Applies the words of CONFIG SET to *next. Returns false after an error reply.
  bool ReadSettings(Call& call, ServerConfig* next, std::set<std::string>* seen);
  void Reconfigure(ServerConfig next, DataState* data);
  // Returns false after an error reply. With `all` the file gets the defaults, too.
  bool ConfigRewrite(Call& call, bool all);

  ServerConfig& config_;
  const Environment& env_;
  Log& log_;
  Shutdown shutdown_;
  Parts parts_;
  Handover handover_;
  Migrator migrator_;
  Now started_;
  std::string run_id_;
  std::optional<uint64_t> reloads_for_;  // the client whose DEBUG command loads files
};

}  // namespace gossamer::server

#endif  // GOSSAMER_CORE_NODE_ADMIN_HOST_COMMANDS_H_
