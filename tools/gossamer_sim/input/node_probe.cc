#include "tools/gossamer_sim/input/node_probe.h"

#include <cstddef>
#include <optional>
#include <string_view>
#include <thread>
#include <utility>
#include <vector>

#include "absl/strings/str_split.h"
#include "core/cluster/text/nodes_lines.h"

namespace gossamer::tool {

NodeProbe::NodeProbe(std::string id, std::unique_ptr<NodeSession> session)
    : unconfirmed_id_(std::move(id)), session_(std::move(session)) {
  report_.error = "not asked in time";
}

// Behind a tunnel, or after pods were replaced, an address can lead to an unrelated server.
void NodeProbe::SetOtherServer() {
  report_ = {};
  login_.reset();
  report_.contact = sim::Contact::kOtherServer;
  report_.error = "another server answers at this address";
}

void NodeProbe::ReadState(ForbiddenCommands skipped) {
  std::vector<net::Command> commands = {
      {"CLUSTER", "MYID"}, {"INFO"}, {"CONFIG", "GET", "cluster-node-timeout"}};
  if (!skipped.cluster_info) commands.push_back({"CLUSTER", "INFO"});
  if (!skipped.slot_migrations) commands.push_back({"CLUSTER", "GETSLOTMIGRATIONS"});
  std::vector<resp::Reply> replies;
  if (const std::optional<NodeFailure> failure = session_->Call(commands, &replies)) {
    report_.contact = failure->contact;
    report_.error = failure->text.substr(0, failure->text.find("; "));
    return;
  }
  if (IsErrorReply(replies[1]) && replies[1].text.starts_with("BUSY ")) {
    report_.contact = sim::Contact::kDenied;
    report_.error = "a command blocks it (BUSY)";
    return;
  }
  sampled_at_ = std::chrono::steady_clock::now();
  const resp::Reply& id = replies[0];
  offers_view_ = id.text.find("cluster support disabled") == std::string::npos;
  if (id.text == unconfirmed_id_) unconfirmed_id_.clear();
  if (!unconfirmed_id_.empty() && (!IsErrorReply(id) || !offers_view_)) {
    SetOtherServer();
    return;
  }
  report_.contact = sim::Contact::kAnswered;
  report_.error.clear();
  report_.info = sim::ReadInfoReply(replies[1]);
  if (!skipped.cluster_info) {
    report_.cluster_info = sim::ReadInfoReply(replies[3]);
    forbidden_.cluster_info = replies[3].text.starts_with("NOPERM");
  }
  if (!skipped.slot_migrations) {
    report_.migrates_slots = sim::HasUnfinishedMigration(replies.back());
    forbidden_.slot_migrations = replies.back().text.starts_with("NOPERM");
  }
  // Every refused command would be an entry in the node's ACL log.
  if (!IsErrorReply(replies[2])) ReadOptions();
  if (report_.info.empty()) {
    ReadHello();
  } else {
    ReadConfigChanges();
  }
  if (!skipped.acl_dry_run) ReadReplicationPermission();
  if (!skipped.acl_get_user) ReadReplicationUser();
}

// Every user may send HELLO, and without arguments it changes nothing.
void NodeProbe::ReadHello() {
  std::vector<resp::Reply> replies;
  if (!session_->Call({{"HELLO"}}, &replies)) report_.hello = sim::ReadHelloReply(replies[0]);
}

void NodeProbe::ReadConfigChanges() {
  std::vector<resp::Reply> replies;
  if (session_->Call({{"INFO", "commandstats"}}, &replies)) return;
  sim::ServerFields calls = sim::ReadInfoReply(replies[0]);
  for (const char* field : {"cmdstat_config|set", "cmdstat_config|rewrite"})
    report_.info.insert(calls.extract(field));
}

void NodeProbe::ReadOptions() {
  // Patterns would miss hidden options, and servers before 7.0 take one name per command.
  std::vector<net::Command> commands;
  for (const std::string_view name : sim::WantedConfigNames()) {
    commands.push_back({"CONFIG", "GET", std::string(name)});
  }
  commands.push_back({"CONFIG", "GET", "masterauth"});
  std::vector<resp::Reply> replies;
  if (const std::optional<NodeFailure> failure = session_->Call(commands, &replies)) {
    report_.error = failure->text;
    return;
  }
  for (const resp::Reply& reply : replies) sim::AddConfigReply(reply, &report_.config);
  DigestSecrets();
}

// Takes the password out of the report.
void NodeProbe::DigestSecrets() {
  const auto primary_auth = report_.config.extract("masterauth");
  if (!primary_auth) return;
  report_.lacks_primary_auth = session_->needs_password() && primary_auth.mapped().empty();
  login_ = {std::string(sim::FieldText(report_.config, "masteruser")),
            PasswordDigest(primary_auth.mapped())};
  login_rules_ = {.needs_password = session_->needs_password(), .user = login_->acl_user()};
  if (const std::string_view password = session_->PasswordOf(login_rules_.user);
      !password.empty()) {
    login_rules_.digests.insert(PasswordDigest(password));
  }
}

void NodeProbe::ReadReplicationUser() {
  if (!login_ || (login_->digest.empty() && !session_->needs_password())) return;
  std::vector<resp::Reply> replies;
  if (session_->Call({{"ACL", "GETUSER", login_rules_.user}}, &replies)) return;
  forbidden_.acl_get_user = replies[0].text.starts_with("NOPERM");
  login_rules_.ReadAclUser(replies[0]);
}

void NodeProbe::ReadReplicationPermission() {
  const auto configured = report_.config.find("masteruser");
  if (configured == report_.config.end()) return;
  const std::string user = configured->second.empty() ? "default" : configured->second;
  const std::vector<net::Command> commands = {{"ACL", "DRYRUN", user, "PSYNC", "?", "-1"},
                                              {"ACL", "DRYRUN", user, "REPLCONF", "ACK", "0"}};
  std::vector<resp::Reply> replies;
  if (session_->Call(commands, &replies)) return;
  forbidden_.acl_dry_run = replies[0].text.starts_with("NOPERM");
  report_.permits_replication = sim::ReadDryRunReply(replies[0]);
  report_.denies_replconf = sim::ReadDryRunReply(replies[1]) == false;
}

void NodeProbe::ReadView() {
  std::vector<resp::Reply> replies;
  if (session_->Call({{"CLUSTER", "NODES"}}, &replies) || IsErrorReply(replies[0])) return;
  // A live reply needs none of the costly search for node lines in ParseNodeView().
  std::vector<NumberedLine> lines;
  for (const absl::string_view line : absl::StrSplit(replies[0].text, '\n', absl::SkipEmpty())) {
    lines.push_back({lines.size() + 1, std::string(line)});
  }
  auto view = ParseNodesLines(lines, NodesGrammar::kView, "");
  if (!view.ok() || view->nodes.empty()) return;
  const size_t myself = view->myself();
  if (!unconfirmed_id_.empty() && myself < view->nodes.size() &&
      view->nodes[myself].name.view() != unconfirmed_id_) {
    SetOtherServer();
  }
  report_.view = std::make_shared<const NodesConf>(*std::move(view));
}

void NodeProbe::ReadWriteRate() {
  constexpr std::chrono::seconds kSampleTime(1);
  // The offset follows the writes only with a backlog, and on a replica only while its link is up.
  if (sim::FieldText(report_.info, "repl_backlog_active") != "1" ||
      sim::FieldText(report_.info, "master_link_status") == "down") {
    return;
  }
  std::this_thread::sleep_until(sampled_at_ + kSampleTime);
  std::vector<resp::Reply> replies;
  if (session_->Call({{"INFO", "replication"}}, &replies)) return;
  const auto elapsed = std::chrono::duration_cast<std::chrono::microseconds>(
      std::chrono::steady_clock::now() - sampled_at_);
  report_.write_bytes_per_s =
      sim::WriteRateBetween(report_.info, sim::ReadInfoReply(replies[0]), Micros(elapsed.count()));
}

}  // namespace gossamer::tool
