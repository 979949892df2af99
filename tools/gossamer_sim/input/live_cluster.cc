#include "tools/gossamer_sim/input/live_cluster.h"

#include <sys/resource.h>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <csignal>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <system_error>
#include <thread>
#include <utility>
#include <vector>

#include "core/bus/types.h"
#include "core/cluster/text/ip_literal.h"
#include "sim/inventory/describe/cluster_address.h"
#include "sim/scenario/types/diagnostics.h"
#include "tools/gossamer_sim/input/connection_advice.h"
#include "tools/gossamer_sim/input/contents_reader.h"
#include "tools/gossamer_sim/input/live_topology.h"
#include "tools/gossamer_sim/input/node_probe.h"
#include "tools/gossamer_sim/input/password.h"
#include "tools/gossamer_sim/run/run_pool.h"

namespace gossamer::tool {
namespace {

constexpr Duration kSeedTimeout = Seconds(4);
constexpr Duration kPeerTimeout = Seconds(2);
// Nodes whose turn in a round has not come by then are skipped.
constexpr std::chrono::seconds kRoundTime(5);
// The first round waits for silent nodes. This stays well below the usual 1024 open files.
constexpr size_t kFirstRoundThreads = 400;
// Later rounds ask only nodes that have answered, and are limited by parsing.
constexpr size_t kLaterRoundThreads = 64;
// All views together grow with the square of the number of nodes.
constexpr size_t kMaxViewLines = 200'000;

class IgnoredSigpipe {
 public:
  IgnoredSigpipe() : previous_(std::signal(SIGPIPE, SIG_IGN)) {}
  IgnoredSigpipe(const IgnoredSigpipe&) = delete;
  IgnoredSigpipe& operator=(const IgnoredSigpipe&) = delete;
  ~IgnoredSigpipe() { std::signal(SIGPIPE, previous_); }

 private:
  void (*previous_)(int);
};

// Returns how many connections can stay open between rounds.
size_t SpareDescriptors() {
  constexpr size_t kReserved = 2 * kFirstRoundThreads;  // name lookups need sockets too
  rlimit limit = {};
  if (getrlimit(RLIMIT_NOFILE, &limit) != 0 || limit.rlim_cur < kReserved) return 0;
  return limit.rlim_cur - kReserved;
}

struct SurveyPeer {
  const NodesConfNode* node = nullptr;
  NodeProbe probe;
  bool stays_connected = false;
};

void RunSurveyRound(const std::vector<SurveyPeer*>& peers, size_t max_threads,
                    const std::function<void(SurveyPeer&)>& step) {
  const auto deadline = std::chrono::steady_clock::now() + kRoundTime;
  std::atomic<size_t> next = 0;
  const auto work = [&] {
    for (size_t i = next++; i < peers.size(); i = next++) {
      if (std::chrono::steady_clock::now() >= deadline || Interrupted()) return;
      step(*peers[i]);
      if (!peers[i]->stays_connected) peers[i]->probe.session().Close();
    }
  };
  std::vector<std::thread> threads;
  threads.reserve(max_threads);
  while (threads.size() < std::min(max_threads, peers.size()) && next < peers.size()) {
    try {
      threads.emplace_back(work);
    } catch (const std::system_error&) {
      break;  // The threads that exist, and this one, do the work.
    }
  }
  work();
  for (std::thread& thread : threads) thread.join();
}

bool SameClusterState(const sim::NodeReport& a, const sim::NodeReport& b) {
  constexpr std::string_view kNames[] = {
      "cluster_state",       "cluster_slots_assigned", "cluster_slots_pfail",  "cluster_slots_fail",
      "cluster_known_nodes", "cluster_size",           "cluster_current_epoch"};
  return std::ranges::all_of(kNames, [&](std::string_view name) {
    return sim::FieldText(a.cluster_info, name) == sim::FieldText(b.cluster_info, name);
  });
}

class ClusterSurvey {
 public:
  ClusterSurvey(const ClusterArguments& arguments, std::optional<std::string> password,
                const net::TlsContext* tls, sim::ClusterSources* sources)
      : arguments_(arguments), password_(std::move(password)), tls_(tls), sources_(*sources) {}

