#include "tools/gossamer_server/bus_host.h"

#include <algorithm>
#include <deque>
#include <filesystem>
#include <optional>
#include <unordered_map>
#include <unordered_set>
#include <utility>
#include <variant>
#include <vector>

#include "asio/ip/tcp.hpp"
#include "asio/post.hpp"
#include "asio/steady_timer.hpp"
#include "core/base/strings.h"
#include "core/bus/codec.h"
#include "core/cluster/text/node_view.h"
#include "tools/gossamer_server/aligned_clocks.h"
#include "tools/gossamer_server/bus_counters.h"
#include "tools/gossamer_server/bus_link.h"
#include "tools/gossamer_server/data_facts.h"
#include "tools/gossamer_server/event_log.h"
#include "tools/gossamer_server/inbound_ids.h"
#include "tools/gossamer_server/nodes_conf_file.h"
#include "tools/gossamer_server/pending_saves.h"
#include "tools/gossamer_server/random_id.h"
#include "tools/gossamer_server/server_clock.h"
#include "tools/gossamer_server/sockets.h"
#include "tools/gossamer_server/stall_watch.h"
#include "tools/input_log/input_log.h"

namespace gossamer::server {
namespace {

using asio::ip::tcp;

}  // namespace

struct BusHost::Impl {
  Impl(const ServerConfig& server_config, Log* server_log, asio::io_context* context)
      : config(server_config), log(server_log), io(context), timer(*context) {
    events.up = [this](BusLink& link) { OnUp(link); };
    events.bytes = [this](BusLink& link, ByteSpan bytes) { OnBytes(link, bytes); };
    events.down = [this](BusLink& link, LinkError error) { OnDown(link, error); };
    events.drained = [this](BusLink& link) { NoteQueue(link); };
  }

  // ---- Turns ----

  // Gives the node one input, and carries out everything that follows from it.
  template <class Input>
  void Turn(Input input) {
    const Now now = clocks.Align(SampleClocks());
    effects.Clear();
    node->OnData(Facts(now));
    NoteCompleteness(now);
    input(now);
    Execute();
    node->EndBatch(now, &effects);
    Execute();
    for (const LinkId id : std::exchange(dirty, {})) {
      if (const auto link = Find(id)) link->Flush();
    }
    log->SetRole(state().i_am_primary() ? 'M' : 'S');
    state_log.Note(state(), now.mono, log);
    PublishRouting();
    const DataCheckState check{state().data_check.has_value(), node->node().copy_source()};
    if (std::exchange(published_check, check) != check) data->SetDataCheck(check);
    data->Commit();
    Rearm();
  }

  // A replica without its primary's data is no candidate, and the others know it.
  void NoteCompleteness(Now now) {
    const bool barred = !data->complete() && !config.failover_without_data;
    if (barred == no_failover) return;
    no_failover = barred;
    node->OnConfig(now, Options(config.cluster), &effects);
    Execute();
  }

  ClusterOptions Options(ClusterOptions options) const {
    options.replica_no_failover = options.replica_no_failover || no_failover;
    return options;
  }

  // Tells the data side where keys belong when that may have changed.
  void PublishRouting() {
    const Instant lease_end = node->node().lease_end();
    if (std::exchange(told_lease_end, lease_end) != lease_end) data->ServeUntil(lease_end);
    const uint64_t version = state().peers.version();
    if (version == routed_version && state().health.ok == routed_ok && !commanded) return;
    routed_version = version;
    routed_ok = state().health.ok;
    commanded = false;
    data->Route(std::make_shared<const Routing>(RoutingOf(state())));
  }

  // Returns what this server tells its node of the data.
  DataFacts Facts(Now now) const {
    const DataFacts facts = data->Facts();
    return config.failover_without_data ? Pretended(facts, now) : facts;
  }

  void Rearm() {
    const Instant due = node->node().NextDeadline();
    if (due == armed) return;
    armed = due;
    TickAt(due);
  }

  void TickAt(Instant due) {
    timer.expires_after(TimeUntil(due));
    timer.async_wait([this](const std::error_code& error) {
      if (error || stopped) return;
      armed = kNever;
      if (Silent()) return TickAt(MonotonicNow() + Millis(50));
      Turn([this](Now now) { node->Tick(now, &effects); });
    });
  }

  // ---- Effects ----

