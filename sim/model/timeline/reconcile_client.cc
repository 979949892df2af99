#include "sim/model/timeline/reconcile_client.h"

#include <algorithm>
#include <utility>

#include "core/base/check.h"
#include "sim/clients/operators.h"

namespace gossamer::sim {
namespace {

constexpr Duration kQueryTimeout = Seconds(3);

}  // namespace

reconcile::Address PodAddress(const HostAccess& cluster, NodeIndex node) {
  return {cluster.HostOf(node).options.announce_hostname, (*cluster.view().nodes)[node.value].port};
}

void ReconcileClient::Link::Send(const reconcile::Arguments& arguments) {
  if (!is_open()) return;
  const std::vector<std::string_view> views(arguments.begin(), arguments.end());
  client->Send(views, [this](const resp::Reply* reply) {
    if (reply != nullptr) replies.push_back(*reply);
  });
}

ReconcileClient::ReconcileClient(uint32_t machine, const RunContext& run, HostAccess* cluster)
    : machine_(machine), run_(run), cluster_(*cluster), streams_(cluster->operators()->streams()) {}

bool ReconcileClient::AwaitsReplies() {
  for (auto& [address, link] : links_) {
    if (!link.is_open() || link.client->unanswered() == 0) continue;
    if (cluster_.now() < until_) return true;
    link.client->Close();
    link.timed_out = true;
  }
  return false;
}

// ---- Observing ----

void ReconcileClient::Connect(const reconcile::Address& address, Link* link) {
  link->timed_out = false;
  link->replies.clear();
  if (link->is_open()) return;
  for (const NodeInfo& info : *cluster_.view().nodes) {
    const bool has_ip = address == reconcile::Address{info.ip, info.port};
    if (!info.present || (!has_ip && address != PodAddress(cluster_, info.index))) continue;
    link->node = info.index;
    if (SocketPtr socket = streams_.ConnectAtOnce(machine_, info.index.value))
      link->client = std::make_unique<RespClient>(std::move(socket), &streams_);
  }
}

absl::StatusOr<reconcile::Node> ReconcileClient::NodeOf(const reconcile::Address& address,
                                                        size_t queries) {
  Link& link = links_.at(address);
  const std::vector<resp::Reply> replies = std::exchange(link.replies, {});
  if (link.timed_out) return absl::DeadlineExceededError("no answer in time");
  if (replies.size() < queries) return absl::UnavailableError("no reply");
  absl::StatusOr<reconcile::Node> node =
      ParseNode(address, cluster_.ContactOf(link.node).ip, replies);
  // Every simulated node has Gossamer's commands, also those that the real program lacks.
  if (node.ok() && cluster_.HostOf(link.node).rules.name != "gossamer") {
    node->fields.erase("sync_enabled");
    node->checks_removal = false;
  }
  return node;
}

bool ReconcileClient::Observe(const reconcile::Wanted& wanted, const reconcile::Memory& memory) {
  if (phase_ != Phase::kObserving) {
    phase_ = Phase::kObserving;
    observed_ = {};
    asked_.clear();
  }
  if (AwaitsReplies()) return false;
  const std::vector<reconcile::Arguments> queries = reconcile::Queries(wanted.assigns_slots());
  for (const reconcile::Address& address : asked_)
    observed_.nodes.emplace(address, NodeOf(address, queries.size()));
  asked_ = AddressesToObserve(wanted, observed_, memory);
  for (const reconcile::Address& address : asked_) {
    Link& link = links_[address];
    Connect(address, &link);
    for (const reconcile::Arguments& query : queries) link.Send(query);
  }
  until_ = cluster_.now() + kQueryTimeout;
  if (!asked_.empty()) return false;
  std::erase_if(links_, [this](const auto& link) { return !observed_.nodes.contains(link.first); });
  phase_ = Phase::kIdle;
  return true;
}

// ---- What the checkers hear ----

void ReconcileClient::Announce(const reconcile::Migration& migration) {
  const NodeIndex from = links_.at(migration.from).node;
  const NodeIndex to = links_.at(migration.to).node;
  const std::vector<int64_t> slots(migration.slots.begin(), migration.slots.end());
  for (Observer* o : *run_.observers)
    o->OnMigration(cluster_.now(), {from, to, slots, migration.atomic});
  if (!migration.atomic) cluster_.operators()->listener().on_migration(from.value, to.value);
}

// Says whether each node of the shard has lost its first disk, or has shown that it has no keys.
bool ReconcileClient::HasNoCopy(int64_t shard) const {
  return std::ranges::all_of(*cluster_.view().nodes, [&](const NodeInfo& info) {
    if (!info.present || info.shard != shard) return true;
    const auto seen = observed_.nodes.find(PodAddress(cluster_, info.index));
    if (seen != observed_.nodes.end() && seen->second.ok()) return !seen->second->has_keys;
    return cluster_.ContactOf(info.index).id != info.name.str();
  });
}

// The checkers excuse what an operator's commands lose. So they hear only of those that accept a
// loss, and only if the operator has asked for that or the shard of a cache is indeed empty.
void ReconcileClient::Announce(const reconcile::Wanted& wanted, NodeIndex node,
                               const reconcile::Arguments& arguments) {
  const std::string& last = arguments.back();
  if (arguments[0] == "SHUTDOWN") return cluster_.Announce(node, Intervention::kKill);
  if (arguments[0] != "CLUSTER") return;
  if (last == "HARD") return cluster_.Announce(node, Intervention::kRemove);
  const bool recreates =
      last == "ACCEPT-LOSS" || last == "BUMPEPOCH" || arguments[1].ends_with("SLOTSRANGE");
  const bool is_empty_cache =
      wanted.recreates_lost_shards && HasNoCopy((*cluster_.view().nodes)[node.value].shard);
  if (!recreates || !(wanted.accepts_loss || is_empty_cache)) return;
  for (Observer* o : *run_.observers) o->OnCommand(cluster_.now(), node, arguments);
}

// ---- Steps ----

void ReconcileClient::BeginStep(const reconcile::Step& step, std::optional<Instant> deadline) {
  if (step.migration) Announce(*step.migration);
  const auto passwords = streams_.servers().passwords();
  step_.emplace(step.commands, passwords.empty() ? "" : passwords.back());
  step_deadline_ = deadline;
  phase_ = Phase::kSending;
}

std::optional<std::string> ReconcileClient::ContinueStep(const reconcile::Wanted& wanted) {
  GOSSAMER_CHECK(step_.has_value());
  const Instant now = cluster_.now();
  if (phase_ == Phase::kAwaitingReply) {
    if (AwaitsReplies()) return std::nullopt;
    const std::vector<resp::Reply> replies = std::exchange(links_.at(asked_[0]).replies, {});
    step_->OnReply(replies.empty() ? nullptr : &replies.front());
    phase_ = Phase::kSending;
  }
  const std::optional<reconcile::Request> request = step_->Next();
  if (!request || now > step_deadline_.value_or(kNever)) {
    phase_ = Phase::kIdle;
    return request ? "the step has run out of time" : step_->error();
  }
  if (phase_ == Phase::kSending) {
    until_ = now + request->delay;
    phase_ = Phase::kDelaying;
  }
  if (now < until_) return std::nullopt;
  asked_ = {request->node};
  Link& link = links_.at(request->node);
  if (link.is_open()) Announce(wanted, link.node, request->arguments);
  link.Send(request->arguments);
  until_ = now + request->timeout;
  phase_ = Phase::kAwaitingReply;
  return std::nullopt;
}

}  // namespace gossamer::sim
