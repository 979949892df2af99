#include "tools/gossamer_sim/input/live_cluster.h"

#include <algorithm>
#include <atomic>
#include <chrono>
#include <csignal>
#include <mutex>
#include <optional>
#include <system_error>
#include <thread>
#include <utility>

#include "absl/strings/str_replace.h"
#include "core/base/strings.h"
#include "core/cluster/text/ip_literal.h"
#include "sim/scenario/layout/cluster_address.h"
#include "sim/scenario/layout/layout.h"
#include "sim/scenario/layout/node_labels.h"
#include "sim/scenario/types/diagnostics.h"
#include "tools/gossamer_sim/input/node_connection.h"
#include "tools/gossamer_sim/input/password.h"
#include "tools/gossamer_sim/run/run_pool.h"

namespace gossamer::tool {
namespace {

using SurveyClock = std::chrono::steady_clock;

constexpr std::chrono::seconds kSeedTimeout(4);
constexpr std::chrono::seconds kPeerTimeout(2);
constexpr std::chrono::seconds kWriteSampleTime(1);
// Nodes whose turn has not come by then are not asked.
constexpr std::chrono::seconds kSurveyTime(5);
// This stays well below the usual limit of 1024 open files.
constexpr size_t kMaxConnections = 400;
// So many other nodes are asked for the address of the first one.
constexpr int kMaxSecondOpinions = 3;

class IgnoredSigpipe {
 public:
  IgnoredSigpipe() : previous_(std::signal(SIGPIPE, SIG_IGN)) {}
  IgnoredSigpipe(const IgnoredSigpipe&) = delete;
  IgnoredSigpipe& operator=(const IgnoredSigpipe&) = delete;
  ~IgnoredSigpipe() { std::signal(SIGPIPE, previous_); }

 private:
  void (*previous_)(int);
};

bool IsErrorReply(const resp::Reply& reply) { return reply.kind == resp::Reply::Kind::kError; }

struct NodeFailure {
  ExitCode code = ExitCode::kEnvironment;
  std::string text;
};

class ClusterSurvey {
 public:
  ClusterSurvey(const ClusterArguments& arguments, std::optional<std::string> password,
                const TlsContext& tls, sim::ClusterSources* sources)
      : arguments_(arguments), password_(std::move(password)), tls_(tls), sources_(*sources) {}

  std::optional<NodeFailure> Run() {
    if (std::optional<NodeFailure> failure = ReadTopology()) return failure;
    auto layout = sim::ParseLayout(sources_.nodes, "CLUSTER NODES");
    if (!layout.ok()) {
      return NodeFailure{ExitCode::kUsage, std::string(ToStd(layout.status().message()))};
    }
    layout_ = *std::move(layout);
    AskAllNodes();
    return std::nullopt;
  }

 private:
  // Returns an error reply for a message. Servers quote the arguments of a command they reject.
  std::string ReplyText(const resp::Reply& reply) const {
    constexpr size_t kLongestText = 120;
    std::string text = reply.text;
    if (password_ && !password_->empty()) text = absl::StrReplaceAll(text, {{*password_, "***"}});
    return "'" + sim::Printable(text.substr(0, kLongestText)) + "'";
  }

  std::optional<NodeFailure> LogIn(const NodeEndpoint& endpoint, NodeConnection* node) const {
    std::vector<resp::Reply> replies;
    // The password is sent only to something that has answered in RESP.
    if (!node->Open(endpoint, tls_) || !node->Call({{"PING"}}, &replies)) {
      return NodeFailure{ExitCode::kEnvironment, node->error()};
    }
    const bool needs_password = replies[0].text.starts_with("NOAUTH");
    if (IsErrorReply(replies[0]) &&
        (replies[0].text.starts_with("DENIED") || replies[0].text.starts_with("ERR max number"))) {
      return NodeFailure{ExitCode::kEnvironment, "it refuses clients: " + ReplyText(replies[0])};
    }
    if (!password_) {
      if (!needs_password) return std::nullopt;
      return NodeFailure{
          ExitCode::kUsage,
          "it needs a password; give it in VALKEYCLI_AUTH, with --askpass or with -a"};
    }
    const std::string& user = arguments_.connection.user;
    const RespCommand auth =
        user.empty() ? RespCommand{"AUTH", *password_} : RespCommand{"AUTH", user, *password_};
    if (!node->Call({auth}, &replies)) return NodeFailure{ExitCode::kEnvironment, node->error()};
    // The environment may hold the password of another cluster.
    if (!IsErrorReply(replies[0]) || (!needs_password && user.empty())) return std::nullopt;
    return NodeFailure{ExitCode::kUsage, user.empty()
                                             ? "wrong password; an ACL user also needs --user"
                                             : "wrong password for user " + Quoted(user) +
                                                   ", or that user is unknown or disabled"};
  }