  void Execute() {
    // No Do() adds to the list while this loop reads it: a link that fails meanwhile is reported to
    // the node in a later turn.
    for (Effect& effect : effects.list()) std::visit([this](auto& e) { Do(e); }, effect);
    effects.Clear();
  }
  void Do(Send& send) {
    if (!saves.Hold(send)) SendNow(send.link, *send.message);
  }
  void Do(Open& open) {
    auto link = std::make_shared<BusLink>(io, open.link, &events, config, log);
    links[open.link.value] = link;
    const Endpoint to = filter.no_new_links ? Endpoint{} : open.address->get().address.endpoint;
    tcp::endpoint endpoint;
    if (EndpointFrom(to.ip, to.cport, &endpoint)) return link->Connect(endpoint);
    // Some nodes announce a host name in place of an IP address.
    if (!to.ip.empty()) return link->Connect(std::string(to.ip.view()), to.cport, &names);
    asio::post(*io, [this, link] {
      if (link->closed()) return;
      link->Close();
      OnDown(*link, LinkError::kUnreachable);
    });
  }
  void Do(Close& close) {
    if (const auto link = Find(close.link)) {
      link->Flush();
      Drop(*link);
    }
  }
  void Do(Persist& persist) {
    saves.Ask(persist);
    StartSave();
  }
  void Do(Emit& emit) { LogEvent(node->node(), emit.event, log); }
  void Do(Replicate& replicate) {
    replicate.primary.valid() ? data->Follow(replicate.full_sync) : data->StopFollowing();
  }
  void Do(Promote&) { data->Promote(); }
  void Do(PauseWrites& pause) {
    pause_kept = true;
    data->PauseWrites(pause.until, nullptr);
  }
  void Do(Unpause&) { data->PauseWrites(SampleClocks().mono, nullptr); }
  void Do(DropSlots& drop) { data->DropSlots(drop.slots->set()); }
  void Do(FlushData&) { data->FlushData(); }
  void Do(Deliver& deliver) {
    const auto* publish = std::get_if<gossamer::Publish>(&deliver.message->body);
    if (publish == nullptr) return;
    data->Deliver(deliver.message->type == MessageType::kPublishShard, publish->channel,
                  publish->message);
  }

  void SendNow(LinkId id, const Message& message) {
    const auto link = Find(id);
    if (link == nullptr) return;
    Encode(message, tables.pool.names(), link->out());
    LogSent(state(), id, message, log);
    dirty.push_back(id);
    NoteQueue(*link);
    if (link->queued() <= kMostOutputBytes) return;
    log->Warning("a bus link is ended: its peer takes nothing and the output is full");
    EndLink(*link, LinkError::kReset);
  }

  // ---- Links ----

  std::shared_ptr<BusLink> Find(LinkId id) const {
    const auto found = links.find(id.value);
    return found == links.end() ? nullptr : found->second;
  }

  void Drop(BusLink& link) {
    const LinkId id = link.id();
    link.Close();
    CountInput(link);
    over_limit.erase(id.value);
    if (links.erase(id.value) != 0 && id.inbound()) {
      inbound_ids.Give(id);
      --inbound;
    }
  }

  void OnUp(BusLink& link) {
    Turn([&](Now now) { node->OnLinkUp(now, link.id(), link.peer(), &effects); });
  }

  void OnDown(BusLink& link, LinkError error) {
    const LinkId id = link.id();
    Drop(link);
    Turn([&](Now now) { node->OnLinkDown(now, id, error, &effects); });
  }

  void OnBytes(BusLink& link, ByteSpan bytes) {
    if (!Silent()) return TakeBytes(link, bytes);
    if (!stall.Hold(link.id().value, bytes)) EndLink(link, LinkError::kReset);
  }

  void TakeBytes(BusLink& link, ByteSpan bytes) {
    Turn([&](Now now) {
      while (!bytes.empty() && !link.closed()) {
        ByteSpan frame;
        const FrameError error = link.reader().Read(&bytes, &frame);
        if (error == FrameError::kNone && frame.empty()) break;
        if (error == FrameError::kNone && IsFiltered(frame)) {
          counters.CountReceived(PeekType(frame));
          if (filter.close_link) EndLink(link, LinkError::kReset);
          continue;
        }
        if (error == FrameError::kNone && AsksForPause(frame)) {
          PauseFirst(link, frame);
        } else if (error == FrameError::kNone) {
          const uint64_t refused = state().stats.bad_frames;
          node->OnFrame(now, link.id(), link.peer(), frame, &effects);
          if (state().stats.bad_frames != refused) counters.CountReceived(PeekType(frame));
        } else {
          node->OnBadBytes(now, link.id(), error, &effects);
        }
        Execute();
      }
    });
    CountInput(link);
    if (link.closed() || input_bytes <= kMostInputBytes || link.input_bytes <= kSmallInput) return;
    log->Warning("a bus link is ended: its peer sends a frame that never ends");
    EndLink(link, LinkError::kReset);
  }

