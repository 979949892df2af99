#include "sim/check/evidence/map_fetcher.h"

#include <string>
#include <string_view>
#include <utility>

#include "absl/strings/str_cat.h"

namespace gossamer::sim {

bool MapFetcher::pending(uint32_t node) {
  // A connection to a machine that was lost stays silent.
  constexpr Duration kPatience = Seconds(2);
  const Node& n = nodes_[node];
  const Duration round_trip = streams_.servers().Latency(kNoServer, node, UINT32_MAX) * 2;
  return n.connection && n.connection->unanswered() > 0 &&
         streams_.scheduler().now() < n.asked_at + kPatience + round_trip * 100;
}

void MapFetcher::Fetch(uint32_t node) {
  if (pending(node)) return;
  Node& n = nodes_[node];
  n.asked_at = streams_.scheduler().now();
  if (!n.connection || n.connection->closed() || n.connection->unanswered() > 0) {
    n.connection.reset();
    SocketPtr socket = streams_.ConnectAtOnce(kNoServer, node);
    if (socket == nullptr) return Finish(node, nullptr);
    n.connection.emplace(std::move(socket), &streams_);
  }
  const auto ask = [&n](std::string_view subcommand, resp::Reply* stored) {
    n.connection->Send({"CLUSTER", subcommand}, [stored](const resp::Reply* reply) {
      if (reply != nullptr) *stored = *reply;
    });
  };
  ask("NODES", &n.replies.nodes);
  ask("SLOTS", &n.replies.slots);
  ask("SHARDS", &n.replies.shards);
  n.connection->Send({"CLUSTER", "NODES"},
                     [this, node](const resp::Reply* reply) { Finish(node, reply); });
}

void MapFetcher::Finish(uint32_t node, const resp::Reply* nodes_again) {
  using Kind = resp::Reply::Kind;
  Node& n = nodes_[node];
  const Servers& servers = streams_.servers();
  n.latest = {nullptr, streams_.scheduler().now()};
  if (nodes_again == nullptr || n.replies.slots.kind != Kind::kArray ||
      servers.node(node) == nullptr)
    return;
  n.latest.map = std::make_shared<ClientMap>(
      ClientMapOf(n.replies, servers.ContactOf(node).first,
                  [&](std::string_view text) { return servers.AddressOf(text); }));
  if (n.replies.nodes.kind != Kind::kBulk || !SameOwners(n.replies.nodes, *nodes_again))
    return verdict_.Count(n.latest.at, node, "map changed between the replies");
  std::string wrong = SlotsDisagreement(n.replies);
  if (wrong.empty() && n.replies.shards.kind == Kind::kArray) {
    wrong = ShardsDisagreement(n.replies);
    // These list the slots of a shard's first primary, even if it has been replaced.
    // SOURCE: https://github.com/valkey-io/valkey/pull/790
    const std::string_view rules = servers.node(node)->state().rules.name;
    if (!wrong.empty() && (rules.starts_with("redis") || rules.starts_with("valkey-7")))
      return verdict_.Count(n.latest.at, node, "known bug in CLUSTER SHARDS of this version");
  }
  ++verdict_.judged;
  if (!wrong.empty() && !std::exchange(n.reported, true))
    verdict_.Report(n.latest.at, node, absl::StrCat(wrong, " on node ", node));
}

}  // namespace gossamer::sim
