#include "sim/model/timeline/reconciliation.h"

#include <algorithm>
#include <map>
#include <string>
#include <utility>

#include "core/reconcile/step_run.h"
#include "sim/clients/operators.h"
#include "sim/model/timeline/node_actions.h"

namespace gossamer::sim {
namespace {

constexpr Duration kReconcilePoll = Millis(10);
constexpr Duration kQueryTimeout = Seconds(3);
// The agents have finished when all of them have been idle through a whole round.
constexpr Duration kAgentsIdleTime = Millis(1500);

reconcile::Address PodAddress(const HostAccess& cluster, NodeIndex node) {
  return {cluster.HostOf(node).options.announce_hostname, (*cluster.view().nodes)[node.value].port};
}

reconcile::Wanted WantedBy(const Incident& incident, const HostAccess& cluster) {
  const std::string& mode = incident.item->mode;
  reconcile::Wanted wanted;
  wanted.accepts_loss = mode == "recover";
  wanted.goal = mode == "retire"                         ? reconcile::Goal::kRetire
                : mode == "apply" || wanted.accepts_loss ? reconcile::Goal::kApply
                                                         : reconcile::Goal::kHeal;
  // A node that has lost its volume meanwhile is unknown to the cluster.
  wanted.skips_unknown_nodes = true;
  wanted.rebalances = wanted.atomic_migration = true;
  wanted.recreates_lost_shards = mode == "recreate";
  wanted.linger = Seconds(1);
  std::map<int64_t, reconcile::Shard> shards;
  for (const NodeInfo& info : *cluster.view().nodes) {
    if (!info.present) continue;
    const bool is_target = std::ranges::count(incident.victims, info.index) > 0;
    const reconcile::Address address = PodAddress(cluster, info.index);
    if (wanted.goal != reconcile::Goal::kRetire) {
      if (is_target) shards[info.shard].push_back(address);
    } else if (is_target) {
      wanted.leaving.push_back(address.Text());
    } else if (!wanted.seed) {
      wanted.seed = address;
    }
  }
  for (auto& [number, shard] : shards) wanted.shards.push_back(std::move(shard));
  return wanted;
}

}  // namespace

// An agent, which shares the network and the fate of its node's machine, or a job outside.
class Reconciliation::Process {
 public:
  Process(reconcile::Wanted wanted, uint32_t machine, const RunContext& run, HostAccess* cluster)
      : wanted_(std::move(wanted)),
        machine_(machine),
        run_(run),
        cluster_(*cluster),
        streams_(cluster->operators()->streams()) {}

  // Returns what is left to do, or an empty string.
  const std::string& missing() const { return missing_; }
  bool failed() const { return failed_; }

  void Continue() {
    if (machine_ != kNoServer && !streams_.servers().host_up(machine_)) {
      missing_ = wanted_.self.Text() + " is down";
      return EndRound({});
    }
    if (cluster_.now() < resume_at_) return;
    for (auto& [address, link] : links_) {
      if (!link.is_open() || link.client->unanswered() == 0) continue;
      if (cluster_.now() < deadline_) return;
      link.client->Close();
    }
    step_ ? ContinueStep(&*step_) : ContinueObservation();
  }

 private:
  struct Link {
    NodeIndex node;
    std::unique_ptr<RespClient> client;
    std::vector<resp::Reply> replies;

    bool is_open() const { return client != nullptr && !client->closed(); }
    void Send(const reconcile::Arguments& arguments) {
      if (!is_open()) return;
      const std::vector<std::string_view> views(arguments.begin(), arguments.end());
      client->Send(views, [this](const resp::Reply* reply) {
        if (reply != nullptr) replies.push_back(*reply);
      });
    }
  };

  void Connect(const reconcile::Address& address, Link* link) {
    for (const NodeInfo& info : *cluster_.view().nodes) {
      const bool has_ip = address == reconcile::Address{info.ip, info.port};
      if (!info.present || (!has_ip && address != PodAddress(cluster_, info.index))) continue;
      link->node = info.index;
      if (SocketPtr socket = streams_.ConnectAtOnce(machine_, info.index.value))
        link->client = std::make_unique<RespClient>(std::move(socket), &streams_);
    }
  }