  // ---- A replica that wants to take over ----

  static bool AsksForPause(ByteSpan frame) {
    return PeekType(frame) == static_cast<uint16_t>(MessageType::kMfStart);
  }

  // The node answers a replica that wants to take over with the offset at which all writes have
  // stopped. The data are on another thread, so they stop first, and then the node gets the
  // message.
  void PauseFirst(BusLink& link, ByteSpan frame) {
    const Duration timeout = state().options.manual_failover_timeout;
    const std::vector<uint8_t> copy(frame.begin(), frame.end());
    data->PauseWrites(SampleClocks().mono + timeout * 2, [this, id = link.id(), copy] {
      const auto from = Find(id);
      if (stopped) return;
      pause_kept = false;
      if (from != nullptr) {
        Turn([&](Now now) { node->OnFrame(now, id, from->peer(), copy, &effects); });
      }
      if (!pause_kept) data->PauseWrites(SampleClocks().mono, nullptr);
      data->Commit();
    });
  }

  // ---- Silence ----

  // Says whether the keys have made no progress for so long that others should take over. Then the
  // member says and hears nothing, as if its process hung.
  bool Silent() {
    if (stall.IsStalled(data->busy_since(), config.stall_timeout_ms, log)) return true;
    for (const auto& [id, bytes] : stall.TakeHeld()) {
      if (const auto link = Find(LinkId{id})) TakeBytes(*link, BytesOf(bytes));
    }
    return false;
  }

  bool IsFiltered(ByteSpan frame) const {
    if (filter.type == PacketFilter::kNone) return false;
    return filter.type == PacketFilter::kAll || filter.type == PeekType(frame);
  }

  void CountInput(BusLink& link) {
    const size_t now_held = link.closed() ? 0 : link.reader().buffered();
    input_bytes += now_held - link.input_bytes;
    link.input_bytes = now_held;
  }

  // Closes a link from this side. The node is told in a later turn, as the caller may be in one.
  void EndLink(BusLink& link, LinkError error) {
    const LinkId id = link.id();
    Drop(link);
    asio::post(*io, [this, id, error] {
      if (stopped) return;
      Turn([&](Now now) { node->OnLinkDown(now, id, error, &effects); });
    });
  }

  // Tells the node when the output of a link passes its limit, up or down.
  void NoteQueue(BusLink& link) {
    const uint64_t limit = state().options.link_sendbuf_limit_bytes;
    const bool over = limit != 0 && link.queued() > limit;
    const bool was_over = over_limit.contains(link.id().value);
    if (over == was_over) return;
    if (over) {
      over_limit.insert(link.id().value);
    } else {
      over_limit.erase(link.id().value);
    }
    const LinkId id = link.id();
    const uint64_t bytes = link.queued();
    asio::post(*io, [this, id, bytes] {
      if (Find(id) == nullptr) return;
      Turn([&](Now now) { node->OnQueue(now, id, bytes, &effects); });
    });
  }

  // ---- Accepting ----

  absl::Status Listen() {
    absl::Status listening =
        ListenOn(config, config.actual_bus_port(), "the cluster bus", io, &acceptors);
    if (!listening.ok()) return listening;
    for (tcp::acceptor& acceptor : acceptors) {
      AcceptAll(
          &acceptor, [this] { return !stopped; }, [this](tcp::socket socket) { Take(&socket); });
    }
    return listening;
  }

  void Take(tcp::socket* socket) {
    if (inbound >= kMostInboundLinks && !MakeRoom()) return;
    const LinkId id = inbound_ids.Take();
    ++inbound;
    NoteUnknown(id);
    auto link = std::make_shared<BusLink>(io, id, &events, config, log);
    links[id.value] = link;
    link->Adopt(std::move(*socket));
  }

  bool IsUnknown(LinkId id) const {
    if (Find(id) == nullptr) return false;
    return !state().links.Contains(id) || !state().links.peer(id).valid();
  }

  void NoteUnknown(LinkId id) {
    if (unknown.size() >= 2 * kMostInboundLinks) {
      std::erase_if(unknown, [this](LinkId old) { return !IsUnknown(old); });
    }
    unknown.push_back(id);
  }

