#include "tools/input_log/incident.h"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <variant>

#include "absl/status/status.h"
#include "core/base/strings.h"
#include "core/bus/codec.h"
#include "core/bus/message_pool.h"
#include "core/cluster/cluster_node.h"
#include "tools/input_log/input_log.pb.h"

namespace gossamer {
namespace {

// A running node has an input ten times a second.
constexpr Duration kLeastStop = Seconds(1);

// A Witness looks at each input before the node gets it. It reads the messages itself, so that it
// also follows the log of another version, whose links the replayed node may number otherwise.
class Witness {
 public:
  void See(const proto::Input& input, const State& state) {
    s_ = &state;
    const Now now{Instant{input.mono_us()}, WallTime{input.wall_us()}};
    if (!version_) now_ = now;
    // A change of roles has the time of the input before, which brought it.
    if (std::exchange(version_, state.peers.version()) != state.peers.version()) SeeRoles();
    PassTime(now);
    // While a cluster forms, links come and go for no fault.
    formed_ = formed_ || state.health.ok || state.slots.assigned() == kSlots;
    const LinkId link{input.link()};
    switch (input.kind()) {
      case proto::Input::FRAME:
        return SeeFrame(link, BytesOf(input.frame()));
      case proto::Input::LINK_UP:
        return SeeLinkUp(link);
      case proto::Input::LINK_DOWN:
        return SeeLinkDown(link, static_cast<LinkError>(input.code()));
      case proto::Input::COMMAND:
        return SeeCommand(input);
      case proto::Input::TICK:
        return SeeSilences();
      default:
        return;
    }
  }

  const std::vector<Sighting>& sightings() const { return sightings_; }
  const std::set<NodeName>& down_at_first() const { return down_at_first_; }

 private:
  using Kind = Sighting::Kind;

  // What is known of a peer since its last message.
  struct Silence {
    Instant since;
    std::optional<size_t> sighting = std::nullopt;
    Instant connected = kNever;        // its machine took a connection
    Instant heard_by_others = kNever;  // gossip told of a later answer
  };
  struct Peer {
    Silence silence;
    bool failed_before = false;  // FAIL when it was first seen, and not heard since
    bool in_closed = false;
    bool in_was_brief = false;  // the link that it closed carried a single message
    bool out_closed = false;
    Instant watched_since;   // it has not been absent after this
    Instant asked = kNever;  // for votes, the last time
    std::optional<NodeName> primary;
  };

  struct Link {
    NodeName peer;        // who spoke last
    bool is_new = false;  // the log has its beginning
    uint64_t messages = 0;
  };

  Duration timeout() const { return s_->options.node_timeout; }
  const NodeName& myself() const { return s_->peers.name(s_->myself); }
  bool IsOlder(Instant at, Duration age) const { return at != kNever && now_.mono - at > age; }
  bool IsWithin(Instant at, Duration age) const { return at != kNever && !IsOlder(at, age); }

  void Add(Kind kind, const NodeName& node) { sightings_.push_back({kind, node, now_.mono}); }

  Peer* Find(const NodeName& name) {
    const auto found = peers_.find(name);
    return found == peers_.end() ? nullptr : &found->second;
  }

  NodeName PeerOf(LinkId link) const {
    if (const auto found = links_.find(link.value);
        found != links_.end() && found->second.messages > 0) {
      return found->second.peer;
    }
    const NodeKey key = s_->links.Contains(link) ? s_->links.peer(link) : kNoKey;
    return key.valid() ? s_->peers.name(key) : NodeName{};
  }

  void PassTime(Now now) {
    const Instant before = std::exchange(now_, now).mono;
    if (!formed_ || !IsOlder(before, std::max(kLeastStop, timeout() / 2))) return;
    sightings_.push_back({Kind::kStopped, myself(), before, now.mono});
    for (auto& [name, peer] : peers_) peer.silence.since = peer.watched_since = now.mono;
  }

  // ---- Absences ----

  void BeginAbsence(Kind kind, const NodeName& name, Instant at, Peer* peer) {
    EndAbsence(peer);
    peer->silence.sighting = sightings_.size();
    sightings_.push_back({kind, name, at});
  }

  void EndAbsence(Peer* peer) {
    if (!peer->silence.sighting) return;
    sightings_[*peer->silence.sighting].until = peer->watched_since = now_.mono;
  }

  bool HasEnded(const Peer& peer) const {
    return peer.silence.sighting && sightings_[*peer.silence.sighting].kind == Kind::kEnded;
  }

  void SeeLinkUp(LinkId link) {
    links_[link.value] = {.peer = {}, .is_new = true};
    Peer* const peer = link.inbound() ? nullptr : Find(PeerOf(link));
    if (peer != nullptr) peer->silence.connected = std::min(peer->silence.connected, now_.mono);
  }