  std::optional<NodeFailure> Run(ReadDepth depth) {
    const std::string& sni = arguments_.connection.server_name;
    // The seed is always asked at this address, since its own may be out of reach.
    NodeProbe seed(
        "", NewSession({arguments_.host, arguments_.port, sni.empty() ? arguments_.host : sni},
                       /*trusted=*/true, kSeedTimeout));
    if (auto failure = ReadLiveTopology(&seed.session(), &topology_, &sources_)) return failure;
    seed.ReadState(/*skipped=*/{});
    // Every refused command would be an entry in a node's ACL log.
    const ForbiddenCommands forbidden = seed.forbidden();
    NoteUnread(forbidden);
    const std::vector<SurveyPeer*> peers = ListPeers();
    RunSurveyRound(peers, kFirstRoundThreads,
                   [&](SurveyPeer& peer) { peer.probe.ReadState(forbidden); });
    ReadViews(peers, &seed.report());
    if (depth == ReadDepth::kContents) ReadContents(peers, &seed);
    if (!arguments_.write_bytes_per_s) {
      seed.ReadWriteRate();
      RunSurveyRound(peers, kLaterRoundThreads,
                     [](SurveyPeer& peer) { peer.probe.ReadWriteRate(); });
    }
    FindSeedAddress();
    TryAnnouncedAddress(&seed.report());
    MarkTakenAddresses();
    CompareLogins(&seed);
    StoreReports(seed.report());
    if (depth == ReadDepth::kContents && topology_.has_cluster_nodes) MarkMovingSlots(&seed);
    return std::nullopt;
  }

 private:
  void NoteUnread(ForbiddenCommands forbidden) {
    std::vector<std::string>& unread = sources_.unread;
    if (forbidden.cluster_info) unread.emplace_back("CLUSTER INFO (the user lacks +cluster|info)");
    if (forbidden.slot_migrations) {
      unread.emplace_back("atomic slot migrations (the user lacks +cluster|getslotmigrations)");
    }
    if (forbidden.acl_dry_run) {
      unread.emplace_back("the permission to replicate (the user lacks +acl|dryrun)");
    }
  }

  std::unique_ptr<NodeSession> NewSession(net::Endpoint endpoint, bool trusted,
                                          Duration timeout) const {
    return std::make_unique<NodeSession>(
        std::move(endpoint), Credentials{arguments_.connection.user, password_, !trusted}, tls_,
        timeout);
  }

  net::Endpoint EndpointOf(const NodesConfNode& node) const {
    net::Endpoint endpoint{std::string(node.address.endpoint.ip.view()), node.address.endpoint.port,
                           arguments_.connection.server_name};
    std::string hostname = node.address.hostname;
    if (!CanonicalIp(endpoint.host)) {
      if (hostname.empty()) hostname = endpoint.host;
      endpoint.host = hostname;
    }
    if (endpoint.tls_name.empty()) endpoint.tls_name = hostname;
    if (endpoint.tls_name.empty()) {
      endpoint.tls_name = CanonicalIp(arguments_.host) ? endpoint.host : arguments_.host;
    }
    return endpoint;
  }

  // Fills peers_. Nodes that are likely to be silent come last, so that they delay no others.
  std::vector<SurveyPeer*> ListPeers() {
    const size_t spare = SpareDescriptors();
    for (const NodesConfNode& node : topology_.view.nodes) {
      const std::string id = node.name.str();
      if (id == topology_.seed_id) seed_node_ = &node;
      if (&node == seed_node_ || (node.flags & (flag::kHandshake | flag::kNoAddr)) != 0) continue;
      net::Endpoint endpoint = EndpointOf(node);
      if (endpoint.host.empty() || endpoint.port == 0) {
        sources_.reports[id].error = "it has no address to connect to";
        continue;
      }
      // The address of a failed node may belong to somebody else by now.
      auto session = NewSession(std::move(endpoint), (node.flags & flag::kFail) == 0, kPeerTimeout);
      peers_.push_back(
          {&node, NodeProbe(sources_.placeholder_ids.contains(id) ? "" : id, std::move(session)),
           peers_.size() < spare});
    }
    std::vector<SurveyPeer*> order;
    order.reserve(peers_.size());
    for (SurveyPeer& peer : peers_) order.push_back(&peer);
    std::stable_partition(order.begin(), order.end(), [](const SurveyPeer* peer) {
      return (peer->node->flags & (flag::kFail | flag::kPfail)) == 0;
    });
    return order;
  }