  std::optional<NodeFailure> ReadTopology() {
    const std::string& sni = arguments_.connection.server_name;
    const NodeEndpoint endpoint{arguments_.host, arguments_.port,
                                sni.empty() ? arguments_.host : sni};
    if (std::optional<NodeFailure> failure = LogIn(endpoint, &seed_)) return failure;
    std::vector<resp::Reply> replies;
    if (!seed_.Call({{"INFO", "server"}, {"CLUSTER", "NODES"}}, &replies)) {
      return NodeFailure{ExitCode::kEnvironment, seed_.error()};
    }
    if (replies[1].kind == resp::Reply::Kind::kBulk) {
      sources_.nodes = std::move(replies[1].text);
      return std::nullopt;
    }
    const sim::ServerFields info = sim::ReadInfoReply(replies[0]);
    std::string_view mode = sim::FieldText(info, "server_mode");
    if (mode.empty()) mode = sim::FieldText(info, "redis_mode");
    const std::string& error = replies[1].text;
    if (mode == "sentinel") {
      return NodeFailure{ExitCode::kUsage, "it is a Sentinel; expected a node in cluster mode"};
    }
    if (mode == "standalone" || error.find("cluster support disabled") != std::string::npos) {
      return NodeFailure{ExitCode::kUsage,
                         "it is a standalone server; expected a node with cluster-enabled yes"};
    }
    if (error.starts_with("NOPERM")) {
      return NodeFailure{ExitCode::kUsage,
                         "the user may not run CLUSTER NODES; expected the permissions "
                         "+cluster|nodes +cluster|myid +cluster|shards +info +config|get"};
    }
    return NodeFailure{ExitCode::kEnvironment,
                       "CLUSTER NODES answered " + ReplyText(replies[1]) + "; expected its nodes"};
  }

  NodeEndpoint EndpointOf(const NodesConfNode& node) const {
    const std::string& hostname = node.address.hostname;
    NodeEndpoint endpoint{std::string(node.address.endpoint.ip.view()), node.address.endpoint.port,
                          arguments_.connection.server_name};
    if (sim::HasSpareIp(node) && !hostname.empty()) endpoint.host = hostname;
    if (endpoint.tls_name.empty()) endpoint.tls_name = hostname;
    if (endpoint.tls_name.empty()) {
      endpoint.tls_name = CanonicalIp(arguments_.host) ? endpoint.host : arguments_.host;
    }
    return endpoint;
  }

  // Reads INFO and the options. Returns false if the connection fails.
  bool ReadReport(NodeConnection* node, sim::NodeReport* report) const {
    std::vector<resp::Reply> replies;
    if (!node->Call({{"INFO"}, {"CONFIG", "GET", "cluster-node-timeout"}}, &replies)) return false;
    const SurveyClock::time_point first_sample = SurveyClock::now();
    report->info = sim::ReadInfoReply(replies[0]);
    // Every refused command would be an entry in the node's ACL log.
    if (!IsErrorReply(replies[1])) {
      // Patterns would miss hidden options, and servers before 7.0 take one name per command.
      std::vector<RespCommand> commands;
      for (const std::string_view name : sim::WantedConfigNames()) {
        commands.push_back({"CONFIG", "GET", std::string(name)});
      }
      if (!node->Call(commands, &replies)) return false;
      for (const resp::Reply& reply : replies) sim::AddConfigReply(reply, &report->config);
    }
    // Without a backlog the offset does not follow the writes.
    if (arguments_.write_bytes_per_s ||
        sim::FieldText(report->info, "repl_backlog_active") != "1") {
      return true;
    }
    std::this_thread::sleep_until(first_sample + kWriteSampleTime);
    if (!node->Call({{"INFO", "replication"}}, &replies)) return true;
    const auto elapsed =
        std::chrono::duration_cast<std::chrono::microseconds>(SurveyClock::now() - first_sample);
    report->write_bytes_per_s = sim::WriteRateBetween(report->info, sim::ReadInfoReply(replies[0]),
                                                      Micros(elapsed.count()));
    return true;
  }

  // The first connection is used again, since the node's own address may be out of reach.
  sim::NodeReport AskSeed() {
    sim::NodeReport report;
    if (!ReadReport(&seed_, &report)) report.error = seed_.error();
    std::vector<resp::Reply> replies;
    if (seed_.error().empty() && seed_.Call({{"CLUSTER", "SHARDS"}}, &replies)) {
      sources_.shard_zones = sim::ReadShardZones(replies[0]);
    }
    return report;
  }