  void ContinueObservation() {
    const std::vector<reconcile::Arguments> queries = reconcile::Queries(wanted_.assigns_slots());
    for (auto& [address, link] : links_) {
      if (observed_.nodes.contains(address)) continue;
      if (link.replies.size() < queries.size()) link.replies.clear();
      const std::string ip = link.replies.empty() ? "" : cluster_.ContactOf(link.node).ip;
      observed_.nodes.emplace(address, ParseNode(address, ip, std::exchange(link.replies, {})));
    }
    const auto addresses = AddressesToObserve(wanted_, observed_, progress_.memory());
    for (const reconcile::Address& address : addresses) {
      Link& link = links_[address];
      Connect(address, &link);
      for (const reconcile::Arguments& query : queries) link.Send(query);
    }
    deadline_ = cluster_.now() + kQueryTimeout;
    if (addresses.empty()) Decide();
  }

  void Decide() {
    using enum reconcile::Step::Kind;
    reconcile::Step step =
        progress_.Admit(NextStep(wanted_, observed_, progress_.memory()), cluster_.now());
    failed_ = step.kind == kFail;
    missing_ = step.kind == kDone ? WhyNotHealed() : step.text.substr(0, step.text.find('\n'));
    if (step.kind != kSend)
      return EndRound(step.kind == kLinger ? wanted_.linger : progress_.pause());
    if (step.migration) Announce(*step.migration);
    const auto passwords = streams_.servers().passwords();
    step_.emplace(std::move(step.commands), passwords.empty() ? "" : passwords.back());
  }

  std::string WhyNotHealed() const {
    if (machine_ == kNoServer) return "";
    std::string why = WhyNotReady(wanted_, observed_, /*name_is_current=*/true);
    if (why.empty()) {
      for (const auto& [id, entry] : observed_.nodes.at(wanted_.self)->table) {
        if (entry.down || (entry.hostname == wanted_.self.host && entry.silent))
          why = "it knows a node that is down";
      }
    }
    return why.empty() ? why : wanted_.self.Text() + ": " + why;
  }

  void Announce(const reconcile::Migration& migration) {
    const NodeIndex from = links_.at(migration.from).node;
    const NodeIndex to = links_.at(migration.to).node;
    const std::vector<int64_t> slots(migration.slots.begin(), migration.slots.end());
    for (Observer* o : *run_.observers)
      o->OnMigration(cluster_.now(), {from, to, slots, migration.atomic});
    if (!migration.atomic) cluster_.operators()->listener().on_migration(from.value, to.value);
  }

  // Says whether each node of the shard has lost its first disk, or has shown that it has no keys.
  bool HasNoCopy(int64_t shard) const {
    return std::ranges::all_of(*cluster_.view().nodes, [&](const NodeInfo& info) {
      if (!info.present || info.shard != shard) return true;
      const auto seen = observed_.nodes.find(PodAddress(cluster_, info.index));
      if (seen != observed_.nodes.end() && seen->second.ok()) return !seen->second->has_keys;
      return cluster_.ContactOf(info.index).id != info.name.str();
    });
  }

  // The checkers excuse what an operator's commands lose. So they hear only of those that accept a
  // loss, and only if the operator has asked for that or the shard of a cache is indeed empty.
  void Announce(NodeIndex node, const reconcile::Arguments& arguments) {
    const std::string& last = arguments.back();
    if (arguments[0] != "CLUSTER") return;
    if (last == "HARD") return cluster_.Announce(node, Intervention::kRemove);
    const bool recreates =
        last == "ACCEPT-LOSS" || last == "BUMPEPOCH" || arguments[1].ends_with("SLOTSRANGE");
    const bool is_empty_cache =
        wanted_.recreates_lost_shards && HasNoCopy((*cluster_.view().nodes)[node.value].shard);
    if (!recreates || !(wanted_.accepts_loss || is_empty_cache)) return;
    for (Observer* o : *run_.observers) o->OnCommand(cluster_.now(), node, arguments);
  }