  void ReadViews(std::vector<SurveyPeer*> peers, sim::NodeReport* seed) {
    if (!topology_.has_cluster_nodes) {
      sources_.unread.emplace_back("the nodes' own views (CLUSTER NODES is not available)");
      return;
    }
    seed->view = std::make_shared<const NodesConf>(topology_.view);
    std::erase_if(peers, [](const SurveyPeer* peer) { return !peer->probe.offers_view(); });
    const size_t offered = peers.size();
    // Only a primary's own view shows its open slots.
    std::stable_partition(peers.begin(), peers.end(), [](const SurveyPeer* peer) {
      return (peer->node->flags & flag::kPrimary) != 0;
    });
    std::stable_partition(peers.begin(), peers.end(), [&](SurveyPeer* peer) {
      return !SameClusterState(peer->probe.report(), *seed);
    });
    const size_t nodes = topology_.view.nodes.size();
    if (offered > 0) peers.resize(std::min(offered, kMaxViewLines / nodes - 1));
    RunSurveyRound(peers, kLaterRoundThreads, [](SurveyPeer& peer) { peer.probe.ReadView(); });
    std::erase_if(peers, [](SurveyPeer* peer) { return peer->probe.report().view == nullptr; });
    if (peers.size() == offered) return;
    sources_.unread.push_back("the views of " + std::to_string(offered - peers.size()) + " of " +
                              std::to_string(nodes) + " nodes");
  }

  // Returns the slots of the node's shard, in its own view if that was read.
  SlotSet SlotsOfShard(const NodesConfNode& node, const sim::NodeReport& report) const {
    const std::vector<NodesConfNode>& lines = (report.view ? *report.view : topology_.view).nodes;
    auto line = std::ranges::find(lines, node.name, &NodesConfNode::name);
    // The bound ends a cycle of replicas.
    for (int hops = 0; hops < 4 && line != lines.end() && line->replicaof; ++hops)
      line = std::ranges::find(lines, *line->replicaof, &NodesConfNode::name);
    SlotSet slots;
    if (line == lines.end()) return slots;
    for (const SlotRange range : line->slots) slots.SetRange(range);
    return slots;
  }

  bool MayAdminister(NodeProbe* seed) const {
    const std::string& user = arguments_.connection.user;
    if (user.empty()) return true;
    std::vector<resp::Reply> replies;
    return !seed->forbidden().acl_dry_run &&
           !seed->session().Call({{"ACL", "DRYRUN", user, "CLUSTER", "FAILOVER"}}, &replies) &&
           sim::ReadDryRunReply(replies[0]) != false;
  }

  void ReadContents(const std::vector<SurveyPeer*>& peers, NodeProbe* seed) {
    ContentsReader reader;
    const auto read = [&](const NodesConfNode* node, NodeProbe* probe) {
      sim::NodeReport& report = probe->report();
      if (node == nullptr || !probe->answered() || report.info.empty()) return;
      reader.ReadDefinitions(&probe->session(), &report);
      // A replica that is in sync is compared with its primary instead.
      if (sim::FieldText(report.info, "master_link_status") != "up")
        reader.CountForeignKeys(SlotsOfShard(*node, report), &probe->session(), &report);
    };
    read(seed_node_, seed);
    RunSurveyRound(peers, kLaterRoundThreads,
                   [&](SurveyPeer& peer) { read(peer.node, &peer.probe); });
    sources_.missing_permissions = reader.MissingPermissions();
    sources_.restricted_user = !sources_.missing_permissions.empty() || !MayAdminister(seed);
  }

  // Views and key counts are read at different times, which a resharding would turn into conflicts.
  void MarkMovingSlots(NodeProbe* seed) {
    seed->ReadView();
    std::map<NodeName, const NodesConfNode*> earlier;
    for (const NodesConfNode& node : topology_.view.nodes) earlier[node.name] = &node;
    for (const NodesConfNode& node : seed->report().view->nodes) {
      const NodesConfNode* const before = earlier[node.name];
      if (before != nullptr && !before->replicaof && !node.replicaof && before->slots != node.slots)
        sources_.reports[node.name.str()].migrates_slots = true;
    }
  }

  void FindSeedAddress() {
    if (seed_node_ == nullptr) return;
    for (SurveyPeer& peer : peers_) {
      const NodesConf* view = peer.probe.report().view.get();
      if (view == nullptr || !peer.probe.answered()) continue;
      const auto seed = std::ranges::find(view->nodes, seed_node_->name, &NodesConfNode::name);
      if (seed == view->nodes.end() || !seed->connected ||
          (seed->flags & (flag::kFail | flag::kPfail)) != 0) {
        continue;
      }
      const std::string_view ip = seed->address.endpoint.ip.view();
      // Where the others disagree, as on a machine with several addresses, the node's own counts.
      const bool confirms = ip == seed_node_->address.endpoint.ip.view();
      if (CanonicalIp(ip) && (sources_.own_ip.empty() || confirms)) sources_.own_ip = ip;
    }
  }

