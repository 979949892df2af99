// A NodeProbe fills the report of one live node in three steps, between which it needs no thread.
//
// A step that fails leaves its part of the report unknown. Thread safety: none.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SIM_INPUT_NODE_PROBE_H_
#define GOSSAMER_TOOLS_GOSSAMER_SIM_INPUT_NODE_PROBE_H_

#include <chrono>
#include <memory>
#include <optional>
#include <string>

#include "sim/inventory/describe/node_report.h"
#include "tools/gossamer_sim/input/node_session.h"
#include "tools/gossamer_sim/input/replication_login.h"

namespace gossamer::tool {

// The optional commands that the user's ACL denies.
struct ForbiddenCommands {
  bool cluster_info = false;
  bool slot_migrations = false;
  bool acl_dry_run = false;
  bool acl_get_user = false;
};

class NodeProbe {
 public:
  // `id` is the node that is expected to answer; if it is empty, any is accepted.
  NodeProbe(std::string id, std::unique_ptr<NodeSession> session);

  // Reads the contact, INFO, CLUSTER INFO, slot migrations, options and replication permissions.
  void ReadState(ForbiddenCommands skipped);
  // Reads CLUSTER NODES, which also identifies a server that lacks CLUSTER MYID.
  void ReadView();
  // Samples the replication offset again, at least a second after ReadState().
  void ReadWriteRate();
  // Discards what was read, because it is not from the expected node.
  void SetOtherServer();

  bool answered() const { return report_.contact == sim::Contact::kAnswered; }
  // Returns true if a cluster node answered, be it another one.
  bool offers_view() const { return offers_view_; }
  ForbiddenCommands forbidden() const { return forbidden_; }
  // These are known if the node has answered CONFIG GET for primaryauth.
  const std::optional<ReplicaLogin>& login() const { return login_; }
  const LoginRules& login_rules() const { return login_rules_; }
  NodeSession& session() { return *session_; }
  sim::NodeReport& report() { return report_; }

 private:
  void ReadHello();
  void ReadConfigChanges();
  void ReadOptions();
  void DigestSecrets();
  void ReadReplicationPermission();
  void ReadReplicationUser();

  std::string unconfirmed_id_;
  std::unique_ptr<NodeSession> session_;
  sim::NodeReport report_;
  std::chrono::steady_clock::time_point sampled_at_;
  bool offers_view_ = false;
  ForbiddenCommands forbidden_;
  std::optional<ReplicaLogin> login_;
  LoginRules login_rules_;
};

}  // namespace gossamer::tool

#endif  // GOSSAMER_TOOLS_GOSSAMER_SIM_INPUT_NODE_PROBE_H_