  // Ends the oldest inbound link whose peer is not known yet. Returns false when there is none.
  bool MakeRoom() {
    while (!unknown.empty()) {
      const LinkId id = unknown.front();
      unknown.pop_front();
      if (!IsUnknown(id)) continue;
      EndLink(*Find(id), LinkError::kReset);
      return true;
    }
    return false;
  }

  // ---- Views ----

  // Returns the reply to CLUSTER LINKS. The host makes it, as the node does not know the buffers of
  // its links.
  CommandReply LinksReply() const {
    std::vector<CommandReply> items;
    for (const NodeKey peer : NodesByName(state())) {
      const PeerTable& peers = state().peers;
      if (peers.HasOutLink(peer)) AddLink(peers.out_link(peer), peer, &items);
      if (peers.HasInLink(peer)) AddLink(peers.in_link(peer), peer, &items);
    }
    return CommandReply::Array(std::move(items));
  }

  void AddLink(LinkId id, NodeKey peer, std::vector<CommandReply>* items) const {
    if (const auto link = Find(id))
      items->push_back(link->Describe(state().peers.name(peer).str()));
  }

  // ---- Saving ----

  void StartSave() {
    if (const auto save = saves.Begin())
      file.Save(node->node().SerializeState(SampleClocks()), save->fsync);
  }

  void SaveNow() {
    const std::string error = file.SaveNow(node->node().SerializeState(SampleClocks()), true);
    if (!error.empty()) log->Warning("Cluster configuration not saved: " + error);
  }

  void OnSaved(const std::string& error) {
    if (stopped) return;
    const bool ok = error.empty();
    if (!ok) {
      ++saves_failed;
      log->Warning("Cluster configuration not saved: " + error +
                   (saves.holds_messages() ? "; what waited for it is withheld" : ""));
    }
    Turn([&](Now now) {
      // What waited leaves before anything that the node says now.
      const Ticket ticket =
          saves.End(ok, [this](const Send& send) { SendNow(send.link, *send.message); });
      node->OnPersisted(now, ticket, ok ? PersistResult::kDone : PersistResult::kFailed, &effects);
      Execute();
    });
    StartSave();
  }

  const ServerConfig& config;
  Log* log;
  asio::io_context* io;
  asio::steady_timer timer;
  Instant armed = kNever;
  BusLink::Events events;
  HostNames names{io};
  const State& state() const { return node->node().state(); }

  DataSide* data = nullptr;
  // What the data side was told last of where keys belong.
  uint64_t routed_version = 0;
  Instant told_lease_end = kNever;
  std::optional<DataCheckState> published_check;
  bool routed_ok = false;
  bool no_failover = false;  // the node was told that it has no data
  StallWatch stall;
  bool pause_kept = false;  // the node wants the writes paused
  bool commanded = true;    // a command may have changed which slots are open, or an option

