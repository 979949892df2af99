#include "tools/real_cluster/cluster.h"

#include <filesystem>
#include <fstream>
#include <set>

#include "sim/model/start/start.h"
#include "sim/scenario/load/loader.h"
#include "sim/scenario/types/node_settings.h"
#include "tools/guest/server/clocks.h"
#include "tools/guest/server/directives.h"
#include "tools/guest/server/log_file.h"
#include "tools/guest/server/node_files.h"

namespace gossamer::real {
namespace {

constexpr Duration kAnswer = Seconds(2);  // of a live node to a command
constexpr Duration kStartUp = Seconds(20);
// Between two looks at a cluster that is not ready: looking takes time from it.
constexpr Duration kPoll = Millis(20);
constexpr Duration kPollPerNode = Millis(2);
constexpr size_t kOutputShown = 400;

// Returns the error with `where` before its message.
absl::Status ErrorAt(const std::string& where, const absl::Status& error) {
  return absl::Status(error.code(), where + ": " + std::string(error.message()));
}

}  // namespace

RealCluster::RealCluster(const ClusterSpec& spec) : spec_(spec) {
  const sim::Scenario& scenario = *spec.scenario;
  std::optional<NodesConf> layout;
  if (scenario.layout != nullptr) layout = *scenario.layout;
  infos_ = sim::DescribeNodes(scenario, spec.seed, layout);
  nodes_.resize(infos_.size());
  std::set<std::string> protect_bus;
  for (const Program& program : WithReplicas(*spec.programs)) {
    if (!program.ours() && program.HasSwitch(kBusProtection)) protect_bus.insert(program.path);
  }
  for (size_t i = 0; i < nodes_.size(); ++i) {
    RealNode& node = nodes_[i];
    node.info = infos_[i];
    node.info.ip = "127.0.0.1";
    node.program = &ProgramOfNode(*spec.programs, node.info.shard, node.info.starts_as_primary);
    node.directory = spec.directory + "/node-" + std::to_string(i);
    node.rules = spec.rules.value_or(scenario.rules);
    node.options = scenario.config;
    if (scenario.workload) node.options.merge(sim::DirectivesOf(*scenario.workload));
    if (protect_bus.contains(node.program->path)) node.options.emplace(kBusProtection, "no");
    node.primary = node.info.starts_as_primary;
  }
  view_.nodes = &infos_;
  view_.is_primary = [this](uint32_t i) { return nodes_[i].primary; };
  view_.is_down = [this](uint32_t i) { return nodes_[i].down(); };
  Configure();
}

// What the scenario says of some nodes.
void RealCluster::Configure() {
  for (size_t k = 0; k < spec_.scenario->overrides.size(); ++k) {
    const sim::NodeOverride& entry = spec_.scenario->overrides[k];
    for (const sim::NodeIndex index :
         sim::OverriddenNodes(*spec_.scenario, k, spec_.seed, infos_)) {
      RealNode& node = nodes_[index.value];
      for (const auto& [name, value] : entry.config) node.options[name] = value;
      if (entry.rules && !spec_.rules) node.rules = *entry.rules;
    }
  }
}

std::string RealCluster::NameOf(size_t index) const {
  return "node " + std::to_string(index) + " (" + nodes_[index].program->Text() + ", port " +
         std::to_string(nodes_[index].info.port) + ")";
}

// ---- Files and processes ----

absl::Status RealCluster::Move(size_t index) {
  const std::optional<uint16_t> port = ports_.Next();
  if (!port) {
    return absl::UnavailableError("no free port whose bus port, 10000 above, is free too");
  }
  nodes_[index].info.port = *port;
  nodes_[index].info.cport = static_cast<uint16_t>(*port + kBusPortOffset);
  return absl::OkStatus();
}

absl::Status RealCluster::WriteFile(size_t index, const NodesConf& conf) const {
  const RealNode& node = nodes_[index];
  std::ofstream file(node.NodesConfPath(), std::ios::binary | std::ios::trunc);
  file << WriteNodesConf(FileOf(conf, node.info.name), node.program->Format());
  file.close();
  if (file.fail()) return absl::UnavailableError("cannot write " + node.NodesConfPath());
  return absl::OkStatus();
}

absl::Status RealCluster::WriteFiles() {
  std::vector<sim::NodeInfo> placed;
  for (const RealNode& node : nodes_) placed.push_back(node.info);
  const sim::Scenario& scenario = *spec_.scenario;
  const NodesConf conf = scenario.layout != nullptr ? MovedConf(*scenario.layout, placed)
                                                    : FormedConf(placed, scenario.shards);
  for (size_t i = 0; i < nodes_.size(); ++i) {
    if (absl::Status written = WriteFile(i, conf); !written.ok()) return written;
  }
  return absl::OkStatus();
}

absl::Status RealCluster::Launch(size_t index) {
  RealNode& node = nodes_[index];
  auto process = Process::Start(node.program->path, ArgumentsOf(node), node.OutputPath());
  if (!process.ok()) return ErrorAt(NameOf(index), process.status());
  node.process = *std::move(process);
  node.client = std::make_unique<net::LoopbackClient>(node.info.port);
  return absl::OkStatus();
}

absl::Status RealCluster::WaitUntil(const std::function<std::string()>& why) {
  const auto timeout = sim::OptionsOf(spec_.scenario->config).node_timeout;
  const Instant deadline = MonotonicNow() + kStartUp * 3 + timeout * 4;
  for (;;) {
    const std::string reason = why();
    if (reason.empty()) return absl::OkStatus();
    if (MonotonicNow() > deadline) {
      return absl::DeadlineExceededError("waited in vain, " + reason);
    }
    if (spec_.interrupted()) return absl::CancelledError("interrupted");
    if (const auto crashed = Crashed(); !crashed.empty()) {
      return absl::UnavailableError(NameOf(crashed.front().first) + " " + crashed.front().second);
    }
    SleepFor(kPoll + kPollPerNode * static_cast<int64_t>(nodes_.size()));
  }
}

absl::Status RealCluster::WaitForAnswer(size_t index) {
  return WaitUntil([&] {
    if (nodes_[index].down()) return std::string();
    const absl::Status answer = Ask(index, {"PING"});
    if (answer.ok()) return std::string();
    return NameOf(index) + " does not answer: " + std::string(answer.message());
  });
}

absl::Status RealCluster::LearnName(size_t index) {
  const auto text = AskText(index, {"CLUSTER", "MYID"});
  if (!text.ok()) return text.status();
  const auto name = NodeName::Parse(*text);
  if (!name) {
    return absl::InvalidArgumentError(NameOf(index) + ": no id in the reply to CLUSTER MYID");
  }
  nodes_[index].info.name = *name;
  if (names_.empty() || IndexOf(*name) != index) names_.emplace_back(*name, index);
  return absl::OkStatus();
}

absl::Status RealCluster::StartNode(size_t index, bool with_disk) {
  if (!with_disk) std::filesystem::remove(nodes_[index].NodesConfPath());
  absl::Status started = Launch(index);
  if (started.ok()) started = WaitForAnswer(index);
  if (started.ok()) started = LearnName(index);
  return started;
}

void RealCluster::Forget(size_t index) {
  nodes_[index].client.reset();
  nodes_[index].process.reset();
  nodes_[index].pauses.clear();
}

std::vector<std::pair<size_t, std::string>> RealCluster::Crashed() {
  std::vector<std::pair<size_t, std::string>> crashed;
  for (size_t i = 0; i < nodes_.size(); ++i) {
    RealNode& node = nodes_[i];
    if (node.down() || !node.process->Ended()) continue;
    std::string how = node.process->EndText();
    // A program writes to its output only until it has a log file.
    std::string output = TailOfFile(node.OutputPath(), kOutputShown);
    if (output.empty()) output = TailOfFile(node.LogPath(), kOutputShown);
    if (!output.empty()) how += ": " + output;
    crashed.emplace_back(i, std::move(how));
    Forget(i);
  }
  return crashed;
}

absl::Status RealCluster::Start() {
  for (size_t i = 0; i < nodes_.size(); ++i) {
    std::error_code failure;
    std::filesystem::create_directories(nodes_[i].directory, failure);
    if (failure) {
      return absl::UnavailableError("cannot make " + nodes_[i].directory + ": " +
                                    failure.message());
    }
    if (absl::Status moved = Move(i); !moved.ok()) return moved;
  }
  const bool meets = spec_.scenario->start == sim::StartKind::kMeet;
  absl::Status done = meets ? absl::OkStatus() : WriteFiles();
  for (size_t i = 0; i < nodes_.size() && done.ok(); ++i) done = Launch(i);
  for (size_t i = 0; i < nodes_.size() && done.ok(); ++i) {
    done = WaitForAnswer(i);
    if (done.ok()) done = LearnName(i);
  }
  if (done.ok() && meets) done = Form();
  return done.ok() ? WaitUntil([this] { return WhyNotReady(); }) : done;
}

// ---- Asking ----

absl::StatusOr<std::string> RealCluster::AskText(size_t index,
                                                 const std::vector<std::string>& words) {
  RealNode& node = nodes_[index];
  if (!node.live()) {
    return absl::UnavailableError(node.down() ? "is not running" : "does not answer");
  }
  auto reply = node.client->Ask(words, kAnswer);
  if (!reply.ok()) return reply.status();
  if (reply->kind == resp::Reply::Kind::kError) return absl::FailedPreconditionError(reply->text);
  return std::move(reply->text);
}

absl::Status RealCluster::Ask(size_t index, const std::vector<std::string>& words) {
  return AskText(index, words).status();
}

std::vector<NodeView> RealCluster::Views() {
  std::vector<NodeView> views;
  for (size_t i = 0; i < nodes_.size(); ++i) {
    const auto text = AskText(i, {"CLUSTER", "NODES"});
    if (!text.ok()) continue;
    auto conf = ParseClusterNodesText(*text, "CLUSTER NODES");
    if (conf.ok()) views.push_back({i, *std::move(conf)});
  }
  return views;
}

void RealCluster::Refresh() {
  for (const NodeView& view : Views()) {
    const size_t at = view.conf.myself();
    if (at >= view.conf.nodes.size()) continue;
    const NodesConfNode& own = view.conf.nodes[at];
    RealNode& node = nodes_[view.node];
    node.primary = !own.replicaof.has_value();
    node.replicaof = own.replicaof.value_or(NodeName());
    node.slots = 0;
    for (const SlotRange& range : own.slots) node.slots += range.last - range.first + 1u;
    if (IndexOf(own.name) != view.node) names_.emplace_back(own.name, view.node);
    node.info.name = own.name;
  }
}

std::optional<size_t> RealCluster::IndexOf(NodeName name) const {
  for (const auto& [known, index] : names_) {
    if (known == name) return index;
  }
  return std::nullopt;
}

std::optional<size_t> RealCluster::LiveReplicaOf(size_t primary) const {
  for (size_t i = 0; i < nodes_.size(); ++i) {
    const bool follows = !nodes_[i].primary && nodes_[i].replicaof == nodes_[primary].info.name;
    if (nodes_[i].live() && follows) return i;
  }
  return std::nullopt;
}

// ---- Readiness ----

std::string RealCluster::WhyNodeNotReady(size_t index) {
  const auto info = AskText(index, {"CLUSTER", "INFO"});
  if (!info.ok()) return NameOf(index) + ": " + std::string(info.status().message());
  if (info->find("cluster_state:ok") == std::string::npos) {
    return NameOf(index) + ": cluster_state is not ok";
  }
  const auto replication = AskText(index, {"INFO", "replication"});
  if (!replication.ok()) return NameOf(index) + ": " + std::string(replication.status().message());
  if (replication->find("master_link_status:down") == std::string::npos) return {};
  return NameOf(index) + ": its link to the primary is down";
}

std::string RealCluster::WhyNotReady() {
  const std::vector<NodeView> views = Views();
  if (views.size() < nodes_.size()) return "not every node answers";
  std::string why = Unrest(views);
  if (why.empty()) why = Disagreement(views);
  for (size_t i = 0; i < nodes_.size() && why.empty(); ++i) why = WhyNodeNotReady(i);
  return why;
}

// ---- Meeting ----

absl::Status RealCluster::GiveSlots() {
  for (size_t i = 0; i < nodes_.size(); ++i) {
    const RealNode& node = nodes_[i];
    absl::Status done = Ask(i, {"CLUSTER", "SET-CONFIG-EPOCH", std::to_string(i + 1)});
    if (done.ok() && node.info.starts_as_primary) {
      const SlotRange range = sim::SlotsOfShard(node.info.shard, spec_.scenario->shards);
      done = Ask(
          i, {"CLUSTER", "ADDSLOTSRANGE", std::to_string(range.first), std::to_string(range.last)});
    }
    if (!done.ok()) return ErrorAt(NameOf(i), done);
  }
  return absl::OkStatus();
}

std::string RealCluster::WhyNotMet() {
  const std::vector<NodeView> views = Views();
  return views.size() < nodes_.size() ? "not every node answers" : Unrest(views);
}

absl::Status RealCluster::Form() {
  if (absl::Status given = GiveSlots(); !given.ok()) return given;
  for (size_t i = 1; i < nodes_.size(); ++i) {
    const sim::NodeInfo& info = nodes_[i].info;
    const absl::Status met = Ask(0, {"CLUSTER", "MEET", info.ip, std::to_string(info.port)});
    if (!met.ok()) return ErrorAt(NameOf(0) + ": CLUSTER MEET", met);
  }
  if (absl::Status met = WaitUntil([this] { return WhyNotMet(); }); !met.ok()) return met;
  for (size_t i = 0; i < nodes_.size(); ++i) {
    if (nodes_[i].info.starts_as_primary) continue;
    // Primaries are the first nodes, by their shards.
    const std::string primary = nodes_[static_cast<size_t>(nodes_[i].info.shard)].info.name.str();
    const absl::Status follows = Ask(i, {"CLUSTER", "REPLICATE", primary});
    if (!follows.ok()) return ErrorAt(NameOf(i) + ": CLUSTER REPLICATE", follows);
  }
  return absl::OkStatus();
}

}  // namespace gossamer::real
