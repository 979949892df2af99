#include "tools/guest/cluster/mirror.h"

#include <cstdint>
#include <set>
#include <string>
#include <utility>

#include "core/base/strings.h"
#include "core/cluster/text/nodes_lines.h"

namespace gossamer::guest {
namespace {

class Mirroring {
 public:
  Mirroring(MonoMs now, State* state, std::vector<Event>* events)
      : now_(now), s_(*state), events_(*events) {}

  void Apply(const NodesConf& view) {
    std::set<uint16_t> listed;
    for (const NodesConfNode& line : view.nodes) listed.insert(Add(line).value);
    s_.myself = s_.peers.Find(view.nodes[view.myself()].name);
    s_.peers.SetMyself(s_.myself);
    std::vector<NodeKey> gone = s_.peers.order();
    std::erase_if(gone, [&](NodeKey key) { return listed.contains(key.value); });
    for (const NodeKey key : gone)
      s_.peers.EditFacts(key, [](PeerFacts* facts) { facts->replicaof = kNoKey; });
    for (const NodesConfNode& line : view.nodes) Update(line, listed);
    for (const NodeKey key : gone) {
      s_.peers.Remove(key);
      events_.push_back({EventType::kNodeRemoved, key});
    }
    if (slots_changed_ || !gone.empty()) AssignOwners();
    s_.last_vote_epoch = view.last_vote_epoch;
    if (std::exchange(s_.current_epoch, view.current_epoch) != view.current_epoch) {
      events_.push_back({.type = EventType::kCurrentEpochChanged, .epoch = view.current_epoch});
    }
    s_.health.size = s_.peers.voters().size;
    s_.health.reachable = s_.peers.voters().reachable;
    s_.health.failed_owner = s_.peers.voters().failed_owners > 0;
  }

 private:
  NodeKey Add(const NodesConfNode& line) {
    // The reference is never released, so a key in an event keeps its meaning.
    const NodeKey key = s_.tables->pool.names().Intern(line.name);
    if (s_.peers.Contains(key)) return key;
    PeerFacts facts;
    facts.slots = s_.tables->pool.slot_sets().Intern(SlotSet());
    facts.address = line.address;
    s_.peers.Add(key, facts, line.flags & (flag::kPrimary | flag::kReplica), now_);
    s_.peers.SetMoment(key, Moment::kCreated, now_);
    events_.push_back({EventType::kNodeAdded, key});
    return key;
  }

  void Update(const NodesConfNode& line, const std::set<uint16_t>& listed) {
    const NodeKey key = s_.peers.Find(line.name);
    const PeerFacts old = s_.peers.facts(key);
    const uint16_t old_flags = s_.peers.flags(key);
    SlotSet slots;
    for (const SlotRange range : line.slots) slots.SetRange(range);
    const NodeKey primary = line.replicaof ? s_.peers.Find(*line.replicaof) : kNoKey;
    // A replica's line has its primary's epoch. Redis 7.0 has no shard IDs.
    const PeerFacts facts = {
        line.replicaof ? old.config_epoch : line.config_epoch,
        s_.tables->pool.slot_sets().Intern(slots),
        listed.contains(primary.value) ? primary : kNoKey,
        line.shard_id.value_or(ShardId{line.replicaof.value_or(line.name).bytes}), line.address};
    if (facts != old) s_.peers.ReplaceFacts(key, facts);
    if (line.flags != old_flags) s_.peers.ReplaceFlags(key, line.flags);
    // A node can find a stranger at the old address, and learn the new one, between two views.
    const bool moved = line.address.endpoint.ip != old.address.endpoint.ip;
    if (moved && (~old_flags & line.flags & (flag::kFail | flag::kNoAddr)) == flag::kFail)
      events_.push_back({EventType::kIdMismatch, key});
    ReportFlags(key, old_flags, line.flags);
    if (facts.replicaof != old.replicaof || ((old_flags ^ line.flags) & flag::kPrimary) != 0)
      ReportRole(key, old.replicaof);
    ReportFacts(key, old, facts);
  }

  void ReportFlags(NodeKey key, uint16_t before, uint16_t after) {
    const auto gains = [&](uint16_t bit) { return (~before & after & bit) != 0; };
    const auto loses = [&](uint16_t bit) { return (before & ~after & bit) != 0; };
    if (gains(flag::kNoAddr)) events_.push_back({EventType::kIdMismatch, key});
    if (loses(flag::kFail)) events_.push_back({EventType::kFailCleared, key});
    if (gains(flag::kPfail))
      events_.push_back({.type = EventType::kPfailSet, .subject = key, .value = s_.timeout_ms()});
    if (gains(flag::kFail)) {
      events_.push_back({EventType::kFailSet, key});
    } else if (loses(flag::kPfail)) {
      events_.push_back({EventType::kPfailCleared, key});
    }
  }

  void ReportRole(NodeKey key, NodeKey old_primary) {
    const PeerFacts& facts = s_.peers.facts(key);
    if (key == s_.myself && facts.replicaof.valid()) {
      events_.push_back({EventType::kBecameReplica, facts.replicaof, old_primary});
    } else if (key == s_.myself && s_.i_am_primary()) {
      events_.push_back(
          {.type = EventType::kPromoted, .subject = old_primary, .epoch = facts.config_epoch});
    } else {
      events_.push_back({EventType::kRoleChanged, key, facts.replicaof});
    }
  }

  void ReportFacts(NodeKey key, const PeerFacts& old, const PeerFacts& facts) {
    if (key != s_.myself && !s_.peers.Has(key, flag::kNoAddr) &&
        facts.address.endpoint.ip != old.address.endpoint.ip) {
      events_.push_back({EventType::kAddressChanged, key});
    }
    if (facts.config_epoch != old.config_epoch) {
      events_.push_back(
          {.type = EventType::kConfigEpochChanged, .subject = key, .epoch = facts.config_epoch});
    }
    if (facts.slots == old.slots) return;
    slots_changed_ = true;
    SlotSet gained = facts.slots->set();
    gained -= old.slots->set();
    if (!gained.empty()) {
      events_.push_back({.type = EventType::kSlotsChanged,
                         .subject = key,
                         .epoch = facts.config_epoch,
                         .value = gained.count()});
    } else if (key == s_.myself && s_.i_am_primary()) {
      events_.push_back(
          {.type = EventType::kSlotsLost, .value = old.slots->count() - facts.slots->count()});
    }
  }

  void AssignOwners() {
    s_.slots.Assign(SlotSet::All(), kNoKey);
    for (const NodeKey key : s_.peers.order())
      s_.slots.Assign(s_.peers.facts(key).slots->set(), key);
  }

  const MonoMs now_;
  State& s_;
  std::vector<Event>& events_;
  bool slots_changed_ = false;
};

}  // namespace

std::optional<NodesConf> ParseView(std::string_view text) {
  std::vector<NumberedLine> lines;
  for (const std::string_view line : SplitWords(text, "\r\n"))
    lines.push_back({lines.size() + 1, std::string(line)});
  absl::StatusOr<NodesConf> view = ParseNodesLines(lines, NodesGrammar::kView, "nodes.conf");
  if (!view.ok()) return std::nullopt;
  std::erase_if(view->nodes,
                [](const NodesConfNode& node) { return (node.flags & flag::kHandshake) != 0; });
  if (view->myself() == view->nodes.size()) return std::nullopt;
  return *std::move(view);
}

void Mirror(const NodesConf& view, MonoMs now, State* state, std::vector<Event>* events) {
  Mirroring(now, state, events).Apply(view);
}

}  // namespace gossamer::guest