  void SeeLinkDown(LinkId link, LinkError error) {
    const NodeName name = PeerOf(link);
    const Link closed = links_[link.value];
    links_.erase(link.value);
    Peer* const peer = Find(name);
    if (peer == nullptr || error == LinkError::kUnreachable || error == LinkError::kTimedOut)
      return;
    // A living peer closes the link that it opened when it misses an answer, but not the other one.
    (link.inbound() ? peer->in_closed : peer->out_closed) = true;
    // After a second handshake with a node that it knows it does close both, but refuses no new
    // one.
    if (link.inbound()) peer->in_was_brief = closed.is_new && closed.messages <= 1;
    if (peer->in_was_brief && error != LinkError::kRefused) return;
    if (formed_ && peer->in_closed && peer->out_closed && !peer->failed_before &&
        !HasEnded(*peer)) {
      BeginAbsence(Kind::kEnded, name, now_.mono, peer);
    }
  }

  // Returns the middle between the last sign of life and the first ping without an answer.
  Instant BeginOfSilence(NodeKey key, Instant heard) const {
    const Instant alive = std::max(heard, now_.mono - timeout() * 3 / 2);
    if (!s_->peers.PingPending(key)) return alive;
    const int64_t ping_ms =
        std::clamp<int64_t>(s_->peers.ping_sent_ms(key), 0, now_.mono.us / 1000);
    return alive + std::max(Instant{ping_ms * 1000} - alive, Duration{}) / 2;
  }

  // In a large cluster two nodes may not talk for long, so only a suspect's silence counts.
  void SeeSilences() {
    if (!formed_) return;
    for (const NodeKey key : s_->peers.order()) {
      if (!s_->peers.Has(key, flag::kPfail | flag::kFail)) continue;
      const NodeName& name = s_->peers.name(key);
      Peer* const peer = Find(name);
      if (peer == nullptr || !IsOlder(peer->silence.since, timeout())) continue;
      if (peer->failed_before) {
        down_at_first_.insert(name);
      } else if (!peer->silence.sighting) {
        const Instant at = BeginOfSilence(key, peer->silence.since);
        BeginAbsence(peer->out_closed ? Kind::kEnded : Kind::kUnreachable, name, at, peer);
      } else if (Kind& kind = sightings_[*peer->silence.sighting].kind;
                 kind == Kind::kUnreachable) {
        // Both signs also come just before a node is back, so the silence has to outlast them.
        if (IsOlder(peer->silence.connected, timeout() / 4)) kind = Kind::kStopped;
        if (IsOlder(peer->silence.heard_by_others, timeout())) kind = Kind::kLinkCut;
      }
    }
  }

  // ---- Messages ----

  void SeeFrame(LinkId link, ByteSpan bytes) {
    FrameReader reader;
    ByteSpan frame;
    MessageRef message;
    if (reader.Read(&bytes, &frame) != FrameError::kNone || frame.empty()) return;
    if (Decode(frame, &pool_, &message) != FrameError::kNone) return;
    const NodeName name = message->light ? PeerOf(link) : NameOf(message->header.sender);
    links_[link.value].peer = name;
    ++links_[link.value].messages;
    Peer* const peer = Find(name);
    if (peer == nullptr) return;
    if (std::exchange(peer->failed_before, false) && down_at_first_.contains(name)) {
      Add(Kind::kReturned, name);
    }
    EndAbsence(peer);
    peer->silence = {now_.mono};
    (link.inbound() ? peer->in_closed : peer->out_closed) = false;
    if (const auto* heartbeat = std::get_if<Heartbeat>(&message->body)) SeeGossip(*heartbeat);
    if (message->type == MessageType::kAuthRequest) SeeRequest(name, message->header, peer);
  }

  NodeName NameOf(NodeKey key) const { return key.valid() ? pool_.names().name(key) : NodeName{}; }

  void SeeGossip(const Heartbeat& heartbeat) {
    for (const GossipEntry& entry : heartbeat.gossip) {
      Peer* const peer = Find(NameOf(entry.node));
      if (peer == nullptr || !peer->silence.sighting) continue;
      const Duration age = now_.wall - WallTime{Seconds(entry.pong_received_s).us};
      if (!IsOlder(sightings_[*peer->silence.sighting].at, age + timeout())) continue;
      peer->silence.heard_by_others = std::min(peer->silence.heard_by_others, now_.mono);
    }
  }

  // ---- Failovers ----

  void SeeRequest(const NodeName& name, const Header& header, Peer* peer) {
    const Instant before = std::exchange(peer->asked, now_.mono);
    if ((header.mflags[0] & mflag::kForceAck) == 0) return;
    if (IsWithin(before, s_->options.manual_failover_timeout)) return;
    const Peer* const primary = Find(NameOf(header.replicaof));
    if (primary == nullptr) return;
    const bool absent = primary->silence.sighting || primary->failed_before;
    // The best replica of a failed primary forces the vote, too. Valkey 9.1 never takes back the
    // flag that tells of this, so it counts only with a primary that may have failed.
    const bool doubted = absent || IsOlder(primary->silence.since, timeout() / 2) ||
                         IsWithin(primary->watched_since, timeout());
    if ((header.flags & flag::kMyPrimaryFail) != 0 && doubted) return;
    // Without FORCE the primary has to answer.
    Add(absent ? Kind::kForcedFailover : Kind::kFailover, name);
  }