  // Clients are redirected to the address that the seed announces, not to the one that was given.
  void TryAnnouncedAddress(sim::NodeReport* seed) const {
    // Behind a port-forward, no announced address can be reached.
    const auto answered = [](const SurveyPeer& peer) { return peer.probe.answered(); };
    if (seed_node_ == nullptr || std::ranges::none_of(peers_, answered)) return;
    net::Endpoint endpoint = EndpointOf(*seed_node_);
    if (!sources_.own_ip.empty()) endpoint.host = sources_.own_ip;
    const bool tried = endpoint.host == arguments_.host && endpoint.port == arguments_.port;
    if (tried || endpoint.host.empty() || endpoint.port == 0) return;
    std::vector<resp::Reply> replies;
    const auto session = NewSession(std::move(endpoint), /*trusted=*/false, kPeerTimeout);
    const std::optional<NodeFailure> failure = session->Call({{"PING"}}, &replies);
    if (failure && failure->contact != sim::Contact::kDenied) seed->contact = failure->contact;
  }

  // A failed node gets no password, so only the node that took its address can show that it is
  // gone.
  void MarkTakenAddresses() {
    const auto address = [&](const NodesConfNode& node) {
      return std::pair(EndpointOf(node).host, node.address.endpoint.port);
    };
    std::set<std::pair<std::string, uint16_t>> taken;
    if (seed_node_ != nullptr) taken.insert(address(*seed_node_));
    for (const SurveyPeer& peer : peers_) {
      if (peer.probe.answered()) taken.insert(address(*peer.node));
    }
    for (SurveyPeer& peer : peers_) {
      if (peer.probe.report().contact == sim::Contact::kDenied &&
          taken.contains(address(*peer.node))) {
        peer.probe.SetOtherServer();
      }
    }
  }

  // Failovers and advice can make any node the replica of any other.
  void CompareLogins(NodeProbe* seed) {
    std::vector<NodeProbe*> probes = {seed};
    for (SurveyPeer& peer : peers_) probes.push_back(&peer.probe);
    std::erase_if(probes, [](const NodeProbe* probe) { return !probe->login(); });
    std::set<LoginRules> rules;
    for (const NodeProbe* probe : probes) rules.insert(probe->login_rules());
    bool all_known = true;
    for (NodeProbe* probe : probes) {
      probe->report().primary_auth_accepted = AllAccept(rules, *probe->login());
      all_known &= probe->report().primary_auth_accepted.has_value();
    }
    if (all_known) return;
    sources_.unread.push_back(
        std::string("whether primaryauth is accepted") +
        (seed->forbidden().acl_get_user ? " (the user lacks +acl|getuser)" : ""));
  }

  void StoreReports(sim::NodeReport seed) {
    if (seed_node_ != nullptr) {
      sources_.reports[topology_.seed_id] = std::move(seed);
    } else {
      sources_.anonymous_reports.push_back(std::move(seed));
    }
    for (SurveyPeer& peer : peers_) {
      sources_.reports[peer.node->name.str()] = std::move(peer.probe.report());
    }
  }

  const ClusterArguments& arguments_;
  const std::optional<std::string> password_;
  const net::TlsContext* const tls_;  // null without TLS
  sim::ClusterSources& sources_;
  LiveTopology topology_;
  const NodesConfNode* seed_node_ = nullptr;  // in topology_; null if unknown
  std::vector<SurveyPeer> peers_;
};

}  // namespace

ExitCode ReadLiveCluster(const ClusterArguments& arguments, ReadDepth depth,
                         sim::ClusterSources* sources) {
  sources->name = sim::HostAndPort(arguments.host, arguments.port);
  std::optional<net::TlsContext> tls;
  if (arguments.connection.tls) {
    auto loaded = net::TlsContext::Load({.ca_file = arguments.connection.ca_file,
                                         .ca_directory = arguments.connection.ca_directory,
                                         .certificate_file = arguments.connection.certificate_file,
                                         .key_file = arguments.connection.key_file,
                                         .insecure = arguments.connection.insecure,
                                         .may_ask_passphrase = true});
    if (!loaded) return Fail(ExitCode::kUsage, Explain(loaded.error()));
    tls = *std::move(loaded);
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
  sources->used_password = password.has_value();
  const IgnoredSigpipe ignored_sigpipe;
  const std::optional<NodeFailure> failure =
      ClusterSurvey(arguments, std::move(password), tls ? &*tls : nullptr, sources).Run(depth);
  if (Interrupted()) return ExitCode::kInterrupted;
  if (!failure) return ExitCode::kPass;
  return Fail(failure->code, sim::Printable(sources->name + ": " + failure->text));
}

}  // namespace gossamer::tool
