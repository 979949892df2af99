#include "core/reconcile/survey.h"

#include <algorithm>
#include <array>
#include <tuple>
#include <utility>

#include "core/base/strings.h"
#include "core/cluster/text/ip_literal.h"

namespace gossamer::reconcile {
namespace {

// The record of a new pod changes a moment after its server has started.
constexpr Duration kDnsUpdateDelay = Seconds(3);

// The pods of a StatefulSet are named SET-ORDINAL.DOMAIN.
std::string WithoutOrdinal(std::string hostname) {
  const size_t end = std::min(hostname.find('.'), hostname.size());
  const size_t dash = hostname.rfind('-', end);
  return dash == std::string::npos ? hostname : hostname.erase(dash, end - dash);
}

}  // namespace

bool HaveSameRecord(const Node& a, const Node& b) {
  return std::ranges::all_of(std::array{"sync_term", "sync_record_id", "sync_record_version"},
                             [&](const char* name) { return a.Field(name) == b.Field(name); });
}

const Node* MostAdvanced(const std::vector<const Node*>& replicas) {
  const auto offset = [](const Node* node) { return node->Number("slave_repl_offset"); };
  return replicas.empty() ? nullptr : *std::ranges::max_element(replicas, {}, offset);
}

Survey::Survey(const Wanted& wanted, const Observation& observed, const Memory& memory)
    : wanted_(wanted), observed_(observed), memory_(memory) {
  for (const Shard& shard : wanted.shards) {
    for (const Address& pod : shard) {
      pods_.push_back(pod);
      shards_[pod.host] = &shard;
      stateful_sets_.insert(WithoutOrdinal(pod.host));
    }
  }
  const auto add = [this](const Node* node) {
    if (node != nullptr && by_id_.emplace(node->self.id, node).second) nodes_.push_back(node);
  };
  for (const Address& pod : pods_) add(At(pod));
  for (const auto& [address, node] : observed.nodes) add(At(address));
  std::map<std::string, size_t> known_by;
  for (const Node* node : nodes_) {
    for (const auto& [id, entry] : node->table) {
      ++known_by[id];
      if (!entry.hostname.empty()) hostnames_.emplace(id, entry.hostname);
    }
  }
  // A node that was forgotten while it was down has a large table, but nobody knows it.
  const auto rank = [&known_by](const Node* node) {
    return std::tuple(node->Number("cluster_slots_assigned"), known_by[node->self.id],
                      node->table.size());
  };
  for (const Node* node : nodes_) {
    const bool is_pod = shards_.contains(node->address.host);
    if (is_pod && (anchor_ == nullptr || rank(node) > rank(anchor_))) anchor_ = node;
  }
  if (wanted.seed) anchor_ = At(*wanted.seed);
}

// A cached name or an old address may lead to another pod, even to one of another cluster.
const Node* Survey::At(const Address& address) const {
  const auto found = observed_.nodes.find(address);
  if (found == observed_.nodes.end() || !found->second.ok()) return nullptr;
  const Node& node = *found->second;
  if (node.self.hostname == address.host || address == wanted_.seed) return &node;
  if (!CanonicalIp(address.host)) return nullptr;
  const auto knows_it = [&](const auto& other) {
    const bool trusted = other.second.ok() && (other.first == wanted_.seed ||
                                               other.second->self.hostname == other.first.host);
    return trusted && other.second->Find(node.self.id) != nullptr;
  };
  return std::ranges::any_of(observed_.nodes, knows_it) ? &node : nullptr;
}

const Node* Survey::WithId(const std::string& id) const {
  const auto found = by_id_.find(id);
  return found == by_id_.end() ? nullptr : found->second;
}

std::vector<const Node*> Survey::Members() const {
  std::vector<const Node*> members = nodes_;
  std::erase_if(members, [this](const Node* node) {
    return anchor_ == nullptr || anchor_->Find(node->self.id) == nullptr;
  });
  return members;
}

std::string Survey::WhySilent(const Address& address) const {
  const auto found = observed_.nodes.find(address);
  if (found == observed_.nodes.end()) return address.Text() + " does not answer";
  if (found->second.ok()) return address.Text() + " leads to another node";
  return address.Text() + " does not answer: " + std::string(found->second.status().message());
}

const Shard* Survey::ShardOf(const std::string& hostname) const {
  const auto found = shards_.find(hostname);
  return found == shards_.end() ? nullptr : found->second;
}

bool Survey::AllAnswer(const Shard& shard) const {
  return std::ranges::all_of(shard, [this](const Address& pod) { return At(pod) != nullptr; });
}

bool Survey::IsStray(const Node& node) const {
  return node.may_be_stray() && std::ranges::any_of(nodes_, [&node](const Node* other) {
           return other->table.size() > 1 && other->Find(node.self.id) == nullptr &&
                  Overlap(node.self.SlotsAsSet(), other->AssignedSlots());
         });
}

const Node* Survey::OwnerOf(const Shard& shard) const {
  const Node* owner = nullptr;
  for (const Address& pod : shard) {
    const Node* const node = At(pod);
    if (node == nullptr || !node->owns_slots() || IsStray(*node)) continue;
    if (owner == nullptr || node->self.epoch > owner->self.epoch) owner = node;
  }
  return owner;
}

std::vector<const Node*> Survey::ReplicasOf(const std::string& id) const {
  std::vector<const Node*> replicas = nodes_;
  std::erase_if(replicas, [&id](const Node* node) { return node->self.primary != id; });
  return replicas;
}

std::string Survey::HostnameOf(const std::string& id) const {
  const auto found = hostnames_.find(id);
  return found == hostnames_.end() ? std::string() : found->second;
}

std::optional<Address> Survey::NamedAddress(const Entry& entry) const {
  const std::string hostname = HostnameOf(entry.id);
  if (hostname.empty()) return std::nullopt;
  if (const Shard* shard = ShardOf(hostname))
    return *std::ranges::find(*shard, hostname, &Address::host);
  // All pods of a release have the same port.
  const uint16_t port = entry.address.port;
  return Address{hostname, port != 0 ? port : wanted_.seed.value_or(wanted_.self).port};
}

const Node* Survey::ReplacementOf(const Entry& entry) const {
  if (WithId(entry.id) != nullptr) return nullptr;
  const std::optional<Address> address = NamedAddress(entry);
  return address ? At(*address) : nullptr;
}

const Entry* Survey::LostOwnerOf(const Shard& shard) const {
  const Entry* latest = nullptr;
  for (const Node* node : nodes_) {
    for (const auto& [id, entry] : node->table) {
      if (entry.slots.empty() || ReplacementOf(entry) == nullptr) continue;
      if (ShardOf(HostnameOf(id)) != &shard) continue;
      if (latest == nullptr || entry.epoch > latest->epoch) latest = &entry;
    }
  }
  return latest;
}

SlotSet Survey::UnownedSlots() const {
  SlotSet unowned = SlotSet::All();
  for (const Node* node : nodes_) unowned -= node->AssignedSlots();
  return unowned;
}

bool Survey::IsSurplus(const Entry& entry) const {
  return ShardOf(entry.hostname) == nullptr &&
         stateful_sets_.contains(WithoutOrdinal(entry.hostname));
}

bool Survey::HasLostCommittee(const Node& node) const {
  const std::string seats = node.Field("sync_committee_nodes");
  int64_t margin = 0;
  for (const std::string_view id : SplitWords(seats, ",")) {
    const Entry* const entry = node.Find(std::string(id));
    margin += entry == nullptr || ReplacementOf(*entry) != nullptr ? -1 : 1;
  }
  return !seats.empty() && margin <= 0;
}

std::string Survey::WhyNotInSync(const Node& node) const {
  const Node* const primary = node.self.is_replica ? WithId(node.self.primary) : &node;
  if (node.self.is_replica && node.Field("master_link_status") != "up") {
    return primary != nullptr && primary->holds_full_syncs()
               ? primary->address.Text() + " holds back full syncs; its agent logs why"
               : "the replica has not synced yet";
  }
  if (node.Number("sync_enabled") == 0) return "";
  if (primary == nullptr) return "its primary does not answer";
  // A replica that was away may hold an outdated record.
  if (node.Number("sync_is_in_sync") == 1 && primary->Field("sync_state") == "serving" &&
      primary->Number("sync_record_confirmed") == 1 && HaveSameRecord(node, *primary))
    return "";
  return "not in the in-sync set of a primary that serves: " + node.Field("sync_missing");
}

std::string Survey::WhyNoSuccessor(const Node& node) const {
  if (std::string why = WhyNotInSync(node); !why.empty()) return why;
  if (node.is_terminating()) return "its pod is terminating";
  // Clients that cannot find the successor yet are better off than without any primary.
  if (wanted_.is_last_attempt) return "";
  // One lookup proves nothing about the other caches, so only time does.
  const int64_t needed_s = (wanted_.dns_cache + kDnsUpdateDelay).ms() / 1000;
  const bool cached = wanted_.dns_cache.us > 0 && node.Number("uptime_in_seconds") < needed_s;
  return cached ? "DNS caches may still have its old address" : "";
}

const Node* Survey::BestSuccessor(std::vector<const Node*> replicas) const {
  std::erase_if(replicas, [this](const Node* node) { return !WhyNoSuccessor(*node).empty(); });
  return MostAdvanced(replicas);
}

// ---- Steps ----

Step Wait(std::string text) { return {Step::Kind::kWait, std::move(text)}; }

Step AwaitOperator(const std::string& loss) {
  Step step = Wait(loss + "; `gossamer-reconcile recover` accepts that");
  step.awaits_operator = true;
  return step;
}

Step Send(const Node& node, const std::string& text, Arguments arguments) {
  return {
      Step::Kind::kSend, node.address.Text() + " " + text, {{node.address, std::move(arguments)}}};
}

Step Meet(const Node& node, const Node& peer) {
  const Entry& to = peer.self;
  return Send(node, "meets " + peer.address.Text(),
              {"CLUSTER", "MEET", to.address.host, std::to_string(to.address.port),
               std::to_string(to.bus_port)});
}

Step FailOver(const Node& replica, const std::string& option) {
  Step step = Send(replica, "takes over", {"CLUSTER", "FAILOVER"});
  if (!option.empty()) {
    step.text += " with " + option;
    step.commands[0].arguments.push_back(option);
  }
  step.commands.push_back({replica.address, {"ROLE"}, true, Command::Kind::kAwaitPromotion});
  return step;
}

void Combine(MaybeStep step, MaybeStep* all) {
  if (!step) return;
  if (!*all || ((*all)->commands.empty() && !step->commands.empty())) {
    *all = std::move(step);
  } else if (!step->commands.empty()) {
    (*all)->text += "\n" + step->text;
    (*all)->commands.insert((*all)->commands.end(), step->commands.begin(), step->commands.end());
  }
}

void Prepend(const std::vector<Command>& commands, Step* step) {
  step->commands.front().needs_previous = true;
  step->commands.insert(step->commands.begin(), commands.begin(), commands.end());
}

void CopyFunctions(const Node& from, const Node& to, Step* step) {
  if (from.Number("number_of_libraries") == 0) return;
  Prepend({{from.address, {"FUNCTION", "DUMP"}},
           {to.address, {"FUNCTION", "RESTORE"}, true, Command::Kind::kRestoreFunctions}},
          step);
}

void CheckRemoval(const Node& node, const std::string& id, Step* step) {
  if (!node.checks_removal || node.Find(id) == nullptr) return;
  step->commands.push_back({node.address,
                            {"CLUSTER", "CANREMOVE", id},
                            !step->commands.empty(),
                            Command::Kind::kCheckRemoval});
}

Arguments WithRanges(Arguments arguments, const SlotSet& slots) {
  for (const SlotRange range : slots.Ranges())
    arguments.insert(arguments.end(), {std::to_string(range.first), std::to_string(range.last)});
  return arguments;
}

}  // namespace gossamer::reconcile