  void SeeCommand(const proto::Input& input) {
    if (input.words().empty() || Lower(input.words(0)) != "failover" || s_->i_am_primary()) return;
    const std::string mode = input.words_size() > 1 ? Lower(input.words(1)) : "";
    if (mode.empty()) Add(Kind::kFailover, myself());
    if (mode == "force") Add(Kind::kForcedFailover, myself());
    if (mode == "takeover") Add(Kind::kTakeover, myself());
  }

  void SeeRoles() {
    for (const NodeKey key : s_->peers.order()) {
      if (s_->peers.Has(key, flag::kHandshake)) continue;
      const auto [place, added] = peers_.try_emplace(s_->peers.name(key));
      Peer& peer = place->second;
      if (added) {
        peer.silence.since = peer.watched_since = now_.mono;
        peer.failed_before = s_->peers.Has(key, flag::kFail);
      }
      if (const NodeKey primary = s_->peers.facts(key).replicaof; primary.valid()) {
        peer.primary = s_->peers.name(primary);
      } else if (peer.primary && s_->peers.IsVoting(key)) {
        SeePromotion(place->first, &peer);
      }
    }
  }

  void SeePromotion(const NodeName& name, Peer* peer) {
    // A request for votes goes to everybody, so it is missed only while one of the two is away.
    const bool watched = !peer->silence.sighting && IsOlder(peer->watched_since, timeout());
    if (name != myself() && watched && !IsWithin(peer->asked, timeout() * 2)) {
      Add(Kind::kTakeover, name);
    }
    Add(Kind::kPromoted, name);
    peer->primary.reset();
    peer->asked = kNever;
  }

  const State* s_ = nullptr;
  Now now_;
  bool formed_ = false;
  std::optional<uint64_t> version_;
  MessagePool pool_;
  std::map<NodeName, Peer> peers_;
  std::map<uint32_t, Link> links_;
  std::set<NodeName> down_at_first_;
  std::vector<Sighting> sightings_;
};

// What no failover changes: the members, and which slots belong together.
struct ClusterShape {
  explicit ClusterShape(const NodesConf& layout) {
    for (const NodesConfNode& node : layout.nodes) {
      members.insert(node.name);
      for (const SlotRange& range : node.slots) ranges.emplace(range.first, range.last);
    }
  }
  friend bool operator==(const ClusterShape&, const ClusterShape&) = default;

  std::set<NodeName> members;
  std::set<std::pair<Slot, Slot>> ranges;
};

// Runs the node again for its view at `at`, and for that at the end.
absl::Status TakeLayout(std::string_view previous, std::string_view segment, Instant at,
                        Incident* out) {
  const auto watch = [&](const proto::Input& input, const ClusterNode& node) {
    const Now now{Instant{input.mono_us()}, WallTime{input.wall_us()}};
    if (now.mono >= at && out->layout.nodes.empty()) {
      out->begin = {at, now.wall + (at - now.mono)};
      out->layout = node.Serialize(now);
      out->options = node.state().options;
    }
    if (now.mono == out->replay.end) {
      out->reshaped = ClusterShape(node.Serialize(now)) != ClusterShape(out->layout);
    }
  };
  if (const auto again = WatchNode(previous, segment, watch); !again.ok()) return again.status();
  return out->layout.nodes.empty() ? absl::InvalidArgumentError("the log has no inputs")
                                   : absl::OkStatus();
}

}  // namespace

absl::StatusOr<Incident> ReadIncident(std::string_view previous, std::string_view segment) {
  Witness witness;
  auto replay =
      WatchNode(previous, segment, [&](const proto::Input& input, const ClusterNode& node) {
        witness.See(input, node.state());
      });
  if (!replay.ok()) return replay.status();
  Incident out;
  out.replay = *std::move(replay);
  std::vector<Sighting>& seen = out.sightings = witness.sightings();
  std::stable_sort(seen.begin(), seen.end(),
                   [](const Sighting& a, const Sighting& b) { return a.at < b.at; });
  const auto is_cause = [](const Sighting& s) { return s.kind != Sighting::Kind::kPromoted; };
  seen.erase(seen.begin(), std::find_if(seen.begin(), seen.end(), is_cause));
  const Instant begin = seen.empty() ? out.replay.end : seen.front().at;
  if (absl::Status taken = TakeLayout(previous, segment, begin, &out); !taken.ok()) return taken;
  const ClusterShape shape(out.layout);
  std::erase_if(seen, [&](const Sighting& s) { return !shape.members.contains(s.node); });
  for (NodesConfNode& node : out.layout.nodes) {
    // FAIL outlasts a node's return, and a nodes.conf may be old.
    if (!witness.down_at_first().contains(node.name))
      node.flags &= static_cast<uint16_t>(~flag::kFail);
  }
  return out;
}

}  // namespace gossamer
