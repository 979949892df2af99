// A CommandHost for a keyspace that no server surrounds: it has no clients, cluster or files, and
// refuses the commands that need them. Thread safety: none.
#ifndef GOSSAMER_SIM_CHECK_NODES_SERVERLESS_HOST_H_
#define GOSSAMER_SIM_CHECK_NODES_SERVERLESS_HOST_H_

#include <string_view>
#include <vector>

#include "core/commands/dispatch/call.h"
#include "core/commands/dispatch/dispatch.h"

namespace gossamer::sim::traffic {

class ServerlessHost final : public CommandHost {
 public:
  CommandReply RunCluster(const ClusterCommand& /*command*/,
                          const std::vector<SlotKeys>& /*keys*/) override {
    return {};
  }
  std::vector<Session*> sessions() override { return {}; }
  void End(Session* /*session*/) override {}
  void ShowMonitors(std::string_view /*line*/) override {}
  void Push(Session* /*session*/, std::string_view /*bytes*/) override {}
  void PublishToNodes(bool /*sharded*/, std::string_view /*channel*/,
                      std::string_view /*message*/) override {}
  void BeforeFlush() override {}
  void RunConfig(Call& call) override { Refuse(call); }
  void RunInfo(Call& call) override { Refuse(call); }
  void RunDebug(Call& call) override { Refuse(call); }
  void RunShutdown(Call& call) override { Refuse(call); }
  void RunSave(Call& call) override { Refuse(call); }
  void RunReplication(Call& call) override { Refuse(call); }
  void RunAcl(Call& call) override { Refuse(call); }
  void RunMigrate(Call& call) override { Refuse(call); }

 private:
  static void Refuse(Call& call) { NotServed(call.command, &call.reply); }
};

}  // namespace gossamer::sim::traffic

#endif  // GOSSAMER_SIM_CHECK_NODES_SERVERLESS_HOST_H_