  void ContinueStep(reconcile::StepRun* step) {
    if (Link* link = std::exchange(asked_, nullptr)) {
      step->OnReply(link->replies.empty() ? nullptr : &link->replies.front());
      link->replies.clear();
    }
    const std::optional<reconcile::Request> request = step->Next();
    if (!request) {
      if (!step->error().empty()) missing_ += " (" + step->error() + ")";
      return EndRound(progress_.pause());
    }
    delayed_ = request->delay.us > 0 && !delayed_;
    if (delayed_) {
      resume_at_ = cluster_.now() + request->delay;
      return;
    }
    asked_ = &links_.at(request->node);
    if (asked_->is_open()) Announce(asked_->node, request->arguments);
    asked_->Send(request->arguments);
    deadline_ = cluster_.now() + request->timeout;
  }

  void EndRound(Duration pause) {
    asked_ = nullptr;
    step_.reset();
    links_.clear();
    observed_ = {};
    resume_at_ = cluster_.now() + pause;
  }

  const reconcile::Wanted wanted_;
  const uint32_t machine_;
  const RunContext run_;
  HostAccess& cluster_;
  ByteStreams& streams_;
  reconcile::Progress progress_{Seconds(86'400)};  // the item's timeout comes first
  reconcile::Observation observed_;
  std::map<reconcile::Address, Link> links_;
  std::optional<reconcile::StepRun> step_;
  Link* asked_ = nullptr;
  bool delayed_ = false;
  Instant resume_at_;
  Instant deadline_;
  std::string missing_ = "nothing has been observed";
  bool failed_ = false;
};

void Reconciliation::NameNodes(HostAccess* cluster) {
  for (const NodeInfo& info : *cluster->view().nodes) {
    if (!PodAddress(*cluster, info.index).host.empty()) continue;
    const std::string name = "node-" + std::to_string(info.index.value);
    cluster->Configure(info.index, {{"cluster-announce-hostname", name}});
  }
}

Reconciliation::Reconciliation(const RunContext& run, HostAccess* cluster, Incident* incident)
    : cluster_(*cluster), incident_(*incident), busy_at_(incident->at) {
  incident->progress.emplace();
  reconcile::Wanted wanted = WantedBy(*incident, *cluster);
  const bool is_job = wanted.goal != reconcile::Goal::kHeal;
  for (const NodeIndex node : incident->victims) {
    if (!is_job) wanted.self = PodAddress(*cluster, node);
    processes_.push_back(
        std::make_unique<Process>(wanted, is_job ? kNoServer : node.value, run, cluster));
    if (is_job) break;
  }
}

Reconciliation::~Reconciliation() = default;

std::optional<Duration> Reconciliation::Continue() {
  std::vector<std::string> missing;
  for (const auto& process : processes_) {
    process->Continue();
    if (!process->missing().empty()) missing.push_back("the cluster: " + process->missing());
  }
  const Instant now = cluster_.now();
  if (!missing.empty()) busy_at_ = now;
  const bool done = missing.empty() && (processes_.size() <= 1 || now - busy_at_ > kAgentsIdleTime);
  const bool failed = std::ranges::any_of(processes_, &Process::failed);
  if (!done && !failed && now - incident_.at < incident_.item->timeout) return kReconcilePoll;
  processes_.clear();
  incident_.refusals.insert(incident_.refusals.end(), missing.begin(), missing.end());
  incident_.progress = {.took = now - incident_.at, .gave_up = !missing.empty()};
  if (!done || incident_.item->mode != "retire") return std::nullopt;
  for (const NodeIndex node : incident_.victims) {
    cluster_.Announce(node, Intervention::kRemove);
    cluster_.Remove(node);
  }
  return std::nullopt;
}

}  // namespace gossamer::sim