  const uint64_t salt = RandomSeed();
  HostTables tables{salt};
  AlignedClocks clocks;
  std::unique_ptr<InputLog> input_log;
  std::unique_ptr<RecordedNode> node;
  Effects effects;
  std::deque<tcp::acceptor> acceptors;
  std::unordered_map<uint32_t, std::shared_ptr<BusLink>> links;
  std::unordered_set<uint32_t> over_limit;
  std::vector<LinkId> dirty;
  InboundIds inbound_ids;
  size_t inbound = 0;
  std::deque<LinkId> unknown;  // inbound links by age, until they were seen to be somebody's
  size_t input_bytes = 0;
  PacketFilter filter;
  BusCounters counters;
  StateLog state_log;
  uint64_t saves_failed = 0;
  NodesConfFile file;
  PendingSaves saves;
  bool stopped = false;
};

BusHost::BusHost(const ServerConfig& config, Log* log, asio::io_context* io)
    : impl_(std::make_unique<Impl>(config, log, io)) {}

BusHost::~BusHost() { Stop(); }

absl::Status BusHost::Start(DataSide* data) {
  Impl& h = *impl_;
  h.data = data;
  const std::string path =
      (std::filesystem::path(h.config.directory) / h.config.nodes_conf).string();
  auto conf = h.file.Open(path);
  if (!conf.ok()) return conf.status();
  h.file.Start([&h](std::string failure) {
    asio::post(*h.io, [&h, failure = std::move(failure)] { h.OnSaved(failure); });
  });
  if (!h.config.record_inputs.empty()) {
    h.input_log = std::make_unique<InputLog>(h.config.record_bytes);
    absl::Status opened = h.input_log->Open(h.config.record_inputs);
    if (!opened.ok()) return opened;
  }
  h.log->Notice(conf->has_value() ? "Node configuration loaded from " + path
                                  : "No cluster configuration found in " + path);
  RecordedNode::Start start{h.config.cluster, h.config.rules, *std::move(conf), RandomSeed(),
                            "gossamer-server"};
  h.node = std::make_unique<RecordedNode>(start, h.salt, &h.tables, h.input_log.get(),
                                          SampleClocks(), &h.effects);
  h.log->Notice("I am " + h.state().peers.name(h.state().myself).str());
  // The node may have mended what it read, and tools read the file.
  if (start.conf) h.SaveNow();
  h.Execute();
  if (absl::Status listening = h.Listen(); !listening.ok()) return listening;
  h.Turn([](Now) {});
  return absl::OkStatus();
}

void BusHost::Stop() {
  Impl& h = *impl_;
  if (std::exchange(h.stopped, true)) return;
  h.timer.cancel();
  h.acceptors.clear();
  for (const auto& [id, link] : h.links) link->Close();
  h.file.Stop();
  if (h.node == nullptr) return;
  h.SaveNow();
  h.saves = {};
  h.effects.Clear();
  h.node = nullptr;
}

CommandReply BusHost::Command(const ClusterCommand& command, const std::vector<SlotKeys>& keys) {
  CommandReply reply;
  impl_->commanded = true;
  impl_->Turn(
      [&](Now now) { reply = impl_->node->OnCommand(now, command, keys, &impl_->effects); });
  const std::string word = command.words.size() == 1 ? Lower(command.words[0]) : "";
  if (word == "info" && reply.ok()) reply.text = impl_->counters.Shown(reply.text);
  return word == "links" ? impl_->LinksReply() : reply;
}

void BusHost::ResetCounters() {
  impl_->counters = {};
  impl_->counters.Reset(Command({{"INFO"}}, {}).text);
}

void BusHost::Publish(const std::vector<ChannelMessage>& messages) {
  Impl& h = *impl_;
  // Clients may publish while the data are loaded, when there is no link yet.
  if (h.node == nullptr) return;
  h.Turn([&](Now now) {
    for (const ChannelMessage& one : messages) {
      h.node->OnPublish(now, one.sharded, one.channel, one.text, &h.effects);
    }
  });
}

bool BusHost::congested() const {
  const Instant now = MonotonicNow();
  return std::ranges::any_of(impl_->links,
                             [now](const auto& link) { return link.second->IsCongested(now); });
}

BusFacts BusHost::facts() const {
  const Impl& h = *impl_;
  BusFacts facts;
  facts.links = h.links.size();
  facts.link_bytes = h.input_bytes;
  for (const auto& [id, link] : h.links) facts.link_bytes += link->allocated();
  facts.saves_failed = h.saves_failed;
  return facts;
}

void BusHost::KillLinks(NodeKey node, bool outbound, bool inbound) {
  Impl& h = *impl_;
  const PeerTable& peers = h.state().peers;
  const auto end = [&h](LinkId id) {
    if (const auto link = h.Find(id)) h.EndLink(*link, LinkError::kReset);
  };
  if (outbound && peers.HasOutLink(node)) end(peers.out_link(node));
  if (inbound && peers.HasInLink(node)) end(peers.in_link(node));
}

PacketFilter& BusHost::packet_filter() { return impl_->filter; }

void BusHost::Configure(const ClusterOptions& options) {
  impl_->commanded = true;
  impl_->Turn(
      [&](Now now) { impl_->node->OnConfig(now, impl_->Options(options), &impl_->effects); });
  for (const auto& [id, link] : impl_->links) impl_->NoteQueue(*link);
}

const ClusterNode& BusHost::node() const { return impl_->node->node(); }

Endpoint BusHost::primary() const {
  const State& s = impl_->state();
  const NodeKey primary = s.i_am_replica() ? s.my_primary() : node().copy_source();
  const bool known = primary.valid() && s.peers.Contains(primary);
  return known ? s.peers.facts(primary).address.endpoint : Endpoint{};
}

bool BusHost::AcceptsReplica(const SyncRequest& request) {
  if (node().accepts_replicas()) return true;
  impl_->Turn([&](Now now) { impl_->node->OnSyncRequest(now, request, &impl_->effects); });
  return false;
}

void BusHost::TakeOver() {
  const ClusterCommand command{{"FAILOVER", "FORCE"}};
  impl_->Turn([&](Now now) { impl_->node->OnCommand(now, command, {}, &impl_->effects); });
}

}  // namespace gossamer::server
