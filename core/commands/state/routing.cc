#include "core/commands/state/routing.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "core/base/integer_text.h"
#include "core/cluster/text/node_view.h"
#include "core/commands/state/place_table.h"

namespace gossamer {
namespace {

void AddUnsavedClaims(const State& s, Routing* routing) {
  if (s.saves.claims.empty() || !s.i_am_primary()) return;
  SlotSet& slots = routing->unsaved.emplace();
  for (const UnsavedClaim& claim : s.saves.claims) {
    if (!s.rules.bugs.Has(Bug::kUnsavedClaimServes)) slots |= claim.slots;
    routing->save_overdue = routing->save_overdue || claim.overdue;
  }
  SlotSet served = s.peers.facts(s.myself).slots->set();
  for (const auto& [slot, source] : s.slots.importing()) served.set(slot);
  slots &= served;
}

}  // namespace

Routing RoutingOf(const State& s) {
  Routing routing = RoutingOf(s, nullptr);
  std::vector<uint16_t> numbers(s.peers.row_count(), Routing::kNobody);
  const auto number_of = [&](NodeKey node) {
    if (!node.valid()) return Routing::kNobody;
    uint16_t& number = numbers[node.value];
    if (number == Routing::kNobody) {
      number = static_cast<uint16_t>(routing.places.size());
      routing.places.push_back(PlaceOfNode(s, node, /*tls=*/false));
      if (s.options.tls_port != 0) routing.tls_places.push_back(PlaceOfNode(s, node, /*tls=*/true));
    }
    return number;
  };
  routing.myself = number_of(s.myself);
  routing.my_primary = number_of(s.my_primary());
  s.slots.ForEachOwner(SlotSet::All(), [&](SlotRange range, NodeKey owner) {
    FillRange(range, number_of(owner), &routing.owner);
  });
  for (auto* open : {&routing.migrating, &routing.importing}) {
    for (auto& [slot, node] : *open) node = number_of(NodeKey{node});
  }
  return routing;
}

Routing RoutingOf(const State& s, std::shared_ptr<const PlaceTable> places) {
  static_assert(kNoKey.value == Routing::kNobody);
  Routing routing;
  routing.shared_places = std::move(places);
  routing.in_cluster = true;
  routing.ok = s.health.ok;
  routing.allow_reads_when_down = s.options.allow_reads_when_down && !s.data_check;
  routing.allow_channels_when_down = s.options.allow_pubsubshard_when_down;
  routing.primary = s.i_am_primary();
  routing.shard_id = s.peers.facts(s.myself).shard_id.str();
  routing.myself = s.myself.value;
  const NodeKey primary = s.my_primary();
  routing.my_primary = primary.value;
  if (primary.valid()) {
    routing.primary_ip = std::string(ClientIp(s, primary, {}));
    routing.primary_port = ClientPort(s, primary, false);
    routing.primary_tls_port = ClientPort(s, primary, true);
  }
  routing.owner.resize(kSlots);
  std::ranges::transform(s.slots.owners(), routing.owner.begin(), &NodeKey::value);
  const SlotSet& own = s.peers.facts(s.myself).slots->set();
  if (!own.empty()) routing.likely_owned = own.Ranges().front().first;
  for (const auto& [slot, node] : s.slots.migrating()) routing.migrating[slot] = node.value;
  for (const auto& [slot, node] : s.slots.importing()) routing.importing[slot] = node.value;
  AddUnsavedClaims(s, &routing);
  return routing;
}

const Routing::Place& PlaceOf(const Routing& routing, uint16_t node, bool tls) {
  if (routing.shared_places != nullptr) return routing.shared_places->at(node, tls);
  return (tls ? routing.tls_places : routing.places)[node];
}

bool OwnsSlots(const Routing& routing) {
  if (routing.myself == Routing::kNobody || routing.owner.empty()) return false;
  if (routing.owner[routing.likely_owned] == routing.myself) return true;
  // Without an early exit the compiler vectorizes the loop, which is then much faster than a
  // search.
  uint16_t found = 0;
  for (const uint16_t owner : routing.owner) found |= owner == routing.myself ? 1 : 0;
  return found != 0;
}

std::string_view OwnerOfAll(const Routing& routing, const SlotSet& slots) {
  std::optional<uint16_t> all;
  ForEachRun(slots, routing.owner, [&all](SlotRange, uint16_t owner) {
    all = all.value_or(owner) == owner ? owner : Routing::kNobody;
  });
  const uint16_t owner = all.value_or(Routing::kNobody);
  return owner == Routing::kNobody ? std::string_view() : NodeIdOf(routing, owner);
}

std::string OpenSlotsText(const Routing& routing) {
  std::string text;
  for (const auto& [slot, node] : routing.importing) {
    text += std::to_string(slot) + "<" + NodeIdOf(routing, node) + ",";
  }
  for (const auto& [slot, node] : routing.migrating) {
    text += std::to_string(slot) + ">" + NodeIdOf(routing, node) + ",";
  }
  return text;
}

std::vector<OpenSlotFact> ReadOpenSlots(std::string_view text) {
  std::vector<OpenSlotFact> slots;
  while (slots.size() < kSlots) {
    const size_t mark = text.find_first_of("<>");
    const size_t end = text.find(',', mark);
    const int64_t slot = ParseInteger(text.substr(0, mark)).value_or(-1);
    if (end == std::string_view::npos || end - mark != 1 + kNameLength || slot < 0 ||
        slot >= kSlots)
      break;
    slots.push_back({static_cast<Slot>(slot), text[mark] == '<',
                     std::string(text.substr(mark + 1, kNameLength))});
    text.remove_prefix(end + 1);
  }
  return slots;
}

std::string Redirection(const Routing& routing, Slot slot, const KeyAccess& access) {
  if (!routing.in_cluster) return "";
  const uint16_t owner = routing.owner[slot];
  if (owner == Routing::kNobody) return "CLUSTERDOWN Hash slot not served";
  if (!routing.ok || access.lease_over) {
    const bool allowed =
        access.channel ? routing.allow_channels_when_down : routing.allow_reads_when_down;
    if (!allowed) return "CLUSTERDOWN The cluster is down";
    if (access.write) return "CLUSTERDOWN The cluster is down and only accepts read commands";
  }
  const auto place = [&](uint16_t node) {
    const Routing::Place& where = PlaceOf(routing, node, access.tls);
    return std::to_string(slot) + " " + (access.ipv6 ? where.ipv6 : where.ipv4);
  };
  if (access.channel) return IsOfMyShard(routing, slot) ? "" : "MOVED " + place(owner);
  if (routing.unsaved && routing.unsaved->test(slot) &&
      (owner == routing.myself || access.asking || access.migrates)) {
    return "CLUSTERDOWN The claim to this hash slot has not been saved";
  }
  if (access.migrates && routing.primary && IsOpen(routing, slot)) return "";
  const bool partly = access.present != 0 && access.present != access.keys;
  constexpr char kTryAgain[] = "TRYAGAIN Multiple keys request during rehashing of slot";
  if (access.crosses_databases && routing.primary) return kTryAgain;
  const bool reads_copy = access.readonly_client && !access.write;
  if (owner == routing.myself || (reads_copy && owner == routing.my_primary)) {
    const auto target = routing.migrating.find(slot);
    if (target == routing.migrating.end() || access.present == access.keys) return {};
    return partly ? kTryAgain : "ASK " + place(target->second);
  }
  if (access.asking && (routing.primary || reads_copy) && routing.importing.contains(slot)) {
    return access.keys > 1 && access.present != access.keys ? kTryAgain : "";
  }
  return "MOVED " + place(owner);
}

}  // namespace gossamer
