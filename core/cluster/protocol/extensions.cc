#include "core/cluster/protocol/extensions.h"

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>

#include "core/cluster/protocol/membership.h"
#include "core/cluster/protocol/roles.h"
#include "core/cluster/protocol/slot_ownership.h"
#include "core/cluster/text/node_line.h"

namespace gossamer {
namespace {

// Peers can make this node keep so many others on its blacklist. DEVIATION: no release has a bound.
constexpr size_t kMaxForgotten = 1024;

// True if an operator has added the node again while others still ask to forget it.
bool WasAddedAgain(const Turn& t, const NodeName& name) {
  const auto entry = t.s.blacklist.find(name);
  return t.s.rules.forgotten_keep_away && entry != t.s.blacklist.end() && entry->second > t.ms &&
         t.s.peers.Find(name).valid();
}

Extensions MyExtensions(Turn& t) {
  State& s = t.s;
  const ClusterOptions& o = s.options;
  Extensions x;
  x.hostname = o.announce_hostname;
  s.extensions_until = INT64_MAX;
  if (!s.rules.extension_shard) return x;
  x.human_nodename = o.announce_human_nodename;
  x.client_ipv4 = o.announce_client_ipv4;
  x.client_ipv6 = o.announce_client_ipv6;
  if (s.rules.extension_client_ports) {
    x.client_port = o.announce_client_port;
    x.client_tls_port = o.announce_client_tls_port;
  }
  if (s.rules.extension_zone) x.availability_zone = o.availability_zone;
  if (s.rules.extension_priority) x.replica_priority = o.replica_priority;
  for (const auto& [name, expiry] : s.blacklist) {
    if (expiry <= t.ms || WasAddedAgain(t, name)) continue;
    const int64_t left_ms = expiry - t.ms;
    x.forgotten.push_back({name, static_cast<uint64_t>(left_ms / 1000)});
    s.extensions_until = std::min(s.extensions_until, t.ms + left_ms % 1000 + 1);
  }
  x.shard_id = s.peers.facts(s.myself).shard_id;
  return x;
}

// Forgets a node as the sender did, unless it is this one, its primary or the sender itself.
void ForgetWithSender(Turn& t, NodeKey sender, const ForgottenNode& forgotten) {
  State& s = t.s;
  if (!forgotten.node.valid()) return;
  const NodeKey node = s.peers.Find(forgotten.node);
  // DEVIATION: the releases go on introducing themselves to whoever was told to forget them.
  if (node == s.myself && s.rules.forgotten_keep_away) s.peers.SetMark(sender, mark::kForgotMe);
  if (!node.valid() || node == s.myself || node == s.my_primary() || node == sender) return;
  if (WasAddedAgain(t, forgotten.node)) return;
  // The bound limits what peers can make this node remember and repeat in every heartbeat.
  if (!Blacklisted(t, forgotten.node) && s.blacklist.size() >= kMaxForgotten) return;
  constexpr uint64_t kLongestTtlS = 365 * 86400;
  const uint64_t ttl_s = std::min(forgotten.ttl_s, kLongestTtlS);
  BlacklistAdd(t, forgotten.node, Seconds(static_cast<int64_t>(ttl_s)));
  RemoveNode(t, node);
}

void TakeShardId(Turn& t, NodeKey sender, const ShardId* claimed) {
  State& s = t.s;
  ShardId shard = s.peers.facts(sender).shard_id;
  const NodeKey primary = s.peers.facts(sender).replicaof;
  if (claimed == nullptr) {
    if (primary.valid()) shard = s.peers.facts(primary).shard_id;
  } else if (!(*claimed == shard)) {
    const bool at_home = primary.valid() && s.peers.facts(primary).shard_id == *claimed;
    const bool refused = s.rules.replicas_share_shard && s.peers.IsReplica(sender) && !at_home;
    if (!refused) shard = *claimed;
  }
  if (!(shard == s.peers.facts(sender).shard_id)) {
    const bool splits =
        s.rules.leases && s.peers.IsVoting(sender) && VotersInShardOf(s, sender) > 1;
    s.peers.EditFacts(sender, [&shard](PeerFacts* facts) { facts->shard_id = shard; });
    // A vote for a replica that misses the change must still fence its primary.
    if (splits) RelinkReplicasOf(t, sender);
    t.Todo(todo::kSave);
    FollowOwnerOfMyShard(t, sender);
  }
  // This node is in its primary's shard, even if it joined before an extension told which one that
  // is.
  if (sender == s.my_primary() && !(shard == s.peers.facts(s.myself).shard_id)) {
    s.peers.EditFacts(s.myself, [&shard](PeerFacts* facts) { facts->shard_id = shard; });
    s.extensions = nullptr;
    t.Todo(todo::kSaveFsync);
  }
}

// The text by which a peer calls itself, or nothing if it would break the texts and files that
// repeat it. DEVIATION: the releases take any text.
std::string_view Plain(const std::string& text) {
  return text.size() <= kMaxPlainText && IsPlainText(text) ? std::string_view{text}
                                                           : std::string_view{};
}

// What is known is plain, so the same text need not be looked at again in every heartbeat.
inline bool IsNews(const std::string& known, const std::string& text) {
  if (text.empty()) return !known.empty();
  return known != text && known != Plain(text);
}

}  // namespace

ExtensionsRef CurrentExtensions(Turn& t) {
  State& s = t.s;
  if (!s.extensions || t.ms >= s.extensions_until) {
    s.extensions = ExtensionsRef(new SharedExtensions(MyExtensions(t)));
  }
  return s.extensions;
}

bool PeerTakesExtensions(const State& s, NodeKey peer) {
  if (s.peers.Has(peer, flag::kExtensions)) return true;
  return s.rules.link_extensions && (s.peers.marks(peer) & mark::kLinkExtensions) != 0;
}

void ApplyExtensions(Turn& t, NodeKey sender, const Heartbeat& heartbeat) {
  State& s = t.s;
  static const Extensions kNone;
  const Extensions& x = heartbeat.extensions ? heartbeat.extensions->get() : kNone;
  if (!s.rules.extension_shard) {
    if (s.peers.facts(sender).address.hostname == Plain(x.hostname)) return;
    s.peers.EditFacts(sender,
                      [&](PeerFacts* facts) { facts->address.hostname = Plain(x.hostname); });
    t.Todo(todo::kSave);
    return;
  }
  // An extension that this release does not know says nothing.
  const Extensions& ports = s.rules.extension_client_ports ? x : kNone;
  const Extensions& zone = s.rules.extension_zone ? x : kNone;
  const uint32_t priority = s.rules.extension_priority ? x.replica_priority : 0;
  const PeerAddress& known = s.peers.facts(sender).address;
  const bool news =
      IsNews(known.hostname, x.hostname) || IsNews(known.human_nodename, x.human_nodename) ||
      IsNews(known.client_ipv4, x.client_ipv4) || IsNews(known.client_ipv6, x.client_ipv6) ||
      known.client_port != ports.client_port || known.client_tls_port != ports.client_tls_port ||
      IsNews(known.availability_zone, zone.availability_zone) || known.replica_priority != priority;
  if (news) {
    s.peers.EditFacts(sender, [&](PeerFacts* facts) {
      PeerAddress& a = facts->address;
      a.hostname = Plain(x.hostname);
      a.human_nodename = Plain(x.human_nodename);
      a.client_ipv4 = Plain(x.client_ipv4);
      a.client_ipv6 = Plain(x.client_ipv6);
      a.client_port = ports.client_port;
      a.client_tls_port = ports.client_tls_port;
      a.availability_zone = Plain(zone.availability_zone);
      a.replica_priority = priority;
    });
    t.Todo(todo::kSave);
  }
  TakeShardId(t, sender, heartbeat.extensions ? heartbeat.extensions->valid_shard_id() : nullptr);
  for (const ForgottenNode& forgotten : x.forgotten) ForgetWithSender(t, sender, forgotten);
}

}  // namespace gossamer