  void AskForSeedAddress(NodeConnection* node) {
    const size_t myself = layout_.myself();
    if (myself == layout_.nodes.size() || second_opinions_++ >= kMaxSecondOpinions) return;
    std::vector<resp::Reply> replies;
    if (!node->Call({{"CLUSTER", "NODES"}}, &replies)) return;
    const auto view = sim::ParseLayout(replies[0].text, "");
    if (!view.ok()) return;
    const auto seed =
        std::ranges::find(view->nodes, layout_.nodes[myself].name, &NodesConfNode::name);
    if (seed == view->nodes.end() || !seed->connected || !sim::IsUp(*seed)) return;
    if (sim::HasSpareIp(*seed)) return;
    const std::lock_guard<std::mutex> lock(own_ip_mutex_);
    // Where the others disagree, as on a machine with several addresses, the node's own word
    // counts.
    if (sources_.own_ip == layout_.nodes[myself].address.endpoint.ip.view()) return;
    sources_.own_ip = seed->address.endpoint.ip.view();
  }

  sim::NodeReport AskPeer(const NodesConfNode& peer) {
    sim::NodeReport report;
    NodeConnection node(kPeerTimeout);
    std::vector<resp::Reply> replies;
    if (sim::HasSpareIp(peer) && peer.address.hostname.empty()) {
      report.error = "it has no address to connect to";
    } else if (const std::optional<NodeFailure> failure = LogIn(EndpointOf(peer), &node)) {
      report.error = failure->text.substr(0, failure->text.find("; "));
    } else if (!node.Call({{"CLUSTER", "MYID"}}, &replies)) {
      report.error = node.error();
    } else if (replies[0].text != peer.name.view() && !replies[0].text.starts_with("NOPERM")) {
      // Behind a tunnel, the address can lead to an unrelated server.
      report.error = "another server answers at this address";
    } else if (!ReadReport(&node, &report)) {
      report.error = node.error();
    } else if (node.error().empty()) {
      AskForSeedAddress(&node);
    }
    return report;
  }

  void AskAllNodes() {
    std::vector<size_t> peers;
    for (size_t line = 0; line < layout_.nodes.size(); ++line) {
      // The address of a failed node may belong to somebody else by now.
      if (line != layout_.myself() && sim::IsUp(layout_.nodes[line])) peers.push_back(line);
    }
    std::vector<sim::NodeReport> reports(peers.size());
    const SurveyClock::time_point deadline = SurveyClock::now() + kSurveyTime;
    std::atomic<size_t> next = 0;
    const auto work = [&] {
      for (size_t i = next++; i < peers.size(); i = next++) {
        if (SurveyClock::now() < deadline && !Interrupted()) {
          reports[i] = AskPeer(layout_.nodes[peers[i]]);
        } else {
          reports[i].error = "not asked in time";
        }
      }
    };
    std::vector<std::thread> threads;
    threads.reserve(kMaxConnections);
    try {
      while (threads.size() < std::min(peers.size(), kMaxConnections)) threads.emplace_back(work);
    } catch (const std::system_error&) {
      // The threads that exist, and this one, do the work.
    }
    if (layout_.myself() < layout_.nodes.size()) {
      sources_.reports[layout_.nodes[layout_.myself()].name.str()] = AskSeed();
    }
    work();
    for (std::thread& thread : threads) thread.join();
    for (size_t i = 0; i < peers.size(); ++i) {
      sources_.reports[layout_.nodes[peers[i]].name.str()] = std::move(reports[i]);
    }
  }

  const ClusterArguments& arguments_;
  const std::optional<std::string> password_;
  const TlsContext& tls_;
  sim::ClusterSources& sources_;
  NodeConnection seed_{kSeedTimeout};  // to the node on the command line
  NodesConf layout_;
  std::atomic<int> second_opinions_ = 0;
  std::mutex own_ip_mutex_;  // guards sources_.own_ip
};

}  // namespace

ExitCode ReadLiveCluster(const ClusterArguments& arguments, sim::ClusterSources* sources) {
  sources->name = sim::HostAndPort(arguments.host, arguments.port);
  TlsContext tls;
  if (arguments.connection.tls) {
    const std::string error = tls.Load(arguments.connection);
    if (!error.empty()) return Fail(ExitCode::kUsage, error);
  }
  std::optional<std::string> password = FindPassword(arguments.connection);
  if (Interrupted()) return ExitCode::kInterrupted;
  if (!password && arguments.connection.ask_password) {
    return Fail(ExitCode::kUsage, "--askpass: standard input ended; expected a password");
  }
  if (!password && !arguments.connection.user.empty()) {
    return Fail(ExitCode::kUsage,
                "--user needs a password; give it in VALKEYCLI_AUTH, with --askpass or with -a");
  }
  const IgnoredSigpipe ignored_sigpipe;
  const std::optional<NodeFailure> failure =
      ClusterSurvey(arguments, std::move(password), tls, sources).Run();
  if (Interrupted()) return ExitCode::kInterrupted;
  if (!failure) return ExitCode::kPass;
  return Fail(failure->code, sim::Printable(sources->name + ": " + failure->text));
}

}  // namespace gossamer::tool
